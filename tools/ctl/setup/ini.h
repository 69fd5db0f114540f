/* SPDX-License-Identifier: Apache-2.0
 * Changes settings in an INI configuration file, and leaves all other lines as they are.
 */
#ifndef HOLDFAST_TOOLS_CTL_SETUP_INI_H
#define HOLDFAST_TOOLS_CTL_SETUP_INI_H

#include "tools/ctl/setup/disk.h"

struct ini_edit {
    /* A NULL key removes the whole section. A NULL value removes the key. */
    const char *section, *key, *value;
};

/* Applies the edits to the text of DIR/NAME, and writes the result to DIR/AS. A missing key or
 * section is added. The list ends with an edit whose section is NULL. */
int ini_set(struct ctl *c, const char *dir, const char *name, const char *as,
            const struct ini_edit *edits);
#define INI_SET(c, dir, name, ...)                                                                 \
    ini_set(c, dir, name, name, (const struct ini_edit[]){__VA_ARGS__, {0}})
/* Finds the relative file paths in the configuration file TO/NAME, and copies those files from the
 * folder `from` to the folder `to`. It overwrites no file. */
int ini_copy_named(struct ctl *c, const char *from, const char *to, const char *name);

#endif
