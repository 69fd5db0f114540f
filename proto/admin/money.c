/* SPDX-License-Identifier: Apache-2.0
 * Money in and out, each with a reason, and the decision about calls whose end nobody knows.
 */
#include "proto/admin/nouns.h"

#define AMOUNT(message, help) ADMIN(message, "amount", amount, MONEY, help, .must = true)

/* deposit, grant, refund and chargeback have the same message. */
static const struct admin_field transfer[] = {
    AMOUNT(deposit, "as 12 or 12.50, with at most nine decimals"),
    ADMIN(deposit, "reference", reference, TEXT,
          "an external id, as of a payment; can be used only once"),
    ADMIN_REASON(deposit),
    {0}};

#define TRANSFER(name, does, with)                                                                 \
    static const struct admin_operation name[] = {                                                 \
        {.summary = (does), .command = PROTO_CMD_##name, .fields = transfer, .example = (with)},   \
        {0}};                                                                                      \
    const struct admin_noun admin_##name = {#name, NULL, name}

TRANSFER(deposit, "Pays money into an organisation.", "--amount 100 --reference payment-17");
TRANSFER(grant, "Gives promotional credit: it is spent first and never refunded.",
         "--amount 5 --reason welcome");
TRANSFER(refund, "Pays deposited money back: at most what was deposited and is available.",
         "--amount 20");
TRANSFER(chargeback, "Takes back a payment that its payer revoked; what is spent is written off.",
         "--amount 100 --reference dispute-3");

static const struct admin_field fields[] = {
    ADMIN(adjust, "hold", hold, UUID, "the hold of the call", .must = true),
    AMOUNT(adjust, "how much to give back"),
    ADMIN(adjust, "from_fees", from_fees, FLAG, "take it from the fee, not from the cost"),
    ADMIN(adjust, "free_budget", free_budget, FLAG,
          "also free the room that the call has used up in its budgets and child keys"),
    ADMIN_REASON(adjust),
    {0}};
static const struct admin_operation adjust[] = {
    {.summary = "Gives back part of what a settled call was charged.",
     .command = PROTO_CMD_adjust,
     .fields = fields,
     .notes = "Budgets go on counting the whole call, unless --free-budget is given. That frees all "
              "that was given back or written off for the call, in windows that are still open. "
              "The amount may then be 0.",
     .example = "--hold 019a7c1e-5b60-7d4e-9f6a-2c1d3e4f5a6b --amount 0.02"},
    {0}};
const struct admin_noun admin_adjust = {"adjust", NULL, adjust};

static const struct admin_field rebate_fields[] = {
    ADMIN(rebate, "day", day_us, PAST, "the date (UTC) of the calls", .must = true),
    ADMIN(rebate, "key", key, KEY, "their key", .must = true),
    ADMIN(rebate, "customer", customer, TEXT, "their customer"),
    ADMIN(rebate, "provider", provider, TEXT, "their provider"),
    ADMIN(rebate, "model", model, TEXT, "their model"),
    ADMIN(rebate, "cost", cost, MONEY, "how much of the cost to give back", .must = true),
    ADMIN(rebate, "fee", fee, MONEY, "how much of the fee to give back"),
    ADMIN_REASON(rebate),
    {0}};
static const struct admin_operation rebate[] = {
    {.summary = "Gives back what the calls of a day were overcharged, as promotional credit.",
     .command = PROTO_CMD_rebate,
     .fields = rebate_fields,
     .notes = "'reconcile --apply' finds the amounts and sends this command. It works once for "
              "each day, key, customer, provider and model.",
     .example = "--day 2026-11-03 --key notebook --provider openai --model gpt-4o --cost 0.02"},
    {0}};
const struct admin_noun admin_rebate = {"rebate", NULL, rebate};
