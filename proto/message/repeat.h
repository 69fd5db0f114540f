/* SPDX-License-Identifier: Apache-2.0
 * An admin request with an Idempotency-Key may reach several edges, several times. Each run of it is
 * an *attempt*. For a day, the ledger keeps one record of what the attempts have done, and lets
 * only one of them go on at a time. edge/admin/repeat.c sends these messages.
 *
 * A *step* is an accepted command of the request. The first step creates the record, so a request
 * that has changed nothing leaves its key free. The command repeat_end is the last step.
 */
#ifndef HOLDFAST_PROTO_MESSAGE_REPEAT_H
#define HOLDFAST_PROTO_MESSAGE_REPEAT_H

#include "proto/wire/fields.h"

enum {
    PROTO_MAX_attempt = 1,
    PROTO_REPEAT_ANSWER_MAX = 3584, /* bytes of a stored answer */
    PROTO_REPEAT_RESULT_MAX = 192,  /* bytes of an encoded result that is kept with it */
};

/* The head of each command of such a request has this element. The command is refused with
 * IDEMPOTENT_REPEAT if the record has another digest or number of steps, or has ended.
 *   key     is derived from the Idempotency-Key and the caller's credential.
 *   digest  is derived from the request's path and fields.
 *   id      is new for each attempt. With it, the ledger recognises a command that is resent.
 *   steps   is the number of steps that the attempt knows of.
 *   answer  is encrypted by the edge. Unless it is empty, it replaces the stored answer, and the
 *           command's result is stored with it. */
#define PROTO_FIELDS_attempt(F)                                                                    \
    F(SECRET, key, 0)                                                                              \
    F(HASH, digest, 0)                                                                             \
    F(UUID, id, 0)                                                                                 \
    F(U32, steps, 0)                                                                               \
    F(BIN, answer, PROTO_REPEAT_ANSWER_MAX)
PROTO_DECLARE(attempt)

/* Ends the request. The attempt's answer is final, and has this HTTP status. The command is not
 * audited. It counts as one of the sender's changes only if it is the first step. */
#define PROTO_FIELDS_repeat_end(F) F(U16, status, 0)
PROTO_DECLARE(repeat_end)

/* The query `repeat` has the SHA-256 of the key as its `name`, in hex. It returns at most one row.
 *   status        is 0 until the request has ended.
 *   idle_us       is the time since the last step.
 *   interleaved   says that others have changed the org since the first step.
 *   secret_ended  says that a secret which the request has made was replaced, revoked or used up.
 *                 It is also set if the request has made several secrets. */
#define PROTO_FIELDS_repeat_row(F)                                                                 \
    F(HASH, digest, 0)                                                                             \
    F(U32, steps, 0)                                                                               \
    F(U16, status, 0)                                                                              \
    F(BIN, answer, PROTO_REPEAT_ANSWER_MAX)                                                        \
    F(BIN, result, PROTO_REPEAT_RESULT_MAX)                                                        \
    F(I64, idle_us, 0)                                                                             \
    F(BOOL, interleaved, 0)                                                                        \
    F(BOOL, secret_ended, 0)
PROTO_DECLARE(repeat_row)

#endif
