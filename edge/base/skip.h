/* SPDX-License-Identifier: Apache-2.0
 * A call can be redirected in two ways: to another provider or model after a failure (failover), or
 * to a cheaper model that a budget names as a substitute. This file lists the reasons why the edge
 * may skip such an alternative. The names of the reasons appear in the response header
 * x-holdfast-skipped and in the metric holdfast_edge_skipped_total. docs/reference/api.md explains each
 * reason.
 */
#ifndef HOLDFAST_EDGE_BASE_SKIP_H
#define HOLDFAST_EDGE_BASE_SKIP_H

enum edge_skipped { EDGE_SKIPPED_CHEAPER, EDGE_SKIPPED_FAILOVER, EDGE_SKIPPED_KINDS };

/* clang-format off */
#define EDGE_SKIP_REASONS(X)                                                          \
    X(no_target) X(not_translatable) X(no_price) X(no_room) X(unbounded) X(no_token) \
    X(not_cheaper) X(not_allowed) X(refused) X(may_be_billed) X(too_late) X(too_many_tries)
/* clang-format on */

#define EDGE_SKIP_CONSTANT(name) EDGE_SKIP_##name,
enum edge_skip_reason { EDGE_SKIP_REASONS(EDGE_SKIP_CONSTANT) EDGE_SKIP_REASON_COUNT };

static inline const char *edge_skipped_name(enum edge_skipped what)
{
    return what == EDGE_SKIPPED_CHEAPER ? "cheaper_model" : "failover";
}

static inline const char *edge_skip_reason_name(enum edge_skip_reason reason)
{
#define EDGE_SKIP_NAME(name) #name,
    static const char *const names[] = {EDGE_SKIP_REASONS(EDGE_SKIP_NAME)};
    return names[reason];
}

#endif
