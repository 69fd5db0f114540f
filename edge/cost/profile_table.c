/* SPDX-License-Identifier: Apache-2.0 */
#include "edge/cost/profile_table.h"

#include "proto/base/hash.h"

#include <pthread.h>
#include <stdio.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/param.h>

enum { SLOTS = 2 * PROFILE_TABLE_ROWS }; /* So a search soon finds a free slot. */

struct entry {
    _Atomic uint64_t version;
    _Atomic unsigned models;     /* In the entry with the name "": how many others its owner has. */
    bool is_changed;             /* Since its last export. */
    struct edge_profile_row row; /* Its owner and model never change, so they need no lock. */
};

struct copy {
    uint64_t version;
    struct edge_profile profile;
};

/* It is mapped, so the pages of unused rows take no memory. */
struct edge_profile_table {
    _Atomic unsigned references;
    size_t bytes;
    pthread_mutex_t lock;
    _Atomic uint64_t changes;
    unsigned n_entries;
    struct edge_profile discarded; /* It takes the changes that have no row. */
    struct entry *_Atomic slots[SLOTS];
    struct entry entries[PROFILE_TABLE_ROWS];
    struct copy copies[][PROFILE_TABLE_ROWS]; /* For each worker. */
};

struct edge_profile_table *edge_profile_table_new(unsigned workers)
{
    const size_t bytes =
        sizeof(struct edge_profile_table) + workers * sizeof(struct copy[PROFILE_TABLE_ROWS]);
    struct edge_profile_table *t = mmap(NULL, bytes, PROT_READ | PROT_WRITE,
                                        MAP_PRIVATE | MAP_ANONYMOUS | MAP_NORESERVE, -1, 0);
    if (t == MAP_FAILED)
        return NULL;
    (void)madvise(t, bytes, MADV_NOHUGEPAGE);
    t->references = 1;
    t->bytes = bytes;
    pthread_mutex_init(&t->lock, NULL);
    return t;
}

struct edge_profile_table *edge_profile_table_take(struct edge_profile_table *t)
{
    t->references++;
    return t;
}

void edge_profile_table_release(struct edge_profile_table *t)
{
    if (t == NULL || --t->references > 0)
        return;
    pthread_mutex_destroy(&t->lock);
    munmap(t, t->bytes);
}

/* ---- finding an entry ---- */

struct place {
    unsigned slot;
    struct entry *entry; /* NULL: there is none, and it would take this slot. */
};

static struct place place_of(const struct edge_profile_table *t, uint64_t owner, const char *model)
{
    const uint64_t hash = base_hash_text(owner, model);
    for (unsigned slot = (unsigned)(hash % SLOTS);; slot = (slot + 1) % SLOTS) {
        struct entry *e = t->slots[slot];
        if (e == NULL || (e->row.owner == owner && strcmp(e->row.model, model) == 0))
            return (struct place){slot, e};
    }
}

/* Needs no lock, because an entry has its names before it gets a slot. */
static struct entry *find(const struct edge_profile_table *t, uint64_t owner, const char *model)
{
    const struct place place = place_of(t, owner, model);
    if (place.entry != NULL)
        return place.entry;
    struct entry *others = place_of(t, owner, "").entry;
    return others != NULL && others->models == PROFILE_MODELS ? others : NULL;
}

/* Needs the lock. Returns NULL if the table is full. */
static struct entry *find_or_add(struct edge_profile_table *t, uint64_t owner, const char *model)
{
    struct entry *e = find(t, owner, model);
    if (e != NULL)
        return e;
    struct entry *others = model[0] != '\0' ? find_or_add(t, owner, "") : NULL;
    if (t->n_entries == PROFILE_TABLE_ROWS)
        return NULL;
    e = &t->entries[t->n_entries++];
    e->row.owner = owner;
    (void)snprintf(e->row.model, sizeof e->row.model, "%s", model);
    t->slots[place_of(t, owner, model).slot] = e;
    if (others != NULL)
        others->models++;
    return e;
}

/* ---- a worker ---- */

const struct edge_profile *edge_profiles_read(const struct edge_profiles *p, const char *model)
{
    static const struct edge_profile empty;
    struct edge_profile_table *t = p->table;
    const struct entry *e = find(t, p->owner, model);
    if (e == NULL)
        return &empty;
    struct copy *copy = &t->copies[p->worker][e - t->entries];
    if (copy->version != e->version) {
        pthread_mutex_lock(&t->lock);
        copy->version = e->version;
        copy->profile = e->row.profile;
        pthread_mutex_unlock(&t->lock);
    }
    return &copy->profile;
}

struct edge_profile *edge_profiles_lock(const struct edge_profiles *p, const char *model)
{
    struct edge_profile_table *t = p->table;
    pthread_mutex_lock(&t->lock);
    struct entry *e = find_or_add(t, p->owner, model);
    if (e == NULL)
        return &t->discarded;
    e->version++;
    e->is_changed = true;
    t->changes++;
    return &e->row.profile;
}

void edge_profiles_unlock(const struct edge_profiles *p)
{
    pthread_mutex_unlock(&p->table->lock);
}

/* ---- saving and restoring ---- */

uint64_t edge_profile_table_changes(const struct edge_profile_table *t)
{
    return t->changes;
}

bool edge_profile_table_export(struct edge_profile_table *t, unsigned i, int64_t now_us,
                               struct edge_profile_row *row)
{
    pthread_mutex_lock(&t->lock);
    const bool exists = i < t->n_entries;
    if (exists) {
        struct entry *e = &t->entries[i];
        if (e->is_changed) /* The clock may have gone back. */
            e->row.saved_us = MAX(now_us, e->row.saved_us + 1);
        e->is_changed = false;
        *row = e->row;
    }
    pthread_mutex_unlock(&t->lock);
    return exists;
}

void edge_profile_table_import(struct edge_profile_table *t, const struct edge_profile_row *row)
{
    pthread_mutex_lock(&t->lock);
    struct entry *e = find_or_add(t, row->owner, row->model);
    const bool has_own_entry = e != NULL && strcmp(e->row.model, row->model) == 0;
    if (has_own_entry && !e->is_changed && row->saved_us > e->row.saved_us) {
        const struct edge_habits habits = e->row.profile.habits;
        e->row.saved_us = row->saved_us;
        e->row.profile = row->profile;
        /* No file has the fields that a provider refuses. */
        e->row.profile.habits.amends = habits.amends;
        e->row.profile.habits.no_report_until_ms = habits.no_report_until_ms;
        e->version++;
    }
    pthread_mutex_unlock(&t->lock);
}
