/* SPDX-License-Identifier: Apache-2.0
 * Random commands about a lead's blocks and raises. A raise needs a lead with a session and two
 * suitable budgets, which rarely meet by chance. So each draw supplies what is still missing.
 */
#include "tests/sim/people_parts.h"
#include "tests/sim/shadow_leads.h"

#include <stdio.h>

enum { LASTING_TEAMS = 4 }; /* Only teams that are never deleted get budgets. */

static void appoint(const struct draw *x, uint32_t user, uint32_t team)
{
    x->c->head.kind = PROTO_CMD_member_set;
    x->c->body.member_set =
        (struct proto_member_set){.member = user,
                                  .team = team,
                                  .lead = true,
                                  .move_keys = true,
                                  .given = 1u << offsetof(struct proto_member_set_nth, team) |
                                           1u << offsetof(struct proto_member_set_nth, lead)};
}

static void put_budget(const struct draw *x, uint32_t budget, uint8_t scope, uint32_t subject)
{
    static const uint8_t windows[] = {PROTO_WINDOW_daily, PROTO_WINDOW_monthly,
                                      PROTO_WINDOW_monthly, PROTO_WINDOW_absolute};
    struct proto_budget_put *v = &x->c->body.budget_put;
    x->c->head.kind = PROTO_CMD_budget_put;
    *v = (struct proto_budget_put){.budget = budget,
                                   .scope = scope,
                                   .subject = subject,
                                   .selector = proto_str_of(subject ? "" : "*"),
                                   .label = proto_str_of("cap"),
                                   .alerts = proto_str_of("\x01\x64"),
                                   .override = true};
    v->window = windows[below(x, sizeof windows)];
    if (budget) /* The shadow does not follow a new window across a change of the time. */
        v->window = (uint8_t)x->o->budget[budget].window;
    v->limit = x->d->scale * (2 + below(x, 30));
    v->mode = rare(x, budget ? 2 : 8) ? PROTO_MODE_alert_only : PROTO_MODE_hard_block;
}

/* Returns the latest budget of this team, or the latest that binds this member, or 0. */
static uint32_t latest_budget(const struct draw *x, unsigned scope, uint32_t subject)
{
    for (uint32_t i = x->o->budgets; i > 0; i--) {
        const struct shadow_budget *b = &x->o->budget[i];
        if (!b->live || b->scope != scope || b->models.n > 0)
            continue;
        if (b->subject == subject || shadow_counts_member(x->o, b, subject))
            return i;
    }
    return 0;
}

static void raise_budget(const struct draw *x, uint32_t budget, uint32_t user)
{
    static char name[16];
    (void)snprintf(name, sizeof name, "%u", (unsigned)user);
    x->c->body.budget_raise =
        (struct proto_budget_raise){.budget = budget,
                                    .name = proto_str_of(x->o->budget[budget].subject ? "" : name),
                                    .amount = x->d->scale * below(x, 10)};
}

/* Blocks, unblocks, revokes or replaces the lead's latest key, or sometimes another key. */
static void block_step(const struct draw *x, uint32_t lead)
{
    uint32_t key = x->o->keys;
    while (key > 0 && (x->o->key[key].user != lead || x->o->key[key].revoked))
        key--;
    if (rare(x, 5))
        key = people_key(x->d, x->org);
    const bool blocked = x->o->key[key].blocked;
    const bool has_room = x->o->keys + 30 < SHADOW_KEYS && x->s->creds + 60 < SHADOW_CREDS;
    if (has_room && (key == 0 || (blocked && rare(x, 4)))) {
        struct proto_key_create *v = &x->c->body.key_create;
        x->c->head.kind = PROTO_CMD_key_create;
        *v = (struct proto_key_create){.member = lead};
        draw_new_key(x, &v->public, &v->secret);
        v->label = rare(x, 2) ? draw_sign_in_label(v->public) : proto_str_of("cap");
    } else if (blocked && rare(x, 3)) {
        x->c->head.kind = PROTO_CMD_key_revoke;
        x->c->body.key_revoke = (struct proto_key_revoke){.key = key};
    } else {
        x->c->head.kind = PROTO_CMD_key_set;
        x->c->body.key_set =
            (struct proto_key_set){.key = key,
                                   .blocked = !blocked || rare(x, 3),
                                   .given = 1u << offsetof(struct proto_key_set_nth, blocked)};
    }
}

void draw_lead_step(const struct draw *x)
{
    const struct proto_command_head as_operator = x->c->head;
    const struct shadow_login *l = draw_send_by(x, RANKS(2, 2));
    const struct proto_command_head as_member = x->c->head;
    if (shadow_level(x->s) < 17 || !l || !l->user) {
        draw_budget_raise(x);
        return;
    }
    x->c->head = as_operator;
    const uint32_t team = shadow_leads(x->o, l->user);
    if (team == 0 || team > LASTING_TEAMS || rare(x, 7)) {
        appoint(x, l->user, team == 1 ? 2 : 1);
        return;
    }
    if (rare(x, 3)) {
        block_step(x, l->user);
        if (!rare(x, 4))
            x->c->head = as_member;
        return;
    }
    const uint32_t user = rare(x, 5) ? draw_any_user(x) : l->user;
    const uint32_t budget = latest_budget(x, PROTO_SCOPE_member, user);
    const struct shadow_budget *b = &x->o->budget[budget];
    const unsigned code = shadow_lead_raise_code(x->o, team, b, user);
    if (!budget) {
        put_budget(x, 0, PROTO_SCOPE_member, rare(x, 2) ? user : 0);
    } else if (rare(x, code == PROTO_BUDGET_FIXED ? 2 : 20)) {
        x->c->head.kind = PROTO_CMD_budget_delete;
        x->c->body.budget_delete.budget = budget;
    } else if (rare(x, code == PROTO_TEAM_UNCAPPED ? 2 : 4)) {
        const uint32_t cover = code == PROTO_OK ? latest_budget(x, PROTO_SCOPE_team, team) : 0;
        put_budget(x, cover, PROTO_SCOPE_team, team);
    } else {
        raise_budget(x, budget, user);
        if (!rare(x, 4))
            x->c->head = as_member;
    }
}
