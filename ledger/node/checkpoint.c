/* SPDX-License-Identifier: Apache-2.0 */
#include "ledger/node/checkpoint.h"

#include "proto/base/check.h"
#include "proto/wire/level.h"

const struct state_sweep_rules checkpoint_sweep = {
    .ranges = CORE_DEAD_RANGES, .range = core_dead_range, .dead = core_record_dead};
_Static_assert((int)CORE_DEAD_RANGES <= (int)SWEEP_RANGES, "ranges of the sweep");
_Static_assert((int)CORE_DEAD_KEY <= (int)SWEEP_RANGE_KEY, "keys of its ranges");

void checkpoint_init(struct checkpoint *c, const struct checkpoint_config *config,
                     struct core_machine *machine, const struct node_io *io, uint64_t index)
{
    *c = (struct checkpoint){.config = *config, .machine = machine, .io = io, .index = index};
    c->awaited = index == 0; /* replay and backup need a first one */
    state_changes_init(&c->changes);
}

void checkpoint_close(struct checkpoint *c)
{
    state_changes_close(&c->changes);
}

void checkpoint_applied(struct checkpoint *c, uint64_t mono_ms, uint64_t index)
{
    if (index > c->applied_index)
        c->applied_ms = mono_ms;
    c->applied_index = index;
    if (core_machine_changed(c->machine) < CHECKPOINT_WORTH)
        c->few_ms = mono_ms;
}

static bool is_small(const struct checkpoint *c)
{
    return core_machine_changed(c->machine) < CHECKPOINT_SMALL;
}

/* When a lull would start the next one. */
static uint64_t lull_ms(const struct checkpoint *c)
{
    const uint64_t at = c->applied_ms + c->config.every_ms / 2;
    if (at < c->next_small_ms && is_small(c))
        return c->next_small_ms;
    return at;
}

uint64_t checkpoint_due_ms(const struct checkpoint *c)
{
    const uint64_t lull = lull_ms(c);
    const uint64_t latest = c->last_ms + c->config.longest_ms;
    uint64_t at = c->last_ms + c->config.every_ms;
    if (c->writing)
        return UINT64_MAX;
    if (!c->awaited && at < lull && at < latest)
        at = lull < latest ? lull : latest;
    return at > c->rest_until_ms ? at : c->rest_until_ms;
}

/* The number of the piece of time that mono_ms is in. Pieces begin at another moment on each node:
 * multiples of the golden ratio are far apart, however many nodes there are. */
static uint64_t piece_of(const struct checkpoint *c, uint64_t mono_ms)
{
    uint64_t length = c->config.every_ms / CHECKPOINT_PIECES + 1;
    return (mono_ms + c->config.phase * 618 % 1000 * length / 1000) / length;
}

bool checkpoint_due(const struct checkpoint *c, uint64_t mono_ms)
{
    uint64_t changed = core_machine_changed(c->machine), early = c->config.changed_records;
    if (c->writing)
        return false;
    if (mono_ms < c->rest_until_ms)
        return changed >= early * CHECKPOINT_CROWD;
    /* All nodes have enough changes at the same moment. Each then waits for its own next piece. */
    const uint64_t worth_ms = c->few_ms > c->last_ms ? c->few_ms : c->last_ms;
    if (changed >= CHECKPOINT_WORTH && piece_of(c, mono_ms) > piece_of(c, worth_ms))
        return true;
    return mono_ms >= checkpoint_due_ms(c) || changed >= early;
}

static int add_change(void *ctx, const void *key, size_t klen, const void *value, size_t vlen)
{
    return state_changes_add(ctx, key, klen, value, vlen);
}

int checkpoint_start(struct checkpoint *c, uint64_t mono_ms, const struct log_conf *conf)
{
    struct core_position at;
    c->last_ms = mono_ms;
    core_machine_position(c->machine, &at);
    if (c->writing || at.index <= c->index)
        return 0;
    c->next_small_ms = 0;
    if (is_small(c) && !c->awaited)
        c->next_small_ms = mono_ms + CHECKPOINT_SMALL_MS;
    state_changes_clear(&c->changes);
    int rv = core_machine_changes(c->machine, add_change, &c->changes);
    if (rv != 0)
        return rv;
    struct state_meta meta = {.applied_index = at.index,
                              .applied_term = at.term,
                              .clock_us = at.clock_us,
                              .chain = at.chain,
                              .has_checksums =
                                  core_machine_level(c->machine) >= PROTO_LEVEL_CHECKSUMS};
    if (conf)
        meta.conf = *conf;
    rv = c->io->write_checkpoint(c->io->ctx, &c->changes, &meta);
    if (rv != 0)
        return rv;
    c->writing = true;
    c->awaited = false;
    c->writing_index = at.index;
    return 0;
}

int checkpoint_done(struct checkpoint *c, uint64_t mono_ms, uint64_t index)
{
    CHECK(c->writing && index == c->writing_index);
    uint64_t took = mono_ms > c->last_ms ? mono_ms - c->last_ms : 0;
    uint64_t rest = took * CHECKPOINT_REST;
    if (took >= CHECKPOINT_LONG_MS)
        c->rest_until_ms =
            mono_ms + (rest < CHECKPOINT_REST_MAX_MS ? rest : CHECKPOINT_REST_MAX_MS);
    c->writing = false;
    c->index = index;
    if (c->changes.cap > CHECKPOINT_KEPT_BYTES)
        state_changes_close(&c->changes);
    core_machine_written(c->machine);
    return c->io->refresh(c->io->ctx);
}
