/* SPDX-License-Identifier: Apache-2.0
 * Messages between nodes, over mutual TLS with the peers' CA (proto/net). Each node dials every
 * other one to send, and has one port to receive. A message may be lost, never blocks, and arrives
 * whole. The sender's id is in the message.
 *
 * A copy of a machine has its certificates, too. So a message is heard only if it comes from the
 * process that has answered our gossip at a peer's address. For a sender that has not gossiped, a
 * certificate of the CA is enough.
 *
 * A node that is being seeded also sends requests: frames with a tag, which are answered on the
 * same connection (proto/net/service.h).
 *
 * Everything runs on the thread given to peers_open; call from another one by net_thread_call.
 * Bounds: PEERS_QUEUE_BYTES wait for a peer that does not read, and more is dropped. Without a
 * connection nothing waits.
 */
#ifndef HOLDFAST_LEDGER_SERVER_PEERS_H
#define HOLDFAST_LEDGER_SERVER_PEERS_H

#include "ledger/raft/pump.h"
#include "proto/client/gossip.h"
#include "proto/net/service.h"

enum {
    PEERS_QUEUE_BYTES = 64 * 1024 * 1024,
    PEERS_CONNS_MAX = 64, /* to our port */
    PEERS_ASKING_MAX = 8, /* requests that are being answered */
};

struct peers_peer {
    uint64_t id;
    const char *address;     /* "host:port" */
    const char *server_name; /* in its certificate; checked */
};

struct peers_config {
    const char *listen; /* "host:port" */
    struct net_tls_files tls;
    unsigned handshakes_max;                   /* as in proto/net/listener.h */
    struct peers_peer peers[PUMP_SERVERS_MAX]; /* all but ourselves */
    unsigned n_peers;
    void *ctx;
    void (*on_message)(void *ctx, const void *bytes, size_t n);
    /* To be answered as in proto/net/service.h. NULL: requests are refused. */
    void (*on_request)(void *ctx, struct net_frame *request);
    void (*on_gone)(void *ctx, uint64_t id); /* our connection to it was lost; may be NULL */
    /* Sees each frame that node `id` sends on the connection that we made to `address`. After
     * true, the frame counts as the answer to our gossip, so more gossip follows. May be NULL. */
    bool (*on_answer)(void *ctx, uint64_t id, const char *address, const struct net_frame *f);
    net_service_at_once *at_once;            /* may be NULL */
    struct gossip *gossip;                   /* NULL: the peers are not asked for news */
    struct net_keyring *client_ring;         /* has the CA that signs revocations */
    /* Judges each answer to our gossip. After false, the answer is dropped. Needed with `gossip`. */
    bool (*believes)(void *ctx, const struct gossip_message *answer);
};

struct peers;

/* thread must outlive the peers. Dials in the background. 0, or a negative code with its cause; to
 * be freed even after a failure. */
__attribute__((warn_unused_result)) int peers_open(struct peers **out, struct net_thread *thread,
                                                   const struct peers_config *config,
                                                   char error[256]);
/* To be called after the thread has stopped. */
void peers_free(struct peers *p);

/* One message in two pieces. Dropped if the peer is unknown or not connected. */
void peers_send(struct peers *p, uint64_t id, const void *head, size_t head_len, const void *body,
                size_t body_len);
/* The address of a peer that may have joined after our start. Its certificate must have the default
 * name. A peer of our configuration keeps its address and name. To be called regularly for every
 * other node of the cluster: a peer that was not named for the longest time gives its place to a
 * new one. */
void peers_learn(struct peers *p, uint64_t id, const char *address);
/* Also dials the addresses that the other nodes announce, and asks each peer for news. */
void peers_gossip(struct peers *p, const struct roster *roster, uint64_t self);
/* Returns whether this process was the last to answer at the address of a peer. */
bool peers_has_process(const struct peers *p, uint64_t process);
/* Returns when the peer has last answered our gossip, in base_mono_ms; or 0. */
uint64_t peers_answered_ms(struct peers *p, uint64_t id);
/* Returns when the last gossip was sent that the peer has answered, in base_wall_us; or 0. The time
 * of the answer would be too late, if this machine was suspended in between. */
int64_t peers_alive_us(struct peers *p, uint64_t id);
/* Two machines that claim to be this node, as a peer reports them; or "". */
const char *peers_rivals(const struct peers *p);
/* Closes a connection that may be dead, and dials again. After a network partition TCP alone could
 * wait for minutes. */
void peers_redial(struct peers *p, uint64_t id);

#endif
