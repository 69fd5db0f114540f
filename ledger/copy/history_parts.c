/* SPDX-License-Identifier: Apache-2.0 */
#include "ledger/copy/history_parts.h"

#include "ledger/store/crash_mark.h"
#include "ledger/store/files.h"
#include "ledger/store/log_kept.h"

#include <errno.h>
#include <stdlib.h>
#include <sys/param.h>
#include <unistd.h>

const struct history_names history_whole_names = {"history-", HISTORY_FOLDER "/work"};
const struct history_names history_patch_names = {"patch-", HISTORY_FOLDER "/patch"};

struct log_range history_parts_stored(const char *dir, const struct log_store_config *config)
{
    struct log_store *log;
    struct store_why ignored;
    if (log_store_open(&log, dir, LOG_STORE_COPY, config, &ignored) != 0)
        return (struct log_range){0};
    const struct log_range stored = {log_store_first(log), log_store_last(log)};
    log_store_close(log);
    return stored;
}

static void add_copy(struct history_parts *parts, const struct history_config *config,
                     struct log_range range, uint64_t term_before)
{
    struct history_part *p = &parts->part[parts->n++];
    *p = (struct history_part){
        .range = range,
        .term_before = term_before,
        .config = {.segment_bytes = config->segment_bytes, .prefix = parts->names->prefix}};
    if (parts->names == &history_patch_names) {
        p->config.from = range.first;
        p->config.until = range.last;
    }
}

static void divide(struct history_parts *parts, const struct history_config *config,
                   const struct log_kept *kept, struct log_range wanted)
{
    uint64_t next = wanted.first, term = 0;
    for (unsigned i = 0; i < kept->n; i++) {
        const struct log_kept_segment *g = &kept->segment[i];
        if (next < g->first)
            add_copy(parts, config, (struct log_range){next, g->first - 1}, term);
        parts->part[parts->n++] = (struct history_part){
            .range = {g->first, g->last},
            .is_kept = true,
            .config = {.prefix = LOG_KEPT_PREFIX, .from = g->first, .until = g->first}};
        next = g->last + 1;
        term = g->last_term;
    }
    if (next <= wanted.last || parts->n == 0)
        add_copy(parts, config, (struct log_range){next, wanted.last}, term);
}

/* A whole copy that is complete may have moved in part, and then only its own segments fit. */
static bool may_patch(const struct history_config *config, const char *dir, uint64_t end)
{
    const struct log_store_config whole = {.prefix = history_whole_names.prefix};
    return config->adopts_kept && history_parts_stored(dir, &whole).last != end;
}

int history_parts_open(struct history_parts *out, const struct history_config *config, uint64_t end,
                       struct store_why *why)
{
    char dir[PATH_MAX], work[PATH_MAX];
    const struct log_range wanted = {MAX(config->gap, 1), end};
    struct history_parts parts = {.names = &history_whole_names};
    struct log_kept kept = {0};
    if (may_patch(config, files_path(config->data, "log", dir), end)) {
        crash_mark_begin("log");
        const int rv = log_kept_list(&kept, dir, wanted, why);
        crash_mark_end();
        if (rv)
            return rv;
        /* After a crash in the move, only a patch may be left. */
        if (kept.n > 0 ||
            access(files_path(config->data, history_patch_names.work, work), F_OK) == 0)
            parts.names = &history_patch_names;
    }
    parts.part = calloc(2 * (size_t)kept.n + 1, sizeof *parts.part);
    if (parts.part)
        divide(&parts, config, &kept, wanted);
    log_kept_close(&kept);
    if (!parts.part)
        return store_why_set(why, -ENOMEM, "no memory for the parts of the history");
    *out = parts;
    return 0;
}

void history_parts_close(struct history_parts *parts)
{
    free(parts->part);
    *parts = (struct history_parts){0};
}
