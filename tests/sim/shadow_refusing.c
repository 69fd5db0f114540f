/* SPDX-License-Identifier: Apache-2.0
 * The shadow's streaks of refusals (ledger/core/budget/refusing.h). No run fills the list of a `*` budget.
 */
#include "shadow.h"

#include "ledger/core/record.h"

#include <stdlib.h>

enum { CENT_NANOS = 10000000 };

static struct shadow_streak *streak_of(struct shadow *s, unsigned org, const struct shadow_line *l,
                                       bool is_mark)
{
    for (struct shadow_streak *k = s->streak; k < s->streak + s->streaks; k++)
        if (k->org == org && k->budget == l->number && k->generation == l->budget->generation &&
            k->start_us == l->start_us && strcmp(k->instance.s, l->instance.s) == 0 &&
            k->used_us >= s->clock_us - MONTH && k->is_mark == is_mark)
            return k;
    if (s->streaks == SHADOW_COUNTERS)
        abort();
    s->streak[s->streaks] = (struct shadow_streak){.org = org,
                                                   .budget = l->number,
                                                   .generation = l->budget->generation,
                                                   .instance = l->instance,
                                                   .start_us = l->start_us,
                                                   .end_us = l->end_us,
                                                   .is_mark = is_mark};
    return &s->streak[s->streaks++];
}

struct shadow_streak *shadow_mark_of(struct shadow *s, unsigned org, const struct shadow_line *l)
{
    struct shadow_line line = *l;
    if (l->counter) { /* The line of an open hold leaves these to its counter. */
        line.instance = l->counter->instance;
        line.start_us = l->counter->start_us;
        line.end_us = l->counter->end_us;
    }
    struct shadow_streak *mark = streak_of(s, org, &line, true);
    if (mark->mailed == 0)
        mark->used_us = s->clock_us;
    return mark;
}

static bool fits(const struct shadow *s, struct shadow_line l, int64_t needed)
{
    struct proto_result unused;
    l.of_others = false;
    return shadow_check(s, &l, 1, 0, needed, false, &unused) == PROTO_OK;
}

static bool is_usual(int64_t needed, int64_t last_hold)
{
    __int128 power = 1;
    while (power <= last_hold)
        power *= 2;
    return needed < 2 * power;
}

static void note(struct shadow *s, unsigned org, const struct shadow_line *l,
                 const struct proto_refused *r)
{
    struct shadow_streak *k = streak_of(s, org, l, false);
    const bool admitted = l->counter != NULL && l->counter->last_hold > 0;
    if (admitted) {
        k->last_hold = l->counter->last_hold;
        l->counter->last_hold = 0;
    }
    if (admitted || r->limit > k->limit || fits(s, *l, k->least)) {
        k->since_us = shadow_now(s);
        k->least = r->needed;
        k->calls = 0;
    } else if (k->refusing) {
        return;
    }
    s->first_changes |= s->ordinal == 0;
    k->used_us = shadow_on_clock(s, l->end_us);
    k->limit = r->limit;
    k->least = shadow_least(k->least, r->needed);
    k->refusing = ++k->calls == 3 || is_usual(r->needed, k->last_hold);
    int64_t little = r->limit / 10 + 1;
    if (k->last_hold == 0 && little < CENT_NANOS)
        little = CENT_NANOS;
    if (!k->refusing && !fits(s, *l, little)) {
        k->refusing = true;
        k->least = shadow_least(k->least, little);
    }
    if (k->last_hold == 0 && shadow_level(s) >= 21)
        k->refusing = true;
}

void shadow_streaks_note(struct shadow *s, unsigned org, const struct shadow_line *line, unsigned n,
                         int64_t amount)
{
    struct proto_result r;
    for (unsigned i = 0; i < n && shadow_level(s) >= 12; i++)
        if (shadow_check(s, &line[i], 1, org, amount, false, &r) != PROTO_OK)
            note(s, org, &line[i], &r.body.refused);
}

void shadow_streaks_move(struct shadow *s, unsigned org, uint32_t budget, struct proto_span window)
{
    for (struct shadow_streak *k = s->streak; k < s->streak + s->streaks; k++) {
        if (k->org != org || k->budget != budget || k->start_us == NEVER)
            continue;
        k->start_us = k->end_us > shadow_now(s) ? window.start_us : NEVER;
        k->end_us = window.end_us;
    }
}

bool shadow_has_streak(const struct shadow *s, const void *record)
{
    struct core_streak v;
    memcpy(&v, record, sizeof v);
    for (const struct shadow_streak *k = s->streak; k < s->streak + s->streaks; k++)
        if (k->since_us == v.since_us && k->least == v.least && k->limit == v.limit &&
            k->calls == v.calls && k->refusing == v.refusing)
            return true;
    return v.listed > 0; /* The head of a list is no streak. */
}
