/* SPDX-License-Identifier: Apache-2.0
 * Responses that the provider keeps. A later call can go on from one (previous_response_id), read it
 * or delete it. The provider keeps them for its account, which all organisations share. So the id
 * that a client is told gets a tail:
 *
 *   "_"   a tag of the provider's name   a MAC over the organisation and the provider's id
 *
 * The tag chooses the target. The MAC is checked when the reserve has named the organisation. Its key
 * is made from the API key that the provider is shown, so all edges have the same one.
 */
#include "edge/exchange/exchange_state.h"

#include "proto/hash.h"
#include "proto/http/request.h"

#include <stdio.h>

enum { TAG_BYTES = 4, MAC_BYTES = (EDGE_STORED_TAIL - 1) / 2 - TAG_BYTES, QUERY_MAX = 1024 };

static void put_tag(struct proto_text *t, const struct edge_provider *provider)
{
    struct proto_hash hash;
    proto_sha256_of(provider->name, strlen(provider->name), &hash);
    proto_text_put(t, "_");
    proto_text_hex(t, hash.b, TAG_BYTES);
}

/* The key is hashed before the data and once more around the result, so nobody can extend a MAC. */
static void mac_of(const struct edge_exchange *x, const char *id, size_t n, struct proto_hash *mac)
{
    const char *secret = x->request.route->provider->server.credential;
    struct proto_sha256 h;
    proto_sha256_init(&h);
    proto_sha256_add(&h, secret, strlen(secret) + 1);
    proto_sha256_add(&h, x->org.b, sizeof x->org.b);
    proto_sha256_add(&h, id, n);
    proto_sha256_out(&h, mac);
    proto_sha256_add(&h, secret, strlen(secret) + 1);
    proto_sha256_add(&h, mac->b, sizeof mac->b);
    proto_sha256_out(&h, mac);
}

/* False: the provider is shown no key, so nothing can be signed. */
static bool write_tail(const struct edge_exchange *x, const char *id, size_t n,
                       char out[EDGE_STORED_TAIL + 1])
{
    struct proto_hash mac;
    struct proto_text t = proto_text_over(out, EDGE_STORED_TAIL + 1);
    if (x->request.route->provider->server.credential == NULL)
        return false;
    mac_of(x, id, n, &mac);
    put_tag(&t, x->request.route->provider);
    proto_text_hex(&t, mac.b, MAC_BYTES);
    return true;
}

/* Of the id that the call refers to; NULL: it is too short to have one. */
static const char *tail_of(const struct edge_exchange *x)
{
    const char *id = x->request.call.previous;
    const size_t n = strlen(id);
    return n > EDGE_STORED_TAIL ? id + n - EDGE_STORED_TAIL : NULL;
}

static bool has_tag(const char *tail, const struct edge_provider *provider)
{
    char tag[EDGE_STORED_TAIL + 1];
    struct proto_text t = proto_text_over(tag, sizeof tag);
    put_tag(&t, provider);
    return tail != NULL && memcmp(tail, tag, t.n) == 0;
}

bool exchange_finds_previous(const struct edge_exchange *x, const struct edge_route *route)
{
    return x->request.call.previous[0] == '\0' || has_tag(tail_of(x), route->provider);
}

/* Status and code are those of the provider. */
enum exchange_state exchange_miss_previous(struct edge_exchange *x)
{
    const struct edge_call *call = &x->request.call;
    if (call->dialect == &edge_dialect_stored)
        edge_error_set(&x->error, 404, "invalid_request_error", "response_not_found",
                       "The organisation has no stored response '%s'.", call->previous);
    else
        edge_error_of_request(
            &x->error, "previous_response_id", "previous_response_not_found",
            "The organisation has no stored response '%s' at this model's providers.",
            call->previous);
    return EX_DONE;
}

bool exchange_owns_previous(struct edge_exchange *x)
{
    const char *id = x->request.call.previous, *shown = tail_of(x);
    char tail[EDGE_STORED_TAIL + 1];
    if (*id == '\0' && x->request.call.dialect != &edge_dialect_stored)
        return true;
    int wrong = shown == NULL || !write_tail(x, id, (size_t)(shown - id), tail);
    for (size_t i = wrong ? 0 : EDGE_STORED_TAIL; i-- > 0;) /* the time shows no matching part */
        wrong |= shown[i] ^ tail[i];
    if (wrong)
        exchange_miss_previous(x);
    return !wrong;
}

/* No model runs, so any route to the provider will do. */
enum exchange_state exchange_plan_stored(struct edge_exchange *x)
{
    struct edge_request *r = &x->request;
    const struct edge_targets *targets = &x->ctx->config->targets;
    const struct edge_provider *provider = NULL;
    const char *id = http_request_path(r->http) + strlen(edge_dialect_stored.path);
    snprintf(r->call.previous, sizeof r->call.previous, "%.*s", PROTO_NAME_MAX, id);
    x->plan.ended = true;
    if (strlen(http_request_query(r->http)) > QUERY_MAX) {
        edge_error_of_http(&x->error, 414, "the query is too long");
        return EX_DONE;
    }
    for (unsigned i = 0; i < targets->n_providers; i++)
        if (has_tag(tail_of(x), &targets->providers[i]))
            provider = &targets->providers[i];
    for (unsigned i = 0; i < targets->n_routes; i++) {
        r->route = &targets->routes[i];
        if (r->route->provider == provider)
            return EX_ESTIMATE;
    }
    return exchange_miss_previous(x);
}

const char *exchange_stored_path(const struct edge_exchange *x, char out[FETCH_URL_MAX])
{
    const char *id = x->request.call.previous, *query = http_request_query(x->request.http);
    const int n = (int)strlen(id) - EDGE_STORED_TAIL;
    snprintf(out, FETCH_URL_MAX, "%s%.*s%s%s", edge_dialect_stored.upstream_path, n, id,
             *query != '\0' ? "?" : "", query);
    return out;
}

void exchange_sign_event(struct edge_exchange *x, const char *data)
{
    const struct edge_meter *m = &x->meter;
    if (m->id_end > m->id_at && write_tail(x, data + m->id_at, m->id_end - m->id_at, x->tail))
        edge_sse_insert(&x->sse, m->id_end, x->tail);
}

void exchange_sign_answer(struct edge_exchange *x)
{
    const struct edge_meter *m = &x->meter;
    struct base_buf *b = &x->answer;
    size_t n = base_buf_len(b);
    if (m->id_end <= m->id_at || base_buf_reserve(b, EDGE_STORED_TAIL) < 0 ||
        !write_tail(x, base_buf_at(b) + m->id_at, m->id_end - m->id_at, x->tail))
        return;
    char *at = base_buf_at(b) + m->id_end;
    memmove(at + EDGE_STORED_TAIL, at, n - m->id_end);
    memcpy(at, x->tail, EDGE_STORED_TAIL);
    b->end += EDGE_STORED_TAIL;
}
