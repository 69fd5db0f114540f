/* SPDX-License-Identifier: Apache-2.0 */
#include "edge/probe/authorities.h"

#include "edge/base/config.h"
#include "edge/fetch/trust.h"

#include <stdio.h>

const char *probe_authorities_fault(const char *file)
{
    return file != NULL && *file != '\0' ? fetch_trust_file_fault(file) : NULL;
}

static void warn(const char *section, const char *key, const char *file)
{
    const char *fault = probe_authorities_fault(file);
    if (fault != NULL)
        (void)fprintf(stderr, "holdfast-edge: warning: [%s] %s: %s: %s\n", section, key, file,
                      fault);
}

static void warn_of_server(const char *kind, const struct edge_provider *provider)
{
    char section[PROTO_NAME_MAX + 32];
    (void)snprintf(section, sizeof section, "%s %s", kind, provider->name);
    warn(section, "ca", provider->server.ca_file);
    warn(section, "proxy_ca", provider->server.proxy.ca_file);
    if (provider->credential != NULL)
        warn(section, "token_ca", provider->credential->token_server.ca_file);
}

void probe_authorities_warn(const struct edge_config *config)
{
    for (unsigned i = 0; i < config->targets.n_providers; i++)
        warn_of_server("provider", &config->targets.providers[i]);
    for (unsigned i = 0; i < config->guard.n_moderators; i++)
        warn_of_server("moderator", &config->guard.moderators[i].provider);
    warn("courier", "ca", config->courier.ca_file);
    warn(BASE_OUTBOUND, "extra_ca", config->outbound.extra_ca);
    warn(BASE_OUTBOUND, "proxy_ca", config->outbound.proxy.ca_file);
}
