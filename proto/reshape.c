/* SPDX-License-Identifier: Apache-2.0 */
#include "proto/reshape.h"

#include "proto/alert.h"
#include "proto/budget.h"
#include "proto/query.h"
#include "proto/result.h"

/* A client cannot decode a result with a later code or shape. */
_Static_assert(PROTO_CODE_COUNT == 95, "old_code must replace a new code by an old one");

static uint16_t old_code(const struct proto_writer *w, uint16_t code)
{
    if (code == PROTO_TWO_LEDGERS && w->level != 0 && w->level < PROTO_LEVEL_CEILING)
        return PROTO_CLUSTER_NOT_READY;
    const uint32_t since = code < PROTO_TOPUP_OR_CREDIT ? PROTO_LEVEL_PEOPLE
                           : code < PROTO_BATCH_TAKEN   ? PROTO_LEVEL_BILLING
                           : code < PROTO_DEACTIVATED   ? PROTO_LEVEL_BATCHES
                           : code < PROTO_NOT_OWN_TEAM  ? PROTO_LEVEL_SCIM
                                                        : PROTO_LEVEL_LEADS;
    if (code < PROTO_NOT_FRESH || w->level == 0 || w->level >= since)
        return code;
    return code == PROTO_KEY_STOPPED || code == PROTO_KEY_BLOCKED ? PROTO_KEY_REVOKED
                                                                  : PROTO_FORBIDDEN;
}

/* A client of an earlier level knows no ceiling, but it shows a reason. */
static struct proto_result early_conflict(uint8_t flags)
{
    static const char reason[] = "the organisation has the strict ceiling, which excludes this "
                                 "setting. Version 0.22.0 of holdfastctl can change the ceiling";
    return (struct proto_result){.code = PROTO_FORBIDDEN,
                                 .flags = flags,
                                 .shape = PROTO_SHAPE_because,
                                 .body.because.reason = {reason, sizeof reason - 1}};
}

bool proto_reshape_result(struct proto_writer *w, struct proto_str result)
{
    struct proto_result v;
    if (!proto_result_get(result.p, result.n, &v, NULL))
        return false;
    if (v.code == PROTO_CEILING_CONFLICT && w->level != 0 && w->level < PROTO_LEVEL_CEILING)
        v = early_conflict(v.flags);
    v.code = old_code(w, v.code);
    if (v.shape >= PROTO_SHAPE_stopped && w->level != 0 && w->level < PROTO_LEVEL_LEAVERS)
        v.shape = PROTO_SHAPE_empty;
    if (v.shape >= PROTO_SHAPE_cut && w->level != 0 && w->level < PROTO_LEVEL_CHILDREN)
        v.shape = PROTO_SHAPE_empty;
    return proto_result_put(w, &v);
}

/* An edge of an earlier level cannot redact what a moderator finds. It must not let that pass. */
static bool put_early_rules(struct proto_writer *w, struct proto_reader *r)
{
    struct proto_rules_row v;
    if (!proto_rules_row_get(r, &v))
        return false;
    for (uint32_t i = 0; i < v.guardrails.n; i++)
        if (v.guardrails.e[i].moderation == PROTO_ACTION_redact)
            v.guardrails.e[i].moderation = PROTO_ACTION_block;
    proto_rules_row_put(w, &v);
    return !w->full;
}

/* A courier of an earlier level takes an unknown kind for a test. It can tell the share that is spent. */
static bool put_early_item(struct proto_writer *w, struct proto_reader *r)
{
    struct proto_item_row v;
    if (!proto_item_row_get(r, &v))
        return false;
    if (v.kind == PROTO_ALERT_forecast)
        v.kind = PROTO_ALERT_budget;
    proto_item_row_put(w, &v);
    return !w->full;
}

/* For a client of an earlier level, a user without a role was removed. */
static bool put_early_member(struct proto_writer *w, struct proto_reader *r)
{
    struct proto_member_row v;
    if (!proto_member_row_get(r, &v))
        return false;
    v.removed = v.role == 0;
    proto_member_row_put(w, &v);
    return !w->full;
}

static bool put_row(struct proto_writer *w, unsigned query, struct proto_str row)
{
    struct proto_reader r = proto_reader_over(row.p, row.n);
    if (query == PROTO_QUERY_rules && w->level < PROTO_LEVEL_GUARDS)
        return put_early_rules(w, &r);
    if (query == PROTO_QUERY_outbox && w->level < PROTO_LEVEL_BILLING)
        return put_early_item(w, &r);
    if (query == PROTO_QUERY_members && w->level < PROTO_LEVEL_SCIM)
        return put_early_member(w, &r);
    switch (query) {
#define X(number, name, message, ...)                                                              \
    case number: {                                                                                 \
        struct proto_##message v;                                                                  \
        if (!proto_##message##_get(&r, &v))                                                        \
            return false;                                                                          \
        proto_##message##_put(w, &v);                                                              \
        return !w->full;                                                                           \
    }
        PROTO_QUERIES(X) /* NOLINT(bugprone-branch-clone): some queries have the same row */
#undef X
    default:
        return false;
    }
}

/* A row is a bin, whose head tells its length. So the row is written first, and moved behind the head.
 * It gets no longer, so the head takes at most the room that it had. */
static bool put_bin_of_row(struct proto_writer *w, unsigned query, struct proto_str row)
{
    const struct proto_writer before = *w;
    proto_put_bin_head(w, row.n);
    const size_t from = w->n;
    if (!put_row(w, query, row))
        return false;
    const size_t n = w->n - from;
    *w = before;
    proto_put_bin_head(w, n);
    memmove(w->base + w->n, w->base + from, n);
    w->n += n;
    return true;
}

/* A client of an earlier level would take a limit for certain models for the subject's general limit,
 * and could then change or delete the wrong limit. It cannot write the new scopes either. */
static bool is_hidden(const struct proto_writer *w, unsigned query, struct proto_str row)
{
    struct proto_reader r = proto_reader_over(row.p, row.n);
    struct proto_limit_row v;
    if (query != PROTO_QUERY_limits || w->level == 0 || w->level >= PROTO_LEVEL_RATE_MODELS)
        return false;
    return proto_limit_row_get(&r, &v) && (v.models.n > 0 || proto_scope_is_target(v.scope));
}

static uint32_t count_shown(const struct proto_writer *w, unsigned query, struct proto_answer a)
{
    struct proto_str row;
    uint32_t shown = a.n;
    for (uint32_t i = 0; i < a.n && proto_answer_row(&a, &row); i++)
        if (is_hidden(w, query, row))
            shown--;
    return shown;
}

bool proto_reshape_answer(struct proto_writer *w, unsigned query, struct proto_str answer)
{
    struct proto_answer a;
    struct proto_str row;
    if (!proto_answer_get(answer.p, answer.n, &a, NULL))
        return false;
    if (query == PROTO_QUERY_batches && a.code == PROTO_NOT_FOUND && a.next != 0 &&
        w->level < PROTO_LEVEL_OWN_BATCHES)
        a.code = PROTO_FORBIDDEN; /* see message/batches.h */
    bool ok = proto_answer_put(w, old_code(w, a.code), a.next, count_shown(w, query, a), "", 0);
    for (uint32_t i = 0; ok && i < a.n; i++)
        ok = proto_answer_row(&a, &row) &&
             (is_hidden(w, query, row) || put_bin_of_row(w, query, row));
    return ok;
}
