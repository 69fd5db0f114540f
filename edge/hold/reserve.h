/* SPDX-License-Identifier: Apache-2.0
 * Asks the ledger to hold money for a client's request. Every `reserve` command of the edge is
 * built here. The command carries the hash of the client's API key; only the ledger knows who owns
 * that key.
 *
 * A settlement (settle/settlement.h) later ends the hold: it tells the ledger to charge or release
 * the money. The edge also writes a note about each hold to its journal, a local file. If the edge
 * crashes, the next edge process reads the note and ends the hold.
 *
 * The edge_reserve_ functions are called in this order:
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
#include "edge/money/bound.h"
#include "edge/settle/settlement.h"
#include "edge/stage/stage.h"
#include "proto/rules/tokens.h"

enum { EDGE_HOLD_MARGIN_MS = 60000 }; /* A hold outlives its work's timeout by this time. */

/* This is the state of a request's latest `reserve` command. The caller sets the first five fields,
 * and the objects they point to must outlive this struct. The other fields start as zero. */
struct edge_reserve {
    const struct edge_request *request;
    struct ledger_client *ledger;
    struct edge_journal_part *journal;
    struct edge_settlements *settlements;
    struct edge_metrics *metrics;
    struct proto_uuid id;  /* The reserve command and its hold have this id. */
    struct proto_uuid org; /* The ledger has granted the hold for this org. */
    /* Later commands about the hold must include this secret. */
    struct proto_hash token;
    /* This is the hold's entry in the journal. It is NULL once a settlement has taken over the
     * hold. */
    struct edge_note *note;
    /* edge_reserve_may_repeat allows retries until this time. The value is 0 before the first
     * retry. */
    uint64_t stale_until_ms;
};

/* The terms say what the ledger is asked to hold. */
struct edge_reserve_terms {
    /* These versions of the price catalogue and of the guardrail rules were applied to the
     * request. */
    uint32_t price_version, rules_version;
    int64_t run_ms; /* The hold expires after run_ms plus one minute. */
    /* The cost counts against this customer's budgets. "" means no customer. */
    const char *customer;
    struct proto_tokens tokens; /* Rate limits count these tokens. */
    /* For a retry, this is the id of the previous hold, so that rate limits count the request only
     * once. */
    struct proto_uuid replaces;
    /* This is set if at least one amount to hold is based on a provisional price. Such a price is
     * derived from a similar model, because the catalogue lacks the model itself. */
    bool provisional;
    bool leased; /* The caller will renew the call's lease if it gets one (proto/rules/lease.h). */
    /* models[0] is the model that the client has asked for. The other entries are cheaper models,
     * to which a budget may switch the call. */
    unsigned n_models;
    struct edge_reserve_model {
        const char *name;
        const struct edge_bound *bound;
        const struct edge_provider *provider;
    } models[PROTO_MAX_candidate];
    /* These are the fields of the same names in the command (proto/message/command.h). */
    struct proto_str others;
    int64_t others_amount;
    uint8_t alone;
    bool waits, reroutes;
    int64_t least_amount;
};

/* Sends a `reserve` command with a new id. If this function returns true, `done` is called once,
 * from the event loop. */
bool edge_reserve_send(struct edge_reserve *h, const struct edge_reserve_terms *terms,
                       ledger_done *done, void *arg);
/* Returns whether the ledger's answer says that the money is held. The callback `done` of
 * edge_reserve_send must call this function. If no hold is confirmed, the function sets `error`. If
 * the outcome is unknown, it also releases the hold that may exist. */
bool edge_reserve_answered(struct edge_reserve *h, const struct ledger_answer *a,
                           struct edge_error *error);
/* Completes the client's error after the ledger has refused a `reserve` command. Depending on the
 * refusal and the configuration, it changes the error's format, message or status. Add any advice
 * for the client to `error` before this call. `model` is the model's name in the request, and
 * `known_as` is its name in the price catalogue. */
void edge_reserve_explain(const struct edge_reserve *h, const struct ledger_answer *a,
                          const char *model, const char *known_as, struct edge_error *error);
/* Returns whether the caller should reload the API key's guardrail rules and send another `reserve`
 * command. The result is true if the ledger has refused the command because rules_version is
 * outdated. Retries are allowed only for two seconds after the first such refusal. */
bool edge_reserve_may_repeat(struct edge_reserve *h, const struct proto_result *refusal,
                             uint32_t rules_version, uint64_t now_ms);

/* Starts the settlement that ends the hold. It adds h->note and the client's IP address to `r`, and
 * passes `r` to edge_settlement_start. */
struct edge_settlement *edge_reserve_end(struct edge_reserve *h, struct edge_settlement_request *r,
                                         edge_settlement_done *done, void *arg);
/* Releases the hold in the background. `org` is the org whose money is held; pass all zeros if the
 * ledger has not answered the `reserve` command. `report` is the body of the `release` command, in
 * which the caller may describe a provider's refusal. This function fills in report.hold and
 * report.token. */
void edge_reserve_release(struct edge_reserve *h, struct proto_uuid org,
                          struct proto_release report);
/* Removes h->note from the journal, and wipes h->token. This function does not end the hold. */
void edge_reserve_close(struct edge_reserve *h);

#endif
