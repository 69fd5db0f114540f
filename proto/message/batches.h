/* SPDX-License-Identifier: Apache-2.0
 * Defines the commands, query rows and ledger rules for batch jobs (F72). A *batch* is a set of
 * requests that an LLM provider processes in the background. A *line* is one of these requests. A
 * batch has two identifiers: the ledger assigns its *number*, and the provider assigns its *id*.
 * Amounts are nano-dollars.
 *
 * An *edge* (a gateway process) reserves the money for the whole batch as one *hold*. The ledger
 * stores a batch record with that hold. The *poller* (edge/batch/poller) is a service in an edge
 * that waits for the provider to finish the batch, and then settles (charges) the hold. Any edge's
 * poller can do this, even if the edge that created the batch has stopped.
 *
 * A batch goes through these states:
 *
 *    batch_open --> creating --batch_note, batch_find--> running
 *                      '--batch_find without an id--> lost
 *    creating, running or lost --the hold ends in any way--> settled, released or assumed
 *
 * ---- The edge that creates a batch ----
 * The edge needs the configuration section [batches] (edge_config.batches.enabled), and the cluster
 * needs the feature level PROTO_LEVEL_BATCHES.
 *
 *   1. Send one `reserve` command for all lines, at the prices of PROTO_CLASS_batch. Set its
 *      `tokens` and `most_tokens` to 0, so that the batch does not count against token rate limits.
 *      Providers do not count batches in their per-minute limits either. The batch counts as one
 *      call.
 *   2. Send batch_open. Remove the hold from the edge's journal of open holds, because a restart of
 *      the edge must no longer end the hold.
 *   3. Ask the provider to create the batch. Never retry that request, at this or another provider.
 *      Send it only if it will be answered or aborted within batch_open.create_us after step 2.
 *      For OpenAI, set metadata[PROTO_BATCH_METADATA] to the hold's UUID, replacing any value from
 *      the client, and leave out output_expires_after. Anthropic has no metadata, so the poller
 *      recognises the batch by its fingerprint `marks`: a hash of the custom_id of all lines.
 *   4. If the provider answers with an id, repeat batch_note until the ledger answers. If the
 *      ledger's answer is HOLD_CLOSED, cancel the batch at the provider, and fail the call. If the
 *      provider has certainly created nothing (no connection, or a 4xx), send `release`. Otherwise
 *      (a timeout, a broken connection, a 5xx), do nothing: the poller will find out whether the
 *      batch exists.
 *
 * A client may delete a batch or its result files only if proto_batch_ended(row.state).
 *
 * ---- Who may see a batch, from PROTO_LEVEL_OWN_BATCHES on ----
 * In this header, "key" means an API key. A *personal* key belongs to one member of the org, and a
 * *shared* key belongs to no member.
 *
 * A key *owns* the batches that it has created. All personal keys of one member own each other's
 * batches. A batch that a personal key has created is *closed* (hidden) to all keys that do not own
 * the batch.
 *
 * The org's setting `shared_list` decides which batches a key can list. If the setting is off, the
 * key lists the batches that it owns. If the setting is on, the key also lists the batches of all
 * shared keys. Below PROTO_LEVEL_OWN_BATCHES, every key sees all batches of its org.
 *
 * An admin who creates or rotates somebody else's personal key sees the key's new secret. That
 * admin is the secret's *maker*. When the maker is no longer an active admin or owner of the org,
 * the maker has *left*, but may still know the secret. So the secret then loses access to all
 * batches that personal keys have created, including the batches of the key itself.
 *
 * ---- The poller ----
 *   1. Send the query `batches_due`, and lease one of its batches with batch_take. The lease only
 *      keeps other pollers from doing the same work.
 *   2. Ask the provider about the batch. If the ledger lacks the provider's id of the batch, search
 *      the provider's batches, and report the result with batch_find. If the provider has created
 *      no batch, send batch_settle without a charge instead.
 *   3. If the batch's row has `cancel` set, cancel the batch at the provider. If the provider has
 *      finished the batch, read its results, and send batch_settle.
 *
 * ---- Rules for all commands ----
 * The org in the command's header (head.org) must be the hold's org. A command other than
 * batch_open gets NOT_FOUND if its hold is not a batch. A command gets HOLD_CLOSED if the batch has
 * ended. The ledger forgets an ended batch when more than PROTO_BATCH_KEEP_US have passed since its
 * batch_open.
 *
 * While a batch's hold is open, it differs from other holds in two ways:
 * - The query `holds` never lists the hold, even if its key is revoked.
 * - The command hold_end may end the hold, even if its key is not revoked.
 */
#ifndef HOLDFAST_PROTO_MESSAGE_BATCHES_H
#define HOLDFAST_PROTO_MESSAGE_BATCHES_H

#include "proto/wire/fields.h"

#define PROTO_BATCH_METADATA "holdfast_hold"
/* batch_open.create_us and batch_take.rest_us may be at most 4 hours. */
#define PROTO_BATCH_WAIT_MAX_US INT64_C(14400000000)
/* The ledger keeps a batch for 45 days. Providers keep its results for 30 days. */
#define PROTO_BATCH_KEEP_US INT64_C(3888000000000)
/* An uploaded file lives for at most 30 days. */
#define PROTO_BATCH_STORE_US INT64_C(2592000000000)
/* By default, an org may store 10 GiB of uploads (max_stored). */
#define PROTO_BATCH_STORED INT64_C(10737418240)

enum {
    /* Some requests to a provider are free of charge, such as deleting a batch. The org's setting
     * max_requests limits how many of them an API key may cause per minute. This is its default. */
    PROTO_BATCH_REQUESTS = 300,
    PROTO_BATCH_REQUESTS_MAX = 1000000,
    /* All API keys of an org together may cause PROTO_BATCH_ORG_TIMES * max_requests free-of-charge
     * requests per minute. */
    PROTO_BATCH_ORG_TIMES = 3,
    PROTO_BATCH_STORE_MIN = 4096,   /* Every upload counts as at least this many bytes. */
    PROTO_BATCH_OBJECT_MAX = 20480, /* The `object` of batch_keep has at most this many bytes. */
    /* One page of the query `batches` scans at most this many batches. */
    PROTO_BATCH_SCAN_ROWS = 4096,
    PROTO_BATCH_API_MAX = 31,
    PROTO_BATCH_GROUPS_BYTES = 32 * 1024,
    PROTO_BATCH_DUE_ROWS = 64,
    /* A batch_row lists at most this many price tiers (input sizes above which another price
     * applies). The same maximum applies to the number of prices that one model has in the price
     * catalogue (proto/rules/price.h). */
    PROTO_MAX_tier = 64,
};

/* These are the states of a batch, as X(number, name). The numbers are stored, so never reuse one.
 *   lost      It is impossible to tell whether the provider has the batch. Its hold becomes
 *             *unconfirmed*: the hold is past its deadline, and its cost is unknown.
 *   settled   The hold was charged by batch_settle, settle or hold_end.
 *   released  The command `release` has freed the held money.
 *   assumed   The hold stayed unconfirmed for too long, so the ledger has charged or waived it. */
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

/* Hashes the custom_id of one line, given as plain text without JSON quoting. The sum of these
 * hashes over all lines, modulo 2^64, is the batch's fingerprint `marks`. */
uint64_t proto_batch_mark(struct proto_str custom_id);

/* ---- commands that are authorised by the hold's secret token, as `settle` is ---- */
/* batch_open turns an open hold into a batch. It returns the batch's *number*: an id that counts
 * up from 1 in each org.
 *   provider    is the provider's name in the edges' configuration.
 *   api         names the API of the lines, such as "chat".
 *   model       is only for display.
 *   file        is opaque to the ledger. The edge stores a hash of the client's request in it.
 *   factor_ppm  multiplies the prices, in millionths, as in the command `settle`.
 *   lines       is the number of requests in the batch.
 *   create_us   is how long the edge may take to create the batch at the provider.
 *   personal    says that the batch and file ids that clients get are valid only for the API key's
 *               member, not for the whole org. Edges sign these ids (edge/batch/tail.h).
 *
 * The hold's deadline moves to 7 days after the money was reserved. The hold stops counting as a
 * concurrent call. The calls and tokens that the hold has counted against rate limits stay counted,
 * and are never corrected. The first poll is due after create_us.
 *
 * The ledger checks, in this order:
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

/* ---- commands that need a service credential with the permission `batches` ---- */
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
 * `guessed` says that the id was matched only by the fingerprint `marks`. A guessed id is used to
 * charge the hold, but is never shown to an API key.
 *
 * Without an id, the batch becomes `lost`, and is never polled again. If its hold is open and has
 * not expired yet, the hold expires now. For a command without an id, the ledger checks:
 *   MALFORMED          no hold
 *   NOT_FOUND, HOLD_CLOSED            see the rules for all commands
 *   BATCH_TAKEN        the batch is not `creating` */
#define PROTO_FIELDS_batch_find(F)                                                                 \
    F(UUID, hold, 0)                                                                               \
    F(STR, id, PROTO_NAME_MAX)                                                                     \
    F(BOOL, guessed, 0)
PROTO_DECLARE(batch_find)
/* batch_settle charges the batch's hold. Its result and fee are those of the command `settle`.
 *   id        is the provider's id of the batch, or is empty if the provider has created none.
 *   groups    holds the usage, as a sequence of encoded batch_group messages (command.h). A *group*
 *             totals the units (such as tokens) of lines that have the same prices.
 *   answered  counts the lines that the provider bills.
 *   unread    counts the billed lines that have no usage report.
 * `status` and `provider` are only for reports, as in settle.
 *
 * The ledger charges the reported usage, plus a share of the hold for each unread line:
 *     cost = min(priced + floor(held x min(unread, lines) / lines), max(priced, held))
 * - `priced` is the total cost of the groups. Each group is priced like a `settle` with the group's
 *   `units` and `option`, PROTO_CLASS_batch and the batch's factor_ppm, and is rounded once. But
 *   the price tier depends on the group's `input` (the input size of one line), not on its total
 *   units.
 * - `held` is the held amount without its fee, as for a hold that times out.
 * - The ledger cannot price the groups if the hold has no row in the price catalogue, or was
 *   reserved without a model (by a direct client of the ledger). Then `priced` is 0, and the
 *   formula uses `answered` in place of `unread`.
 *
 * If `unread` in this formula is above 0, the result is flagged ESTIMATED. The price catalogue may
 * have separate prices for a group's `option`, such as "priority". If any group was charged at such
 * prices, the result has by_option set.
 *
 * The ledger checks, in this order:
 *   MALFORMED          no hold; unread above answered; groups cannot be decoded; a group has units,
 *                      an option or a factor that `settle` would refuse; id is empty, but groups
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
 * again. `object` is that description, and is opaque to the ledger (edge/batch/poller/kept.h). It
 * replaces any earlier description, and expires PROTO_BATCH_KEEP_US after batch_open.
 *
 * An empty `object` means that the provider has deleted the batch. The batch's row then has `gone`
 * set for good. If batch_store has counted an upload under the batch's number, that upload stops
 * counting towards the org's storage quota max_stored. The ledger checks:
 *   NOT_FOUND          the org has no such batch, or the ledger has forgotten it */
#define PROTO_FIELDS_batch_keep(F)                                                                 \
    F(U32, batch, 0)                                                                               \
    F(BIN, object, PROTO_BATCH_OBJECT_MAX)
PROTO_DECLARE(batch_keep)
/* batch_store counts an upload towards the org's storage quota max_stored. An edge sends the
 * command before it passes the upload to the provider.
 *   name    is an id that the edge chooses for the upload. For a batch without an input file, it is
 *           the batch's number.
 *   bytes   is the upload's size. At least PROTO_BATCH_STORE_MIN bytes are counted. If `bytes` is
 *           0, the upload stops counting, and the result is OK even if `name` is unknown.
 *   ttl_us  is how long the upload counts. The end of that time is rounded up to a full hour on the
 *           ledger's clock.
 * The ledger checks, in this order:
 *   MALFORMED          bytes negative; bytes positive and ttl_us not from 1 to PROTO_BATCH_STORE_US
 *   OK, DUPLICATE      an upload of that name is already counted: nothing changes
 *   QUOTA_EXCEEDED     the upload does not fit. The result (short_of) has `needed`, `held` (what
 *                      counts now) and `available` (max_stored), all in bytes */
#define PROTO_FIELDS_batch_store(F)                                                                \
    F(U64, name, 0)                                                                                \
    F(I64, bytes, 0)                                                                               \
    F(I64, ttl_us, 0)
PROTO_DECLARE(batch_store)

/* ---- commands of an API key ---- */
/* batch_use rate-limits free-of-charge requests to a provider. An edge sends the command before it
 * makes such requests. `batch` is the number of the batch that the requests concern, or 0 for none
 * or several. `deletes` says that the requests delete the batch or its results.
 *
 * Each shared key has an allowance of max_requests requests, which refills in one minute. All
 * personal keys of one member share one such allowance. The whole org also has an allowance, which
 * is PROTO_BATCH_ORG_TIMES times as large.
 *
 * `requests` says how many requests the edge will make. If that is more than a full allowance, the
 * command succeeds only while the allowance is completely unused. All the requests are still
 * counted. The ledger checks, in this order:
 *   MALFORMED          `requests` is 0
 *   KEY_...            the API key is refused, as for the command `reserve`
 *   NOT_FOUND          the batch is closed (hidden) to the key
 *   BATCH_TAKEN        `deletes` is set, and the batch has not ended
 *   LIMIT_REQUESTS     the key's allowance (checked first) or the org's is used up. The result body
 *                      `limited` says which in `scope`, and also has `limit` and `wait_us` */
#define PROTO_FIELDS_batch_use(F)                                                                  \
    F(U32, batch, 0)                                                                               \
    F(U16, requests, 0)                                                                            \
    F(BOOL, deletes, 0)
PROTO_DECLARE(batch_use)

/* ---- commands of an admin ---- */
/* batch_set changes the org's batch settings that the mask `given` selects (proto/wire/fields.h). For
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
 * The query `batches` lists the batches of the org head.org, newest first, and stops at the first
 * expired one. To ask for one batch, set the query's `of` to the batch's number, or its `name` to
 * the provider's id. `of` takes precedence. The answer is that batch or NOT_FOUND.
 *
 * An API key gets only the batches that it may list. So a page may be empty although its cursor
 * `next` says that more pages follow. With `name`, a key finds any batch that is not closed
 * (hidden) to that key. A key never sees a guessed id (see batch_find), and cannot search for one.
 * From PROTO_LEVEL_OWN_BATCHES on, users with the role member or viewer see `id`, `file` and
 * `marks` only for their own batches.
 *
 * If `of` names an existing batch that the key may not list, the answer is NOT_FOUND.
 *
 * The query `batches_due` returns up to PROTO_BATCH_DUE_ROWS batches of all orgs that are due for a
 * poll, the most overdue first. Ties are ordered by the numeric ids of org and batch. If `name` is
 * set to the provider's id of a batch, the query returns that batch, due or not, or NOT_FOUND. */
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
 *   member        is the only member of the org who may use the batch id and file ids that edges
 *                 sign and give to clients. It is 0 if the whole org may use these ids.
 *   gone          says that the provider has deleted the batch.
 *   object        is the provider's description of the finished batch, as batch_keep has cached it.
 *                 The field is filled only if an API key sends the query.
 * Only a service, such as the poller, gets the following fields, and only for an unfinished batch:
 *   price         names the hold's row in the price catalogue, or is empty if there is none.
 *   tiers         lists the input sizes (`above`) at which that row's prices change. The sizes are
 *                 distinct, nonzero and in ascending order.
 *   twins         counts the other `creating` or `lost` batches of all orgs with the same provider
 *                 and fingerprint `marks`. It is set only if the query asks for this batch by
 *                 number (`of`), and the provider's id of the batch is unknown. */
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
