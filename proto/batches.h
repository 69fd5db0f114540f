/* SPDX-License-Identifier: Apache-2.0
 * Defines the commands, query rows and ledger rules for providers' batch jobs (F72). A *line* is
 * one request of a batch. In the ledger, a batch is one hold with an additional record. The record
 * outlives the edge that creates the batch, so the poller of any edge (edge/batch/poller) can
 * settle it. Amounts are nano-dollars.
 *
 *    batch_open --> creating --batch_note, batch_find--> running
 *                      '--batch_find without an id--> lost
 *    all three --> settled, released or assumed: as soon as the hold ends, in any way
 *
 * ---- The edge that creates a batch ----
 * The edge needs the configuration section [batches] (edge_config.batches.enabled) and
 * PROTO_LEVEL_BATCHES.
 *
 *   1. Send reserve for all lines at the prices of PROTO_CLASS_batch. tokens and most_tokens are 0:
 *      providers do not count batches in their per-minute limits either. The batch counts as one
 *      call.
 *   2. Send batch_open. From now on, a restart must not end the hold: remove the hold from the
 *      edge's journal.
 *   3. Create the batch, once. Never send that request again, nor to another provider. Send the
 *      request only if it will be answered or aborted within create_us of step 2.
 *      OpenAI: set metadata[PROTO_BATCH_METADATA] to the hold's UUID, in place of a client's value.
 *      Leave out output_expires_after. Anthropic has no metadata: there the poller needs the
 *      batch's fingerprint `marks` (see proto_batch_mark).
 *   4. If the provider answers with an id, repeat batch_note until the ledger answers. If the
 *      ledger's answer is HOLD_CLOSED, cancel the batch at the provider, and fail the call. If the
 *      provider has certainly created nothing (no connection, or a 4xx), send release. Otherwise (a
 *      timeout, a broken connection, a 5xx), do nothing. The poller finds out.
 *
 * A client may delete a batch or its result files only if proto_batch_ended(row.state).
 *
 * ---- Who may see a batch, from PROTO_LEVEL_OWN_BATCHES on ----
 * A batch is a key's *own* if that key, or a personal key of the same member, has made it. A batch
 * of a personal key is *closed* (hidden) to all keys that do not own it. A key that lists batches
 * sees only its own. If the org has set `shared_list`, the key sees every batch that is not closed
 * to it. Below PROTO_LEVEL_OWN_BATCHES, every key sees all batches of its org.
 *
 * A user who creates or rotates somebody else's personal key is the *maker* of the key's new
 * secret. The maker has *left* if they are no longer an active admin or owner. Once the maker has
 * left, the secret cannot access batches of any personal key, including the key that the secret
 * belongs to.
 *
 * ---- The poller ----
 *   1. Ask the query `batches_due`, and lease a batch with batch_take. The lease only avoids
 *      duplicate work.
 *   2. Ask the provider about the batch. If its id is unknown, search for it. Then send batch_find
 *      or, if the provider has created no batch, batch_settle without a charge.
 *   3. If the row has `cancel` set, cancel the batch at the provider. If the batch has ended, read
 *      its results, then batch_settle.
 *
 * ---- Rules for all commands ----
 * head.org must be the hold's org. A command gets NOT_FOUND if the hold is not a batch (except
 * batch_open), and HOLD_CLOSED if the batch has ended. An ended batch is forgotten when more than
 * PROTO_BATCH_KEEP_US have passed since its batch_open.
 *
 * A batch's hold is like any other, with two exceptions while it is open. The query `holds` leaves
 * it out, even if its key is revoked. hold_end may end it, even if its key is not revoked.
 */
#ifndef HOLDFAST_PROTO_BATCHES_H
#define HOLDFAST_PROTO_BATCHES_H

#include "proto/fields.h"

#define PROTO_BATCH_METADATA "holdfast_hold"
/* The fields create_us and rest_us may be at most 4 hours. */
#define PROTO_BATCH_WAIT_MAX_US INT64_C(14400000000)
/* The ledger keeps a batch for 45 days. Providers keep its results for 30 days. */
#define PROTO_BATCH_KEEP_US INT64_C(3888000000000)
/* An uploaded file lives for at most 30 days. */
#define PROTO_BATCH_STORE_US INT64_C(2592000000000)
/* By default, an org may store 10 GiB of uploads (max_stored). */
#define PROTO_BATCH_STORED INT64_C(10737418240)

enum {
    /* This is the default of max_requests: how many free-of-charge requests to providers an API key
     * may cause per minute. */
    PROTO_BATCH_REQUESTS = 300,
    PROTO_BATCH_REQUESTS_MAX = 1000000,
    /* All keys of an org together may use this multiple of max_requests. */
    PROTO_BATCH_ORG_TIMES = 3,
    PROTO_BATCH_STORE_MIN = 4096,   /* Every upload counts as at least this many bytes. */
    PROTO_BATCH_OBJECT_MAX = 20480, /* The `object` of batch_keep has at most this many bytes. */
    /* One page of the query `batches` scans at most this many batches. */
    PROTO_BATCH_SCAN_ROWS = 4096,
    PROTO_BATCH_API_MAX = 31,
    PROTO_BATCH_GROUPS_BYTES = 32 * 1024,
    PROTO_BATCH_DUE_ROWS = 64,
    /* A batch_row lists at most this many price tiers. A price row has the same maximum of price
     * points (price.h). */
    PROTO_MAX_tier = 64,
};

/* These are the states of a batch, as X(number, name). The numbers are stored, so never reuse one.
 *   lost      It is impossible to tell whether the provider has the batch. Its hold becomes
 *             unconfirmed.
 *   settled   The hold was charged by batch_settle, settle or hold_end.
 *   released  The hold was given back by release.
 *   assumed   The hold stayed unconfirmed, and the ledger has charged or waived it. */
#define PROTO_BATCH_STATES(X)                                                                      \
    X(1, creating) X(2, running) X(3, lost) X(4, settled) X(5, released) X(6, assumed)
#define X(number, name) PROTO_BATCH_##name = (number),
enum proto_batch_state { PROTO_BATCH_STATES(X) };
#undef X

/* Returns the state's name as a static string, or "?" for an unknown number. */
const char *proto_batch_state_name(unsigned number);
static inline bool proto_batch_ended(unsigned state)
{
    return state >= PROTO_BATCH_settled;
}

/* Hashes the custom_id of one line, given as plain text without JSON quoting. The sum over all
 * lines, modulo 2^64, is the batch's fingerprint `marks`. */
uint64_t proto_batch_mark(struct proto_str custom_id);

/* ---- commands that the hold's token authorises, like settle ---- */
/* batch_open turns an open hold into a batch. It returns the batch's number in the org, from 1.
 *   provider    is the provider's name in the edges' configuration.
 *   api         names the API of the lines, such as "chat".
 *   model       is only for display.
 *   file        is a note of the creating edge, such as the id of the input file.
 *   factor_ppm  scales the prices, as in settle.
 *   lines       is the number of requests in the batch.
 *   create_us   is how long the edge may take to create the batch at the provider.
 *   personal    says that the batch's ids are signed for the key's member, not for the whole org.
 *
 * The hold's deadline becomes 7 days after its reserve. The hold stops counting as a concurrent
 * call. The calls and tokens that the hold has counted against rate limits stay counted, and are
 * never corrected. The first poll is due after create_us. The ledger checks, in this order:
 *   MALFORMED          no hold; provider or api empty; lines 0; factor_ppm above PROTO_FACTOR_MAX;
 *                      create_us not from 1 to PROTO_BATCH_WAIT_MAX_US
 *   ORG_UNKNOWN, UNAUTHORISED_HOLD    the org or the token is wrong, as for settle
 *   HOLD_UNKNOWN       the hold does not exist, or is closed for good
 *   OK, DUPLICATE      the hold is already an unfinished batch, whose number is returned again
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
/* batch_note stores the provider's id of the batch. The batch becomes `running`, and its next poll
 * is due at once. The ledger checks, in this order:
 *   MALFORMED          no hold, or no id
 *   ORG_UNKNOWN, UNAUTHORISED_HOLD    as for batch_open
 *   NOT_FOUND, HOLD_CLOSED            see the rules for all commands
 *   HOLD_CLOSED        the batch is lost
 *   OK, DUPLICATE      the batch already has this id: nothing changes
 *   BATCH_TAKEN        the batch has another id, or this id belongs to a stored batch of any org */
#define PROTO_FIELDS_batch_note(F)                                                                 \
    F(UUID, hold, 0)                                                                               \
    F(SECRET, token, 0)                                                                            \
    F(STR, id, PROTO_NAME_MAX)
PROTO_DECLARE(batch_note)

/* ---- commands of a service with the right `batches` ---- */
/* batch_take leases a batch to a poller, by postponing its next poll until rest_us from now. With
 * `keep`, the sender renews its own lease, so the batch need not be due. The ledger checks:
 *   MALFORMED          no hold; rest_us not from 1 to PROTO_BATCH_WAIT_MAX_US
 *   NOT_FOUND, HOLD_CLOSED            see the rules for all commands
 *   BATCH_TAKEN        the batch is lost; or it is not due yet, and `keep` is not set */
#define PROTO_FIELDS_batch_take(F)                                                                 \
    F(UUID, hold, 0)                                                                               \
    F(I64, rest_us, 0)                                                                             \
    F(BOOL, keep, 0)
PROTO_DECLARE(batch_take)
/* batch_find reports the result of a poller's search for a batch whose id was unknown.
 *
 * With an id, it works like batch_note, but needs no token and does not reschedule the batch.
 * `guessed` says that the id was matched only by the fingerprint `marks`. Such an id decides who
 * pays, but is never shown to a key.
 *
 * Without an id, the batch becomes `lost`, and is never polled again. If its hold is open, a
 * deadline in the future moves to now. In this case the ledger checks:
 *   MALFORMED          no hold
 *   NOT_FOUND, HOLD_CLOSED            see the rules for all commands
 *   BATCH_TAKEN        the batch is not `creating` */
#define PROTO_FIELDS_batch_find(F)                                                                 \
    F(UUID, hold, 0)                                                                               \
    F(STR, id, PROTO_NAME_MAX)                                                                     \
    F(BOOL, guessed, 0)
PROTO_DECLARE(batch_find)
/* batch_settle charges the batch's hold like settle, with the same result and the same fee.
 *   id        is the provider's id of the batch, or is empty if the provider has created none.
 *   groups    holds the usage, as a sequence of encoded batch_group messages (command.h).
 *   answered  counts the lines that the provider bills.
 *   unread    counts the billed lines that have no usage report.
 * `status` and `provider` are only for reports, as in settle.
 *
 * In the formula below, `priced` is the total cost of the groups. Each group costs what a settle of
 * its units and option would, with the class batch and the batch's factor, rounded once. But the
 * price points are chosen by the group's `input`, not by the sum of its units. `held` is the held
 * amount without its fee, as for a hold that times out. If the hold has no price row or is a direct
 * client's, priced is 0, and `answered` takes the place of `unread`.
 *     cost = min(priced + floor(held x min(unread, lines) / lines), max(priced, held))
 * If `unread` in this formula is above 0, the result is flagged ESTIMATED. The charge has by_option
 * set if an option's price row was used for any group. The ledger checks, in this order:
 *   MALFORMED          no hold; unread above answered; groups cannot be decoded; a group has units,
 *                      an option or a factor that a settle must not have; id is empty, but groups
 *                      or answered is not
 *   NOT_FOUND, HOLD_CLOSED            see the rules for all commands
 *   BATCH_TAKEN        `id` differs from the stored id. So a batch whose id has just been stored
 *                      cannot be settled as never created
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
/* batch_keep caches the provider's description of a finished batch, so that nobody has to fetch it
 * again. `object` is opaque to the ledger (edge/batch/poller/kept.h). It replaces any earlier one,
 * and expires PROTO_BATCH_KEEP_US after batch_open. An empty object means that the provider has
 * deleted the batch. The batch is then permanently `gone`, and the upload whose `name` (see
 * batch_store) is the batch's number stops counting towards max_stored.
 *   NOT_FOUND          the org has no such batch, or it is forgotten */
#define PROTO_FIELDS_batch_keep(F)                                                                 \
    F(U32, batch, 0)                                                                               \
    F(BIN, object, PROTO_BATCH_OBJECT_MAX)
PROTO_DECLARE(batch_keep)
/* batch_store counts an upload towards the org's quota max_stored, before the provider gets it. The
 * upload counts as at least PROTO_BATCH_STORE_MIN bytes, until the end of the hour (on the ledger's
 * clock) in which ttl_us ends. The edge chooses `name` to identify the upload; for a batch without
 * a file, it is the batch's number. If `bytes` is 0, the named upload stops counting, and the
 * result is OK even if it is unknown. The ledger checks, in this order:
 *   MALFORMED          bytes negative; with bytes, ttl_us not from 1 to PROTO_BATCH_STORE_US
 *   OK, DUPLICATE      an upload of that name is already counted: nothing changes
 *   QUOTA_EXCEEDED     the upload does not fit. The result (short_of) has `needed`, `held` (what
 *                      counts now) and `available` (max_stored), all in bytes */
#define PROTO_FIELDS_batch_store(F)                                                                \
    F(U64, name, 0)                                                                                \
    F(I64, bytes, 0)                                                                               \
    F(I64, ttl_us, 0)
PROTO_DECLARE(batch_store)

/* ---- commands of an API key ---- */
/* batch_use rate-limits the requests to a provider that cost no money. An edge sends the command
 * before it makes such requests. `batch` is the batch that the requests concern, or 0 for none or
 * several. `deletes` says that the requests delete the batch or its results.
 *
 * A shared key, or all keys of one member together, have an allowance of max_requests, which
 * refills in one minute. The org's allowance is PROTO_BATCH_ORG_TIMES times as large. A command
 * that asks for more than a whole allowance passes only while the allowance is full, and all its
 * requests are counted. The ledger checks, in this order:
 *   MALFORMED          requests 0
 *   KEY_...            as for a reserve
 *   NOT_FOUND          the batch is closed to the key
 *   BATCH_TAKEN        `deletes`, and the batch has not ended
 *   LIMIT_REQUESTS     the result body `limited` has scope (key, then org), limit and wait_us */
#define PROTO_FIELDS_batch_use(F)                                                                  \
    F(U32, batch, 0)                                                                               \
    F(U16, requests, 0)                                                                            \
    F(BOOL, deletes, 0)
PROTO_DECLARE(batch_use)

/* ---- commands of an admin ---- */
/* batch_set changes the org's batch settings that the mask `given` selects (fields.h). For
 * max_stored (in bytes) and max_requests, 0 means the default.
 *   MALFORMED          max_stored negative, or max_requests above PROTO_BATCH_REQUESTS_MAX
 *   FORBIDDEN          the sender is not the operator, and changes more than shared_list */
#define PROTO_FIELDS_batch_set(F)                                                                  \
    F(BOOL, shared_list, 0)                                                                        \
    F(I64, max_stored, 0)                                                                          \
    F(U32, max_requests, 0)                                                                        \
    F(U32, given, 0)
PROTO_DECLARE(batch_set)

/* ---- rows ----
 * The query `batches` lists the batches of head.org, newest first, and stops at the first expired
 * one. With `of` (a batch's number) or else `name` (the provider's id), it returns that batch or
 * NOT_FOUND.
 *
 * An API key gets only the batches that it may list, so a page may be empty and still have a
 * `next`. With `name`, a key finds any batch that is not closed to that key. A key never sees a
 * guessed id, and cannot search for one. From PROTO_LEVEL_OWN_BATCHES on, members and viewers see
 * `id`, `file` and `marks` only for their own batches.
 *
 * An edge of feature level 7 takes NOT_FOUND as permission to delete a batch's results. This is
 * unsafe if `of` names a batch that the key may not list, and the batch is closed to the key or has
 * not ended. In that case NOT_FOUND comes with `next` set to 1, which reshape.c turns into
 * FORBIDDEN for such an edge.
 *
 * The query `batches_due` returns up to PROTO_BATCH_DUE_ROWS batches of all orgs, the most overdue
 * first. Ties are ordered by the numbers of org and batch. With `name`, it returns the batch with
 * that id, due or not, or NOT_FOUND. */
#define PROTO_FIELDS_tier(F) F(U32, above, 0)
PROTO_DECLARE(tier)
/* This row describes one batch.
 *   state         is an enum proto_batch_state.
 *   key           is the API key that reserved the hold.
 *   held          is the amount that was held at batch_open, including the fee.
 *   charged       is the amount that was charged at the end, including the fee.
 *   create_by_us  is the deadline for creating the batch at the provider.
 *   due_us        is the time of the next poll, or 0 if there is none.
 *   cancel        is set for an unfinished batch whose org is paused or deleted, or whose key is
 *                 revoked.
 *   member        is the member for whom the batch's ids are signed, or 0 for the whole org.
 *   gone, object  come from batch_keep. Only an API key gets the object.
 * Only a service gets the following fields, and only for an unfinished batch:
 *   price         names the hold's price row, or is empty if there is none.
 *   tiers         lists the distinct nonzero thresholds (`above`) of that price row, in ascending
 *                 order.
 *   twins         counts the other `creating` or `lost` batches of all orgs with the same provider
 *                 and marks. It is set only if `of` asks for a batch that has no id. */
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
/* The query `batch_quota` returns the org's effective batch settings. `stored` is the number of
 * uploaded bytes that currently count towards max_stored. */
#define PROTO_FIELDS_batch_quota_row(F)                                                            \
    F(BOOL, shared_list, 0)                                                                        \
    F(I64, max_stored, 0)                                                                          \
    F(U32, max_requests, 0)                                                                        \
    F(I64, stored, 0)
PROTO_DECLARE(batch_quota_row)

#endif
