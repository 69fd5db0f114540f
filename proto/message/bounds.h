/* SPDX-License-Identifier: Apache-2.0
 * Defines the upper bounds on what the ledger's state machine stores. The state machine enforces
 * the bounds, and tools quote them in error messages. All nodes must agree on the bounds, so a
 * change needs a new feature level (a version of the ledger's rules). Each bound has a row in
 * docs/reference/limits.md.
 *
 * A *hold* is money that is set aside for one call. The command `reserve` creates a hold, and
 * `release` cancels it. The *scope* of a budget or rate limit is the kind of thing that it applies
 * to, such as a team or a model. The *operator* is the person who runs the cluster.
 */
#ifndef HOLDFAST_PROTO_MESSAGE_BOUNDS_H
#define HOLDFAST_PROTO_MESSAGE_BOUNDS_H

#include "proto/message/command.h"

/* A command that would exceed a bound gets QUOTA_EXCEEDED, unless the bound's comment says
 * otherwise. */
enum {
    /* An org may have this many open holds (neither charged nor released yet). Expired holds do not
     * count. */
    CORE_OPEN_HOLDS_MAX = 100000,
    /* This threshold keeps one API key from taking all of an org's CORE_OPEN_HOLDS_MAX slots for
     * holds. A hold is *rationed* if the org already has at least this many open holds when the
     * hold is created. An API key gets a rationed hold only if the org has more free slots than the
     * key has rationed holds. */
    CORE_OPEN_HOLDS_SCARCE = 50000,
    /* A release that arrives before its reserve is remembered, so that the late reserve is refused.
     * The ledger remembers at most this many such releases per org in ten minutes. */
    CORE_CANCELLED_MAX = 10000,
    /* An org may have this many API keys, not counting revoked ones. */
    CORE_KEYS_MAX = 1000000,
    CORE_OLD_KEYS_MAX = 100000, /* This bound applies below PROTO_LEVEL_MANY_KEYS. */
    CORE_TEAMS_MAX = 10000,     /* An org may have this many teams. */
    /* An org may have this many budgets. From the feature level PROTO_LEVEL_REVOKED_KEYS on, the
     * budgets of revoked API keys do not count (see core_budget_scope_counts). */
    CORE_BUDGETS_MAX = 250000,
    CORE_OLD_BUDGETS_MAX = 10000, /* This bound applies below PROTO_LEVEL_MANY_KEYS. */
    /* One target, such as a particular team or customer, may have this many budgets. */
    CORE_BUDGETS_PER_SUBJECT = 8,
    CORE_HOLD_COUNTERS = 16, /* This many budgets may apply to one hold. */
    /* A hold may count in this many budgets, together with the defaults for members that are
     * replaced, and the budgets that apply only to its fallback and tool models. */
    CORE_HOLD_COUNTERS_ALL = 40,
    CORE_LIMITS_MAX = 100000, /* An org may have this many rate limits on calls and tokens. */
    /* One subject may have this many rate limits for certain models or for a provider. */
    CORE_TARGET_LIMITS_PER_SUBJECT = 32,
    CORE_HOLD_TARGET_LIMITS = 16, /* This many of those limits may apply to one hold. */
    /* This many rate limits may apply to one hold: the limit that the operator has set for the org,
     * five limits on the caller, the limits on the model and provider, and one limit for each budget
     * that throttles calls. */
    CORE_HOLD_RATES = 6 + CORE_HOLD_TARGET_LIMITS + CORE_HOLD_COUNTERS_ALL,
    /* A budget can downgrade calls to a cheaper model. All budgets of an org together may name this
     * many different models for that purpose. */
    CORE_DOWNGRADES_MAX = PROTO_MAX_candidate - 1,
    CORE_PRICE_ROWS_MAX = 20000, /* One version of the price catalogue may have this many rows. */
    CORE_FEE_PPM_MAX = 1000000,
    CORE_ADDRESS_MAX = 127, /* A node's address may have this many bytes. */
    CORE_SERVICES_MAX = 1000,
    CORE_TOKENS_MAX = 1000, /* An org may have this many admin tokens, not counting revoked ones. */
    CORE_SESSIONS_MAX = 200, /* One admin token may start this many sessions a day (UTC). */
    /* The admins of an org may make this many changes an hour. Further changes get
     * LIMIT_REQUESTS, except for changes that pause or revoke access. */
    CORE_CHANGES_MAX = 10000,
    /* From PROTO_LEVEL_MANY_KEYS on, they may make this many for each key and budget of the org, if
     * that is more. An org from self-service sign-up needs a deposit first. */
    CORE_CHANGES_PER_RECORD = 4,
    /* An operator's session must open an org (command org_open) before it can read the org's data.
     * A session may have this many orgs open. Opening another org closes the one that was opened
     * first. */
    CORE_OPENED_MAX = 16,
    CORE_BLOCKED_MAX = 100000, /* An org may block this many customers. */
    /* A *note* stores data from another gateway, such as LiteLLM (message/note.h). An org may have
     * this many notes on customers, and the same number of notes on budget templates. */
    CORE_NOTES_MAX = 100000,
    CORE_GUARDRAILS_MAX = 64, /* An org may have this many guardrails. */
    /* An org may have this many bindings. A binding assigns a guardrail or a prompt to the org, a
     * team or an API key. */
    CORE_BINDINGS_MAX = 10000,
    CORE_CHANNELS_MAX = 20, /* An org may have this many alert channels. */
    /* The mail about a payment goes to at most this many of the org's owners. */
    CORE_OWNERS_TOLD = 16,
    /* Each share of an org (alert_share.h) gets this many alerts a day. Further ones are dropped. */
    CORE_ALERTS_MAX = 1000,
    /* An org's outbox (its queue of outgoing messages) holds this many waiting or undeliverable
     * messages. Beyond that, each share has a reserve (ledger/core/alert_share.h). If that is
     * full too, new alerts appear in the list of alerts, but are not sent. */
    CORE_ITEMS_MAX = 20000,
    CORE_USERS_MAX = 100000, /* An org may have this many users, not counting removed ones. */
    /* A user may have this many personal API keys, not counting revoked ones. */
    CORE_PERSONAL_KEYS_MAX = 20,
    /* A user may have this many sessions. Starting another session ends the oldest. */
    CORE_USER_SESSIONS = 10,
    /* A user with the role member or viewer may make this many changes an hour. */
    CORE_USER_CHANGES_MAX = 100,
    /* An org may attempt this many invitations a day (UTC). The operator's invitations do not
     * count. */
    CORE_INVITES_MAX = 1000,
    /* An org that was created by self-service sign-up may attempt only this many invitations a day,
     * until money is deposited for the org. */
    CORE_FIRST_INVITES_MAX = 20,
    /* Sign-in by password is blocked for a while after this many wrong passwords. */
    CORE_PASSWORD_TRIES = 5,
    /* The makers of the shared keys from below PROTO_LEVEL_MAKERS are looked up in this many of the
     * org's latest audit records. */
    CORE_MAKER_AUDITS = 100000,
    CORE_SCIM_TOKENS_MAX = 4, /* An org may have this many valid SCIM tokens. */
    /* An org's identity provider may make this many changes an hour through SCIM. Deactivating a
     * member is always allowed. */
    CORE_SCIM_CHANGES_MAX = 10000,
};

#endif
