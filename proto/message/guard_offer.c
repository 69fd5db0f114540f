/* SPDX-License-Identifier: Apache-2.0 */
#include "proto/message/guard_offer.h"

#include "proto/message/guardrail_chain.h"

PROTO_DEFINE(guard_offer)

enum { PATTERNS = 1u << PROTO_DETECTOR_patterns, MODERATION = 1u << PROTO_DETECTOR_moderation };

/* An empty name stands for the first moderator. */
static bool has_moderator(const struct proto_guard_offer *offer, struct proto_str name)
{
    for (uint32_t i = 0; i < offer->moderators.n; i++)
        if (name.n == 0 || proto_str_eq(name, offer->moderators.e[i].model))
            return true;
    return false;
}

uint32_t proto_guard_offer_lacks(const struct proto_guard_offer *offer,
                                 const struct proto_guardrail_row *g)
{
    uint32_t absent = 0;
    if (!offer->patterns)
        absent |= PATTERNS;
    if (!has_moderator(offer, g->moderator))
        absent |= MODERATION;
    return proto_guardrail_checks(g) & absent;
}

void proto_guard_lack_print(struct proto_text *t, uint32_t lacks,
                            const struct proto_guardrail_row *g)
{
    if (lacks & PATTERNS) {
        proto_text_put(t, "no pattern");
        return;
    }
    proto_text_put(t, "no moderator");
    if (g->moderator.n > 0) {
        proto_text_put(t, " '");
        proto_text_raw(t, g->moderator.p, g->moderator.n);
        proto_text_put(t, "'");
    }
}
