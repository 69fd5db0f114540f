/* SPDX-License-Identifier: Apache-2.0
 * A turn that another target has answered may lack something that this target demands, or have a
 * field that it does not know. These are the edits that make such a conversation acceptable.
 * Reasoning with a wrong signature is the job of seals.h. This code does no I/O.
 */
#ifndef HOLDFAST_EDGE_TRANSLATE_HISTORY_H
#define HOLDFAST_EDGE_TRANSLATE_HISTORY_H

#include "edge/dialect/dialect.h"
#include "edge/translate/losses.h"

/* The bits of edge_repairs.history. Each further bit removes one field from a chat's messages. */
enum {
    EDGE_HISTORY_SIGN_CALLS = 1 << 0,  /* Unsigned tool calls get Gemini's placeholder. */
    EDGE_HISTORY_NO_THINKING = 1 << 1, /* A tool loop that lacks thinking goes on without it. */
    EDGE_HISTORY_FIRST_FIELD = 1 << 2,
};

/* Returns the edits that an error with these words (edge_error_words) asks for, or 0. */
unsigned edge_history_refused(const struct edge_call *call, const char *words);
/* Makes the edits of call->amends.repairs in a copy of the call's document. Returns whether they
 * have added anything. What they remove is named in `losses`. */
bool edge_history_apply(const struct edge_call *call, yyjson_mut_doc *copy,
                        struct edge_losses *losses);

#endif
