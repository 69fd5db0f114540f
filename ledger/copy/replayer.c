/* SPDX-License-Identifier: Apache-2.0 */
#include "ledger/copy/replayer.h"

#include "proto/base/clock.h"

#include <errno.h>

enum { CHANGED_MAX = 65536 }; /* records between two checkpoints */

static void on_call(void *ctx, const struct core_call *call)
{
    struct replayer *r = ctx;
    if (r->usage)
        usage_note(&r->notes, call);
}

static int open_machine(struct replayer *r, struct store_why *why)
{
    const struct disk_machine_config config = {.store = r->state,
                                               .observer = {.ctx = r, .on_call = on_call},
                                               .cache_records = r->cache_records};
    return disk_machine_open(&r->machine, &config, why);
}

int replayer_open(struct replayer *r, const char *dir, struct store_why *why)
{
    int rv = state_store_open(&r->state, dir, STATE_STORE_WRITE, NULL, why);
    if (rv == 0)
        rv = open_machine(r, why);
    r->untold.index = r->machine.at.index;
    return rv;
}

int replayer_open_scratch(struct replayer *r, const char *dir, struct store_why *why)
{
    struct migrated found = {0};
    int rv = state_store_open(&r->state, dir, STATE_STORE_WRITE, NULL, why);
    if (rv == 0 && state_store_forgets(r->state) != 0)
        rv = store_why_set(why, -EIO, "%s cannot be used as a scratch state", dir);
    if (rv == 0)
        rv = open_machine(r, why);
    if (rv == 0)
        rv = migrated_find(&r->log, &found, why);
    if (rv)
        return rv;
    (void)core_machine_expect_migration(r->machine.core, found.migration.last, found.migration.id);
    r->untold.index = found.migration.last;
    return 0;
}

int replayer_store(struct replayer *r, struct usage_mark last, struct store_why *why)
{
    struct usage_store *s = r->usage;
    struct usage_span span = {s->at, last};
    if (s->at.index < r->untold.index)
        span.after = r->untold;
    if (r->notes.lost)
        return store_why_set(why, -ENOMEM, "no memory for the usage");
    usage_store_begin(s, base_wall_us());
    usage_store_take(s, &span,
                     (struct proto_str){r->notes.facts.base, (uint32_t)r->notes.facts.end});
    base_buf_clear(&r->notes.facts);
    if (!usage_store_commit(s))
        return store_why_set(why, -EIO, "usage: %s", s->db.why.text);
    return 0;
}

static int apply(void *ctx, const struct log_entry *e, struct store_why *why)
{
    struct replayer *r = ctx;
    struct core_outcome outcome;
    int rv = disk_machine_apply(&r->machine, e, &outcome, why);
    if (rv == -EPROTO)
        return -EUCLEAN;
    if (rv)
        return rv;
    const int64_t time_us = core_machine_time(r->machine.core);
    if (e->index <= r->untold.index + 1) /* A migration's first entry sets the time. */
        r->untold.time_us = time_us;
    const size_t changed = disk_machine_changed(&r->machine);
    if (changed >= CHANGED_MAX || changed >= r->cache_records)
        rv = disk_machine_sweep(&r->machine, why);
    if (rv == 0 && r->usage && (r->notes.facts.end >= USAGE_BATCH_BYTES || e->index == r->last))
        rv = replayer_store(r, (struct usage_mark){e->index, time_us}, why);
    if (rv == 0 && !copy_watch_report(r->watch, "usage", e->index, r->last))
        rv = store_why_set(why, -ECANCELED, "interrupted");
    return rv;
}

int replayer_run(struct replayer *r, uint64_t last, struct store_why *why)
{
    r->last = last;
    return whole_log_each(&r->log, r->machine.at.index + 1, last, apply, r, why);
}

void replayer_close(struct replayer *r)
{
    disk_machine_close(&r->machine);
    state_store_close(r->state);
    base_buf_close(&r->notes.facts);
}
