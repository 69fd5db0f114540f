/* SPDX-License-Identifier: Apache-2.0
 * Ranges of IP addresses. An address has 16 bytes, and an IPv4 address is ::ffff:a.b.c.d.
 */
#ifndef HOLDFAST_PROTO_BASE_RANGE_H
#define HOLDFAST_PROTO_BASE_RANGE_H

#include <stdbool.h>
#include <stdint.h>

enum { BASE_RANGE_V4_BITS = 96 }; /* The bits before an IPv4 address. */

struct base_range {
    uint8_t first[16];
    unsigned bits; /* of 128 */
};

void base_range_map_v4(const void *v4, uint8_t out[16]);
/* Reads "127.0.0.1", "10.1.0.0/16" or "fd00::/8". Returns false for any other text. */
bool base_range_read(struct base_range *r, const char *text);
bool base_range_contains(const struct base_range *r, const uint8_t address[16]);

#endif
