/* SPDX-License-Identifier: Apache-2.0
 * Compares a URL's host with a list of hosts, without asking DNS.
 *
 * Commas or spaces separate a list's entries. An entry is a name or an address, each with an
 * optional port, a range of addresses, or "*" for all hosts. A name may begin with "." or "*.".
 * Names are case-insensitive, and a dot at their end does not count.
 */
#ifndef HOLDFAST_PROTO_BASE_HOSTS_H
#define HOLDFAST_PROTO_BASE_HOSTS_H

#include "proto/base/url.h"

enum { BASE_HOSTS_ENTRY_MAX = 272 }; /* The longest name, with a wildcard and a port, fits. */

enum base_hosts_kind { BASE_HOSTS_INVALID, BASE_HOSTS_ALL, BASE_HOSTS_NAME, BASE_HOSTS_RANGE };

enum base_hosts_rule {
    BASE_HOSTS_EXACT,   /* "a.com" matches only itself, and "*.a.com" only its subdomains. */
    BASE_HOSTS_DOMAINS, /* Both match a.com and its subdomains, as in curl's no_proxy. */
};

/* Takes the next entry from *list. Returns false at the list's end. */
bool base_hosts_next(const char **list, char entry[BASE_HOSTS_ENTRY_MAX]);
enum base_hosts_kind base_hosts_kind_of(const char *entry);
/* A host that is neither an address nor a plain ASCII name matches only "*". */
bool base_hosts_match(const char *list, const struct base_url *url, enum base_hosts_rule rule);

#endif
