/* SPDX-License-Identifier: Apache-2.0
 * Defines which hosts are on loopback, and detects host names that resolve to loopback by accident.
 * Debian's /etc/hosts gives a machine's own name the address 127.0.1.1. A program that listens on
 * that name cannot be reached from other machines.
 */
#ifndef HOLDFAST_PROTO_BASE_LOOPBACK_H
#define HOLDFAST_PROTO_BASE_LOOPBACK_H

#include <netinet/in.h>
#include <stdbool.h>
#include <stdint.h>

/* Returns whether the host is "localhost", ::1 or an address in 127.0.0.0/8, also in its IPv6 form.
 * The host has no brackets. The resolver is not asked. */
bool base_is_loopback(const char *host);
/* The same for an address in binary. An IPv4 address is in its IPv6 form. */
bool base_address_is_loopback(const struct in6_addr *address);

/* The remaining functions ask the resolver, so they may block. */

/* Returns whether the host (a name or an IP address) resolves to a loopback address. Returns false
 * if it does not resolve. */
bool base_resolves_to_loopback(const char *host);

/* Returns whether the host is a name, other than "localhost", that resolves to a loopback
 * address. */
bool base_is_loopback_name(const char *host);

/* Prints a warning through base_conf_tell() if a listener on `host` would probably bind to a
 * loopback address by accident. `key` names the configuration setting to fix, such as
 * "[node] metrics". Set `needed` if other machines must reach the listener. If `needed` is false,
 * the function warns only if `host` is the machine's own name, or a name that resolves to
 * 127.0.1.1. */
void base_warn_of_loopback(const char *key, const char *host, uint16_t port, bool needed);

#endif
