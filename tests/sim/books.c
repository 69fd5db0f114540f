/* SPDX-License-Identifier: Apache-2.0 */
#include "tests/sim/books.h"

#include "ledger/core/account.h"
#include "ledger/core/billing/billing.h"
#include "tests/sim/shadow.h"

#include <stdio.h>
#include <stdlib.h>
#include <time.h>

enum { TRANSFERS = 100000 };

struct payment {
    bool ended, credited;
    int64_t cap; /* the highest one of the entry that has made it */
};

struct org {
    uint32_t payments;
    struct payment payment[SHADOW_PAYMENTS + 1];
    int64_t cap, highest_cap; /* the second one of this entry */
    int64_t topped_up, until_us;
    bool lied_to; /* in this month, a payment was paid after it was reported to be over */
};

static struct {
    struct core_machine *m;
    const char *why;
    struct org org[SHADOW_ORGS];
    unsigned transfers, fresh, credits; /* fresh: the first transfer that no command has taken */
} books;
static struct core_transfer transfer[TRANSFERS]; /* of level 6 */
static struct {
    unsigned org;
    struct shadow_name reference;
} credit[SHADOW_REFERENCES];

void books_open(struct core_machine *m)
{
    memset(&books, 0, sizeof books);
    books.m = m;
}

void books_transfer(const struct core_transfer *t)
{
    if (books.transfers == TRANSFERS)
        abort();
    if (core_machine_level(books.m) >= PROTO_LEVEL_BILLING)
        transfer[books.transfers++] = *t;
}

/* ---- payments ---- */
static void note_credit(unsigned org, struct proto_str reference)
{
    for (unsigned i = 0; i < books.credits; i++)
        if (credit[i].org == org && shadow_name_is(&credit[i].reference, reference))
            books.why = "an intent or a reference is credited twice";
    if (books.credits == SHADOW_REFERENCES)
        abort();
    credit[books.credits].org = org;
    credit[books.credits].reference = shadow_name_of(reference);
    books.credits += reference.n > 0;
}

/* A month ends where the machine says, but within 32 days of the first payment that counts for it. */
static void note_topup(struct org *o, const struct proto_uuid *id, const struct payment *p,
                       int64_t amount)
{
    const int64_t clock_us = books.m->at.clock_us;
    if (clock_us >= o->until_us) {
        o->until_us = core_billing_get(books.m, id)->month_until_us;
        o->topped_up = 0;
        o->lied_to = false;
        if (o->until_us <= clock_us || o->until_us > clock_us + 33 * DAY)
            books.why = "an automatic payment counts for no month";
    }
    o->topped_up += amount;
    o->lied_to |= p->ended;
    if (!o->lied_to && o->topped_up > (p->cap ? p->cap : o->highest_cap))
        books.why = "the automatic payments of a month pass the cap";
}

static void note_paid(const struct proto_command *c, const struct core_transfer *t)
{
    const struct proto_payment_report *v = &c->body.payment_report;
    const struct core_payment *record = core_payment_get(books.m, &t->org, v->payment).p;
    struct payment *p = &books.org[shadow_org_of(&t->org)].payment[v->payment];
    if (!record || record->amount != t->amount || v->amount != t->amount || p->credited)
        books.why = "a payment is credited twice, or with another amount";
    p->credited = true;
    note_credit(shadow_org_of(&t->org), v->intent);
}

static void note_report(const struct proto_command *c, const struct proto_result *r)
{
    const struct proto_payment_report *v = &c->body.payment_report;
    const unsigned org = shadow_org_of(&c->head.org);
    const struct core_payment *record = core_payment_get(books.m, &c->head.org, v->payment).p;
    if (!record || !record->automatic || r->code != PROTO_OK)
        return;
    struct payment *p = &books.org[org].payment[v->payment];
    if (v->found == PROTO_FOUND_paid && p->cap >= 0) {
        note_topup(&books.org[org], &c->head.org, p, record->amount);
        p->cap = -1; /* it is counted */
    }
    p->ended |= v->found == PROTO_FOUND_cancelled;
}

void books_command(const struct proto_command *c, const struct proto_result *r)
{
    const unsigned kind = c->head.kind;
    if (kind == PROTO_CMD_payment_abandon && r->code == PROTO_OK)
        books.org[shadow_org_of(&c->head.org)].payment[c->body.payment_abandon.payment].ended =
            true;
    if (r->flags & PROTO_FLAG_DUPLICATE)
        return;
    for (unsigned i = books.fresh; i < books.transfers && r->code == PROTO_OK; i++) {
        const struct core_transfer *t = &transfer[i];
        if (t->kind != CORE_TRANSFER_DEPOSIT || !proto_uuid_eq(&t->ref, &c->head.id))
            continue;
        if (kind == PROTO_CMD_payment_report)
            note_paid(c, t);
        else
            note_credit(shadow_org_of(&t->org), c->body.deposit.reference);
    }
    if (kind == PROTO_CMD_payment_report)
        note_report(c, r);
    if (kind != PROTO_CMD_topup_set || r->code != PROTO_OK)
        return;
    struct org *o = &books.org[shadow_org_of(&c->head.org)];
    o->cap = c->body.topup_set.cap;
    o->highest_cap = o->cap > o->highest_cap ? o->cap : o->highest_cap;
}

static void read_payments(unsigned org)
{
    const struct proto_uuid id = shadow_org_id(org);
    struct org *o = &books.org[org];
    const uint32_t payments = core_billing_get(books.m, &id)->payments;
    unsigned automatic = 0;
    for (uint32_t i = 1; i <= payments; i++) {
        struct payment *p = &o->payment[i];
        if (i > o->payments && p->cap == 0)
            p->cap = o->highest_cap;
        if (p->ended)
            continue;
        const struct core_paying y = core_payment_get(books.m, &id, i);
        const int64_t due_us = core_payment_due_us(books.m, &y);
        p->ended = y.p->state != PROTO_PAYMENT_open;
        automatic += !p->ended && y.p->automatic;
        if (!p->ended && (due_us == 0 || due_us > books.m->at.clock_us + 33 * DAY))
            books.why = "an open payment is stuck";
    }
    if (automatic > 1)
        books.why = "two automatic payments are open";
    const struct core_org *record = core_org_get(books.m, &id);
    if (record && record->debt != 0 &&
        (record->debt < 0 || record->debt > record->account[CORE_HELD] ||
         record->account[CORE_AVAILABLE] > 0))
        books.why = "a debt is not held by calls, or the org has money beside it";
    o->payments = payments;
    o->highest_cap = o->cap;
}

const char *books_wrong(void)
{
    books.fresh = books.transfers;
    for (unsigned org = 0; org < SHADOW_ORGS; org++)
        if (core_machine_level(books.m) >= PROTO_LEVEL_BILLING)
            read_payments(org);
    return books.why;
}

/* ---- months: the figures of ledger/core/month.h ---- */
#define FIGURES(X)                                                                                 \
    X(opening)                                                                                     \
    X(payments)                                                                                    \
    X(grants)                                                                                      \
    X(refunds)                                                                                     \
    X(chargebacks)                                                                                 \
    X(reversed) X(written_off) X(spend) X(fee) X(given_back) X(closing) X(promo) X(held) X(drawn)
/* NOLINTNEXTLINE(bugprone-macro-parentheses) */
#define X(name) __int128 name;
struct figures {
    FIGURES(X)
};
#undef X

static void add_figures(struct figures *f, const struct core_transfer *t)
{
    const bool in = t->from == CORE_FUNDING, out = t->to == CORE_FUNDING;
    const bool bank = t->kind == CORE_TRANSFER_CHARGEBACK;
    if (t->kind == CORE_TRANSFER_DRAW || t->kind == CORE_TRANSFER_REPAY)
        return;
    f->payments += in && t->to == CORE_AVAILABLE && !bank ? t->amount : 0;
    f->grants += in && t->to == CORE_PROMO ? t->amount : 0;
    f->refunds += out && t->kind == CORE_TRANSFER_REFUND ? t->amount : 0;
    f->chargebacks += out && t->kind != CORE_TRANSFER_REFUND ? t->amount : 0;
    f->reversed += in && bank ? t->amount : 0;
    f->written_off += out && t->from == CORE_WRITEOFF ? t->amount : 0;
    f->written_off -= in && t->to == CORE_WRITEOFF ? t->amount : 0;
    f->spend += t->to == CORE_USAGE && t->from != CORE_WRITEOFF ? t->amount : 0;
    f->fee += t->to == CORE_FEES ? t->amount : 0;
    f->given_back += t->from == CORE_USAGE || t->from == CORE_FEES ? t->amount : 0;
}

/* The month closes with what there is now, less all later transfers. */
static void undo(struct figures *f, const struct core_transfer *t)
{
    const __int128 amount = t->amount;
    const int drawn = (t->kind == CORE_TRANSFER_DRAW) - (t->kind == CORE_TRANSFER_REPAY);
    f->promo -= amount * ((t->to == CORE_PROMO) - (t->from == CORE_PROMO));
    f->held -= amount * ((t->to == CORE_HELD) - (t->from == CORE_HELD));
    f->drawn -= amount * drawn;
    f->closing -= amount * ((t->to <= CORE_HELD) - (t->from <= CORE_HELD) - drawn);
}

static const char *month_wrong(const struct proto_uuid *id, const struct proto_month_row *v)
{
    const struct core_org *org = core_org_get(books.m, id);
    const int64_t *a = org->account;
    struct figures f = {.closing =
                            (__int128)a[CORE_AVAILABLE] + a[CORE_PROMO] + a[CORE_HELD] - org->drawn,
                        .promo = a[CORE_PROMO],
                        .held = a[CORE_HELD],
                        .drawn = org->drawn};
    for (const struct core_transfer *t = transfer; t < transfer + books.transfers; t++) {
        if (t->time_us < v->since_us || !proto_uuid_eq(&t->org, id))
            continue;
        if (t->time_us < v->until_us)
            add_figures(&f, t);
        else
            undo(&f, t);
    }
    f.opening = f.closing - f.payments - f.grants + f.refunds + f.chargebacks - f.reversed -
                f.written_off + f.spend + f.fee - f.given_back;
    shadow_seen.month_with_transfers += f.spend > 0;
#define X(name)                                                                                    \
    if (f.name != (int64_t)f.name)                                                                 \
        return NULL; /* no row can tell it */
    FIGURES(X)
#undef X
#define X(name)                                                                                    \
    if (f.name != v->name)                                                                         \
        return "the transfers give another figure: " #name;
    FIGURES(X)
#undef X
    return NULL;
}

/* Months since January 1970. */
static int month_of(int64_t time_us)
{
    const time_t t = (time_t)(time_us / 1000000);
    struct tm tm;
    (void)gmtime_r(&t, &tm);
    return (tm.tm_year - 70) * 12 + tm.tm_mon;
}

static const char *months_wrong(unsigned org, const struct proto_hash *cred, int first, int last)
{
    static char text[200];
    const struct proto_uuid id = shadow_org_id(org);
    int64_t until_us = 0;
    for (int name = first; name <= last && core_org_get(books.m, &id); name++) {
        const uint32_t of = (uint32_t)((1970 + name / 12) * 100 + name % 12 + 1);
        struct proto_answer a =
            shadow_ask(books.m, (struct proto_query_head){
                                    .kind = PROTO_QUERY_month, .org = id, .cred = *cred, .of = of});
        struct proto_month_row v;
        struct proto_str row = {"", 0};
        const bool there = a.n == 1 && proto_answer_row(&a, &row);
        struct proto_reader r = proto_reader_over(row.p, row.n);
        const char *why = !there || !proto_month_row_get(&r, &v) ? "it has no statement"
                          : until_us && v.since_us != until_us ? "it does not follow the one before"
                          : v.booked                           ? month_wrong(&id, &v)
                                                               : NULL;
        if (why) {
            (void)snprintf(text, sizeof text, "org %u, month %u: %s", org, (unsigned)of, why);
            return text;
        }
        until_us = v.until_us;
    }
    return NULL;
}

const char *books_months_wrong(const struct proto_hash *operator_hash)
{
    int64_t first_us = INT64_MAX, last_us = 0;
    const char *why = NULL;
    for (const struct core_transfer *t = transfer; t < transfer + books.transfers; t++) {
        first_us = shadow_least(first_us, t->time_us);
        last_us = t->time_us > last_us ? t->time_us : last_us;
    }
    for (unsigned org = 0; org < SHADOW_ORGS && books.transfers && !why; org++)
        why = months_wrong(org, operator_hash, month_of(first_us) - 2, month_of(last_us) + 2);
    return why;
}
