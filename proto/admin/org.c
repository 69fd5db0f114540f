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
    ADMIN(org_row, "key_count", keys, NUMBER, NULL, .detail = true),
    ADMIN(org_row, "budget_count", budgets, NUMBER, NULL, .detail = true),
    ADMIN_DETAIL(org_row, last_key, NUMBER),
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
              "An owner of [web] operator_org can also change its time zone and its ceiling. To "
              "change the organisation's own model list, use 'settings set'.",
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
