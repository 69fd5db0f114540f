/* SPDX-License-Identifier: Apache-2.0 */
#include "tools/ctl/reconcile/correction.h"

#include "proto/prices/edit.h"

#include <stdio.h>
#include <stdlib.h>
#include <sys/param.h>

enum { ONE = PROTO_FACTOR_ONE, CLOSE_PARTS = 200 };

bool correction_is_close(int64_t a, int64_t b)
{
    return llabs(a - b) <= llabs(b) / CLOSE_PARTS;
}

static bool is_at_most(int64_t a, int64_t b)
{
    return a <= b || correction_is_close(a, b);
}

/* The least charge for the model's tokens: its calls may also have paid for the items. */
static int64_t least_of(const struct tally *t, const struct tally_model *m)
{
    return m->least - MAX(t->in_items, 0);
}

/* Returns whether the charges can be the catalogue's prices times this factor. */
static bool fits(const struct tally *t, const struct tally_model *m, int64_t factor_ppm)
{
    const int64_t billed = tally_sum(m->billed);
    const int64_t listed = tally_scale(tally_sum(m->listed), billed - m->volume, billed);
    const int64_t charged = tally_scale(listed, factor_ppm, ONE);
    return charged > 0 && is_at_most(least_of(t, m), charged) && is_at_most(charged, m->most);
}

/* Under a price_factor, a kind of token whose price is right shows that factor. */
struct correction correction_of(const struct tally *t, const struct tally_model *m)
{
    struct correction c = {0};
    if (!m->largest)
        return c;
    const struct proto_str row = prices_without_option(proto_str_of(m->largest->model));
    (void)snprintf(c.row, sizeof c.row, "%.*s", (int)row.n, row.p);
    if (fits(t, m, ONE))
        c.charged_ppm = ONE;
    for (unsigned kind = 0; kind < TALLY_KINDS; kind++) {
        c.billed_ppm[kind] = MAX(tally_scale(m->billed[kind], ONE, m->listed[kind]), 0);
        if (c.charged_ppm == 0 && fits(t, m, c.billed_ppm[kind]))
            c.charged_ppm = c.billed_ppm[kind];
    }
    return c;
}

/* With a single model, only its kinds of tokens can show that all prices differ alike. */
static bool kinds_differ_alike(const struct tally *t, const struct tally_model *m)
{
    const struct correction c = correction_of(t, m);
    const int64_t output_ppm = c.billed_ppm[TALLY_OUTPUT];
    if (c.charged_ppm != ONE || output_ppm == 0)
        return false;
    return correction_is_close(c.billed_ppm[TALLY_INPUT], output_ppm) &&
           (c.billed_ppm[TALLY_CACHED] == 0 ||
            correction_is_close(c.billed_ppm[TALLY_CACHED], output_ppm));
}

bool correction_is_uniform(const struct tally *t)
{
    int64_t lowest_ppm = 0, highest_ppm = tally_bounded(INT64_MAX); /* that fit all models */
    const struct tally_model *differing = NULL;
    unsigned n = 0;
    TALLY_EACH (tally_model, m, t->models) {
        const int64_t billed = tally_sum(m->billed) - m->volume;
        if (tally_sum(m->billed) <= 0 || m->least <= 0)
            continue;
        lowest_ppm = MAX(lowest_ppm, tally_scale(billed, ONE, m->most));
        if (least_of(t, m) > 0)
            highest_ppm = MIN(highest_ppm, tally_scale(billed, ONE, least_of(t, m)));
        if (!correction_is_close(billed - m->price, billed)) {
            differing = m;
            n++;
        }
    }
    if (n == 0 || !is_at_most(lowest_ppm, highest_ppm))
        return false;
    return n > 1 || kinds_differ_alike(t, differing);
}

int64_t correction_factor(const struct tally *t)
{
    int64_t billed = 0, listed = 0;
    TALLY_EACH (tally_model, m, t->models) {
        if (tally_sum(m->listed) > 0) {
            tally_add(&billed, tally_sum(m->billed));
            tally_add(&listed, tally_sum(m->listed));
        }
    }
    return MAX(tally_scale(billed, ONE, listed), 0);
}
