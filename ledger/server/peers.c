/* SPDX-License-Identifier: Apache-2.0 */
#include "ledger/server/peers.h"

#include "proto/base/clock.h"
#include "proto/base/log.h"
#include "proto/net/dialer.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

struct peer {
    struct peers *peers;
    uint64_t id;
    struct net_dialer *dialer;
    struct gossip_link link;
    char learned[PUMP_ADDRESS_MAX]; /* its address in the log; "": it is in our configuration */
    uint64_t named;                 /* peers.turn when the log named it last */
    int64_t asked_us;               /* when our last gossip was sent, or earlier */
    bool is_foreign;                /* The open connection has answered, but not with gossip. */
    /* Of the last answer to our gossip. They outlast the connection. */
    struct roster_claim claim;
    uint64_t process, answered_ms;
    int64_t alive_us;
};

struct peers {
    struct peers_config config;
    struct net_thread *thread;
    struct net_tls *tls; /* of the dialers */
    struct net_service *port;
    struct peer peer[PUMP_SERVERS_MAX];
    unsigned n;
    uint64_t turn; /* counts the calls of peers_learn */
    int open_result;
    char *error;
};

/* ---- sending ---- */

static struct peer *find(struct peers *p, uint64_t id)
{
    for (unsigned i = 0; i < p->n; i++)
        if (p->peer[i].id == id)
            return &p->peer[i];
    return NULL;
}

void peers_send(struct peers *p, uint64_t id, const void *head, size_t head_len, const void *body,
                size_t body_len)
{
    const struct peer *q = find(p, id);
    struct net_conn *c = q ? net_dialer_conn(q->dialer) : NULL;
    if (c && net_conn_send_parts(c, head, head_len, body, body_len) != 0)
        base_log_seldom(BASE_LOG_WARN, "message to a peer dropped",
                        "it does not read what it was sent", BASE_I("node", id), NULL);
}

void peers_redial(struct peers *p, uint64_t id)
{
    const struct peer *q = find(p, id);
    if (q)
        net_dialer_redial(q->dialer);
}

/* ---- connections ---- */

static void on_open(void *ctx, struct net_conn *c)
{
    struct peer *q = ctx;
    q->asked_us = base_wall_us();
    q->is_foreign = false;
    gossip_link_open(&q->link, q->peers->config.gossip, q->peers->config.client_ring, c);
    base_log(BASE_LOG_INFO, "peer connected", BASE_I("node", q->id), NULL);
}

static void on_closed(void *ctx, struct net_conn *c, const char *cause)
{
    struct peer *q = ctx;
    gossip_link_closed(&q->link, c);
    if (net_dialer_conn(q->dialer))
        return; /* there is a newer one already */
    base_log(BASE_LOG_WARN, "peer disconnected", BASE_I("node", q->id), BASE_S("cause", cause),
             NULL);
    if (q->peers->config.on_gone)
        q->peers->config.on_gone(q->peers->config.ctx, q->id);
}

uint64_t peers_answered_ms(struct peers *p, uint64_t id)
{
    const struct peer *q = find(p, id);
    if (!q || q->process == 0)
        return 0;
    return q->answered_ms;
}

int64_t peers_alive_us(struct peers *p, uint64_t id)
{
    const struct peer *q = find(p, id);
    if (!q || q->process == 0)
        return 0;
    return q->alive_us;
}

bool peers_has_process(const struct peers *p, uint64_t process)
{
    for (unsigned i = 0; process != 0 && i < p->n; i++)
        if (p->peer[i].process == process)
            return true;
    return false;
}

/* Returns false if the answer is not from the peer, but from a copy or a replaced machine. */
static bool take_answer(struct peer *q, struct net_conn *c, const struct net_frame *f)
{
    const struct peers_config *config = &q->peers->config;
    struct gossip_message answer;
    if (c != q->link.conn)
        return true;
    q->is_foreign = !gossip_decode(f->bytes, f->len, &answer);
    if (q->is_foreign)
        return true;
    if (!config->believes(config->ctx, &answer))
        return false;
    gossip_link_answered(&q->link, c, f);
    if (gossip_link_is_outdated(&q->link))
        return false;
    q->claim = answer.sender;
    q->process = answer.process;
    q->answered_ms = base_mono_ms();
    q->alive_us = q->asked_us;
    return true;
}

/* Peers send only gossip on the connection that we made. */
static void on_answer(void *ctx, struct net_conn *c, struct net_frame *f)
{
    struct peer *q = ctx;
    const struct peers_config *config = &q->peers->config;
    if (config->on_answer && c == net_dialer_conn(q->dialer) &&
        config->on_answer(config->ctx, q->id, net_dialer_address(q->dialer), f))
        q->link.waiting = false;
    if (!take_answer(q, c, f))
        net_dialer_redial(q->dialer);
    net_frame_free(f);
}

static void on_message(void *ctx, struct net_frame *f)
{
    const struct peers *p = ctx;
    const uint64_t process = net_service_label(f); /* 0: the sender has not gossiped */
    if (process == 0 || peers_has_process(p, process))
        p->config.on_message(p->config.ctx, f->bytes, f->len);
    net_frame_free(f);
}

static void on_request(void *ctx, struct net_frame *f)
{
    struct peers *p = ctx;
    if (p->config.on_request)
        p->config.on_request(p->config.ctx, f);
    else
        net_service_answer(f, NULL);
}

static struct net_frame *at_once(void *ctx, const struct net_conn *conn, const struct net_frame *f)
{
    const struct peers *p = ctx;
    return p->config.at_once ? p->config.at_once(p->config.ctx, conn, f) : NULL;
}

/* Members get in before strangers. */
static bool is_known(void *ctx, const struct sockaddr *from)
{
    const struct peers *p = ctx;
    for (unsigned i = 0; i < p->n; i++)
        if (net_dialer_dials(p->peer[i].dialer, from))
            return true;
    return false;
}

/* ---- life ---- */

static int open_peer(struct peers *p, const struct peers_peer *config, char error[256])
{
    struct peer *q = &p->peer[p->n];
    const struct net_dialer_config dialer = {.address = config->address,
                                             .server_name = config->server_name,
                                             .conn = {.tls = p->tls,
                                                      .pattern = NET_PAIR,
                                                      .frame_max = PUMP_MESSAGE_TAKE_MAX,
                                                      .queue_max = PEERS_QUEUE_BYTES,
                                                      .calls = {q, on_open, on_answer, on_closed}}};
    q->peers = p;
    q->id = config->id;
    int rv = net_dialer_new(&q->dialer, net_thread_loop(p->thread), &dialer, error);
    if (rv == 0)
        p->n++;
    return rv;
}

static void open_dialers(void *arg)
{
    struct peers *p = arg;
    for (unsigned i = 0; p->open_result == 0 && i < p->config.n_peers; i++)
        p->open_result = open_peer(p, &p->config.peers[i], p->error);
}

/* The peer whose place a new one takes; NULL: a place is free. It is the one that was not named for
 * the longest time: a cluster never has more nodes than there are places, so it has left. */
static struct peer *place_of(struct peers *p)
{
    struct peer *oldest = &p->peer[0];
    for (unsigned i = 1; i < p->n; i++)
        if (p->peer[i].named < oldest->named)
            oldest = &p->peer[i];
    return p->n < PUMP_SERVERS_MAX ? NULL : oldest;
}

static int open_learned(struct peers *p, struct peer *q, const struct peers_peer *config,
                        char error[256])
{
    if (!q)
        q = place_of(p);
    int rv = q ? net_dialer_move(q->dialer, config->address, config->server_name, error)
               : open_peer(p, config, error);
    if (rv)
        return rv;
    q = q ? q : &p->peer[p->n - 1];
    q->id = config->id;
    q->process = 0;
    q->named = p->turn;
    (void)snprintf(q->learned, sizeof q->learned, "%s", config->address);
    return 0;
}

void peers_learn(struct peers *p, uint64_t id, const char *address)
{
    char name[64], error[256];
    const struct peers_peer config = {.id = id, .address = address, .server_name = name};
    struct peer *q = find(p, id);
    p->turn++;
    if (q)
        q->named = p->turn;
    if (q && (!q->learned[0] || strcmp(q->learned, address) == 0))
        return;
    (void)snprintf(name, sizeof name, "node-%llu.peer.holdfast", (unsigned long long)id);
    if (open_learned(p, q, &config, error) != 0)
        base_log_seldom(BASE_LOG_WARN, "a peer cannot be dialled", error, BASE_I("node", id),
                        BASE_S("address", address), NULL);
    else
        base_log(BASE_LOG_INFO, "the log names a new peer", BASE_I("node", id),
                 BASE_S("address", address), NULL);
}

/* Another cluster may answer at the address that a node has left, as when a restore is rehearsed on
 * its old machine. While that connection is open, the node's new address is not dialled. */
static bool is_misled(const struct peer *q, const char *announced)
{
    return q->is_foreign && q->link.conn && announced[0] &&
           strcmp(announced, net_dialer_address(q->dialer)) != 0;
}

void peers_gossip(struct peers *p, const struct roster *roster, uint64_t self)
{
    for (const struct roster_row *row = roster->row; row < roster->row + roster->n; row++)
        if (row->member && row->claim.since > 0 && row->claim.id != self && !find(p, row->claim.id))
            peers_learn(p, row->claim.id, row->claim.peer);
    for (struct peer *q = p->peer; q < p->peer + p->n; q++) {
        const struct roster_claim *claim = &roster_find(roster, q->id)->claim;
        net_dialer_announce(q->dialer, claim->peer);
        if (roster_outranks(roster, &q->claim))
            q->process = 0;
        if (gossip_link_is_outdated(&q->link) || is_misled(q, claim->peer))
            net_dialer_redial(q->dialer);
        else if (gossip_link_ask(&q->link))
            q->asked_us = base_wall_us();
    }
}

const char *peers_rivals(const struct peers *p)
{
    for (unsigned i = 0; p && i < p->n; i++)
        if (p->peer[i].link.rivals[0])
            return p->peer[i].link.rivals;
    return "";
}

static int open_port(struct peers *p)
{
    const struct net_service_config config = {.address = p->config.listen,
                                              .tls = p->config.tls,
                                              .pattern = NET_PAIR,
                                              .frame_max = PUMP_MESSAGE_TAKE_MAX,
                                              .queue_max = PEERS_QUEUE_BYTES,
                                              .conns_max = PEERS_CONNS_MAX,
                                              .handshakes_max = p->config.handshakes_max,
                                              .in_flight = PEERS_ASKING_MAX,
                                              .ctx = p,
                                              .on_request = on_request,
                                              .on_message = on_message,
                                              .at_once = at_once,
                                              .is_known = is_known};
    return net_service_open(&p->port, p->thread, &config, p->error);
}

int peers_open(struct peers **out, struct net_thread *thread, const struct peers_config *config,
               char error[256])
{
    struct peers *p = calloc(1, sizeof *p);
    if (!p) {
        (void)snprintf(error, 256, "out of memory");
        return -ENOMEM;
    }
    p->config = *config;
    p->thread = thread;
    p->error = error;
    int rv = net_tls_load(&p->tls, &config->tls, error);
    if (rv == 0)
        rv = open_port(p);
    if (rv == 0) {
        net_thread_call(thread, open_dialers, p);
        rv = p->open_result;
    }
    *out = p; /* what was opened before a failure is still the thread's */
    return rv;
}

void peers_free(struct peers *p)
{
    if (!p)
        return;
    net_service_free(p->port);
    net_tls_free(p->tls);
    free(p);
}
