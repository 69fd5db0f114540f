/* SPDX-License-Identifier: Apache-2.0
 * Turns LiteLLM's terms (budgets, durations and rate limits) into commands for the ledger. The
 * edge's LiteLLM routes and `holdfastctl import litellm` both use it. It does no I/O.
 *
 * In the functions below, `row` is the API key, team or customer as the ledger has it now
 * (proto/note.h). If the ledger does not have it yet, the row needs only `kind`, and the number or
 * id. The resulting commands point to the strings in the arguments, and do not copy them.
 */
#ifndef HOLDFAST_PROTO_ADMIN_LITELLM_H
#define HOLDFAST_PROTO_ADMIN_LITELLM_H

#include "proto/admin/admin.h"

/* This is the bit in a command's `given` which says that the command changes that field. */
#define LITELLM_GIVEN(command, field) (1U << offsetof(struct proto_##command##_nth, field))

/* Describes earlier spending that a budget must count. The budget's counter is raised to `nanos`,
 * the amount that was spent from `since_us` on. If `nanos` is not positive, the counter stays as it
 * is. */
struct admin_litellm_spend {
    int64_t nanos, since_us;
    uint8_t encoded[32]; /* The command points to these bytes until it is sent. */
};

/* Tells whether the text is exactly one of `words`, which are separated by spaces. */
bool admin_litellm_among(struct proto_str text, const char *words);
/* Returns the seconds of a duration: "30s", "5m", "1h", "7d", "2w", or "1mo", which is 30 days.
 * Returns -1 for any other text. */
int64_t admin_litellm_seconds(struct proto_str duration);
/* Tells whether an entry of a list of models, which may have the wildcard *, allows this name. */
bool admin_litellm_matches(const char *entry, const char *name);
/* Tells whether a JSON list of models has an entry that stands for all models. */
bool admin_litellm_allows_all(yyjson_mut_val *list);

/* Returns the scope, number and name by which budgets and rate limits refer to the row. */
struct admin_subject admin_litellm_subject(const struct proto_note_row *row);
/* Completes a command in which the caller has set `budget`, `mode`, `limit` and `window`. The mode
 * is hard_block for max_budget, and alert_only for soft_budget. A budget that exists keeps its
 * other settings. */
void admin_litellm_budget(const struct proto_note_row *row, struct admin_litellm_spend *spend,
                          struct proto_budget_put *put);
/* Completes a command in which the caller has set `rpm`, `tpm` and `parallel`. `level` is the
 * ledger's feature level. Returns false if the row has these limits already. */
bool admin_litellm_limit(const struct proto_note_row *row, unsigned level,
                         struct proto_limit_put *put);
/* Returns the command that gives the row a note with this id and text. */
struct proto_note_put admin_litellm_note(const struct proto_note_row *row, struct proto_str id,
                                         struct proto_str text);

#endif
