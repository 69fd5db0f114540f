/* SPDX-License-Identifier: Apache-2.0
 * To which addresses a webhook may lead. Customers choose its URL, so the name in it could lead to
 * this machine, to the network around it, or to the cloud's metadata service. Only addresses of the
 * public internet are allowed, and ranges that the operator lists.
 */
#ifndef HOLDFAST_EDGE_COURIER_ADDRESS_H
#define HOLDFAST_EDGE_COURIER_ADDRESS_H

#include "proto/base/range.h"

#include <stdbool.h>
#include <stdint.h>
#include <sys/socket.h>

enum { ADDRESS_RANGES_MAX = 32 };

struct address_list {
    struct base_range range[ADDRESS_RANGES_MAX];
    unsigned n;
};

/* Reads "127.0.0.1, 10.1.0.0/16, fd00::/8". false: it is no such list, or too long. */
bool address_list_read(struct address_list *l, const char *text);
bool address_is_listed(const struct address_list *l, const struct sockaddr *address);
/* The same for the 16 bytes of an address, as in a range. */
bool address_list_has(const struct address_list *l, const uint8_t a[16]);
bool address_is_public(const struct sockaddr *address);

/* An address or a URL stands in header fields, which a line end would let it leave. */
static inline bool address_is_one_word(const char *text)
{
    while ((unsigned char)*text > ' ' && *text != 0x7f)
        text++;
    return *text == '\0';
}

#endif
