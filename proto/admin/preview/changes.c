/* SPDX-License-Identifier: Apache-2.0
 * Works out a preview's `changes` from the table of operations. A field of a request sets the column
 * of the same name in the noun's list. The row before the change is then compared with the row after.
 */
#include "proto/admin/budget_state.h"
#include "proto/admin/preview/hook.h"

static const struct admin_field *column_for(const struct admin_preview *p,
                                            const struct admin_field *f)
{
    if (f->aside || f->kind == ADMIN_SUBJECT)
        return NULL;
    for (const struct admin_field *column = p->columns; column->name != NULL; column++) {
        const bool is_number = f->kind >= ADMIN_TEAM && column->kind == ADMIN_NUMBER;
        if (strcmp(column->name, f->name) == 0 && (column->kind == f->kind || is_number) &&
            column->size == f->size)
            return column;
    }
    return NULL;
}

/* A command without `given` sets all its fields, as does one that makes a record. */
static bool sets(const struct admin_preview *p, const struct admin_field *f)
{
    const struct admin_operation *op = p->task->op;
    uint32_t given;
    if (op->given == 0 || !p->existed)
        return true;
    memcpy(&given, (const char *)&p->command->body + op->given, sizeof given);
    return proto_is_given(given, f->nth);
}

void preview_merge(struct admin_preview *p)
{
    for (const struct admin_field *f = p->task->op->fields; f->name != NULL; f++) {
        const struct admin_field *column = column_for(p, f);
        if (column == NULL || !sets(p, f))
            continue;
        const size_t size = f->kind == ADMIN_MODELS ? sizeof p->after.keys.models : f->size;
        memcpy((char *)&p->after + column->at, (const char *)&p->command->body + f->at, size);
    }
}

static yyjson_mut_val *value_of(struct admin_preview *p, const struct admin_field *column,
                                const union admin_row *row)
{
    if (p->task->op->command == PROTO_CMD_budget_put && strcmp(column->name, "default") == 0 &&
        admin_budget_is_key_default(&row->budget))
        return yyjson_mut_true(p->doc);
    yyjson_mut_val *object = yyjson_mut_obj(p->doc);
    admin_write(p->doc, object, column, row);
    return yyjson_mut_obj_remove_key(object, column->name);
}

/* A new record lists the values that the request names, even if they are zero. That matters only
 * for a command with `given`, which tells a zero from no value. */
static bool is_named(const struct admin_preview *p, const struct admin_field *column)
{
    if (p->task->op->given == 0)
        return false;
    for (const struct admin_field *f = p->task->op->fields; f->name != NULL; f++)
        if (column_for(p, f) == column)
            return yyjson_mut_obj_get(p->task->reader.object, f->name) != NULL;
    return false;
}

/* A record that is not there has null in place of each value that it would have. */
yyjson_mut_val *preview_changes(struct admin_preview *p)
{
    static const union admin_row none;
    yyjson_mut_val *changes = yyjson_mut_arr(p->doc);
    if (p->vanishes && !p->existed)
        return changes;
    for (const struct admin_field *column = p->columns; column->name != NULL; column++) {
        yyjson_mut_val *before = value_of(p, column, &p->before);
        yyjson_mut_val *after = value_of(p, column, p->vanishes ? &none : &p->after);
        if (yyjson_mut_equals(before, after) && (p->existed || !is_named(p, column)))
            continue;
        yyjson_mut_val *change = yyjson_mut_arr_add_obj(p->doc, changes);
        yyjson_mut_obj_add_str(p->doc, change, "field", column->name);
        admin_put(p->doc, change, "before", p->existed ? before : yyjson_mut_null(p->doc));
        admin_put(p->doc, change, "after", p->vanishes ? yyjson_mut_null(p->doc) : after);
    }
    return changes;
}
