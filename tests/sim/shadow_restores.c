/* SPDX-License-Identifier: Apache-2.0 */
#include "tests/sim/shadow_restores.h"

#include "ledger/core/restores.h"

void shadow_restore(struct shadow *s, uint64_t terms)
{
    if (shadow_level(s) >= 16)
        s->restore[s->restores++ % SHADOW_RESTORES] = (struct shadow_restore){
            .index = s->index, .from_us = shadow_now(s), .survivor = terms == 2};
}

void shadow_restores_end(struct shadow *s)
{
    for (unsigned i = 0; i < SHADOW_RESTORES; i++)
        if (s->restore[i].index > 0 && s->restore[i].until_us == 0)
            s->restore[i].until_us = shadow_now(s);
}

const char *shadow_restores_differ(const struct shadow *s, struct core_machine *m)
{
    const struct core_restores theirs = core_machine_restores(m);
    if (theirs.count != s->restores)
        return "the number of restores differs";
    for (unsigned i = 0; i < SHADOW_RESTORES && i < s->restores; i++) {
        const struct shadow_restore *ours = &s->restore[(s->restores - 1 - i) % SHADOW_RESTORES];
        const struct core_restore *one = &theirs.latest[i];
        if (one->index != ours->index || one->survivor != ours->survivor ||
            one->from_us != ours->from_us || one->until_us != ours->until_us)
            return "a restore differs";
    }
    return NULL;
}
