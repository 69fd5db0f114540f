/* SPDX-License-Identifier: Apache-2.0
 * The write-ahead file in front of the log's segments: power cuts, damage, and readers.
 *
 * The linker routes the store's writes through this file, which keeps the flushed bytes of the
 * write-ahead file. A power cut is a copy of the log, in which each sector of that file is either
 * as flushed or as last written. LMDB's commits count as atomic; powercut.test.mjs tears them.
 */
#include "ledger/store/ahead_file.h"
#include "ledger/store/checksum.h"
#include "ledger/store/entry_codec.h"
#include "ledger/store/env.h"
#include "ledger/store/log_thread.h"
#include "proto/base/bytes.h"
#include "proto/wire/level.h"
#include "tests/unit/store_tmp.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <lmdb.h>
#include <semaphore.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <sys/param.h>
#include <sys/syscall.h>
#include <sys/wait.h>
// cmocka needs these before it
#include <cmocka.h>

enum {
    SECTOR = 512,
    INDEX_MAX = 1024,
    PAYLOAD_MAX = 3000,
    BATCH_MAX = 8,
    SMALL_SEGMENT = 80 * 1024,
};

#define FILE_PATH "log/" AHEAD_NAME
#define SEGMENT_PATH "/00000000000000000001/data.mdb"

/* A log as the terms of its entries. */
struct model {
    uint64_t term[INDEX_MAX];
    uint64_t last;
};

static struct store_why why;
static uint32_t level; /* It chooses the format. */
static struct {
    struct log_store *log;
    struct model acknowledged, wanted; /* before and after the append under way */
    uint64_t kept;                     /* That append leaves the entries up to this one alone. */
    uint32_t random;
    uint8_t flushed[AHEAD_FILE_BYTES];
    bool cuts_power; /* before and after each write */
    bool skips_flush;
    bool has_zero_payloads;
    bool dies_in_commit;
    int write_errno, flush_errno, commit_errno;
    unsigned writes, flushes, commits, cuts;
    void (*on_frames_read)(uint8_t *file); /* called once */
    void (*before_read)(void);             /* likewise */
    void (*on_listed)(void);               /* likewise, when a directory has been read */
    ino_t bad_inode;                       /* This file's block `bad_block` cannot be read. */
    size_t bad_block;
    sem_t *on_commit;
} rig;

static uint32_t below(uint32_t n)
{
    rig.random = rig.random * 1664525 + 1013904223;
    return (rig.random >> 8) % n;
}

/* ---- files ---- */

static size_t load(const char *name, uint8_t *bytes, size_t size)
{
    FILE *f = fopen(store_tmp_path(name), "rb");
    if (!f)
        return 0;
    const size_t n = fread(bytes, 1, size, f);
    (void)fclose(f);
    return n;
}

static void save(const char *name, const uint8_t *bytes, size_t size)
{
    FILE *f = fopen(store_tmp_path(name), "wb");
    if (!f)
        abort();
    assert_int_equal(fwrite(bytes, 1, size, f), size);
    assert_int_equal(fclose(f), 0);
}

static void copy_log(const char *from, const char *to)
{
    store_tmp_remove(store_tmp_path(to));
    store_tmp_copy(store_tmp_path(from), store_tmp_path(to));
}

/* ---- entries ---- */

static struct log_entry entry_of(uint64_t index, uint64_t term, uint8_t data[PAYLOAD_MAX])
{
    const uint32_t len = (uint32_t)(index * 997 % PAYLOAD_MAX);
    memset(data, rig.has_zero_payloads ? 0 : (int)(index * 7 + term), len);
    return (struct log_entry){.index = index,
                              .term = term,
                              .data = data,
                              .len = len,
                              .kind = index == 1 ? ENTRY_CHANGE : ENTRY_COMMAND};
}

static int try_append(uint64_t first, unsigned n, uint64_t term)
{
    static uint8_t data[BATCH_MAX][PAYLOAD_MAX];
    struct log_entry entries[BATCH_MAX];
    for (unsigned i = 0; i < n; i++) {
        entries[i] = entry_of(first + i, term, data[i]);
        rig.wanted.term[first + i] = term;
    }
    rig.wanted.last = first + n - 1;
    rig.kept = first - 1;
    const int rv = log_store_append(rig.log, &(struct log_append){entries, n}, 1, &why);
    if (rv == 0) {
        rig.acknowledged = rig.wanted;
        rig.kept = rig.wanted.last;
    }
    return rv;
}

static void append(unsigned n, uint64_t term)
{
    assert_int_equal(try_append(rig.acknowledged.last + 1, n, term), 0);
}

static bool is_prefix_of(struct log_store *log, const struct model *m)
{
    uint8_t data[PAYLOAD_MAX];
    struct log_page page;
    const uint64_t last = log_store_last(log);
    bool same = last <= m->last;
    log_page_init(&page);
    for (uint64_t index = 1; same && index <= last;) {
        const int n = log_store_read(log, index, 5, 4000, &page, &why);
        assert_in_range(n, 1, 5);
        for (int i = 0; same && i < n; i++, index++) {
            const struct log_entry want = entry_of(index, m->term[index], data);
            const struct log_entry *e = &page.entries[i];
            same = e->index == index && e->term == want.term && e->len == want.len &&
                   memcmp(e->data, data, e->len) == 0 && log_store_term(log, index) == want.term;
        }
    }
    log_page_close(&page);
    return same;
}

static struct log_store *open_log(const char *name, enum log_store_mode mode, uint64_t segment)
{
    const struct log_store_config config = {.segment_bytes = segment};
    struct log_store *log = NULL;
    if (log_store_open(&log, store_tmp_path(name), mode, &config, &why) != 0)
        fail_msg("%s", why.text);
    return log;
}

/* Returns the last index. The log may only have entries that were acknowledged or under way. */
static uint64_t check(struct log_store *log)
{
    assert_true(is_prefix_of(log, &rig.wanted) || is_prefix_of(log, &rig.acknowledged));
    return log_store_last(log);
}

static uint64_t check_copy(const char *name)
{
    struct log_store *log = open_log(name, LOG_STORE_COPY, 0);
    const uint64_t last = check(log);
    log_store_close(log);
    return last;
}

static void assert_damaged(const char *name, const char *words)
{
    static const enum log_store_mode modes[] = {LOG_STORE_COPY, LOG_STORE_LIVE, LOG_STORE_WRITE};
    for (size_t i = 0; i < sizeof modes / sizeof *modes; i++) {
        struct log_store *log = NULL;
        assert_int_equal(log_store_open(&log, store_tmp_path(name), modes[i], NULL, &why),
                         -EUCLEAN);
        assert_non_null(strstr(why.text, "/" AHEAD_NAME));
        assert_non_null(strstr(why.text, words));
    }
}

/* ---- the disk ---- */

/* Leaves in "cut" what the disk can hold. An unflushed sector survives with this chance of 8. */
static void cut_power(unsigned eighths)
{
    static uint8_t file[AHEAD_FILE_BYTES];
    copy_log("log", "cut");
    const size_t size = load(FILE_PATH, file, sizeof file);
    for (size_t at = 0; at < size; at += SECTOR)
        if (below(8) >= eighths)
            memcpy(file + at, rig.flushed + at, SECTOR);
    if (size > 0)
        save("cut/" AHEAD_NAME, file, size);
}

static void maybe_cut_power(void)
{
    if (!rig.cuts_power)
        return;
    rig.cuts_power = false;
    rig.cuts++;
    cut_power(below(9));
    const uint64_t last = check_copy("cut");
    assert_true(last >= rig.kept);
    /* With the smallest segments, a recovery that began a new segment would show. */
    log_store_close(open_log("cut", LOG_STORE_WRITE, 1));
    assert_int_equal(check_copy("cut"), last);
    rig.cuts_power = true;
}

static bool is_our_file(int fd)
{
    struct stat ours, other;
    char path[PATH_MAX];
    (void)snprintf(path, sizeof path, "%s/" FILE_PATH, store_tmp_root);
    return stat(path, &ours) == 0 && fstat(fd, &other) == 0 && ours.st_ino == other.st_ino;
}

/* Ends the process as a kill in the last write of a commit does. The commit is durable, but the head
 * of LMDB's lock file still names the transaction before it, and the writer's lock is held. */
static void die_in_commit(MDB_txn *txn, int (*commit)(MDB_txn *))
{
    uint8_t head[64];
    MDB_env *env = mdb_txn_env(txn);
    const int fd = open(store_tmp_path("log/00000000000000000001/lock.mdb"), O_RDWR);
    _exit(fd < 0 || pread(fd, head, sizeof head, 0) != sizeof head || commit(txn) != 0 ||
          mdb_txn_begin(env, NULL, 0, &txn) != 0 || write(fd, head, sizeof head) != sizeof head);
}

static void call_once(void (**hook)(void))
{
    void (*call)(void) = *hook;
    *hook = NULL;
    if (call)
        call();
}

/* NOLINTBEGIN(bugprone-reserved-identifier) */
__typeof__(pread) __real_pread, __wrap_pread;
ssize_t __wrap___pread_chk(int fd, void *p, size_t n, off_t at, size_t room);
__typeof__(closedir) __real_closedir, __wrap_closedir;
__typeof__(pwrite) __real_pwrite, __wrap_pwrite;
__typeof__(fdatasync) __real_fdatasync, __wrap_fdatasync;
__typeof__(fsync) __real_fsync, __wrap_fsync;
__typeof__(mdb_txn_commit) __real_mdb_txn_commit, __wrap_mdb_txn_commit;
__typeof__(rename) __real_rename, __wrap_rename;
__typeof__(ahead_frames_get) __real_ahead_frames_get, __wrap_ahead_frames_get;

/* As the kernel does, it first returns the bytes before a bad block. */
ssize_t __wrap_pread(int fd, void *p, size_t n, off_t at)
{
    struct stat st;
    const size_t bad = rig.bad_block * AHEAD_BLOCK, from = (size_t)at;
    call_once(&rig.before_read);
    if (fstat(fd, &st) != 0 || st.st_ino != rig.bad_inode || from >= bad + AHEAD_BLOCK)
        return __real_pread(fd, p, n, at);
    if (from < bad)
        return __real_pread(fd, p, MIN(n, bad - from), at);
    errno = EIO;
    return -1;
}

/* A fortified build calls this instead if the compiler knows the buffer's size. */
ssize_t __wrap___pread_chk(int fd, void *p, size_t n, off_t at, size_t room)
{
    assert_true(n <= room);
    return __wrap_pread(fd, p, n, at);
}

int __wrap_closedir(DIR *d)
{
    const int rv = __real_closedir(d);
    call_once(&rig.on_listed);
    return rv;
}

ssize_t __wrap_pwrite(int fd, const void *p, size_t n, off_t at)
{
    if (is_our_file(fd)) {
        rig.writes++;
        errno = rig.write_errno;
        if (errno)
            return -1;
    }
    return __real_pwrite(fd, p, n, at);
}

int __wrap_fdatasync(int fd)
{
    if (!is_our_file(fd))
        return __real_fdatasync(fd);
    maybe_cut_power();
    rig.flushes++;
    errno = rig.flush_errno;
    if (errno)
        return -1;
    if (!rig.skips_flush)
        (void)load(FILE_PATH, rig.flushed, sizeof rig.flushed);
    return 0;
}

/* This flush follows the filling of the file. */
int __wrap_fsync(int fd)
{
    if (!is_our_file(fd))
        return __real_fsync(fd);
    maybe_cut_power();
    (void)load(FILE_PATH, rig.flushed, sizeof rig.flushed);
    return 0;
}

int __wrap_mdb_txn_commit(MDB_txn *txn)
{
    if (rig.dies_in_commit)
        die_in_commit(txn, __real_mdb_txn_commit);
    if (rig.commit_errno) {
        mdb_txn_abort(txn);
        return rig.commit_errno;
    }
    maybe_cut_power();
    rig.commits++;
    const int rv = __real_mdb_txn_commit(txn);
    maybe_cut_power();
    if (rig.on_commit)
        (void)sem_post(rig.on_commit);
    return rv;
}

int __wrap_rename(const char *from, const char *to)
{
    const int rv = __real_rename(from, to);
    maybe_cut_power();
    return rv;
}

int __wrap_ahead_frames_get(const uint8_t *file, size_t size, struct ahead_cursor *at,
                            struct log_page *page)
{
    void (*hook)(uint8_t *) = rig.on_frames_read;
    rig.on_frames_read = NULL;
    if (hook)
        hook((uint8_t *)file);
    return __real_ahead_frames_get(file, size, at, page);
}
/* NOLINTEND(bugprone-reserved-identifier) */

/* Entry 1 is in the segment. Each of the next `frames` entries is in a frame of one block. */
static void start(uint64_t segment_bytes, unsigned frames)
{
    log_store_close(rig.log);
    store_tmp_remove(store_tmp_path("log"));
    memset(&rig, 0, sizeof rig);
    rig.log = open_log("log", LOG_STORE_WRITE, segment_bytes);
    log_store_write_ahead(rig.log, level);
    for (unsigned i = 0; i <= frames; i++)
        append(1, 1);
}

static int teardown(void **state)
{
    rig.cuts_power = false;
    log_store_close(rig.log);
    memset(&rig, 0, sizeof rig);
    return store_tmp_teardown(state);
}

/* ---- normal operation ---- */

static void a_commit_is_one_write_and_one_flush_until_the_file_is_full(void **state)
{
    enum { FRAMES = AHEAD_FILE_BYTES / AHEAD_BLOCK };
    (void)state;
    start(0, 1);
    rig.writes = rig.flushes = rig.commits = 0;
    for (unsigned i = 1; i < FRAMES; i++)
        append(1, 1 + i / 100);
    assert_int_equal(rig.writes, FRAMES - 1);
    assert_int_equal(rig.flushes, FRAMES - 1);
    assert_int_equal(rig.commits, 0);
    assert_int_equal(check_copy("log"), FRAMES + 1);
    rig.cuts_power = true;
    append(1, 9);
    assert_int_equal(log_store_unfolded(rig.log).first, FRAMES + 2);
}

static void the_file_is_not_used_before_it_is_allowed(void **state)
{
    (void)state;
    rig.log = open_log("log", LOG_STORE_WRITE, 0);
    for (unsigned i = 0; i < 3; i++)
        append(2, 1);
    assert_int_not_equal(access(store_tmp_path(FILE_PATH), F_OK), 0);
}

/* The node reads like this for a follower that lags, and for one that is seeded. */
static void unfolded_entries_are_served_like_the_others(void **state)
{
    (void)state;
    struct log_span span;
    struct log_conf *confs;
    unsigned n;
    start(0, 3);
    assert_int_equal(log_store_fold(rig.log, &why), 0);
    append(7, 2);
    append(7, 3);
    assert_int_equal(log_store_unfolded(rig.log).first, 5);
    assert_int_equal(check(rig.log), 18);
    assert_true(log_store_span(rig.log, 0, &span));
    assert_int_equal(span.last, 18);
    assert_int_equal(log_store_confs(rig.log, &confs, &n, &why), 0);
    assert_int_equal(n, 1);
    free(confs);
}

static void configurations_and_large_commits_go_to_the_segment(void **state)
{
    (void)state;
    static const uint8_t data[ENTRY_LEN_MAX];
    const struct log_entry large[] = {{4, 1, data, sizeof data, ENTRY_COMMAND},
                                      {5, 1, data, sizeof data, ENTRY_COMMAND}};
    const struct log_entry small = {6, 1, data, 1, ENTRY_COMMAND};
    const struct log_entry conf = {7, 1, data, 1, ENTRY_CHANGE};
    const struct log_append appends[] = {{large, 2}, {&small, 1}, {&conf, 1}};
    const uint64_t unfolded[] = {UINT64_MAX, 6, UINT64_MAX};
    start(0, 2);
    for (unsigned i = 0; i < 3; i++) {
        assert_int_equal(log_store_append(rig.log, &appends[i], 1, &why), 0);
        assert_int_equal(log_store_unfolded(rig.log).first, unfolded[i]);
        struct log_store *copy = open_log("log", LOG_STORE_COPY, 0);
        assert_int_equal(log_store_last(copy), 5 + i);
        log_store_close(copy);
    }
}

static void older_entries_are_prepended_to_a_log_with_unfolded_ones(void **state)
{
    (void)state;
    const struct log_store_config config = {.prefix = "history-"};
    struct log_store *older;
    assert_int_equal(log_store_open(&older, store_tmp_path("log"), LOG_STORE_WRITE, &config, &why),
                     0);
    rig.log = older;
    append(4, 1);
    rig.log = open_log("log", LOG_STORE_WRITE, 0);
    log_store_write_ahead(rig.log, level);
    append(1, 1);
    append(2, 2);
    assert_int_equal(log_store_unfolded(rig.log).first, 6);
    log_store_close(older);
    assert_int_equal(log_store_prepend(rig.log, &config, 1, &why), 0);
    append(1, 2);
    assert_int_equal(check(rig.log), 8);
    assert_int_equal(check_copy("log"), 8);
}

static void on_fatal(void *ctx, int rv, const char *cause)
{
    (void)rv;
    (void)snprintf(ctx, sizeof why.text, "%s", cause);
}

static void the_log_thread_folds_by_time_and_on_request(void **state)
{
    (void)state;
    const struct log_thread_calls calls = {.ctx = why.text, .on_fatal = on_fatal};
    struct log_thread *thread;
    sem_t committed;
    start(0, 2);
    assert_int_equal(sem_init(&committed, 0, 0), 0);
    rig.commits = 0;
    rig.on_commit = &committed;
    assert_int_equal(log_thread_start(&thread, rig.log, &calls), 0);
    assert_int_equal(sem_wait(&committed), 0);
    log_thread_stop(thread);
    rig.on_commit = NULL;
    assert_int_equal(sem_destroy(&committed), 0);
    assert_int_equal(rig.commits, 1);
    assert_int_equal(log_store_unfolded(rig.log).due_ms, UINT64_MAX);

    append(1, 1);
    assert_int_equal(log_thread_start(&thread, rig.log, &calls), 0);
    assert_int_equal(log_thread_fold(thread, 4), 0);
    assert_int_equal(log_store_unfolded(rig.log).first, UINT64_MAX);
    log_thread_stop(thread);

    append(1, 1);
    rig.commit_errno = ENOSPC;
    assert_int_equal(log_thread_start(&thread, rig.log, &calls), 0);
    assert_int_equal(log_thread_fold(thread, 5), -EIO);
    assert_non_null(strstr(why.text, "No space left"));
    log_thread_stop(thread);
    rig.commit_errno = 0;
    assert_int_equal(check_copy("log"), 5);
}

/* ---- power cuts ---- */

/* Frames, folds, new segments, truncations into older segments, and clean stops. */
static void a_power_cut_at_any_write_loses_and_revives_nothing(void **state)
{
    (void)state;
    const char *seed = getenv("HOLDFAST_CHAOS_SEED");
    uint64_t term = 1;
    start(SMALL_SEGMENT, 0);
    rig.random = seed ? (uint32_t)strtoul(seed, NULL, 10) : 1;
    rig.cuts_power = true;
    for (unsigned round = 0; round < 2; round++) {
        while (log_store_segments(rig.log) < 3) {
            append(1 + below(BATCH_MAX), term);
            if (below(6) == 0)
                assert_int_equal(log_store_fold(rig.log, &why), 0);
        }
        append(3, term);
        assert_int_equal(try_append(rig.acknowledged.last - 1, 1, ++term), 0);
        maybe_cut_power();
        append(3, term);
        assert_int_equal(try_append(2 + below(5), 2, ++term), 0);
        assert_true(log_store_segments(rig.log) < 3);
        maybe_cut_power();
        append(2, term);
        log_store_close(rig.log);
        rig.log = open_log("log", LOG_STORE_WRITE, SMALL_SEGMENT);
        log_store_write_ahead(rig.log, level);
    }
    assert_true(rig.cuts > 50);
}

static void any_sectors_of_the_last_write_may_be_lost(void **state)
{
    (void)state;
    start(0, 12);
    assert_int_equal(log_store_fold(rig.log, &why), 0); /* Old frames lie under the new ones. */
    append(2, 1);
    rig.skips_flush = true;
    append(BATCH_MAX, 1);
    for (unsigned i = 0; i < 24; i++) {
        cut_power(i % 8);
        const uint64_t last = check_copy("cut");
        assert_true(last == 15 || last == 15 + BATCH_MAX);
    }
}

static void a_store_that_skips_the_flush_loses_acknowledged_entries(void **state)
{
    (void)state;
    start(0, 2);
    rig.skips_flush = true;
    append(1, 1);
    cut_power(0);
    assert_int_equal(check_copy("cut"), rig.acknowledged.last - 1);
}

static void an_unflushed_frame_is_durable_once_anybody_has_read_it(void **state)
{
    (void)state;
    start(0, 2);
    rig.skips_flush = true;
    append(1, 1);
    rig.skips_flush = false;

    copy_log("log", "killed");
    struct log_store *restarted = open_log("killed", LOG_STORE_WRITE, 0);
    copy_log("killed", "cut");
    save("cut/" AHEAD_NAME, rig.flushed, sizeof rig.flushed);
    log_store_close(restarted);
    assert_int_equal(check_copy("cut"), 4);

    assert_int_equal(check_copy("log"), 4);
    cut_power(0);
    assert_int_equal(check_copy("cut"), 4);
}

static void a_failed_write_is_not_acknowledged_and_is_final(void **state)
{
    (void)state;
    static const int codes[] = {EIO, ENOSPC};
    int *const faults[] = {&rig.write_errno, &rig.flush_errno, &rig.commit_errno};
    for (unsigned i = 0; i < 6; i++) {
        /* The first frame also opens the mark. */
        const unsigned frames = faults[i / 2] == &rig.commit_errno ? 0 : i % 2 * 2;
        start(0, frames);
        *faults[i / 2] = codes[i % 2];
        assert_int_equal(try_append(frames + 2, 1, 1), -codes[i % 2]);
        assert_non_null(strstr(why.text, strerror(codes[i % 2])));
        *faults[i / 2] = 0;
        assert_int_equal(log_store_last(rig.log), frames + 1);
        assert_int_equal(try_append(frames + 2, 1, 1), -EIO);
        cut_power(4);
        assert_true(check_copy("cut") >= frames + 1);
    }
}

/* ---- damage ---- */

static void a_bad_frame_before_another_one_is_damage(void **state)
{
    (void)state;
    static const long places[] = {0, 8, 12, 20, 24, 28, AHEAD_FRAME_HEAD, 200};
    start(0, 3);
    for (size_t i = 0; i < sizeof places / sizeof *places; i++) {
        copy_log("log", "bad");
        store_tmp_damage(store_tmp_path("bad/" AHEAD_NAME), AHEAD_BLOCK + places[i], 4);
        assert_damaged("bad", "is damaged at byte 4096, entry 3");
    }
    store_tmp_damage(store_tmp_path("bad/" AHEAD_NAME), 2L * AHEAD_BLOCK + 100, 4);
    assert_damaged("bad", "is damaged at byte 4096, entry 3"); /* The last one is torn, too. */
}

static void a_flipped_bit_in_the_mark_or_its_key_is_damage(void **state)
{
    enum { KEY_BYTES = 5 };
    (void)state;
    const unsigned record_bytes = KEY_BYTES + (level >= PROTO_LEVEL_AHEAD_FILL ? 16 : 17);
    static uint8_t segment[1 << 20];
    start(0, 2);
    copy_log("log", "bad");
    const size_t size = load("log" SEGMENT_PATH, segment, sizeof segment);
    uint8_t *record = memmem(segment, size, "ahead", KEY_BYTES);
    assert_non_null(record);
    for (unsigned i = 0; i < record_bytes; i++) {
        record[i] ^= 4;
        save("bad" SEGMENT_PATH, segment, size);
        assert_damaged("bad", "its mark");
        record[i] ^= 4;
    }
}

static void a_missing_or_short_file_is_damage_only_after_a_crash(void **state)
{
    (void)state;
    start(0, 2);
    copy_log("log", "bad");
    store_tmp_damage(store_tmp_path("bad/" AHEAD_NAME), AHEAD_FILE_BYTES - SECTOR, 0);
    assert_damaged("bad", "is cut short");
    assert_int_equal(unlink(store_tmp_path("bad/" AHEAD_NAME)), 0);
    assert_damaged("bad", "is missing");

    for (unsigned is_missing = 0; is_missing < 2; is_missing++) {
        log_store_close(rig.log);
        store_tmp_damage(store_tmp_path(FILE_PATH), SECTOR, 0);
        if (is_missing)
            assert_int_equal(unlink(store_tmp_path(FILE_PATH)), 0);
        rig.log = open_log("log", LOG_STORE_WRITE, 0);
        log_store_write_ahead(rig.log, level);
        append(1, 1);
        assert_int_equal(log_store_unfolded(rig.log).first, rig.acknowledged.last);
        assert_int_equal(check_copy("log"), rig.acknowledged.last);
    }
}

/* A payload has a whole frame at a block's start, which is right in all but its generation. */
static void old_frames_and_payloads_that_resemble_frames_are_ignored(void **state)
{
    enum { PAYLOAD_AT = AHEAD_FRAME_HEAD + ENTRY_SEQUENCE_HEAD };
    (void)state;
    static uint8_t payload[2 * AHEAD_BLOCK];
    uint8_t data[PAYLOAD_MAX];
    const struct log_entry forged = entry_of(4, 1, data);
    const struct log_entry carrier = {2, 1, payload, sizeof payload, ENTRY_COMMAND};
    const struct log_entry next = entry_of(3, 1, data);
    struct ahead_cursor at = {.generation = 1, .sequence = 1, .index = 3};
    ahead_frame_put(payload + AHEAD_BLOCK - PAYLOAD_AT, &at, &(struct log_append){&forged, 1}, 1);
    start(0, 0);
    assert_int_equal(log_store_append(rig.log, &(struct log_append){&carrier, 1}, 1, &why), 0);
    assert_int_equal(log_store_fold(rig.log, &why), 0);
    for (uint64_t last = 2; last <= 3; last++) {
        if (last == 3)
            assert_int_equal(log_store_append(rig.log, &(struct log_append){&next, 1}, 1, &why), 0);
        struct log_store *copy = open_log("log", LOG_STORE_COPY, 0);
        assert_int_equal(log_store_last(copy), last);
        log_store_close(copy);
    }
}

static void a_damaged_entry_in_a_segment_is_named(void **state)
{
    (void)state;
    static uint8_t segment[1 << 20];
    uint8_t data[PAYLOAD_MAX];
    struct log_page page;
    start(0, 3);
    assert_int_equal(log_store_fold(rig.log, &why), 0);
    copy_log("log", "bad");
    const struct log_entry e = entry_of(3, 1, data);
    const size_t size = load("log" SEGMENT_PATH, segment, sizeof segment);
    uint8_t *payload = memmem(segment, size, e.data, e.len);
    assert_non_null(payload);
    payload[9] ^= 1;
    save("bad" SEGMENT_PATH, segment, size);
    struct log_store *bad = open_log("bad", LOG_STORE_COPY, 0);
    log_page_init(&page);
    assert_int_equal(log_store_read(bad, 1, 9, SIZE_MAX, &page, &why), -EUCLEAN);
    assert_non_null(strstr(why.text, "entry 3 is damaged"));
    log_page_close(&page);
    log_store_close(bad);
}

/* ---- unreadable blocks ---- */

static ino_t inode_of(const char *name)
{
    struct stat st;
    assert_int_equal(stat(store_tmp_path(name), &st), 0);
    return st.st_ino;
}

/* Leaves a crashed log in "bad". */
static void crash_with_bad_block(size_t block)
{
    copy_log("log", "bad");
    rig.bad_inode = inode_of("bad/" AHEAD_NAME);
    rig.bad_block = block;
}

static uint64_t salvaged_last(const char *name)
{
    const struct log_store_config config = {.skips_bad_frames = true};
    struct log_store *log;
    assert_int_equal(log_store_open(&log, store_tmp_path(name), LOG_STORE_COPY, &config, &why), 0);
    const uint64_t last = check(log);
    log_store_close(log);
    return last;
}

/* Entry 14 is in block 0, entries 15 to 17 in blocks 1 and 2, and entry 18 in block 3. Folded frames
 * follow, up to block 11. */
static void start_with_long_frame(void)
{
    start(0, 12);
    assert_int_equal(log_store_fold(rig.log, &why), 0);
    append(1, 1);
    append(3, 1);
    append(1, 1);
}

static void an_unreadable_block_is_damage_only_if_it_may_hide_a_frame(void **state)
{
    (void)state;
    static const uint64_t sound_last[] = {13, 14, 14, 17, 18};
    static const size_t unused[] = {5, 11, 12, AHEAD_FILE_BYTES / AHEAD_BLOCK - 1};
    start_with_long_frame();
    for (size_t block = 0; block < sizeof sound_last / sizeof *sound_last; block++) {
        crash_with_bad_block(block);
        assert_damaged("bad", "the disk cannot read a block");
        assert_int_equal(salvaged_last("bad"), sound_last[block]);
    }
    for (size_t i = 0; i < sizeof unused / sizeof *unused; i++) {
        crash_with_bad_block(unused[i]);
        assert_int_equal(check_copy("bad"), 18);
        log_store_close(open_log("bad", LOG_STORE_WRITE, 0));
        rig.bad_block = 0; /* No frame is current after a start. */
        assert_int_equal(check_copy("bad"), 18);
    }
}

static void an_unreadable_block_does_not_make_a_bad_frame_look_torn(void **state)
{
    (void)state;
    start_with_long_frame();
    crash_with_bad_block(3);
    store_tmp_damage(store_tmp_path("bad/" AHEAD_NAME), 2L * AHEAD_BLOCK + 100, 4);
    assert_damaged("bad", "is damaged at byte 4096, entry 15");
    crash_with_bad_block(2); /* The frame behind the block is still seen. */
    store_tmp_damage(store_tmp_path("bad/" AHEAD_NAME), AHEAD_BLOCK, 4);
    assert_damaged("bad", "is damaged at byte 4096, entry 15");
    crash_with_bad_block(5); /* This one is torn. */
    store_tmp_damage(store_tmp_path("bad/" AHEAD_NAME), 3L * AHEAD_BLOCK + 100, 4);
    assert_int_equal(check_copy("bad"), 17);
}

static void a_start_replaces_the_file_only_if_a_block_is_unreadable(void **state)
{
    (void)state;
    start(0, 2);
    /* A second name keeps the new file from getting the same inode. */
    assert_int_equal(link(store_tmp_path(FILE_PATH), store_tmp_path("old")), 0);
    for (unsigned is_bad = 0; is_bad < 2; is_bad++) {
        log_store_close(rig.log);
        if (is_bad)
            rig.bad_inode = inode_of("old");
        rig.log = open_log("log", LOG_STORE_WRITE, 0);
        log_store_write_ahead(rig.log, level);
        assert_int_equal(inode_of(FILE_PATH) != inode_of("old"), is_bad);
        rig.cuts_power = true;
        maybe_cut_power();
        append(1, 1);
        rig.cuts_power = false;
        assert_int_equal(check_copy("log"), rig.acknowledged.last);
    }
}

/* ---- zeros ---- */

static void erase(const char *name, size_t from, size_t to)
{
    static const uint8_t zeros[AHEAD_FILE_BYTES];
    const int fd = open(store_tmp_path(name), O_WRONLY);
    assert_int_equal(__real_pwrite(fd, zeros, to - from, (off_t)from), to - from);
    (void)close(fd);
}

static void crash_and_erase(size_t from, size_t to)
{
    copy_log("log", "bad");
    erase("bad/" AHEAD_NAME, from, to);
}

static void F117_a_file_that_is_zeroed_from_any_frame_on_is_damage(void **state)
{
    (void)state;
    static const struct {
        size_t block;
        uint64_t sound_last;
    } frames[] = {{0, 13}, {1, 14}, {3, 17}};
    start_with_long_frame();
    for (size_t i = 0; i < sizeof frames / sizeof *frames; i++) {
        const size_t from = frames[i].block * AHEAD_BLOCK;
        const size_t ends[] = {from + AHEAD_FRAME_HEAD, (size_t)4 * AHEAD_BLOCK, AHEAD_FILE_BYTES};
        for (size_t k = 0; k < sizeof ends / sizeof *ends; k++) {
            crash_and_erase(from, ends[k]);
            assert_damaged("bad", "overwritten with zeros");
            assert_int_equal(salvaged_last("bad"), frames[i].sound_last);
        }
    }
    crash_and_erase((size_t)6 * AHEAD_BLOCK, AHEAD_FILE_BYTES);
    assert_int_equal(check_copy("bad"), 18);
}

static void F117_zeros_within_the_last_frame_are_damage_in_format_2(void **state)
{
    (void)state;
    start(0, 1);
    assert_int_equal(log_store_fold(rig.log, &why), 0);
    append(3, 1); /* This frame has two blocks. Its payloads alone have 5,964 bytes. */
    for (size_t from = 0; from < 5900; from += 500) {
        crash_and_erase(from, from + (size_t)2 * AHEAD_ZERO_RUN);
        assert_damaged("bad", "overwritten with zeros");
    }
}

/* Each generation leaves zero payloads where the next one has its heads. */
static void F117_payloads_of_zeros_raise_no_alarm_after_a_power_cut(void **state)
{
    (void)state;
    start(0, 0);
    rig.has_zero_payloads = true; /* The payload of entry 1 must be written again. */
    assert_int_equal(try_append(1, 1, 2), 0);
    rig.cuts_power = true;
    for (unsigned round = 0; round < 3; round++) {
        append(BATCH_MAX, 2);
        assert_int_equal(log_store_fold(rig.log, &why), 0);
        append(1, 2);
        append(1, 2);
    }
    rig.cuts_power = false;
    crash_and_erase(AHEAD_BLOCK, AHEAD_FILE_BYTES);
    assert_damaged("bad", "overwritten with zeros");
}

static void F117_a_file_that_is_zeroed_after_a_clean_stop_is_filled_again(void **state)
{
    (void)state;
    start(0, 2);
    log_store_close(rig.log);
    erase(FILE_PATH, 0, AHEAD_FILE_BYTES);
    memset(rig.flushed, 0, sizeof rig.flushed);
    rig.cuts_power = true;
    rig.log = open_log("log", LOG_STORE_WRITE, 0);
    log_store_write_ahead(rig.log, level);
    append(1, 1);
    append(3, 1);
}

/* Calls `edit` with the newest segment's mark in the closed log `name`, and stores the result. */
static void edit_mark(const char *name, void (*edit)(uint8_t *mark, size_t *size))
{
    char dir[PATH_MAX];
    uint8_t bytes[32];
    MDB_env *env;
    MDB_txn *txn;
    MDB_dbi names;
    MDB_val key = {5, (void *)"ahead"}, mark;
    (void)snprintf(dir, sizeof dir, "%s/%s/00000000000000000001", store_tmp_root, name);
    assert_int_equal(env_open(&env, dir, ENV_WRITE, 1 << 26, 3, &why), 0);
    assert_int_equal(mdb_txn_begin(env, NULL, 0, &txn), 0);
    assert_int_equal(mdb_dbi_open(txn, NULL, 0, &names), 0);
    assert_int_equal(mdb_get(txn, names, &key, &mark), 0);
    mark.mv_data = memcpy(bytes, mark.mv_data, mark.mv_size);
    edit(bytes, &mark.mv_size);
    const size_t sum_at = mark.mv_size - 4;
    base_put_le(bytes + sum_at, record_checksum(key.mv_data, key.mv_size, bytes, sum_at), 4);
    assert_int_equal(mdb_put(txn, names, &key, &mark, 0), 0);
    assert_int_equal(mdb_txn_commit(txn), 0);
    env_close(env);
}

static void drop_fill(uint8_t *mark, size_t *size)
{
    assert_int_equal(base_get_le(mark, 4), 1);
    *size = 16;
}

static void raise_format(uint8_t *mark, size_t *size)
{
    assert_int_equal(base_get_le(mark, 4), 2);
    assert_int_equal(*size, 16);
    mark[0]++;
}

static void F117_the_zeros_after_the_frames_of_an_older_release_are_no_damage(void **state)
{
    (void)state;
    start(0, 0);
    log_store_write_ahead(rig.log, PROTO_LEVEL_WRITE_AHEAD);
    append(1, 1);
    crash_and_erase(AHEAD_BLOCK, AHEAD_FILE_BYTES);
    edit_mark("bad", drop_fill);
    assert_int_equal(check_copy("bad"), 2);
    log_store_close(open_log("bad", LOG_STORE_WRITE, 0));
    assert_int_equal(check_copy("bad"), 2);
}

/* Format 1 leaves zeros in the file, which format 2 would take for damage. */
static void F117_a_power_cut_at_any_point_of_the_change_of_format_loses_nothing(void **state)
{
    (void)state;
    struct log_store *newer;
    for (unsigned folds_first = 0; folds_first < 2; folds_first++) {
        start(0, 0);
        log_store_write_ahead(rig.log, PROTO_LEVEL_WRITE_AHEAD);
        rig.has_zero_payloads = true;
        assert_int_equal(try_append(1, 1, 2), 0);
        for (unsigned i = 0; i < 3; i++)
            append(1, 2);
        rig.random = folds_first;
        rig.cuts_power = true;
        log_store_write_ahead(rig.log, PROTO_LEVEL_AHEAD_FILL);
        if (folds_first)
            assert_int_equal(log_store_fold(rig.log, &why), 0);
        append(1, 2);
        append(3, 2);
        rig.cuts_power = false;
        assert_true(rig.cuts >= 7);
    }
    copy_log("log", "bad");
    edit_mark("bad", raise_format);
    assert_int_equal(log_store_open(&newer, store_tmp_path("bad"), LOG_STORE_COPY, NULL, &why),
                     -ENOTSUP);
}

/* ---- readers beside the writer ---- */

static void lengthen_segment(void)
{
    for (unsigned i = 0; i < 4; i++)
        append(BATCH_MAX, 1);
    assert_int_equal(log_store_fold(rig.log, &why), 0);
}

static void a_segment_that_grows_while_it_is_opened_is_not_cut_short(void **state)
{
    (void)state;
    char dir[PATH_MAX];
    MDB_env *env;
    start(0, 1);
    (void)snprintf(dir, sizeof dir, "%s/log/00000000000000000001", store_tmp_root);
    rig.before_read = lengthen_segment;
    assert_int_equal(env_open(&env, dir, ENV_COPY, 0, 0, &why), 0);
    assert_null(rig.before_read);
    env_close(env);
}

static void replace_newest_segment(void)
{
    assert_int_equal(try_append(5, 1, 2), 0);
}

static void a_segment_that_a_new_leader_replaces_is_no_gap(void **state)
{
    (void)state;
    start(SMALL_SEGMENT, 0);
    while (log_store_segments(rig.log) < 2)
        append(BATCH_MAX, 1);
    struct log_store *reader = open_log("log", LOG_STORE_COPY, 0);
    rig.on_listed = replace_newest_segment;
    assert_int_equal(log_store_refresh(reader, &why), 0);
    assert_int_equal(check(reader), 5);
    log_store_close(reader);
}

static void miss_second_frame(uint8_t *file)
{
    memset(file + AHEAD_BLOCK, 0, AHEAD_BLOCK);
}

static void fold_and_overwrite(uint8_t *file)
{
    assert_int_equal(log_store_fold(rig.log, &why), 0);
    append(1, 1);
    assert_int_equal(load(FILE_PATH, file, AHEAD_FILE_BYTES), AHEAD_FILE_BYTES);
}

static void a_reader_that_the_writer_overtakes_finds_no_gap_and_no_damage(void **state)
{
    (void)state;
    start(0, 3);
    rig.on_frames_read = miss_second_frame;
    assert_int_equal(check_copy("log"), 4);
    rig.on_frames_read = fold_and_overwrite;
    struct log_store *reader = open_log("log", LOG_STORE_COPY, 0);
    assert_true(check(reader) >= 4);
    assert_int_equal(log_store_refresh(reader, &why), 0);
    assert_int_equal(check(reader), 5);
    log_store_close(reader);
}

static bool dies_in_fold(struct log_store *log)
{
    rig.log = log;
    log_store_write_ahead(log, level);
    if (try_append(2, 2, 1) != 0)
        return false;
    rig.dies_in_commit = true;
    (void)!log_store_fold(log, &why);
    return false;
}

static bool has_folded_entries(struct log_store *log)
{
    return log_store_last(log) == 3;
}

static void assert_in_new_process(bool (*holds)(struct log_store *log))
{
    int status;
    const pid_t pid = fork();
    if (pid == 0) {
        struct log_store *log;
        if (log_store_open(&log, store_tmp_path("log"), LOG_STORE_WRITE, NULL, &why) == 0)
            _exit(!holds(log));
        (void)fprintf(stderr, "%s\n", why.text);
        _exit(1);
    }
    assert_int_equal(waitpid(pid, &status, 0), pid);
    assert_int_equal(status, 0);
}

/* Under qemu, a dead process never gives up LMDB's lock. */
static bool has_robust_locks(void)
{
    void *list;
    size_t size;
    return syscall(SYS_get_robust_list, 0, &list, &size) == 0;
}

/* While a reader has the lock file open, a new writer does not reset it. */
static void a_node_that_is_killed_in_a_fold_restarts_beside_a_reader(void **state)
{
    (void)state;
    struct log_store *reader = NULL;
    start(0, 0);
    log_store_close(rig.log);
    rig.log = NULL;
    if (has_robust_locks())
        reader = open_log("log", LOG_STORE_LIVE, 0);
    assert_in_new_process(dies_in_fold);
    assert_in_new_process(has_folded_entries);
    log_store_close(reader);
}

int main(void)
{
#define TEST(name) cmocka_unit_test_setup_teardown(name, store_tmp_setup, teardown)
    const struct CMUnitTest tests[] = {
        TEST(a_commit_is_one_write_and_one_flush_until_the_file_is_full),
        TEST(the_file_is_not_used_before_it_is_allowed),
        TEST(unfolded_entries_are_served_like_the_others),
        TEST(configurations_and_large_commits_go_to_the_segment),
        TEST(older_entries_are_prepended_to_a_log_with_unfolded_ones),
        TEST(the_log_thread_folds_by_time_and_on_request),
        TEST(a_power_cut_at_any_write_loses_and_revives_nothing),
        TEST(any_sectors_of_the_last_write_may_be_lost),
        TEST(a_store_that_skips_the_flush_loses_acknowledged_entries),
        TEST(an_unflushed_frame_is_durable_once_anybody_has_read_it),
        TEST(a_failed_write_is_not_acknowledged_and_is_final),
        TEST(a_bad_frame_before_another_one_is_damage),
        TEST(a_flipped_bit_in_the_mark_or_its_key_is_damage),
        TEST(a_missing_or_short_file_is_damage_only_after_a_crash),
        TEST(old_frames_and_payloads_that_resemble_frames_are_ignored),
        TEST(a_damaged_entry_in_a_segment_is_named),
        TEST(an_unreadable_block_is_damage_only_if_it_may_hide_a_frame),
        TEST(an_unreadable_block_does_not_make_a_bad_frame_look_torn),
        TEST(a_start_replaces_the_file_only_if_a_block_is_unreadable),
        TEST(F117_a_file_that_is_zeroed_from_any_frame_on_is_damage),
        TEST(F117_zeros_within_the_last_frame_are_damage_in_format_2),
        TEST(F117_payloads_of_zeros_raise_no_alarm_after_a_power_cut),
        TEST(F117_a_file_that_is_zeroed_after_a_clean_stop_is_filled_again),
        TEST(F117_the_zeros_after_the_frames_of_an_older_release_are_no_damage),
        TEST(F117_a_power_cut_at_any_point_of_the_change_of_format_loses_nothing),
        TEST(a_segment_that_grows_while_it_is_opened_is_not_cut_short),
        TEST(a_segment_that_a_new_leader_replaces_is_no_gap),
        TEST(a_reader_that_the_writer_overtakes_finds_no_gap_and_no_damage),
        TEST(a_node_that_is_killed_in_a_fold_restarts_beside_a_reader),
    };
    const struct CMUnitTest of_format_1[] = {
        TEST(a_commit_is_one_write_and_one_flush_until_the_file_is_full),
        TEST(any_sectors_of_the_last_write_may_be_lost),
        TEST(a_flipped_bit_in_the_mark_or_its_key_is_damage),
        TEST(old_frames_and_payloads_that_resemble_frames_are_ignored),
        TEST(F117_a_file_that_is_zeroed_from_any_frame_on_is_damage),
        TEST(F117_payloads_of_zeros_raise_no_alarm_after_a_power_cut),
        TEST(F117_a_file_that_is_zeroed_after_a_clean_stop_is_filled_again),
    };
    level = PROTO_LEVEL_WRITE_AHEAD;
    const int failed = cmocka_run_group_tests_name("format 1", of_format_1, NULL, NULL);
    level = PROTO_LEVEL_AHEAD_FILL;
    return failed + cmocka_run_group_tests_name("format 2", tests, NULL, NULL);
}
