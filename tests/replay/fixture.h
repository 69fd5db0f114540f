/* SPDX-License-Identifier: Apache-2.0
 * Makes a node's data directory from a fixed script of commands: several orgs with budgets; holds
 * that are settled, released, extended, expired, overrun and refused; retries; commands that cannot
 * be decoded; two checkpoints, and entries after the last one. The same options give the same bytes
 * of log and state.
 */
#ifndef HOLDFAST_TESTS_REPLAY_FIXTURE_H
#define HOLDFAST_TESTS_REPLAY_FIXTURE_H

#include "proto/base/types.h"

enum { FIXTURE_BACKUPS = 4 };

struct fixture_options {
    unsigned rounds;      /* of traffic; each gives one entry */
    unsigned per_entry;   /* cycles in each */
    unsigned tail;        /* entries after the last checkpoint */
    int64_t deposit_more; /* nano-dollars more in the first deposit, to get another history */
    int64_t scale;        /* factor for deposits and budgets; 0: 1, with which both run out */
    bool no_checkpoint;
    uint64_t liar_first, liar_last; /* entries that name a wrong chain; 0: none */
    uint64_t segment_bytes;         /* of the log; 0: default */
    uint64_t seed;                  /* other than 0: other traffic, with pauses of hours and days */
    unsigned per_day;               /* a day passes after every so many rounds; 0: never */
    uint8_t cluster;                /* other than 0: another cluster */
    bool alone;                     /* the node is the cluster's only member */
    bool sweeps;                    /* checkpoints delete dead records */
    /* The backup DIR.i is taken after so many rounds; 0: none. */
    unsigned backup_after[FIXTURE_BACKUPS];
};

/* Facts to compare with the report of replay. */
struct fixture {
    uint64_t applied, last; /* index of the last checkpoint, and of the last entry */
    struct proto_hash applied_chain, last_chain;
    int64_t middle_us; /* clock in the middle of the history */
    uint64_t commands;
    struct proto_uuid org;  /* the first one */
    uint64_t settled_index; /* the entry in which a hold was settled */
    uint32_t settled_ordinal;
    struct proto_hash settled_chain;
};

/* dir must not exist. Ends the program with a message when something fails. */
void fixture_make(const char *dir, const struct fixture_options *o, struct fixture *out);

#endif
