/* SPDX-License-Identifier: Apache-2.0
 * The parts of the table, in the order of the help. Private to proto/admin.
 */
#ifndef HOLDFAST_PROTO_ADMIN_NOUNS_H
#define HOLDFAST_PROTO_ADMIN_NOUNS_H

#include "proto/admin/admin.h"

#define ADMIN_NOUNS(X)                                                                             \
    X(org)                                                                                         \
    X(team)                                                                                        \
    X(key)                                                                                         \
    X(deposit)                                                                                     \
    X(grant)                                                                                       \
    X(refund)                                                                                      \
    X(chargeback)                                                                                  \
    X(adjust)                                                                                      \
    X(budget)                                                                                      \
    X(limit)                                                                                       \
    X(guardrail)                                                                                   \
    X(prompt)                                                                                      \
    X(hold)                                                                                        \
    X(usage)                                                                                       \
    X(calls)                                                                                       \
    X(facts)                                                                                       \
    X(live)                                                                                        \
    X(gaps)                                                                                        \
    X(alert)                                                                                       \
    X(channel)                                                                                     \
    X(service)                                                                                     \
    X(audit)                                                                                       \
    X(whoami)

#define X(name) extern const struct admin_noun admin_##name;
ADMIN_NOUNS(X)
#undef X

#endif
