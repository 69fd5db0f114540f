/* SPDX-License-Identifier: Apache-2.0
 * Gemini's own API. The model is in the path, and so is the choice between a stream and a whole
 * answer. Calls pass through to a provider that speaks the API; nothing is translated.
 *
 * Google reads JSON as a protocol buffer. So a member has two names, maxOutputTokens and
 * max_output_tokens. A number may stand in quotes, and a list of one item may be that item alone.
 * Requests are read only by the functions here, which know these spellings. Pure.
 */
#ifndef HOLDFAST_EDGE_DIALECT_GEMINI_H
#define HOLDFAST_EDGE_DIALECT_GEMINI_H

#include "edge/dialect/body.h"

enum {
    EDGE_GEMINI_CANDIDATES_MAX = 64, /* a bit for each in edge_meter.ended */
    EDGE_GEMINI_MEMBERS_MAX = 64,    /* of an object that is read */
};

EDGE_DIALECT_DECLARE(gemini)
/* All actions of the API; ends with NULL. They are not in EDGE_DIALECTS. */
extern const struct edge_dialect *const edge_gemini_dialects[];

/* ---- gemini_json.c. Names are given in camelCase. What returns false has set error. ---- */

/* The member of either spelling; NULL: there is none. */
yyjson_val *edge_gemini_get(yyjson_val *object, const char *name);
int edge_gemini_member_of(yyjson_val *object, const char *name); /* as edge_member_of */
bool edge_gemini_is_among(yyjson_val *key, const char *const *names);
/* Refuses a value that is neither an object nor null, and an object that two parsers could read
 * differently. That has one member under two names, or a third spelling of one of `names`. */
bool edge_gemini_object(yyjson_val *object, const char *param, const char *const *names,
                        struct edge_error *error);
/* A whole number from 1 to max. If it is absent or null, *out stays. */
bool edge_gemini_number(yyjson_val *object, const char *name, int64_t max, int64_t *out,
                        struct edge_error *error);

/* ---- gemini_content.c ---- */

edge_body_reader edge_gemini_read_content; /* a turn, or the system instruction */
edge_body_reader edge_gemini_read_tool;

/* ---- gemini_answer.c: members of the dialects ---- */

bool edge_gemini_event(const struct edge_call *call, struct edge_meter *meter, const char *data,
                       size_t n);
void edge_gemini_answer(const struct edge_call *call, struct edge_meter *meter, const char *body,
                        size_t n);
size_t edge_gemini_cut(const struct edge_call *call, const struct edge_cut *cut, char *out,
                       size_t cap);

#endif
