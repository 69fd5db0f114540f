/* SPDX-License-Identifier: Apache-2.0 */
#include "edge/dialect/dialect.h"

#define ROW(name) &edge_dialect_##name,

const struct edge_dialect *const edge_dialects[] = {EDGE_DIALECTS(ROW) NULL};

const struct edge_dialect *edge_dialect_upstream(const struct edge_dialect *dialect,
                                                 const struct edge_route *route)
{
    static const struct edge_dialect *const apis[] = {&edge_dialect_chat, &edge_dialect_messages,
                                                      &edge_dialect_responses};
    if (!dialect->translatable || edge_provider_speaks(route->provider, dialect->upstream_path))
        return dialect;
    for (size_t i = 0; i < sizeof apis / sizeof apis[0]; i++)
        if (edge_provider_speaks(route->provider, apis[i]->upstream_path))
            return apis[i];
    return dialect;
}

bool edge_dialect_reaches(const struct edge_dialect *dialect, const struct edge_route *route)
{
    const struct edge_dialect *upstream = edge_dialect_upstream(dialect, route);
    if (upstream == dialect)
        return edge_provider_speaks(route->provider, dialect->upstream_path);
    if (dialect->schema == EDGE_SCHEMA_CHAT && upstream->schema == EDGE_SCHEMA_MESSAGES)
        return true;
    return route->provider->translate == EDGE_TRANSLATE_ALWAYS;
}

bool edge_dialect_falls_back(const struct edge_dialect *dialect, const struct edge_route *route)
{
    return edge_dialect_upstream(dialect, route) != dialect &&
           route->provider->translate == EDGE_TRANSLATE_IF_NEEDED;
}

bool edge_dialect_is_last_resort(const struct edge_dialect *dialect, const struct edge_route *route)
{
    const struct edge_dialect *upstream = edge_dialect_upstream(dialect, route);
    return edge_dialect_is_composed(dialect, upstream) ||
           (upstream != dialect && upstream->schema == EDGE_SCHEMA_RESPONSES);
}
