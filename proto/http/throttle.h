/* SPDX-License-Identifier: Apache-2.0
 * Limits how fast a long request body is read while the server has other clients. Slices alone do not
 * protect those: a fast sender keeps the loop's core busy, and so delays each step of their requests,
 * also in the other processes of the machine. The limit is about the speed of a gigabit network.
 */
#ifndef HOLDFAST_PROTO_HTTP_THROTTLE_H
#define HOLDFAST_PROTO_HTTP_THROTTLE_H

#include <stddef.h>
#include <stdint.h>
#include <sys/queue.h>
#include <uv.h>

enum {
    HTTP_THROTTLE_FROM = 1 << 20, /* A body is read at full speed up to this many bytes. */
    HTTP_THROTTLE_BYTES_PER_MS = 128 << 10,
};

struct http_throttle {
    uv_timer_t timer; /* It runs while `waiting` has entries. Its owner opens and closes it. */
    LIST_HEAD(, http_throttled) waiting;
};

/* The state of one connection. */
struct http_throttled {
    LIST_ENTRY(http_throttled) entry;
    struct http_transport *transport; /* It is set while the connection waits. */
    uint64_t ms;
    size_t bytes; /* So many were read in that millisecond. */
};

/* Counts n bytes of a long body. If they use up this millisecond's share, the transport reads no more
 * until the next one, and then gets on_gave_way. */
void http_throttle_count(struct http_throttle *throttle, struct http_throttled *one,
                         struct http_transport *transport, size_t n);
/* Call this before the transport is freed. */
void http_throttle_forget(struct http_throttled *one);

#endif
