/* SPDX-License-Identifier: Apache-2.0
 * Plans: the operator makes and assigns them. An owner buys one with a payment.
 */
#include "proto/admin/nouns.h"
#include "proto/message/bounds.h"
#include "proto/rules/money.h"
#include "proto/text/plain.h"

static const struct admin_field create[] = {
    ADMIN(plan_put, "name", name, TEXT, "a unique name for the plan", .must = true, .min = 1),
    ADMIN_ASIDE("fee", TEXT, "the platform fee added to the provider cost, such as 4% or 0%"),
    ADMIN(plan_put, "fee_ppm", fee_ppm, NUMBER,
          "the fee in millionths instead of a percentage: 40000 is 4%", .max = CORE_FEE_PPM_MAX),
    ADMIN(plan_put, "max_rpm", max_rpm, NUMBER,
          "maximum calls per organisation in any 60 seconds; 0: unlimited"),
    ADMIN(plan_put, "max_tpm", max_tpm, NUMBER, "maximum tokens in any 60 seconds; 0: unlimited"),
    ADMIN(plan_put, "max_parallel", max_parallel, NUMBER, "maximum concurrent calls; 0: unlimited"),
    ADMIN(plan_put, "prepayment", prepayment, MONEY, "the minimum top-up that buys the plan"),
    ADMIN(plan_put, "days", days, NUMBER, "how long one prepayment lasts", .min = 1,
          .max = PROTO_PLAN_DAYS_MAX),
    ADMIN(plan_put, "default", is_default, FLAG,
          "assign this plan to new organisations and to those whose plan expires"),
    ADMIN(plan_put, "sign_up_credit", sign_up_credit, MONEY,
          "for the default plan: the credit that an organisation receives at sign-up"),
    ADMIN_UPDATE("reuse the plan with this name and these terms if it exists"),
    {0}};

/* "4%", "2.5 %". Without the sign, 0.5 could mean either. */
static bool parse_fee(struct proto_str s, uint32_t *ppm)
{
    int64_t n;
    if (s.n < 2 || s.p[s.n - 1] != '%')
        return false;
    s.n--;
    if (proto_decimal_scale(proto_plain_trim(s), 4, &n) != 0 || n < 0 || n > CORE_FEE_PPM_MAX)
        return false;
    *ppm = (uint32_t)n;
    return true;
}

static bool read_fee(struct admin_reader *r, uint32_t *ppm)
{
    yyjson_mut_val *fee = admin_member(r, "fee");
    if (admin_member(r, "fee_ppm"))
        return !fee || admin_refuse(r, "fee", ": give it in percent or in millionths, not both");
    if (!fee)
        return admin_refuse(r, "fee", " is missing, as 4%% or 0%%");
    return parse_fee(proto_plain_trim(admin_text(fee)), ppm) ||
           admin_refuse(r, "fee", ": expected 0%% to 100%% with the sign, as 4%% or 2.5%%");
}

static bool create_complete(struct admin_reader *r, void *body)
{
    struct proto_plan_put *v = body;
    if (!read_fee(r, &v->fee_ppm))
        return false;
    if (v->prepayment != 0 && !proto_payable(v->prepayment))
        return admin_refuse(r, "prepayment", " must be " ADMIN_PAYABLE);
    if ((v->prepayment > 0) != (v->days > 0))
        return admin_refuse(r, v->days > 0 ? "prepayment" : "days",
                            " is missing: a plan for sale has a prepayment and days");
    if (v->is_default && v->days > 0)
        return admin_refuse(r, "default", ": the default plan is free, so it has no prepayment");
    if (v->sign_up_credit > PROTO_PAYMENT_MAX)
        return admin_refuse(r, "sign_up_credit", " can be at most 999,999.99 dollars");
    return v->is_default || v->sign_up_credit == 0 ||
           admin_refuse(r, "sign_up_credit", " is only for the default plan");
}

static const struct admin_field retire[] = {
    ADMIN(plan_retire, "name", name, TEXT, "the plan", .must = true),
    ADMIN_REASON(plan_retire),
    {0}};
static const struct admin_field assign[] = {
    ADMIN(plan_assign, "name", name, TEXT, "the plan", .must = true),
    ADMIN(plan_assign, "days", days, NUMBER, "days until the plan expires (default: never)",
          .min = 1, .max = PROTO_PLAN_DAYS_MAX),
    ADMIN_REASON(plan_assign),
    {0}};
static const struct admin_field cancel[] = {ADMIN_REASON(plan_cancel), {0}};

static const struct admin_field row[] = {ADMIN_COLUMN(plan_row, plan, NUMBER),
                                         ADMIN_COLUMN(plan_row, name, TEXT),
                                         ADMIN_COLUMN(plan_row, fee_ppm, NUMBER),
                                         ADMIN_SPARSE(plan_row, max_rpm, NUMBER),
                                         ADMIN_SPARSE(plan_row, max_tpm, NUMBER),
                                         ADMIN_SPARSE(plan_row, max_parallel, NUMBER),
                                         ADMIN_SPARSE(plan_row, prepayment, MONEY),
                                         ADMIN_SPARSE(plan_row, days, NUMBER),
                                         ADMIN(plan_row, "default", is_default, SWITCH, NULL),
                                         ADMIN_SPARSE(plan_row, sign_up_credit, MONEY),
                                         ADMIN_SPARSE(plan_row, retired, SWITCH),
                                         {0}};

static const struct admin_operation operations[] = {
    {"create", "Creates a plan, which cannot be changed afterwards.", .command = PROTO_CMD_plan_put,
     .fields = create, .complete = create_complete, .org = ADMIN_ORG_NONE,
     .example = "--name monthly --fee 2% --prepayment 500 --days 31"},
    {"all", "Lists all plans, including those that are retired or not for sale.",
     .query = PROTO_QUERY_plans, .row = row, .rows = "plans", .org = ADMIN_ORG_NONE},
    {"list", "Lists the default plan, the plans for sale, and the organisation's current plan.",
     .query = PROTO_QUERY_plans, .row = row, .rows = "plans",
     .notes = "If the operator does not specify an organisation, holdfastctl lists all plans."},
    {"retire", "Stops offering a plan. Organisations already on the plan keep it.",
     .command = PROTO_CMD_plan_retire, .fields = retire, .org = ADMIN_ORG_NONE,
     .now = {"retired", true}, .example = "--name monthly"},
    {"assign", "Assigns a plan to an organisation without payment.",
     .command = PROTO_CMD_plan_assign, .fields = assign, .example = "--name monthly --days 90"},
    {"cancel", "Returns an organisation to the default plan immediately, keeping its balance.",
     .command = PROTO_CMD_plan_cancel, .fields = cancel, .now = {"cancelled", true}},
    {0}};
const struct admin_noun admin_plan = {
    "plan", "Manages plans: fees, rate ceilings and sign-up credit.", operations};
