/* SPDX-License-Identifier: Apache-2.0
 * Recognises the personal keys that a sign-in from a terminal has made. Their label is
 * "sign-in-DEVICE-END", where END repeats the end of the key's public part. So a label that a
 * person has chosen does not match by accident. Rules of the ledger depend on this test
 * (ledger/core/key_block.h), so it can change only with a feature level.
 */
#ifndef HOLDFAST_PROTO_SECRET_SIGN_IN_KEY_H
#define HOLDFAST_PROTO_SECRET_SIGN_IN_KEY_H

#include "proto/text/str.h"

#define PROTO_SIGN_IN_LABEL "sign-in-"

enum { PROTO_SIGN_IN_END = 6 }; /* The length of END. */

static inline bool proto_is_sign_in_key(struct proto_str label, struct proto_str public_part)
{
    return proto_str_starts_with(label, PROTO_SIGN_IN_LABEL) &&
           public_part.n >= PROTO_SIGN_IN_END &&
           memcmp(label.p + label.n - PROTO_SIGN_IN_END,
                  public_part.p + public_part.n - PROTO_SIGN_IN_END, PROTO_SIGN_IN_END) == 0;
}

#endif
