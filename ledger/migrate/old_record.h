/* SPDX-License-Identifier: Apache-2.0
 * Defines the ledger's records as the old release (git commit b675346) stored them, so that a
 * migration can read them. Only records whose layout has changed since then are listed. These
 * definitions must never change.
 */
#ifndef HOLDFAST_LEDGER_MIGRATE_OLD_RECORD_H
#define HOLDFAST_LEDGER_MIGRATE_OLD_RECORD_H

#include "ledger/core/record.h"

enum { OLD_TABLE_CLOSED = 20, OLD_HOLD_OPEN = 1, OLD_HOLD_EXPIRED = 2 };

struct old_group {
    struct proto_uuid cluster;
    struct proto_hash operator_hash;
    struct core_short_hash pending_of;
    uint16_t number, machine, initialised, level;
    uint32_t price_version, price_rows, pending_rows, orgs, open_holds, audits;
    uint64_t settled, refused;
    int64_t expired_unconfirmed, drift;
    uint64_t grace_term;
    int64_t grace_until_us;
};

struct old_org {
    int64_t account[7], transactions, deposits, created_us, forestalled_until_us;
    uint64_t settled, refused;
    uint32_t forestalled, number, teams, keys, budgets, audits;
    uint32_t live_teams, live_keys, live_budgets, open_holds, rules_version, fee_ppm;
    uint16_t rules[9];
    uint8_t billing_day, paused, allow_unpriced, allow_unbounded, name_n, pad[9];
    char name[128];
};

struct old_team {
    int64_t created_us;
    uint32_t keys;
    uint8_t deleted, name_n, pad[2];
    char name[128];
};

/* This is the record of an API key. In the store, the list of models that the API key may use
 * follows this struct. */
struct old_key {
    struct proto_hash cred;
    int64_t expires_us, created_us;
    uint32_t team;
    uint8_t revoked, public_n, label_n, env_n;
    uint16_t models, models_bytes;
    uint8_t pad[4];
    char public[16], label[128], env[128];
};

struct old_budget {
    int64_t limit, soft_limit, instances_start_us;
    uint32_t number, generation, subject, instances;
    uint16_t status;
    uint8_t scope, window, mode, deleted, wildcard, selector_n, label_n, alerts_n, pad[6];
    uint8_t alerts[8];
    char selector[128], label[128];
};

struct old_counter {
    int64_t spent, held, overrun, end_us;
    uint32_t open, fired;
};

/* This is the record of a hold. In the store, it is followed by one struct core_counter_ref for
 * each budget counter that the hold counts towards. */
struct old_hold {
    struct core_short_hash digest, token;
    uint64_t index;
    int64_t created_us, deadline_us, from_promo, from_available, extended;
    uint32_t ordinal, team, key, price_version, price_row;
    uint8_t state, candidate, counters, pad[1];
};

_Static_assert(sizeof(struct old_group) == 144, "group record");
_Static_assert(sizeof(struct old_org) == 312, "org record");
_Static_assert(sizeof(struct old_team) == 144, "team record");
_Static_assert(sizeof(struct old_key) == 336, "key record");
_Static_assert(sizeof(struct old_budget) == 320, "budget record");
_Static_assert(sizeof(struct old_counter) == 40, "counter record");
_Static_assert(sizeof(struct old_hold) == 104, "hold record");

#endif
