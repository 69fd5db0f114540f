/* SPDX-License-Identifier: Apache-2.0 */
#include "tools/ctl/reconcile/tally.h"

#include "proto/prices/edit.h"

#include <stdio.h>
#include <stdlib.h>
#include <sys/param.h>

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

int64_t tally_of_kind(const int64_t of_unit[PROTO_UNIT_request], enum tally_kind kind)
{
    int64_t sum = 0;
    for (unsigned unit = 0; unit < PROTO_UNIT_request; unit++)
        if (tally_kind_of(unit) == kind)
            tally_add(&sum, of_unit[unit]);
    return sum;
}

/* ---- keys and items ---- */

static int amount_order(const void *left, const void *right)
{
    const struct tally_amount *a = left, *b = right;
    return strcmp(a->name, b->name);
}

static bool add_amount(struct base_buf *amounts, const char *name, int64_t cost)
{
    struct tally_amount added = {.cost = tally_bounded(cost)};
    (void)snprintf(added.name, sizeof added.name, "%s", name[0] ? name : "(no name)");
    return cost == 0 || base_buf_add(amounts, &added, sizeof added) == 0;
}

/* Leaves one amount for each name. */
static void merge_amounts(struct base_buf *amounts)
{
    struct tally_amount *last = (void *)amounts->base;
    if (amounts->end == 0)
        return;
    qsort(last, amounts->end / sizeof *last, sizeof *last, amount_order);
    TALLY_EACH (tally_amount, a, *amounts) {
        if (amount_order(a, last) != 0)
            *++last = *a;
        else if (a != last)
            tally_add(&last->cost, a->cost);
    }
    amounts->end = (size_t)((char *)(last + 1) - amounts->base);
}

int64_t tally_of_key(const struct tally *t, const struct tally_amount *key)
{
    const struct tally_amount *found = NULL;
    if (t->keys.end > 0)
        found = bsearch(key, t->keys.base, t->keys.end / sizeof *key, sizeof *key, amount_order);
    return found ? found->cost : 0;
}

static bool add_item(struct tally *t, const char *name, int64_t cost)
{
    tally_add(&t->in_items, cost);
    if (strstr(name, "web search") || strstr(name, "web_search"))
        tally_add(&t->searches, cost);
    return add_amount(&t->items, name, cost);
}

/* ---- adding up. These functions return false if memory runs out ---- */

static struct proto_str row_of(const struct tally_charge *c)
{
    return prices_without_option(proto_str_of(c->model));
}

static void add_model(struct tally_model *sum, const struct tally_model *m)
{
    if (sum->largest && m->largest && !proto_str_eq(row_of(sum->largest), row_of(m->largest)))
        sum->has_rows = true;
    if (m->largest && (!sum->largest || m->largest->cost > sum->largest->cost))
        sum->largest = m->largest;
    tally_add(&sum->charged, m->charged);
    tally_add(&sum->billed, m->billed);
    tally_add(&sum->least, m->least);
    tally_add(&sum->most, m->most);
    tally_add(&sum->blind, m->blind);
    for (unsigned unit = 0; unit < PROTO_UNIT_request; unit++) {
        tally_add(&sum->costs[unit], m->costs[unit]);
        tally_add(&sum->tokens[unit], m->tokens[unit]);
    }
    for (unsigned kind = 0; kind < TALLY_KINDS; kind++) {
        tally_add(&sum->least_tokens[kind], m->least_tokens[kind]);
        tally_add(&sum->most_tokens[kind], m->most_tokens[kind]);
    }
    sum->has_standard |= m->has_standard;
    sum->is_mixed |= m->is_mixed;
    sum->has_rows |= m->has_rows;
    sum->is_vague |= m->is_vague;
    sum->has_free |= m->has_free;
}

static bool add_to_model(struct tally *t, struct proto_str name, struct tally_model *added)
{
    bill_plain_model(name, added->name);
    TALLY_EACH (tally_model, m, t->models) {
        if (strcmp(m->name, added->name) == 0) {
            add_model(m, added);
            return true;
        }
    }
    return base_buf_add(&t->models, added, sizeof *added) == 0;
}

static bool add_charge(struct tally *t, const struct tally_charge *c, int first, int last)
{
    struct tally_model m = {.largest = c, .most = c->cost, .blind = c->blind};
    memcpy(m.most_tokens, c->tokens, sizeof c->tokens);
    if (c->exact && c->first >= first && c->last <= last) {
        m.least = c->cost;
        memcpy(m.least_tokens, c->tokens, sizeof c->tokens);
    }
    if (c->day >= first && c->day <= last)
        m.charged = c->cost;
    tally_add(&t->charged, m.charged);
    return add_to_model(t, row_of(c), &m);
}

static bool is_standard(const struct bill_row *row)
{
    return row->class == PROTO_CLASS_standard || row->class == PROTO_CLASS_COUNT;
}

static bool has_special_price(const struct bill_row *row)
{
    return !is_standard(row) || row->long_context == BILL_YES || row->fast == BILL_YES ||
           row->regional == BILL_YES;
}

static bool add_tokens(struct tally *t, const struct bill_row *row)
{
    struct tally_model m = {.is_mixed = has_special_price(row), .has_free = row->is_free};
    m.has_standard = is_standard(row);
    memcpy(m.tokens, row->tokens, sizeof m.tokens);
    return add_to_model(t, proto_str_of(row->model), &m);
}

static bool is_expected(const struct tally_input *in, const struct bill_row *row, const char *key)
{
    return tally_until(in->accepted, key) == TALLY_FOR_EVER ||
           (row->key[0] && tally_until(in->accepted, TALLY_OTHER_KEYS) != 0);
}

/* A row without a key may be ours, so it is an item that the charges can explain. */
static bool add_cost(struct tally *t, const struct tally_input *in, const struct bill_row *row)
{
    const char *key = row->key[0] ? row->key : TALLY_NO_KEY;
    if (tally_until(in->ours, key) == 0 && (row->key[0] || is_expected(in, row, key))) {
        tally_add(&t->others, row->cost);
        return is_expected(in, row, key) || add_amount(&t->keys, key, row->cost);
    }
    tally_add(&t->billed, row->cost);
    if (!row->key[0])
        return add_item(t, "(no key)", row->cost);
    if (row->cost_unit == PROTO_UNIT_request)
        return add_item(t, row->model, row->cost);
    struct tally_model m = {.billed = tally_bounded(row->cost), .is_mixed = has_special_price(row)};
    m.costs[row->cost_unit] = m.billed;
    return add_to_model(t, proto_str_of(row->model), &m);
}

static bool has_tokens(const struct tally_model *m)
{
    return memcmp(m->tokens, (const int64_t[PROTO_UNIT_request]){0}, sizeof m->tokens) != 0;
}

/* The reports of usage lack some APIs, such as those for images and speech. Such dollars are items,
 * but those of a model that has no billed token at all are still compared with its charges. */
static bool add_group(struct tally *t, struct tally_model m)
{
    if (m.largest && m.billed > 0 && !has_tokens(&m))
        return add_amount(&t->items, m.name, m.billed) &&
               base_buf_add(&t->groups, &m, sizeof m) == 0;
    for (unsigned unit = 0; unit < PROTO_UNIT_request; unit++) {
        if (tally_of_kind(m.tokens, tally_kind_of(unit)) > 0)
            continue;
        if (!add_item(t, m.name, m.costs[unit]))
            return false;
        tally_add(&m.billed, -m.costs[unit]);
        m.costs[unit] = 0;
    }
    return base_buf_add(&t->groups, &m, sizeof m) == 0;
}

/* ---- one group's difference ---- */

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
    const int64_t cached =
        MAX(0, MIN(tokens[TALLY_INPUT] - tally_of_kind(m->tokens, TALLY_INPUT),
                   tally_of_kind(m->tokens, TALLY_CACHED) - tokens[TALLY_CACHED]));
    const int64_t counted[TALLY_KINDS] = {tokens[TALLY_INPUT] - cached,
                                          tokens[TALLY_CACHED] + cached, tokens[TALLY_OUTPUT]};
    int64_t value = 0;
    for (enum tally_kind kind = 0; kind < TALLY_KINDS; kind++)
        tally_add(&value, tally_scale(tally_of_kind(m->costs, kind), counted[kind],
                                      tally_of_kind(m->tokens, kind)));
    return value;
}

/* The rates are averages over all service tiers. Other tokens can shift them, so a price is only
 * blamed if it explains more than they can. */
static void split_difference(struct tally_model *m)
{
    if (!has_tokens(m) && m->billed <= 0) {
        m->volume = -m->least;
        return;
    }
    if (has_tokens(m) && m->billed > 0) {
        m->least_billed = value_of(m, m->least_tokens);
        m->volume = outside(m->billed, m->least_billed, value_of(m, m->most_tokens) + m->blind);
    } else {
        m->least_billed = tally_scale(m->billed, m->least, m->most);
        m->is_vague = true;
    }
    m->price = outside(m->billed - m->volume, m->least, m->most);
    if (m->volume == 0 || llabs(m->price) > llabs(m->billed - m->least_billed))
        return;
    if ((m->price > 0) == (m->volume > 0))
        m->volume += m->price;
    m->price = 0;
}

/* ---- aliases ---- */

static bool is_missing(const struct tally_model *m)
{
    return m->volume < 0 || (m->billed <= 0 && !has_tokens(m));
}

static bool has_extra(const struct tally_model *m)
{
    return m->volume > 0;
}

static bool may_have_extra(const struct tally_model *m)
{
    return has_tokens(m) && m->billed > m->least_billed;
}

/* The bill may have calls under another model than the ledger, as with an alias or `price_model`.
 * So the groups whose calls it lacks become one with those that may have these calls. */
static void join_groups(struct tally *t, bool (*is_target)(const struct tally_model *m))
{
    struct tally_model joined = {0}, *kept = (void *)t->groups.base;
    bool any_missing = false, any_target = false;
    TALLY_EACH (tally_model, m, t->groups) {
        any_missing |= is_missing(m);
        any_target |= is_target(m);
    }
    if (!any_missing || !any_target)
        return;
    TALLY_EACH (tally_model, m, t->groups) {
        if (!is_missing(m) && !is_target(m)) {
            *kept++ = *m;
            continue;
        }
        joined.is_vague |= joined.largest && m->largest;
        joined.is_mixed |= joined.billed > 0 && m->billed > 0;
        if (!joined.largest || m->volume > 0)
            memcpy(joined.name, m->name, sizeof joined.name);
        add_model(&joined, m);
    }
    split_difference(&joined);
    if (joined.largest && joined.volume <= 0)
        bill_plain_model(row_of(joined.largest), joined.name);
    *kept++ = joined;
    t->groups.end = (size_t)((char *)kept - t->groups.base);
}

static bool lacks_tokens(const struct tally *t)
{
    TALLY_EACH (tally_model, m, t->groups)
        if (m->volume < 0)
            return true;
    return false;
}

/* ---- differences that explain each other ---- */

/* Takes up to n from *from, and returns what remains of n. */
static int64_t take(int64_t *from, int64_t n)
{
    const int64_t taken = MAX(MIN(*from, n), 0);
    *from -= taken;
    return n - taken;
}

/* A call's charge includes what the provider bills as an item of its own, such as a search. */
static void explain_items(struct tally *t)
{
    int64_t unused = 0, cheaper = 0, *dearer = &t->vague;
    TALLY_EACH (tally_model, m, t->groups) {
        tally_add(&unused, MAX(m->most - (m->billed - MAX(m->volume, 0)), 0));
        tally_add(&cheaper, MAX(-m->price, 0));
        if (m->price > *dearer)
            dearer = &m->price;
    }
    int64_t still_cheaper = cheaper;
    t->unexplained = take(&unused, t->in_items);
    (void)take(&still_cheaper, take(&t->lacking, t->in_items - t->unexplained));
    TALLY_EACH (tally_model, m, t->groups)
        if (m->price < 0)
            m->price = tally_scale(m->price, still_cheaper, cheaper);
    tally_add(dearer, t->searches - take(&t->unexplained, t->searches));
}

static void find_causes(struct tally *t)
{
    TALLY_EACH (tally_model, m, t->groups)
        split_difference(m);
    join_groups(t, has_extra);
    if (lacks_tokens(t))
        join_groups(t, may_have_extra);
    TALLY_EACH (tally_model, m, t->groups)
        tally_add(m->volume > 0 ? &t->elsewhere : &t->lacking, llabs(m->volume));
    explain_items(t);
    TALLY_EACH (tally_model, m, t->groups) {
        if (!m->has_free && !m->is_vague)
            continue;
        tally_add(m->has_free ? &t->unexplained : &t->vague, m->price);
        m->price = 0;
    }
}

/* Finds the key that comes closest to what the bill lacks, among those with which it would agree. */
static void find_rotated(struct tally *t, const struct tally_model *all)
{
    TALLY_EACH (tally_amount, key, t->keys) {
        const int64_t billed = t->billed + key->cost, slack = billed / ROUNDING_PARTS;
        if (key->cost < t->lacking / 2 || billed < all->least - slack ||
            billed - MAX(t->in_items, 0) > all->most + slack)
            continue;
        if (!t->rotated || llabs(key->cost - t->lacking) < llabs(t->rotated->cost - t->lacking))
            t->rotated = key;
    }
}

bool tally_open(struct tally *t, const struct tally_input *in, int first, int last)
{
    struct tally_model all = {0};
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
        if ((row->has_tokens && !add_tokens(t, row)) || (row->has_cost && !add_cost(t, in, row)))
            return false;
    }
    TALLY_EACH (tally_model, m, t->models) {
        add_model(&all, m);
        if (!add_group(t, *m))
            return false;
    }
    merge_amounts(&t->keys);
    merge_amounts(&t->items);
    if (first >= in->detailed) {
        find_causes(t);
    } else {
        base_buf_clear(&t->groups);
        t->unexplained = MAX(t->billed - all.most, 0);
        t->lacking = MAX(all.least - t->billed, 0);
    }
    if (t->lacking > 0)
        find_rotated(t, &all);
    return true;
}

void tally_close(struct tally *t)
{
    base_buf_close(&t->models);
    base_buf_close(&t->groups);
    base_buf_close(&t->keys);
    base_buf_close(&t->items);
}
