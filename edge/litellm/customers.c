/* SPDX-License-Identifier: Apache-2.0
 * The routes for customers. A customer's `user_id` is the name that calls give for it.
 */
#include "edge/litellm/job.h"

/* ---- finding ---- */

/* The ledger takes `*` for all customers, and does not count blanks at the ends of a name. */
static void find(struct litellm_job *j)
{
    const struct proto_str name = litellm_name(j);
    if (proto_str_eq(name, proto_str_of("*")) || proto_name_trim(name).n != name.n)
        litellm_fail(j, 400, j->needed, " cannot be *, or begin or end with a blank");
    else
        litellm_find(j, PROTO_NOTE_customer, name, litellm_next);
}

static void check_exists(struct litellm_job *j)
{
    litellm_require(j, j->exists, 404, j->needed, ": no such customer");
}

static void check_new(struct litellm_job *j)
{
    litellm_require(j, j->it.row.text.n == 0, 400, LITELLM_user_id,
                    ": this customer already exists");
}

/* ---- changing ---- */

static void set_blocked(struct litellm_job *j, bool blocked)
{
    if (blocked)
        LITELLM_COMMAND(j, customer_block)->name = j->it.row.id;
    else
        LITELLM_COMMAND(j, customer_unblock)->name = j->it.row.id;
    litellm_submit_if(j, blocked != j->it.row.blocked);
}

/* Clients send `blocked: false` with every new customer. That must not lift a block. */
static void block_if_asked(struct litellm_job *j)
{
    set_blocked(j, j->it.row.blocked || litellm_value(j, LITELLM_blocked)->number == 1);
}

static void set_as_asked(struct litellm_job *j)
{
    const int64_t asked = litellm_value(j, LITELLM_blocked)->number;
    set_blocked(j, asked != LITELLM_NONE ? asked == 1 : j->it.row.blocked);
}

static void answer_blocked(struct litellm_job *j)
{
    litellm_answer_as(j, "blocked_users", j->list);
}

static void on_blocked(struct admin_call *c, const struct ledger_answer *a)
{
    struct litellm_job *j = c->own;
    struct proto_str bytes;
    union admin_row row;
    for (uint32_t i = 0; i < a->answer->n && proto_answer_row(a->answer, &bytes); i++)
        if (admin_row_get(PROTO_QUERY_customers, bytes, &row))
            yyjson_mut_arr_add_strncpy(c->doc, j->list, row.customers.name.p, row.customers.name.n);
    c->query.head.after = a->answer->next;
    if (a->answer->next != 0)
        admin_call_ask(c, on_blocked);
    else
        litellm_next(j);
}

static void list_blocked(struct litellm_job *j)
{
    j->call->query = (struct proto_query){.head.kind = PROTO_QUERY_customers};
    admin_call_ask(j->call, on_blocked);
}

static void answer_deleted(struct litellm_job *j)
{
    yyjson_mut_doc *doc = j->call->doc;
    yyjson_mut_obj_add_str(doc, j->call->out, "message", "Successfully deleted customers");
    litellm_answer_as(
        j, "deleted_customers",
        yyjson_mut_uint(doc, yyjson_mut_arr_size(litellm_value(j, LITELLM_user_ids)->json)));
}

static void list_all(struct litellm_job *j)
{
    litellm_scan(j, PROTO_NOTE_customer, litellm_list, litellm_check_rows);
}

#define SETTINGS                                                                                   \
    (LITELLM_TERMS | LITELLM_HAS(spend) | LITELLM_HAS(alias) | LITELLM_HAS(budget_id) |            \
     LITELLM_HAS(blocked))

/* The note comes last. So a request to /customer/new that has failed can be sent again. */
const struct litellm_route litellm_customer_routes[] = {
    {"/customer/new", "POST", LITELLM_HAS(user_id), SETTINGS,
     LITELLM_STEPS(litellm_find_template, find, check_new, litellm_prepare, block_if_asked,
                   LITELLM_PUT_TERMS, litellm_put_note, litellm_read_again, litellm_read_spend,
                   litellm_answer_it)},
    {"/customer/update", "POST", LITELLM_HAS(user_id), SETTINGS,
     LITELLM_STEPS(litellm_find_template, find, check_exists, litellm_read_spend, litellm_prepare,
                   LITELLM_PUT_TERMS, set_as_asked, litellm_put_note, litellm_read_again,
                   litellm_read_spend, litellm_answer_it)},
    {"/customer/block", "POST", LITELLM_HAS(user_ids), 0,
     LITELLM_STEPS(litellm_each_needed, find, litellm_want_blocked, set_as_asked, litellm_prepare,
                   litellm_put_note, litellm_read_again, litellm_list_it, litellm_repeat,
                   answer_blocked)},
    {"/customer/unblock", "POST", LITELLM_HAS(user_ids), 0,
     LITELLM_STEPS(litellm_each_needed, find, litellm_want_unblocked, set_as_asked, litellm_repeat,
                   list_blocked, answer_blocked)},
    {"/customer/delete", "POST", LITELLM_HAS(user_ids), 0,
     LITELLM_STEPS(litellm_each_needed, find, check_exists, litellm_repeat, /* as for teams */
                   litellm_each_needed, find, litellm_prepare_end, LITELLM_PUT_TERMS,
                   litellm_want_unblocked, set_as_asked, litellm_put_note, litellm_repeat,
                   answer_deleted)},
    {"/customer/info", "GET", LITELLM_HAS(end_user_id), 0,
     LITELLM_STEPS(find, check_exists, litellm_read_spend, litellm_answer_it)},
    {"/customer/list", "GET", 0, 0, LITELLM_STEPS(list_all, litellm_answer_list)},
    {0}};
