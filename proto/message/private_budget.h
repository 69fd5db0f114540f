/* SPDX-License-Identifier: Apache-2.0
 * A refusal is *private* if the caller may not read the budget that refused (ledger/core/sight.h).
 * The edge still gets the amounts, because it needs them to wait or to hold less. It must not pass
 * them on.
 *
 * The mark replaces `subject`. A node sets it in its replies to all but direct clients. The hash chain
 * never covers the mark.
 */
#ifndef HOLDFAST_PROTO_MESSAGE_PRIVATE_BUDGET_H
#define HOLDFAST_PROTO_MESSAGE_PRIVATE_BUDGET_H

#include "proto/message/result.h"

#define PROTO_SUBJECT_PRIVATE UINT32_MAX

static inline bool proto_budget_is_private(const struct proto_refused *r)
{
    return r->subject == PROTO_SUBJECT_PRIVATE;
}

/* Returns the number of the team, key or member whose budget it is, or 0. */
static inline uint32_t proto_refused_subject(const struct proto_refused *r)
{
    return proto_budget_is_private(r) ? 0 : r->subject;
}

#endif
