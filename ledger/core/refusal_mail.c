/* SPDX-License-Identifier: Apache-2.0 */
#include "ledger/core/refusal_mail.h"

#include "ledger/core/alert.h"
#include "ledger/core/budget/budget_mail.h"
#include "ledger/core/budget/lead_raise.h"
#include "ledger/core/budget/run_budget.h"
#include "ledger/core/budget/threshold.h"
#include "ledger/core/key_owner.h"
#include "ledger/core/people/user.h"
#include "proto/base/bytes.h"

#include <sys/param.h>

#define DAY_US INT64_C(86400000000)
/* The counts of alerts that only webhooks get have this number in place of a budget's. */
#define WEBHOOK_COUNTS UINT32_MAX

/* This flag in a mark's `step` says that people have not heard of the refusal yet. */
enum { ONLY_WEBHOOKS = 0x80 };

/* ---- the bounds of a day ---- */

struct bound {
    struct core_key key;
    uint32_t used, most;
};

static struct bound bound_of(struct core_machine *m, const struct proto_uuid *org, uint32_t budget,
                             uint32_t subject, uint32_t most)
{
    struct bound bound = {.most = most};
    uint8_t id[12];
    base_put_be(id, (uint64_t)(core_now_us(m) / DAY_US), 4);
    base_put_be(id + 4, budget, 4);
    base_put_be(id + 8, subject, 4);
    core_key_org_bytes(&bound.key, CORE_TABLE_mail_count, org, id, sizeof id);
    const struct core_mail_count *count = core_get(m, &bound.key);
    if (count && count->keep_until_us >= m->at.clock_us)
        bound.used = count->n;
    return bound;
}

static void add_one(struct core_machine *m, const struct bound *bound)
{
    struct core_mail_count *count = core_put(m, &bound->key, sizeof *count);
    count->keep_until_us = m->at.clock_us + DAY_US;
    count->n = bound->used + 1;
}

/* Counts the mail, and sets a->last if it is the last one that fits. Returns false if the mail does
 * not fit, or if x is a trial. */
static bool count_mail(struct core_machine *m, struct core_command *x, struct core_alert *a)
{
    struct bound bounds[2];
    unsigned n = 0;
    const uint32_t scope = core_has_shares(m) ? a->scope : 0;
    bounds[n++] = bound_of(m, &x->org_id, a->budget, a->subject, CORE_REFUSAL_MAILS_OF_BUDGET);
    if (!proto_scope(a->scope)->is_of_people)
        bounds[n++] = bound_of(m, &x->org_id, 0, scope, CORE_REFUSAL_MAILS_OF_PROGRAMS);
    for (unsigned i = 0; i < n; i++)
        if (bounds[i].used >= bounds[i].most)
            return false;
    if (core_trial_ends(x))
        return false;
    for (unsigned i = 0; i < n; i++) {
        add_one(m, &bounds[i]);
        if (bounds[i].used + 1 == bounds[i].most)
            a->last = true;
    }
    return true;
}

/* Counts an alert that only webhooks get. Returns false if it does not fit, or if x is a trial. Only
 * the first one that does not fit is noted as a drop, so that later refusals need no log entry. */
static bool count_for_webhooks(struct core_machine *m, struct core_command *x,
                               const struct core_alert *a)
{
    const uint32_t for_keys = CORE_WEBHOOK_ALERTS_PER_KEY * x->org->live_keys;
    const struct bound bound =
        bound_of(m, &x->org_id, WEBHOOK_COUNTS, a->scope, MAX(for_keys, CORE_ALERTS_MAX));
    if (bound.used > bound.most || core_trial_ends(x))
        return false;
    add_one(m, &bound);
    if (bound.used < bound.most)
        return true;
    core_share_note_drop(m, &x->org_id, proto_share_of(a->kind, a->scope), CORE_DROP_DAILY_LIMIT);
    return false;
}

/* ---- the mails ---- */

static bool may_mail(struct core_machine *m, const struct core_command *x)
{
    return x->org->refusal_mail && core_people_get(m, &x->org_id)->live_users > 0;
}

static bool describe(struct core_machine *m, const struct core_command *x,
                     const struct core_budget_match *match, struct core_alert *a)
{
    if (!core_threshold_describe(m, x, match, a))
        return false;
    const struct proto_str name = core_budget_instance(match);
    if (!match->counter && name.n > 0) { /* A name is stored only with its first counter. */
        a->name_n = (uint8_t)name.n;
        memcpy(a->name, name.p, name.n);
    }
    return true;
}

enum heard { BY_NOBODY, BY_WEBHOOKS, BY_ALL };

static enum heard read_mark(struct core_machine *m, const struct core_key *k,
                            const struct core_alert *a)
{
    const struct core_mailed_refusal *mark = core_get(m, k);
    if (!mark || mark->keep_until_us < m->at.clock_us || mark->limit != a->limit)
        return BY_NOBODY;
    const enum core_mailed step = mark->step & (ONLY_WEBHOOKS - 1);
    if (step < core_mail_step(a))
        return BY_NOBODY;
    return (mark->step & ONLY_WEBHOOKS) != 0 ? BY_WEBHOOKS : BY_ALL;
}

static void write_mark(struct core_machine *m, const struct core_key *k, const struct core_alert *a,
                       enum heard heard)
{
    struct core_mailed_refusal *mark = core_put(m, k, sizeof *mark);
    const int64_t end_us = a->reset_us != 0 ? a->reset_us : INT64_MAX;
    mark->keep_until_us = core_add_capped(core_on_clock(m, end_us), CORE_COUNTER_KEEP_US);
    mark->limit = a->limit;
    mark->step = (uint8_t)core_mail_step(a);
    if (heard == BY_WEBHOOKS)
        mark->step |= ONLY_WEBHOOKS;
}

static void mail_refusal(struct core_machine *m, struct core_command *x,
                         const struct core_budget_match *match)
{
    struct core_alert a;
    struct core_key k;
    /* Such a refusal ends with the running calls. */
    if (x->r->code == PROTO_BUDGET_IN_FLIGHT)
        return;
    if (!x->org->refusal_mail || !describe(m, x, match, &a))
        return;
    /* Whoever starts a run chooses its budget, and sees the refusal. */
    if (core_run_key_of(m, &x->org_id, match->budget))
        return;
    const bool of_member = a.scope == PROTO_SCOPE_member;
    a.kind = of_member ? PROTO_ALERT_own_budget : PROTO_ALERT_refusal;
    a.refused = true;
    core_key_org_bytes(&k, CORE_TABLE_mailed_refusal, &x->org_id, &match->ref, sizeof match->ref);
    const enum heard heard = read_mark(m, &k, &a);
    unsigned channels = core_alert_refusal_channels(m, &x->org_id, x->org, &a);
    if (heard == BY_WEBHOOKS)
        channels &= CORE_CHANNELS_OF_PEOPLE;
    if (heard == BY_ALL || (!may_mail(m, x) && channels == 0))
        return;

    if (core_alert_has_room_for_mail(m, &x->org_id, x->org, a.scope) && count_mail(m, x, &a)) {
        write_mark(m, &k, &a, BY_ALL);
        if (of_member && core_lead_may_raise(m, &x->org_id, match->budget, a.subject))
            core_alert_leads(m, &x->org_id, x->org, &a, channels);
        else
            core_alert_admins(m, &x->org_id, x->org, &a, channels);
    } else if ((channels & CORE_WEBHOOKS) != 0 && count_for_webhooks(m, x, &a)) {
        write_mark(m, &k, &a, BY_WEBHOOKS);
        core_alert_webhooks(m, &x->org_id, x->org, &a);
    }
}

/* A `*` budget of models can have several counters in one call. */
static bool has_refused(const struct core_budget_match *match, const struct proto_refused *r)
{
    return match->ref.budget == r->budget && match->of_others == r->of_others &&
           (!r->of_others || r->scope != PROTO_SCOPE_model ||
            proto_str_eq(core_budget_instance(match), r->instance));
}

void core_budget_tell_refusal(struct core_machine *m, struct core_command *x,
                              const struct core_budget_matches *matches)
{
    if (x->r->shape != PROTO_SHAPE_refused)
        return;
    for (uint32_t i = 0; i < matches->n; i++) {
        const struct core_budget_match *match = &matches->e[i];
        if (!has_refused(match, &x->r->body.refused))
            continue;
        mail_refusal(m, x, match);
        if (match->counter)
            core_threshold_refused(m, x, &match->ref, match->counter);
    }
}

void core_mail_raise(struct core_machine *m, struct core_command *x,
                     const struct core_budget_match *match)
{
    struct core_alert a;
    uint32_t member = core_budget_key_owner(m, &x->org_id, match->budget, &match->ref);
    const bool of_member = match->budget->scope == PROTO_SCOPE_member;
    if ((member == 0 && !of_member) || !may_mail(m, x) || !describe(m, x, match, &a))
        return;
    if (!core_has_shares(m) && !core_alert_has_room_for_mail(m, &x->org_id, x->org, a.scope))
        return;
    if (of_member)
        member = a.subject;
    a.kind = PROTO_ALERT_raised;
    if (member != x->who.user && core_user_live(m, &x->org_id, member))
        core_alert_member(m, &x->org_id, x->org, &a);
}
