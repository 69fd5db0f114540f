/* SPDX-License-Identifier: Apache-2.0
 * Every table of b675346, and what becomes of it. Keys stay as they are. A field that is not named
 * keeps its value; a new field that is not named is 0, which is its default.
 *
 *   old table       new table      what changes
 *   1  group        group          level 2. outbox_cluster: this cluster. expired_unconfirmed goes:
 *                                  it is the sum of the waived holds. No time was ever set back. No
 *                                  change of members waits; the members are in the log
 *   2  org          org            forestalled is cancelled, rules is budgets_in_scope. Only the
 *                                  operator could pause: operator_paused. allow_provider_cost, as an
 *                                  edge could set the cost. overrun_limit: a new org's
 *   3  org_number   org_number
 *   4  cred         cred           stale 1 now names the first rotation; see key
 *   5  public       public
 *   6  team         team           no limit on calls
 *   7  key          key            spent: the sum over its settled holds. rotations: its stale
 *                                  secrets, so that the overlap of a next rotation revives none
 *   8  budget       budget         revision 1. The count of instances goes; orgs count new names.
 *                                  Two modes had no effect of their own: see mode_of
 *   9  rules        budget_index
 *   10 counter      counter        end_us is used_until_us. `fired` was never set: a threshold that
 *                                  is reached is told at the next call. A name's unused counter goes
 *   11 hold         hold           an expired one has given its money back: it is waived
 *   12 refused      refused
 *   13 command      command        so a command that is sent again does not run again
 *   14 reference    reference
 *   15 price        price          all versions: a hold settles at the price of its reserve
 *   16 price_model  price_model
 *   17 audit        audit          its padding is now `token`
 *   18 idempotency  idempotency
 *   19 peaks        limit_index
 *   20 closed       closed (60)
 *   -               name (23)      for each name that has a counter; its text is from the log
 *
 * The other tables of today are of features that b675346 lacked. Records that are dead by its rules
 * are left out, so it does not matter which of them a node had deleted.
 *
 * Today's structs only grow at their end. They are filled here, and cut to their sizes at level 1.
 */
#include "ledger/migrate/convert.h"

#include "ledger/migrate/old_record.h"
#include "ledger/migrate/wire.h"
#include "proto/base/bytes.h"

#include <errno.h>
#include <search.h>
#include <stdlib.h>

/* Frozen: none of these follows today's constant of the same meaning. */
enum { LEVEL = 2 };
enum { GROUP = 384, ORG = 552, TEAM = 208, KEY = 424, BUDGET = 456, COUNTER = 80, HOLD = 120 };
enum { NAME = 144, CRED = 24, CLOSED = 160, COMMAND = 40, IDEMPOTENCY = 24, REF = 32 };
#define DAY_US INT64_C(86400000000)
#define LATE_US (7 * DAY_US)          /* an expired hold could be settled so long */
#define COUNTER_KEEP_US (14 * DAY_US) /* after its window */
#define NAME_KEEP_US (62 * DAY_US)
#define OVERRUN_LIMIT INT64_C(1000000000)

enum { UUID = 16, TALLY_KEY = 1 + UUID + 16 };

/* What other records say about an API key or a name. */
struct tally {
    uint8_t key[TALLY_KEY]; /* of its new record, filled up with zeros */
    uint32_t count;         /* rotations of a key, counters of a name */
    int64_t spent, until_us;
};

/* The head of an old value, aligned. */
union old {
    struct old_group group;
    struct old_org org;
    struct old_team team;
    struct old_key key;
    struct old_budget budget;
    struct old_counter counter;
    struct old_hold hold;
    struct core_cred cred;
    struct core_closed closed;
    struct core_done done;
    struct core_idempotency idempotency;
};

struct record {
    uint8_t key[CORE_KEY_MAX];
    size_t klen, vlen;
    const uint8_t *value;
    union old as;
};

struct conversion {
    const struct convert_input *in;
    convert_visit *visit;
    void *ctx;
    struct core_migration_head *head;
    void *tallies; /* search.h */
    int failed;    /* in a walk over them */
    struct store_why *why;
};

/* ---- old records ---- */
static bool has_its_size(const struct record *r)
{
    /* Of the key, and of the value without its tail; 0: it is copied, and the machine checks it. */
    static const size_t sizes[OLD_TABLE_CLOSED + 1][2] = {
        [CORE_TABLE_group] = {1, sizeof r->as.group},
        [CORE_TABLE_org] = {17, sizeof r->as.org},
        [CORE_TABLE_cred] = {33, CRED},
        [CORE_TABLE_team] = {21, sizeof r->as.team},
        [CORE_TABLE_key] = {21, sizeof r->as.key},
        [CORE_TABLE_budget] = {21, sizeof r->as.budget},
        [CORE_TABLE_counter] = {17 + REF, sizeof r->as.counter},
        [CORE_TABLE_hold] = {33, sizeof r->as.hold},
        [CORE_TABLE_refused] = {33, CLOSED},
        [CORE_TABLE_command] = {49, COMMAND},
        [CORE_TABLE_idempotency] = {37, IDEMPOTENCY},
        [OLD_TABLE_CLOSED] = {33, CLOSED}};
    const uint8_t table = r->key[0];
    if (table == 0 || table > OLD_TABLE_CLOSED || r->vlen > CORE_VALUE_MAX - KEY)
        return false;
    const size_t tail = table == CORE_TABLE_key    ? r->as.key.models_bytes
                        : table == CORE_TABLE_hold ? (size_t)r->as.hold.counters * REF
                                                   : 0;
    return sizes[table][0] == 0 ||
           (r->klen == sizes[table][0] && r->vlen == sizes[table][1] + tail);
}

static int read_record(const struct conversion *c, struct record *r, const void *key, size_t klen,
                       const void *value, size_t vlen)
{
    *r = (struct record){.klen = klen, .value = value, .vlen = vlen};
    if (klen < sizeof r->key)
        memcpy(r->key, key, klen);
    memcpy(&r->as, value, vlen < sizeof r->as ? vlen : sizeof r->as);
    if (has_its_size(r))
        return 0;
    return store_why_set(c->why, -EUCLEAN, "the state has a damaged record in table %u", r->key[0]);
}

static const uint8_t *instance_of(const struct record *counter)
{
    return counter->key + 1 + UUID + 8;
}

/* Whether the counter is one name's own: its budget has `*`, and it is not the shared one. */
static bool has_name(const struct record *counter)
{
    const uint8_t *p = instance_of(counter);
    return (p[0] != 0 && p[0] != 0xff) || memcmp(p, p + 1, 15) != 0;
}

static bool is_left_out(const struct record *r, int64_t clock_us)
{
    const struct old_counter *counter = &r->as.counter;
    switch (r->key[0]) {
    case CORE_TABLE_hold:
        return r->as.hold.state == OLD_HOLD_EXPIRED && r->as.hold.deadline_us < clock_us - LATE_US;
    case CORE_TABLE_refused:
    case OLD_TABLE_CLOSED:
        return r->as.closed.keep_until_us < clock_us;
    case CORE_TABLE_command:
        return r->as.done.keep_until_us < clock_us;
    case CORE_TABLE_idempotency:
        return r->as.idempotency.keep_until_us < clock_us;
    case CORE_TABLE_counter:
        return counter->open == 0 && counter->held == 0 &&
               (counter->end_us < clock_us - COUNTER_KEEP_US ||
                (counter->spent == 0 && has_name(r)));
    default:
        return false;
    }
}

/* ---- the first pass: tallies ---- */
static int by_key(const void *a, const void *b)
{
    return memcmp(a, b, TALLY_KEY);
}

/* Finds or makes it. NULL: no memory. */
static struct tally *tally_of(struct conversion *c, uint8_t table, const void *org,
                              const void *rest, size_t n)
{
    struct tally *fresh = calloc(1, sizeof *fresh);
    if (!fresh)
        return NULL;
    fresh->key[0] = table;
    memcpy(fresh->key + 1, org, UUID);
    memcpy(fresh->key + 1 + UUID, rest, n);
    struct tally **found = (struct tally **)tsearch(fresh, &c->tallies, by_key);
    if (!found || *found != fresh)
        free(fresh);
    return found ? *found : NULL; /* NOLINT(clang-analyzer-unix.Malloc): the tree has it */
}

static int count(void *ctx, const void *key, size_t klen, const void *value, size_t vlen)
{
    struct conversion *c = ctx;
    struct record r;
    struct tally add = {0}, *t;
    uint8_t number[4];
    if (read_record(c, &r, key, klen, value, vlen))
        return -EUCLEAN;
    const bool left_out = is_left_out(&r, c->in->clock_us);
    if (r.key[0] == CORE_TABLE_cred && r.as.cred.stale) {
        base_put_be(number, r.as.cred.key, 4);
        t = tally_of(c, CORE_TABLE_key, r.as.cred.org.b, number, 4);
        add.count = 1;
    } else if (r.key[0] == OLD_TABLE_CLOSED && !(left_out && c->in->from_state)) {
        base_put_be(number, r.as.closed.key, 4);
        t = tally_of(c, CORE_TABLE_key, r.key + 1 + UUID, number, 4);
        add.spent = r.as.closed.cost - r.as.closed.written_off + r.as.closed.fee;
    } else if (r.key[0] == CORE_TABLE_counter && !left_out && has_name(&r) && !c->in->from_state) {
        t = tally_of(c, CORE_TABLE_name, r.key + 1, instance_of(&r), 16);
        add = (struct tally){.count = 1, .spent = r.as.counter.spent};
        add.until_us = r.as.counter.end_us;
    } else {
        return 0;
    }
    if (!t)
        return store_why_set(c->why, -ENOMEM, "out of memory");
    t->count += add.count;
    t->spent = core_add_capped(t->spent, add.spent);
    t->until_us = add.until_us > t->until_us ? add.until_us : t->until_us;
    return 0;
}

/* ---- the second pass: new records ---- */
/* The value is `head`, and then the old value from tail_from on. */
static int emit(struct conversion *c, const struct record *r, const void *head, size_t head_n,
                size_t tail_from)
{
    char item[1 + CORE_KEY_MAX + CORE_VALUE_MAX];
    const size_t tail_n = r->vlen - tail_from, n = 1 + r->klen + head_n + tail_n;
    item[0] = (char)r->klen;
    memcpy(item + 1, r->key, r->klen);
    memcpy(item + 1 + r->klen, head, head_n);
    if (tail_n > 0)
        memcpy(item + n - tail_n, r->value + tail_from, tail_n);
    c->head->records++;
    core_migration_digest(&c->head->digest, core_str(item, n));
    return c->visit ? c->visit(c->ctx, core_str(item, n)) : 0;
}

static int emit_group(struct conversion *c, const struct record *r)
{
    const struct old_group *o = &r->as.group;
    const struct core_group g = {.cluster = o->cluster,
                                 .operator_hash = o->operator_hash,
                                 .pending_of = o->pending_of,
                                 .number = o->number,
                                 .machine = o->machine,
                                 .initialised = o->initialised,
                                 .level = LEVEL,
                                 .price_version = o->price_version,
                                 .price_rows = o->price_rows,
                                 .pending_rows = o->pending_rows,
                                 .orgs = o->orgs,
                                 .open_holds = o->open_holds,
                                 .audits = o->audits,
                                 .settled = o->settled,
                                 .refused = o->refused,
                                 .drift = o->drift,
                                 .grace_term = o->grace_term,
                                 .grace_until_us = o->grace_until_us,
                                 .outbox_cluster = c->in->cluster};
    return emit(c, r, &g, GROUP, sizeof *o);
}

static int emit_org(struct conversion *c, const struct record *r)
{
    const struct old_org *o = &r->as.org;
    struct core_org org = {.transactions = o->transactions,
                           .deposits = o->deposits,
                           .created_us = o->created_us,
                           .cancelled_until_us = o->forestalled_until_us,
                           .overrun_limit = OVERRUN_LIMIT,
                           .settled = o->settled,
                           .refused = o->refused,
                           .cancelled = o->forestalled,
                           .number = o->number,
                           .teams = o->teams,
                           .keys = o->keys,
                           .budgets = o->budgets,
                           .audits = o->audits,
                           .live_teams = o->live_teams,
                           .live_keys = o->live_keys,
                           .live_budgets = o->live_budgets,
                           .open_holds = o->open_holds,
                           .rules_version = o->rules_version,
                           .fee_ppm = o->fee_ppm,
                           .billing_day = o->billing_day,
                           .paused = o->paused,
                           .operator_paused = o->paused,
                           .allow_unpriced = o->allow_unpriced,
                           .allow_unbounded = o->allow_unbounded,
                           .allow_provider_cost = 1,
                           .name_n = o->name_n};
    memcpy(org.account, o->account, sizeof o->account);
    memcpy(org.budgets_in_scope, o->rules, sizeof o->rules);
    memcpy(org.name, o->name, sizeof o->name);
    return emit(c, r, &org, ORG, sizeof *o);
}

static int emit_team(struct conversion *c, const struct record *r)
{
    const struct old_team *o = &r->as.team;
    struct core_team team = {
        .created_us = o->created_us, .keys = o->keys, .deleted = o->deleted, .name_n = o->name_n};
    memcpy(team.name, o->name, sizeof o->name);
    return emit(c, r, &team, TEAM, sizeof *o);
}

static int emit_key(struct conversion *c, const struct record *r)
{
    const struct old_key *o = &r->as.key;
    struct tally *const *t = (struct tally *const *)tfind(r->key, &c->tallies, by_key);
    struct core_apikey key = {.cred = o->cred,
                              .expires_us = o->expires_us,
                              .created_us = o->created_us,
                              .spent = t ? (*t)->spent : 0,
                              .team = o->team,
                              .revoked = o->revoked,
                              .public_n = o->public_n,
                              .label_n = o->label_n,
                              .env_n = o->env_n,
                              .models = o->models,
                              .models_bytes = o->models_bytes,
                              .rotations = t ? (*t)->count : 0};
    memcpy(key.public, o->public, sizeof o->public);
    memcpy(key.label, o->label, sizeof o->label);
    memcpy(key.env, o->env, sizeof o->env);
    return emit(c, r, &key, KEY, sizeof *o);
}

/* Only a direct client could set these two. They get the mode that does what they did. */
static uint8_t mode_of(uint8_t old)
{
    if (old == PROTO_MODE_auto_downgrade)
        return PROTO_MODE_hard_block;
    return old == PROTO_MODE_throttle ? PROTO_MODE_alert_only : old;
}

static int emit_budget(struct conversion *c, const struct record *r)
{
    const struct old_budget *o = &r->as.budget;
    struct core_budget b = {.limit = o->limit,
                            .soft_limit = o->soft_limit,
                            .number = o->number,
                            .generation = o->generation,
                            .subject = o->subject,
                            .status = o->status,
                            .scope = o->scope,
                            .window = o->window,
                            .mode = mode_of(o->mode),
                            .deleted = o->deleted,
                            .wildcard = o->wildcard,
                            .selector_n = o->selector_n,
                            .label_n = o->label_n,
                            .alerts_n = o->alerts_n,
                            .revision = 1};
    memcpy(b.alerts, o->alerts, sizeof o->alerts);
    if (o->alerts_n == 0) { /* b675346 had no alerts, so nobody has turned them off */
        static const uint8_t usual[] = {50, 80, 100};
        memcpy(b.alerts, usual, sizeof usual);
        b.alerts_n = sizeof usual;
    }
    memcpy(b.selector, o->selector, sizeof o->selector);
    memcpy(b.label, o->label, sizeof o->label);
    return emit(c, r, &b, BUDGET, sizeof *o);
}

static int emit_counter(struct conversion *c, const struct record *r)
{
    const struct old_counter *o = &r->as.counter;
    const struct core_counter counter = {.spent = o->spent,
                                         .held = o->held,
                                         .overrun = o->overrun,
                                         .used_until_us = o->end_us,
                                         .open = o->open};
    return emit(c, r, &counter, COUNTER, sizeof *o);
}

static int emit_hold(struct conversion *c, const struct record *r)
{
    const struct old_hold *o = &r->as.hold;
    const bool open = o->state == OLD_HOLD_OPEN;
    const struct core_hold h = {.digest = o->digest,
                                .token = o->token,
                                .index = o->index,
                                .created_us = o->created_us,
                                .deadline_us = o->deadline_us,
                                .end_us = open ? 0 : o->deadline_us,
                                .from_promo = o->from_promo,
                                .from_available = o->from_available,
                                .extended = o->extended,
                                .ordinal = o->ordinal,
                                .team = o->team,
                                .key = o->key,
                                .price_version = o->price_version,
                                .price_row = o->price_row,
                                .state = open ? CORE_HOLD_OPEN : CORE_HOLD_WAIVED,
                                .candidate = o->candidate,
                                .counters = o->counters};
    return emit(c, r, &h, HOLD, sizeof *o);
}

static int emit_record(void *ctx, const void *key, size_t klen, const void *value, size_t vlen)
{
    /* The layout of the other tables is the same. */
    static int (*const changed[OLD_TABLE_CLOSED + 1])(struct conversion *,
                                                      const struct record *) = {
        [CORE_TABLE_group] = emit_group,   [CORE_TABLE_org] = emit_org,
        [CORE_TABLE_team] = emit_team,     [CORE_TABLE_key] = emit_key,
        [CORE_TABLE_budget] = emit_budget, [CORE_TABLE_counter] = emit_counter,
        [CORE_TABLE_hold] = emit_hold};
    struct conversion *c = ctx;
    struct record r;
    if (read_record(c, &r, key, klen, value, vlen))
        return -EUCLEAN;
    if (is_left_out(&r, c->in->clock_us))
        return 0;
    if (changed[r.key[0]])
        return changed[r.key[0]](c, &r);
    if (r.key[0] == OLD_TABLE_CLOSED)
        r.key[0] = CORE_TABLE_closed;
    return emit(c, &r, "", 0, 0);
}

static void emit_name(const void *node, VISIT when, void *ctx)
{
    struct conversion *c = ctx;
    const struct tally *t = *(const struct tally *const *)node;
    struct record r = {.klen = TALLY_KEY};
    uint8_t hash[17] = {OLD_TABLE_NAMES};
    const void *text;
    size_t n;
    if ((when != postorder && when != leaf) || t->key[0] != CORE_TABLE_name || c->failed)
        return; /* what is left comes in the order of keys */
    memcpy(hash + 1, t->key + 1 + UUID, 16);
    if (state_reader_get(c->in->old, hash, sizeof hash, &text, &n) != 0 || n > 128) {
        c->failed = store_why_set(c->why, -EUCLEAN, "the log lacks the name of a budget's counter");
        return;
    }
    struct core_name name = {.keep_until_us = core_add_capped(t->until_us, NAME_KEEP_US),
                             .counters = t->count,
                             .charged = t->spent > 0,
                             .text_n = (uint8_t)n};
    memcpy(name.text, text, n);
    memcpy(r.key, t->key, TALLY_KEY);
    c->failed = emit(c, &r, &name, NAME, 0);
}

/* ---- the whole ---- */
static int scan(struct conversion *c, unsigned first, unsigned last, state_visit *visit)
{
    int rv = 0;
    for (uint8_t table = (uint8_t)first; table <= last && rv == 0; table++)
        rv = state_reader_scan(c->in->old, &table, 1, NULL, 0, visit, c);
    return rv;
}

int convert(const struct convert_input *in, convert_visit *visit, void *ctx,
            struct core_migration_head *head, struct store_why *why)
{
    struct conversion c = {.in = in, .visit = visit, .ctx = ctx, .head = head, .why = why};
    *head = (struct core_migration_head){
        .layout = CORE_MIGRATION_LAYOUT, .from_state = in->from_state, .cluster = in->cluster};
    (void)store_why_set(why, -EIO, "the records of b675346 cannot be read"); /* if a scan fails */
    int rv = scan(&c, CORE_TABLE_org, OLD_TABLE_NAMES - 1, count);
    if (rv == 0)
        rv = scan(&c, CORE_TABLE_org, OLD_TABLE_CLOSED, emit_record);
    if (rv == 0) {
        twalk_r(c.tallies, emit_name, &c);
        rv = c.failed;
    }
    if (rv == 0)
        rv = scan(&c, CORE_TABLE_group, CORE_TABLE_group, emit_record);
    tdestroy(c.tallies, free);
    return rv;
}
