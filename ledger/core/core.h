/* SPDX-License-Identifier: Apache-2.0
 * The ledger's state machine. Its input is the log: the entries with their indexes, their terms and
 * the time stamps inside them. It uses no clock, randomness, I/O or floating point, and no order
 * that depends on addresses. The node, the simulator and the replay tool link the same library. So
 * one log gives the same state, the same results and the same chain everywhere.
 *
 * The state is a set of records: key bytes -> value bytes. The machine keeps changed records in
 * memory until the host has written them in a checkpoint. Records that are not in memory are read
 * through `struct core_backing`: on a node from the last checkpoint, in replay from nowhere.
 *
 * Thread: one owner (on a node the loop thread). Only core_backing.get may block.
 *
 * Errors: a refused command is a result. A negative return code is final: afterwards only
 * core_machine_error, core_machine_needs_newer and core_machine_free may be called. -ENOMEM; -EIO:
 * the backing failed or a record is damaged; -EPROTO: the log entry is damaged, or of a version
 * that this program does not know; -EUCLEAN: the leader's chain differs from ours.
 */
#ifndef HOLDFAST_LEDGER_CORE_CORE_H
#define HOLDFAST_LEDGER_CORE_CORE_H

#include "proto/message/batch.h"
#include "proto/message/command.h"
#include "proto/message/query.h"
#include "proto/message/result.h"

struct core_machine;

enum {
    CORE_KEY_MAX = 256,          /* bytes of a record's key */
    CORE_VALUE_MAX = 4096,       /* bytes of a record's value */
    CORE_EXPIRE_PER_ENTRY = 256, /* holds that one entry can expire */
};

/* Spans of replicated time, microseconds. A changed one is a new machine version. */
#define CORE_HOT_HORIZON_US INT64_C(600000000)       /* 10 min: age of a hot command's id */
#define CORE_ADMIN_HORIZON_US INT64_C(2592000000000) /* 30 days: of all others */
#define CORE_IDEMPOTENCY_US INT64_C(86400000000)     /* 24 h: an Idempotency-Key */
#define CORE_ID_AHEAD_MAX_US INT64_C(300000000)      /* 5 min: how far an id may be ahead */
#define CORE_HOLD_GRACE_US INT64_C(30000000)      /* nothing expires this long after a new term */
#define CORE_LATE_WINDOW_US INT64_C(604800000000) /* 7 days: late settle after expiry */
#define CORE_TTL_MAX_US INT64_C(86400000000)      /* of a hold */

/* The store below. get returns 0 and a value that stays valid until the next call, or -ENOENT, or a
 * final negative code. A NULL get: there is no store. */
struct core_backing {
    void *ctx;
    int (*get)(void *ctx, const void *key, size_t klen, const void **value, size_t *vlen);
};

/* The double-entry accounts of an org. After every entry their sum is 0. */
enum core_account {
    CORE_AVAILABLE,
    CORE_PROMO,
    CORE_HELD,
    CORE_USAGE,
    CORE_FEES,
    CORE_FUNDING,
    CORE_WRITEOFF,
    CORE_ACCOUNTS
};
const char *core_account_name(enum core_account a);

enum core_transfer_kind {
    CORE_TRANSFER_DEPOSIT,
    CORE_TRANSFER_GRANT,
    CORE_TRANSFER_REFUND,
    CORE_TRANSFER_ADJUST,
    CORE_TRANSFER_CHARGEBACK,
    CORE_TRANSFER_HOLD,
    CORE_TRANSFER_COST,
    CORE_TRANSFER_FEE,
    CORE_TRANSFER_RETURN, /* of what a hold did not use */
    CORE_TRANSFER_WRITEOFF,
    CORE_TRANSFER_DRAW, /* on the credit line */
    CORE_TRANSFER_REPAY,
    CORE_TRANSFER_REBATE,
    CORE_TRANSFER_KINDS
};
const char *core_transfer_kind_name(enum core_transfer_kind k);

/* from -= amount, to += amount; amount > 0. */
struct core_transfer {
    struct proto_uuid org;
    struct proto_uuid ref; /* the hold's id, or the command's where there is no hold */
    enum core_account from, to;
    enum core_transfer_kind kind;
    uint32_t ordinal; /* counts the transfers of the entry */
    int64_t amount;
    uint64_t index;
    int64_t time_us;
};

/* An event in the life of a call. Every transfer to or from the accounts usage and fees is part of
 * exactly one. A command that is sent again makes none. */
struct core_call {
    enum proto_event event;
    uint64_t index;
    int64_t time_us;
    const struct proto_uuid *org, *hold; /* hold NULL: a tally or a rebate has none */
    const struct proto_command *command; /* NULL: time has passed */
    uint32_t team, key;
    uint64_t reserve_index; /* with the ordinal: where its reserve is in the log */
    uint32_t reserve_ordinal;
    uint32_t ordinal;       /* of `command` in its entry */
    uint64_t settle_index;  /* of one that is adjusted */
    int8_t utc_offset;      /* of the org: the whole hours of offset_minutes */
    bool zoned;             /* the org has a time zone; else offset_minutes is whole hours */
    int16_t offset_minutes; /* east of UTC, at time_us */
    int64_t day_start_us, day_end_us; /* of the org's day, by its present calendar */
    uint8_t flags;                    /* PROTO_FLAG_... */
    uint16_t code, status;            /* of a refusal; status: of HTTP */
    const struct proto_cause *cause;  /* of a refusal; NULL: not known */
    struct proto_str model, env;      /* of one that is opened or refused */
    int64_t cost, fee, written_off;   /* what the event adds to them; may be negative */
    int64_t paid_cost, paid_fee;      /* what the org has paid in all for a call that has ended */
    const struct core_charging *payment; /* for bill.h; NULL: no hold has paid */
};

/* Sees what happens while an entry is applied: for reports and for the replay tool. */
struct core_observer {
    void *ctx;
    void (*on_transfer)(void *ctx, const struct core_transfer *t);
    void (*on_call)(void *ctx, const struct core_call *call);
    /* Each command with its result, in order. `command` is NULL if it cannot be decoded. */
    void (*on_result)(void *ctx, uint64_t index, uint32_t ordinal, int64_t time_us,
                      const struct proto_command *command, const struct proto_result *result);
    /* The entry's leader had another chain than ours at `index`. The entry is applied all the same:
     * the chain that it names changes no result. Without this callback the machine fails. */
    void (*on_mismatch)(void *ctx, uint64_t index, const struct proto_hash *ours,
                        const struct proto_hash *theirs);
    /* The leaf is added to this tree next (proto/message/head.h). ending NULL: it is the entry's own. */
    void (*on_leaf)(void *ctx, const struct proto_tree *tree, const struct proto_hash *leaf,
                    const struct proto_ending *ending);
    void (*on_head)(void *ctx, const struct proto_head_row *head);
};

/* Where a machine stands in the log. With the records it is all that a new machine needs. */
struct core_position {
    uint64_t index; /* of the last applied entry; 0: none */
    uint64_t term;
    int64_t clock_us; /* never goes back; core_machine_time() tells the time of day */
    struct proto_hash chain;
};

struct core_config {
    struct core_backing backing;
    struct core_observer observer; /* all NULL: none */
    size_t cache_records;          /* unchanged records to keep in memory; 0: 8 million */
    /* The host's. After a restore it is not the one of the genesis. None: not known. */
    struct proto_uuid cluster;
};

/* at NULL or with index 0: an empty machine. Else one that stands at that position, whose records
 * the backing has. After that the host calls core_machine_restore_open for every record whose key
 * begins with a core_open_prefix(). */
__attribute__((warn_unused_result)) int core_machine_new(struct core_machine **out,
                                                         const struct core_config *config,
                                                         const struct core_position *at);
void core_machine_free(struct core_machine *m);
/* The tables that a restart must read, those of holds, the outbox and due payments: i counts from 0.
 * NULL: there are no more. */
const void *core_open_prefix(unsigned i, size_t *n);
__attribute__((warn_unused_result)) int core_machine_restore_open(struct core_machine *m,
                                                                  const void *key, size_t klen,
                                                                  const void *value, size_t vlen);

/* ---- applying ---- */
struct core_item {
    uint32_t offset, length; /* of the encoded result in core_outcome.results */
};
/* Of one entry; valid until the next call of apply. */
struct core_outcome {
    uint32_t n;                    /* commands */
    const struct core_item *items; /* in their order */
    const uint8_t *results;
    uint32_t expired;       /* holds that this entry expired */
    struct proto_hash tail; /* the last leaf of its tree (proto/wire/chain.h) */
};

/* Applies an entry with commands. `index` must be the next one: position.index + 1. */
__attribute__((warn_unused_result)) int core_machine_apply(struct core_machine *m, uint64_t index,
                                                           uint64_t term, const void *payload,
                                                           size_t n, struct core_outcome *out);
/* For all other entries (barriers, configurations): moves the position and the chain, and notes a
 * restore (restores.h). */
__attribute__((warn_unused_result)) int core_machine_skip(struct core_machine *m, uint64_t index,
                                                          uint64_t term, uint8_t kind,
                                                          const void *payload, size_t n);

void core_machine_position(const struct core_machine *m, struct core_position *out);
const char *core_machine_error(const struct core_machine *m); /* why it failed */
bool core_machine_initialised(const struct core_machine *m);  /* the genesis was applied */
/* After -EPROTO, this tells an entry of a newer version from a damaged one. */
bool core_machine_needs_newer(const struct core_machine *m);
/* The feature level in force (proto/wire/level.h). */
uint32_t core_machine_level(const struct core_machine *m);
/* The last accepted command cluster_add or cluster_remove. Whoever leads carries it out. Stored as
 * it stands here. */
struct core_member_change {
    uint64_t index; /* of its entry; 0: there was none */
    uint32_t node;
    uint32_t remove;   /* 0: the node is added */
    char address[128]; /* of a node that is added */
};
const struct core_member_change *core_machine_member_change(const struct core_machine *m);
/* The cluster that the genesis names; all zero before. */
const struct proto_uuid *core_machine_cluster(const struct core_machine *m);
/* The chain at one of the last CORE_CHAIN_KEPT indexes; false: it is not kept any more. */
enum { CORE_CHAIN_KEPT = 4096 };
bool core_machine_chain_at(const struct core_machine *m, uint64_t index, struct proto_hash *out);
uint32_t core_machine_open_holds(const struct core_machine *m);
/* Alerts ever written, and those that are on their way to a receiver, or never arrived there. */
struct core_alert_counts {
    uint64_t written;
    uint32_t waiting, dead;
};
struct core_alert_counts core_machine_alerts(const struct core_machine *m);
/* Whether alerts are delivered at this time of day. It may read records, as a query does. */
struct core_courier {
    unsigned state;    /* enum proto_courier */
    uint32_t unserved; /* channels that get nothing because of it */
};
struct core_courier core_machine_courier(struct core_machine *m, int64_t now_us);
/* The heartbeats of an idle courier reach only the leader (duty.h). While the first function returns
 * true there, the followers call the second one. */
bool core_machine_hears_courier(const struct core_machine *m, int64_t now_us);
void core_machine_courier_heard(struct core_machine *m, int64_t now_us);
/* Gives the courier some time to be heard. A node calls this when it starts. */
void core_machine_await_courier(struct core_machine *m, int64_t now_us);
/* When the next hold expires: at its deadline, but not before the grace period is over. INT64_MAX:
 * none. The leader proposes an empty batch when its clock has passed this time. It is earlier if
 * the money of a child key returns before. */
int64_t core_machine_next_expiry(const struct core_machine *m);
/* The same for the next head. */
int64_t core_machine_next_head(const struct core_machine *m);
/* Replicated time: the largest stamp so far, unless an operator has set it back since. */
int64_t core_machine_time(const struct core_machine *m);
/* Sum over all orgs of |balance - sum of transactions|, updated with each transfer (F4). Must be
 * 0. */
int64_t core_machine_drift(const struct core_machine *m);

/* ---- reading ---- */
/* For a host that will not log every refusal: whether an entry with this sealed command and the
 * stamp now_us would do nothing but refuse it. Then writes the result to `refusal`, which needs
 * PROTO_RESULT_MAX bytes; else nothing. Changes no record. idle: no earlier reserve waits, so that
 * the release of an unknown hold need not be noted for one. 0, or a final negative code. */
__attribute__((warn_unused_result)) int core_machine_trial(struct core_machine *m,
                                                           const void *command, size_t n,
                                                           int64_t now_us, bool idle,
                                                           struct proto_writer *refusal);
/* The host has answered this command with a trial's refusal, and makes no entry of it. The machine
 * counts that for the query `refusals`. Changes no record. */
void core_machine_refused(struct core_machine *m, struct proto_str command,
                          struct proto_str refusal, int64_t now_us);
/* query: sealed by proto_query_seal. Writes the answer to w, which needs PROTO_ANSWER_MAX bytes at
 * most; a refusal is a code in it. now_us: the host's clock, which counts if it is after the last
 * entry's stamp. 0, or a final negative code. */
__attribute__((warn_unused_result)) int core_machine_query(struct core_machine *m,
                                                           const void *query, size_t n,
                                                           int64_t now_us, struct proto_writer *w);

/* Whether the credential, a hash, has a right that this kind of query needs. */
bool core_machine_may_read(struct core_machine *m, const struct proto_hash *cred, unsigned kind);

/* The name of a team or the label of a key (scope: enum proto_scope); empty: it has none. Valid until
 * the next entry, trial or query. */
struct proto_str core_machine_name(struct core_machine *m, const struct proto_uuid *org,
                                   unsigned scope, uint32_t number);

/* The last number that the org has given to a key. */
uint32_t core_machine_keys(struct core_machine *m, const struct proto_uuid *org);
/* The public part of a key; empty: there is no such key. Valid as a name is. */
struct proto_str core_machine_key_public(struct core_machine *m, const struct proto_uuid *org,
                                         uint32_t key);
/* The user whose personal key it is; 0: it is shared. */
uint32_t core_machine_key_user(struct core_machine *m, const struct proto_uuid *org, uint32_t key);
/* A user's sealed address; empty: there is none. Valid as a name is. */
struct proto_str core_machine_address(struct core_machine *m, const struct proto_uuid *org,
                                      uint32_t user);

/* ---- checkpoints ----
 * changes: visits every record that changed since the last call; value NULL: it was deleted. The
 * host writes them, and calls written() when the checkpoint is durable. Until then they stay in
 * memory, and are not visited again unless they change once more. One checkpoint at a time. */
typedef int core_change_visit(void *ctx, const void *key, size_t klen, const void *value,
                              size_t vlen);
__attribute__((warn_unused_result)) int core_machine_changes(struct core_machine *m,
                                                             core_change_visit *visit, void *ctx);
void core_machine_written(struct core_machine *m);
size_t core_machine_changed(const struct core_machine *m); /* records that wait for one */
size_t core_machine_records(const struct core_machine *m); /* in memory */

/* Whether the record can no longer influence any result at replicated time clock_us: the outcome of
 * a hold or command past its horizon, for example. The store below may delete it. Pure. */
bool core_record_dead(const void *key, size_t klen, const void *value, size_t vlen,
                      int64_t clock_us);
/* Where dead records can be: in CORE_DEAD_RANGES ranges of keys, from `from` up to, but without,
 * `to`. Each range is within one table (first byte). */
enum { CORE_DEAD_RANGES = 25, CORE_DEAD_KEY = 7 };
void core_dead_range(unsigned i, int64_t clock_us, uint8_t from[CORE_DEAD_KEY], size_t *from_n,
                     uint8_t to[CORE_DEAD_KEY], size_t *to_n);
/* Visits every record in memory, in any order. In replay those are all. */
__attribute__((warn_unused_result)) int core_machine_visit(struct core_machine *m,
                                                           core_change_visit *visit, void *ctx);
/* A record as text, for messages and replay's report: "hold org=... id=... amount=...". */
void core_record_print(struct proto_text *t, const void *key, size_t klen, const void *value,
                       size_t vlen);

/* ---- for tools: the accounts (F4, F44) ---- */
struct core_balances {
    int64_t account[CORE_ACCOUNTS];
};
/* 0, -ENOENT, or final. */
__attribute__((warn_unused_result)) int core_machine_balances(struct core_machine *m,
                                                              const struct proto_uuid *org,
                                                              struct core_balances *out);
/* Checks every org in memory: its accounts sum to 0 (F5), and available + promo + held is the sum
 * of its transactions (F4). False: *org is one that fails. */
bool core_machine_balanced(struct core_machine *m, struct proto_uuid *org);

#endif
