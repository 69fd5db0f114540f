/* SPDX-License-Identifier: Apache-2.0 */
#include "proto/base/loopback.h"

#include "proto/base/conf.h"

#include <arpa/inet.h>
#include <netdb.h>
#include <stdio.h>
#include <string.h>
#include <strings.h>
#include <unistd.h>

bool base_is_loopback(const char *host)
{
    struct in_addr v4;
    struct in6_addr v6;
    if (inet_pton(AF_INET, host, &v4) == 1)
        return ntohl(v4.s_addr) >> IN_CLASSA_NSHIFT == IN_LOOPBACKNET;
    if (inet_pton(AF_INET6, host, &v6) == 1)
        return base_address_is_loopback(&v6);
    return strcasecmp(host, "localhost") == 0;
}

bool base_address_is_loopback(const struct in6_addr *address)
{
    return IN6_IS_ADDR_LOOPBACK(address) ||
           (IN6_IS_ADDR_V4MAPPED(address) && address->s6_addr[12] == IN_LOOPBACKNET);
}

/* Whether any address of the host is on loopback: a listener may take just that one. */
static bool find_loopback(const char *host, int flags, char address[INET6_ADDRSTRLEN])
{
    const struct addrinfo hints = {.ai_flags = flags, .ai_socktype = SOCK_STREAM};
    struct addrinfo *found;
    bool loopback = false;
    if (getaddrinfo(host, NULL, &hints, &found) != 0)
        return false;
    for (const struct addrinfo *a = found; a && !loopback; a = a->ai_next)
        loopback = getnameinfo(a->ai_addr, a->ai_addrlen, address, INET6_ADDRSTRLEN, NULL, 0,
                               NI_NUMERICHOST) == 0 &&
                   base_is_loopback(address);
    freeaddrinfo(found);
    return loopback;
}

bool base_resolves_to_loopback(const char *host)
{
    char address[INET6_ADDRSTRLEN];
    return find_loopback(host, 0, address);
}

static bool find_by_name(const char *host, char address[INET6_ADDRSTRLEN])
{
    return !strcasestr(host, "localhost") && !find_loopback(host, AI_NUMERICHOST, address) &&
           find_loopback(host, 0, address);
}

bool base_is_loopback_name(const char *host)
{
    char address[INET6_ADDRSTRLEN];
    return find_by_name(host, address);
}

/* With its domain or without. */
static bool is_own_name(const char *host)
{
    char own[256] = "";
    const size_t n = strcspn(host, ".");
    return gethostname(own, sizeof own - 1) == 0 && strcspn(own, ".") == n &&
           strncasecmp(own, host, n) == 0;
}

void base_warn_of_loopback(const char *key, const char *host, uint16_t port, bool needed)
{
    char address[INET6_ADDRSTRLEN], text[768];
    if (!find_by_name(host, address) ||
        !(needed || is_own_name(host) || strcmp(address, "127.0.1.1") == 0))
        return;
    (void)snprintf(text, sizeof text,
                   "%.255s is %s on this machine, so other machines cannot reach port %u. Set "
                   "%.64s = 0.0.0.0:%u, or give that name its real address in /etc/hosts. If only "
                   "this machine is to call, write 127.0.0.1",
                   host, address, port, key, port);
    base_conf_tell(text);
}
