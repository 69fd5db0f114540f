/* SPDX-License-Identifier: Apache-2.0
 * Programs read CSV and piped tables by the positions of their columns, so those columns are fixed.
 * A later field is appended behind all of them, or is only in JSON and in a table on a terminal.
 */
#ifndef HOLDFAST_PROTO_ADMIN_COLUMNS_H
#define HOLDFAST_PROTO_ADMIN_COLUMNS_H

#include "proto/admin/admin.h"

/* These fields end their rows. In a piped table, they also follow the column `notice`. */
static inline bool admin_is_appended_column(const struct admin_operation *op,
                                            const struct admin_field *f)
{
    if (op->query != PROTO_QUERY_budgets && op->query != PROTO_QUERY_member_budgets &&
        op->query != PROTO_QUERY_children)
        return false;
    return strcmp(f->name, "written_off") == 0 || strcmp(f->name, "team") == 0 ||
           strcmp(f->name, "team_name") == 0;
}

static inline bool admin_is_fixed_column(const struct admin_operation *op,
                                         const struct admin_field *f)
{
    switch (op->query) {
    case PROTO_QUERY_budgets:
        return strcmp(f->name, "set_aside") != 0 && strcmp(f->name, "default") != 0 &&
               strcmp(f->name, "key") != 0;
    case PROTO_QUERY_budget:
    case PROTO_QUERY_member_budgets:
        return strcmp(f->name, "default") != 0 && strcmp(f->name, "key") != 0;
    case PROTO_QUERY_orgs:
        return strcmp(f->name, "set_aside") != 0 && strcmp(f->name, "ceiling") != 0 &&
               strcmp(f->name, "refusal_mail") != 0 && strcmp(f->name, "key_count") != 0 &&
               strcmp(f->name, "budget_count") != 0 && strcmp(f->name, "last_key") != 0;
    case PROTO_QUERY_keys:
        return strcmp(f->name, "children") != 0 && strcmp(f->name, "has_children") != 0 &&
               strcmp(f->name, "blocked_by") != 0 && strcmp(f->name, "customer") != 0;
    case PROTO_QUERY_invites:
        return strcmp(f->name, "lead") != 0 && strcmp(f->name, "finance") != 0;
    case PROTO_QUERY_usage:
    case PROTO_QUERY_calls:
    case PROTO_QUERY_facts:
        return strcmp(f->name, "key_public") != 0 && strcmp(f->name, "key_email") != 0;
    default:
        return true;
    }
}

#endif
