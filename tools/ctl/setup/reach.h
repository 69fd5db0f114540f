/* SPDX-License-Identifier: Apache-2.0
 * Addresses: whether this machine can listen on one, and what answers at one.
 */
#ifndef HOLDFAST_TOOLS_CTL_SETUP_REACH_H
#define HOLDFAST_TOOLS_CTL_SETUP_REACH_H

#include "tools/ctl/setup/disk.h"

enum { REACH_HOST_MAX = 254, REACH_WHY_MAX = 256 };

/* As the edge has it: only there it serves the dashboard without TLS. */
bool reach_is_loopback(const char *host);
/* 0.0.0.0 or :: */
bool reach_is_any(const char *host);
/* Whether the text is an IP address or a DNS name that a certificate can have. */
bool reach_is_host(const char *text);
/* NULL if a server could listen there now; else the cause. */
const char *reach_cannot_listen(const char *host, uint16_t port);
/* Returns `prefix`, such as "https://", and then HOST:PORT. An IPv6 address gets brackets. */
struct disk_path reach_address(const char *prefix, const char *host, uint16_t port);
/* The host of a URL, without brackets. false: it has none. */
bool reach_host_of(const char *url, char host[REACH_HOST_MAX]);

struct reach_get {
    const char *url;
    const char *key; /* sent as a bearer token; NULL: none */
    bool own;        /* this machine's edge, to which nothing is told: any certificate will do */
    const char *authorities; /* a PEM file; NULL: the system's */
    bool *untrusted;         /* set to whether the server's certificate was refused; may be NULL */
};
/* The body of an answer with status 200, to be freed. NULL: `why` has the cause. It uses no proxy,
 * and takes at most 5 seconds. */
char *reach_get(struct reach_get get, char why[REACH_WHY_MAX]);

#endif
