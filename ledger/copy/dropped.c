/* SPDX-License-Identifier: Apache-2.0 */
#include "ledger/copy/dropped.h"

#include "ledger/core/hold.h"
#include "ledger/core/record.h"
#include "ledger/store/data_dir.h"
#include "ledger/store/files.h"

#include <errno.h>
#include <sys/mman.h>

struct list {
    struct dropped_charge *charges;
    size_t n;
};

void dropped_on_result(void *dropped, uint64_t index, uint32_t ordinal, int64_t time_us,
                       const struct proto_command *command, const struct proto_result *result)
{
    struct dropped *d = dropped;
    struct dropped_charge charge = {.index = index, .time_us = time_us, .lost_nanos = -1};
    (void)ordinal;
    if (!command || result->flags & PROTO_FLAG_DUPLICATE)
        return;
    charge.is_refusal = command->head.kind == PROTO_CMD_reserve && result->code != PROTO_OK;
    if (charge.is_refusal)
        charge.hold = command->head.id;
    else if (command->head.kind == PROTO_CMD_settle)
        charge.hold = command->body.settle.hold;
    else if (command->head.kind == PROTO_CMD_batch_settle)
        charge.hold = command->body.batch_settle.hold;
    else if (command->head.kind == PROTO_CMD_hold_end)
        charge.hold = command->body.hold_end.hold;
    else
        return;
    if (charge.is_refusal)
        charge.lost_nanos = 0;
    if (result->code == PROTO_OK) {
        const struct proto_settled *settled = &result->body.settled;
        charge.kept_nanos = settled->cost - settled->written_off + settled->fee;
        charge.is_settled = true;
    }
    charge.org = command->head.org;
    d->charges.limit = SIZE_MAX / 2;
    if (base_buf_add(&d->charges, &charge, sizeof charge) != 0)
        d->lacks_some = true;
}

static struct list list_of(struct dropped *d)
{
    if (!d->charges.base)
        return (struct list){0};
    return (struct list){(void *)base_buf_at(&d->charges),
                         base_buf_len(&d->charges) / sizeof(struct dropped_charge)};
}

void dropped_forget(struct dropped *d, uint64_t index)
{
    const struct list all = list_of(d);
    size_t old = 0;
    while (old < all.n && all.charges[old].index <= index)
        old++;
    if (old > 0)
        base_buf_take(&d->charges, old * sizeof *all.charges);
}

static void read_amount(struct state_reader *old, struct dropped_charge *charge)
{
    struct core_key key;
    struct core_closed closed;
    const void *value;
    size_t n;
    core_key_hold(&key, CORE_TABLE_closed, &charge->org, &charge->hold);
    if (state_reader_get(old, key.b, key.n, &value, &n) != 0 || n < sizeof closed)
        return;
    memcpy(&closed, value, sizeof closed);
    const int64_t charged = closed.cost - closed.written_off + closed.fee;
    charge->lost_nanos = 0;
    if (closed.settle_index == charge->index && charged > charge->kept_nanos)
        charge->lost_nanos = charged - charge->kept_nanos;
}

/* The old state has granted the hold that the new one refuses, and nobody has settled it. */
static int note_hold(void *ctx, const void *key, size_t klen, const void *value, size_t vlen)
{
    struct dropped_charge *charge = ctx;
    struct core_hold hold;
    if (!core_key_of_hold(key, klen) || vlen < sizeof hold)
        return 0;
    memcpy(&hold, value, sizeof hold);
    if (hold.index != charge->index || hold.state == CORE_HOLD_WAIVED)
        return 0;
    core_key_hold_parts(key, &charge->org, &charge->hold);
    charge->lost_nanos = -1;
    if (hold.state == CORE_HOLD_ASSUMED)
        charge->lost_nanos = core_hold_amount(&hold);
    return 0;
}

/* An edge's reserve names no org, so the search leaves out that last part of the key. */
static void read_hold(struct state_reader *old, struct dropped_charge *charge)
{
    struct core_key key;
    core_key_hold(&key, CORE_TABLE_hold, &charge->org, &charge->hold);
    if (state_reader_scan(old, key.b, key.n - sizeof charge->org.b, NULL, 0, note_hold, charge) !=
        0)
        charge->lost_nanos = -1;
}

/* In a child process, because the old state may be damaged. */
static int read_amounts(const char *dir, void *list, struct store_why *why)
{
    const struct list *all = list;
    char path[PATH_MAX];
    struct state_store *state;
    struct state_reader old = {0};
    int rv = state_store_open(&state, files_path(dir, "state", path), STATE_STORE_COPY, NULL, why);
    if (rv)
        return rv;
    rv = state_reader_open(&old, state, why);
    for (size_t i = 0; rv == 0 && i < all->n; i++) {
        if (all->charges[i].is_refusal)
            read_hold(&old, &all->charges[i]);
        else
            read_amount(&old, &all->charges[i]);
    }
    state_reader_close(&old);
    state_store_close(state);
    return rv;
}

static bool is_dropped(const struct dropped_charge *c)
{
    return c->lost_nanos > 0 || (c->lost_nanos < 0 && !c->is_settled);
}

int dropped_tell(struct dropped *d, const char *dir, dropped_report *report)
{
    struct list all = list_of(d);
    const size_t bytes = all.n * sizeof *all.charges;
    struct store_why ignored; /* The amounts then stay unknown. */
    if (d->lacks_some)
        return -ENOMEM;
    if (all.n == 0)
        return 0;
    void *shared = mmap(NULL, bytes, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
    if (shared == MAP_FAILED)
        return -ENOMEM;
    all.charges = memcpy(shared, all.charges, bytes);
    const int rv = data_dir_apart(dir, read_amounts, &all, &ignored);
    (void)rv;
    size_t n = 0;
    for (size_t i = 0; i < all.n; i++)
        if (is_dropped(&all.charges[i]))
            all.charges[n++] = all.charges[i];
    if (n > 0)
        report(all.charges, n);
    (void)munmap(shared, bytes);
    return 0;
}

void dropped_close(struct dropped *d)
{
    base_buf_close(&d->charges);
}
