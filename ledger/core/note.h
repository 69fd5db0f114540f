/* SPDX-License-Identifier: Apache-2.0
 * Stores *notes* (proto/message/note.h), for compatibility with other gateways such as LiteLLM. A
 * note holds the metadata that such a gateway keeps about an API key, a team, a customer or a
 * budget template. The note's `kind` says which of these four it describes. Its *external id* is
 * the id that the other gateway uses.
 *
 * A note's *number* is its id in the ledger. The table `note` holds the notes by kind and number.
 * The note of an API key or team uses the id of that key or team as its number. The notes of
 * customers and of templates are each numbered from 1.
 *
 * The table `note_id` maps each external id to the note's number. For customers and templates, that
 * table also stores the count of notes, under the empty id.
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
/* Deletes the note of the API key or team with this number. Does nothing if there is no note. */
void core_note_drop(struct core_machine *m, const struct proto_uuid *org, uint8_t kind,
                    uint32_t number);

#endif
