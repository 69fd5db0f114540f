/* SPDX-License-Identifier: Apache-2.0 */
#include "proto/base/range.h"

#include <arpa/inet.h>
#include <ctype.h>
#include <stdlib.h>
#include <string.h>

void base_range_map_v4(const void *v4, uint8_t out[16])
{
    memmove(out + 12, v4, 4); /* `v4` may point into `out`. */
    memset(out, 0, 10);
    memset(out + 10, 0xff, 2);
}

bool base_range_read(struct base_range *r, const char *text)
{
    char address[INET6_ADDRSTRLEN] = "", *end = NULL;
    uint8_t v4[4];
    unsigned fixed_bits = 0;
    const size_t n = strcspn(text, "/");
    if (n >= sizeof address)
        return false;
    memcpy(address, text, n);
    if (inet_pton(AF_INET, address, v4) == 1) {
        base_range_map_v4(v4, r->first);
        fixed_bits = BASE_RANGE_V4_BITS;
    } else if (inet_pton(AF_INET6, address, r->first) != 1) {
        return false;
    }
    r->bits = 128;
    if (text[n] == '\0')
        return true;
    const unsigned long bits = strtoul(text + n + 1, &end, 10);
    r->bits = fixed_bits + (unsigned)bits;
    return isdigit((unsigned char)text[n + 1]) && *end == '\0' && bits <= 128 - fixed_bits;
}

bool base_range_contains(const struct base_range *r, const uint8_t address[16])
{
    const unsigned whole = r->bits / 8, rest = r->bits % 8;
    return memcmp(r->first, address, whole) == 0 &&
           (rest == 0 || ((r->first[whole] ^ address[whole]) >> (8 - rest)) == 0);
}
