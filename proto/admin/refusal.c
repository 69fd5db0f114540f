/* SPDX-License-Identifier: Apache-2.0
 * Says in words why the ledger refused a command.
 */
#include "proto/admin/admin.h"

#include "proto/money.h"

#include <stdio.h>

/* Where a code means more for one command than its own text says. `field` stands before the text. */
static const struct {
    uint8_t command, code;
    const char *field, *text;
} special[] = {
    {PROTO_CMD_limit_put, PROTO_MALFORMED, "",
     "nothing would be limited: 'limit delete' deletes the limit"},
    {PROTO_CMD_guardrail_put, PROTO_MALFORMED, "", "a word or phrase has more than 128 bytes"},
    {PROTO_CMD_budget_raise, PROTO_QUOTA_EXCEEDED, "",
     "too many new names came today: this one shares its counter with others"},
    {PROTO_CMD_hold_end, PROTO_ADJUST_EXCEEDS_CHARGE, "charge",
     " is more than is held: 'hold list' shows how much that is"},
    {PROTO_CMD_customer_unblock, PROTO_NOT_FOUND, "", "this customer is not blocked"},
    {PROTO_CMD_org_resume, PROTO_FORBIDDEN, "",
     "this needs an admin, or the operator if the operator has paused the organisation"},
    {PROTO_CMD_token_create, PROTO_FORBIDDEN, "",
     "admin tokens are made with the operator token, or by an admin within 15 minutes of opening a "
     "sign-in link"},
    {PROTO_CMD_session_start, PROTO_UNAUTHENTICATED, "",
     "this link or token is unknown, used, expired or revoked"},
    {PROTO_CMD_session_start, PROTO_QUOTA_EXCEEDED, "", "this token has signed in too often today"},
};

static void conflict(const struct proto_command *c, const struct proto_parent *other,
                     const char *dashes, char why[ADMIN_WHY_MAX])
{
    const bool put = c->head.kind == PROTO_CMD_budget_put;
    char limit[PROTO_MONEY_TEXT_MAX];
    proto_money_print(other->limit, limit);
    const int n = snprintf(why, ADMIN_WHY_MAX, "%s: budget %u allows %s",
                           put && other->limit > c->body.budget_put.limit
                               ? "the limit is below that of a budget under it"
                               : proto_code_text(PROTO_LIMIT_EXCEEDS_PARENT),
                           (unsigned)other->budget, limit);
    if (put)
        (void)snprintf(why + n, ADMIN_WHY_MAX - (size_t)n, "; %soverride sets it anyway", dashes);
}

void admin_refusal(const struct proto_command *c, const struct proto_result *r, const char *dashes,
                   char why[ADMIN_WHY_MAX])
{
    const char *field = "", *text = proto_code_text(r->code);
    for (unsigned i = 0; i < sizeof special / sizeof *special; i++) {
        if (special[i].command == c->head.kind && special[i].code == r->code) {
            field = special[i].field;
            text = special[i].text;
        }
    }
    if (r->code == PROTO_LIMIT_REQUESTS)
        text =
            "the admins have made too many changes in this hour; pausing and revoking still work";
    if (c->head.kind == PROTO_CMD_budget_raise && r->code == PROTO_MALFORMED) {
        field = "name";
        text = c->body.budget_raise.name.n > 0
                   ? " is only for a budget with the subject *"
                   : " is missing: this budget has a counter for each name";
    }
    if (r->shape == PROTO_SHAPE_parent)
        conflict(c, &r->body.parent, dashes, why);
    else if (r->shape == PROTO_SHAPE_because && r->body.because.reason.n > 0)
        (void)snprintf(why, ADMIN_WHY_MAX, "%s: %.*s", text, (int)r->body.because.reason.n,
                       r->body.because.reason.p);
    else
        (void)snprintf(why, ADMIN_WHY_MAX, "%s%s%s", field[0] ? dashes : "", field, text);
}
