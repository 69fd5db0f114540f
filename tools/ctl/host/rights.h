/* SPDX-License-Identifier: Apache-2.0
 * Lets root work in another user's installation with that user's rights. That user controls the
 * paths and links there, and could otherwise lead root to read or write any file.
 *
 * The rights belong to the whole process. For other users than root, in a system installation, and
 * in one of root's own, these functions do nothing.
 */
#ifndef HOLDFAST_TOOLS_CTL_HOST_RIGHTS_H
#define HOLDFAST_TOOLS_CTL_HOST_RIGHTS_H

#include "tools/ctl/host/child.h"
#include "tools/ctl/host/place.h"

/* Takes the rights of the user who owns the files. Returns false with errno if that fails. */
bool rights_try_lower(const struct place *p);
/* The same for a command, which gets an error. */
int rights_lower(struct ctl *c, const struct place *p);
/* This one also fails if root's files are in a folder of somebody who has not called sudo. That
 * user can replace them, but cannot read them, so no rights are both safe and sufficient. */
int rights_lower_or_refuse(struct ctl *c, const struct place *p);
/* Returns to root's rights. The result is the user whose rights the process had, if any. */
struct child_user rights_restore(void);
/* Takes the rights that rights_restore() has returned again. */
void rights_resume(struct child_user user);
/* Call this before the last writes, which replace files directly in p->dir. It returns to root's
 * rights if only root can write there, because then nobody else can plant a link. */
void rights_restore_for_top(const struct place *p);

#endif
