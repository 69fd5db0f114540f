/* SPDX-License-Identifier: Apache-2.0
 * The functions of preset.h that look at a URL's host. They need the URL parser, and so stand apart
 * from the table of presets, which a node links.
 */
#include "proto/provider/preset.h"

#include "proto/base/url.h"
#include "proto/text/str.h"

#include <strings.h>

static bool has_domain_of(const struct provider_preset *preset, const char *host)
{
    const size_t n = strlen(host);
    for (struct proto_str list = proto_str_of(preset->domains); list.n > 0;) {
        const struct proto_str domain = proto_str_take(&list, ' ');
        if (domain.n == n && strncasecmp(domain.p, host, n) == 0)
            return true;
    }
    return false;
}

const struct provider_preset *provider_plain_host(const char *name, const char *kind,
                                                  const char *base_url)
{
    const struct provider_preset *of_kind = provider_preset_named(kind);
    if (of_kind == NULL || of_kind->price_prefix != NULL)
        return NULL;
    struct base_url url;
    (void)base_url_parse(&url, base_url);
    for (const struct provider_preset *p = provider_presets; p->name != NULL; p++)
        if (provider_preset_is_plain(p) && has_domain_of(p, url.host))
            return p;
    const struct provider_preset *named = provider_preset_named(name);
    if (of_kind == &provider_presets[PRESET_other] && named != NULL &&
        provider_preset_is_plain(named))
        return named;
    return NULL;
}

bool provider_reports_cost(const char *kind, const char *base_url)
{
    const struct provider_preset *preset = provider_plain_host("", kind, base_url);
    if (preset == NULL)
        preset = provider_preset_named(kind);
    return preset != NULL && preset->reports_cost;
}

const char *provider_preset_trust_cost(const struct provider_preset *preset, const char *base_url)
{
    struct base_url url;
    (void)base_url_parse(&url, base_url);
    if (preset->reports_cost && provider_preset_is_plain(preset) &&
        !has_domain_of(preset, url.host))
        return "auto";
    return NULL;
}
