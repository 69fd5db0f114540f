/* SPDX-License-Identifier: Apache-2.0 */
#include "edge/target/apis.h"

#include "proto/provider/preset.h"

#include <string.h>

const char *edge_apis_of_kind(const struct edge_provider_kind *kind, const char *url)
{
    const struct provider_preset *preset = provider_preset_named(kind->name);
    if (preset == NULL)
        return NULL;
    if (preset->anthropic_apart && strstr(url, "/anthropic/") != NULL)
        return "messages";
    if (preset->dialects_urls != NULL && !edge_kind_matches(preset->dialects_urls, url))
        return NULL;
    return preset->dialects;
}

bool edge_apis_are_default(const struct edge_provider_kind *kind, const struct base_url *url)
{
    const struct provider_preset *preset = provider_preset_named(kind->name);
    /* These kinds name an API, whatever host serves it. */
    if (preset == &provider_presets[PRESET_openai] || preset == &provider_presets[PRESET_anthropic])
        return true;
    if (kind->hosts_claude && strstr(url->path, "/anthropic/") != NULL)
        return true;
    return strcmp(edge_kind_of_url(url)->name, kind->name) == 0;
}
