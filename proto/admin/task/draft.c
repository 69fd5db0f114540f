/* SPDX-License-Identifier: Apache-2.0 */
#include "proto/admin/task/draft.h"

#include "proto/admin/advice/advice.h"
#include "proto/admin/task/update.h"

/* Only drafts have this field. */
static const char uncounted[] = "uncounted";

void admin_draft_write(struct admin_task *t, admin_stage *write, bool counts)
{
    if (!t->wants_draft)
        return;
    yyjson_mut_val *out = t->out;
    t->draft = t->out = yyjson_mut_val_mut_copy(t->reader.doc, out);
    write(t);
    t->out = out;
    admin_write_empty_receipt(t->reader.doc, t->draft);
    if (counts)
        admin_put(t->reader.doc, t->draft, uncounted, yyjson_mut_true(t->reader.doc));
}

/* The budget's former description is not known any more. So it is counted like a new one, which
 * never lowers a counter. */
static void count(struct admin_task *t, uint32_t budget)
{
    static const struct proto_budget_row none;
    if (!proto_uuid_parse(admin_text_of(t->out, "org"), &t->org))
        return;
    t->command->head.kind = PROTO_CMD_budget_put;
    t->command->head.org = t->org;
    t->command->body.budget_put = (struct proto_budget_put){.budget = budget};
    admin_advice_count(t, &none, budget, NULL);
}

void admin_draft_complete(struct admin_task *t, const struct proto_result *result)
{
    yyjson_mut_doc *doc = t->reader.doc;
    const char *made = t->op->makes ? t->op->makes : t->noun->name;
    t->then = NULL;
    if (result->shape == PROTO_SHAPE_created && yyjson_mut_obj_get(t->out, made) == NULL)
        admin_put(doc, t->out, made, yyjson_mut_uint(doc, result->body.created.number));
    admin_write_fields(doc, t->out, admin_answer(result->shape), &result->body, NULL);
    if (t->op->command == PROTO_CMD_budget_put)
        admin_put(doc, t->out, "override",
                  yyjson_mut_bool(doc, result->flags & PROTO_FLAG_OVERRIDE));
    if (yyjson_mut_obj_remove_key(t->out, uncounted) != NULL)
        count(t, result->body.created.number);
}
