/* SPDX-License-Identifier: Apache-2.0
 * Reads requests and responses of Gemini's own API. A request's URL path names the model, and says
 * whether the response is streamed. Calls go only to providers that speak this API; they are never
 * translated to another API.
 *
 * Google parses requests by the JSON mapping of Protocol Buffers. So a field has two spellings,
 * such as maxOutputTokens and max_output_tokens. A number may be quoted, and the list [x] may be
 * written as just x. Read requests only with functions that accept all these variants, such as
 * edge_gemini_get. This code does no I/O.
 */
#ifndef HOLDFAST_EDGE_DIALECT_GEMINI_H
#define HOLDFAST_EDGE_DIALECT_GEMINI_H

#include "edge/dialect/body.h"

enum {
    /* A request may ask for at most this many candidates (alternative answers), because a 64-bit
     * mask (edge_meter.ended) records which candidates are complete. */
    EDGE_GEMINI_CANDIDATES_MAX = 64,
    /* edge_gemini_object refuses an object with more fields than this. */
    EDGE_GEMINI_MEMBERS_MAX = 64,
    /* Google adds at most this many tokens to explain the actions of computer use. */
    EDGE_GEMINI_COMPUTER_TOKENS = 4 * EDGE_TOOLS_OVERHEAD_TOKENS,
};

/* Google documents this value for a tool call that its model has not signed. */
#define EDGE_NO_SIGNATURE "skip_thought_signature_validator"

EDGE_DIALECT_DECLARE(gemini)
EDGE_DIALECT_DECLARE(gemini_embeddings)
/* A dialect describes how the edge handles one API endpoint. This NULL-terminated list has one
 * dialect for each action that can end a Gemini URL, such as ":countTokens". The general list
 * EDGE_DIALECTS does not include them. */
extern const struct edge_dialect *const edge_gemini_dialects[];

/* The functions from edge_gemini_get to edge_gemini_number are in gemini_json.c. Pass field names
 * to them in camelCase. A function that takes `error` sets it when it returns false. */

/* Returns the value of the field `name`, or NULL if there is none. The object may spell the name in
 * camelCase or in snake_case. */
yyjson_val *edge_gemini_get(yyjson_val *object, const char *name);
/* Returns the position of the field `name` among the object's fields, or -1 if there is none. The
 * object may spell the name in camelCase or in snake_case. */
int edge_gemini_member_of(yyjson_val *object, const char *name);
bool edge_gemini_is_among(yyjson_val *key, const char *const *names);
/* Validates `object`. Returns false if it is neither a JSON object nor null. Also returns false if
 * the edge and Google could read it differently: that is, if a field listed in `names` appears
 * twice, or is spelled in neither camelCase nor snake_case. */
bool edge_gemini_object(yyjson_val *object, const char *param, const char *const *names,
                        struct edge_error *error);
/* Reads a field that must be an integer from 1 to `max`. If the field is absent or null, *out is
 * unchanged. */
bool edge_gemini_number(yyjson_val *object, const char *name, int64_t max, int64_t *out,
                        struct edge_error *error);

/* ---- gemini.c: settings that the Interactions API has, too ---- */

/* Reads labels.customer_id. */
bool edge_gemini_read_customer(struct edge_call *call, struct edge_error *error);
/* Reads the speech settings, which are the field `name` of `config`. */
bool edge_gemini_read_speech(struct edge_call *call, yyjson_val *config, const char *name,
                             struct edge_error *error);
/* Refuses an output format that has Google store the output. `param` is static text. */
bool edge_gemini_check_delivery(yyjson_val *format, const char *param, struct edge_error *error);
/* Sets the dialect's bound_field in the body's object `config_name`, which is added if necessary. */
void edge_gemini_edit_bound(const struct edge_call *call, const char *config_name,
                            int64_t max_output, const struct edge_members *found,
                            struct edge_edits *edits);

/* ---- gemini_content.c ---- */

/* Reads one turn of the conversation, or the system instruction. */
edge_body_reader edge_gemini_read_content;
edge_body_reader edge_gemini_read_tool;
/* Adds a file in base64 with this media type. `what` is static text that names it in errors. */
void edge_gemini_add_data(struct edge_parts *parts, const char *what, yyjson_val *type,
                          struct proto_str data);
/* Returns whether Google reads this address without the rights of the provider's account. */
bool edge_gemini_is_public(struct proto_str uri);

/* ---- gemini_answer.c ---- */

/* The field names of a usage report. Both of Gemini's APIs count alike, under different names. */
struct edge_gemini_names {
    const char *input, *cached, *tool_use, *output, *thoughts, *total;
    const char *input_details, *cached_details, *output_details; /* Lists by modality. */
    const char *detail_tokens; /* The count in an item of those lists. */
};
/* Merges the tokens of a report into the meter. `is_last`: the response ends with this report. */
void edge_gemini_meter_report(const struct edge_call *call, struct edge_meter *meter,
                              const struct edge_gemini_names *names, yyjson_val *report,
                              bool is_last);
/* Returns how many search queries in this list Google bills. */
int64_t edge_gemini_count_queries(yyjson_val *queries);

/* These are the callbacks `event`, `answer` and `cut` of struct edge_dialect. */
bool edge_gemini_event(const struct edge_call *call, struct edge_meter *meter, const char *data,
                       size_t n);
void edge_gemini_answer(const struct edge_call *call, struct edge_meter *meter, const char *body,
                        size_t n);
size_t edge_gemini_cut(const struct edge_call *call, const struct edge_cut *cut, char *out,
                       size_t cap);

#endif
