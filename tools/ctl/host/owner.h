/* SPDX-License-Identifier: Apache-2.0
 * These functions choose the Unix user that runs Holdfast's two servers: the *node*
 * (holdfast-ledger) and the *edge* (holdfast-edge, the gateway). They also set the owners and modes
 * of the installation's files. A *system installation* is one that root has set up in /etc/holdfast
 * (place.h).
 */
#ifndef HOLDFAST_TOOLS_CTL_HOST_OWNER_H
#define HOLDFAST_TOOLS_CTL_HOST_OWNER_H

#include "tools/ctl/host/child.h"
#include "tools/ctl/host/place.h"

/* The edge reads this secret, and so does a timer that runs as root without capabilities. */
#define OWNER_PROXY_PASSWORD "outbound.password"

/* Returns the user that runs the node and the edge. If holdfastctl does not run as root, that is
 * the current user. If it runs as root, that is the user "holdfast" for a system installation, and
 * the owner of the data folder for any other installation. */
struct child_user owner_of(const struct place *p);
/* Checks that the executables of the node and the edge are in the same folder as holdfastctl, and
 * that the user from owner_of() can run them. */
int owner_check_programs(struct ctl *c, const struct place *p);
/* Runs `PROGRAM VERB --config CONF FLAG` as the user from owner_of(). Fails unless the program
 * exits with status 0. `flag` may be NULL. */
int owner_run(struct ctl *c, const struct place *p, const char *program, const char *verb,
              const char *conf, const char *flag);
/* Creates the installation's folders. For a system installation it also creates the Unix user. */
int owner_make_folders(struct ctl *c, const struct place *p);
/* Sets the owner and mode of each file below `dir`, according to the file's name. In a system
 * installation, these permissions ensure that the node and the edge can neither change their
 * configuration nor read the operator's secrets. */
int owner_give_files(struct ctl *c, const struct place *p, const char *dir);
/* Sets the owner and mode of one file, by the rules of owner_give_files(). */
int owner_give_file(struct ctl *c, const struct place *p, const char *path);
/* Sets the owner and mode of the certificate file DIR/NAME. It acts only if holdfastctl runs as
 * root, and `dir` is a subfolder of an installation whose setup has finished. */
int owner_give_certificate(struct ctl *c, const char *dir, const char *name);
/* Creates the edge's state directory for a system installation, as systemd would. */
int owner_make_state(struct ctl *c, const struct place *p);

#endif
