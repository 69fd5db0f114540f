/* SPDX-License-Identifier: Apache-2.0
 * An index of an org's keys and budgets by their labels, from PROTO_LEVEL_MANY_KEYS on. Revoked and
 * deleted records stay in it, because they keep their names.
 *
 * Labels that people can mistake for each other share an entry, such as "Ann", " ann" and
 * "name:ann", or "7" and "#007". So one entry has all records that a lookup must compare.
 *
 * The index covers the records up to a number, and each change of the org advances that number. So
 * no single command has to index all records of an older org. A reader scans the others. It also
 * scans for a label that more than CORE_LABEL_SHARERS records have had.
 */
#ifndef HOLDFAST_LEDGER_CORE_LABEL_INDEX_H
#define HOLDFAST_LEDGER_CORE_LABEL_INDEX_H

#include "ledger/core/state.h"

/* One command indexes at most this many keys, and as many budgets. */
enum { CORE_LABELS_PER_COMMAND = 1024 };

/* The text that stands for all labels of one entry. */
struct core_folded {
    uint32_t n;
    char text[PROTO_HINT_MAX];
};
/* The stored entries depend on this function, so a change needs a feature level. */
struct core_folded core_label_fold(struct proto_str label);

/* ---- entries. `kind` is CORE_TABLE_key or CORE_TABLE_budget for their labels ---- */

/* Returns NULL if no indexed record has such a text. */
const struct core_label *core_label_find(struct core_machine *m, const struct proto_uuid *org,
                                         uint8_t kind, const struct core_folded *text);
/* An empty text is not indexed. */
void core_label_add(struct core_machine *m, const struct proto_uuid *org, uint8_t kind,
                    struct proto_str text, uint32_t number);
void core_label_remove(struct core_machine *m, const struct proto_uuid *org, uint8_t kind,
                       struct proto_str text, uint32_t number);

/* ---- records. `table` is CORE_TABLE_key or CORE_TABLE_budget ---- */

/* Returns "" if there is no such record. */
struct proto_str core_label_of(struct core_machine *m, const struct proto_uuid *org,
                               enum core_table table, uint32_t number);
/* Returns the highest number that the index covers. */
uint32_t core_labels_covered(struct core_machine *m, const struct proto_uuid *org,
                             enum core_table table);
/* Indexes the next records that are not covered yet. */
void core_labels_advance(struct core_machine *m, const struct proto_uuid *id,
                         const struct core_org *org);
/* Call this after the record has been stored, if it had the label `former` before. */
void core_label_change(struct core_machine *m, const struct proto_uuid *org, enum core_table table,
                       uint32_t number, struct proto_str former);

#endif
