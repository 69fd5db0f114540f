/* SPDX-License-Identifier: Apache-2.0
 * The effects of `key set` and `key revoke`, and what other changes do to keys.
 */
#include "proto/admin/preview/people.h"

#include "proto/admin/budget_rules.h"
#include "proto/admin/preview/team_rules.h"
#include "proto/base/clock.h"
#include "proto/secret/sign_in_key.h"
#include "proto/text/printed.h"

enum { NAMED_MAX = 5 };

/* ---- for all hooks ---- */

void preview_names_add(struct preview_names *names, struct proto_str label, uint32_t number)
{
    const size_t n = strlen(names->text), room = sizeof names->text - n;
    const char *comma = names->named > 0 ? ", " : "";
    names->n++;
    if (names->named == NAMED_MAX || room < PROTO_NAME_MAX + sizeof ", ''")
        return;
    names->named++;
    if (label.n > 0)
        (void)snprintf(names->text + n, room, "%s'%.*s'", comma, PREVIEW_STR(label));
    else
        (void)snprintf(names->text + n, room, "%s#%u", comma, (unsigned)number);
}

void preview_names_stop(struct admin_preview *p, const struct preview_names *names,
                        const char *what, const struct admin_remedy *remedy, const char *why)
{
    char more[sizeof " and 4294967295 more"] = "";
    struct admin_notice effect = {.kind = PREVIEW_ACCESS_ENDS,
                                  .before = yyjson_mut_uint(p->doc, names->n),
                                  .after = yyjson_mut_uint(p->doc, 0),
                                  .asks = true};
    if (remedy != NULL)
        effect.remedy = *remedy;
    if (names->n > names->named)
        (void)snprintf(more, sizeof more, " and %u more", names->n - names->named);
    if (names->n == 1)
        preview_effect(p, &effect, "1 %s stops working: %s. %s", what, names->text, why);
    else if (names->n > 1)
        preview_effect(p, &effect, "%u %ss stop working: %s%s. %s", names->n, what, names->text,
                       more, why);
}

bool preview_key_works(const struct proto_key_row *key)
{
    const bool has_expired = key->expires_us != 0 && key->expires_us <= base_wall_us();
    return !key->revoked && !key->blocked && key->stop == 0 && !has_expired;
}

void preview_children_end(struct admin_preview *p, const struct proto_key_row *key,
                          const char *fate)
{
    const struct proto_query_head active = {
        .kind = PROTO_QUERY_children,
        .of = key->key,
        .name = proto_str_of(proto_child_state_name(PROTO_CHILD_active))};
    const struct admin_notice effect = {.kind = PREVIEW_ACCESS_ENDS,
                                        .subject =
                                            admin_record(p->doc, "key", key->key, key->label),
                                        .asks = true};
    if (key->has_children && preview_first(p, active)->n > 0)
        preview_effect(p, &effect, "The child keys of '%.*s' %s, so running agents are refused.",
                       PREVIEW_STR(key->label.n > 0 ? key->label : key->public), fate);
}

static bool binds_team(const struct proto_budget_row *b, uint32_t team)
{
    if (b->scope == PROTO_SCOPE_team)
        return b->subject == team;
    if (b->scope == PROTO_SCOPE_key && b->subject == 0 && b->team == 0)
        return true;
    return b->scope == PROTO_SCOPE_org || (team != 0 && b->team == team);
}

static void tell_if_downgrade_ends(struct admin_preview *p, const struct proto_budget_row *b,
                                   struct proto_str before, struct proto_str after)
{
    const struct proto_str no_price = proto_str_of("");
    if (b->deleted || b->downgrade_to.n == 0 ||
        !proto_list_allows(before, b->downgrade_to, no_price) ||
        proto_list_allows(after, b->downgrade_to, no_price))
        return;
    const struct admin_notice effect = {.kind = PREVIEW_CANNOT_WORK,
                                        .subject =
                                            admin_record(p->doc, "budget", b->budget, b->label),
                                        .asks = true};
    preview_effect(p, &effect, "The list lacks '%.*s', so the %s cannot downgrade these calls.",
                   PREVIEW_STR(b->downgrade_to), admin_budget_title(b).text);
}

/* The key may be about to move, so the budgets of `team` are asked for separately. */
void preview_downgrades_end(struct admin_preview *p, uint32_t team, uint32_t key,
                            struct proto_str before, struct proto_str after)
{
    const struct admin_subject of_team = {.scope = PROTO_SCOPE_team, .subject = team};
    const struct admin_subject of_key = {.scope = PROTO_SCOPE_key, .subject = key};
    const struct preview_rows *wider = preview_about(p, PROTO_QUERY_budgets, of_team);
    PREVIEW_EACH (row, wider)
        if (binds_team(&row.budgets, team))
            tell_if_downgrade_ends(p, &row.budgets, before, after);
    if (key == 0)
        return;
    const struct preview_rows *own = preview_about(p, PROTO_QUERY_budgets, of_key);
    PREVIEW_EACH (row, own)
        if (row.budgets.scope == PROTO_SCOPE_key && row.budgets.subject == key)
            tell_if_downgrade_ends(p, &row.budgets, before, after);
}

/* ---- key set ---- */

/* Returns the key's own models as a list of proto/rules/access.h. */
static struct proto_str list_of(struct admin_preview *p, const struct proto_key_row *key)
{
    char list[PROTO_MAX_allowed * (PROTO_NAME_MAX + 1) + 1];
    struct proto_text t = proto_text_over(list, sizeof list);
    for (uint32_t i = 0; i < key->models.n; i++)
        proto_text_printf(&t, "%s%.*s", i > 0 ? "," : "", PREVIEW_STR(key->models.e[i].model));
    return admin_copy(p->doc, (struct proto_str){list, (uint32_t)t.n});
}

static void change_models(struct admin_preview *p)
{
    const struct proto_key_row *key = &p->after.keys;
    const struct proto_str before = list_of(p, &p->before.keys), after = list_of(p, key);
    const bool narrows = preview_list_widens(after, before);
    const bool moves = key->team != p->before.keys.team;
    struct proto_team_row team;
    if (narrows)
        preview_downgrades_end(p, key->team, key->key, before, after);
    if (!(narrows || moves) || !preview_team(p, key->team, &team) ||
        !preview_list_stops_key(team.models, key))
        return;
    const struct admin_notice effect = {.kind = PREVIEW_ACCESS_ENDS,
                                        .subject =
                                            admin_record(p->doc, "team", team.team, team.name),
                                        .asks = true};
    preview_effect(p, &effect,
                   "Team '%.*s' allows none of the key's models, so all its calls are refused.",
                   PREVIEW_STR(team.name));
}

/* The key's environment or customer changes. */
static void change_name(struct admin_preview *p, uint8_t scope, struct proto_str before,
                        struct proto_str after)
{
    const struct proto_str name = proto_name_trim(before);
    const struct proto_str new_name = proto_name_trim(after);
    if (name.n == 0 || proto_str_eq(name, new_name))
        return;
    const struct admin_subject whose = {.scope = scope, .selector = name};
    const struct preview_rows *budgets = preview_about(p, PROTO_QUERY_budgets, whose);
    PREVIEW_EACH (row, budgets) {
        const struct proto_budget_row *b = &row.budgets;
        const bool is_for_keys_team = b->team == 0 || b->team == p->before.keys.team;
        const bool loses_each = admin_budget_is_for_each(b) && new_name.n == 0 && is_for_keys_team;
        if (b->deleted || b->scope != scope || !(loses_each || proto_str_eq(b->selector, name)))
            continue;
        const struct admin_notice effect = {.kind = PREVIEW_RULE_ENDS,
                                            .subject =
                                                admin_record(p->doc, "budget", b->budget, b->label),
                                            .asks = admin_budget_refuses(b)};
        preview_effect(p, &effect, "The %s no longer applies to the key.",
                       admin_budget_title(b).text);
    }
}

static void block(struct admin_preview *p)
{
    const struct proto_key_row *key = &p->before.keys;
    const struct admin_notice effect = {.kind = PREVIEW_ACCESS_ENDS};
    preview_children_end(p, key, "stop working");
    if (key->member != 0 && proto_is_sign_in_key(key->label, key->public))
        preview_effect(p, &effect, "A new sign-in does not undo the block.");
}

void preview_key_set(struct admin_preview *p)
{
    const struct proto_key_row *before = &p->before.keys, *after = &p->after.keys;
    const struct preview_move move = {
        .who = "the key", .from = before->team, .to = after->team, .key = before->key};
    if (move.from != move.to) {
        preview_children_end(p, before, "are revoked");
        preview_compare_teams(p, &move);
    } else if (after->blocked && !before->blocked) {
        block(p);
    }
    change_models(p);
    change_name(p, PROTO_SCOPE_env, before->env, after->env);
    change_name(p, PROTO_SCOPE_customer, before->customer, after->customer);
}

void preview_key_revoke(struct admin_preview *p)
{
    preview_children_end(p, &p->before.keys, "are revoked");
}
