/* SPDX-License-Identifier: Apache-2.0 */
#include "edge/dialect/dialect.h"

#define ROW(name) &edge_dialect_##name,

const struct edge_dialect *const edge_dialects[] = {EDGE_DIALECTS(ROW) NULL};

const struct edge_dialect *edge_dialect_translation(const struct edge_dialect *dialect)
{
    static const struct edge_dialect *const of_schema[EDGE_SCHEMAS] = {
        [EDGE_SCHEMA_CHAT] = &edge_dialect_chat, [EDGE_SCHEMA_MESSAGES] = &edge_dialect_messages};
    return of_schema[dialect->translated_to];
}

const struct edge_dialect *edge_dialect_upstream(const struct edge_dialect *dialect,
                                                 const struct edge_route *route)
{
    const struct edge_dialect *translation = edge_dialect_translation(dialect);
    if (translation == NULL || edge_provider_speaks(route->provider, dialect->upstream_path))
        return dialect;
    return translation;
}

bool edge_dialect_reaches(const struct edge_dialect *dialect, const struct edge_route *route)
{
    const struct edge_dialect *upstream = edge_dialect_upstream(dialect, route);
    const bool becomes_chat = edge_dialect_becomes_chat(dialect, upstream);
    return edge_provider_speaks(route->provider, upstream->upstream_path) &&
           (!becomes_chat || route->provider->translate == EDGE_TRANSLATE_ALWAYS);
}

/* [route *] names no model. It would send a prompt for Claude to a provider that has no Claude. */
bool edge_dialect_falls_back(const struct edge_dialect *dialect, const struct edge_route *route)
{
    return dialect->translated_to == EDGE_SCHEMA_CHAT &&
           edge_provider_speaks(route->provider, edge_dialect_chat.upstream_path) &&
           route->provider->translate == EDGE_TRANSLATE_IF_NEEDED && strcmp(route->model, "*") != 0;
}
