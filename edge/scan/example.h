/* SPDX-License-Identifier: Apache-2.0
 * Recognizes IP and email addresses that belong to no person: those of reserved networks, example
 * domains and mailing lists. A scan for personal data does not report such addresses if its option
 * `spare_examples` is set.
 */
#ifndef HOLDFAST_EDGE_SCAN_EXAMPLE_H
#define HOLDFAST_EDGE_SCAN_EXAMPLE_H

#include "edge/scan/mailbox.h"

bool scan_is_reserved_ipv4(const uint8_t address[4]);
bool scan_is_reserved_ipv6(const uint8_t address[16]);

/* Returns whether the host is a reserved or example one. `host` is a domain, an IPv4 address, or an
 * IPv6 address without brackets. */
bool scan_is_example_host(struct scan_text host);
bool scan_is_example_mailbox(struct scan_text text, struct scan_mailbox mailbox);

#endif
