/* SPDX-License-Identifier: Apache-2.0
 * Defines the ledger's stored records for *batches*. A batch is a set of requests that an LLM
 * provider processes asynchronously. One hold reserves the money for the whole batch, and a gateway
 * polls the provider until the batch ends. record.h includes this file, and explains how records
 * are laid out.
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
    /* Clients get signed ids for a batch. If `personal` is set, these ids are signed for the user
     * who owns the API key, not for the whole org.
     * If `gone` is set, the provider has deleted the batch.
     * Both flags are used from the feature level PROTO_LEVEL_OWN_BATCHES on. */
    uint8_t personal, gone;
    struct core_text provider, api, model, file, id;
};

/* This index record holds an org and the number of one of its batches. It is kept small, because a
 * restart reads all of these records. The first letter of the lookup key gives the purpose:
 *  - 'h', followed by an org and a hold, finds the batch of that hold and its next polling time.
 *  - 'i', followed by the id that a provider gave to a batch, finds that batch.
 *  - 'n', followed by an org, finds the highest batch number that the org has used. */
struct core_batch_ref {
    struct proto_uuid org;
    int64_t keep_until_us; /* This record expires at the same time as its batch. */
    /* The batch is polled next at this time on the ledger's clock. The value is INT64_MAX if the
     * batch is `lost`: nobody can tell whether the provider has created it. The value is 0 for an
     * ended batch, and in the 'i' and 'n' records. */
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

/* This record tracks the use of one of two quotas: uploaded bytes, or requests per minute. It
 * expires at keep_until_us on the ledger's clock. It is looked up by the org, a letter and an
 * integer.
 *
 * With these letters, `bytes` counts uploaded bytes:
 *   'u'   of one upload. The integer is the upload's id (`name` in the command batch_store).
 *   'h'   of all uploads that expire in one hour. The integer is that hour, counted from 1970.
 *   'd'   of all uploads that expire on one day. The integer is that day, counted from 1970.
 *
 * With these letters, `bytes` is 0, and the record limits the request rate:
 *   'k'   of one API key. The integer is the API key's number.
 *   'm'   of one member of the org. The integer is the member's user number.
 *   'o'   of the whole org. The integer is 0.
 *
 * If R requests per minute are allowed, each request adds 1/R minute to keep_until_us, starting no
 * earlier than now. A request is refused if it would move keep_until_us more than a minute into the
 * future. So the full allowance is available again at keep_until_us. */
struct core_batch_count {
    int64_t keep_until_us, bytes;
};

/* The command batch_keep caches the provider's description of a finished batch. The description is
 * stored in pieces of this many bytes. The first piece that is not full is the last one. */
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
