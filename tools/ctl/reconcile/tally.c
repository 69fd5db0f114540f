/* SPDX-License-Identifier: Apache-2.0 */
#include "tools/ctl/reconcile/tally.h"

#include "proto/prices/edit.h"

#include <stdio.h>
#include <stdlib.h>
#include <sys/param.h>

enum { LONG_CONTEXT = 200001, PRICED_UNITS = 1000000000 };
enum { ROUNDING_PARTS = 1000 }; /* Sums agree if they differ by at most this part. */

int tally_until(const struct tally_ids *ids, const char *text)
{
    for (unsigned i = 0; i < ids->n; i++)
        if (strcmp(ids->e[i].text, text) == 0)
            return ids->e[i].until;
    return 0;
}

enum tally_kind tally_kind_of(unsigned unit)
{
    if (unit == PROTO_UNIT_cache_read || unit == PROTO_UNIT_audio_cache_read)
        return TALLY_CACHED;
    return proto_unit_is_input(unit) ? TALLY_INPUT : TALLY_OUTPUT;
}

/* ---- adding up. These functions return NULL or false if memory runs out ---- */

static struct tally_model *model_of(struct tally *t, struct proto_str name)
{
    struct tally_model added = {0};
    bill_plain_model(name, added.name);
    TALLY_EACH (tally_model, m, t->models)
        if (strcmp(m->name, added.name) == 0)
            return m;
    if (base_buf_add(&t->models, &added, sizeof added) != 0)
        return NULL;
    return (void *)(t->models.base + t->models.end - sizeof added);
}

static bool add_amount(struct base_buf *amounts, const char *name, int64_t cost)
{
    struct tally_amount added = {.cost = tally_bounded(cost)};
    TALLY_EACH (tally_amount, a, *amounts) {
        if (strcmp(a->name, name) == 0) {
            tally_add(&a->cost, cost);
            return true;
        }
    }
    (void)snprintf(added.name, sizeof added.name, "%s", name);
    return cost == 0 || base_buf_add(amounts, &added, sizeof added) == 0;
}

static bool add_item(struct tally *t, const char *name, int64_t cost)
{
    tally_add(&t->in_items, cost);
    return add_amount(&t->items, name[0] ? name : "(no name)", cost);
}

static bool add_charge(struct tally *t, const struct tally_charge *c, int first, int last)
{
    const bool is_certain = c->exact && c->first >= first && c->last <= last;
    struct tally_model *m = model_of(t, prices_without_option(proto_str_of(c->model)));
    if (!m)
        return false;
    if (c->day >= first && c->day <= last)
        tally_add(&t->charged, c->cost);
    if (!m->largest || c->cost > m->largest->cost)
        m->largest = c;
    tally_add(&m->most, c->cost);
    tally_add(&m->blind, c->blind);
    if (is_certain)
        tally_add(&m->least, c->cost);
    for (unsigned kind = 0; kind < TALLY_KINDS; kind++) {
        tally_add(&m->most_tokens[kind], c->tokens[kind]);
        if (is_certain)
            tally_add(&m->least_tokens[kind], c->tokens[kind]);
    }
    return true;
}

static bool add_tokens(struct tally *t, const struct prices *catalogue, const struct bill_row *row)
{
    const unsigned class = row->class < PROTO_CLASS_COUNT ? row->class : PROTO_CLASS_standard;
    const int64_t context = row->long_context == BILL_YES ? LONG_CONTEXT : 0;
    const struct proto_price *price = NULL;
    struct tally_model *m = model_of(t, proto_str_of(row->model));
    if (!m)
        return false;
    if (m->largest)
        price = prices_find(catalogue, prices_without_option(proto_str_of(m->largest->model)));
    for (unsigned unit = 0; unit < PROTO_UNIT_request; unit++) {
        const enum tally_kind kind = tally_kind_of(unit);
        tally_add(&m->billed_tokens[kind], row->tokens[unit]);
        if (!price)
            continue;
        const int64_t each = proto_price_of(price->points.e, price->points.n, class, unit, context);
        tally_add(&m->listed[kind], tally_scale(row->tokens[unit], MAX(each, 0), PRICED_UNITS));
    }
    return true;
}

/* A row without a key may be ours, so it is an item that the charges can explain. */
static bool add_cost(struct tally *t, const struct tally_input *in, const struct bill_row *row)
{
    const char *key = row->key[0] ? row->key : TALLY_NO_KEY;
    const bool is_ours = tally_until(in->ours, key) != 0;
    if (!is_ours && tally_until(in->accepted, key) == TALLY_FOR_EVER) {
        tally_add(&t->expected, row->cost);
        return true;
    }
    if (!is_ours && row->key[0]) {
        tally_add(&t->others, row->cost);
        return add_amount(&t->keys, key, row->cost);
    }
    tally_add(&t->billed, row->cost);
    if (!row->key[0])
        return add_item(t, "(no key)", row->cost);
    if (row->cost_unit == PROTO_UNIT_request)
        return add_item(t, row->model, row->cost);
    struct tally_model *m = model_of(t, proto_str_of(row->model));
    if (m)
        tally_add(&m->billed[tally_kind_of(row->cost_unit)], row->cost);
    return m != NULL;
}

/* The reports of usage lack some APIs, such as those for images and speech. */
static bool move_costs_without_tokens(struct tally *t, struct tally_model *m)
{
    for (unsigned kind = 0; kind < TALLY_KINDS; kind++) {
        if (m->billed_tokens[kind] > 0)
            continue;
        if (!add_item(t, m->name, m->billed[kind]))
            return false;
        m->billed[kind] = 0;
    }
    return true;
}

/* ---- one model's difference ---- */

static int64_t outside(int64_t n, int64_t least, int64_t most)
{
    if (n > most)
        return n - most;
    return MIN(n - least, 0);
}

/* Returns what the tokens cost at the bill's own rates. An estimate counts all input as uncached,
 * so it can have more uncached tokens than the bill. Those extra tokens get the price of cached
 * input, up to the number of billed cached tokens that the estimate lacks. */
static int64_t value_of(const struct tally_model *m, const int64_t tokens[TALLY_KINDS])
{
    const int64_t *billed = m->billed_tokens;
    const int64_t cached = MAX(0, MIN(tokens[TALLY_INPUT] - billed[TALLY_INPUT],
                                      billed[TALLY_CACHED] - tokens[TALLY_CACHED]));
    const int64_t counted[TALLY_KINDS] = {tokens[TALLY_INPUT] - cached,
                                          tokens[TALLY_CACHED] + cached, tokens[TALLY_OUTPUT]};
    int64_t value = 0;
    for (unsigned kind = 0; kind < TALLY_KINDS; kind++)
        tally_add(&value, tally_scale(m->billed[kind], counted[kind], billed[kind]));
    return value;
}

/* The rates are averages over all service tiers. Other tokens can shift them, so a price is only
 * blamed if it explains more than they can. */
static void split_difference(struct tally_model *m)
{
    const int64_t billed = tally_sum(m->billed);
    if (billed <= 0) {
        m->volume = billed - m->least;
        return;
    }
    const int64_t least = value_of(m, m->least_tokens);
    m->volume = outside(billed, least, value_of(m, m->most_tokens) + m->blind);
    m->price = outside(billed - m->volume, m->least, m->most);
    if (m->volume == 0 || llabs(m->price) > llabs(billed - least))
        return;
    if ((m->price > 0) == (m->volume > 0))
        m->volume += m->price;
    m->price = 0;
}

/* ---- differences that explain each other ---- */

struct balance {
    int64_t extra, lacking; /* the models' volumes above and below the books */
    int64_t cheaper;        /* their prices below the books */
    int64_t unused;         /* all charges that the billed tokens do not use up */
    int64_t absent;         /* the uncertain charges of models that the bill lacks */
};

static struct balance balance_of(const struct tally *t)
{
    struct balance b = {0};
    TALLY_EACH (tally_model, m, t->models) {
        const int64_t billed = tally_sum(m->billed), extra = MAX(m->volume, 0);
        tally_add(&b.extra, extra);
        tally_add(&b.lacking, MAX(-m->volume, 0));
        tally_add(&b.cheaper, MAX(-m->price, 0));
        tally_add(&b.unused, MAX(m->most - (billed - extra), 0));
        if (billed <= 0)
            tally_add(&b.absent, m->most - m->least);
    }
    return b;
}

/* Takes up to n from *from, and returns what remains of n. */
static int64_t take(int64_t *from, int64_t n)
{
    const int64_t taken = MAX(MIN(*from, n), 0);
    *from -= taken;
    return n - taken;
}

/* A call's charge includes what the provider bills as an item of its own, such as a search. */
static void explain_items(struct tally *t, struct balance *b)
{
    int64_t cheaper = b->cheaper;
    t->unexplained = take(&b->unused, t->in_items);
    (void)take(&cheaper, take(&b->lacking, t->in_items - t->unexplained));
    TALLY_EACH (tally_model, m, t->models)
        if (m->price < 0)
            m->price = tally_scale(m->price, cheaper, b->cheaper);
}

/* The bill may have a call under another model than the ledger, as with `price_model`. */
static void explain_extra(struct tally *t, struct balance *b)
{
    t->elsewhere = take(&b->absent, take(&b->lacking, b->extra));
    (void)take(&b->unused, b->extra - t->elsewhere);
}

/* The bounds are wide, because the new key's calls may have been estimated or discounted. */
static void explain_lacking(struct tally *t, const struct balance *b)
{
    TALLY_EACH (tally_amount, key, t->keys) {
        const int64_t off = llabs(key->cost - b->lacking);
        if (b->lacking > 0 && key->cost >= b->lacking / 2 &&
            key->cost <= MIN(2 * b->unused, 10 * b->lacking) &&
            (!t->rotated || off < llabs(t->rotated->cost - b->lacking)))
            t->rotated = key;
    }
    if (!t->rotated)
        tally_add(&t->unexplained, -b->lacking);
}

/* Returns the bounds of all models together, as those of one. */
static struct tally_model all_models(const struct tally *t)
{
    struct tally_model all = {0};
    TALLY_EACH (tally_model, m, t->models) {
        tally_add(&all.least, m->least);
        tally_add(&all.most, m->most);
    }
    return all;
}

/* The bill has an alias's calls under their model. They shift its average rates, so its extra tokens
 * may seem to cost more than the alias lacks. Then only the sum can be trusted. */
static bool only_names_differ(const struct tally *t, const struct balance *b)
{
    const struct tally_model all = all_models(t);
    return b->extra > 0 && b->lacking > 0 &&
           llabs(outside(t->billed, all.least, all.most)) <= t->billed / ROUNDING_PARTS;
}

static void find_causes(struct tally *t)
{
    TALLY_EACH (tally_model, m, t->models)
        split_difference(m);
    struct balance b = balance_of(t);
    if (only_names_differ(t, &b)) {
        TALLY_EACH (tally_model, m, t->models)
            m->price = 0;
        return;
    }
    explain_items(t, &b);
    explain_extra(t, &b);
    explain_lacking(t, &b);
}

static void compare_sums(struct tally *t)
{
    const struct tally_model all = all_models(t);
    t->unexplained = MAX(t->billed - all.most, 0);
    explain_lacking(t, &(struct balance){.lacking = MAX(all.least - t->billed, 0),
                                         .unused = all.most - t->billed});
}

bool tally_open(struct tally *t, const struct tally_input *in, int first, int last)
{
    *t = (struct tally){0};
    for (size_t i = 0; i < in->n_charges; i++) {
        const struct tally_charge *c = &in->charges[i];
        if (c->first <= last && c->last >= first && !add_charge(t, c, first, last))
            return false;
    }
    for (size_t i = 0; i < in->n_rows; i++) {
        const struct bill_row *row = &in->rows[i];
        const int64_t day = row->time_us / BILL_DAY_US;
        if (day < first || day > last)
            continue;
        if ((row->has_tokens && !add_tokens(t, in->catalogue, row)) ||
            (row->has_cost && !add_cost(t, in, row)))
            return false;
    }
    TALLY_EACH (tally_model, m, t->models)
        if (!move_costs_without_tokens(t, m))
            return false;
    if (first < in->detailed)
        compare_sums(t);
    else
        find_causes(t);
    return true;
}

void tally_close(struct tally *t)
{
    base_buf_close(&t->models);
    base_buf_close(&t->keys);
    base_buf_close(&t->items);
}
