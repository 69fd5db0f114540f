/* SPDX-License-Identifier: Apache-2.0
 * Runs the parts of an advice, and reads all pages of their questions.
 */
#include "proto/admin/advice_state.h"

#include "proto/base/clock.h"

#include <stdlib.h>

/* ---- answers ---- */

/* false: no more rows are needed. */
static bool read_page(struct admin_advice *a, struct proto_answer *answer)
{
    struct proto_str bytes;
    union admin_row row;
    for (uint32_t i = 0; i < answer->n; i++) {
        if (!proto_answer_row(answer, &bytes) ||
            !admin_row_get(a->question.head.kind, bytes, &row)) {
            a->code = PROTO_MALFORMED;
            return false;
        }
        if (!a->on_row(a, &row))
            return false;
    }
    return true;
}

void admin_advice_rows(struct admin_advice *a, struct proto_answer *answer)
{
    struct proto_query *q = &a->question;
    a->code = answer ? answer->code : ADVICE_NO_ANSWER;
    a->silent = !answer;
    if (a->code == PROTO_USAGE_INCOMPLETE && !q->usage.partial) {
        q->usage.partial = a->gap = true;
    } else if (a->code == PROTO_USAGE_BUSY && a->patience > 0) {
        a->patience--;
    } else if (answer && a->code == PROTO_OK && read_page(a, answer) && answer->next != 0) {
        q->head.after = answer->next;
    } else {
        a->step.query = NULL;
        if (a->code == PROTO_USAGE_OFF || a->code == PROTO_USAGE_BUSY)
            a->usage_code = a->code;
    }
}

void admin_advice_result(struct admin_advice *a, const struct proto_result *result)
{
    a->code = result ? result->code : ADVICE_NO_ANSWER;
    a->silent = !result;
    a->step.command = NULL;
}

/* Ends the step at once if it has no chance. */
static void give_up_if_vain(struct admin_advice *a)
{
    const struct proto_query *q = a->step.query;
    if (a->silent || (q && base_mono_ms() > a->until_ms))
        a->code = ADVICE_NO_ANSWER;
    else if (q && proto_query_about_usage(q->head.kind) && a->usage_code != PROTO_OK)
        a->code = a->usage_code;
    else
        return;
    a->step = (struct admin_advice_step){0};
}

/* ---- the budget that a command is about ---- */

static bool keep_budget(struct admin_advice *a, const union admin_row *row)
{
    struct proto_budget_row *b = &a->budget;
    *b = row->budget;
    b->selector = advice_keep(a, b->selector);
    b->downgrade_to = advice_keep(a, b->downgrade_to);
    for (uint32_t i = 0; i < b->models.n; i++)
        b->models.e[i].model = advice_keep(a, b->models.e[i].model);
    b->name = b->label = b->alerts = proto_str_of("");
    return false;
}

static bool read_budget(struct admin_advice *a)
{
    const unsigned kind = a->op->command;
    if (a->stage++ == 0 && (kind == PROTO_CMD_budget_put || kind == PROTO_CMD_budget_raise))
        return advice_ask(
            a, &(struct proto_query){.head = {.kind = PROTO_QUERY_budget, .of = a->number}},
            keep_budget);
    if (a->budget.key_revoked)
        advice_say(a, a->out, "the key is revoked: no call will count in this budget");
    else if (a->budget.forecast_alert && a->budget.window == PROTO_WINDOW_absolute &&
             a->budget.counts_since_us == 0)
        advice_say(a, a->out,
                   "no alert on the forecast will come: this budget never begins again, and it is "
                   "not known since when it counts");
    return true;
}

/* ---- life ---- */

static bool (*const parts[])(struct admin_advice *a) = {
    advice_delivery, read_budget, advice_find_subjects, advice_read_names, advice_tell_names,
    advice_spent,    advice_same, advice_patterns,      advice_defaults,   advice_stopped,
    advice_credit,   advice_risk, advice_search};

struct admin_advice_step admin_advice_next(struct admin_advice *a)
{
    while (a->part < sizeof parts / sizeof *parts) {
        if (a->step.query || a->step.command)
            give_up_if_vain(a);
        if (a->step.query || a->step.command)
            break;
        if (parts[a->part](a)) {
            a->part++;
            a->stage = 0;
        }
    }
    return a->step;
}

bool admin_advises(const struct admin_operation *op)
{
    static const uint8_t commands[] = {
        PROTO_CMD_org_create,       PROTO_CMD_team_create,  PROTO_CMD_key_create,
        PROTO_CMD_key_set,          PROTO_CMD_budget_put,   PROTO_CMD_budget_raise,
        PROTO_CMD_limit_put,        PROTO_CMD_channel_put,  PROTO_CMD_customer_block,
        PROTO_CMD_customer_unblock, PROTO_CMD_token_create, PROTO_CMD_channel_test,
        PROTO_CMD_channel_confirm,  PROTO_CMD_invite_make,  PROTO_CMD_member_set};
    static const uint8_t queries[] = {
        PROTO_QUERY_budgets,  PROTO_QUERY_budget, PROTO_QUERY_limits, PROTO_QUERY_customers,
        PROTO_QUERY_keys,     PROTO_QUERY_usage,  PROTO_QUERY_calls,  PROTO_QUERY_facts,
        PROTO_QUERY_channels, PROTO_QUERY_items};
    return memchr(commands, op->command, sizeof commands) ||
           memchr(queries, op->query, sizeof queries) || advice_concerns_credit(op);
}

static uint32_t number_of(const struct proto_command *c, const struct proto_result *r)
{
    if (r->shape == PROTO_SHAPE_created)
        return r->body.created.number;
    if (c->head.kind == PROTO_CMD_budget_raise)
        return c->body.budget_raise.budget;
    if (c->head.kind == PROTO_CMD_channel_test)
        return c->body.channel_test.channel;
    if (c->head.kind == PROTO_CMD_channel_confirm)
        return c->body.channel_confirm.channel;
    return c->head.kind == PROTO_CMD_key_set ? c->body.key_set.key : 0;
}

struct admin_advice *admin_advice_new(const struct admin_occasion *o)
{
    struct admin_advice *a = admin_advises(o->op) ? calloc(1, sizeof *a) : NULL;
    if (!a)
        return NULL;
    a->op = o->op;
    a->doc = o->reader->doc;
    a->request = o->reader->object;
    a->vault = o->reader->vault;
    a->out = o->out;
    a->level = o->level;
    a->shelf = o->shelf;
    a->until_ms = base_mono_ms() + (o->op->shows ? ADMIN_SECRET_ADVICE_MS : ADMIN_ADVICE_MS);
    a->count_spent = yyjson_mut_get_bool(yyjson_mut_obj_get(o->reader->object, "count_spent"));
    if (o->op->command) {
        a->command = *o->command;
        a->org = o->command->head.org;
        a->number = number_of(o->command, o->result);
    } else {
        a->query = *o->query;
        a->org = o->query->head.org;
    }
    return a;
}

void admin_advice_free(struct admin_advice *a)
{
    if (!a)
        return;
    for (unsigned i = 0; i < PROTO_BY_time; i++)
        admin_names_release(a->names[i]);
    admin_names_release(a->reading);
    base_buf_close(&a->subjects);
    free(a->spenders);
    free(a->risk);
    explicit_bzero(a, sizeof *a); /* its commands have the credential */
    free(a);
}
