/* SPDX-License-Identifier: Apache-2.0 */
#include "ledger/core/audit_prices.h"

#include "ledger/core/audit.h"
#include "ledger/core/catalogue.h"
#include "proto/message/price_source.h"
#include "proto/rules/price.h"

enum {
    ABSENT = -1,
    FIGURE_MAX = 96, /* bytes of " NAME=VALUE" */
    MORE_MAX = 12,   /* bytes of " more=N" */
};

/* Reads the second number of "active=3 rows=2771 pending=0". */
static uint32_t rows_in(struct proto_str state)
{
    (void)proto_str_take(&state, ' ');
    return prices_version_after(proto_str_take(&state, ' '), "rows=");
}

/* Only a whole catalogue or a rollback drops rows. */
static bool may_drop_rows(struct proto_str tagged)
{
    const struct proto_str source = prices_without_tag(tagged);
    return source.n == tagged.n || prices_version_after(source, PRICE_ROLLBACK) != 0;
}

struct price_comparison core_price_comparison_of(const struct proto_audit_row *record)
{
    const uint32_t version = prices_active_in(record->after);
    if (record->kind != PROTO_CMD_price_import || version == prices_active_in(record->before))
        return (struct price_comparison){0};
    const uint32_t rows = rows_in(record->after), old_rows = rows_in(record->before);
    struct price_comparison c = {
        .version = version, .rows = rows, .lists_new = rows <= old_rows + PRICE_HAND_ROWS_MAX};
    if (version == 1)
        return c;
    c.steps = rows;
    if (may_drop_rows(record->reason))
        c.steps += old_rows;
    return c;
}

/* ---- one model ---- */

/* Both texts get the same figures. Those that do not fit are counted. */
struct texts {
    struct proto_text *before, *after;
    uint32_t left_out;
};

static int64_t price_at(const struct core_price *row, const struct proto_point *place)
{
    for (uint32_t i = 0; row && i < row->points; i++) {
        const struct proto_point *e = &row->point[i];
        if (e->class == place->class && e->unit == place->unit && e->above == place->above)
            return e->price;
    }
    return ABSENT;
}

/* As people type it: dollars for one request, search, image or second, and else for a million. */
static void print_price(struct proto_text *t, const struct proto_point *place, int64_t price)
{
    static const char *const classes[PROTO_CLASS_COUNT] = {[PROTO_CLASS_standard] = "",
                                                           [PROTO_CLASS_priority] = "priority_",
                                                           [PROTO_CLASS_flex] = "flex_",
                                                           [PROTO_CLASS_batch] = "batch_"};
    const unsigned unit = place->unit;
    int64_t per_nano = 1000;
    if (unit == PROTO_UNIT_request || unit == PROTO_UNIT_web_search || unit == PROTO_UNIT_image ||
        unit == PROTO_UNIT_second)
        per_nano = 1000000000;
    proto_text_put(t, " ");
    proto_text_put(t, classes[place->class]);
    proto_text_put(t, proto_unit_name(unit));
    if (place->above > 0)
        core_audit_number(t, "_above_", place->above);
    if (price == ABSENT)
        proto_text_put(t, "=none");
    else
        core_audit_money(t, "=", price / per_nano + (price % per_nano != 0));
}

static bool has_room(const struct proto_text *t, const struct proto_text *figure)
{
    return t->n + figure->n + MORE_MAX <= PROTO_REASON_MAX;
}

static void add_figure(struct texts *t, const struct proto_text *old, const struct proto_text *now)
{
    if (t->left_out > 0 || !has_room(t->before, old) || !has_room(t->after, now)) {
        t->left_out++;
        return;
    }
    proto_text_raw(t->before, old->base, old->n);
    proto_text_raw(t->after, now->base, now->n);
}

static void add_price(struct texts *t, const struct proto_point *place, int64_t old, int64_t now)
{
    char bytes[2][FIGURE_MAX];
    if (old == now)
        return;
    struct proto_text was = proto_text_over(bytes[0], FIGURE_MAX);
    struct proto_text is = proto_text_over(bytes[1], FIGURE_MAX);
    print_price(&was, place, old);
    print_price(&is, place, now);
    add_figure(t, &was, &is);
}

static void add_limit(struct texts *t, const char *label, uint32_t old, uint32_t now)
{
    char bytes[2][FIGURE_MAX];
    if (old == now)
        return;
    struct proto_text was = proto_text_over(bytes[0], FIGURE_MAX);
    struct proto_text is = proto_text_over(bytes[1], FIGURE_MAX);
    core_audit_number(&was, label, old);
    core_audit_number(&is, label, now);
    add_figure(t, &was, &is);
}

/* The plain prices come first, because the others mostly follow from them. */
static void add_prices(struct texts *t, const struct core_price *old, const struct core_price *now,
                       bool plain)
{
    const struct core_price *const rows[] = {now, old};
    for (size_t side = 0; side < 2; side++) {
        for (uint32_t i = 0; rows[side] && i < rows[side]->points; i++) {
            const struct proto_point *e = &rows[side]->point[i];
            const bool is_plain = e->class == PROTO_CLASS_standard && e->above == 0;
            const bool is_done = rows[side] == old && price_at(now, e) != ABSENT;
            if (is_plain == plain && !is_done)
                add_price(t, e, price_at(old, e), price_at(now, e));
        }
    }
}

/* A name of only quotes would double in length, so it is cut. */
static void print_model(struct proto_text *t, const struct core_price *row)
{
    struct proto_str name = core_str(row->model, row->model_n);
    while (name.n > (PROTO_REASON_MAX - 2 * MORE_MAX) / 2 || !proto_utf8_clean(name))
        name.n--;
    proto_text_put(t, "model=");
    proto_text_json(t, name);
}

/* Stored points have no random padding (catalogue.c). */
static bool is_same(const struct core_price *a, const struct core_price *b)
{
    return a->max_input == b->max_input && a->max_output == b->max_output &&
           a->points == b->points &&
           memcmp((const char *)a->point, (const char *)b->point, a->points * sizeof *a->point) ==
               0;
}

static const struct core_price *find_in(struct core_machine *m, uint32_t version,
                                        const struct core_price *row)
{
    const uint32_t number = core_price_row(m, version, core_str(row->model, row->model_n));
    if (number == 0)
        return NULL;
    return core_price_get(m, version, number);
}

bool core_price_compare(struct core_machine *m, const struct price_comparison *c, uint32_t step,
                        struct proto_text *before, struct proto_text *after)
{
    const struct core_price *old = NULL, *now = NULL;
    if (step < c->rows) {
        now = core_price_get(m, c->version, step + 1);
        if (!now)
            return false;
        old = find_in(m, c->version - 1, now);
        if ((old && is_same(old, now)) || (!old && !c->lists_new))
            return false;
    } else {
        old = core_price_get(m, c->version - 1, step - c->rows + 1);
        if (!old || find_in(m, c->version, old))
            return false;
    }
    struct texts t = {.before = before, .after = after};
    print_model(before, now ? now : old);
    proto_text_raw(after, before->base, before->n);
    add_prices(&t, old, now, true);
    if (old && now) {
        add_limit(&t, " max_input=", old->max_input, now->max_input);
        add_limit(&t, " max_output=", old->max_output, now->max_output);
    }
    add_prices(&t, old, now, false);
    if (t.left_out > 0) {
        core_audit_number(before, " more=", t.left_out);
        core_audit_number(after, " more=", t.left_out);
    }
    return true;
}
