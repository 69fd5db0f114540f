/* SPDX-License-Identifier: Apache-2.0
 * Sends random commands to the machine and to its shadow (shadow.h). The bytes of every answer must
 * be the same, and all balances and counters after every entry (F2, F4, F5, F6, F7, F12-F16, F50,
 * F60). Among the commands are retries, reused ids, late and forged settlements, changes of budgets
 * with open holds, and rotated keys. Time jumps, and terms change. Most seeds raise the feature
 * level on their way.
 *
 *   core-shadow [--first-seed N] [--seeds N] [--hours H] [--entries N] [--reach 1] [--mutants 1..5]
 *
 * A seed ends after so many simulated hours or log entries. A failure prints the command that
 * repeats it. --reach prints how often each answer of levels 5 to 15 came, and fails if one
 * never did.
 * --mutants fails unless each bug is caught within N seeds of its kind. 1: mutants_people.c; 2:
 * mutants_billing.c; 3: mutants_batches.c; 4: mutants_children.c; 5: mutants_optional.c.
 */
#include "books.h"
#include "campaign.h"
#include "ledger/core/budget/budget_spender.h"
#include "ledger/core/record.h"
#include "proto/base/invariant.h"
#include "proto/rules/money.h"
#include "shadow_children.h"
#include "shadow_world.h"
#include "shadow_restores.h"

#include <errno.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>

#define START_US INT64_C(1767225600000000) /* 2026-01-01 */

struct world w;

void shadow_fail(const char *format, ...)
{
    va_list ap;
    va_start(ap, format);
    vfprintf(stderr, format, ap);
    va_end(ap);
    fprintf(stderr,
            "\nreplay: core-shadow --first-seed %llu --seeds 1 --hours %lld --entries %lld\n",
            (unsigned long long)w.seed, (long long)w.hours, (long long)w.entries);
    if (w.mutants)
        abort(); /* campaign.c counts it as caught */
    exit(1);
}

/* ---- one entry, and the comparison ---- */
static void differ(uint32_t i, const struct proto_command *c, const struct proto_result *wanted,
                   const void *got, size_t n)
{
    static char text[3][4096];
    struct proto_text t[3];
    struct proto_result r;
    for (int k = 0; k < 3; k++)
        t[k] = proto_text_over(text[k], sizeof text[k]);
    proto_command_print(&t[0], c);
    proto_result_print(&t[1], wanted);
    if (proto_result_get(got, n, &r, NULL))
        proto_result_print(&t[2], &r);
    shadow_fail("index %llu, command %u: %s\n  the shadow: %s\n  the machine: %s",
                (unsigned long long)w.shadow.index, i, text[0], text[1], text[2]);
}

/* What a trial said of the entry's first command. */
static struct trial {
    uint8_t bytes[PROTO_RESULT_MAX];
    size_t n;
} trial;

/* Also shows that trials change nothing: only one of the rig's machines makes them. */
static void try_commands(int64_t now_us)
{
    for (uint32_t i = w.n; i-- > 0;) {
        struct proto_writer writer = proto_writer_over(trial.bytes, sizeof trial.bytes);
        if (core_machine_trial(w.rig.plain, w.now[i].bytes, w.now[i].n, now_us, false, &writer))
            shadow_fail("a trial fails");
        trial.n = writer.n;
    }
}

/* Every refusal is foretold, unless it changes something or the release of an unknown hold is noted. */
static void compare_trial(const struct core_outcome *out)
{
    struct proto_result r;
    const uint8_t *result = out->results + out->items[0].offset;
    unsigned kind = proto_command_kind(w.now[0].bytes, w.now[0].n);
    if (!proto_result_get(result, out->items[0].length, &r, NULL))
        shadow_fail("a result cannot be decoded");
    bool foretold = trial.n == out->items[0].length && memcmp(trial.bytes, result, trial.n) == 0;
    bool may_be_silent = r.code == PROTO_OK || !proto_command_hot(kind) || w.shadow.first_changes ||
                         (kind == PROTO_CMD_release && r.code == PROTO_HOLD_UNKNOWN);
    if (!foretold && (trial.n > 0 || !may_be_silent))
        shadow_fail("index %llu: a trial of a %s says something else than the entry: %s",
                    (unsigned long long)w.shadow.index, proto_command_name(kind),
                    proto_code_name(r.code));
}

/* This holds for the machine's answer, whatever the shadow's is. */
static void check_ceiling(const struct proto_command *c, const struct proto_result *got)
{
    if (c->head.kind != PROTO_CMD_reserve || got->code != PROTO_OK ||
        (got->flags & PROTO_FLAG_DUPLICATE) || got->body.reserved.amount == 0)
        return;
    if (shadow_is_used_up(&w.shadow, &c->body.reserve, &got->body.reserved))
        shadow_fail("index %llu: a budget admits a call, although its charges and write-offs have "
                    "reached its limit",
                    (unsigned long long)w.shadow.index);
}

static void compare_results(const struct core_outcome *out)
{
    for (uint32_t i = 0; i < w.n; i++) {
        struct proto_command c;
        struct proto_hash digest;
        struct proto_result wanted, got;
        uint8_t bytes[PROTO_RESULT_MAX];
        struct proto_writer writer = proto_writer_over(bytes, sizeof bytes);
        if (!proto_command_get(w.now[i].bytes, w.now[i].n, &c, NULL))
            shadow_fail("a command cannot be decoded");
        proto_sha256_of(w.now[i].bytes, w.now[i].n, &digest);
        const bool is_readable =
            proto_result_get(out->results + out->items[i].offset, out->items[i].length, &got, NULL);
        if (is_readable)
            check_ceiling(&c, &got);
        w.shadow.ordinal = i;
        shadow_command(&w.shadow, &c, &digest, &wanted);
        w.commands++;
        reach_note(&c, &wanted);
        if (is_readable)
            books_command(&c, &got);
        w.oks += wanted.code == PROTO_OK;
        if (!proto_result_put(&writer, &wanted) || out->items[i].length != writer.n ||
            memcmp(out->results + out->items[i].offset, bytes, writer.n) != 0)
            differ(i, &c, &wanted, out->results + out->items[i].offset, out->items[i].length);
        children_note(&c, &wanted);
    }
}

static void compare_money(void)
{
    uint32_t open = 0;
    for (unsigned org = 0; org < SHADOW_ORGS; org++) {
        struct core_balances b;
        struct proto_uuid id = shadow_org_id(org);
        __int128 sum = 0;
        if (!w.shadow.org[org].there)
            continue;
        if (core_machine_balances(w.rig.plain, &id, &b))
            shadow_fail("index %llu: an org is gone", (unsigned long long)w.shadow.index);
        for (int a = 0; a < CORE_ACCOUNTS; a++) {
            sum += b.account[a];
            bool outside = a == CORE_FUNDING || a == CORE_WRITEOFF;
            if (b.account[a] != w.shadow.org[org].account[a] ||
                (outside ? b.account[a] > 0 : b.account[a] < 0))
                shadow_fail("index %llu: org %u, %s is %lld, the shadow's %lld",
                            (unsigned long long)w.shadow.index, org,
                            core_account_name((enum core_account)a), (long long)b.account[a],
                            (long long)w.shadow.org[org].account[a]);
        }
        if (sum != 0)
            shadow_fail("index %llu: the accounts do not add up",
                        (unsigned long long)w.shadow.index);
        open += w.shadow.org[org].open;
    }
    if (core_machine_open_holds(w.rig.plain) != open || core_machine_drift(w.rig.plain) != 0)
        shadow_fail("index %llu: open holds or drift", (unsigned long long)w.shadow.index);
}

static void fail_if(const char *why)
{
    if (why)
        shadow_fail("index %llu: %s", (unsigned long long)w.shadow.index, why);
}

static void compare_alerts(void)
{
    const char *why = shadow_alerts_differ(&w.shadow, w.rig.plain);
    if (!why)
        why = shadow_items_differ(&w.shadow, w.rig.plain);
    if (!why)
        why = shadow_people_differ(&w.shadow, w.rig.plain);
    fail_if(why);
}

static void compare_billing(void)
{
    fail_if(books_wrong());
    fail_if(shadow_billing_differs(&w.shadow, w.rig.plain));
    fail_if(shadow_heads_differ(&w.shadow, w.rig.plain));
    if (w.shadow.index % 512 == 0)
        fail_if(books_months_wrong(&w.shadow.operator_hash));
}

struct counted {
    unsigned n;
    bool found[SHADOW_COUNTERS];
};

/* The machine names a counter after the window that it began in. The shadow does not know that name
 * after a change of the window, so counters are told apart by what they count. */
static bool same_counter(const struct shadow_counter *c, const struct proto_uuid *org_id,
                         const struct core_counter_ref *ref, const struct core_counter *v)
{
    struct proto_uuid org = shadow_org_id(c->org);
    struct proto_hash h = {{0}};
    if (c->budget != ref->budget || c->generation != ref->generation ||
        !proto_uuid_eq(&org, org_id))
        return false;
    if (strcmp(c->instance.s, SHADOW_SHARED) == 0)
        memset(&h, 0xff, sizeof h);
    else if (c->instance.s[0] == *SHADOW_POOL)
        memset(&h, 0xfd, sizeof h);
    else if (c->instance.s[0] == *SHADOW_MEMBER)
        memcpy(h.b, core_spender_instance(shadow_member_named(proto_str_of(c->instance.s + 1))).b,
               sizeof ref->instance);
    else if (c->instance.s[0])
        proto_sha256_of(c->instance.s, strlen(c->instance.s), &h);
    const bool is_raised = v->raise_round == w.shadow.org[c->org].budget[c->budget].raises_ended;
    return memcmp(h.b, ref->instance.b, sizeof ref->instance) == 0 && c->spent == v->spent &&
           c->held == v->held && c->overrun == v->overrun && c->open == v->open &&
           c->used_us == v->used_until_us && c->unconfirmed == v->unconfirmed &&
           c->raised == (is_raised ? v->raised : 0) && c->growing == v->growing &&
           c->raised - c->raised_by_admin == (is_raised ? v->raised_by_lead : 0) &&
           c->written_off == v->written_off && c->optional == v->optional &&
           (c->last_hold > 0) == (v->admitted_bits > 0) &&
           shadow_covered(&w.shadow, c) == v->covered;
}

static int compare_counter(void *ctx, const void *key, size_t klen, const void *value, size_t vlen)
{
    struct counted *count = ctx;
    const uint8_t *k = key;
    struct core_counter v = {0};
    struct core_counter_ref ref;
    struct proto_uuid org;
    if (k[0] != CORE_TABLE_counter || core_record_dead(key, klen, value, vlen, w.shadow.clock_us))
        return 0;
    if (klen != 17 + sizeof ref || core_record_whole(CORE_TABLE_counter, vlen) != sizeof v)
        shadow_fail("a counter of the wrong size");
    memcpy(&v, value, vlen);
    memcpy(org.b, k + 1, sizeof org.b);
    memcpy(&ref, k + 17, sizeof ref);
    for (unsigned i = 0; i < w.shadow.counters; i++) {
        if (count->found[i] || !same_counter(&w.shadow.counter[i], &org, &ref, &v))
            continue;
        count->found[i] = true;
        count->n++;
        return 0;
    }
    shadow_fail("index %llu: the shadow has no such counter of budget %u: spent %lld held %lld "
                "open %u",
                (unsigned long long)w.shadow.index, ref.budget, (long long)v.spent,
                (long long)v.held, v.open);
}

static int compare_key(void *ctx, const void *key, size_t klen, const void *value, size_t vlen)
{
    const uint8_t *k = key;
    struct core_apikey v;
    struct proto_uuid org;
    (void)ctx;
    if (k[0] != CORE_TABLE_key)
        return 0;
    if (klen != 21 || vlen < sizeof v)
        shadow_fail("a key of the wrong size");
    memcpy(&v, value, sizeof v);
    memcpy(org.b, k + 1, sizeof org.b);
    const uint32_t number = (uint32_t)base_get_be(k + 17, 4);
    const struct shadow_key *s = &w.shadow.org[shadow_org_of(&org)].key[number];
    if (v.spent != s->spent)
        shadow_fail("index %llu: key %u has spent %lld, the shadow's %lld",
                    (unsigned long long)w.shadow.index, number, (long long)v.spent,
                    (long long)s->spent);
    return 0;
}

static int compare_record(void *ctx, const void *key, size_t klen, const void *value, size_t vlen)
{
    children_compare_record(key, value, vlen);
    if (*(const uint8_t *)key == CORE_TABLE_streak && !shadow_has_streak(&w.shadow, value))
        shadow_fail("index %llu: the shadow has no such streak",
                    (unsigned long long)w.shadow.index);
    return compare_counter(ctx, key, klen, value, vlen) || compare_key(ctx, key, klen, value, vlen);
}

static void compare_counters(void)
{
    static struct counted count;
    unsigned n = 0;
    memset(&count, 0, sizeof count);
    if (core_machine_visit(w.rig.plain, compare_record, &count))
        shadow_fail("visit");
    for (unsigned i = 0; i < w.shadow.counters; i++)
        n += !shadow_forgotten(&w.shadow, &w.shadow.counter[i]);
    if (count.n != n)
        shadow_fail("index %llu: %u counters, the shadow has %u",
                    (unsigned long long)w.shadow.index, count.n, n);
}

static uint32_t unconfirmed_holds(void)
{
    uint32_t n = 0;
    for (unsigned i = 0; i < w.shadow.holds; i++)
        n += w.shadow.hold[i].state == UNCONFIRMED;
    return n;
}

/* A reader of the first row of the answer; of nothing, if there is none. */
static struct proto_reader ask(struct proto_query_head head)
{
    struct proto_answer a = shadow_ask(w.rig.plain, head);
    struct proto_str row = {"", 0};
    if (a.code != PROTO_OK || (a.n > 0 && !proto_answer_row(&a, &row)))
        shadow_fail("query %u cannot be answered", head.kind);
    return proto_reader_over(row.p, row.n);
}

static void compare_rules(void)
{
    for (const struct shadow_cred *c = w.shadow.cred; c < w.shadow.cred + w.shadow.creds; c++) {
        const struct shadow_org *o = &w.shadow.org[c->org];
        struct proto_rules_row row;
        if (c->stale || o->key[c->key].expires_us ||
            shadow_key_state(&w.shadow, c->org, c->key, c) != PROTO_OK)
            continue;
        struct proto_reader r = ask((struct proto_query_head){
            .kind = PROTO_QUERY_rules, .org = shadow_org_id(c->org), .cred = c->hash});
        if (!proto_rules_row_get(&r, &row) ||
            !shadow_has_rules(o, c->key, &row, shadow_level(&w.shadow)))
            shadow_fail("index %llu: key %u has other rules", (unsigned long long)w.shadow.index,
                        c->key);
    }
}

static void compare_totals(void)
{
    struct proto_totals_row t;
    struct proto_reader r = ask((struct proto_query_head){.kind = PROTO_QUERY_totals});
    if (!proto_totals_row_get(&r, &t))
        shadow_fail("the totals cannot be decoded");
    if (t.settled != w.shadow.settled || t.refused != w.shadow.refused ||
        t.unconfirmed_holds != unconfirmed_holds() || t.price_version != w.shadow.version)
        shadow_fail("index %llu: settled %llu/%llu, refused %llu/%llu, unconfirmed %u/%u",
                    (unsigned long long)w.shadow.index, (unsigned long long)t.settled,
                    (unsigned long long)w.shadow.settled, (unsigned long long)t.refused,
                    (unsigned long long)w.shadow.refused, t.unconfirmed_holds, unconfirmed_holds());
}

static void entry(void)
{
    static uint8_t payload[BATCH * (BYTES_MAX + 8) + 256];
    struct core_outcome out;
    struct proto_writer writer = proto_writer_over(payload, sizeof payload);
    struct proto_batch_header h = {.format = PROTO_LOG_FORMAT,
                                   .machine = PROTO_MACHINE_VERSION,
                                   .stamp_us =
                                       w.clock_us - (int64_t)(one_in(20) ? rnd(5000000) : 0)};
    proto_batch_begin(&writer, &h, w.n);
    for (uint32_t i = 0; i < w.n; i++)
        proto_batch_add(&writer, w.now[i].bytes, w.now[i].n);
    try_commands(h.stamp_us);
    rig_apply(&w.rig, w.term, payload, writer.n, &out);
    uint32_t expired = shadow_entry(&w.shadow, w.term, h.stamp_us);
    if (expired != out.expired)
        shadow_fail("index %llu: %u holds expired, the shadow has %u",
                    (unsigned long long)w.shadow.index, out.expired, expired);
    compare_results(&out);
    if (w.n > 0 && out.expired == 0 && !w.shadow.aside_returned && !w.shadow.lease_changed)
        compare_trial(&out);
    compare_money();
    compare_alerts();
    compare_billing();
    children_check();
    fail_if(shadow_restores_differ(&w.shadow, w.rig.stored));
    fail_if(shadow_batches_differ(&w.shadow, w.rig.stored)); /* the one that restarts */
    if (w.shadow.index % 64 == 0)
        compare_counters();
    if (of_providers())
        fail_if(shadow_providers_differ(&w.shadow.providers, w.rig.stored));
    if (w.shadow.index % 32 == 0)
        compare_rules();
    if (w.shadow.index % 16 == 0)
        compare_totals();
    w.n = 0;
}

static void begin(void)
{
    make_begin();
    entry();
    for (int i = 0; i < 6; i++) {
        make_key((unsigned)i % SHADOW_FIRST_ORGS);
        entry();
    }
    learn_secrets();
}

/* The highest level in the first half of a seed. So older rules run, and leave their records. */
static uint32_t first_half_level(uint64_t seed)
{
    if (seed % 8 == 5)
        return 8;
    if (seed % 16 == 7 || seed % 16 == 9)
        return 9;
    if (seed % 16 == 6 || seed % 16 == 11)
        return 10;
    if (seed % 32 == 15 || seed % 32 == 18)
        return 11;
    if (seed % 32 == 2 || seed % 32 == 19 || seed % 32 == 24)
        return 12;
    if (seed % 32 == 3)
        return 17;
    if (seed % 32 == 31)
        return 18;
    if (seed % 32 == 4 || seed % 32 == 26)
        return 19;
    return PROTO_LEVEL_LATEST;
}

static uint32_t last_level(uint64_t seed)
{
    return seed % 32 == 24 ? 12 : PROTO_LEVEL_LATEST;
}

/* Lets all children expire, and all holds become unconfirmed and end. */
static void outlive_children(void)
{
    w.clock_us = w.shadow.clock_us; /* An overlap may be from before the time was set back. */
    for (int i = 0; i < 4; i++) {
        w.clock_us += 8 * DAY;
        entry();
    }
    compare_counters();
    children_check_gone();
}

/* The holds are most of the shadow's bytes, and each is cleared when it is made. */
static void clear_shadow(void)
{
    const size_t from = offsetof(struct shadow, hold), to = from + sizeof w.shadow.hold;
    memset(&w.shadow, 0, from);
    memset((char *)&w.shadow + to, 0, sizeof w.shadow - to);
}

static void run_seed(uint64_t seed)
{
    static const int64_t scales[] = {20, 1000000000, 1000000000, 1000000000,
                                     INT64_C(200000000000000000)};
    clear_shadow();
    memset(w.live_secret, 0, sizeof w.live_secret);
    memset(w.aside_is_safe, 0, sizeof w.aside_is_safe);
    rig_open(&w.rig, seed);
    w.seed = seed;
    w.term = 1;
    w.ids = w.secrets = w.child_secrets = w.olds = w.n = 0;
    w.clock_us = START_US + (int64_t)rnd(400 * (uint64_t)DAY);
    w.scale = scales[seed % 5];
    w.people = (struct people_dice){.s = &w.shadow, .below = rnd, .scale = w.scale, .longest = 200};
    int64_t end_us = w.clock_us + w.hours * HOUR;
    int64_t raise_at = (int64_t)rnd((uint64_t)w.entries * 9 / 8 + 1) / (one_in(2) ? 1 : 4);
    const bool raises_at_once = of_people() || of_billing() || of_batches() || of_children();
    begin();
    for (int64_t i = 0; i < w.entries && w.clock_us < end_us; i++) {
        pass_time();
        uint64_t n = rnd(6);
        for (uint64_t k = 0; k < n && w.n < BATCH; k++)
            make_one();
        const uint32_t highest = i < w.entries / 2 ? first_half_level(seed) : last_level(seed);
        if ((i >= raise_at || raises_at_once) && w.n + 2 <= BATCH &&
            shadow_level(&w.shadow) < highest) {
            raise_at += (int64_t)rnd((uint64_t)w.entries / 3 + 1);
            make_level();
            make_one(); /* in the same entry */
        }
        entry();
        learn_secrets();
    }
    for (int i = 0; i < 60; i++) {
        pass_time();
        make_attempt();
        entry();
    }
    for (int i = 0; i < 4; i++) {
        make_reset_and_note();
        entry();
        learn_secrets();
    }
    compare_counters();
    outlive_children();
    fail_if(books_months_wrong(&w.shadow.operator_hash));
    rig_compare_records(&w.rig);
    rig_close(&w.rig);
}

/* For each value of --mutants: the bugs, and the seeds that look for them. */
static const struct family {
    unsigned (*survive)(const struct campaign *c, unsigned seeds);
    unsigned first, step;
} families[] = {{mutants_survive, 3, 4},
                {billing_mutants_survive, 1, 4},
                {batch_mutants_survive, 2, 4},
                {child_mutants_survive, 8, 28},
                {optional_mutants_survive, 3, 3}};
static const struct family *family;

static bool run_of_family(uint64_t n, uint64_t figures[CAMPAIGN_FIGURES])
{
    (void)figures;
    run_seed(family->first + n * family->step);
    return false;
}

static int64_t number(const char *text)
{
    char *end;
    errno = 0;
    long long v = strtoll(text, &end, 10);
    if (errno || *end || v < 0) {
        fprintf(stderr, "core-shadow: not a number: %s\n", text);
        exit(2);
    }
    return v;
}

int main(int argc, char **argv)
{
    int64_t first = 1, seeds = 20, reach = 0, mutants = 0;
    w.hours = 24 * 366 * 3;
    w.entries = 1500;
    for (int i = 1; i + 1 < argc; i += 2) {
        if (strcmp(argv[i], "--first-seed") == 0)
            first = number(argv[i + 1]);
        else if (strcmp(argv[i], "--seeds") == 0)
            seeds = number(argv[i + 1]);
        else if (strcmp(argv[i], "--hours") == 0)
            w.hours = number(argv[i + 1]);
        else if (strcmp(argv[i], "--entries") == 0)
            w.entries = number(argv[i + 1]);
        else if (strcmp(argv[i], "--reach") == 0)
            reach = number(argv[i + 1]);
        else if (strcmp(argv[i], "--mutants") == 0)
            mutants = number(argv[i + 1]);
        else
            argc = 0;
    }
    bool help = argc == 2 && strcmp(argv[1], "--help") == 0;
    if (argc % 2 == 0 || w.entries > 2000 || mutants > 5) {
        fprintf(help ? stdout : stderr,
                "usage: core-shadow [--first-seed N] [--seeds N] "
                "[--hours H] [--entries N (at most 2000)] [--reach 1] [--mutants 1..5]\n");
        return help ? 0 : 2;
    }
    const struct campaign c = {.program = "core-shadow", .jobs = 1, .run = run_of_family};
    w.mutants = mutants != 0;
    CHECK(base_invariants_on);
    base_invariants_on = !w.mutants; /* A mutant tests the shadow. */
    if (w.mutants) {
        family = &families[mutants - 1];
        return family->survive(&c, (unsigned)seeds) > 0;
    }
    for (int64_t s = first; s < first + seeds; s++)
        run_seed((uint64_t)s);
    printf("%lld seeds, %llu commands, %llu accepted\n", (long long)seeds,
           (unsigned long long)w.commands, (unsigned long long)w.oks);
    return reach && !reach_report();
}
