/* SPDX-License-Identifier: Apache-2.0
 * Every tick it renews the lease, if that is due, and asks the ledger which items are due. Of each
 * page it fills parcels, at most one for each channel, and sends them when the last page is read.
 *
 *   FILLING ──► SENDING ──► REPORTING ──► OVER
 *      └► GATHERING ─┘
 *
 * What goes into one message:
 * - Alerts of one budget. After the first, the others wait until a minute has passed, unless they tell
 *   of a higher percentage.
 * - After an outage, all of a channel that are older than OLD_US, whether they are due or not.
 */
#include "edge/courier/courier.h"

#include "edge/courier/parcel.h"
#include "proto/base/clock.h"
#include "proto/base/log.h"
#include "proto/base/random.h"

#include <errno.h>
#include <stdatomic.h>
#include <stdio.h>
#include <stdlib.h>

enum {
    TICK_MS = 100,
    READ_MS = 500,      /* between two questions what is due */
    REFUSED_MS = 10000, /* after a refusal of the lease that waiting does not end */
    LEDGER_MS = 5000,   /* for an answer of the ledger */
    PARCELS_MAX = 256,  /* at once */
    PARCELS_OF_ORG = 4, /* so orgs take turns */
    QUIET_MS = 60000,   /* between the first alert of a budget and the next message about it */
    TOLD_MAX = 1024,    /* budgets that were told of in that time */
    LEASE_TIMEOUTS = 3, /* the lease lasts as long as so many attempts */
};
#define OLD_US (INT64_C(600) * 1000000)

struct told {
    struct proto_uuid org;
    uint32_t channel, budget, percent;
    uint64_t until_ms;
};

struct courier {
    uv_loop_t loop;
    uv_thread_t thread;
    uv_timer_t tick;
    atomic_uint stops;
    const struct courier_config *config;
    struct proto_uuid cluster;
    struct ledger_client *ledger;
    struct fetcher *fetcher;
    uint64_t holder;
    uint64_t lease_until_ms; /* 0: we have none */
    uint64_t ask_at_ms, asked_at_ms;
    bool asking; /* for the lease */
    bool reading, returned, closing;
    uint64_t read_at_ms;
    uint64_t stop_until_ms;
    TAILQ_HEAD(, parcel) parcels;
    unsigned n_parcels;
    struct told told[TOLD_MAX]; /* a ring */
    unsigned next_told;
};

static void report(struct parcel *p);

static int submit(struct courier *c, struct proto_command *command, ledger_done *done, void *arg)
{
    ledger_new_id(&command->head.id);
    command->head.cred = c->config->cred;
    return ledger_client_submit(c->ledger, command, LEDGER_MS, false, done, arg);
}

static int query(struct courier *c, unsigned kind, const struct proto_uuid *org, uint64_t after,
                 ledger_done *done, void *arg)
{
    struct proto_query q = {
        .head = {.kind = (uint8_t)kind, .cred = c->config->cred, .after = after}};
    if (org != NULL)
        q.head.org = *org;
    return ledger_client_query(c->ledger, &q, false, LEDGER_MS, done, arg);
}

/* ---- the lease ---- */

static uint64_t lease_ms(const struct courier *c)
{
    return (uint64_t)c->config->timeout_ms * LEASE_TIMEOUTS;
}

/* Whether an attempt that begins now ends before the lease does. */
static bool may_send(const struct courier *c)
{
    const uint64_t attempt_ms = (uint64_t)c->config->timeout_ms * 5 / 4;
    return uv_now(&c->loop) + attempt_ms < c->lease_until_ms;
}

/* Until another one's lease ends, if it is not renewed. The ledger's clock may differ from ours. */
static uint64_t until_free_ms(const struct courier *c, const struct proto_leased *l)
{
    const int64_t most = (int64_t)lease_ms(c), least = most / LEASE_TIMEOUTS;
    const int64_t left = (l->until_us - base_wall_us()) / 1000 + TICK_MS;
    return (uint64_t)(left < least ? least : left > most ? most : left);
}

static void on_lease(void *arg, const struct ledger_answer *a)
{
    struct courier *c = arg;
    const unsigned code = a->outcome == LEDGER_ANSWERED ? a->result->code : PROTO_OK;
    c->asking = false;
    if (a->outcome != LEDGER_ANSWERED) {
        c->ask_at_ms = uv_now(&c->loop) + TICK_MS;
    } else if (code == PROTO_OK) {
        if (c->lease_until_ms == 0)
            base_log(BASE_LOG_INFO, "courier_on_duty", NULL);
        c->lease_until_ms = c->asked_at_ms + lease_ms(c);
        c->ask_at_ms = c->asked_at_ms + lease_ms(c) / LEASE_TIMEOUTS;
    } else {
        c->lease_until_ms = 0;
        c->ask_at_ms = uv_now(&c->loop) + (a->result->shape == PROTO_SHAPE_leased
                                               ? until_free_ms(c, &a->result->body.leased)
                                               : REFUSED_MS);
        if (code != PROTO_OUTBOX_LEASED)
            base_log_seldom(BASE_LOG_WARN, "courier_refused", proto_code_text(code), NULL);
    }
}

static void ask_lease(struct courier *c, uint64_t ttl_ms)
{
    struct proto_command command = {.head.kind = PROTO_CMD_outbox_lease};
    command.body.outbox_lease =
        (struct proto_outbox_lease){c->cluster, c->holder, (int64_t)ttl_ms * 1000};
    c->asked_at_ms = uv_now(&c->loop);
    c->asking = submit(c, &command, on_lease, c) == 0;
}

/* ---- parcels ---- */

static void drop(struct courier *c, struct parcel *p)
{
    TAILQ_REMOVE(&c->parcels, p, all);
    c->n_parcels--;
    parcel_free(p);
}

/* A read that is under way may still show its items as due. */
static void retire(struct parcel *p)
{
    p->state = PARCEL_OVER;
    if (!p->courier->reading)
        drop(p->courier, p);
}

static void on_reported(void *arg, const struct ledger_answer *a)
{
    struct parcel *p = arg;
    if (p->courier->closing)
        return;
    if (a->outcome != LEDGER_ANSWERED) { /* until somebody decides: another may have the lease */
        report(p);
        return;
    }
    if (a->result->code != PROTO_OK)
        base_log_seldom(BASE_LOG_WARN, "courier_refused", proto_code_text(a->result->code), NULL);
    p->reported = p->reporting;
    report(p);
}

/* Of a failure, only the items that were due hear: the others have had no attempt of their own. */
static void report(struct parcel *p)
{
    struct proto_command command = {.head.kind = PROTO_CMD_outbox_report};
    struct proto_outbox_report *r = &command.body.outbox_report;
    r->holder = p->courier->holder;
    for (p->reporting = p->reported; p->reporting < p->n && r->reports.n < PROTO_MAX_report;
         p->reporting++)
        if (p->outcome == PROTO_OUTCOME_DONE || p->items[p->reporting].due)
            r->reports.e[r->reports.n++] = (struct proto_report){
                p->rows[p->reporting].item, (uint8_t)p->outcome, proto_str_of(p->note)};
    if (r->reports.n == 0 || submit(p->courier, &command, on_reported, p) < 0)
        retire(p);
}

static void on_delivered(struct parcel *p)
{
    if (p->call != NULL)
        fetch_free(p->call);
    p->call = NULL;
    p->state = PARCEL_REPORTING;
    if (p->outcome == PROTO_OUTCOME_DONE)
        base_log(BASE_LOG_INFO, "alert_delivered", BASE_I("item", p->rows[0].item),
                 BASE_I("alerts", p->n),
                 BASE_S("kind", proto_channel_name(p->rows[0].channel_kind)), NULL);
    else
        base_log_seldom(BASE_LOG_WARN, "alert_not_delivered", p->note,
                        BASE_I("item", p->rows[0].item), BASE_I("alerts", p->n),
                        BASE_I("channel", p->channel), NULL);
    report(p);
}

/* ---- what goes into one ---- */

static bool is_old(const struct proto_item_row *r)
{
    return r->kind != PROTO_ALERT_confirm && base_wall_us() - r->time_us > OLD_US;
}

static bool was_told(const struct courier *c, const struct proto_item_row *r)
{
    const uint64_t now_ms = uv_now(&c->loop);
    if (r->kind != PROTO_ALERT_budget || r->attempts > 0 || is_old(r))
        return false;
    for (unsigned i = 0; i < TOLD_MAX; i++) {
        const struct told *t = &c->told[i];
        if (t->until_ms > now_ms && t->channel == r->channel && t->budget == r->budget &&
            t->percent >= r->percent && proto_uuid_eq(&t->org, &r->org))
            return true;
    }
    return false;
}

static bool belongs(const struct parcel *p, const struct proto_item_row *r)
{
    const struct proto_item_row *first = &p->rows[0];
    if (is_old(first) || is_old(r))
        return is_old(first) && is_old(r);
    return r->kind == PROTO_ALERT_budget && first->kind == PROTO_ALERT_budget &&
           r->budget == first->budget && r->attempts == first->attempts;
}

static void send_parcel(struct courier *c, struct parcel *p)
{
    const struct proto_item_row *first = &p->rows[0];
    if (!may_send(c) || atomic_load(&c->stops) > 0) {
        drop(c, p);
        return;
    }
    if (first->kind == PROTO_ALERT_budget) {
        c->told[c->next_told] = (struct told){p->org, p->channel, first->budget, first->percent,
                                              uv_now(&c->loop) + QUIET_MS};
        c->next_told = (c->next_told + 1) % TOLD_MAX;
    }
    p->state = PARCEL_SENDING;
    parcel_send(p, c->fetcher, c->config, &c->cluster, on_delivered);
}

/* Decodes the rows of a page. */
static bool next_row(const struct ledger_answer *a, struct proto_item_row *r)
{
    struct proto_str row;
    if (!proto_answer_row(a->answer, &row))
        return false;
    struct proto_reader in = proto_reader_over(row.p, row.n);
    return proto_item_row_get(&in, r);
}

static bool has_rows(const struct ledger_answer *a)
{
    return a->outcome == LEDGER_ANSWERED && a->answer->code == PROTO_OK;
}

/* ---- after an outage ---- */

static void on_gathered(void *arg, const struct ledger_answer *a)
{
    struct parcel *p = arg;
    struct courier *c = p->courier;
    struct proto_item_row r;
    if (c->closing)
        return;
    for (uint32_t i = 0; has_rows(a) && i < a->answer->n && next_row(a, &r); i++)
        if (r.channel == p->channel && !r.dead && is_old(&r) && !parcel_has(p, r.item) &&
            parcel_add(p, &r, false) < 0)
            break;
    if (!has_rows(a) || a->answer->next == 0 || p->n == PARCEL_ITEMS_MAX ||
        query(c, PROTO_QUERY_items, &p->org, a->answer->next, on_gathered, p) < 0)
        send_parcel(c, p);
}

static void gather(struct courier *c, struct parcel *p)
{
    p->state = PARCEL_GATHERING;
    if (query(c, PROTO_QUERY_items, &p->org, 0, on_gathered, p) < 0)
        send_parcel(c, p);
}

/* ---- what is due ---- */

static struct parcel *parcel_of(const struct courier *c, const struct proto_item_row *r,
                                unsigned *of_org)
{
    struct parcel *p;
    *of_org = 0;
    TAILQ_FOREACH(p, &c->parcels, all)
    {
        if (!proto_uuid_eq(&p->org, &r->org))
            continue;
        if (p->channel == r->channel)
            return p;
        ++*of_org;
    }
    return NULL;
}

static void take(struct courier *c, const struct proto_item_row *r)
{
    unsigned of_org;
    struct parcel *p = parcel_of(c, r, &of_org);
    if (p != NULL) {
        if (p->state == PARCEL_FILLING && belongs(p, r) && !was_told(c, r))
            (void)!parcel_add(p, r, true); /* if there is no room: next time */
        return;
    }
    if (of_org >= PARCELS_OF_ORG || c->n_parcels == PARCELS_MAX || was_told(c, r))
        return;
    p = parcel_new(r);
    if (p == NULL)
        return;
    if (parcel_add(p, r, true) < 0) {
        parcel_free(p);
        return;
    }
    p->courier = c;
    TAILQ_INSERT_TAIL(&c->parcels, p, all);
    c->n_parcels++;
}

static void end_read(struct courier *c)
{
    struct parcel *p, *next;
    c->reading = false;
    c->read_at_ms = uv_now(&c->loop) + READ_MS;
    for (p = TAILQ_FIRST(&c->parcels); p != NULL; p = next) {
        next = TAILQ_NEXT(p, all);
        if (p->state == PARCEL_OVER)
            drop(c, p);
        else if (p->state == PARCEL_FILLING && is_old(&p->rows[0]))
            gather(c, p);
        else if (p->state == PARCEL_FILLING)
            send_parcel(c, p);
    }
}

static void on_page(void *arg, const struct ledger_answer *a)
{
    struct courier *c = arg;
    struct proto_item_row r;
    if (c->closing)
        return;
    for (uint32_t i = 0; has_rows(a) && i < a->answer->n && next_row(a, &r); i++)
        take(c, &r);
    if (!has_rows(a) || a->answer->next == 0 || c->n_parcels == PARCELS_MAX ||
        query(c, PROTO_QUERY_outbox, NULL, a->answer->next, on_page, c) < 0)
        end_read(c);
}

/* ---- life ---- */

/* Not from a callback of the ledger client, which is freed here. */
static void close_all(struct courier *c)
{
    struct parcel *p;
    c->closing = true;
    ledger_client_free(c->ledger);
    while ((p = TAILQ_FIRST(&c->parcels)) != NULL)
        drop(c, p);
    fetch_close(c->fetcher, NULL, NULL);
    uv_close((uv_handle_t *)&c->tick, NULL);
}

/* Waits for what is under way, returns the lease, and closes. */
static void stop(struct courier *c, uint64_t now_ms)
{
    if (c->stop_until_ms == 0)
        c->stop_until_ms = now_ms + (uint64_t)c->config->timeout_ms + LEDGER_MS;
    if (atomic_load(&c->stops) > 1 || now_ms > c->stop_until_ms) {
        close_all(c);
    } else if (c->n_parcels == 0 && !c->asking && !c->reading) {
        if (c->lease_until_ms == 0 || c->returned) {
            close_all(c);
        } else {
            c->returned = true;
            ask_lease(c, 0);
        }
    }
}

static void on_tick(uv_timer_t *tick)
{
    struct courier *c = tick->data;
    const uint64_t now_ms = uv_now(&c->loop);
    if (atomic_load(&c->stops) > 0) {
        stop(c, now_ms);
        return;
    }
    if (!c->asking && now_ms >= c->ask_at_ms)
        ask_lease(c, lease_ms(c));
    if (!c->reading && now_ms >= c->read_at_ms && may_send(c))
        c->reading = query(c, PROTO_QUERY_outbox, NULL, 0, on_page, c) == 0;
}

static void run(void *arg)
{
    struct courier *c = arg;
    uv_run(&c->loop, UV_RUN_DEFAULT); /* until close_all has closed every handle */
    uv_loop_close(&c->loop);
}

int courier_start(struct courier **out, const struct courier_config *config,
                  const struct ledger_client_config *link, char error[BASE_CONF_ERROR])
{
    struct ledger_client_config own = *link;
    struct courier *c = calloc(1, sizeof *c);
    snprintf(error, BASE_CONF_ERROR, "no memory, or no thread");
    if (c == NULL)
        return -ENOMEM;
    c->config = config;
    c->cluster = link->cluster;
    c->tick.data = c;
    own.loop = &c->loop;
    TAILQ_INIT(&c->parcels);
    base_random(&c->holder, sizeof c->holder);
    int rc = uv_loop_init(&c->loop); /* after a failure main exits, so nothing is freed here */
    if (rc == 0)
        rc = uv_timer_init(&c->loop, &c->tick);
    if (rc == 0)
        rc = uv_timer_start(&c->tick, on_tick, 0, TICK_MS);
    if (rc == 0)
        rc = ledger_client_new(&c->ledger, &own, error);
    if (rc == 0)
        rc = fetch_new(&c->fetcher, &c->loop, PARCELS_MAX);
    if (rc == 0)
        rc = uv_thread_create(&c->thread, run, c);
    if (rc == 0)
        *out = c;
    return rc;
}

void courier_stop(struct courier *c)
{
    atomic_fetch_add(&c->stops, 1);
}

void courier_join(struct courier *c)
{
    uv_thread_join(&c->thread);
    free(c);
}
