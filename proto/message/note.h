/* SPDX-License-Identifier: Apache-2.0
 * A *note* (F58) keeps data from another gateway, such as LiteLLM, for which the ledger has no
 * fields. Each note describes one *subject*: an API key, a team, a customer or a budget template (a
 * reusable set of budget and rate limit settings). A note consists of a text and the id that the
 * subject has in the other gateway. The ledger interprets neither, and notes never affect LLM
 * calls.
 *
 * The import from LiteLLM and the LiteLLM-compatible routes store a JSON object as the text, at
 * least `{}`. Each JSON field has LiteLLM's name and type, and is left out if it is null or empty.
 * Dollar amounts are JSON numbers. The table shows which LiteLLM fields make up a note:
 *
 *   kind      the note's id  fields in the note's text
 *   key       token          user_id, metadata, tags, key_name, budget_id, budget_duration, spend
 *   team      team_id        team_alias, metadata, tags, budget_duration, spend
 *   customer  user_id        alias, budget_id, budget_duration, spend
 *   budget    budget_id      max_budget, soft_budget, budget_duration, rpm_limit, tpm_limit,
 *                            max_parallel_requests
 *
 *  - `token` is the SHA-256 of the API key, in lower-case hex. The note of an API key that Holdfast
 *    has issued (`sk-hf-`) has an empty id, because the hash of such a key is its secret
 *    credential.
 *  - A customer's user_id is the name by which calls identify the customer.
 *  - `spend` is what was spent before the import.
 *  - `team_alias` takes precedence over the team's name in the ledger.
 *  - `budget_duration` is LiteLLM's own text, such as "30d".
 *  - If a key or customer names a template in `budget_id`, the template's values are copied to that
 *    key or customer.
 *
 * Other LiteLLM fields of a key, team or customer are stored in the ledger's own records:
 *
 *   key_alias    becomes the key's label.
 *   expires      becomes the key's expiry time.
 *   models       becomes the list of allowed models.
 *   blocked      is set with the command key_set, team_set or customer_block.
 *   max_budget   becomes a budget with the mode hard_block.
 *   soft_budget  becomes a budget with the mode alert_only.
 *   rpm_limit, tpm_limit and max_parallel_requests become the subject's rate limit.
 *
 * The command key_create lacks some settings, such as a rate limit. An API key that needs them is
 * created blocked. It then gets its budgets, its rate limit and its note, and key_set unblocks it.
 * So the key never works without those settings.
 */
#ifndef HOLDFAST_PROTO_MESSAGE_NOTE_H
#define HOLDFAST_PROTO_MESSAGE_NOTE_H

#include "proto/rules/access.h"
#include "proto/wire/fields.h"

enum { PROTO_NOTE_MAX = 1024 }; /* A note's text has at most this many bytes. */

/* These are the kinds of subjects that can have a note. The numbers are stored in the log, so never
 * reuse one. */
#define PROTO_NOTE_KINDS(X) X(1, key) X(2, team) X(3, customer) X(4, budget)
#define X(number, name) PROTO_NOTE_##name = (number),
enum proto_note_kind { PROTO_NOTE_KINDS(X) PROTO_NOTE_LAST = 4 };
#undef X
/* Returns the kind's name, or "?" for an unknown number. */
const char *proto_note_kind_name(unsigned kind);

/* note_put creates or replaces the note of a subject. An empty text deletes the note. For an API
 * key or a team, `subject` is its numeric id in the ledger, and `id` may be empty. A customer or
 * budget template is identified by its exact `id`, and `subject` is 0.
 * The ledger checks for these errors, in this order:
 *   MALFORMED       `kind` is unknown. Or `subject` is 0 for a key or team. Or a customer or
 *                   template has a nonzero `subject` or an empty `id`.
 *   ORG_DELETED     The org was deleted.
 *   KEY_UNKNOWN     The key does not exist.
 *   KEY_REVOKED     The key was revoked.
 *   TEAM_UNKNOWN    The team does not exist, or was deleted.
 *   NOT_FOUND       The text is empty, and the subject has no note to delete.
 *   REFERENCE_USED  The text is not empty, and the note of another key (or team) has this id.
 *   QUOTA_EXCEEDED  The note is for a new customer (or template), and the org already has
 *                   CORE_NOTES_MAX notes of that kind.
 * The result has a code, but no body. A note is deleted when its key is revoked or its team is
 * deleted. The `id` of a deleted or replaced note can be reused as soon as no note has that id. */
#define PROTO_FIELDS_note_put(F)                                                                   \
    F(U8, kind, 0)                                                                                 \
    F(U32, subject, 0)                                                                             \
    F(STR, id, PROTO_NAME_MAX)                                                                     \
    F(BIN, text, PROTO_NOTE_MAX)
PROTO_DECLARE(note_put)

/* The query `notes` returns subjects with their notes. The query's field `of` selects the kind of
 * subject. It must be an enum proto_note_kind, or the answer is MALFORMED. The query has three
 * forms:
 *  - If the field `name` is empty, the query lists the subjects of that kind. Keys and teams are
 *    listed even without a note, unless they are revoked or deleted. Customers and templates are
 *    listed only if they have a note. The numeric id of a customer or template is its note's
 *    position, counted from 1. When a note is deleted, the last note moves to the free position.
 *  - If PROTO_NOTES_ONE is added to `of`, the query returns only the subject whose numeric id is in
 *    the field `after`.
 *  - If `name` is set, the query returns the subject whose note has `name` as its id. If there is
 *    no such note, `name` may also be a key's `cred` (see note_row) in lower-case hex. It may also
 *    name a customer that has a budget, has a rate limit or is blocked.
 * A sender that authenticates with an API key gets only the row of that key, or FORBIDDEN if the
 * kind is not `key`. For a deleted org, the answer is ORG_DELETED. */
enum { PROTO_NOTES_ONE = 0x100 };

/* This row describes a subject with its note. The fields from `cred` to `spent` are set only for an
 * API key, as in key_row (proto/message/query.h).
 *   text         is empty if the subject has no note.
 *   name         is the key's label or the team's name.
 *   blocked      says that the key, team or customer is blocked.
 *   cred         is the hash of the key's credential, as the log stores it.
 *   public       is the key's public id.
 *   spent        is the total that the key's calls were charged.
 *   team_id      is the id that the key's team has in the other gateway, taken from the team's
 *                note.
 *   keys         counts a team's API keys.
 *   budget       is the id of the subject's first hard_block budget that applies to all models, or
 *                0. `window`, `limit`, budget_spent and reset_us describe that budget's current
 *                period.
 *   soft         is the id of the subject's first alert_only budget that applies to all models, or
 *                0.
 *   team_models  is a team's list of allowed models (access.h).
 * rpm, tpm and parallel are the subject's limits on requests per minute, tokens per minute and
 * concurrent calls. */
#define PROTO_FIELDS_note_row(F)                                                                   \
    F(U8, kind, 0)                                                                                 \
    F(U32, subject, 0)                                                                             \
    F(STR, id, PROTO_NAME_MAX)                                                                     \
    F(BIN, text, PROTO_NOTE_MAX)                                                                   \
    F(STR, name, PROTO_NAME_MAX)                                                                   \
    F(I64, created_us, 0)                                                                          \
    F(BOOL, blocked, 0)                                                                            \
    F(HASH, cred, 0)                                                                               \
    F(STR, public, PROTO_PUBLIC_MAX)                                                               \
    F(U32, team, 0)                                                                                \
    F(STR, team_id, PROTO_NAME_MAX)                                                                \
    F(I64, expires_us, 0)                                                                          \
    F(LIST, models, allowed)                                                                       \
    F(I64, spent, 0)                                                                               \
    F(U32, keys, 0)                                                                                \
    F(U32, budget, 0)                                                                              \
    F(U8, window, 0)                                                                               \
    F(I64, limit, 0)                                                                               \
    F(I64, budget_spent, 0)                                                                        \
    F(I64, reset_us, 0)                                                                            \
    F(U32, soft, 0)                                                                                \
    F(I64, soft_limit, 0)                                                                          \
    F(U32, rpm, 0)                                                                                 \
    F(U32, tpm, 0)                                                                                 \
    F(U32, parallel, 0)                                                                            \
    F(LEVEL, access, PROTO_LEVEL_ACCESS)                                                           \
    F(STR, team_models, PROTO_LIST_MAX)
/* PROTO_DECLARE(note_row) is in proto/message/query.h, because the list element `allowed` must be declared
 * first. */

#endif
