/* SPDX-License-Identifier: Apache-2.0 */
#include "ledger/node/lineage.h"

#include "ledger/core/migration.h"
#include "proto/base/log.h"

void lineage_tell(const struct core_machine *m, struct notice *out)
{
    out->migrated = core_machine_migration(m)->last;
    out->migration = core_machine_migration(m)->id;
    out->flags |= core_machine_initialised(m) ? 0 : NOTICE_NO_LEDGER;
}

bool lineage_accepts(struct core_machine *m, uint64_t peer, const struct notice *in)
{
    const struct core_migration *own = core_machine_migration(m);
    if (in->migrated == own->last && in->migration == own->id)
        return true;
    if (in->migrated == 0 ? (in->flags & NOTICE_NO_LEDGER) != 0
                          : core_machine_expect_migration(m, in->migrated, in->migration))
        return true;
    base_log_seldom(BASE_LOG_ERROR,
                    "another node was not migrated from the same log: it is refused",
                    "start the majority that has the same one. On each other node: stop it, move "
                    "its data directory away, and run 'holdfast-ledger seed'. If no majority has "
                    "the same one, see docs/operate/upgrade.md",
                    BASE_I("peer", peer), BASE_I("its_old_index", in->migrated),
                    BASE_I("own_old_index", own->last), NULL);
    return false;
}
