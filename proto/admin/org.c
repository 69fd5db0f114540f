/* SPDX-License-Identifier: Apache-2.0 */
#include "proto/admin/nouns.h"
#include "proto/admin/time/org_zone.h"

/* `create` and `set` have the same message. */
#define SETTINGS                                                                                   \
    ADMIN(org_set, "billing_day", billing_day, NUMBER,                                             \
          "the day on which monthly windows start; changing it does not reset spending in "        \
          "budgets (default:\t1)",                                                                 \
          .min = 1, .max = 28),                                                                    \
        ADMIN_ASIDE("time_zone", TEXT,                                                             \
                    "the time zone, such as Europe/Amsterdam or +05:30; changing it does not "     \
                    "reset spending in budgets (default:\tUTC)"),                                  \
        ADMIN_ASIDE(                                                                               \
            "utc_offset", SIGNED,                                                                  \
            "a fixed offset from UTC in hours instead of a time zone, such as -7, 5.5 or +05:30"), \
        ADMIN(org_set, "fee_ppm", fee_ppm, NUMBER,                                                 \
              "the platform fee, in millionths of the cost (default:\t0)", .max = 1000000),        \
        ADMIN(org_set, "allow_unpriced", allow_unpriced, SWITCH,                                   \
              "allow calls to models that have no price (default:\tno)"),                          \
        ADMIN(org_set, "provisional_prices", provisional_prices, SWITCH,                           \
              "serve a new model at twice the price of the newest priced model in its family "     \
              "(default:\tno)"),                                                                   \
        ADMIN(org_set, "allow_unbounded", allow_unbounded, SWITCH,                                 \
              "allow calls whose cost has no upper bound (default:\tno)"),                         \
        ADMIN(org_set, "unconfirmed_hours", unconfirmed_s, NUMBER,                                 \
              "hours to wait for the outcome of a call whose edge crashed (default:\t24)",         \
              .min = 1, .max = 168, .unit = 3600),                                                 \
        ADMIN(org_set, "waive_unconfirmed", waive_unconfirmed, SWITCH,                             \
              "after that wait, charge nothing instead of the full hold (default:\tno)"),          \
        ADMIN(org_set, "overrun_limit", overrun_limit, MONEY,                                      \
              "the maximum charged for one call beyond its hold, and for all calls in a day "      \
              "beyond their budgets (default:\t1)"),                                               \
        ADMIN(org_set, "allow_provider_cost", allow_provider_cost, SWITCH,                         \
              "charge the cost reported by the provider, if the edge trusts it (default:\tno)"),   \
        ADMIN(org_set, "new_names", new_names, NUMBER,                                             \
              "how many new names per day get their own counter in budgets with subject * "        \
              "(default:\t100000)",                                                                \
              .min = 1),                                                                           \
        ADMIN(org_set, "max_rpm", max_rpm, NUMBER,                                                 \
              "maximum calls in any 60 seconds, regardless of the organisation's own limits; 0: "  \
              "unlimited"),                                                                        \
        ADMIN(org_set, "max_tpm", max_tpm, NUMBER,                                                 \
              "maximum tokens in 60 seconds, regardless of the organisation's own limits; 0: "     \
              "unlimited"),                                                                        \
        ADMIN(org_set, "max_parallel", max_parallel, NUMBER,                                       \
              "maximum concurrent calls, regardless of the organisation's own limits; 0: "         \
              "unlimited"),                                                                        \
        ADMIN(org_set, "low_balance", low_balance, MONEY,                                          \
              "send an alert when the balance falls below this; 0: never"),                        \
        ADMIN(org_set, "credit_line", credit_line, MONEY,                                          \
              "how much may be spent beyond the balance, or 'unlimited' (default:\t0)",            \
              .max = PROTO_CREDIT_LINE_MAX),                                                       \
        ADMIN(org_set, "ceiling", ceiling, NAMED,                                                  \
              "with strict, each call holds its worst-case cost, and is charged that amount if "   \
              "no usage is reported (default:\tstandard)",                                         \
              .name_of = proto_ceiling_name, .words = "strict|standard", .names_zero = true),      \
        ADMIN(org_set, "refusal_mail", refusal_mail, SWITCH,                                       \
              "email budget refusals to the people who can raise the budget, and notify members "  \
              "of raises (default for new organisations: yes)"),                                   \
        ADMIN_MODEL_LIST(org_set, "the organisation, regardless of its own lists,")

static const struct admin_field create[] = {
    ADMIN(org_set, "name", name, TEXT, "a name of at most 128 bytes", .must = true),
    SETTINGS,
    ADMIN_UPDATE("update the organisation with this name if it exists"),
    {0}};
static const struct admin_field set[] = {
    ADMIN(org_set, "name", name, TEXT, "a name of at most 128 bytes", .min = 1), SETTINGS, {0}};

static const struct admin_field row[] = {
    ADMIN_COLUMN(org_row, org, UUID),
    ADMIN_COLUMN(org_row, name, TEXT),
    ADMIN_COLUMN(org_row, paused, SWITCH),
    ADMIN(org_row, "balance", available, MONEY, NULL, .plus = 2),
    ADMIN_COLUMN(org_row, available, MONEY),
    ADMIN_COLUMN(org_row, promo, MONEY),
    ADMIN_COLUMN(org_row, held, MONEY),
    ADMIN_COLUMN(org_row, usage, MONEY),
    ADMIN_COLUMN(org_row, fees, MONEY),
    ADMIN_DETAIL(org_row, funding, MONEY),
    ADMIN_DETAIL(org_row, writeoff, MONEY),
    ADMIN_DETAIL(org_row, unconfirmed, MONEY),
    ADMIN_COLUMN(org_row, open_holds, NUMBER),
    ADMIN_DETAIL(org_row, settled, NUMBER),
    ADMIN_DETAIL(org_row, refused, NUMBER),
    ADMIN_DETAIL(org_row, billing_day, NUMBER),
    ADMIN_DETAIL(org_row, utc_offset, SIGNED),
    ADMIN_DETAIL(org_row, fee_ppm, NUMBER),
    ADMIN_DETAIL(org_row, allow_unpriced, SWITCH),
    ADMIN_DETAIL(org_row, allow_unbounded, SWITCH),
    ADMIN_DETAIL(org_row, unconfirmed_s, NUMBER),
    ADMIN_DETAIL(org_row, waive_unconfirmed, SWITCH),
    ADMIN_DETAIL(org_row, overrun_limit, MONEY),
    ADMIN_DETAIL(org_row, overrun_today, MONEY),
    ADMIN_DETAIL(org_row, allow_provider_cost, SWITCH),
    ADMIN_DETAIL(org_row, new_names, NUMBER),
    ADMIN_DETAIL(org_row, max_rpm, NUMBER),
    ADMIN_DETAIL(org_row, max_tpm, NUMBER),
    ADMIN_DETAIL(org_row, max_parallel, NUMBER),
    ADMIN_DETAIL(org_row, low_balance, MONEY),
    ADMIN_DETAIL(org_row, rules_version, NUMBER),
    ADMIN_DETAIL(org_row, number, NUMBER),
    ADMIN(org_row, "created", created_us, TIME, NULL, .detail = true),
    ADMIN(org_row, "credit_line", credit_line, MONEY, NULL, .max = PROTO_CREDIT_LINE_MAX),
    ADMIN_COLUMN(org_row, drawn, MONEY),
    ADMIN_DETAIL(org_row, credit_left, MONEY),
    ADMIN_DETAIL(org_row, uncapped, SWITCH),
    ADMIN_SPARSE(org_row, title, TEXT),
    ADMIN_SPARSE(org_row, deleted, SWITCH),
    ADMIN_DETAIL(org_row, provisional_prices, SWITCH),
    ADMIN_DETAIL(org_row, models, LIST),
    ADMIN_DETAIL(org_row, debt, MONEY),
    ADMIN(org_row, "set_aside", set_aside, MONEY, NULL, .detail = true, .sparse = true),
    ADMIN(org_row, "ceiling", ceiling, NAMED, NULL, .detail = true, .name_of = proto_ceiling_name,
          .names_zero = true),
    ADMIN_DETAIL(org_row, refusal_mail, SWITCH),
    {0}};

static const struct admin_field pause[] = {ADMIN_REASON(org_pause), {0}};
static const struct admin_field resume[] = {ADMIN_REASON(org_resume), {0}};
static const struct admin_field delete[] = {
    ADMIN(org_delete, "confirm", name, TEXT,
          "the name or title of the organisation, as confirmation", .must = true),
    ADMIN_REASON(org_delete),
    {0}};

static const struct admin_operation operations[] = {
    {"create", "Creates an organisation and prints its UUID.", ADMIN_CHANGE(org_create),
     .fields = create, .complete = admin_zone_complete, .org = ADMIN_ORG_NEW,
     .example = "--name acme"},
    {"list", "Lists all organisations with their balances.", .query = PROTO_QUERY_orgs, .row = row,
     .rows = "orgs", .org = ADMIN_ORG_NONE},
    {"show", "Shows the settings, accounts and counts of an organisation.",
     .query = PROTO_QUERY_orgs, .row = row},
    {"set", "Changes the specified settings.", ADMIN_CHANGE(org_set), .fields = set,
     .complete = admin_zone_complete,
     .notes = "An organisation admin can change only the low balance threshold and refusal_mail. "
              "An owner of [web] operator_org can also change its time zone. To change the "
              "organisation's own model list, use 'settings set'.",
     .example = "--fee-ppm 20000"},
    {"pause", "Blocks new calls from the organisation immediately, on all edges.",
     .command = PROTO_CMD_org_pause, .fields = pause, .now = {"paused", true},
     .example = "--reason leaked"},
    {"resume", "Accepts calls from the organisation again.", .command = PROTO_CMD_org_resume,
     .fields = resume, .now = {"paused", false}},
    {"delete",
     "Permanently deletes an organisation, and invalidates all its keys, tokens and sessions.",
     .command = PROTO_CMD_org_delete, .fields = delete, .now = {"deleted", true},
     .notes = "Calls in progress are still charged. The operator keeps access to the "
              "organisation's money and history. Its members can join other organisations.",
     .example = "--confirm acme"},
    {0}};
const struct admin_noun admin_org = {"org", "Manages organisations.", operations};

static bool is_about_people(const struct proto_command *c)
{
    switch (c->head.kind) {
    case PROTO_CMD_key_create:
        return c->body.key_create.personal || c->body.key_create.member != 0;
    case PROTO_CMD_budget_put:
        return c->body.budget_put.scope == PROTO_SCOPE_member || c->body.budget_put.models.n > 0;
    case PROTO_CMD_service_make:
        return (c->body.service_make.rights & PROTO_SERVICE_PEOPLE) != 0;
    default:
        return proto_command_first_level(c->head.kind) == PROTO_LEVEL_PEOPLE;
    }
}

static bool is_about_access(const struct proto_command *c)
{
    switch (c->head.kind) {
    case PROTO_CMD_org_create:
    case PROTO_CMD_org_set:
        return c->body.org_set.models.n > 0;
    case PROTO_CMD_people_set:
        return c->body.people_set.models.n > 0;
    case PROTO_CMD_team_create:
        return c->body.team_create.models.n > 0;
    case PROTO_CMD_member_set:
        return c->body.member_set.models.n > 0 || c->body.member_set.blocked;
    case PROTO_CMD_limit_put:
    case PROTO_CMD_limit_delete: /* it begins with the same members */
        return c->body.limit_put.scope == PROTO_SCOPE_member;
    default:
        return c->head.kind == PROTO_CMD_team_set;
    }
}

static bool limits_target(const struct proto_command *c)
{
    const struct proto_limit_put *put = &c->body.limit_put;
    const struct proto_limit_delete *gone = &c->body.limit_delete;
    if (c->head.kind == PROTO_CMD_limit_put)
        return put->models.n > 0 || proto_scope_is_target(put->scope);
    return c->head.kind == PROTO_CMD_limit_delete &&
           (gone->models.n > 0 || proto_scope_is_target(gone->scope));
}

static bool is_default_for_names(const struct proto_command *c)
{
    const struct proto_budget_put *put = &c->body.budget_put;
    return c->head.kind == PROTO_CMD_budget_put &&
           (put->replaceable || (put->team != 0 && proto_scope_is_named(put->scope)));
}

static const char needs_people[] =
    "members, personal keys and budgets for some models need feature "
    "level 5: run 'holdfastctl cluster upgrade'";

static const char needs_batches[] =
    "batches need feature level 7: run 'holdfastctl cluster upgrade'";
static const char needs_quota[] =
    "the settings for batches need feature level 8: run 'holdfastctl cluster upgrade'";
static const char needs_billing[] = "this needs feature level 6: run 'holdfastctl cluster upgrade'";

static const char needs_children[] = "child keys and budgets of providers need feature level 11: "
                                     "run 'holdfastctl cluster upgrade'";

static bool is_about_children(const struct proto_command *c)
{
    switch (c->head.kind) {
    case PROTO_CMD_key_create:
        return c->body.key_create.children != 0 || c->body.key_create.no_children;
    case PROTO_CMD_key_set:
        return c->body.key_set.given >> offsetof(struct proto_key_set_nth, children) & 1;
    case PROTO_CMD_budget_put:
        return c->body.budget_put.scope == PROTO_SCOPE_provider;
    default:
        return c->head.kind == PROTO_CMD_child_end;
    }
}

const char *admin_query_too_early(const struct proto_query *q, uint32_t level)
{
    const unsigned kind = q->head.kind;
    const bool of_member =
        (kind == PROTO_QUERY_keys || kind == PROTO_QUERY_budgets) && q->head.of != 0;
    const struct proto_usage_query *u = &q->usage;
    const bool by_member =
        proto_query_about_usage(kind) &&
        (u->member != 0 || u->by == PROTO_BY_member || u->also_by == PROTO_BY_member);
    if (level < PROTO_LEVEL_BILLING && kind == PROTO_QUERY_calls && proto_usage_searches(u))
        return "the search by id needs feature level 6: run 'holdfastctl cluster upgrade'";
    if (kind == PROTO_QUERY_usage && u->step == PROTO_STEP_MONTH && level < PROTO_LEVEL_SIGHT)
        return "sums by month need feature level 17: run 'holdfastctl cluster upgrade'";
    if (kind == PROTO_QUERY_children && level < PROTO_LEVEL_CHILDREN)
        return needs_children;
    if (kind == PROTO_QUERY_member_budgets && level < PROTO_LEVEL_REFUSING)
        return "this list needs feature level 12: run 'holdfastctl cluster upgrade'";
    if (kind == PROTO_QUERY_member_budgets && u->team != 0 && level < PROTO_LEVEL_LEADS)
        return "the filter by team needs feature level 17: run 'holdfastctl cluster upgrade'";
    if (kind == PROTO_QUERY_unconfirmed && level < PROTO_LEVEL_LOST_EDGES)
        return "ending all holds needs feature level 14: run 'holdfastctl cluster upgrade'";
    if (kind == PROTO_QUERY_attention && level < PROTO_LEVEL_ATTENTION)
        return "this list needs feature level 11: run 'holdfastctl cluster upgrade'";
    if (kind == PROTO_QUERY_month && level < PROTO_LEVEL_BILLING)
        return "statements need feature level 6: run 'holdfastctl cluster upgrade'";
    const bool of_people = kind >= PROTO_QUERY_members && kind <= PROTO_QUERY_refusals;
    if (level < PROTO_LEVEL_OWN_BATCHES && kind == PROTO_QUERY_batch_quota)
        return needs_quota;
    if (level < PROTO_LEVEL_BATCHES && kind == PROTO_QUERY_batches)
        return needs_batches;
    if (level < PROTO_LEVEL_BILLING && kind >= PROTO_QUERY_billing && kind < PROTO_QUERY_usage)
        return needs_billing;
    return level < PROTO_LEVEL_PEOPLE && (of_member || by_member || of_people) ? needs_people
                                                                               : NULL;
}

const char *admin_too_early(const struct proto_command *c, uint32_t level)
{
    if (level < PROTO_LEVEL_SIGHT && c->head.kind == PROTO_CMD_member_set &&
        (c->body.member_set.lead || c->body.member_set.finance))
        return "leads and finance need feature level 17: run 'holdfastctl cluster upgrade'";
    if (level < PROTO_LEVEL_INVITE_FLAGS && c->head.kind == PROTO_CMD_invite_make &&
        (c->body.invite_make.lead || c->body.invite_make.finance))
        return "inviting a lead or finance needs feature level 18: run 'holdfastctl cluster "
               "upgrade', or use 'member set' after the person has accepted";
    if (level < PROTO_LEVEL_SIGHT && c->head.kind == PROTO_CMD_people_set &&
        c->body.people_set.members_see != 0)
        return "choosing what members see needs feature level 17: run 'holdfastctl cluster "
               "upgrade'";
    if (level < PROTO_LEVEL_REPLACEABLE && is_default_for_names(c))
        return "a default, or a team's budget, for each customer, user, agent, env or session "
               "needs feature level 20: run 'holdfastctl cluster upgrade'";
    if (level < PROTO_LEVEL_TEAM_DEFAULTS && c->head.kind == PROTO_CMD_budget_put &&
        c->body.budget_put.team != 0)
        return "a default for a team needs feature level 15: run 'holdfastctl cluster upgrade'";
    if (level < PROTO_LEVEL_WRITE_OFFS && c->head.kind == PROTO_CMD_adjust &&
        c->body.adjust.free_budget)
        return "freeing budgets needs feature level 15: run 'holdfastctl cluster upgrade'";
    if (level < PROTO_LEVEL_NAMES && c->head.kind == PROTO_CMD_team_set &&
        c->body.team_set.name.n > 0)
        return "renaming a team needs feature level 12: run 'holdfastctl cluster upgrade'";
    if (level < PROTO_LEVEL_NAMES && c->head.kind == PROTO_CMD_member_set &&
        c->body.member_set.move_keys)
        return "moving personal keys needs feature level 12: run 'holdfastctl cluster upgrade'";
    if (level < PROTO_LEVEL_ATTENTION && c->head.kind == PROTO_CMD_people_set &&
        c->body.people_set.budget_mails)
        return "mails about budgets need feature level 11: run 'holdfastctl cluster upgrade'";
    if (level < PROTO_LEVEL_ACCESS && is_about_access(c))
        return "lists of models and blocks beyond a key, and limits for members, need feature "
               "level 8: run 'holdfastctl cluster upgrade'";
    if (level < PROTO_LEVEL_PROVIDERS &&
        (c->head.kind == PROTO_CMD_providers_put ||
         (c->head.kind == PROTO_CMD_service_make &&
          (c->body.service_make.rights & PROTO_SERVICE_PROVIDERS))))
        return "shared providers need feature level 11: run 'holdfastctl cluster upgrade'";
    if (level < PROTO_LEVEL_CHILDREN && is_about_children(c))
        return needs_children;
    if (level < PROTO_LEVEL_BATCHES && c->head.kind == PROTO_CMD_service_make &&
        (c->body.service_make.rights & PROTO_SERVICE_BATCHES))
        return needs_batches;
    if (level < PROTO_LEVEL_OWN_BATCHES && c->head.kind == PROTO_CMD_batch_set)
        return needs_quota;
    if (level < PROTO_LEVEL_PEOPLE && is_about_people(c))
        return needs_people;
    if (level < PROTO_LEVEL_BILLING && c->head.kind == PROTO_CMD_budget_put &&
        c->body.budget_put.forecast_alert)
        return "an alert on the forecast needs feature level 6: run 'holdfastctl cluster upgrade'";
    if (level < PROTO_LEVEL_BILLING &&
        (proto_command_first_level(c->head.kind) == PROTO_LEVEL_BILLING ||
         (c->head.kind == PROTO_CMD_service_make &&
          (c->body.service_make.rights & PROTO_SERVICE_BILLING))))
        return needs_billing;
    if (level < PROTO_LEVEL_BATCHES && c->head.kind == PROTO_CMD_key_set &&
        c->body.key_set.given >> offsetof(struct proto_key_set_nth, team) != 0)
        return "moving or blocking a key needs feature level 7: run 'holdfastctl cluster upgrade'";
    if (level < PROTO_LEVEL_RATE_MODELS && limits_target(c))
        return "limits for models or providers need feature level 18: run 'holdfastctl cluster "
               "upgrade'";
    if (level < PROTO_LEVEL_TOKENS && c->head.kind == PROTO_CMD_limit_put &&
        c->body.limit_put.skip_cache_reads)
        return "leaving out cache reads needs feature level 8: run 'holdfastctl cluster upgrade'";
    if (level < PROTO_LEVEL_SCIM && c->head.kind == PROTO_CMD_token_create &&
        c->body.token_create.role == PROTO_ROLE_scim)
        return "SCIM needs feature level 8: run 'holdfastctl cluster upgrade'";
    if (c->head.kind != PROTO_CMD_org_create && c->head.kind != PROTO_CMD_org_set)
        return NULL;
    if (c->body.org_set.ceiling != PROTO_CEILING_standard && level < PROTO_LEVEL_CEILING)
        return "the strict ceiling needs feature level 18: run 'holdfastctl cluster upgrade'";
    if (c->body.org_set.refusal_mail && level < PROTO_LEVEL_REFUSAL_MAIL)
        return "mails about refusals need feature level 18: run 'holdfastctl cluster upgrade'";
    if (c->body.org_set.provisional_prices && level < PROTO_LEVEL_PROVISIONAL)
        return "provisional prices need feature level 8: run 'holdfastctl cluster upgrade'";
    if (c->body.org_set.credit_line > 0 && level < PROTO_LEVEL_CREDIT)
        return "a credit line needs feature level 4: run 'holdfastctl cluster upgrade', or deposit "
               "money";
    if (c->body.org_set.offsets.n > 0 && level < PROTO_LEVEL_ZONES)
        return "a time zone needs feature level 3: run 'holdfastctl cluster upgrade', or give "
               "whole hours";
    return NULL;
}

/* ---- whoami ---- */

static const struct admin_field identity[] = {
    ADMIN_COLUMN(identity, operator, SWITCH),
    ADMIN(identity, "role", role, NAMED, NULL, .name_of = proto_role_name),
    ADMIN_COLUMN(identity, org, UUID),
    ADMIN_COLUMN(identity, org_name, TEXT),
    ADMIN_COLUMN(identity, team, NUMBER),
    ADMIN_COLUMN(identity, key, NUMBER),
    ADMIN_COLUMN(identity, label, TEXT),
    ADMIN_COLUMN(identity, paused, SWITCH),
    ADMIN_COLUMN(identity, models, MODELS),
    ADMIN(identity, "expires", expires_us, TIME, NULL),
    ADMIN(identity, "rights", rights, SET, NULL, .name_of = proto_right_name),
    ADMIN(identity, "gives", gives, NAMED, NULL, .sparse = true, .name_of = proto_role_name),
    ADMIN_SPARSE(identity, title, TEXT),
    ADMIN_SPARSE(identity, team_name, TEXT),
    ADMIN_SPARSE(identity, member, NUMBER),
    ADMIN(identity, "email", address, SEALED, NULL, .sparse = true),
    ADMIN_SPARSE(identity, name, SEALED),
    ADMIN(identity, "method", method, NAMED, NULL, .sparse = true, .name_of = proto_sign_in_name),
    ADMIN(identity, "fresh_until", fresh_us, TIME, NULL, .sparse = true),
    ADMIN_SPARSE(identity, password, SWITCH),
    ADMIN_SPARSE(identity, sso, SWITCH),
    ADMIN_SPARSE(identity, sso_only, SWITCH),
    ADMIN(identity, "keys_stopped", stop, NAMED, NULL, .sparse = true,
          .name_of = proto_key_stop_name),
    ADMIN(identity, "stops", stops_us, TIME, NULL, .sparse = true),
    ADMIN_SPARSE(identity, stops_soon, SWITCH),
    ADMIN(identity, "model_lists", lists, LISTS, NULL, .sparse = true),
    ADMIN_SPARSE(identity, lead, SWITCH),
    ADMIN_SPARSE(identity, finance, SWITCH),
    ADMIN(identity, "sees", sees, NAMED, NULL, .sparse = true, .name_of = proto_sight_name),
    {0}};
static const struct admin_operation whoami[] = {
    {.summary = "Shows the owner and role of the current credential.",
     .query = PROTO_QUERY_whoami,
     .row = identity,
     .org = ADMIN_ORG_NONE,
     .example = "--token-file key.txt"},
    {0}};
const struct admin_noun admin_whoami = {"whoami", NULL, whoami};
