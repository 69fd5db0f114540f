/* SPDX-License-Identifier: Apache-2.0
 * INVARIANT(condition) states a precondition or postcondition. In tests, it prints a false condition
 * and aborts, as CHECK does. Elsewhere the condition is not evaluated, because an abort in the
 * replicated machine would stop every node at the same entry.
 *
 * A condition must have no side effect. Outside tests, neighbouring invariants together cost one
 * branch, so keep them together in hot code.
 */
#ifndef HOLDFAST_PROTO_BASE_INVARIANT_H
#define HOLDFAST_PROTO_BASE_INVARIANT_H

#include "proto/base/check.h"

#include <stdbool.h>

/* This is true in test programs (tests/invariants.c). A test that damages the state on purpose
 * clears it. Change it only while no other thread runs. */
extern bool base_invariants_on;

/* Turns invariants on if HOLDFAST_TEST_INVARIANTS is 1, and logs that. Only a serving node or edge
 * calls this, for end-to-end tests. So no tool that judges a log or a backup can abort. */
void base_invariants_read_environment(void);

/* Calls a function that only states invariants. */
#define INVARIANTS(call)                                                                           \
    do {                                                                                           \
        if (__builtin_expect(base_invariants_on, 0))                                               \
            (call);                                                                                \
    } while (0)

#define INVARIANT(condition)                                                                       \
    do {                                                                                           \
        if (__builtin_expect(base_invariants_on, 0) && !(condition))                               \
            base_check_failed(#condition, __FILE__, __LINE__);                                     \
    } while (0)

#endif
