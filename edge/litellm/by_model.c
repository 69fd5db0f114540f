/* SPDX-License-Identifier: Apache-2.0
 * A key's budgets and rate limits for single models: model_max_budget, model_rpm_limit and
 * model_tpm_limit. The key's note has them as LiteLLM would. Each model whose entry differs between
 * the old and the new note gets its budget and then its limit. The note is stored after all of them,
 * so a request that has failed can be repeated.
 */
#include "edge/exchange/context.h"
#include "edge/litellm/job.h"
#include "proto/rules/budget.h"

/* The import gives its budgets the same label, so a request can change those, too. */
#define LABEL "LiteLLM"

struct model_terms {
    int64_t nanos, window;
    uint32_t rpm, tpm; /* 0 means none. */
};

/* ---- what a note says ---- */

struct litellm_by_model litellm_by_model_of(yyjson_mut_val *note)
{
    yyjson_mut_val *metadata = yyjson_mut_obj_get(note, "metadata");
    return (struct litellm_by_model){yyjson_mut_obj_get(note, "model_max_budget"),
                                     yyjson_mut_obj_get(metadata, "model_rpm_limit"),
                                     yyjson_mut_obj_get(metadata, "model_tpm_limit")};
}

bool litellm_has_by_model(const struct litellm_job *j)
{
    const struct litellm_by_model now = litellm_by_model_of(j->it.note);
    return yyjson_mut_obj_size(now.budgets) > 0 || yyjson_mut_obj_size(now.rpm) > 0 ||
           yyjson_mut_obj_size(now.tpm) > 0;
}

static int64_t either(int64_t first, int64_t second)
{
    if (first != LITELLM_NONE)
        return first;
    return second;
}

static uint32_t rate_of(yyjson_mut_val *own, yyjson_mut_val *budget, enum litellm_field field)
{
    const int64_t rate = either(litellm_number_of(own, field), litellm_number_in(budget, field));
    return (uint32_t)either(rate, 0);
}

/* As in LiteLLM, an amount of 0 is no budget. */
static struct model_terms terms_of(struct litellm_by_model all, const char *model)
{
    yyjson_mut_val *budget = yyjson_mut_obj_get(all.budgets, model);
    const int64_t nanos = either(litellm_number_in(budget, LITELLM_budget_limit),
                                 litellm_number_in(budget, LITELLM_max_budget));
    const int64_t window = either(litellm_number_in(budget, LITELLM_time_period),
                                  litellm_number_in(budget, LITELLM_budget_duration));
    return (struct model_terms){
        .nanos = either(nanos, 0),
        .window = either(window, PROTO_WINDOW_absolute),
        .rpm = rate_of(yyjson_mut_obj_get(all.rpm, model), budget, LITELLM_rpm_limit),
        .tpm = rate_of(yyjson_mut_obj_get(all.tpm, model), budget, LITELLM_tpm_limit)};
}

/* ---- one model ---- */

static const char *current_model(const struct litellm_job *j)
{
    return yyjson_mut_get_str(yyjson_mut_arr_get_first(j->models_left));
}

/* The ledger is not told the name of an alias, so its models are named, too. Returns their number. */
static uint32_t put_names(const struct litellm_job *j,
                          struct proto_allowed names[PROTO_MAX_allowed])
{
    _Static_assert(1 + EDGE_ALIAS_MODELS <= (int)PROTO_MAX_allowed, "room");
    const struct edge_targets *targets = j->call->port->calls_context->view->targets;
    const struct edge_alias *alias = edge_targets_alias(targets, current_model(j));
    uint32_t n = 0;
    names[n++].model = proto_str_of(current_model(j));
    for (unsigned i = 0; alias != NULL && i < alias->n_models; i++)
        names[n++].model = admin_text(yyjson_mut_strcpy(j->call->doc, alias->models[i]));
    return n;
}

static void put_budget(struct litellm_job *j);

static void go_to_next_model(struct litellm_job *j)
{
    yyjson_mut_arr_remove_first(j->models_left);
    put_budget(j);
}

static void put_limit(struct litellm_job *j)
{
    const struct model_terms old = terms_of(j->former_by_model, current_model(j));
    const struct model_terms now = terms_of(litellm_by_model_of(j->it.note), current_model(j));
    if (now.rpm == old.rpm && now.tpm == old.tpm) {
        go_to_next_model(j);
        return;
    }
    if (now.rpm == 0 && now.tpm == 0) {
        struct proto_limit_delete *end = LITELLM_COMMAND(j, limit_delete);
        end->scope = PROTO_SCOPE_key;
        end->subject = j->it.row.subject;
        end->selector = end->reason = proto_str_of("");
        end->models.n = put_names(j, end->models.e);
    } else {
        const struct proto_note_row before = {
            .kind = PROTO_NOTE_key, .subject = j->it.row.subject, .rpm = old.rpm, .tpm = old.tpm};
        struct proto_limit_put *put = LITELLM_COMMAND(j, limit_put);
        put->rpm = now.rpm;
        put->tpm = now.tpm;
        put->models.n = put_names(j, put->models.e);
        (void)admin_litellm_limit(&before, put);
    }
    litellm_submit(j, go_to_next_model);
}

static void put_budget(struct litellm_job *j)
{
    const char *model = current_model(j);
    if (model == NULL) {
        litellm_next(j);
        return;
    }
    const struct model_terms old = terms_of(j->former_by_model, model);
    const struct model_terms now = terms_of(litellm_by_model_of(j->it.note), model);
    const uint32_t id = (uint32_t)yyjson_mut_get_uint(yyjson_mut_obj_get(j->budget_ids, model));
    if ((now.nanos == old.nanos && now.window == old.window) || (now.nanos == 0 && id == 0)) {
        put_limit(j);
        return;
    }
    if (now.nanos == 0) {
        LITELLM_COMMAND(j, budget_delete)->budget = id;
    } else {
        struct admin_litellm_spend nothing = {0};
        struct proto_budget_put *put = LITELLM_COMMAND(j, budget_put);
        put->budget = id;
        put->label = proto_str_of(LABEL);
        put->mode = PROTO_MODE_hard_block;
        put->limit = now.nanos;
        put->window = (uint8_t)now.window;
        put->models.n = put_names(j, put->models.e);
        admin_litellm_budget(&j->it.row, &nothing, put);
    }
    litellm_submit(j, put_limit);
}

/* ---- all models ---- */

static void see_budget(struct litellm_job *j, const struct proto_budget_row *v)
{
    yyjson_mut_doc *doc = j->call->doc;
    if (v->deleted || v->scope != PROTO_SCOPE_key || v->subject != j->it.row.subject ||
        v->models.n == 0 || !proto_str_eq(v->label, proto_str_of(LABEL)))
        return;
    const struct proto_str model = v->models.e[0].model;
    j->no_memory |= !yyjson_mut_obj_add(j->budget_ids, yyjson_mut_strncpy(doc, model.p, model.n),
                                        yyjson_mut_uint(doc, v->budget));
}

static void on_budgets(struct admin_call *c, const struct ledger_answer *a)
{
    struct litellm_job *j = c->own;
    union admin_row row;
    for (uint32_t i = 0; i < a->answer->n; i++) {
        if (!admin_answer_row(a, PROTO_QUERY_budgets, &row)) {
            admin_call_fail(c, 502, "", "the ledger's answer cannot be read");
            return;
        }
        see_budget(j, &row.budgets);
    }
    c->query.head.after = a->answer->next;
    if (a->answer->next != 0)
        admin_call_ask(c, on_budgets);
    else
        put_budget(j);
}

static bool is_left(const struct litellm_job *j, const char *model)
{
    JSON_EACH (name, j->models_left)
        if (yyjson_mut_equals_str(name, model))
            return true;
    return false;
}

static void add_models(struct litellm_job *j, struct litellm_by_model all)
{
    yyjson_mut_val *const objects[] = {all.budgets, all.rpm, all.tpm};
    for (size_t i = 0; i < sizeof objects / sizeof *objects; i++)
        JSON_KEYS (model, objects[i])
            if (!is_left(j, yyjson_mut_get_str(model)))
                j->no_memory |= !yyjson_mut_arr_add_str(j->call->doc, j->models_left,
                                                        yyjson_mut_get_str(model));
}

/* The former models come first, so that their budgets make room for new ones. */
void litellm_put_by_model(struct litellm_job *j)
{
    struct admin_call *c = j->call;
    j->models_left = yyjson_mut_arr(c->doc);
    j->budget_ids = yyjson_mut_obj(c->doc);
    add_models(j, j->former_by_model);
    add_models(j, litellm_by_model_of(j->it.note));
    if (j->no_memory) {
        litellm_next(j); /* That fails the request. */
    } else if (j->exists && litellm_value(j, LITELLM_model_max_budget)->json != NULL) {
        c->query = (struct proto_query){.head = {.kind = PROTO_QUERY_budgets,
                                                 .scope = PROTO_SCOPE_key,
                                                 .subject = j->it.row.subject}};
        admin_call_ask(c, on_budgets);
    } else {
        put_budget(j);
    }
}
