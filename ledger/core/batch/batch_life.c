/* SPDX-License-Identifier: Apache-2.0
 * The commands about a batch until it is settled: batch_open, batch_note, batch_take and batch_find.
 */
#include "ledger/core/batch/batch.h"
#include "ledger/core/hold.h"
#include "ledger/core/lease.h"
#include "ledger/core/rate.h"
#include "proto/rules/price.h"

static bool is_wait(int64_t us)
{
    return us > 0 && us <= PROTO_BATCH_WAIT_MAX_US;
}

static void move_deadline(struct core_machine *m, struct core_hold *h, int64_t deadline_us)
{
    h->deadline_us = deadline_us;
    core_touch(m, h);
    core_expiry_queue_move(&m->expiry, h->index, h->ordinal, deadline_us);
}

/* ---- open ---- */
static enum proto_code open_check(const struct proto_command *c)
{
    const struct proto_batch_open *v = &c->body.batch_open;
    return core_valid_if(!proto_uuid_none(&v->hold) && v->provider.n > 0 && v->api.n > 0 &&
                         v->lines > 0 && v->factor_ppm <= PROTO_FACTOR_MAX &&
                         is_wait(v->create_us));
}

/* The call runs no more. Returns the hold, which is written anew without its rates. */
static struct core_hold *leave_rates(struct core_machine *m, const struct core_command *x,
                                     struct core_hold *h, const struct proto_uuid *id)
{
    uint8_t kept[CORE_VALUE_MAX];
    const size_t size = core_hold_size(h->counters, core_hold_words(h), 0);
    struct core_key k;
    core_rate_end(m, &x->org_id, x->org, h);
    core_lease_end(m, h);
    memcpy(kept, h, size);
    core_key_hold(&k, CORE_TABLE_hold, &x->org_id, id);
    h = memcpy(core_put(m, &k, size), kept, size);
    h->rates = 0;
    return h;
}

static void open_batch(struct core_machine *m, struct core_command *x, struct core_hold *h)
{
    const struct proto_batch_open *v = &x->c->body.batch_open;
    h = leave_rates(m, x, h, &v->hold);
    h->assumed_cost = CORE_HOLD_OF_BATCH;
    move_deadline(m, h, h->created_us + CORE_HOLD_LIFE_US);
    const struct core_batching y = core_batch_make(m, x, &v->hold);
    y.b->create_by_us = core_now_us(m) + v->create_us;
    y.b->held = core_hold_amount(h);
    y.b->key = h->key;
    y.b->personal = v->personal;
    y.b->marks = v->marks;
    y.b->lines = v->lines;
    y.b->factor_ppm = v->factor_ppm;
    core_text_set(&y.b->provider, v->provider);
    core_text_set(&y.b->api, v->api);
    core_text_set(&y.b->model, v->model);
    core_text_set(&y.b->file, v->file);
    core_batch_schedule(m, &y, m->at.clock_us + v->create_us);
    core_answer_created(x, y.number);
}

static void open_run(struct core_machine *m, struct core_command *x)
{
    const struct proto_batch_open *v = &x->c->body.batch_open;
    const struct core_short_hash token = core_short_hash_of(&v->token);
    struct core_hold *h;
    if (!core_hold_authorise(m, x, &v->hold, &token, &h))
        return;
    if (!h) {
        core_answer(x, PROTO_HOLD_UNKNOWN);
    } else if (core_hold_has_child(h)) {
        core_answer(x, PROTO_FORBIDDEN);
    } else if (core_hold_is_batch(h)) {
        core_answer_created(x, core_batch_of_hold(m, &x->org_id, &v->hold).number);
        x->r->flags = PROTO_FLAG_DUPLICATE;
    } else if (h->state != CORE_HOLD_OPEN) {
        core_answer(x, PROTO_HOLD_CLOSED);
    } else if (core_batch_last(m, &x->org_id) == UINT32_MAX) {
        core_answer(x, PROTO_QUOTA_EXCEEDED);
    } else if (!core_trial_ends(x)) {
        open_batch(m, x, h);
    }
}

const struct core_handler core_handle_batch_open = {
    .check = open_check, .run = open_run, .by_token = true};

/* ---- the provider's id ---- */
/* Answers x. True: the id is new, and is stored. */
static bool store_id(struct core_machine *m, struct core_command *x, const struct core_batching *y,
                     struct proto_str id)
{
    core_answer(x, PROTO_OK);
    if (y->b->state == PROTO_BATCH_lost) {
        core_answer(x, PROTO_HOLD_CLOSED);
    } else if (proto_str_eq(core_text_str(&y->b->id), id)) {
        x->r->flags = PROTO_FLAG_DUPLICATE;
    } else if (y->b->id.n > 0 || core_batch_of_id(m, id).b) {
        core_answer(x, PROTO_BATCH_TAKEN);
    } else if (!core_trial_ends(x)) {
        core_batch_set_id(m, y, id);
        return true;
    }
    return false;
}

static enum proto_code note_check(const struct proto_command *c)
{
    return core_valid_if(!proto_uuid_none(&c->body.batch_note.hold) && c->body.batch_note.id.n > 0);
}

static void note_run(struct core_machine *m, struct core_command *x)
{
    const struct proto_batch_note *v = &x->c->body.batch_note;
    const struct core_short_hash token = core_short_hash_of(&v->token);
    struct core_hold *h;
    struct core_batching y;
    if (core_hold_authorise(m, x, &v->hold, &token, &h) && core_batch_live(m, x, &v->hold, &y) &&
        store_id(m, x, &y, v->id))
        core_batch_schedule(m, &y, m->at.clock_us);
}

const struct core_handler core_handle_batch_note = {
    .check = note_check, .run = note_run, .by_token = true};

static enum proto_code find_check(const struct proto_command *c)
{
    return core_valid_if(!proto_uuid_none(&c->body.batch_find.hold));
}

static void lose(struct core_machine *m, const struct core_batching *y)
{
    struct core_hold *h = core_hold_get(m, &y->org_id, &y->b->hold);
    y->b->state = PROTO_BATCH_lost;
    core_touch(m, y->b);
    core_batch_schedule(m, y, INT64_MAX);
    if (h && h->state == CORE_HOLD_OPEN && h->deadline_us > m->at.clock_us)
        move_deadline(m, h, m->at.clock_us);
}

static void find_run(struct core_machine *m, struct core_command *x)
{
    const struct proto_batch_find *v = &x->c->body.batch_find;
    struct core_batching y;
    if (!core_batch_live(m, x, &v->hold, &y))
        return;
    if (v->id.n > 0) {
        if (store_id(m, x, &y, v->id))
            y.b->guessed = v->guessed;
    } else if (y.b->state != PROTO_BATCH_creating) {
        core_answer(x, PROTO_BATCH_TAKEN);
    } else if (!core_trial_ends(x)) {
        lose(m, &y);
        core_answer(x, PROTO_OK);
    }
}

const struct core_handler core_handle_batch_find = {.check = find_check, .run = find_run};

/* ---- take ---- */
static enum proto_code take_check(const struct proto_command *c)
{
    const struct proto_batch_take *v = &c->body.batch_take;
    return core_valid_if(!proto_uuid_none(&v->hold) && is_wait(v->rest_us));
}

static void take_run(struct core_machine *m, struct core_command *x)
{
    const struct proto_batch_take *v = &x->c->body.batch_take;
    struct core_batching y;
    if (!core_batch_live(m, x, &v->hold, &y))
        return;
    if (y.b->state == PROTO_BATCH_lost || (!v->keep && core_batch_due_us(m, &y) > m->at.clock_us)) {
        core_answer(x, PROTO_BATCH_TAKEN);
    } else if (!core_trial_ends(x)) {
        core_batch_schedule(m, &y, m->at.clock_us + v->rest_us);
        core_answer(x, PROTO_OK);
    }
}

const struct core_handler core_handle_batch_take = {.check = take_check, .run = take_run};
