/* SPDX-License-Identifier: Apache-2.0
 * What a node publishes about the restores and survivors in its log (ledger/core/restores.h). These
 * facts of its status have no text:
 *
 *   restores               how many there were at least
 *   restore_INDEX_FROM     one of the latest. The number is the end of its silence
 *   survivor_INDEX_FROM    the same
 */
#ifndef HOLDFAST_PROTO_MESSAGE_RESTORES_H
#define HOLDFAST_PROTO_MESSAGE_RESTORES_H

#include "proto/base/types.h"

#define RESTORES_FACT "restores"

enum { RESTORES_LISTED = 8 };

struct restore_facts {
    uint64_t count;
    unsigned n;
    struct restore_fact {
        bool survivor;
        uint64_t index;
        int64_t from_us, until_us; /* The log is silent between them. until_us 0: it still is. */
    } latest[RESTORES_LISTED];     /* the newest first */
};

static inline const char *restore_kind_name(bool survivor)
{
    if (survivor)
        return "survivor";
    return "restore";
}

#endif
