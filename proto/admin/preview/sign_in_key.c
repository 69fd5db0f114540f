/* SPDX-License-Identifier: Apache-2.0
 * Warns of a rule on the key of a terminal's sign-in. The member's next sign-in makes a new key
 * without that rule, so the remedy is a rule that lasts.
 */
#include "proto/admin/preview/people.h"

#include "proto/rules/budget.h"
#include "proto/secret/sign_in_key.h"

static uint32_t if_key(unsigned scope, uint32_t subject)
{
    return scope == PROTO_SCOPE_key ? subject : 0;
}

/* Returns the key on which the command puts a rule, or 0. */
static uint32_t ruled_key(const struct admin_preview *p)
{
    if (p->vanishes)
        return 0;
    switch (p->command->head.kind) {
    case PROTO_CMD_budget_put:
        return if_key(p->after.budget.scope, p->after.budget.subject);
    case PROTO_CMD_limit_put:
        return if_key(p->after.limits.scope, p->after.limits.subject);
    case PROTO_CMD_key_set:
        return p->command->body.key_set.models.n > 0 ? p->after.keys.key : 0;
    default:
        return if_key(p->after.bindings.scope, p->after.bindings.subject);
    }
}

/* Copies the columns of the rule that have a value. `names` ends with NULL. */
static void copy_columns(struct admin_preview *p, yyjson_mut_val *body, const char *const *names)
{
    static const union admin_row none;
    yyjson_mut_val *rule = yyjson_mut_obj(p->doc), *empty = yyjson_mut_obj(p->doc);
    admin_write_fields(p->doc, rule, p->columns, &p->after, NULL);
    admin_write_fields(p->doc, empty, p->columns, &none, NULL);
    for (; *names != NULL; names++) {
        yyjson_mut_val *value = yyjson_mut_obj_remove_key(rule, *names);
        const bool is_default = yyjson_mut_equals(value, yyjson_mut_obj_get(empty, *names));
        if (!yyjson_mut_is_null(value) && (!is_default || strcmp(*names, "limit") == 0))
            admin_put(p->doc, body, *names, value);
    }
}

static struct admin_remedy member_rule(struct admin_preview *p, uint32_t member)
{
    static const char *const of_budget[] = {"window",       "limit", "soft_limit", "mode",
                                            "downgrade_to", "rpm",   "models",     NULL};
    static const char *const of_limit[] = {
        "rpm", "tpm", "parallel", "strict", "skip_cache_reads", "models", NULL};
    static const char *const of_key[] = {"models", NULL};
    const unsigned command = p->command->head.kind;
    yyjson_mut_val *body = yyjson_mut_obj(p->doc);
    struct admin_remedy remedy = {"Set it for all of the member's keys", "member/set", body};
    if (command == PROTO_CMD_key_set) {
        yyjson_mut_obj_add_uint(p->doc, body, "member", member);
        copy_columns(p, body, of_key);
        return remedy;
    }
    yyjson_mut_obj_add_true(p->doc, body, "update");
    yyjson_mut_obj_add_str(p->doc, body, "scope", "member");
    yyjson_mut_obj_add_uint(p->doc, body, "subject", member);
    remedy.operation = command == PROTO_CMD_budget_put ? "budget/put" : "limit/put";
    copy_columns(p, body, command == PROTO_CMD_budget_put ? of_budget : of_limit);
    return remedy;
}

/* A member has no guardrail or prompt. The rule that lasts is the team's or the org's, and setting
 * that could replace another one, so it is no remedy. */
void preview_rule_on_sign_in_key(struct admin_preview *p)
{
    const unsigned command = p->command->head.kind;
    const bool member_can_have_it =
        command != PROTO_CMD_guardrail_bind && command != PROTO_CMD_prompt_put;
    struct proto_key_row key;
    if (!preview_key(p, ruled_key(p), &key) || key.member == 0 ||
        !proto_is_sign_in_key(key.label, key.public))
        return;
    struct admin_notice effect = {.kind = PREVIEW_CANNOT_WORK,
                                  .subject = admin_record(p->doc, "key", key.key, key.label),
                                  .asks = true};
    if (member_can_have_it)
        effect.remedy = member_rule(p, key.member);
    preview_effect(
        p, &effect,
        "This rule binds only the key of one sign-in: the member's next sign-in makes a "
        "key without it.%s",
        member_can_have_it ? "" : " To cover later keys, choose the team or the organisation.");
}
