/* SPDX-License-Identifier: Apache-2.0
 * The second implementation of the record of restores and survivors (F94).
 */
#ifndef HOLDFAST_TESTS_SIM_SHADOW_RESTORES_H
#define HOLDFAST_TESTS_SIM_SHADOW_RESTORES_H

#include "tests/sim/shadow.h"

/* The last entry was a configuration, whose term is so many above that of the entry before it. */
void shadow_restore(struct shadow *s, uint64_t terms);
/* A batch has moved the clock. */
void shadow_restores_end(struct shadow *s);
/* Returns what differs from the machine, or NULL. */
const char *shadow_restores_differ(const struct shadow *s, struct core_machine *m);

#endif
