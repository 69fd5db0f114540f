/* SPDX-License-Identifier: Apache-2.0 */
#include "ledger/store/log_kept.h"

#include "ledger/store/data_dir.h"
#include "ledger/store/files.h"
#include "ledger/store/log_cut.h"
#include "ledger/store/log_segment.h"
#include "ledger/store/repairs.h"
#include "proto/base/clock.h"
#include "proto/base/str.h"

#include <dirent.h>
#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

/* ---- names ---- */

struct name {
    char prefix[LOG_PREFIX_BYTES];
    uint64_t first;
    int64_t time_us; /* of the cut; 0 for a kept segment */
};

struct names {
    struct name *name; /* the latest cut first, and within it the newest segment first */
    unsigned n;
};

static bool parse_name(const char *text, const char *start, struct name *out)
{
    const size_t n = strlen(text);
    const char *rest = base_after(text, start);
    if (!rest || strlen(rest) < SEGMENT_NAME_DIGITS || n - SEGMENT_NAME_DIGITS >= LOG_PREFIX_BYTES)
        return false;
    const char *digits = text + n - SEGMENT_NAME_DIGITS;
    if (digits[-1] != '-' || strspn(digits, "0123456789") != SEGMENT_NAME_DIGITS)
        return false;
    *out = (struct name){.first = strtoull(digits, NULL, 10)};
    memcpy(out->prefix, text, n - SEGMENT_NAME_DIGITS);
    if (rest < digits)
        out->time_us = strtoll(rest, NULL, 10);
    return out->first > 0;
}

/* Finds the segments whose names begin with `start`. The caller frees out->name. */
static int find_names(const char *dir, const char *start, struct names *out, struct store_why *why)
{
    struct dirent **entry;
    *out = (struct names){0};
    int n = scandir(dir, &entry, NULL, versionsort);
    if (n < 0)
        return store_why_set(why, -errno, "open %s: %s", dir, strerror(errno));
    out->name = calloc((size_t)n + 1, sizeof *out->name);
    while (n-- > 0) {
        if (out->name && parse_name(entry[n]->d_name, start, &out->name[out->n]))
            out->n++;
        free(entry[n]);
    }
    free((void *)entry);
    if (!out->name)
        return store_why_set(why, -ENOMEM, "no memory to list %s", dir);
    return 0;
}

/* A failure leaves the old name. No segment is replaced, because its directory is not empty. */
static bool change_prefix(const char *dir, const struct name *name, const char *prefix)
{
    char from[PATH_MAX], to[PATH_MAX];
    struct store_why ignored;
    (void)snprintf(from, sizeof from, "%s/%s%020" PRIu64, dir, name->prefix, name->first);
    (void)snprintf(to, sizeof to, "%s/%s%020" PRIu64, dir, prefix, name->first);
    if (rename(from, to) != 0)
        return false;
    (void)!files_sync_dir(dir, &ignored);
    return true;
}

static bool set_aside(const char *dir, const struct name *name)
{
    char prefix[LOG_PREFIX_BYTES];
    (void)snprintf(prefix, sizeof prefix, LOG_CUT_PREFIX "%" PRId64 "-", base_wall_us());
    return change_prefix(dir, name, prefix);
}

/* Returns the first entry of these segments, or UINT64_MAX if there are none. */
static uint64_t oldest_entry(const char *dir, const char *start, int64_t since_us)
{
    struct names names;
    struct store_why ignored;
    uint64_t first = UINT64_MAX;
    (void)find_names(dir, start, &names, &ignored);
    for (unsigned i = 0; i < names.n; i++)
        if (names.name[i].time_us >= since_us)
            first = MIN(first, names.name[i].first);
    free(names.name);
    return first;
}

bool log_kept_exists(const char *dir)
{
    return oldest_entry(dir, LOG_KEPT_PREFIX, 0) != UINT64_MAX;
}

/* ---- one segment ---- */

static int open_segment(struct log_store **out, const char *dir, const char *prefix, uint64_t first,
                        struct store_why *why)
{
    const struct log_store_config config = {.prefix = prefix, .from = first, .until = first};
    struct log_store *log;
    const int rv = log_store_open(&log, dir, LOG_STORE_COPY, &config, why);
    if (rv == -ENOENT) /* The segment has lost its file. */
        return -EUCLEAN;
    if (rv)
        return rv;
    if (log_store_first(log) != first) {
        log_store_close(log);
        return store_why_set(why, -EUCLEAN, "%s lacks entry %" PRIu64, dir, first);
    }
    *out = log;
    return 0;
}

int log_kept_open(struct log_store **out, const char *dir, uint64_t first, struct store_why *why)
{
    return open_segment(out, dir, LOG_KEPT_PREFIX, first, why);
}

/* `ctx` is the segment's name. */
static int check_opens(const char *dir, void *ctx, struct store_why *why)
{
    const struct name *name = ctx;
    struct log_store *log = NULL;
    const int rv = open_segment(&log, dir, name->prefix, name->first, why);
    log_store_close(log);
    return rv;
}

/* Reads all that a node would read in this segment. `ctx` is its name. */
static int check_segment(const char *dir, void *ctx, struct store_why *why)
{
    const struct name *name = ctx;
    struct log_store *log = NULL;
    struct log_conf *confs = NULL;
    unsigned n_confs;
    uint64_t next = name->first;
    int rv = open_segment(&log, dir, name->prefix, name->first, why);
    if (rv == 0)
        rv = log_reread(log, &next, log_store_last(log), UINT64_MAX, why);
    if (rv == 0)
        rv = log_store_confs(log, &confs, &n_confs, why);
    free(confs);
    log_store_close(log);
    return rv;
}

int log_kept_check(const char *dir, uint64_t first, struct store_why *why)
{
    struct name name = {.prefix = LOG_KEPT_PREFIX, .first = first};
    const int rv = check_segment(dir, &name, why);
    if (rv == -EUCLEAN && set_aside(dir, &name))
        return 0;
    return rv;
}

/* ---- after a cut ---- */

/* Segments that were set aside before this time are left from a finished repair. */
static int64_t last_repair_us(const char *data)
{
    struct risk_repair repairs[RISK_REPAIRS_MAX];
    repairs_read(data, 0, repairs);
    for (unsigned i = 0; i < RISK_REPAIRS_MAX; i++)
        if (repairs[i].of_log)
            return repairs[i].time_us;
    return 0;
}

uint64_t log_kept_cut_start(const char *data)
{
    char dir[PATH_MAX];
    const uint64_t noted = log_gap_read(data).first;
    uint64_t first =
        oldest_entry(files_path(data, "log", dir), LOG_CUT_PREFIX, last_repair_us(data));
    if (noted != 0 && noted < first)
        first = noted;
    const uint64_t kept = oldest_entry(dir, LOG_KEPT_PREFIX, 0);
    first = MIN(first, kept);
    return first == UINT64_MAX ? 0 : first;
}

static void set_damaged_aside(const char *dir)
{
    struct names kept;
    struct store_why ignored;
    (void)find_names(dir, LOG_KEPT_PREFIX, &kept, &ignored);
    for (unsigned i = 0; i < kept.n; i++)
        if (data_dir_apart(dir, check_segment, &kept.name[i], &ignored) == -EUCLEAN)
            (void)set_aside(dir, &kept.name[i]);
    free(kept.name);
}

/* The damage that led to a cut is in its newest segment. Reading the others would delay the start. */
static void keep_sound(const char *dir, uint64_t first, int64_t since_us)
{
    struct names aside;
    struct store_why ignored;
    (void)find_names(dir, LOG_CUT_PREFIX, &aside, &ignored);
    for (unsigned i = 0; i < aside.n; i++) {
        struct name *name = &aside.name[i];
        const bool is_newest = i == 0 || name[-1].time_us != name->time_us;
        if (name->first >= first && name->time_us >= since_us &&
            data_dir_apart(dir, is_newest ? check_segment : check_opens, name, &ignored) == 0)
            (void)change_prefix(dir, name, LOG_KEPT_PREFIX);
    }
    free(aside.name);
}

void log_kept_sort(const char *data, bool doubts_kept)
{
    char dir[PATH_MAX];
    const struct log_gap gap = log_gap_read(data);
    (void)files_path(data, "log", dir);
    if (doubts_kept)
        set_damaged_aside(dir);
    if (gap.first != 0)
        keep_sound(dir, gap.first, MIN(gap.time_us, last_repair_us(data)));
}

/* ---- the list ---- */

/* Puts the segment before the others, if it lies within the range. The range then ends before it. */
static int list_segment(struct log_kept *kept, const char *dir, uint64_t first,
                        struct log_range *range, struct store_why *why)
{
    struct log_store *log = NULL;
    if (first < range->first || first > range->last)
        return 0;
    const int rv = log_kept_open(&log, dir, first, why);
    if (rv == -EUCLEAN)
        return 0;
    if (rv)
        return rv;
    const uint64_t last = log_store_last(log);
    if (last <= range->last) {
        memmove(kept->segment + 1, kept->segment, kept->n++ * sizeof *kept->segment);
        kept->segment[0] = (struct log_kept_segment){first, last, log_store_term(log, last)};
        range->last = first - 1;
    }
    log_store_close(log);
    return 0;
}

int log_kept_list(struct log_kept *out, const char *dir, struct log_range range,
                  struct store_why *why)
{
    struct names names;
    struct log_kept kept = {0};
    int rv = find_names(dir, LOG_KEPT_PREFIX, &names, why);
    if (rv)
        return rv;
    kept.segment = calloc(names.n + 1, sizeof *kept.segment);
    if (!kept.segment) {
        free(names.name);
        return store_why_set(why, -ENOMEM, "no memory to list %s", dir);
    }
    for (unsigned i = 0; rv == 0 && i < names.n; i++)
        rv = list_segment(&kept, dir, names.name[i].first, &range, why);
    free(names.name);
    if (rv)
        log_kept_close(&kept);
    else
        *out = kept;
    return rv;
}

void log_kept_close(struct log_kept *kept)
{
    free(kept->segment);
    *kept = (struct log_kept){0};
}
