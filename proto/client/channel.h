/* SPDX-License-Identifier: Apache-2.0
 * Private to proto/client: the connections of a ledger client, one to each node, and its requests.
 * The connections are libnng's. A request has a slot, chosen by the owner. The owner's loop thread.
 *
 * Completion: each ledger_channel_send gives exactly one ledger_arrival, unless
 * ledger_channel_close is called first. Arrivals wait in a list, and the loop calls `work` soon
 * after, once for all of them. It also does so after ledger_channel_wake and when a connection
 * opens or closes.
 */
#ifndef HOLDFAST_PROTO_CLIENT_CHANNEL_H
#define HOLDFAST_PROTO_CLIENT_CHANNEL_H

#include "proto/client/client.h"
#include "proto/net/frame.h"

enum { LEDGER_SLOTS_MAX = LEDGER_IN_FLIGHT_MAX + 9 };

/* What became of a request. */
enum ledger_fate {
    LEDGER_FATE_REPLY,    /* reply is set, the taker frees it */
    LEDGER_FATE_NOT_SENT, /* the node cannot have received it */
    LEDGER_FATE_LOST      /* sent, but no reply: a timeout, or the connection was lost */
};

struct ledger_arrival {
    unsigned slot, node; /* as given to ledger_channel_send */
    enum ledger_fate fate;
    struct net_frame *reply;
    const char *cause; /* if there is no reply; valid until the next call */
    bool timed_out;
};

struct ledger_channel;

/* 0, or a negative code with the cause in `error`: which file, which address. */
__attribute__((warn_unused_result)) int
ledger_channel_new(struct ledger_channel **out, const struct ledger_client_config *config,
                   uv_loop_t *uv, void (*work)(void *ctx), void *ctx, char error[256]);
/* `work` is not called again. The loop frees the channel when its handles are closed. */
void ledger_channel_close(struct ledger_channel *c);

/* Makes `node` a connection to that server: a new one (the next index), or one that has no
 * requests. After a failure nothing has changed, and `error` has the cause. */
__attribute__((warn_unused_result)) int ledger_channel_point(struct ledger_channel *c,
                                                             unsigned node,
                                                             const struct ledger_node *to,
                                                             char error[256]);

/* Also dials this address of the node, and leaves a machine that was replaced. */
void ledger_channel_announce(struct ledger_channel *c, unsigned node, const char *address);
const char *ledger_channel_address(const struct ledger_channel *c, unsigned node);
/* Gossips with the next node in turn. */
void ledger_channel_gossip(struct ledger_channel *c);
bool ledger_channel_informed(const struct ledger_channel *c, unsigned node);

/* node: index in config.nodes, and on. */
bool ledger_channel_connected(const struct ledger_channel *c, unsigned node);
/* Why it is not connected; "" if it is, or if no attempt has ended yet. */
const char *ledger_channel_cause(const struct ledger_channel *c, unsigned node);
/* Ends the connection, and dials again at once. */
void ledger_channel_redial(struct ledger_channel *c, unsigned node);
/* Ends all requests that the node has not answered. They arrive as lost. */
void ledger_channel_cancel(struct ledger_channel *c, unsigned node);
/* Takes the frame. The slot must be free. Without a connection the request waits for one. */
void ledger_channel_send(struct ledger_channel *c, unsigned slot, unsigned node,
                         struct net_frame *f, unsigned timeout_ms);
/* The next arrival; false: there is none. */
bool ledger_channel_take(struct ledger_channel *c, struct ledger_arrival *out);
/* The loop calls `work` soon. */
void ledger_channel_wake(struct ledger_channel *c);
/* The loop calls `work` after this time, if not before; negative: cancels that. */
void ledger_channel_wake_in(struct ledger_channel *c, int ms);

#endif
