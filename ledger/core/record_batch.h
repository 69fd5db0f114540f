/* SPDX-License-Identifier: Apache-2.0
 * Defines the stored records of providers' batch jobs. record.h includes this file, and explains
 * how records are laid out.
 */
#ifndef HOLDFAST_LEDGER_CORE_RECORD_BATCH_H
#define HOLDFAST_LEDGER_CORE_RECORD_BATCH_H

#include "ledger/core/record_billing.h"
#include "proto/batches.h"

/* This record stores one batch. Its fields are explained at batch_row in proto/batches.h. */
struct core_batch {
    struct proto_uuid hold;
    /* The record expires at this time on the ledger's clock. The value is INT64_MAX until the batch
     * ends. */
    int64_t keep_until_us;
    int64_t opened_us; /* The batch was opened at this time on the ledger's clock. */
    int64_t created_us, create_by_us, ended_us;
    int64_t held, charged;
    uint64_t marks;
    uint32_t key, lines, factor_ppm;
    uint8_t state, guessed;
    /* `personal` says that the batch's ids are signed for the member who owns the API key, not for
     * the whole org. `gone` says that the provider has deleted the batch. Both flags are used from
     * PROTO_LEVEL_OWN_BATCHES on. */
    uint8_t personal, gone;
    struct core_text provider, api, model, file, id;
};

/* This index record points to a batch. It is kept small, because a restart reads all of these
 * records. Its lookup key has one of three forms:
 *   'h', org, hold       finds the batch of a hold, and stores when it is polled next
 *   'i', provider's id   finds a batch by the id that the provider gave it
 *   'n', org             stores in `batch` the org's highest batch number */
struct core_batch_ref {
    struct proto_uuid org;
    int64_t keep_until_us; /* This record expires at the same time as its batch. */
    /* The batch is polled next at this time on the ledger's clock. The value is INT64_MAX for a
     * lost batch. It is 0 for an ended batch, and in the 'i' and 'n' records. */
    int64_t due_us;
    uint32_t batch, org_number;
};

/* This record stores an org's batch settings, as the command batch_set gives them. */
struct core_batch_quota {
    int64_t max_stored;
    uint32_t max_requests;
    uint8_t shared_list;
    uint8_t pad[3];
};

/* This record is a quota counter that expires at keep_until_us on the ledger's clock. Its lookup
 * key consists of the org, a letter and a number:
 *   'u', an upload's name     counts the bytes of that upload
 *   'h', an hour since 1970   counts the bytes of all uploads that expire in that hour
 *   'd', a day since 1970     counts the bytes of all uploads that expire on that day
 *   'k', 'm' or 'o', number   limits the request rate of a key, a member or the org (number 0). It
 *                             counts no bytes; the full allowance is back at keep_until_us */
struct core_batch_count {
    int64_t keep_until_us, bytes;
};

/* The provider's description of a batch (see batch_keep) is stored in pieces of this size. The
 * first piece that is not full ends the description. */
enum { CORE_BATCH_PIECE_BYTES = 1012 };
struct core_batch_piece {
    int64_t keep_until_us; /* The piece expires at this time on the ledger's clock. */
    uint32_t n;
    uint8_t bytes[CORE_BATCH_PIECE_BYTES];
};

_Static_assert(sizeof(struct core_batch_quota) == 16, "batch_quota record");
_Static_assert(sizeof(struct core_batch_count) == 16, "batch_count record");
_Static_assert(sizeof(struct core_batch_piece) == 1024, "batch_piece record");
_Static_assert(sizeof(struct core_batch) == 776, "batch record");
_Static_assert(sizeof(struct core_batch_ref) == 40, "batch_ref record");

#endif
