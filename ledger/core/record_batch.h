/* SPDX-License-Identifier: Apache-2.0
 * Defines the ledger's stored records for *batches*. A batch is a set of requests that an LLM
 * provider processes asynchronously. One hold reserves the money for the whole batch, and a gateway
 * polls the provider until the batch ends. record.h includes this file, and explains how records
 * are laid out.
 */
#ifndef HOLDFAST_LEDGER_CORE_RECORD_BATCH_H
#define HOLDFAST_LEDGER_CORE_RECORD_BATCH_H

#include "ledger/core/record_billing.h"
#include "proto/message/batches.h"

/* This record stores one batch. Its fields are explained at batch_row in
 * proto/message/batches.h. */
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
    /* `personal` says who may use the batch and file ids that the gateway signs and gives to
     * clients. If it is set, the ids are valid only for the user who owns the batch's API key.
     * Otherwise they are valid for the whole org.
     *
     * `gone` is set if the provider has deleted the batch.
     *
     * Both flags are used from the feature level PROTO_LEVEL_OWN_BATCHES on. */
    uint8_t personal, gone;
    struct core_text provider, api, model, file, id;
};

/* This index record points to a batch: `batch` is the batch's sequence number within `org`. The
 * record is kept small, because a restart reads all of these records. The first letter of the
 * lookup key gives the purpose:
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

/* This record tracks the use of a batch quota: either uploaded bytes or requests per minute. It
 * expires at keep_until_us on the ledger's clock. Its lookup key consists of the org, a letter that
 * says what is counted, and an integer N.
 *
 * In the records for the upload quota, `bytes` is a size:
 *   'u'   has the size of the upload with the id N (`name` in the command batch_store).
 *   'h'   has the total size of the uploads that expire during hour N, counted from 1970.
 *   'd'   has the total size of the uploads that expire during day N, counted from 1970.
 *
 * In the records for the request rate, `bytes` is 0:
 *   'k'   limits the requests of the API key with the id N.
 *   'm'   limits the requests of the user with the id N.
 *   'o'   limits the requests of the whole org. N is 0.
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
