/* SPDX-License-Identifier: Apache-2.0 */
#include "tools/replay/books.h"

#include "proto/rules/money.h"

#include <search.h>
#include <stdlib.h>

void replay_books_close(struct replay_books *b)
{
    tdestroy(b->tree, free);
    *b = (struct replay_books){0};
}

static int by_org(const void *a, const void *b)
{
    return memcmp(a, b, sizeof(struct proto_uuid));
}

struct replay_book *replay_books_find(const struct replay_books *b, const struct proto_uuid *org)
{
    struct replay_book **found = tfind(org, &b->tree, by_org);
    return found ? *found : NULL;
}

static struct replay_book *find_or_make(struct replay_books *b, const struct proto_uuid *org)
{
    struct replay_book *k = replay_books_find(b, org);
    if (k)
        return k;
    k = calloc(1, sizeof *k);
    if (k)
        k->org = *org;
    if (!k || !tsearch(k, &b->tree, by_org)) {
        free(k);
        b->error = "no memory for the books";
        return NULL;
    }
    *(b->last ? &b->last->next : &b->first) = k;
    b->last = k;
    return k;
}

static bool is_balance(enum core_account a)
{
    return a == CORE_AVAILABLE || a == CORE_PROMO || a == CORE_HELD;
}

/* Returns NULL, or why the transfer cannot be right. */
static const char *move(struct replay_tally *y, const struct core_transfer *t)
{
    if (t->amount <= 0)
        return "a transfer without a positive amount";
    if ((unsigned)t->from >= CORE_ACCOUNTS || (unsigned)t->to >= CORE_ACCOUNTS || t->from == t->to)
        return "a transfer between impossible accounts";
    bool ok = proto_sub(y->account[t->from], t->amount, &y->account[t->from]) &&
              proto_add(y->account[t->to], t->amount, &y->account[t->to]);
    if (ok && is_balance(t->to))
        ok = proto_add(y->sum, t->amount, &y->sum);
    if (ok && is_balance(t->from))
        ok = proto_sub(y->sum, t->amount, &y->sum);
    y->transactions++;
    return ok ? NULL : "the transfers do not fit 64 bits";
}

static void add_capped(int64_t *sum, int64_t amount)
{
    if (!proto_add(*sum, amount, sum))
        *sum = INT64_MAX;
}

void replay_charges_add(struct replay_charges *sum, struct replay_charges more)
{
    add_capped(&sum->spend, more.spend);
    add_capped(&sum->fee, more.fee);
    add_capped(&sum->given_back, more.given_back);
}

static struct replay_charges charges_of(const struct core_transfer *t)
{
    struct replay_charges charges = {0};
    if (t->to == CORE_USAGE && t->from != CORE_WRITEOFF)
        charges.spend = t->amount;
    else if (t->to == CORE_FEES)
        charges.fee = t->amount;
    else if (t->from == CORE_USAGE || t->from == CORE_FEES)
        charges.given_back = t->amount;
    return charges;
}

void replay_books_transfer(struct replay_books *b, const struct core_transfer *t)
{
    if (!b->recent || !proto_uuid_eq(&b->recent->org, &t->org))
        b->recent = find_or_make(b, &t->org);
    struct replay_book *k = b->recent;
    if (!k || b->error)
        return;
    b->error = move(&k->tally[REPLAY_NOW], t);
    if (b->error)
        b->error_index = t->index;
    else if (t->time_us >= b->since_us && t->time_us <= b->until_us)
        replay_charges_add(&k->tally[REPLAY_NOW].charges, charges_of(t));
}

void replay_books_name(struct replay_books *b, const struct proto_uuid *org, struct proto_str name)
{
    struct replay_book *k = find_or_make(b, org);
    if (!k || name.n > PROTO_NAME_MAX)
        return;
    memcpy(k->name, name.p, name.n);
    k->name[name.n] = '\0';
}

void replay_books_carry(struct replay_books *b, const struct proto_uuid *org,
                        const int64_t account[CORE_ACCOUNTS], int64_t sum)
{
    struct replay_book *k = find_or_make(b, org);
    if (!k)
        return;
    struct replay_tally *now = &k->tally[REPLAY_NOW];
    memcpy(now->account, account, sizeof now->account);
    now->sum = sum;
}

void replay_books_keep(struct replay_books *b, struct core_machine *m, enum replay_moment moment)
{
    for (struct replay_book *k = b->first; k; k = k->next) {
        k->tally[moment] = k->tally[REPLAY_NOW];
        if (core_machine_balances(m, &k->org, &k->ledger[moment]) != 0)
            b->error = "an organisation has transactions, but no accounts";
    }
}

int64_t replay_tally_balance(const struct replay_tally *t)
{
    return (int64_t)((uint64_t)t->account[CORE_AVAILABLE] + (uint64_t)t->account[CORE_PROMO] +
                     (uint64_t)t->account[CORE_HELD]);
}

int64_t replay_tally_zero(const struct replay_tally *t)
{
    uint64_t sum = 0;
    for (int i = 0; i < CORE_ACCOUNTS; i++)
        sum += (uint64_t)t->account[i];
    return (int64_t)sum;
}
