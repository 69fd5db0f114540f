/* SPDX-License-Identifier: Apache-2.0
 * What one edge's configuration offers to guardrails. An edge refuses every call under a guardrail
 * that needs more. So the edge checks a guardrail before it is put to use, and reports its offer
 * to the leader, which compares it with all guardrails that are in use.
 */
#ifndef HOLDFAST_PROTO_MESSAGE_GUARD_OFFER_H
#define HOLDFAST_PROTO_MESSAGE_GUARD_OFFER_H

#include "proto/message/query.h"

/* patterns: it has at least one pattern. moderators: the names of its moderators. */
#define PROTO_FIELDS_guard_offer(F) F(BOOL, patterns, 0) F(LIST, moderators, allowed)
PROTO_DECLARE(guard_offer)

/* Returns the set (1 << detector) of the guardrail's checks that the edge cannot run. */
uint32_t proto_guard_offer_lacks(const struct proto_guard_offer *offer,
                                 const struct proto_guardrail_row *g);
/* Writes what the first check of that set needs, as "no moderator 'names'". */
void proto_guard_lack_print(struct proto_text *t, uint32_t lacks,
                            const struct proto_guardrail_row *g);

#endif
