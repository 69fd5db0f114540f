/* SPDX-License-Identifier: Apache-2.0 */
#include "proto/message/guardrail_chain.h"

enum { WORDS = 1u << PROTO_DETECTOR_words };

static uint32_t detectors_with(const struct proto_guardrail_row *g, enum proto_action action)
{
    uint32_t set = 0;
#define X(name)                                                                                    \
    if (g->name == action)                                                                         \
        set |= 1u << PROTO_DETECTOR_##name;
    PROTO_DETECTORS(X)
#undef X
    return set;
}

static void turn_off(struct proto_guardrail_row *g, uint32_t set){
#define X(name)                                                                                    \
    if (set >> PROTO_DETECTOR_##name & 1)                                                          \
        g->name = PROTO_ACTION_off;
    PROTO_DETECTORS(X)
#undef X
}

uint32_t proto_guardrail_checks(const struct proto_guardrail_row *g)
{
    return detectors_with(g, PROTO_ACTION_flag) | detectors_with(g, PROTO_ACTION_redact) |
           detectors_with(g, PROTO_ACTION_block);
}

/* Returns the detectors about which wider guardrails have no say. */
static uint32_t overridden_by(const struct proto_guardrail_row *g)
{
    uint32_t own = proto_guardrail_checks(g);
    if (g->inherit_words)
        own &= ~(uint32_t)WORDS;
    return own | detectors_with(g, PROTO_ACTION_off);
}

/* An edge takes the strictest `restore` of all guardrails, so one that redacts nothing has none. */
static void drop_unused_settings(struct proto_guardrail_row *g)
{
    if (g->words == PROTO_ACTION_off)
        g->word_list.n = 0;
    if (detectors_with(g, PROTO_ACTION_redact) == 0)
        g->restore = PROTO_RESTORE_all;
}

uint32_t
proto_guardrails_in_force(const struct proto_guardrail_row *const chain[PROTO_GUARD_LEVELS],
                          struct proto_guardrail_row in_force[PROTO_GUARD_LEVELS])
{
    uint32_t n = 0, overridden = 0;
    for (unsigned level = PROTO_GUARD_LEVELS; level-- > 0;) {
        if (!chain[level])
            continue;
        struct proto_guardrail_row g = *chain[level];
        const bool is_inherited = n > 0 && !g.always;
        turn_off(&g, detectors_with(&g, PROTO_ACTION_inherit));
        if (is_inherited) {
            turn_off(&g, overridden);
            drop_unused_settings(&g);
        }
        if (!is_inherited || proto_guardrail_checks(&g) != 0)
            in_force[n++] = g;
        overridden |= overridden_by(chain[level]);
    }
    return n;
}

uint32_t proto_guardrails_ending(const struct proto_guardrail_row *const before[PROTO_GUARD_LEVELS],
                                 const struct proto_guardrail_row *const after[PROTO_GUARD_LEVELS])
{
    struct proto_guardrail_row old[PROTO_GUARD_LEVELS], new[PROTO_GUARD_LEVELS];
    const uint32_t old_n = proto_guardrails_in_force(before, old);
    const uint32_t new_n = proto_guardrails_in_force(after, new);
    uint32_t ending = 0;
    for (uint32_t i = 0; i < old_n; i++) {
        uint32_t lost = proto_guardrail_checks(&old[i]);
        for (uint32_t j = 0; j < new_n; j++) {
            uint32_t kept = proto_guardrail_checks(&new[j]);
            if (!proto_str_eq(old[i].name, new[j].name))
                kept &= ~(uint32_t)WORDS;
            lost &= ~kept;
        }
        ending |= lost;
    }
    return ending;
}
