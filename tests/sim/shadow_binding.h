/* SPDX-License-Identifier: Apache-2.0
 * The shadow's rules for what a personal key learns about the budget that binds it.
 */
#ifndef HOLDFAST_TESTS_SIM_SHADOW_BINDING_H
#define HOLDFAST_TESTS_SIM_SHADOW_BINDING_H

#include "tests/sim/shadow.h"

/* Call this after shadow_left. */
void shadow_wider(const struct shadow_line *line, unsigned n, struct proto_reserved *r);
/* Sets ask_lead in the refusal of a key that is no child. */
void shadow_whom_to_ask(const struct shadow *s, unsigned org, const struct shadow_line *line,
                        unsigned n, struct proto_result *r);

#endif
