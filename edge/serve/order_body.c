/* SPDX-License-Identifier: Apache-2.0 */
#include "edge/serve/order_body.h"

#include "proto/admin/nouns.h"
#include "proto/base/clock.h"
#include "proto/text/str.h"

#include <stdio.h>

#define TOKEN_PREFIX "ho-hf-"
#define HOLD_TTL_MAX_US INT64_C(86400000000)

/* ---- values ---- */

/* Sets *ttl_us from `expires`, which is a span or a time. `most` names most_us. */
static bool read_ttl(struct admin_reader *r, const char *preset, int64_t most_us, const char *most,
                     int64_t *ttl_us)
{
    static const struct admin_field time = {.kind = ADMIN_TIME};
    yyjson_mut_val *given = admin_member(r, "expires");
    int64_t end_us = 0;
    if (given == NULL)
        given = yyjson_mut_str(r->doc, preset);
    if (admin_read_value(r, &time, given, &end_us))
        *ttl_us = end_us - base_wall_us();
    if (*ttl_us > 0 && *ttl_us <= most_us)
        return true;
    return admin_refuse(r, "expires", ": expected a time within %s, as \"%s\" or in RFC 3339", most,
                        preset);
}

static bool check_positive(struct admin_reader *r, const char *name, int64_t nanos)
{
    return nanos > 0 || admin_refuse(r, name, ": expected more than $0");
}

void edge_hold_token_print(const struct proto_uuid *org, const struct proto_hash *secret,
                           char out[EDGE_HOLD_TOKEN_TEXT])
{
    struct proto_text t = proto_text_over(out, EDGE_HOLD_TOKEN_TEXT);
    proto_text_put(&t, TOKEN_PREFIX);
    proto_text_hex(&t, org->b, sizeof org->b);
    proto_text_hex(&t, secret->b, sizeof secret->b);
}

static bool parse_token(struct proto_str text, struct proto_uuid *org, struct proto_hash *secret)
{
    uint8_t bytes[sizeof org->b + sizeof secret->b];
    const uint32_t skip = sizeof TOKEN_PREFIX - 1;
    if (!proto_str_starts_with(text, TOKEN_PREFIX) ||
        !proto_hex_parse((struct proto_str){text.p + skip, text.n - skip}, bytes, sizeof bytes))
        return false;
    memcpy(org->b, bytes, sizeof org->b);
    memcpy(secret->b, bytes + sizeof org->b, sizeof secret->b);
    return !proto_uuid_none(org);
}

/* ---- the four bodies ---- */

#define NAME(field) ADMIN(child_create, #field, field, TEXT, NULL, .max = PROTO_NAME_MAX)
static const struct admin_field cut_fields[] = {
    ADMIN(child_create, "budget", budget, MONEY, NULL, .must = true),
    ADMIN_ASIDE("expires", TEXT, NULL),
    ADMIN_COLUMN(child_create, set_aside, SWITCH),
    ADMIN_COLUMN(child_create, models, MODELS),
    NAME(label),
    NAME(customer),
    NAME(user),
    NAME(agent),
    NAME(session),
    NAME(env),
    {0}};

static bool complete_cut(struct admin_reader *r, void *body)
{
    struct proto_child_create *cut = body;
    return check_positive(r, "budget", cut->budget) &&
           read_ttl(r, "12h", PROTO_CHILD_TTL_MAX_US, "7 days", &cut->ttl_us);
}

static const struct admin_field hold_fields[] = {
    ADMIN_ASIDE("tool", TEXT, NULL, .must = true),
    {"amount", offsetof(struct proto_reserve, candidates.e[0].amount), .kind = ADMIN_MONEY,
     .must = true},
    ADMIN_ASIDE("expires", TEXT, NULL),
    {0}};

static bool complete_hold(struct admin_reader *r, void *body)
{
    struct proto_reserve *hold = body;
    const struct proto_str tool = admin_text_of(r->object, "tool");
    char model[sizeof PROTO_TOOL_PREFIX + PROTO_TOOL_NAME_MAX];
    if (!proto_tool_name_valid(tool))
        return admin_refuse(r, "tool", ": expected 1 to %d of the characters 'a-z 0-9 . _ -'",
                            PROTO_TOOL_NAME_MAX);
    (void)snprintf(model, sizeof model, PROTO_TOOL_PREFIX "%.*s", (int)tool.n, tool.p);
    hold->flags = PROTO_RESERVE_TOOL;
    hold->candidates.n = 1;
    hold->candidates.e[0].model = admin_copy(r->doc, proto_str_of(model));
    return check_positive(r, "amount", hold->candidates.e[0].amount) &&
           read_ttl(r, "10m", HOLD_TTL_MAX_US, "a day", &hold->ttl_us);
}

static const struct admin_field settle_fields[] = {
    ADMIN_ASIDE("token", TEXT, NULL, .must = true),
    ADMIN(settle, "amount", cost, MONEY, NULL, .must = true),
    {0}};
static const struct admin_field release_fields[] = {ADMIN_ASIDE("token", TEXT, NULL, .must = true),
                                                    {0}};

static struct admin_operation operation_of(unsigned kind)
{
    switch (kind) {
    case PROTO_CMD_child_create:
        return (struct admin_operation){.fields = cut_fields, .complete = complete_cut};
    case PROTO_CMD_reserve:
        return (struct admin_operation){.fields = hold_fields, .complete = complete_hold};
    case PROTO_CMD_settle:
        return (struct admin_operation){.fields = settle_fields};
    default:
        return (struct admin_operation){.fields = release_fields};
    }
}

/* ---- reading ---- */

static yyjson_mut_val *parse_object(yyjson_mut_doc *doc, struct proto_str body)
{
    yyjson_doc *parsed = yyjson_read(body.p, body.n, 0);
    yyjson_mut_val *object = NULL;
    if (admin_is_flat(yyjson_doc_get_root(parsed)))
        object = yyjson_val_mut_copy(doc, yyjson_doc_get_root(parsed));
    yyjson_doc_free(parsed);
    return object;
}

/* Returns the type that the value should have had. NULL: the reader's own message is enough. */
static const char *missed_type(const struct admin_field *f, yyjson_mut_val *value)
{
    if (f->name == NULL || strcmp(f->name, "expires") == 0)
        return NULL;
    if (f->kind == ADMIN_MONEY && !yyjson_mut_is_str(value))
        return "dollars in a string, as \"5.00\"";
    if (f->kind == ADMIN_SWITCH && !yyjson_mut_is_bool(value))
        return "true or false";
    if (f->kind == ADMIN_MODELS && !yyjson_mut_is_arr(value))
        return "a list of names, as [\"gpt-5\"]";
    if (f->kind == ADMIN_TEXT && !yyjson_mut_is_str(value))
        return "a string";
    return NULL;
}

static bool refuse_field(const struct admin_reader *r, const struct admin_field *f,
                         struct edge_error *error)
{
    while (f->name != NULL && strcmp(f->name, r->member) != 0)
        f++;
    yyjson_mut_val *value = admin_member(r, r->member);
    if (f->name != NULL && value == NULL)
        return edge_error_of_request(error, f->name, "missing_required_parameter",
                                     "'%s' is missing.", f->name);
    const char *type = missed_type(f, value);
    if (type != NULL)
        return edge_error_of_request(error, f->name, "invalid_type", "'%s': expected %s.", f->name,
                                     type);
    return edge_error_of_request(error, f->name, "invalid_value", "'%s'%s.", r->member, r->why);
}

static bool take_token(yyjson_mut_val *object, struct proto_uuid *org, struct proto_hash *secret,
                       struct edge_error *error)
{
    if (parse_token(admin_text_of(object, "token"), org, secret))
        return true;
    edge_error_set(error, 404, "hold_unknown", "hold_unknown",
                   "No hold has this token. A hold's token looks like " TOKEN_PREFIX "....");
    return false;
}

bool edge_order_body_read(yyjson_mut_doc *doc, struct proto_str body, struct proto_command *command,
                          struct edge_error *error)
{
    const struct admin_operation op = operation_of(command->head.kind);
    struct admin_reader reader = {.head = &command->head};
    yyjson_mut_val *object = parse_object(doc, body);
    if (object == NULL)
        return edge_error_of_request(error, NULL, "invalid_json",
                                     "The body must be a JSON object of plain values and lists.");
    if (!admin_read(&reader, &op, doc, object, &command->body))
        return refuse_field(&reader, op.fields, error);
    if (command->head.kind == PROTO_CMD_settle)
        return take_token(object, &command->head.org, &command->body.settle.token, error);
    if (command->head.kind == PROTO_CMD_release)
        return take_token(object, &command->head.org, &command->body.release.token, error);
    return true;
}
