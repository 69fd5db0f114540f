/* SPDX-License-Identifier: Apache-2.0
 * The *preview* is the stage of a task (task.h) between reading a request and sending its command.
 * It works out what the command will do, and adds these fields to the answer:
 *
 *   existed  Whether the record is there already.
 *   changes  {field, before, after} for each field of the record that gets another value.
 *   effects  What the change does to other records (notice.h).
 *
 * With `dry_run`, the task ends there. The preview asks the ledger with the sender's credential, so
 * it shows only what the sender may read. It repeats some of the ledger's rules, does not foresee
 * every refusal, and can be overtaken by another change. tests/e2e/preview.test.mjs compares it with
 * real runs. If a query fails, a real run goes on without the fields that depend on that query.
 */
#ifndef HOLDFAST_PROTO_ADMIN_PREVIEW_PREVIEW_H
#define HOLDFAST_PROTO_ADMIN_PREVIEW_PREVIEW_H

#include "proto/admin/task/task.h"

/* The field that the operations with a preview take in addition to their own. */
extern const struct admin_field admin_dry_run;

/* Returns whether the operation has a preview. Any other refuses `dry_run` as an unknown field. */
bool admin_previews(const struct admin_operation *op);

/* Moves `dry_run` from the request to the task. Returns false if that has failed the task. */
bool admin_preview_read(struct admin_task *t);
/* Runs the preview of t->command, and then the stage `send`, unless the task is a dry run. */
void admin_preview_begin(struct admin_task *t, admin_stage *send);
/* The same for a command that an update sends before its own, and which belongs to the operation
 * `op`. The stage `then` follows in a dry run, too. Only the effects join the answer. */
void admin_preview_part(struct admin_task *t, const struct admin_operation *op, admin_stage *then);
/* Returns whether t->query is a query of the preview. */
bool admin_preview_is_asking(const struct admin_task *t);
/* Adds the preview to the answer of a command that has succeeded. */
void admin_preview_tell(struct admin_task *t, const struct proto_result *result);
/* Completes the answer to a request that needs no command, because the record is as wanted. */
void admin_preview_tell_unchanged(struct admin_task *t);
/* Returns whether the previewed `budget put` changes what an existing budget counts. */
bool admin_preview_redefines_budget(const struct admin_task *t);
void admin_preview_close(struct admin_task *t);

#endif
