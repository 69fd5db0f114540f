/* SPDX-License-Identifier: Apache-2.0 */
#include "shadow_rig.h"

#include "books.h"
#include "ledger/core/state.h"
#include "shadow.h"

#include <stdlib.h>

/* ---- checkpoints ---- */
uint64_t rig_random(struct rig *g, uint64_t below)
{
    uint64_t z = g->random += UINT64_C(0x9e3779b97f4a7c15);
    z = (z ^ z >> 30) * UINT64_C(0xbf58476d1ce4e5b9);
    z = (z ^ z >> 27) * UINT64_C(0x94d049bb133111eb);
    return (z ^ z >> 31) % below;
}

static void must(int rv, struct core_machine *m, const char *what)
{
    if (rv)
        shadow_fail("%s: %d: %s", what, rv, core_machine_error(m));
}

static int add_change(void *ctx, const void *key, size_t klen, const void *value, size_t vlen)
{
    struct rig *g = ctx;
    if (value && shadow_too_new(core_machine_level(g->stored), key, vlen))
        shadow_fail("index %zu: a checkpoint has a record of a later level", g->entries);
    return map_set(&g->pending, key, klen, value, vlen);
}

static void begin(struct rig *g)
{
    core_machine_position(g->stored, &g->at);
    must(core_machine_changes(g->stored, add_change, g), g->stored, "changes");
    g->under_way = true;
}

static void finish(struct rig *g)
{
    for (size_t b = 0; b < MAP_BUCKETS; b++) {
        for (struct map_entry *e = g->pending.bucket[b]; e; e = e->next) {
            bool dead =
                e->value && core_record_dead(e->key, e->klen, e->value, e->vlen, g->at.clock_us);
            map_set(&g->below, e->key, e->klen, dead ? NULL : e->value, e->vlen);
        }
    }
    map_clear(&g->pending);
    core_machine_written(g->stored);
    g->durable = g->at;
    g->under_way = false;
    g->checkpoints++;
    if (rig_random(g, 4) != 0)
        return;
    for (size_t b = 0; b < MAP_BUCKETS; b++) /* deletes dead records */
        for (struct map_entry *e = g->below.bucket[b]; e; e = e->next)
            if (e->value &&
                core_record_dead(e->key, e->klen, e->value, e->vlen, g->durable.clock_us))
                map_set(&g->below, e->key, e->klen, NULL, 0);
}

static void open_stored(struct rig *g)
{
    static const size_t sizes[] = {1, 8, 50, 100000};
    g->cache_records = sizes[rig_random(g, 4)];
    struct core_config config = {.backing = {&g->below, map_get},
                                 .cache_records = g->cache_records};
    must(core_machine_new(&g->stored, &config, &g->durable), g->stored, "new");
    size_t n;
    const void *prefix;
    for (unsigned i = 0; (prefix = core_open_prefix(i, &n)) != NULL; i++)
        for (size_t b = 0; b < MAP_BUCKETS; b++)
            for (struct map_entry *e = g->below.bucket[b]; e; e = e->next)
                if (e->value && e->klen >= n && memcmp(e->key, prefix, n) == 0)
                    must(core_machine_restore_open(g->stored, e->key, e->klen, e->value, e->vlen),
                         g->stored, "restore");
}

static void one(struct core_machine *m, uint64_t index, const struct rig_entry *e,
                struct core_outcome *out)
{
    int rv = e->payload ? core_machine_apply(m, index, e->term, e->payload, e->n, out)
                        : core_machine_skip(m, index, e->term, e->kind, NULL, 0);
    must(rv, m, "apply");
}

static void crash(struct rig *g)
{
    struct core_outcome out;
    core_machine_free(g->stored);
    map_clear(&g->pending);
    g->under_way = false;
    g->restarts++;
    open_stored(g);
    shadow_seen.restart_with_payment_due += g->stored->due.n > 0;
    for (uint64_t i = g->durable.index; i < g->entries; i++)
        one(g->stored, i + 1, &g->log[i], &out);
}

/* F40: reports are made of the calls, and must be equal to the books. */
static void on_transfer(void *ctx, const struct core_transfer *t)
{
    uint64_t *untold = ((struct rig *)ctx)->untold;
    books_transfer(t);
    untold[0] += (uint64_t)(t->amount * ((t->to == CORE_USAGE) - (t->from == CORE_USAGE)));
    untold[1] += (uint64_t)(t->amount * ((t->to == CORE_FEES) - (t->from == CORE_FEES)));
    untold[2] += t->kind == CORE_TRANSFER_WRITEOFF ? (uint64_t)t->amount : 0;
}

static void on_call(void *ctx, const struct core_call *call)
{
    uint64_t *untold = ((struct rig *)ctx)->untold;
    untold[0] -= (uint64_t)call->cost;
    untold[1] -= (uint64_t)call->fee;
    untold[2] -= (uint64_t)call->written_off;
}

static void agree(struct rig *g)
{
    struct core_position a, b;
    if (g->untold[0] || g->untold[1] || g->untold[2])
        shadow_fail("index %zu: calls and transfers differ", g->entries);
    core_machine_position(g->plain, &a);
    core_machine_position(g->stored, &b);
    if (memcmp(&a, &b, sizeof a) != 0)
        shadow_fail("index %llu: a machine over a store (%zu records cached) has another chain",
                    (unsigned long long)a.index, g->cache_records);
    if (core_machine_open_holds(g->plain) != core_machine_open_holds(g->stored) ||
        core_machine_next_expiry(g->plain) != core_machine_next_expiry(g->stored))
        shadow_fail("index %llu: the open holds differ", (unsigned long long)a.index);
    if (g->plain->due.n != g->stored->due.n ||
        core_machine_next_head(g->plain) != core_machine_next_head(g->stored))
        shadow_fail("index %llu: other payments or heads are due", (unsigned long long)a.index);
}

static void keep(struct rig *g, uint64_t term, const void *payload, size_t n)
{
    if (g->entries == g->cap) {
        g->cap = g->cap ? g->cap * 2 : 1024;
        g->log = realloc(g->log, g->cap * sizeof *g->log);
        if (!g->log)
            abort();
    }
    struct rig_entry *e = &g->log[g->entries++];
    *e = (struct rig_entry){.n = n, .term = term};
    if (payload) {
        e->payload = malloc(n);
        if (!e->payload)
            abort();
        memcpy(e->payload, payload, n);
    }
}

static void both(struct rig *g, struct core_outcome *out)
{
    struct core_outcome other;
    const struct rig_entry *e = &g->log[g->entries - 1];
    one(g->plain, g->entries, e, out);
    one(g->stored, g->entries, e, &other);
    if (!g->under_way && rig_random(g, 30) == 0)
        begin(g);
    else if (g->under_way && rig_random(g, 10) == 0)
        finish(g);
    else if (rig_random(g, 200) == 0)
        crash(g);
    agree(g);
}

void rig_apply(struct rig *g, uint64_t term, const void *payload, size_t n,
               struct core_outcome *out)
{
    keep(g, term, payload, n);
    both(g, out);
}

void rig_skip(struct rig *g, uint64_t term, enum entry_kind kind)
{
    struct core_outcome out;
    keep(g, term, NULL, 0);
    g->log[g->entries - 1].kind = (uint8_t)kind;
    both(g, &out);
}

void rig_open(struct rig *g, uint64_t seed)
{
    struct core_config config = {
        .observer = {.ctx = g, .on_transfer = on_transfer, .on_call = on_call},
        .cluster = shadow_org_id(99),
        .cache_records = 100000};
    memset(g, 0, sizeof *g);
    g->random = seed;
    must(core_machine_new(&g->plain, &config, NULL), NULL, "new");
    books_open(g->plain);
    open_stored(g);
}

void rig_close(struct rig *g)
{
    core_machine_free(g->plain);
    core_machine_free(g->stored);
    map_clear(&g->below);
    map_clear(&g->pending);
    for (size_t i = 0; i < g->entries; i++)
        free(g->log[i].payload);
    free(g->log);
}

static int same_below(void *ctx, const void *key, size_t klen, const void *value, size_t vlen)
{
    struct rig *g = ctx;
    struct map_entry *e = map_find(&g->below, key, klen);
    if (core_record_dead(key, klen, value, vlen, g->durable.clock_us))
        return 0;
    if (!e || !e->value || e->vlen != vlen || memcmp(e->value, value, vlen) != 0) {
        char text[4096];
        struct proto_text t = proto_text_over(text, sizeof text);
        core_record_print(&t, key, klen, value, vlen);
        shadow_fail("differs below or is absent: %s", text);
    }
    return map_set(&g->pending, key, klen, value, vlen);
}

void rig_compare_records(struct rig *g)
{
    if (g->under_way)
        finish(g);
    begin(g);
    finish(g);
    must(core_machine_visit(g->plain, same_below, g), g->plain, "visit");
    for (size_t b = 0; b < MAP_BUCKETS; b++)
        for (struct map_entry *e = g->below.bucket[b]; e; e = e->next)
            if (e->value &&
                !core_record_dead(e->key, e->klen, e->value, e->vlen, g->durable.clock_us) &&
                !map_find(&g->pending, e->key, e->klen))
                shadow_fail("a record that only the store has: table %u", e->key[0]);
    map_clear(&g->pending);
}
