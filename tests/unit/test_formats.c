/* SPDX-License-Identifier: Apache-2.0
 * Newer data is never taken for damage, and rebuild replaces no state before the log has given its
 * chains. tests/e2e/formats.test.mjs has the data of the first format.
 */
#include "ledger/copy/backup.h"
#include "ledger/copy/format.h"
#include "ledger/copy/rebuild.h"
#include "ledger/core/record.h"
#include "ledger/store/data_dir.h"
#include "ledger/store/diverged.h"
#include "ledger/store/env.h"
#include "ledger/store/files.h"
#include "ledger/usage/spool.h"
#include "proto/text/text.h"
#include "tests/replay/fixture.h"

#include <errno.h>
#include <inttypes.h>
#include <setjmp.h>
#include <signal.h>
#include <stdarg.h>
#include <sys/resource.h>

#include <cmocka.h>

#include "store_tmp.h"

static struct fixture fixture;
static struct store_why why;
static char node[PATH_MAX];

static void make(struct fixture_options o)
{
    o.rounds = 40;
    o.per_entry = 3;
    (void)snprintf(node, sizeof node, "%s", store_tmp_path("node"));
    store_tmp_remove(node);
    fixture_make(node, &o, &fixture);
}

static void put(const char *dir, const char *table, MDB_val key, const void *p, size_t n)
{
    MDB_env *env;
    MDB_txn *txn;
    MDB_dbi dbi;
    MDB_val value = {n, (void *)p};
    assert_int_equal(env_open(&env, store_tmp_path(dir), ENV_WRITE, 1 << 26, 4, &why), 0);
    assert_int_equal(mdb_txn_begin(env, NULL, 0, &txn), 0);
    assert_int_equal(mdb_dbi_open(txn, table, 0, &dbi), 0);
    assert_int_equal(mdb_put(txn, dbi, &key, &value, 0), 0);
    assert_int_equal(mdb_txn_commit(txn), 0);
    mdb_env_close(env);
}

static MDB_val named(const char *name)
{
    return (MDB_val){strlen(name), (void *)name};
}

static struct stat state_file(void)
{
    struct stat st;
    assert_int_equal(stat(store_tmp_path("node/state/data.mdb"), &st), 0);
    return st;
}

static void says(const char *words)
{
    if (!strstr(why.text, words))
        fail_msg("\"%s\" lacks \"%s\"", why.text, words);
}

static void says_newer(void)
{
    says("written by a newer version");
    says("run a newer version");
    assert_null(strstr(why.text, "damaged"));
}

static int rebuild(const struct rebuild_head *expected)
{
    struct rebuild_config config = {0};
    if (expected)
        config.expected = *expected;
    return rebuild_state(node, &config, &why);
}

static void rebuild_refuses(int code, const struct rebuild_head *expected)
{
    const struct stat before = state_file();
    assert_int_equal(rebuild(expected), code);
    const struct stat after = state_file();
    assert_true(after.st_ino == before.st_ino && after.st_size == before.st_size);
    assert_int_not_equal(access(store_tmp_path("node/state.new"), F_OK), 0);
}

/* ---- newer data ---- */

static void node_is_newer(void)
{
    struct backup_manifest m;
    assert_int_equal(format_check(node, &why), -ENOTSUP);
    says_newer();
    rebuild_refuses(-ENOTSUP, NULL);
    says_newer();
    assert_int_equal(backup_take(node, store_tmp_path("copy"), NULL, NULL, NULL, &m, &why),
                     -ENOTSUP);
    says_newer();
    make((struct fixture_options){0});
    assert_int_equal(format_check(node, &why), 0);
}

static void append_newer_batch(void)
{
    static const uint8_t batch[] = {0x93, 0x91, 99}; /* [[99], ... */
    struct log_store *log;
    assert_int_equal(log_store_open(&log, store_tmp_path("node/log"), LOG_STORE_WRITE, NULL, &why),
                     0);
    const struct log_entry e = {.index = fixture.last + 1,
                                .term = log_store_term(log, fixture.last),
                                .kind = ENTRY_COMMAND,
                                .data = batch,
                                .len = sizeof batch};
    assert_int_equal(log_store_append(log, &(struct log_append){&e, 1}, 1, &why), 0);
    log_store_close(log);
}

static void each_part_of_a_node_tells_a_newer_version(void **state)
{
    static const uint8_t number[4] = {99}; /* and nothing of today's layout */
    struct {
        struct core_group group;
        uint64_t more;
    } grown = {.group.level = 999};
    struct core_key k;
    (void)state;
    make((struct fixture_options){0});
    put("node/vote", NULL, named("identity"), number, sizeof number);
    node_is_newer();
    put("node/state", "meta", named("at"), number, sizeof number);
    node_is_newer();
    core_key_group(&k);
    put("node/state", "records", (MDB_val){k.n, k.b}, &grown, sizeof grown);
    node_is_newer();
    put("node/log/00000000000000000001", NULL, named("format"), number, sizeof number);
    node_is_newer();
    append_newer_batch();
    node_is_newer();
    assert_int_equal(files_write_text(node, "ORIGIN", "format 2\n", &why), 0);
    node_is_newer();
    assert_int_equal(files_make_dir(store_tmp_path("node/seed"), &why), 0);
    assert_int_equal(files_write_text(node, "seed/progress", "format 2\n", &why), 0);
    node_is_newer();
}

static void backups_and_archives_tell_a_newer_version(void **state)
{
    struct backup_manifest m;
    struct archive *a;
    (void)state;
    assert_int_equal(files_write_text(store_tmp_root, "MANIFEST", "[backup]\nformat = 2\n", &why),
                     0);
    assert_int_equal(backup_manifest_read(store_tmp_root, &m, &why), -ENOTSUP);
    says_newer();
    assert_int_equal(files_write_text(store_tmp_root, "00000000000000000001.hflog",
                                      "HFLOG\r\n\x1a\1\1\1\1", &why),
                     0);
    assert_int_equal(archive_open(&a, store_tmp_root, ARCHIVE_WRITE, &why), -ENOTSUP);
    says_newer();
}

static void newer_usage_stays_as_it_is(void **state)
{
    static const char facts[] = "0000000000000000-0000000000000005.facts";
    const struct usage_spool_config config = {.dir = store_tmp_root, .backlog_bytes = 1 << 20};
    struct usage_spool spool;
    sqlite3 *db;
    (void)state;
    struct usage_store *store = usage_store_new(store_tmp_root, 1 << 20, &why);
    assert_non_null(store);
    assert_int_equal(files_write_text(store_tmp_root, facts, "HFFACTS\n\1\1\1\1", &why), 0);
    usage_spool_init(&spool, &config, (struct usage_mark){5, 1});
    assert_false(usage_spool_drain(&spool, store));
    why = store->db.why;
    says_newer();
    assert_int_equal(access(store_tmp_path(facts), F_OK), 0);
    assert_int_equal(store->gaps, 0);
    usage_spool_close(&spool);
    usage_store_free(store);

    assert_int_equal(sqlite3_open(store_tmp_path("usage.sqlite"), &db), SQLITE_OK);
    assert_int_equal(
        sqlite3_exec(
            db, "UPDATE position SET format = 99; DROP TABLE bundles; CREATE TABLE bundles (other)",
            NULL, NULL, NULL),
        SQLITE_OK);
    assert_int_equal(sqlite3_close(db), SQLITE_OK);
    assert_null(usage_store_new(store_tmp_root, 1 << 20, &why));
    says_newer();
}

/* ---- rebuild ---- */

static struct state_meta position(struct data_dir *d)
{
    struct state_reader view;
    struct state_meta meta;
    assert_int_equal(data_dir_open(d, node, NULL, NULL, &why), 0);
    assert_int_equal(state_reader_open(&view, d->state, &why), 0);
    assert_int_equal(state_reader_meta(&view, &meta), 0);
    state_reader_close(&view);
    return meta;
}

static void rebuild_gives(uint64_t index, const struct rebuild_head *expected)
{
    struct data_dir d;
    char text[DIVERGED_MAX];
    if (rebuild(expected) != 0)
        fail_msg("%s", why.text);
    const struct state_meta meta = position(&d);
    assert_int_equal(meta.applied_index, index);
    if (index > 0)
        assert_memory_equal(&meta.chain, &fixture.applied_chain, sizeof meta.chain);
    assert_int_equal(log_store_last(d.log), fixture.last);
    assert_false(diverged_read(node, text));
    assert_int_equal(rebuild(NULL), -EBUSY);
    data_dir_close(&d);
}

static void spoil_chain_of_state(void)
{
    struct data_dir d;
    struct state_changes none;
    struct state_meta meta = position(&d);
    meta.chain.b[0] ^= 1;
    state_changes_init(&none);
    assert_int_equal(state_store_write(d.state, &none, &meta, &why), 0);
    state_changes_close(&none);
    data_dir_close(&d);
}

static void F50_a_state_is_made_again_from_the_log(void **state)
{
    (void)state;
    make((struct fixture_options){.tail = 5});
    assert_int_equal(diverged_write(node, "differs at index 17", &why), 0);
    assert_int_equal(files_make_dir(store_tmp_path("node/state.new"), &why),
                     0); /* as after a kill */
    assert_int_equal(files_write_text(node, "state.new/data.mdb", "half", &why), 0);
    rebuild_gives(fixture.applied, NULL);
    spoil_chain_of_state(); /* later entries show that it is wrong */
    rebuild_gives(fixture.applied, NULL);
    store_tmp_damage(store_tmp_path("node/state/data.mdb"), 8192,
                     (size_t)state_file().st_size - 8192);
    rebuild_gives(0, NULL);
    store_tmp_remove(store_tmp_path("node/state"));
    rebuild_gives(0, NULL);
}

static void F50_rebuild_needs_somebody_who_has_its_chain(void **state)
{
    char mark[DIVERGED_MAX], chain[PROTO_HASH_TEXT];
    (void)state;
    make((struct fixture_options){0});
    spoil_chain_of_state();
    rebuild_refuses(-EUCLEAN, NULL);
    says("the state names a chain");

    make((struct fixture_options){.tail = 5});
    const struct fixture_options liar = {
        .tail = 5, .liar_first = fixture.last - 2, .liar_last = fixture.last};
    make(liar);
    rebuild_refuses(-EUCLEAN, NULL);
    says("the log names a chain");
    rebuild_refuses(-EUCLEAN, &(struct rebuild_head){fixture.last, fixture.applied_chain});
    rebuild_gives(fixture.applied, &(struct rebuild_head){fixture.last, fixture.last_chain});
    (void)snprintf(mark, sizeof mark, "at index %" PRIu64 ": ours 00, node 2 has %s\n",
                   fixture.last, proto_hash_print(&fixture.last_chain, chain));
    assert_int_equal(diverged_write(node, mark, &why), 0);
    rebuild_gives(fixture.applied, NULL);
}

static void F50_rebuild_without_room_changes_nothing(void **state)
{
    struct rlimit before;
    (void)state;
    make((struct fixture_options){0});
    const ino_t inode = state_file().st_ino;
    assert_int_equal(getrlimit(RLIMIT_FSIZE, &before), 0);
    (void)signal(SIGXFSZ, SIG_IGN);
    assert_int_equal(setrlimit(RLIMIT_FSIZE, &(struct rlimit){32768, before.rlim_max}), 0);
    const int rv = rebuild(NULL);
    assert_int_equal(setrlimit(RLIMIT_FSIZE, &before), 0);
    assert_true(rv == -EFBIG || rv == -EIO); /* LMDB's code for a short write */
    says("nothing was changed");
    assert_true(state_file().st_ino == inode);
    rebuild_gives(fixture.applied, NULL);
}

#define TEST(name) cmocka_unit_test_setup_teardown(name, store_tmp_setup, store_tmp_teardown)

int main(void)
{
    const struct CMUnitTest tests[] = {
        TEST(each_part_of_a_node_tells_a_newer_version),
        TEST(backups_and_archives_tell_a_newer_version),
        TEST(newer_usage_stays_as_it_is),
        TEST(F50_a_state_is_made_again_from_the_log),
        TEST(F50_rebuild_needs_somebody_who_has_its_chain),
        TEST(F50_rebuild_without_room_changes_nothing),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
