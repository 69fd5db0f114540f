/* SPDX-License-Identifier: Apache-2.0
 * Commands between their arrival and their answer. Those that wait are merged into log entries.
 * When an entry is applied, its commands get their results. Loop thread only.
 *
 *   offered --> waiting --> in an entry under way --> answered
 *                | ^  |                  |
 *                | '--|-- (not taken) ---+
 *                v    v                  '--> leadership lost: the outcome is unknown
 *          expired    refused
 *
 * In a crowd of refusals (crowd.h), a command that would be refused takes another way:
 *
 *   waiting --> doubted --a round (round.h) is confirmed--> refused, without an entry
 *      ^                                                |
 *      '-- it would not be refused any more: logged <---'
 *
 * The round shows that this node still led after the command came, and that everything logged
 * before it is applied. So the answer is that of the log.
 *
 * Settle and release go before all other commands; the others take turns by org (lanes.h). A
 * request is answered when each of its commands has an outcome.
 *
 * Bounds: INTAKE_WAITING_MAX commands wait; a request beyond that is refused as busy.
 * INTAKE_FLIGHTS entries are under way.
 */
#ifndef HOLDFAST_LEDGER_NODE_INTAKE_H
#define HOLDFAST_LEDGER_NODE_INTAKE_H

#include "ledger/core/core.h"
#include "ledger/node/lanes.h"
#include "ledger/node/request.h"

enum {
    INTAKE_WAITING_MAX = 65536,
    INTAKE_FLIGHTS = 8,
    /* Heavy commands in one entry. The loop must get back to its heartbeats in time, even if all
     * entries under way are applied at once. */
    INTAKE_HEAVY_MAX = 4,
    INTAKE_PAYLOAD_MAX =
        PROTO_BATCH_BYTES + PROTO_COMMAND_MAX + PROTO_BATCH_HEADER_MAX + 8 * PROTO_BATCH_COMMANDS,
};

/* An entry under way. n = 0: an empty batch or the genesis. */
struct intake_flight {
    uint64_t index, term;
    struct request_command **commands;
    unsigned n;
};

struct intake_calls {
    void *ctx;
    /* Every command of the request has an outcome, or `status` ends it. Frees the request. */
    void (*on_complete)(void *ctx, struct request *r, enum proto_reply_status status);
    /* Called for each command before it goes into an entry. PROTO_OK, or the code and the reason
     * (which lives until the next call) with which it is refused. NULL: none is refused. */
    enum proto_code (*admit)(void *ctx, const struct request_command *c, const char **reason);
    /* Whether there is a crowd, and the command would be refused by what is applied now. Then it
     * writes the result to w, which has PROTO_RESULT_MAX bytes. NULL: never. */
    bool (*refuses)(void *ctx, const struct request_command *c, struct proto_writer *w);
};

struct intake {
    struct intake_calls calls;
    struct lanes urgent, normal;
    struct lane fresh, doubted; /* would be refused: for the next round, for the one under way */
    struct request *requests;   /* all that are open */
    struct intake_flight flight[INTAKE_FLIGHTS];
    unsigned flight_first, flights;
    struct intake_flight filling; /* taken out of the queues, not yet under way */
    bool lost; /* another leader's entry has replaced one of ours: intake_drop_all is due */
    uint8_t *payload;
    uint64_t commands;  /* answered since the start */
    uint64_t refused;   /* of a crowd, without an entry, since the start */
    uint64_t strangers; /* of these: malformed, or without a known credential or org */
};

__attribute__((warn_unused_result)) int intake_init(struct intake *in,
                                                    const struct intake_calls *calls);
/* Requests must have been ended (intake_drop_all). */
void intake_close(struct intake *in);

/* false: full; the request stays the caller's. */
bool intake_offer(struct intake *in, struct request *r);
static inline unsigned intake_waiting(const struct intake *in)
{
    return in->urgent.n + in->normal.n;
}
static inline bool intake_may_submit(const struct intake *in)
{
    return in->flights < INTAKE_FLIGHTS;
}

/* Makes the payload of an entry (in->payload) from the commands that wait, and returns its length;
 * if none waits, it is an empty batch. Commands whose deadline is before now_us expire. The caller
 * then calls exactly one of: */
size_t intake_fill(struct intake *in, const struct proto_batch_header *header, int64_t now_us);
void intake_submitted(struct intake *in, uint64_t index, uint64_t term); /* it was submitted */
void intake_put_back(struct intake *in);                                 /* it was not */

/* A round has begun: it will decide about all commands that are doubted by now. */
void intake_round_begun(struct intake *in);
/* It is confirmed. True: some of them wait again, for an entry. */
bool intake_round_confirmed(struct intake *in);

/* The genesis was submitted: an entry without commands of requests. */
void intake_submitted_genesis(struct intake *in, uint64_t index, uint64_t term);

/* An entry was applied. 0 or -ENOMEM. */
__attribute__((warn_unused_result)) int intake_applied(struct intake *in, uint64_t index,
                                                       uint64_t term,
                                                       const struct proto_hash *chain,
                                                       const struct core_outcome *outcome);
/* Leadership was lost, or the node stops. Requests with a command in an entry end as `unknown`, all
 * others with `waiting`. */
void intake_drop_all(struct intake *in, enum proto_reply_status waiting);

#endif
