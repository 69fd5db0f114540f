/* SPDX-License-Identifier: Apache-2.0
 * Stores notes: another gateway's metadata about a key, team, customer or budget template (see
 * proto/note.h). The table `note` holds the notes by number, and the table `note_id` maps each
 * external id to that number. For customers and templates, the entry with the empty id holds the
 * count of notes.
 */
#ifndef HOLDFAST_LEDGER_CORE_NOTE_H
#define HOLDFAST_LEDGER_CORE_NOTE_H

#include "ledger/core/state.h"

/* Returns the note with this kind and number, or NULL if there is none. */
struct core_note *core_note_get(struct core_machine *m, const struct proto_uuid *org, uint8_t kind,
                                uint32_t number);
/* Returns the number of the note with this external id, or 0 if there is none. */
uint32_t core_note_number(struct core_machine *m, const struct proto_uuid *org, uint8_t kind,
                          struct proto_str id);
/* Returns how many notes of this kind the org has. The kind must be customer or budget template. */
uint32_t core_note_count(struct core_machine *m, const struct proto_uuid *org, uint8_t kind);
/* Deletes the note of a key or team, if it has one. */
void core_note_drop(struct core_machine *m, const struct proto_uuid *org, uint8_t kind,
                    uint32_t number);

#endif
