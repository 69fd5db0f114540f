/* SPDX-License-Identifier: Apache-2.0
 * Completes the draft of a task that was cut off, and sends the commands that it still owes.
 */
#include "proto/admin/task/draft.h"

#include "proto/admin/advice/advice.h"
#include "proto/admin/notice.h"
#include "proto/admin/task/update.h"
#include "proto/message/hint.h"

#include <stdlib.h>

/* The numbers of a stored draft are raw text. */
static uint32_t key_of_draft(const struct admin_task *t)
{
    const char *digits = yyjson_mut_get_raw(yyjson_mut_obj_get(t->out, "key"));
    return digits != NULL ? (uint32_t)strtoul(digits, NULL, 10) : 0;
}

static void send_change(struct admin_task *t)
{
    yyjson_mut_obj_remove_key(t->out, ADMIN_DRAFT_UNSENT);
    if (t->op->command != PROTO_CMD_key_set)
        return;
    t->new_id(&t->command->head.id);
    t->then = admin_task_read;
}

/* Turns the task into a `key set` of the fields that still have their former value, if any has. */
static bool choose_fields(struct admin_task *t, const union admin_row *row)
{
    yyjson_mut_doc *doc = t->reader.doc;
    if (row->keys.key != key_of_draft(t) || row->keys.revoked)
        return false;
    yyjson_mut_val *former = yyjson_mut_obj_get(t->out, ADMIN_DRAFT_UNSENT),
                   *change = yyjson_mut_obj(doc);
    JSON_KEYS (key, former) {
        const char *name = admin_text(key).p;
        const struct admin_field *column = update_field(update_operation(t, "list")->row, name);
        yyjson_mut_obj_remove_key(t->out, name);
        if (column != NULL)
            admin_write(doc, t->out, column, row);
        const struct proto_str now = admin_draft_fingerprint(doc, yyjson_mut_obj_get(t->out, name));
        if (proto_str_eq(now, admin_text(JSON_VALUE(key))))
            admin_put(doc, change, name,
                      yyjson_mut_val_mut_copy(doc, yyjson_mut_obj_get(t->reader.object, name)));
    }
    if (yyjson_mut_obj_size(change) < yyjson_mut_obj_size(former))
        admin_notify(doc, t->out, &(struct admin_notice){.kind = ADMIN_NOTE},
                     "the key keeps the settings that were changed after the first request");
    if (yyjson_mut_obj_size(change) > 0) {
        admin_put(doc, change, "key", yyjson_mut_uint(doc, row->keys.key));
        t->reader.object = change;
        t->op = update_operation(t, "set");
    }
    return false;
}

static void read_key(struct admin_task *t)
{
    const struct proto_query key = {.head =
                                        proto_query_numbered(PROTO_QUERY_keys, key_of_draft(t))};
    admin_task_ask(t, &key, choose_fields, send_change);
}

/* The budget's former description is not known any more. So it is counted like a new one, which
 * never lowers a counter. */
static void count(struct admin_task *t, uint32_t budget)
{
    static const struct proto_budget_row none;
    t->command->head.kind = PROTO_CMD_budget_put;
    t->command->head.org = t->org;
    t->command->body.budget_put = (struct proto_budget_put){.budget = budget};
    admin_advice_count(t, &none, budget, t->then);
}

void admin_draft_complete(struct admin_task *t, const struct proto_result *result)
{
    yyjson_mut_doc *doc = t->reader.doc;
    const char *made = t->op->makes ? t->op->makes : t->noun->name;
    const bool has_org = proto_uuid_parse(admin_text_of(t->out, "org"), &t->org);
    t->then = NULL;
    if (yyjson_mut_obj_get(t->out, ADMIN_DRAFT_UNSENT) != NULL)
        t->then = read_key;
    if (result->shape == PROTO_SHAPE_created && yyjson_mut_obj_get(t->out, made) == NULL)
        admin_put(doc, t->out, made, yyjson_mut_uint(doc, result->body.created.number));
    admin_write_fields(doc, t->out, admin_answer(result->shape), &result->body, NULL);
    if (t->op->command == PROTO_CMD_budget_put)
        admin_put(doc, t->out, "override",
                  yyjson_mut_bool(doc, result->flags & PROTO_FLAG_OVERRIDE));
    if (yyjson_mut_obj_remove_key(t->out, ADMIN_DRAFT_UNCOUNTED) != NULL && has_org)
        count(t, result->body.created.number);
}
