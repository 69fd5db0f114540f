/* SPDX-License-Identifier: Apache-2.0
 * The shadow's lists of models and blocks for orgs, teams and members, as docs/guides/people.md states them.
 */
#include "shadow.h"

#include <fnmatch.h>
#include <stdio.h>

#define GIVES(type, v, field) (((v)->given >> offsetof(struct proto_##type##_nth, field) & 1) != 0)

_Static_assert((int)SHADOW_HOLDERS >= SHADOW_TEAMS && (int)SHADOW_HOLDERS >= SHADOW_USERS,
               "each team and each user has its bars");

/* The list in the command, whether it is given or not. */
static struct proto_str list_in(const struct proto_command *c)
{
    switch (c->head.kind) {
    case PROTO_CMD_org_set:
        return c->body.org_set.models;
    case PROTO_CMD_people_set:
        return c->body.people_set.models;
    case PROTO_CMD_team_create:
        return c->body.team_create.models;
    case PROTO_CMD_team_set:
        return c->body.team_set.models;
    case PROTO_CMD_member_set:
        return c->body.member_set.models;
    default:
        return proto_str_of("");
    }
}

static bool limits_member(const struct proto_command *c)
{
    return (c->head.kind == PROTO_CMD_limit_put || c->head.kind == PROTO_CMD_limit_delete) &&
           c->body.limit_put.scope == PROTO_SCOPE_member;
}

bool shadow_access_is_new(const struct proto_command *c)
{
    return c->head.kind == PROTO_CMD_team_set || list_in(c).n > 0 || limits_member(c) ||
           (c->head.kind == PROTO_CMD_member_set && c->body.member_set.blocked);
}

/* These streams have an empty entry only at the end of a list. */
bool shadow_access_malformed(const struct proto_command *c)
{
    const struct proto_str list = list_in(c);
    if (limits_member(c))
        return (c->body.limit_put.subject == 0) == (c->body.limit_put.selector.n == 0);
    return (list.n > 0 && list.p[list.n - 1] == ',') ||
           (c->head.kind == PROTO_CMD_team_set && !c->body.team_set.given);
}

static struct shadow_limit *limit_of(const struct shadow_org *o, uint32_t user)
{
    for (uint32_t i = 1; i <= o->limits; i++)
        if (o->limit[i].live && o->limit[i].scope == PROTO_SCOPE_member &&
            o->limit[i].subject == user)
            return (struct shadow_limit *)&o->limit[i];
    return NULL;
}

static bool may_bind(const struct shadow_org *o, const struct shadow_sender *by, uint32_t user)
{
    return !shadow_role(o, user) || (shadow_manages(by, shadow_role(o, user)) &&
                                     (user != by->user || by->role == PROTO_ROLE_owner));
}

static unsigned may_set(const struct shadow *s, const struct shadow_org *o,
                        const struct shadow_sender *by, const struct proto_member_set *v)
{
    const unsigned role = shadow_role(o, v->member);
    if (!role || (GIVES(member_set, v, role) && !shadow_manages(by, v->role)))
        return PROTO_OK; /* the other rules refuse it */
    if (GIVES(member_set, v, models) && shadow_level(s) >= 8 && !may_bind(o, by, v->member))
        return PROTO_FORBIDDEN;
    if (!GIVES(member_set, v, blocked) || v->blocked == o->access.member[v->member].blocked)
        return PROTO_OK;
    if (v->member == by->user || !shadow_manages(by, role))
        return PROTO_FORBIDDEN;
    return shadow_rank(role) >= 3 ? shadow_fresh(s, by) : PROTO_OK;
}

unsigned shadow_access_may(const struct shadow *s, const struct shadow_org *o,
                           const struct shadow_sender *by, const struct proto_command *c)
{
    const struct shadow_bars *own = &o->access.member[by->user];
    if (c->head.kind == PROTO_CMD_member_set)
        return may_set(s, o, by, &c->body.member_set);
    if (c->head.kind == PROTO_CMD_member_leave && c->body.member_leave.erase &&
        (own->blocked || own->models[0] || limit_of(o, by->user)))
        return PROTO_FORBIDDEN;
    return !limits_member(c) || may_bind(o, by, c->body.limit_put.subject) ? PROTO_OK
                                                                           : PROTO_FORBIDDEN;
}

static void take_list(struct shadow_bars *bars, bool given, struct proto_str list)
{
    if (given)
        (void)snprintf(bars->models, sizeof bars->models, "%.*s", (int)list.n,
                       list.n > 0 ? list.p : "");
}

static void erase(struct shadow_org *o, uint32_t user)
{
    for (struct shadow_limit *limit; (limit = limit_of(o, user)) != NULL;)
        limit->live = false;
    o->access.member[user].models[0] = '\0';
}

void shadow_access_take(struct shadow_org *o, const struct proto_command *c)
{
    struct shadow_access *a = &o->access;
    const struct proto_team_set *team = &c->body.team_set;
    const struct proto_member_set *member = &c->body.member_set;
    switch (c->head.kind) {
    case PROTO_CMD_org_set:
        take_list(&a->of_operator, GIVES(org_set, &c->body.org_set, models), list_in(c));
        break;
    case PROTO_CMD_people_set:
        take_list(&a->of_org, GIVES(people_set, &c->body.people_set, models), list_in(c));
        break;
    case PROTO_CMD_team_create:
        take_list(&a->team[o->teams], true, list_in(c));
        break;
    case PROTO_CMD_team_set:
        take_list(&a->team[team->team], GIVES(team_set, team, models), team->models);
        if (team->name.n > 0)
            o->team[team->team] = shadow_name_of(team->name);
        if (GIVES(team_set, team, blocked))
            a->team[team->team].blocked = team->blocked;
        break;
    case PROTO_CMD_member_set:
        take_list(&a->member[member->member], GIVES(member_set, member, models), member->models);
        if (GIVES(member_set, member, blocked))
            a->member[member->member].blocked = member->blocked;
        break;
    case PROTO_CMD_member_remove:
        if (c->body.member_remove.erase)
            erase(o, c->body.member_remove.member);
        break;
    default:
        break;
    }
}

/* A pattern may also match the text after any slash. An entry without `*` must be the whole name. */
static bool matches(const char *entry, const char *name)
{
    char after_slash[sizeof(struct shadow_bars) + 2];
    (void)snprintf(after_slash, sizeof after_slash, "*/%s", entry);
    if (fnmatch(entry, name, 0) == 0)
        return true;
    return strchr(entry, '*') && fnmatch(after_slash, name, 0) == 0;
}

static bool has(const char *list, struct proto_str model)
{
    char entries[sizeof(struct shadow_bars)], *rest = entries;
    const struct shadow_name name = shadow_name_of(model);
    (void)snprintf(entries, sizeof entries, "%s", list);
    while (rest && model.n > 0)
        if (matches(strsep(&rest, ","), name.s))
            return true;
    return false;
}

unsigned shadow_access_lacks(const struct shadow_org *o, uint32_t key,
                             const struct proto_candidate *model)
{
    const struct shadow_access *a = &o->access;
    const char *const lists[] = {[PROTO_LIST_member] = a->member[o->key[key].user].models,
                                 [PROTO_LIST_team] = a->team[o->key[key].team].models,
                                 [PROTO_LIST_org] = a->of_org.models,
                                 [PROTO_LIST_operator] = a->of_operator.models};
    for (unsigned i = PROTO_LIST_member; i <= PROTO_LIST_operator; i++)
        if (lists[i][0] && !has(lists[i], model->model) && !has(lists[i], model->price))
            return i;
    return 0;
}

struct shadow_key_list shadow_only_entry(uint32_t n, const struct proto_allowed *models)
{
    struct shadow_key_list entry = {""};
    if (n > 0)
        (void)snprintf(entry.s, sizeof entry.s, "%.*s", (int)models->model.n, models->model.p);
    return entry;
}

static bool entry_allows(const struct shadow *s, const char *entry,
                         const struct proto_candidate *model)
{
    if (strchr(entry, '*') && shadow_level(s) < 18)
        return false;
    return !entry[0] || has(entry, model->model) || has(entry, model->price);
}

bool shadow_key_allows(const struct shadow *s, const struct shadow_key *key,
                       const struct shadow_child *child, const struct proto_candidate *model)
{
    for (; child; child = child->parent)
        if (!entry_allows(s, child->only.s, model))
            return false;
    return entry_allows(s, key->only.s, model);
}
