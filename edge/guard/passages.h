/* SPDX-License-Identifier: Apache-2.0
 * Keeps the texts of a request or response while moderators check them. A moderator is an external
 * service, such as Presidio, that finds sensitive content.
 *
 * A passage is a copy of one text, with the byte ranges that must be redacted in that text. A
 * passage stays valid after the parsed JSON is freed. Equal texts share one passage, so they are
 * redacted alike. Identifiers such as tool names (edge_text_is_name) get no passage. A zeroed
 * struct edge_passages is an empty set.
 */
#ifndef HOLDFAST_EDGE_GUARD_PASSAGES_H
#define HOLDFAST_EDGE_GUARD_PASSAGES_H

#include "edge/guard/placeholders.h"
#include "edge/guard/texts.h"

struct edge_range {
    uint32_t at, end; /* The range covers the bytes [at, end) of the text. */
    char label[EDGE_LABEL_BYTES];
};

/* This is a growing array of ranges, which is empty when zeroed. Its owner frees `e`. */
struct edge_ranges {
    struct edge_range *e;
    size_t n, room;
};
/* Appends a range. Returns 0 or -ENOMEM. */
__attribute__((warn_unused_result)) int edge_ranges_add(struct edge_ranges *to,
                                                        const struct edge_range *range);

struct edge_passage {
    /* The field `is` holds the text, and describes where the text first occurs in the request or
     * response. The fields `is.member` and `is.next` are not set. */
    struct edge_text is;
    /* This mask says where the text occurs, such as in a user message or a tool result. It has one
     * bit for each value of enum proto_place. */
    uint32_t places;
    struct edge_ranges redact;
    char top[48];
};

struct edge_passages {
    struct edge_passage **e; /* The passages are in the order of their first appearance. */
    size_t n, room;
    void *tree; /* This tsearch() tree finds a passage by its text. */
};

/* Adds a copy of the text, unless the set already has it. Returns 0 or -ENOMEM. */
__attribute__((warn_unused_result)) int edge_passages_add(struct edge_passages *p,
                                                          const struct edge_text *t);
/* Returns the passage with this text, or NULL if the set has none. */
const struct edge_passage *edge_passages_find(const struct edge_passages *p,
                                              const struct edge_text *t);
/* Wipes the texts, and leaves an empty set. */
void edge_passages_close(struct edge_passages *p);

#endif
