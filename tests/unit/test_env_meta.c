/* SPDX-License-Identifier: Apache-2.0
 * Flipped bits in LMDB's meta pages are found and restored, and nothing else is taken for one.
 *
 * The sweeps try the low bits of each field and a sample of the others. HOLDFAST_ALL_BITS=1 tries
 * every bit, and HOLDFAST_CHAOS_SEED chooses another sample and other transactions.
 */
#include "ledger/store/data_dir.h"
#include "ledger/store/env_meta.h"
#include "ledger/store/env_pages.h"
#include "ledger/store/flipped_bits.h"
#include "ledger/store/log_damage.h"
#include "proto/wire/level.h"
#include "tests/unit/store_tmp.h"

#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <lmdb.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
// cmocka needs these before it
#include <cmocka.h>

enum {
    META_BITS = 8 * sizeof(struct env_meta),
    TXN_ID_BIT = 8 * offsetof(struct env_meta, txn_id),
    MAIN_ROOT_BIT = 8 * offsetof(struct env_meta, main.root),
    MAIN_ENTRIES_BIT = 8 * offsetof(struct env_meta, main.entries),
    FREE_ROOT_BIT = 8 * offsetof(struct env_meta, free.root),
    LAST_PAGE_BIT = 8 * offsetof(struct env_meta, last_page),
    SAMPLE = 24, /* A quick sweep tries one in so many of the other bits. */
    PAYLOAD_MAX = 6000,
    SMALL_SEGMENT = 80 * 1024,
};

static struct store_why why;
static uint32_t seed;
static bool tries_all_bits;

static uint32_t below(uint32_t n)
{
    seed = seed * 1664525 + 1013904223;
    return (seed >> 8) % n;
}

/* ---- a file's meta pages ---- */

struct file {
    char dir[PATH_MAX - 16];
    int fd;
    uint32_t page_bytes;
    struct env_meta meta[2]; /* as they were before any damage */
};

static void read_metas(const struct file *f, struct env_meta meta[2])
{
    assert_int_equal(pread(f->fd, &meta[0], sizeof *meta, 0), sizeof *meta);
    assert_int_equal(pread(f->fd, &meta[1], sizeof *meta, f->page_bytes), sizeof *meta);
}

static void write_metas(const struct file *f, const struct env_meta meta[2])
{
    assert_int_equal(pwrite(f->fd, &meta[0], sizeof *meta, 0), sizeof *meta);
    assert_int_equal(pwrite(f->fd, &meta[1], sizeof *meta, f->page_bytes), sizeof *meta);
}

static struct file open_file(const char *name)
{
    char path[PATH_MAX];
    struct file f = {0};
    (void)snprintf(f.dir, sizeof f.dir, "%s/%s", store_tmp_root, name);
    (void)snprintf(path, sizeof path, "%s/data.mdb", f.dir);
    f.fd = open(path, O_RDWR);
    read_metas(&f, f.meta);
    f.page_bytes = f.meta[0].free.page_bytes;
    read_metas(&f, f.meta);
    return f;
}

static void flip(const struct file *f, uint64_t page, unsigned bit)
{
    const off_t at = (off_t)(page * f->page_bytes + bit / 8);
    uint8_t byte;
    assert_int_equal(pread(f->fd, &byte, 1, at), 1);
    byte ^= (uint8_t)(1U << bit % 8);
    assert_int_equal(pwrite(f->fd, &byte, 1, at), 1);
}

static bool is_restored(const struct file *f)
{
    struct env_meta now[2];
    read_metas(f, now);
    return memcmp((const uint8_t *)now, (const uint8_t *)f->meta, sizeof now) == 0;
}

/* These are the page header except for its flag P_META, the address and size of the map, and the
 * unused first field of the main table. */
static bool is_harmless(unsigned bit)
{
    const size_t at = bit / 8;
    if (at < sizeof(struct env_page_head))
        return bit != 8 * offsetof(struct env_meta, head.flags) + 3;
    if (at >= offsetof(struct env_meta, address) && at < offsetof(struct env_meta, free))
        return true;
    return at >= offsetof(struct env_meta, main) && at < offsetof(struct env_meta, main.flags);
}

/* The low bits of a number lead to values that look right. */
static bool is_chosen(unsigned bit)
{
    return tries_all_bits || bit % 64 < 2 || below(SAMPLE) == 0;
}

/* ---- a crashed node ---- */

static struct log_entry entry_of(uint64_t index, uint8_t data[PAYLOAD_MAX])
{
    const uint32_t len = (uint32_t)(index * 997 % PAYLOAD_MAX);
    memset(data, (int)index, len);
    return (struct log_entry){index, 1, data, len, ENTRY_COMMAND};
}

static void append(struct log_store *log)
{
    uint8_t data[PAYLOAD_MAX];
    const struct log_entry e = entry_of(log_store_last(log) + 1, data);
    assert_int_equal(log_store_append(log, &(struct log_append){&e, 1}, 1, &why), 0);
}

static void checkpoint(struct data_dir *d)
{
    const struct state_meta meta = {.applied_index = log_store_last(d->log), .applied_term = 1};
    const struct state_changes none = {0};
    assert_int_equal(state_store_write(d->state, &none, &meta, &why), 0);
}

struct acknowledged {
    uint64_t last, applied, term;
};

/* Leaves a node with two segments and current frames in "crashed". Each further round adds one
 * transaction to the newest segment, the state and the vote. */
static struct acknowledged crash(unsigned rounds)
{
    const struct node_identity id = {.group = 1, .node = 1};
    const struct data_dir_config config = {.log.segment_bytes = SMALL_SEGMENT};
    struct acknowledged a = {.term = 2};
    struct data_dir d;
    store_tmp_remove(store_tmp_path("node"));
    store_tmp_remove(store_tmp_path("crashed"));
    assert_int_equal(data_dir_create(store_tmp_path("node"), &id, "conf", 4, &why), 0);
    assert_int_equal(data_dir_open(&d, store_tmp_path("node"), &id, &config, &why), 0);
    while (log_store_segments(d.log) < 2)
        append(d.log);
    log_store_write_ahead(d.log, PROTO_LEVEL_LATEST);
    for (unsigned i = 0; i <= rounds; i++) {
        checkpoint(&d);
        a.applied = log_store_last(d.log);
        assert_int_equal(vote_store_save(d.vote, ++a.term, 1, &why), 0);
        append(d.log);
        assert_int_equal(log_store_fold(d.log, &why), 0);
    }
    append(d.log);
    a.last = log_store_last(d.log);
    assert_int_equal(log_store_segments(d.log), 2);
    assert_int_equal(log_store_unfolded(d.log).first, a.last);
    store_tmp_copy(store_tmp_path("node"), store_tmp_path("crashed"));
    data_dir_close(&d);
    return a;
}

/* These readers return an error, or assert that nothing is missing. */
typedef int reader(const struct acknowledged *a);

static int read_log(const struct acknowledged *a)
{
    struct log_store *log;
    uint64_t next = 1;
    const int rv = log_store_open(&log, store_tmp_path("crashed/log"), LOG_STORE_LIVE, NULL, &why);
    if (rv)
        return rv;
    assert_int_equal(log_store_last(log), a->last);
    assert_int_equal(log_reread(log, &next, a->last, UINT64_MAX, &why), 0);
    log_store_close(log);
    return 0;
}

static int read_state(const struct acknowledged *a)
{
    struct state_store *store;
    struct state_reader view;
    struct state_meta meta;
    const int rv =
        state_store_open(&store, store_tmp_path("crashed/state"), STATE_STORE_COPY, NULL, &why);
    if (rv)
        return rv;
    assert_int_equal(state_reader_open(&view, store, &why), 0);
    assert_int_equal(state_reader_meta(&view, &meta), 0);
    assert_int_equal(meta.applied_index, a->applied);
    state_reader_close(&view);
    state_store_close(store);
    return 0;
}

static int read_vote(const struct acknowledged *a)
{
    struct node_identity id;
    struct node_vote vote;
    const int rv = vote_store_peek(store_tmp_path("crashed/vote"), &id, &vote, &why);
    if (rv == 0)
        assert_int_equal(vote.term, a->term);
    return rv;
}

static void try_bit(const struct file *f, unsigned page, unsigned bit, reader *read_store,
                    const struct acknowledged *a)
{
    struct flipped_bits flipped;
    flip(f, page, bit);
    const int rv = read_store(a);
    if (rv != (is_harmless(bit) ? 0 : -EUCLEAN))
        fail_msg("%s, page %u, bit %u: %d, %s", f->dir, page, bit, rv, why.text);
    if (rv)
        assert_non_null(strstr(why.text, "flipped bit"));
    assert_int_equal(flipped_bits_restore(store_tmp_path("crashed"), &flipped, &why), 0);
    assert_int_equal(flipped.files, !is_harmless(bit));
    if (is_harmless(bit))
        flip(f, page, bit);
    assert_true(is_restored(f));
}

static void sweep(const char *name, reader *read_store, const struct acknowledged *a)
{
    const struct file f = open_file(name);
    for (unsigned page = 0; page < 2; page++)
        for (unsigned bit = 0; bit < META_BITS; bit++)
            if (is_chosen(bit))
                try_bit(&f, page, bit, read_store, a);
    assert_int_equal(read_store(a), 0);
    (void)close(f.fd);
}

/* Whether a flip yields another pair of consecutive transactions depends on their number modulo 4. */
static void F117_a_flipped_bit_stops_each_reader_and_is_restored(void **state)
{
    (void)state;
    for (unsigned rounds = 0; rounds < 4; rounds++) {
        char newest[64];
        const struct acknowledged a = crash(rounds);
        (void)snprintf(newest, sizeof newest, "crashed/log/%020" PRIu64,
                       log_next_segment(store_tmp_path("crashed/log"), 1));
        sweep(newest, read_log, &a);
        sweep("crashed/state", read_state, &a);
        if (rounds > 0 && !tries_all_bits)
            continue;
        sweep("crashed/log/00000000000000000001", read_log, &a);
        sweep("crashed/vote", read_vote, &a);
    }
}

static void F117_a_node_writes_on_after_a_flip_in_a_field_that_is_not_checked(void **state)
{
    (void)state;
    struct acknowledged a = crash(0);
    char newest[64];
    (void)snprintf(newest, sizeof newest, "crashed/log/%020" PRIu64,
                   log_next_segment(store_tmp_path("crashed/log"), 1));
    const struct file f = open_file(newest);
    for (unsigned bit = 0; bit < META_BITS; bit++) {
        struct log_store *log;
        if (!is_harmless(bit) || !is_chosen(bit))
            continue;
        flip(&f, 0, bit);
        flip(&f, 1, bit);
        assert_int_equal(
            log_store_open(&log, store_tmp_path("crashed/log"), LOG_STORE_WRITE, NULL, &why), 0);
        append(log);
        log_store_close(log);
        a.last++;
        assert_int_equal(read_log(&a), 0);
    }
    (void)close(f.fd);
}

/* ---- files that LMDB has written in other ways ---- */

static MDB_env *open_env(const char *name)
{
    MDB_env *env;
    assert_int_equal(mkdir(store_tmp_path(name), 0700), 0);
    assert_int_equal(mdb_env_create(&env), 0);
    assert_int_equal(mdb_env_set_maxdbs(env, 2), 0);
    assert_int_equal(mdb_env_set_mapsize(env, 256 << 20), 0);
    assert_int_equal(mdb_env_open(env, store_tmp_path(name), MDB_NOSYNC | MDB_NOTLS, 0600), 0);
    return env;
}

/* Writes, overwrites and deletes small and large values. Some transactions free so many pages that
 * their record in the free list is itself a large value. */
static void commit_at_random(MDB_env *env, uint32_t changes_max)
{
    static uint8_t bytes[3 * PAYLOAD_MAX];
    static const char *const names[] = {"a", "b"};
    MDB_txn *txn;
    MDB_dbi table;
    assert_int_equal(mdb_txn_begin(env, NULL, 0, &txn), 0);
    assert_int_equal(mdb_dbi_open(txn, names[below(2)], MDB_CREATE, &table), 0);
    const uint32_t deletes_in_4 = below(5);
    for (uint32_t left = 1 + below(changes_max); left > 0; left--) {
        uint32_t number = below(1000);
        MDB_val key = {sizeof number, &number}, value = {below(400), bytes};
        if (below(4) == 0)
            value.mv_size = below(sizeof bytes);
        if (below(4) >= deletes_in_4 || mdb_del(txn, table, &key, NULL) != 0)
            assert_int_equal(mdb_put(txn, table, &key, &value, 0), 0);
    }
    assert_int_equal(mdb_txn_commit(txn), 0);
}

/* A file that passes could also be one that the check does not understand. So flips must show. */
static void assert_sound_and_understood(const char *name)
{
    static const unsigned fields[] = {TXN_ID_BIT, MAIN_ROOT_BIT, FREE_ROOT_BIT, LAST_PAGE_BIT};
    const struct file f = open_file(name);
    assert_int_equal(env_meta_check(f.fd, name, &why), 0);
    assert_int_equal(env_meta_repair(f.dir, &why), 0);
    for (unsigned page = 0; page < 2; page++) {
        const unsigned bit = fields[below(4)] + below(6);
        flip(&f, page, bit);
        assert_int_equal(env_meta_check(f.fd, name, &why), -EUCLEAN);
        assert_non_null(strstr(why.text, "flipped bit"));
        flip(&f, page, bit);
    }
    (void)close(f.fd);
}

/* LMDB copies the counts of the newest meta page into the next one. */
static void F117_a_flip_that_later_commits_have_copied_is_restored_in_both_pages(void **state)
{
    (void)state;
    MDB_env *env = open_env("env");
    for (unsigned i = 0; i < 10; i++)
        commit_at_random(env, 10);
    const struct file f = open_file("env");
    flip(&f, f.meta[1].txn_id > f.meta[0].txn_id, MAIN_ENTRIES_BIT + 17);
    for (unsigned i = 0; i < 2; i++)
        commit_at_random(env, 10);
    mdb_env_close(env);
    assert_int_equal(env_meta_check(f.fd, "env", &why), -EUCLEAN);
    assert_int_equal(env_meta_repair(f.dir, &why), 1);
    assert_sound_and_understood("env");
    (void)close(f.fd);
}

/* The pages of the commit are on the disk, but its meta page is not. */
static void check_commit_and_power_cut(MDB_env *env, uint32_t changes_max)
{
    struct env_meta after[2];
    const struct file f = open_file("env");
    commit_at_random(env, changes_max);
    assert_sound_and_understood("env");
    read_metas(&f, after);
    write_metas(&f, f.meta);
    assert_sound_and_understood("env");
    write_metas(&f, after);
    (void)close(f.fd);
}

static void F117_no_transaction_and_no_power_cut_looks_like_a_flipped_bit(void **state)
{
    (void)state;
    MDB_env *env = open_env("env");
    MDB_txn *old_reader = NULL;
    assert_sound_and_understood("env");
    for (unsigned i = 0; i < (tries_all_bits ? 2000 : 100); i++) {
        check_commit_and_power_cut(env, below(10) == 0 ? 2000 : 10);
        if (i % 100 == 20)
            assert_int_equal(mdb_txn_begin(env, NULL, MDB_RDONLY, &old_reader), 0);
        if (i % 100 == 80)
            mdb_txn_abort(old_reader);
    }
    assert_int_equal(mkdir(store_tmp_path("compact"), 0700), 0);
    assert_int_equal(mdb_env_copy2(env, store_tmp_path("compact"), MDB_CP_COMPACT), 0);
    assert_sound_and_understood("compact");
    mdb_env_close(env);
}

/* A wrong repair could bring back the older transaction. */
static void F117_a_flip_in_a_root_page_does_not_change_what_a_meta_page_points_to(void **state)
{
    (void)state;
    MDB_env *env = open_env("env");
    for (unsigned round = 0; round < 6; round++) {
        commit_at_random(env, 10);
        const struct file f = open_file("env");
        const uint64_t roots[] = {f.meta[0].free.root, f.meta[0].main.root, f.meta[1].free.root,
                                  f.meta[1].main.root};
        for (unsigned i = 0; i < 4; i++) {
            for (unsigned bit = 0; roots[i] != ENV_NO_PAGE && bit < 8 * f.page_bytes; bit++) {
                const bool is_unused = bit / 8 >= 32 && bit / 8 < f.page_bytes - 256;
                if (is_unused || !is_chosen(bit))
                    continue;
                flip(&f, roots[i], bit);
                if (env_meta_check(f.fd, "env", &why) != 0)
                    fail_msg("round %u, root %u, bit %u: %s", round, i, bit, why.text);
                assert_int_equal(env_meta_repair(f.dir, &why), 0);
                flip(&f, roots[i], bit);
            }
        }
        (void)close(f.fd);
    }
    mdb_env_close(env);
}

static void F117_more_damage_to_a_transaction_number_is_refused_and_left_alone(void **state)
{
    (void)state;
    const struct acknowledged a = crash(0);
    const struct file f = open_file("crashed/state");
    flip(&f, 0, TXN_ID_BIT + 20);
    flip(&f, 0, TXN_ID_BIT + 21);
    assert_int_equal(env_meta_repair(f.dir, &why), 0);
    assert_int_equal(read_state(&a), -EUCLEAN);
    assert_non_null(strstr(why.text, "not consecutive"));
    (void)close(f.fd);
}

int main(void)
{
    const char *given = getenv("HOLDFAST_CHAOS_SEED");
    seed = given ? (uint32_t)strtoul(given, NULL, 10) : 1;
    tries_all_bits = getenv("HOLDFAST_ALL_BITS") != NULL;
#define TEST(name) cmocka_unit_test_setup_teardown(name, store_tmp_setup, store_tmp_teardown)
    const struct CMUnitTest tests[] = {
        TEST(F117_a_flipped_bit_stops_each_reader_and_is_restored),
        TEST(F117_a_node_writes_on_after_a_flip_in_a_field_that_is_not_checked),
        TEST(F117_a_flip_that_later_commits_have_copied_is_restored_in_both_pages),
        TEST(F117_no_transaction_and_no_power_cut_looks_like_a_flipped_bit),
        TEST(F117_a_flip_in_a_root_page_does_not_change_what_a_meta_page_points_to),
        TEST(F117_more_damage_to_a_transaction_number_is_refused_and_left_alone),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
