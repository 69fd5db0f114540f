/* SPDX-License-Identifier: Apache-2.0
 * Defines the stored record of an admin request with an Idempotency-Key (repeat.h). record.h
 * explains how records are laid out.
 */
#ifndef HOLDFAST_LEDGER_CORE_RECORD_REPEAT_H
#define HOLDFAST_LEDGER_CORE_RECORD_REPEAT_H

#include "proto/message/repeat.h"

/* The encoded result and the encrypted answer follow, in this order. */
struct core_repeat {
    struct proto_hash digest;
    struct proto_hash secret;       /* The hash of the secret that a step has made. */
    struct proto_uuid attempt;      /* The attempt that has made the last step. */
    struct proto_uuid org;          /* The org of the first step; none: the cluster. */
    int64_t step_us, keep_until_us; /* Both are on the clock. */
    uint32_t audits;                /* The org's count of audit entries, if nobody else adds one. */
    uint32_t steps;
    uint32_t secret_number; /* The number of the record that has the secret, if it is new. */
    uint16_t status, answer_n;
    uint8_t result_n;
    uint8_t secret_kind; /* The kind of the command that has made the secret; 0: there is none. */
    uint16_t budget_revision; /* The revision of `budget` after that step. */
    uint32_t budget;          /* The last budget that a step has put; 0: there is none. */
};
_Static_assert(sizeof(struct core_repeat) == 136, "repeat record");

#endif
