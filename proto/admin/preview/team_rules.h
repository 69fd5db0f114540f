/* SPDX-License-Identifier: Apache-2.0
 * Compares the rules that bind somebody in one team with those in another: the block, the list of
 * models, budgets, rate limits, guardrails and the prompt. Moving a key, moving a member and deleting
 * a team all have these effects.
 */
#ifndef HOLDFAST_PROTO_ADMIN_PREVIEW_TEAM_RULES_H
#define HOLDFAST_PROTO_ADMIN_PREVIEW_TEAM_RULES_H

#include "proto/admin/preview/hook.h"

struct preview_move {
    const char *who;   /* Completes "no longer applies to ...", as "the key" does. */
    uint32_t from, to; /* The teams; 0: none. */
    uint32_t key;      /* The key that moves, or 0. It may have a guardrail of its own. */
    uint32_t member;   /* The member who moves, or 0. */
    /* The team `from` is deleted, and has nobody in it. Its rules end, but nobody loses one. */
    bool is_empty;
};

/* Adds an effect for each rule that ends, and for each new one that cuts calls off. */
void preview_compare_teams(struct admin_preview *p, const struct preview_move *move);

/* Returns whether a call can be allowed by `after` and not by `before`. Both are lists of models
 * (proto/rules/access.h). */
bool preview_list_widens(struct proto_str before, struct proto_str after);
/* Returns whether the list allows none of the key's own models. */
bool preview_list_stops_key(struct proto_str list, const struct proto_key_row *key);

#endif
