/* SPDX-License-Identifier: Apache-2.0
 * Reads an organisation's rules from the ledger, and gives each record a unique name.
 *
 * Whatever belongs to a revoked key, a removed member or a temporary key is left out. So it is never
 * exported, and --prune cannot take the budget from a running agent. An invited person is left out,
 * too, unless the file names the person.
 */
#include "tools/ctl/apply/apply.h"

#include "proto/admin/nouns.h"
#include "proto/secret/sign_in_key.h"

#define TRIAL_KEY_MAX_US (INT64_C(65) * 60 * 1000000) /* This allows for clocks that differ. */

static uint32_t number_in(yyjson_mut_val *row, const char *field)
{
    return (uint32_t)yyjson_mut_get_uint(yyjson_mut_obj_get(row, field));
}

static struct org_record **numbered(struct apply *a, enum org_kind kind, uint32_t number)
{
    return apply_slot(a, "number %s %u", org_sections[kind].name, (unsigned)number);
}

static const char *with_number(struct apply *a, const char *name, uint32_t number)
{
    return tree_print(a->doc, "%s%s#%u", name, name[0] ? " " : "", (unsigned)number);
}

/* The record, live or absent, that a file may mean by `text` if it reads as "NAME #NUMBER". */
static struct org_record **by_numbered_name(struct apply *a, enum org_kind kind, const char *text)
{
    return apply_slot(a, "numbered name %s %s", org_sections[kind].name, text);
}

/* The dashboard's page "Try a call" makes a key that lasts an hour. */
static bool is_trial_key(yyjson_mut_val *row)
{
    int64_t created_us, expires_us;
    return tree_matches(org_text(row, "label"), "Trial of *") &&
           args_date_parse(org_text(row, "created"), &created_us) &&
           args_date_parse(org_text(row, "expires"), &expires_us) &&
           expires_us - created_us <= TRIAL_KEY_MAX_US;
}

static bool is_run_key(yyjson_mut_val *row)
{
    const char *label = org_text(row, "label");
    return strlen(label) == strlen(PROTO_RUN_LABEL "0123456789ab") &&
           tree_matches(label, PROTO_RUN_LABEL "+([0-9a-f])");
}

static bool is_sign_in_key(yyjson_mut_val *row)
{
    return proto_is_sign_in_key(proto_str_of(org_text(row, "label")),
                                proto_str_of(org_text(row, "public")));
}

/* Returns why a key or member is left out, or NULL if it is not. */
static const char *absence_of(enum org_kind kind, yyjson_mut_val *row)
{
    if (kind == ORG_MEMBER && admin_is_true(row, "removed"))
        return "is not a member any more";
    if (kind == ORG_KEY && admin_is_true(row, "revoked"))
        return "is revoked";
    if (kind == ORG_KEY && (is_run_key(row) || is_trial_key(row) || is_sign_in_key(row)))
        return "is temporary";
    return NULL;
}

static void load_absent(struct apply *a, enum org_kind kind, yyjson_mut_val *row)
{
    const struct org_section *s = &org_sections[kind];
    const char *name = org_text(row, s->name_field);
    struct org_record *r = tree_alloc(a->doc, sizeof *r);
    r->number = number_in(row, s->number_field);
    r->absence = absence_of(kind, row);
    *apply_absent(a, kind, name) = r;
    name = with_number(a, name, r->number);
    *apply_absent(a, kind, name) = r;
    *by_numbered_name(a, kind, name) = r;
}

/* Removes the mark that an interrupted apply may have left. */
static yyjson_mut_val *load_models(struct apply *a, struct org_record *r, yyjson_mut_val *list)
{
    const char *last = admin_text(yyjson_mut_arr_get_last(list)).p;
    if (r->kind == ORG_BUDGET && tree_among(last, APPLY_MARKS)) {
        r->is_unfinished = true;
        yyjson_mut_arr_remove_last(list);
    }
    return org_models(a->doc, list);
}

static void load_values(struct apply *a, struct org_record *r)
{
    const struct org_section *s = &org_sections[r->kind];
    for (const struct org_field *f = s->fields; f->name; f++) {
        yyjson_mut_val *v = yyjson_mut_obj_get(r->row, f->name);
        if (strcmp(f->name, "name") == 0)
            v = yyjson_mut_obj_get(r->row, s->name_field);
        else if (strcmp(f->name, "models") == 0)
            v = load_models(a, r, v);
        else if (strcmp(f->name, "word_list") == 0)
            v = org_words(a->doc, v);
        else if (strcmp(f->name, "subject") == 0 && r->subject)
            v = yyjson_mut_str(a->doc, r->subject->unique_name);
        else if (strcmp(f->name, "subject") == 0)
            v = yyjson_mut_obj_get(r->row, "selector");
        else if (strcmp(f->name, "team") == 0)
            v = r->team ? yyjson_mut_str(a->doc, r->team->unique_name) : NULL;
        else if (tree_lists(yyjson_mut_obj_get(r->row, "inherit"), f->name))
            v = yyjson_mut_str(a->doc, ORG_INHERIT);
        if (tree_among(f->name, "whole_request inherit_words") &&
            !tree_text(r->row, "whole_request"))
            v = yyjson_mut_null(a->doc); /* See places.c and inheritance.c. */
        else if (!v || yyjson_mut_is_null(v))
            v = org_default(a->doc, r, f);
        tree_put(a->doc, r->values, f->name, v);
    }
    /* A file needs no mark for such a default. */
    if (r->kind == ORG_BUDGET && org_is_record_default(r->values))
        tree_put(a->doc, r->values, "default", yyjson_mut_false(a->doc));
}

static void load_row(struct apply *a, enum org_kind kind, yyjson_mut_val *row)
{
    const char *number_field = org_sections[kind].number_field;
    const enum org_kind subject_kind = apply_subject_kind(row);
    struct org_record *subject = NULL;
    if (kind == ORG_BUDGET && number_in(row, number_field) > a->last_budget)
        a->last_budget = number_in(row, number_field);
    if (admin_is_true(row, "deleted"))
        return;
    if (absence_of(kind, row)) {
        load_absent(a, kind, row);
        return;
    }
    if (subject_kind != ORG_KINDS && number_in(row, "subject") != 0) {
        subject = *numbered(a, subject_kind, number_in(row, "subject"));
        if (!subject)
            return;
    }
    struct org_record *r = org_add(a->doc, &a->live, kind);
    r->row = row;
    r->subject = subject;
    if (kind == ORG_KEY || kind == ORG_MEMBER || kind == ORG_BUDGET)
        r->team = *numbered(a, ORG_TEAM, number_in(row, "team"));
    load_values(a, r);
    r->unique_name = org_text(r->values, "name");
    if (number_field) {
        r->number = number_in(row, number_field);
        *numbered(a, kind, r->number) = r;
        *by_numbered_name(a, kind, with_number(a, r->unique_name, r->number)) = r;
    }
    if (kind == ORG_BUDGET) {
        apply_add_sibling(a, r);
        r->is_replaced = org_is(r->values, "name", APPLY_REPLACED);
    }
}

/* `owner` is a key or a member, or NULL for the organisation. */
static yyjson_mut_val *row_for(struct apply *a, const struct org_record *owner)
{
    yyjson_mut_val *row = yyjson_mut_obj(a->doc);
    org_set_text(a->doc, row, "scope", owner ? org_sections[owner->kind].singular : "org");
    if (owner)
        yyjson_mut_obj_add_uint(a->doc, row, "subject", owner->number);
    return row;
}

/* A list of models and rights are settings of their owner, whose row is `of`. */
static void load_settings(struct apply *a, const struct org_record *owner, yyjson_mut_val *of)
{
    yyjson_mut_val *models = yyjson_mut_obj_get(of, "models");
    if (yyjson_mut_arr_size(models) > 0) {
        yyjson_mut_val *list = row_for(a, owner);
        tree_put(a->doc, list, "models", models);
        load_row(a, ORG_MODEL_LIST, list);
    }
    yyjson_mut_val *rights = row_for(a, owner);
    apply_rights_load(a, owner, of, rights);
    if (!apply_rights_are_usual(rights))
        load_row(a, ORG_RIGHTS, rights);
}

/* ---- names ---- */

/* Every record also answers to "NAME #NUMBER", so a file stays valid when a twin is deleted. */
static void add_numbered_name(struct apply *a, struct org_record *r)
{
    const char *name = r->unique_name;
    const bool lacks_name = !name[0] && r->kind != ORG_BUDGET;
    do
        name = with_number(a, name, r->number);
    while (*apply_named(a, r->kind, name));
    *apply_named(a, r->kind, name) = r;
    if (r->has_twin || lacks_name)
        r->unique_name = name;
}

static void index_names(struct apply *a, enum org_kind kind)
{
    ORG_EACH (r, &a->live, kind) {
        struct org_record **slot =
            r->unique_name[0] ? apply_named(a, kind, r->unique_name) : apply_unnamed(a, r);
        if (*slot)
            r->has_twin = (*slot)->has_twin = true;
        else
            *slot = r;
        if (*by_numbered_name(a, kind, r->unique_name))
            r->has_twin = true;
    }
    ORG_EACH (r, &a->live, kind)
        if (r->number != 0)
            add_numbered_name(a, r);
}

/* ---- invited people ---- */

/* The person has a member's number only after a first budget, or an earlier membership. */
static void add_invitee(struct apply *a, const char *address, yyjson_mut_val *invitation)
{
    const struct org_record *former = *apply_absent(a, ORG_MEMBER, address);
    struct org_record *r = org_add(a->doc, &a->live, ORG_MEMBER);
    r->row = invitation;
    r->is_invited = true;
    r->unique_name = address;
    org_set_text(a->doc, r->values, "name", address);
    *apply_named(a, ORG_MEMBER, address) = r;
    if (former) {
        r->number = former->number;
        *numbered(a, ORG_MEMBER, r->number) = r;
    }
}

/* A viewer may not list invitations, so they are asked for only if the file needs them. */
static void load_invitees(struct apply *a)
{
    yyjson_mut_val *answer = NULL;
    bool has_asked = false;
    for (enum org_kind kind = 0; kind < ORG_SECTIONS; kind++)
        ORG_EACH (r, &a->wanted, kind) {
            const char *address = apply_subject_name(a, r);
            if (apply_subject_kind(r->values) != ORG_MEMBER || *apply_named(a, ORG_MEMBER, address))
                continue;
            if (!has_asked)
                answer = apply_ask(a, &admin_invite, "list", yyjson_mut_obj(a->doc));
            has_asked = true;
            JSON_EACH (invitation, yyjson_mut_obj_get(answer, "invites"))
                if (org_is(invitation, "email", address))
                    add_invitee(a, address, invitation);
        }
}

int apply_load(struct apply *a)
{
    static const enum org_kind subjects_first[] = {ORG_TEAM,      ORG_KEY,        ORG_MEMBER,
                                                   ORG_BUDGET,    ORG_RATE_LIMIT, ORG_MODEL_LIST,
                                                   ORG_GUARDRAIL, ORG_BINDING,    ORG_CHANNEL};
    for (size_t i = 0; i < sizeof subjects_first / sizeof *subjects_first; i++) {
        const enum org_kind kind = subjects_first[i];
        yyjson_mut_val *rows;
        const int rv = apply_list(a, kind, &rows);
        if (rv != CTL_OK)
            return rv;
        if (kind == ORG_MODEL_LIST)
            load_settings(a, NULL, rows);
        JSON_EACH (row, rows)
            load_row(a, kind, row);
        index_names(a, kind);
        if (kind == ORG_KEY || kind == ORG_MEMBER)
            ORG_EACH (owner, &a->live, kind)
                load_settings(a, owner, owner->row);
        if (kind == ORG_MEMBER)
            load_invitees(a);
    }
    index_names(a, ORG_RIGHTS);
    return CTL_OK;
}
