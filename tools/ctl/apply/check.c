/* SPDX-License-Identifier: Apache-2.0
 * Checks a plan against the ledger's rules before the first change is sent. The ledger still has the
 * last word, for example on the caller's rights.
 */
#include "tools/ctl/apply/apply.h"

#include "proto/message/bounds.h"

/* ---- parents, as ledger/core/budget/budget_write.c defines them ---- */

bool apply_is_ceiling(const struct apply *a, const struct org_record *budget)
{
    return apply_is_final(a, budget) && !org_is(budget->values, "mode", "alert_only") &&
           org_limit(budget->values) != PROTO_NO_LIMIT &&
           !tree_says(yyjson_mut_obj_get(budget->values, "models"));
}

static const struct org_record *lower_among(struct apply *a, const struct org_record *budget,
                                            const char *scope, const char *subject)
{
    for (const struct org_record *p = *apply_budgets_of(a, scope, subject); p; p = p->sibling) {
        if (apply_is_ceiling(a, p) && org_limit(p->values) < org_limit(budget->values) &&
            org_window_rank(p->values) >= org_window_rank(budget->values))
            return p;
    }
    return NULL;
}

const struct org_record *apply_lower_parent(struct apply *a, const struct org_record *budget)
{
    if (org_is(budget->values, "scope", "org") || org_limit(budget->values) == PROTO_NO_LIMIT)
        return NULL;
    const struct org_record *parent = lower_among(a, budget, "org", "");
    if (!parent && budget->subject && budget->subject->team)
        parent = lower_among(a, budget, "team", budget->subject->team->unique_name);
    return parent;
}

static int check_parents(struct apply *a, const struct org_records *side)
{
    ORG_EACH (r, side, ORG_BUDGET) {
        if (!apply_is_final(a, r) || admin_is_true(r->values, "override"))
            continue;
        const struct org_record *parent = apply_lower_parent(a, r);
        if (!parent || !(r->changes || parent->changes))
            continue;
        const struct org_record *in_file = r->entry ? r : parent;
        if (!admin_is_true(in_file->values, "override"))
            return apply_refuse(a, in_file, "limit",
                                "%s allows $%s, but its parent, %s, only $%s. Change a limit, or "
                                "add \"override: true\" here",
                                org_title(a->doc, r), org_text(r->values, "limit"),
                                org_title(a->doc, parent), org_text(parent->values, "limit"));
    }
    return CTL_OK;
}

/* ---- quotas ---- */

static int refuse_quota(struct apply *a, const struct org_record *r, const char *whose,
                        unsigned max, const char *what)
{
    return apply_refuse(a, r, "name",
                        "%s can have at most %u %s. Those that this run would delete count, too, "
                        "because it adds before it deletes",
                        whose, max, what);
}

static int check_quota(struct apply *a, enum org_kind kind)
{
    const struct org_section *s = &org_sections[kind];
    unsigned n = 0;
    ORG_EACH (r, &a->live, kind)
        n++;
    ORG_EACH (r, &a->wanted, kind)
        if (!r->peer && s->max != 0 && ++n > s->max)
            return refuse_quota(a, r, "an organisation", s->max, s->name);
    return CTL_OK;
}

static int check_budget_quotas(struct apply *a)
{
    yyjson_mut_val *cheaper = yyjson_mut_arr(a->doc);
    ORG_EACH (r, &a->live, ORG_BUDGET)
        if (tree_text(r->values, "downgrade_to"))
            tree_add(a->doc, cheaper, tree_text(r->values, "downgrade_to"));
    ORG_EACH (r, &a->wanted, ORG_BUDGET) {
        unsigned n = 0;
        for (const struct org_record *other = r; other; other = other->sibling)
            if (other->row || !other->peer)
                n++;
        if (n > CORE_BUDGETS_PER_SUBJECT)
            return refuse_quota(a, r, org_whose(a->doc, r), CORE_BUDGETS_PER_SUBJECT, "budgets");
        if (tree_text(r->values, "downgrade_to"))
            tree_add(a->doc, cheaper, tree_text(r->values, "downgrade_to"));
        if (yyjson_mut_arr_size(cheaper) > CORE_DOWNGRADES_MAX)
            return refuse_quota(a, r, "an organisation", CORE_DOWNGRADES_MAX,
                                "models in downgrade_to");
    }
    return CTL_OK;
}

static bool is_target_limit(const struct org_record *r)
{
    return tree_says(yyjson_mut_obj_get(r->values, "models")) ||
           proto_scope_is_target(org_scope(r->values));
}

/* Adds the limit to the list of its subject, and returns the length of that list. */
static unsigned list_target_limit(struct apply *a, struct org_record *r)
{
    struct org_record **first = apply_slot(a, "target limits %s", org_whose(a->doc, r));
    unsigned n = 0;
    r->sibling = *first;
    *first = r;
    for (; r; r = r->sibling)
        n++;
    return n;
}

static int check_limit_quotas(struct apply *a)
{
    ORG_EACH (r, &a->live, ORG_RATE_LIMIT)
        if (is_target_limit(r))
            (void)list_target_limit(a, r);
    ORG_EACH (r, &a->wanted, ORG_RATE_LIMIT)
        if (!r->peer && is_target_limit(r) &&
            list_target_limit(a, r) > CORE_TARGET_LIMITS_PER_SUBJECT)
            return refuse_quota(a, r, org_whose(a->doc, r), CORE_TARGET_LIMITS_PER_SUBJECT,
                                "rate limits for models");
    return CTL_OK;
}

/* ---- single changes ---- */

static bool is_zero(yyjson_mut_val *values, const char *field)
{
    return yyjson_mut_get_uint(yyjson_mut_obj_get(values, field)) == 0;
}

/* A 0 has an effect where it takes the place of a default's value. */
static bool has_no_effect(struct apply *a, const struct org_record *limit)
{
    for (const struct org_field *f = org_sections[limit->kind].fields; f->name; f++) {
        const bool lifts_default =
            yyjson_mut_equals_str(org_default(a->doc, limit, f), ORG_INHERIT) &&
            yyjson_mut_obj_get(limit->entry, f->name) &&
            !org_is(limit->values, f->name, ORG_INHERIT);
        if (lifts_default && !apply_places_are_too_early(a))
            return false;
    }
    return is_zero(limit->values, "rpm") && is_zero(limit->values, "tpm") &&
           is_zero(limit->values, "parallel");
}

static int check_values(struct apply *a, const struct org_record *r)
{
    const char *field, *cause = apply_try(a, r, r->values, &field);
    if (cause && strcmp(field, "limit") == 0 && yyjson_mut_obj_get(r->entry, "limit") &&
        org_limit(r->values) == PROTO_NO_LIMIT)
        cause = "limit: only the mode throttle can be unlimited. For no ceiling, delete the budget";
    if (cause)
        return apply_refuse(a, r, field, "%s", cause);
    field = apply_inheriting_field(r);
    if (field && apply_places_are_too_early(a))
        return apply_refuse(a, r, field,
                            "%s: inheriting needs a higher feature level: run 'holdfastctl cluster "
                            "upgrade'",
                            field);
    if (r->kind == ORG_RATE_LIMIT && has_no_effect(a, r))
        return apply_refuse(a, r, "scope", "a rate limit needs rpm, tpm or parallel");
    return CTL_OK;
}

static int check_deletion(struct apply *a, const struct org_record *r)
{
    const char *obstacle = NULL;
    if (r->kind == ORG_TEAM && !is_zero(r->row, "keys"))
        obstacle = "it has keys. Move or revoke them";
    if (r->kind == ORG_TEAM && !obstacle)
        ORG_EACH (member, &a->live, ORG_MEMBER)
            if (org_same(member->row, r->row, "team"))
                obstacle = "it has members. Move them";
    if (r->kind == ORG_GUARDRAIL)
        ORG_EACH (binding, &a->live, ORG_BINDING)
            if (apply_is_final(a, binding) && org_is(binding->values, "guardrail", r->unique_name))
                obstacle = "it is bound. Unbind it";
    if (!obstacle)
        return CTL_OK;
    const char *hint = "";
    if (r->kind == ORG_TEAM)
        hint = ". To rename it, run 'team set OLD --name NEW' first";
    return ctl_fail(a->c, CTL_USAGE, "invalid",
                    "%s: --prune cannot delete %s: %s, or add the %s to the file%s", a->path,
                    org_title(a->doc, r), obstacle, org_sections[r->kind].singular, hint);
}

int apply_check(struct apply *a)
{
    int rv = CTL_OK;
    for (const struct apply_change *ch = a->changes; ch && rv == CTL_OK; ch = ch->next)
        rv = ch->after ? check_values(a, ch->record) : check_deletion(a, ch->record);
    for (enum org_kind kind = 0; kind < ORG_SECTIONS && rv == CTL_OK; kind++)
        rv = check_quota(a, kind);
    if (rv == CTL_OK)
        rv = check_budget_quotas(a);
    if (rv == CTL_OK)
        rv = check_limit_quotas(a);
    if (rv == CTL_OK)
        rv = check_parents(a, &a->wanted);
    if (rv == CTL_OK)
        rv = check_parents(a, &a->live);
    return rv;
}
