/* SPDX-License-Identifier: Apache-2.0
 * Texts that can be longer than a record: word lists and prompts. A text is stored in pieces. It
 * belongs to a numbered record of an org, which knows its length.
 */
#ifndef HOLDFAST_LEDGER_CORE_LONG_TEXT_H
#define HOLDFAST_LEDGER_CORE_LONG_TEXT_H

#include "ledger/core/state.h"

struct core_text_owner {
    const struct proto_uuid *org;
    enum core_table table;
    uint32_t number;
};

/* Replaces the text; an empty one deletes it. The caller touches the record that contains `t`. */
void core_long_text_put(struct core_machine *m, struct core_text_owner owner,
                        struct core_long_text *t, struct proto_str text);
/* Adds the text to `to`, and returns a view of it there. */
struct proto_str core_long_text_get(struct core_machine *m, struct core_text_owner owner,
                                    const struct core_long_text *t, struct proto_writer *to);
/* For the audit trail: its length, and the beginning of its SHA-256. */
void core_long_text_print(struct proto_text *to, const struct core_long_text *t);

#endif
