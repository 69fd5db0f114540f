/* SPDX-License-Identifier: Apache-2.0 */
#include "proto/admin/budget_state.h"

#include "proto/message/budget_state.h"
#include "proto/rules/budget.h"

#include <stdio.h>

const struct admin_field admin_budget_state_fields[] = {
    ADMIN(budget_row, "state", state, NAMED, NULL, .name_of = proto_budget_state_name),
    ADMIN(budget_row, "refusing_since", refusing_since_us, TIME, NULL),
    ADMIN_COLUMN(budget_row, refusing_count, NUMBER),
    ADMIN_COLUMN(budget_row, refusing_more, SWITCH),
    ADMIN_COLUMN(budget_row, fullest_name, TEXT),
    ADMIN_COLUMN(budget_row, fullest_member, NUMBER),
    ADMIN_COLUMN(budget_row, fullest_key, NUMBER),
    ADMIN(budget_row, "fullest_email", fullest_address, SEALED, NULL),
    ADMIN_COLUMN(budget_row, fullest_spent, MONEY),
    ADMIN_COLUMN(budget_row, fullest_limit, MONEY),
    ADMIN_COLUMN(budget_row, fullest_left, MONEY),
    ADMIN_COLUMN(budget_row, binding, NUMBER),
    ADMIN(budget_row, "binding_scope", binding_scope, NAMED, NULL, .name_of = proto_scope_name),
    ADMIN_COLUMN(budget_row, binding_name, TEXT),
    ADMIN(budget_row, "binding_window", binding_window, NAMED, NULL, .name_of = proto_window_name),
    ADMIN_COLUMN(budget_row, binding_left, MONEY),
    ADMIN(budget_row, "binding_reset", binding_reset_us, TIME, NULL),
    ADMIN_COLUMN(budget_row, binding_refuses, SWITCH),
    ADMIN_COLUMN(budget_row, replaced_by, NUMBER),
    {0}};

bool admin_has_budget_rows(unsigned query)
{
    return query == PROTO_QUERY_budget || query == PROTO_QUERY_budgets ||
           query == PROTO_QUERY_member_budgets;
}

bool admin_budget_is_key_default(const struct proto_budget_row *row)
{
    return row->scope == PROTO_SCOPE_key && proto_str_eq(row->selector, proto_str_of("*"));
}

bool admin_budget_state_applies(const struct admin_field *f, const struct proto_budget_row *row)
{
    const void *value = (const char *)row + f->at;
    if (value == &row->binding_left)
        return row->binding != 0;
    if (f->kind == ADMIN_MONEY)
        return proto_budget_has_fullest(row);
    if (f->kind == ADMIN_TEXT || f->kind == ADMIN_SEALED)
        return ((const struct proto_str *)value)->n > 0;
    return !proto_zero(value, f->size);
}

void admin_budget_state_remove(yyjson_mut_val *from)
{
    for (const struct admin_field *f = admin_budget_state_fields; f->name != NULL; f++) {
        char exact[PROTO_NAME_MAX];
        (void)snprintf(exact, sizeof exact, "%s_nanos", f->name);
        yyjson_mut_obj_remove_key(from, f->name);
        yyjson_mut_obj_remove_key(from, exact);
    }
}
