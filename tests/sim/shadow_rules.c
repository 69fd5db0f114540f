/* SPDX-License-Identifier: Apache-2.0
 * The shadow's budgets. Windows come from the C library's calendar. All budgets are searched each
 * time.
 */
#include "shadow.h"

#include <stdio.h>
#include <stdlib.h>
#include <time.h>

#define US INT64_C(1000000)

bool shadow_name_is(const struct shadow_name *n, struct proto_str s)
{
    return strlen(n->s) == s.n && (s.n == 0 || memcmp(n->s, s.p, s.n) == 0);
}

struct shadow_name shadow_name_of(struct proto_str s)
{
    struct shadow_name n = {{0}};
    if (s.n > 0)
        memcpy(n.s, s.p, s.n);
    return n;
}

void shadow_window(const struct shadow_org *o, unsigned window, int64_t time_us, int64_t *start_us,
                   int64_t *end_us)
{
    const bool hourly = window == PROTO_WINDOW_hourly; /* the hours of UTC */
    time_t t = (time_t)(hourly ? time_us / US : shadow_shown(o, time_us / US));
    struct tm tm;
    gmtime_r(&t, &tm);
    struct tm a = {.tm_year = tm.tm_year, .tm_mon = tm.tm_mon, .tm_mday = tm.tm_mday}, b;
    *start_us = 0;
    *end_us = INT64_MAX;
    if (window == PROTO_WINDOW_absolute)
        return;
    if (window == PROTO_WINDOW_weekly)
        a.tm_mday -= (tm.tm_wday + 6) % 7; /* Monday */
    if (window == PROTO_WINDOW_monthly) {
        a.tm_mon -= tm.tm_mday < (int)o->billing_day;
        a.tm_mday = (int)o->billing_day;
    }
    if (window == PROTO_WINDOW_hourly)
        a.tm_hour = tm.tm_hour;
    b = a;
    b.tm_hour += window == PROTO_WINDOW_hourly;
    b.tm_mday += window == PROTO_WINDOW_daily ? 1 : window == PROTO_WINDOW_weekly ? 7 : 0;
    b.tm_mon += window == PROTO_WINDOW_monthly;
    *start_us = (hourly ? timegm(&a) : shadow_first_shown(o, timegm(&a))) * US;
    *end_us = (hourly ? timegm(&b) : shadow_first_shown(o, timegm(&b))) * US;
}

bool shadow_forgotten(const struct shadow *s, const struct shadow_counter *c)
{
    return c->unused || (c->open == 0 && c->used_us < s->clock_us - MONTH);
}

struct shadow_counter *shadow_counter_find(struct shadow *s, unsigned org, uint32_t budget,
                                           uint32_t generation, const struct shadow_name *instance,
                                           int64_t start_us)
{
    for (unsigned i = s->counters; i-- > 0;) {
        struct shadow_counter *c = &s->counter[i];
        if (c->start_us == start_us && c->budget == budget && c->generation == generation &&
            c->org == org && strcmp(c->instance.s, instance->s) == 0 && !shadow_forgotten(s, c))
            return c;
    }
    return NULL;
}

struct shadow_counter *shadow_counter_make(struct shadow *s, unsigned org,
                                           const struct shadow_line *l)
{
    if (s->counters == SHADOW_COUNTERS)
        abort();
    struct shadow_counter *c = &s->counter[s->counters++];
    *c = (struct shadow_counter){.org = org,
                                 .budget = l->number,
                                 .generation = l->budget->generation,
                                 .instance = l->instance,
                                 .start_us = l->start_us,
                                 .end_us = l->end_us,
                                 .used_us = shadow_on_clock(s, l->end_us)};
    return c;
}

/* Whether the window was reached before the time was set back. Those that ended a month before that
 * are left out, hourly ones after four days. */
static bool was_reached(const struct shadow *s, const struct shadow_counter *c)
{
    int64_t span_us = c->end_us - c->start_us == HOUR ? 4 * DAY : MONTH;
    return (c->start_us <= s->before_us && c->end_us > s->before_us - span_us) ||
           (c->start_us <= s->latest_us && c->end_us > s->latest_us - span_us);
}

/* What was spent in windows that have not begun, if the time was set in this one and the counter has
 * not got it yet. take: removes it from those windows. */
int64_t shadow_ahead(struct shadow *s, unsigned org, const struct shadow_line *l, bool take)
{
    __int128 spent = 0;
    if (!s->times_set || s->set_us < l->start_us ||
        (l->counter && l->counter->times_set == s->times_set))
        return 0;
    for (unsigned i = 0; i < s->counters; i++) {
        struct shadow_counter *c = &s->counter[i];
        if (c->org != org || c->budget != l->number || c->generation != l->budget->generation ||
            strcmp(c->instance.s, l->instance.s) != 0 || c->start_us <= l->start_us ||
            !was_reached(s, c) || c->spent <= 0 || shadow_forgotten(s, c))
            continue;
        spent += c->spent;
        if (!take)
            continue;
        c->spent = c->written_off = 0;
        c->refused = c->foretold = false;
        memset(c->told, 0, sizeof c->told);
        c->known =
            (struct shadow_thresholds){.n = 1, .at = {1}}; /* whatever is spent next reaches it */
    }
    return spent > INT64_MAX ? INT64_MAX : (int64_t)spent;
}

static bool named(const struct shadow *s, const struct shadow_budget *b, struct proto_str name)
{
    return name.n > 0 && (shadow_wild(b) || shadow_name_is(&b->selector, name) ||
                          shadow_name_is(&b->selector, shadow_trim(s, name)));
}

/* The request's name in the budget's scope; false: the budget does not apply. */
static bool falls(const struct shadow *s, const struct shadow_org *o, const struct shadow_budget *b,
                  uint32_t key, const struct proto_reserve *c, const struct proto_candidate *model,
                  struct proto_str *name)
{
    *name = proto_str_of("");
    if (b->scope != PROTO_SCOPE_member && b->team && b->team != o->key[key].team)
        return false;
    switch (b->scope) {
    case PROTO_SCOPE_org:
        return true;
    case PROTO_SCOPE_team:
        return o->key[key].team == b->subject;
    case PROTO_SCOPE_key:
        return shadow_wild(b) || key == b->subject;
    case PROTO_SCOPE_member:
        if (b->team && b->team != o->people.user[o->key[key].user].team)
            return false;
        return shadow_counts_member(o, b, o->key[key].user) ||
               shadow_is_replaced(s, o, b, o->key[key].user);
    case PROTO_SCOPE_env:
        *name = o->key[key].env.s[0] ? proto_str_of(o->key[key].env.s) : c->env;
        break;
    case PROTO_SCOPE_model:
        *name = model->model;
        if (!shadow_wild(b) && shadow_is_model(s, &b->selector, model))
            return true;
        break;
    case PROTO_SCOPE_provider:
        *name = model->provider;
        break;
    case PROTO_SCOPE_agent:
        *name = c->agent;
        break;
    case PROTO_SCOPE_customer:
        *name = c->customer;
        break;
    case PROTO_SCOPE_session:
        *name = c->session;
        break;
    default:
        *name = c->user;
    }
    return named(s, b, *name);
}

static bool is_passed_over(const struct shadow *s, const struct shadow_org *o,
                           const struct shadow_budget *b, uint32_t key,
                           const struct proto_reserve *c, const struct proto_candidate *model)
{
    struct proto_str name;
    for (const struct shadow_budget *own = o->budget + 1; own <= o->budget + o->budgets; own++) {
        if (!shadow_gives_way(b, own) || !falls(s, o, own, key, c, model, &name))
            continue;
        shadow_seen.default_gave_way_to_team += own->team != 0;
        shadow_seen.default_gave_way_to_name += own->team == 0;
        return true;
    }
    return false;
}

const char *shadow_budget_name(const struct shadow_org *o, const struct shadow_budget *b,
                               const struct shadow_name *instance)
{
    const uint32_t subject = shadow_subject(b, instance);
    if (b->scope == PROTO_SCOPE_key)
        return o->key[subject <= o->keys ? subject : 0].label.s;
    return b->scope == PROTO_SCOPE_member ? ""
           : b->scope == PROTO_SCOPE_team ? o->team[b->subject].s
                                          : b->selector.s;
}

struct shadow_line shadow_line(struct shadow *s, unsigned org, uint32_t number,
                               struct proto_str name)
{
    const struct shadow_org *o = &s->org[org];
    const struct shadow_budget *b = &o->budget[number];
    struct shadow_line l = {.number = number, .budget = b};
    if (shadow_wild(b) && shadow_is_of_spenders(b))
        (void)snprintf(l.instance.s, sizeof l.instance.s, SHADOW_MEMBER "%u",
                       (unsigned)shadow_member_named(shadow_trim(s, name)));
    else if (shadow_wild(b))
        l.instance = shadow_name_of(shadow_trim(s, name));
    l.named = shadow_budget_name(o, b, &l.instance);
    shadow_window(o, b->window, shadow_now(s), &l.start_us, &l.end_us);
    l.counter = shadow_counter_find(s, org, number, b->generation, &l.instance, l.start_us);
    if (shadow_wild(b) && b->scope == PROTO_SCOPE_model && !l.counter) {
        l.instance = shadow_name_of(shadow_undated(s, shadow_trim(s, name)));
        l.counter = shadow_counter_find(s, org, number, b->generation, &l.instance, l.start_us);
    }
    if (shadow_is_name(&l.instance) && !l.counter && !shadow_has_place(s, org, l.instance.s)) {
        l.instance = shadow_name_of(proto_str_of(SHADOW_SHARED));
        l.counter = shadow_counter_find(s, org, number, b->generation, &l.instance, l.start_us);
    }
    l.ahead = shadow_ahead(s, org, &l, false);
    l.pool = shadow_pool(s, org, &l, (struct proto_span){l.start_us, l.end_us});
    return l;
}

bool shadow_collect_model(struct shadow *s, unsigned org, uint32_t key,
                          const struct proto_reserve *c, const struct proto_candidate *model,
                          bool (*only)(const struct shadow_budget *b), struct shadow_line *line,
                          unsigned *n)
{
    unsigned binding = 0;
    const struct shadow_org *o = &s->org[org];
    *n = 0;
    for (uint32_t i = 1; i <= o->budgets; i++) {
        const struct shadow_budget *b = &o->budget[i];
        struct proto_str name;
        if (only && !only(b))
            continue;
        if (!b->live || !falls(s, o, b, key, c, model, &name) || !shadow_counts_model(s, b, model))
            continue;
        if (b->replaceable && is_passed_over(s, o, b, key, c, model))
            continue;
        char spender[16];
        (void)snprintf(spender, sizeof spender, "%u", (unsigned)shadow_spender(o, b, key));
        const bool replaced = shadow_is_replaced(s, o, b, shadow_spender(o, b, key));
        if (!replaced && ++binding > SHADOW_BINDING)
            return false;
        struct shadow_line *l = &line[(*n)++];
        *l = shadow_line(s, org, i, shadow_is_of_spenders(b) ? proto_str_of(spender) : name);
        l->replaced = replaced;
        if (shadow_wild(b) && !shadow_is_of_spenders(b))
            l->named = l->instance.s;
    }
    return true;
}

bool shadow_collect(struct shadow *s, unsigned org, uint32_t key, const struct proto_reserve *c,
                    uint32_t candidate, struct shadow_line *line, unsigned *n)
{
    const struct proto_candidate model = shadow_plain(c, candidate);
    return shadow_collect_model(s, org, key, c, &model, NULL, line, n) &&
           shadow_collect_others(s, org, key, c, candidate, line, n);
}

static int64_t asked_of(const struct shadow_line *l, int64_t amount)
{
    return l->of_others ? l->part : amount;
}

int64_t shadow_spent(const struct shadow_line *l)
{
    __int128 spent = (l->counter ? l->counter->spent : 0) + (__int128)l->ahead;
    spent += l->pool ? l->pool->spent : 0;
    return spent > INT64_MAX ? INT64_MAX : (int64_t)spent;
}

static __int128 used(const struct shadow_line *l)
{
    return (__int128)shadow_spent(l) + (l->counter ? l->counter->held : 0) +
           (l->pool ? l->pool->held : 0);
}

static int64_t limit_of(const struct shadow_line *l)
{
    __int128 limit = (__int128)l->budget->limit + (l->counter ? l->counter->raised : 0);
    return limit > INT64_MAX ? INT64_MAX : (int64_t)limit;
}

static bool above_soft(const struct shadow_line *l, int64_t amount)
{
    amount = asked_of(l, amount);
    const __int128 optional =
        (__int128)(l->counter ? l->counter->optional : 0) + (l->pool ? l->pool->optional : 0);
    return l->budget->soft > 0 && amount > 0 && !l->replaced &&
           used(l) - optional + amount >
               (__int128)l->budget->soft + (l->counter ? l->counter->raised : 0);
}

static __int128 headroom(const struct shadow_line *l)
{
    __int128 u = used(l) + l->kept;
    return limit_of(l) - (u > INT64_MAX ? INT64_MAX : u);
}

static void refusal(const struct shadow_line *l, unsigned org, int64_t amount,
                    struct proto_result *r)
{
    const struct shadow_budget *b = l->budget;
    bool shared = strcmp(l->named, SHADOW_SHARED) == 0;
    int64_t spent = shadow_spent(l);
    int64_t unconfirmed = l->counter ? l->counter->unconfirmed : 0;
    unconfirmed += l->pool ? l->pool->unconfirmed : 0;
    unsigned code = amount > limit_of(l)                     ? PROTO_REQUEST_EXCEEDS_BUDGET
                    : (__int128)spent + amount > limit_of(l) ? PROTO_BUDGET_EXCEEDED
                    : (__int128)spent + unconfirmed + amount > limit_of(l)
                        ? PROTO_BUDGET_UNCONFIRMED
                        : PROTO_BUDGET_IN_FLIGHT;
    shadow_seen.key_default_refuses += b->scope == PROTO_SCOPE_key && shadow_wild(b);
    *r = (struct proto_result){.code = (uint16_t)code, .shape = PROTO_SHAPE_refused};
    r->body.refused = (struct proto_refused){.org = shadow_org_id(org),
                                             .budget = l->number,
                                             .scope = (uint8_t)b->scope,
                                             .subject = shadow_subject(b, &l->instance),
                                             .instance = proto_str_of(shared ? "" : l->named),
                                             .shared = shared,
                                             .label = proto_str_of(b->of_run ? "run-7f3a91c2e05b" : "cap"),
                                             .window = (uint8_t)b->window,
                                             .spent = spent,
                                             .held = shadow_capped(used(l) - spent + l->kept),
                                             .set_aside = l->kept,
                                             .unconfirmed = unconfirmed,
                                             .limit = limit_of(l),
                                             .needed = amount,
                                             .reset_us = l->end_us == INT64_MAX ? 0 : l->end_us,
                                             .status = (uint16_t)b->status,
                                             .narrowed = b->models.n > 0,
                                             .of_others = l->of_others};
    shadow_seen.other_model_refused += l->of_others;
}

static bool blocks(const struct shadow_line *l)
{
    return l->budget && l->budget->mode != PROTO_MODE_alert_only && !l->replaced;
}

int64_t shadow_room(const struct shadow_line *line, unsigned n)
{
    int64_t room = INT64_MAX;
    for (unsigned i = 0; i < n; i++) {
        if (line[i].of_others)
            continue;
        if (blocks(&line[i]) && headroom(&line[i]) <= 0)
            return 0;
        if (blocks(&line[i]))
            room = shadow_least(room, (int64_t)headroom(&line[i]));
    }
    return room;
}

int64_t shadow_unspent(const struct shadow_line *line, unsigned n)
{
    int64_t least = INT64_MAX;
    for (const struct shadow_line *l = line; l < line + n; l++) {
        if (!blocks(l) || l->of_others || l->budget->limit == PROTO_NO_LIMIT)
            continue;
        struct proto_result r;
        refusal(l, 0, 0, &r);
        const struct proto_refused *v = &r.body.refused;
        least = shadow_least(
            least, v->limit - shadow_capped((__int128)v->spent + v->unconfirmed + v->set_aside));
    }
    return least;
}

bool shadow_tighter(const struct shadow_line *l, const struct shadow_line *other)
{
    if (!other || headroom(l) != headroom(other))
        return !other || headroom(l) < headroom(other);
    return l->budget->scope != other->budget->scope ? l->budget->scope > other->budget->scope
                                                    : l->number < other->number;
}

static int64_t room_after_reset(const struct shadow_line *line, unsigned n, int64_t reset_us)
{
    int64_t room = INT64_MAX;
    for (const struct shadow_line *l = line; l < line + n; l++) {
        if (!blocks(l))
            continue;
        const bool is_fresh = l->end_us <= reset_us;
        room = shadow_least(room, is_fresh ? l->budget->limit - l->kept : (int64_t)headroom(l));
    }
    return room > 0 ? room : 1;
}

unsigned shadow_check(const struct shadow *s, const struct shadow_line *line, unsigned n,
                      unsigned org, int64_t amount, bool running, struct proto_result *r)
{
    const struct shadow_line *worst = NULL;
    int64_t growth_room = 0;
    for (unsigned i = 0; i < n; i++) {
        const struct shadow_line *l = &line[i];
        /* A new call leaves half of what growing ones hold free for them. */
        int64_t free = running || l->inside || !l->counter ? 0 : l->counter->growing / 2;
        if (!blocks(l) || headroom(l) - free >= asked_of(l, amount) || asked_of(l, amount) == 0)
            continue;
        if (shadow_tighter(l, worst)) {
            worst = l;
            growth_room = free;
        }
    }
    if (!worst)
        return PROTO_OK;
    refusal(worst, org, asked_of(worst, amount), r);
    for (unsigned i = 0; shadow_level(s) >= 21 && i < worst->budget->models.n; i++)
        if (strcmp(worst->budget->models.pattern[i], "*") == 0)
            r->body.refused.narrowed = false;
    if (shadow_level(s) >= 18)
        r->body.refused.growth_room = growth_room;
    if (shadow_level(s) >= 19 && worst->end_us != INT64_MAX)
        r->body.refused.reset_room = room_after_reset(line, n, worst->end_us);
    return r->code;
}

bool shadow_may_replace(const struct shadow_line *line, unsigned n,
                        const struct proto_candidate *by, int64_t amount, bool refused)
{
    for (unsigned i = 0; i < n; i++) {
        const struct shadow_budget *b = line[i].budget;
        if (line[i].replaced || line[i].of_others)
            continue;
        if (b->mode == PROTO_MODE_auto_downgrade && (refused || above_soft(&line[i], amount)) &&
            (shadow_name_is(&b->downgrade, by->model) || shadow_name_is(&b->downgrade, by->alias)))
            return true;
    }
    return false;
}

bool shadow_wants_cheaper(const struct shadow_line *line, unsigned n, int64_t amount)
{
    for (unsigned i = 0; i < n; i++)
        if (line[i].budget->mode == PROTO_MODE_auto_downgrade && !line[i].of_others &&
            above_soft(&line[i], amount))
            return true;
    return false;
}

bool shadow_crosses_soft(const struct shadow_line *line, unsigned n, int64_t from, int64_t to)
{
    for (const struct shadow_line *l = line; l < line + n; l++) {
        if (above_soft(l, from) || !above_soft(l, to))
            continue;
        if (l->budget->mode == PROTO_MODE_throttle || shadow_wants_cheaper(l, 1, to))
            return true;
    }
    return false;
}

/* Throttles are in the order of their numbers, although the lines of other models come last. */
void shadow_throttle(const struct shadow_line *line, unsigned n, int64_t amount,
                     struct shadow_rate *rate, unsigned *rates)
{
    for (unsigned number = 1; number < SHADOW_BUDGETS; number++)
        for (const struct shadow_line *l = line; l < line + n; l++)
            if (l->number == number && l->budget->mode == PROTO_MODE_throttle &&
                above_soft(l, amount))
                rate[(*rates)++] =
                    (struct shadow_rate){.budget = number,
                                         .name = l->instance,
                                         .each_try = l->budget->scope == PROTO_SCOPE_model ||
                                                     l->budget->scope == PROTO_SCOPE_provider};
}
