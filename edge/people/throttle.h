/* SPDX-License-Identifier: Apache-2.0
 * Counts what each sender does in a minute, which begins with its first try. No I/O.
 *
 * The table has a fixed size, and a secret hash gives each sender its place. A sender whose place is
 * taken replaces the one there. So a crowd of senders gets some more tries, and locks nobody out.
 */
#ifndef HOLDFAST_EDGE_PEOPLE_THROTTLE_H
#define HOLDFAST_EDGE_PEOPLE_THROTTLE_H

#include "proto/types.h"

enum { PEOPLE_THROTTLE_SENDERS = 16384 };

struct people_throttle {
    uint8_t key[16];
    unsigned most;
    struct people_tries {
        uint64_t sender, until_ms;
        unsigned n;
    } of[PEOPLE_THROTTLE_SENDERS];
};

/* *t is zero before. */
void people_throttle_init(struct people_throttle *t, unsigned most);
/* Counts a try, and returns 0; or returns the milliseconds until the sender may try again.
 * sender: an IP address or an id. Its first 8 bytes count, which are the /64 of an IPv6 address. */
uint64_t people_throttle_take(struct people_throttle *t, struct proto_str sender, uint64_t now_ms);
/* The try that was counted at taken_ms does not count. */
void people_throttle_return(struct people_throttle *t, struct proto_str sender, uint64_t taken_ms);

#endif
