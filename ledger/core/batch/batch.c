/* SPDX-License-Identifier: Apache-2.0 */
#include "ledger/core/batch/batch.h"

#include <errno.h>

/* ---- keys ---- */
static void ref_key(struct core_key *k, char kind, const void *p, size_t n)
{
    uint8_t bytes[1 + PROTO_NAME_MAX] = {(uint8_t)kind};
    memcpy(bytes + 1, p, n);
    core_key_bytes(k, CORE_TABLE_batch_ref, bytes, 1 + n);
}

static void hold_key(struct core_key *k, const struct proto_uuid *org,
                     const struct proto_uuid *hold)
{
    const struct proto_uuid both[] = {*org, *hold};
    ref_key(k, 'h', both, sizeof both);
}

static struct core_batch_ref *hold_ref(struct core_machine *m, const struct core_batching *y)
{
    struct core_key k;
    hold_key(&k, &y->org_id, &y->b->hold);
    return core_get_to_change(m, &k, sizeof(struct core_batch_ref));
}

/* ---- finding ---- */
struct core_batching core_batch_get(struct core_machine *m, const struct proto_uuid *org,
                                    uint32_t number)
{
    struct core_batch *b = core_get_numbered(m, CORE_TABLE_batch, org, number);
    return (struct core_batching){*org, number, b && b->keep_until_us >= m->at.clock_us ? b : NULL};
}

static struct core_batching follow(struct core_machine *m, const struct core_key *k)
{
    const struct core_batch_ref *ref = core_get(m, k);
    return ref ? core_batch_get(m, &ref->org, ref->batch) : (struct core_batching){0};
}

struct core_batching core_batch_of_hold(struct core_machine *m, const struct proto_uuid *org,
                                        const struct proto_uuid *hold)
{
    struct core_key k;
    hold_key(&k, org, hold);
    return follow(m, &k);
}

struct core_batching core_batch_of_id(struct core_machine *m, struct proto_str id)
{
    struct core_key k;
    ref_key(&k, 'i', id.p, id.n);
    return follow(m, &k);
}

uint32_t core_batch_last(struct core_machine *m, const struct proto_uuid *org)
{
    struct core_key k;
    ref_key(&k, 'n', org->b, sizeof org->b);
    const struct core_batch_ref *ref = core_get(m, &k);
    return ref ? ref->batch : 0;
}

uint32_t core_batch_member(struct core_machine *m, const struct proto_uuid *org, uint32_t key)
{
    const struct core_apikey *record = core_get_numbered(m, CORE_TABLE_key, org, key);
    return record ? record->user : 0;
}

enum core_batch_tie core_batch_tie(struct core_machine *m, const struct core_batching *y,
                                   const struct core_authority *who)
{
    const uint32_t key = who->key;
    const bool left = core_maker_left(m, &y->org_id, who->maker);
    if ((y->b->key == key && !left) || core_machine_level(m) < PROTO_LEVEL_OWN_BATCHES)
        return CORE_BATCH_OWN;
    const uint32_t member = core_batch_member(m, &y->org_id, y->b->key);
    if (member == 0)
        return CORE_BATCH_OPEN;
    return !left && member == core_batch_member(m, &y->org_id, key) ? CORE_BATCH_OWN
                                                                    : CORE_BATCH_CLOSED;
}

bool core_batch_live(struct core_machine *m, struct core_command *x, const struct proto_uuid *hold,
                     struct core_batching *y)
{
    *y = core_batch_of_hold(m, &x->org_id, hold);
    if (y->b && !proto_batch_ended(y->b->state))
        return true;
    core_answer(x, y->b ? PROTO_HOLD_CLOSED : PROTO_NOT_FOUND);
    return false;
}

/* ---- changing ---- */
static struct core_batch_ref *put_ref(struct core_machine *m, const struct core_key *k,
                                      const struct core_batching *y)
{
    struct core_batch_ref *ref = core_put(m, k, sizeof *ref);
    *ref =
        (struct core_batch_ref){.org = y->org_id, .keep_until_us = INT64_MAX, .batch = y->number};
    return ref;
}

struct core_batching core_batch_make(struct core_machine *m, const struct core_command *x,
                                     const struct proto_uuid *hold)
{
    struct core_batching y = {.org_id = x->org_id, .number = core_batch_last(m, &x->org_id) + 1};
    struct core_key k;
    ref_key(&k, 'n', y.org_id.b, sizeof y.org_id.b);
    (void)put_ref(m, &k, &y);
    hold_key(&k, &y.org_id, hold);
    put_ref(m, &k, &y)->org_number = x->org->number;
    core_key_org_number(&k, CORE_TABLE_batch, &y.org_id, y.number);
    y.b = core_put(m, &k, sizeof *y.b);
    y.b->hold = *hold;
    y.b->state = PROTO_BATCH_creating;
    y.b->keep_until_us = INT64_MAX;
    y.b->opened_us = m->at.clock_us;
    y.b->created_us = core_now_us(m);
    return y;
}

void core_batch_set_id(struct core_machine *m, const struct core_batching *y, struct proto_str id)
{
    struct core_key k;
    ref_key(&k, 'i', id.p, id.n);
    (void)put_ref(m, &k, y);
    core_text_set(&y->b->id, id);
    y->b->state = PROTO_BATCH_running;
    core_touch(m, y->b);
}

/* ---- when they are due ---- */
static void enqueue(struct core_machine *m, const struct core_batch_ref *ref)
{
    const struct core_open_hold o = {.deadline_us = ref->due_us,
                                     .index = ref->org_number,
                                     .ordinal = ref->batch,
                                     .org = ref->org};
    if (core_expiry_queue_grow(&m->batches)) {
        core_fail(m, -ENOMEM, "no memory for the batches that are due");
        return;
    }
    core_expiry_queue_remove(&m->batches, o.index, o.ordinal);
    if (ref->due_us != 0)
        core_expiry_queue_add(&m->batches, &o);
}

int64_t core_batch_due_us(struct core_machine *m, const struct core_batching *y)
{
    struct core_key k;
    hold_key(&k, &y->org_id, &y->b->hold);
    const struct core_batch_ref *ref = core_get(m, &k);
    return ref ? ref->due_us : 0;
}

void core_batch_schedule(struct core_machine *m, const struct core_batching *y, int64_t due_us)
{
    struct core_batch_ref *ref = hold_ref(m, y);
    ref->due_us = due_us;
    if (m->failed == 0)
        enqueue(m, ref);
}

int core_batch_restore(struct core_machine *m, const void *value, size_t vlen)
{
    struct core_batch_ref ref;
    if (vlen != sizeof ref) {
        core_fail(m, -EIO, "a stored reference to a batch has the wrong size");
        return m->failed;
    }
    memcpy(&ref, value, sizeof ref); /* the store's bytes need not be aligned */
    if (ref.due_us != 0)
        enqueue(m, &ref);
    return m->failed;
}

/* ---- the end ---- */
void core_batch_end(struct core_machine *m, const struct proto_uuid *org,
                    const struct proto_uuid *hold, const struct proto_command *command,
                    int64_t charged)
{
    const struct core_batching y = core_batch_of_hold(m, org, hold);
    if (!y.b) {
        core_fail(m, -EIO, "a hold's batch is missing: the state is damaged");
        return;
    }
    y.b->state = !command                                  ? PROTO_BATCH_assumed
                 : command->head.kind == PROTO_CMD_release ? PROTO_BATCH_released
                                                           : PROTO_BATCH_settled;
    y.b->charged = charged;
    y.b->ended_us = core_now_us(m);
    y.b->keep_until_us = y.b->opened_us + PROTO_BATCH_KEEP_US;
    core_touch(m, y.b);
    core_batch_schedule(m, &y, 0);
    hold_ref(m, &y)->keep_until_us = y.b->keep_until_us;
    if (y.b->id.n > 0) {
        struct core_key k;
        ref_key(&k, 'i', y.b->id.p, y.b->id.n);
        put_ref(m, &k, &y)->keep_until_us = y.b->keep_until_us;
    }
}
