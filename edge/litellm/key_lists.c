/* SPDX-License-Identifier: Apache-2.0
 * The routes that read keys. LiteLLM's users are only the `user_id` of keys here.
 */
#include "edge/litellm/job.h"

#include "proto/admin/binding.h"
#include "proto/admin/json.h"
#include "proto/rules/money.h"

static bool is_keys_own(const struct proto_budget_row *b)
{
    return b->scope == PROTO_SCOPE_key && b->selector.n == 0;
}

static void on_budgets(struct admin_call *c, const struct ledger_answer *a)
{
    struct proto_budget_row binding;
    if (admin_binding_find(*a->answer, &binding) && !is_keys_own(&binding))
        admin_binding_write(c->doc, c->out, &binding);
    litellm_next(c->own);
}

/* `max_budget` is the key's own. A key that asks about itself may have less left. */
static void read_binding(struct litellm_job *j)
{
    if (j->own_key == 0) {
        litellm_next(j);
        return;
    }
    j->call->query =
        (struct proto_query){.head = {.kind = PROTO_QUERY_budgets, .of = PROTO_BUDGETS_WIDER}};
    admin_call_ask(j->call, on_budgets);
}

static void answer_info(struct litellm_job *j)
{
    char room[PROTO_HASH_TEXT];
    struct proto_str key = litellm_value(j, LITELLM_key)->text;
    key = key.n > 0 ? key : litellm_token(&j->it.row, room);
    yyjson_mut_obj_add_strn(j->call->doc, j->call->out, "key", key.p, key.n);
    litellm_answer_as(j, "info", litellm_write_it(j));
}

/* ---- /key/list ---- */

static bool is_wanted(const struct litellm_job *j, const struct proto_note_row *row)
{
    char room[PROTO_HASH_TEXT];
    const struct proto_str user = litellm_value(j, LITELLM_user_id)->text,
                           team = litellm_value(j, LITELLM_team_id)->text,
                           alias = litellm_value(j, LITELLM_key_alias)->text;
    return (alias.n == 0 || proto_str_eq(alias, row->name)) &&
           (team.n == 0 || proto_str_eq(team, litellm_team_id(row->team, row->team_id, room))) &&
           (user.n == 0 || litellm_note_has(row, "user_id", user));
}

static void collect_wanted(struct litellm_job *j, const struct proto_note_row *row)
{
    if (is_wanted(j, row))
        litellm_collect(j, row);
}

static void collect_by_hash(struct litellm_job *j)
{
    if (j->exists)
        collect_wanted(j, &j->it.row);
    litellm_next(j);
}

static void find_wanted(struct litellm_job *j)
{
    const struct proto_str hash = litellm_value(j, LITELLM_key_hash)->text;
    if (hash.n > 0)
        litellm_find_key(j, hash, collect_by_hash);
    else
        litellm_scan(j, PROTO_NOTE_key, collect_wanted, litellm_next);
}

static void read_page(struct litellm_job *j)
{
    litellm_read_page(j, PROTO_NOTE_key, litellm_value(j, LITELLM_sort_order)->number != 0);
}

static void answer_page(struct litellm_job *j)
{
    yyjson_mut_doc *doc = j->call->doc;
    yyjson_mut_val *out = j->call->out, *tokens = yyjson_mut_arr(doc);
    JSON_EACH (key, j->list)
        yyjson_mut_arr_add_str(doc, tokens, yyjson_mut_get_str(yyjson_mut_obj_get(key, "token")));
    yyjson_mut_obj_add_uint(doc, out, "total_count", j->rows);
    yyjson_mut_obj_add_uint(doc, out, "current_page", j->page);
    yyjson_mut_obj_add_uint(doc, out, "total_pages", j->pages);
    litellm_answer_as(j, "keys",
                      litellm_value(j, LITELLM_return_full_object)->number == 1 ? j->list : tokens);
}

/* ---- /user/info ---- */

static void list_wanted(struct litellm_job *j, const struct proto_note_row *row)
{
    if (is_wanted(j, row))
        litellm_list(j, row);
}

static void list_of_user(struct litellm_job *j)
{
    litellm_scan(j, PROTO_NOTE_key, list_wanted, litellm_check_rows);
}

static yyjson_mut_val *user_info(struct litellm_job *j, const char *user)
{
    yyjson_mut_doc *doc = j->call->doc;
    yyjson_mut_val *info = yyjson_mut_obj(doc);
    int64_t sum = 0;
    JSON_EACH (key, j->list) {
        const int64_t spend = litellm_number_in(key, LITELLM_spend);
        if (spend > 0 && !proto_add(sum, spend, &sum))
            sum = INT64_MAX;
    }
    yyjson_mut_obj_add_str(doc, info, "user_id", user);
    yyjson_mut_obj_add_val(doc, info, "spend", litellm_number_write(doc, LITELLM_spend, sum));
    yyjson_mut_obj_add_null(doc, info, "max_budget");
    return info;
}

static void answer_user(struct litellm_job *j)
{
    yyjson_mut_doc *doc = j->call->doc;
    yyjson_mut_val *out = j->call->out, *first = yyjson_mut_arr_get_first(j->list);
    const char *user =
        yyjson_mut_get_str(j->own_key != 0 ? yyjson_mut_obj_get(first, "user_id")
                                           : litellm_value(j, LITELLM_user_id)->json);
    if (first == NULL && litellm_value(j, LITELLM_user_id)->json != NULL) {
        litellm_fail(j, 404, LITELLM_user_id, ": no key has this user");
        return;
    }
    yyjson_mut_obj_add_val(doc, out, "user_id",
                           user ? yyjson_mut_str(doc, user) : yyjson_mut_null(doc));
    yyjson_mut_obj_add_val(doc, out, "user_info", user ? user_info(j, user) : yyjson_mut_null(doc));
    yyjson_mut_obj_add_arr(doc, out, "teams");
    litellm_answer_as(j, "keys", j->list);
}

const struct litellm_route litellm_key_list_routes[] = {
    {"/key/info", "GET", 0, LITELLM_HAS(key),
     LITELLM_STEPS(litellm_need_key, read_binding, answer_info)},
    {"/key/list", "GET", 0,
     LITELLM_HAS(page) | LITELLM_HAS(size) | LITELLM_HAS(sort_order) | LITELLM_HAS(user_id) |
         LITELLM_HAS(team_id) | LITELLM_HAS(key_hash) | LITELLM_HAS(key_alias) |
         LITELLM_HAS(return_full_object),
     LITELLM_STEPS(find_wanted, read_page, answer_page)},
    {"/user/info", "GET", 0, LITELLM_HAS(user_id),
     LITELLM_STEPS(list_of_user, read_binding, answer_user)},
    {0}};
