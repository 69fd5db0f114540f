/* SPDX-License-Identifier: Apache-2.0
 * A *note* (F58) stores what another gateway knows about a *subject*: an API key, a team, a
 * customer or a budget template. A note has the subject's id in that gateway, and a text. The
 * ledger interprets neither, and no call depends on a note.
 *
 * The import from LiteLLM and the LiteLLM-compatible routes use notes as follows. The text is a
 * JSON object, at least `{}`. Each field has LiteLLM's name and type, and is left out if it is null
 * or empty. Dollar amounts are JSON numbers.
 *
 *   kind      id                           fields
 *   key       `token`: SHA-256 of the      user_id, metadata, tags, key_name, budget_id,
 *             key's text, in lower-case    budget_duration, spend
 *             hex. Empty for `sk-hf-`
 *             keys: there that hash is
 *             the ledger's credential
 *   team      team_id                      team_alias, metadata, tags, budget_duration, spend
 *   customer  user_id: the name in calls   alias, budget_id, budget_duration, spend
 *   budget    budget_id                    max_budget, soft_budget, budget_duration, rpm_limit,
 *                                          tpm_limit, max_parallel_requests
 *
 * `spend` is what was spent before the import. `team_alias` takes precedence over the team's name.
 * `budget_duration` is LiteLLM's own text, such as "30d". The values of a template are copied to
 * the keys and customers that name it in `budget_id`. LiteLLM's other fields map to the ledger's
 * own records:
 *
 *   key_alias     the key's label         max_budget   a hard_block budget of the subject
 *   expires       the key's expiry        soft_budget  an alert_only budget of the subject
 *   models        its list of models      rpm_limit, tpm_limit, max_parallel_requests: its limit
 *   blocked       of key_set, team_set, or customer_block
 *
 * If a key needs settings that key_create cannot set, the key is created `blocked`. It then gets
 * its budgets, its rate limit and its note, and key_set unblocks it. So the key never works without
 * those settings.
 */
#ifndef HOLDFAST_PROTO_NOTE_H
#define HOLDFAST_PROTO_NOTE_H

#include "proto/access.h"
#include "proto/fields.h"

enum { PROTO_NOTE_MAX = 1024 }; /* A note's text has at most this many bytes. */

/* These are the kinds of subjects that can have a note. The numbers are stored in the log, so never
 * reuse one. */
#define PROTO_NOTE_KINDS(X) X(1, key) X(2, team) X(3, customer) X(4, budget)
#define X(number, name) PROTO_NOTE_##name = (number),
enum proto_note_kind { PROTO_NOTE_KINDS(X) PROTO_NOTE_LAST = 4 };
#undef X
/* Returns the kind's name, or "?" for an unknown number. */
const char *proto_note_kind_name(unsigned kind);

/* note_put creates or replaces the note of a subject. An empty text deletes the note.
 * A key or team is named by its number in `subject`, and `id` may be empty. A customer or budget
 * template is named by its exact `id`, and `subject` is 0.
 * Refusals, in this order:
 *   MALFORMED       unknown kind; a key or team with subject 0; another kind with a subject, or
 *                   without an id
 *   ORG_DELETED     the org was deleted
 *   KEY_UNKNOWN, KEY_REVOKED, TEAM_UNKNOWN (also a deleted team)
 *   NOT_FOUND       the text is empty, and the subject has no note
 *   REFERENCE_USED  the text is not empty, and the note of another key (or team) has this id
 *   QUOTA_EXCEEDED  a new customer (or template), and the org has CORE_NOTES_MAX notes of that kind
 * The result is only a code. A note is deleted when its key is revoked or its team is deleted. An
 * id can be reused once its note is deleted or has got another id. */
#define PROTO_FIELDS_note_put(F)                                                                   \
    F(U8, kind, 0)                                                                                 \
    F(U32, subject, 0)                                                                             \
    F(STR, id, PROTO_NAME_MAX)                                                                     \
    F(BIN, text, PROTO_NOTE_MAX)
PROTO_DECLARE(note_put)

/* The query `notes` returns subjects with their notes. Its field `of` must be an enum
 * proto_note_kind, or the answer is MALFORMED.
 *   - Without `name` it lists all live keys or teams, also those without a note, or all notes of
 *     customers or templates. The notes of customers or templates are numbered from 1 without gaps:
 *     when a note is deleted, the last note takes its number.
 *   - With PROTO_NOTES_ONE added to `of`, it returns only the subject whose number is in `after`.
 *   - With `name` it returns the subject whose note has this id. If no note has the id, `name` may
 *     also be a key's `cred` in lower-case hex, or a customer that has a budget, a rate limit or a
 *     block.
 * If an API key sends the query, it gets only its own row, or FORBIDDEN if the kind is not `key`.
 * For a deleted org, the answer is ORG_DELETED. */
enum { PROTO_NOTES_ONE = 0x100 };

/* This row describes a subject with its note. The fields from `cred` to `spent` are set only for a
 * key, and mean the same as in key_row.
 *   text         is empty if the subject has no note.
 *   name         is the key's label or the team's name.
 *   blocked      says that the key, team or customer is blocked.
 *   cred         is the hash of the key's credential, as the log stores it.
 *   team_id      is the id in the note of the key's team.
 *   keys         counts a team's keys.
 *   budget       is the subject's first hard_block budget for all models, or 0. The next four
 *                fields describe its current window.
 *   soft         is the subject's first alert_only budget for all models, or 0.
 *   team_models  is a team's list of allowed models (access.h).
 * rpm, tpm and parallel are the subject's rate limit. */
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
/* PROTO_DECLARE(note_row) is in query.h, because the list element `allowed` must be declared
 * first. */

#endif
