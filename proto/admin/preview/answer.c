/* SPDX-License-Identifier: Apache-2.0
 * Writes a preview's part of the answer: `existed`, `changes` and `effects`.
 */
#include "proto/admin/preview/hook.h"

#include "proto/admin/budget_rules.h"
#include "proto/admin/task/update.h"

/* `key create` with `update` also sets the key's budget, which is no column of the key. */
static void add_budget_of_key(struct admin_task *t, yyjson_mut_val *changes)
{
    yyjson_mut_doc *doc = t->reader.doc;
    if (t->update == NULL || t->update->kind->command != PROTO_CMD_key_create)
        return;
    yyjson_mut_val *before = yyjson_mut_obj_get(t->update->answer, "old_budget");
    yyjson_mut_val *after = yyjson_mut_obj_get(t->update->answer, "budget");
    if (after == NULL || yyjson_mut_equals(before, after))
        return;
    yyjson_mut_val *change = yyjson_mut_arr_add_obj(doc, changes);
    yyjson_mut_obj_add_str(doc, change, "field", "budget");
    admin_put(doc, change, "before",
              before != NULL ? yyjson_mut_val_mut_copy(doc, before) : yyjson_mut_null(doc));
    admin_put(doc, change, "after", yyjson_mut_val_mut_copy(doc, after));
}

/* The lists are written twice if the answer has a draft, so they are copied. */
static void write_lists(struct admin_task *t, yyjson_mut_val *changes, yyjson_mut_val *effects)
{
    yyjson_mut_doc *doc = t->reader.doc;
    if (t->dry_run)
        admin_put(doc, t->out, "dry_run", yyjson_mut_true(doc));
    add_budget_of_key(t, changes);
    yyjson_mut_val *earlier = yyjson_mut_val_mut_copy(doc, t->update ? t->update->effects : NULL);
    while (yyjson_mut_arr_size(earlier) > 0)
        yyjson_mut_arr_prepend(effects, yyjson_mut_arr_remove_last(earlier));
    admin_put(doc, t->out, "changes", changes);
    admin_put(doc, t->out, "effects", effects);
    JSON_EACH (effect, effects)
        admin_notice_print(doc, t->out, effect);
}

void admin_preview_tell_unchanged(struct admin_task *t)
{
    if (admin_previews(t->op))
        write_lists(t, yyjson_mut_arr(t->reader.doc), yyjson_mut_arr(t->reader.doc));
}

/* A repeated command finds the record as its first run has left it, and changes nothing. */
void admin_preview_tell(struct admin_task *t, const struct proto_result *result)
{
    struct admin_preview *p = t->preview;
    if (p == NULL || p->columns == NULL)
        return;
    if (result != NULL && (result->flags & PROTO_FLAG_DUPLICATE)) {
        admin_preview_tell_unchanged(t);
        return;
    }
    if (yyjson_mut_obj_get(t->out, "existed") == NULL || p->existed)
        admin_put(p->doc, t->out, "existed", yyjson_mut_bool(p->doc, p->existed));
    p->told = yyjson_mut_val_mut_copy(p->doc, p->effects);
    write_lists(t, preview_changes(p), p->told);
}

bool admin_preview_redefines_budget(const struct admin_task *t)
{
    const struct admin_preview *p = t->preview;
    if (p == NULL || p->columns == NULL || !p->existed)
        return false;
    return admin_budget_is_redefined(&p->before.budget, &p->after.budget);
}
