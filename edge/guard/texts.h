/* SPDX-License-Identifier: Apache-2.0
 * The texts of a request, an answer or an event, in any API. Every string is a text, unless it is
 * known to be something else: an id, a signature, the data of an attachment. So a
 * member that an API gets tomorrow is checked today. Pure.
 */
#ifndef HOLDFAST_EDGE_GUARD_TEXTS_H
#define HOLDFAST_EDGE_GUARD_TEXTS_H

#include "edge/dialect/json.h"
#include "proto/rules/guardrail.h"

enum edge_text_trait {
    EDGE_TEXT_MODELS = 1 << 0,     /* the model wrote it */
    EDGE_TEXT_TOOL = 1 << 1,       /* it is an argument of a tool */
    EDGE_TEXT_JSON = 1 << 2,       /* the string contains JSON */
    EDGE_TEXT_LABEL = 1 << 3,      /* it names the caller to the provider; no model reads it */
    EDGE_TEXT_DELTA = 1 << 4,      /* in a stream, it is a piece of a longer text */
    EDGE_TEXT_ATTACHMENT = 1 << 5, /* no text: it stands for an image, audio or a file */
    EDGE_TEXT_TOKENS = 1 << 6,     /* no text: it stands for a list of token numbers */
    EDGE_TEXT_END = 1 << 7,        /* no text: in a stream, the texts of index[0] end here */
    EDGE_TEXT_FIXED = 1 << 8,      /* it must not change: thinking, which is signed */
    EDGE_TEXT_LATER = 1 << 9,      /* it is the next part of an earlier text */
    EDGE_TEXT_DATA = 1 << 10,      /* the client or the model chose the names around it */
    EDGE_TEXT_NUMBER = 1 << 11,    /* It is a JSON number, and not a string. */
    EDGE_TEXT_BASE64 = 1 << 12,    /* It was decoded from base64. If it is empty, it is not UTF-8. */
    EDGE_TEXT_LINK = 1 << 13,      /* It is an address in a schema, so a URL is no finding. */
};

struct edge_text {
    struct proto_str text; /* decoded; a view of the parsed document, or of the end of edge_texts.e */
    uint32_t nth;          /* among all strings of the document, names of members included */
    uint32_t traits;
    enum proto_place place;
    int32_t item;       /* in the list that `top` is; -1: that is no list */
    const char *top;    /* the member of the document that contains it */
    const char *member; /* its own name */
    uint32_t next;      /* how many entries later its next part stands; 0: it has none */
    int64_t index[2];   /* in an answer: which choice or block, and which tool call or part of it */
};

struct edge_texts {
    struct edge_text *e; /* in the order of the document; the caller frees it */
    size_t n, room;
    bool spelled; /* an answer tells its text once more, token by token */
};

/* A model reads the parts of a message as one text. NULL: this is the last one. */
static inline const struct edge_text *edge_text_next(const struct edge_text *t)
{
    return t->next > 0 ? t + t->next : NULL;
}

/* Whether it is a member of an answer in which the model writes. A stream has those in pieces. */
bool edge_text_is_written(const struct edge_text *t);
/* Whether it is one word that programs read: the name of a tool, a word of a schema, a setting, a
 * figure of the provider. A language model may take it for a person or a date, and a placeholder there
 * would break the call. */
bool edge_text_is_name(const struct edge_text *t);

/* Whether it is a number of a schema, which would not be valid with a string in its place. */
bool edge_text_stays_number(const struct edge_text *t);

/* *out is zero before. False: no memory, or the document is nested too deep. */
bool edge_texts_find(struct edge_texts *out, yyjson_val *root, bool answer);
struct edge_call;
/* Does the same for a call's request, whose API may have further attachments. */
bool edge_texts_of_call(struct edge_texts *out, const struct edge_call *call);

/* Finds strings in the bytes of the document. */
struct edge_text_cursor {
    struct proto_str json;
    yyjson_doc *doc; /* of those bytes. It may be NULL, which is slower */
    size_t at;
    uint32_t nth;
};
/* The place of a text, without its quotes. Texts must be asked for in their order. */
struct edge_span edge_text_span(struct edge_text_cursor *c, const struct edge_text *t);

#endif
