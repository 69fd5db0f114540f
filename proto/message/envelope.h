/* SPDX-License-Identifier: Apache-2.0
 * What edges and tools send to a node's client port, and what it replies. Each is one frame
 * (proto/net/frame.h).
 *
 *   kind      request                         reply
 *   COMMANDS  [request_head, [command, ...]]  [reply_head, [reply_item, ...]]  in the same order
 *   QUERY     [request_head, [query]]         [reply_head, [answer]]
 *   STATUS    [request_head, []]              [reply_head, [node_status]]      no credential needed
 *
 * Commands, queries and answers are bins. The list of a reply is empty if its status is not `done`.
 *
 * The version of a request is the highest feature level whose fields the client can read. The reply
 * has no others. Its version is that one, or the node's if that is lower. Direct clients send their
 * commands in version 1, which is answered for ever. Other versions below the floor (proto/wire/level.h)
 * can only end or extend holds, and are answered in version 1.
 */
#ifndef HOLDFAST_PROTO_MESSAGE_ENVELOPE_H
#define HOLDFAST_PROTO_MESSAGE_ENVELOPE_H

#include "proto/wire/fields.h"

enum {
    PROTO_ENVELOPE_VERSION = 1, /* the first */
    PROTO_REQUEST_COMMANDS_MAX = 1000,
    PROTO_REQUEST_MAX = 1024 * 1024,   /* bytes of a request */
    PROTO_REPLY_MAX = 4 * 1024 * 1024, /* bytes of a reply */
};

enum proto_request_kind {
    PROTO_REQUEST_COMMANDS = 1,
    PROTO_REQUEST_QUERY = 2,
    PROTO_REQUEST_STATUS = 3
};

/* The status of a request as a whole. X(number, name, text). After not_leader, busy, unknown and
 * unavailable, the same bytes may be sent again, also to another node. That is safe, because the
 * ledger executes a command id only once. */
#define PROTO_REPLY_STATUSES(X)                                                                    \
    X(0, done, "done")                                                                             \
    X(1, not_leader, "this node does not lead")                                                    \
    X(2, busy, "the node's queues are full")                                                       \
    X(3, unknown, "the node lost leadership: the commands' outcome is unknown")                    \
    X(4, bad_frame, "the request cannot be decoded")                                               \
    X(5, wrong_cluster, "the request is for another cluster or group")                             \
    X(6, unavailable, "no quorum, or the node is starting or stopping")                            \
    X(7, expired, "the deadline passed before the commands were proposed")

#define X(number, name, text) PROTO_REPLY_##name = number,
enum proto_reply_status { PROTO_REPLY_STATUSES(X) PROTO_REPLY_STATUS_COUNT = 8 };
#undef X
const char *proto_reply_text(unsigned status);

/* stale: any node may answer the query, from the entries that it has applied. Otherwise the query
 * is linearizable. */
#define PROTO_FIELDS_request_head(F)                                                               \
    F(U16, version, 0)                                                                             \
    F(UUID, cluster, 0)                                                                            \
    F(U16, group, 0)                                                                               \
    F(U8, kind, 0)                                                                                 \
    F(BOOL, stale, 0)
PROTO_DECLARE(request_head)

/* leader: node id; 0: not known. leader_address: "host:port" of its client port.
 * retry_ms: pause before the next attempt; 0: the client decides.
 * applied: the last entry that the answer takes into account. detail: the cause, for people.
 * level: the feature level in force there. */
#define PROTO_FIELDS_reply_head(F)                                                                 \
    F(U16, version, 0)                                                                             \
    F(U8, status, 0)                                                                               \
    F(U32, leader, 0)                                                                              \
    F(STR, leader_address, PROTO_NAME_MAX)                                                         \
    F(U32, retry_ms, 0)                                                                            \
    F(U64, term, 0)                                                                                \
    F(U64, applied, 0)                                                                             \
    F(STR, detail, PROTO_REASON_MAX)                                                               \
    F(LEVEL, versions, 2)                                                                          \
    F(U32, level, 0)
PROTO_DECLARE(reply_head)

/* The receipt and the result of a command. index, ordinal: log index, and place in that entry.
 * chain: the hash chain after it. index 0: the command was not proposed. Then the result is the
 * node's reason, or empty if the command's deadline had passed. */
#define PROTO_FIELDS_reply_item(F)                                                                 \
    F(U64, index, 0)                                                                               \
    F(U32, ordinal, 0)                                                                             \
    F(HASH, chain, 0)                                                                              \
    F(BIN, result, 2048)
PROTO_DECLARE(reply_item)

enum { PROTO_MAX_peer_status = 8 };
/* Another node, as the answering node sees it. match: the last entry that it is known to have; only
 * the leader knows. */
#define PROTO_FIELDS_peer_status(F)                                                                \
    F(U32, id, 0)                                                                                  \
    F(STR, address, PROTO_NAME_MAX)                                                                \
    F(U64, match, 0)                                                                               \
    F(I64, last_seen_us, 0)                                                                        \
    F(I64, clock_offset_us, 0)
PROTO_DECLARE(peer_status)
/* Anything else that a node reports, by name. Tools ignore names that they do not know, so newer
 * nodes can report more. */
enum { PROTO_MAX_fact = 48 };
#define PROTO_FIELDS_fact(F)                                                                       \
    F(STR, name, PROTO_NAME_MAX)                                                                   \
    F(I64, number, 0)                                                                              \
    F(STR, text, PROTO_REASON_MAX)
PROTO_DECLARE(fact)
#define PROTO_FIELDS_node_status(F)                                                                \
    F(U32, id, 0)                                                                                  \
    F(STR, role, PROTO_NAME_MAX)                                                                   \
    F(STR, build, PROTO_NAME_MAX)                                                                  \
    F(U64, term, 0)                                                                                \
    F(U32, leader, 0)                                                                              \
    F(STR, leader_address, PROTO_NAME_MAX)                                                         \
    F(U64, last_index, 0)                                                                          \
    F(U64, commit_index, 0)                                                                        \
    F(U64, applied_index, 0)                                                                       \
    F(U64, checkpoint_index, 0)                                                                    \
    F(HASH, chain, 0)                                                                              \
    F(I64, clock_us, 0)                                                                            \
    F(U64, commands, 0)                                                                            \
    F(I64, drift, 0)                                                                               \
    F(U32, open_holds, 0)                                                                          \
    F(LIST, peers, peer_status)                                                                    \
    F(LIST, facts, fact)
PROTO_DECLARE(node_status)

/* To write: begin, then add n items (proto_put_bin, proto_reply_item_put, ...). */
void proto_request_begin(struct proto_writer *w, const struct proto_request_head *h, uint32_t n);
void proto_reply_begin(struct proto_writer *w, const struct proto_reply_head *h, uint32_t n);
/* To read: gives the head and the number of items that follow in r. */
bool proto_request_open(struct proto_reader *r, struct proto_request_head *h, uint32_t *n);
bool proto_reply_open(struct proto_reader *r, struct proto_reply_head *h, uint32_t *n);

#endif
