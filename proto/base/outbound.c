/* SPDX-License-Identifier: Apache-2.0 */
#include "proto/base/outbound.h"

#include "proto/base/hosts.h"

#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

bool base_outbound_is_set(const struct base_outbound *o)
{
    return o->proxy.url[0] != '\0' || o->extra_ca[0] != '\0' || o->from_environment;
}

bool base_outbound_is_local(const struct base_url *url)
{
    /* "localhost" stands here for its subdomains, and for its form with a final dot. */
    static const char local[] = "localhost, 0.0.0.0, ::, 169.254.0.0/16, fe80::/10, "
                                "fd00:ec2::/32, metadata.google.internal";
    return base_url_is_loopback(url) || base_hosts_match(local, url, BASE_HOSTS_DOMAINS);
}

bool base_outbound_is_proxied(const struct base_outbound *o, const struct base_url *url)
{
    return o->proxy.url[0] != '\0' && !base_outbound_is_local(url) &&
           !base_hosts_match(o->no_proxy, url, BASE_HOSTS_DOMAINS);
}

__attribute__((format(printf, 1, 2))) static void warn(const char *format, ...)
{
    char text[BASE_CONF_ERROR];
    va_list values;
    va_start(values, format);
    (void)vsnprintf(text, sizeof text, format, values);
    va_end(values);
    base_conf_tell(text);
}

/* An entry is not quoted, because it may be a proxy's URL in the wrong place. */
void base_outbound_except(struct base_outbound *o, const char *list, const char *source)
{
    char entry[BASE_HOSTS_ENTRY_MAX];
    for (unsigned number = 1; base_hosts_next(&list, entry); number++) {
        if (base_hosts_kind_of(entry) == BASE_HOSTS_INVALID) {
            warn("%s: entry %u is ignored: expected a name, an address or a range, as in "
                 "example.com,10.0.0.0/8",
                 source, number);
            continue;
        }
        size_t used = strlen(o->no_proxy);
        if (used > 0)
            used++;
        if (used + strlen(entry) > BASE_NO_PROXY_MAX) {
            warn("%s: entry %u and all later ones are ignored: the list has more than %d bytes",
                 source, number, BASE_NO_PROXY_MAX);
            return;
        }
        if (used > 0)
            o->no_proxy[used - 1] = ',';
        memcpy(o->no_proxy + used, entry, strlen(entry) + 1);
    }
}

/* ---- the environment ---- */

static const char *value_of(const char *name)
{
    const char *value = getenv(name);
    return value != NULL ? value : "";
}

static const char *first_with_value(const char *name, const char *other_name)
{
    if (*value_of(name) != '\0')
        return name;
    return *value_of(other_name) != '\0' ? other_name : NULL;
}

const char *base_outbound_variable(void)
{
    return first_with_value("https_proxy", "HTTPS_PROXY");
}

void base_outbound_take_proxy_variable(struct base_outbound *o)
{
    const char *name = base_outbound_variable();
    if (name != NULL && !base_proxy_parse(&o->proxy, value_of(name)))
        warn("$%s is ignored: " BASE_PROXY_EXPECTED, name);
}

void base_outbound_take_no_proxy_variable(struct base_outbound *o)
{
    const char *name = first_with_value("no_proxy", "NO_PROXY");
    if (name != NULL && o->proxy.url[0] != '\0')
        base_outbound_except(o, value_of(name), name);
}

/* ---- the section ---- */

int base_outbound_read(struct base_outbound *o, struct base_conf *conf, char error[BASE_CONF_ERROR])
{
    char *extra_ca = NULL;
    int rc = base_proxy_read(&o->proxy, conf, BASE_OUTBOUND, error);
    if (rc == 0)
        rc = base_conf_bool(conf, BASE_OUTBOUND, "from_environment", &o->from_environment, error);
    if (rc == 0)
        rc = base_conf_path_of(conf, BASE_OUTBOUND, "extra_ca", false, &extra_ca, error);
    if (rc < 0)
        return rc;
    if (extra_ca != NULL)
        (void)snprintf(o->extra_ca, sizeof o->extra_ca, "%s", extra_ca);
    free(extra_ca);
    const char *exceptions = base_conf_get(conf, BASE_OUTBOUND, "no_proxy");
    if (exceptions != NULL)
        base_outbound_except(o, exceptions, "[outbound] no_proxy");
    if (o->from_environment && o->proxy.url[0] == '\0')
        base_outbound_take_proxy_variable(o);
    if (o->from_environment)
        base_outbound_take_no_proxy_variable(o);
    return 0;
}
