/* SPDX-License-Identifier: Apache-2.0 */
#include "ledger/attention/troubles.h"

#include "ledger/core/alert.h"
#include "ledger/core/catalogue.h"
#include "ledger/core/outage.h"
#include "proto/text/str.h"

#include <sys/param.h>

enum {
    /* Two nodes vote between the joins of `grow`, and while a machine is replaced. */
    TWO_VOTERS_LAST_MINUTES = 15,
    LASTS_MS = TROUBLE_LASTS_S * 1000,
    ENDS_MS = TROUBLE_ENDS_S * 1000,
    ENDS_MAX_MS = TROUBLE_ENDS_MAX_S * 1000,
    FORGOTTEN_MS = TROUBLE_FORGOTTEN_S * 1000,
    STEP_MAX_MS = 10000, /* A leader that was frozen has seen nothing meanwhile. */
};

/* ---- the table ---- */

/* Returns NULL if the table is full. */
static struct trouble *trouble_of(struct troubles *t, unsigned kind, struct proto_str subject)
{
    for (unsigned i = 0; i < t->n; i++)
        if (t->of[i].kind == kind && proto_str_is(subject, t->of[i].subject))
            return &t->of[i];
    if (t->n == TROUBLES_MAX)
        return NULL;
    struct trouble *added = &t->of[t->n++];
    *added = (struct trouble){.kind = kind, .ends_after_ms = ENDS_MS};
    attention_copy_text(added->subject, sizeof added->subject, subject);
    return added;
}

/* A kind that only a newer leader knows is left alone. */
static void mark_open(struct troubles *t, const struct core_alert *a)
{
    for (unsigned kind = 1; kind < ATTENTION_KIND_END; kind++) {
        if (!proto_str_is(core_str(a->label, a->label_n), attention_kind_name(kind)))
            continue;
        struct trouble *trouble = trouble_of(t, kind, core_str(a->name, a->name_n));
        if (trouble != NULL)
            trouble->is_open = true;
    }
}

static void read_ledger(struct troubles *t, struct core_machine *m, const struct troubles_view *v)
{
    const struct core_org *org = core_org_get(m, v->org);
    for (unsigned i = 0; i < t->n; i++) {
        t->of[i].was_open = t->of[i].is_open;
        t->of[i].is_open = false;
    }
    t->can_tell = false;
    if (org == NULL)
        return;
    t->can_tell = core_alert_has_room_for_trouble(m, v->org, org, v->wall_us);
    for (const struct core_alert *a = NULL; (a = core_outage_next(m, v->org, a)) != NULL;)
        if (a->kind == PROTO_ALERT_trouble)
            mark_open(t, a);
}

/* ---- the timers ---- */

/* Returns whether the list would have the line if its cause were still there. For example, a node
 * that is down says nothing about its disk. */
static bool can_be_seen(const struct trouble *t, const struct troubles_view *v)
{
    const bool needs_all_nodes = t->kind == ATTENTION_clock || t->kind == ATTENTION_history ||
                                 t->kind == ATTENTION_bill || t->kind == ATTENTION_lost_setting ||
                                 t->kind == ATTENTION_repaired;
    if (t->kind == ATTENTION_unconfirmed_holds) /* The leader needs no edge to see them. */
        return !t->is_partial;
    if (!v->edges_report || !attention_has_room(v->list, t->kind))
        return false;
    if (needs_all_nodes &&
        v->list->of_kind[ATTENTION_node] + v->list->of_kind[ATTENTION_unreachable_node] > 0)
        return false;
    if (t->kind != ATTENTION_node &&
        attention_find(v->list, ATTENTION_unreachable_node, t->subject) != NULL)
        return false;
    return attention_find(v->list, ATTENTION_node, t->subject) == NULL &&
           attention_find(v->list, ATTENTION_edge, t->subject) == NULL;
}

/* An edge forgets these lines when it restarts, until the next such call. */
static bool needs_a_call(const struct trouble *t, struct core_machine *m)
{
    if (t->kind == ATTENTION_provisional_price)
        return core_price_row(m, m->group.price_version, proto_str_of(t->subject)) == 0;
    return t->kind == ATTENTION_uncounted_usage;
}

static uint64_t lasts_ms(const struct trouble *t)
{
    if (t->kind == ATTENTION_two_voters)
        return TWO_VOTERS_LAST_MINUTES * UINT64_C(60000);
    return LASTS_MS;
}

static void advance(struct trouble *t, struct core_machine *m, const struct troubles_view *v,
                    uint64_t step_ms)
{
    t->is_partial = t->kind == ATTENTION_unconfirmed_holds && v->holds_are_partial;
    if (t->was_open && !t->is_open)
        t->ends_after_ms = MIN(10 * t->ends_after_ms, ENDS_MAX_MS);
    if (attention_find(v->list, t->kind, t->subject) != NULL) {
        t->listed_ms = MIN(t->listed_ms + step_ms, lasts_ms(t));
        t->absent_ms = 0;
    } else {
        t->listed_ms -= MIN(t->listed_ms, step_ms);
        if (can_be_seen(t, v))
            t->absent_ms += step_ms;
    }
    t->has_ended = t->absent_ms >= (needs_a_call(t, m) ? FORGOTTEN_MS : t->ends_after_ms);
}

static bool is_forgotten(const struct trouble *t)
{
    if (t->is_open || t->listed_ms > 0)
        return false;
    return t->ends_after_ms == ENDS_MS || t->absent_ms >= FORGOTTEN_MS;
}

/* Providers have alerts of their own (proto/status/health.h). A repair leaves nothing to fix in Holdfast, but
 * the disk may be failing. */
static bool sends_alert(const struct proto_attention_row *row)
{
    if (row->kind == ATTENTION_provider || row->kind == ATTENTION_credential)
        return false;
    return row->severity != ATTENTION_notice || row->kind == ATTENTION_repaired;
}

void troubles_look(struct troubles *t, struct core_machine *m, const struct troubles_view *view)
{
    const uint64_t step_ms = t->looked_ms ? MIN(view->mono_ms - t->looked_ms, STEP_MAX_MS) : 0;
    t->looked_ms = view->mono_ms;
    read_ledger(t, m, view);
    for (unsigned i = t->n; i-- > 0;) {
        advance(&t->of[i], m, view, step_ms);
        if (is_forgotten(&t->of[i]))
            t->of[i] = t->of[--t->n];
    }
    for (unsigned i = 0; i < view->list->n; i++) {
        const struct proto_attention_row row = attention_row(view->list, i);
        if (sends_alert(&row))
            (void)trouble_of(t, row.kind, row.subject);
    }
}

/* ---- verdicts ---- */

static void tell(const struct trouble *t, const struct attention_list *list,
                 struct proto_duty_row *duty)
{
    struct proto_trouble verdict = {.kind = proto_str_of(attention_kind_name(t->kind)),
                                    .subject = proto_str_of(t->subject),
                                    .ended = t->is_open};
    if (t->is_open) {
        if (t->has_ended)
            duty->troubles.e[duty->troubles.n++] = verdict;
        return;
    }
    const struct attention_line *line = attention_find(list, t->kind, t->subject);
    if (line == NULL || t->listed_ms < lasts_ms(t) || t->is_partial)
        return;
    if (t->kind == ATTENTION_certificate) {
        duty->expiry = verdict.subject; /* The courier makes a weekly reminder of it. */
        return;
    }
    /* Receivers know no alert that is a notice. */
    verdict.severity = (uint8_t)MIN(attention_severity_of(t->kind), ATTENTION_warning);
    verdict.since_us = line->since_us;
    verdict.text = proto_str_of(line->text);
    verdict.advice = proto_str_of(line->advice);
    duty->troubles.e[duty->troubles.n++] = verdict;
}

void troubles_tell(const struct troubles *t, const struct attention_list *list,
                   struct proto_duty_row *duty)
{
    for (unsigned i = 0; t->can_tell && i < t->n && duty->troubles.n < PROTO_MAX_trouble; i++)
        tell(&t->of[i], list, duty);
}
