/* SPDX-License-Identifier: Apache-2.0
 * Changes settings in an INI configuration file, and leaves all other lines as they are.
 */
#ifndef HOLDFAST_TOOLS_CTL_SETUP_INI_H
#define HOLDFAST_TOOLS_CTL_SETUP_INI_H

#include "tools/ctl/setup/disk.h"

struct ini_edit {
    /* An edit sets `key = value` in [section]. If `value` is NULL, the edit removes that setting.
     * If `key` is NULL, it removes the whole section. */
    const char *section, *key, *value;
};

/* Reads the file `name`, applies the edits, and writes the result to the file `as`. Both files are
 * in the folder `dir`. A missing setting or section is added. The array `edits` ends with an entry
 * whose `section` is NULL. */
int ini_set(struct ctl *c, const char *dir, const char *name, const char *as,
            const struct ini_edit *edits);
#define INI_SET(c, dir, name, ...)                                                                 \
    ini_set(c, dir, name, name, (const struct ini_edit[]){__VA_ARGS__, {0}})

#endif
