/* SPDX-License-Identifier: Apache-2.0
 * Detects host names that resolve to a loopback address by accident. Debian's /etc/hosts gives a
 * machine's own name the address 127.0.1.1. A program that listens on that name is not reached from
 * other machines.
 * These functions ask the resolver, so they may block.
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

/* Warns through base_conf_tell if listening on this host probably binds to loopback by accident.
 * `key` names the setting to fix, such as "[node] metrics". Set `needed` if other machines are
 * known to connect. If `needed` is false, only the machine's own name and names for 127.0.1.1 cause
 * a warning. */
void base_warn_of_loopback(const char *key, const char *host, uint16_t port, bool needed);

#endif
