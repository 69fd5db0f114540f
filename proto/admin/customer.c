/* SPDX-License-Identifier: Apache-2.0 */
#include "proto/admin/left.h"
#include "proto/admin/nouns.h"

/* `block` and `unblock` have the same message. */
static const struct admin_field which[] = {
    ADMIN(customer_block, "name", name, TEXT, "the customer name used in calls", .must = true),
    ADMIN_REASON(customer_block),
    {0}};

static const struct admin_field row[] = {ADMIN_COLUMN(customer_row, name, TEXT),
                                         ADMIN(customer_row, "since", since_us, TIME, NULL),
                                         {0}};

static const struct admin_field show[] = {
    ADMIN(query_head, "name", name, TEXT, "the customer name used in calls", .must = true),
    ADMIN(query_head, "key", of, KEY,
          "for calls with this key (default:\tthe newest key that is bound to the customer, if any)"),
    ADMIN_ASK("team", team, TEAM, "for calls with any key of this team"),
    {0}};
static const struct admin_field shown[] = {ADMIN(caller_row, "name", customer, TEXT, NULL),
                                           ADMIN_COLUMN(caller_row, blocked, SWITCH),
                                           ADMIN_COLUMN(caller_row, team_name, TEXT),
                                           {0}};

static bool complete_show(struct admin_reader *r, void *body)
{
    const struct proto_query *q = body;
    if (proto_name_trim(q->head.name).n == 0)
        return admin_refuse(r, "name", " is empty");
    if (admin_member(r, "key") && admin_member(r, "team"))
        return admin_refuse(r, "team", " follows from the key: give only one of the two");
    return true;
}

static const struct admin_operation operations[] = {
    {"block", "Blocks new calls for a customer immediately, on all edges.",
     .command = PROTO_CMD_customer_block, .fields = which, .now = {"blocked", true},
     .example = "--name customer-17"},
    {"unblock", "Accepts calls for a customer again.", .command = PROTO_CMD_customer_unblock,
     .fields = which, .now = {"blocked", false}, .example = "--name customer-17"},
    {"list", "Lists the blocked customers.", .query = PROTO_QUERY_customers, .row = row,
     .rows = "customers"},
    {"show", "Shows what a customer has left, and the budgets that bind its calls.",
     .query = PROTO_QUERY_caller, .fields = show, .complete = complete_show, .row = shown,
     .run = admin_left_run, .example = "--name customer-17"},
    {0}};
const struct admin_noun admin_customer = {"customer", "Shows and blocks customers.",
                                          operations};
