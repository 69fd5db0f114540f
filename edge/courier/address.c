/* SPDX-License-Identifier: Apache-2.0 */
#include "edge/courier/address.h"

#include <arpa/inet.h>
#include <netinet/in.h>
#include <stdio.h>
#include <string.h>

/* Not reachable on the public internet, or not for everybody: IANA's registries of special
 * addresses. */
static const char not_public[] =
    "0.0.0.0/8, 10.0.0.0/8, 100.64.0.0/10, 127.0.0.0/8, 169.254.0.0/16, 172.16.0.0/12, "
    "192.0.0.0/24, 192.0.2.0/24, 192.88.99.0/24, 192.168.0.0/16, 198.18.0.0/15, 198.51.100.0/24, "
    "203.0.113.0/24, 224.0.0.0/3, "
    "168.63.129.16, " /* Azure's service for its virtual machines */
    "2001::/23, 2001:db8::/32, 3fff::/20";

/* false: neither IPv4 nor IPv6. */
static bool bytes_of(const struct sockaddr *a, uint8_t out[16])
{
    static const uint8_t nat64[12] = {0x00, 0x64, 0xff, 0x9b}; /* 64:ff9b::/96 */
    if (a->sa_family == AF_INET) {
        base_range_map_v4(&((const struct sockaddr_in *)(const void *)a)->sin_addr, out);
        return true;
    }
    if (a->sa_family != AF_INET6)
        return false;
    memcpy(out, &((const struct sockaddr_in6 *)(const void *)a)->sin6_addr, 16);
    if (memcmp(out, nat64, sizeof nat64) == 0) /* leads to an IPv4 address */
        base_range_map_v4(out + 12, out);
    else if (out[0] == 0x20 && out[1] == 0x02) /* 2002::/16 (6to4), too */
        base_range_map_v4(out + 2, out);
    return true;
}

bool address_list_read(struct address_list *l, const char *text)
{
    char copy[ADDRESS_RANGES_MAX * 48], *rest = NULL;
    l->n = 0;
    if ((size_t)snprintf(copy, sizeof copy, "%s", text) >= sizeof copy)
        return false;
    for (char *item = strtok_r(copy, ", ", &rest); item != NULL; item = strtok_r(NULL, ", ", &rest))
        if (l->n == ADDRESS_RANGES_MAX || !base_range_read(&l->range[l->n++], item))
            return false;
    return true;
}

bool address_list_has(const struct address_list *l, const uint8_t a[16])
{
    for (unsigned i = 0; i < l->n; i++)
        if (base_range_contains(&l->range[i], a))
            return true;
    return false;
}

bool address_is_listed(const struct address_list *l, const struct sockaddr *address)
{
    uint8_t a[16];
    return bytes_of(address, a) && address_list_has(l, a);
}

bool address_is_public(const struct sockaddr *address)
{
    static const struct base_range v4 = {.first = {[10] = 0xff, [11] = 0xff},
                                         .bits = BASE_RANGE_V4_BITS};
    static const struct base_range global = {.first = {0x20}, .bits = 3}; /* 2000::/3 */
    struct address_list special;
    uint8_t a[16];
    return bytes_of(address, a) &&
           (base_range_contains(&v4, a) || base_range_contains(&global, a)) &&
           address_list_read(&special, not_public) && !address_list_has(&special, a);
}
