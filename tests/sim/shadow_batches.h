/* SPDX-License-Identifier: Apache-2.0
 * This part of the shadow (the ledger's reference model, see shadow.h) covers batches and notes,
 * which belong to feature levels 7 and 8 (proto/message/batches.h, proto/message/note.h).
 *
 * A *batch* is a set of requests that a provider processes asynchronously. One *hold* sets money
 * aside for the whole batch. A *note* stores data from another gateway, such as a team's metadata.
 */
#ifndef HOLDFAST_TESTS_SIM_SHADOW_BATCHES_H
#define HOLDFAST_TESTS_SIM_SHADOW_BATCHES_H

#include "tests/sim/shadow_billing.h"

enum {
    SHADOW_BATCHES = 1000,
    SHADOW_NOTES = 1000,
    /* The simulator uses this many different names for uploaded files. */
    SHADOW_UPLOADS = 16,
    SHADOW_RATIONS = 256,
    /* If a request in a batch has more input tokens than this, it is charged at the second price
     * tier. */
    SHADOW_TIER = 1000,
};

struct shadow;
struct shadow_hold;
struct shadow_sender;

struct shadow_batch {
    struct shadow_hold *hold;
    /* `row` is the answer that the real ledger must give to a query for this batch. The row's
     * strings, and the fields that are computed at query time, are not filled in here. */
    struct proto_batch_row row;
    struct shadow_name provider, id;
    int64_t opened_us, due_us; /* Both times are on the ledger's clock. */
    /* The command batch_keep stores the provider's description of the batch. The shadow keeps no
     * copy, because shadow_object(object_at, object_n) generates the same bytes again. */
    uint32_t object_n;
    uint8_t object_at;
};

/* Holds one org's batch settings, and how much of its storage and request quotas is used. All times
 * are on the ledger's clock, which is the time that log entries carry. */
struct shadow_quota {
    bool shared_list;
    int64_t max_stored;
    uint32_t max_requests;
    struct {
        int64_t bytes, ends_us;
    } upload[SHADOW_UPLOADS];
    /* Each API key, each member and the org have a request quota that refills over time. These
     * fields hold the time at which each quota will be completely refilled. */
    int64_t key_us[SHADOW_RATIONS], member_us[SHADOW_RATIONS], org_us;
};

struct shadow_note {
    unsigned org, kind;
    uint32_t subject;
    struct shadow_name id, text; /* An empty text marks a deleted note. */
};

/* ---- shadow_batches.c ---- */
unsigned shadow_batch_values(const struct proto_command *c);
/* Executes batch_open or batch_note. The sender of these commands authenticates with the secret
 * token of the batch's hold. */
void shadow_batch_by_token(struct shadow *s, const struct proto_command *c, struct proto_result *r);
void shadow_batch_by_poller(struct shadow *s, unsigned org, const struct proto_command *c,
                            struct proto_result *r);
/* Ends the hold's batch, with `state` as its final state. Does nothing unless the hold has an
 * unfinished batch. */
void shadow_batch_end(const struct shadow *s, struct shadow_hold *h, unsigned state,
                      int64_t charged);
bool shadow_batch_is_kept(const struct shadow *s, const struct shadow_batch *b);

/* ---- shadow_batches_quota.c ---- */
/* Returns n bytes of test data whose values count up from `at`. n is at most
 * PROTO_BATCH_OBJECT_MAX. */
struct proto_str shadow_object(uint8_t at, uint32_t n);
unsigned shadow_quota_values(const struct proto_command *c);
/* Executes batch_keep, batch_store, batch_use or batch_set. */
void shadow_quota(struct shadow *s, unsigned org, const struct shadow_sender *by,
                  const struct proto_command *c, struct proto_result *r);
struct proto_batch_quota_row shadow_quota_row(const struct shadow *s, unsigned org);
bool shadow_batch_is_own(const struct shadow *s, const struct shadow_batch *b,
                         const struct shadow_cred *who);
bool shadow_batch_is_closed(const struct shadow *s, const struct shadow_batch *b,
                            const struct shadow_cred *who);

/* ---- shadow_notes.c ---- */
unsigned shadow_note_values(const struct proto_note_put *v);
unsigned shadow_note_put(struct shadow *s, unsigned org, const struct proto_note_put *v);
bool shadow_note_is_there(const struct shadow *s, const struct shadow_note *n);

/* ---- shadow_batches_check.c ---- */
/* Compares the real state machine's batches and notes with the shadow's. Returns a description of a
 * difference, or NULL. */
const char *shadow_batches_differ(const struct shadow *s, struct core_machine *m);

#endif
