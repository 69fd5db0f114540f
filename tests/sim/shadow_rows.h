/* SPDX-License-Identifier: Apache-2.0
 * Compares a query row from the real state machine with the row that the reference model (shadow.h)
 * expects.
 */
#ifndef HOLDFAST_TESTS_SIM_SHADOW_ROWS_H
#define HOLDFAST_TESTS_SIM_SHADOW_ROWS_H

#include "tests/sim/shadow.h"

enum { ROW_MAX = 2048 };

static char why[2 * ROW_MAX];

/* Defines a function <name>_is, which returns whether the answer's next row equals *wanted. If the
 * rows differ, the function prints both to the buffer `why`. The argument `ignore` is a statement
 * that runs before the comparison. To exclude a field from the comparison, let the statement clear
 * that field in `v`, the actual row. */
#define ROW_IS(name, ignore)                                                                       \
    static bool name##_is(struct proto_answer *a, const struct proto_##name *wanted)               \
    {                                                                                              \
        uint8_t bytes[2][ROW_MAX];                                                                 \
        struct proto_writer ours = proto_writer_over(bytes[0], ROW_MAX);                           \
        struct proto_writer theirs = proto_writer_over(bytes[1], ROW_MAX);                         \
        struct proto_str row = {"", 0};                                                            \
        struct proto_##name v = {0};                                                               \
        const bool there = a->n-- > 0 && proto_answer_row(a, &row);                                \
        struct proto_reader r = proto_reader_over(row.p, row.n);                                   \
        if (there && proto_##name##_get(&r, &v)) {                                                 \
            ignore;                                                                                \
            proto_##name##_put(&theirs, &v);                                                       \
        }                                                                                          \
        proto_##name##_put(&ours, wanted);                                                         \
        if (ours.n == theirs.n && memcmp(bytes[0], bytes[1], ours.n) == 0)                         \
            return true;                                                                           \
        struct proto_text t = proto_text_over(why, sizeof why);                                    \
        proto_text_put(&t, #name "\n  the shadow: ");                                              \
        proto_##name##_print(&t, wanted);                                                          \
        proto_text_put(&t, "\n  the machine: ");                                                   \
        proto_##name##_print(&t, &v);                                                              \
        return false;                                                                              \
    }

#endif
