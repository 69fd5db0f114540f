/* SPDX-License-Identifier: Apache-2.0
 * Writes API keys, teams, customers and budget templates in the JSON format of LiteLLM, another LLM
 * gateway. Each of these objects is called a subject.
 *
 * The input is a row from the ledger's query `notes`, which describes one subject. The row includes
 * the subject's note: a JSON object with the LiteLLM fields that have no other place in the ledger.
 * proto/message/note.h says where each field is stored. This code does no I/O.
 */
#ifndef HOLDFAST_EDGE_LITELLM_SUBJECT_H
#define HOLDFAST_EDGE_LITELLM_SUBJECT_H

#include "edge/litellm/request.h"

/* If a team has no id from LiteLLM, its `team_id` is this prefix followed by the team's numeric id
 * in the ledger. */
#define LITELLM_TEAM_PREFIX "holdfast-"

/* The terms are a subject's budgets, budget window and rate limits. They are indexed by enum
 * litellm_field. A term that is not set is LITELLM_NONE. */
struct litellm_terms {
    int64_t of[LITELLM_TERM_COUNT];
};

struct litellm_subject {
    struct proto_note_row row;
    /* The row's note holds the LiteLLM fields that have no other place in the ledger. This is the
     * note as a parsed JSON object. */
    yyjson_mut_val *note;
    struct litellm_terms terms;
    /* This is what the subject has spent, in nano-dollars. It is LITELLM_NONE if the row does not
     * tell; the spend must then be read from the ledger's usage records. */
    int64_t spend;
};

/* Fills *s from the row, and parses the row's note into `doc`. The row's strings must outlive
 * *s. */
void litellm_subject_read(struct litellm_subject *s, yyjson_mut_doc *doc,
                          const struct proto_note_row *row);
/* Returns the subject as the JSON object that LiteLLM would send. It copies the row's strings.
 * `doc` must be the document that holds s->note. */
yyjson_mut_val *litellm_subject_write(const struct litellm_subject *s, yyjson_mut_doc *doc);

/* Tells whether the field `name` of the row's note equals `text`. */
bool litellm_note_has(const struct proto_note_row *row, const char *name, struct proto_str text);
/* Returns the value of LiteLLM's field `token`, a hash that identifies an API key. The result
 * points to key->id or into `room`. */
struct proto_str litellm_token(const struct proto_note_row *key, char room[PROTO_HASH_TEXT]);
/* Returns the value of LiteLLM's field `team_id` for the team whose numeric id is `team`. `noted`
 * is the id in the team's note, and may be empty. The result is `noted`, or points into the buffer
 * `room`. */
struct proto_str litellm_team_id(uint32_t team, struct proto_str noted, char room[PROTO_HASH_TEXT]);
/* Parses a `team_id` that begins with LITELLM_TEAM_PREFIX, and returns the team's numeric id in the
 * ledger. Returns 0 for any other `team_id`. */
uint32_t litellm_team_number(struct proto_str id);

/* Converts a field's numeric value to JSON. LITELLM_NONE becomes null. */
yyjson_mut_val *litellm_number_write(yyjson_mut_doc *doc, enum litellm_field field, int64_t number);

#endif
