/* SPDX-License-Identifier: Apache-2.0 */
#include "ledger/copy/disk_machine.h"

#include "ledger/copy/format.h"
#include "proto/wire/level.h"

#include <errno.h>
#include <inttypes.h>

static bool long_dead(const void *key, size_t klen, const void *value, size_t vlen,
                      int64_t clock_us)
{
    return core_record_dead(key, klen, value, vlen, clock_us - DISK_MACHINE_KEEP_US);
}

static void long_dead_range(unsigned i, int64_t clock_us, uint8_t *from, size_t *from_n,
                            uint8_t *to, size_t *to_n)
{
    core_dead_range(i, clock_us - DISK_MACHINE_KEEP_US, from, from_n, to, to_n);
}

static const struct state_sweep_rules sweep_rules = {
    .ranges = CORE_DEAD_RANGES, .range = long_dead_range, .dead = long_dead};

static int get_from_view(void *ctx, const void *key, size_t klen, const void **value, size_t *vlen)
{
    return state_reader_get(ctx, key, klen, value, vlen);
}

struct core_backing disk_machine_backing(struct state_reader *view)
{
    return (struct core_backing){.ctx = view, .get = get_from_view};
}

static int get_record(void *ctx, const void *key, size_t klen, const void **value, size_t *vlen)
{
    struct disk_machine *m = ctx;
    return m->store && !m->position_only ? state_reader_get(&m->view, key, klen, value, vlen)
                                         : -ENOENT;
}

static int restore_open(void *ctx, const void *key, size_t klen, const void *value, size_t vlen)
{
    return core_machine_restore_open(ctx, key, klen, value, vlen);
}

static void ignore_mismatch(void *ctx, uint64_t index, const struct proto_hash *ours,
                            const struct proto_hash *theirs)
{
    (void)ctx, (void)index, (void)ours, (void)theirs;
}

/* ---- open ---- */

int disk_machine_attach(struct disk_machine *m, struct state_store *store, struct store_why *why)
{
    int rv = state_reader_open(&m->view, store, why);
    if (rv == 0)
        m->store = store;
    return rv;
}

static int read_position(struct disk_machine *m, struct store_why *why)
{
    struct state_meta meta;
    int rv = state_reader_meta(&m->view, &meta);
    if (rv)
        return store_why_set(why, rv, "the position of the state cannot be read: %s",
                             strerror(-rv));
    m->at =
        (struct core_position){meta.applied_index, meta.applied_term, meta.clock_us, meta.chain};
    m->conf = meta.conf;
    return 0;
}

static int open_core(struct disk_machine *m, const struct disk_machine_config *config,
                     struct store_why *why)
{
    struct core_config core = {.backing = {.ctx = m, .get = get_record},
                               .observer = config->observer,
                               .cache_records = config->cache_records};
    size_t plen;
    const void *prefix;
    if (!core.observer.on_mismatch)
        core.observer.on_mismatch = ignore_mismatch;
    int rv = core_machine_new(&m->core, &core, &m->at);
    if (rv)
        return store_why_set(why, rv, "the state machine cannot start: %s", strerror(-rv));
    for (unsigned i = 0;
         rv == 0 && m->store && !m->position_only && (prefix = core_open_prefix(i, &plen)); i++)
        rv = state_reader_scan(&m->view, prefix, plen, NULL, 0, restore_open, m->core);
    return rv ? store_why_set(why, rv, "the open holds cannot be read: %s",
                              core_machine_error(m->core))
              : 0;
}

int disk_machine_open(struct disk_machine *m, const struct disk_machine_config *config,
                      struct store_why *why)
{
    int rv = 0;
    *m = (struct disk_machine){.position_only = config->position_only};
    state_changes_init(&m->changes);
    state_sweep_init(&m->sweep, &sweep_rules);
    if (config->store && !config->position_only)
        rv = format_check_state(config->store, "the state", why);
    if (rv == 0 && config->store)
        rv = disk_machine_attach(m, config->store, why);
    if (rv == 0 && config->store)
        rv = read_position(m, why);
    return rv ? rv : open_core(m, config, why);
}

void disk_machine_close(struct disk_machine *m)
{
    core_machine_free(m->core);
    state_reader_close(&m->view);
    state_changes_close(&m->changes);
    state_sweep_close(&m->sweep);
    *m = (struct disk_machine){0};
}

/* ---- entries ---- */

/* The core has one code for damage and for a level that it does not know. */
static int explain(const struct disk_machine *m, const struct log_entry *e, int rv,
                   struct store_why *why)
{
    const char *cause = core_machine_error(m->core);
    if (rv == -EPROTO && format_check_entry(e, why) != 0)
        return -ENOTSUP;
    if (rv == -EPROTO && core_machine_needs_newer(m->core))
        return store_why_set(why, -ENOTSUP,
                             "entry %" PRIu64 " of the log was written by a newer version: %s",
                             e->index, cause);
    return store_why_set(why, rv, "entry %" PRIu64 ": %s", e->index, cause);
}

int disk_machine_apply(struct disk_machine *m, const struct log_entry *e, struct core_outcome *out,
                       struct store_why *why)
{
    *out = (struct core_outcome){0};
    if (e->kind == ENTRY_CHANGE && e->len > ENTRY_CONF_MAX)
        return store_why_set(why, -EPROTO,
                             "entry %" PRIu64 ": a configuration of %" PRIu32 " bytes", e->index,
                             e->len);
    int rv = e->kind == ENTRY_COMMAND
                 ? core_machine_apply(m->core, e->index, e->term, e->data, e->len, out)
                 : core_machine_skip(m->core, e->index, e->term, e->kind, e->data, e->len);
    if (rv)
        return explain(m, e, rv, why);
    core_machine_position(m->core, &m->at);
    if (e->kind == ENTRY_CHANGE) {
        m->conf.index = e->index;
        m->conf.len = e->len;
        if (e->len > 0)
            memcpy(m->conf.data, e->data, e->len);
    }
    return 0;
}

/* ---- checkpoints ---- */

static int add_change(void *ctx, const void *key, size_t klen, const void *value, size_t vlen)
{
    struct disk_machine *m = ctx;
    return state_changes_add(&m->changes, key, klen, value, vlen);
}

/* A record that has died since it changed is deleted at once, and need not be written first. */
static int add_live_change(void *ctx, const void *key, size_t klen, const void *value, size_t vlen)
{
    struct disk_machine *m = ctx;
    if (!value || !long_dead(key, klen, value, vlen, m->at.clock_us))
        return add_change(m, key, klen, value, vlen);
    m->sweep.swept++;
    return add_change(m, key, klen, NULL, 0);
}

static int checkpoint(struct disk_machine *m, core_change_visit *add, struct state_sweep *sweep,
                      struct store_why *why)
{
    const bool has_checksums = core_machine_level(m->core) >= PROTO_LEVEL_CHECKSUMS;
    const struct state_meta meta = {m->at.index, m->at.term, m->at.clock_us,
                                    m->at.chain, m->conf,    has_checksums};
    state_changes_clear(&m->changes);
    int rv = core_machine_changes(m->core, add, m);
    if (rv)
        return store_why_set(why, rv, "the changed records cannot be collected: %s", strerror(-rv));
    rv = state_store_checkpoint(m->store, &m->changes, &meta, sweep, why);
    if (rv)
        return rv;
    core_machine_written(m->core);
    rv = state_reader_refresh(&m->view);
    return rv ? store_why_set(why, rv, "the state cannot be read: %s", strerror(-rv)) : 0;
}

int disk_machine_checkpoint(struct disk_machine *m, struct store_why *why)
{
    return checkpoint(m, add_change, NULL, why);
}

int disk_machine_sweep(struct disk_machine *m, struct store_why *why)
{
    return checkpoint(m, add_live_change, &m->sweep, why);
}
