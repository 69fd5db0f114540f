/* SPDX-License-Identifier: Apache-2.0 */
#include "edge/courier/address.h"

#include <arpa/inet.h>
#include <netinet/in.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

enum { V4_BITS = 96 }; /* before an IPv4 address in ::ffff:0:0/96 */

/* Not reachable on the public internet, or not for everybody: IANA's registries of special
 * addresses. */
static const char not_public[] =
    "0.0.0.0/8, 10.0.0.0/8, 100.64.0.0/10, 127.0.0.0/8, 169.254.0.0/16, 172.16.0.0/12, "
    "192.0.0.0/24, 192.0.2.0/24, 192.88.99.0/24, 192.168.0.0/16, 198.18.0.0/15, 198.51.100.0/24, "
    "203.0.113.0/24, 224.0.0.0/3, "
    "168.63.129.16, " /* Azure's service for its virtual machines */
    "2001::/23, 2001:db8::/32, 3fff::/20";

static void from_v4(const void *v4, uint8_t out[16])
{
    memset(out, 0, 10);
    memset(out + 10, 0xff, 2);
    memcpy(out + 12, v4, 4);
}

/* false: neither IPv4 nor IPv6. */
static bool bytes_of(const struct sockaddr *a, uint8_t out[16])
{
    static const uint8_t nat64[12] = {0x00, 0x64, 0xff, 0x9b}; /* 64:ff9b::/96 */
    if (a->sa_family == AF_INET) {
        from_v4(&((const struct sockaddr_in *)(const void *)a)->sin_addr, out);
        return true;
    }
    if (a->sa_family != AF_INET6)
        return false;
    memcpy(out, &((const struct sockaddr_in6 *)(const void *)a)->sin6_addr, 16);
    if (memcmp(out, nat64, sizeof nat64) == 0) /* leads to an IPv4 address */
        from_v4(out + 12, out);
    else if (out[0] == 0x20 && out[1] == 0x02) /* 2002::/16 (6to4), too */
        from_v4(out + 2, out);
    return true;
}

static bool contains(const struct address_range *r, const uint8_t a[16])
{
    const unsigned whole = r->bits / 8, rest = r->bits % 8;
    return memcmp(r->first, a, whole) == 0 &&
           (rest == 0 || ((r->first[whole] ^ a[whole]) >> (8 - rest)) == 0);
}

static bool read_range(struct address_range *r, char *text)
{
    uint8_t v4[4];
    char *slash = strchr(text, '/'), *end = "";
    if (slash != NULL)
        *slash = '\0';
    const bool is_v4 = inet_pton(AF_INET, text, v4) == 1;
    const unsigned most = is_v4 ? 32 : 128;
    if (is_v4)
        from_v4(v4, r->first);
    else if (inet_pton(AF_INET6, text, r->first) != 1)
        return false;
    const unsigned long bits = slash != NULL ? strtoul(slash + 1, &end, 10) : most;
    r->bits = (unsigned)bits + (is_v4 ? V4_BITS : 0);
    return bits <= most && *end == '\0' && (slash == NULL || (slash[1] >= '0' && slash[1] <= '9'));
}

bool address_list_read(struct address_list *l, const char *text)
{
    char copy[ADDRESS_RANGES_MAX * 48], *rest = NULL;
    l->n = 0;
    if ((size_t)snprintf(copy, sizeof copy, "%s", text) >= sizeof copy)
        return false;
    for (char *item = strtok_r(copy, ", ", &rest); item != NULL; item = strtok_r(NULL, ", ", &rest))
        if (l->n == ADDRESS_RANGES_MAX || !read_range(&l->range[l->n++], item))
            return false;
    return true;
}

bool address_list_has(const struct address_list *l, const uint8_t a[16])
{
    for (unsigned i = 0; i < l->n; i++)
        if (contains(&l->range[i], a))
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
    static const struct address_range v4 = {.first = {[10] = 0xff, [11] = 0xff}, .bits = V4_BITS};
    static const struct address_range global = {.first = {0x20}, .bits = 3}; /* 2000::/3 */
    struct address_list special;
    uint8_t a[16];
    return bytes_of(address, a) && (contains(&v4, a) || contains(&global, a)) &&
           address_list_read(&special, not_public) && !address_list_has(&special, a);
}
