/* SPDX-License-Identifier: Apache-2.0
 * These functions choose the Unix user that runs the node and the edge, and set the owners and
 * modes of the installation's files.
 */
#ifndef HOLDFAST_TOOLS_CTL_SETUP_OWNER_H
#define HOLDFAST_TOOLS_CTL_SETUP_OWNER_H

#include "tools/ctl/setup/child.h"
#include "tools/ctl/setup/place.h"

/* Returns the user that runs the node and the edge. Only root starts them as another user. */
struct child_user owner_of(const struct place *p);
/* Fails unless the node and the edge are in this program's folder, and their user can run them. */
int owner_check_programs(struct ctl *c, const struct place *p);
/* Runs `PROGRAM VERB --config CONF FLAG` as the installation's user, and fails unless it exits with
 * 0. `flag` may be NULL. */
int owner_run(struct ctl *c, const struct place *p, const char *program, const char *verb,
              const char *conf, const char *flag);
/* Creates the installation's folders. For a system installation it also creates the Unix user. */
int owner_make_folders(struct ctl *c, const struct place *p);
/* Sets the owner and mode of each file below `dir`, according to the file's name. In a system
 * installation, the node and the edge can neither change their configuration nor read the
 * operator's secrets. */
int owner_give_files(struct ctl *c, const struct place *p, const char *dir);
/* Sets the owner and mode of one file, by the rules of owner_give_files(). */
int owner_give_file(struct ctl *c, const struct place *p, const char *path);
/* Sets the owner and mode of the certificate file DIR/NAME. It does nothing unless we are root and
 * `dir` is a subfolder of a finished installation. */
int owner_give_certificate(struct ctl *c, const char *dir, const char *name);
/* Creates the edge's state directory for a system installation, as systemd would. */
int owner_make_state(struct ctl *c, const struct place *p);

#endif
