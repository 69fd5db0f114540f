/* SPDX-License-Identifier: Apache-2.0
 * The configuration of a cluster: who its members are. A configuration is the payload of a log
 * entry (ENTRY_CHANGE), in libraft's encoding: format u8 = 1, number of servers u64, then for each
 * server id u64, address with its NUL, role u8. Integers are little endian; zeros may follow.
 */
#ifndef HOLDFAST_LEDGER_RAFT_CONFIGURATION_H
#define HOLDFAST_LEDGER_RAFT_CONFIGURATION_H

#include "ledger/store/entry.h"

enum {
    PUMP_SERVERS_MAX = 9,
    PUMP_ADDRESS_MAX = 128, /* bytes, with the NUL */
};

struct pump_member {
    uint64_t id; /* > 0 */
    const char *address;
    bool joining; /* receives the log, but has no vote */
};

/* Returns the length, or -EINVAL (number of members, an id, an address) or -ENOMEM. */
__attribute__((warn_unused_result)) int
configuration_encode(const struct pump_member *members, unsigned n, uint8_t out[ENTRY_CONF_MAX]);

/* libraft's decoder trusts its input, so these bytes are checked first. Returns NULL, or what is
 * wrong with them. */
const char *configuration_check(const uint8_t *p, size_t n);
/* Whether the node `id` is the only member. */
bool configuration_is_only(const uint8_t *p, size_t n, uint64_t id);

#endif
