/* SPDX-License-Identifier: Apache-2.0
 * A provider can enforce the schema of a tool or an output format: by `strict`, and by compiling its
 * patterns. Each one refuses other schemas for that, so a translated call may fail where the client's
 * own provider would take it. These functions recognise that refusal, and remove the enforcement.
 * The model still sees the schemas. A forced tool is no enforcement. This code does no I/O.
 */
#ifndef HOLDFAST_EDGE_TRANSLATE_ENFORCEMENT_H
#define HOLDFAST_EDGE_TRANSLATE_ENFORCEMENT_H

#include "edge/dialect/dialect.h"
#include "edge/translate/losses.h"

/* Returns whether an error with these words (edge_error_words) refuses a schema or its enforcement. */
bool edge_enforcement_is_refused(const char *words);
/* Returns whether the translation of an open call can have any enforcement. */
bool edge_enforcement_exists(const struct edge_call *call);
/* Returns a hash of the tools and the output format of an open call. */
uint64_t edge_enforcement_subject(const struct edge_call *call);
/* Rewrites `body`, the call's translation into the API `upstream`, without the enforcement, and
 * names that in `losses`. Returns false if memory ran out. */
bool edge_enforcement_remove(const struct edge_call *call, const struct edge_dialect *upstream,
                             struct base_buf *body, struct edge_losses *losses);

#endif
