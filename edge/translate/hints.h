/* SPDX-License-Identifier: Apache-2.0
 * A hint is a request field that only tunes the answer, such as the effort or the temperature. A
 * translation or a failover can bring it to a model that refuses it. These functions find the hint
 * that an error refuses, and remove it from the client's request, in any API.
 *
 * No hint bounds or prices a call, so a hold covers the call without it. This code does no I/O.
 */
#ifndef HOLDFAST_EDGE_TRANSLATE_HINTS_H
#define HOLDFAST_EDGE_TRANSLATE_HINTS_H

#include "edge/dialect/dialect.h"
#include "edge/translate/losses.h"

/* Hints are sets of bits, as in edge_repairs.hints. `words` come from edge_error_words. */
enum {
    EDGE_HINTS_METADATA = 1 << 0,
    /* `metadata`, `store`, `safety_identifier` and `user`, in an API that has_labels. */
    EDGE_HINTS_LABELS = (1 << 4) - 1,
    /* Without `stream_options`, most providers report no usage, so the charge depends on it. */
    EDGE_HINTS_STREAM_OPTIONS = 1 << 4,
};

/* Returns the hints that an error names. The lowest bit is its most likely cause. */
unsigned edge_hints_named(const char *words);
/* Returns whether the error refuses only a value or a combination, and not the field as such. */
bool edge_hints_depend_on_values(const char *words);
/* Returns the hints that an open call has. */
unsigned edge_hints_of(const struct edge_call *call);
/* Returns a hash of the values of those hints, and of whether the call has tools or is stored. */
uint64_t edge_hints_values(const struct edge_call *call);

/* Removes the hints of call->amends.repairs from a copy of the call's document. */
void edge_hints_apply(const struct edge_call *call, yyjson_mut_doc *copy,
                      struct edge_losses *losses);
/* Removes the field with this JSON pointer, if it is there, and what depends on it. */
void edge_hint_remove(yyjson_mut_doc *copy, const char *pointer, struct edge_losses *losses);

#endif
