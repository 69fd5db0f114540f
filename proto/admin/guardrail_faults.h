/* SPDX-License-Identifier: Apache-2.0
 * Finds settings of a guardrail that have no effect. The preview and `apply` tell of them.
 */
#ifndef HOLDFAST_PROTO_ADMIN_GUARDRAIL_FAULTS_H
#define HOLDFAST_PROTO_ADMIN_GUARDRAIL_FAULTS_H

#include "proto/message/query.h"

/* Returns whether the guardrail checks for words, but lists none. */
bool admin_guardrail_lacks_words(const struct proto_guardrail_row *g);
/* Returns a static sentence about a useless setting of `put`, or NULL. `g` is the guardrail after
 * that command. */
const char *admin_guardrail_fault(const struct proto_guardrail_put *put,
                                  const struct proto_guardrail_row *g);

#endif
