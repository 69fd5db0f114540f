/* SPDX-License-Identifier: Apache-2.0
 * Gossip spreads the roster (roster.h) and the signed revocations (proto/net/revoked.h). It works
 * outside the log, because a cluster may need an address before it has a majority.
 *
 * Whoever has dialled a node sends it a message when the connection opens, and then regularly. The
 * node answers with a message of the same form. A roster is believed only if it comes from a node.
 * A revocation is taken from anybody, if the CA has signed it. Nothing is taken from a message with
 * another cluster's UUID.
 *
 * A process has one struct gossip, which any thread may use. A link belongs to the thread of its
 * connection. Nothing here touches the disk; recall.h does.
 */
#ifndef HOLDFAST_PROTO_CLIENT_GOSSIP_H
#define HOLDFAST_PROTO_CLIENT_GOSSIP_H

#include "proto/base/types.h"
#include "proto/client/roster.h"
#include "proto/net/conn.h"

enum {
    GOSSIP_EVERY_MS = 1000,
    GOSSIP_PAGE = 16, /* revocations in a message; a new one costs the check of a signature */
    GOSSIP_RIVALS_MAX = 120,
};

/* The tag of all requests and answers. No slot of a ledger client has it. */
#define GOSSIP_TAG UINT32_MAX

/* The time for which a cluster has had a majority (ledger/node/tenure.h). All zero: it has had none. */
struct gossip_tenure {
    int64_t since_us, until_us;
};

/* A node's requests and answers say this. It is all zero in other messages. */
struct gossip_standing {
    struct gossip_tenure tenure;
    bool refuses_to_retire; /* See ledger/server/retirement.h. */
};

struct gossip_message {
    struct proto_uuid cluster;
    struct roster_claim sender; /* all zero from an edge or a tool */
    uint64_t process;           /* a random number for each start of the sender */
    struct roster roster;
    uint64_t cursor;              /* the asker's place in the answerer's revocations */
    struct proto_str revocations; /* an array of struct net_revocation */
    struct proto_str rivals;      /* in an answer: two machines that claim to be the asker */
    struct gossip_standing standing;
};

/* Returns NULL if there is no memory. */
struct net_frame *gossip_encode(const struct gossip_message *m);
/* *out points into the bytes. Fields that a newer program has appended are ignored. */
bool gossip_decode(const void *bytes, size_t n, struct gossip_message *out);

/* ---- what a process knows ---- */

struct gossip;

/* `revoked` must outlive the result. Returns NULL if there is no memory. */
struct gossip *gossip_new(const struct proto_uuid *cluster, struct net_revoked *revoked);
void gossip_free(struct gossip *g); /* g may be NULL */
struct net_revoked *gossip_revoked(const struct gossip *g);

/* A node calls this before it has connections. */
void gossip_claim(struct gossip *g, const struct roster_claim *own);
void gossip_set_standing(struct gossip *g, const struct gossip_standing *own);
void gossip_merge(struct gossip *g, const struct roster *from);
/* Counts the changes of the roster. It takes no lock. */
unsigned gossip_version(const struct gossip *g);
/* Makes a message with the roster, and without revocations. */
void gossip_snapshot(struct gossip *g, struct gossip_message *out);
/* Returns true to one caller in GOSSIP_EVERY_MS, so that more threads do not ask more often. */
bool gossip_is_due(struct gossip *g, uint64_t now_ms);

/* Takes the request's revocations, but not its roster, and returns the answer. `ring` has the client
 * CA. Returns NULL if there is no memory. */
struct net_frame *gossip_answer(struct gossip *g, struct net_keyring *ring,
                                const struct gossip_message *request, const char *rivals);

/* ---- asking over one connection ---- */

struct gossip_link {
    struct gossip *gossip;
    struct net_keyring *ring;
    struct net_conn *conn; /* NULL: closed */
    bool waiting;          /* for an answer */
    unsigned sent;         /* our place in our own revocations */
    bool sent_all;         /* The last request ended our revocations. */
    /* From the last answer: */
    bool informed; /* The node has got all revocations that we had. */
    uint64_t cursor;
    struct roster_claim node;
    char rivals[GOSSIP_RIVALS_MAX + 1];
};

/* Sends the first request. If g is NULL, the link stays closed. */
void gossip_link_open(struct gossip_link *l, struct gossip *g, struct net_keyring *ring,
                      struct net_conn *conn);
/* Both ignore any connection but the link's. The frame stays the caller's. */
void gossip_link_closed(struct gossip_link *l, const struct net_conn *conn);
void gossip_link_answered(struct gossip_link *l, const struct net_conn *conn,
                          const struct net_frame *f);
/* Returns false if nothing was sent, for example because the last request has no answer yet. */
bool gossip_link_ask(struct gossip_link *l);
/* Returns whether the link leads to a machine that was replaced. */
bool gossip_link_is_outdated(const struct gossip_link *l);

#endif
