/* SPDX-License-Identifier: Apache-2.0
 * A batch is a set of LLM requests that a provider processes asynchronously. The ledger holds money
 * for the batch, and the gateway polls the provider until the batch ends. This file looks up and
 * updates the ledger's records of batches. The command handlers decide which changes are allowed,
 * by the rules in proto/message/batches.h.
 *
 * The queue m->batches orders the unfinished batches by the time of their next poll. Its entries
 * reuse struct core_open_hold, with the org's numeric id in `index` and the batch's numeric id in
 * `ordinal`. The queue is kept in memory only, and a restart rebuilds it from the table batch_ref.
 */
#ifndef HOLDFAST_LEDGER_CORE_BATCH_BATCH_H
#define HOLDFAST_LEDGER_CORE_BATCH_BATCH_H

#include "ledger/core/handler.h"

/* This is the result of a lookup: the batch's record, its org, and its numeric id in that org. */
struct core_batching {
    struct proto_uuid org_id;
    uint32_t number;
    struct core_batch *b; /* The record is NULL if the batch does not exist or has expired. */
};

struct core_batching core_batch_get(struct core_machine *m, const struct proto_uuid *org,
                                    uint32_t number);
struct core_batching core_batch_of_hold(struct core_machine *m, const struct proto_uuid *org,
                                        const struct proto_uuid *hold);
struct core_batching core_batch_of_id(struct core_machine *m, struct proto_str id);
uint32_t core_batch_last(struct core_machine *m, const struct proto_uuid *org);
/* Returns the numeric id of the member who owns the API key with the id `key`. Returns 0 for a
 * shared key, which belongs to no member. */
uint32_t core_batch_member(struct core_machine *m, const struct proto_uuid *org, uint32_t key);
/* Says what access the calling API key has to a batch of its org:
 *
 * - OWN: The batch was created with the calling key, or with another key of the same member.
 * - OPEN: The batch was created with another key, and that key is shared (it belongs to no member).
 * - CLOSED: The batch is private to a member, and the calling key may not see it. */
enum core_batch_tie { CORE_BATCH_OWN, CORE_BATCH_OPEN, CORE_BATCH_CLOSED };
enum core_batch_tie core_batch_tie(struct core_machine *m, const struct core_batching *y,
                                   const struct core_authority *who);
/* Finds the unfinished batch whose money is reserved by `hold`, and stores the batch in *y. If
 * there is none, the function answers command x with an error and returns false. Do not use it for
 * the command batch_open, which creates the batch. */
bool core_batch_live(struct core_machine *m, struct core_command *x, const struct proto_uuid *hold,
                     struct core_batching *y);

/* Creates a batch record with the org's next batch id. The caller must fill in the record, and call
 * core_batch_schedule. */
struct core_batching core_batch_make(struct core_machine *m, const struct core_command *x,
                                     const struct proto_uuid *hold);
void core_batch_set_id(struct core_machine *m, const struct core_batching *y, struct proto_str id);
/* Returns the time of the batch's next poll, on the ledger's clock. Two values mean that no poll
 * follows: 0 for a batch that has ended, and INT64_MAX for a "lost" batch. A batch is lost if the
 * gateway cannot tell whether the provider has received it. */
int64_t core_batch_due_us(struct core_machine *m, const struct core_batching *y);
/* Sets the time of the batch's next poll, on the ledger's clock. Two values stop the polls. Pass 0
 * if the batch has ended. Pass INT64_MAX if the batch is "lost": the gateway cannot tell whether
 * the provider has received it. */
void core_batch_schedule(struct core_machine *m, const struct core_batching *y, int64_t due_us);
/* Marks a batch as ended after its hold was charged or released. `command` is the command that
 * ended the hold, or NULL if the hold timed out. */
void core_batch_end(struct core_machine *m, const struct proto_uuid *org,
                    const struct proto_uuid *hold, const struct proto_command *command,
                    int64_t charged);
/* Puts a stored batch_ref record back into the queue m->batches. core_machine_restore_open calls it
 * at startup. */
__attribute__((warn_unused_result)) int core_batch_restore(struct core_machine *m,
                                                           const void *value, size_t vlen);

/* ---- batch_quota.c ---- */
/* Returns the org's batch settings, with the defaults filled in. */
struct core_batch_quota core_batch_quota(struct core_machine *m, const struct proto_uuid *org);
void core_batch_give_back(struct core_machine *m, const struct proto_uuid *org, uint64_t name);

/* ---- batch_keep.c ---- */
/* Appends to `to` the provider's final description of the batch, if the command batch_keep has
 * stored one. */
void core_batch_object(struct core_machine *m, const struct core_batching *y,
                       struct proto_writer *to);

#endif
