/* SPDX-License-Identifier: Apache-2.0 */
#include "ledger/core/restores.h"

#include "ledger/core/state.h"
#include "proto/wire/level.h"

enum { KIND_CONFIGURATION = 3 }; /* This is ENTRY_CHANGE, whose header the core must not include. */

bool core_restore_is_next(const struct core_machine *m, uint64_t term, uint8_t kind,
                          struct core_restore *out)
{
    if (kind != KIND_CONFIGURATION || term <= m->at.term || !m->group.initialised)
        return false;
    *out = (struct core_restore){.index = m->at.index + 1,
                                 .from_us = core_now_us(m),
                                 .survivor = term - m->at.term == CORE_SURVIVOR_TERMS};
    return true;
}

static struct core_key key_of_restores(void)
{
    struct core_key k;
    core_key_bytes(&k, CORE_TABLE_restores, NULL, 0);
    return k;
}

static struct core_restores *find(struct core_machine *m)
{
    const struct core_key k = key_of_restores();
    if (core_machine_level(m) < PROTO_LEVEL_RESTORES)
        return NULL;
    return core_get(m, &k);
}

struct core_restores core_machine_restores(struct core_machine *m)
{
    const struct core_restores *all = find(m);
    if (all == NULL)
        return (struct core_restores){0};
    return *all;
}

void core_restores_note(struct core_machine *m, uint64_t term, uint8_t kind)
{
    const struct core_key k = key_of_restores();
    struct core_restore restore;
    if (core_machine_level(m) < PROTO_LEVEL_RESTORES ||
        !core_restore_is_next(m, term, kind, &restore))
        return;
    struct core_restores *all = core_get_to_change(m, &k, sizeof *all);
    memmove(all->latest + 1, all->latest, sizeof all->latest - sizeof *all->latest);
    all->latest[0] = restore;
    all->count++;
}

/* Several are open if the restored node was backed up and restored again before it ran. */
void core_restores_end_silence(struct core_machine *m)
{
    struct core_restores *all = find(m);
    for (unsigned i = 0; all != NULL && i < CORE_RESTORES_KEPT; i++) {
        struct core_restore *restore = &all->latest[i];
        if (restore->index == 0 || restore->until_us != 0)
            return;
        restore->until_us = core_now_us(m);
        core_touch(m, all);
    }
}
