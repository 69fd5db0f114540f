/* SPDX-License-Identifier: Apache-2.0 */
#include "ledger/core/cluster.h"

#include "ledger/core/handler.h"
#include "ledger/core/hold_list.h"
#include "ledger/core/month.h"
#include "ledger/core/page.h"
#include "ledger/core/people/site.h"
#include "proto/wire/level.h"

#include <errno.h>

uint32_t core_machine_level(const struct core_machine *m)
{
    return m->group.level > 0 ? m->group.level : PROTO_LEVEL_FIRST;
}

bool core_level_allows(const struct core_machine *m, const struct proto_command *c)
{
    return proto_command_level(c) <= core_machine_level(m);
}

int core_level_check(struct core_machine *m, uint32_t level)
{
    if (level <= proto_level_known())
        return 0;
    char why[sizeof m->error];
    struct proto_text t = proto_text_over(why, sizeof why);
    proto_text_put(&t, "feature level ");
    proto_text_uint(&t, level);
    proto_text_put(&t, " is in force, and this program knows up to ");
    proto_text_uint(&t, proto_level_known());
    core_fail_as_too_old(m, why);
    return m->failed;
}

static void print_level(struct core_machine *m, struct proto_text *t)
{
    proto_text_put(t, "level ");
    proto_text_uint(t, core_machine_level(m));
}

static enum proto_code level_check(const struct proto_command *c)
{
    return core_valid_if(c->body.feature_level.level >= PROTO_LEVEL_FIRST &&
                         c->body.feature_level.level <= PROTO_LEVEL_MAX);
}

static void level_run(struct core_machine *m, struct core_command *x)
{
    uint32_t level = x->c->body.feature_level.level;
    if (level <= core_machine_level(m)) {
        core_answer(x, PROTO_VERSION_CONFLICT);
        return;
    }
    if (core_level_check(m, level) != 0)
        return;
    print_level(m, &x->before);
    if (core_machine_level(m) < PROTO_LEVEL_BILLING && level >= PROTO_LEVEL_BILLING)
        core_month_begin(m);
    if (core_machine_level(m) < PROTO_LEVEL_LEAVERS && level >= PROTO_LEVEL_LEAVERS)
        core_site_raise(m);
    m->group.level = (uint16_t)level;
    print_level(m, &x->after);
    core_answer_created(x, level);
}

const struct core_handler core_handle_feature_level = {
    .check = level_check, .run = level_run, .org = CORE_ORG_NONE};

/* ---- leadership and members ---- */
static void print_node(struct proto_text *t, const char *what, uint32_t node)
{
    proto_text_put(t, what);
    if (node > 0) {
        proto_text_put(t, " ");
        proto_text_uint(t, node);
    }
}

static void transfer_run(struct core_machine *m, struct core_command *x)
{
    (void)m;
    print_node(&x->after, "leadership to node", x->c->body.cluster_transfer.node);
    core_answer(x, PROTO_OK);
}

const struct core_handler core_handle_cluster_transfer = {.run = transfer_run,
                                                          .org = CORE_ORG_NONE};

const struct core_member_change *core_machine_member_change(const struct core_machine *m)
{
    return &m->group.member_change;
}

static enum proto_code add_check(const struct proto_command *c)
{
    const struct proto_cluster_add *a = &c->body.cluster_add;
    return core_valid_if(a->node > 0 && a->address.n > 0 && a->address.n <= CORE_ADDRESS_MAX);
}

static void add_run(struct core_machine *m, struct core_command *x)
{
    const struct proto_cluster_add *a = &x->c->body.cluster_add;
    struct core_member_change *change = &m->group.member_change;
    *change = (struct core_member_change){.index = m->at.index, .node = a->node};
    memcpy(change->address, a->address.p, a->address.n);
    print_node(&x->after, "add node", a->node);
    proto_text_put(&x->after, " at ");
    proto_text_json(&x->after, a->address);
    core_answer(x, PROTO_OK);
}

const struct core_handler core_handle_cluster_add = {
    .check = add_check, .run = add_run, .org = CORE_ORG_NONE};

static enum proto_code remove_check(const struct proto_command *c)
{
    return core_valid_if(c->body.cluster_remove.node > 0);
}

static void remove_run(struct core_machine *m, struct core_command *x)
{
    m->group.member_change = (struct core_member_change){
        .index = m->at.index, .node = x->c->body.cluster_remove.node, .remove = 1};
    print_node(&x->after, "remove node", x->c->body.cluster_remove.node);
    x->reason = x->c->body.cluster_remove.reason;
    core_answer(x, PROTO_OK);
}

const struct core_handler core_handle_cluster_remove = {
    .check = remove_check, .run = remove_run, .org = CORE_ORG_NONE};

/* ---- time ---- */
static enum proto_code set_time_check(const struct proto_command *c)
{
    return core_valid_if(c->body.cluster_set_time.time_us > 0);
}

static void set_time_run(struct core_machine *m, struct core_command *x)
{
    struct core_group *g = &m->group;
    int64_t now_us = core_now_us(m), time_us = x->c->body.cluster_set_time.time_us;
    x->reason = x->c->body.cluster_set_time.reason;
    if (time_us >= now_us) { /* stamps move it forward */
        core_answer(x, PROTO_VERSION_CONFLICT);
        return;
    }
    if (g->times_set == UINT16_MAX) {
        core_answer(x, PROTO_QUOTA_EXCEEDED);
        return;
    }
    g->times_set++;
    if (now_us > g->latest_us)
        g->latest_us = now_us;
    g->before_us = now_us;
    g->set_us = time_us;
    g->set_clock_us = m->at.clock_us;
    g->behind_us = m->at.clock_us - time_us;
    proto_text_put(&x->before, "time ");
    proto_text_time(&x->before, now_us);
    proto_text_put(&x->after, "time ");
    proto_text_time(&x->after, time_us);
    core_answer(x, PROTO_OK);
}

const struct core_handler core_handle_cluster_set_time = {
    .check = set_time_check, .run = set_time_run, .org = CORE_ORG_NONE};

/* ---- queries ---- */
static bool totals_row(struct page *p)
{
    const struct core_machine *m = p->m;
    const struct core_group *g = &m->group;
    struct proto_totals_row v = {.cluster = g->cluster,
                                 .price_version = g->price_version,
                                 .price_rows = g->price_rows,
                                 .orgs = g->orgs,
                                 .open_holds = g->open_holds,
                                 .settled = g->settled,
                                 .refused = g->refused,
                                 .unconfirmed_holds = core_unconfirmed_holds(m),
                                 .clock_us = core_now_us(m),
                                 .applied_index = m->at.index,
                                 .chain = m->at.chain};
    RETURN_ROW(p, totals_row, &v)
}

static void read_totals(struct page *p)
{
    (void)totals_row(p);
}

const struct core_reader core_read_totals = {.rows = read_totals, .log_time = true};
