/* SPDX-License-Identifier: Apache-2.0
 * The sections and fields of an org file. Users keep such files for years, so no name and no default
 * here may change. That is why the defaults are spelled out, and not left to the ledger.
 * inheritance.c keeps the earlier defaults of checks and rates for the records that had them.
 */
#include "tools/ctl/apply/org_file.h"

#include "proto/admin/nouns.h"
#include "proto/base/check.h"
#include "proto/message/bounds.h"
#include "proto/rules/budget.h"

/* This has room for an e-mail address, and for a name with a number behind it. */
static const struct admin_field name = {.kind = ADMIN_TEXT, .max = ADMIN_PARAMETER_MAX};
static const struct admin_field models = {.kind = ADMIN_MODELS};
static const struct admin_field limit = {.kind = ADMIN_MONEY, .max = PROTO_NO_LIMIT};
static const struct admin_field list_scope = {
    .kind = ADMIN_NAMED, .size = 1, .name_of = proto_scope_name, .words = "org|member|key"};
static const struct admin_field rights_scope = {
    .kind = ADMIN_NAMED, .size = 1, .name_of = proto_scope_name, .words = "org|member"};
static const struct admin_field flag = {.kind = ADMIN_SWITCH, .size = sizeof(bool)};

static const struct org_field team[] = {
    {"name", NULL, &name}, {"models", "*", &models}, {"blocked", "no", NULL}, {0}};

static const struct org_field budget[] = {
    {"name", "", &name},
    {"scope", NULL, NULL},
    {"subject", "", &name},
    {"team", "", &name},
    {"default", "no", NULL},
    {"window", "monthly", NULL},
    {"limit", "unlimited", &limit},
    {"models", "*", &models},
    {"mode", "hard_block", NULL},
    {"soft_limit", "0.00", NULL},
    {"downgrade_to", "", NULL},
    {"rpm", "0", NULL},
    {"alert_at", "50,80,100", NULL},
    {"forecast_alert", "no", NULL},
    {"status", "402", NULL},
    {"override", "no", NULL},
    {0},
};

static const struct org_field rate_limit[] = {
    {"scope", NULL, NULL},
    {"subject", "", &name},
    {"models", "*", &models},
    {"rpm", "0", NULL},
    {"tpm", "0", NULL},
    {"parallel", "0", NULL},
    {"strict", "no", NULL},
    {"skip_cache_reads", "no", NULL},
    {0},
};

static const struct org_field model_list[] = {
    {"scope", NULL, &list_scope}, {"subject", "", &name}, {"models", NULL, &models}, {0}};

static const struct org_field guardrail[] = {
    {"name", NULL, &name},
    {"pii", ORG_INHERIT, NULL},
    {"pii_kinds", "email,phone,card,ssn,iban,ip", NULL},
    {"bare_phones", "no", NULL},
    {"spare_examples", "no", NULL},
    {"secrets", ORG_INHERIT, NULL},
    {"injection", ORG_INHERIT, NULL},
    {"words", ORG_INHERIT, NULL},
    {"word_list", "", NULL},
    {"inherit_words", "yes", NULL},
    {"patterns", ORG_INHERIT, NULL},
    {"moderation", ORG_INHERIT, NULL},
    {"moderate_answers", "no", NULL},
    {"moderator", "", NULL},
    {"attachments", ORG_INHERIT, NULL},
    {"where", "user,tool_result,output", NULL},
    {"whole_request", "secrets_and_pii", NULL}, /* See places.c. */
    {"restore", "all", NULL},
    {"always", "no", NULL},
    {0},
};

static const struct org_field rights[] = {
    {"scope", NULL, &rights_scope}, {"subject", "", &name},   {"members_see", "all", NULL},
    {"leads", "", &name},           {"finance", "no", &flag}, {0},
};

static const struct org_field binding[] = {
    {"scope", NULL, NULL}, {"subject", "", &name}, {"guardrail", NULL, &name}, {0}};
static const struct org_field channel[] = {{"name", NULL, &name}, {"kind", NULL, NULL}, {0}};
static const struct org_field subject[] = {{"name", "", &name}, {0}};

const struct org_section org_sections[ORG_KINDS] = {
    [ORG_TEAM] = {"teams", "team", &admin_team, "list", "set", "delete", "name", "team",
                  CORE_TEAMS_MAX, team},
    [ORG_BUDGET] = {"budgets", "budget", &admin_budget, "list", "put", "delete", "label", "budget",
                    CORE_BUDGETS_MAX, budget},
    [ORG_RATE_LIMIT] = {"rate_limits", "rate limit", &admin_limit, "list", "put", "delete", NULL,
                        NULL, CORE_LIMITS_MAX, rate_limit},
    [ORG_MODEL_LIST] = {"model_lists", "model list", &admin_settings, "show", "set", "set", NULL,
                        NULL, 0, model_list},
    [ORG_GUARDRAIL] = {"guardrails", "guardrail", &admin_guardrail, "list", "put", "delete", "name",
                       NULL, CORE_GUARDRAILS_MAX, guardrail},
    [ORG_BINDING] = {"guardrail_bindings", "guardrail binding", &admin_guardrail, "bindings",
                     "bind", "unbind", NULL, NULL, CORE_BINDINGS_MAX, binding},
    [ORG_CHANNEL] = {"channels", "channel", &admin_channel, "list", "put", "delete", "label",
                     "channel", CORE_CHANNELS_MAX, channel},
    [ORG_RIGHTS] = {"rights", "rights entry", &admin_settings, "show", "set", "set", NULL, NULL, 0,
                    rights},
    [ORG_KEY] = {"keys", "key", &admin_key, "list", "set", NULL, "label", "key", 0, subject},
    [ORG_MEMBER] = {"members", "member", &admin_members, "list", "set", NULL, "email", "member", 0,
                    subject},
};

const struct admin_operation *org_operation(const struct admin_noun *noun, const char *verb)
{
    for (const struct admin_operation *op = noun->operations; op->summary; op++)
        if (!verb || strcmp(op->verb, verb) == 0)
            return op;
    CHECK(false);
}

const struct admin_field *org_field_type(enum org_kind kind, const struct org_field *f)
{
    if (f->type)
        return f->type;
    const struct org_section *s = &org_sections[kind];
    for (const struct admin_field *of = org_operation(s->noun, s->put)->fields; of->name; of++)
        if (strcmp(of->name, f->name) == 0)
            return of;
    CHECK(false);
}
