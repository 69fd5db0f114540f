/* SPDX-License-Identifier: Apache-2.0 */
#include "proto/admin/nouns.h"

#include "proto/budget.h"

/* Whose limit it is; put and delete begin with it. */
#define WHOSE(message)                                                                             \
    ADMIN(message, "scope", scope, NAMED, "whose calls are limited", .name_of = proto_scope_name,  \
          .words = "org|team|key|customer|member", .must = true),                                  \
        ADMIN(message, "subject", subject, SUBJECT,                                                \
              "the team, key, customer or member; * limits each customer, or each member, that "   \
              "has no limit of its own")

static const struct admin_field put[] = {
    WHOSE(limit_put),
    ADMIN(limit_put, "rpm", rpm, NUMBER, "calls in any 60 seconds; 0: any number"),
    ADMIN(limit_put, "tpm", tpm, NUMBER, "tokens of input and output in 60 seconds; 0: any number"),
    ADMIN(limit_put, "parallel", parallel, NUMBER, "calls that run at once; 0: any number"),
    ADMIN(limit_put, "strict", strict, SWITCH,
          "count each call with the most tokens that it can use, so that no minute sees more than "
          "tpm"),
    ADMIN(limit_put, "skip_cache_reads", skip_cache_reads, SWITCH,
          "tokens that the provider reads from its cache do not count towards tpm"),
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
    {0}};

static const struct admin_field delete[] = {WHOSE(limit_delete), ADMIN_REASON(limit_delete), {0}};

static const struct admin_operation operations[] = {
    {"put", "Limits calls a minute, tokens a minute, or calls at once.", ADMIN_CHANGE(limit_put),
     .fields = put,
     .notes = "The limit holds over all edges together, at once. What is not given stays as it is. "
              "A call must fit the limits of its org, team, member, key and customer. Calls never "
              "exceed their limit. Tokens can, unless the limit is strict: a call's are known only "
              "when it has ended.",
     .example = "--scope team --subject research --rpm 600"},
    {"list", "Lists the limits, and what they have counted in the last minute.",
     .query = PROTO_QUERY_limits, .row = row, .rows = "limits"},
    {"delete", "Deletes a limit.", .command = PROTO_CMD_limit_delete, .fields = delete,
     .example = "--scope team --subject research"},
    {0}};

const struct admin_noun admin_limit = {"limit", "Manages limits on calls and tokens a minute.",
                                       operations};
