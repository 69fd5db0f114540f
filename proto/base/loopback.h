/* SPDX-License-Identifier: Apache-2.0
 * Detects host names that resolve to a loopback address by accident. Debian's /etc/hosts gives a
 * machine's own name the address 127.0.1.1. A program that listens on that name cannot be reached
 * from other machines. These functions ask the resolver, so they may block.
 */
#ifndef HOLDFAST_PROTO_BASE_LOOPBACK_H
#define HOLDFAST_PROTO_BASE_LOOPBACK_H

#include <stdbool.h>
#include <stdint.h>

/* Returns whether the host (a name or an IP address) resolves to a loopback address. Returns false
 * if it does not resolve. */
bool base_is_loopback(const char *host);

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
