/* SPDX-License-Identifier: Apache-2.0
 * Defines the limits on what the ledger's state machine stores. The core enforces these numbers,
 * and tools name them in their errors. All nodes must agree on them, so a change needs a new
 * feature level. Each limit has a row in docs/limits.md.
 */
#ifndef HOLDFAST_PROTO_BOUNDS_H
#define HOLDFAST_PROTO_BOUNDS_H

#include "proto/command.h"

/* A command that would exceed a limit gets QUOTA_EXCEEDED, unless the comment says otherwise. */
enum {
    /* An org may have this many open holds, not counting expired ones. */
    CORE_OPEN_HOLDS_MAX = 100000,
    /* Once an org has this many open holds, the remaining slots are rationed. An API key gets
     * another rationed slot only while it has fewer of them than remain free. So one key cannot
     * starve the others. */
    CORE_OPEN_HOLDS_SCARCE = 50000,
    /* A release that arrives before its reserve is remembered, so that the late reserve is refused.
     * The ledger remembers at most this many such releases per org in ten minutes. */
    CORE_CANCELLED_MAX = 10000,
    CORE_KEYS_MAX = 100000, /* An org may have this many keys, not counting revoked ones. */
    CORE_TEAMS_MAX = 10000, /* An org may have this many teams. */
    /* An org may have this many budgets. core_budget_scope_counts says which ones count. */
    CORE_BUDGETS_MAX = 10000,
    CORE_BUDGETS_PER_SUBJECT = 8, /* This many budgets may have the same scope and selector. */
    CORE_HOLD_COUNTERS = 16,      /* This many budgets may apply to one hold. */
    CORE_LIMITS_MAX = 100000,     /* An org may have this many rate limits on calls and tokens. */
    /* This many rate limits may apply to one hold: the operator's, one for each scope, and one for
     * each budget. */
    CORE_HOLD_RATES = 6 + 16,
    /* An org's budgets may name this many different models to downgrade to. */
    CORE_DOWNGRADES_MAX = PROTO_MAX_candidate - 1,
    CORE_PRICE_ROWS_MAX = 20000, /* One version of the price catalogue may have this many rows. */
    CORE_FEE_PPM_MAX = 1000000,
    CORE_ADDRESS_MAX = 127, /* A node's address may have this many bytes. */
    CORE_SERVICES_MAX = 1000,
    CORE_TOKENS_MAX = 1000, /* An org may have this many admin tokens, not counting revoked ones. */
    CORE_SESSIONS_MAX = 200, /* One admin token may start this many sessions a day (UTC). */
    /* The admins of an org may make this many changes an hour. Further changes get
     * LIMIT_REQUESTS, but pausing and revoking still work. */
    CORE_CHANGES_MAX = 10000,
    /* An operator's session may have this many orgs open. Opening another one closes the oldest. */
    CORE_OPENED_MAX = 16,
    CORE_BLOCKED_MAX = 100000, /* An org may block this many customers. */
    /* An org may have this many notes on customers, and the same number on budget templates. */
    CORE_NOTES_MAX = 100000,
    CORE_GUARDRAILS_MAX = 64,  /* An org may have this many guardrails. */
    CORE_BINDINGS_MAX = 10000, /* An org may have this many bindings of guardrails. */
    CORE_CHANNELS_MAX = 20,    /* An org may have this many alert channels. */
    CORE_OWNERS_TOLD = 16,     /* At most this many owners get the mail about a payment. */
    /* An org gets at most this many alerts a day (UTC). Further ones are dropped. */
    CORE_ALERTS_MAX = 1000,
    /* An org's outbox holds this many waiting or undeliverable items. Further alerts are listed,
     * but not sent. */
    CORE_ITEMS_MAX = 20000,
    CORE_USERS_MAX = 100000, /* An org may have this many users, not counting removed ones. */
    /* A user may have this many personal keys, not counting revoked ones. */
    CORE_PERSONAL_KEYS_MAX = 20,
    /* A user may have this many sessions. Starting another session ends the oldest. */
    CORE_USER_SESSIONS = 10,
    /* A user with the role member or viewer may make this many changes an hour. */
    CORE_USER_CHANGES_MAX = 100,
    /* An org may attempt this many invitations a day (UTC). The operator's invitations do not
     * count. */
    CORE_INVITES_MAX = 1000,
    /* An org that has signed up by itself may attempt only this many invitations a day, until
     * it has a deposit. */
    CORE_FIRST_INVITES_MAX = 20,
    /* Sign-in by password is blocked for a while after this many wrong passwords. */
    CORE_PASSWORD_TRIES = 5,
    CORE_SCIM_TOKENS_MAX = 4, /* An org may have this many valid SCIM tokens. */
    /* SCIM may make this many changes in an org in one hour. Deactivating a member is always
     * allowed. */
    CORE_SCIM_CHANGES_MAX = 10000,
};

#endif
