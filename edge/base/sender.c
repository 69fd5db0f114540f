/* SPDX-License-Identifier: Apache-2.0 */
#include "edge/base/sender.h"

#include "proto/base/conf.h"
#include "proto/http/request.h"

#include <arpa/inet.h>
#include <string.h>
#include <strings.h>

static const uint8_t mapped[12] = {[10] = 0xff, [11] = 0xff}; /* an IPv4 address in IPv6 */

/* ip is written on success only. */
static bool parse(const char *text, uint8_t ip[16])
{
    if (inet_pton(AF_INET, text, ip + sizeof mapped) != 1)
        return inet_pton(AF_INET6, text, ip) == 1;
    memcpy(ip, mapped, sizeof mapped);
    return true;
}

/* Some proxies add the port. */
static bool parse_hop(const char *p, size_t n, uint8_t ip[16])
{
    char text[64] = "", host[sizeof text];
    uint16_t port;
    memcpy(text, p, n < sizeof text ? n : 0);
    return parse(text, ip) ||
           (base_address_split(text, host, sizeof host, &port) && parse(host, ip));
}

/* Goes back through one field. true: it names only proxies. */
static bool go_back(const char *list, const struct address_list *proxies, uint8_t ip[16])
{
    size_t end = strlen(list);
    while (end > 0) {
        size_t start = end;
        while (start > 0 && strchr(", \t", list[start - 1]) == NULL)
            start--;
        if (start < end &&
            !(parse_hop(list + start, end - start, ip) && address_list_has(proxies, ip)))
            return false;
        end = start > 0 ? start - 1 : 0;
    }
    return true;
}

uint8_t edge_sender(const struct http_request *req, const struct address_list *proxies,
                    uint8_t ip[16])
{
    if (!parse(http_request_peer(req), ip))
        return 0;
    for (size_t i = address_list_has(proxies, ip) ? http_request_header_count(req) : 0; i > 0;
         i--) {
        const char *name, *value;
        http_request_header_at(req, i - 1, &name, &value);
        if (strcasecmp(name, "x-forwarded-for") == 0 && !go_back(value, proxies, ip))
            break;
    }
    if (memcmp(ip, mapped, sizeof mapped) != 0)
        return 16;
    memcpy(ip, ip + sizeof mapped, 4);
    return 4;
}
