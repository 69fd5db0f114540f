/* SPDX-License-Identifier: Apache-2.0
 * Fetching the history (F87) without a network: history_fetch() asks the seed servers of two other
 * nodes directly. They trim, die and send wrong entries, and the fetching node is killed.
 */
#include "ledger/copy/history.h"
#include "ledger/copy/migrated.h"
#include "ledger/copy/seed_server.h"
#include "ledger/store/files.h"
#include "ledger/store/log_cut.h"
#include "ledger/store/log_kept.h"
#include "ledger/store/repairs.h"
#include "ledger/store/thread.h"
#include "proto/base/clock.h"
#include "tests/replay/fixture.h"

#include <errno.h>
#include <fcntl.h>
#include <glob.h>
#include <inttypes.h>
#include <lmdb.h>
#include <setjmp.h>
#include <stdarg.h>
#include <sys/param.h>
#include <sys/wait.h>

#include <cmocka.h>

#include "store_tmp.h"

enum { SEGMENT_BYTES = 64 << 10, ANSWER_BYTES = 24 << 10, SEEDED_AT = 100, KILLED = 9 };

struct peer {
    struct seed_server *server;
    uint64_t first;   /* It has trimmed the entries before this one. */
    uint64_t damaged; /* It refuses every answer with this entry; 0: none. */
    int pages_left;   /* It dies after so many long answers; -1: never. */
};

static struct fixture made;
static struct log_store *truth, *forged;
static struct seed_server *honest, *forger;
static struct peer peers[3]; /* by id */
static unsigned sent;        /* entries in long answers */
static struct history_config config;
static struct history_facts facts;
static struct store_why why;
static char data[128];

/* ---- kills ---- */

static unsigned steps_left; /* The process ends before that change of its files; 0: never. */
static pid_t stepper;       /* Its children only read, and are not ended. */

static void step(void)
{
    if (getpid() != stepper)
        return;
    if (steps_left == 1)
        _exit(KILLED);
    if (steps_left > 0)
        steps_left--;
}

#define STEP_BEFORE(name, parameters, ...)                                                         \
    int real_##name parameters __asm__("__real_" #name);                                           \
    int wrap_##name parameters __asm__("__wrap_" #name);                                           \
    int wrap_##name parameters                                                                     \
    {                                                                                              \
        step();                                                                                    \
        return real_##name(__VA_ARGS__);                                                           \
    }
STEP_BEFORE(rename, (const char *from, const char *to), from, to)
STEP_BEFORE(remove, (const char *path), path)
STEP_BEFORE(fsync, (int fd), fd)
STEP_BEFORE(mdb_txn_commit, (MDB_txn * txn), txn)

/* ---- the nodes ---- */

static int ask(void *ctx, uint64_t node, const struct proto_seed_ask *question,
               struct proto_seed_answer *a, struct store_why *cause)
{
    struct peer *p = &peers[node];
    struct proto_seed_ask q = *question;
    (void)ctx;
    if (p->pages_left == 0)
        return store_why_set(cause, -EAGAIN, "no answer");
    q.max = MIN(q.max, ANSWER_BYTES);
    seed_server_answer(p->server, &q, &(struct seed_standing){.commit = made.last}, a);
    a->node = node;
    a->text = proto_str_of("refused");
    if (q.kind == SEED_ENTRIES && q.at < p->first) {
        a->code = SEED_GONE;
    } else if (q.at <= p->damaged && p->damaged < q.at + a->count) {
        a->code = SEED_FAILED;
    } else if (q.max > 1) {
        sent += a->count;
        p->pages_left--;
    }
    return 0;
}

static struct seed_server *serve(const char *name, struct log_store **log)
{
    char path[PATH_MAX];
    struct seed_server *server = NULL;
    const char *dir = store_tmp_path(name);
    assert_int_equal(log_store_open(log, files_path(dir, "log", path), LOG_STORE_COPY, NULL, &why),
                     0);
    const struct seed_server_config of = {.data = dir, .log = *log, .id = {.node = 1}};
    assert_int_equal(seed_server_start(&server, &of), 0);
    return server;
}

static int setup(void **state)
{
    struct fixture_options o = {.rounds = 150, .per_entry = 3, .tail = 40, .scale = 1000};
    if (store_tmp_setup(state) != 0)
        return -1;
    fixture_make(store_tmp_path("true"), &o, &made);
    o.deposit_more = 1;
    fixture_make(store_tmp_path("forged"), &o, &(struct fixture){0});
    honest = serve("true", &truth);
    forger = serve("forged", &forged);
    (void)snprintf(data, sizeof data, "%s/node", store_tmp_root);
    return 0;
}

static int teardown(void **state)
{
    seed_server_stop(honest);
    seed_server_stop(forger);
    log_store_close(truth);
    log_store_close(forged);
    log_store_close(config.log);
    return store_tmp_teardown(state);
}

static void close_log(void)
{
    log_store_close(config.log);
    config.log = NULL;
}

static void reopen_log(void)
{
    close_log();
    assert_int_equal(
        log_store_open(&config.log, store_tmp_path("node/log"), LOG_STORE_WRITE, NULL, &why), 0);
}

static int append_entry(void *ctx, const struct log_entry *e, struct store_why *cause)
{
    return log_store_append(ctx, &(struct log_append){e, 1}, 1, cause);
}

static void append_entries(uint64_t first, uint64_t last)
{
    struct store_why cause;
    const struct whole_log from = {.log = truth};
    assert_int_equal(whole_log_each(&from, first, last, append_entry, config.log, &cause), 0);
}

/* Makes a node whose log has the applied entries after `index`, and two sound peers. */
static void seed_at(uint64_t index)
{
    close_log();
    files_remove(data);
    assert_int_equal(files_make_dir(data, &why), 0);
    config = (struct history_config){
        .data = data,
        .applied = {made.applied, log_store_term(truth, made.applied), 0, made.applied_chain},
        .others = {1, 2},
        .n_others = 2,
        .link = {.ask = ask},
        .segment_bytes = SEGMENT_BYTES,
        .cache_records = 500};
    reopen_log();
    append_entries(index + 1, made.applied);
    peers[1] = peers[2] = (struct peer){.server = honest, .pages_left = -1};
    sent = 0;
}

static int fetch(void)
{
    return history_fetch(&config, &facts, &why);
}

static bool exists(const char *name)
{
    return access(store_tmp_path(name), F_OK) == 0;
}

static int compare_entry(void *ctx, const struct log_entry *e, struct store_why *cause)
{
    struct log_page *page = ctx;
    assert_int_equal(log_store_read(config.log, e->index, 1, 1, page, cause), 1);
    assert_int_equal(log_store_term(config.log, e->index), e->term);
    assert_int_equal(page->entries->len, e->len);
    assert_memory_equal(page->entries->data, e->data, e->len);
    return 0;
}

/* The log has the true entries from `first` on, takes further ones, and is the same after a start. */
static void assert_fetched_from(uint64_t first)
{
    struct log_page page = {0};
    const struct whole_log whole = {.log = truth};
    const uint64_t last = log_store_last(config.log) + 1;
    assert_true(last > made.applied);
    assert_false(exists("node/history"));
    append_entries(last, last);
    for (unsigned starts = 0; starts < 2; starts++) {
        assert_int_equal(log_store_first(config.log), first);
        assert_int_equal(whole_log_each(&whole, first, last, compare_entry, &page, &why), 0);
        reopen_log();
    }
    log_page_close(&page);
}

/* ---- the tests ---- */

static void append_tail(void *arg)
{
    (void)arg;
    append_entries(made.applied + 1, made.last - 1);
}

static bool start_writer_before_the_move(void *ctx, const char *what, uint64_t done, uint64_t total)
{
    if (strcmp(what, "check") == 0 && done == total)
        assert_int_equal(thread_start(ctx, "writer", 0, append_tail, NULL), 0);
    return true;
}

static void F87_the_history_joins_a_log_that_is_being_written(void **state)
{
    const uint64_t points[] = {1, SEEDED_AT, made.applied};
    struct thread writer;
    const struct copy_watch watch = {&writer, start_writer_before_the_move};
    (void)state;
    for (size_t i = 0; i < sizeof points / sizeof *points; i++) {
        seed_at(points[i]);
        config.watch = &watch;
        assert_int_equal(fetch(), 0);
        thread_stop(&writer);
        assert_fetched_from(1);
    }
    assert_true(log_store_segments(config.log) > 3);
}

static int open_and_fetch(void)
{
    reopen_log();
    return fetch();
}

static bool is_killed_at(unsigned at, int (*work)(void))
{
    int status = 0;
    close_log();
    const pid_t child = fork();
    if (child == 0) {
        stepper = getpid();
        steps_left = at;
        _exit(work() != 0);
    }
    assert_int_equal(waitpid(child, &status, 0), child);
    assert_true(status == 0 || (WIFEXITED(status) && WEXITSTATUS(status) == KILLED));
    return status != 0;
}

static void F87_a_kill_at_any_step_leaves_a_sound_log_and_the_next_attempt_finishes(void **state)
{
    unsigned half_moved = 0;
    bool killed = true;
    (void)state;
    for (unsigned at = 1; killed; at++) {
        seed_at(made.applied);
        killed = is_killed_at(at, open_and_fetch);
        reopen_log();
        if (log_store_first(config.log) > 1) {
            half_moved++;
            peers[1].pages_left = peers[2].pages_left = 0; /* The rest needs no other node. */
        }
        assert_int_equal(fetch(), 0);
        assert_fetched_from(1);
    }
    assert_true(half_moved > 3);
}

static void F87_sources_die_and_nothing_is_fetched_twice(void **state)
{
    (void)state;
    seed_at(made.applied);
    assert_int_equal(fetch(), 0);
    const unsigned at_once = sent;
    seed_at(made.applied);
    peers[1].pages_left = peers[2].pages_left = 1;
    assert_int_equal(fetch(), -EAGAIN);
    assert_int_equal(fetch(), -EAGAIN);
    assert_true(facts.lacking);
    peers[2].pages_left = -1;
    assert_int_equal(fetch(), 0);
    assert_int_equal(sent, at_once);
    assert_fetched_from(1);
}

static void F87_two_damaged_logs_give_one_sound_history(void **state)
{
    (void)state;
    seed_at(SEEDED_AT);
    peers[1].damaged = peers[2].damaged = 50;
    assert_int_equal(fetch(), -EAGAIN);
    assert_non_null(strstr(why.text, "no node gives entry 50: node 2"));
    peers[2].damaged = 51;
    assert_int_equal(fetch(), 0);
    assert_fetched_from(1);
}

static void F87_a_history_with_another_chain_never_enters_the_log(void **state)
{
    (void)state;
    seed_at(SEEDED_AT);
    peers[1].server = forger;
    assert_int_equal(fetch(), -EUCLEAN);
    assert_non_null(strstr(why.text, "do not give its chain"));
    assert_true(facts.discarded);
    assert_int_equal(log_store_first(config.log), SEEDED_AT + 1);
    config.others[0] = 2;
    config.others[1] = 1;
    assert_int_equal(fetch(), 0);
    assert_fetched_from(1);
}

/* Gives the node a backup with the applied entries of `from`, beginning at its gap. */
static void back_up(struct log_store *from)
{
    static char backup[PATH_MAX];
    char path[PATH_MAX];
    struct log_store *trimmed;
    struct archive *files;
    config.backup = files_path(data, "backup", backup);
    files_remove(backup);
    assert_int_equal(files_make_dir(backup, &why), 0);
    assert_int_equal(
        log_store_open(&trimmed, files_path(backup, "trimmed", path), LOG_STORE_WRITE, NULL, &why),
        0);
    assert_int_equal(
        log_copy_range(from, trimmed, (struct log_range){config.gap, made.applied}, &why), 0);
    assert_int_equal(archive_open(&files, files_path(backup, "log", path), ARCHIVE_WRITE, &why), 0);
    assert_int_equal(
        archive_add(files, trimmed, &(struct archive_owner){0}, made.applied, NULL, &why), 0);
    archive_close(files);
    log_store_close(trimmed);
}

static void a_backup_without_entry_1_fills_a_gap_only_if_it_has_the_same_chain(void **state)
{
    (void)state;
    seed_at(SEEDED_AT);
    config.n_others = 0;
    config.gap = 2;
    back_up(forged);
    assert_int_equal(fetch(), 0);
    assert_int_equal(log_store_first(config.log), SEEDED_AT + 1);
    back_up(truth);
    assert_int_equal(fetch(), 0);
    assert_fetched_from(config.gap);
}

static void F87_a_node_takes_what_is_left_and_the_rest_when_its_holder_is_back(void **state)
{
    (void)state;
    seed_at(SEEDED_AT);
    peers[1].first = peers[2].first = SEEDED_AT + 1;
    assert_int_equal(fetch(), 0);
    assert_false(facts.lacking);
    peers[1] = (struct peer){.server = honest, .pages_left = 0};
    peers[2].first = 37;
    assert_int_equal(fetch(), -EAGAIN);
    assert_int_equal(log_store_first(config.log), 37);
    peers[1].pages_left = -1;
    assert_int_equal(fetch(), 0);
    assert_fetched_from(1);
}

static void F87_entries_that_the_sources_have_trimmed_meanwhile_are_set_aside(void **state)
{
    (void)state;
    seed_at(SEEDED_AT);
    peers[1].damaged = peers[2].damaged = 30;
    assert_int_equal(fetch(), -EAGAIN);
    peers[1].first = 70;
    peers[2].first = 60;
    assert_int_equal(fetch(), -EUCLEAN);
    assert_int_equal(fetch(), 0);
    assert_fetched_from(60);
    assert_true(exists("node/log/upto-29-00000000000000000001/data.mdb"));
}

static void F87_a_filling_disk_pauses_the_copy_and_then_takes_its_space_back(void **state)
{
    int hold;
    (void)state;
    seed_at(SEEDED_AT);
    peers[1].damaged = peers[2].damaged = 30;
    assert_int_equal(fetch(), -EAGAIN);
    peers[1].damaged = 0;
    config.leave_bytes = UINT64_MAX;
    assert_int_equal(fetch(), -ENOSPC);
    assert_true(exists("node/log/history-00000000000000000001"));
    config.yield_bytes = UINT64_MAX;
    assert_int_equal(fetch(), -ENOSPC);
    assert_false(exists("node/log/history-00000000000000000001"));

    config.leave_bytes = config.yield_bytes = 0;
    assert_int_equal(log_store_hold(store_tmp_path("node/log"), &hold, &why), 0);
    assert_int_equal(fetch(), -EBUSY);
    log_store_unhold(hold);
    assert_int_equal(fetch(), 0);
    assert_fetched_from(1);
}

static void F87_a_retention_bounds_the_copy_and_ends_the_search(void **state)
{
    (void)state;
    seed_at(made.applied);
    config.once = true;
    config.keep_bytes = SEGMENT_BYTES;
    peers[1].pages_left = 0;
    assert_int_equal(fetch(), 0);
    assert_in_range(log_store_first(config.log), 2, made.applied);
    assert_fetched_from(log_store_first(config.log));
}

/* ---- repairs ---- */

enum { SEGMENTS_MAX = 32 };

static struct log_span spans[SEGMENTS_MAX]; /* of the log before its damage */
static unsigned n_spans;

static size_t count_of(const char *pattern)
{
    glob_t found = {0};
    (void)glob(store_tmp_path(pattern), 0, NULL, &found);
    const size_t n = found.gl_pathc;
    globfree(&found);
    return n;
}

/* Makes a stopped node with the whole log. Its segments end elsewhere than those of any copy. */
static void make_whole_log(void)
{
    enum { STEP = 4 };
    const struct log_store_config small = {.segment_bytes = SEGMENT_BYTES * 3 / 4};
    seed_at(made.applied);
    close_log();
    assert_int_equal(
        log_store_open(&config.log, store_tmp_path("node/log"), LOG_STORE_WRITE, &small, &why), 0);
    for (uint64_t at = 1; at <= made.applied; at += STEP) {
        const struct log_range some = {at, MIN(at + STEP - 1, made.applied)};
        assert_int_equal(log_copy_range(truth, config.log, some, &why), 0);
    }
    n_spans = 0;
    while (n_spans < SEGMENTS_MAX && log_store_span(config.log, n_spans, &spans[n_spans]))
        n_spans++;
    assert_in_range(n_spans, 6, SEGMENTS_MAX - 1);
    close_log();
    config.gap = 1;
    config.adopts_kept = true;
}

/* Flips a bit in an entry at the start or the end of segment i. Returns that entry. */
static uint64_t damage(const char *prefix, unsigned i, bool at_end)
{
    static char bytes[4 << 20];
    char path[PATH_MAX];
    struct log_page page = {0};
    uint64_t index = at_end ? spans[i].last : spans[i].first;
    while (log_store_read(truth, index, 1, 1, &page, &why) == 1 &&
           page.entries->kind != ENTRY_COMMAND)
        index++;
    (void)snprintf(path, sizeof path, "%s/log/%s%020" PRIu64 "/data.mdb", data, prefix,
                   spans[i].first);
    const int fd = open(path, O_RDWR | O_CLOEXEC);
    if (fd < 0)
        abort();
    const ssize_t got = pread(fd, bytes, sizeof bytes, 0);
    assert_in_range(got, 1, sizeof bytes - 1);
    const size_t n = (size_t)got, len = page.entries->len;
    for (char *at; (at = memmem(bytes, n, page.entries->data, len)) != NULL;)
        at[len / 2] ^= 1;
    assert_int_equal(pwrite(fd, bytes, n, 0), n);
    assert_int_equal(close(fd), 0);
    log_page_close(&page);
    return index;
}

static int cut(void)
{
    const struct state_meta checkpoint = {.applied_index = made.applied,
                                          .applied_term = config.applied.term};
    close_log();
    const int rv = log_cut_resume(data, &why);
    return rv ? rv : log_cut_damage(data, &checkpoint, &why);
}

/* Does what a node's start does, and then one attempt. */
static int repair(void)
{
    const int rv = cut();
    if (rv)
        return rv;
    log_kept_sort(data, true);
    return open_and_fetch();
}

static void assert_repaired(size_t damaged)
{
    assert_int_equal(count_of("node/log/damaged-*"), damaged);
    assert_int_equal(count_of("node/log/[hkpsu]*-*"), 0);
    assert_fetched_from(1);
}

/* An answer may reach past the wanted entries, so the peers refuse what must not be asked for. */
static void serve_only_from(unsigned i)
{
    peers[1].first = peers[2].first = spans[i].first;
}

static void a_repair_fetches_only_the_damaged_segment(void **state)
{
    (void)state;
    make_whole_log();
    const unsigned places[] = {0, n_spans / 2, n_spans - 1};
    for (size_t i = 0; i < 2 * sizeof places / sizeof *places; i++) {
        make_whole_log();
        (void)damage("", places[i / 2], i % 2);
        serve_only_from(places[i / 2]);
        assert_int_equal(repair(), 0);
        assert_repaired(1);
    }
}

static void a_repair_fetches_no_segment_between_two_damaged_ones(void **state)
{
    (void)state;
    make_whole_log();
    (void)damage("", 0, true);
    (void)damage("", n_spans - 2, false);
    peers[1].damaged = peers[2].damaged = spans[2].last;
    assert_int_equal(repair(), 0);
    assert_repaired(2);
}

/* The log was trimmed, so no chain check reads the kept segments. */
static void older_damage_is_found_by_the_fetch_and_not_by_the_start(void **state)
{
    (void)state;
    make_whole_log();
    reopen_log();
    assert_int_equal(log_store_trim(config.log, spans[1].first, &why), 0);
    close_log();
    config.gap = spans[1].first;
    (void)damage("", 2, true);
    (void)damage("", 4, false);
    assert_int_equal(cut(), 0);
    log_kept_sort(data, true);
    assert_int_equal(count_of("node/log/kept-*"), 3);
    assert_int_equal(open_and_fetch(), 0);
    assert_int_equal(count_of("node/log/damaged-*"), 2);
    assert_fetched_from(spans[1].first);
}

static void a_repair_replaces_a_missing_segment(void **state)
{
    char path[PATH_MAX];
    (void)state;
    make_whole_log();
    (void)snprintf(path, sizeof path, "%s/log/%020" PRIu64, data, spans[3].first);
    files_remove(path);
    serve_only_from(3);
    assert_int_equal(repair(), 0);
    assert_repaired(0);
}

/* Only HOLDFAST_CHAOS_HOURS tries every step. Otherwise a few steps of the copying are tried, and
 * one for each segment that moves. */
static void a_repair_that_is_killed_at_any_step_is_finished_by_the_next_start(void **state)
{
    enum { COPY_STRIDE = 30, MOVE_STRIDE = 3 };
    unsigned stride = getenv("HOLDFAST_CHAOS_HOURS") ? 1 : COPY_STRIDE;
    unsigned half_moved = 0;
    bool killed = true;
    (void)state;
    for (unsigned at = 1; killed; at += stride) {
        make_whole_log();
        (void)damage("", 0, true);
        (void)damage("", 3, false);
        killed = is_killed_at(at, repair);
        assert_int_equal(cut(), 0);
        reopen_log();
        if (log_store_first(config.log) <= spans[3].first) {
            half_moved++;
            config.n_others = 0; /* The rest needs no other node. */
        }
        assert_int_equal(repair(), 0);
        assert_int_equal(count_of("node/log/damaged-*"), 2);
        assert_int_equal(count_of("node/log/kept-*"), 0);
        files_remove(store_tmp_path("node/history")); /* A kill after the move can leave it. */
        assert_fetched_from(1);
        if (half_moved > 0 && stride == COPY_STRIDE) { /* Go back to before the move. */
            at -= stride;
            stride = MOVE_STRIDE;
            killed = true;
        }
    }
    assert_true(half_moved > 3);
}

static void sound_segments_wait_for_a_true_copy_of_the_damaged_one(void **state)
{
    (void)state;
    make_whole_log();
    const uint64_t index = damage("", 4, true);
    config.n_others = 0;
    assert_int_equal(repair(), 0);
    assert_false(facts.lacking);
    assert_int_equal(count_of("node/log/kept-*"), 4);

    config.n_others = 1;
    peers[1].server = forger;
    assert_int_equal(fetch(), -EUCLEAN);
    assert_int_equal(log_store_first(config.log), index + 1);
    assert_int_equal(count_of("node/log/kept-*"), 4);

    config.n_others = 0;
    config.gap = spans[4].first - 1;
    back_up(truth);
    config.gap = 1;
    assert_int_equal(fetch(), 0);
    assert_repaired(1);
}

static void damage_during_a_gap_is_repaired_too(void **state)
{
    (void)state;
    make_whole_log();
    (void)damage("", 3, false);
    config.n_others = 0;
    assert_int_equal(repair(), 0);
    close_log();
    (void)damage("", 5, false);
    assert_int_equal(repair(), 0);
    (void)damage(LOG_KEPT_PREFIX, 1, true);
    config.n_others = 2;
    serve_only_from(1);
    config.trusts_kept = true; /* So only the chain check meets the last damage. */
    assert_int_equal(fetch(), -EUCLEAN);
    assert_int_equal(fetch(), 0);
    assert_repaired(3);
}

static void an_accepted_gap_is_still_known_after_a_later_repair(void **state)
{
    (void)state;
    make_whole_log();
    (void)damage("", 2, false);
    config.n_others = 0;
    assert_int_equal(repair(), 0);
    assert_int_equal(log_gap_forget(data, &why), 0);
    assert_int_equal(repairs_note(data, (struct risk_repair){base_wall_us() + 1, true}, &why), 0);
    assert_int_equal(log_kept_cut_start(data), 1);
}

static void a_repair_takes_over_from_a_release_that_copies_all_segments(void **state)
{
    (void)state;
    make_whole_log();
    (void)damage("", 5, false);
    assert_int_equal(cut(), 0);
    config.adopts_kept = false;
    peers[1].damaged = peers[2].damaged = spans[2].last;
    assert_int_equal(open_and_fetch(), -EAGAIN);
    assert_true(count_of("node/log/history-*") > 0);
    config.adopts_kept = true;
    assert_int_equal(repair(), 0);
    assert_repaired(1);
}

static void a_kept_segment_that_overlaps_the_log_gives_the_entries_before_it(void **state)
{
    (void)state;
    make_whole_log();
    (void)damage("", 5, false);
    assert_int_equal(cut(), 0);
    config.adopts_kept = false;
    peers[1].first = peers[2].first = spans[3].last;
    assert_int_equal(open_and_fetch(), 0);
    assert_int_equal(log_store_first(config.log), spans[3].last);
    config.adopts_kept = true;
    assert_int_equal(repair(), 0);
    assert_fetched_from(1);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(F87_the_history_joins_a_log_that_is_being_written),
        cmocka_unit_test(F87_a_kill_at_any_step_leaves_a_sound_log_and_the_next_attempt_finishes),
        cmocka_unit_test(F87_sources_die_and_nothing_is_fetched_twice),
        cmocka_unit_test(F87_two_damaged_logs_give_one_sound_history),
        cmocka_unit_test(F87_a_history_with_another_chain_never_enters_the_log),
        cmocka_unit_test(a_backup_without_entry_1_fills_a_gap_only_if_it_has_the_same_chain),
        cmocka_unit_test(F87_a_node_takes_what_is_left_and_the_rest_when_its_holder_is_back),
        cmocka_unit_test(F87_entries_that_the_sources_have_trimmed_meanwhile_are_set_aside),
        cmocka_unit_test(F87_a_filling_disk_pauses_the_copy_and_then_takes_its_space_back),
        cmocka_unit_test(F87_a_retention_bounds_the_copy_and_ends_the_search),
        cmocka_unit_test(a_repair_fetches_only_the_damaged_segment),
        cmocka_unit_test(a_repair_fetches_no_segment_between_two_damaged_ones),
        cmocka_unit_test(older_damage_is_found_by_the_fetch_and_not_by_the_start),
        cmocka_unit_test(a_repair_replaces_a_missing_segment),
        cmocka_unit_test(a_repair_that_is_killed_at_any_step_is_finished_by_the_next_start),
        cmocka_unit_test(sound_segments_wait_for_a_true_copy_of_the_damaged_one),
        cmocka_unit_test(damage_during_a_gap_is_repaired_too),
        cmocka_unit_test(an_accepted_gap_is_still_known_after_a_later_repair),
        cmocka_unit_test(a_repair_takes_over_from_a_release_that_copies_all_segments),
        cmocka_unit_test(a_kept_segment_that_overlaps_the_log_gives_the_entries_before_it),
    };
    return cmocka_run_group_tests(tests, setup, teardown);
}
