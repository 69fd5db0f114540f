/* SPDX-License-Identifier: Apache-2.0
 * The bounds of a recount (PROTO_LEVEL_RECOUNT). If a budget_put has the flag `recount`, this message
 * follows each proto_counted in its field `counted`.
 *
 * A counter can have spending that the usage store does not list under the budget's description: calls
 * through an alias, those of a member in a former team, or those before a change of the calendar. So a
 * recount replaces only the part of a counter that the store explains.
 */
#ifndef HOLDFAST_PROTO_MESSAGE_RECOUNT_H
#define HOLDFAST_PROTO_MESSAGE_RECOUNT_H

#include "proto/wire/fields.h"

/* explained: what the store lists under the budget's former description.
 * room: the most that can stay beside the new amount. */
#define PROTO_FIELDS_recount(F)                                                                    \
    F(I64, explained, 0)                                                                           \
    F(I64, room, 0)
PROTO_DECLARE(recount)

/* Returns how much of `charged` stays beside the new amount. */
static inline int64_t proto_recount_kept(const struct proto_recount *r, int64_t charged)
{
    if (charged <= r->explained)
        return 0;
    const int64_t unexplained = charged - r->explained;
    return unexplained < r->room ? unexplained : r->room;
}

#endif
