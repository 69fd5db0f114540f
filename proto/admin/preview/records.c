/* SPDX-License-Identifier: Apache-2.0
 * For each command that has a preview: how to read the record that it is about, and what becomes of
 * that record. The fields that request and row have in common need no code here (changes.c).
 */
#include "proto/admin/preview/hook.h"

#include "proto/admin/advice/state.h"
#include "proto/admin/import/import.h"
#include "proto/admin/nouns.h"
#include "proto/wire/hash.h"

/* Reads the record. Returns PROTO_OK, also for one that the command makes. Otherwise it returns the
 * code with which the ledger will refuse the command, or ADMIN_NO_ANSWER. */
typedef unsigned finder(struct admin_preview *p);

static void take(struct admin_preview *p, const union admin_row *row)
{
    p->existed = true;
    p->before = *row;
    p->after = *row;
}

/* Takes the answer's first row. Returns `missing` if it has none. */
static unsigned take_first(struct admin_preview *p, struct proto_query_head query, unsigned missing)
{
    const struct preview_rows *rows = preview_first(p, query);
    union admin_row row;
    if (!preview_row(rows, 0, &row))
        return rows->code == PROTO_OK || rows->code == missing ? missing : rows->code;
    take(p, &row);
    return PROTO_OK;
}

/* Sets the name of the team that the record has afterwards. */
static unsigned name_team(struct admin_preview *p, uint32_t before, uint32_t after,
                          struct proto_str *name)
{
    struct proto_team_row team = {0};
    if (before == after)
        return PROTO_OK;
    if (after != 0 && (!preview_team(p, after, &team) || team.deleted))
        return p->silent ? ADMIN_NO_ANSWER : PROTO_TEAM_UNKNOWN;
    *name = team.name;
    return PROTO_OK;
}

/* ---- budgets ---- */

static unsigned find_budget(struct admin_preview *p, uint32_t number, struct proto_str name)
{
    const struct proto_query_head query = {.kind = PROTO_QUERY_budget, .of = number, .name = name};
    const unsigned code = take_first(p, query, PROTO_BUDGET_UNKNOWN);
    return p->before.budget.deleted ? PROTO_BUDGET_UNKNOWN : code;
}

static unsigned budget_put(struct admin_preview *p)
{
    const struct proto_budget_put *put = &p->command->body.budget_put;
    struct proto_budget_row *after = &p->after.budget;
    const unsigned code = put->budget ? find_budget(p, put->budget, proto_str_of("")) : PROTO_OK;
    preview_merge(p);
    if (!p->existed || PREVIEW_GIVES(p, budget_put, soft_limit))
        after->soft_limit = put->soft_limit;
    if (!p->existed || PREVIEW_GIVES(p, budget_put, subject)) {
        after->subject = put->subject;
        after->selector = proto_name_trim(put->selector);
    }
    if (code != PROTO_OK)
        return code;
    return name_team(p, p->before.budget.team, after->team, &after->team_name);
}

static unsigned budget_raise(struct admin_preview *p)
{
    const struct proto_budget_raise *raise = &p->command->body.budget_raise;
    const unsigned code = find_budget(p, raise->budget, raise->name);
    p->after.budget.raised = raise->amount;
    return code;
}

static unsigned budget_delete(struct admin_preview *p)
{
    const unsigned code = find_budget(p, p->command->body.budget_delete.budget, proto_str_of(""));
    p->after.budget.deleted = true;
    return code;
}

/* ---- rate limits, guardrails and prompts ---- */

static bool is_limit_of(const struct proto_limit_row *limit, const struct admin_subject *whose,
                        uint32_t n_models, const struct proto_allowed *models)
{
    struct proto_budget_row has = {.models.n = limit->models.n}, wanted = {.models.n = n_models};
    memcpy(has.models.e, limit->models.e, sizeof has.models.e);
    memcpy(wanted.models.e, models, sizeof wanted.models.e);
    return limit->scope == whose->scope && limit->subject == whose->subject &&
           proto_str_eq(proto_name_trim(limit->selector), proto_name_trim(whose->selector)) &&
           advice_same_models(&has, &wanted);
}

static unsigned find_limit(struct admin_preview *p, const struct admin_subject *whose,
                           uint32_t n_models, const struct proto_allowed *models)
{
    const struct preview_rows *limits = preview_about(p, PROTO_QUERY_limits, *whose);
    PREVIEW_EACH (row, limits)
        if (is_limit_of(&row.limits, whose, n_models, models))
            take(p, &row);
    return limits->code;
}

static unsigned limit_put(struct admin_preview *p)
{
    const struct proto_limit_put *put = &p->command->body.limit_put;
    const struct admin_subject whose = {put->scope, put->subject, put->selector};
    const unsigned code = find_limit(p, &whose, put->models.n, put->models.e);
    struct proto_limit_row *after = &p->after.limits;
    preview_merge(p);
    if (p->existed) { /* The same models in another order are no change. */
        after->models = p->before.limits.models;
    } else {
        after->subject = put->subject;
        after->selector = proto_name_trim(put->selector);
    }
    return code;
}

static unsigned limit_delete(struct admin_preview *p)
{
    const struct proto_limit_delete *v = &p->command->body.limit_delete;
    const struct admin_subject whose = {v->scope, v->subject, v->selector};
    const unsigned code = find_limit(p, &whose, v->models.n, v->models.e);
    p->vanishes = true;
    return code == PROTO_OK && !p->existed ? PROTO_NOT_FOUND : code;
}

static unsigned find_guardrail(struct admin_preview *p, struct proto_str name)
{
    const struct proto_query_head query = {.kind = PROTO_QUERY_guardrails, .name = name};
    return take_first(p, query, PROTO_GUARDRAIL_UNKNOWN);
}

static unsigned guardrail_put(struct admin_preview *p)
{
    const unsigned code = find_guardrail(p, p->command->body.guardrail_put.name);
    preview_merge(p);
    return code == PROTO_GUARDRAIL_UNKNOWN ? PROTO_OK : code;
}

static unsigned guardrail_delete(struct admin_preview *p)
{
    const unsigned code = find_guardrail(p, p->command->body.guardrail_delete.name);
    p->vanishes = true;
    return p->before.guardrails.bound > 0 ? PROTO_GUARDRAIL_BOUND : code;
}

static unsigned find_binding(struct admin_preview *p, uint8_t query, uint8_t scope,
                             uint32_t subject)
{
    const struct admin_subject whose = {.scope = scope, .subject = subject};
    const struct preview_rows *bindings = preview_about(p, query, whose);
    p->after.bindings = (struct proto_binding_row){.scope = scope, .subject = subject};
    PREVIEW_EACH (row, bindings)
        if (row.bindings.scope == scope && row.bindings.subject == subject)
            take(p, &row);
    return bindings->code;
}

static unsigned guardrail_bind(struct admin_preview *p)
{
    const struct proto_guardrail_bind *bind = &p->command->body.guardrail_bind;
    const struct proto_query_head guardrail = {.kind = PROTO_QUERY_guardrails, .name = bind->name};
    const unsigned code = find_binding(p, PROTO_QUERY_bindings, bind->scope, bind->subject);
    p->after.bindings.guardrail = bind->name;
    p->vanishes = bind->name.n == 0;
    if (code != PROTO_OK || p->vanishes)
        return code;
    return preview_first(p, guardrail)->code;
}

static unsigned prompt_put(struct admin_preview *p)
{
    const struct proto_prompt_put *put = &p->command->body.prompt_put;
    const unsigned code = find_binding(p, PROTO_QUERY_prompts, put->scope, put->subject);
    p->after.prompts.text = put->text;
    p->vanishes = put->text.n == 0;
    return code;
}

/* ---- keys and teams ---- */

static unsigned find_key(struct admin_preview *p, uint32_t number)
{
    const struct proto_query_head query = {.kind = PROTO_QUERY_keys, .after = number - 1};
    const unsigned code = take_first(p, query, PROTO_KEY_UNKNOWN);
    if (code != PROTO_OK)
        return code;
    if (p->before.keys.key != number)
        return PROTO_KEY_UNKNOWN;
    return p->before.keys.revoked ? PROTO_KEY_REVOKED : PROTO_OK;
}

static unsigned key_create(struct admin_preview *p)
{
    preview_merge(p);
    return name_team(p, 0, p->after.keys.team, &p->after.keys.team_name);
}

static unsigned key_set(struct admin_preview *p)
{
    const unsigned code = find_key(p, p->command->body.key_set.key);
    struct proto_key_row *after = &p->after.keys;
    if (code != PROTO_OK)
        return code;
    preview_merge(p);
    if (after->member != 0 && after->team != p->before.keys.team)
        return PROTO_FORBIDDEN;
    return name_team(p, p->before.keys.team, after->team, &after->team_name);
}

static unsigned key_rotate(struct admin_preview *p)
{
    return find_key(p, p->command->body.key_rotate.key);
}

static unsigned key_revoke(struct admin_preview *p)
{
    const unsigned code = find_key(p, p->command->body.key_revoke.key);
    p->after.keys.revoked = true;
    return code;
}

static unsigned find_team(struct admin_preview *p, uint32_t number)
{
    const struct proto_query_head query = {.kind = PROTO_QUERY_teams, .after = number - 1};
    const unsigned code = take_first(p, query, PROTO_TEAM_UNKNOWN);
    if (code == PROTO_OK && (p->before.teams.team != number || p->before.teams.deleted))
        return PROTO_TEAM_UNKNOWN;
    return code;
}

static unsigned team_create(struct admin_preview *p)
{
    preview_merge(p);
    return PROTO_OK;
}

static unsigned team_set(struct admin_preview *p)
{
    const unsigned code = find_team(p, p->command->body.team_set.team);
    preview_merge(p);
    return code;
}

static unsigned team_delete(struct admin_preview *p)
{
    const unsigned code = find_team(p, p->command->body.team_delete.team);
    p->after.teams.deleted = true;
    p->after.teams.models = proto_str_of("");
    return code;
}

/* ---- members and invitations ---- */

static unsigned find_member(struct admin_preview *p, uint32_t number)
{
    const struct proto_query_head query = {.kind = PROTO_QUERY_members, .of = number};
    return take_first(p, query, PROTO_MEMBER_UNKNOWN);
}

static unsigned member_set(struct admin_preview *p)
{
    const unsigned code = find_member(p, p->command->body.member_set.member);
    const struct proto_member_row *before = &p->before.members;
    struct proto_member_row *after = &p->after.members;
    if (code != PROTO_OK)
        return code;
    if (before->role == 0)
        return PROTO_MEMBER_UNKNOWN;
    preview_merge(p);
    if (after->team != before->team && !PREVIEW_GIVES(p, member_set, lead))
        after->lead = false;
    if (p->command->body.member_set.detach_sso)
        after->sso = false;
    if (after->lead && after->team == 0)
        return PROTO_TEAM_UNKNOWN;
    return name_team(p, before->team, after->team, &after->team_name);
}

static unsigned member_remove(struct admin_preview *p)
{
    const struct proto_member_remove *removal = &p->command->body.member_remove;
    const unsigned code = find_member(p, removal->member);
    struct proto_member_row *after = &p->after.members;
    if (code == PROTO_OK && after->removed && !removal->erase)
        return PROTO_MEMBER_UNKNOWN;
    after->removed = true;
    after->role = 0;
    after->team = after->keys = 0;
    after->team_name = proto_str_of("");
    after->lead = after->finance = after->sso = false;
    return code;
}

/* The record is the address's pending invitation, which the new one replaces. */
static unsigned invite_make(struct admin_preview *p)
{
    const struct proto_invite_make *make = &p->command->body.invite_make;
    char person[PROTO_HASH_TEXT];
    const struct proto_str address = proto_str_of(proto_hash_print(&make->person, person));
    const struct preview_rows *latest =
        preview_first(p, (struct proto_query_head){.kind = PROTO_QUERY_invites, .name = address});
    const struct proto_query_head member = {.kind = PROTO_QUERY_members, .name = address};
    struct proto_invite_row *after = &p->after.invites;
    union admin_row row;
    if (latest->code != PROTO_OK)
        return latest->code;
    if (p->task->dry_run && preview_row(preview_first(p, member), 0, &row) && row.members.role != 0)
        return PROTO_ALREADY_MEMBER;
    if (preview_row(latest, 0, &row) && !row.invites.ended)
        take(p, &row);
    if (p->existed && make->keep)
        return PROTO_INVITE_PENDING;
    preview_merge(p);
    return name_team(p, p->before.invites.team, after->team, &after->team_name);
}

static unsigned invite_revoke(struct admin_preview *p)
{
    const uint32_t number = p->command->body.invite_revoke.invite;
    const struct proto_query_head query = {.kind = PROTO_QUERY_invites, .after = number + 1ULL};
    const unsigned code = take_first(p, query, PROTO_NOT_FOUND);
    const struct proto_invite_row *before = &p->before.invites;
    if (code == PROTO_OK && before->invite != number)
        return PROTO_NOT_FOUND;
    if (before->state >= PROTO_INVITE_accepted && before->state <= PROTO_INVITE_replaced)
        return PROTO_INVITE_ENDED;
    p->after.invites.state = PROTO_INVITE_revoked;
    return code;
}

/* ---- the table ---- */

static const struct record {
    uint8_t command, list;
    finder *find;
} records[] = {
#define RECORD(command, list) {PROTO_CMD_##command, PROTO_QUERY_##list, command}
    RECORD(budget_put, budgets),
    RECORD(budget_raise, budgets),
    RECORD(budget_delete, budgets),
    RECORD(limit_put, limits),
    RECORD(limit_delete, limits),
    RECORD(guardrail_put, guardrails),
    RECORD(guardrail_delete, guardrails),
    RECORD(guardrail_bind, bindings),
    RECORD(prompt_put, prompts),
    RECORD(key_create, keys),
    RECORD(key_set, keys),
    RECORD(key_rotate, keys),
    RECORD(key_revoke, keys),
    RECORD(team_create, teams),
    RECORD(team_set, teams),
    RECORD(team_delete, teams),
    RECORD(member_set, members),
    RECORD(member_remove, members),
    RECORD(invite_make, invites),
    RECORD(invite_revoke, invites),
#undef RECORD
};

static const struct record *record_of(const struct admin_operation *op)
{
    for (size_t i = 0; i < sizeof records / sizeof *records; i++)
        if (records[i].command == op->command)
            return &records[i];
    return NULL;
}

/* An import sends many invitations, and has a check of its own. */
bool admin_previews(const struct admin_operation *op)
{
    return record_of(op) != NULL && op != &admin_member_import;
}

static const struct admin_field *columns_of(uint8_t query)
{
    for (const struct admin_noun *const *noun = admin_nouns; *noun != NULL; noun++)
        for (const struct admin_operation *op = (*noun)->operations; op->summary != NULL; op++)
            if (op->query == query)
                return op->row;
    return NULL;
}

void preview_find_record(struct admin_preview *p)
{
    const struct record *record = record_of(p->task->op);
    memset(&p->before, 0, sizeof p->before);
    memset(&p->after, 0, sizeof p->after);
    p->existed = false;
    p->columns = columns_of(record->list);
    const unsigned code = record->find(p);
    if (code == PROTO_OK)
        return;
    p->columns = NULL;
    if (code != ADMIN_NO_ANSWER)
        preview_foresee(p, code);
    else if (p->command->head.kind == PROTO_CMD_team_delete) /* Its people would lose its rules. */
        preview_refuse(p, 503, "unavailable", "the ledger is not available; nothing was changed");
}
