/* SPDX-License-Identifier: Apache-2.0 */
#include "proto/base/check.h"
#include "proto/base/clock.h"
#include "proto/client/client_state.h"
#include "proto/message/hint.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>

enum {
    IN_FLIGHT_DEFAULT = 8,
    REQUEST_TIMEOUT_DEFAULT_MS = 2000,
    WAKE_MAX_MS = 60000
};

/* ---- the client's turn on the loop ---- */

static int ms_until(uint64_t at_ms)
{
    const uint64_t now_ms = base_mono_ms();
    if (at_ms == UINT64_MAX)
        return -1;
    if (at_ms <= now_ms)
        return 0;
    return at_ms - now_ms > WAKE_MAX_MS ? WAKE_MAX_MS : (int)(at_ms - now_ms);
}

static void run(void *ctx)
{
    struct ledger_client *c = ctx;
    struct ledger_arrival arrival;
    const uint64_t now_ms = base_mono_ms();
    c->running = true;
    c->woken = false;
    ledger_gossip(c, now_ms);
    while (ledger_channel_take(c->channel, &arrival))
        ledger_arrived(c, &arrival, now_ms);
    ledger_expire(c, now_ms);
    ledger_doubt(c, now_ms);
    uint64_t at_ms = ledger_dispatch(c, now_ms);
    const uint64_t doubt_ms = ledger_doubt_at(c);
    c->running = false;
    at_ms = doubt_ms < at_ms ? doubt_ms : at_ms;
    at_ms = c->earliest_ms < at_ms ? c->earliest_ms : at_ms;
    ledger_channel_wake_in(c->channel, ms_until(at_ms));
}

/* ---- life ---- */

static int check_config(const struct ledger_client_config *config, char error[256])
{
    if (config->n_nodes == 0 || config->n_nodes > LEDGER_NODES_MAX ||
        config->in_flight > LEDGER_IN_FLIGHT_MAX) {
        (void)snprintf(error, 256,
                       "expected 1 to %d ledger nodes, and at most %d requests in flight",
                       LEDGER_NODES_MAX, LEDGER_IN_FLIGHT_MAX);
        return -EINVAL;
    }
    return 0;
}

static bool make_attempts(struct ledger_client *c)
{
    for (unsigned i = 0; i < c->in_flight + LEDGER_QUERY_SLOTS; i++) {
        size_t n = i < c->in_flight ? PROTO_REQUEST_COMMANDS_MAX : 1;
        c->attempt[i].items = calloc(n, sizeof(struct ledger_item *));
        if (!c->attempt[i].items)
            return false;
    }
    return true;
}

static void release(struct ledger_client *c)
{
    for (unsigned i = 0; i < LEDGER_SLOTS_MAX; i++)
        free(c->attempt[i].items);
    free(c);
}

static bool open_loop(struct ledger_client *c, uv_loop_t *given)
{
    c->loop = given ? given : &c->own;
    if (given)
        return true;
    if (uv_loop_init(&c->own) != 0)
        return false;
    (void)uv_timer_init(&c->own, &c->limit); /* cannot fail */
    return true;
}

static void close_loop(struct ledger_client *c)
{
    if (c->loop != &c->own)
        return;
    uv_close((uv_handle_t *)&c->limit, NULL);
    (void)uv_run(&c->own, UV_RUN_DEFAULT);
    CHECK(uv_loop_close(&c->own) == 0);
}

static struct ledger_client *make(const struct ledger_client_config *config)
{
    struct ledger_client *c = calloc(1, sizeof *c);
    if (!c)
        return NULL;
    c->cluster = config->cluster;
    c->group = config->group;
    c->gossip = config->gossip;
    c->n_nodes = c->n_configured = config->n_nodes;
    memcpy(c->nodes, config->nodes, sizeof c->nodes);
    c->in_flight = config->in_flight ? config->in_flight : IN_FLIGHT_DEFAULT;
    c->request_timeout_ms =
        config->request_timeout_ms ? config->request_timeout_ms : REQUEST_TIMEOUT_DEFAULT_MS;
    c->leader = -1;
    c->earliest_ms = UINT64_MAX;
    base_random(&c->random, sizeof c->random);
    c->random |= 1;
    c->next_node = (unsigned)((c->random >> 32) % c->n_nodes);
    if (!make_attempts(c) || !open_loop(c, config->loop)) {
        release(c);
        return NULL;
    }
    return c;
}

int ledger_client_new(struct ledger_client **out, const struct ledger_client_config *config,
                      char error[256])
{
    int rv = check_config(config, error);
    if (rv != 0)
        return rv;
    struct ledger_client *c = make(config);
    if (!c) {
        (void)snprintf(error, 256, "out of memory");
        return -ENOMEM;
    }
    rv = ledger_channel_new(&c->channel, config, c->loop, run, c, error);
    if (rv != 0) {
        close_loop(c);
        release(c);
        return rv;
    }
    ledger_gossip(c, base_mono_ms());
    *out = c;
    return 0;
}

static void stop_all(struct ledger_queue *q)
{
    struct ledger_item *item;
    while ((item = q->first) != NULL) {
        ledger_queue_remove(q, item);
        ledger_item_complete(
            item, &(struct ledger_answer){.outcome = LEDGER_UNKNOWN, .detail = "stopped"});
    }
}

void ledger_client_free(struct ledger_client *c)
{
    if (!c)
        return;
    c->running = true; /* so that callbacks do not wake the loop */
    for (unsigned i = 0; i < c->in_flight + LEDGER_QUERY_SLOTS; i++)
        for (unsigned k = 0; c->attempt[i].busy && k < c->attempt[i].n; k++)
            if (c->attempt[i].items[k])
                ledger_queue_push(&c->urgent, c->attempt[i].items[k]);
    stop_all(&c->urgent);
    stop_all(&c->normal);
    stop_all(&c->others);
    ledger_channel_close(c->channel);
    close_loop(c);
    release(c);
}

/* ---- calls ---- */

static void enqueue(struct ledger_client *c, struct ledger_queue *q, struct ledger_item *item)
{
    ledger_enqueue(c, q, item);
    if (!c->running && !c->woken) {
        c->woken = true;
        ledger_channel_wake(c->channel);
    }
}

int ledger_client_submit(struct ledger_client *c, const struct proto_command *command,
                         unsigned timeout_ms, bool urgent, ledger_done *done, void *arg)
{
    uint8_t bytes[PROTO_COMMAND_MAX];
    if (ledger_client_queued(c) >= LEDGER_QUEUED_MAX)
        return -EBUSY;
    struct proto_writer w = proto_writer_over(bytes, sizeof bytes);
    if (!proto_command_put(&w, command))
        return w.full ? -EMSGSIZE : -EINVAL;
    struct ledger_item *item = ledger_item_new(LEDGER_COMMAND, timeout_ms, done, arg, bytes, w.n);
    if (!item)
        return -ENOMEM;
    item->urgent = urgent;
    item->ends_hold =
        command->head.kind == PROTO_CMD_settle || command->head.kind == PROTO_CMD_release;
    if (!item->ends_hold)
        ledger_note_arrival(c);
    enqueue(c, urgent ? &c->urgent : &c->normal, item);
    return 0;
}

int ledger_client_query(struct ledger_client *c, const struct proto_query *query, bool stale,
                        unsigned timeout_ms, ledger_done *done, void *arg)
{
    uint8_t bytes[PROTO_QUERY_EDGES_MAX];
    if (ledger_client_queued(c) >= LEDGER_QUEUED_MAX)
        return -EBUSY;
    struct proto_query known = *query;
    if (ledger_client_level(c) < PROTO_LEVEL_MANY_KEYS) /* An older node would refuse them. */
        proto_query_drop_hints(&known.head);
    struct proto_writer w = proto_writer_over(bytes, sizeof bytes);
    if (!proto_query_put(&w, &known))
        return w.full ? -EMSGSIZE : -EINVAL;
    struct ledger_item *item = ledger_item_new(LEDGER_QUERY, timeout_ms, done, arg, bytes, w.n);
    if (!item)
        return -ENOMEM;
    item->stale = stale;
    enqueue(c, &c->others, item);
    return 0;
}

int ledger_client_status(struct ledger_client *c, uint32_t id, unsigned timeout_ms,
                         ledger_done *done, void *arg)
{
    int node = ledger_node_of(c, id);
    if (node < 0)
        return -EINVAL;
    if (ledger_client_queued(c) >= LEDGER_QUEUED_MAX)
        return -EBUSY;
    struct ledger_item *item = ledger_item_new(LEDGER_STATUS, timeout_ms, done, arg, NULL, 0);
    if (!item)
        return -ENOMEM;
    item->node = (unsigned)node;
    enqueue(c, &c->others, item);
    return 0;
}

static void on_limit(uv_timer_t *timer)
{
    (void)timer; /* it only makes uv_run return */
}

bool ledger_client_wait(struct ledger_client *c, const bool *flag, unsigned timeout_ms)
{
    CHECK(c->loop == &c->own);
    uv_update_time(c->loop);
    (void)uv_timer_start(&c->limit, on_limit, timeout_ms, 0);
    while (!*flag && uv_is_active((uv_handle_t *)&c->limit))
        (void)uv_run(c->loop, UV_RUN_ONCE);
    (void)uv_timer_stop(&c->limit);
    return *flag;
}

uint32_t ledger_client_leader(const struct ledger_client *c)
{
    return c->leader >= 0 ? c->nodes[c->leader].id : 0;
}

uint32_t ledger_client_level(const struct ledger_client *c)
{
    return c->level > PROTO_LEVEL_FLOOR ? c->level : PROTO_LEVEL_FLOOR;
}
