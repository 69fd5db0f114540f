/* SPDX-License-Identifier: Apache-2.0
 * The differences of two catalogues. The order is: models in use, then the others; within each,
 * dropped, changed, added; then by name. People get a part of a long list, and --json all of it.
 */
#include "tools/ctl/price/price.h"

#include "proto/admin/price.h"
#include "proto/prices/choice.h"
#include "proto/text/printed.h"

#include <stdio.h>

enum {
    SHOWN_IN_USE = 50, /* models of each kind */
    SHOWN_OTHERS = 10,
    SHOWN_PRICES = 4, /* of a model in a long list */
    SHORT_LIST = 8,   /* so many models are shown with all their prices */
    DROPPED_NAMES = 20,
};

enum how { DROPPED, CHANGED, ADDED, HOW_COUNT };
static const char *const words[HOW_COUNT] = {"dropped", "changed", "added"};

/* One model; a side is NULL where its catalogue lacks it. */
struct pair {
    const struct proto_price *old, *next;
};

/* Finds the next model that differs in this way. *at begins with 0. */
static bool next_pair(const struct price_change *change, enum how how, uint32_t *at, struct pair *p)
{
    const struct prices *side = how == ADDED ? &change->next : &change->old;
    while (*at < side->n_rows) {
        const struct proto_price *row = &side->rows[(*at)++].price;
        const struct proto_price *other =
            prices_find(how == ADDED ? &change->old : &change->next, row->model);
        *p = how == ADDED ? (struct pair){other, row} : (struct pair){row, other};
        const bool differs = other && !prices_has_row(&change->next, row);
        if (how == CHANGED ? differs : !other)
            return true;
    }
    return false;
}

static const char *name_of(const struct pair *p)
{
    return (p->old ? p->old : p->next)->model.p;
}

bool price_is_higher(const struct proto_price *row, const struct proto_price *old)
{
    return prices_cost_more(prices_found_of(row), prices_found_of(old));
}

struct price_counts price_count(const struct price_change *change)
{
    uint32_t n[HOW_COUNT] = {0}, in_use = 0;
    struct pair p;
    for (enum how how = DROPPED; how < HOW_COUNT; how++)
        for (uint32_t at = 0; next_pair(change, how, &at, &p); n[how]++)
            in_use += how == DROPPED && price_in_use(&change->use, name_of(&p));
    return (struct price_counts){
        .added = n[ADDED], .changed = n[CHANGED], .dropped = n[DROPPED], .dropped_in_use = in_use};
}

/* ---- the prices of one model ---- */

/* What a call pays before and after; negative: there is no price. */
struct difference {
    const struct proto_point *at;
    int64_t old, next;
};

/* Class, then tier, then unit: the usual prices come first. */
static uint64_t place_of(const struct proto_point *e)
{
    return (uint64_t)e->class << 40 | (uint64_t)e->above << 8 | e->unit;
}

static const struct proto_point *first_after(const struct proto_price *row,
                                             const struct proto_point *last,
                                             const struct proto_point *best)
{
    for (uint32_t i = 0; row && i < row->points.n; i++) {
        const struct proto_point *e = &row->points.e[i];
        if ((!last || place_of(e) > place_of(last)) && (!best || place_of(e) < place_of(best)))
            best = e;
    }
    return best;
}

/* Finds the next point of either row at which they differ. *d begins with {0}. */
static bool next_difference(const struct pair *p, struct difference *d)
{
    do {
        d->at = first_after(p->old, d->at, first_after(p->next, d->at, NULL));
        if (!d->at)
            return false;
        d->old = p->old ? prices_at(p->old, d->at->class, d->at->unit, d->at->above) : -1;
        d->next = p->next ? prices_at(p->next, d->at->class, d->at->unit, d->at->above) : -1;
    } while (d->old == d->next);
    return true;
}

/* ---- for scripts ---- */

static void price_out(struct ctl *c, yyjson_mut_val *to, const char *key, int64_t price)
{
    char text[ADMIN_PRICE_TEXT_MAX];
    if (price < 0)
        out_null(c, to, key);
    else
        out_text(c, to, key, admin_price_print(price, text));
}

static void limit_out(struct ctl *c, yyjson_mut_val *to, const char *key, uint32_t old,
                      uint32_t next)
{
    if (old == next)
        return;
    yyjson_mut_val *both = yyjson_mut_obj_add_obj(c->doc, to, key);
    out_uint(c, both, "old", old);
    out_uint(c, both, "new", next);
}

static void pair_out(struct ctl *c, yyjson_mut_val *to, const struct pair *p, enum how how,
                     bool in_use)
{
    out_text(c, to, "model", name_of(p));
    out_text(c, to, "change", words[how]);
    out_bool(c, to, "in_use", in_use);
    limit_out(c, to, "max_input", p->old ? p->old->max_input : 0, p->next ? p->next->max_input : 0);
    limit_out(c, to, "max_output", p->old ? p->old->max_output : 0,
              p->next ? p->next->max_output : 0);
    yyjson_mut_val *list = yyjson_mut_obj_add_arr(c->doc, to, "prices");
    for (struct difference d = {0}; next_difference(p, &d);) {
        yyjson_mut_val *one = out_row(c, list);
        out_text(c, one, "unit", proto_unit_name(d.at->unit));
        out_text(c, one, "class", admin_class_name(d.at->class));
        out_uint(c, one, "above", d.at->above);
        price_out(c, one, "old", d.old);
        price_out(c, one, "new", d.next);
    }
}

/* ---- for people ---- */

const char *price_dollars(unsigned unit, int64_t price, char text[ADMIN_PRICE_TEXT_MAX])
{
    if (prices_pieces(unit) && price > 0)
        price = price / 1000000 + (price % 1000000 != 0);
    return admin_price_print(price, text);
}

static void print_price(FILE *f, unsigned unit, int64_t price)
{
    char text[ADMIN_PRICE_TEXT_MAX];
    (void)fprintf(f, "%s%s", price < 0 ? "" : "$",
                  price < 0 ? "none" : price_dollars(unit, price, text));
}

const char *price_label(const struct proto_point *at, char label[PRICE_LABEL_MAX])
{
    struct proto_text t = proto_text_over(label, PRICE_LABEL_MAX);
    proto_text_put(&t, proto_unit_name(at->unit));
    if (at->class != PROTO_CLASS_standard)
        proto_text_printf(&t, ", %s", admin_class_name(at->class));
    if (at->above > 0)
        proto_text_printf(&t, ", above %u", at->above);
    return label;
}

static void print_difference(FILE *f, const struct pair *p, const struct difference *d)
{
    const struct proto_point *e = d->at;
    char label[PRICE_LABEL_MAX];
    (void)fprintf(f, "      %-32s ", price_label(e, label));
    if (p->old)
        print_price(f, e->unit, d->old);
    (void)fputs(p->old && p->next ? " -> " : "", f);
    if (p->next)
        print_price(f, e->unit, d->next);
    (void)fputs(prices_pieces(e->unit) ? " each\n" : "\n", f);
}

static void print_limit(FILE *f, const char *name, uint32_t old, uint32_t next)
{
    if (old == next)
        return;
    (void)fprintf(f, "      %-32s ", name);
    if (old > 0)
        (void)fprintf(f, "%u -> ", (unsigned)old);
    if (next > 0)
        (void)fprintf(f, "%u tokens\n", (unsigned)next);
    else
        (void)fputs("not known\n", f);
}

/* A model that comes or goes in a long list takes one line. */
static void print_pair(FILE *f, const struct pair *p, bool in_full)
{
    uint32_t n = 0;
    (void)fprintf(f, "   %s", name_of(p));
    if (!p->next || (!p->old && !in_full)) {
        for (struct difference d = {0}; n < 2 && next_difference(p, &d); n++) {
            (void)fprintf(f, "%s%s ", n > 0 ? ", " : "  (", proto_unit_name(d.at->unit));
            print_price(f, d.at->unit, p->old ? d.old : d.next);
        }
        (void)fputs(")\n", f);
        return;
    }
    (void)fputc('\n', f);
    for (struct difference d = {0}; next_difference(p, &d); n++)
        if (in_full || n < SHOWN_PRICES)
            print_difference(f, p, &d);
    if (!in_full && n > SHOWN_PRICES)
        (void)fprintf(f, "      and %u more\n", (unsigned)(n - SHOWN_PRICES));
    print_limit(f, "max_input", p->old ? p->old->max_input : 0, p->next->max_input);
    print_limit(f, "max_output", p->old ? p->old->max_output : 0, p->next->max_output);
}

/* ---- the list ---- */

struct listing {
    const struct price_change *change;
    yyjson_mut_val *changes, *dropped_names;
    FILE *people; /* NULL: --json */
    bool in_full;
};

static void tell_group(struct ctl *c, const struct listing *l, enum how how, bool in_use)
{
    const uint32_t most = in_use ? SHOWN_IN_USE : SHOWN_OTHERS;
    uint32_t n = 0;
    struct pair p;
    for (uint32_t at = 0; next_pair(l->change, how, &at, &p);) {
        if (price_in_use(&l->change->use, name_of(&p)) != in_use)
            continue;
        if (how == DROPPED && yyjson_mut_arr_size(l->dropped_names) < DROPPED_NAMES)
            yyjson_mut_arr_add_strcpy(c->doc, l->dropped_names, name_of(&p));
        if (!l->people) {
            pair_out(c, out_row(c, l->changes), &p, how, in_use);
            continue;
        }
        if (n == 0)
            (void)fprintf(l->people, "%s%s:\n", in_use ? "in use, " : "", words[how]);
        if (n++ < most)
            print_pair(l->people, &p, l->in_full);
    }
    if (n > most)
        (void)fprintf(l->people, "   and %u more; --json lists all\n", (unsigned)(n - most));
}

/* Scripts read the lines of a plain import, so its list goes to stderr. */
void price_tell(struct ctl *c, const struct price_change *change)
{
    const struct price_counts n = price_count(change);
    const uint32_t all = n.added + n.changed + n.dropped;
    struct listing l = {.change = change, .in_full = all <= SHORT_LIST};
    out_uint(c, c->out, "added", n.added);
    out_uint(c, c->out, "changed", n.changed);
    out_uint(c, c->out, "dropped", n.dropped);
    if (c->json || change->kind == PRICE_REPLACE)
        l.dropped_names = out_list(c, "dropped_names");
    if (c->json) {
        out_bool(c, c->out, "use_known", change->use.whole);
        l.changes = out_list(c, "changes");
    } else {
        l.people = change->kind == PRICE_REPLACE ? stderr : stdout;
    }
    for (enum how how = DROPPED; how < HOW_COUNT; how++)
        tell_group(c, &l, how, true);
    for (enum how how = DROPPED; how < HOW_COUNT; how++)
        tell_group(c, &l, how, false);
    if (l.people && all > 0)
        (void)fputs("Prices of tokens are dollars per million.\n\n", l.people);
}
