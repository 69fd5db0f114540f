/* SPDX-License-Identifier: Apache-2.0
 * The entries of the replicated log. Plain data, for the log store and for consensus.
 */
#ifndef HOLDFAST_LEDGER_STORE_ENTRY_H
#define HOLDFAST_LEDGER_STORE_ENTRY_H

#include "proto/base/types.h"

/* The values stand on disk, and are libraft's entry types. */
enum entry_kind {
    ENTRY_COMMAND = 1, /* a batch for the state machine */
    ENTRY_BARRIER = 2, /* a new leader's empty entry */
    ENTRY_CHANGE = 3,  /* a cluster configuration, in libraft's encoding */
};

enum {
    ENTRY_LEN_MAX = 768 * 1024, /* payload of one entry, bytes */
    ENTRY_CONF_MAX = 4096,      /* payload of an ENTRY_CHANGE, bytes */
    ENTRY_CONFS_MAX = 64,       /* the newest configurations, which a restart gives to consensus */
};

struct log_entry {
    uint64_t index;
    uint64_t term;
    const uint8_t *data; /* NULL when len is 0 */
    uint32_t len;
    uint8_t kind; /* enum entry_kind */
};

/* A cluster configuration, and the index of its entry. */
struct log_conf {
    uint64_t index; /* 0: none */
    uint32_t len;
    uint8_t data[ENTRY_CONF_MAX];
};

#endif
