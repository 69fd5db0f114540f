/* SPDX-License-Identifier: Apache-2.0
 * Connects the node to the usage store and to the live figures. Nothing that fails here ends the
 * node: money does not depend on reports. Loop thread.
 */
#include "ledger/server/server_state.h"

#include "ledger/copy/restore_usage.h"
#include "ledger/core/migration.h"
#include "ledger/core/sight_refusal.h"
#include "ledger/node/answer.h"
#include "ledger/node/reply.h"
#include "ledger/store/files.h"
#include "proto/base/log.h"
#include "proto/rules/budget.h"

#include <errno.h>
#include <stdlib.h>
#include <sys/statvfs.h>

enum { DISK_MARGIN = 128 << 20 }; /* usage stops growing so much sooner than the ledger */

static struct usage_mark applied(const struct server *s)
{
    struct core_position at;
    core_machine_position(s->node.machine, &at);
    return (struct usage_mark){at.index, core_machine_time(s->node.machine)};
}

/* ---- answers ---- */

/* A key's refusal does not tell it the balance, so its list of calls must not either. A
 * narrow sight does not cover the balance. */
static bool hides_balance(struct core_machine *m, const struct proto_query_head *q)
{
    return !core_machine_may_read(m, &q->cred, PROTO_QUERY_facts) ||
           core_sight_is_narrow(core_sight_of_cred(m, &q->cred));
}

static void hide_amounts(struct core_machine *m, const struct proto_query_head *q,
                         struct proto_cause *c)
{
    if ((c->kind == PROTO_CAUSE_credit && hides_balance(m, q)) ||
        (c->kind == PROTO_CAUSE_budget && core_sight_hides_refusal(m, &q->cred, c->scope)))
        *c = (struct proto_cause){.needed = c->needed, .tally = c->tally};
}

/* Teams and keys have the names that they have now. False: it is no row. */
static bool put_labelled(struct core_machine *m, const struct proto_query_head *q,
                         struct proto_str bytes, struct proto_writer *w)
{
    struct proto_reader r = proto_reader_over(bytes.p, bytes.n);
    struct proto_usage_row sum;
    struct proto_call_row call;
    if (q->kind >= PROTO_QUERY_live) {
        proto_put_raw(w, bytes.p, bytes.n);
    } else if (q->kind == PROTO_QUERY_usage && proto_usage_row_get(&r, &sum)) {
        sum.team_name = core_machine_name(m, &q->org, PROTO_SCOPE_team, sum.team);
        sum.key_label = core_machine_name(m, &q->org, PROTO_SCOPE_key, sum.key);
        sum.key_public = core_machine_key_public(m, &q->org, sum.key);
        if (sum.key != 0)
            sum.member = core_machine_key_user(m, &q->org, sum.key);
        sum.address = core_machine_address(m, &q->org, sum.member);
        proto_usage_row_put(w, &sum);
    } else if (q->kind != PROTO_QUERY_usage && proto_call_row_get(&r, &call)) {
        if (call.cause.n > 0)
            hide_amounts(m, q, call.cause.e);
        call.team_name = core_machine_name(m, &q->org, PROTO_SCOPE_team, call.team);
        call.key_label = core_machine_name(m, &q->org, PROTO_SCOPE_key, call.key);
        call.key_public = core_machine_key_public(m, &q->org, call.key);
        call.member = core_machine_key_user(m, &q->org, call.key);
        call.address = core_machine_address(m, &q->org, call.member);
        proto_call_row_put(w, &call);
    }
    return w->n > 0;
}

static bool put_page(struct core_machine *m, const struct proto_query_head *q,
                     const struct usage_page *page, struct proto_writer *w)
{
    struct proto_reader rows = proto_reader_over(page->n ? page->rows.base : "", page->rows.end);
    (void)proto_answer_put(w, PROTO_OK, page->next, page->n, "", 0);
    for (uint32_t i = 0; i < page->n; i++) {
        uint8_t bytes[2 * USAGE_ROW_MAX]; /* with room for the labels */
        struct proto_writer labelled = proto_writer_over(bytes, sizeof bytes);
        struct proto_str row;
        if (!proto_get_bin(&rows, &row, USAGE_ROW_MAX) || !put_labelled(m, q, row, &labelled))
            return false;
        proto_put_bin(w, bytes, labelled.n);
    }
    return !w->full;
}

static void on_page(void *ctx, void *request, const struct proto_query *q,
                    const struct usage_page *page)
{
    struct node *n = &((struct server *)ctx)->node;
    struct proto_writer w = proto_writer_over(n->answer, PROTO_ANSWER_MAX);
    enum proto_code code = n->failed ? PROTO_USAGE_BUSY : page->code;
    if (code == PROTO_OK && !put_page(n->machine, &q->head, page, &w))
        code = PROTO_NOT_FOUND; /* `after` was made up */
    if (code != PROTO_OK) {
        w = proto_writer_over(n->answer, PROTO_ANSWER_MAX);
        (void)proto_answer_put(&w, (uint16_t)code, 0, 0, "", 0);
    }
    const struct proto_reply_head head = node_reply_head(n, PROTO_REPLY_done, "");
    client_port_answer(request, reply_frame_query(request, &head, n->answer, w.n));
}

/* These counts exist only for the whole org. */
static void answer_live(struct server *s, struct request *r, const struct proto_query *q,
                        struct core_sight sight)
{
    uint8_t bytes[USAGE_ROW_MAX];
    struct proto_writer w = proto_writer_over(bytes, sizeof bytes);
    struct proto_live_row row = {0};
    struct usage_page page = {.n = 1};
    if (!core_sight_is_narrow(sight))
        row = live_read(&s->live, &q->head.org, s->node.view.now.wall_us);
    row.drift = s->node.drift.figure + core_machine_drift(s->node.machine);
    proto_live_row_put(&w, &row);
    if (!usage_add_row(&page.rows, &w))
        page.code = PROTO_USAGE_BUSY;
    on_page(s, r, q, &page);
    base_buf_close(&page.rows);
}

/* Whoever may read an org's usage may read its calendar. Without one, the zone is UTC. */
static void read_zone(struct node *n, const struct proto_query_head *asked, struct usage_zone *zone)
{
    const struct proto_query q = {
        .head = {.kind = PROTO_QUERY_calendar, .org = asked->org, .cred = asked->cred}};
    uint8_t bytes[PROTO_QUERY_MAX];
    struct proto_writer query = proto_writer_over(bytes, sizeof bytes);
    struct proto_writer w = proto_writer_over(n->answer, PROTO_ANSWER_MAX);
    struct proto_answer answer;
    struct proto_org_row org;
    struct proto_str row;
    if (!proto_query_put(&query, &q) ||
        core_machine_query(n->machine, bytes, query.n, n->view.now.wall_us, &w) != 0 ||
        !proto_answer_get(n->answer, w.n, &answer, NULL) || !proto_answer_row(&answer, &row))
        return;
    struct proto_reader r = proto_reader_over(row.p, row.n);
    if (proto_org_row_get(&r, &org))
        usage_zone_set(zone, org.offsets, org.utc_offset);
}

/* False: no memory, or too many wait. */
static bool ask_store(struct server *s, struct request *r, const struct proto_query *q,
                      const struct usage_zone *zone, struct core_sight sight)
{
    struct usage_members members = {0};
    const bool later_page = q->head.kind == PROTO_QUERY_usage && q->head.after != 0;
    if (usage_needs_members(&q->usage, sight) && !later_page &&
        !key_members_copy(&s->key_members, s->node.machine, &q->head.org, &members))
        return false;
    members.sight = sight;
    if (usage_keeper_ask(s->usage, r->query, zone, &members, r, s->node.view.now.mono_ms))
        return true;
    free(members.of_key);
    return false;
}

void server_usage_query(void *ctx, struct request *r, const struct proto_query *q)
{
    struct server *s = ctx;
    struct usage_zone zone = {0};
    const struct core_sight sight = core_sight_of_cred(s->node.machine, &q->head.cred);
    server_usage_applied(s);
    if (q->head.kind == PROTO_QUERY_usage)
        read_zone(&s->node, &q->head, &zone);
    if (q->head.kind == PROTO_QUERY_live)
        answer_live(s, r, q, sight);
    else if (q->head.kind == PROTO_QUERY_provisional && core_sight_is_narrow(sight))
        on_page(s, r, q, &(struct usage_page){0});
    else if (!s->usage)
        on_page(s, r, q, &(struct usage_page){.code = PROTO_USAGE_OFF});
    else if (!ask_store(s, r, q, &zone, sight))
        on_page(s, r, q, &(struct usage_page){.code = PROTO_USAGE_BUSY});
}

bool server_usage_health(void *ctx, int64_t *lag, int64_t *gaps)
{
    const struct server *s = ctx;
    if (!s->usage)
        return false;
    const struct usage_health health = usage_keeper_health(s->usage);
    *lag = health.lag;
    *gaps = health.gaps;
    return true;
}

void server_usage_faults(struct server *s, struct faults *f)
{
    struct store_why why = s->unopened.why;
    const enum usage_fault fault =
        s->usage ? usage_keeper_fault(s->usage, &why) : s->unopened.fault;
    if (fault == USAGE_DAMAGED)
        faults_set(f, FAULT_usage_damaged, FAULT_UNWELL,
                   "its reports fail. Stop it, move usage/ out of its data directory DIR, run "
                   "'holdfast-replay --data DIR --usage DIR/usage', and start it. Cause: %s",
                   why.text);
    else if (fault == USAGE_FAILING)
        faults_set(f, FAULT_usage_failing, FAULT_UNWELL,
                   "it stores no usage, so its reports fail or get a gap. Fix the cause%s: %s",
                   s->usage ? "" : ", and start the node again", why.text);
}

/* ---- facts ---- */

void server_usage_call(void *ctx, const struct core_call *call)
{
    struct server *s = ctx;
    live_count(&s->live, call);
    if (s->usage)
        usage_keeper_note(s->usage, call);
}

/* A machine that has failed may have applied half of an entry. */
void server_usage_applied(struct server *s)
{
    if (!s->usage || s->node.failed)
        return;
    const struct usage_mark at = applied(s);
    const uint64_t last_old = core_machine_migration(s->node.machine)->last; /* of b675346 */
    if (at.index <= last_old)
        return;
    usage_keeper_skipped(s->usage, (struct usage_mark){last_old, at.time_us});
    usage_keeper_applied(s->usage, at);
}

/* ---- life ---- */

static void wake(void *ctx)
{
    struct server *s = ctx;
    net_thread_wake(s->net);
}

static uint64_t disk_to_leave(const struct node_config *c)
{
    struct statvfs v = {0};
    (void)statvfs(c->data, &v);
    const uint64_t share = (uint64_t)v.f_blocks * v.f_frsize / 100 * c->disk_free_percent;
    return (share > c->disk_free_bytes ? share : c->disk_free_bytes) + DISK_MARGIN;
}

void server_open_usage(struct server *s)
{
    const struct node_config *c = s->node.config;
    char dir[PATH_MAX];
    const struct usage_keeper_config config = {
        .spool = {files_path(c->data, "usage", dir), c->backlog_mb << 20, disk_to_leave(c)},
        .calls_bytes = c->calls_mb << 20,
        .at = applied(s),
        .ctx = s,
        .wake = wake,
        .on_page = on_page};
    restore_usage_adopt(c->data);
    usage_repair_clean(c);
    if (!c->usage)
        return;
    s->usage = usage_keeper_start(&config, &s->unopened.why);
    s->repair = (struct usage_repair){.config = c,
                                      .log = s->dir.log,
                                      .keeper = s->usage,
                                      .leave_bytes = config.spool.leave_bytes};
    if (s->usage)
        return;
    s->unopened.fault = errno == EUCLEAN ? USAGE_DAMAGED : USAGE_FAILING;
    base_log(BASE_LOG_ERROR, "the usage store cannot be opened: this node keeps no usage",
             BASE_S("cause", s->unopened.why.text), NULL);
}
