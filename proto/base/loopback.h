/* SPDX-License-Identifier: Apache-2.0
 * Names that lead to loopback by accident. Debian's /etc/hosts gives a machine's own name the
 * address 127.0.1.1. A program that listens on that name is not reached from other machines.
 * These functions ask the resolver, so they may block.
 */
#ifndef HOLDFAST_PROTO_BASE_LOOPBACK_H
#define HOLDFAST_PROTO_BASE_LOOPBACK_H

#include <stdbool.h>
#include <stdint.h>

/* Whether the host, a name or an address, is on loopback. One that does not resolve is not. */
bool base_is_loopback(const char *host);

/* Whether the host is a name that leads to loopback, and is not "localhost". */
bool base_is_loopback_name(const char *host);

/* Warns (base_conf_tell) if a program that listens on this host is probably on loopback by accident.
 * key: the setting that mends it, as "[node] metrics". needed: other machines are known to call.
 * Without that, only the machine's own name and the address 127.0.1.1 get a warning. */
void base_warn_of_loopback(const char *key, const char *host, uint16_t port, bool needed);

#endif
