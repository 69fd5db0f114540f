/* SPDX-License-Identifier: Apache-2.0
 * The ledger client: how edges and tools talk to the nodes' client ports, over mutual TLS. It
 * merges commands that wait into requests, finds the leader and follows it, and sends commands
 * again, with the same ids, until their deadline. It never reports a lost leader as a refusal: a
 * command is answered, or its outcome is unknown.
 *
 * Nodes that have joined, moved or left since the configuration was written are learned from the
 * others. A new node's certificate must have the default name, node-N.ledger.holdfast. A node of the
 * configuration keeps its name, and its configured address is always tried, too.
 *
 * Threads: all calls and callbacks are on the thread that runs the libuv loop it was given. A tool
 * without a loop gives none, and runs the client's own with ledger_client_wait.
 *
 * Completion: `done` is called exactly once for each command, query and status request: from the
 * loop, or from ledger_client_free with LEDGER_UNKNOWN; never from inside the call that submitted
 * it. Bytes handed in are copied. Bytes handed out are valid during the callback.
 * `done` may be NULL if the caller does not need the answer.
 *
 * Bounds: at most LEDGER_QUEUED_MAX submissions wait; a further one is refused with -EBUSY. At most
 * LEDGER_IN_FLIGHT_MAX requests are under way. No timer delays a lone command: it goes out in the same
 * round of the loop. While a request is under way, a few commands wait for others, 2 ms at most.
 */
#ifndef HOLDFAST_PROTO_CLIENT_CLIENT_H
#define HOLDFAST_PROTO_CLIENT_CLIENT_H

#include "proto/base/random.h"
#include "proto/message/command.h"
#include "proto/message/envelope.h"
#include "proto/message/query.h"
#include "proto/message/result.h"

#include <uv.h>

enum {
    LEDGER_NODES_MAX = 9,
    LEDGER_QUEUED_MAX = 65536,
    LEDGER_IN_FLIGHT_MAX = 64,
    LEDGER_DETAIL_MAX = 640
};

struct ledger_node {
    uint32_t id;
    char address[PROTO_NAME_MAX + 1];     /* "host:port" of its client port */
    char server_name[PROTO_NAME_MAX + 1]; /* that its certificate must have */
};

struct ledger_client_config {
    struct proto_uuid cluster;
    uint16_t group;
    struct ledger_node nodes[LEDGER_NODES_MAX];
    unsigned n_nodes;
    const char *ca_file;         /* CA of the client ports' certificates */
    const char *cert_file;       /* our certificate and its key, in one PEM file */
    struct net_revoked *revoked; /* keys of nodes to refuse (proto/net/revoked.h); NULL: none */
    struct gossip *gossip;       /* shared by the clients of a process (gossip.h); NULL: none */
    struct net_keyring
        *keyring; /* if set, used instead of the two files; must outlive the client */
    unsigned in_flight;          /* requests with commands under way at once; 0: 8 */
    unsigned request_timeout_ms; /* of one attempt; 0: 2000 */
    uv_loop_t *loop;             /* NULL: the client's own, run by ledger_client_wait */
};

enum ledger_outcome {
    LEDGER_ANSWERED,    /* the ledger has decided: `result` says how */
    LEDGER_UNKNOWN,     /* no answer before the deadline; the command may be in the log */
    LEDGER_UNAVAILABLE, /* no answer before the deadline; the command is not in the log */
    LEDGER_REFUSED      /* a node refused the request itself (bad format, wrong cluster) */
};

struct ledger_answer {
    enum ledger_outcome outcome;
    const char *detail; /* the cause, for people, if not answered; otherwise "" */
    uint32_t node;      /* id of the node that answered */
    uint8_t refusal;    /* with LEDGER_REFUSED, that node's reason (PROTO_REPLY_*) */
    /* The receipt of a command: log index, place in that entry, hash chain after it. Of a query and
     * a status request, `index` is the last entry that the answer takes into account. */
    uint64_t index;
    uint32_t ordinal;
    struct proto_hash chain;
    /* If answered, one of these: */
    const struct proto_result *result;      /* of a command */
    struct proto_answer *answer;            /* of a query: read the rows with proto_answer_row */
    const struct proto_node_status *status; /* of a status request */
};
typedef void ledger_done(void *arg, const struct ledger_answer *a);

struct ledger_client;

/* 0, or a negative code with the cause in `error`: which file, which address. Connects in the
 * background; nodes may start later. */
__attribute__((warn_unused_result)) int ledger_client_new(struct ledger_client **out,
                                                          const struct ledger_client_config *config,
                                                          char error[256]);
/* A loop that was given must run on until the client's handles on it are closed. */
void ledger_client_free(struct ledger_client *c);

/* timeout_ms from now is the deadline; head.deadline_us of the command plays no part in it.
 * urgent: goes before other commands (settle and release before reserve).
 * 0, -EBUSY (too many wait), -EMSGSIZE, -EINVAL (cannot be encoded), -ENOMEM. */
__attribute__((warn_unused_result)) int ledger_client_submit(struct ledger_client *c,
                                                             const struct proto_command *command,
                                                             unsigned timeout_ms, bool urgent,
                                                             ledger_done *done, void *arg);
/* stale: any node may answer, from the entries that it has applied. Otherwise the answer takes into
 * account every command that was answered before. */
__attribute__((warn_unused_result)) int ledger_client_query(struct ledger_client *c,
                                                            const struct proto_query *query,
                                                            bool stale, unsigned timeout_ms,
                                                            ledger_done *done, void *arg);
/* Asks node `id` about itself. No other node is tried. */
__attribute__((warn_unused_result)) int ledger_client_status(struct ledger_client *c, uint32_t id,
                                                             unsigned timeout_ms, ledger_done *done,
                                                             void *arg);

/* Only without a given loop: runs until *flag is true or timeout_ms has passed. Returns *flag. */
bool ledger_client_wait(struct ledger_client *c, const bool *flag, unsigned timeout_ms);

uint32_t ledger_client_leader(const struct ledger_client *c); /* node id; 0: not known */
/* The feature level in force, by the replies so far; at least PROTO_LEVEL_FLOOR. Send no
 * field above it. */
uint32_t ledger_client_level(const struct ledger_client *c);
unsigned ledger_client_queued(const struct ledger_client *c);
/* The nodes of the configuration, in its order, then those learned, each with its current address.
 * Removed nodes are left out. Returns their number. *out is valid until the loop runs again. */
unsigned ledger_client_nodes(struct ledger_client *c, const struct ledger_node **out);
/* The number of those nodes that have got our signed revocations. */
unsigned ledger_client_informed(const struct ledger_client *c);

/* A new id for a command or a record: a UUIDv7 of now. */
void ledger_new_id(struct proto_uuid *out);

#endif
