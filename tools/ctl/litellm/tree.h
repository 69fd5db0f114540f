/* SPDX-License-Identifier: Apache-2.0
 * What LiteLLM's files say, as one kind of tree: objects, arrays, texts and null. Numbers and truth
 * values stay texts, so no float touches a dollar. Everything lives until the document is freed, and
 * is wiped then. Without memory the program aborts.
 */
#ifndef HOLDFAST_TOOLS_CTL_LITELLM_TREE_H
#define HOLDFAST_TOOLS_CTL_LITELLM_TREE_H

#include "proto/admin/litellm.h"

#include <stdarg.h>

enum {
    TREE_DEPTH_MAX = 64,
    TREE_YAML_MAX = 4 * 1024 * 1024, /* bytes of a YAML file */
    TREE_YAML_NODES = 500000,        /* its values, with those that aliases repeat */
    TREE_YAML_MEMBERS = 4096,        /* keys of one mapping; anchors of a file */
    TREE_ERROR = 400,
};

yyjson_mut_doc *tree_new(void);
void *tree_alloc(yyjson_mut_doc *doc, size_t n); /* zeroed */
const char *tree_print(yyjson_mut_doc *doc, const char *format, ...)
    __attribute__((format(printf, 2, 3)));
const char *tree_vprint(yyjson_mut_doc *doc, const char *format, va_list ap)
    __attribute__((format(printf, 2, 0)));
/* Returns an amount of nano-dollars as a decimal number of dollars. */
const char *tree_dollars(yyjson_mut_doc *doc, int64_t nanos);

/* The text of a member. NULL: it is missing, empty, or no text. */
const char *tree_text(yyjson_mut_val *object, const char *key);
/* Sets a member. The key must live as long as the document. */
void tree_put(yyjson_mut_doc *doc, yyjson_mut_val *object, const char *key, yyjson_mut_val *value);
/* Whether a value says anything: it is not missing, null, "", false, [] or {}, also as a text. */
bool tree_says(yyjson_mut_val *v);
/* Whether an array has the text. */
bool tree_lists(yyjson_mut_val *array, const char *text);
/* Adds the text to an array that lacks it. It must live as long as the document. */
void tree_add(yyjson_mut_doc *doc, yyjson_mut_val *array, const char *text);
/* The texts of an array, with ", " between them. */
const char *tree_join(yyjson_mut_doc *doc, yyjson_mut_val *array, const char *between);
/* Whether `word` is one of `words`, which are separated by blanks. */
bool tree_among(const char *word, const char *words);

/* A loop over an array, or over the keys of an object. The value of a key is TREE_VALUE(key). */
#define TREE_EACH(v, array)                                                                        \
    for (yyjson_mut_val *v##_last = yyjson_mut_arr_get_last(array),                                \
                        *(v) = yyjson_mut_arr_get_first(array);                                    \
         (v); (v) = (v) == v##_last ? NULL : (v)->next)
#define TREE_KEYS(key, object)                                                                     \
    for (yyjson_mut_val *key##_first = tree_first_key(object), *(key) = key##_first; (key);        \
         (key) = (key)->next->next == key##_first ? NULL : (key)->next->next)
#define TREE_VALUE(key) yyjson_mut_obj_iter_get_val(key)
yyjson_mut_val *tree_first_key(yyjson_mut_val *object);

/* Reads the first JSON value of the text, and moves *text behind it. NULL: it is none, is too deep,
 * or has a NUL in a text; *text is then at the fault. json: keep numbers and truth values as such. */
yyjson_mut_val *tree_read_json(yyjson_mut_doc *doc, struct proto_str *text, bool json);

/* Reads one YAML document as PyYAML does, with anchors and merge keys. Of two equal keys the last
 * counts. NULL: `error` has "line N: cause", and never quotes the text. */
yyjson_mut_val *tree_read_yaml(yyjson_mut_doc *doc, struct proto_str text, char error[TREE_ERROR]);

#endif
