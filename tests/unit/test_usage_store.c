/* SPDX-License-Identifier: Apache-2.0
 * The usage store alone, with times and amounts of names that no test of whole programs reaches.
 */
#include "ledger/usage/compare.h"
#include "ledger/usage/keeper.h"
#include "ledger/usage/page.h"
#include "ledger/usage/search.h"
#include "ledger/usage/spool.h"
#include "proto/base/clock.h"
#include "proto/message/request_id.h"

#include <sched.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include <cmocka.h>

#include "store_tmp.h"

#define NOW_US (20000 * USAGE_DAY_US + 13 * USAGE_HOUR_US)
#define MINUTE_US (USAGE_HOUR_US / 60)

static const struct proto_uuid ours = {{1}}, theirs = {{2}};
static struct usage_store *store;
static struct usage_reports reports;
static struct usage_notes notes;
static struct proto_command reserve = {.head.kind = PROTO_CMD_reserve},
                            settle = {.head.kind = PROTO_CMD_settle},
                            adjust = {.head.kind = PROTO_CMD_adjust};
static struct core_call call;
static struct usage_page page;
static struct proto_usage_row row[PROTO_ANSWER_ROWS];

static void open_store(void)
{
    struct store_why why;
    store = usage_store_new(store_tmp_root, INT64_MAX, &why);
    assert_non_null(store);
}

static int set_up(void **state)
{
    const int rv = store_tmp_setup(state);
    call = (struct core_call){.org = &ours, .hold = &reserve.head.id, .time_us = NOW_US, .key = 1};
    notes = (struct usage_notes){0};
    open_store();
    return rv;
}

static int tear_down(void **state)
{
    usage_store_free(store);
    usage_reports_close(&reports);
    base_buf_close(&notes.facts);
    base_buf_close(&page.rows);
    return store_tmp_teardown(state);
}

/* Each event is an entry. */
static void tell(enum proto_event event, const struct proto_command *command, int64_t cost)
{
    call.index++;
    call.event = event;
    call.command = command;
    call.cost = cost;
    usage_note(&notes, &call);
}

static void open_call(unsigned customer)
{
    static char name[16];
    (void)snprintf(name, sizeof name, "c%u", customer);
    reserve.body.reserve.customer = proto_str_of(name);
    call.reserve_index = call.index + 1;
    base_put_be(reserve.head.id.b, call.reserve_index, 8);
    tell(PROTO_EVENT_OPENED, &reserve, 0);
}

static void make_call(unsigned customer, int64_t cost)
{
    open_call(customer);
    tell(PROTO_EVENT_SETTLED, &settle, cost);
}

/* It gives the store all facts from the first on, so most of them come again. */
static void commit(void)
{
    usage_store_begin(store, call.time_us);
    usage_store_take(store, &(struct usage_span){.last = {call.index, call.time_us}},
                     (struct proto_str){notes.facts.base, (uint32_t)notes.facts.end});
    assert_true(usage_store_commit(store));
}

static enum proto_code ask(const struct proto_query *q)
{
    base_buf_close(&page.rows);
    page = (struct usage_page){0};
    struct usage_zone zone;
    usage_zone_set(&zone, (struct proto_str){0}, call.utc_offset);
    usage_page_read(&page, store, &reports, q, &zone);
    struct proto_reader rows = proto_reader_over(page.n ? page.rows.base : "", page.rows.end);
    for (uint32_t i = 0; q->head.kind == PROTO_QUERY_usage && i < page.n; i++) {
        struct proto_str bytes;
        assert_true(proto_get_bin(&rows, &bytes, USAGE_ROW_MAX));
        struct proto_reader r = proto_reader_over(bytes.p, bytes.n);
        assert_true(proto_usage_row_get(&r, &row[i]));
    }
    return page.code;
}
#define QUERY(name, ...)                                                                           \
    (struct proto_query)                                                                           \
    {                                                                                              \
        .head = {.kind = PROTO_QUERY_##name, .org = ours}, .usage = {__VA_ARGS__}                  \
    }

/* Of all pages. */
static int64_t spent(struct proto_query q)
{
    int64_t sum = 0;
    do {
        assert_int_equal(ask(&q), PROTO_OK);
        for (uint32_t i = 0; i < page.n; i++)
            sum += row[i].spent;
    } while ((q.head.after = page.next) != 0);
    return sum;
}

/* A border of the minutes, hours or days that are kept. Days begin at 05:00 UTC. */
static int64_t any_border(void)
{
    const long n = random() % 1200;
    return n < 360    ? NOW_US - n * MINUTE_US
           : n < 1000 ? NOW_US - (n - 360) * USAGE_HOUR_US
                      : NOW_US - 8 * USAGE_HOUR_US - (n - 1000) / 2 * USAGE_DAY_US;
}

static void F40_every_span_of_time_has_exactly_its_calls(void **state)
{
    enum { CALLS = 600 };
    int64_t time_us[CALLS];
    (void)state;
    call.utc_offset = -5;
    for (unsigned i = 0; i < CALLS; i++) { /* 90 days, ever closer together */
        const int64_t left = CALLS - 1 - i;
        call.time_us = time_us[i] = NOW_US - left * left * left * 36000;
        call.org = &theirs;
        make_call(i % 7, 1000000);
        call.org = &ours;
        make_call(i % 7, i + 1);
        if (left % 100 == 0)
            commit();
    }
    for (unsigned round = 0; round < 400; round++) {
        const int64_t a = any_border(), b = any_border(), since = a < b ? a : b,
                      until = a + b - since;
        const bool one = round % 3 == 0;
        int64_t expected = 0;
        for (unsigned i = 0; i < CALLS; i++)
            if (time_us[i] >= since && time_us[i] < until && (!one || i % 7 == 3))
                expected += i + 1;
        assert_int_equal(spent(QUERY(usage, .since_us = since, .until_us = until, .step = round % 4,
                                     .by = (uint8_t)(random() % PROTO_BY_time), .top = round % 5,
                                     .customer = proto_str_of(one ? "c3" : ""))),
                         expected);
    }
    assert_int_equal(spent(QUERY(usage, .step = PROTO_STEP_DAY)), CALLS * (CALLS + 1) / 2);
    assert_int_equal(row[0].time_us % USAGE_DAY_US, 5 * USAGE_HOUR_US);
    call.utc_offset = 9;
    make_call(1, 5);
    commit();
    assert_int_equal(spent(QUERY(usage, .since_us = NOW_US)), CALLS + 5);
}

static void F40_late_changes_belong_to_the_customer_of_their_call(void **state)
{
    (void)state;
    open_call(1);
    commit();
    tell(PROTO_EVENT_ASSUMED, NULL, 100);
    commit();
    usage_store_free(store);
    open_store();
    call.time_us += 3 * USAGE_DAY_US;
    tell(PROTO_EVENT_CORRECTED, &settle, -60);
    call.settle_index = call.index;
    tell(PROTO_EVENT_ADJUSTED, &adjust, -1);
    commit();
    assert_int_equal(spent(QUERY(usage, .customer = proto_str_of("c1"))), 39);
    assert_int_equal(row[0].calls, 1);
    assert_int_equal(spent(QUERY(usage, .until_us = NOW_US + USAGE_DAY_US)), 100);
}

static void wait_days(int64_t days)
{
    call.time_us += days * USAGE_DAY_US;
    make_call(0, 0);
    commit();
}

static int64_t count_opened(void)
{
    const int64_t n =
        usage_db_number(&store->db, USAGE_SQL(&store->db, "SELECT count(*) FROM opened", {0}));
    assert_true(usage_db_end(&store->db));
    return n;
}

/* Opens a call that ends after other calls have been made. */
static struct proto_uuid open_for_days(unsigned customer, int64_t days)
{
    open_call(customer);
    const struct proto_uuid hold = reserve.head.id;
    const uint64_t index = call.reserve_index;
    wait_days(days);
    call.reserve_index = index;
    return reserve.head.id = hold;
}

static void F123_a_call_keeps_its_names_however_late_it_ends(void **state)
{
    (void)state;
    (void)open_for_days(1, 40);
    tell(PROTO_EVENT_SETTLED, &settle, 7);
    commit();
    assert_int_equal(spent(QUERY(usage, .customer = proto_str_of("c1"))), 7);
    assert_int_equal(count_opened(), 0);

    const struct proto_uuid hold = open_for_days(2, 29);
    const uint64_t index = call.reserve_index;
    tell(PROTO_EVENT_ASSUMED, NULL, 100);
    wait_days(6);
    reserve.head.id = hold;
    call.reserve_index = index;
    tell(PROTO_EVENT_CORRECTED, &settle, -60);
    commit();
    assert_int_equal(spent(QUERY(usage, .customer = proto_str_of("c2"))), 40);

    /* Most assumed charges are never corrected. The second is opened in the same transaction. */
    (void)open_for_days(3, 1);
    tell(PROTO_EVENT_ASSUMED, NULL, 100);
    open_call(4);
    tell(PROTO_EVENT_ASSUMED, NULL, 100);
    commit();
    assert_int_equal(count_opened(), 2);
    wait_days(31);
    assert_int_equal(count_opened(), 0);
}

static void F36_F40_ranks_percentiles_and_pages_of_one_moment(void **state)
{
    (void)state;
    for (unsigned i = 0; i < 300; i++) {
        settle.body.settle.took_ms = 10 * (i + 1);
        make_call(i, 1 + i * 7 % 300);
    }
    commit();
    const int64_t all = spent(QUERY(usage, 0));
    assert_int_equal(row[0].mean_ms, 1505);
    assert_in_range(row[0].p50_ms, 1480, 1520);
    assert_in_range(row[0].p95_ms, 2780, 2920);
    assert_int_equal(spent(QUERY(usage, .by = PROTO_BY_customer, .top = 2)), all);
    assert_true(page.n == 3 && row[0].spent == 300 && row[1].spent == 299 && row[2].other);

    struct proto_query q = QUERY(usage, .by = PROTO_BY_customer);
    assert_int_equal(ask(&q), PROTO_OK);
    q.head.after = page.next;
    make_call(0, 5000); /* the last one is the first now */
    commit();
    assert_int_equal(spent(q), 44 * 45 / 2);
    q.head.org = theirs;
    assert_int_equal(ask(&q), PROTO_NOT_FOUND);
}

static void F40_made_up_names_are_folded_and_the_total_stays(void **state)
{
    (void)state;
    store->rollup.day_rows = 50;
    for (unsigned i = 0; i < 200; i++) {
        make_call(i % 100, 1);
        if (i % 40 == 39)
            commit();
    }
    assert_int_equal(spent(QUERY(usage, .by = PROTO_BY_customer)), 200);
    assert_true(page.n == 51 && row[0].spent == 100 && row[50].spent == 2);
    assert_true(proto_str_eq(row[0].customer, proto_str_of(USAGE_FOLDED)));
    assert_int_equal(ask(&QUERY(usage, .customer = proto_str_of("c70"))), PROTO_USAGE_INCOMPLETE);
}

/* One org has more sums than are written at once, and the calls of 100 others lie between them. */
static void F40_many_sums_of_many_orgs_keep_their_org_and_their_order(void **state)
{
    enum { NAMES = USAGE_WAITING_MAX + 1000, ROWS = NAMES - 10, OTHERS = 100 };
    struct proto_uuid other = theirs;
    (void)state;
    store->rollup.day_rows = ROWS;
    for (unsigned i = 0; i < 2 * NAMES; i++) {
        call.org = &ours;
        make_call(i % NAMES, i % NAMES < ROWS ? 1 : 100);
        other.b[1] = (uint8_t)(i % OTHERS);
        call.org = &other;
        make_call(0, 1000 + i % OTHERS);
    }
    commit();
    assert_int_equal(spent(QUERY(usage, .by = PROTO_BY_customer, .top = 1)), 2 * ROWS + 2000);
    assert_true(proto_str_eq(row[0].customer, proto_str_of(USAGE_FOLDED)));
    assert_int_equal(row[0].spent, 2000); /* Exactly the last ten names were folded. */
    for (unsigned i = 0; i < OTHERS; i++) {
        struct proto_query q = QUERY(usage, .step = PROTO_STEP_MINUTE);
        q.head.org = theirs;
        q.head.org.b[1] = (uint8_t)i;
        assert_int_equal(spent(q), (1000 + i) * ((2 * NAMES - i + OTHERS - 1) / OTHERS));
    }
}

/* Checkpoints move the facts to files, so the spool's memory never fills. */
static void F40_under_steady_load_the_backlog_is_stored_before_it_is_full(void **state)
{
    enum { BACKLOG = 1 << 20, PATIENCE_MS = 20000 };
    const struct usage_keeper_config config = {.spool = {store_tmp_root, BACKLOG, 0},
                                               .calls_bytes = INT64_MAX};
    struct store_why why;
    (void)state;
    usage_store_free(store);
    store = NULL;
    struct usage_keeper *k = usage_keeper_start(&config, &why);
    assert_non_null(k);
    while (usage_keeper_health(k).backlog_bytes < BACKLOG / 4) {
        for (unsigned i = 0; i < 500; i++) {
            tell(PROTO_EVENT_SETTLED, &settle, 1);
            usage_keeper_note(k, &call);
        }
        usage_keeper_applied(k, (struct usage_mark){call.index, call.time_us});
        usage_keeper_save(k);
    }
    usage_keeper_collect(k, base_mono_ms() + USAGE_EARLY_MS);
    const uint64_t until_ms = base_mono_ms() + PATIENCE_MS;
    while (usage_keeper_health(k).lag > 0 && base_mono_ms() < until_ms)
        (void)sched_yield();
    const struct usage_health health = usage_keeper_health(k);
    usage_keeper_stop(k);
    assert_int_equal(health.lag, 0);
    assert_int_equal(health.gaps, 0);
}

static void F40_refused_calls_cannot_take_the_names_of_paid_ones(void **state)
{
    char name[16];
    (void)state;
    store->rollup.day_rows = 50;
    for (unsigned i = 0; i < 100; i++) {
        (void)snprintf(name, sizeof name, "free%u", i);
        reserve.body.reserve.customer = proto_str_of(name);
        tell(PROTO_EVENT_REFUSED, &reserve, 0);
    }
    make_call(1, 7);
    commit();
    assert_int_equal(spent(QUERY(usage, .customer = proto_str_of("c1"))), 7);
    assert_int_equal(spent(QUERY(usage, 0)), 7);
    assert_int_equal(row[0].refused, 100);
}

static void F36_F40_an_org_cannot_break_the_download_of_another(void **state)
{
    struct proto_query q = QUERY(usage, .by = PROTO_BY_customer), flood = q;
    (void)state;
    for (unsigned i = 0; i < 600; i++) {
        call.org = i % 2 ? &ours : &theirs;
        make_call(i, 1);
    }
    commit();
    assert_int_equal(ask(&q), PROTO_OK);
    q.head.after = page.next;
    flood.head.org = theirs;
    for (unsigned i = 0; i < 2 * USAGE_REPORTS_KEPT; i++)
        assert_int_equal(ask(&flood), PROTO_OK);
    assert_int_equal(spent(q), 300 - PROTO_ANSWER_ROWS);
}

static void F40_an_export_tells_that_old_calls_are_gone(void **state)
{
    (void)state;
    make_call(1, 1);
    commit();
    const uint64_t first = notes.last_id;
    store->blocks.keep_bytes = store->blocks.bytes * 3 / 2;
    make_call(2, 2);
    commit();
    struct proto_query q = QUERY(facts, 0);
    assert_int_equal(ask(&q), PROTO_USAGE_INCOMPLETE);
    q.head.after = first;
    assert_true(ask(&q) == PROTO_OK && page.n == 1);
    assert_int_equal(spent(QUERY(usage, 0)), 3);
}

/* Returns what the first call of the answer has spent, and counts the pages. */
static int64_t first_in_order(struct proto_query q, unsigned *pages)
{
    *pages = 0;
    do {
        assert_int_equal(ask(&q), PROTO_OK);
        assert_true(page.next == 0 || page.n == 0);
        ++*pages;
    } while ((q.head.after = page.next) != 0);
    struct proto_reader rows = proto_reader_over(page.rows.base, page.rows.end);
    struct proto_str bytes;
    struct proto_call_row first;
    assert_true(proto_get_bin(&rows, &bytes, USAGE_ROW_MAX));
    struct proto_reader r = proto_reader_over(bytes.p, bytes.n);
    assert_true(proto_call_row_get(&r, &first));
    return first.spent;
}

static void F122_a_search_by_cost_skips_blocks_and_goes_on_over_pages(void **state)
{
    (void)state;
    unsigned pages;
    tell(PROTO_EVENT_SETTLED, &settle, 0);
    struct usage_fact *f = (void *)notes.facts.base;
    usage_store_begin(store, call.time_us);
    for (uint32_t i = 0; i < USAGE_PAGE_FACTS + 1000; i++) {
        f->id++;
        f->key = i % 500000 == 0 ? 2 : 1;
        f->cost = i == 0 ? 900 : 5;
        usage_blocks_add(&store->blocks, f);
    }
    assert_true(usage_store_commit(store));

    assert_int_equal(first_in_order(QUERY(calls, .order = PROTO_ORDER_COSTLIEST), &pages), 900);
    assert_int_equal(pages, 1);
    /* This filter leaves too few calls to rule out any block. */
    const struct proto_query rare = QUERY(calls, .order = PROTO_ORDER_COSTLIEST, .key = 2);
    assert_int_equal(first_in_order(rare, &pages), 900);
    assert_int_equal(pages, 2);
    assert_int_equal(page.n, 3);
}

static void F122_a_search_by_cost_gives_all_its_calls_if_their_names_are_long(void **state)
{
    char name[PROTO_NAME_MAX];
    struct proto_reserve *names = &reserve.body.reserve;
    struct proto_query q = QUERY(calls, .order = PROTO_ORDER_COSTLIEST);
    unsigned calls = 0;
    (void)state;
    memset(name, 'n', sizeof name);
    call.model = names->user = names->agent = names->session =
        (struct proto_str){name, sizeof name};
    for (unsigned i = 0; i < PROTO_ANSWER_ROWS + 10; i++)
        make_call(i, i);
    names->user = names->agent = names->session = (struct proto_str){0};
    commit();
    do {
        assert_int_equal(ask(&q), PROTO_OK);
        assert_true(page.n < PROTO_ANSWER_ROWS);
        calls += page.n;
    } while ((q.head.after = page.next) != 0);
    assert_int_equal(calls, PROTO_ANSWER_ROWS);
}

/* Returns the number of charged calls of the current key, and then switches to a new key. */
static int64_t charged_calls(void)
{
    commit();
    assert_int_equal(ask(&QUERY(usage, .key = call.key++)), PROTO_OK);
    assert_int_equal(page.n, 1);
    return proto_usage_charged_calls(&row[0]);
}

static void F122_only_calls_that_have_cost_nothing_are_left_out_of_an_invoice(void **state)
{
    const struct proto_command failed = {.head.kind = PROTO_CMD_release,
                                         .body.release.status = 500};
    const struct proto_command left = {.head.kind = PROTO_CMD_settle, .body.settle.status = 499};
    const struct proto_command unsent = {.head.kind = PROTO_CMD_release};
    /* `assumed` is the charge before the late command arrives. It is 0 for a waived call. */
    const struct {
        const struct proto_command *command;
        int64_t assumed, change, charged;
    } late[] = {{&failed, 9, -9, 0}, {&failed, 0, 0, 0},  {&unsent, 9, -9, 0},
                {&unsent, 0, 0, 0},  {&settle, 9, -4, 1}, {&settle, 9, 0, 1}};
    (void)state;
    open_call(1);
    tell(PROTO_EVENT_RELEASED, &failed, 0);
    open_call(1);
    tell(PROTO_EVENT_SETTLED, &left, 5);
    make_call(1, 5);
    assert_int_equal(charged_calls(), 2);
    for (size_t i = 0; i < sizeof late / sizeof *late; i++) {
        make_call(1, 5);
        open_call(1);
        tell(PROTO_EVENT_ASSUMED, NULL, late[i].assumed);
        tell(PROTO_EVENT_CORRECTED, late[i].command, late[i].change);
        assert_int_equal(charged_calls(), 1 + late[i].charged);
    }

    /* The sums of earlier releases do not say which errors were free. Their invoices stay as they were. */
    const struct proto_usage_row earlier = {.spent = 500, .calls = 100, .errors = 40};
    assert_int_equal(proto_usage_charged_calls(&earlier), 100);
}

static void F40_a_damaged_file_of_facts_is_a_gap(void **state)
{
    struct usage_spool spool;
    (void)state;
    usage_spool_init(&spool, &(struct usage_spool_config){store_tmp_root, INT64_MAX, 0}, store->at);
    for (int64_t cost = 1; cost <= 100; cost *= 10) {
        call.time_us += USAGE_DAY_US;
        make_call(1, cost);
        (void)usage_spool_hand(&spool, &notes, (struct usage_mark){call.index, call.time_us});
        usage_spool_write(&spool);
    }
    store_tmp_damage(store_tmp_path("0000000000000002-0000000000000004.facts"), 100, 8);
    assert_false(usage_spool_drain(&spool, store));
    assert_int_equal(spool.bytes, 0);
    usage_spool_close(&spool);
    assert_int_equal(ask(&QUERY(usage, 0)), PROTO_USAGE_INCOMPLETE);
    assert_int_equal(spent(QUERY(usage, .partial = true)), 101);
    assert_int_equal(spent(QUERY(usage, .since_us = call.time_us)), 100);
}

static bool count_fact(void *ctx, const struct usage_fact *f)
{
    *(int64_t *)ctx += f->cost;
    return true;
}

/* The cost of the facts that a search finds. It must not need more than `most` facts for that. */
static int64_t found(struct proto_query q, uint32_t most)
{
    int64_t cost = 0;
    q.usage.until_us = USAGE_NEVER_US;
    assert_int_equal(usage_search(&store->blocks, &q, most, count_fact, &cost), 0);
    assert_true(usage_db_end(&store->db));
    return cost;
}

static struct proto_uuid open_call_now(void)
{
    reserve.head.id = (struct proto_uuid){{0}};
    proto_uuid_stamp(&reserve.head.id, call.time_us / 1000);
    call.reserve_index = call.index + 1;
    tell(PROTO_EVENT_OPENED, &reserve, 0);
    return reserve.head.id;
}

static void F40_a_search_reads_only_the_time_of_its_id_and_finds_late_events(void **state)
{
    const struct proto_uuid slow = open_call_now();
    const uint64_t slow_index = call.reserve_index;
    struct proto_uuid usual = {{0}}, unknown;
    (void)state;
    for (int minute = 1; minute <= 3000; minute++) {
        call.time_us += MINUTE_US;
        const struct proto_uuid id = open_call_now();
        tell(PROTO_EVENT_SETTLED, &settle, minute);
        usual = minute == 1500 ? id : usual;
        call.settle_index = minute == 1500 ? call.index : call.settle_index;
    }
    call.hold = &usual;
    tell(PROTO_EVENT_ADJUSTED, &adjust, -100);
    call.hold = &slow;
    call.reserve_index = slow_index;
    tell(PROTO_EVENT_SETTLED, &settle, 7);
    commit();
    unknown = usual;
    unknown.b[15]++;
    assert_int_equal(found(QUERY(calls, .call = usual), 30), 1400);
    assert_int_equal(found(QUERY(calls, .call = slow), 30), 7);
    assert_int_equal(found(QUERY(calls, .call = unknown), 30), 0);
    USAGE_RUN(&store->db, "DELETE FROM late", {0}); /* as an earlier release has stored them */
    assert_int_equal(found(QUERY(calls, .call = slow), 30), 0);
    assert_int_equal(found(QUERY(calls, .call = slow, .since_us = NOW_US), 4000), 7);
}

static void F40_a_receipt_finds_its_call_among_those_of_its_entry(void **state)
{
    static const uint32_t ordinals[] = {0, 1, 5, 100, 900};
    (void)state;
    call.event = PROTO_EVENT_SETTLED;
    call.command = &settle;
    call.index = 9;
    call.cost = 1;
    for (unsigned i = 0; i < 5; i++, call.cost *= 10) {
        call.ordinal = ordinals[i];
        usage_note(&notes, &call);
    }
    commit();
    /* The last one is too far from its fact's number. It may be the call of any receipt. */
    for (int64_t i = 0, cost = 1; i < 4; i++, cost *= 10)
        assert_int_equal(found(QUERY(calls, .index = 9, .place = ordinals[i] + 1), 9),
                         cost + 10000);
    assert_int_equal(found(QUERY(calls, .index = 8, .place = 1), 9), 0);
}

static void F52_a_refusal_with_the_longest_names_keeps_its_figures(void **state)
{
    static char text[PROTO_NAME_MAX];
    const struct proto_str name = {memset(text, 'x', sizeof text), sizeof text};
    struct proto_command tally = {.head.kind = PROTO_CMD_tally};
    struct proto_cause cause = {.instance = name, .label = name, .needed = INT64_MAX};
    (void)state;
    tally.body.tally = (struct proto_tally){
        .reason = name, .customer = name, .user = name, .agent = name, .session = name};
    call.model = call.env = name;
    call.cause = &cause;
    call.hold = NULL;
    tell(PROTO_EVENT_REFUSED, &tally, 0);
    const struct usage_fact *f =
        usage_fact_next(&(struct proto_str){notes.facts.base, (uint32_t)notes.facts.end});
    cause = (struct proto_cause){0};
    assert_true(f && usage_fact_cause(f, &cause));
    assert_true(cause.needed == INT64_MAX && proto_str_eq(cause.label, name));
}

static uint32_t provisional_rows(uint32_t of)
{
    const struct proto_query q = {.head = {.kind = PROTO_QUERY_provisional, .org = ours, .of = of}};
    commit();
    assert_int_equal(ask(&q), PROTO_OK);
    return page.n;
}

static void F79_provisional_calls_with_the_longest_names_are_kept_until_a_gap(void **state)
{
    enum { MODELS = PROTO_PROVISIONAL_LISTED + 6 };
    char name[PROTO_NAME_MAX];
    const struct proto_str longest = {memset(name, 'm', sizeof name), sizeof name};
    struct proto_command opened = reserve, ended = settle;
    (void)state;
    opened.body.reserve = (struct proto_reserve){.customer = longest,
                                                 .user = longest,
                                                 .agent = longest,
                                                 .session = longest,
                                                 .candidates = {1, {{.model = longest}}},
                                                 .like = {name, sizeof name - 1}};
    ended.body.settle = (struct proto_settle){.status = 200, .provider = longest, .factor_ppm = 2};
    call.model = call.env = longest;
    for (unsigned i = 0; i < MODELS; i++) {
        name[0] = (char)('0' + i);
        call.reserve_index = call.index + 1;
        tell(PROTO_EVENT_OPENED, &opened, 0);
        if (i % 2 == 0) /* its report comes late */
            tell(PROTO_EVENT_ASSUMED, NULL, 9);
        tell(i % 2 == 0 ? PROTO_EVENT_CORRECTED : PROTO_EVENT_SETTLED, &ended, 1);
    }
    call.reserve_index = call.index + 1; /* a factor alone is no provisional price */
    tell(PROTO_EVENT_OPENED, &reserve, 0);
    tell(PROTO_EVENT_SETTLED, &ended, 1);
    assert_int_equal(provisional_rows(0), MODELS);
    assert_int_equal(provisional_rows(PROTO_PROVISIONAL_MODELS), PROTO_PROVISIONAL_LISTED);

    const struct usage_mark later = {call.index + 5, call.time_us};
    usage_store_begin(store, call.time_us);
    usage_store_take(store, &(struct usage_span){later, later}, (struct proto_str){0});
    assert_true(usage_store_commit(store));
    assert_int_equal(provisional_rows(0), 0);
}

/* Compares the store with one that has taken all facts at once, and has kept all their names. */
static void assert_compares(bool differs, unsigned excuses)
{
    static struct usage_comparison c;
    struct usage_store *audited = store;
    store = usage_store_new_temporary(INT64_MAX);
    commit();
    c = (struct usage_comparison){.audited = audited, .added = store};
    store = audited;
    usage_compare(&c);
    assert_true(usage_db_end(&c.added->db) && usage_db_end(&store->db));
    usage_store_free(c.added);
    assert_int_equal(c.rows > 0, differs);
    for (unsigned i = 0; i < USAGE_EXCUSES; i++)
        assert_int_equal(c.excused[i].end_us != 0, excuses >> i & 1);
}

static void make_named_call(unsigned customer, int64_t cost)
{
    call.model = proto_str_of("small");
    make_call(customer, cost);
}

/* Adds 1 to what a row of the customer c1 has spent. */
static void raise_one_row(void)
{
    USAGE_RUN(&store->db,
              "UPDATE sums SET sum = plus(sum, x'0001') WHERE (series, time, who) = "
              "(SELECT series, time, who FROM sums WHERE instr(who, x'026331') LIMIT 1)",
              {0});
    assert_int_equal(sqlite3_changes(store->db.sqlite), 1);
}

static void F94_folded_names_are_excused_and_their_money_is_not(void **state)
{
    (void)state;
    store->rollup.day_rows = 20;
    for (unsigned i = 0; i < 30; i++)
        make_named_call(i, 10 + i);
    commit();
    assert_compares(false, 1 << USAGE_EXCUSE_NAMES);
    raise_one_row();
    assert_compares(true, 1 << USAGE_EXCUSE_NAMES);
}

static void F94_the_names_of_an_expired_call_are_excused_and_its_money_is_not(void **state)
{
    (void)state;
    store->blocks.keep_bytes = 0;
    make_named_call(1, 10);
    commit();
    assert_compares(false, 0);
    call.settle_index = call.index;
    tell(PROTO_EVENT_ADJUSTED, &adjust, -3);
    commit();
    assert_compares(false, 1 << USAGE_EXCUSE_NAMES);
    raise_one_row();
    assert_compares(true, 1 << USAGE_EXCUSE_NAMES);
}

static void F94_an_estimate_is_excused_only_if_all_cuts_lack_its_mark(void **state)
{
    (void)state;
    call.flags = PROTO_FLAG_ESTIMATED;
    make_named_call(1, 10);
    commit();
    /* The mark is the last figure of each sum, and takes two bytes. */
#define UNMARK "UPDATE sums SET sum = substr(sum, 1, length(sum) - 2) WHERE series "
    USAGE_RUN(&store->db, UNMARK "= (SELECT min(series) + 2 FROM sums)", {0});
    assert_compares(true, 0);
    USAGE_RUN(&store->db, UNMARK "!= (SELECT min(series) + 2 FROM sums)", {0});
    assert_compares(false, 1 << USAGE_EXCUSE_MARKS);
}

static uint64_t request_of(unsigned call_number)
{
    char id[16];
    (void)snprintf(id, sizeof id, "req_%u", call_number);
    return proto_request_hash(proto_str_of(id));
}

/* Returns what the only call with this request ID has spent, or -1 if there is none. */
static int64_t spent_by_request(unsigned call_number)
{
    assert_int_equal(ask(&QUERY(calls, .request = request_of(call_number))), PROTO_OK);
    assert_in_range(page.n, 0, 1);
    if (page.n == 0)
        return -1;
    return first_in_order(QUERY(calls, .request = request_of(call_number)), &(unsigned){0});
}

static int64_t count_runs(void)
{
    return usage_db_number(&store->db, USAGE_SQL(&store->db, "SELECT count(*) FROM runs", {0}));
}

static void F123_request_ids_are_found_in_runs_until_their_calls_are_deleted(void **state)
{
    (void)state;
    enum { AT_ONCE = USAGE_RUN_ENTRIES / 4, CALLS = 9 * AT_ONCE };
    call.hold = &(struct proto_uuid){{0}}; /* Calls with one hold would be found together. */
    for (unsigned i = 1; i <= CALLS; i++) {
        settle.body.settle.request = request_of(i);
        tell(PROTO_EVENT_SETTLED, &settle, i);
        if (i % AT_ONCE != 0)
            continue;
        commit();
        base_buf_clear(&notes.facts);
        usage_store_free(store);
        open_store();
    }
    settle.body.settle.request = 0;
    assert_int_equal(count_runs(), 2);
    for (unsigned i = 1; i <= CALLS; i += 997)
        assert_int_equal(spent_by_request(i), i);
    assert_int_equal(spent_by_request(USAGE_RUN_ENTRIES), USAGE_RUN_ENTRIES);
    assert_int_equal(spent_by_request(CALLS + 1), -1);

    store->blocks.keep_bytes = store->blocks.bytes / 2;
    commit();
    assert_int_equal(count_runs(), 1);
    assert_int_equal(spent_by_request(1), -1);
    assert_int_equal(spent_by_request(CALLS), CALLS);
}

int main(void)
{
#define TEST(name) cmocka_unit_test_setup_teardown(name, set_up, tear_down)
    const struct CMUnitTest tests[] = {
        TEST(F40_every_span_of_time_has_exactly_its_calls),
        TEST(F40_late_changes_belong_to_the_customer_of_their_call),
        TEST(F123_a_call_keeps_its_names_however_late_it_ends),
        TEST(F36_F40_ranks_percentiles_and_pages_of_one_moment),
        TEST(F40_made_up_names_are_folded_and_the_total_stays),
        TEST(F40_many_sums_of_many_orgs_keep_their_org_and_their_order),
        TEST(F40_under_steady_load_the_backlog_is_stored_before_it_is_full),
        TEST(F40_refused_calls_cannot_take_the_names_of_paid_ones),
        TEST(F36_F40_an_org_cannot_break_the_download_of_another),
        TEST(F40_an_export_tells_that_old_calls_are_gone),
        TEST(F122_a_search_by_cost_skips_blocks_and_goes_on_over_pages),
        TEST(F122_a_search_by_cost_gives_all_its_calls_if_their_names_are_long),
        TEST(F122_only_calls_that_have_cost_nothing_are_left_out_of_an_invoice),
        TEST(F123_request_ids_are_found_in_runs_until_their_calls_are_deleted),
        TEST(F40_a_damaged_file_of_facts_is_a_gap),
        TEST(F79_provisional_calls_with_the_longest_names_are_kept_until_a_gap),
        TEST(F40_a_search_reads_only_the_time_of_its_id_and_finds_late_events),
        TEST(F40_a_receipt_finds_its_call_among_those_of_its_entry),
        TEST(F52_a_refusal_with_the_longest_names_keeps_its_figures),
        TEST(F94_folded_names_are_excused_and_their_money_is_not),
        TEST(F94_the_names_of_an_expired_call_are_excused_and_its_money_is_not),
        TEST(F94_an_estimate_is_excused_only_if_all_cuts_lack_its_mark),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
