/* SPDX-License-Identifier: Apache-2.0
 * Carries out a plan, one command at a time. It goes through all changes once for each phase, and
 * stops at the first failure. Whatever restricts calls comes before whatever allows more.
 */
#include "tools/ctl/apply/apply.h"

enum phase {
    PREPARE,  /* Makes what other records refer to, and frees the names of replaced budgets. */
    TIGHTEN,  /* Sets interim values (interim.c), blocks teams, and shortens lists of models. */
    EXCHANGE, /* Makes the changes that are neither stricter nor looser. */
    LOOSEN,   /* Sets the final values, and deletes rules. */
    CLEAN_UP, /* Deletes what other records referred to. */
    PHASES,
};

/* An empty list allows all models. */
static bool allows_no_more(yyjson_mut_val *values, yyjson_mut_val *than)
{
    yyjson_mut_val *list = yyjson_mut_obj_get(values, "models");
    yyjson_mut_val *other = yyjson_mut_obj_get(than, "models");
    if (admin_is_true(values, "blocked") || admin_is_true(than, "blocked"))
        return admin_is_true(values, "blocked");
    if (!tree_says(other))
        return true;
    JSON_EACH (model, list)
        if (!tree_lists(other, yyjson_mut_get_str(model)))
            return false;
    return tree_says(list);
}

/* Returns the phase in which the record gets its final values, or is deleted. */
static enum phase final_phase(const struct apply_change *change)
{
    const enum org_kind kind = change->record->kind;
    if (!change->after)
        return kind == ORG_TEAM || kind == ORG_GUARDRAIL ? CLEAN_UP : LOOSEN;
    switch (kind) {
    case ORG_TEAM:
    case ORG_MODEL_LIST:
        if (allows_no_more(change->after, change->before))
            return TIGHTEN;
        return allows_no_more(change->before, change->after) ? LOOSEN : EXCHANGE;
    case ORG_GUARDRAIL:
    case ORG_BINDING:
        return EXCHANGE;
    case ORG_CHANNEL:
        return PREPARE;
    default:
        return LOOSEN;
    }
}

static int set_values(struct apply *a, struct apply_change *change, yyjson_mut_val *values)
{
    const bool hides_mark =
        change->live && change->live->is_unfinished && change->present == change->before;
    if (!hides_mark && yyjson_mut_equals(values, change->present))
        return CTL_OK;
    change->present = values;
    return apply_send(a, change->record, values);
}

static int prepare(struct apply *a, struct apply_change *change)
{
    if (change->record->kind == ORG_TEAM && !change->before) {
        yyjson_mut_val *team = yyjson_mut_val_mut_copy(a->doc, change->after);
        /* `team create` cannot block the team. */
        tree_put(a->doc, team, "blocked", yyjson_mut_false(a->doc));
        return set_values(a, change, team);
    }
    if (change->live && change->live->is_replaced &&
        !org_is(change->before, "name", APPLY_REPLACED)) {
        yyjson_mut_val *budget = apply_interim(a, change);
        org_set_text(a->doc, budget, "name", APPLY_REPLACED);
        return set_values(a, change, budget);
    }
    return CTL_OK;
}

static int run_phase(struct apply *a, struct apply_change *change, enum phase phase)
{
    const enum org_kind kind = change->record->kind;
    const bool is_only_change = a->changes->next == NULL;
    if (phase == final_phase(change))
        return set_values(a, change, change->after);
    if (phase == PREPARE)
        return prepare(a, change);
    if (phase == TIGHTEN && !is_only_change && (kind == ORG_BUDGET || kind == ORG_RATE_LIMIT))
        return set_values(a, change, apply_interim(a, change));
    return CTL_OK;
}

int apply_steps(struct apply *a)
{
    struct ctl *c = a->c;
    for (enum phase phase = 0; phase < PHASES; phase++)
        for (struct apply_change *change = a->changes; change; change = change->next) {
            const int rv = run_phase(a, change, phase);
            if (rv == CTL_OK)
                continue;
            return ctl_fail(c, rv, tree_print(a->doc, "%s", c->code),
                            "stopped at %s: %s. The next apply of this file does what is left",
                            org_title(a->doc, change->record), tree_print(a->doc, "%s", c->error));
        }
    return CTL_OK;
}
