/* SPDX-License-Identifier: Apache-2.0
 * Log files and archives (F45): they return what was written, and every change, cut, missing or
 * added file is found.
 */
#include "ledger/store/archive_history.h"
#include "ledger/store/archive_thread.h"

#include <errno.h>
#include <inttypes.h>
#include <pthread.h>
#include <setjmp.h>
#include <stdarg.h>

#include <cmocka.h>

#include "store_tmp.h"

static const struct archive_owner owner = {{{9, 9, 9}}, 0};
static uint8_t bytes[ENTRY_LEN_MAX];

static struct log_entry entry(uint64_t index)
{
    static const uint32_t lengths[] = {0, 1, 300, 70000, 5};
    for (size_t i = 0; i < sizeof bytes; i += 97)
        bytes[i] = (uint8_t)(index * 31 + i);
    struct log_entry e = {.index = index,
                          .term = 1 + index / 40,
                          .data = bytes,
                          .len = lengths[index % 5],
                          .kind = index % 11 == 0 ? ENTRY_BARRIER : ENTRY_COMMAND};
    if (index == 50)
        e.len = ENTRY_LEN_MAX;
    if (e.len == 0)
        e.data = NULL;
    return e;
}

static void assert_entry(const struct log_entry *have, uint64_t index)
{
    struct log_entry want = entry(index);
    assert_int_equal(have->index, want.index);
    assert_int_equal(have->term, want.term);
    assert_int_equal(have->kind, want.kind);
    assert_int_equal(have->len, want.len);
    if (want.len > 0)
        assert_memory_equal(have->data, want.data, want.len);
}

static void write_file(const char *path, uint64_t first, uint64_t last, struct log_file_facts *f)
{
    struct store_why why = {{0}};
    struct log_file_writer *w;
    *f = (struct log_file_facts){.cluster = owner.cluster, .first = first};
    assert_int_equal(log_file_create(&w, path, f, &why), 0);
    for (uint64_t i = first; i <= last; i++) {
        struct log_entry e = entry(i);
        assert_int_equal(log_file_add(w, &e, &why), 0);
    }
    assert_int_equal(log_file_finish(w, f, &why), 0);
}

static void F45_a_log_file_gives_back_what_was_written(void **state)
{
    struct store_why why = {{0}};
    struct log_file_facts f;
    struct log_file *file;
    struct log_page page;
    (void)state;
    const char *path = store_tmp_path("one");
    write_file(path, 7, 200, &f);
    assert_int_equal(log_file_open(&file, path, &why), 0);
    assert_int_equal(log_file_facts(file)->last, 200);
    assert_int_equal(log_file_facts(file)->last_term, 6);
    log_page_init(&page);
    for (uint64_t at = 7; at <= 200;) {
        int got = log_file_read(file, at, 13, 1 << 20, &page, &why);
        assert_true(got > 0 && got <= 13);
        for (int i = 0; i < got; i++)
            assert_entry(&page.entries[i], at++);
    }
    for (uint64_t at = 200; at >= 7; at -= 7) { /* and from any entry */
        assert_int_equal(log_file_read(file, at, 1, 1, &page, &why), 1);
        assert_entry(&page.entries[0], at);
    }
    assert_int_equal(log_file_read(file, 6, 1, 1, &page, &why), 0);
    assert_int_equal(log_file_read(file, 201, 1, 1, &page, &why), 0);
    log_page_close(&page);
    log_file_close(file);
}

static void F45_an_entry_that_does_not_follow_is_refused(void **state)
{
    struct store_why why = {{0}};
    struct log_file_facts f = {.cluster = owner.cluster, .first = 5};
    struct log_file_writer *w;
    (void)state;
    const char *path = store_tmp_path("order");
    assert_int_equal(log_file_create(&w, path, &f, &why), 0);
    struct log_entry e = entry(6);
    assert_int_equal(log_file_add(w, &e, &why), -EUCLEAN);
    e = entry(5);
    assert_int_equal(log_file_add(w, &e, &why), 0);
    e = entry(6);
    e.term = 0;
    assert_int_equal(log_file_add(w, &e, &why), -EUCLEAN);
    log_file_abandon(w);
    assert_int_equal(access(path, F_OK), -1);
}

/* Opens the file and reads all of it. 0, or the error. */
static int read_all(const char *path)
{
    struct store_why why = {{0}};
    struct log_file *file;
    struct log_page page;
    int got = log_file_open(&file, path, &why);
    if (got)
        return got;
    log_page_init(&page);
    uint64_t at = log_file_facts(file)->first, last = log_file_facts(file)->last;
    while (at <= last && (got = log_file_read(file, at, 100, 1 << 20, &page, &why)) > 0)
        at += (uint64_t)got;
    log_page_close(&page);
    log_file_close(file);
    return got < 0 ? got : 0;
}

static void F45_every_changed_byte_and_every_cut_of_a_log_file_is_found(void **state)
{
    struct log_file_facts f;
    uint8_t whole[4096];
    (void)state;
    const char *path = store_tmp_path("small"), *copy = store_tmp_path("changed");
    write_file(path, 1, 2, &f);
    FILE *in = fopen(path, "rb");
    size_t n = fread(whole, 1, sizeof whole, in);
    (void)fclose(in);
    assert_true(n > 100 && n == f.file_bytes);
    assert_int_equal(read_all(path), 0);
    for (size_t i = 0; i < n; i++) {
        FILE *out = fopen(copy, "wb");
        whole[i] ^= 0x10;
        assert_int_equal(fwrite(whole, 1, n, out), n);
        (void)fclose(out);
        whole[i] ^= 0x10;
        int rv = read_all(copy);
        assert_true(rv == -EUCLEAN || rv == -ENOTSUP);
    }
    for (size_t i = 0; i < n; i++) {
        assert_int_equal(truncate(copy, 0), 0);
        FILE *out = fopen(copy, "wb");
        assert_int_equal(fwrite(whole, 1, i, out), i);
        (void)fclose(out);
        assert_int_equal(read_all(copy), -EUCLEAN);
    }
}

/* ---- archives ---- */

static struct log_store *make_log(const char *name, uint64_t last)
{
    struct store_why why = {{0}};
    struct log_store *log;
    const struct log_store_config config = {.segment_bytes = 256 * 1024};
    assert_int_equal(log_store_open(&log, store_tmp_path(name), LOG_STORE_WRITE, &config, &why), 0);
    for (uint64_t i = 1; i <= last; i++) {
        struct log_entry e = entry(i);
        struct log_append a = {&e, 1};
        assert_int_equal(log_store_append(log, &a, 1, &why), 0);
    }
    return log;
}

static void archive_sealed(const char *dir, struct log_store *log)
{
    struct store_why why = {{0}};
    struct archive *a;
    struct log_span span;
    assert_int_equal(archive_open(&a, dir, ARCHIVE_WRITE, &why), 0);
    for (unsigned i = 0; log_store_span(log, i, &span) && span.sealed; i++)
        assert_int_equal(archive_add(a, log, &owner, span.last, NULL, &why), 0);
    archive_close(a);
}

static void F45_an_archive_holds_the_sealed_segments_and_goes_on_where_it_ended(void **state)
{
    struct store_why why = {{0}};
    struct archive *a, *second;
    struct log_page page;
    (void)state;
    const char *dir = store_tmp_path("a1");
    struct log_store *log = make_log("log1", 60);
    archive_sealed(dir, log);
    archive_sealed(dir, log); /* there is nothing new to add */
    assert_int_equal(archive_open(&a, dir, ARCHIVE_WRITE, &why), 0);
    unsigned files = archive_files(a);
    assert_int_equal(archive_first(a), 1);
    assert_int_equal(files, log_store_segments(log) - 1);
    assert_int_equal(archive_open(&second, dir, ARCHIVE_WRITE, &why), -EBUSY);
    archive_close(a);
    for (uint64_t i = 61; i <= 120; i++) {
        struct log_entry e = entry(i);
        struct log_append append = {&e, 1};
        assert_int_equal(log_store_append(log, &append, 1, &why), 0);
    }
    archive_sealed(dir, log);
    assert_int_equal(archive_open(&a, dir, ARCHIVE_READ, &why), 0);
    assert_true(archive_files(a) > files);
    assert_int_equal(archive_verify(a, NULL, &why), 0);
    log_page_init(&page);
    for (uint64_t at = 1; at <= archive_last(a);) {
        int got = archive_read(a, at, 100, 1 << 20, &page, &why);
        assert_true(got > 0);
        for (int i = 0; i < got; i++)
            assert_entry(&page.entries[i], at++);
    }
    assert_int_equal(archive_read(a, archive_last(a) + 1, 1, 1, &page, &why), 0);
    log_page_close(&page);
    archive_close(a);
    log_store_close(log);
}

static void F45_files_taken_out_put_in_or_exchanged_are_found(void **state)
{
    struct store_why why = {{0}};
    struct archive *a;
    char name[32], path[PATH_MAX], other[PATH_MAX];
    struct log_file_facts f;
    (void)state;
    const char *dir = store_tmp_path("a2");
    struct log_store *log = make_log("log2", 100);
    archive_sealed(dir, log);
    log_store_close(log);
    assert_int_equal(archive_open(&a, dir, ARCHIVE_READ, &why), 0);
    assert_true(archive_files(a) >= 3);
    archive_name(a, 1, name);
    const struct log_file_facts was = *archive_facts(a, 1);
    archive_close(a);

    (void)snprintf(path, sizeof path, "%s/%s", dir, name);
    (void)snprintf(other, sizeof other, "%s/aside", store_tmp_root);
    assert_int_equal(rename(path, other), 0);
    assert_int_equal(archive_open(&a, dir, ARCHIVE_READ, &why), -EUCLEAN);
    assert_non_null(strstr(why.text, "missing"));

    write_file(path, was.first, was.last,
               &f); /* the same entries, without the link to the file before */
    assert_int_equal(archive_open(&a, dir, ARCHIVE_READ, &why), -EUCLEAN);
    assert_non_null(strstr(why.text, "replaced"));

    assert_int_equal(rename(other, path), 0);
    assert_int_equal(archive_open(&a, dir, ARCHIVE_READ, &why), 0);
    store_tmp_damage(path, 400, 3); /* inside a block: only found when the block is read */
    assert_int_equal(archive_verify(a, NULL, &why), -EUCLEAN);
    archive_close(a);
    assert_int_equal(archive_open(&a, store_tmp_path("nowhere"), ARCHIVE_READ, &why), -ENOENT);
}

static void F45_an_archive_takes_only_its_own_history(void **state)
{
    static const struct archive_owner stranger = {{{1}}, 0};
    struct store_why why = {{0}};
    struct archive *a;
    struct log_store *late;
    (void)state;
    const char *dir = store_tmp_path("a3");
    struct log_store *log = make_log("log3", 60);
    archive_sealed(dir, log);
    assert_int_equal(archive_open(&a, dir, ARCHIVE_WRITE, &why), 0);
    assert_int_equal(archive_add(a, log, &stranger, 60, NULL, &why), -EXDEV);
    assert_int_equal(log_store_open(&late, store_tmp_path("late"), LOG_STORE_WRITE, NULL, &why), 0);
    struct log_entry e = entry(archive_last(a) + 2);
    struct log_append append = {&e, 1};
    assert_int_equal(log_store_append(late, &append, 1, &why), 0);
    assert_int_equal(archive_add(a, late, &owner, e.index, NULL, &why), -ERANGE);
    log_store_close(late);
    e = entry(archive_last(a));
    e.term++;
    assert_int_equal(log_store_append(log, &append, 1, &why),
                     0); /* other entries than the archive has */
    assert_int_equal(archive_add(a, log, &owner, e.index, NULL, &why), -EXDEV);
    archive_close(a);
    log_store_close(log);
}

/* ---- retention, and the thread ---- */

static void F45_retention_by_size_and_age_never_wants_what_is_not_archived(void **state)
{
    (void)state;
    struct log_store *log = make_log("log4", 120);
    struct log_span first, second, last;
    unsigned n = log_store_segments(log);
    assert_true(n >= 4 && log_store_span(log, 0, &first) && log_store_span(log, 1, &second) &&
                log_store_span(log, n - 1, &last));
    struct archive_thread_config c = {.archive = "x"};
    int64_t now = first.written_s + 7200;
    assert_int_equal(archive_wanted(log, &c, 1000, now), 0); /* without a rule the log keeps all */
    c.keep_s = 3600;
    assert_int_equal(archive_wanted(log, &c, 0, now), 0); /* nothing is archived */
    assert_int_equal(archive_wanted(log, &c, first.last, now), first.last + 1);
    assert_int_equal(archive_wanted(log, &c, first.last + 1, now), first.last + 1);
    assert_int_equal(archive_wanted(log, &c, 1000, now),
                     last.first); /* the newest segment is always kept */
    assert_int_equal(archive_wanted(log, &c, 1000, first.written_s + 10), 0);
    c = (struct archive_thread_config){.keep_bytes = log_store_bytes(log) - first.bytes,
                                       .trim_unarchived = true};
    assert_int_equal(archive_wanted(log, &c, 0, 0), second.first);
    c.keep_bytes = log_store_bytes(log);
    assert_int_equal(archive_wanted(log, &c, 0, 0), 0);
    log_store_close(log);
}

struct watcher {
    pthread_mutex_t mutex;
    pthread_cond_t moved;
    uint64_t wanted, archived;
    unsigned failed;
};

static void on_wanted(void *ctx, uint64_t first)
{
    struct watcher *w = ctx;
    pthread_mutex_lock(&w->mutex);
    w->wanted = first;
    pthread_cond_signal(&w->moved);
    pthread_mutex_unlock(&w->mutex);
}

static void on_archived(void *ctx, uint64_t first, uint64_t last)
{
    struct watcher *w = ctx;
    pthread_mutex_lock(&w->mutex);
    assert_int_equal(first, w->archived + 1);
    w->archived = last;
    pthread_mutex_unlock(&w->mutex);
}

static void count_failure(void *ctx, const char *text)
{
    struct watcher *w = ctx;
    (void)text;
    pthread_mutex_lock(&w->mutex);
    w->failed++;
    pthread_cond_signal(&w->moved);
    pthread_mutex_unlock(&w->mutex);
}

static void on_failed(void *ctx, const char *text)
{
    assert_non_null(strstr(text, "are missing"));
    count_failure(ctx, text);
}

static void F45_the_thread_archives_what_is_sealed_and_applied(void **state)
{
    (void)state;
    struct watcher w = {PTHREAD_MUTEX_INITIALIZER, PTHREAD_COND_INITIALIZER, 0, 0, 0};
    struct archive_thread *t;
    struct log_store *log = make_log("log5", 120);
    struct log_span second;
    char dir[PATH_MAX];
    (void)snprintf(dir, sizeof dir, "%s/a5", store_tmp_root);
    assert_true(log_store_span(log, 1, &second) && log_store_segments(log) > 3);
    struct archive_thread_config c = {.archive = dir,
                                      .owner = owner,
                                      .keep_bytes = 1,
                                      .every_ms = 5,
                                      .ctx = &w,
                                      .on_wanted = on_wanted,
                                      .on_archived = on_archived,
                                      .on_failed = on_failed};
    assert_int_equal(archive_thread_start(&t, log, &c), 0);
    archive_thread_applied(t, second.last); /* later entries are not applied yet */
    pthread_mutex_lock(&w.mutex);
    while (w.wanted == 0)
        pthread_cond_wait(&w.moved, &w.mutex);
    assert_int_equal(w.archived, second.last);
    assert_int_equal(w.wanted, second.last + 1);
    pthread_mutex_unlock(&w.mutex);
    archive_thread_stop(t);

    archive_sealed(dir, log);
    char lost[PATH_MAX + 32]; /* a gap: reported once, and nothing is trimmed */
    (void)snprintf(lost, sizeof lost, "%s/%020" PRIu64 ".hflog", dir, second.first);
    assert_int_equal(unlink(lost), 0);
    w.wanted = 0;
    assert_int_equal(archive_thread_start(&t, log, &c), 0);
    archive_thread_applied(t, 120);
    pthread_mutex_lock(&w.mutex);
    while (w.failed == 0)
        pthread_cond_wait(&w.moved, &w.mutex);
    pthread_mutex_unlock(&w.mutex);
    archive_thread_stop(t);
    assert_int_equal(w.failed, 1);
    assert_int_equal(w.wanted, 0);
    log_store_close(log);
}

/* Runs the thread until it fails, or wants something deleted. */
static bool lets_trim(struct log_store *log, const char *dir, struct archive_owner of)
{
    struct watcher w = {PTHREAD_MUTEX_INITIALIZER, PTHREAD_COND_INITIALIZER, 0, 0, 0};
    struct archive_thread *t;
    const struct archive_thread_config c = {.archive = dir,
                                            .owner = of,
                                            .keep_bytes = 1,
                                            .every_ms = 5,
                                            .ctx = &w,
                                            .on_wanted = on_wanted,
                                            .on_failed = count_failure};
    assert_int_equal(archive_thread_start(&t, log, &c), 0);
    archive_thread_applied(t, log_store_last(log));
    pthread_mutex_lock(&w.mutex);
    while (w.wanted == 0 && w.failed == 0)
        pthread_cond_wait(&w.moved, &w.mutex);
    pthread_mutex_unlock(&w.mutex);
    archive_thread_stop(t);
    return w.wanted > 0;
}

static void F87_entries_from_before_the_archive_are_not_trimmed(void **state)
{
    (void)state;
    struct store_why why;
    struct log_span second;
    struct log_store *seeded = make_log("log6", 120), *fetched = make_log("log7", 120);
    char dir[PATH_MAX];
    (void)snprintf(dir, sizeof dir, "%s/a6", store_tmp_root);
    assert_true(log_store_span(seeded, 1, &second));
    assert_int_equal(log_store_trim(seeded, second.first, &why), 0);
    assert_true(lets_trim(seeded, dir, owner));
    assert_false(lets_trim(fetched, dir, owner));
    log_store_close(seeded);
    log_store_close(fetched);
}

static void F87_files_that_were_moved_away_count_as_archived_and_foreign_ones_do_not(void **state)
{
    (void)state;
    struct log_store *log = make_log("log8", 120);
    char dir[PATH_MAX];
    (void)snprintf(dir, sizeof dir, "%s/a8", store_tmp_root);
    assert_true(lets_trim(log, dir, owner));
    assert_int_equal(unlink(store_tmp_path("a8/00000000000000000001.hflog")), 0);
    assert_true(lets_trim(log, dir, owner));
    const struct archive_owner stranger = {{{1}}, 0};
    char folder[PATH_MAX];
    struct archive *a;
    struct store_why why;
    assert_true(lets_trim(log, dir, stranger));
    assert_string_not_equal(archive_history_folder(dir, &stranger.cluster, folder), dir);
    assert_int_equal(archive_open(&a, folder, ARCHIVE_READ, &why), 0);
    assert_int_equal(archive_first(a), 1);
    archive_close(a);
    log_store_close(log);
}

static void archive_thread_writes_a_damaged_file_again_before_it_lets_the_log_go(void **state)
{
    (void)state;
    struct store_why why;
    struct log_span second;
    struct log_store *log = make_log("log10", 120);
    char dir[PATH_MAX], file[PATH_MAX + 32];
    (void)snprintf(dir, sizeof dir, "%s/a10", store_tmp_root);
    archive_sealed(dir, log);
    assert_true(log_store_span(log, 1, &second));
    (void)snprintf(file, sizeof file, "%s/%020" PRIu64 ".hflog", dir, second.first);
    store_tmp_damage(file, 400, 3);
    assert_true(lets_trim(log, dir, owner));
    assert_int_equal(read_all(file), 0);
    log_store_close(log);

    /* This log has only the end of that file, so it cannot write it again. */
    assert_int_equal(log_store_open(&log, store_tmp_path("log11"), LOG_STORE_WRITE,
                                    &(struct log_store_config){.segment_bytes = 256 * 1024}, &why),
                     0);
    for (uint64_t i = second.first + 1; i <= 120; i++) {
        const struct log_entry e = entry(i);
        assert_int_equal(log_store_append(log, &(struct log_append){&e, 1}, 1, &why), 0);
    }
    assert_true(lets_trim(log, dir, owner));
    store_tmp_damage(file, 400, 3);
    assert_false(lets_trim(log, dir, owner));
    log_store_close(log);
}

/* ---- restores ---- */

/* One letter for each entry names the cluster that has written it. All terms are equal. */
static struct log_store *log_of(const char *name, const char *writers, uint64_t first)
{
    struct store_why why;
    struct log_store *log;
    assert_int_equal(log_store_open(&log, store_tmp_path(name), LOG_STORE_WRITE, NULL, &why), 0);
    for (uint64_t i = first; i <= strlen(writers); i++) {
        const uint8_t writer = (uint8_t)writers[i - 1];
        const struct log_entry e = {
            .index = i, .term = 1, .data = &writer, .len = 1, .kind = ENTRY_COMMAND};
        const struct log_append append = {&e, 1};
        assert_int_equal(log_store_append(log, &append, 1, &why), 0);
    }
    return log;
}

/* Archives the log in files of three entries. */
static void archive_as(const char *dir, char cluster, struct log_store *log)
{
    const struct archive_owner of = {{{(uint8_t)cluster}}, 0};
    char folder[PATH_MAX];
    struct store_why why;
    struct archive *a;
    (void)archive_history_folder(dir, &of.cluster, folder);
    assert_int_equal(archive_open(&a, folder, ARCHIVE_WRITE, &why), 0);
    for (uint64_t last = log_store_first(log) + 2; last <= log_store_last(log); last += 3)
        assert_int_equal(archive_add(a, log, &of, last, NULL, &why), 0);
    archive_close(a);
}

static void assert_history(const char *dir, char cluster, struct log_store *log, const char *want)
{
    const struct proto_uuid uuid = {{(uint8_t)cluster}};
    char writers[32] = "";
    struct store_why why;
    struct archive *a;
    struct log_page page;
    log_page_init(&page);
    assert_int_equal(archive_history_of(&a, dir, &uuid, log, &why), 0);
    for (uint64_t at = 1; archive_read(a, at, 100, 100, &page, &why) > 0; at += page.n)
        for (unsigned i = 0; i < page.n; i++)
            writers[at - 1 + i] = *(const char *)page.entries[i].data;
    assert_string_equal(writers, want);
    log_page_close(&page);
    archive_close(a);
}

static void archive_history_follows_each_cluster_back_through_its_restores(void **state)
{
    (void)state;
    char dir[PATH_MAX];
    (void)snprintf(dir, sizeof dir, "%s/a9", store_tmp_root);
    struct log_store *logs[] = {
        log_of("first", "aaaaaaaaaaaa", 1),
        log_of("rehearsal", "aaaaabbbbbbbbbbb", 5),
        log_of("restored", "aaaaaaaaccccccc", 7),
        log_of("restored again", "aaaaaaaaccccdddd", 11),
        log_of("from the end of the archive", "aaaaaaaaaaaaaeee", 13),
        log_of("stranger", "ffffffff", 5),
    };
    for (char cluster = 'a'; cluster <= 'c'; cluster++)
        archive_as(dir, cluster, logs[cluster - 'a']);
    assert_history(dir, 'd', logs[3], "aaaaaaaacc"); /* before it has archived anything */
    assert_history(dir, 'e', logs[4], "aaaaaaaaaaaa");
    assert_history(dir, 'f', logs[5], "");
    archive_as(dir, 'd', logs[3]);
    archive_as(dir, 'e', logs[4]);
    assert_history(dir, 'a', NULL, "aaaaaaaaaaaa");
    assert_history(dir, 'b', NULL, "aaaaabbbbbbbbbbb");
    assert_history(dir, 'c', NULL, "aaaaaaaaccccccc");
    assert_history(dir, 'd', NULL, "aaaaaaaaccccdddd");
    assert_history(dir, 'e', NULL, "aaaaaaaaaaaaaee");

    struct store_why why;
    char folder[PATH_MAX], file[PATH_MAX + 32];
    struct log_store *longer = log_of("longer", "aaaaaaaaggggggggg", 7);
    archive_as(dir, 'g', longer);
    (void)snprintf(file, sizeof file, "%s/00000000000000000007.hflog",
                   archive_history_folder(dir, &(struct proto_uuid){{'g'}}, folder));
    assert_int_equal(unlink(file), 0); /* Only the log has the entries 7 to 9 now. */
    assert_history(dir, 'g', longer, "aaaaaa");
    log_store_close(longer);

    store_tmp_damage(store_tmp_path("a9/00000000000000000010.hflog"), 0, 3); /* after its fork */
    assert_history(dir, 'd', NULL, "aaaaaaaaccccdddd");
    assert_int_equal(archive_history_check_start(dir, 10, &why), 0);
    assert_int_equal(archive_history_check_start(dir, 13, &why), -EUCLEAN);
    for (size_t i = 0; i < sizeof logs / sizeof *logs; i++)
        log_store_close(logs[i]);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(F45_a_log_file_gives_back_what_was_written),
        cmocka_unit_test(F45_an_entry_that_does_not_follow_is_refused),
        cmocka_unit_test(F45_every_changed_byte_and_every_cut_of_a_log_file_is_found),
        cmocka_unit_test(F45_an_archive_holds_the_sealed_segments_and_goes_on_where_it_ended),
        cmocka_unit_test(F45_files_taken_out_put_in_or_exchanged_are_found),
        cmocka_unit_test(F45_an_archive_takes_only_its_own_history),
        cmocka_unit_test(F45_retention_by_size_and_age_never_wants_what_is_not_archived),
        cmocka_unit_test(F45_the_thread_archives_what_is_sealed_and_applied),
        cmocka_unit_test(F87_entries_from_before_the_archive_are_not_trimmed),
        cmocka_unit_test(F87_files_that_were_moved_away_count_as_archived_and_foreign_ones_do_not),
        cmocka_unit_test(archive_thread_writes_a_damaged_file_again_before_it_lets_the_log_go),
        cmocka_unit_test(archive_history_follows_each_cluster_back_through_its_restores),
    };
    return cmocka_run_group_tests(tests, store_tmp_setup, store_tmp_teardown);
}
