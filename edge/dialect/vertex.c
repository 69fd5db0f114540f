/* SPDX-License-Identifier: Apache-2.0 */
#include "edge/dialect/vertex.h"

#include "edge/dialect/body.h"
#include "edge/fetch/encode.h"
#include "edge/target/path.h"

#include <stdio.h>

enum { VERSION_MAX = 32 };

/* The index of a member, however its name is escaped; -1: there is none. */
static int find(const char *text, const struct edge_members *members, const char *name)
{
    for (size_t i = 0; i < members->n; i++) {
        const struct edge_span span = members->name[i];
        yyjson_doc *doc = yyjson_read(text + span.at, span.end - span.at, 0);
        const bool found = yyjson_equals_str(yyjson_doc_get_root(doc), name);
        yyjson_doc_free(doc);
        if (found)
            return (int)i;
    }
    return -1;
}

/* The version is in the body. The model is in the path, unless tokens are counted. */
static void edit_claude(const char *text, const struct edge_members *members, int model,
                        const char *version, bool counts, struct edge_edits *edits)
{
    char added[VERSION_MAX + 32];
    const size_t at = members->name[model].at, end = counts ? at : members->value[model].end;
    const int own = find(text, members, "anthropic_version");
    (void)snprintf(added, sizeof added, "\"anthropic_version\":\"%s\"%s", version,
                   counts ? "," : "");
    if (own < 0)
        edge_edits_put(edits, (struct edge_span){at, end}, added);
    else if (!counts)
        edge_body_edit_remove(members, model, own, edits);
}

static bool edit(const struct edge_dialect *upstream, const char *name, const char *version,
                 struct proto_str text, struct base_buf *out)
{
    struct edge_members members;
    struct edge_edits edits;
    if (!edge_members_find(text.p, text.n, 0, &members))
        return false;
    const int model = find(text.p, &members, "model");
    if (model < 0)
        return false;
    const size_t inside = members.value[model].at + 1;
    edge_edits_init(&edits, out);
    if (upstream->schema == EDGE_SCHEMA_MESSAGES)
        edit_claude(text.p, &members, model, version, upstream->free, &edits);
    else if (strchr(name, '/') == NULL) /* a chat names its model's publisher */
        edge_edits_put(&edits, (struct edge_span){inside, inside}, "google/");
    return edge_edits_apply(&edits, text.p, text.n) == 0;
}

bool edge_vertex_edit(const struct edge_call *call, const struct edge_route *route,
                      const char *version, struct base_buf *body, struct edge_error *error)
{
    const char *name = edge_route_model(route, call->model);
    if (!edge_path_takes(route->provider, name))
        return edge_error_of_request(error, "model", "invalid_value",
                                     "This provider has no model with such dots in its name.");
    if (route->provider->layout != EDGE_LAYOUT_VERTEX)
        return true;
    const struct edge_dialect *upstream = edge_dialect_upstream(call->dialect, route);
    if (upstream->schema != EDGE_SCHEMA_CHAT && upstream->schema != EDGE_SCHEMA_MESSAGES)
        return true;
    if (version == NULL || upstream->version_header == NULL)
        version = strchr(EDGE_ANTHROPIC_VERSION, ' ') + 1;
    if (strlen(version) > VERSION_MAX || version[strspn(version, FETCH_UNRESERVED)] != '\0')
        return edge_error_of_request(error, NULL, "invalid_value",
                                     "'anthropic-version' must be a version, as 2023-06-01.");
    const struct proto_str own = {call->body, (uint32_t)call->body_len};
    struct base_buf edited = {0};
    const bool ok =
        edit(upstream, name, version, base_buf_len(body) > 0 ? edge_buf_str(body) : own, &edited);
    if (ok && base_buf_len(&edited) > 0) {
        base_buf_close(body);
        *body = edited;
    } else {
        base_buf_close(&edited);
    }
    return ok || edge_error_of_request(error, NULL, "invalid_json",
                                       "The body cannot be edited: the limit is %d members.",
                                       EDGE_JSON_MEMBERS_MAX);
}
