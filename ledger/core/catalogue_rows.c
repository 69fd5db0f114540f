/* SPDX-License-Identifier: Apache-2.0
 * The query `prices`: the rows of a version, or the names of those that were set by hand.
 */
#include "ledger/core/catalogue.h"
#include "ledger/core/page.h"
#include "proto/message/price_source.h"

enum {
    PAGE_RECORDS = 8192
}; /* After so many audit records and rows, a page takes no more edits. */

/* ---- prices that were set by hand ---- */

/* The rows that a version has changed. */
struct edit {
    uint32_t n;
    const struct core_price *rows[PRICE_HAND_ROWS_MAX];
};

static const struct core_price *find_row(struct core_machine *m, uint32_t version,
                                         struct proto_str model)
{
    const uint32_t row = core_price_row(m, version, model);
    return row != 0 ? core_price_get(m, version, row) : NULL;
}

/* A limit of tokens is no price, so only the points are compared. */
static bool has_prices(struct core_machine *m, uint32_t version, const struct core_price *row)
{
    const struct core_price *other = find_row(m, version, core_str(row->model, row->model_n));
    if (!other || other->points != row->points)
        return false;
    for (uint32_t i = 0; i < row->points; i++) {
        const struct proto_point *a = &row->point[i], *b = &other->point[i];
        if (a->class != b->class || a->unit != b->unit || a->above != b->above ||
            a->price != b->price)
            return false;
    }
    return true;
}

/* Most sources name their model. That spares the comparison of two whole versions. */
static bool find_named_edit(struct core_machine *m, uint32_t version, struct proto_str source,
                            struct edit *edit)
{
    if (!proto_str_starts_with(source, PRICE_SET))
        return false;
    (void)proto_str_take(&source, ' ');
    const struct core_price *row = find_row(m, version, source);
    if (!row || has_prices(m, version - 1, row))
        return false;
    edit->rows[edit->n++] = row;
    return true;
}

/* Fills `edit` if the record is that of an edit by hand. Returns the number of compared rows. */
static uint32_t find_edit(struct core_machine *m, const struct core_audit *a, struct edit *edit)
{
    edit->n = 0;
    if (!a || a->kind != PROTO_CMD_price_import)
        return 0;
    const uint32_t version = prices_active_in(core_str(a->text + a->before_n, a->after_n));
    if (version == prices_active_in(core_str(a->text, a->before_n)))
        return 0;
    const struct proto_str tagged = core_str(a->text + a->before_n + a->after_n, a->reason_n);
    const struct proto_str source = prices_without_tag(tagged);
    if (source.n == tagged.n || !prices_source_is_by_hand(source))
        return 0;
    if (find_named_edit(m, version, source, edit))
        return 1;

    uint32_t done = 0;
    for (const struct core_price *row; (row = core_price_get(m, version, done + 1)); done++) {
        if (has_prices(m, version - 1, row))
            continue;
        if (edit->n == PRICE_HAND_ROWS_MAX) {
            edit->n = 0;
            break;
        }
        edit->rows[edit->n++] = row;
    }
    return done;
}

static bool name_row(struct page *p, const struct core_price *s)
{
    const struct proto_price v = {.model = core_str(s->model, s->model_n)};
    RETURN_ROW(p, price, &v)
}

/* Returns false if the page is full. The next page then repeats the edit. */
static bool add_active(struct page *p, const struct edit *edit)
{
    _Static_assert((int)PRICE_HAND_ROWS_MAX <= PROTO_ANSWER_ROWS, "an edit fits an empty page");
    for (uint32_t i = 0; i < edit->n; i++)
        if (has_prices(p->m, p->m->group.price_version, edit->rows[i]) &&
            !name_row(p, edit->rows[i]))
            return false;
    return true;
}

/* `after` is the number of an audit record. */
static void list_by_hand(struct page *p)
{
    static const struct proto_uuid cluster;
    struct edit edit;
    uint32_t done = p->after;
    for (uint32_t records = 0; done < p->m->group.audits && records < PAGE_RECORDS; done++) {
        const struct core_audit *a = core_get_numbered(p->m, CORE_TABLE_audit, &cluster, done + 1);
        records += 1 + find_edit(p->m, a, &edit);
        if (!add_active(p, &edit))
            break;
    }
    if (done < p->m->group.audits)
        p->next = done;
}

/* ---- all rows ---- */

static bool price_row(struct page *p, const struct core_price *s)
{
    struct proto_price v = {.model = core_str(s->model, s->model_n),
                            .max_input = s->max_input,
                            .max_output = s->max_output};
    v.points.n = s->points;
    memcpy(v.points.e, s->point, s->points * sizeof s->point[0]);
    RETURN_ROW(p, price, &v)
}

/* The upper half of `after` names a version; 0: the active one. It stands there and not in `of`,
 * because a node that does not know it must give no rows of another version. */
static void list_version(struct page *p)
{
    const uint32_t active = p->m->group.price_version, asked = (uint32_t)(p->q->after >> 32);
    if (asked > active)
        return; /* the rows of an import under way are no prices yet */
    for (uint32_t done = (uint32_t)p->q->after; done < CORE_PRICE_ROWS_MAX; done++) {
        const struct core_price *s = core_price_get(p->m, asked != 0 ? asked : active, done + 1);
        if (!s)
            return;
        if (!price_row(p, s)) {
            p->next = done;
            return;
        }
    }
}

static void list_prices(struct page *p)
{
    if (p->q->of == PROTO_PRICES_BY_HAND)
        list_by_hand(p);
    else
        list_version(p);
}

const struct core_reader core_read_prices = {.rows = list_prices};
