/* SPDX-License-Identifier: Apache-2.0 */
#include "proto/client/channel.h"

#include "proto/base/check.h"
#include "proto/client/gossip.h"
#include "proto/net/dialer.h"
#include "proto/net/nng_conn.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>

enum {
    SLOT_BITS = 8, /* a tag is NET_TAG_ASKS, a count of the slot's requests, the slot's number */
    COUNT_MAX = INT32_MAX >> SLOT_BITS,
    QUEUE_MAX = 16 * 1024 * 1024,
};

struct slot {
    struct slot *next; /* in the list of arrivals */
    bool busy, sent;
    unsigned node;
    uint32_t count;          /* of its requests: tells a late reply from the expected one */
    struct net_frame *frame; /* the request, until there is a connection */
    struct net_conn *conn;   /* on which it was sent */
    uint64_t until_ms;       /* its deadline */
    enum ledger_fate fate;
    struct net_frame *reply;
    const char *cause;
    bool timed_out;
};

struct node {
    struct ledger_channel *channel;
    struct net_dialer *dialer;
    struct gossip_link link;
};

struct ledger_channel {
    struct net_loop *loop;
    struct net_tls *tls;
    uv_loop_t *uv;
    uv_idle_t soon;      /* calls `work` in the loop's next round */
    uv_timer_t timer;    /* calls `work` at a time that the owner sets */
    uv_timer_t timeout;  /* runs at the first deadline of a slot */
    uint64_t timeout_ms; /* that deadline; 0: none */
    void (*work)(void *ctx);
    void *ctx;
    struct node node[LEDGER_NODES_MAX];
    unsigned n_nodes;
    struct gossip *gossip; /* may be NULL */
    unsigned gossiped;     /* the node that was asked last */
    struct slot slot[LEDGER_SLOTS_MAX];
    struct slot *first, **end; /* arrivals */
    unsigned handles;          /* not closed yet: ours, and one for the net loop */
    bool closed;
};

/* ---- calling the owner ---- */

static void on_soon(uv_idle_t *idle)
{
    struct ledger_channel *c = idle->data;
    (void)uv_idle_stop(idle);
    c->work(c->ctx);
}

void ledger_channel_wake(struct ledger_channel *c)
{
    if (!c->closed)
        (void)uv_idle_start(&c->soon, on_soon);
}

static void on_timer(uv_timer_t *timer)
{
    struct ledger_channel *c = timer->data;
    c->work(c->ctx);
}

void ledger_channel_wake_in(struct ledger_channel *c, int ms)
{
    if (c->closed)
        return;
    if (ms < 0)
        (void)uv_timer_stop(&c->timer);
    else
        (void)uv_timer_start(&c->timer, on_timer, (uint64_t)ms, 0);
}

/* ---- arrivals ---- */

static void arrive(struct ledger_channel *c, struct slot *s, enum ledger_fate fate,
                   struct net_frame *reply, const char *cause)
{
    net_frame_free(s->frame);
    s->frame = NULL;
    s->busy = false;
    s->fate = fate;
    s->reply = reply;
    s->cause = cause;
    s->next = NULL;
    *c->end = s;
    c->end = &s->next;
    ledger_channel_wake(c);
}

static void lose(struct ledger_channel *c, struct slot *s, const char *cause)
{
    s->timed_out = false;
    arrive(c, s, s->sent ? LEDGER_FATE_LOST : LEDGER_FATE_NOT_SENT, NULL, cause);
}

bool ledger_channel_take(struct ledger_channel *c, struct ledger_arrival *out)
{
    struct slot *s = c->first;
    if (!s)
        return false;
    c->first = s->next;
    if (!c->first)
        c->end = &c->first;
    *out = (struct ledger_arrival){.slot = (unsigned)(s - c->slot),
                                   .node = s->node,
                                   .fate = s->fate,
                                   .reply = s->reply,
                                   .cause = s->cause,
                                   .timed_out = s->timed_out};
    s->reply = NULL;
    return true;
}

/* ---- deadlines ---- */

static void on_timeout(uv_timer_t *timer);

static void set_timeout(struct ledger_channel *c, uint64_t at_ms)
{
    uint64_t now_ms = uv_now(c->uv);
    if (c->timeout_ms != 0 && c->timeout_ms <= at_ms)
        return;
    c->timeout_ms = at_ms;
    (void)uv_timer_start(&c->timeout, on_timeout, at_ms > now_ms ? at_ms - now_ms : 0, 0);
}

static void on_timeout(uv_timer_t *timer)
{
    struct ledger_channel *c = timer->data;
    uint64_t now_ms = uv_now(c->uv), next_ms = UINT64_MAX;
    c->timeout_ms = 0;
    for (struct slot *s = c->slot; s < c->slot + LEDGER_SLOTS_MAX; s++) {
        if (s->busy && s->until_ms <= now_ms) {
            lose(c, s, "no answer in time");
            s->timed_out = true;
        } else if (s->busy && s->until_ms < next_ms) {
            next_ms = s->until_ms;
        }
    }
    if (next_ms != UINT64_MAX)
        set_timeout(c, next_ms);
}

/* ---- gossip ---- */

static void leave_if_replaced(struct node *n)
{
    if (gossip_link_is_outdated(&n->link))
        net_dialer_redial(n->dialer);
}

static void on_gossip(struct node *n, const struct net_conn *conn, struct net_frame *f)
{
    gossip_link_answered(&n->link, conn, f);
    net_frame_free(f);
    leave_if_replaced(n);
    ledger_channel_wake(n->channel);
}

void ledger_channel_announce(struct ledger_channel *c, unsigned node, const char *address)
{
    net_dialer_announce(c->node[node].dialer, address);
    leave_if_replaced(&c->node[node]);
}

const char *ledger_channel_address(const struct ledger_channel *c, unsigned node)
{
    return net_dialer_address(c->node[node].dialer);
}

void ledger_channel_gossip(struct ledger_channel *c)
{
    for (unsigned i = 0; i < c->n_nodes; i++) {
        c->gossiped = (c->gossiped + 1) % c->n_nodes;
        if (gossip_link_ask(&c->node[c->gossiped].link))
            return;
    }
}

bool ledger_channel_informed(const struct ledger_channel *c, unsigned node)
{
    return c->node[node].link.informed;
}

/* ---- connections ---- */

static unsigned index_of(const struct node *n)
{
    return (unsigned)(n - n->channel->node);
}

static void send_now(struct ledger_channel *c, struct slot *s, struct net_conn *conn)
{
    struct net_frame *f = s->frame;
    s->frame = NULL;
    int rv = net_conn_send(conn, f);
    s->sent = rv == 0;
    s->conn = conn;
    if (rv != 0) {
        net_frame_free(f);
        lose(c, s, rv == -ENOBUFS ? "the node does not read its requests" : "not connected");
    }
}

static void on_open(void *ctx, struct net_conn *conn)
{
    struct node *n = ctx;
    struct ledger_channel *c = n->channel;
    gossip_link_open(&n->link, c->gossip, net_tls_keyring(c->tls), conn);
    for (struct slot *s = c->slot; s < c->slot + LEDGER_SLOTS_MAX; s++)
        if (s->busy && s->frame && s->node == index_of(n))
            send_now(c, s, conn);
    ledger_channel_wake(c);
}

static void on_frame(void *ctx, struct net_conn *conn, struct net_frame *f)
{
    struct ledger_channel *c = ((struct node *)ctx)->channel;
    unsigned slot = f->tag & ((1U << SLOT_BITS) - 1);
    struct slot *s = &c->slot[slot < LEDGER_SLOTS_MAX ? slot : 0];
    if (f->tag == GOSSIP_TAG)
        on_gossip(ctx, conn, f);
    else if (slot < LEDGER_SLOTS_MAX && s->busy && s->sent && s->conn == conn &&
             (f->tag >> SLOT_BITS & COUNT_MAX) == s->count)
        arrive(c, s, LEDGER_FATE_REPLY, f, "");
    else
        net_frame_free(f); /* late: its request has timed out */
}

static void cancel(struct ledger_channel *c, unsigned node, const char *cause)
{
    for (struct slot *s = c->slot; s < c->slot + LEDGER_SLOTS_MAX; s++)
        if (s->busy && s->node == node && !s->frame)
            lose(c, s, cause);
}

static void on_closed(void *ctx, struct net_conn *conn, const char *cause)
{
    struct ledger_channel *c = ((struct node *)ctx)->channel;
    (void)cause; /* net_dialer_cause has it */
    gossip_link_closed(&((struct node *)ctx)->link, conn);
    for (struct slot *s = c->slot; s < c->slot + LEDGER_SLOTS_MAX; s++)
        if (s->busy && s->sent && s->conn == conn)
            lose(c, s, "the connection was lost");
    ledger_channel_wake(c);
}

void ledger_channel_cancel(struct ledger_channel *c, unsigned node)
{
    cancel(c, node, "another node leads now");
}

bool ledger_channel_connected(const struct ledger_channel *c, unsigned node)
{
    return net_dialer_conn(c->node[node].dialer) != NULL;
}

const char *ledger_channel_cause(const struct ledger_channel *c, unsigned node)
{
    if (ledger_channel_connected(c, node))
        return "";
    return net_dialer_cause(c->node[node].dialer);
}

void ledger_channel_redial(struct ledger_channel *c, unsigned node)
{
    net_dialer_redial(c->node[node].dialer);
    cancel(c, node, "the node does not answer");
}

void ledger_channel_send(struct ledger_channel *c, unsigned slot, unsigned node,
                         struct net_frame *f, unsigned timeout_ms)
{
    struct slot *s = &c->slot[slot];
    struct net_conn *conn = net_dialer_conn(c->node[node].dialer);
    CHECK(!s->busy && node < c->n_nodes);
    s->busy = true;
    s->sent = s->timed_out = false;
    s->node = node;
    s->count = (s->count + 1) & COUNT_MAX;
    s->frame = f;
    f->tag = NET_TAG_ASKS | s->count << SLOT_BITS | slot;
    s->until_ms = uv_now(c->uv) + timeout_ms;
    set_timeout(c, s->until_ms);
    if (conn)
        send_now(c, s, conn);
}

/* ---- life ---- */

static void drop(struct ledger_channel *c)
{
    if (--c->handles > 0)
        return;
    for (struct slot *s = c->slot; s < c->slot + LEDGER_SLOTS_MAX; s++) {
        net_frame_free(s->frame);
        net_frame_free(s->reply);
    }
    net_tls_free(c->tls);
    free(c);
}

static void on_handle_closed(uv_handle_t *handle)
{
    drop(handle->data);
}

static void on_loop_closed(void *ctx)
{
    drop(ctx);
}

static int open_node(struct ledger_channel *c, const struct ledger_node *node, char error[256])
{
    char cause[256];
    struct node *n = &c->node[c->n_nodes];
    *n = (struct node){.channel = c};
    const struct net_dialer_config config = {.conn = {.tls = c->tls,
                                                      .pattern = NET_REQ,
                                                      .frame_max = PROTO_REPLY_MAX,
                                                      .queue_max = QUEUE_MAX,
                                                      .calls = {n, on_open, on_frame, on_closed}},
                                             .address = node->address,
                                             .server_name = node->server_name,
                                             .kind = &net_nng};
    int rv = net_dialer_new(&n->dialer, c->loop, &config, cause);
    if (rv != 0)
        (void)snprintf(error, 256, "node %u: %.200s", (unsigned)node->id, cause);
    else
        c->n_nodes++;
    return rv;
}

int ledger_channel_point(struct ledger_channel *c, unsigned node, const struct ledger_node *to,
                         char error[256])
{
    CHECK(node <= c->n_nodes && node < LEDGER_NODES_MAX);
    return node == c->n_nodes
               ? open_node(c, to, error)
               : net_dialer_move(c->node[node].dialer, to->address, to->server_name, error);
}

static void open_handles(struct ledger_channel *c)
{
    (void)uv_idle_init(c->uv, &c->soon); /* these cannot fail */
    (void)uv_timer_init(c->uv, &c->timer);
    (void)uv_timer_init(c->uv, &c->timeout);
    c->soon.data = c->timer.data = c->timeout.data = c;
    c->handles = 4;
}

int ledger_channel_new(struct ledger_channel **out, const struct ledger_client_config *config,
                       uv_loop_t *uv, void (*work)(void *ctx), void *ctx, char error[256])
{
    const struct net_tls_files files = {.ca_file = config->ca_file,
                                        .cert_file = config->cert_file,
                                        .revoked = config->revoked,
                                        .keyring = config->keyring};
    struct ledger_channel *c = calloc(1, sizeof *c);
    int rv = c && net_loop_new(&c->loop, uv) == 0 ? 0 : -ENOMEM;
    if (rv != 0) {
        (void)snprintf(error, 256, "out of memory");
        free(c);
        return rv;
    }
    c->uv = uv;
    c->gossip = config->gossip;
    c->work = work;
    c->ctx = ctx;
    c->end = &c->first;
    open_handles(c);
    rv = net_tls_load(&c->tls, &files, error);
    for (unsigned i = 0; rv == 0 && i < config->n_nodes; i++)
        rv = open_node(c, &config->nodes[i], error);
    if (rv != 0)
        ledger_channel_close(c);
    else
        *out = c;
    return rv;
}

void ledger_channel_close(struct ledger_channel *c)
{
    c->closed = true;
    uv_close((uv_handle_t *)&c->soon, on_handle_closed);
    uv_close((uv_handle_t *)&c->timer, on_handle_closed);
    uv_close((uv_handle_t *)&c->timeout, on_handle_closed);
    net_loop_close(c->loop, on_loop_closed, c);
}
