/* SPDX-License-Identifier: Apache-2.0 */
#include "proto/admin/left.h"

#include "proto/admin/binding.h"
#include "proto/admin/nouns.h"
#include "proto/admin/task/task.h"
#include "proto/rules/budget.h"

#include <stdlib.h>

struct left {
    int64_t left, reset_us, balance;
    unsigned refusal;
    struct proto_budget_row binding; /* Only its numbers stay valid. */
    yyjson_mut_val *binding_json;    /* NULL: no budget limits all calls. */
    yyjson_mut_val *budgets;
};

#define FIELD(json, member, is)                                                                    \
    {.name = (json), .at = offsetof(struct left, member), .kind = ADMIN_##is}

const struct admin_field admin_left_fields[] = {FIELD("left", left, MONEY),
                                                FIELD("reset", reset_us, TIME),
                                                FIELD("org_balance", balance, MONEY),
                                                {0}};

static const struct admin_operation *budget_show(void)
{
    const struct admin_operation *op = admin_budget.operations;
    while (op->query != PROTO_QUERY_budget)
        op++;
    return op;
}

static void write_left(struct admin_task *t)
{
    struct left *l = t->own;
    yyjson_mut_doc *doc = t->reader.doc;
    yyjson_mut_val *refusal = yyjson_mut_null(doc);
    l->left = PROTO_NO_LIMIT;
    if (l->refusal != PROTO_OK) {
        l->left = 0;
        refusal = yyjson_mut_str(doc, proto_code_name(l->refusal));
    } else if (l->binding_json != NULL) {
        l->left = l->binding.left;
        l->reset_us = l->binding.reset_us;
    }
    admin_write_fields(doc, t->out, admin_left_fields, l, NULL);
    admin_put(doc, t->out, "refusal", refusal);
    if (l->binding_json != NULL)
        admin_put(doc, t->out, "binding", yyjson_mut_val_mut_copy(doc, l->binding_json));
    admin_put(doc, t->out, "budgets", l->budgets);
}

static bool see_budget(struct admin_task *t, const union admin_row *row)
{
    struct left *l = t->own;
    yyjson_mut_val *to = yyjson_mut_arr_add_obj(t->reader.doc, l->budgets);
    const char *notice =
        admin_write_row(t->reader.doc, to, budget_show(), &t->query, row, t->reader.vault);
    if (notice != NULL)
        admin_put_text(t->reader.doc, t->out, "notice", proto_str_of(notice));
    if (admin_binding_is_tighter(&row->left, l->binding_json != NULL ? &l->binding : NULL)) {
        l->binding = row->left;
        l->binding_json = to;
    }
    return true;
}

static void ask_budgets(struct admin_task *t)
{
    struct proto_query q = t->asked;
    q.head.kind = PROTO_QUERY_left;
    admin_task_ask(t, &q, see_budget, write_left);
}

static void write_customer(struct admin_task *t, const struct proto_caller_row *caller)
{
    yyjson_mut_doc *doc = t->reader.doc;
    admin_write_fields(doc, t->out, t->op->row, caller, NULL);
    if (caller->key.n > 0)
        admin_put(doc, t->out, "key", yyjson_mut_uint(doc, caller->key.e[0].key));
    else
        admin_put(doc, t->out, "key", yyjson_mut_null(doc));
}

static bool see_caller(struct admin_task *t, const union admin_row *row)
{
    const struct proto_caller_row *caller = &row->caller;
    const struct proto_str name = proto_name_trim(t->asked.head.name);
    struct left *l = t->own;
    if (name.n > 0 && !proto_str_eq(name, caller->customer)) {
        t->field = "key";
        return admin_task_fail(t, 400, "invalid", " is bound to another customer");
    }
    if (name.n > 0)
        write_customer(t, caller);
    else
        admin_write_fields(t->reader.doc, t->out, t->op->row, &caller->key.e[0], t->reader.vault);
    if (caller->key.n > 0) /* A newer key of the customer must not change the second answer. */
        t->asked.head.of = caller->key.e[0].key;
    l->refusal = caller->refusal;
    l->balance = caller->balance;
    t->then = ask_budgets;
    return false;
}

static void lack_caller(struct admin_task *t)
{
    admin_task_fail(t, 502, "protocol", "the ledger's answer cannot be read");
}

void admin_left_run(struct admin_task *t)
{
    struct left *l = calloc(1, sizeof *l);
    if (l == NULL) {
        admin_task_fail(t, 503, "unavailable", "out of memory");
        return;
    }
    t->own = l;
    t->release = free;
    l->budgets = yyjson_mut_arr(t->reader.doc);
    t->asked.head.after = t->asked.usage.team;
    admin_task_ask(t, &t->asked, see_caller, lack_caller);
}
