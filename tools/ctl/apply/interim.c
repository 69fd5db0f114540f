/* SPDX-License-Identifier: Apache-2.0
 * The ledger changes one record at a time. If one budget is raised before another is lowered, a call
 * can pass that both the old and the new rules refuse. So each changed rule first gets
 * *interim* values, which are as strict as its old and its new values together. Until all have them,
 * every old ceiling holds. From then on, every new ceiling holds.
 *
 * Most changes only tighten or only loosen. Their interim values are the new or the old ones, and
 * they take one command.
 *
 * A record changes in one step if its old and new rules use different moderators, or together
 * exceed a limit.
 */
#include "tools/ctl/apply/apply.h"

#include "proto/rules/rate_limit.h"

/* ---- budgets ---- */

static bool enforces(yyjson_mut_val *budget)
{
    return budget && !org_is(budget, "mode", "alert_only");
}

static yyjson_mut_val *models_of_both(struct apply *a, const struct apply_change *change)
{
    yyjson_mut_val *before = yyjson_mut_obj_get(change->before, "models");
    yyjson_mut_val *after = yyjson_mut_obj_get(change->after, "models");
    if (!tree_says(before) || !tree_says(after))
        return yyjson_mut_arr(a->doc);
    yyjson_mut_val *both = yyjson_mut_val_mut_copy(a->doc, before);
    JSON_EACH (model, after)
        tree_add(a->doc, both, yyjson_mut_get_str(model));
    return org_models(a->doc, both);
}

/* Throttles as early and as much as either budget does. A budget has only one mode, so one that
 * downgrades keeps that mode. */
static void add_throttle(struct apply *a, yyjson_mut_val *interim, yyjson_mut_val *other)
{
    if (!org_is(other, "mode", "throttle") || org_is(interim, "mode", "auto_downgrade"))
        return;
    uint64_t rpm = yyjson_mut_get_uint(yyjson_mut_obj_get(other, "rpm"));
    int64_t from = org_dollars(other, "soft_limit");
    if (from > org_limit(interim))
        return;
    if (org_is(interim, "mode", "throttle")) {
        const uint64_t own_rpm = yyjson_mut_get_uint(yyjson_mut_obj_get(interim, "rpm"));
        if (own_rpm < rpm)
            rpm = own_rpm;
        if (org_dollars(interim, "soft_limit") < from)
            from = org_dollars(interim, "soft_limit");
    }
    org_set_text(a->doc, interim, "mode", "throttle");
    org_set_text(a->doc, interim, "soft_limit", tree_dollars(a->doc, from));
    tree_put(a->doc, interim, "rpm", yyjson_mut_uint(a->doc, rpm));
}

static yyjson_mut_val *stricter_budget(struct apply *a, const struct apply_change *change)
{
    yyjson_mut_val *lower = change->after, *higher = change->before;
    if (!lower ||
        (enforces(higher) && (!enforces(lower) || org_limit(higher) < org_limit(lower)))) {
        lower = change->before;
        higher = change->after;
    }
    yyjson_mut_val *interim = yyjson_mut_val_mut_copy(a->doc, lower);
    if (!enforces(lower) || !enforces(higher))
        return interim;
    if (!admin_is_true(higher, "default"))
        tree_put(a->doc, interim, "default", yyjson_mut_false(a->doc));
    if (org_window_rank(higher) > org_window_rank(lower))
        org_set_text(a->doc, interim, "window", org_text(higher, "window"));
    tree_put(a->doc, interim, "models", models_of_both(a, change));
    add_throttle(a, interim, higher);
    return interim;
}

/* A subject's own budget replaces the default budgets that have the same list of models, and a
 * team's default replaces the org's. So adding a budget can lift a ceiling, and deleting one can bring
 * a ceiling back. A mark makes the lists differ, so that both budgets bind in the interim. Returns NULL
 * if no mark is needed. */
static const char *mark_for(struct apply *a, const struct apply_change *change)
{
    const struct org_record *r = change->record;
    if (!apply_scope_has_default(a, r))
        return NULL;
    const bool is_own = !org_is(r->values, "subject", "*");
    const bool before = enforces(change->before), after = enforces(change->after);
    bool needs_mark = before && after && !org_same(change->before, change->after, "models");
    if (change->live && change->live->is_unfinished)
        needs_mark = true;
    if ((is_own || r->team) && before != after)
        needs_mark = true;
    if (!needs_mark)
        return NULL;
    if (r->team)
        return APPLY_TEAM_MARK;
    return is_own ? APPLY_OWN_MARK : APPLY_DEFAULT_MARK;
}

void apply_add_mark(struct apply *a, yyjson_mut_val *models, const char *mark)
{
    if (!mark)
        return;
    if (yyjson_mut_arr_size(models) == 0)
        tree_add(a->doc, models, "*");
    tree_add(a->doc, models, mark);
}

static yyjson_mut_val *interim_budget(struct apply *a, const struct apply_change *change)
{
    yyjson_mut_val *interim = stricter_budget(a, change);
    yyjson_mut_val *models = yyjson_mut_obj_get(interim, "models");
    const char *mark = mark_for(a, change), *field;
    apply_add_mark(a, models, mark);
    if (apply_try(a, change->record, interim, &field)) { /* The list has become too long. */
        yyjson_mut_arr_clear(models);
        apply_add_mark(a, models, mark);
    }
    /* The run after an interruption finds the budget most surely by its new name. */
    if (tree_text(change->after, "name"))
        org_set_text(a->doc, interim, "name", org_text(change->after, "name"));
    else if (change->live && change->live->is_replaced)
        org_set_text(a->doc, interim, "name", APPLY_REPLACED);
    else
        org_set_text(a->doc, interim, "name", org_text(change->before, "name"));
    return interim;
}

/* ---- rate limits ---- */

/* Returns the values of the limit with the subject *, which binds whoever has no limit of their own.
 * Returns NULL if there is none. */
static yyjson_mut_val *default_limit(struct apply *a, const struct org_record *r, bool at_the_end)
{
    if (!proto_limit_has_default(org_scope(r->values)))
        return NULL;
    const struct org_record each = {
        .kind = r->kind, .values = yyjson_mut_val_mut_copy(a->doc, r->values), .unique_name = ""};
    org_set_text(a->doc, each.values, "subject", "*");
    const struct org_record *found = apply_record_like(a, &each, at_the_end);
    return found ? found->values : NULL;
}

static bool inherits(yyjson_mut_val *limit, const char *field)
{
    return !limit || org_is(limit, field, ORG_INHERIT);
}

/* Returns the value that binds the record's subject now or in the end, or NULL if none does. */
static yyjson_mut_val *value_in_force(struct apply *a, const struct apply_change *change,
                                      const char *field, bool at_the_end)
{
    yyjson_mut_val *limit = at_the_end ? change->after : change->before;
    if (inherits(limit, field))
        limit = default_limit(a, change->record, at_the_end);
    return yyjson_mut_obj_get(limit, field);
}

static yyjson_mut_val *stricter_value(const char *field, yyjson_mut_val *one, yyjson_mut_val *other)
{
    if (!one || !other)
        return one ? one : other;
    if (strcmp(field, "strict") == 0)
        return yyjson_mut_is_true(one) ? one : other;
    if (strcmp(field, "skip_cache_reads") == 0)
        return yyjson_mut_is_false(one) ? one : other;
    const uint64_t rate = yyjson_mut_get_uint(one), other_rate = yyjson_mut_get_uint(other);
    return rate != 0 && (other_rate == 0 || rate < other_rate) ? one : other;
}

/* What is inherited all the time follows the default's own interim values. */
static yyjson_mut_val *interim_limit(struct apply *a, const struct apply_change *change)
{
    yyjson_mut_val *interim = yyjson_mut_val_mut_copy(a->doc, change->record->values);
    for (const struct org_field *f = org_sections[ORG_RATE_LIMIT].fields; f->name; f++) {
        if (!org_is_limit_value(f->name) ||
            (inherits(change->before, f->name) && inherits(change->after, f->name)))
            continue;
        tree_put(a->doc, interim, f->name,
                 stricter_value(f->name, value_in_force(a, change, f->name, false),
                                value_in_force(a, change, f->name, true)));
    }
    return interim;
}

/* ---- lists of models, and blocked teams ---- */

/* Adds the entries of `list` that `other` allows. A pattern that matches the text of another one
 * matches all names that the other one does. */
static void add_allowed(struct apply *a, yyjson_mut_val *to, yyjson_mut_val *list,
                        yyjson_mut_val *other)
{
    const struct proto_str allowed = proto_str_of(tree_join(a->doc, other, ","));
    JSON_EACH (entry, list)
        if (proto_list_allows(allowed, admin_text(entry), proto_str_of("")))
            tree_add(a->doc, to, yyjson_mut_get_str(entry));
}

static yyjson_mut_val *interim_list(struct apply *a, const struct apply_change *change)
{
    yyjson_mut_val *interim = yyjson_mut_val_mut_copy(a->doc, change->record->values);
    yyjson_mut_val *before = yyjson_mut_obj_get(change->before, "models");
    yyjson_mut_val *after = yyjson_mut_obj_get(change->after, "models");
    yyjson_mut_val *common = yyjson_mut_arr(a->doc);
    const char *field;
    add_allowed(a, common, before, after);
    add_allowed(a, common, after, before);
    if (!tree_says(common) && (tree_says(before) || tree_says(after)))
        tree_add(a->doc, common, PROTO_NO_MODEL); /* An empty list would allow all. */
    tree_put(a->doc, interim, "models", org_models(a->doc, common));
    if (admin_is_true(change->before, "blocked"))
        tree_put(a->doc, interim, "blocked", yyjson_mut_true(a->doc));
    return apply_try(a, change->record, interim, &field) ? NULL : interim;
}

static yyjson_mut_val *interim_of(struct apply *a, const struct apply_change *change)
{
    switch (change->record->kind) {
    case ORG_BUDGET:
        return interim_budget(a, change);
    case ORG_RATE_LIMIT:
        return interim_limit(a, change);
    case ORG_TEAM:
    case ORG_MODEL_LIST:
        return interim_list(a, change);
    case ORG_GUARDRAIL:
        return apply_interim_guardrail(a, change);
    case ORG_BINDING:
        return apply_interim_binding(a, change);
    default:
        return change->record->values;
    }
}

void apply_find_interims(struct apply *a)
{
    if (!a->changes || !a->changes->next)
        return; /* A single change leads from the old rules straight to the new ones. */
    for (struct apply_change *change = a->changes; change; change = change->next)
        change->interim = interim_of(a, change);
}
