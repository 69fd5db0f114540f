/* SPDX-License-Identifier: Apache-2.0
 * The *caller* is the user who has started holdfastctl through sudo. A program such as ssh must run
 * with that user's id, and needs variables that sudo has dropped, such as $SSH_AUTH_SOCK.
 */
#ifndef HOLDFAST_TOOLS_CTL_HOST_CALLER_H
#define HOLDFAST_TOOLS_CTL_HOST_CALLER_H

#include "tools/ctl/host/child.h"
#include "tools/ctl/host/disk.h"

struct caller {
    struct child_user user;
    struct disk_path name;
    /* The variables that the caller gave to sudo, or NULL without sudo. The caller controls their
     * values, so give them only to a child that runs as `user`. */
    char **environment;
    struct disk_text text; /* The strings of `environment`. */
};

/* Without sudo, the caller is the user of this process. */
int caller_find(struct ctl *c, struct caller *out);
void caller_close(struct caller *caller);

#endif
