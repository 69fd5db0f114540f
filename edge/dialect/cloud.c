/* SPDX-License-Identifier: Apache-2.0 */
#include "edge/dialect/cloud.h"

#include "edge/dialect/body.h"
#include "edge/fetch/encode.h"
#include "edge/target/path.h"

#include <ctype.h>

/* Each cloud has its own name for Anthropic's version 2023-06-01. Vertex takes later versions as
 * they are. The models that need InvokeModel have no later version. */
#define VERTEX_VERSION "vertex-2023-10-16"
#define INVOKE_VERSION "bedrock-2023-05-31"
#define FIRST_SHARED_VERSION "2026-10-21"

enum { VERSION_MAX = 32 };

struct body {
    struct proto_str text;
    struct edge_members members;
    int model; /* This is the index of the field `model`. Each removal keeps that place. */
    struct edge_edits edits;
};

/* The index of a member, however its name is escaped; -1: there is none. */
static int find(const struct body *b, const char *name)
{
    for (size_t i = 0; i < b->members.n; i++) {
        const struct edge_span span = b->members.name[i];
        yyjson_doc *doc = yyjson_read(b->text.p + span.at, span.end - span.at, 0);
        const bool found = yyjson_equals_str(yyjson_doc_get_root(doc), name);
        yyjson_doc_free(doc);
        if (found)
            return (int)i;
    }
    return -1;
}

static void remove_field(struct body *b, const char *name)
{
    const int field = find(b, name);
    if (field >= 0)
        edge_body_edit_remove(&b->members, field, b->model, &b->edits);
}

/* The version and the betas take the place of the model, unless Vertex counts tokens. */
static void edit_claude(struct body *b, const char *version, const char *betas, bool keeps_model)
{
    char added[2 * EDGE_BETAS_BYTES + VERSION_MAX + 64];
    struct proto_text t = proto_text_over(added, sizeof added);
    const size_t at = b->members.name[b->model].at;
    proto_text_put(&t, "\"anthropic_version\":");
    proto_text_json(&t, proto_str_of(version));
    const char *before = ",\"anthropic_beta\":[";
    for (size_t n; (n = edge_extras_next_beta(&betas)) > 0; betas += n, before = ",") {
        proto_text_put(&t, before);
        proto_text_json(&t, (struct proto_str){betas, (uint32_t)n});
    }
    proto_text_put(&t, before[1] == '\0' ? "]" : "");
    proto_text_put(&t, keeps_model ? "," : "");
    edge_edits_put(&b->edits,
                   (struct edge_span){at, keeps_model ? at : b->members.value[b->model].end},
                   added);
    remove_field(b, "anthropic_version");
}

static bool edit(const struct edge_call *call, const struct edge_route *route,
                 const struct edge_cloud_terms *terms, const char *version, struct body *b)
{
    const struct edge_dialect *upstream = edge_call_upstream(call, route);
    if (!edge_members_find(b->text.p, b->text.n, 0, &b->members))
        return false;
    b->model = find(b, "model");
    if (b->model < 0)
        return false;
    const size_t inside = b->members.value[b->model].at + 1;
    for (unsigned i = 0; i < terms->n_removed; i++)
        remove_field(b, terms->removed[i]);
    if (route->provider->layout != EDGE_LAYOUT_VERTEX) {
        if (edge_cloud_edits(call, route)) {
            edit_claude(b, INVOKE_VERSION, terms->betas, false);
            remove_field(b, "stream");
        }
    } else if (upstream->schema == EDGE_SCHEMA_MESSAGES) {
        edit_claude(b, version, "", upstream->free);
    } else if (strchr(edge_route_model(route, call->model), '/') == NULL) {
        /* A chat names its model's publisher. */
        edge_edits_put(&b->edits, (struct edge_span){inside, inside}, "google/");
    }
    return edge_edits_apply(&b->edits, b->text.p, b->text.n) == 0;
}

bool edge_cloud_edits(const struct edge_call *call, const struct edge_route *route)
{
    if (route->provider->layout == EDGE_LAYOUT_PLAIN)
        return false;
    const struct edge_dialect *upstream = edge_call_upstream(call, route);
    if (route->provider->layout == EDGE_LAYOUT_VERTEX)
        return upstream->schema == EDGE_SCHEMA_CHAT || upstream->schema == EDGE_SCHEMA_MESSAGES;
    return edge_path_invokes(route->provider, upstream->upstream_path,
                             edge_route_model(route, call->model));
}

/* A version in the body overrides the header, as in Anthropic's SDK for Vertex. */
static const char *vertex_version(const struct edge_call *call, const char *header)
{
    const char *own = yyjson_get_str(yyjson_obj_get(call->root, "anthropic_version"));
    const char *version = own != NULL ? own : header;
    const bool later = version != NULL && isdigit((unsigned char)*version) &&
                       strcmp(version, FIRST_SHARED_VERSION) >= 0;
    return later ? version : VERTEX_VERSION;
}

bool edge_cloud_edit(const struct edge_call *call, const struct edge_route *route,
                     const struct edge_cloud_terms *terms, struct base_buf *body,
                     struct edge_error *error)
{
    const char *name = edge_route_model(route, call->model);
    const char *refusal = edge_path_refusal(route->provider, name);
    if (!edge_path_takes(route->provider, name))
        return edge_error_of_request(error, "model", "invalid_value",
                                     "This provider has no model with such dots in its name.");
    if (refusal != NULL)
        return edge_error_of_request(error, "model", "not_served",
                                     "The model '%s' is not served: %s.", call->model, refusal);
    if (terms->n_removed == 0 && !edge_cloud_edits(call, route))
        return true;
    const bool at_vertex = route->provider->layout == EDGE_LAYOUT_VERTEX;
    const char *version = at_vertex ? vertex_version(call, terms->version) : "";
    if (strlen(version) > VERSION_MAX || version[strspn(version, FETCH_UNRESERVED)] != '\0')
        return edge_error_of_request(error, NULL, "invalid_value",
                                     "'anthropic-version' must be a version, as 2023-06-01.");
    const struct proto_str own = {call->body, (uint32_t)call->body_len};
    struct base_buf edited = {0};
    struct body b = {.text = base_buf_len(body) > 0 ? edge_buf_str(body) : own};
    edge_edits_init(&b.edits, &edited);
    const bool ok = edit(call, route, terms, version, &b);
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
