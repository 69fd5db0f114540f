/* SPDX-License-Identifier: Apache-2.0
 * Copies the files that a configuration file names, such as keys and certificates. It reads the
 * file with the programs' own parser, so it understands every spelling that they accept.
 */
#ifndef HOLDFAST_TOOLS_CTL_SETUP_NAMED_FILES_H
#define HOLDFAST_TOOLS_CTL_SETUP_NAMED_FILES_H

#include "tools/ctl/host/disk.h"

struct named_files {
    const char *from, *to; /* Both are folders. */
    /* This JSON array receives each file that is missing, hidden or outside of `from`, once. It
     * may be NULL. */
    yyjson_mut_val *not_copied;
};

/* The configuration file `name` must already be in f->to. No existing file is overwritten. */
int named_files_copy(struct ctl *c, const struct named_files *f, const char *name);

#endif
