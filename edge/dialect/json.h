/* SPDX-License-Identifier: Apache-2.0
 * JSON of requests and answers. yyjson parses it by RFC 8259 and keeps numbers as text, so no
 * number passes through a float. A second walk over the text finds the places of an object's
 * members, so that a body can be edited there and stays as the client wrote it everywhere else.
 * Pure; any thread.
 */
#ifndef HOLDFAST_EDGE_DIALECT_JSON_H
#define HOLDFAST_EDGE_DIALECT_JSON_H

#include "proto/base/buf.h"
#include "proto/base/types.h"

#include <yyjson.h>

enum {
    EDGE_JSON_DEPTH_MAX = 256,     /* of nesting */
    EDGE_JSON_MEMBERS_MAX = 256,   /* of an object whose members are looked for, or compared */
    EDGE_JSON_VALUES_MAX = 320000, /* of a request; a list of embeddings may have 300,000 tokens */
};

/* NULL: the text is not JSON, or memory ran out. *why is then static text, and *at the place of the
 * fault. Free the result with yyjson_doc_free. */
yyjson_doc *edge_json_read(const char *text, size_t n, const char **why, size_t *at);
/* The same for a caller that needs no reason. */
yyjson_doc *edge_json_parse(const char *text, size_t n);
/* As edge_json_read, for a client's text, which may have EDGE_JSON_VALUES_MAX values. With more,
 * *why is EDGE_JSON_TOO_MANY. */
#define EDGE_JSON_TOO_MANY "too many values"
yyjson_doc *edge_json_read_bounded(const char *text, size_t n, const char **why, size_t *at);
/* The same, and faster if the text is an edited copy of one that was parsed before. like->doc may be
 * NULL. The result does not depend on `like`. */
struct edge_parsed {
    const char *text;
    yyjson_doc *doc;
};
yyjson_doc *edge_json_read_like(const char *text, size_t n, const struct edge_parsed *like,
                                const char **why, size_t *at);

/* For a provider's text that is only read: it may have NaN, Infinity and broken UTF-8. */
yyjson_doc *edge_json_read_answer(const char *text, size_t n);

/* The value has more than `depth` objects and arrays in each other. */
bool edge_json_nests(yyjson_val *value, unsigned depth);
/* The value is there, and is not null. */
bool edge_json_given(yyjson_val *value);
/* A number that consists of digits only. */
bool edge_json_count(yyjson_val *value, int64_t *out);
/* A number >= 0 in any notation, rounded up. */
bool edge_json_number_up(yyjson_val *value, int64_t *out);
/* The bytes of a string; an empty view for any other value. */
struct proto_str edge_json_str(yyjson_val *value);
/* The same for a member of the object. */
static inline struct proto_str edge_json_text(yyjson_val *object, const char *name)
{
    return edge_json_str(yyjson_obj_get(object, name));
}
/* The bytes of a string, or of a number as it was written; an empty view for any other value. */
struct proto_str edge_json_scalar(yyjson_val *value);
/* Whether the object's member `type` is this string. */
static inline bool edge_json_is(yyjson_val *object, const char *type)
{
    return yyjson_equals_str(yyjson_obj_get(object, "type"), type);
}
/* A string that is one of these; NULL ends the list. */
bool edge_json_among(yyjson_val *value, const char *const *texts);
/* A string that begins with one of these; NULL ends the list. */
bool edge_json_begins(yyjson_val *value, const char *const *beginnings);

/* Adds UTF-8 as it stands between the quotes of a string. 0, or an error of base_buf_add. */
__attribute__((warn_unused_result)) int edge_json_escape(struct base_buf *out, struct proto_str s);
/* A view of what the buffer holds. */
static inline struct proto_str edge_buf_str(struct base_buf *b)
{
    return (struct proto_str){b->base != NULL ? b->base + b->off : "", (uint32_t)base_buf_len(b)};
}

/* Adds a text without its NUL. False: an error of base_buf_add. */
static inline bool edge_buf_put(struct base_buf *out, const char *text)
{
    return base_buf_add(out, text, strlen(text)) == 0;
}

static inline bool edge_json_is_blank(char c)
{
    return c == ' ' || c == '\t' || c == '\n' || c == '\r';
}
/* The place of the first byte from i on that is not white space; n: there is none. */
static inline size_t edge_json_skip_blanks(const char *text, size_t n, size_t i)
{
    while (i < n && edge_json_is_blank(text[i]))
        i++;
    return i;
}

/* The bytes [at, end) of a text. */
struct edge_span {
    size_t at, end;
};

/* Where an object's members stand in the text, in their order. */
struct edge_members {
    size_t open; /* the place after the object's '{' */
    size_t n;
    struct edge_span name[EDGE_JSON_MEMBERS_MAX]; /* with its quotes */
    struct edge_span value[EDGE_JSON_MEMBERS_MAX];
};
/* The text must have passed edge_json_read. False: no object starts at `object`, or it has more than
 * EDGE_JSON_MEMBERS_MAX members. */
bool edge_members_find(const char *text, size_t n, size_t object, struct edge_members *out);
/* The same for the root of the text's document. It need not walk over the values. */
bool edge_members_of_root(yyjson_doc *doc, const char *text, size_t n, struct edge_members *out);
/* The place of an array's next item: the first one, if `at` is the place of the array, else the one
 * behind the item that ends there. There must be one. */
struct edge_span edge_item_next(const char *text, size_t n, size_t at);
/* The place of the next string, with its quotes; empty: there is none. `at` must not be in one. */
struct edge_span edge_string_next(const char *text, size_t n, size_t at);
/* The index of a member in that order; -1: there is none of that name. */
int edge_member_of(yyjson_val *object, const char *key);
/* The name of the first member whose name another one had before; an empty view: all names differ.
 * Only the first EDGE_JSON_MEMBERS_MAX members are compared. */
struct proto_str edge_member_duplicate(yyjson_val *object);

/* A parser that ignores case (Go's does) would take `key` for `name`, though they differ. `name` is
 * in lower case. */
bool edge_key_looks_like(struct proto_str key, const char *name);
/* Whether `key` is the snake_case spelling of `name`, which is in camelCase. */
bool edge_key_is_snake_case(struct proto_str key, const char *name);

#endif
