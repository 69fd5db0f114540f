/* SPDX-License-Identifier: Apache-2.0
 * The query `notes`: keys, teams, customers and templates, each with its note, budgets and limit.
 */
#include "ledger/core/access.h"
#include "ledger/core/budget/budget_check.h"
#include "ledger/core/customer.h"
#include "ledger/core/note.h"
#include "ledger/core/page.h"
#include "proto/text/text.h"

static uint8_t kind_of(const struct page *p)
{
    return (uint8_t)p->q->of;
}

static void add_limit(struct proto_note_row *v, const struct core_limit *l)
{
    v->rpm = l->rpm;
    v->tpm = l->tpm;
    v->parallel = l->parallel;
}

static void add_hard_budget(struct page *p, struct proto_note_row *v, struct core_budget *b)
{
    struct core_budget_match found;
    core_budget_find(p->m, &p->q->org, p->org, b, core_str("", 0), &found);
    v->budget = b->number;
    v->window = b->window;
    v->limit = b->limit;
    v->budget_spent = core_budget_spent(&found);
    v->reset_us = found.window.end_us == INT64_MAX ? 0 : found.window.end_us;
}

static void add_budgets(struct page *p, struct proto_note_row *v, uint8_t scope)
{
    struct core_key k;
    core_key_budget_index(&k, &p->q->org, scope, false, v->subject,
                          scope == PROTO_SCOPE_customer ? v->id : core_str("", 0));
    const struct core_budget_index *index = core_get(p->m, &k);
    for (uint32_t i = 0; index && i < index->n; i++) {
        struct core_budget *b =
            core_get_numbered(p->m, CORE_TABLE_budget, &p->q->org, index->budget[i]);
        if (!b || b->models_bytes != 0)
            continue;
        if (b->mode == PROTO_MODE_hard_block && v->budget == 0)
            add_hard_budget(p, v, b);
        if (b->mode == PROTO_MODE_alert_only && v->soft == 0) {
            v->soft = b->number;
            v->soft_limit = b->limit;
        }
    }
}

/* Each of these three returns whether the subject exists. */
static bool add_key(struct page *p, struct proto_note_row *v)
{
    const struct core_apikey *key = core_get_numbered(p->m, CORE_TABLE_key, &p->q->org, v->subject);
    if (!key || key->revoked)
        return false;
    const struct core_note *of_team = core_note_get(p->m, &p->q->org, PROTO_NOTE_team, key->team);
    v->name = core_str(key->label, key->label_n);
    v->created_us = key->created_us;
    v->blocked = key->limited.blocked;
    v->cred = key->cred;
    v->public = core_str(key->public, key->public_n);
    v->team = key->team;
    if (of_team)
        v->team_id = core_note_id(of_team);
    v->expires_us = key->expires_us;
    core_authority_models(key, &v->models.n, v->models.e);
    v->spent = key->spent;
    add_limit(v, &key->limited.limit);
    add_budgets(p, v, PROTO_SCOPE_key);
    return true;
}

static bool add_team(struct page *p, struct proto_note_row *v)
{
    const struct core_team *t = core_get_numbered(p->m, CORE_TABLE_team, &p->q->org, v->subject);
    if (!t || t->deleted)
        return false;
    v->name = core_str(t->name, t->name_n);
    v->created_us = t->created_us;
    v->keys = t->keys;
    v->blocked = t->limited.blocked;
    v->team_models = core_list_get(p->m, &p->q->org, PROTO_LIST_team, v->subject);
    add_limit(v, &t->limited.limit);
    add_budgets(p, v, PROTO_SCOPE_team);
    return true;
}

static bool add_customer(struct page *p, struct proto_note_row *v)
{
    struct core_key k;
    if (v->id.n == 0)
        return false;
    core_key_limit(&k, &p->q->org, false, v->id);
    const struct core_limit *limit = core_get(p->m, &k);
    if (limit)
        add_limit(v, limit);
    v->blocked = core_blocked_number(p->m, &p->q->org, v->id) != NULL;
    add_budgets(p, v, PROTO_SCOPE_customer);
    return v->text.n > 0 || limit || v->blocked || v->budget != 0 || v->soft != 0;
}

static bool add_subject(struct page *p, struct proto_note_row *v)
{
    switch (v->kind) {
    case PROTO_NOTE_key:
        return add_key(p, v);
    case PROTO_NOTE_team:
        return add_team(p, v);
    case PROTO_NOTE_customer:
        return add_customer(p, v);
    default:
        return v->text.n > 0;
    }
}

static bool note_row(struct page *p, uint32_t number)
{
    struct proto_note_row v = {.kind = kind_of(p), .subject = number};
    if (p->who.role == PROTO_ROLE_key && number != p->who.key)
        return true;
    const struct core_note *note = core_note_get(p->m, &p->q->org, v.kind, number);
    if (note) {
        v.id = core_note_id(note);
        v.text = core_note_text(note);
        v.created_us = note->created_us;
    } else if (v.kind == PROTO_NOTE_customer) {
        v.id = p->q->name;
    }
    if (!add_subject(p, &v))
        return true;
    RETURN_ROW(p, note_row, &v)
}

/* The key of the org whose present credential has this hash; 0: none. */
static uint32_t key_by_cred(struct page *p, struct proto_str hex)
{
    char lower_case[PROTO_HASH_TEXT];
    struct proto_hash cred;
    struct core_key k;
    if (!proto_hex_parse(hex, cred.b, sizeof cred.b) ||
        !proto_str_eq(hex, proto_str_of(proto_hash_print(&cred, lower_case))))
        return 0;
    core_key_bytes(&k, CORE_TABLE_cred, cred.b, sizeof cred.b);
    const struct core_cred *found = core_get(p->m, &k);
    return found && found->stale == 0 && proto_uuid_eq(&found->org, &p->q->org) ? found->key : 0;
}

static uint32_t number_by_name(struct page *p)
{
    const uint32_t number = core_note_number(p->m, &p->q->org, kind_of(p), p->q->name);
    return number == 0 && kind_of(p) == PROTO_NOTE_key ? key_by_cred(p, p->q->name) : number;
}

static uint32_t last_number(struct page *p)
{
    if (kind_of(p) == PROTO_NOTE_key)
        return p->org->keys;
    return kind_of(p) == PROTO_NOTE_team ? p->org->teams
                                         : core_note_count(p->m, &p->q->org, kind_of(p));
}

static void read_notes(struct page *p)
{
    const uint32_t kind = p->q->of & ~(uint32_t)PROTO_NOTES_ONE;
    const bool by_key = p->who.role == PROTO_ROLE_key;
    if (kind < 1 || kind > PROTO_NOTE_LAST)
        p->code = PROTO_MALFORMED;
    else if (by_key && kind != PROTO_NOTE_key)
        p->code = PROTO_FORBIDDEN;
    else if (p->org->paused == CORE_ORG_DELETED)
        p->code = PROTO_ORG_DELETED;
    else if (p->q->name.n > 0)
        (void)note_row(p, number_by_name(p));
    else if (p->q->of & PROTO_NOTES_ONE)
        (void)note_row(p, p->after);
    else if (by_key)
        (void)note_row(p, p->who.key);
    else
        core_page_list(p, last_number(p), note_row);
}

const struct core_reader core_read_notes = {.rows = read_notes};
