/* SPDX-License-Identifier: Apache-2.0 */
#include "proto/admin/nouns.h"

#include "proto/rules/rate_limit.h"

static PROTO_DEFINE_NAME(value_name, PROTO_LIMIT_VALUES)

/* Whose limit it is; put and delete begin with it. */
#define WHOSE(message)                                                                             \
    ADMIN(message, "scope", scope, NAMED, "what the rate limit applies to",                        \
          .name_of = proto_scope_name, .words = "org|team|key|customer|member|model|provider",     \
          .must = true),                                                                           \
        ADMIN(message, "subject", subject, SUBJECT,                                                \
              "the team, key, customer, member, model or provider; * limits each customer, "       \
              "member, model or provider by default")

    static const struct admin_field put[] = {
        WHOSE(limit_put),
        ADMIN(limit_put, "rpm", rpm, NUMBER, "maximum calls in any 60 seconds; 0: unlimited"),
        ADMIN(limit_put, "tpm", tpm, NUMBER,
              "maximum input and output tokens in 60 seconds; 0: unlimited"),
        ADMIN(limit_put, "parallel", parallel, NUMBER, "maximum concurrent calls; 0: unlimited"),
        ADMIN(limit_put, "strict", strict, SWITCH,
              "count each call at its maximum possible tokens, so that tpm is never exceeded"),
        ADMIN(limit_put, "skip_cache_reads", skip_cache_reads, SWITCH,
              "do not count tokens read from the provider's cache towards tpm"),
        ADMIN(limit_put, "models", models, MODELS,
              "count only these models, combined; * is a wildcard. Each list has a separate limit"),
        ADMIN(limit_put, "inherit", inherits, SET,
              "the settings that follow the limit of * again: any of rpm, tpm, parallel, strict, "
              "skip_cache_reads",
              .name_of = value_name, .words = "rpm|tpm|parallel|strict|skip_cache_reads"),
        ADMIN_ALWAYS_UPDATES,
        {0}};

static const struct admin_field row[] = {
    ADMIN(limit_row, "scope", scope, NAMED, NULL, .name_of = proto_scope_name),
    ADMIN_COLUMN(limit_row, subject, NUMBER),
    ADMIN_DETAIL(limit_row, selector, TEXT),
    ADMIN_COLUMN(limit_row, name, TEXT),
    ADMIN_COLUMN(limit_row, rpm, NUMBER),
    ADMIN_COLUMN(limit_row, calls, NUMBER),
    ADMIN_COLUMN(limit_row, tpm, NUMBER),
    ADMIN_COLUMN(limit_row, tokens, NUMBER),
    ADMIN_COLUMN(limit_row, parallel, NUMBER),
    ADMIN_COLUMN(limit_row, strict, SWITCH),
    ADMIN(limit_row, "running", open, NUMBER, NULL),
    ADMIN_COLUMN(limit_row, skip_cache_reads, SWITCH),
    ADMIN(limit_row, "email", address, SEALED, NULL, .sparse = true),
    ADMIN_SPARSE(limit_row, models, MODELS),
    ADMIN(limit_row, "inherit", inherits, SET, NULL, .name_of = value_name, .sparse = true),
    {0}};

static const struct admin_field delete[] = {
    WHOSE(limit_delete),
    ADMIN(limit_delete, "models", models, MODELS, "the model list of the limit, if it has one"),
    ADMIN_REASON(limit_delete),
    {0}};

/* The list ["*"] names the limit for all models, as the empty list does. */
static bool complete_models(struct admin_reader *r, uint32_t *n, const struct proto_allowed *models)
{
    for (uint32_t i = 0; i < *n; i++)
        if (!proto_str_eq(models[i].model, proto_str_of("*")))
            return admin_check_patterns(r, "limit", *n, models);
    *n = 0;
    return true;
}

static bool complete_put(struct admin_reader *r, void *body)
{
    struct proto_limit_put *v = body;
    if (v->inherits != 0 && !proto_limit_can_inherit(v->scope, proto_name_trim(v->selector)))
        return admin_refuse(r, "inherit",
                            ": only the limit of one member, customer, model or provider can "
                            "inherit");
#define X(number, name)                                                                            \
    if ((v->inherits >> (number) & 1) && yyjson_mut_obj_get(r->object, #name))                     \
        return admin_refuse(r, #name, ": give it a value or inherit it, but not both");
    PROTO_LIMIT_VALUES(X)
#undef X
    return complete_models(r, &v->models.n, v->models.e);
}

static bool complete_delete(struct admin_reader *r, void *body)
{
    struct proto_limit_delete *v = body;
    return complete_models(r, &v->models.n, v->models.e);
}

static const struct admin_operation operations[] = {
    {"put", "Limits calls per minute, tokens per minute or concurrent calls.",
     ADMIN_CHANGE(limit_put), .fields = put, .complete = complete_put,
     .notes = "The limit takes effect immediately and is shared by all edges. Omitted settings are "
              "unchanged, and in a new limit they follow the limit of *. "
              "A call must fit the limits of its organisation, team, member, key, "
              "customer, model and provider. If a provider has reached its limit, the call goes to "
              "the next provider. Call limits are never exceeded. Token limits can be exceeded "
              "unless they are strict, because token usage is known only after a call finishes.",
     .example = "--scope team --subject research --rpm 600"},
    {"list", "Lists rate limits and their usage in the last minute.", .query = PROTO_QUERY_limits,
     .row = row, .rows = "limits"},
    {"delete", "Deletes a rate limit.", .command = PROTO_CMD_limit_delete, .fields = delete,
     .complete = complete_delete, .example = "--scope team --subject research"},
    {0}};

const struct admin_noun admin_limit = {"limit", "Manages rate limits on calls and tokens.",
                                       operations};
