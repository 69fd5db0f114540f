/* SPDX-License-Identifier: Apache-2.0
 * Providers sign or encrypt a model's reasoning, and check it when a later turn brings it back. A
 * seal is such a signature or ciphertext. Another provider, account or model may refuse it. These
 * functions find the seals of a request in any API, and remove chosen ones with their reasoning.
 *
 * Seals are numbered in the order of the conversation. An encrypted compaction is no seal here: it
 * replaces the conversation's earlier turns, so it must never be removed. This code does no I/O.
 */
#ifndef HOLDFAST_EDGE_TRANSLATE_SEALS_H
#define HOLDFAST_EDGE_TRANSLATE_SEALS_H

#include "edge/dialect/dialect.h"
#include "edge/translate/losses.h"

struct edge_seal {
    unsigned number;       /* Below EDGE_SEALS_MAX. All further seals share the last number. */
    size_t turn;           /* The index of its message or input item. */
    struct proto_str text; /* Empty if the reasoning lacks its seal. */
    struct proto_str id;   /* The id of its item, or empty. */
};

typedef void edge_seal_found(void *arg, const struct edge_seal *seal);
/* Calls `found` for each seal of an open call. */
void edge_seals_find(const struct edge_call *call, edge_seal_found *found, void *arg);

bool edge_seal_is_removed(const struct edge_repairs *repairs, const struct edge_seal *seal);
void edge_seal_remove(struct edge_repairs *repairs, const struct edge_seal *seal);
/* Removes the seals of call->amends.repairs from `copy`, a fresh copy of the call's document. */
void edge_seals_apply(const struct edge_call *call, yyjson_mut_doc *copy,
                      struct edge_losses *losses);

/* Returns whether an error with these words (edge_error_words) refuses a seal. */
bool edge_seals_are_refused(const char *words);
/* Returns whether such an error points to this seal, or to a message before it. */
bool edge_seal_is_named(const struct edge_seal *seal, const char *words);

#endif
