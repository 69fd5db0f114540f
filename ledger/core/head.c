/* SPDX-License-Identifier: Apache-2.0 */
#include "ledger/core/head.h"

#include "ledger/core/handler.h"
#include "ledger/core/page.h"

#include <errno.h>

#define HOUR_US INT64_C(3600000000)
/* A tree of this size gets its head at once. It takes a clock that stands still. */
#define LEAVES_MAX (UINT64_C(1) << 30)

/* NULL: there is none yet. Number 0 is a struct core_heads, the others are a struct core_head. */
static void *get(struct core_machine *m, uint32_t number)
{
    struct core_key k;
    core_key_number(&k, CORE_TABLE_head, number);
    uint32_t *v = core_get(m, &k);
    if (!v || *v == number)
        return v;
    core_fail(m, -EIO, "a head has the wrong number: the state is damaged");
    return NULL;
}

static void *put(struct core_machine *m, uint32_t number, size_t vlen)
{
    struct core_key k;
    core_key_number(&k, CORE_TABLE_head, number);
    return core_put(m, &k, vlen);
}

static struct proto_head_row row_of(const struct core_machine *m, const struct core_head *h)
{
    struct proto_head_row row = {.cluster = m->group.cluster,
                                 .number = h->number,
                                 .first = h->first,
                                 .last = h->last,
                                 .time_us = h->time_us,
                                 .root = h->root,
                                 .previous = h->previous};
    row.hash = proto_head_hash(&row);
    return row;
}

void core_head_load(struct core_machine *m)
{
    const struct core_heads *all = core_machine_level(m) >= PROTO_LEVEL_BILLING ? get(m, 0) : NULL;
    m->head_due_us = all ? all->due_us : 0;
}

int64_t core_machine_next_head(const struct core_machine *m)
{
    return m->head_due_us != 0 ? core_time_of_day(m, m->head_due_us) : INT64_MAX;
}

/* ---- writing ---- */
static struct core_heads *change(struct core_machine *m)
{
    struct core_heads *all = get(m, 0);
    if (!all)
        return put(m, 0, sizeof *all);
    core_touch(m, all);
    return all;
}

static struct core_heads *add(struct core_machine *m, struct proto_hash leaf,
                              const struct proto_ending *ending)
{
    struct core_heads *all = change(m);
    if (all->due_us == 0)
        all->due_us = m->at.clock_us + HOUR_US;
    if (all->first == 0)
        all->first = m->at.index;
    if (m->observer.on_leaf)
        m->observer.on_leaf(m->observer.ctx, &all->tree, &leaf, ending);
    proto_tree_add(&all->tree, leaf, NULL);
    return all;
}

static void write_head(struct core_machine *m, struct core_heads *all)
{
    const uint32_t number = all->heads + 1;
    struct core_head *h = put(m, number, sizeof *h);
    *h = (struct core_head){.number = number,
                            .first = all->first,
                            .last = m->at.index,
                            .time_us = core_now_us(m),
                            .root = proto_tree_root(&all->tree, NULL),
                            .previous = all->latest};
    const struct proto_head_row row = row_of(m, h);
    *all = (struct core_heads){
        .heads = number, .posted = all->posted, .first = row.last + 1, .latest = row.hash};
    if (m->observer.on_head)
        m->observer.on_head(m->observer.ctx, &row);
}

void core_head_add_ending(struct core_machine *m, const struct proto_uuid *org,
                          const struct proto_uuid *hold, int64_t cost, int64_t fee)
{
    const struct proto_ending e = {core_now_us(m), m->at.index, *org, *hold, cost, fee};
    if (m->group.level >= PROTO_LEVEL_BILLING)
        (void)add(m, proto_head_ending_leaf(&e), &e);
}

void core_head_add_entry(struct core_machine *m)
{
    if (m->group.level < PROTO_LEVEL_BILLING)
        return;
    struct core_heads *all = add(m, proto_head_entry_leaf(core_now_us(m), &m->at.chain), NULL);
    if (m->failed == 0 && (m->at.clock_us >= all->due_us || all->tree.leaves >= LEAVES_MAX))
        write_head(m, all);
    m->head_due_us = all->due_us;
}

void core_head_posted(struct core_machine *m, uint32_t number)
{
    const struct core_heads *all = number != 0 ? get(m, 0) : NULL;
    if (all && number > all->posted && number <= all->heads)
        change(m)->posted = number;
}

/* ---- commands ---- */
static void close_run(struct core_machine *m, struct core_command *x)
{
    struct core_heads *all = change(m);
    all->due_us = m->at.clock_us;
    x->reason = x->c->body.head_close.reason;
    proto_text_put(&x->after, "head ");
    proto_text_uint(&x->after, all->heads + 1);
    core_answer(x, PROTO_OK);
}

const struct core_handler core_handle_head_close = {.run = close_run, .org = CORE_ORG_NONE};

/* ---- queries ---- */
static bool head_row(struct page *p, uint32_t number)
{
    const struct core_head *h = get(p->m, number);
    if (!h)
        return true;
    const struct proto_head_row v = row_of(p->m, h);
    RETURN_ROW(p, head_row, &v)
}

static void read_heads(struct page *p)
{
    const struct core_heads *all = get(p->m, 0);
    if (!all)
        return;
    if (p->q->of == PROTO_HEADS_UNPOSTED && p->after < all->posted)
        p->after = all->posted;
    if (p->q->of == PROTO_HEADS_LATEST)
        core_page_list_back(p, all->heads, head_row);
    else
        core_page_list(p, all->heads, head_row);
}

const struct core_reader core_read_heads = {.rows = read_heads};
