/* SPDX-License-Identifier: Apache-2.0
 * Teams: their names, lists of models and blocks, and how many live keys they have. A team's budgets
 * are deleted with it. They would apply to nothing, and keep the org from setting a smaller limit.
 * Its limit on calls and its list are deleted, too.
 */
#include "ledger/core/access.h"
#include "ledger/core/binding.h"
#include "ledger/core/budget/budget_write.h"
#include "ledger/core/limit.h"
#include "ledger/core/note.h"
#include "ledger/core/page.h"
#include "ledger/core/people/invitation.h"
#include "ledger/core/people/user.h"

static void print_team(struct proto_text *t, uint32_t number, struct proto_str name)
{
    proto_text_put(t, "team=");
    proto_text_uint(t, number);
    proto_text_put(t, " name=");
    proto_text_json(t, name);
}

static enum proto_code create_check(const struct proto_command *c)
{
    return core_valid_if(c->body.team_create.name.n > 0 &&
                         proto_list_valid(c->body.team_create.models));
}

static void create_run(struct core_machine *m, struct core_command *x)
{
    const struct proto_str name = x->c->body.team_create.name;
    if (x->org->live_teams >= CORE_TEAMS_MAX) {
        core_answer(x, PROTO_QUOTA_EXCEEDED);
        return;
    }
    uint32_t number = ++x->org->teams;
    x->org->live_teams++;
    core_touch(m, x->org);
    struct core_key k;
    core_key_org_number(&k, CORE_TABLE_team, &x->org_id, number);
    struct core_team *t = core_put(m, &k, sizeof *t);
    t->created_us = core_now_us(m);
    t->name_n = (uint8_t)name.n;
    memcpy(t->name, name.p, name.n);
    print_team(&x->after, number, name);
    core_list_set(m, x, PROTO_LIST_team, number, x->c->body.team_create.models);
    core_answer_created(x, number);
}

const struct core_handler core_handle_team_create = {.check = create_check, .run = create_run};

static enum proto_code set_check(const struct proto_command *c)
{
    return core_valid_if(c->body.team_set.given != 0 && proto_list_valid(c->body.team_set.models));
}

static void set_run(struct core_machine *m, struct core_command *x)
{
    const struct proto_team_set *v = &x->c->body.team_set;
    struct core_team *t = core_get_numbered(m, CORE_TABLE_team, &x->org_id, v->team);
    x->reason = v->reason;
    if (!t || t->deleted) {
        core_answer(x, PROTO_TEAM_UNKNOWN);
        return;
    }
    print_team(&x->before, v->team, core_str(t->name, t->name_n));
    if (v->name.n > 0) {
        t->name_n = (uint8_t)v->name.n;
        memset(t->name, 0, sizeof t->name);
        memcpy(t->name, v->name.p, v->name.n);
        core_touch(m, t);
    }
    print_team(&x->after, v->team, core_str(t->name, t->name_n));
    proto_text_put(&x->before, t->limited.blocked ? " blocked" : "");
    if (CORE_GIVES(v, team_set, blocked)) {
        t->limited.blocked = v->blocked;
        x->org->limited.has_had |= v->blocked ? CORE_HAS_HAD_BLOCK : 0;
        core_touch(m, t);
        core_touch(m, x->org);
    }
    proto_text_put(&x->after, t->limited.blocked ? " blocked" : "");
    if (CORE_GIVES(v, team_set, models))
        core_list_set(m, x, PROTO_LIST_team, v->team, v->models);
    core_answer(x, PROTO_OK);
}

const struct core_handler core_handle_team_set = {.check = set_check, .run = set_run};

/* Whoever was to lead the old team does not lead the new one. */
static void pass_invitations(struct core_machine *m, const struct core_command *x)
{
    const struct proto_team_delete *v = &x->c->body.team_delete;
    const uint32_t invites = core_people_get(m, &x->org_id)->invites;
    for (uint32_t i = invites; i > 0; i--) {
        struct core_invite *invite = core_invite_get(m, &x->org_id, i);
        if (!invite || invite->team != v->team || invite->state != PROTO_INVITE_pending)
            continue;
        invite->team = v->heir;
        invite->lead = 0;
        core_touch(m, invite);
    }
}

static void delete_run(struct core_machine *m, struct core_command *x)
{
    uint32_t number = x->c->body.team_delete.team;
    const uint32_t heir = x->c->body.team_delete.heir;
    struct core_team *t = core_get_numbered(m, CORE_TABLE_team, &x->org_id, number);
    const bool heir_lives = heir != number && core_team_if_live(m, &x->org_id, heir) == heir;
    if (!t || t->deleted || !heir_lives) {
        core_answer(x, PROTO_TEAM_UNKNOWN);
        return;
    }
    if (t->keys > 0) {
        core_answer(x, PROTO_TEAM_NOT_EMPTY);
        return;
    }
    t->deleted = 1;
    core_touch(m, t);
    x->org->live_teams--;
    core_touch(m, x->org);
    print_team(&x->before, number, core_str(t->name, t->name_n));
    core_limit_delete_of(m, x, PROTO_SCOPE_team, number);
    core_list_drop(m, &x->org_id, PROTO_LIST_team, number);
    core_binding_delete(m, x, PROTO_SCOPE_team, number);
    core_note_drop(m, &x->org_id, PROTO_NOTE_team, number);
    uint32_t budgets = core_budget_delete_all(m, x, PROTO_SCOPE_team, number);
    proto_text_put(&x->after, budgets > 0 ? "deleted, budgets=" : "deleted");
    if (budgets > 0)
        proto_text_uint(&x->after, budgets);
    if (heir != 0) {
        pass_invitations(m, x);
        proto_text_put(&x->after, " invitations_to=");
        proto_text_uint(&x->after, heir);
    }
    core_answer(x, PROTO_OK);
}

const struct core_handler core_handle_team_delete = {.run = delete_run};

/* ---- queries ---- */
static bool team_row(struct page *p, uint32_t number)
{
    const struct core_team *t = core_get_numbered(p->m, CORE_TABLE_team, &p->q->org, number);
    if (!t)
        return true;
    struct proto_team_row v = {.team = number,
                               .name = core_str(t->name, t->name_n),
                               .deleted = t->deleted,
                               .keys = t->keys,
                               .created_us = t->created_us,
                               .models = core_list_get(p->m, &p->q->org, PROTO_LIST_team, number),
                               .blocked = t->limited.blocked};
    RETURN_ROW(p, team_row, &v)
}

static void read_teams(struct page *p)
{
    core_page_list(p, p->org->teams, team_row);
}

const struct core_reader core_read_teams = {.rows = read_teams};
