/* SPDX-License-Identifier: Apache-2.0
 * The routes for LiteLLM's budgets. These are templates: keys and customers get copies of their terms.
 */
#include "edge/litellm/job.h"

static void check_new(struct litellm_job *j)
{
    litellm_require(j, !j->exists, 400, LITELLM_budget_id,
                    ": a budget with this id already exists");
}

static void begin(struct litellm_job *j)
{
    litellm_find(j, PROTO_NOTE_budget, litellm_id_or_new(j, LITELLM_budget_id), check_new);
}

/* ---- update: those that use the template follow it ---- */

static void collect_user(struct litellm_job *j, const struct proto_note_row *row)
{
    if (litellm_note_has(row, "budget_id", litellm_value(j, LITELLM_budget_id)->text)) {
        litellm_collect(j, row);
        j->rows++;
    }
}

/* A term that differs from the old template's is the subject's own, and stays. */
static void follow(struct litellm_job *j)
{
    j->terms = j->it.terms;
    for (unsigned i = 0; i < LITELLM_TERM_COUNT; i++)
        if (litellm_value(j, i)->given && j->terms.of[i] == j->shared.of[i])
            j->terms.of[i] = litellm_value(j, i)->number;
    j->counted = j->terms.of[LITELLM_budget_duration] == LITELLM_NONE ? j->it.spend : 0;
    if (litellm_prepare_note(j))
        litellm_next(j);
}

static void next_user(struct litellm_job *j);

/* Meanwhile it may have been deleted, and another customer may have its number. */
static void check_user(struct litellm_job *j)
{
    static litellm_step *const steps[] = {litellm_read_spend, follow, LITELLM_PUT_TERMS,
                                          litellm_put_note, next_user};
    if (!litellm_note_has(&j->it.row, "budget_id", litellm_value(j, LITELLM_budget_id)->text)) {
        next_user(j);
        return;
    }
    j->step = steps;
    litellm_next(j);
}

static void next_user(struct litellm_job *j)
{
    j->step = j->loop;
    if (litellm_found_count(j) > 0)
        litellm_find_number(j, j->it.row.kind, litellm_found_take(j), check_user);
    else
        litellm_next(j);
}

static void change_users(struct litellm_job *j, uint8_t kind)
{
    static litellm_step *const after_scan[] = {next_user};
    litellm_begin(j, kind, proto_str_of(""));
    j->loop = j->step;
    j->step = after_scan;
    litellm_scan(j, kind, collect_user, litellm_check_rows);
}

static void change_keys(struct litellm_job *j)
{
    change_users(j, PROTO_NOTE_key);
}

static void change_customers(struct litellm_job *j)
{
    change_users(j, PROTO_NOTE_customer);
}

/* ---- info, list, delete ---- */

static void find(struct litellm_job *j)
{
    litellm_find(j, PROTO_NOTE_budget, litellm_name(j), litellm_next);
}

static void list_all(struct litellm_job *j)
{
    litellm_scan(j, PROTO_NOTE_budget, litellm_list, litellm_check_rows);
}

static void check_exists(struct litellm_job *j)
{
    litellm_require(j, j->exists, 404, LITELLM_id, ": no such budget");
}

const struct litellm_route litellm_budget_routes[] = {
    {"/budget/new", "POST", 0, LITELLM_TERMS | LITELLM_HAS(budget_id),
     LITELLM_STEPS(begin, litellm_prepare, litellm_put_note, litellm_read_again,
                   litellm_answer_it)},
    /* The template changes last. So a request that has failed can be sent again. */
    {"/budget/update", "POST", LITELLM_HAS(budget_id), LITELLM_TERMS,
     LITELLM_STEPS(litellm_find_template, change_keys, change_customers, litellm_find_template,
                   litellm_prepare, litellm_put_note, litellm_read_again, litellm_answer_it)},
    {"/budget/info", "POST", LITELLM_HAS(budgets), 0,
     LITELLM_STEPS(litellm_each_needed, find, litellm_list_it, litellm_repeat,
                   litellm_answer_list)},
    {"/budget/list", "GET", 0, 0, LITELLM_STEPS(list_all, litellm_answer_list)},
    {"/budget/delete", "POST", LITELLM_HAS(id), 0,
     LITELLM_STEPS(find, check_exists, litellm_prepare_end, litellm_put_note, litellm_answer_it)},
    {0}};
