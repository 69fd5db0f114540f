/* SPDX-License-Identifier: Apache-2.0
 * These are the network helpers of `holdfastctl setup`. They check addresses, and fetch a URL with
 * HTTP GET. The *edge* is Holdfast's gateway process.
 */
#ifndef HOLDFAST_TOOLS_CTL_HOST_REACH_H
#define HOLDFAST_TOOLS_CTL_HOST_REACH_H

#include "tools/ctl/host/disk.h"

enum { REACH_HOST_MAX = 254, REACH_WHY_MAX = 256 };

/* Returns whether the host is one of the names that every web certificate has: 127.0.0.1, ::1 or
 * localhost. A listener on any other address counts as opened, and gets TLS and that name in its
 * certificate. Whether a secret may travel without TLS is for base_is_loopback to say. */
bool reach_is_localhost(const char *host);
/* Returns whether the host is the wildcard address 0.0.0.0 or ::. */
bool reach_is_any(const char *host);
/* Returns whether a listener on :: gets both IPv6 and IPv4 on this machine. */
bool reach_is_dual_stack(void);
/* Returns the widest wildcard address of this machine: :: with a dual stack, or else 0.0.0.0. */
const char *reach_any(void);
/* Returns the address by which this machine calls its own listener on `listen`. */
const char *reach_local(const char *listen);
bool reach_is_ip(const char *text);
/* Returns whether the text is an IP address or a DNS name that is valid in a certificate. */
bool reach_is_host(const char *text);
/* Returns why a server cannot listen on this host and port now, or NULL if it can. */
const char *reach_cannot_listen(const char *host, uint16_t port);
/* Returns whether HOST:PORT accepts a TCP connection. It waits 2 seconds for each IP address. */
bool reach_is_open(const char *address);
/* Returns `prefix`, such as "https://", and then HOST:PORT. An IPv6 address gets brackets. */
struct disk_path reach_address(const char *prefix, const char *host, uint16_t port);
/* Copies the host of a URL, without IPv6 brackets. Returns false if the URL has no host. */
bool reach_host_of(const char *url, char host[REACH_HOST_MAX]);

struct reach_get {
    const char *url;
    /* This API key is sent as a bearer token, unless it is NULL. */
    const char *key;
    /* If true, the server's certificate is not verified. Use this only if the request goes to the
     * edge on this machine and contains no secret. */
    bool own;
    const char *authorities; /* This PEM file has the CAs to trust. NULL means the system's CAs. */
    /* If not NULL, this receives whether the server's certificate was rejected. */
    bool *untrusted;
    const struct base_outbound *outbound; /* NULL: no proxy is used. */
};
/* Sends a GET request, and waits at most 5 seconds. For status 200 it returns the
 * body, which the caller must free. Otherwise it returns NULL and writes the cause to `why`. */
char *reach_get(struct reach_get get, char why[REACH_WHY_MAX]);

#endif
