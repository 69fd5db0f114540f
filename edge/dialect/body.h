/* SPDX-License-Identifier: Apache-2.0
 * For the files of the dialects: the checks that the bodies of every API need.
 */
#ifndef HOLDFAST_EDGE_DIALECT_BODY_H
#define HOLDFAST_EDGE_DIALECT_BODY_H

#include "edge/dialect/dialect.h"

enum {
    EDGE_CHOICES_MAX = 128,            /* `n`, `best_of` */
    EDGE_OUTPUT_MAX = 100000000,       /* a client's output bound, tokens */
    EDGE_OVERHEAD_TOKENS = 64,         /* what a provider adds to the input of a call */
    EDGE_MESSAGE_OVERHEAD_TOKENS = 16, /* ... to each message */
    EDGE_TOOLS_OVERHEAD_TOKENS = 1024, /* ... if there are tools */
    EDGE_FOUND_TOKENS = 20000,         /* what a search of the web finds */
    EDGE_SUMMARY_TOKENS = 16384,       /* of a conversation */
    EDGE_PART_MEMBERS_MAX = 32,        /* members of a message, a content part, a tool */
    EDGE_CONTENT_DEPTH_MAX = 4, /* levels of content in the result of a tool, or in a document */
};

/* Cost members that some provider, or a gateway in front of several, takes in each of its APIs: tools
 * that it runs; other models, and other hosts with their own prices; and an answer that comes later,
 * by its id. */
/* clang-format off */
#define EDGE_GATEWAY_MEMBERS                     \
    {"web_search_options", EDGE_COST_UNBOUNDED}, \
    {"search_parameters", EDGE_COST_UNBOUNDED},  \
    {"enable_search", EDGE_COST_UNBOUNDED},      \
    {"data_sources", EDGE_COST_UNBOUNDED},       \
    {"plugins", EDGE_COST_UNBOUNDED},            \
    {"mcp_servers", EDGE_COST_UNBOUNDED},        \
    {"models", EDGE_COST_UNBOUNDED},             \
    {"fallbacks", EDGE_COST_UNBOUNDED},          \
    {"provider", EDGE_COST_UNBOUNDED},           \
    {"providerOptions", EDGE_COST_UNBOUNDED},    \
    {"route", EDGE_COST_UNBOUNDED},              \
    {"preset", EDGE_COST_UNBOUNDED},             \
    {"extra_body", EDGE_COST_UNBOUNDED},         \
    {"deferred", EDGE_COST_REFUSED}
/* clang-format on */

/* These return false when they refuse the request; error is then set. */

/* A member of the body that is a whole number from min to max. If it is absent or null, *out
 * stays. */
bool edge_body_number(const struct edge_call *call, const char *name, int64_t min, int64_t max,
                      int64_t *out, struct edge_error *error);
/* A name that goes to the ledger: at most PROTO_NAME_MAX bytes, without control characters. */
bool edge_body_name(yyjson_val *value, const char *param, char out[PROTO_NAME_MAX + 1],
                    struct edge_error *error);
/* Refuses an object that two parsers could read differently: a name that appears twice, or one that
 * differs in case only from a member that decides the cost. Refuses more than `max` members, too.
 * Accepts every value that is not an object. `param` is the member that holds the object; NULL: the
 * body itself. */
bool edge_body_object(const struct edge_call *call, yyjson_val *object, const char *param,
                      size_t max, struct edge_error *error);

typedef bool edge_body_reader(struct edge_call *call, yyjson_val *item, struct edge_error *error);
/* Reads each item of a list. A value that is neither a list nor null is read as the only item. */
bool edge_body_each(struct edge_call *call, yyjson_val *list, edge_body_reader *read,
                    struct edge_error *error);
/* Reads each of `messages`, which must be a list of objects, and adds their overhead. */
bool edge_body_messages(struct edge_call *call, edge_body_reader *read, struct edge_error *error);

/* Takes the customer from `value`, unless a source before it has named one. An empty text names
 * nobody. A number stands for its text. Any other value is refused even then: it is a mistake of
 * the client, and must not lead past the customer's budget. */
bool edge_body_customer(struct edge_call *call, yyjson_val *value, const char *param,
                        struct edge_error *error);
/* LiteLLM's clients name their customers in more ways. named: by a header field; it wins unless it
 * is empty. body: as the client has sent it. */
bool edge_body_foreign_customer(struct edge_call *call, yyjson_val *body, const char *named,
                                struct edge_error *error);
/* Writes the body's safety_identifier, or "" if it has none that can be a customer's name. */
void edge_body_safety_identifier(const struct edge_call *call, yyjson_val *body,
                                 char out[PROTO_NAME_MAX + 1]);
/* Refuses a member that refers to something which the provider keeps for its account: all
 * organisations share that account. */
bool edge_body_own(yyjson_val *object, const char *name, struct edge_error *error);

/* The member that carries a chat's bound: the configured one, else that of call->amends, else the
 * kind's. AS_SENT: the client has sent both, and both pass. The call must be open. */
enum edge_bound_member edge_body_bound_member(const struct edge_call *call,
                                              const struct edge_route *route);
/* Gives member number `member` of an object this value, which is JSON. If `member` is -1, the member
 * is added under `name`. The value is at most as long as the escaped name of a model. */
void edge_body_edit_set(const struct edge_members *members, int member, const char *name,
                        const char *value, struct edge_edits *edits);
/* Sets a member of the body, which is added if it is absent. */
void edge_body_edit_number(const struct edge_call *call, const char *name, int64_t n,
                           const struct edge_members *members, struct edge_edits *edits);
/* Sets a member of the body to this output bound, unless its value is within that bound. */
void edge_body_edit_bound(const struct edge_call *call, const char *name, int64_t max_output,
                          const struct edge_members *members, struct edge_edits *edits);

/* Removes a member with its comma. kept: another member that stays, the same for all that are removed
 * from this object; -1: there is none. */
void edge_body_edit_remove(const struct edge_members *members, int member, int kept,
                           struct edge_edits *edits);

/* Such a member of the body: the model or, if the path names that, the input. */
int edge_body_kept(const struct edge_call *call);

/* Returns whether a tool of OpenAI's APIs is a function. Mistral takes one without `type`. But
 * other providers name their hosted tools by a field, so it must have only a function's fields. */
bool edge_tool_is_function(yyjson_val *tool);
/* Returns the type of such a tool, or else the name of its first field that no function has. */
yyjson_val *edge_tool_type(yyjson_val *tool);

/* Adds a part that only the model's context window bounds; `what` is static text. */
void edge_parts_window(struct edge_parts *parts, const char *what);
/* The same for a part of an unknown type. `field` is static text, and names its list. */
void edge_parts_unknown(struct edge_parts *parts, const char *what, const char *field,
                        yyjson_val *type);
/* The same for a file. If `data` is base64 or a data URL, the provider can count its tokens. */
void edge_parts_file(struct edge_parts *parts, const char *what, struct proto_str data);
/* Adds calls of a tool that the provider runs. Above EDGE_HOSTED_MAX the request has no bound;
 * `what` is static text. Returns how many count. */
int64_t edge_parts_hosted(struct edge_parts *parts, int64_t calls, const char *what);
/* Adds an item of the list `field` whose cost has no bound. `what` and `field` are static text. */
void edge_parts_unbounded(struct edge_parts *parts, const char *what, const char *field,
                          yyjson_val *type);
/* The same for a tool that the provider may run any number of times. */
void edge_parts_unbounded_tool(struct edge_parts *parts, yyjson_val *type);
/* Adds a kind of output that the request asks for in `field`, which is static text. */
void edge_parts_output(struct edge_parts *parts, const char *field, yyjson_val *modality);
/* Adds calls of the model that summarize the conversation. */
void edge_parts_summaries(struct edge_parts *parts, int64_t calls);
/* Adds an image, by its URL or as data. */
void edge_parts_image(struct edge_parts *parts, struct proto_str url);
void edge_parts_image_data(struct edge_parts *parts, struct proto_str base64);

#endif
