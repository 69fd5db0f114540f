/* SPDX-License-Identifier: Apache-2.0
 * A row in the ledger does not say which of its prices were derived. So a change first removes
 * each price that derive.c would give again, then sets the new ones, and derives the rest.
 */
#include "proto/prices/edit.h"

#include "proto/models/family.h"
#include "proto/prices/import.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>

enum { STANDARD = PROTO_CLASS_standard };

int prices_put(struct prices *p, const struct proto_price *row)
{
    struct proto_price *there = (struct proto_price *)prices_find(p, row->model);
    if (there) {
        const struct proto_str name = there->model;
        *there = *row;
        there->model = name;
        return 0;
    }
    const uint32_t n = p->n_rows;
    int rv = prices_add(p, row->model, &(struct prices_row){.price = *row});
    if (rv || p->n_rows == n)
        return rv;
    const struct prices_row last = p->rows[n];
    uint32_t at = n;
    while (at > 0 && strcmp(p->rows[at - 1].price.model.p, last.price.model.p) > 0)
        at--;
    memmove(&p->rows[at + 1], &p->rows[at], (n - at) * sizeof last);
    p->rows[at] = last;
    return 0;
}

/* A price that depends on another one, which changes from `from` to `to`. Where $0 or no price
 * gives no factor, it is at least the other one. Rounded up. */
static int64_t following(int64_t price, int64_t from, int64_t to)
{
    if (from == to || to < 0)
        return price;
    if (from <= 0 || price < 0)
        return price > to ? price : to;
    const __int128 product = ((__int128)price * to + from - 1) / from;
    return product > INT64_MAX ? INT64_MAX : (int64_t)product;
}

/* The lowest tier of the row that is above `above` and below `next`; else `next`. */
static int64_t tier_between(const struct proto_price *row, int64_t above, int64_t next)
{
    for (uint32_t i = 0; i < row->points.n; i++)
        if (row->points.e[i].above > above && row->points.e[i].above < next)
            next = row->points.e[i].above;
    return next;
}

/* A place in the grid of class x unit x tier. It begins as {.above = -1}. */
struct cell {
    unsigned class, unit;
    int64_t above;
};

/* Moves through the tiers of both rows, in the order of points. false: that was the last cell. */
static bool next_cell(struct cell *c, const struct proto_price *a, const struct proto_price *b)
{
    c->above = c->above < 0 ? 0 : tier_between(a, c->above, tier_between(b, c->above, INT64_MAX));
    if (c->above != INT64_MAX)
        return true;
    c->above = 0;
    c->unit = (c->unit + 1) % PROTO_UNIT_COUNT;
    return c->unit > 0 || ++c->class < PROTO_CLASS_COUNT;
}

static int64_t price_in(const struct proto_price *row, const struct cell *c)
{
    return prices_at(row, c->class, c->unit, (uint32_t)c->above);
}

/* ---- prices that a catalogue omits ---- */

static bool has_class(const struct proto_price *row, unsigned class)
{
    for (uint32_t i = 0; i < row->points.n; i++)
        if (row->points.e[i].class == class)
            return true;
    return false;
}

void prices_keep_classes(struct proto_price *row, const struct proto_price *old)
{
    struct proto_price made = *row;
    made.points.n = 0;
    for (struct cell c = {.above = -1}; next_cell(&c, old, row);) {
        const uint32_t above = (uint32_t)c.above;
        const bool is_kept = c.class != STANDARD && has_class(old, c.class);
        const int64_t standard = prices_at(row, STANDARD, c.unit, above);
        int64_t price = price_in(row, &c);
        if (is_kept && standard >= 0)
            price = following(price_in(old, &c), prices_at(old, STANDARD, c.unit, above), standard);
        const bool is_listed = prices_has_point(is_kept ? old : row, c.class, c.unit, above);
        if (price < 0 || (!is_listed && price == price_in(&made, &c)))
            continue;
        if (prices_point(&made, c.class, c.unit, above, price))
            return;
    }
    *row = made;
}

/* Returns the price of a unit that `old` has, beside the new price of the unit's fallback. A
 * catalogue may list the price of audio or images as that of all tokens, so it is not scaled up. */
static int64_t kept_price(const struct proto_price *old, const struct proto_price *now,
                          const struct cell *c)
{
    const struct cell parent = {c->class, prices_parent_of[c->unit], c->above};
    const int64_t price = price_in(old, c);
    const int64_t from = price_in(old, &parent), to = price_in(now, &parent);
    const bool is_write = c->unit == PROTO_UNIT_cache_write || c->unit == PROTO_UNIT_cache_write_1h;
    if (price > from && !is_write)
        return price > to ? price : to;
    return following(price, from, to);
}

void prices_keep_units(struct proto_price *row, const struct proto_price *old)
{
    struct proto_price made = *row;
    for (struct cell c = {.above = -1}; next_cell(&c, old, row);) {
        if (prices_has_unit(row, c.unit) || !prices_has_unit(old, c.unit) || price_in(row, &c) < 0)
            continue;
        const uint32_t above = (uint32_t)c.above;
        const int64_t price = kept_price(old, &made, &c);
        if (!prices_has_point(old, c.class, c.unit, above) && price == price_in(&made, &c))
            continue;
        if (prices_point(&made, c.class, c.unit, above, price))
            return;
    }
    *row = made;
}

/* ---- the rows MODEL@OPTION ---- */

struct proto_str prices_without_option(struct proto_str name)
{
    const char *at = name.n > 0 ? memrchr(name.p, '@', name.n) : NULL;
    if (!at || at == name.p)
        return name;
    const struct proto_str option = {at + 1, name.n - (uint32_t)(at + 1 - name.p)};
    if (!prices_among(option, "[a-z]*") || prices_among(option, "*/* default latest"))
        return name;
    return (struct proto_str){name.p, (uint32_t)(at - name.p)};
}

static int follow_model(struct proto_price *option, const struct proto_price *old,
                        const struct proto_price *now)
{
    const struct proto_price before = *option;
    option->points.n = 0;
    for (struct cell c = {.above = -1}; next_cell(&c, &before, now);) {
        const int64_t price =
            following(price_in(&before, &c), price_in(old, &c), price_in(now, &c));
        const uint32_t above = (uint32_t)c.above;
        if ((prices_has_point(&before, c.class, c.unit, above) || price != price_in(option, &c)) &&
            prices_point(option, c.class, c.unit, above, price))
            return -E2BIG;
    }
    if (now->max_input != old->max_input)
        option->max_input = now->max_input;
    if (now->max_output != old->max_output)
        option->max_output = now->max_output;
    return 0;
}

/* Puts a model's row, and lets the rows of its options follow. */
static int put_model(struct prices *p, const struct proto_price *now)
{
    const struct proto_price *old = prices_find(p, now->model);
    if (!old || prices_has_row(p, now))
        return prices_put(p, now);
    for (uint32_t i = 0; i < p->n_rows; i++) {
        struct proto_price *row = &p->rows[i].price;
        if (row != old && proto_str_eq(prices_without_option(row->model), now->model) &&
            follow_model(row, old, now))
            return -E2BIG;
    }
    return prices_put(p, now);
}

void prices_remove(struct prices *p, uint32_t at)
{
    if (p->twice == p->rows[at].price.model.p) {
        p->twice = NULL;
        p->n_twice = 0;
    }
    free((char *)p->rows[at].price.model.p);
    p->n_rows--;
    memmove(&p->rows[at], &p->rows[at + 1], (p->n_rows - at) * sizeof *p->rows);
}

/* A model comes before its options, so an option that `more` has gets the prices of `more`. */
int prices_merge(struct prices *p, const struct prices *more)
{
    int rv = 0;
    for (uint32_t i = 0; rv == 0 && i < more->n_rows; i++) {
        struct proto_price row = more->rows[i].price;
        const struct proto_price *old = prices_find(p, row.model);
        if (old && row.max_input == 0)
            row.max_input = old->max_input;
        if (old && row.max_output == 0)
            row.max_output = old->max_output;
        rv = put_model(p, &row);
    }
    return rv;
}

int prices_copy(struct prices *p, struct proto_str model, const struct prices *from,
                const struct proto_price *like)
{
    struct proto_price row = *like;
    row.model = model;
    int rv = put_model(p, &row);
    if (prices_without_option(model).n < model.n)
        return rv;
    for (uint32_t i = 0; rv == 0 && i < from->n_rows; i++) {
        const struct proto_price *option = &from->rows[i].price;
        char name[PROTO_NAME_MAX + 1];
        if (option == like || !proto_str_eq(prices_without_option(option->model), like->model))
            continue;
        if (snprintf(name, sizeof name, "%.*s%s", (int)model.n, model.p,
                     option->model.p + like->model.n) > PROTO_NAME_MAX)
            return -ENAMETOOLONG;
        row = *option;
        row.model = proto_str_of(name);
        rv = prices_put(p, &row);
    }
    return rv;
}

/* ---- one model ---- */

static struct proto_price derived(const struct proto_price *given, const struct prices_family *f)
{
    struct prices_row row = {.price = *given};
    prices_derive(&row, f);
    return row.price;
}

/* Whether the given prices lead to the costs of that row. */
static bool derives(const struct proto_price *given, const struct prices_family *f,
                    const struct proto_price *row)
{
    const struct proto_price whole = derived(given, f);
    for (struct cell c = {.above = -1}; next_cell(&c, &whole, row);)
        if (price_in(&whole, &c) != price_in(row, &c))
            return false;
    return true;
}

/* The ledger does not know a model's provider. A bare name of Claude is Anthropic's, unless its row
 * lacks a price that Anthropic's models get. */
static const struct prices_family *family_of(const struct proto_price *old)
{
    struct proto_str provider;
    const struct proto_str name = prices_split(old->model, &provider);
    const struct prices_family *maker = prices_family_of(proto_str_of("anthropic"), name);
    const bool is_bare_claude = name.n == old->model.n && prices_among(name, "claude-*");
    return is_bare_claude && derives(old, maker, old) ? maker : prices_family_of(provider, name);
}

static void remove_point(struct proto_price *row, uint32_t i)
{
    memmove(&row->points.e[i], &row->points.e[i + 1],
            (--row->points.n - i) * sizeof *row->points.e);
}

/* The input and the output always stay: else a new price of one would move the other. */
static struct proto_price without_derived(const struct proto_price *row,
                                          const struct prices_family *f)
{
    struct proto_price given = *row;
    for (uint32_t i = given.points.n; i-- > 0;) {
        const unsigned unit = given.points.e[i].unit;
        struct proto_price fewer = given;
        remove_point(&fewer, i);
        if (unit != PROTO_UNIT_input && unit != PROTO_UNIT_output && derives(&fewer, f, row))
            given = fewer;
    }
    return given;
}

static bool is_edited(const struct prices_edit *e, const struct proto_point *point)
{
    return point->class == e->class && point->above == e->above;
}

/* The prices of standard calls carry those of the other classes, and short calls the long ones. */
static bool depends(const struct prices_edit *e, const struct proto_point *point)
{
    return !is_edited(e, point) && point->above >= e->above &&
           (e->class == STANDARD || point->class == e->class);
}

/* Gives a new row MODEL@OPTION the factors that its model has for the service classes. */
static int add_classes(struct proto_price *option, const struct proto_price *model)
{
    for (const struct proto_point *e = model->points.e; e < model->points.e + model->points.n; e++)
        if (e->class != STANDARD && e->above == 0 &&
            prices_has_point(option, STANDARD, e->unit, 0) &&
            prices_point(option, e->class, e->unit, 0,
                         following(e->price, prices_at(model, STANDARD, e->unit, 0),
                                   prices_at(option, STANDARD, e->unit, 0))))
            return -E2BIG;
    return 0;
}

/* model: the row from which a new row takes its service classes; NULL: none. */
static int edit_points(struct proto_price *row, const struct prices_edit *e,
                       const struct proto_price *model)
{
    const struct prices_family *family = family_of(row);
    struct proto_price given = without_derived(row, family);
    for (uint32_t i = given.points.n; i-- > 0;)
        if (is_edited(e, &given.points.e[i]) && e->price[given.points.e[i].unit] >= 0)
            remove_point(&given, i);
    for (unsigned u = 0; u < PROTO_UNIT_COUNT; u++)
        if (e->price[u] >= 0 && prices_point(&given, e->class, u, e->above, e->price[u]))
            return -E2BIG;
    const struct proto_price now = derived(&given, family);
    for (struct proto_point *point = given.points.e; point < given.points.e + given.points.n;
         point++)
        if (depends(e, point))
            point->price = following(point->price, prices_at(row, e->class, point->unit, e->above),
                                     prices_at(&now, e->class, point->unit, e->above));
    if (model && add_classes(&given, model))
        return -E2BIG;
    struct prices_row whole = {.price = given};
    (row->points.n == 0 ? prices_derive_new : prices_derive)(&whole, family);
    *row = whole.price;
    return 0;
}

int prices_set(struct prices *p, const struct prices_edit *e)
{
    const struct proto_price *old = prices_find(p, e->model);
    struct proto_price row = old ? *old : (struct proto_price){.model = e->model};
    const struct proto_price *model = !old && prices_option_has_classes(e->model)
                                          ? prices_find(p, prices_without_option(e->model))
                                          : NULL;
    bool differs = false;
    for (unsigned u = 0; u < PROTO_UNIT_COUNT; u++)
        differs |= e->price[u] >= 0 && e->price[u] != prices_at(&row, e->class, u, e->above);
    if (differs && edit_points(&row, e, model))
        return -E2BIG;
    if (e->max_input > 0)
        row.max_input = e->max_input;
    if (e->max_output > 0)
        row.max_output = e->max_output;
    return put_model(p, &row);
}

const struct proto_price *prices_newest_like(const struct prices *p, const char *model)
{
    const size_t word = strcspn(model, "0123456789");
    const struct proto_price *newest = NULL;
    struct proto_family own, best, other;
    proto_family_of(model, &own);
    for (uint32_t i = 0; i < p->n_rows && model[word] != '\0'; i++) {
        const struct proto_price *row = &p->rows[i].price;
        if (strncmp(row->model.p, model, word) != 0)
            continue;
        proto_family_of(row->model.p, &other);
        if (strcmp(other.name, own.name) == 0 &&
            (newest == NULL || proto_family_compare(&other, &best) > 0)) {
            newest = row;
            best = other;
        }
    }
    return newest;
}
