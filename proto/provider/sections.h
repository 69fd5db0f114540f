/* SPDX-License-Identifier: Apache-2.0
 * The sections of schema.h as lists of keys and values, and their writer. holdfastctl builds
 * edge.conf with it, and the edge edits the shared document. It does no I/O.
 *
 * A zeroed struct sections is empty. All texts are copied, and wiped when they are freed.
 * A change that cannot be made sets `error`, and sections_text then fails. So a caller may make many
 * changes and check once. For the same reason, each function takes NULL for a section.
 */
#ifndef HOLDFAST_PROTO_PROVIDER_SECTIONS_H
#define HOLDFAST_PROTO_PROVIDER_SECTIONS_H

#include "proto/provider/schema.h"

struct section_line {
    struct section_line *next;
    const struct schema_key *row; /* NULL: the line is a comment, with its text in `value` */
    char key[SCHEMA_KEY_BYTES];
    char *value;
};

struct section {
    struct section *next;
    struct sections *owner;
    const struct schema *schema;
    struct section_line *lines;
    char name[]; /* "openai"; for a target, "MODEL PROVIDER" */
};

/* It must not be moved or copied while it has sections. */
struct sections {
    struct section *first;
    char error[BASE_CONF_ERROR]; /* the first failure, which quotes no value; "": none */
};

void sections_close(struct sections *all);
/* Adds the sections of `conf` that have a table, without their comments. */
void sections_read(struct sections *all, struct base_conf *conf);
/* Returns NULL if there is no such section. */
struct section *sections_find(const struct sections *all, const struct schema *schema,
                              const char *name);
/* Returns that section, which is added at the end if it is new. Returns NULL on failure. */
struct section *sections_add(struct sections *all, const struct schema *schema, const char *name);
void section_remove(struct section *s);

/* Returns NULL if the section lacks the key. */
const char *section_get(const struct section *s, const char *key);
/* Replaces the key's value, or adds the key at the end. The value NULL removes the key. It fails for
 * an unknown key, and for a value that a line cannot hold. The reader checks types and ranges. */
void section_set(struct section *s, const char *key, const char *value);
__attribute__((format(printf, 3, 4))) void section_setf(struct section *s, const char *key,
                                                        const char *format, ...);
/* Adds one line of comment at the end. */
void section_comment(struct section *s, const char *text);
/* Sets each key of `from` in `to`, and adds its comments. */
void section_copy(struct section *to, const struct section *from);

enum sections_secrets { SECTIONS_WITH_SECRETS, SECTIONS_HIDE_SECRETS };

/* Returns the text, with an empty line between sections. A hidden secret becomes the comment
 * "; api_key is set". Free the text with base_typed_free. NULL: `error` says why. */
char *sections_text(struct sections *all, enum sections_secrets secrets);

#endif
