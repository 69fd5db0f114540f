/* SPDX-License-Identifier: Apache-2.0
 * Keeps a node or an edge from the secrets that it does not need, although they belong to its user.
 *
 * - Neither reads the keys of the CAs, the operator's token, the edit token or a reporting key.
 * - An edge does not read a node's key.
 * - In the installation's folder, a node reads only its data and what node.conf names.
 * - Both write only their data and temporary files, and so no configuration and no program.
 *
 * Landlock can only allow, and a rule for a folder covers all that is below it. So the folders with
 * secrets and their ancestors, here called *guarded*, get no rule; their harmless entries do. A rule
 * belongs to an inode, and thus misses a file that is added or replaced later. A broker process
 * (proto/base/broker.h) opens those, by the same policy.
 */
#ifndef HOLDFAST_TOOLS_CTL_HOST_SANDBOX_H
#define HOLDFAST_TOOLS_CTL_HOST_SANDBOX_H

#include "tools/ctl/host/place.h"

struct sandbox {
    const struct place *place;
    bool of_node;
    bool of_daily_job;        /* It has the node's rights, and may make hard links. */
    struct disk_path backups; /* It may also write this folder; "": none. */
    struct disk_path program, conf;
    char dir[PATH_MAX], certs[PATH_MAX]; /* Both are without symbolic links. */
};

void sandbox_init(struct sandbox *s, const struct place *p, const char *program, const char *conf);
/* Returns why the program would not work in the sandbox, or NULL if it does. */
const char *sandbox_obstacle(const struct sandbox *s);
/* Call this between fork() and exec(), as the program's user. It starts the broker, which ends with
 * the program. Returns false with errno. */
bool sandbox_enter(const struct sandbox *s);

#endif
