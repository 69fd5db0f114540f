/* SPDX-License-Identifier: Apache-2.0 */
#include "proto/base/hosts.h"

#include "proto/base/conf.h"
#include "proto/base/range.h"
#include "proto/base/str.h"

#include <ctype.h>
#include <stdio.h>

enum { NAME_MAX_BYTES = 253 };

struct host {
    enum base_hosts_kind kind;
    char name[BASE_HOSTS_ENTRY_MAX];
    bool has_wildcard;
    struct base_range range;
    uint16_t port; /* 0: any */
};

/* A resolver takes a text that ends with a number, such as 10.1, for an address. */
static bool is_name(const char *text)
{
    const char *last_label = text;
    for (const char *p = text; *p != '\0'; p++) {
        if (*p == '.' && p > last_label)
            last_label = p + 1;
        else if (!isalnum((unsigned char)*p) && *p != '-' && *p != '_')
            return false;
    }
    return isalpha((unsigned char)*last_label) && strlen(text) <= NAME_MAX_BYTES;
}

static struct host read_host(const char *text)
{
    struct host h = {.kind = BASE_HOSTS_RANGE};
    if (base_range_read(&h.range, text))
        return h;
    if (text[0] == '[' && base_ends_with(text, "]"))
        (void)snprintf(h.name, sizeof h.name, "%.*s", (int)strlen(text) - 2, text + 1);
    else if (!base_address_split(text, h.name, sizeof h.name, &h.port))
        (void)snprintf(h.name, sizeof h.name, "%s", text);
    if (base_range_read(&h.range, h.name))
        return h;
    if (base_ends_with(h.name, "."))
        h.name[strlen(h.name) - 1] = '\0';
    h.kind = text[0] != '[' && is_name(h.name) ? BASE_HOSTS_NAME : BASE_HOSTS_INVALID;
    return h;
}

static struct host read_entry(const char *text)
{
    if (strcmp(text, "*") == 0)
        return (struct host){.kind = BASE_HOSTS_ALL};
    if (text[0] != '.' && !base_starts_with(text, "*."))
        return read_host(text);
    struct host h = read_host(strchr(text, '.') + 1);
    h.has_wildcard = true;
    return h;
}

static bool is_subdomain(const char *name, const char *domain)
{
    const size_t n = strlen(name), m = strlen(domain);
    return n > m && name[n - m - 1] == '.' && strcasecmp(name + n - m, domain) == 0;
}

static bool matches(const struct host *entry, const struct host *host, enum base_hosts_rule rule)
{
    if (entry->kind == BASE_HOSTS_ALL)
        return true;
    if (entry->kind == BASE_HOSTS_INVALID || entry->kind != host->kind)
        return false;
    if (entry->port != 0 && entry->port != host->port)
        return false;
    if (entry->kind == BASE_HOSTS_RANGE)
        return base_range_contains(&entry->range, host->range.first);
    if (is_subdomain(host->name, entry->name))
        return entry->has_wildcard || rule == BASE_HOSTS_DOMAINS;
    if (strcasecmp(host->name, entry->name) == 0)
        return !entry->has_wildcard || rule == BASE_HOSTS_DOMAINS;
    return false;
}

bool base_hosts_next(const char **list, char entry[BASE_HOSTS_ENTRY_MAX])
{
    static const char separators[] = ", \t\r\n";
    *list += strspn(*list, separators);
    const size_t n = strcspn(*list, separators);
    const size_t kept = MIN(n, BASE_HOSTS_ENTRY_MAX - 1); /* A cut entry is too long to be valid. */
    memcpy(entry, *list, kept);
    entry[kept] = '\0';
    *list += n;
    return n > 0;
}

enum base_hosts_kind base_hosts_kind_of(const char *entry)
{
    return read_entry(entry).kind;
}

bool base_hosts_match(const char *list, const struct base_url *url, enum base_hosts_rule rule)
{
    char text[BASE_HOSTS_ENTRY_MAX];
    struct host host = read_host(url->host);
    host.port = url->port;
    while (base_hosts_next(&list, text)) {
        const struct host entry = read_entry(text);
        if (matches(&entry, &host, rule))
            return true;
    }
    return false;
}
