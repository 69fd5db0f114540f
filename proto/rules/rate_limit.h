/* SPDX-License-Identifier: Apache-2.0
 * The values of a rate limit. The own limit of a member, customer, model or provider can *inherit*
 * each of them: it then has the value of the limit of `*` with the same models, whenever that
 * changes, or 0 while there is none. The log holds the numbers: never reuse one.
 */
#ifndef HOLDFAST_PROTO_RULES_RATE_LIMIT_H
#define HOLDFAST_PROTO_RULES_RATE_LIMIT_H

#include "proto/rules/budget.h"

/* X(number, name). A set has the bit 1 << number for each. */
#define PROTO_LIMIT_VALUES(X) X(1, rpm) X(2, tpm) X(3, parallel) X(4, strict) X(5, skip_cache_reads)

#define X(number, name) PROTO_LIMIT_VALUE_##name = (number),
enum proto_limit_value { PROTO_LIMIT_VALUES(X) };
#undef X
#define X(number, name) | 1u << (number)
enum { PROTO_ALL_LIMIT_VALUES = 0 PROTO_LIMIT_VALUES(X) };
#undef X

/* Returns whether the scope has a rate limit with the subject `*`. A key's record holds its own limit,
 * so a key has no default. */
static inline bool proto_limit_has_default(unsigned scope)
{
    const struct proto_scope_row *row = proto_scope(scope);
    return row->limit_level != 0 && row->each_level != 0 && scope != PROTO_SCOPE_key;
}

/* Returns whether a limit with this scope and selector can have a default to inherit from. */
static inline bool proto_limit_can_inherit(unsigned scope, struct proto_str selector)
{
    return proto_limit_has_default(scope) && !(selector.n == 1 && selector.p[0] == '*');
}

#endif
