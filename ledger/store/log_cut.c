/* SPDX-License-Identifier: Apache-2.0 */
#include "ledger/store/log_cut.h"

#include "ledger/store/files.h"
#include "ledger/store/log_mark.h"
#include "ledger/store/repairs.h"
#include "proto/base/clock.h"

#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>
#include <unistd.h>

#define CUT_FILE "CUT" /* "FIRST TIME": the log is to begin at that entry. */
#define COPY_PREFIX "sound-"

enum { PAGE_ENTRIES = 16384, PAGE_BYTES = 4 << 20, LINE_BYTES = 64, NAME_BYTES = 64 };

int log_copy_range(struct log_store *from, struct log_store *to, struct log_range range,
                   struct store_why *why)
{
    struct log_page page;
    int rv = 0;
    log_page_init(&page);
    for (uint64_t at = range.first; rv == 0 && at <= range.last; at += page.n) {
        const unsigned max = (unsigned)MIN(range.last - at + 1, PAGE_ENTRIES);
        rv = log_store_read(from, at, max, PAGE_BYTES, &page, why);
        if (rv == 0)
            rv = store_why_set(why, -EUCLEAN, "entry %" PRIu64 " is missing in the log", at);
        else if (rv > 0)
            rv = log_store_append(to, &(struct log_append){page.entries, page.n}, 1, why);
    }
    log_page_close(&page);
    return rv;
}

/* ---- steps 3 and 4 ---- */

static int set_aside(const char *dir, uint64_t segment, int64_t time_us, struct store_why *why)
{
    char name[NAME_BYTES], from[PATH_MAX], to[PATH_MAX];
    (void)snprintf(name, sizeof name, "%020" PRIu64, segment);
    (void)files_path(dir, name, from);
    (void)snprintf(name, sizeof name, LOG_CUT_PREFIX "%" PRId64 "-%020" PRIu64, time_us, segment);
    if (rename(from, files_path(dir, name, to)) != 0)
        return store_why_set(why, -errno, "rename %s: %s", from, strerror(errno));
    return files_sync_dir(dir, why);
}

static int move_segments(const char *dir, uint64_t first, int64_t time_us, struct store_why *why)
{
    char path[PATH_MAX];
    int rv = log_store_retire(dir, COPY_PREFIX, "", why);
    for (uint64_t at = log_next_segment(dir, 0); rv == 0 && at != 0 && at < first;
         at = log_next_segment(dir, at))
        rv = set_aside(dir, at, time_us, why);
    if (rv)
        return rv;
    if (unlink(files_path(dir, CUT_FILE, path)) != 0)
        return store_why_set(why, -errno, "delete %s: %s", path, strerror(errno));
    return files_sync_dir(dir, why);
}

int log_cut_resume(const char *data, struct store_why *why)
{
    char dir[PATH_MAX], line[LINE_BYTES], *rest;
    if (files_read_line(files_path(data, "log", dir), CUT_FILE, line, sizeof line) != 0)
        return 0;
    const uint64_t first = strtoull(line, &rest, 10);
    return move_segments(dir, first, strtoll(rest, NULL, 10), why);
}

/* ---- steps 1 and 2 ---- */

/* Copies the entries from `first` to the end of the segment that has the entry before it. */
static int copy_sound_end(const char *dir, struct log_store *log, uint64_t first,
                          struct store_why *why)
{
    struct log_range range = {first, log_store_last(log)};
    struct log_store *copy;
    const uint64_t next = log_next_segment(dir, first - 1);
    if (next != 0)
        range.last = next - 1;
    if (range.last < range.first)
        return 0;
    int rv = log_store_open(&copy, dir, LOG_STORE_WRITE,
                            &(struct log_store_config){.prefix = COPY_PREFIX}, why);
    if (rv)
        return rv;
    rv = log_copy_range(log, copy, range, why);
    log_store_close(copy);
    return rv;
}

static int cut_before(const char *data, const char *dir, uint64_t first, struct store_why *why)
{
    char line[LINE_BYTES];
    const struct log_gap gap = {log_next_segment(dir, 0), base_wall_us()};
    (void)snprintf(line, sizeof line, "%" PRIu64 " %" PRId64 "\n", first, gap.time_us);
    int rv = log_gap_note(data, gap, why);
    if (rv == 0)
        rv = files_write_text(dir, CUT_FILE, line, why);
    return rv ? rv : move_segments(dir, first, gap.time_us, why);
}

/* ---- where to cut ---- */

static int check_reach(uint64_t first, const struct state_meta *checkpoint, struct store_why *why)
{
    if (first <= checkpoint->applied_index + 1)
        return 0;
    return store_why_set(why, -EUCLEAN,
                         "entry %" PRIu64 " is damaged, and the state ends at entry %" PRIu64,
                         first - 1, checkpoint->applied_index);
}

static int cut_segments(const char *data, const char *dir, const struct state_meta *checkpoint,
                        struct store_why *why)
{
    uint64_t first;
    int rv = log_damage_find_segment(dir, &first, why);
    if (rv || first == 0)
        return rv;
    rv = check_reach(first, checkpoint, why);
    return rv ? rv : cut_before(data, dir, first, why);
}

/* A cut must not hide that the log has lost its end, or belongs to another state. */
static int check_fit(struct log_store *log, const struct state_meta *checkpoint,
                     struct store_why *why)
{
    const uint64_t index = checkpoint->applied_index;
    if (log_store_first(log) == index + 1 || log_store_term(log, index) == checkpoint->applied_term)
        return 0;
    return store_why_set(why, -EUCLEAN, "it lacks entry %" PRIu64 ", at which the state stands",
                         index);
}

/* Sets *first to the entry after the last damaged one, or leaves it alone if all are sound. */
static int prepare_cut(const char *dir, struct log_store *log, const struct state_meta *checkpoint,
                       uint64_t *first, struct store_why *why)
{
    struct log_range sound = {log_store_first(log), log_store_last(log)};
    if (sound.last == 0)
        return 0;
    int rv = check_fit(log, checkpoint, why);
    if (rv == 0)
        rv = log_damage_find_start(dir, NULL, &sound, why);
    if (rv || sound.first == log_store_first(log))
        return rv;
    *first = sound.first;
    rv = check_reach(sound.first, checkpoint, why);
    return rv ? rv : copy_sound_end(dir, log, sound.first, why);
}

static int cut_entries(const char *data, const char *dir, const struct state_meta *checkpoint,
                       struct store_why *why)
{
    struct log_store *log;
    uint64_t first = 0;
    int rv = log_damage_open(&log, dir, NULL, why);
    if (rv)
        return rv;
    rv = prepare_cut(dir, log, checkpoint, &first, why);
    log_store_close(log);
    if (rv || first == 0)
        return rv;
    return cut_before(data, dir, first, why);
}

int log_cut_damage(const char *data, const struct state_meta *checkpoint, struct store_why *why)
{
    char dir[PATH_MAX];
    int rv = log_store_retire(files_path(data, "log", dir), COPY_PREFIX, NULL, why);
    if (rv == 0)
        rv = cut_segments(data, dir, checkpoint, why);
    if (rv == 0)
        rv = cut_entries(data, dir, checkpoint, why);
    return rv ? rv : log_damage_unmark(dir, why);
}
