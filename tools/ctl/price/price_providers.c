/* SPDX-License-Identifier: Apache-2.0
 * Finds the providers and routes for `price update`. Only an edge knows all about them.
 */
#include "proto/provider/preset.h"
#include "proto/status/health.h"
#include "tools/ctl/host/edit_token.h"
#include "tools/ctl/price/price.h"

#include <stdlib.h>
#include <sys/param.h>

static void ask_edge(const struct ctl *c, struct price_providers *out)
{
    yyjson_mut_val *list = NULL;
    struct ctl own = {.config = c->config,
                      .timeout_ms = MIN(c->timeout_ms, PRICE_PATIENCE_MS),
                      .doc = c->doc,
                      .out = yyjson_mut_obj(c->doc)};
    if (provider_open(&own) != CTL_OK ||
        ctl_remote_get(&own, "/admin/v1/provider/list", NULL, &list) != CTL_OK)
        list = NULL;
    yyjson_mut_doc_set_root(c->doc, c->out); /* The request has set its own root. */
    memcpy(out->why, own.error, CTL_ERROR_MAX);
    ctl_close(&own);
    out->providers = yyjson_mut_obj_get(list, "providers");
    out->routes = yyjson_mut_obj_get(list, "routes");
}

static void add_reported_names(struct ctl *c, yyjson_mut_val *providers)
{
    struct proto_health *health = calloc(1, sizeof *health);
    if (!health)
        return;
    struct ctl_cursor at = ctl_cursor(c, PROTO_QUERY_edges, NULL);
    while (ctl_next(&at))
        proto_health_add(health, &at.row.edges);
    if (ctl_done(&at) != CTL_OK)
        price_forgive(c);
    for (unsigned i = 0; i < health->n; i++)
        out_text(c, out_row(c, providers), "name", health->providers[i].name);
    free(health);
}

void price_providers_read(struct ctl *c, struct price_providers *out)
{
    ask_edge(c, out);
    if (out->routes)
        return;
    out->providers = yyjson_mut_arr(c->doc);
    add_reported_names(c, out->providers);
    if (yyjson_mut_arr_size(out->providers) > 0)
        return;
    for (const struct provider_preset *preset = provider_presets; preset->name; preset++)
        if (!provider_preset_is_plain(preset))
            out_text(c, out_row(c, out->providers), "name", preset->name);
}

yyjson_mut_val *price_provider_named(const struct price_providers *p, struct proto_str name)
{
    JSON_EACH (provider, p->providers)
        if (proto_str_eq(admin_text_of(provider, "name"), name))
            return provider;
    return NULL;
}
