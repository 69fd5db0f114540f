/* SPDX-License-Identifier: Apache-2.0 */
#include "edge/litellm/subject.h"

#include "proto/rules/budget.h"
#include "proto/rules/money.h"
#include "proto/text/printed.h"

#include <stdio.h>

/* ---- ids ---- */

struct proto_str litellm_token(const struct proto_note_row *key, char room[PROTO_HASH_TEXT])
{
    return key->id.n > 0 ? key->id : proto_str_of(proto_hash_print(&key->cred, room));
}

struct proto_str litellm_team_id(uint32_t team, struct proto_str noted, char room[PROTO_HASH_TEXT])
{
    if (team == 0 || noted.n > 0)
        return noted;
    (void)snprintf(room, PROTO_HASH_TEXT, LITELLM_TEAM_PREFIX "%u", team);
    return proto_str_of(room);
}

uint32_t litellm_team_number(struct proto_str id)
{
    char room[PROTO_HASH_TEXT];
    uint32_t number = 0;
    for (uint32_t i = (uint32_t)strlen(LITELLM_TEAM_PREFIX); i < id.n; i++)
        number = number * 10 + (uint32_t)(id.p[i] - '0');
    return proto_str_eq(id, litellm_team_id(number, proto_str_of(""), room)) ? number : 0;
}

/* ---- reading ---- */

bool litellm_note_has(const struct proto_note_row *row, const char *name, struct proto_str text)
{
    yyjson_doc *note = yyjson_read(row->text.p, row->text.n, 0);
    const bool has =
        yyjson_equals_strn(yyjson_obj_get(yyjson_doc_get_root(note), name), text.p, text.n);
    yyjson_doc_free(note);
    return has;
}

static int64_t none_if_zero(uint32_t n)
{
    return n != 0 ? n : LITELLM_NONE;
}

static void read_terms(struct litellm_subject *s)
{
    const struct proto_note_row *v = &s->row;
    int64_t *of = s->terms.of;
    if (v->kind == PROTO_NOTE_budget) {
        for (unsigned i = 0; i < LITELLM_TERM_COUNT; i++)
            of[i] = litellm_number_in(s->note, i);
        return;
    }
    of[LITELLM_max_budget] = v->budget != 0 ? v->limit : LITELLM_NONE;
    of[LITELLM_soft_budget] = v->soft != 0 ? v->soft_limit : LITELLM_NONE;
    if (v->budget == 0)
        of[LITELLM_budget_duration] = litellm_number_in(s->note, LITELLM_budget_duration);
    else
        of[LITELLM_budget_duration] = v->window != PROTO_WINDOW_absolute ? v->window : LITELLM_NONE;
    of[LITELLM_rpm_limit] = none_if_zero(v->rpm);
    of[LITELLM_tpm_limit] = none_if_zero(v->tpm);
    of[LITELLM_max_parallel_requests] = none_if_zero(v->parallel);
}

void litellm_subject_read(struct litellm_subject *s, yyjson_mut_doc *doc,
                          const struct proto_note_row *row)
{
    yyjson_doc *note = yyjson_read(row->text.p, row->text.n, YYJSON_READ_NUMBER_AS_RAW);
    yyjson_val *root = yyjson_doc_get_root(note);
    s->row = *row;
    s->note = yyjson_is_obj(root) ? yyjson_val_mut_copy(doc, root) : yyjson_mut_obj(doc);
    yyjson_doc_free(note);
    read_terms(s);
    const int64_t before = litellm_number_in(s->note, LITELLM_spend);
    if (row->budget != 0)
        s->spend = row->budget_spent;
    else if (row->kind != PROTO_NOTE_key ||
             !proto_add(row->spent, before > 0 ? before : 0, &s->spend))
        s->spend = LITELLM_NONE;
}

/* ---- writing ---- */

yyjson_mut_val *litellm_number_write(yyjson_mut_doc *doc, enum litellm_field field, int64_t number)
{
    char text[PROTO_MONEY_TEXT_MAX];
    if (number == LITELLM_NONE)
        return yyjson_mut_null(doc);
    if (field == LITELLM_budget_duration)
        return yyjson_mut_str(doc, litellm_window_name(number));
    if (field != LITELLM_max_budget && field != LITELLM_soft_budget && field != LITELLM_spend)
        return yyjson_mut_int(doc, number);
    return yyjson_mut_rawncpy(doc, text, proto_money_print(number, text));
}

/* An object while it is written. */
struct out {
    yyjson_mut_doc *doc;
    yyjson_mut_val *object;
    const struct litellm_subject *s;
};

static void add(const struct out *o, const char *name, yyjson_mut_val *v)
{
    yyjson_mut_obj_add_val(o->doc, o->object, name, v != NULL ? v : yyjson_mut_null(o->doc));
}

static void add_text(const struct out *o, const char *name, struct proto_str text)
{
    add(o, name, text.n > 0 ? yyjson_mut_strncpy(o->doc, text.p, text.n) : NULL);
}

static void add_time(const struct out *o, const char *name, int64_t time_us)
{
    add(o, name, time_us != 0 ? yyjson_mut_strcpy(o->doc, proto_timestamp(time_us).text) : NULL);
}

/* A copy; NULL: the note has no such member. */
static yyjson_mut_val *noted(const struct out *o, const char *name)
{
    return yyjson_mut_val_mut_copy(o->doc, yyjson_mut_obj_get(o->s->note, name));
}

static void add_terms(const struct out *o)
{
    for (unsigned i = 0; i < LITELLM_TERM_COUNT; i++) {
        const char *name = litellm_field_name(i);
        const int64_t number = o->s->terms.of[i];
        const bool as_sent = i == LITELLM_budget_duration && number != LITELLM_NONE &&
                             litellm_number_in(o->s->note, i) == number; /* 1mo, not 30d */
        add(o, name, as_sent ? noted(o, name) : litellm_number_write(o->doc, i, number));
    }
    add_time(o, "budget_reset_at", o->s->row.reset_us);
    add_time(o, "created_at", o->s->row.created_us);
}

/* What keys and teams have in common. LiteLLM shows tags in the metadata. */
static void add_common(const struct out *o)
{
    yyjson_mut_val *metadata = noted(o, "metadata"), *tags = noted(o, "tags");
    yyjson_mut_val *models = yyjson_mut_obj_add_arr(o->doc, o->object, "models");
    for (uint32_t i = 0; i < o->s->row.models.n; i++) {
        const struct proto_str model = o->s->row.models.e[i].model;
        yyjson_mut_arr_add_strncpy(o->doc, models, model.p, model.n);
    }
    for (struct proto_str model, rest = o->s->row.team_models; proto_list_next(&rest, &model);)
        yyjson_mut_arr_add_strncpy(o->doc, models, model.p, model.n);
    metadata = yyjson_mut_is_obj(metadata) ? metadata : yyjson_mut_obj(o->doc);
    if (tags != NULL)
        yyjson_mut_obj_put(metadata, yyjson_mut_str(o->doc, "tags"), tags);
    add(o, "metadata", metadata);
    add(o, "tags", noted(o, "tags"));
    add(o, "spend", litellm_number_write(o->doc, LITELLM_spend, o->s->spend));
    add(o, "blocked", yyjson_mut_bool(o->doc, o->s->row.blocked));
    add(o, "organization_id", NULL);
    add_terms(o);
}

static void add_key(const struct out *o)
{
    static const char *const empty[] = {"aliases", "config", "permissions"};
    const struct proto_note_row *v = &o->s->row;
    char room[PROTO_HASH_TEXT];
    yyjson_mut_val *name = noted(o, "key_name");
    add_text(o, "token", litellm_token(v, room));
    (void)snprintf(room, sizeof room, "sk-%s%.*s...", v->id.n > 0 ? "..." : "hf-", (int)v->public.n,
                   v->public.p);
    add(o, "key_name", name != NULL ? name : yyjson_mut_strcpy(o->doc, room));
    add_text(o, "key_alias", v->name);
    add(o, "user_id", noted(o, "user_id"));
    add_text(o, "team_id", litellm_team_id(v->team, v->team_id, room));
    add(o, "budget_id", noted(o, "budget_id"));
    add_time(o, "expires", v->expires_us);
    yyjson_mut_val *by_model = noted(o, "model_max_budget");
    if (!yyjson_mut_is_obj(by_model))
        by_model = yyjson_mut_obj(o->doc);
    add(o, "model_max_budget", by_model);
    add_common(o);
    for (size_t i = 0; i < sizeof empty / sizeof *empty; i++)
        add(o, empty[i], yyjson_mut_obj(o->doc));
}

static void add_team(const struct out *o)
{
    static const char *const empty[] = {"admins", "members", "members_with_roles"};
    const struct proto_note_row *v = &o->s->row;
    char room[PROTO_HASH_TEXT];
    yyjson_mut_val *alias = noted(o, "team_alias");
    add_text(o, "team_id", litellm_team_id(v->subject, v->id, room));
    if (alias != NULL ||
        proto_str_eq(v->name, v->id)) /* a team without an alias has its id as name */
        add(o, "team_alias", alias);
    else
        add_text(o, "team_alias", v->name);
    add_common(o);
    for (size_t i = 0; i < sizeof empty / sizeof *empty; i++)
        add(o, empty[i], yyjson_mut_arr(o->doc));
}

static void add_customer(const struct out *o)
{
    const struct out table = {o->doc, yyjson_mut_obj(o->doc), o->s};
    bool has_terms = yyjson_mut_obj_get(o->s->note, "budget_id") != NULL;
    for (unsigned i = 0; i < LITELLM_TERM_COUNT; i++)
        has_terms = has_terms || o->s->terms.of[i] != LITELLM_NONE;
    add(&table, "budget_id", noted(o, "budget_id"));
    add_terms(&table);
    add_text(o, "user_id", o->s->row.id);
    add(o, "alias", noted(o, "alias"));
    add(o, "blocked", yyjson_mut_bool(o->doc, o->s->row.blocked));
    if (o->s->spend != LITELLM_NONE) /* it must not be null */
        add(o, "spend", litellm_number_write(o->doc, LITELLM_spend, o->s->spend));
    add(o, "budget_id", noted(o, "budget_id"));
    add(o, "litellm_budget_table", has_terms ? table.object : NULL);
    add(o, "allowed_model_region", NULL);
    add(o, "default_model", NULL);
}

static void add_template(const struct out *o)
{
    add_text(o, "budget_id", o->s->row.id);
    add_terms(o);
    add(o, "model_max_budget", NULL);
}

yyjson_mut_val *litellm_subject_write(const struct litellm_subject *s, yyjson_mut_doc *doc)
{
    static void (*const adds[PROTO_NOTE_LAST + 1])(const struct out *) = {
        [PROTO_NOTE_key] = add_key,
        [PROTO_NOTE_team] = add_team,
        [PROTO_NOTE_customer] = add_customer,
        [PROTO_NOTE_budget] = add_template};
    const struct out o = {doc, yyjson_mut_obj(doc), s};
    adds[s->row.kind](&o);
    return o.object;
}
