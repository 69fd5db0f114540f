/* SPDX-License-Identifier: Apache-2.0
 * What the machine stores: tables, keys, and the fixed structs of the values. Nodes compare, hash
 * and copy records byte by byte. So numbers are little-endian, every padding byte has a name and is
 * zero, and the sizes are asserted. A released struct only grows at its end: see CORE_GROWN.
 *
 * A key begins with the byte of its table. Numbers in keys are big-endian, so that the order of
 * keys is the order of numbers. What belongs to an org has the org's 16-byte UUID next.
 *
 * Every call makes a hold, a refused or a closed record. Their keys begin with the hold's id, and
 * the id begins with its time. So records of one time are stored side by side, and are deleted side
 * by side. Table `closed` has the most of them. The store keeps the tables after it apart, so that
 * LMDB fills its pages.
 */
#ifndef HOLDFAST_LEDGER_CORE_RECORD_H
#define HOLDFAST_LEDGER_CORE_RECORD_H

#include "ledger/core/core.h"
#include "ledger/core/record_batch.h"
#include "ledger/core/record_billing.h"
#include "ledger/core/record_child.h"
#include "ledger/core/record_repeat.h"
#include "ledger/core/record_scim.h"
#include "proto/message/bounds.h"
#include "proto/rules/budget.h"

_Static_assert(__BYTE_ORDER__ == __ORDER_LITTLE_ENDIAN__, "records are stored little-endian");

/* X(number, name, key, life, value, size, expiry)
 *   number  stands in the store: never use one again
 *   key     what follows the table's byte: `org` an org's UUID, `hold` a hold's id and its org,
 *           `other` anything else
 *   life    `lasting`, or `brief` where each command makes some (cache.h keeps these apart)
 *   value   its type
 *   size    `fixed`, or `checked` by NAME_fits in record.c, if lengths in the value must be right
 *   expiry  when it may be deleted: `never`, `by_time` after its keep_until_us, or `by_rule` of
 *           NAME_dead in retention.c
 *
 *   group         -                                   one record: the machine as a whole
 *   org           org
 *   org_number    number                              -> org
 *   cred          sealed credential                   -> org, key number
 *   public        public part of a key                -> org, key number
 *   team          org, number
 *   key           org, number
 *   budget        org, number
 *   budget_index  org, scope, exact or `*`, subject   -> numbers of the budgets that apply to it
 *   counter       org, budget, generation, instance, start of the window
 *   hold          hold id, org                        open and expired holds
 *   refused       hold id, org                        refused or cancelled: kept for minutes
 *   command       org, principal, command id          outcomes of the other commands
 *   reference     org, SHA-256 of the reference
 *   price         version, row
 *   price_model   version, model name                 -> row
 *   audit         org (zero: group-wide), number
 *   idempotency   org, key number, SHA-256 of the value  -> hold
 *   limit_index   org, team, level, block             budgets by their limits (limit_index.h)
 *   limit         org, as budget_index                of a customer or member: rpm, tpm ... (rate.h)
 *   limit_number  org, number                         -> whom that limit is for
 *   rate          org, limit or budget, instance      what it has counted lately
 *   steps         turn, org, whose, instance          the same, second by second (steps.h)
 *   name          org, first half of its SHA-256      a name under `*` budgets (name.h)
 *   rules         org                                 what edges decide by (rules.h)
 *   guardrail     org, number                         checks on prompts and answers (guardrail.h)
 *   binding       org, number                         somebody's guardrail and prompt (binding.h)
 *   binding_index org, scope, subject                 -> number
 *   piece         org, table, number, part            of a word list or prompt (long_text.h)
 *   service       number                              an edge that does more than serve calls
 *   channel       org, number                         where the org's alerts go
 *   alert         org, number                         what people are told: kept for 90 days
 *   item          org, number                         an alert on its way to a channel (outbox.h)
 *   token         org, number                        an admin token
 *   login         sealed credential                  of an admin token, link or session (login.h)
 *   blocked       org, number                        a blocked customer (customer.h)
 *   blocked_name  org, name -> number
 *   zone          number of an org                    its time zone (calendar.h)
 *   people        org                                 settings and counts of its users (user.h)
 *   user          org, number
 *   address       org, address id                     the sealed address, its user and invitation
 *   person        address id                          -> org, user: so a person has one org
 *   identity      id of an SSO identity               -> org, user
 *   invite        org, number                         an invitation (invitation.h)
 *   attempt       2 bytes of an address id            wrong passwords, and the last mail (sign_in.c)
 *   site          -                                   one record: the vault, sign-ups, providers (site.h)
 *   month         org, number                         a billing month, for statements (month.h)
 *   batch         org, number                         a batch at a provider (batch.h)
 *   batch_ref     see struct core_batch_ref           -> org, batch
 *   batch_quota   org, 0                              its settings for batches
 *   batch_count   see struct core_batch_count         stored bytes and unpaid requests
 *   batch_piece   org, batch, part                    what the provider says about an ended batch
 *   billing       org                                 its plan and auto-topup (billing.h)
 *   payment       org, number                         payment.h
 *   due           org, number of a payment            when it needs its next try
 *   stripe_id     id of a session or an intent        -> org, payment
 *   plan          number                              plan.h
 *   fee           org, number                         an earlier fee (fee.h)
 *   note          org, kind, number                   of another gateway (note.h)
 *   note_id       org, kind, id                       -> number
 *   head          number                              a head; number 0: the open tree (head.h)
 *   model_list    org, owner, number                  of the org, a team or a member (access.h)
 *   migration     -                                   one record, if b675346 began the log
 *   closed        hold id, org                        settled or released: kept for days
 *   scim          org                                 its SCIM tokens and counts (scim_entry.h)
 *   scim_entry    org, number of a user               what the identity provider has told
 *   scim_id       org, id of an attribute             -> number
 *   child ... aside                                   see record_child.h
 *   streak        as counter                          the calls that it has refused (refusing.h)
 *   operator_org  -                                   one record: that setting (operator_org.h)
 *   trouble       org, number of an alert             its texts, if it is about a trouble (outage.h)
 *   setting       its name                            the machine that has it (setting.h)
 *   write_offs    org                                 its latest ones, by route (write_off.h)
 *   child_write_off  as child                         see record_child.h
 *   restores      -                                   one record: the latest ones (restores.h)
 *   target_limit  org, number                         a limit on models or a provider (target_limit.h)
 *   target_index  as budget_index                     -> numbers of the subject's target limits
 *   tried         org, hold id                        the target limits that counted a released hold
 *   mailed_refusal  as counter                        its last mailed refusal (refusal_mail.h)
 *   mail_count    org, day, budget, subject           the refusals that were mailed on that day
 *   repeat        hash of an attempt's key            an admin request with an Idempotency-Key (repeat.h)
 *   shares        org                                 what its alerts have used (alert_share.h)
 *   label         org, table, hash of a label         -> numbers of keys or budgets (label_index.h)
 *   progress      org                                 how far its records are indexed and swept */
#define CORE_TABLES(X)                                                                             \
    X(1, group, other, lasting, struct core_group, fixed, never)                                   \
    X(2, org, org, lasting, struct core_org, fixed, never)                                         \
    X(3, org_number, other, lasting, struct proto_uuid, fixed, never)                              \
    X(4, cred, other, lasting, struct core_cred, fixed, never)                                     \
    X(5, public, other, lasting, struct core_public, fixed, never)                                 \
    X(6, team, org, lasting, struct core_team, fixed, never)                                       \
    X(7, key, org, lasting, struct core_apikey, checked, never)                                    \
    X(8, budget, org, lasting, struct core_budget, fixed, never)                                   \
    X(9, budget_index, org, lasting, struct core_budget_index, checked, never)                     \
    X(10, counter, org, lasting, struct core_counter, fixed, by_rule)                              \
    X(11, hold, hold, brief, struct core_hold, checked, by_rule)                                   \
    X(12, refused, hold, brief, struct core_closed, fixed, by_time)                                \
    X(13, command, org, brief, struct core_done, fixed, by_time)                                   \
    X(14, reference, org, brief, struct core_reference, fixed, never)                              \
    X(15, price, other, lasting, struct core_price, checked, never)                                \
    X(16, price_model, other, lasting, uint32_t, fixed, never)                                     \
    X(17, audit, org, brief, struct core_audit, checked, never)                                    \
    X(18, idempotency, org, brief, struct core_idempotency, fixed, by_time)                        \
    X(19, limit_index, org, lasting, struct core_limit_index, fixed, never)                        \
    X(20, limit, org, lasting, struct core_limit, fixed, never)                                    \
    X(21, limit_number, org, lasting, struct core_limit_subject, fixed, never)                     \
    X(22, rate, org, brief, struct core_rate, fixed, by_rule)                                      \
    X(23, name, org, lasting, struct core_name, checked, by_time)                                  \
    X(24, rules, org, lasting, struct core_rules, fixed, never)                                    \
    X(25, steps, other, lasting, struct core_rate_steps, fixed, by_rule)                           \
    X(26, guardrail, org, lasting, struct core_guardrail, fixed, never)                            \
    X(27, binding, org, lasting, struct core_binding, fixed, never)                                \
    X(28, binding_index, org, lasting, uint32_t, fixed, never)                                     \
    X(29, piece, org, lasting, uint8_t[CORE_PIECE_BYTES], fixed, never)                            \
    X(30, service, other, lasting, struct core_service, fixed, never)                              \
    X(31, channel, org, lasting, struct core_channel, fixed, never)                                \
    X(32, alert, org, brief, struct core_alert, fixed, by_time)                                    \
    X(33, item, org, brief, struct core_outbox_item, fixed, never)                                 \
    X(34, token, org, lasting, struct core_token, fixed, never)                                    \
    X(35, login, other, lasting, struct core_login, fixed, by_rule)                                \
    X(36, blocked, org, lasting, struct core_blocked, fixed, never)                                \
    X(37, blocked_name, org, lasting, uint32_t, fixed, never)                                      \
    X(38, zone, other, lasting, struct core_zone, checked, never)                                  \
    X(39, people, org, lasting, struct core_people, checked, never)                                \
    X(40, user, org, lasting, struct core_user, checked, never)                                    \
    X(41, address, org, lasting, struct core_address, checked, never)                              \
    X(42, person, other, lasting, struct core_user_ref, fixed, never)                              \
    X(43, identity, other, lasting, struct core_user_ref, fixed, never)                            \
    X(44, invite, org, lasting, struct core_invite, checked, never)                                \
    X(45, attempt, other, lasting, struct core_attempt, fixed, never)                              \
    X(46, site, other, lasting, struct core_site, fixed, never)                                    \
    X(47, month, org, lasting, struct core_month, fixed, never)                                    \
    X(48, batch, org, lasting, struct core_batch, checked, by_time)                                \
    X(49, batch_ref, other, lasting, struct core_batch_ref, fixed, by_time)                        \
    X(50, billing, org, lasting, struct core_billing, checked, never)                              \
    X(51, payment, org, lasting, struct core_payment, checked, never)                              \
    X(52, due, org, lasting, struct core_due, fixed, never)                                        \
    X(53, stripe_id, other, lasting, struct core_payment_ref, fixed, never)                        \
    X(54, plan, other, lasting, struct core_plan, checked, never)                                  \
    X(55, fee, org, lasting, struct core_fee, fixed, never)                                        \
    X(56, note, org, lasting, struct core_note, checked, never)                                    \
    X(57, note_id, org, lasting, uint32_t, fixed, never)                                           \
    X(58, head, other, lasting, struct core_head, checked, never)                                  \
    X(59, migration, other, lasting, struct core_migration, fixed, never)                          \
    X(60, closed, hold, brief, struct core_closed, checked, by_time)                               \
    X(61, scim, org, lasting, struct core_scim, fixed, never)                                      \
    X(62, scim_entry, org, lasting, struct core_scim_entry, checked, never)                        \
    X(63, scim_id, org, lasting, uint32_t, fixed, never)                                           \
    X(64, model_list, org, lasting, struct core_model_list, checked, never)                        \
    X(65, batch_quota, org, lasting, struct core_batch_quota, fixed, never)                        \
    X(66, batch_count, org, lasting, struct core_batch_count, fixed, by_time)                      \
    X(67, batch_piece, org, lasting, struct core_batch_piece, fixed, by_time)                      \
    X(68, child, org, brief, struct core_child, checked, by_rule)                                  \
    X(69, child_cred, other, brief, struct core_child_cred, fixed, by_time)                        \
    X(70, child_repeat, org, brief, struct core_child_repeat, fixed, by_time)                      \
    X(71, child_due, org, brief, struct core_child_due, fixed, never)                              \
    X(72, cuts, org, lasting, struct core_cuts, fixed, never)                                      \
    X(73, aside, org, lasting, struct core_aside, fixed, never)                                    \
    X(74, streak, org, lasting, struct core_streak, fixed, by_time)                                \
    X(75, operator_org, other, lasting, struct core_operator_org, checked, never)                  \
    X(76, trouble, org, brief, struct core_trouble, checked, by_time)                              \
    X(77, write_offs, org, lasting, struct core_write_offs, checked, never)                        \
    X(78, child_write_off, org, brief, struct core_child_write_off, fixed, by_time)                \
    X(79, restores, other, lasting, struct core_restores, fixed, never)                            \
    X(80, setting, other, lasting, struct core_setting, checked, never)                            \
    X(81, target_limit, org, lasting, struct core_target_limit, checked, never)                    \
    X(82, target_index, org, lasting, struct core_target_index, checked, never)                    \
    X(83, tried, org, brief, struct core_tried, checked, by_time)                                  \
    X(84, mailed_refusal, org, lasting, struct core_mailed_refusal, fixed, by_time)                \
    X(85, mail_count, org, lasting, struct core_mail_count, fixed, by_time)                        \
    X(86, shares, org, lasting, struct core_shares, fixed, never)                                  \
    X(87, label, org, lasting, struct core_label, fixed, never)                                    \
    X(88, progress, org, lasting, struct core_progress, fixed, never)                              \
    X(89, repeat, other, brief, struct core_repeat, checked, by_time)

#define X(number, name, ...) CORE_TABLE_##name = number,
enum core_table { CORE_TABLES(X) CORE_TABLE_LAST = 89 };
#undef X

enum core_table_key { CORE_KEY_other, CORE_KEY_org, CORE_KEY_hold };
enum core_table_life { CORE_LIFE_lasting, CORE_LIFE_brief };
struct core_table_facts {
    const char *name; /* NULL: no such table */
    uint8_t key;      /* enum core_table_key */
    uint8_t life;     /* enum core_table_life */
};
extern const struct core_table_facts core_tables[256]; /* by a key's first byte */
static inline const char *core_table_name(unsigned table)
{
    return table < 256 && core_tables[table].name ? core_tables[table].name : "?";
}

/* An extend moves a hold's deadline at most to this long after its reserve. */
#define CORE_HOLD_LIFE_US INT64_C(604800000000)
/* What an org's settlements can write off in all: a billion dollars. So edges that report absurd
 * costs cannot fill its accounts. */
#define CORE_WRITEOFF_MAX INT64_C(1000000000000000000)
/* A counter is kept for this long after its last use: 31 days. */
#define CORE_COUNTER_KEEP_US INT64_C(2678400000000)

/* A name is known for this long after the windows that it was last used in. So it outlives its
 * counters. */
#define CORE_NAME_KEEP_US (2 * CORE_COUNTER_KEEP_US)
/* An alert is kept for 90 days, and so long its items can be sent. */
#define CORE_ALERT_KEEP_US INT64_C(7776000000000)

/* Hours that an org's days may begin before or after midnight UTC. */
enum { CORE_UTC_OFFSET_MIN = -12, CORE_UTC_OFFSET_MAX = 14, CORE_UTC_OFFSETS = 27 };

/* ---- keys ---- */
struct core_key {
    uint32_t n;
    uint8_t b[CORE_KEY_MAX];
};
void core_key_group(struct core_key *k);
void core_key_org(struct core_key *k, const struct proto_uuid *org);
void core_key_number(struct core_key *k, enum core_table table, uint32_t number);
void core_key_bytes(struct core_key *k, enum core_table table, const void *p, size_t n);
void core_key_org_number(struct core_key *k, enum core_table table, const struct proto_uuid *org,
                         uint32_t number);
void core_key_org_bytes(struct core_key *k, enum core_table table, const struct proto_uuid *org,
                        const void *p, size_t n);
/* Of the tables hold, refused and closed. */
void core_key_hold(struct core_key *k, enum core_table table, const struct proto_uuid *org,
                   const struct proto_uuid *id);
static inline bool core_key_of_hold(const uint8_t *key, size_t klen)
{
    return klen == 1 + 2 * sizeof(struct proto_uuid) && core_tables[key[0]].key == CORE_KEY_hold;
}
static inline void core_key_hold_parts(const uint8_t *key, struct proto_uuid *org,
                                       struct proto_uuid *id)
{
    memcpy(id->b, key + 1, sizeof id->b);
    memcpy(org->b, key + 1 + sizeof id->b, sizeof org->b);
}
void core_key_command(struct core_key *k, const struct proto_uuid *org,
                      const struct proto_hash *principal, const struct proto_uuid *id);
/* name.n == 0: the subject is a number, 0 for the org itself. */
void core_key_budget_index(struct core_key *k, const struct proto_uuid *org, uint8_t scope,
                           bool wildcard, uint32_t subject, struct proto_str name);
void core_key_limit(struct core_key *k, const struct proto_uuid *org, bool wildcard,
                    struct proto_str customer);
/* member 0: of `*`. */
void core_key_member_limit(struct core_key *k, const struct proto_uuid *org, uint32_t member);
void core_key_limit_index(struct core_key *k, const struct proto_uuid *org, uint32_t team,
                          uint8_t level, uint32_t block);
void core_key_price(struct core_key *k, uint32_t version, uint32_t row);
void core_key_price_model(struct core_key *k, uint32_t version, struct proto_str model);

/* ---- values ---- */
/* The first half of a SHA-256: enough to tell commands, tokens and names apart. */
struct core_short_hash {
    uint8_t b[16];
};

struct core_group {
    struct proto_uuid cluster;
    struct proto_hash operator_hash;
    struct core_short_hash pending_of; /* hash of who imports the pending rows, and their source */
    uint16_t number, machine;
    uint16_t initialised;
    uint16_t level;                     /* feature level; 0: the first */
    uint32_t price_version, price_rows; /* active */
    uint32_t pending_rows;              /* of version price_version + 1 */
    uint32_t orgs;
    uint32_t open_holds;
    uint32_t audits;
    uint64_t settled, refused;
    int64_t drift;
    uint64_t grace_term; /* the term that began the grace period */
    int64_t grace_until_us;
    struct core_member_change member_change;
    /* Of cluster_set_time (state.h); all 0: there was none. */
    int64_t behind_us;    /* the time of day is so much behind the clock */
    int64_t set_us;       /* the time that was set last */
    int64_t set_clock_us; /* the clock at that moment */
    int64_t before_us;    /* the time of day until then */
    int64_t latest_us;    /* the latest time of day before any of these commands */
    uint16_t times_set;   /* how many there were. A record notes which of them it knows */
    /* Of the outbox's last lease, for courier.h. From PROTO_LEVEL_CREDIT on; 0: not known. */
    uint8_t outbox_lease_s; /* its length; at most 255 */
    uint8_t outbox_no_mail;
    uint32_t outbox_service;
    uint32_t services, live_services;
    uint32_t items, dead_items;       /* of the outbox: the last number given out; dead ones */
    struct proto_uuid outbox_cluster; /* where it may be delivered (outbox.h) */
    uint64_t outbox_holder;           /* who delivers it, until outbox_until_us on the clock */
    int64_t outbox_until_us;
    uint64_t alerts; /* ever written */
};

/* After a change of the org's billing day or time zone, budgets go on until until_us with the
 * counters that are named after start_us (calendar.h). */
struct core_kept_window {
    int64_t start_us, until_us;
};

/* ---- limits on calls and tokens ---- */
/* 0: no such limit. */
struct core_limit {
    uint32_t number, rpm, tpm, parallel; /* number 0: there is none at all */
    uint8_t strict;                      /* tokens count with their upper bound */
    uint8_t skip_cache_reads;            /* from PROTO_LEVEL_TOKENS on */
    uint8_t inherits;                    /* from PROTO_LEVEL_INHERITS on: see proto/rules/rate_limit.h */
    uint8_t pad[1];
};

/* What counts now. The seconds before `step` are in records of their own (steps.h). */
enum { CORE_RATE_STEPS = 60, CORE_STEPS_IN_RECORD = 8 };
struct core_rate {
    int64_t step;               /* the newest second */
    int64_t tokens, new_tokens; /* in all; in that second */
    uint32_t calls, new_calls;  /* the same */
    uint32_t open;              /* calls that run */
    uint32_t silent;            /* those of them whose leases are silent (lease.h) */
};

/* The limit of an org, team or key, and what it has counted: in the record that each call needs
 * anyway. */
struct core_limited {
    struct core_rate rate;
    struct core_limit limit;
    uint8_t blocked; /* a key, from PROTO_LEVEL_BATCHES on; a team, from PROTO_LEVEL_ACCESS on */
    /* Only an org, from PROTO_LEVEL_ACCESS on: a bit for each enum proto_list_owner that has ever had
     * a list, and CORE_HAS_HAD_BLOCK for a blocked team. Calls look up nothing else. */
    uint8_t has_had;
    uint8_t may_cut; /* a key, from PROTO_LEVEL_CHILDREN on: it may have children and pay tools */
    uint8_t marks;   /* a key, from PROTO_LEVEL_LEAD_BLOCKS on: CORE_MARK_* (key_block.h) */
};
enum {
    CORE_MARK_LEAD_BLOCK = 1, /* A lead has set the block. */
    CORE_MARK_ADMIN_TOO = 2,  /* An admin has repeated the lead's block. */
    CORE_MARK_GIVEN_UP = 4,   /* The member has revoked the key while it was blocked. */
    CORE_MARK_SIGN_IN = 8,    /* A sign-in has made the key, whatever its label says now. */
    CORE_MARK_OLD_BLOCK = 16, /* The block is older than CORE_MARK_SIGN_IN. */
    CORE_MARK_CUSTOMER = 32,  /* The record ends with a customer (fixed_names.h). */
};
enum { CORE_HAS_HAD_BLOCK = 1 };

struct core_model_list {
    uint32_t n;
    char text[];
};

enum { CORE_ORG_DELETED = 2 }; /* a final value of core_org.paused */
struct core_org {
    int64_t account[CORE_ACCOUNTS];
    /* Sum of the transfers into available, promo and held, less those out of them. Kept apart from
     * the accounts, to find a difference. */
    int64_t transactions;
    int64_t deposits; /* less refunds and chargebacks */
    int64_t created_us;
    int64_t cancelled_until_us;      /* `cancelled` counts up to here, then begins at 0 again */
    struct core_kept_window kept[3]; /* of daily, weekly and monthly budgets */
    int64_t unconfirmed;             /* the part of `held` of holds whose deadline has passed */
    int64_t names_day_us;            /* start of the day that `new_names` belongs to */
    /* What settlements may take beyond a hold; what they have taken beyond the budgets on
     * overrun_day, counted from 1970 (overrun.h). */
    int64_t overrun_limit, overrun_today, overrun_day;
    int64_t low_balance; /* people are told when the balance falls below it (low_balance.h) */
    struct core_limited limited;
    uint64_t settled, refused;
    uint32_t unconfirmed_s; /* after this long the machine ends them; 0: PROTO_UNCONFIRMED_S */
    uint32_t cancelled;     /* reserves that were cancelled before they came */
    uint32_t number;
    uint32_t teams, keys, budgets, audits; /* the last number given out */
    uint32_t live_teams, live_keys, live_budgets;
    uint32_t limits, live_limits; /* on calls and tokens: the last number given out; how many */
    uint32_t open_holds;
    uint32_t blocked;       /* customers */
    uint32_t rules_version; /* of the record `rules` */
    uint32_t fee_ppm;
    uint32_t new_names;                              /* under `*` budgets, on names_day_us */
    uint32_t new_names_max;                          /* of a day; 0: PROTO_NEW_NAMES */
    uint32_t channels, live_channels, first_channel; /* the last number given out; the list */
    uint32_t alerts, alerts_today;           /* the last number given out; written on alerts_day */
    uint32_t alerts_day;                     /* counted from 1970 */
    uint32_t items;                          /* in the outbox */
    uint32_t tokens, live_tokens;            /* admin tokens: the last number given out; how many */
    uint32_t max_rpm, max_tpm, max_parallel; /* the operator's; 0: none */
    /* Live ones; a scope with 0 is not looked up. Those of members are counted in core_user.
     * A count that has reached UINT16_MAX stays there. */
    uint16_t budgets_in_scope[PROTO_SCOPE_session + 1];
    uint16_t times_set;                         /* group.times_set when `kept` was written */
    uint16_t limit_scopes; /* on calls and tokens: a bit for each scope that has had any; 0: none */
    uint8_t billing_day, paused, allow_unpriced, allow_unbounded;
    uint8_t waive_unconfirmed; /* the operator bears them; else the org is charged */
    uint8_t allow_provider_cost;
    uint8_t name_n;
    uint8_t low_told;        /* the balance is low, and people know */
    int8_t utc_offset;       /* hours */
    uint8_t operator_paused; /* only the operator may resume it */
    uint16_t changes;        /* by its admins, in changes_hour (allowance.h) */
    uint32_t changes_hour;
    char name[PROTO_NAME_MAX];
    uint16_t level; /* that its records were brought to (upgrade.h); 0: the first */
    uint8_t zoned;  /* it has a record in the table `zone`; then utc_offset is 0 */
    /* From PROTO_LEVEL_PROVISIONAL on. The revision is that of a rebate (proto/message/command.h). */
    uint8_t provisional_prices;
    uint32_t revision;
    /* credit.h. They stand here because every hold reads them with the accounts. */
    int64_t credit_line, drawn;
    int64_t repaid; /* the part of `deposits` that has lowered `drawn` */
    /* month.h: the open month, which every transfer reads. */
    int64_t month_start_us, month_length_us;
    /* Each call compares these. The rest is in the table `billing`. */
    int64_t topup_below;    /* the threshold while auto-topup is on; else 0 (topup.h) */
    int64_t plan_until_us;  /* 0: no end (plan.h) */
    uint64_t fee_index;     /* of the last change of the fee that has a record (fee.h) */
    uint32_t topup_payment; /* the automatic payment that is open; 0: none */
    uint8_t pad2[4];
    uint32_t months; /* the number of the open month's record */
    uint8_t all_months; /* it was made at PROTO_LEVEL_BILLING or later */
    uint8_t month_pad[3];
    /* From PROTO_LEVEL_DEBT on (debt.h). held_promo: the part of `held` that came from `promo`. */
    int64_t debt, held_promo;
    int64_t topup_goal; /* the money that calls ask to be able to use; 0: none (topup.h) */
    /* From PROTO_LEVEL_CHILDREN on. */
    struct core_aside aside;
    uint16_t provider_budgets; /* as budgets_in_scope */
    uint8_t pad3[6];
    uint8_t ceiling; /* enum proto_ceiling, from PROTO_LEVEL_CEILING on */
    uint8_t refusal_mail;   /* from PROTO_LEVEL_REFUSAL_MAIL on (refusal_mail.h) */
    uint16_t target_scopes; /* as limit_scopes, for target limits (target_limit.h) */
    uint8_t pad[4];
    int64_t optional; /* the optional parts in `held`, from PROTO_LEVEL_OPTIONAL on (optional.h) */
};

/* Sums of the transfers since the record was made. unpaid_usage: from writeoff to usage. */
#define CORE_MONTH_SUMS(X)                                                                         \
    X(payments)                                                                                    \
    X(grants) X(refunds) X(chargebacks) X(reversed) X(usage_back) X(fees_back) X(unpaid_usage)
struct core_month {
    int64_t start_us, end_us;
    int64_t account[CORE_ACCOUNTS], drawn; /* of the org, when the record was made */
    int64_t payments, grants, refunds, chargebacks, reversed, usage_back, fees_back, unpaid_usage;
    int32_t name; /* months since January 1970 */
    uint8_t pad[4];
    int64_t debt; /* of the org, when the record was made */
};

struct core_zone {
    uint16_t offsets_n;
    uint8_t name_n;
    uint8_t pad[5];
    char name[PROTO_ZONE_NAME_MAX];
    char offsets[PROTO_OFFSETS_MAX];
};

struct core_cred {
    struct proto_uuid org;
    uint32_t key;
    uint32_t stale; /* which rotation of the key has replaced it, from 1; 0: none */
    /* From PROTO_LEVEL_OWN_BATCHES on: the user who has made this secret of another user's personal
     * key, and so has seen it. 0: none. */
    uint32_t maker;
    /* From PROTO_LEVEL_OVERLAPS on: no overlap keeps a replaced secret beyond this minute since
     * 1970. 0: there is no such bound. The current secret has that of the oldest one that overlaps
     * (apikey.c). */
    uint32_t last_minute;
};

struct core_public {
    struct proto_uuid org;
    uint32_t key;
    uint32_t maker; /* the user who has made this secret of a shared key (key_maker.h); 0: none */
};

struct core_team {
    struct core_limited limited;
    int64_t created_us;
    uint32_t keys; /* live */
    uint8_t deleted, name_n;
    uint8_t has_lead; /* core_user_leads names it for some user */
    uint8_t pad[1];
    char name[PROTO_NAME_MAX];
};

/* Followed by the allowed models: `models` times a length byte and the name. With CORE_MARK_CUSTOMER,
 * the key's customer follows in the same form. */
struct core_apikey {
    struct proto_hash cred;
    int64_t expires_us, created_us;
    int64_t spent; /* all that its calls were charged, with fees */
    struct core_limited limited;
    uint32_t team;
    uint8_t revoked, public_n, label_n, env_n;
    uint16_t models, models_bytes;
    uint32_t scarce_holds; /* its open holds that are `scarce` */
    int64_t overlap_us;    /* until then the secrets whose `stale` is `rotations` work, too */
    uint32_t rotations;
    uint32_t user; /* whose personal key it is; 0: it is shared */
    char public[PROTO_PUBLIC_MAX];
    char label[PROTO_NAME_MAX];
    char env[PROTO_NAME_MAX];
    uint8_t allowed[];
};

struct core_budget {
    int64_t limit, soft_limit;
    /* When `window` was changed, and the start that names the counters of that time (calendar.h). */
    int64_t changed_us, changed_start_us;
    uint32_t number, generation, subject;
    uint32_t rpm; /* of throttle */
    uint16_t status;
    uint8_t scope, window, mode, deleted, wildcard, selector_n, label_n, alerts_n;
    uint16_t times_set; /* group.times_set at changed_us */
    uint16_t revision;  /* another one after each change; never 0 */
    uint8_t downgrade_n;
    uint8_t forecast_alert;
    uint8_t alerts[PROTO_ALERTS_MAX];
    char selector[PROTO_NAME_MAX];
    char label[PROTO_NAME_MAX];
    char downgrade[PROTO_NAME_MAX]; /* the cheaper model of auto_downgrade */
    uint64_t models_bytes;          /* 0: it counts all models */
    uint8_t models[PROTO_PATTERNS_BYTES]; /* for each pattern a length byte and the text */
    int64_t since_us;                     /* it counts from then on (forecast.h) */
    uint32_t team;                        /* of a `*` budget for one team; else 0 */
    uint8_t replaceable;                  /* see budget_default.h */
    uint8_t may_add;                      /* likewise */
    uint16_t raise_round;                 /* see budget_raise.h */
    int64_t recounted_us;                 /* see forecast.h */
};

/* The models that auto_downgrade budgets of the org name, and how many budgets name each; 0: the
 * place is free. */
struct core_rules {
    uint32_t bindings, live_bindings; /* the last number given out; how many there are */
    uint32_t uses[CORE_DOWNGRADES_MAX];
    uint8_t model_n[CORE_DOWNGRADES_MAX];
    uint8_t pad[1];
    char model[CORE_DOWNGRADES_MAX][PROTO_NAME_MAX];
};

enum { CORE_PIECE_BYTES = 1024 };
struct core_long_text {
    uint32_t n;
    uint8_t hash[4];
};

/* The fields of proto_guardrail_row. */
struct core_guardrail {
    struct core_long_text words;
    uint32_t bound, pii_kinds, where;
    uint8_t action[PROTO_DETECTOR_COUNT];
    uint8_t bare_phones, restore, always, name_n, moderator_n;
    char name[PROTO_NAME_MAX];
    char moderator[PROTO_NAME_MAX];
    uint8_t spare_examples, moderate_answers;
    uint8_t whole_request; /* 0: see core_guardrail_completed */
    uint8_t is_undecided;  /* Nobody has chosen that personal data is left out of whole_request. */
    uint8_t inherit_words;
    uint8_t chosen; /* The set of detectors that somebody has set since they can be inherited. */
    uint8_t pad[2];
};

struct core_binding {
    struct core_long_text prompt;
    uint32_t number, subject, guardrail; /* guardrail 0: none */
    uint8_t scope;
    uint8_t pad[3];
};

struct core_budget_index {
    uint32_t n;
    uint32_t budget[CORE_BUDGETS_PER_SUBJECT];
};

enum {
    CORE_WINDOW_RANKS = 6, /* proto_window_rank, from 1 */
    CORE_LIMIT_INDEX_FAN = 16,
};
/* A node of the limit index: the highest limit below it for each rank of window. */
struct core_limit_index {
    uint16_t children; /* a bit for each that exists */
    uint8_t pad[6];
    int64_t limit[CORE_WINDOW_RANKS]; /* -1: none */
};

struct core_counter {
    int64_t spent, held, overrun;
    int64_t unconfirmed,
        growing;           /* parts of `held`: of unconfirmed holds, of open ones that grow */
    int64_t raised;        /* soft and hard limit are higher by this, for this counter alone */
    int64_t used_until_us; /* end of its window, or a later end of one of its holds; on the clock */
    int64_t alert_at;      /* `spent` reaches the next threshold (threshold.h) */
    uint32_t open;         /* holds whose amount is in `held` */
    uint16_t times_set;    /* group.times_set when counter.c last looked for money spent ahead */
    uint16_t revision;     /* of the budget, when alert_at was computed */
    uint8_t told;          /* thresholds up to this percentage need no alert */
    uint8_t refused;       /* a refusal counts as 100 % */
    uint8_t forecast_told; /* it has had its alert of the kind forecast */
    uint8_t mailed;        /* enum core_mailed (budget_mail.h) */
    uint8_t admitted_bits; /* size of its last hold; 0: it has refused a call since (refusing.h) */
    uint8_t pad[1];
    uint16_t raise_round; /* of the budget, when `raised` was set (budget_raise.h) */
    int64_t covered; /* the part of `held` that was set aside (aside.h) */
    int64_t written_off; /* the part of `spent` that nobody was charged (write_off.h) */
    int64_t raised_by_lead; /* the part of `raised` that a team's lead has added (lead_raise.h) */
    int64_t optional;       /* the optional parts in `held` (optional.h) */
};

/* Names a counter. Its bytes are also the end of the counter's key. */
struct core_counter_ref {
    uint32_t budget, generation;
    struct core_short_hash instance; /* of the name, for a `*` budget; else zero */
    int64_t start_us;                /* of the window that it began in */
};

struct core_streak {
    int64_t keep_until_us;
    int64_t since_us;            /* of the first refusal */
    int64_t least, limit;        /* the smallest refused amount, and the limit that refused it */
    struct core_short_hash next; /* the next instance in the list of a `*` budget */
    uint32_t listed;             /* in the head of that list: its length */
    uint8_t calls, refusing;
    uint8_t usual_bits; /* the counter's admitted_bits before the streak */
    uint8_t name_n;
    char name[PROTO_NAME_MAX];
};

struct core_mailed_refusal {
    int64_t keep_until_us;
    int64_t limit; /* that has refused the call */
    uint8_t step;  /* enum core_mailed (budget_mail.h) */
    uint8_t pad[7];
};

struct core_mail_count {
    int64_t keep_until_us;
    uint32_t n;
    uint8_t pad[4];
};

struct core_name {
    int64_t keep_until_us;
    uint32_t counters; /* that it has, as long as it was charged nothing */
    uint8_t charged;   /* at least once */
    uint8_t text_n;
    uint8_t pad[2];
    char text[PROTO_NAME_MAX];
};

struct core_limit_subject {
    uint32_t subject;
    uint8_t scope, selector_n;
    uint8_t pad[2];
    char selector[PROTO_NAME_MAX];
};

struct core_target_limit {
    struct core_limit limit;
    struct core_limit_subject of;
    uint32_t models_bytes;                /* 0: it counts all models */
    uint8_t models[PROTO_PATTERNS_BYTES]; /* as in a budget, but sorted and without repeats */
};

struct core_target_index {
    uint32_t n;
    uint32_t limit[CORE_TARGET_LIMITS_PER_SUBJECT];
};

struct core_tried {
    int64_t keep_until_us;
    uint32_t n;
    uint8_t pad[4];
    struct core_short_hash rate[CORE_HOLD_TARGET_LIMITS]; /* core_rate_ref.instance of each */
};

/* What a rate has counted in a second, and in some seconds in a row. */
struct __attribute__((packed, aligned(4))) core_rate_step {
    int64_t tokens;
    uint32_t calls;
};
struct core_rate_steps {
    int64_t last; /* the newest of these, in seconds. The others are those before it */
    struct core_rate_step in[CORE_STEPS_IN_RECORD];
};

/* Names a rate. Its bytes are also the end of the keys of its records. */
struct core_rate_ref {
    uint32_t of;     /* a limit's scope, or CORE_RATE_OF_BUDGET: of mode throttle */
    uint32_t number; /* of the team, key, member or budget; for a customer, of the limit */
    struct core_short_hash instance; /* of the name, for a `*` limit or budget; else zero */
};
enum {
    CORE_RATE_OF_BUDGET = 0x100,
    /* From PROTO_LEVEL_TOKENS on. An org's own limit on tokens that skips cache reads counts apart from
     * the operator's, which does not skip them. */
    CORE_RATE_OF_ORG_APART = 0x101,
    /* From the same level on, a hold adds these bits to `of` in its copy. They name no other rate. */
    CORE_RATE_SKIPS_CACHE = 0x10000, /* the call's cache reads do not count */
    CORE_RATE_UNEXTENDED = 0x20000,  /* its extends do not count */
    /* From PROTO_LEVEL_RATE_MODELS on: a target limit's rate, which `instance` alone names. */
    CORE_RATE_OF_TARGET = 0x102,
    /* From PROTO_LEVEL_RATE_PLACES on, a further bit in a hold's copy: its reserve has counted a call. */
    CORE_RATE_TOOK_PLACE = 0x40000,
};
struct core_hold_rate {
    struct core_rate_ref ref;
    uint32_t tokens;       /* that reserve and extends have counted, */
    uint32_t last, last_s; /* ... the last of them so many, in this second */
};

enum core_hold_state { /* hold.h draws how they follow each other */
                       CORE_HOLD_OPEN = 1,
                       CORE_HOLD_UNCONFIRMED = 2,
                       CORE_HOLD_ASSUMED = 3,
                       CORE_HOLD_WAIVED = 4,
};

/* A price_row: the caller named no model. It says what the call cost, at most what it holds. */
#define CORE_ROW_TOLD UINT32_MAX

/* From PROTO_LEVEL_OTHERS on, a hold adds this bit to `candidate` if it has a *part* for each counter:
 * the amount that it holds there (budget_others.h), or CORE_PART_ALL. */
enum { CORE_HOLD_HAS_PARTS = 0x80, CORE_PART_ALL = -1 };
/* With this bit in `candidate`, a child key has made the hold. Its number follows the parts. */
enum { CORE_HOLD_HAS_CHILD = 0x40 };
/* From PROTO_LEVEL_LOST_EDGES on, two more bits of `candidate` are the state of its lease (lease.h). */
enum core_lease {
    CORE_LEASE_NONE = 0,
    CORE_LEASE_FRESH = 0x10,
    CORE_LEASE_SILENT = 0x20,
    CORE_LEASE_LAPSED = 0x30,
};
enum { CORE_HOLD_LEASE_BITS = 0x30, CORE_HOLD_CANDIDATE_BITS = 0x03 };
_Static_assert(PROTO_MAX_candidate <= CORE_HOLD_CANDIDATE_BITS + 1, "a candidate's number fits");
/* From PROTO_LEVEL_SHRINK on, this bit of `candidate` says that an extend has lowered the hold. */
enum { CORE_HOLD_HAS_SHRUNK = 0x08 };
/* From PROTO_LEVEL_OPTIONAL on, with this bit of `candidate`, the struct below follows the number of
 * the child key, or stands in its place (optional.h). */
enum { CORE_HOLD_HAS_OPTIONAL = 0x04 };
struct core_hold_optional {
    int64_t held;    /* the part of the open hold that is optional */
    int64_t freed;   /* what the hold gave back when it became unconfirmed */
    uint8_t is_kept; /* the org had the strict ceiling at the reserve, so nothing is freed */
    uint8_t pad[7];
};
enum { CORE_HOLD_OPTIONAL_WORDS = sizeof(struct core_hold_optional) / sizeof(int64_t) };

/* The amount held is from_promo + from_available; `extended` is its change since the reserve.
 * Followed by the counters of the budgets, then by their parts if it has any (core_hold_parts), then
 * by the counters of the limits on calls and tokens (core_hold_rates). */
struct core_hold {
    struct core_short_hash digest; /* of the reserve's bytes */
    struct core_short_hash token;
    uint64_t index; /* of the reserve */
    int64_t created_us, deadline_us;
    /* UNCONFIRMED: when the machine ends it. ASSUMED, WAIVED: when it did. OPEN: when its lease takes
     * the next step, or 0. */
    int64_t end_us;
    int64_t from_promo, from_available, extended;
    /* ASSUMED: charged; the rest of the amount is the fee. Before that: 0, or CORE_HOLD_OF_BATCH. */
    int64_t assumed_cost;
    uint32_t ordinal, team, key, price_version, price_row;
    uint8_t state, candidate, counters;
    uint8_t grows : 1;  /* it will be extended: reserves leave room for it */
    uint8_t scarce : 1; /* the org had CORE_OPEN_HOLDS_SCARCE open holds when it was made */
    uint8_t rates : 6;
    struct core_counter_ref counter[];
};

enum core_closed_state {
    CORE_CLOSED_REFUSED = 1,   /* the reserve was refused */
    CORE_CLOSED_CANCELLED = 2, /* a release came before its reserve */
    CORE_CLOSED_SETTLED = 3,
    CORE_CLOSED_RELEASED = 4,
};

/* The outcome of a hold, to answer retries with. Amounts as in the settled shape. In the table
 * `closed`, counted_bytes follow it (counted.h). */
struct core_closed {
    struct core_short_hash digest; /* of the reserve's bytes; zero if cancelled */
    struct core_short_hash token;
    uint64_t index; /* of the reserve; if cancelled, of the release */
    int64_t keep_until_us, deadline_us;
    int64_t amount; /* in the reserve's answer */
    int64_t cost, fee, released, written_off;
    int64_t adjusted_usage, adjusted_fees;
    int64_t paid_promo;    /* the part that promo paid: an adjust gives it back to promo */
    uint64_t settle_index; /* 0: not settled */
    uint32_t settle_ordinal;
    uint32_t ordinal, team, key, price_version;
    uint16_t code; /* of the reserve */
    uint8_t state, candidate, flags;
    uint8_t replaced;  /* by another reserve of the same call */
    uint8_t by_option; /* as in the settled shape */
    uint8_t pad[3];
    uint16_t counted_bytes;
};

/* What was written off for one model at one provider, without a day's break. Times of day. */
struct core_route_write_off {
    int64_t since_us, last_us; /* last_us 0: the place is free */
    int64_t amount;
    struct proto_uuid hold; /* the last one */
    uint32_t calls;
    uint8_t model_n, provider_n;
    uint8_t pad[2];
    char model[PROTO_NAME_MAX];
    char provider[PROTO_NAME_MAX];
};
enum { CORE_WRITE_OFF_ROUTES = 4 };
struct core_write_offs {
    struct core_route_write_off route[CORE_WRITE_OFF_ROUTES];
};

/* A restore or survivor (restores.h). The log is silent from from_us to until_us. */
struct core_restore {
    uint64_t index;
    int64_t from_us, until_us; /* until_us 0: no batch has followed yet */
    uint8_t survivor;
    uint8_t pad[7];
};
enum { CORE_RESTORES_KEPT = 8 };
struct core_restores {
    uint64_t count;                                 /* of all that were ever recorded */
    struct core_restore latest[CORE_RESTORES_KEPT]; /* the newest first; index 0: none */
};

/* The outcome of a command under its id, to answer retries with. */
struct core_done {
    struct core_short_hash digest;
    uint64_t index;
    int64_t keep_until_us;
    uint32_t number; /* of the created shape */
    uint16_t code;
    uint8_t shape;
    uint8_t flags; /* that only a retry gets; from PROTO_LEVEL_REPEATS on */
};

/* The call that was made for a client's Idempotency-Key. */
struct core_idempotency {
    struct proto_uuid hold;
    int64_t keep_until_us;
};

struct core_reference {
    uint64_t index;
};

struct core_service {
    struct proto_hash cred;
    int64_t created_us;
    uint32_t rights; /* enum proto_service_right */
    uint8_t revoked, name_n;
    uint8_t pad[2];
    char name[PROTO_NAME_MAX];
};

struct core_token {
    int64_t created_us, expires_us;
    uint32_t sessions, sessions_day; /* started on this day, counted from 1970 */
    uint8_t role, revoked, public_n, label_n;
    uint32_t user; /* who made it; 0: no user */
    char public[PROTO_PUBLIC_MAX];
    char label[PROTO_NAME_MAX];
};

enum core_login_kind {
    CORE_LOGIN_TOKEN = 1,
    CORE_LOGIN_LINK,
    CORE_LOGIN_USED_LINK,
    CORE_LOGIN_SESSION,
    CORE_LOGIN_INVITE
};
struct core_login {
    struct proto_uuid org;     /* none: the role is operator */
    struct proto_hash root;    /* the admin token or operator token that it comes from */
    int64_t made_us, until_us; /* on the clock */
    uint32_t token;            /* number of that admin token; 0: it comes from the operator's */
    uint32_t opened[CORE_OPENED_MAX]; /* numbers of orgs, the latest first */
    uint8_t kind, role;               /* role: none for a user, whose record has it */
    uint8_t method;                   /* of a user's link or session: enum proto_sign_in */
    uint8_t pad[1];
    uint32_t user;   /* whose link or session it is; 0: no user's */
    uint32_t serial; /* its number among those of the user, or the invitation's number */
};

/* ---- people ---- */
struct core_people {
    uint32_t users, invites;                /* the last number given out */
    uint32_t live_users, owners, sso_users; /* how many there are */
    uint32_t invites_today, invites_day;    /* tried on this day, counted from 1970 */
    uint16_t key_days;                      /* these four as in people_set */
    uint8_t invite_days, sso_only, title_n;
    uint8_t signed_up; /* org_found has made the org */
    uint8_t see_own;   /* from PROTO_LEVEL_SIGHT on: members_see is `own` */
    uint8_t pad[5];
    char title[PROTO_NAME_MAX];
    /* From PROTO_LEVEL_LEAVERS on (standing.h). Both are on the clock. */
    int64_t sso_only_us; /* when sso_only began; 0: it is off, or began below that level */
    int64_t lapsed_us;   /* earlier settings have stopped the users with a seen_us below this */
    /* On the clock: when the org's SCIM tokens began to work without a long gap, and when they end. */
    int64_t scim_from_us, scim_until_us;
    /* From PROTO_LEVEL_KEY_DAYS on: earlier key_days have stopped the users with an sso_us below this. */
    int64_t idle_us;
    /* From PROTO_LEVEL_ATTENTION on. */
    uint32_t first_outage; /* the latest alert about an outage that is still open (outage.h) */
    uint8_t budget_mails;  /* as in people_set */
    uint8_t pad_end[3];
};

struct core_user_session {
    int64_t made_us; /* on the clock */
    uint32_t serial; /* 0: the place is free */
    uint8_t method, ip_n;
    uint8_t pad[2];
    uint8_t ip[PROTO_IP_MAX];
};

/* The audit record has 24 bits for a user's number. */
enum { CORE_USER_NUMBER_MAX = 0xffffff };
struct core_user {
    /* What each call with a personal key reads comes first. */
    uint32_t team;
    uint8_t role;    /* 0: removed */
    uint8_t sso;     /* has an identity */
    uint8_t no_rule; /* as the stop of that name (proto/message/people.h) */
    uint8_t budgets; /* own ones */
    int64_t sso_us;  /* on the clock: last sign-in by SSO */
    int64_t joined_us, signed_in_us;
    int64_t mailed_us; /* on the clock: last mail that link_ask allowed */
    int64_t spent;     /* by the personal keys that were revoked */
    struct proto_hash person, identity, password;
    /* The org's last numbers when the user joined. What was made before stays dead. */
    uint32_t tokens_before, invites_before;
    uint32_t sessions, links; /* the last serial given out */
    uint32_t link[2];         /* serials of the valid ones: by mail, from the operator */
    uint32_t changes_hour;
    uint16_t changes; /* in that hour (allowance.h) */
    uint8_t keys_n, name_n;
    uint32_t keys[CORE_PERSONAL_KEYS_MAX];
    struct core_user_session session[CORE_USER_SESSIONS]; /* by serial, modulo their number */
    uint8_t name[PROTO_SEALED_NAME_MAX];
    /* From PROTO_LEVEL_LEAVERS on (standing.h, notice.h). */
    int64_t seen_us;  /* on the clock: the joining, or the last sign-in of any kind */
    int64_t told_us;  /* on the clock: the stop that the last notice was about */
    uint32_t notices; /* the last serial given out */
    uint8_t detached; /* has lost the identity, and has not signed in since */
    uint8_t blocked;  /* from PROTO_LEVEL_ACCESS on */
    uint8_t scim_deleted; /* from PROTO_LEVEL_USER_NAMES on: SCIM has removed the user */
    uint8_t made_keys;    /* from PROTO_LEVEL_MAKERS on: has ever made a shared key */
    /* On the clock: when SCIM has last called the user active; until when that counts. 0: it does not. */
    int64_t scim_us, scim_until_us;
    uint8_t lead, finance; /* from PROTO_LEVEL_SIGHT on; as in member_set */
    uint8_t pad[6];
};

struct core_address {
    uint32_t user;   /* also a removed one; 0: there never was one */
    uint32_t invite; /* the latest one */
    uint16_t sealed_n;
    uint8_t sealed[PROTO_SEALED_ADDRESS_MAX];
};

struct core_user_ref {
    struct proto_uuid org;
    uint32_t user;
    uint8_t credited; /* of a person: has had a sign-up credit (plan.h) */
    uint8_t pad[3];
};

struct core_invite {
    struct proto_hash person, seed;
    int64_t created_us, until_us; /* on the clock */
    uint32_t team;
    uint32_t user, token; /* who made it, as in core_audit */
    uint32_t item;        /* its mail in the outbox; 0: none */
    uint8_t role, state, mail, note_n;
    uint8_t by_operator;
    uint8_t lead, finance; /* from PROTO_LEVEL_INVITE_FLAGS on */
    uint8_t pad[1];
    char note[PROTO_NAME_MAX];
};

/* Times on the clock. */
struct core_attempt {
    int64_t failed_us; /* the last wrong password */
    int64_t mailed_us; /* the last mail for signing up */
    uint32_t failures;
    uint8_t pad[4];
};

/* A head (head.h). Its hash follows from these and the cluster. */
struct core_head {
    uint32_t number, pad;
    uint64_t first, last;
    int64_t time_us;
    struct proto_hash root, previous;
};
/* Number 0 of that table: the next head as far as it is known. */
struct core_heads {
    uint32_t zero, pad;
    uint32_t heads,
        posted; /* numbers of the latest one; of the latest that the courier has posted */
    uint64_t first;
    int64_t due_us; /* on the clock; 0: the tree is empty */
    struct proto_hash latest;
    struct proto_tree tree;
};

struct core_site {
    struct proto_hash vault;
    uint32_t sign_ups, sign_ups_day; /* on this day, counted from 1970 */
    int64_t raised_us; /* on the clock: when PROTO_LEVEL_LEAVERS came; 0: before this record */
    uint32_t next_org, next_user; /* so many the search for due notices has passed (notice.h) */
    uint32_t providers_version;   /* the newest one of the shared providers (providers.c) */
    uint8_t pad[4];
    struct core_long_text providers[PROTO_PROVIDERS_KEPT];
};

struct core_blocked {
    int64_t since_us;
    uint8_t name_n;
    uint8_t pad[7];
    char name[PROTO_NAME_MAX];
};

/* Followed by the id, then by the text. */
struct core_note {
    int64_t created_us;
    uint16_t text_n;
    uint8_t id_n;
    uint8_t pad[5];
    char bytes[];
};

struct core_channel {
    struct core_short_hash code; /* that confirms the address; none: it needs none */
    int64_t created_us;
    uint32_t next; /* number of the org's next channel; 0: none */
    uint16_t sealed_n;
    uint8_t kind, confirmed, label_n, hint_n;
    uint8_t pad[2];
    uint32_t failed_item; /* of the last attempt, if it failed. From PROTO_LEVEL_CREDIT on */
    char label[PROTO_NAME_MAX];
    char hint[PROTO_NAME_MAX];
    uint8_t sealed[PROTO_SEALED_MAX];
};

/* The fields of proto_alert_row. */
struct core_alert {
    int64_t time_us, keep_until_us; /* the second one on the clock */
    int64_t reset_us, spent, limit;
    uint32_t budget, subject;
    uint8_t kind, scope, window, percent, refused, last, label_n, name_n;
    char label[PROTO_NAME_MAX];
    char name[PROTO_NAME_MAX];
    int64_t forecast, runs_out_us;
    uint32_t next_outage; /* goes on from core_people.first_outage; 0: the list ends */
    uint8_t pad[4];
};

/* PROTO_TROUBLE_FIELDS. It is kept as long as its alert. */
struct core_trouble {
    int64_t keep_until_us, since_us;
    uint16_t text_n, advice_n;
    uint8_t severity;
    uint8_t pad[3];
    char text[PROTO_ATTENTION_TEXT_MAX];
    char advice[PROTO_ATTENTION_TEXT_MAX];
};

struct core_operator_org {
    uint8_t name_n; /* 0: the courier has no such setting */
    uint8_t pad[7];
    char name[PROTO_NAME_MAX]; /* or a UUID */
};

/* Where a setting was last seen (proto/message/lone.h). The key is the setting's name. */
struct core_setting {
    uint64_t machine; /* 0: the setting is forgotten */
    uint8_t place_n;
    uint8_t pad[7];
    char place[PROTO_NAME_MAX];
};

enum core_item_kind { CORE_ITEM_ALERT, CORE_ITEM_INVITE, CORE_ITEM_OWNER, CORE_ITEM_NOTICE };
struct core_outbox_item {
    int64_t due_us; /* on the clock; dead: when its alert is forgotten */
    uint32_t alert; /* its subject: the number of an alert, invitation or notice */
    uint32_t channel;  /* of an alert; for an owner or a notice: that user */
    uint32_t attempts; /* that have failed */
    uint8_t dead, note_n;
    uint8_t kind; /* enum core_item_kind */
    uint8_t share; /* enum proto_alert_share, from PROTO_LEVEL_ALERT_SHARES on */
    char note[PROTO_NAME_MAX];
};

enum { CORE_SHARES = 24 }; /* This leaves room for further scopes. */
enum core_drop_cause { CORE_DROP_DAILY_LIMIT, CORE_DROP_FULL_OUTBOX, CORE_DROP_CAUSES };
struct core_drops {
    int64_t since_us, last_us;
    uint32_t n;
    uint32_t shares; /* a bit for each share that has had a drop */
};
struct core_shares {
    int64_t day;                  /* counted from 1970 */
    uint32_t alerts[CORE_SHARES]; /* written on that day */
    uint32_t items[CORE_SHARES];  /* in the outbox */
    struct core_drops drops[CORE_DROP_CAUSES];
};

enum { CORE_LABEL_SHARERS = 31 };
struct core_label {
    uint32_t number[CORE_LABEL_SHARERS]; /* 0: a free place */
    uint32_t is_crowded;                 /* More records have had the label than `number` holds. */
};

struct core_progress {
    uint32_t indexed_keys, indexed_budgets; /* The table `label` covers these and lower numbers. */
    uint32_t swept_budgets;                 /* The search for expired runs goes on after this one. */
    uint32_t more_changes, changes_hour;    /* The changes beyond core_org.changes (allowance.h). */
};

/* Followed by the price points. */
struct core_price {
    uint32_t max_input, max_output, points;
    uint8_t model_n;
    uint8_t pad[3];
    char model[PROTO_NAME_MAX];
    struct proto_point point[];
};

/* Followed by the texts before, after, reason. */
struct core_audit {
    uint64_t index;
    int64_t time_us;
    uint16_t before_n, after_n, reason_n;
    uint8_t kind, role, ip_n;
    uint8_t user[3]; /* big-endian: who sent it, or made that token; 0: no user */
    uint32_t token; /* the admin token that it came from; 0: none */
    uint8_t actor[8];
    uint8_t ip[PROTO_IP_MAX];
    char text[];
};

/* Records that have grown: X(table, type, feature level, size before that level), the newest first.
 * Zero in the new fields must mean "as before", and they stay zero below that level. In memory a
 * record has its whole size. It is stored in the smallest size that leaves out only zeros. So all
 * nodes store equal bytes, and older programs can read them until the level is raised.
 * A record with a tail (key, hold, price, audit) cannot grow so: it gets a second table or tail. */
#define CORE_GROWN(X)                                                                              \
    X(budget, core_budget, PROTO_LEVEL_RECOUNT, 984)                                               \
    X(org, core_org, PROTO_LEVEL_OPTIONAL, 696)                                                    \
    X(counter, core_counter, PROTO_LEVEL_OPTIONAL, 104)                                            \
    X(org, core_org, PROTO_LEVEL_CEILING, 688)                                                     \
    X(counter, core_counter, PROTO_LEVEL_LEADS, 96)                                                \
    X(user, core_user, PROTO_LEVEL_SIGHT, 784)                                                     \
    X(counter, core_counter, PROTO_LEVEL_WRITE_OFFS, 88)                                           \
    X(budget, core_budget, PROTO_LEVEL_TEAM_DEFAULTS, 976)                                         \
    X(cuts, core_cuts, PROTO_LEVEL_STOPPED, 120)                                                   \
    X(org, core_org, PROTO_LEVEL_CHILDREN, 664)                                                    \
    X(counter, core_counter, PROTO_LEVEL_CHILDREN, 80)                                             \
    X(people, core_people, PROTO_LEVEL_ATTENTION, 208)                                             \
    X(alert, core_alert, PROTO_LEVEL_ATTENTION, 328)                                               \
    X(site, core_site, PROTO_LEVEL_PROVIDERS, 56)                                                  \
    X(billing, core_billing, PROTO_LEVEL_BY_HAND, 328)                                             \
    X(people, core_people, PROTO_LEVEL_KEY_DAYS, 200)                                              \
    X(scim_entry, core_scim_entry, PROTO_LEVEL_USER_NAMES, 1176)                                   \
    X(org, core_org, PROTO_LEVEL_DEBT, 640)                                                        \
    X(month, core_month, PROTO_LEVEL_DEBT, 152)                                                    \
    X(billing, core_billing, PROTO_LEVEL_DEBT, 256)                                                \
    X(payment, core_payment, PROTO_LEVEL_DEBT, 1152)                                               \
    X(cred, core_cred, PROTO_LEVEL_OWN_BATCHES, 24)                                                \
    X(people, core_people, PROTO_LEVEL_LEAVERS, 168)                                               \
    X(user, core_user, PROTO_LEVEL_LEAVERS, 744)                                                   \
    X(site, core_site, PROTO_LEVEL_LEAVERS, 40)                                                    \
    X(budget, core_budget, PROTO_LEVEL_BILLING, 968)                                               \
    X(alert, core_alert, PROTO_LEVEL_BILLING, 312)                                                 \
    X(org, core_org, PROTO_LEVEL_BILLING, 584)                                                     \
    X(budget, core_budget, PROTO_LEVEL_PEOPLE, 456)                                                \
    X(login, core_login, PROTO_LEVEL_PEOPLE, 136)                                                  \
    X(org, core_org, PROTO_LEVEL_CREDIT, 560)                                                      \
    X(guardrail, core_guardrail, PROTO_LEVEL_GUARDS, 288)                                          \
    X(org, core_org, PROTO_LEVEL_REVOKED_KEYS, 552)

/* The size in memory of a value that was stored with vlen bytes. */
static inline size_t core_record_whole(unsigned table, size_t vlen)
{
#define X(name, type, level, before)                                                               \
    if (table == CORE_TABLE_##name && vlen == (before))                                            \
        return sizeof(struct type);
    CORE_GROWN(X)
#undef X
    return vlen;
}
/* The reverse. */
static inline size_t core_record_stored(unsigned table, const void *value, size_t vlen)
{
#define X(name, type, level, before)                                                               \
    if (table == CORE_TABLE_##name && vlen > (before) &&                                           \
        proto_zero((const uint8_t *)value + (before), (uint32_t)(vlen - (before))))                \
        vlen = (before);
    CORE_GROWN(X)
#undef X
    return vlen;
}

_Static_assert(sizeof(struct core_group) == 384, "group record");
_Static_assert(sizeof(struct core_org) == 704, "org record");
_Static_assert(sizeof(struct core_month) == 160, "month record");
_Static_assert(sizeof(struct core_zone) == 1096, "zone record");
_Static_assert(sizeof(struct core_cred) == 32, "cred record");
_Static_assert(sizeof(struct core_public) == 24, "public record");
_Static_assert(sizeof(struct core_team) == 208, "team record");
_Static_assert(sizeof(struct core_apikey) == 424, "key record");
_Static_assert(sizeof(struct core_budget) == 992, "budget record");
_Static_assert(sizeof(struct core_rules) == 408, "rules record");
_Static_assert(sizeof(struct core_guardrail) == 296, "guardrail record");
_Static_assert(sizeof(struct core_binding) == 24, "binding record");
_Static_assert(sizeof(struct core_budget_index) == 36, "budget index record");
_Static_assert(sizeof(struct core_limit_index) == 56, "limit index record");
_Static_assert(sizeof(struct core_counter) == 112, "counter record");
_Static_assert(sizeof(struct core_counter_ref) == 32, "a hold's counter");
_Static_assert(sizeof(struct core_streak) == 184, "streak record");
_Static_assert(sizeof(struct core_mailed_refusal) == 24, "mailed refusal record");
_Static_assert(sizeof(struct core_mail_count) == 16, "mail count record");
_Static_assert(sizeof(struct core_name) == 144, "name record");
_Static_assert(sizeof(struct core_limit) == 20, "limit record");
_Static_assert(sizeof(struct core_limit_subject) == 136, "limit's subject record");
_Static_assert(sizeof(struct core_target_limit) == 664, "target limit record");
_Static_assert(sizeof(struct core_target_index) == 132, "target index record");
_Static_assert(sizeof(struct core_tried) == 272, "tried record");
_Static_assert(CORE_HOLD_RATES < 64, "core_hold.rates has six bits");
_Static_assert(sizeof(struct core_limited) == 64, "a limit and its rate: a line of the cache");
_Static_assert(sizeof(struct core_rate) == 40, "rate record");
_Static_assert(sizeof(struct core_rate_steps) == 104, "steps record");
_Static_assert(sizeof(struct core_hold_rate) == 36, "a hold's rate");
_Static_assert(sizeof(struct core_hold_optional) == 24, "a hold's optional part");
_Static_assert(sizeof(struct core_hold) == 120, "hold record");
_Static_assert(sizeof(struct core_closed) == 160, "closed record");
_Static_assert(sizeof(struct core_write_offs) == 1216, "write_offs record");
_Static_assert(sizeof(struct core_restores) == 264, "restores record");
_Static_assert(sizeof(struct core_done) == 40, "command record");
_Static_assert(sizeof(struct core_idempotency) == 24, "idempotency record");
_Static_assert(sizeof(struct core_price) == 144, "price record");
_Static_assert(sizeof(struct core_audit) == 56, "audit record");
_Static_assert(sizeof(struct core_service) == 176, "service record");
_Static_assert(sizeof(struct core_token) == 176, "token record");
_Static_assert(sizeof(struct core_login) == 144, "login record");
_Static_assert(sizeof(struct core_people) == 216, "people record");
_Static_assert(sizeof(struct core_user) == 792, "user record");
_Static_assert(sizeof(struct core_address) == 304, "address record");
_Static_assert(sizeof(struct core_user_ref) == 24, "person and identity records");
_Static_assert(sizeof(struct core_invite) == 232, "invite record");
_Static_assert(sizeof(struct core_attempt) == 24, "attempt record");
_Static_assert(sizeof(struct core_head) == 96, "head record");
_Static_assert(sizeof(struct core_heads) == 1096, "the open tree");
_Static_assert(sizeof(struct core_site) == 192, "site record");
_Static_assert(sizeof(struct core_blocked) == 144, "blocked record");
_Static_assert(sizeof(struct core_model_list) == 4, "model_list record");
_Static_assert(sizeof(struct core_note) == 16, "note record");
_Static_assert(sizeof(struct core_channel) == 1320, "channel record");
_Static_assert(sizeof(struct core_alert) == 336, "alert record");
_Static_assert(sizeof(struct core_trouble) == 824, "trouble record");
_Static_assert(sizeof(struct core_operator_org) == 136, "operator_org record");
_Static_assert(sizeof(struct core_setting) == 144, "setting record");
_Static_assert(sizeof(struct core_outbox_item) == 152, "item record");
_Static_assert(sizeof(struct core_shares) == 248, "shares record");
_Static_assert(sizeof(struct core_label) == 128, "label record");
_Static_assert(sizeof(struct core_progress) == 20, "progress record");
_Static_assert(sizeof(struct proto_point) == 16, "price points are stored as they are");
_Static_assert(sizeof(struct core_hold) + sizeof(uint64_t) + sizeof(struct core_hold_optional) +
                       CORE_HOLD_COUNTERS_ALL *
                           (sizeof(struct core_counter_ref) + sizeof(int64_t)) +
                       CORE_HOLD_RATES * sizeof(struct core_hold_rate) <=
                   CORE_VALUE_MAX,
               "the largest hold");
_Static_assert(sizeof(struct core_apikey) + (PROTO_MAX_allowed + 1) * (1 + PROTO_NAME_MAX) <=
                   CORE_VALUE_MAX,
               "the largest key");
_Static_assert(sizeof(struct core_price) + PROTO_MAX_point * sizeof(struct proto_point) <=
                   CORE_VALUE_MAX,
               "the largest price");

static inline struct core_short_hash core_short_hash_of(const struct proto_hash *h)
{
    struct core_short_hash out;
    memcpy(out.b, h->b, sizeof out.b);
    return out;
}
static inline bool core_short_hash_eq(const struct core_short_hash *a,
                                      const struct core_short_hash *b)
{
    return memcmp(a->b, b->b, sizeof a->b) == 0;
}
static inline struct proto_str core_str(const char *p, size_t n)
{
    return (struct proto_str){p, (uint32_t)n};
}
static inline struct proto_str core_note_id(const struct core_note *n)
{
    return core_str(n->bytes, n->id_n);
}
static inline struct proto_str core_note_text(const struct core_note *n)
{
    return core_str(n->bytes + n->id_n, n->text_n);
}
/* a + b for b >= 0; INT64_MAX where the sum is larger. */
static inline int64_t core_add_capped(int64_t a, int64_t b)
{
    int64_t sum;
    return __builtin_add_overflow(a, b, &sum) ? INT64_MAX : sum;
}
static inline bool core_apikey_expired(const struct core_apikey *key, int64_t now_us)
{
    return key->expires_us != 0 && now_us >= key->expires_us;
}
/* It belongs to a batch that has not ended. */
enum { CORE_HOLD_OF_BATCH = -1 };
static inline bool core_hold_is_batch(const struct core_hold *h)
{
    return h->assumed_cost == CORE_HOLD_OF_BATCH;
}
/* The hold can no longer change. */
static inline bool core_hold_dead(const struct core_hold *h, int64_t clock_us)
{
    return h->state >= CORE_HOLD_ASSUMED && h->end_us + CORE_LATE_WINDOW_US < clock_us;
}
/* No result depends on the counter any more. It is kept for CORE_COUNTER_KEEP_US after its last use
 * for two reasons. Its holds may change it until CORE_LATE_WINDOW_US after their end. And
 * used_until_us may be too early: a change of the org's billing day, or of the window of a `*`
 * budget, makes windows up to a month longer without a change of each counter. */
static inline bool core_counter_dead(const struct core_counter *c, int64_t clock_us)
{
    return c->open == 0 && core_add_capped(c->used_until_us, CORE_COUNTER_KEEP_US) < clock_us;
}
/* The newest second counts no more: so many seconds have begun after it. */
static inline bool core_rate_is_old(int64_t step, int64_t clock_us)
{
    return step + CORE_RATE_STEPS < clock_us / 1000000;
}
static inline bool core_rate_dead(const struct core_rate *r, int64_t clock_us)
{
    return r->open == 0 && core_rate_is_old(r->step, clock_us);
}
static inline uint8_t core_hold_candidate(const struct core_hold *h)
{
    return h->candidate & CORE_HOLD_CANDIDATE_BITS;
}
static inline enum core_lease core_hold_lease(const struct core_hold *h)
{
    return (enum core_lease)(h->candidate & CORE_HOLD_LEASE_BITS);
}
static inline unsigned core_hold_parts_n(const struct core_hold *h)
{
    return h->candidate & CORE_HOLD_HAS_PARTS ? h->counters : 0;
}
static inline int64_t *core_hold_parts(const struct core_hold *h)
{
    return (int64_t *)(uintptr_t)&h->counter[h->counters];
}
static inline bool core_hold_is_part(const struct core_hold *h, unsigned i)
{
    return (h->candidate & CORE_HOLD_HAS_PARTS) && core_hold_parts(h)[i] != CORE_PART_ALL;
}
static inline bool core_hold_has_child(const struct core_hold *h)
{
    return (h->candidate & CORE_HOLD_HAS_CHILD) != 0;
}
static inline uint64_t *core_hold_child(const struct core_hold *h)
{
    return (uint64_t *)core_hold_parts(h) + core_hold_parts_n(h);
}
static inline bool core_hold_has_optional(const struct core_hold *h)
{
    return (h->candidate & CORE_HOLD_HAS_OPTIONAL) != 0;
}
static inline struct core_hold_optional *core_hold_optional_of(const struct core_hold *h)
{
    return (struct core_hold_optional *)(core_hold_child(h) + (core_hold_has_child(h) ? 1 : 0));
}
/* The 64-bit words between its counters and its rates. */
static inline unsigned core_hold_words(const struct core_hold *h)
{
    unsigned words = core_hold_parts_n(h);
    if (core_hold_has_child(h))
        words++;
    if (core_hold_has_optional(h))
        words += CORE_HOLD_OPTIONAL_WORDS;
    return words;
}
static inline size_t core_hold_size(unsigned counters, unsigned words, unsigned rates)
{
    return sizeof(struct core_hold) + counters * sizeof(struct core_counter_ref) +
           words * sizeof(int64_t) + rates * sizeof(struct core_hold_rate);
}
static inline struct core_hold_rate *core_hold_rates(const struct core_hold *h)
{
    return (struct core_hold_rate *)(core_hold_parts(h) + core_hold_words(h));
}
/* Whether the value has a size that is right for its table, in memory or stored. */
bool core_record_fits(unsigned table, const void *value, size_t vlen);

#endif
