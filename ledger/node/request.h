/* SPDX-License-Identifier: Apache-2.0
 * One request of an edge or a tool, from its arrival to its reply. The client port makes it, checks
 * it and seals its secrets. Then it belongs to the node until it is answered (struct
 * node_io.reply), which frees it.
 */
#ifndef HOLDFAST_LEDGER_NODE_REQUEST_H
#define HOLDFAST_LEDGER_NODE_REQUEST_H

#include "proto/message/command.h"
#include "proto/message/envelope.h"
#include "proto/net/frame.h"

/* The sender of an outdated request or command gets this reason. */
#define REQUEST_OUTDATED                                                                           \
    "this program is older than " PROTO_FLOOR_VERSION ", so it can only end its holds: upgrade it"

struct request;

enum request_state { REQUEST_WAITING, REQUEST_PROPOSED, REQUEST_EXPIRED, REQUEST_ANSWERED };

struct request_command {
    struct request_command *next; /* in a lane */
    struct request *request;
    const uint8_t *p; /* sealed, in the request's frame */
    uint32_t n;
    bool urgent;  /* settle and release go before the others */
    bool heavy;   /* it changes many records and may take a millisecond */
    bool doubted; /* a trial has refused it; the next one decides */
    bool judged;  /* it would not be refused, so it goes into the log (intake.h) */
    bool outdated; /* its sender is too old for it (ledger/node/floor.h) */
    uint8_t lane; /* request_lane */
    enum request_state state;
    int64_t deadline_us; /* 0: none */
    /* when answered: */
    uint64_t index;
    uint32_t ordinal;
    struct proto_hash chain;
    size_t result; /* offset in request.results */
    uint32_t result_n;
};

struct request {
    struct request *prev, *next; /* in a list of the intake or of the reads */
    enum proto_request_kind kind;
    uint32_t version; /* of its reply (proto/message/envelope.h) */
    bool stale;
    bool proposed;    /* at least one command went into an entry */
    unsigned left;    /* commands without an outcome */
    unsigned expired; /* commands that expired before they were proposed */
    struct net_frame *frame;
    struct proto_str query; /* sealed, in frame */
    uint8_t *results;       /* encoded results, in the order of arrival */
    size_t results_n, results_cap;
    unsigned n;
    struct request_command commands[];
};

/* The answer to a refused frame. */
struct request_refusal {
    enum proto_reply_status status;
    char detail[PROTO_REASON_MAX];
};

/* Takes the frame on success. NULL: `refusal` says why, and the frame stays the caller's. */
struct request *request_open(struct net_frame *frame, const struct proto_uuid *cluster,
                             uint16_t group, struct request_refusal *refusal);
void request_free(struct request *r);

/* Tells callers apart, by org, or by credential where the command names no org. Some share a lane by
 * chance. */
uint8_t request_lane(const struct proto_command_head *head);

/* Sets one command's outcome; the bytes are copied. 0 or -ENOMEM. */
__attribute__((warn_unused_result)) int request_command_answer(struct request_command *c,
                                                               uint64_t index, uint32_t ordinal,
                                                               const struct proto_hash *chain,
                                                               const void *result, uint32_t n);
void request_command_expire(struct request_command *c);

#endif
