/* SPDX-License-Identifier: Apache-2.0
 * The states of a budget, which ledger/core/budget/budget_state.h decides.
 */
#ifndef HOLDFAST_PROTO_MESSAGE_BUDGET_STATE_H
#define HOLDFAST_PROTO_MESSAGE_BUDGET_STATE_H

#include "proto/message/query.h"

/* X(number, name), the worst first. 0: the budget binds no call, or the node is too old to tell. */
#define PROTO_BUDGET_STATES(X)                                                                     \
    X(1, refusing) /* See ledger/core/budget/refusing.h. */                                        \
    X(2, used_up)  /* The limit is spent. */                                                       \
    X(3, at_risk)  /* The forecast exceeds the limit. */                                           \
    X(4, low)      /* Most of the limit is spent, held or set aside. */                            \
    X(5, unknown)  /* There are no grounds for a forecast. */                                      \
    X(6, on_track) /* The forecast is within the limit. */                                         \
    X(7, unused)   /* Nothing is counted in this window. */

#define X(number, name) PROTO_BUDGET_STATE_##name = (number),
enum proto_budget_state { PROTO_BUDGET_STATES(X) };
#undef X

/* Returns static text, or "?" for an unknown number. */
const char *proto_budget_state_name(unsigned state);

/* The amount that is 100 %: the limit, or else the soft limit, with the raise. */
int64_t proto_budget_whole(const struct proto_budget_row *row);
/* Whether the row of a `*` budget has a fullest subject. */
bool proto_budget_has_fullest(const struct proto_budget_row *each);
/* Adds one subject's row to the row of its `*` budget, which then may point to its strings. The
 * fullest subject has the worst state, and then the largest share spent. Adding a subject twice
 * changes nothing. */
void proto_budget_add_subject(struct proto_budget_row *each, const struct proto_budget_row *one);

#endif
