/* SPDX-License-Identifier: Apache-2.0
 * A *draft* is a task's answer as far as it is known before the decisive command. The admin API stores
 * it with that command. If the task is then cut off, a repeat of the request completes the draft. It
 * does not run the task again, because names and records may have changed since.
 */
#ifndef HOLDFAST_PROTO_ADMIN_TASK_DRAFT_H
#define HOLDFAST_PROTO_ADMIN_TASK_DRAFT_H

#include "proto/admin/task/task.h"

/* Only drafts have these fields. */
#define ADMIN_DRAFT_UNCOUNTED "uncounted"
#define ADMIN_DRAFT_UNSENT "unsent"

/* Stands for a field's value, which can be too long for a draft. `value` may be NULL. */
struct proto_str admin_draft_fingerprint(yyjson_mut_doc *doc, yyjson_mut_val *value);
/* Sets t->draft if the caller wants one. `write` must only add the answer to t->out. `counts` says
 * that the command makes or redefines a budget, whose spending is counted afterwards. */
void admin_draft_write(struct admin_task *t, admin_stage *write, bool counts);
/* Notes in t->draft that the command is followed by the `change` of a key (update.h). Completing the
 * draft then sends those fields of it that nobody has changed since. */
void admin_draft_note_unsent(struct admin_task *t);
/* Makes a task that has not begun end with the draft in t->out. `result` is the command's. */
void admin_draft_complete(struct admin_task *t, const struct proto_result *result);

#endif
