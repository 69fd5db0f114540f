/* SPDX-License-Identifier: Apache-2.0
 * The shadow's batches.
 */
#include "shadow.h"

#include <stdlib.h>

bool shadow_batch_is_kept(const struct shadow *s, const struct shadow_batch *b)
{
    return !proto_batch_ended(b->row.state) || s->clock_us <= b->opened_us + 45 * DAY;
}

void shadow_batch_end(const struct shadow *s, struct shadow_hold *h, unsigned state,
                      int64_t charged)
{
    struct shadow_batch *b = h->batch;
    if (!b || proto_batch_ended(b->row.state))
        return;
    b->row.state = (uint8_t)state;
    b->row.charged = charged;
    b->row.ended_us = shadow_now(s);
    b->due_us = 0;
}

/* NULL: r has the refusal. */
static struct shadow_batch *find_live(struct shadow *s, unsigned org, const struct proto_uuid *hold,
                                      struct proto_result *r)
{
    shadow_code(r, PROTO_NOT_FOUND);
    for (struct shadow_batch *b = s->batch + s->batches; b-- > s->batch;) {
        if (b->hold->org != org || !proto_uuid_eq(&b->row.hold, hold) ||
            !shadow_batch_is_kept(s, b))
            continue;
        shadow_code(r, proto_batch_ended(b->row.state) ? PROTO_HOLD_CLOSED : PROTO_OK);
        return r->code == PROTO_OK ? b : NULL;
    }
    return NULL;
}

/* ---- values ---- */
static bool is_wait(int64_t us)
{
    return us >= 1 && us <= 4 * HOUR;
}

static bool groups_are_valid(struct proto_str groups)
{
    struct proto_batch_group g;
    for (struct proto_reader r = proto_reader_over(groups.p, groups.n); r.p != r.end;)
        if (!proto_batch_group_get(&r, &g) || g.factor_ppm > 100000000 ||
            (g.option.n > 0 && !strchr("@+", g.option.p[0])))
            return false;
    return true;
}

unsigned shadow_batch_values(const struct proto_command *c)
{
    const struct proto_batch_open *open = &c->body.batch_open;
    const struct proto_batch_settle *v = &c->body.batch_settle;
    bool valid = true;
    if (c->head.kind == PROTO_CMD_batch_open)
        valid = open->provider.n > 0 && open->lines > 0 && open->factor_ppm <= 100000000 &&
                is_wait(open->create_us);
    else if (c->head.kind == PROTO_CMD_batch_note)
        valid = c->body.batch_note.id.n > 0;
    else if (c->head.kind == PROTO_CMD_batch_take)
        valid = is_wait(c->body.batch_take.rest_us);
    else if (c->head.kind == PROTO_CMD_batch_settle)
        valid = v->unread <= v->answered && groups_are_valid(v->groups) &&
                (v->id.n > 0 || v->groups.n + v->answered == 0);
    return valid ? shadow_quota_values(c) : PROTO_MALFORMED;
}

/* ---- by the hold's token ---- */
static void open_batch(struct shadow *s, struct shadow_hold *h, const struct proto_batch_open *v)
{
    if (s->batches == SHADOW_BATCHES)
        abort();
    h->batch = &s->batch[s->batches++];
    h->deadline_us = h->created_us + 7 * DAY;
    *h->batch = (struct shadow_batch){.hold = h,
                                      .provider = shadow_name_of(v->provider),
                                      .opened_us = s->clock_us,
                                      .due_us = s->clock_us + v->create_us,
                                      .row = {.org = shadow_org_id(h->org),
                                              .batch = ++s->org[h->org].batches,
                                              .hold = h->id,
                                              .state = PROTO_BATCH_creating,
                                              .key = h->key,
                                              .lines = v->lines,
                                              .marks = v->marks,
                                              .held = shadow_amount(h),
                                              .created_us = shadow_now(s),
                                              .create_by_us = shadow_now(s) + v->create_us,
                                              .factor_ppm = v->factor_ppm}};
    h->batch->row.member = v->personal ? s->org[h->org].key[h->key].user : 0;
}

static bool is_taken(const struct shadow *s, struct proto_str id)
{
    for (const struct shadow_batch *b = s->batch; b < s->batch + s->batches; b++)
        if (shadow_name_is(&b->id, id) && shadow_batch_is_kept(s, b))
            return true;
    return false;
}

/* True: the batch has got the id. r says OK before. */
static bool give_id(const struct shadow *s, struct shadow_batch *b, struct proto_str id,
                    struct proto_result *r)
{
    if (b->row.state == PROTO_BATCH_lost)
        r->code = PROTO_HOLD_CLOSED;
    else if (shadow_name_is(&b->id, id))
        r->flags = PROTO_FLAG_DUPLICATE;
    else if (b->id.s[0] || is_taken(s, id))
        r->code = PROTO_BATCH_TAKEN;
    if (r->code != PROTO_OK || r->flags)
        return false;
    b->id = shadow_name_of(id);
    b->row.state = PROTO_BATCH_running;
    return true;
}

void shadow_batch_by_token(struct shadow *s, const struct proto_command *c, struct proto_result *r)
{
    const struct proto_batch_open *v = &c->body.batch_open; /* batch_note begins like it */
    const unsigned org = shadow_org_of(&c->head.org);
    if (org == SHADOW_ORGS || !s->org[org].there) {
        shadow_code(r, PROTO_ORG_UNKNOWN);
        return;
    }
    struct shadow_hold *h = shadow_hold_find(s, org, &v->hold);
    const bool can_change = h && h->state <= WAIVED;
    if (can_change && !shadow_hash_eq(&h->token, &v->token)) {
        shadow_code(r, PROTO_UNAUTHORISED_HOLD);
    } else if (c->head.kind == PROTO_CMD_batch_note) {
        struct shadow_batch *b = find_live(s, org, &v->hold, r);
        if (b && give_id(s, b, c->body.batch_note.id, r))
            b->due_us = s->clock_us;
    } else if (!can_change) {
        shadow_code(r, PROTO_HOLD_UNKNOWN);
    } else if (h->child) {
        shadow_code(r, PROTO_FORBIDDEN);
    } else if (h->batch && !proto_batch_ended(h->batch->row.state)) {
        shadow_created(r, h->batch->row.batch);
        r->flags = PROTO_FLAG_DUPLICATE;
    } else if (h->state != OPEN) {
        shadow_code(r, PROTO_HOLD_CLOSED);
    } else {
        open_batch(s, h, v);
        shadow_created(r, h->batch->row.batch);
    }
}

/* ---- by the poller ---- */
static void find(const struct shadow *s, struct shadow_batch *b, const struct proto_batch_find *v,
                 struct proto_result *r)
{
    if (v->id.n > 0) {
        if (give_id(s, b, v->id, r))
            b->row.guessed = v->guessed;
    } else if (b->row.state != PROTO_BATCH_creating) {
        r->code = PROTO_BATCH_TAKEN;
    } else {
        b->row.state = PROTO_BATCH_lost;
        b->due_us = 0;
        if (b->hold->state == OPEN)
            b->hold->deadline_us = shadow_least(b->hold->deadline_us, s->clock_us);
    }
}

static __int128 cost_of_group(const struct shadow *s, const struct shadow_batch *b,
                              const struct proto_batch_group *g, bool *by_option)
{
    const struct shadow_hold *h = b->hold;
    const uint32_t option = shadow_option(s, h->version, h->model, g->option);
    const uint32_t row = (option ? option : h->model) - 1;
    const uint32_t factor_ppm = g->factor_ppm && !option ? g->factor_ppm : b->row.factor_ppm;
    __int128 sum = 0;
    *by_option |= option != 0;
    for (uint32_t i = 0; i < g->units.n; i++) {
        __int128 price = g->units.e[i].unit == PROTO_UNIT_input
                             ? s->prices[h->version].in_batch[row][g->input > SHADOW_TIER]
                             : s->prices[h->version].output[row];
        if (factor_ppm > 0)
            price = (price * factor_ppm + 999999) / 1000000;
        sum += price * g->units.e[i].n;
    }
    return (sum + 999999999) / 1000000000;
}

static void settle(struct shadow *s, struct shadow_batch *b, const struct proto_batch_settle *v,
                   struct proto_result *r)
{
    struct shadow_hold *h = b->hold;
    const bool has_price = h->model != 0 && h->model != SHADOW_TOLD;
    const uint32_t unread = has_price ? v->unread : v->answered;
    const __int128 held = (__int128)shadow_amount(h) * 1000000 / (1000000 + h->fee_ppm);
    struct proto_reader groups = proto_reader_over(v->groups.p, has_price ? v->groups.n : 0);
    struct proto_batch_group g;
    __int128 priced = 0;
    bool by_option = false;
    while (groups.p != groups.end && proto_batch_group_get(&groups, &g))
        priced += cost_of_group(s, b, &g, &by_option);
    const __int128 sum = priced + held * shadow_least(unread, b->row.lines) / b->row.lines;
    const __int128 most = priced > held ? priced : held;
    shadow_pay(s, h, sum < most ? sum : most, unread > 0 ? PROTO_FLAG_ESTIMATED : 0, by_option, r);
}

void shadow_batch_by_poller(struct shadow *s, unsigned org, const struct proto_command *c,
                            struct proto_result *r)
{
    const struct proto_batch_take *take = &c->body.batch_take; /* all begin with the hold */
    struct shadow_batch *b = find_live(s, org, &take->hold, r);
    if (!b)
        return;
    if (c->head.kind == PROTO_CMD_batch_find)
        find(s, b, &c->body.batch_find, r);
    else if (c->head.kind == PROTO_CMD_batch_settle &&
             shadow_name_is(&b->id, c->body.batch_settle.id))
        settle(s, b, &c->body.batch_settle, r);
    else if (c->head.kind == PROTO_CMD_batch_take && b->row.state != PROTO_BATCH_lost &&
             (take->keep || b->due_us <= s->clock_us))
        b->due_us = s->clock_us + take->rest_us;
    else
        r->code = PROTO_BATCH_TAKEN;
}
