/* SPDX-License-Identifier: Apache-2.0 */
#include "ledger/report/drift.h"

#include "proto/base/hash.h"

#include <errno.h>
#include <stdlib.h>

enum { SLOTS = 2 * DRIFT_ORGS_MAX };

struct drift_org {
    struct proto_uuid org;
    bool known;            /* its balances were read at a checkpoint: `sum` is complete */
    bool touched;          /* it had a transfer since the last comparison */
    int64_t sum[CORE_ACCOUNTS];
};

void drift_init(struct drift *d)
{
    *d = (struct drift){0};
}

void drift_close(struct drift *d)
{
    free(d->orgs);
    free(d->slots);
    free(d->touched);
    d->orgs = NULL;
    d->slots = d->touched = NULL;
}

static uint32_t slot_of(const struct proto_uuid *org)
{
    return (uint32_t)(base_hash(0, org->b, sizeof org->b) % SLOTS);
}

static bool has_tables(struct drift *d)
{
    if (d->orgs)
        return true;
    d->orgs = malloc(DRIFT_ORGS_MAX * sizeof *d->orgs);
    d->slots = calloc(SLOTS, sizeof *d->slots);
    d->touched = malloc(DRIFT_ORGS_MAX * sizeof *d->touched);
    if (!d->orgs || !d->slots || !d->touched)
        drift_close(d);
    return d->orgs != NULL;
}

/* NULL: the table is full. */
static struct drift_org *find(struct drift *d, const struct proto_uuid *org)
{
    uint32_t i = slot_of(org);
    for (; d->slots[i] != 0; i = (i + 1) % SLOTS)
        if (proto_uuid_eq(&d->orgs[d->slots[i] - 1].org, org))
            return &d->orgs[d->slots[i] - 1];
    if (d->n == DRIFT_ORGS_MAX)
        return NULL;
    d->orgs[d->n] = (struct drift_org){.org = *org};
    d->slots[i] = d->n + 1;
    return &d->orgs[d->n++];
}

static void add(struct drift *d, const struct drift_transfer *t)
{
    struct drift_org *o = find(d, &t->org);
    if (!o) {
        d->full = true;
        return;
    }
    if (!o->touched) {
        o->touched = true;
        d->touched[d->n_touched++] = (uint32_t)(o - d->orgs);
    }
    o->sum[t->from] -= t->amount;
    o->sum[t->to] += t->amount;
}

static void add_waiting(struct drift *d)
{
    const uint32_t n = d->n_waiting;
    d->n_waiting = 0;
    if (n == 0 || !has_tables(d))
        return;
    for (uint32_t i = 0; i < n; i++) {
        const uint32_t place = d->slots[slot_of(&d->waiting[i].org)];
        const struct drift_org *o = &d->orgs[place - (place != 0)];
        __builtin_prefetch(o, 1);
        __builtin_prefetch(&o->sum[CORE_FEES], 1);
    }
    for (uint32_t i = 0; i < n; i++)
        add(d, &d->waiting[i]);
}

void drift_on_transfer(void *ctx, const struct core_transfer *t)
{
    struct drift *d = ctx;
    d->waiting[d->n_waiting++] = (struct drift_transfer){t->org, t->amount, t->from, t->to};
    if (d->n_waiting == DRIFT_WAITING)
        add_waiting(d);
}

static int64_t distance(int64_t a, int64_t b)
{
    return a > b ? a - b : b - a;
}

/* The difference between the records and our sums. From now on the sums go on from the records. */
static int64_t compare(struct drift_org *o, const struct core_balances *b)
{
    int64_t total = 0, found = 0;
    for (unsigned i = 0; i < CORE_ACCOUNTS; i++) {
        total += b->account[i];
        if (o->known)
            found += distance(o->sum[i], b->account[i]);
        o->sum[i] = b->account[i];
    }
    o->known = true;
    return found + distance(total, 0);
}

static void forget_all(struct drift *d)
{
    memset(d->slots, 0, SLOTS * sizeof *d->slots);
    d->n = d->n_touched = 0;
    d->full = false;
}

int drift_compare(struct drift *d, struct core_machine *m, int64_t *found, struct proto_uuid *org)
{
    *found = 0;
    add_waiting(d);
    for (uint32_t i = 0; i < d->n_touched; i++) {
        struct drift_org *o = &d->orgs[d->touched[i]];
        struct core_balances b;
        int rv = core_machine_balances(m, &o->org, &b);
        if (rv == -ENOENT)
            b = (struct core_balances){0};
        else if (rv != 0)
            return rv;
        int64_t one = compare(o, &b);
        if (one != 0)
            *org = o->org;
        *found += one;
        o->touched = false;
    }
    d->n_touched = 0;
    d->figure += *found;
    if (d->full && d->orgs)
        forget_all(d);
    return 0;
}
