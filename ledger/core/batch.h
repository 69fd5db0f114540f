/* SPDX-License-Identifier: Apache-2.0
 * Looks up and updates the records of providers' batch jobs. The command handlers make the
 * decisions, by the rules in proto/batches.h.
 *
 * The queue m->batches orders the unfinished batches by the time of their next poll. It reuses
 * struct core_open_hold, with the org's number in `index` and the batch's number in `ordinal`. The
 * queue is kept in memory only, and a restart rebuilds it from the table batch_ref.
 */
#ifndef HOLDFAST_LEDGER_CORE_BATCH_H
#define HOLDFAST_LEDGER_CORE_BATCH_H

#include "ledger/core/handler.h"

/* A lookup returns the batch's record together with the org and the number that identify it. */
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
/* Returns the numeric id of the member who owns the API key `key`, or 0 if the key is shared. */
uint32_t core_batch_member(struct core_machine *m, const struct proto_uuid *org, uint32_t key);
/* Says what access the calling API key has to a batch of its org. OWN: the calling key, or another
 * key of the same member, created the batch. OPEN: a shared key other than the calling key created
 * the batch. CLOSED: the batch is private to a member, and the calling key may not see it. */
enum core_batch_tie { CORE_BATCH_OWN, CORE_BATCH_OPEN, CORE_BATCH_CLOSED };
enum core_batch_tie core_batch_tie(struct core_machine *m, const struct core_batching *y,
                                   const struct core_authority *who);
/* Finds the unfinished batch of `hold` and stores it in *y. If there is none, it answers command x
 * with an error and returns false. The command batch_open does not use this function. */
bool core_batch_live(struct core_machine *m, struct core_command *x, const struct proto_uuid *hold,
                     struct core_batching *y);

/* Creates a batch record with the org's next batch number. The caller must fill it in and schedule
 * it. */
struct core_batching core_batch_make(struct core_machine *m, const struct core_command *x,
                                     const struct proto_uuid *hold);
void core_batch_set_id(struct core_machine *m, const struct core_batching *y, struct proto_str id);
/* Returns the time of the batch's next poll, on the ledger's clock. See core_batch_ref.due_us for
 * the special values. */
int64_t core_batch_due_us(struct core_machine *m, const struct core_batching *y);
/* Sets the time of the batch's next poll. `due_us` has the same meaning as the result of
 * core_batch_due_us. */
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
