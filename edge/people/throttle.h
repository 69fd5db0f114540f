/* SPDX-License-Identifier: Apache-2.0
 * This rate limiter protects the sign-in routes. A sender is a client's IP address or a user. The
 * limiter counts each sender's attempts in a one-minute window that starts with the first attempt.
 * The counters are in a fixed-size hash table, whose hash function has a secret seed. On a
 * collision, the new sender evicts the old one. So a flood of senders may gain extra attempts, but
 * locks nobody out.
 */
#ifndef HOLDFAST_EDGE_PEOPLE_THROTTLE_H
#define HOLDFAST_EDGE_PEOPLE_THROTTLE_H

#include "proto/base/types.h"

enum { PEOPLE_THROTTLE_SENDERS = 16384 };

struct people_throttle {
    uint8_t key[16];
    unsigned most;
    struct people_tries {
        uint64_t sender, until_ms;
        unsigned n;
    } of[PEOPLE_THROTTLE_SENDERS];
};

/* Initialises *t, which must be zeroed, to allow each sender `most` attempts a minute. */
void people_throttle_init(struct people_throttle *t, unsigned most);
/* If the sender is within its limit, this function counts one attempt and returns 0. Otherwise it
 * returns the milliseconds until the sender may try again. `sender` is an IP address or a user's
 * id. Only the first 8 bytes of `sender` are used, so all IPv6 addresses in one /64 network share a
 * counter. */
uint64_t people_throttle_take(struct people_throttle *t, struct proto_str sender, uint64_t now_ms);
/* Refunds the attempt that people_throttle_take counted at the time taken_ms. */
void people_throttle_return(struct people_throttle *t, struct proto_str sender, uint64_t taken_ms);

#endif
