/* SPDX-License-Identifier: Apache-2.0 */
#include "ledger/core/cache.h"

#include "ledger/core/cache_lines.h"
#include "proto/base/check.h"

#include <errno.h>
#include <stdlib.h>

_Static_assert(sizeof(struct core_record) == 24, "header of a block");
_Static_assert(sizeof(struct core_record) + CORE_VALUE_MAX + CORE_KEY_MAX <= CORE_SLAB_BLOCK_MAX,
               "the largest record fits the largest block");

static void *value_of(struct core_record *r)
{
    return r + 1;
}

/* Offset of the header in its block. */
static size_t header_at(size_t klen)
{
    return (klen + 7) & ~(size_t)7;
}

static size_t block_size(size_t klen, size_t vlen)
{
    return header_at(klen) + sizeof(struct core_record) + vlen;
}

static void fail(struct core_cache *c, int code)
{
    if (c->failed == 0)
        c->failed = code;
}

/* ---- lists ---- */
static bool list_grow(struct core_list *l)
{
    if (l->n < l->cap)
        return true;
    size_t cap = l->cap ? l->cap * 2 : 1024;
    void *e = realloc(l->e, cap * sizeof(struct core_record *));
    if (!e)
        return false;
    l->e = e;
    l->cap = cap;
    return true;
}

/* After list_grow. */
static void list_add(struct core_list *l, enum core_record_list which, struct core_record *r)
{
    r->at[which] = (uint32_t)l->n;
    l->e[l->n++] = r;
}

/* The last one takes its place. */
static void list_remove(struct core_list *l, enum core_record_list which, struct core_record *r)
{
    struct core_record *last = l->e[--l->n];
    l->e[r->at[which]] = last;
    last->at[which] = r->at[which];
}

static struct core_cache_part *part_of(struct core_cache *c, const struct core_record *r)
{
    return &c->part[r->flags & CORE_RECORD_BRIEF ? CORE_LIFE_brief : CORE_LIFE_lasting];
}

static void mark_dirty(struct core_cache *c, struct core_record *r)
{
    if (r->flags & (CORE_RECORD_DIRTY | CORE_RECORD_SPARE))
        return;
    if (!list_grow(&c->dirty)) {
        fail(c, -ENOMEM);
        return;
    }
    if (!(r->flags & CORE_RECORD_WRITING))
        part_of(c, r)->busy++;
    r->flags |= CORE_RECORD_DIRTY;
    list_add(&c->dirty, CORE_LIST_DIRTY, r);
}

static void unmark_dirty(struct core_cache *c, struct core_record *r)
{
    list_remove(&c->dirty, CORE_LIST_DIRTY, r);
    r->flags &= (uint8_t)~CORE_RECORD_DIRTY;
    if (!(r->flags & CORE_RECORD_WRITING))
        part_of(c, r)->busy--;
}

/* ---- records ---- */
static struct core_record *record_new(struct core_cache_part *p, unsigned class, size_t klen)
{
    uint8_t *block = core_slab_alloc(&p->slab, class);
    return block ? (struct core_record *)(block + header_at(klen)) : NULL;
}

static void record_free(struct core_cache *c, struct core_record *r)
{
    core_slab_free(&part_of(c, r)->slab, r->class, (uint8_t *)r - header_at(r->klen));
}

static struct core_record *insert(struct core_cache *c, const uint8_t *key, size_t klen,
                                  uint32_t hash, size_t vlen)
{
    unsigned class = core_slab_class(block_size(klen, vlen)), life = core_tables[key[0]].life;
    struct core_cache_part *p = &c->part[life];
    struct core_record *r = NULL;
    if (list_grow(&p->all) && core_cache_table_grow(&p->table, p->all.n))
        r = record_new(p, class, klen);
    if (!r) {
        fail(c, -ENOMEM);
        return NULL;
    }
    *r = (struct core_record){.hash = hash,
                              .klen = (uint16_t)klen,
                              .vlen = (uint16_t)vlen,
                              .class = (uint8_t) class,
                              .flags = life == CORE_LIFE_brief ? CORE_RECORD_BRIEF : 0};
    memcpy((uint8_t *)r - klen, key, klen);
    list_add(&p->all, CORE_LIST_ALL, r);
    core_cache_table_add(&p->table, r);
    return r;
}

/* Of a record that is neither dirty nor being written. */
static void forget(struct core_cache *c, struct core_record *r)
{
    struct core_cache_part *p = part_of(c, r);
    core_cache_table_remove(&p->table, r);
    list_remove(&p->all, CORE_LIST_ALL, r);
    record_free(c, r);
}

/* ---- contract ---- */
int core_cache_init(struct core_cache *c, const struct core_backing *backing, size_t limit)
{
    memset(c, 0, sizeof *c);
    c->backing = *backing;
    if (limit == 0)
        limit = CORE_CACHE_DEFAULT;
    size_t brief = limit / 4 < CORE_CACHE_BRIEF_MAX ? limit / 4 : CORE_CACHE_BRIEF_MAX;
    c->part[CORE_LIFE_brief].limit = brief;
    c->part[CORE_LIFE_lasting].limit = limit - brief;
    return core_cache_table_init(&c->part[0].table) && core_cache_table_init(&c->part[1].table)
               ? 0
               : -ENOMEM;
}

void core_cache_close(struct core_cache *c)
{
    for (unsigned i = 0; i < 2; i++) {
        core_slab_close(&c->part[i].slab);
        core_cache_table_close(&c->part[i].table);
        free(c->part[i].all.e);
    }
    free(c->dirty.e);
    free(c->writing.e);
    memset(c, 0, sizeof *c);
}

static struct core_record *load_clean(struct core_cache *c, const uint8_t *key, size_t klen,
                                      uint32_t hash, const void *value, size_t vlen)
{
    if (klen == 0 || klen > CORE_KEY_MAX || vlen > CORE_VALUE_MAX) {
        fail(c, -EIO);
        return NULL;
    }
    const size_t whole = core_record_whole(key[0], vlen);
    struct core_record *r = insert(c, key, klen, hash, whole);
    if (!r)
        return NULL;
    memcpy(value_of(r), value, vlen);
    if (whole > vlen)
        memset((uint8_t *)value_of(r) + vlen, 0, whole - vlen);
    r->flags |= CORE_RECORD_BELOW | CORE_RECORD_SEEN;
    return r;
}

/* A clean tombstone, so that the next look-up need not ask below. It is the first to go when
 * memory is short. Brief keys get none: each command has its own, and the hold filter knows most
 * of them. */
static struct core_record *note_absent(struct core_cache *c, const struct core_key *k,
                                       uint32_t hash)
{
    if (core_tables[k->b[0]].life == CORE_LIFE_brief)
        return NULL;
    struct core_record *r = insert(c, k->b, k->n, hash, 0);
    if (r)
        r->flags |= CORE_RECORD_DELETED;
    return r;
}

static struct core_record *fetch(struct core_cache *c, const struct core_key *k, uint32_t hash)
{
    const void *value;
    size_t n;
    if (!c->backing.get || c->failed || core_hold_filter_excludes(&c->below, k->b, k->n))
        return NULL;
    int rv = c->backing.get(c->backing.ctx, k->b, k->n, &value, &n);
    if (rv == 0)
        return load_clean(c, k->b, k->n, hash, value, n);
    if (rv == -ENOENT)
        return note_absent(c, k, hash);
    fail(c, rv);
    return NULL;
}

/* The record, or its tombstone, fetched from below if it is not in memory. */
static inline struct core_record *look(struct core_cache *c, const struct core_key *k,
                                       uint32_t hash)
{
    const struct core_cache_part *p = &c->part[core_tables[k->b[0]].life];
    struct core_record *r = core_cache_table_find(&p->table, k->b, k->n, hash);
    return r ? r : fetch(c, k, hash);
}

void *core_cache_get(struct core_cache *c, const struct core_key *k, size_t *vlen)
{
    struct core_record *r = look(c, k, core_hash_of(k->b, k->n));
    if (!r || (r->flags & CORE_RECORD_DELETED))
        return NULL;
    r->flags |= CORE_RECORD_SEEN;
    *vlen = r->vlen;
    return value_of(r);
}

static void *spare(struct core_cache *c)
{
    struct core_record *r = (struct core_record *)c->spare;
    memset(c->spare, 0, sizeof c->spare);
    r->flags = CORE_RECORD_SPARE;
    return value_of(r);
}

/* Moves a record to a larger block. NULL: no memory. */
static struct core_record *enlarge(struct core_cache *c, struct core_record *r, size_t vlen)
{
    unsigned class = core_slab_class(block_size(r->klen, vlen));
    struct core_record *larger = record_new(part_of(c, r), class, r->klen);
    if (!larger) {
        fail(c, -ENOMEM);
        return NULL;
    }
    memcpy((uint8_t *)larger - r->klen, core_record_key(r), r->klen);
    *larger = *r;
    larger->class = (uint8_t) class;
    struct core_cache_part *p = part_of(c, r);
    core_cache_table_replace(&p->table, r, larger);
    p->all.e[r->at[CORE_LIST_ALL]] = larger;
    if (r->flags & CORE_RECORD_DIRTY)
        c->dirty.e[r->at[CORE_LIST_DIRTY]] = larger;
    if (r->flags & CORE_RECORD_WRITING)
        c->writing.e[r->at[CORE_LIST_WRITING]] = larger;
    record_free(c, r);
    return larger;
}

void *core_cache_put(struct core_cache *c, const struct core_key *k, size_t vlen)
{
    CHECK(vlen <= CORE_VALUE_MAX && k->n > 0);
    uint32_t hash = core_hash_of(k->b, k->n);
    struct core_record *r = look(c, k, hash);
    if (c->failed)
        return spare(c);
    if (!r)
        r = insert(c, k->b, k->n, hash, vlen);
    else if (block_size(k->n, vlen) > core_slab_size(r->class))
        r = enlarge(c, r, vlen);
    if (!r)
        return spare(c);
    r->flags =
        (uint8_t)((r->flags & ~(CORE_RECORD_DELETED | CORE_RECORD_SOUND)) | CORE_RECORD_SEEN);
    r->vlen = (uint16_t)vlen;
    memset(value_of(r), 0, vlen);
    mark_dirty(c, r);
    return value_of(r);
}

void core_cache_touch(struct core_cache *c, void *value)
{
    mark_dirty(c, core_cache_record(value));
}

void core_cache_drop(struct core_cache *c, void *value)
{
    struct core_record *r = core_cache_record(value);
    if (r->flags & CORE_RECORD_SPARE)
        return;
    if (r->flags & (CORE_RECORD_BELOW | CORE_RECORD_WRITING)) {
        r->flags |= CORE_RECORD_DELETED;
        r->vlen = 0;
        mark_dirty(c, r);
        return;
    }
    if (r->flags & CORE_RECORD_DIRTY)
        unmark_dirty(c, r);
    forget(c, r);
}

void core_cache_load(struct core_cache *c, const void *key, size_t klen, const void *value,
                     size_t vlen)
{
    uint32_t hash = core_hash_of(key, klen);
    const struct core_cache_part *p = &c->part[core_tables[*(const uint8_t *)key].life];
    if (c->failed == 0 && !core_cache_table_find(&p->table, key, klen, hash))
        (void)load_clean(c, key, klen, hash, value, vlen);
}

/* ---- walks over lists ---- */
enum { KEY_BYTES = 40, VALUE_BYTES = 160 }; /* most keys, and header and value of most records */

/* The i-th of a list is about to be read: the one that comes some steps later is fetched, from
 * `before` bytes before its header on. */
static inline void walk(const struct core_list *l, size_t i, size_t before, size_t bytes)
{
    enum { AHEAD = 12 };
    if (i + AHEAD < l->n)
        core_prefetch_lines((const uint8_t *)l->e[i + AHEAD] - before, before + bytes);
}

static void trim(struct core_cache *c, struct core_cache_part *p)
{
    enum { SLOTS_MOVED = 256 }; /* so the move ends, also if no new records come */
    core_cache_table_move(&p->table, SLOTS_MOVED);
    size_t clean = p->all.n - p->busy;
    if (clean <= p->limit)
        return;
    /* The number of steps is limited. What they leave is for the next trim. */
    size_t excess = clean - p->limit, steps = 64 + 8 * excess;
    while (excess > 0 && steps-- > 0 && p->all.n > 0) {
        if (p->hand >= p->all.n)
            p->hand = 0;
        struct core_record *r = p->all.e[p->hand];
        walk(&p->all, p->hand, 0, sizeof *r);
        if (r->flags & (CORE_RECORD_DIRTY | CORE_RECORD_WRITING)) {
            p->hand++;
        } else if (r->flags & CORE_RECORD_SEEN) {
            r->flags &= (uint8_t)~CORE_RECORD_SEEN;
            p->hand++;
        } else {
            core_hold_filter_add(&c->below, core_record_key(r), r->klen);
            forget(c, r); /* another record is at `hand` now */
            excess--;
        }
    }
}

void core_cache_trim(struct core_cache *c)
{
    trim(c, &c->part[0]);
    trim(c, &c->part[1]);
}

static size_t stored_size(struct core_record *r)
{
    return core_record_stored(core_record_key(r)[0], value_of(r), r->vlen);
}

int core_cache_changes(struct core_cache *c, core_change_visit *visit, void *ctx)
{
    CHECK(c->writing.n == 0); /* one checkpoint at a time */
    struct core_list changed = c->dirty;
    for (size_t i = 0; i < changed.n; i++) {
        struct core_record *r = changed.e[i];
        walk(&changed, i, KEY_BYTES, VALUE_BYTES);
        bool deleted = (r->flags & CORE_RECORD_DELETED) != 0;
        int rv =
            visit(ctx, core_record_key(r), r->klen, deleted ? NULL : value_of(r), stored_size(r));
        if (rv)
            return rv;
        r->flags =
            (uint8_t)((r->flags & ~CORE_RECORD_DIRTY) | CORE_RECORD_WRITING | CORE_RECORD_BELOW);
        r->at[CORE_LIST_WRITING] = (uint32_t)i;
    }
    c->dirty = c->writing;
    c->writing = changed;
    return 0;
}

void core_cache_written(struct core_cache *c)
{
    for (size_t i = 0; i < c->writing.n; i++) {
        struct core_record *r = c->writing.e[i];
        walk(&c->writing, i, 0, sizeof *r);
        r->flags &= (uint8_t)~CORE_RECORD_WRITING;
        if (r->flags & CORE_RECORD_DIRTY)
            continue;
        part_of(c, r)->busy--;
        if (r->flags & CORE_RECORD_DELETED)
            forget(c, r);
    }
    c->writing.n = 0;
}

static int visit_part(const struct core_cache_part *p, core_change_visit *visit, void *ctx)
{
    for (size_t i = 0; i < p->all.n; i++) {
        struct core_record *r = p->all.e[i];
        if (r->flags & CORE_RECORD_DELETED)
            continue;
        int rv = visit(ctx, core_record_key(r), r->klen, value_of(r), stored_size(r));
        if (rv)
            return rv;
    }
    return 0;
}

int core_cache_visit(struct core_cache *c, core_change_visit *visit, void *ctx)
{
    int rv = visit_part(&c->part[0], visit, ctx);
    return rv ? rv : visit_part(&c->part[1], visit, ctx);
}
