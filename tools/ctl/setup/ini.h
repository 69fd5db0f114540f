/* SPDX-License-Identifier: Apache-2.0
 * Changes keys of a configuration file, and keeps every other line.
 */
#ifndef HOLDFAST_TOOLS_CTL_SETUP_INI_H
#define HOLDFAST_TOOLS_CTL_SETUP_INI_H

#include "tools/ctl/setup/disk.h"

struct ini_edit {
    const char *section, *key, *value; /* key NULL: the section is removed; value NULL: the key */
};

/* Sets each key, up to an edit without a section. A missing key or section is added. The file is
 * replaced once. */
int ini_set(struct ctl *c, const char *dir, const char *name, const char *as,
            const struct ini_edit *edits);
#define INI_SET(c, dir, name, ...)                                                                 \
    ini_set(c, dir, name, name, (const struct ini_edit[]){__VA_ARGS__, {0}})
/* Copies the files that the values of TO/NAME name, by a relative path, from the folder `from`.
 * Files that `to` has already stay. */
int ini_copy_named(struct ctl *c, const char *from, const char *to, const char *name);

#endif
