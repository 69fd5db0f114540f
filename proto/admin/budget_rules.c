/* SPDX-License-Identifier: Apache-2.0 */
#include "proto/admin/budget_rules.h"

#include "proto/rules/budget_default.h"
#include "proto/text/printed.h"
#include "proto/text/str.h"

#include <sys/param.h>

bool admin_budget_is_for_each(const struct proto_budget_row *b)
{
    return proto_str_is(b->selector, "*");
}

uint32_t admin_budget_spender(const struct proto_budget_row *b)
{
    if (b->scope != PROTO_SCOPE_key)
        return b->member;
    return b->subject != 0 ? b->subject : b->key;
}

bool admin_budget_refuses(const struct proto_budget_row *b)
{
    return b->mode != PROTO_MODE_alert_only && b->limit != PROTO_NO_LIMIT;
}

bool admin_budgets_share_subject(const struct proto_budget_row *a, const struct proto_budget_row *b)
{
    return a->scope == b->scope && a->subject == b->subject && a->team == b->team &&
           proto_str_eq(proto_name_trim(a->selector), proto_name_trim(b->selector));
}

/* ---- models ---- */

/* Returns the number of patterns without the mark. `apply` puts `*` before the mark if the budget
 * counts all models. */
static uint32_t count_patterns(const struct proto_budget_row *b)
{
    uint32_t n = b->models.n;
    if (n == 0 || !proto_str_starts_with(b->models.e[n - 1].model, "~apply-"))
        return n;
    n--;
    if (n == 1 && proto_str_is(b->models.e[0].model, "*"))
        return 0;
    return n;
}

static bool has_pattern(const struct proto_budget_row *b, struct proto_str pattern)
{
    for (uint32_t i = 0; i < b->models.n; i++)
        if (proto_str_eq(b->models.e[i].model, pattern))
            return true;
    return false;
}

bool admin_budget_covers_models(const struct proto_budget_row *a, const struct proto_budget_row *b)
{
    const uint32_t n = count_patterns(b);
    if (count_patterns(a) == 0)
        return true;
    for (uint32_t i = 0; i < n; i++)
        if (!has_pattern(a, b->models.e[i].model))
            return false;
    return n > 0;
}

bool admin_budgets_share_models(const struct proto_budget_row *a, const struct proto_budget_row *b)
{
    return admin_budget_covers_models(a, b) && admin_budget_covers_models(b, a);
}

/* ---- defaults ---- */

bool admin_budgets_are_alike(const struct proto_budget_row *a, const struct proto_budget_row *b)
{
    return a->scope == b->scope && admin_budgets_share_models(a, b) &&
           (a->mode == PROTO_MODE_alert_only) == (b->mode == PROTO_MODE_alert_only);
}

bool admin_budget_is_narrower(const struct proto_budget_row *own,
                              const struct proto_budget_row *each)
{
    if (!admin_budget_is_for_each(each))
        return false;
    return !admin_budget_is_for_each(own) || (own->team != 0 && each->team == 0);
}

bool admin_budget_refines(const struct proto_budget_row *own,
                          const struct proto_budget_row *by_default)
{
    const bool is_default =
        by_default->replaceable || proto_scope_has_record_defaults(by_default->scope);
    return is_default && !own->deleted && !by_default->deleted &&
           admin_budget_is_narrower(own, by_default) && admin_budgets_are_alike(own, by_default);
}

bool admin_budget_replaces(const struct proto_budget_row *own,
                           const struct proto_budget_row *by_default)
{
    const bool is_added =
        own->may_add && proto_budget_is_added(own->window, own->limit, own->stays_added,
                                              by_default->window, by_default->limit);
    return admin_budget_refines(own, by_default) && !is_added;
}

/* ---- edits ---- */

bool admin_budget_is_redefined(const struct proto_budget_row *before,
                               const struct proto_budget_row *after)
{
    return !admin_budgets_share_subject(before, after) || before->window != after->window ||
           !admin_budgets_share_models(before, after) ||
           (before->replaceable && !after->replaceable);
}

static int64_t increase(const struct proto_budget_row *before, const struct proto_budget_row *after)
{
    if (before->limit == PROTO_NO_LIMIT && after->limit == PROTO_NO_LIMIT)
        return after->soft_limit - before->soft_limit;
    return after->limit - before->limit;
}

bool admin_budget_ends_raises(const struct proto_budget_row *before,
                              const struct proto_budget_row *after)
{
    return before->window != after->window || increase(before, after) < 0;
}

int64_t admin_budget_raise_left(const struct proto_budget_row *before,
                                const struct proto_budget_row *after)
{
    if (!admin_budgets_share_subject(before, after) || admin_budget_ends_raises(before, after))
        return 0;
    return MAX(before->raised - increase(before, after), 0);
}

/* A throttle needs a soft limit, so that never falls to zero unless the limit does. */
int64_t admin_budget_scaled(int64_t soft_limit, int64_t former_limit, int64_t limit)
{
    if (soft_limit == 0 || former_limit == PROTO_NO_LIMIT || limit == PROTO_NO_LIMIT)
        return soft_limit;
    const int64_t scaled = (int64_t)((__int128)soft_limit * limit / MAX(former_limit, soft_limit));
    return MIN(MAX(scaled, 1), limit);
}

int64_t admin_budget_usual_limit(const struct proto_budget_row *b)
{
    return b->limit == PROTO_NO_LIMIT ? b->soft_limit : b->limit;
}

int64_t admin_budget_total(const struct proto_budget_row *b, int64_t raised)
{
    int64_t total;
    if (__builtin_add_overflow(admin_budget_usual_limit(b), raised, &total))
        return PROTO_NO_LIMIT;
    return total;
}

/* ---- words ---- */

struct admin_budget_title admin_budget_title(const struct proto_budget_row *b)
{
    static const char *const periods[PROTO_WINDOW_LAST + 1] = {"",       " in total", " an hour",
                                                               " a day", " a week",   " a month"};
    struct admin_budget_title title;
    struct proto_text t = proto_text_over(title.text, sizeof title.text);
    proto_text_put(&t, "budget ");
    if (b->label.n > 0)
        proto_text_printf(&t, "'%.*s' ", (int)b->label.n, b->label.p);
    proto_text_printf(&t, "of $%s", proto_dollars(admin_budget_usual_limit(b)).text);
    if (b->window <= PROTO_WINDOW_LAST)
        proto_text_put(&t, periods[b->window]);
    if (admin_budget_is_for_each(b))
        proto_text_printf(&t, " for each %s", proto_scope_name(b->scope));
    if (b->team_name.n > 0)
        proto_text_printf(&t, " of the team '%.*s'", (int)b->team_name.n, b->team_name.p);
    return title;
}
