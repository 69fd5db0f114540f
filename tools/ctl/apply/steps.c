/* SPDX-License-Identifier: Apache-2.0
 * Carries out a plan, one command at a time. It goes through all changes once for each phase, and
 * stops at the first failure. Whatever restricts calls comes before whatever allows more.
 */
#include "tools/ctl/apply/apply.h"

enum phase {
    PREPARE,  /* Makes what other records refer to, and frees the names of replaced budgets. */
    TIGHTEN,  /* Sets interim values (interim.c). */
    EXCHANGE, /* Makes the changes that have no interim values. */
    LOOSEN,   /* Sets the final values, and deletes rules. */
    CLEAN_UP, /* Loosens or deletes what other records referred to. */
    PHASES,
};

/* Returns the phase in which the record gets its final values, or is deleted. */
static enum phase final_phase(const struct apply_change *change)
{
    const enum org_kind kind = change->record->kind;
    if (!change->after && (kind == ORG_TEAM || kind == ORG_GUARDRAIL))
        return CLEAN_UP;
    if (!change->interim)
        return EXCHANGE;
    return kind == ORG_GUARDRAIL ? CLEAN_UP : LOOSEN;
}

static int set_values(struct apply *a, struct apply_change *change, yyjson_mut_val *values)
{
    const bool hides_mark =
        change->live && change->live->is_unfinished && change->present == change->before;
    if (!hides_mark && yyjson_mut_equals(values, change->present))
        return CTL_OK;
    change->present = values;
    if (apply_counts_now(change->record, values))
        return apply_count(a, change->record, values);
    return apply_send(a, change->record, values);
}

static int prepare(struct apply *a, struct apply_change *change)
{
    const enum org_kind kind = change->record->kind;
    if (kind == ORG_TEAM && !change->before) {
        yyjson_mut_val *team = yyjson_mut_val_mut_copy(a->doc, change->after);
        /* `team create` cannot block the team. */
        tree_put(a->doc, team, "blocked", yyjson_mut_false(a->doc));
        return set_values(a, change, team);
    }
    if ((kind == ORG_CHANNEL && change->after) || (kind == ORG_GUARDRAIL && !change->before))
        return set_values(a, change, change->after);
    if (change->interim && change->live && change->live->is_replaced &&
        !org_is(change->before, "name", APPLY_REPLACED)) {
        yyjson_mut_val *budget = yyjson_mut_val_mut_copy(a->doc, change->interim);
        org_set_text(a->doc, budget, "name", APPLY_REPLACED);
        return set_values(a, change, budget);
    }
    return CTL_OK;
}

static int run_phase(struct apply *a, struct apply_change *change, enum phase phase)
{
    if (phase == final_phase(change))
        return set_values(a, change, change->after);
    if (phase == PREPARE)
        return prepare(a, change);
    if (phase == TIGHTEN && change->interim)
        return set_values(a, change, change->interim);
    return CTL_OK;
}

static int stop_at(struct apply *a, const struct org_record *r, int rv)
{
    struct ctl *c = a->c;
    return ctl_fail(c, rv, tree_print(a->doc, "%s", c->code),
                    "stopped at %s: %s. The next apply of this file does what is left",
                    org_title(a->doc, r), tree_print(a->doc, "%s", c->error));
}

int apply_steps(struct apply *a)
{
    for (enum phase phase = 0; phase < PHASES; phase++) {
        for (struct apply_change *change = a->changes; change; change = change->next) {
            const int rv = run_phase(a, change, phase);
            if (rv != CTL_OK)
                return stop_at(a, change->record, rv);
        }
        if (phase != PREPARE && phase != CLEAN_UP)
            continue;
        ORG_EACH (bridge, &a->bridges, ORG_GUARDRAIL) {
            const int rv = apply_send(a, bridge, phase == PREPARE ? bridge->values : NULL);
            if (rv != CTL_OK)
                return stop_at(a, bridge, rv);
        }
    }
    return CTL_OK;
}
