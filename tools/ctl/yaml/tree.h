/* SPDX-License-Identifier: Apache-2.0
 * The import from LiteLLM reads YAML, JSON and CSV. These helpers hold all three formats as trees
 * of values of the JSON library yyjson. Numbers are stored as text, so that floating point never
 * rounds money. Each value belongs to a yyjson document. Freeing the document erases and frees all
 * its values. The program aborts if memory runs out.
 */
#ifndef HOLDFAST_TOOLS_CTL_YAML_TREE_H
#define HOLDFAST_TOOLS_CTL_YAML_TREE_H

#include "proto/admin/json.h"
#include "proto/admin/litellm.h"

#include <fnmatch.h>
#include <stdarg.h>

enum {
    TREE_DEPTH_MAX = 64,
    TREE_YAML_MAX = 4 * 1024 * 1024, /* A YAML file has at most this many bytes. */
    /* A YAML file has at most this many values after its aliases are expanded. */
    TREE_YAML_NODES = 500000,
    /* A YAML mapping has at most this many keys, and a YAML file at most this many anchors. */
    TREE_YAML_MEMBERS = 4096,
    TREE_ERROR = 400,
    /* This bit of a value's tag, which yyjson leaves unused, marks a YAML string in quotes. */
    TREE_QUOTED = 0x80,
};

yyjson_mut_doc *tree_new(void);
/* Returns n zeroed bytes, which the document owns. */
void *tree_alloc(yyjson_mut_doc *doc, size_t n);
const char *tree_print(yyjson_mut_doc *doc, const char *format, ...)
    __attribute__((format(printf, 2, 3)));
const char *tree_vprint(yyjson_mut_doc *doc, const char *format, va_list ap)
    __attribute__((format(printf, 2, 0)));
/* Returns an amount of nano-dollars as a decimal number of dollars. */
const char *tree_dollars(yyjson_mut_doc *doc, int64_t nanos);

/* Returns the string in a field, or NULL if the field is missing, empty, or not a string. */
const char *tree_text(yyjson_mut_val *object, const char *key);
/* Sets the object's field named `key` to a copy of `value`. The string `key` must live as long as
 * the document. */
void tree_put(yyjson_mut_doc *doc, yyjson_mut_val *object, const char *key, yyjson_mut_val *value);
/* Tells whether a setting has a meaningful value. Returns false for a NULL pointer, and for null,
 * "", false, [] and {}. It also returns false for the same values written as strings, such as
 * "false" or "[]". */
bool tree_says(yyjson_mut_val *v);
/* Tells whether an array contains the string. */
bool tree_lists(yyjson_mut_val *array, const char *text);
/* Appends the string unless the array contains it. The string must live as long as the document. */
void tree_add(yyjson_mut_doc *doc, yyjson_mut_val *array, const char *text);
/* Joins the strings of an array, with `between` as the separator. */
const char *tree_join(yyjson_mut_doc *doc, yyjson_mut_val *array, const char *between);
/* Tells whether the text matches a shell pattern, which may have groups such as @(a|b). */
#define tree_matches(text, pattern) (fnmatch(pattern, text, FNM_EXTMATCH) == 0)
/* Tells whether `word` is one of `words`, which are separated by spaces. */
bool tree_among(const char *word, const char *words);

/* Parses the first JSON value of the text, and advances *text past it. Numbers and booleans become
 * strings unless `json` is true. Returns NULL if the value is malformed, is nested too deeply, or
 * has a NUL in a string; *text then points to the position of the error. */
yyjson_mut_val *tree_read_json(yyjson_mut_doc *doc, struct proto_str *text, bool json);

/* Parses one YAML document as PyYAML does, with anchors and merge keys. Empty documents are
 * ignored. If a mapping has duplicate keys, the last one wins. On failure, it returns NULL and
 * writes "line N: cause" to `error`. The error never quotes the text. */
yyjson_mut_val *tree_read_yaml(yyjson_mut_doc *doc, struct proto_str text, char error[TREE_ERROR]);
/* Works like tree_read_yaml, but refuses duplicate keys, and keeps the line of each string. */
yyjson_mut_val *tree_read_strict_yaml(yyjson_mut_doc *doc, struct proto_str text,
                                      char error[TREE_ERROR]);
/* Returns the line of a key, string or mapping from tree_read_strict_yaml. It must not be a copy.
 * A mapping has the line of its first key, which may be `<<`, or of the alias that stands for it. */
size_t tree_line(yyjson_mut_val *v);

#endif
