/* SPDX-License-Identifier: Apache-2.0
 * Batches at providers (F72): the bodies of their commands, their row, and the ledger's rules. A batch
 * is one hold with a record beside it. The record outlives the edge that creates the batch, so the
 * poller of any edge (edge/batch/poller) can settle it. Amounts are nano-dollars.
 *
 *    batch_open --> creating --batch_note, batch_find--> running
 *                      '--batch_find without an id--> lost
 *    all three --> settled, released or assumed: whenever and however the hold is paid or given back
 *
 * ---- The edge that creates a batch ----
 * It needs the section [batches] (edge_config.batches.enabled) and PROTO_LEVEL_BATCHES.
 *
 *   1. reserve, for all lines at the prices of PROTO_CLASS_batch. tokens and most_tokens are 0: providers
 *      do not count batches in their limits a minute either. It counts as one call.
 *   2. batch_open. From now on, a restart must not end the hold: drop its note in the journal.
 *   3. Create the batch, once. Never send that request again, nor to another provider. Begin it only
 *      if it will be answered or closed within create_us of step 2.
 *      OpenAI: set metadata[PROTO_BATCH_METADATA] to the hold's UUID, in place of a client's value. Leave
 *      out output_expires_after. Anthropic has no metadata: there the poller needs `marks`.
 *   4. The provider has answered with an id: batch_note, until the ledger answers. If that is
 *      HOLD_CLOSED, cancel the batch at the provider, and fail the call.
 *      The provider has certainly created nothing (no connection, or a 4xx): release.
 *      Else (a timeout, a broken connection, a 5xx): nothing. The poller finds out.
 *
 * A client may delete a batch or its result files only if proto_batch_ended(row.state).
 *
 * ---- Whose a batch is, from PROTO_LEVEL_OWN_BATCHES on ----
 * A batch is a key's *own* if that key, or a personal key of the same member, has made it. A batch of a
 * personal key is *closed* to every key whose own it is not. A key's list has its own batches. With
 * `shared_list` it has all that are not closed to it. Below that level none is closed, and all are listed.
 * The *maker* of a secret is the user who created or rotated somebody else's personal key. The maker has
 * *left* if they are no longer an active admin or owner. That secret then reaches no batch of a personal
 * key, not even of its own key.
 *
 * ---- The poller ----
 *   1. The query `batches_due`, then batch_take. That is a lease: it only saves double work.
 *   2. Ask the provider. Without an id: search, then batch_find, or batch_settle for nothing.
 *   3. If the row says `cancel`, cancel. If the batch has ended, read its results, then batch_settle.
 *
 * ---- Rules for all commands ----
 * head.org is the hold's. If the hold is no batch: NOT_FOUND (not for batch_open). If the batch has
 * ended: HOLD_CLOSED. An ended batch is forgotten once PROTO_BATCH_KEEP_US have passed since its
 * batch_open; the last of these microseconds still has it.
 *
 * A batch's hold is like any other, with two exceptions while it is open. The query `holds` leaves it
 * out, even if its key is revoked. hold_end may end it, even if its key is not.
 */
#ifndef HOLDFAST_PROTO_BATCHES_H
#define HOLDFAST_PROTO_BATCHES_H

#include "proto/fields.h"

#define PROTO_BATCH_METADATA "holdfast_hold"
#define PROTO_BATCH_WAIT_MAX_US INT64_C(14400000000) /* 4 hours: create_us and rest_us */
#define PROTO_BATCH_KEEP_US INT64_C(3888000000000)   /* 45 days; providers keep results for 30 */
#define PROTO_BATCH_STORE_US INT64_C(2592000000000)  /* 30 days: the longest life of a file */
#define PROTO_BATCH_STORED INT64_C(10737418240)      /* 10 GiB: the default of max_stored */

enum {
    PROTO_BATCH_REQUESTS = 300, /* the default of max_requests */
    PROTO_BATCH_REQUESTS_MAX = 1000000,
    PROTO_BATCH_ORG_TIMES = 3,      /* all keys of an org together get so many times max_requests */
    PROTO_BATCH_STORE_MIN = 4096,   /* a smaller upload counts as so many bytes */
    PROTO_BATCH_OBJECT_MAX = 20480, /* bytes */
    PROTO_BATCH_SCAN_ROWS = 4096,   /* batches that one page of a list looks at */
    PROTO_BATCH_API_MAX = 31,
    PROTO_BATCH_GROUPS_BYTES = 32 * 1024,
    PROTO_BATCH_DUE_ROWS = 64,
    PROTO_MAX_tier = 64, /* as many as a price has points */
};

/* X(number, name). The state holds the numbers: never reuse one.
 *   lost      nobody can know whether the provider has it. Its hold becomes unconfirmed
 *   settled   by batch_settle, settle or hold_end
 *   released  by release
 *   assumed   its hold stayed unconfirmed, and the ledger has charged or waived it */
#define PROTO_BATCH_STATES(X)                                                                      \
    X(1, creating) X(2, running) X(3, lost) X(4, settled) X(5, released) X(6, assumed)
#define X(number, name) PROTO_BATCH_##name = (number),
enum proto_batch_state { PROTO_BATCH_STATES(X) };
#undef X

const char *proto_batch_state_name(unsigned number); /* static text; "?" for an unknown number */
static inline bool proto_batch_ended(unsigned state)
{
    return state >= PROTO_BATCH_settled;
}

/* `marks` is the sum of these over all lines, modulo 2^64. custom_id: the text, not its JSON. */
uint64_t proto_batch_mark(struct proto_str custom_id);

/* ---- by the hold's token, as a settle ---- */
/* Makes an open hold a batch. The answer is its number in the org; numbers begin at 1.
 * provider: its name in the edges' configuration. api: the name of the lines' dialect, as "chat".
 * model: for people. file: the creator's own note, such as the id of the input file.
 * factor_ppm: as in settle. lines: requests in the batch. create_us: see above.
 * personal: the ids of the batch are signed for the key's member, not for the whole org.
 *
 * The hold's deadline becomes 7 days after its reserve. Its call ends for the limits on calls at once;
 * calls and tokens stay counted as they are, and nothing corrects them later. The batch is due in
 * create_us. Checks, in this order:
 *   MALFORMED          no hold; provider or api empty; lines 0; factor_ppm above PROTO_FACTOR_MAX;
 *                      create_us not from 1 to PROTO_BATCH_WAIT_MAX_US
 *   ORG_UNKNOWN, UNAUTHORISED_HOLD    as for a settle of a hold that can still change
 *   HOLD_UNKNOWN       there is no such hold that can still change
 *   OK, DUPLICATE      it is a batch that has not ended: the same number, and nothing changes
 *   HOLD_CLOSED        the hold is not open
 *   QUOTA_EXCEEDED     the org has had 2^32 - 1 batches */
#define PROTO_FIELDS_batch_open(F)                                                                 \
    F(UUID, hold, 0)                                                                               \
    F(SECRET, token, 0)                                                                            \
    F(STR, provider, PROTO_NAME_MAX)                                                               \
    F(STR, api, PROTO_BATCH_API_MAX)                                                               \
    F(STR, model, PROTO_NAME_MAX)                                                                  \
    F(STR, file, PROTO_NAME_MAX)                                                                   \
    F(U32, factor_ppm, 0)                                                                          \
    F(U32, lines, 0)                                                                               \
    F(U64, marks, 0)                                                                               \
    F(I64, create_us, 0)                                                                           \
    F(LEVEL, own, PROTO_LEVEL_OWN_BATCHES)                                                         \
    F(BOOL, personal, 0)
PROTO_DECLARE(batch_open)
/* Stores the provider's id. The batch is running, and due at once. Checks, in this order:
 *   MALFORMED          no hold, or no id
 *   ORG_UNKNOWN, UNAUTHORISED_HOLD    as above
 *   NOT_FOUND, HOLD_CLOSED            as for all
 *   HOLD_CLOSED        it is lost
 *   OK, DUPLICATE      it has this id: nothing changes
 *   BATCH_TAKEN        it has another id, or a batch of any org that is not forgotten has this one */
#define PROTO_FIELDS_batch_note(F)                                                                 \
    F(UUID, hold, 0)                                                                               \
    F(SECRET, token, 0)                                                                            \
    F(STR, id, PROTO_NAME_MAX)
PROTO_DECLARE(batch_note)

/* ---- by a service with the right `batches` ---- */
/* The batch is next due in rest_us. keep: the sender works on it, so it need not be due. Checks:
 *   MALFORMED          no hold; rest_us not from 1 to PROTO_BATCH_WAIT_MAX_US
 *   NOT_FOUND, HOLD_CLOSED            as for all
 *   BATCH_TAKEN        it is lost; or it is due later than now, and `keep` is not set */
#define PROTO_FIELDS_batch_take(F)                                                                 \
    F(UUID, hold, 0)                                                                               \
    F(I64, rest_us, 0)                                                                             \
    F(BOOL, keep, 0)
PROTO_DECLARE(batch_take)
/* With an id: as batch_note, without the token, and it does not change when the batch is due.
 * guessed: the id was found by `marks`. That decides who pays, but keys are never told such an id.
 * Without an id: the batch is lost, and never due again. If its hold is open, the deadline becomes now,
 * unless it is earlier. Checks without an id:
 *   MALFORMED          no hold
 *   NOT_FOUND, HOLD_CLOSED            as for all
 *   BATCH_TAKEN        it is not `creating` */
#define PROTO_FIELDS_batch_find(F)                                                                 \
    F(UUID, hold, 0)                                                                               \
    F(STR, id, PROTO_NAME_MAX)                                                                     \
    F(BOOL, guessed, 0)
PROTO_DECLARE(batch_find)
/* Pays the hold as a settle does, with the same answer and the same fee.
 * id: the batch's; empty: the provider has created none. groups: encoded batch_group (command.h), one
 * behind the other. answered: lines that the provider bills. unread: those of them that have no report.
 * status, provider: as in settle; only for reports.
 *
 * `priced` is the sum over the groups. Each costs what a settle of its units and option would, with the
 * class batch and the batch's factor, rounded once. But the price points are chosen by the group's `input`,
 * not by the sum of its units. `held` is the hold without its fee, as for an assumed one. If the hold has
 * no price row or is a direct client's, priced is 0, and `answered` takes the place of `unread`.
 *     cost = min(priced + floor(held x min(unread, lines) / lines), max(priced, held))
 * If that unread is above 0, the result is ESTIMATED. by_option: a row of an option has priced a group.
 * Checks, in this order:
 *   MALFORMED          no hold; unread above answered; groups cannot be decoded; a group has units, an
 *                      option or a factor that a settle must not have; id is empty, but groups or
 *                      answered is not
 *   NOT_FOUND, HOLD_CLOSED            as for all
 *   BATCH_TAKEN        id is not the batch's. So no batch is given back whose id has just been stored
 *   AMOUNT_OVERFLOW    as for a settle */
#define PROTO_FIELDS_batch_settle(F)                                                               \
    F(UUID, hold, 0)                                                                               \
    F(STR, id, PROTO_NAME_MAX)                                                                     \
    F(BIN, groups, PROTO_BATCH_GROUPS_BYTES)                                                       \
    F(U32, answered, 0)                                                                            \
    F(U32, unread, 0)                                                                              \
    F(U16, status, 0)                                                                              \
    F(STR, provider, PROTO_NAME_MAX)
PROTO_DECLARE(batch_settle)
/* Keeps what the provider says about a batch that has ended there, so that nobody need ask again. The
 * ledger cannot read `object` (edge/batch/poller/kept.h). It replaces an earlier one, and is forgotten
 * PROTO_BATCH_KEEP_US after batch_open. An empty one says that the provider has deleted the batch: it is
 * `gone` for good, and the upload that has its number as name is given back.
 *   NOT_FOUND          the org has no such batch, or it is forgotten */
#define PROTO_FIELDS_batch_keep(F)                                                                 \
    F(U32, batch, 0)                                                                               \
    F(BIN, object, PROTO_BATCH_OBJECT_MAX)
PROTO_DECLARE(batch_keep)
/* Counts an upload towards the org's max_stored, before the provider gets it. It counts as at least
 * PROTO_BATCH_STORE_MIN bytes, until the end of the hour (on the ledger's clock) in which ttl_us ends.
 * name: chosen by the edge; for requests without a file, the number of their batch.
 * bytes 0: gives the upload of that name back; OK also if none counts. Checks, in this order:
 *   MALFORMED          bytes negative; with bytes, ttl_us not from 1 to PROTO_BATCH_STORE_US
 *   OK, DUPLICATE      an upload of that name counts: nothing changes
 *   QUOTA_EXCEEDED     it does not fit. The shape short_of has `needed`, `held` (what counts now) and
 *                      `available` (max_stored), all in bytes */
#define PROTO_FIELDS_batch_store(F)                                                                \
    F(U64, name, 0)                                                                                \
    F(I64, bytes, 0)                                                                               \
    F(I64, ttl_us, 0)
PROTO_DECLARE(batch_store)

/* ---- by a key ---- */
/* Comes before requests to the provider that cost nothing. batch: that they are about; 0: none, or
 * several. deletes: they delete it, or its results.
 * A shared key, or all keys of a member, may cause max_requests at once, and so many more each minute.
 * So may the org, with PROTO_BATCH_ORG_TIMES as many. More requests than that limit need all of it, and
 * count in full. Checks, in this order:
 *   MALFORMED          requests 0
 *   KEY_...            as for a reserve
 *   NOT_FOUND          the batch is closed to the key
 *   BATCH_TAKEN        `deletes`, and the batch has not ended
 *   LIMIT_REQUESTS     with the shape `limited`: scope (key, then org), limit and wait_us */
#define PROTO_FIELDS_batch_use(F)                                                                  \
    F(U32, batch, 0)                                                                               \
    F(U16, requests, 0)                                                                            \
    F(BOOL, deletes, 0)
PROTO_DECLARE(batch_use)

/* ---- by an admin ---- */
/* Changes the fields that are `given` (fields.h). max_stored (bytes), max_requests: 0: the default.
 *   MALFORMED          max_stored negative, or max_requests above PROTO_BATCH_REQUESTS_MAX
 *   FORBIDDEN          another than the operator gives more than shared_list */
#define PROTO_FIELDS_batch_set(F)                                                                  \
    F(BOOL, shared_list, 0)                                                                        \
    F(I64, max_stored, 0)                                                                          \
    F(U32, max_requests, 0)                                                                        \
    F(U32, given, 0)
PROTO_DECLARE(batch_set)

/* ---- rows ----
 * The query `batches` has those of head.org, the latest first, until one is forgotten. With `of` (a
 * number) or else `name` (the provider's id) it has that one, or NOT_FOUND. For a key a guessed id is empty,
 * and `name` does not find that. A key gets only what its list has; a page may be empty and yet have a
 * `next`. But `name` finds each batch that is not closed to it. An edge of level 7 deletes results after
 * NOT_FOUND. So that answer to `of` has `next` 1 if the batch is closed or has not ended, and such an edge
 * gets FORBIDDEN (reshape.c).
 * From PROTO_LEVEL_OWN_BATCHES on, members and viewers get `id`, `file` and `marks` only of their own.
 * The query `batches_due` has the PROTO_BATCH_DUE_ROWS of all orgs that are due longest; equal ones by the
 * numbers of org and batch. With `name` it has the batch with that id, due or not, or NOT_FOUND. */
#define PROTO_FIELDS_tier(F) F(U32, above, 0)
PROTO_DECLARE(tier)
/* state: enum proto_batch_state. key: that made the hold. held: at batch_open, with the fee.
 * charged: when it ended, with the fee. create_by_us: the end of create_us. due_us: 0: never.
 * cancel: it has not ended, and its org is paused or deleted, or its key is revoked.
 * member: for whom its ids are signed; 0: the org. gone, object: of batch_keep; only a key gets the object.
 * Only for a service, and while it has not ended:
 *   price  the name of the hold's price row; empty: it has none
 *   tiers  each `above` but 0 of the hold's price row, once, rising
 *   twins  only with `of`, and if it has no id: other batches of all orgs that are creating or lost, and
 *          have the same provider and marks */
#define PROTO_FIELDS_batch_row(F)                                                                  \
    F(UUID, org, 0)                                                                                \
    F(U32, batch, 0)                                                                               \
    F(UUID, hold, 0)                                                                               \
    F(U8, state, 0)                                                                                \
    F(U32, key, 0)                                                                                 \
    F(STR, provider, PROTO_NAME_MAX)                                                               \
    F(STR, api, PROTO_BATCH_API_MAX)                                                               \
    F(STR, model, PROTO_NAME_MAX)                                                                  \
    F(STR, file, PROTO_NAME_MAX)                                                                   \
    F(STR, id, PROTO_NAME_MAX)                                                                     \
    F(BOOL, guessed, 0)                                                                            \
    F(U32, lines, 0)                                                                               \
    F(U64, marks, 0)                                                                               \
    F(I64, held, 0)                                                                                \
    F(I64, charged, 0)                                                                             \
    F(I64, created_us, 0)                                                                          \
    F(I64, create_by_us, 0)                                                                        \
    F(I64, due_us, 0)                                                                              \
    F(I64, ended_us, 0)                                                                            \
    F(BOOL, cancel, 0)                                                                             \
    F(U32, twins, 0)                                                                               \
    F(U32, factor_ppm, 0)                                                                          \
    F(STR, price, PROTO_NAME_MAX)                                                                  \
    F(LIST, tiers, tier)                                                                           \
    F(LEVEL, own, PROTO_LEVEL_OWN_BATCHES)                                                         \
    F(U32, member, 0)                                                                              \
    F(BOOL, gone, 0)                                                                               \
    F(BIN, object, PROTO_BATCH_OBJECT_MAX)
PROTO_DECLARE(batch_row)
/* The query `batch_quota`: the settings that are in force. stored: the bytes that count now. */
#define PROTO_FIELDS_batch_quota_row(F)                                                            \
    F(BOOL, shared_list, 0)                                                                        \
    F(I64, max_stored, 0)                                                                          \
    F(U32, max_requests, 0)                                                                        \
    F(I64, stored, 0)
PROTO_DECLARE(batch_quota_row)

#endif
