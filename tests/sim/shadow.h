/* SPDX-License-Identifier: Apache-2.0
 * The shadow: a second implementation of the ledger's rules, as the docs state them. It gets the
 * same entries as the machine and computes the answers that the machine must give. It keeps all in
 * plain arrays, and shares only the wire format with the machine. Slow and simple on purpose.
 */
#ifndef HOLDFAST_TESTS_SIM_SHADOW_H
#define HOLDFAST_TESTS_SIM_SHADOW_H

#include "ledger/core/core.h"
#include "proto/rules/budget.h"
#include "proto/rules/price.h"
#include "tests/sim/shadow_access.h"
#include "tests/sim/shadow_batches.h"
#include "tests/sim/shadow_providers.h"

#define MINUTE INT64_C(60000000)
#define HOUR (60 * MINUTE)
#define DAY (24 * HOUR)
#define HOT (10 * MINUTE)      /* ids on the request path */
#define COLD (30 * DAY)        /* all other ids */
#define AHEAD (5 * MINUTE)     /* of an id */
#define LATE (7 * DAY)         /* settle after the machine ended a hold */
#define GRACE (MINUTE / 2)     /* of a new term */
#define MONTH (31 * DAY)       /* for a counter that nobody uses */
#define SHADOW_TOLD UINT32_MAX /* a model: the caller names none, and says what the call cost */
#define NEVER INT64_MIN
#define WRITEOFF_MAX INT64_C(1000000000000000000) /* that settlements of an org can reach */

enum {
    SHADOW_ORGS = 5,
    SHADOW_FIRST_ORGS = 2, /* the operator makes these; the others sign up */
    SHADOW_KEYS = 100,
    SHADOW_TEAMS = 100,
    SHADOW_BUDGETS = 100,
    SHADOW_LIMITS = 200,
    SHADOW_COUNTERS = 20000,
    SHADOW_HOLDS = 8000,
    SHADOW_DONE = 8000,
    SHADOW_REFERENCES = 2000, /* of all orgs */
    SHADOW_CREDS = 400,
    SHADOW_LOGINS = 3000,
    SHADOW_VERSIONS = 400,
    SHADOW_MODELS = 6, /* see shadow_model */
    SHADOW_BINDING = 16, /* lines of one model that are not replaced */
    SHADOW_LINES = 40,
    SHADOW_NAMES = 40, /* under `*` budgets, of an org */
    SHADOW_TARGETS = 16, /* limits of one call that depend on its model or provider */
    SHADOW_RATES = 6 + SHADOW_TARGETS + SHADOW_LINES,
    SHADOW_CLAIMS = 24,
    SHADOW_ALERTS = 2000,
    SHADOW_CHANNELS = 100,
    SHADOW_ITEMS = 20000,
    SHADOW_OFFSETS = 8,
    SHADOW_CHILDREN = 1000,
    SHADOW_DEPTH = 8,
    SHADOW_CHILD_NAMES = 5, /* customer, user, agent, session, env */
};
#define SHADOW_SHARED "\x01" /* instead of a name: the counter that new ones share */
#define SHADOW_MEMBER "\x02" /* and the number: the counter of a member under a default */
#define SHADOW_POOL "\x03"   /* the counter that counts against every model of its budget */

struct shadow_guardrail {
    bool there, always, spare_examples, moderate_answers, own_places, adds_words;
    uint32_t pii, moderation, on_words; /* actions */
    uint32_t words;
    uint32_t whole_request; /* 0: it was last changed below level 21 */
};

struct shadow_binding {
    uint32_t number, prompt;
    char guardrail;
};

struct shadow_key {
    struct shadow_binding binding;
    uint32_t team, user;  /* user 0: it is shared */
    uint32_t maker;       /* of a shared key: the user who has made its newest secret */
    bool revoked;
    struct shadow_key_list only;
    bool blocked;
    bool lead_blocked, lead_may_lift; /* a lead has set the block; no admin has repeated it */
    bool of_sign_in, given_up;        /* given_up: it is revoked when its block is lifted */
    bool new_block; /* the key was changed at level 18, or later while it was not blocked */
    bool watched; /* a stop of it is noticed: it has set money aside at level 15 or later */
    int64_t expires_us, spent;
    uint32_t daily_cuts;     /* 0: it has no children and pays no tools */
    int64_t overlap_ends_us; /* of its last rotation, on the clock */
    int64_t old_overlap_us;  /* the same below level 11, as a time of day; 0: none */
    struct shadow_name env, customer, label;
};

/* Sorted, and each once. */
struct shadow_patterns {
    unsigned n;
    char pattern[3][16];
};

struct shadow_budget {
    bool live;
    bool of_run; /* it has the label of a run's key */
    bool freed; /* it is a revoked key's, and uses up no quota */
    uint32_t generation, subject;
    uint32_t team; /* of a `*` budget; 0: it is for all */
    bool replaceable;
    struct shadow_name selector;
    struct shadow_name downgrade;
    uint32_t rpm;
    int64_t limit, soft;
    unsigned scope, window, mode, status;
    unsigned alerts;
    uint8_t alert_at[PROTO_ALERTS_MAX];
    struct shadow_patterns models;
    bool forecast_alert;
    int64_t since_us;
    int64_t moved_us, moved_start_us; /* when it got another window; since when it had counted */
    int64_t recounted_us;             /* since when it counts, after a recount in that window */
    bool may_add;                     /* it was made or moved at level 21 or later */
    unsigned stays_added; /* bits of the windows whose default has fallen to its limit */
    uint16_t raises_ended;            /* how often an edit has ended its raises */
};

struct shadow_channel {
    bool live, confirmed;
    unsigned kind;
    struct proto_hash code;
};

/* An alert on its way to a channel or an owner, or the mail of an invitation. */
/* From level 21 on. drops[0] is for the daily limit, and drops[1] for the outbox. */
enum { SHADOW_SHARES = 16 };
struct shadow_shares {
    int64_t day;
    uint32_t today[SHADOW_SHARES];
    struct shadow_drops {
        uint32_t n;
        int64_t last_us;
    } drops[2];
};

struct shadow_item {
    unsigned share; /* 0: it was added below level 21 */
    bool there, dead, for_admins, for_member, for_key_owner, of_refusal;
    unsigned org, attempts, fresh;   /* fresh: it is of that alert of this entry, counted from 1 */
    uint32_t number, alert, channel; /* number: 0: not known yet */
    uint32_t invite, owner, notice;  /* notice: its serial among those of the user `owner` */
    uint32_t about_team, about_key, about_member; /* of a mail to a lead */
    int64_t due_us, keep_us;
};

/* What a call knows of a budget's thresholds. */
struct shadow_thresholds {
    int64_t whole; /* 100 % */
    unsigned n;
    unsigned at[PROTO_ALERTS_MAX + 1];
};

struct shadow_alert {
    uint32_t number; /* 0: not known yet */
    unsigned org, kind, scope, window, percent;
    uint32_t budget, subject;
    struct shadow_name name;
    int64_t reset_us, spent, limit, forecast, runs_out_us;
    bool refused;
};

/* On calls and tokens. */
struct shadow_limit {
    bool live;
    unsigned scope;
    uint32_t subject;
    struct shadow_name selector;
    int64_t rpm, tpm, parallel;
    bool strict, skips; /* skips: cache reads */
    uint32_t inherits;
    struct shadow_patterns models;
};

/* A limit that applies to a call; 0: that of the whole org, and the operator's. name: the customer,
 * where each has its own count. apart: the tokens of the org's own limit, if that skips cache reads.
 * strict, skips: when the call began. */
struct shadow_rate {
    uint32_t limit, budget; /* budget: one that throttles; 0: none */
    uint32_t member;        /* who has one count, whichever limit of members applies */
    struct shadow_name name;
    bool apart, strict, skips;
    int64_t first; /* the tokens that the reserve counts */
    bool each_try; /* counts a hold that replaces another one, too */
    bool of_target; /* Its limit depends on the model or provider. */
};

/* A call's tokens, as its reserve or an extend said. */
struct shadow_claim {
    int64_t us, tokens;
};

/* Somebody whom a `*` budget counts. */
struct shadow_person {
    struct shadow_name name;
    int64_t keep_us;
    unsigned counters; /* while nothing was charged */
    bool charged;
};

struct shadow_counter {
    unsigned org;
    uint32_t budget, generation, open;
    struct shadow_name instance;
    int64_t start_us, end_us; /* what it counts for; NEVER: for nothing any more */
    int64_t used_us;          /* until then on the clock, and a month more, it is remembered */
    int64_t spent, held, overrun;
    int64_t written_off;          /* part of `spent` */
    int64_t unconfirmed, growing; /* parts of `held` */
    int64_t optional;             /* likewise */
    int64_t raised, raised_by_admin;
    unsigned times_set;             /* money spent ahead was looked for after this many */
    bool unused;                    /* its holds have ended and nothing was charged: it is gone */
    bool told[101];                 /* percentages that need no alert */
    bool refused;                   /* a refusal counted as 100 % */
    bool foretold, watched;         /* it had its forecast alert; its last look left that open */
    unsigned mailed;                /* to its member: 1 a large call, 2 the warning, 3 a refusal */
    bool awaits_mail;               /* its last look found a member below 80 % */
    bool current;                   /* no budget command or raise has come since its last look */
    struct shadow_thresholds known; /* to the last call that was admitted */
    int64_t last_hold;              /* 0: it has refused a call since */
};

struct shadow_streak {
    unsigned org, calls;
    uint32_t budget, generation;
    struct shadow_name instance;
    int64_t start_us, end_us, used_us; /* as in a counter */
    int64_t since_us, least, limit, last_hold;
    bool refusing;
    bool is_mark;    /* It is no streak, but the last mailed refusal, which was at `limit`. */
    unsigned mailed; /* of a mark: 1 a large call, 2 any refusal */
    /* Of a mark: only webhooks have heard of that refusal. */
    bool people_wait;
};

struct shadow_mail_count {
    unsigned org, n;
    uint32_t budget, subject;
    int64_t day, used_us;
};

enum shadow_state { OPEN, UNCONFIRMED, ASSUMED, WAIVED, REFUSED, CANCELLED, SETTLED, RELEASED };

struct shadow_hold {
    unsigned org;
    enum shadow_state state;
    struct proto_uuid id;
    struct proto_hash token, digest, idempotency;
    bool admitted, grows, by_option, ended_by_ledger, cut_short;
    struct shadow_child *child;                    /* NULL: the root's own */
    const struct shadow_hold *older[SHADOW_DEPTH]; /* the hold before, under each ancestor */
    int64_t first_charge;                          /* before any correction */
    /* What budgets and children count of it since a settle at level 15 or later. */
    int64_t counted, counted_off;
    int64_t child_off, child_freed; /* its children's write-off; what they count no more */
    bool shrunk;
    bool was_strict;                  /* the org's ceiling at the reserve */
    bool others_known;                /* a settle has said which other models have run */
    int64_t optional, freed, retaken; /* shadow_optional.h */
    int64_t end_us, assumed_cost, assumed_fee;
    uint64_t index, settle_index;
    uint32_t settle_ordinal;
    uint32_t fee_ppm, later_fees;                /* how often the org has got another one since */
    uint32_t ordinal, team, key, version, model; /* model: 1.., 0 = unpriced, SHADOW_TOLD */
    uint8_t candidate, flags;
    unsigned code;
    int64_t created_us, deadline_us, keep_us;
    int64_t promo, available, extended;
    int64_t cost, fee, released, written_off, adjusted_usage, adjusted_fees;
    int64_t paid_available; /* less what was given back */
    uint32_t lines;
    struct shadow_counter *line[SHADOW_LINES];
    struct shadow_part {
        bool of_others;      /* the line counts only the call's other models */
        int64_t held, spent; /* spent: as far as it is known */
    } part[SHADOW_LINES];
    unsigned rates;
    struct shadow_rate rate[SHADOW_RATES];
    struct shadow_claim claim[SHADOW_CLAIMS]; /* the reserve's, then those of the extends */
    unsigned claims;
    int64_t cached;          /* part of `used` */
    int64_t ended_us, used;  /* tokens at the end; ended_us 0: as claimed */
    bool replaces, replaced; /* another hold of the same call; by another one */
    bool may_return, returned; /* its places in the limits on calls */
    struct shadow_batch *batch; /* NULL: it is none */
    bool leased, lapsed;
    int64_t heard_us, missed_us; /* its last reserve or extend; when it was missed since, or 0 */
};

enum { SHADOW_REQUESTS = 3 };
struct shadow_request {
    struct proto_hash key, digest;
    struct proto_uuid by; /* the attempt that has made the last step */
    uint32_t steps;
    bool ended;
    int64_t last_us;
};

struct shadow_done {
    unsigned org; /* SHADOW_ORGS: none */
    struct proto_hash cred, digest;
    struct proto_uuid id;
    unsigned code, shape;
    bool same_calls;
    uint32_t number;
    uint64_t index;
    int64_t keep_us;
};

/* Its changes are at whole quarters of an hour, and so are its offsets. n 0: there is none. */
struct shadow_zone {
    int64_t n, from_s[SHADOW_OFFSETS], east_s[SHADOW_OFFSETS];
};

enum { SHADOW_OUTAGES = 3 };

struct shadow_org {
    int64_t optional;                        /* the optional parts of its open holds */
    int64_t outage_until_us[SHADOW_OUTAGES]; /* of each provider; 0: none is open */
    int64_t trouble_until_us[2][SHADOW_OUTAGES]; /* the same, by kind and subject */
    bool there, paused, operator_paused, allow_unpriced, provisional_prices, deleted;
    bool watched; /* as in each of its keys: it has had an admin's command at level 15 or later */
    uint32_t revision;
    struct shadow_name name;
    uint32_t number, made_at_level;
    int64_t created_us;
    struct shadow_people people;
    struct shadow_access access;
    struct shadow_billing billing;
    int64_t account[CORE_ACCOUNTS], deposits;
    int64_t credit_line, drawn, repaid;
    int64_t debt, held_promo; /* see shadow_debt.c */
    uint32_t fee_ppm, rules_version, open, teams, keys, budgets, unconfirmed_s;
    bool waive_unconfirmed, allow_provider_cost, allow_unbounded, strict, refusal_mail;
    int64_t overrun_limit, overrun_today, overrun_day;
    int64_t max_rpm, max_tpm, max_parallel;
    unsigned billing_day;
    int64_t utc_offset;
    struct shadow_zone zone;
    struct {
        int64_t start_us, until_us;
    } kept[PROTO_WINDOW_LAST + 1]; /* the windows that were open when the calendar changed */
    struct shadow_name team[SHADOW_TEAMS]; /* "": deleted */
    struct shadow_key key[SHADOW_KEYS];
    struct shadow_budget budget[SHADOW_BUDGETS];
    struct shadow_limit limit[SHADOW_LIMITS];
    uint32_t limits;
    struct shadow_person person[SHADOW_NAMES];
    uint32_t new_names, new_names_max;
    int64_t names_day_us;
    uint32_t alerts, alerts_today, extra_alerts_today;
    int64_t alerts_day;
    struct shadow_shares shares;
    int64_t low_balance;
    bool poor; /* the balance is below that, and people know */
    struct shadow_channel channel[SHADOW_CHANNELS];
    uint32_t channels;
    struct shadow_guardrail guardrail[3];
    struct shadow_binding binding, team_binding[SHADOW_TEAMS];
    uint32_t bindings;
    uint32_t tokens, batches, children;
    struct shadow_name blocked[8]; /* "": the place is free */
};

struct shadow_cred {
    struct proto_hash hash;
    unsigned org;
    uint32_t key;
    uint32_t maker; /* who has seen it, and is not the key's member; 0: nobody */
    bool stale;
    int64_t works_until_us; /* although it is stale */
    int64_t last_us;        /* however often that is moved; 0: no bound */
    struct shadow_child *child; /* NULL: the key's own secret */
};

/* See shadow_children.h. */
struct shadow_child {
    bool set_aside, revoked;
    struct shadow_key_list only;
    bool queued;   /* It is set aside, and has neither expired nor been revoked itself. */
    bool released; /* Its root was stopped since it was set aside. */
    bool promised; /* Its root's budgets and the balance keep room for it. */
    uint32_t number, depth, team, refused;
    struct shadow_child *parent;
    const struct shadow_cred *cut_by;
    const struct shadow_hold *newest; /* Of its own holds and its descendants'. */
    int64_t end_us, taken_until_us, created_us;
    int64_t secret_ends_us; /* When the root's secret that has cut it stops counting. */
    int64_t budget;
    struct shadow_cred cred;
    struct proto_uuid command;
    struct proto_hash idempotency;
    struct shadow_name label, name[SHADOW_CHILD_NAMES];
};

/* An admin token, a link or a session. */
struct shadow_login {
    struct proto_hash hash, root; /* root: the admin token or operator token that it came from */
    unsigned made_by;             /* token_create, link_make, session_start or invite_make */
    unsigned role, org;           /* role 0: that of its user */
    uint32_t user, serial;        /* serial: of a user's session */
    unsigned method;
    uint32_t invite, maker;    /* maker: the user who made its admin token */
    bool orphan;               /* that user was removed since */
    uint32_t token;            /* 0: it came from the operator */
    int64_t expires_us;        /* of that token */
    int64_t made_us, until_us; /* on the clock */
    bool revoked, used, opened[SHADOW_ORGS];
};

enum { SHADOW_RESTORES = 8 };
struct shadow_restore {
    uint64_t index;
    int64_t from_us, until_us;
    bool survivor;
};

struct shadow {
    struct shadow_restore restore[SHADOW_RESTORES]; /* a ring */
    unsigned restores;
    int64_t clock_us, grace_until_us;
    /* Of the last cluster_set_time: what it took off the clock, what it set, the clock and the time
     * of day before; and the latest time of day before any of them. */
    int64_t behind_us, set_us, set_clock_us, before_us, latest_us;
    unsigned times_set;
    uint64_t index, term;
    uint32_t ordinal;
    struct shadow_request request[SHADOW_REQUESTS];
    bool has_setting[2], has_added_edge;
    struct proto_hash operator_hash, pending_by; /* the operator then */
    struct shadow_org org[SHADOW_ORGS];
    struct proto_uuid operator_org; /* the setting; all zero: none */
    struct shadow_cred cred[SHADOW_CREDS];
    unsigned creds;
    struct shadow_login login[SHADOW_LOGINS];
    unsigned logins;
    struct shadow_counter counter[SHADOW_COUNTERS];
    unsigned counters;
    struct shadow_streak streak[SHADOW_COUNTERS];
    unsigned streaks;
    struct shadow_mail_count mail_count[SHADOW_COUNTERS];
    unsigned mail_counts;
    struct shadow_hold hold[SHADOW_HOLDS];
    unsigned holds;
    struct shadow_done done[SHADOW_DONE];
    unsigned dones;
    struct {
        bool there[SHADOW_MODELS];
        int64_t input[SHADOW_MODELS], output[SHADOW_MODELS];
        int64_t in_batch[SHADOW_MODELS][2]; /* for input: up to SHADOW_TIER, and above it */
    } prices[SHADOW_VERSIONS];
    uint32_t version, pending;
    struct shadow_name pending_source;
    uint64_t settled, refused;
    uint32_t level;                           /* feature level in force; 0: the first */
    struct shadow_alert alert[SHADOW_ALERTS]; /* of this entry */
    unsigned alerts;
    bool same_calls;    /* the present command has edited a budget, but not what it counts */
    bool first_changes; /* the entry's first command has changed something, even if refused */
    struct shadow_item item[SHADOW_ITEMS];
    unsigned items;
    struct proto_uuid cluster, outbox_cluster;
    uint64_t holder; /* of the outbox, until then */
    int64_t holder_until_us;
    struct shadow_site site;
    struct shadow_providers providers;
    struct {
        unsigned org;
        struct shadow_name text;
    } reference[SHADOW_REFERENCES];
    unsigned references;
    int64_t level_6_us; /* when it came into force */
    unsigned about; /* the org that the ledger has found for this command; SHADOW_ORGS: none */
    int64_t needed; /* see shadow_topup_lacks; 0: no call of this command lacks only credit */
    struct shadow_till till;
    struct shadow_heads heads;
    struct shadow_batch batch[SHADOW_BATCHES];
    struct shadow_note note[SHADOW_NOTES];
    unsigned batches, notes;
    struct shadow_quota quota[SHADOW_ORGS];
    struct shadow_child child[SHADOW_CHILDREN];
    unsigned children;
    bool aside_returned; /* at the start of this entry */
    bool lease_changed;  /* the same */
};

/* A budget that applies to a request. */
struct shadow_line {
    uint32_t number;
    const struct shadow_budget *budget; /* NULL: deleted or changed since; it only counts */
    struct shadow_counter *counter;     /* NULL: not there yet */
    struct shadow_name instance;        /* of the counter */
    const char *named;                  /* the name in a refusal */
    int64_t start_us, end_us;
    int64_t ahead; /* spent in windows that have not begun; it counts here */
    bool replaced, of_others;
    bool pooled;                       /* its part goes into the pool */
    const struct shadow_counter *pool; /* NULL: its budget has none in this window */
    int64_t part; /* of_others: what is asked of it */
    int64_t kept; /* what the call must leave for child keys */
    bool inside;  /* the call's money was set aside in this budget */
};

/* ---- shadow_refusing.c ---- */
void shadow_streaks_note(struct shadow *s, unsigned org, const struct shadow_line *line, unsigned n,
                         int64_t amount);
/* The budget's present window has become this one. */
void shadow_streaks_move(struct shadow *s, unsigned org, uint32_t budget, struct proto_span window);
struct shadow_streak *shadow_mark_of(struct shadow *s, unsigned org, const struct shadow_line *l);
bool shadow_has_streak(const struct shadow *s, const void *record);

/* ---- shadow.c ---- */
struct proto_uuid shadow_org_id(unsigned org);
unsigned shadow_org_of(const struct proto_uuid *id); /* SHADOW_ORGS: none */
/* Begins an entry. Returns how many holds expired. */
uint32_t shadow_entry(struct shadow *s, uint64_t term, int64_t stamp_us);
/* A sealed command, decoded; `digest`: of its bytes. */
void shadow_command(struct shadow *s, const struct proto_command *c,
                    const struct proto_hash *digest, struct proto_result *r);
void shadow_code(struct proto_result *r, unsigned code);
uint32_t shadow_level(const struct shadow *s);
uint32_t shadow_org_add(struct shadow *s, unsigned org); /* with the defaults; its number */
static inline bool shadow_of_people(unsigned kind)
{
    return kind >= PROTO_CMD_invite_make && kind < PROTO_CMD_payment_start;
}
static inline bool shadow_of_children(unsigned kind)
{
    return kind >= PROTO_CMD_child_create && kind <= PROTO_CMD_child_end;
}
/* A service sends these, and no refusal of them is remembered. */
static inline bool shadow_for_strangers(unsigned kind)
{
    return kind == PROTO_CMD_link_ask || kind == PROTO_CMD_password_use ||
           kind == PROTO_CMD_sso_use || kind == PROTO_CMD_org_found;
}
/* Whether a stored record has a size that programs of this level do not know. */
bool shadow_too_new(uint32_t level, const uint8_t *key, size_t vlen);

/* ---- shadow_keys.c ---- */
struct shadow_cred *shadow_cred_find(struct shadow *s, const struct proto_hash *hash);
bool shadow_has_team(const struct shadow_org *o, uint32_t team); /* also for 0 */
unsigned shadow_personal_keys(const struct shadow_org *o, uint32_t user);
bool shadow_secret_has_ended(const struct shadow *s, const struct shadow_cred *who);
unsigned shadow_key_state(const struct shadow *s, unsigned org, uint32_t key,
                          const struct shadow_cred *who);
bool shadow_maker_left(const struct shadow *s, const struct shadow_cred *who);
void shadow_key_revoke(struct shadow *s, unsigned org, uint32_t key);
/* The user has left: tells of the shared keys that the user has made. */
void shadow_maker_leaves(struct shadow *s, unsigned org, uint32_t user);
/* Commands about keys and teams. */
void shadow_keys(struct shadow *s, unsigned org, const struct shadow_sender *by,
                 const struct proto_command *c, struct proto_result *r);

/* ---- shadow_hold.c ---- */
/* Held by the org's unconfirmed holds. */
int64_t shadow_unconfirmed(const struct shadow *s, unsigned org);
/* The reverse of shadow_draw. Promo returns last. */
void shadow_undraw(struct shadow *s, struct shadow_hold *h, int64_t less);
int64_t shadow_id_us(const struct proto_uuid *id);
struct shadow_hold *shadow_hold_find(struct shadow *s, unsigned org, const struct proto_uuid *id);
void shadow_settle(struct shadow *s, const struct proto_command *c, struct proto_result *r);
/* Settles the hold for this cost and the fee on it. */
void shadow_pay(struct shadow *s, struct shadow_hold *h, __int128 cost, uint8_t flags,
                bool by_option, struct proto_result *r);
/* who: NULL: nobody that the ledger knows. */
void shadow_release(struct shadow *s, const struct shadow_cred *who, const struct proto_command *c,
                    struct proto_result *r);
void shadow_extend(struct shadow *s, unsigned org, const struct shadow_cred *who,
                   const struct proto_command *c, struct proto_result *r);
void shadow_reserved(struct shadow *s, const struct shadow_hold *h, int64_t amount, uint8_t flags,
                     struct proto_result *r);
unsigned shadow_short_of(struct shadow *s, unsigned org, int64_t needed, int64_t line,
                         struct proto_result *r);
void shadow_hold_end(struct shadow *s, unsigned org, const struct proto_hold_end *v,
                     struct proto_result *r);
void shadow_balances(const struct shadow_org *o, struct proto_result *r);
void shadow_created(struct proto_result *r, uint32_t number);

__int128 shadow_with_fee(uint32_t fee_ppm, int64_t cost);
struct shadow_hold *shadow_hold_new(struct shadow *s, unsigned org, const struct proto_uuid *id);
void shadow_draw(struct shadow *s, struct shadow_hold *h, int64_t amount);
/* inside: the amount was set aside. */
unsigned shadow_afford(struct shadow *s, unsigned org, int64_t amount, bool inside,
                       struct proto_result *r);
/* The budgets of an admitted hold, with its own counters. */
void shadow_lines_of(const struct shadow *s, const struct shadow_hold *h, struct shadow_line *line);

/* ---- shadow_reserve.c ---- */
uint32_t shadow_model(struct proto_str name); /* from 1; 0: unknown */
/* The row of a model's name plus the option; 0: that version has none. */
uint32_t shadow_option(const struct shadow *s, uint32_t version, uint32_t model,
                       struct proto_str option);
/* The candidate as keys and budgets know it. */
struct proto_candidate shadow_plain(const struct proto_reserve *c, uint32_t i);
void shadow_reserve(struct shadow *s, unsigned org, const struct shadow_cred *who,
                    const struct proto_command *c, const struct proto_hash *digest,
                    struct proto_result *r);

static inline bool shadow_hash_eq(const struct proto_hash *a, const struct proto_hash *b)
{
    return memcmp(a, b, sizeof *a) == 0;
}
static inline int64_t shadow_now(const struct shadow *s)
{
    return s->clock_us - s->behind_us;
}
/* A time of day on the clock. */
static inline int64_t shadow_on_clock(const struct shadow *s, int64_t time_us)
{
    return time_us == INT64_MAX ? time_us : time_us + s->behind_us;
}
static inline int64_t shadow_capped(__int128 v)
{
    return v > INT64_MAX ? INT64_MAX : (int64_t)v;
}
static inline int64_t shadow_least(int64_t a, int64_t b)
{
    return a < b ? a : b;
}
static inline int64_t shadow_amount(const struct shadow_hold *h)
{
    return h->promo + h->available;
}
static inline void shadow_move(struct shadow_org *o, int from, int to, int64_t amount)
{
    o->account[from] -= amount;
    o->account[to] += amount;
    if (to == CORE_AVAILABLE && amount > 0 && o->debt > 0)
        shadow_debt_pay(o, from, amount);
    /* What the org has, less what it owes, stands in one of the two. */
    const int64_t net = o->account[CORE_AVAILABLE] - o->drawn, owed = net < 0 ? -net : 0;
    o->account[CORE_FUNDING] -= owed - o->drawn;
    o->account[CORE_AVAILABLE] = net + owed;
    o->drawn = owed;
}

/* How much of the amount can be borrowed within 64 bits. */
static inline int64_t shadow_borrow(const struct shadow_org *o, __int128 amount)
{
    const int64_t *a = o->account;
    const __int128 balance = (__int128)a[CORE_AVAILABLE] + a[CORE_PROMO] + a[CORE_HELD];
    if (balance + amount > INT64_MAX)
        amount = INT64_MAX - balance;
    if (a[CORE_FUNDING] - amount < -INT64_MAX)
        amount = (__int128)a[CORE_FUNDING] + INT64_MAX;
    return amount < 0 ? 0 : (int64_t)amount;
}

static inline int64_t shadow_means(const struct shadow_org *o)
{
    return o->account[CORE_AVAILABLE] + o->account[CORE_PROMO] +
           shadow_borrow(o, (__int128)o->credit_line - o->drawn);
}

/* ---- shadow_leases.c ---- */
bool shadow_is_renewal(const struct proto_extend *v);
bool shadow_has_lease(const struct shadow_hold *h);
void shadow_lease_begin(const struct shadow *s, struct shadow_hold *h, const struct proto_reserve *v);
void shadow_lease_renew(const struct shadow *s, struct shadow_hold *h);
void shadow_leases_expire(struct shadow *s);
/* The time until the next lease of any org lapses. At least one must be missed. */
int64_t shadow_lease_wait_us(const struct shadow *s);

/* ---- shadow_rates.c ---- */
/* The limits on calls and tokens that apply to a reserve. */
void shadow_rates(const struct shadow *s, unsigned org, uint32_t key, const struct proto_reserve *c,
                  struct shadow_rate *rate, unsigned *n);
/* counted: as a call, by the hold that this one replaces. */
unsigned shadow_rates_check(const struct shadow *s, unsigned org, const struct proto_reserve *c,
                            const struct shadow_rate *rate, unsigned n, bool counted,
                            struct proto_result *r);
bool shadow_rates_are_strict(const struct shadow *s, unsigned org, const struct shadow_rate *rate,
                             unsigned n);
void shadow_rates_answer(const struct shadow *s, const struct shadow_hold *h,
                         struct proto_reserved *r);
/* Its reserve or an extend says what the call needs. */
void shadow_rates_claim(const struct shadow *s, struct shadow_hold *h, int64_t tokens);
/* The call has ended. c: its settle; NULL: it was released. */
void shadow_rates_end(const struct shadow *s, struct shadow_hold *h, const struct proto_settle *c);
/* Adds the limits that depend on the candidate. Returns false if they are too many. */
bool shadow_target_rates(const struct shadow *s, unsigned org, uint32_t key,
                         const struct proto_reserve *c, uint32_t candidate,
                         const struct shadow_hold *replaced, struct shadow_rate *rate, unsigned *n);
/* Whether a limit_put or limit_delete is about such a limit. */
bool shadow_limits_target(const struct proto_command *c);
struct shadow_patterns shadow_patterns_of(uint32_t n, const struct proto_allowed *models);
/* limit_put, limit_delete. */
void shadow_limit(struct shadow *s, unsigned org, const struct proto_command *c,
                  struct proto_result *r);

/* ---- shadow_guardrails.c ---- */
unsigned shadow_guardrails(struct shadow_org *o, const struct proto_command *c,
                           uint32_t level); /* its code */
/* A key moves from one team to another. */
void shadow_rules_move(const struct shadow *s, struct shadow_org *o, uint32_t from, uint32_t to);
bool shadow_inherits_is_new(const struct proto_command *c); /* It needs level 21. */
uint32_t shadow_binding(const struct shadow_org *o, uint32_t key);
bool shadow_has_rules(const struct shadow_org *o, uint32_t key, const struct proto_rules_row *row,
                      uint32_t level);

/* ---- shadow_zone.c: seconds since 1970 ---- */
/* False: the list is not valid. An empty one is. */
bool shadow_zone_read(struct proto_str offsets, struct shadow_zone *z);
/* The latest time that the org's clocks have shown until then. */
int64_t shadow_shown(const struct shadow_org *o, int64_t time_s);
/* When they first show this time or a later one. */
int64_t shadow_first_shown(const struct shadow_org *o, int64_t shown_s);

/* ---- shadow_names.c ---- */
bool shadow_is_name(const struct shadow_name *instance); /* not the shared one, nor a member */
/* The team, key or member whose counter of the budget this is. */
uint32_t shadow_subject(const struct shadow_budget *b, const struct shadow_name *instance);
/* From level 3 on: without the blanks at its ends. */
struct proto_str shadow_trim(const struct shadow *s, struct proto_str name);
int64_t shadow_today(const struct shadow *s, unsigned org); /* its start, by the org's calendar */
/* After the time was set back by months, a counter with a hold can outlive its name. */
bool shadow_name_is_forgotten(const struct shadow *s, const struct shadow_counter *c);
bool shadow_has_place(const struct shadow *s, unsigned org, const char *name);
/* A counter is used until then. made: it is new. */
void shadow_name_use(struct shadow *s, const struct shadow_counter *c, bool made);
void shadow_name_charge(struct shadow *s, const struct shadow_counter *c);
/* The counter is gone, and nothing was charged. */
void shadow_name_leave(struct shadow *s, const struct shadow_counter *c);

/* ---- shadow_alerts.c ---- */
/* Compares the money of a budget with its thresholds. */
void shadow_look(struct shadow *s, struct shadow_counter *c);
/* The same after a settlement: a changed budget counts from the next call on. */
void shadow_look_again(struct shadow *s, struct shadow_counter *c);
/* The same after a reserve. A member who passed 80 % before mails were on gets none for that. */
void shadow_look_admitted(struct shadow *s, struct shadow_counter *c);
/* The result names a budget that has refused; line: the budgets of the call. */
void shadow_look_refused(struct shadow *s, unsigned org, const struct shadow_line *line, unsigned n,
                         const struct proto_result *r);
/* The accounts of the org may have changed. */
void shadow_look_at_balance(struct shadow *s, unsigned org);
/* only: the only channel that gets it; 0: all that are confirmed. false: enough for today. */
bool shadow_alert_write(struct shadow *s, const struct shadow_alert *a, uint32_t only);
/* To all confirmed channels, and to the owners. */
void shadow_alert_owners(struct shadow *s, const struct shadow_alert *a);
void shadow_outages(struct shadow *s, const struct proto_outbox_lease *v);
/* The operator's org is told of a single event. */
void shadow_tell_event(struct shadow *s);
/* The first alert of this entry that the machine has not written like that; NULL: they are the
 * same. */
const char *shadow_alerts_differ(struct shadow *s, struct core_machine *m);

/* ---- shadow_shares.c ---- */
/* Counts the alert at level 21 or later. false: it is dropped. */
bool shadow_share_admits(struct shadow *s, const struct shadow_alert *a);
/* Returns whether today has no room for a mail about a budget of this scope. */
bool shadow_mails_are_full(const struct shadow *s, unsigned org, unsigned scope);
/* Sets the item's share. false: it is dropped. */
bool shadow_share_takes(struct shadow *s, struct shadow_item *item);
bool shadow_outbox_is_full(const struct shadow *s, unsigned org, unsigned share);
const char *shadow_shares_differ(const struct shadow *s, struct core_machine *m);

/* ---- shadow_outbox.c ---- */
void shadow_item_add(struct shadow *s, struct shadow_item item); /* it is due now */
/* alert: of this entry. */
void shadow_send(struct shadow *s, unsigned alert, uint32_t only);
/* Commands about channels and the outbox. */
void shadow_outbox(struct shadow *s, unsigned org, const struct proto_command *c,
                   struct proto_result *r);
/* After shadow_alerts_differ. NULL: the machine has the same items. */
const char *shadow_items_differ(struct shadow *s, struct core_machine *m);

/* ---- shadow_rules.c ---- */
void shadow_window(const struct shadow_org *o, unsigned window, int64_t time_us, int64_t *start_us,
                   int64_t *end_us);
bool shadow_name_is(const struct shadow_name *n, struct proto_str s);
struct shadow_name shadow_name_of(struct proto_str s);
static inline bool shadow_is_of_spenders(const struct shadow_budget *b)
{
    return b->scope == PROTO_SCOPE_member || b->scope == PROTO_SCOPE_key;
}
/* Returns the member or key that the budget would count a call of this key for. */
static inline uint32_t shadow_spender(const struct shadow_org *o, const struct shadow_budget *b,
                                      uint32_t key)
{
    return b->scope == PROTO_SCOPE_key ? key : o->key[key].user;
}
static inline bool shadow_wild(const struct shadow_budget *b)
{
    return strcmp(b->selector.s, "*") == 0;
}
bool shadow_forgotten(const struct shadow *s, const struct shadow_counter *c);
struct shadow_counter *shadow_counter_find(struct shadow *s, unsigned org, uint32_t budget,
                                           uint32_t generation, const struct shadow_name *instance,
                                           int64_t start_us);
int64_t shadow_ahead(struct shadow *s, unsigned org, const struct shadow_line *l, bool take);
/* A new counter for the line's window. */
struct shadow_counter *shadow_counter_make(struct shadow *s, unsigned org,
                                           const struct shadow_line *l);
/* The name that a refusal gives, if the budget has one counter. */
const char *shadow_budget_name(const struct shadow_org *o, const struct shadow_budget *b,
                               const struct shadow_name *instance);
/* The budget's counter of today; name: whose, if it has several. */
struct shadow_line shadow_line(struct shadow *s, unsigned org, uint32_t number,
                               struct proto_str name);
int64_t shadow_spent(const struct shadow_line *l);
/* Whether an answer names this one rather than the other, which may be NULL. */
bool shadow_tighter(const struct shadow_line *l, const struct shadow_line *other);
/* The budgets of one model. only: selects some of them; NULL: all. false: too many. */
bool shadow_collect_model(struct shadow *s, unsigned org, uint32_t key,
                          const struct proto_reserve *c, const struct proto_candidate *model,
                          bool (*only)(const struct shadow_budget *b), struct shadow_line *line,
                          unsigned *n);
/* Those of a candidate and of the other models. false: too many. */
bool shadow_collect(struct shadow *s, unsigned org, uint32_t key, const struct proto_reserve *c,
                    uint32_t candidate, struct shadow_line *line, unsigned *n);
unsigned shadow_check(const struct shadow *s, const struct shadow_line *line, unsigned n,
                      unsigned org, int64_t amount, bool running, struct proto_result *r);
/* Whether a cheaper model may take the place of the one that was asked for; line: its budgets. */
bool shadow_wants_cheaper(const struct shadow_line *line, unsigned n, int64_t amount);
bool shadow_may_replace(const struct shadow_line *line, unsigned n,
                        const struct proto_candidate *by, int64_t amount, bool refused);
/* Returns whether a hold of `to` reaches a throttle or a downgrade that one of `from` does not. */
bool shadow_crosses_soft(const struct shadow_line *line, unsigned n, int64_t from, int64_t to);
/* Adds the budgets that throttle a call of this amount. */
void shadow_throttle(const struct shadow_line *line, unsigned n, int64_t amount,
                     struct shadow_rate *rate, unsigned *rates);
/* What the budgets that block leave free; not negative. */
int64_t shadow_room(const struct shadow_line *line, unsigned n);
/* The same if no call ran. INT64_MAX: no budget has a limit. */
int64_t shadow_unspent(const struct shadow_line *line, unsigned n);

/* ---- shadow_write_offs.c ---- */
/* How much of a write-off uses up room, if the hold, which still counts, is charged `spent`. */
int64_t shadow_write_off_room(const struct shadow *s, const struct shadow_hold *h, int64_t spent);
void shadow_free_budgets(struct shadow *s, struct shadow_hold *h);
/* Whether a blocking budget of this reserve has reached its limit with charges and write-offs. */
bool shadow_is_used_up(struct shadow *s, const struct proto_reserve *c,
                       const struct proto_reserved *admitted);

/* ---- shadow_others.c ---- */
/* From level 19 on: without a routing suffix. */
struct proto_str shadow_unrouted(const struct shadow *s, struct proto_str model);
/* Likewise, and from level 15 on without a date at its end. */
struct proto_str shadow_undated(const struct shadow *s, struct proto_str model);
/* Whether a budget for the model `subject` counts this one. */
bool shadow_is_model(const struct shadow *s, const struct shadow_name *subject,
                     const struct proto_candidate *model);
/* The pool beside a counter for this window; NULL: there is none. */
const struct shadow_counter *shadow_pool(const struct shadow *s, unsigned org,
                                         const struct shadow_line *l, struct proto_span window);
bool shadow_collect_others(struct shadow *s, unsigned org, uint32_t key,
                           const struct proto_reserve *c, uint32_t candidate,
                           struct shadow_line *line, unsigned *n);
/* Notes in the hold's parts what the settle tells of the other models. */
void shadow_others_ran(struct shadow *s, struct shadow_hold *h, const struct proto_settle *v);

/* ---- shadow_budgets.c ---- */
void shadow_budget_put(struct shadow *s, unsigned org, const struct proto_budget_put *c,
                       struct proto_result *r);
/* The org has another billing day, UTC offset or zone. start_us: by window, as they were before. */
void shadow_calendar(struct shadow *s, unsigned org, const int64_t *start_us);
void shadow_budget_raise(struct shadow *s, unsigned org, const struct shadow_sender *by,
                         const struct proto_budget_raise *c, struct proto_result *r);
void shadow_budget_delete(struct shadow *s, unsigned org, uint32_t number, struct proto_result *r);
/* From level 2 on, the budgets of the org's revoked keys count no more. */
void shadow_free_revoked(struct shadow *s, unsigned org);

/* ---- shadow_logins.c ---- */
struct shadow_login *shadow_login_unexpired(struct shadow *s, const struct proto_hash *hash);
bool shadow_login_works(const struct shadow *s, const struct shadow_login *l);
/* NULL: there is no such login that works now. */
struct shadow_login *shadow_login_find(struct shadow *s, const struct proto_hash *hash);
void shadow_login_add(struct shadow *s, unsigned made_by, const struct proto_hash *hash,
                      struct shadow_login l);
void shadow_login_command(struct shadow *s, unsigned org, const struct shadow_sender *by,
                          const struct proto_command *c, struct proto_result *r);

/* ---- shadow_repeats.c ---- */
bool shadow_attempt_is_behind(struct shadow *s, const struct proto_command *c);
void shadow_attempt_pay(struct shadow *s, const struct shadow_sender *by,
                        const struct proto_command *c, struct proto_result *r);
void shadow_repeat_end(struct shadow *s, const struct shadow_sender *by,
                       const struct proto_command *c, struct proto_result *r);
void shadow_attempt_step(struct shadow *s, const struct proto_command *c,
                         const struct proto_result *r);

/* ---- shadow_names.c: blocked customers ---- */
bool shadow_is_blocked(const struct shadow *s, struct shadow_org *o, struct proto_str customer);
void shadow_block(const struct shadow *s, struct shadow_org *o, const struct proto_command *c,
                  struct proto_result *r);

#endif
