/* SPDX-License-Identifier: Apache-2.0
 * Asks the ledger to hold money for a client's request, and hands that hold to a settlement. Every
 * `reserve` command of the edge is built here. The key goes with that command, and only the ledger
 * knows whose it is. A note in the journal lets the next process end the hold if this one dies.
 *
 *   send -> answered -+-> held:    end, or release
 *     ^               '-> refused: explain, may_repeat -.
 *     '-------------------------------------------------'
 *
 * Call these functions on the worker's loop thread.
 */
#ifndef HOLDFAST_EDGE_HOLD_RESERVE_H
#define HOLDFAST_EDGE_HOLD_RESERVE_H

#include "edge/base/metrics.h"
#include "edge/hold/bound.h"
#include "edge/settle/settlement.h"
#include "edge/stage/stage.h"
#include "proto/tokens.h"

/* This is the state of a request's latest reserve. The caller sets the first five fields, whose
 * objects must outlive it. The other fields start as zero. */
struct edge_reserve {
    const struct edge_request *request;
    struct ledger_client *ledger;
    struct edge_journal_part *journal;
    struct edge_settlements *settlements;
    struct edge_metrics *metrics;
    struct proto_uuid id;    /* The reserve command and its hold have this id. */
    struct proto_hash token; /* Later commands about the hold must show this secret. */
    struct edge_note *note;  /* The journal's note is NULL once a settlement has taken it. */
    uint64_t stale_until_ms; /* Repeats end at this time. It is 0 before the first repeat. */
};

/* The terms say what the ledger is asked to hold. */
struct edge_reserve_terms {
    uint32_t price_version, rules_version; /* The request was bounded by these versions. */
    int64_t run_ms;                        /* The hold expires a minute after this duration. */
    const char *customer;                  /* Budgets count the cost for this customer, or "". */
    struct proto_tokens tokens;            /* Rate limits count these tokens. */
    struct proto_uuid replaces; /* A retry names its last hold, so that limits count it once. */
    bool provisional;           /* An amount is based on a provisional price. */
    /* The first model is the one that was asked for. A budget may choose one of the others. */
    unsigned n_models;
    struct edge_reserve_model {
        const char *name;
        const struct edge_bound *bound;
    } models[PROTO_MAX_candidate];
};

/* Sends a reserve with a new id. If it returns true, `done` is called once, from the loop. */
bool edge_reserve_send(struct edge_reserve *h, const struct edge_reserve_terms *terms,
                       ledger_done *done, void *arg);
/* `done` must pass its answer to this function, which returns whether the money is held. If not,
 * it sets `error`. If the outcome is unknown, it also releases the hold that may exist. */
bool edge_reserve_answered(struct edge_reserve *h, const struct ledger_answer *a,
                           struct edge_error *error);
/* Gives the error of a refused reserve its final form, after the caller has added its advice.
 * The request has asked for `model`, which the price catalogue calls `known_as`. */
void edge_reserve_explain(const struct edge_reserve *h, const struct ledger_answer *a,
                          const char *model, const char *known_as, struct edge_error *error);
/* Returns whether the caller should read the key's rules anew and send another reserve. That is so
 * if the refusal shows that rules_version is outdated, for two seconds from the first such one. */
bool edge_reserve_may_repeat(struct edge_reserve *h, const struct proto_result *refusal,
                             uint32_t rules_version, uint64_t now_ms);

/* Calls edge_settlement_start, after adding the journal's note and the client's address to `r`. */
struct edge_settlement *edge_reserve_end(struct edge_reserve *h, struct edge_settlement_request *r,
                                         edge_settlement_done *done, void *arg);
/* Releases the hold in the background. `org` is all zero if the reserve got no answer. `report`
 * may tell how a provider has refused the request; its hold and token are filled in here. */
void edge_reserve_release(struct edge_reserve *h, struct proto_uuid org,
                          struct proto_release report);
/* Drops the journal's note and wipes the token. This does not end a hold. */
void edge_reserve_close(struct edge_reserve *h);

#endif
