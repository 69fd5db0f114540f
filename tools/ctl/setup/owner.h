/* SPDX-License-Identifier: Apache-2.0
 * The user who runs the programs, and what that user may read.
 */
#ifndef HOLDFAST_TOOLS_CTL_SETUP_OWNER_H
#define HOLDFAST_TOOLS_CTL_SETUP_OWNER_H

#include "tools/ctl/setup/child.h"
#include "tools/ctl/setup/place.h"

/* As whom the programs of that place run. Only root starts them as another user. */
struct child_user owner_of(const struct place *p);
/* Whether the node and the edge are beside this program, and their user can run them. */
int owner_check_programs(struct ctl *c, const struct place *p);
/* Runs `PROGRAM VERB --config CONF FLAG` to its end, as the programs' user. `flag` may be NULL. */
int owner_run(struct ctl *c, const struct place *p, const char *program, const char *verb,
              const char *conf, const char *flag);
/* Makes the folders of a place; for a system installation, the user too. */
int owner_make_folders(struct ctl *c, const struct place *p);
/* Gives each file below `dir` its owner and mode, by its name. In a system installation the
 * programs cannot change their configuration, nor read what only the operator needs. */
int owner_give_files(struct ctl *c, const struct place *p, const char *dir);
/* The same for one file of the place. */
int owner_give_file(struct ctl *c, const struct place *p, const char *path);
/* The same for DIR/NAME, if `dir` is the folder certs of a setup. */
int owner_give_certificate(struct ctl *c, const char *dir, const char *name);
/* Makes the folder for the edge's notes, as the edge's unit does. */
int owner_make_state(struct ctl *c, const struct place *p);

#endif
