/* SPDX-License-Identifier: Apache-2.0 */
#include "edge/dialect/body.h"

#include "proto/provider/preset.h"
#include "proto/text/each.h"

#include <stdio.h>

bool edge_body_number(const struct edge_call *call, const char *name, int64_t min, int64_t max,
                      int64_t *out, struct edge_error *error)
{
    int64_t n;
    yyjson_val *value = yyjson_obj_get(call->root, name);
    if (!edge_json_given(value))
        return true;
    if (!edge_json_count(value, &n) || n < min || n > max)
        return edge_error_of_request(error, name, "invalid_value",
                                     "'%s' must be a whole number from %lld to %lld.", name,
                                     (long long)min, (long long)max);
    *out = n;
    return true;
}

static bool copy_name(struct proto_str s, const char *param, char out[PROTO_NAME_MAX + 1],
                      struct edge_error *error)
{
    if (s.n > PROTO_NAME_MAX || !proto_utf8_clean(s))
        return edge_error_of_request(
            error, param, "invalid_value",
            "'%s' must be at most %d bytes of text without control characters.", param,
            PROTO_NAME_MAX);
    if (s.n > 0)
        memcpy(out, s.p, s.n);
    out[s.n] = '\0';
    return true;
}

bool edge_body_name(yyjson_val *value, const char *param, char out[PROTO_NAME_MAX + 1],
                    struct edge_error *error)
{
    return copy_name(edge_json_str(value), param, out, error);
}

/* Without capitals, NUL and bytes beyond ASCII, a name differs from ours in more than case. */
static bool is_plain(struct proto_str name)
{
    for (uint32_t i = 0; i < name.n; i++)
        if ((name.p[i] >= 'A' && name.p[i] <= 'Z') || (signed char)name.p[i] <= 0)
            return false;
    return true;
}

static bool decides_cost(const struct edge_call *call, struct proto_str name)
{
    const char first = name.p[0];
    for (const struct edge_cost_member *m = call->dialect->cost_members; m->name != NULL; m++)
        if (m->kind != EDGE_COST_FREE &&
            ((first | 0x20) == m->name[0] || (unsigned char)first >= 0x80) &&
            edge_key_looks_like(name, m->name))
            return true;
    return false;
}

bool edge_body_object(const struct edge_call *call, yyjson_val *object, const char *param,
                      size_t max, struct edge_error *error)
{
    if (!yyjson_is_obj(object))
        return true;
    if (yyjson_obj_size(object) > max)
        return edge_error_of_request(error, param, "invalid_type",
                                     "An object has too many members: the limit is %zu.", max);
    const char *how = "appears twice";
    struct proto_str wrong = edge_member_duplicate(object);
    JSON_EACH_FIELD (name, value, object) {
        struct proto_str key = edge_json_str(name);
        if (wrong.p == NULL && !is_plain(key) && decides_cost(call, key)) {
            wrong = key;
            how = "is not in lower case";
        }
    }
    if (wrong.p == NULL)
        return true;
    return edge_error_of_request(error, param, "duplicate_key", "The member '%.*s' %s in %s.",
                                 (int)(wrong.n > 64 ? 64 : wrong.n), wrong.p, how,
                                 param != NULL ? param : "the body");
}

bool edge_body_each(struct edge_call *call, yyjson_val *list, edge_body_reader *read,
                    struct edge_error *error)
{
    if (!yyjson_is_arr(list))
        return !edge_json_given(list) || read(call, list, error);
    JSON_EACH_ITEM (item, list)
        if (!read(call, item, error))
            return false;
    return true;
}

bool edge_body_messages(struct edge_call *call, edge_body_reader *read, struct edge_error *error)
{
    yyjson_val *messages = yyjson_obj_get(call->root, "messages");
    const size_t n = yyjson_arr_size(messages);
    if (n == 0)
        return edge_error_of_request(error, "messages", "missing_required_parameter",
                                     "'messages' must be an array that is not empty.");
    JSON_EACH_ITEM (message, messages) {
        if (!yyjson_is_obj(message))
            return edge_error_of_request(error, "messages", "invalid_type",
                                         "Each of 'messages' must be an object.");
        if (!read(call, message, error))
            return false;
    }
    call->parts.tokens += (int64_t)n * EDGE_MESSAGE_OVERHEAD_TOKENS;
    return true;
}

enum edge_bound_member edge_body_bound_member(const struct edge_call *call,
                                              const struct edge_route *route)
{
    const enum edge_bound_member chosen[] = {route->bound_member, call->amends.bound_member,
                                             route->provider->kind->bound_member};
    for (size_t i = 0; i < sizeof chosen / sizeof *chosen; i++)
        if (chosen[i] != EDGE_BOUND_AS_SENT)
            return chosen[i];
    const struct provider_preset *host = route->provider->plain_host;
    if (host != NULL && host->only_max_tokens)
        return EDGE_BOUND_MAX_TOKENS;
    if (!edge_json_given(yyjson_obj_get(call->root, "max_completion_tokens")))
        return EDGE_BOUND_MAX_TOKENS;
    return edge_json_given(yyjson_obj_get(call->root, "max_tokens"))
               ? EDGE_BOUND_AS_SENT
               : EDGE_BOUND_MAX_COMPLETION_TOKENS;
}

void edge_body_edit_set(const struct edge_members *members, int member, const char *name,
                        const char *value, struct edge_edits *edits)
{
    char text[6 * PROTO_NAME_MAX + 64];
    if (member >= 0) {
        edge_edits_put(edits, members->value[member], value);
        return;
    }
    /* In an empty object, a comma stands only between the members that are added. */
    const bool follows =
        members->n == 0 && edits->n > 0 && edits->list[edits->n - 1].span.at == members->open;
    struct proto_text t = proto_text_over(text, sizeof text);
    proto_text_put(&t, follows ? ",\"" : "\"");
    proto_text_put(&t, name);
    proto_text_put(&t, "\":");
    proto_text_put(&t, value);
    proto_text_put(&t, members->n > 0 ? "," : "");
    edge_edits_put(edits, (struct edge_span){members->open, members->open}, text);
}

void edge_body_edit_number(const struct edge_call *call, const char *field, int64_t n,
                           const struct edge_members *members, struct edge_edits *edits)
{
    char digits[24];
    struct proto_text t = proto_text_over(digits, sizeof digits);
    proto_text_int(&t, n);
    edge_body_edit_set(members, edge_member_of(call->root, field), field, digits, edits);
}

void edge_body_edit_bound(const struct edge_call *call, const char *name, int64_t max_output,
                          const struct edge_members *members, struct edge_edits *edits)
{
    int64_t sent;
    if (!edge_json_count(yyjson_obj_get(call->root, name), &sent) || sent > max_output)
        edge_body_edit_number(call, name, max_output, members, edits);
}

void edge_body_edit_remove(const struct edge_members *members, int member, int kept,
                           struct edge_edits *edits)
{
    struct edge_span span = {members->name[member].at, members->value[member].end};
    if (kept > member)
        span.end = members->name[member + 1].at;
    else if (kept >= 0)
        span.at = members->value[member - 1].end;
    edge_edits_put(edits, span, "");
}

int edge_body_kept(const struct edge_call *call)
{
    static const char *const names[] = {"model", "messages", "input", "prompt", "query"};
    int member = -1;
    for (size_t i = 0; member < 0 && i < sizeof names / sizeof *names; i++)
        member = edge_member_of(call->root, names[i]);
    return member;
}

bool edge_body_own(yyjson_val *object, const char *name, struct edge_error *error)
{
    if (!edge_json_given(yyjson_obj_get(object, name)))
        return true;
    return edge_error_of_request(error, name, "not_served",
                                 "'%s' is not served: it concerns the provider's account.", name);
}

bool edge_body_customer(struct edge_call *call, yyjson_val *value, const char *param,
                        struct edge_error *error)
{
    const struct proto_str name = edge_json_scalar(value);
    if (edge_json_given(value) && name.p == NULL)
        return edge_error_of_request(error, param, "invalid_type", "'%s' must be a string.", param);
    return call->customer[0] != '\0' || copy_name(name, param, call->customer, error);
}

bool edge_body_foreign_customer(struct edge_call *call, yyjson_val *body, const char *named,
                                struct edge_error *error)
{
    if (named[0] != '\0')
        (void)snprintf(call->customer, sizeof call->customer, "%s", named);
    /* The dialect of messages has judged metadata.user_id: an agent's own id names nobody. */
    if (call->customer[0] != '\0' || call->dialect->schema == EDGE_SCHEMA_MESSAGES)
        return true;
    return edge_body_customer(call, yyjson_obj_get(yyjson_obj_get(body, "metadata"), "user_id"),
                              "metadata.user_id", error) &&
           edge_body_customer(call, yyjson_obj_get(body, "safety_identifier"), "safety_identifier",
                              error);
}

void edge_body_safety_identifier(const struct edge_call *call, yyjson_val *body,
                                 char out[PROTO_NAME_MAX + 1])
{
    static const char field[] = "safety_identifier";
    struct edge_error ignored;
    out[0] = '\0';
    if (call->dialect->schema != EDGE_SCHEMA_MESSAGES)
        (void)copy_name(edge_json_scalar(yyjson_obj_get(body, field)), field, out, &ignored);
}
