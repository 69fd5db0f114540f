/* SPDX-License-Identifier: Apache-2.0
 * The one editor of configuration files. It leaves all other lines as they are. The programs' own
 * parser (proto/base/conf.h) reads each line, so it finds every spelling that they accept.
 */
#ifndef HOLDFAST_TOOLS_CTL_HOST_INI_H
#define HOLDFAST_TOOLS_CTL_HOST_INI_H

#include "tools/ctl/host/disk.h"

struct ini_edit {
    /* An edit sets `key = value` in [section]. If `value` is NULL, the edit removes that setting.
     * If `key` is NULL, it removes the whole section, with the comments above its lines.
     * If `key` and `value` are "", it only adds a missing section. */
    const char *section, *key, *value;
};

/* Reads the file `name`, applies the edits, and writes the result to the file `as`. Both files are
 * in the folder `dir`. A missing setting or section is added. The array `edits` ends with an entry
 * whose `section` is NULL. */
int ini_set(struct ctl *c, const char *dir, const char *name, const char *as,
            const struct ini_edit *edits);
#define INI_SET(c, dir, name, ...)                                                                 \
    ini_set(c, dir, name, name, (const struct ini_edit[]){__VA_ARGS__, {0}})

/* A text that is being edited. The program aborts if memory runs out. */
struct ini {
    struct ini_line *first;
};
void ini_open(struct ini *ini, const char *text);
/* Starts with the settings of `conf`, without any comment. */
void ini_open_settings(struct ini *ini, const struct base_conf *conf);
void ini_apply(struct ini *ini, struct ini_edit edit);
/* Returns the text, which the caller frees with base_typed_free. */
char *ini_text(const struct ini *ini);
void ini_close(struct ini *ini);

/* A command owns the lines between two comments, its *block*. No edit removes those two. */
struct ini_marks {
    const char *begin, *end; /* Whole lines that begin with "; BEGIN of '" and "; END of '". */
};
/* Returns the block's text, which is "" without the comments, or NULL if one of them is missing.
 * The caller frees it with base_typed_free. */
char *ini_block(const struct ini *ini, struct ini_marks marks);
/* Replaces the block, or adds it at the end. */
void ini_set_block(struct ini *ini, struct ini_marks marks, const char *text);

#endif
