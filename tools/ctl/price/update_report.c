/* SPDX-License-Identifier: Apache-2.0
 * Tells the user which rows of a catalogue an update has not taken, and why.
 */
#include "tools/ctl/price/update.h"

#include "proto/admin/price.h"
#include "proto/prices/choice.h"
#include "proto/text/printed.h"

#include <stdio.h>
#include <string.h>

enum { SHOWN_IN_USE = 50, SHOWN_OTHERS = 10, REASON_MAX = 384 };

static void describe_doubtful_price(const struct prices_doubt *d, char text[REASON_MAX])
{
    char label[PRICE_LABEL_MAX], was[ADMIN_PRICE_TEXT_MAX], now[ADMIN_PRICE_TEXT_MAX];
    (void)snprintf(text, REASON_MAX, "%s would %s $%s to $%s", price_label(&d->at, label),
                   d->kind == PRICES_RISES    ? "rise from"
                   : d->kind == PRICES_SLIDES ? "have fallen from the built-in"
                                              : "fall from",
                   price_dollars(d->at.unit, d->was, was),
                   price_dollars(d->at.unit, d->at.price, now));
}

static void word_doubt(const struct left *left, char text[REASON_MAX])
{
    const struct prices_doubt *d = &left->doubt;
    if (d->kind == PRICES_FREE)
        (void)snprintf(text, REASON_MAX, "the new model would cost nothing, or nearly nothing");
    else if (d->kind == PRICES_LOSES_TIER)
        (void)snprintf(text, REASON_MAX, "it would lose its higher price above %u tokens",
                       (unsigned)d->at.above);
    else if (d->kind == PRICES_INPUT_SHRINKS || d->kind == PRICES_OUTPUT_SHRINKS)
        (void)snprintf(text, REASON_MAX, "%s would fall from %lld to %lld tokens",
                       d->kind == PRICES_INPUT_SHRINKS ? "max_input" : "max_output",
                       (long long)d->was, (long long)d->at.price);
    else
        describe_doubtful_price(d, text);
    const size_t n = strlen(text);
    if (left->stays && strcmp(left->stays, left->model) != 0)
        (void)snprintf(text + n, REASON_MAX - n, ", compared with %s", left->stays);
}

static void describe_held(const struct left *left, char text[REASON_MAX])
{
    const char *price = left->is_higher ? " has a higher price, and" : "";
    if (left->is_rolled_back)
        (void)snprintf(text, REASON_MAX, "a rollback has undone these prices");
    else if (left->doubt.kind != PRICES_CREDIBLE)
        word_doubt(left, text);
    else if (left->by_hand)
        (void)snprintf(text, REASON_MAX, "it%s would override your price of %s", price,
                       left->stays);
    else if (left->has_stand_in)
        (void)snprintf(text, REASON_MAX,
                       "it would rename calls that use the row %s; " PRICES_STAND_IN
                       "%s has its price",
                       left->stays, left->model + strlen(PRICES_AZURE));
    else
        (void)snprintf(text, REASON_MAX, "it%s would rename calls that use the row %s", price,
                       left->stays);
}

static void held_out(struct ctl *c, const struct price_change *change)
{
    const struct update *u = change->ctx;
    yyjson_mut_val *list = out_list(c, "held_back");
    for (const struct left *left = u->left; left < u->left + u->n_left; left++) {
        char reason[REASON_MAX];
        if (left_is_kept(left))
            continue;
        describe_held(left, reason);
        yyjson_mut_val *to = out_row(c, list);
        out_text(c, to, "model", left->model);
        out_bool(c, to, "new", left_is_new(left));
        out_bool(c, to, "in_use", left_is_in_use(change, left));
        out_text(c, to, "reason", reason);
    }
}

/* A public catalogue always has some doubtful new rows. They must not hide the others. */
enum group { IN_USE, ACTIVE, NEW, DISPLACING_HIGHER, DISPLACING };

static enum group group_of(const struct price_change *change, const struct left *left)
{
    if (left->doubt.kind == PRICES_CREDIBLE && !left->is_rolled_back)
        return left->is_higher ? DISPLACING_HIGHER : DISPLACING;
    if (left_is_new(left))
        return NEW;
    return left_is_in_use(change, left) ? IN_USE : ACTIVE;
}

/* Returns how many there are. */
static uint32_t tell_held(const struct ctl *c, const struct price_change *change, enum group group)
{
    static const char *const titles[] = {"in use, held back", "held back", "new, held back",
                                         "higher prices, waiting for --accept",
                                         "waiting for --accept"};
    const struct update *u = change->ctx;
    const uint32_t most =
        group == IN_USE || group == DISPLACING_HIGHER ? SHOWN_IN_USE : SHOWN_OTHERS;
    uint32_t n = 0;
    for (const struct left *left = u->left; left < u->left + u->n_left; left++) {
        char reason[REASON_MAX];
        if (left_is_kept(left) || group_of(change, left) != group)
            continue;
        if (++n > most || c->json)
            continue;
        if (n == 1)
            (void)printf("%s:\n", titles[group]);
        describe_held(left, reason);
        (void)printf("   %s: %s\n", left->model, reason);
    }
    if (!c->json && n > most)
        (void)printf("   and %u more; --json lists all\n", (unsigned)(n - most));
    return n;
}

static void tell_kept(struct ctl *c, const struct update *u)
{
    char names[PRICE_NOTE_MAX / 2];
    struct proto_text t = proto_text_over(names, sizeof names);
    yyjson_mut_val *list = c->json ? out_list(c, "kept") : NULL;
    uint32_t n = 0;
    for (const struct left *left = u->left; left < u->left + u->n_left; left++) {
        if (!left_is_kept(left) || left_is_new(left))
            continue;
        price_add_name(&t, left->model, n++, SHOWN_OTHERS);
        if (list)
            yyjson_mut_arr_add_strcpy(c->doc, list, left->model);
    }
    if (n > 0)
        price_notice(c,
                     "these prices were set manually and are kept, although the catalogue differs: "
                     "%s. --accept MODEL uses the catalogue price",
                     names);
}

void update_advise(struct ctl *c, const struct price_change *change)
{
    static const char advice[] = "Check the provider's own price list. Then --accept MODEL takes "
                                 "one, and --accept-all takes all";
    if (c->json)
        held_out(c, change);
    uint32_t active = tell_held(c, change, IN_USE);
    active += tell_held(c, change, ACTIVE);
    const uint32_t fresh = tell_held(c, change, NEW);
    uint32_t displacing = tell_held(c, change, DISPLACING_HIGHER);
    displacing += tell_held(c, change, DISPLACING);
    if (active > 0)
        price_warn(c, "doubtful changes of %u model%s are held back. %s", (unsigned)active,
                   active == 1 ? "" : "s", advice);
    if (fresh > 0)
        price_notice(c, "%u doubtful new row%s not added%s%s", (unsigned)fresh,
                     fresh == 1 ? " is" : "s are", active > 0 ? "" : ". ",
                     active > 0 ? "" : advice);
    if (displacing > 0)
        price_notice(c,
                     "%u row%s would rename a model or override your price. Check the budgets and "
                     "lists of allowed models for the old name. Then --accept MODEL takes one row. "
                     "--accept-all also takes the rows that rename",
                     (unsigned)displacing, displacing == 1 ? "" : "s");
    tell_kept(c, change->ctx);
}
