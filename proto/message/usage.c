/* SPDX-License-Identifier: Apache-2.0 */
#include "proto/message/usage.h"

PROTO_DEFINE(usage_query)
PROTO_DEFINE(usage_row)
PROTO_DEFINE(call_row)
PROTO_DEFINE(live_row)
PROTO_DEFINE(gap_row)

#define NAME_OF(names, i) (names)[(i) < sizeof(names) / sizeof *(names) ? (i) : 0]

const char *proto_dimension_name(unsigned dimension)
{
#define X(name) #name,
    static const char *const names[] = {"?", "team", "key", PROTO_USAGE_NAMES(X)};
#undef X
    return dimension == PROTO_BY_member ? "member" : NAME_OF(names, dimension);
}

const char *proto_step_name(unsigned step)
{
    static const char *const names[] = {"?", "minute", "hour", "day", "month"};
    return NAME_OF(names, step);
}

const char *proto_event_name(unsigned event)
{
    static const char *const names[] = {"?",       "settled",   "released", "refused",
                                        "assumed", "corrected", "adjusted"};
    return NAME_OF(names, event);
}

const char *proto_call_order_name(unsigned order)
{
    static const char *const names[] = {"?", "costliest", "cheapest"};
    return NAME_OF(names, order);
}

/* A call can turn out to be free in a later period than its own. */
int64_t proto_usage_charged_calls(const struct proto_usage_row *row)
{
    if (row->calls <= row->free_calls)
        return 0;
    return (int64_t)((uint64_t)row->calls - (uint64_t)row->free_calls);
}

static unsigned column_of(unsigned dimension)
{
    if (dimension == PROTO_BY_key)
        return PROTO_BY(team) | PROTO_BY(key);
    return (dimension > 0 && dimension < PROTO_BY_time) || dimension == PROTO_BY_member
               ? 1u << dimension
               : 0;
}

unsigned proto_usage_columns(const struct proto_usage_query *q)
{
    return column_of(q->by) | column_of(q->also_by) | (q->step ? PROTO_BY(time) : 0) |
           (q->top ? PROTO_BY(other) : 0);
}
