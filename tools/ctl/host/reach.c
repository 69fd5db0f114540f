/* SPDX-License-Identifier: Apache-2.0 */
#include "tools/ctl/host/reach.h"

#include "proto/base/shipped.h"
#include "proto/base/url.h"
#include "proto/base/web_page.h"
#include "tools/ctl/init.h"
#include "tools/request/request.h"

#include <arpa/inet.h>
#include <errno.h>
#include <netdb.h>
#include <stdlib.h>
#include <unistd.h>

enum { CONNECT_S = 2, GET_MS = 5000, RESPONSE_MAX = DISK_FILE_MAX + (16 << 10) };

bool reach_is_localhost(const char *host)
{
    return strcmp(host, "127.0.0.1") == 0 || strcmp(host, "::1") == 0 ||
           strcmp(host, "localhost") == 0;
}

bool reach_is_any(const char *host)
{
    return strcmp(host, "0.0.0.0") == 0 || strcmp(host, "::") == 0;
}

bool reach_is_dual_stack(void)
{
    int only_six = 1;
    socklen_t size = sizeof only_six;
    const int fd = socket(AF_INET6, SOCK_STREAM | SOCK_CLOEXEC, 0);
    if (fd < 0)
        return false;
    (void)getsockopt(fd, IPPROTO_IPV6, IPV6_V6ONLY, &only_six, &size);
    (void)close(fd);
    return !only_six;
}

const char *reach_any(void)
{
    return reach_is_dual_stack() ? "::" : "0.0.0.0";
}

/* A machine can listen on :: although IPv6 is turned off, and then has no ::1. */
const char *reach_local(const char *listen)
{
    if (!reach_is_any(listen))
        return listen;
    if (strchr(listen, ':') && !reach_is_dual_stack())
        return "::1";
    return "127.0.0.1";
}

bool reach_is_ip(const char *text)
{
    struct in6_addr ip;
    return inet_pton(AF_INET, text, &ip) == 1 || inet_pton(AF_INET6, text, &ip) == 1;
}

bool reach_is_host(const char *text)
{
    struct in6_addr six;
    const size_t n = strspn(text, "abcdefghijklmnopqrstuvwxyz0123456789.-");
    if (inet_pton(AF_INET6, text, &six) == 1)
        return true;
    return n > 0 && n < REACH_HOST_MAX && text[n] == '\0' && !strchr(".-", text[0]) &&
           !strchr(".-", text[n - 1]) && !strstr(text, "..");
}

const char *reach_cannot_listen(const char *host, uint16_t port)
{
    struct addrinfo *list = NULL, hints = {.ai_socktype = SOCK_STREAM};
    const int unknown = getaddrinfo(host, disk_format("%u", port).text, &hints, &list);
    if (unknown)
        return gai_strerror(unknown);
    const int fd = socket(list->ai_family, SOCK_STREAM | SOCK_CLOEXEC, 0);
    const bool can = fd >= 0 &&
                     setsockopt(fd, SOL_SOCKET, SO_REUSEADDR, &(int){1}, sizeof(int)) == 0 &&
                     bind(fd, list->ai_addr, list->ai_addrlen) == 0;
    const char *why = can                      ? NULL
                      : errno == EADDRINUSE    ? "the port is in use"
                      : errno == EADDRNOTAVAIL ? "that is no address of this machine"
                                               : strerror(errno);
    if (fd >= 0)
        (void)close(fd);
    freeaddrinfo(list);
    return why;
}

static bool accepts(const struct addrinfo *a)
{
    const struct timeval patience = {.tv_sec = CONNECT_S}; /* It also limits connect(). */
    const int fd = socket(a->ai_family, SOCK_STREAM | SOCK_CLOEXEC, 0);
    if (fd < 0)
        return false;
    (void)setsockopt(fd, SOL_SOCKET, SO_SNDTIMEO, &patience, sizeof patience);
    const bool connected = connect(fd, a->ai_addr, a->ai_addrlen) == 0;
    (void)close(fd);
    return connected;
}

bool reach_is_open(const char *address)
{
    struct addrinfo *list = NULL, hints = {.ai_socktype = SOCK_STREAM};
    char host[REACH_HOST_MAX];
    uint16_t port;
    if (!base_address_split(address, host, sizeof host, &port) ||
        getaddrinfo(host, disk_format("%u", port).text, &hints, &list) != 0)
        return false;
    bool open = false;
    for (const struct addrinfo *a = list; a && !open; a = a->ai_next)
        open = accepts(a);
    freeaddrinfo(list);
    return open;
}

struct disk_path reach_address(const char *prefix, const char *host, uint16_t port)
{
    struct disk_path address;
    init_address(address.text, sizeof address.text, host, port);
    return disk_format("%s%s", prefix, address.text);
}

bool reach_host_of(const char *url, char host[REACH_HOST_MAX])
{
    struct base_url parsed;
    return base_url_parse(&parsed, url) &&
           snprintf(host, REACH_HOST_MAX, "%s", parsed.host) < REACH_HOST_MAX;
}

static bool send_get(struct request *r, const struct reach_get *get, char why[REACH_WHY_MAX])
{
    const char *authorities = get->authorities ? get->authorities : base_shipped_authorities();
    (void)request_set_url(r, get->url);
    if (authorities)
        request_trust(r, authorities, REQUEST_CAS_USUAL);
    if (get->outbound && !request_set_outbound(r, get->outbound)) {
        (void)snprintf(why, REACH_WHY_MAX, "no memory");
        return false;
    }
    if (get->key)
        request_set_token(r, get->key);
    const enum request_outcome outcome = request_send(r, &(struct request_message){0});
    if (get->untrusted)
        *get->untrusted = outcome == REQUEST_UNTRUSTED || outcome == REQUEST_BAD_CA_FILE;
    if (outcome != REQUEST_ANSWERED)
        (void)snprintf(why, REACH_WHY_MAX, "%s", r->cause);
    else if (base_is_block_page(r->status, base_buf_at(&r->response), base_buf_len(&r->response)))
        (void)snprintf(why, REACH_WHY_MAX, "status %ld: " BASE_WEB_PAGE_CAUSE, r->status);
    else if (r->status != 200)
        (void)snprintf(why, REACH_WHY_MAX, "status %ld", r->status);
    return outcome == REQUEST_ANSWERED && r->status == 200;
}

char *reach_get(struct reach_get get, char why[REACH_WHY_MAX])
{
    struct request r = {.total_ms = GET_MS,
                        .is_direct = true,
                        .is_unverified = get.own,
                        .response.limit = RESPONSE_MAX};
    char *text = NULL;
    const char *error = request_open(&r) ? NULL : "no memory";
    if (!error && send_get(&r, &get, why)) {
        text = strndup(r.response.base ? r.response.base : "", r.response.end);
        if (!text)
            error = "no memory";
    }
    if (error)
        (void)snprintf(why, REACH_WHY_MAX, "%s", error);
    request_close(&r);
    return text;
}
