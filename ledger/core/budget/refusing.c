/* SPDX-License-Identifier: Apache-2.0 */
#include "ledger/core/budget/refusing.h"

#include "ledger/core/calendar.h"

#include <sys/param.h>

static struct core_streak *get(struct core_machine *m, const struct proto_uuid *org_id,
                               const struct core_counter_ref *ref)
{
    struct core_key k;
    core_key_org_bytes(&k, CORE_TABLE_streak, org_id, ref, sizeof *ref);
    struct core_streak *s = core_get(m, &k);
    if (s == NULL || s->keep_until_us < m->at.clock_us)
        return NULL;
    return s;
}

static struct core_streak *put(struct core_machine *m, const struct proto_uuid *org_id,
                               const struct core_counter_ref *ref)
{
    struct core_key k;
    core_key_org_bytes(&k, CORE_TABLE_streak, org_id, ref, sizeof *ref);
    return core_put(m, &k, sizeof(struct core_streak));
}

/* A change of the calendar can extend a window, so a streak is kept as long as its counter is. */
static void keep(struct core_machine *m, struct core_streak *s, const struct proto_span *window)
{
    s->keep_until_us = core_add_capped(core_on_clock(m, window->end_us), CORE_COUNTER_KEEP_US);
    core_touch(m, s);
}

/* The head of a list is the record without an instance. */
static struct core_counter_ref head_of(struct core_counter_ref ref)
{
    ref.instance = (struct core_short_hash){0};
    return ref;
}

/* Returns whether a new streak may be stored (see CORE_STREAKS_LISTED). */
static bool has_place(struct core_machine *m, const struct proto_uuid *org_id,
                      const struct core_budget_match *match)
{
    if (!match->budget->wildcard || match->counter != NULL)
        return true;
    const struct core_counter_ref ref = head_of(match->ref);
    const struct core_streak *head = get(m, org_id, &ref);
    return head == NULL || head->listed < CORE_STREAKS_LISTED;
}

static struct core_streak *create(struct core_machine *m, const struct proto_uuid *org_id,
                                  const struct core_budget_match *match)
{
    struct core_streak *s = put(m, org_id, &match->ref);
    if (!match->budget->wildcard)
        return s;
    const struct proto_str name = core_budget_instance(match);
    s->name_n = (uint8_t)name.n;
    if (name.n > 0)
        memcpy(s->name, name.p, name.n);

    const struct core_counter_ref ref = head_of(match->ref);
    struct core_streak *head = get(m, org_id, &ref);
    if (head == NULL)
        head = put(m, org_id, &ref);
    s->next = head->next;
    head->next = match->ref.instance;
    head->listed++;
    keep(m, head, &match->window);
    return s;
}

static bool has_admitted(const struct core_budget_match *match)
{
    return match->counter != NULL && match->counter->admitted_bits != 0;
}

/* Returns whether the streak exists and has not ended. */
static bool goes_on(const struct core_streak *s, const struct core_budget_match *match)
{
    return s != NULL && !has_admitted(match) && core_budget_limit(match) <= s->limit &&
           core_budget_refuses(match, s->least);
}

static void begin(struct core_machine *m, struct core_streak *s,
                  const struct core_budget_match *match)
{
    s->since_us = core_now_us(m);
    s->least = INT64_MAX;
    s->calls = s->refusing = 0;
    if (has_admitted(match)) {
        s->usual_bits = match->counter->admitted_bits;
        match->counter->admitted_bits = 0;
        core_touch(m, match->counter);
    }
}

static void add_call(const struct core_machine *m, struct core_streak *s,
                     const struct core_budget_match *match, int64_t needed)
{
    s->limit = core_budget_limit(match);
    s->least = MIN(s->least, needed);
    s->calls++;
    s->refusing = core_amount_bits(needed) <= s->usual_bits + 1 || s->calls == CORE_STREAK_CALLS;
    int64_t little = s->limit / CORE_LITTLE_PART + 1;
    if (s->usual_bits == 0)
        little = MAX(little, CORE_LITTLE_NANOS);
    if (!s->refusing && core_budget_refuses(match, little)) {
        s->refusing = true;
        s->least = MIN(s->least, little); /* Holds may end, and leave a healthy budget. */
    }
    if (s->usual_bits == 0 && core_machine_level(m) >= PROTO_LEVEL_FIRST_REFUSAL)
        s->refusing = true;
}

/* Once a counter is refusing, its refusals change nothing. So a flood of them needs no log. */
static void note(struct core_machine *m, struct core_command *x,
                 const struct core_budget_match *match, int64_t needed)
{
    struct core_streak *s = get(m, &x->org_id, &match->ref);
    const bool continues = goes_on(s, match);
    if (continues && s->refusing)
        return;
    if ((s == NULL && !has_place(m, &x->org_id, match)) || core_trial_ends(x))
        return;
    if (s == NULL)
        s = create(m, &x->org_id, match);
    if (!continues)
        begin(m, s, match);
    add_call(m, s, match, needed);
    keep(m, s, &match->window);
}

void core_refusing_note(struct core_machine *m, struct core_command *x,
                        const struct core_budget_matches *matches, int64_t amount)
{
    if (core_machine_level(m) < PROTO_LEVEL_REFUSING)
        return;
    for (uint32_t i = 0; i < matches->n; i++) {
        const struct core_budget_match *match = &matches->e[i];
        const int64_t needed = match->of_others ? match->part : amount;
        if (core_budget_refuses(match, needed))
            note(m, x, match, needed);
    }
}

int64_t core_refusing_since(struct core_machine *m, const struct proto_uuid *org_id,
                            const struct core_budget_match *match)
{
    if (has_admitted(match))
        return 0;
    const struct core_streak *s = get(m, org_id, &match->ref);
    if (!goes_on(s, match) || !s->refusing)
        return 0;
    return s->since_us;
}

struct core_streak_walk core_streak_walk(struct core_machine *m, const struct proto_uuid *org_id,
                                         const struct core_org *org, const struct core_budget *b)
{
    struct core_streak_walk walk = {.ref = {.budget = b->number,
                                            .generation = b->generation,
                                            .start_us = core_budget_window(m, org, b).start_us}};
    const struct core_streak *head = get(m, org_id, &walk.ref);
    if (head != NULL) {
        walk.ref.instance = head->next;
        walk.left = MIN(head->listed, CORE_STREAKS_LISTED);
        walk.is_cut = head->listed >= CORE_STREAKS_LISTED;
    }
    return walk;
}

bool core_streak_next(struct core_machine *m, const struct proto_uuid *org_id,
                      const struct core_org *org, struct core_budget *b,
                      struct core_streak_walk *walk, struct core_budget_match *match)
{
    if (walk->left == 0)
        return false;
    const struct core_streak *s = get(m, org_id, &walk->ref);
    if (s == NULL)
        return false;
    core_budget_find_instance(m, org_id, org, b, &walk->ref.instance, match);
    match->instance = core_str(s->name, MIN(s->name_n, PROTO_NAME_MAX));
    walk->ref.instance = s->next;
    walk->left--;
    return true;
}
