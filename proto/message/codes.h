/* SPDX-License-Identifier: Apache-2.0
 * The result codes of the ledger. Edges, tools and docs show the same codes. The log holds the
 * numbers: never reuse one.
 *
 * X(number, name, HTTP status, error type shown to clients, text)
 */
#ifndef HOLDFAST_PROTO_MESSAGE_CODES_H
#define HOLDFAST_PROTO_MESSAGE_CODES_H

#include <stdint.h>

#define PROTO_CODES(X)                                                                             \
    X(0, OK, 200, "ok", "done")                                                                    \
    X(1, MALFORMED, 400, "invalid_request_error", "the command cannot be decoded or is not valid") \
    X(2, UNAUTHENTICATED, 401, "authentication_error", "the credential is not known")              \
    X(3, FORBIDDEN, 403, "permission_error", "this credential may not do that")                    \
    X(4, KEY_REVOKED, 401, "authentication_error", "the key was revoked")                          \
    X(5, KEY_EXPIRED, 401, "authentication_error", "the key has expired")                          \
    X(6, PAUSED, 429, "paused", "the organisation is paused")                                      \
    X(7, MODEL_NOT_ALLOWED, 403, "model_not_allowed", "the key may not use this model")            \
    X(8, MODEL_UNPRICED, 400, "model_unpriced", "the model has no price and cannot be budgeted")   \
    X(9, QUOTA_EXCEEDED, 429, "quota_exceeded",                                                    \
      "a limit is reached: at most 16 budgets can apply to one call, and an organisation "         \
      "can have 100,000 open holds, which its keys must share above 50,000")                       \
    X(10, INSUFFICIENT_CREDIT, 402, "insufficient_credit", "the balance does not cover the call")  \
    X(11, BUDGET_EXCEEDED, 402, "budget_exceeded", "a budget is spent")                            \
    X(12, BUDGET_IN_FLIGHT, 402, "budget_in_flight", "open holds fill the rest of a budget")       \
    X(13, REQUEST_EXCEEDS_BUDGET, 402, "request_exceeds_budget",                                   \
      "the call can never fit a budget")                                                           \
    X(14, HOLD_UNKNOWN, 404, "hold_unknown", "no such hold")                                       \
    X(15, HOLD_CLOSED, 409, "hold_closed", "the hold was resolved before")                         \
    X(16, COMMAND_ID_REUSED, 409, "command_id_reused", "the id belongs to another command")        \
    X(17, COMMAND_TOO_OLD, 409, "command_too_old",                                                 \
      "the id is so old that the ledger no longer knows whether it was used")                      \
    X(18, AMOUNT_OVERFLOW, 400, "amount_overflow", "an amount does not fit")                       \
    X(19, AMOUNT_INVALID, 400, "amount_invalid", "the amount must be positive")                    \
    X(20, ORG_UNKNOWN, 404, "org_unknown", "no such organisation")                                 \
    X(21, ORG_EXISTS, 409, "org_exists", "the organisation exists already")                        \
    X(22, TEAM_UNKNOWN, 404, "team_unknown", "no such team")                                       \
    X(23, KEY_UNKNOWN, 404, "key_unknown", "no such key")                                          \
    X(24, KEY_EXISTS, 409, "key_exists", "the key's public part or secret is taken")               \
    X(25, BUDGET_UNKNOWN, 404, "budget_unknown", "no such budget")                                 \
    X(26, LIMIT_EXCEEDS_PARENT, 409, "limit_exceeds_parent", "the limit is above its parent's")    \
    X(27, REFERENCE_USED, 409, "reference_used", "the external reference was used before")         \
    X(28, STALE_CONFIG, 409, "stale_config", "prices or rules have a newer version")               \
    X(29, TEAM_NOT_EMPTY, 409, "team_not_empty", "the team still has keys")                        \
    X(30, REFUND_EXCEEDS_DEPOSITS, 409, "refund_exceeds_deposits", "only deposits are refunded")   \
    X(31, ALREADY_INITIALISED, 409, "already_initialised", "the ledger has its genesis")           \
    X(32, NOT_INITIALISED, 503, "not_initialised", "the ledger has no genesis yet")                \
    X(33, VERSION_CONFLICT, 409, "version_conflict", "the version is not the next one")            \
    X(34, ADJUST_EXCEEDS_CHARGE, 409, "adjust_exceeds_charge", "more than was charged")            \
    X(35, NOT_FOUND, 404, "not_found", "no such record")                                           \
    X(36, UNAUTHORISED_HOLD, 403, "permission_error", "the hold's token does not match")           \
    X(37, IDEMPOTENT_REPEAT, 409, "idempotent_repeat",                                             \
      "a call with this idempotency key was made before")                                          \
    X(38, UNBOUNDED_REQUEST, 400, "unbounded_request", "the cost of the call has no upper bound")  \
    X(39, NO_ROOM, 503, "ledger_disk_nearly_full",                                                 \
      "the ledger's disks are nearly full: nothing new is taken, what is open is settled")         \
    X(40, LEVEL_TOO_LOW, 409, "feature_level_too_low",                                             \
      "the command needs a higher feature level of the cluster")                                   \
    X(41, CLUSTER_NOT_READY, 409, "cluster_not_ready", "the cluster cannot do that now")           \
    X(42, BUDGET_UNCONFIRMED, 402, "budget_unconfirmed",                                           \
      "calls whose cost nobody has confirmed fill the rest of a budget")                           \
    X(43, CREDIT_UNCONFIRMED, 402, "credit_unconfirmed",                                           \
      "calls whose cost nobody has confirmed hold the rest of the balance")                        \
    X(44, CREDIT_IN_FLIGHT, 402, "credit_in_flight", "open holds hold the rest of the balance")    \
    X(45, HOLD_OPEN, 409, "hold_open", "the call is still running")                                \
    X(46, LIMIT_REQUESTS, 429, "requests", "too many calls in the last minute")                    \
    X(47, LIMIT_TOKENS, 429, "tokens", "too many tokens in the last minute")                       \
    X(48, LIMIT_PARALLEL, 429, "parallel", "too many calls at once")                               \
    X(49, REQUEST_EXCEEDS_LIMIT, 429, "request_exceeds_rate_limit",                                \
      "the call needs more tokens than a limit allows in a minute")                                \
    X(50, OUTBOX_LEASED, 409, "outbox_leased", "another courier delivers the alerts")              \
    X(51, OUTBOX_STOPPED, 409, "outbox_stopped",                                                   \
      "the cluster was restored: alerts wait until an operator says `outbox resume`")              \
    X(52, GUARDRAIL_UNKNOWN, 404, "guardrail_unknown", "no such guardrail")                        \
    X(53, GUARDRAIL_BOUND, 409, "guardrail_bound", "the guardrail is still bound to somebody")     \
    X(54, USAGE_OFF, 501, "usage_off",                                                             \
      "the node that leads keeps no usage: see [report] in its configuration, and its log. "       \
      "If its usage store is damaged or cannot be written, `holdfastctl status` says what to do")  \
    X(55, USAGE_BUSY, 503, "usage_busy", "the usage store did not answer in time: ask again")      \
    X(56, USAGE_TOO_WIDE, 400, "usage_too_wide",                                                   \
      "too much to add up: ask for a shorter time, longer steps, fewer dimensions, or the top "    \
      "few")                                                                                       \
    X(57, USAGE_INCOMPLETE, 409, "usage_incomplete",                                               \
      "the node lacks a part of that time (see `gaps`), or its single calls: `partial` gives the " \
      "rest")                                                                                      \
    X(58, CUSTOMER_BLOCKED, 403, "customer_blocked", "the customer is blocked")                    \
    X(59, ORG_NOT_OPEN, 403, "permission_error", "the session has not opened this organisation")   \
    X(60, NOT_FRESH, 403, "not_fresh",                                                             \
      "sign in again: this change needs a sign-in of the last 15 minutes")                         \
    X(61, LAST_OWNER, 409, "last_owner",                                                           \
      "an organisation keeps its last owner: make another member an owner first")                  \
    X(62, MEMBER_UNKNOWN, 404, "member_unknown", "no such member")                                 \
    X(63, HAS_ORG, 409, "has_org",                                                                 \
      "this person is in another organisation, and must leave it first")                           \
    X(64, ALREADY_MEMBER, 409, "already_member", "this person is a member already")                \
    X(65, INVITE_PENDING, 409, "invite_pending", "the address has a pending invitation")           \
    X(66, INVITE_ENDED, 410, "invite_ended",                                                       \
      "the invitation was used, revoked or replaced, or it has expired")                           \
    X(67, SIGN_IN_FAILED, 401, "sign_in_failed", "the address or the password is wrong")           \
    X(68, SIGN_IN_BLOCKED, 429, "sign_in_blocked",                                                 \
      "too many wrong passwords: wait, or sign in with a link")                                    \
    X(69, SSO_REQUIRED, 403, "sso_required", "this needs a sign-in with SSO")                      \
    X(70, SSO_NO_RULE, 403, "sso_no_rule", "no rule for SSO gives this person a role")             \
    X(71, NOT_INVITED, 403, "not_invited", "this person needs an invitation")                      \
    X(72, IDENTITY_TAKEN, 409, "identity_taken", "this SSO identity belongs to another member")    \
    X(73, VAULT_DIFFERS, 409, "vault_differs",                                                     \
      "this program has another vault.key than the one that sealed the addresses")                 \
    X(74, VAULT_UNSET, 409, "vault_unset",                                                         \
      "the ledger knows no vault yet: the operator must invite the first person, or start an "     \
      "edge "                                                                                      \
      "with [people]")                                                                             \
    X(75, ORG_DELETED, 410, "org_deleted", "the organisation was deleted")                         \
    X(76, KEY_STOPPED, 401, "authentication_error",                                                \
      "this personal key is stopped: its member is a viewer, is in another team, or must sign in " \
      "with SSO again")                                                                            \
    X(77, NAME_DIFFERS, 409, "name_differs", "that is not the name of the organisation")           \
    X(78, TOPUP_OR_CREDIT, 409, "topup_or_credit_line",                                            \
      "an organisation cannot have both auto-topup and a credit line")                             \
    X(79, NO_CARD, 409, "no_card",                                                                 \
      "auto-topup needs a saved card: pay once by card, and let it be saved")                      \
    X(80, PAYMENT_TAKEN, 409, "payment_taken", "the payment is not due, or another try has it")    \
    X(81, PAYMENT_DIFFERS, 409, "payment_differs",                                                 \
      "the amount, the currency or the id at Stripe is not that of this payment")                  \
    X(82, PAYMENTS_STOPPED, 409, "payments_stopped",                                               \
      "the cluster was restored: payments wait until an operator says `outbox resume`")            \
    X(83, PLAN_UNKNOWN, 404, "plan_unknown", "no such plan")                                       \
    X(84, PLAN_EXISTS, 409, "plan_exists", "a plan has this name already")                         \
    X(85, BELOW_PREPAYMENT, 400, "below_prepayment",                                               \
      "the amount is less than the plan's prepayment")                                             \
    X(86, BATCH_TAKEN, 409, "batch_taken",                                                         \
      "the batch is not due, or the provider's id does not fit it")                                \
    X(87, KEY_BLOCKED, 401, "authentication_error", "the key is blocked")                          \
    X(88, DEACTIVATED, 403, "deactivated", "the identity provider has deactivated this person")    \
    X(89, NOT_OWN_TEAM, 403, "permission_error",                                                   \
      "a lead can raise only a budget that binds one member of the lead's team: ask an admin")     \
    X(90, BUDGET_FIXED, 403, "permission_error",                                                   \
      "only an admin can raise a budget that is for certain models, or whose window never ends")   \
    X(91, TEAM_UNCAPPED, 403, "permission_error",                                                  \
      "an admin must first give the team a hard budget on all models, with a window that is at "   \
      "least as long as the member's")                                                             \
    X(92, RAISED_BY_ADMIN, 403, "permission_error",                                                \
      "an admin has raised this budget by more, and a lead cannot lower that raise")               \
    X(93, CEILING_CONFLICT, 409, "ceiling_conflict",                                               \
      "the strict ceiling excludes the settings that let a bill exceed a budget")                 \
    X(94, TWO_LEDGERS, 503, "two_ledgers",                                                         \
      "the cluster that this ledger has replaced still works, so no money is held here until the " \
      "operator stops one of the two")

enum proto_code {
#define X(number, name, http, type, text) PROTO_##name = number,
    PROTO_CODES(X)
#undef X
        PROTO_CODE_COUNT = 95
};

/* Static text; "?" for an unknown number. */
const char *proto_code_name(unsigned code);
const char *proto_code_type(unsigned code);
const char *proto_code_text(unsigned code);
unsigned proto_code_http(unsigned code); /* 500 for an unknown number */

#endif
