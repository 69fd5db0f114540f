/* SPDX-License-Identifier: Apache-2.0
 * Brings the budgets, the limit and the note of a subject to what a request says.
 */
#include "edge/litellm/job.h"

#include "proto/rules/budget.h"

#include <stdlib.h>

/* ---- what it is to become ---- */

static void take_template(struct litellm_job *j)
{
    j->shared = j->it.terms;
    const bool loses_budgets =
        yyjson_mut_obj_get(j->it.note, "has_model_budgets") != NULL &&
        yyjson_mut_obj_size(litellm_value(j, LITELLM_model_max_budget)->json) == 0;
    if (!j->exists)
        litellm_fail(j, 404, LITELLM_budget_id, ": no such budget; /budget/new makes one");
    else if (loses_budgets)
        litellm_fail(j, 400, LITELLM_budget_id,
                     ": its model_max_budget was not imported, so a key must send its own");
    else
        litellm_next(j);
}

void litellm_find_template(struct litellm_job *j)
{
    const struct proto_str id = litellm_value(j, LITELLM_budget_id)->text;
    if (id.n > 0)
        litellm_find(j, PROTO_NOTE_budget, id, take_template);
    else
        litellm_next(j);
}

/* As in LiteLLM, what a key has of its own wins over its template. */
static void follow_new_template(struct litellm_job *j)
{
    for (unsigned i = 0; i < LITELLM_TERM_COUNT; i++)
        if (j->it.row.kind != PROTO_NOTE_key || j->terms.of[i] == LITELLM_NONE ||
            (j->has_former && j->terms.of[i] == j->former.of[i]))
            j->terms.of[i] = j->shared.of[i];
}

/* As in LiteLLM, null ends a term, but not one of a customer. Beside a new template it is no value. */
static void prepare_terms(struct litellm_job *j)
{
    const struct proto_str id = litellm_value(j, LITELLM_budget_id)->text;
    const uint8_t kind = j->it.row.kind;
    const bool new_template =
        kind != PROTO_NOTE_budget && id.n > 0 && !litellm_note_has(&j->it.row, "budget_id", id);
    j->terms = j->it.terms;
    if (new_template)
        follow_new_template(j);
    for (unsigned i = 0; i < LITELLM_TERM_COUNT; i++) {
        const struct litellm_value *v = litellm_value(j, i);
        if (v->json != NULL || (v->given && !new_template && kind != PROTO_NOTE_customer))
            j->terms.of[i] = v->number;
    }
}

/* NULL, null and what is empty take the member away. */
static void set_member(struct litellm_job *j, enum litellm_field field, yyjson_mut_val *json)
{
    const char *name = litellm_field_name(field);
    yyjson_mut_obj_remove_key(j->it.note, name);
    if (json != NULL && !yyjson_mut_is_null(json) &&
        !(yyjson_mut_is_ctn(json) && yyjson_mut_get_len(json) == 0))
        yyjson_mut_obj_add_val(j->call->doc, j->it.note, name, json);
}

/* The copy shares the children of a list or object, because copying those is recursive. */
static yyjson_mut_val *copy_of(struct litellm_job *j, yyjson_mut_val *json)
{
    yyjson_mut_val *copy = json != NULL ? yyjson_mut_null(j->call->doc) : NULL;
    if (copy != NULL)
        *copy = *json;
    return copy;
}

/* As in LiteLLM, the limits by model are kept in the metadata. */
static void set_in_metadata(struct litellm_job *j, enum litellm_field field)
{
    const struct litellm_value *v = litellm_value(j, field);
    const char *name = litellm_field_name(field);
    if (v->json == NULL)
        return;
    yyjson_mut_val *metadata = yyjson_mut_obj(j->call->doc);
    JSON_KEYS (key, yyjson_mut_obj_get(j->it.note, "metadata"))
        if (!yyjson_mut_equals_str(key, name))
            j->no_memory |=
                !yyjson_mut_obj_add(metadata, copy_of(j, key), copy_of(j, JSON_VALUE(key)));
    if (yyjson_mut_obj_size(v->json) > 0)
        j->no_memory |= !yyjson_mut_obj_add_val(j->call->doc, metadata, name, copy_of(j, v->json));
    set_member(j, LITELLM_metadata, metadata);
}

static void prepare_members(struct litellm_job *j)
{
    static const uint64_t noted[PROTO_NOTE_LAST + 1] = {
        [PROTO_NOTE_key] = LITELLM_HAS(user_id) | LITELLM_HAS(budget_id) | LITELLM_HAS(metadata) |
                           LITELLM_HAS(tags) | LITELLM_HAS(model_max_budget),
        [PROTO_NOTE_team] = LITELLM_HAS(team_alias) | LITELLM_HAS(metadata) | LITELLM_HAS(tags),
        [PROTO_NOTE_customer] = LITELLM_HAS(alias) | LITELLM_HAS(budget_id)};
    const uint8_t kind = j->it.row.kind;
    const uint64_t ended_by_null =
        kind == PROTO_NOTE_key ? LITELLM_HAS(user_id) | LITELLM_HAS(budget_id) : 0;
    const uint64_t members = noted[kind] | LITELLM_HAS(budget_duration);
    if (litellm_value(j, LITELLM_metadata)->json != NULL) /* in LiteLLM they are a part of it */
        set_member(j, LITELLM_tags, NULL);
    for (unsigned i = 0; i < LITELLM_FIELD_COUNT; i++) {
        const struct litellm_value *v = litellm_value(j, i);
        const bool changes = v->json != NULL || (v->given && (ended_by_null >> i & 1));
        if ((members >> i & 1) && changes)
            set_member(j, i, copy_of(j, v->json));
    }
    set_in_metadata(j, LITELLM_model_rpm_limit);
    set_in_metadata(j, LITELLM_model_tpm_limit);
    if (j->counted > 0 && !j->exists)
        set_member(j, LITELLM_spend, litellm_number_write(j->call->doc, LITELLM_spend, j->counted));
}

bool litellm_prepare_note(struct litellm_job *j)
{
    const struct proto_note_row *v = &j->it.row;
    size_t n = 0;
    for (unsigned i = 0; i < LITELLM_TERM_COUNT; i++)
        if ((v->kind == PROTO_NOTE_budget || i == LITELLM_budget_duration) &&
            litellm_number_in(j->it.note, i) != j->terms.of[i])
            set_member(j, i, litellm_number_write(j->call->doc, i, j->terms.of[i]));
    char *text = yyjson_mut_val_write(j->it.note, 0, &n);
    const bool fits = text != NULL && n <= sizeof j->text;
    if (fits)
        memcpy(j->text, text, n);
    free(text);
    if (!fits) {
        litellm_fail(j, 400, LITELLM_metadata,
                     ": with tags and ids it has %zu bytes of JSON; Holdfast keeps at most %d", n,
                     PROTO_NOTE_MAX);
        return false;
    }
    j->note = (struct proto_note_put){.id = v->id, .text = {j->text, (uint32_t)n}};
    return true;
}

void litellm_prepare(struct litellm_job *j)
{
    const int64_t spend = litellm_value(j, LITELLM_spend)->number;
    if (j->exists && spend != LITELLM_NONE && spend != j->it.spend) {
        litellm_fail(j, 400, LITELLM_spend, " cannot be changed in Holdfast: raise max_budget");
        return;
    }
    prepare_terms(j);
    if (!j->exists)
        j->counted = spend;
    else if (j->terms.of[LITELLM_budget_duration] == LITELLM_NONE)
        j->counted = j->it.spend;
    j->former_by_model = litellm_by_model_of(j->it.note);
    prepare_members(j);
    if (litellm_prepare_note(j))
        litellm_next(j);
}

void litellm_prepare_end(struct litellm_job *j)
{
    for (unsigned i = 0; i < LITELLM_TERM_COUNT; i++)
        j->terms.of[i] = LITELLM_NONE;
    j->note = (struct proto_note_put){.id = j->it.row.id, .text = {"", 0}};
    litellm_next(j);
}

struct proto_str litellm_id_or_new(struct litellm_job *j, enum litellm_field field)
{
    struct proto_uuid id;
    if (litellm_value(j, field)->text.n > 0)
        return litellm_value(j, field)->text;
    ledger_new_id(&id);
    proto_uuid_print(&id, j->id);
    return proto_str_of(j->id);
}

void litellm_want_blocked(struct litellm_job *j)
{
    j->request.of[LITELLM_blocked].number = 1;
    litellm_next(j);
}

void litellm_want_unblocked(struct litellm_job *j)
{
    j->request.of[LITELLM_blocked].number = 0;
    litellm_next(j);
}

/* ---- the commands ---- */

static bool differs(const struct litellm_job *j, enum litellm_field term)
{
    return j->terms.of[term] != j->it.terms.of[term];
}

static void put_budget(struct litellm_job *j, enum litellm_field term, uint32_t number)
{
    const int64_t limit = j->terms.of[term], window = j->terms.of[LITELLM_budget_duration];
    struct admin_litellm_spend spend = {number == 0 ? j->counted : 0,
                                        .since_us = j->request.now_us};
    /* A key or team that the job has made has spent nothing. */
    const bool counts =
        number == 0 ? !j->made && window != LITELLM_NONE : differs(j, LITELLM_budget_duration);
    if (limit == LITELLM_NONE) {
        LITELLM_COMMAND(j, budget_delete)->budget = number;
        litellm_submit_if(j, differs(j, term));
        return;
    }
    struct proto_budget_put *put = LITELLM_COMMAND(j, budget_put);
    put->budget = number;
    put->mode = term == LITELLM_max_budget ? PROTO_MODE_hard_block : PROTO_MODE_alert_only;
    put->limit = limit;
    put->window = window != LITELLM_NONE ? (uint8_t)window : PROTO_WINDOW_absolute;
    admin_litellm_budget(&j->it.row, &spend, put);
    /* The command is encoded at once, while `spend` is still there. */
    if (counts)
        litellm_submit_and_count(j);
    else
        litellm_submit_if(j, differs(j, term) || differs(j, LITELLM_budget_duration));
}

void litellm_put_budget(struct litellm_job *j)
{
    put_budget(j, LITELLM_max_budget, j->it.row.budget);
}

void litellm_put_soft_budget(struct litellm_job *j)
{
    put_budget(j, LITELLM_soft_budget, j->it.row.soft);
}

static uint32_t count_of(const struct litellm_job *j, enum litellm_field term)
{
    return j->terms.of[term] != LITELLM_NONE ? (uint32_t)j->terms.of[term] : 0;
}

void litellm_put_limit(struct litellm_job *j)
{
    struct proto_limit_put put = {.rpm = count_of(j, LITELLM_rpm_limit),
                                  .tpm = count_of(j, LITELLM_tpm_limit),
                                  .parallel = count_of(j, LITELLM_max_parallel_requests)};
    const bool changes = admin_litellm_limit(&j->it.row, &put);
    if (put.rpm != 0 || put.tpm != 0 || put.parallel != 0)
        *LITELLM_COMMAND(j, limit_put) = put;
    else
        *LITELLM_COMMAND(j, limit_delete) = (struct proto_limit_delete){.scope = put.scope,
                                                                        .subject = put.subject,
                                                                        .selector = put.selector,
                                                                        .reason = {"", 0}};
    litellm_submit_if(j, changes);
}

void litellm_put_note(struct litellm_job *j)
{
    const struct proto_note_row *v = &j->it.row;
    const struct proto_str old = v->text.n == 0 && v->id.n == 0 && j->note.text.n > 0
                                     ? proto_str_of("{}") /* that says nothing */
                                     : v->text;
    *LITELLM_COMMAND(j, note_put) = admin_litellm_note(v, j->note.id, j->note.text);
    litellm_submit_if(j, !proto_str_eq(j->note.text, old) || !proto_str_eq(j->note.id, v->id));
}

void litellm_revoke_found(struct litellm_job *j)
{
    if (litellm_found_count(j) == 0) {
        litellm_next(j);
        return;
    }
    LITELLM_COMMAND(j, key_revoke)->key = litellm_found_take(j);
    litellm_submit(j, litellm_revoke_found);
}
