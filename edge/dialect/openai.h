/* SPDX-License-Identifier: Apache-2.0
 * What the APIs of OpenAI have in common, for their files only.
 */
#ifndef HOLDFAST_EDGE_DIALECT_OPENAI_H
#define HOLDFAST_EDGE_DIALECT_OPENAI_H

#include "edge/dialect/body.h"

/* The members of a dialect that are the same for all of them: its headers and its errors. */
#define EDGE_OPENAI_HTTP                                                                           \
    .request_id = "x-request-id", .request_fields = edge_openai_request_fields,                    \
    .stream_fields = edge_openai_stream_fields, .error = edge_openai_error

/* Those, and the members for an API that is read and metered like a chat. */
#define EDGE_OPENAI                                                                                \
    EDGE_OPENAI_HTTP, .cost_members = edge_openai_cost_members, .event = edge_openai_event,        \
        .answer = edge_openai_answer

/* The same for images and speech, which have cost members of their own. */
#define EDGE_OPENAI_MEDIA EDGE_OPENAI_HTTP, .event = edge_media_event, .answer = edge_media_answer

extern const char *const edge_openai_request_fields[], *const edge_openai_stream_fields[];
extern const struct edge_cost_member edge_openai_cost_members[];

bool edge_openai_event(const struct edge_call *call, struct edge_meter *meter, const char *data,
                       size_t n);
void edge_openai_answer(const struct edge_call *call, struct edge_meter *meter, const char *body,
                        size_t n);
bool edge_media_event(const struct edge_call *call, struct edge_meter *meter, const char *data,
                      size_t n);
void edge_media_answer(const struct edge_call *call, struct edge_meter *meter, const char *body,
                       size_t n);
/* An error event, or an event with `choice`, which has a finish reason, and [DONE]. */
size_t edge_openai_cut(const struct edge_call *call, const char *object, const char *choice,
                       const struct edge_cut *cut, char *out, size_t cap);

/* ---- for `read`; false: the request is refused ---- */

/* The service tier, and the customer: metadata.customer_id, else `user`. Each must be text; an
 * empty one names nobody. */
bool edge_openai_read(struct edge_call *call, struct edge_error *error);
/* `stream` and `stream_options`. */
bool edge_openai_read_stream(struct edge_call *call, struct edge_error *error);
/* Members by which some providers write more than the bound and `n` say. Refuses nothing. */
void edge_openai_read_lifts(struct edge_call *call);
/* The object's `voice` must not be one that somebody has uploaded. */
bool edge_openai_read_voice(yyjson_val *object, struct edge_error *error);

/* ---- for `edit` ---- */

/* A stream must report its usage. */
void edge_openai_edit_stream(const struct edge_call *call, const struct edge_members *members,
                             struct edge_edits *edits);

/* images.c: reads the settings of an image, in a request or in a tool. Returns how many times a route's
 * image_tokens such an image can have. */
int64_t edge_images_size(struct edge_parts *parts, yyjson_val *object);

#endif
