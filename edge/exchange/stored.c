/* SPDX-License-Identifier: Apache-2.0
 * Responses that the provider keeps. A later call can go on from one (previous_response_id), read it
 * or delete it, or name one of its items (item_reference). The provider keeps them for its account,
 * which all organisations share. So each id that a client is told gets a tail:
 *
 *   "_hf"   a tag of the provider's name   a MAC over the organisation and the provider's id
 *
 * The tag chooses the target. The MAC is checked when the reserve has named the organisation. Its key
 * is a lasting secret of the provider (edge_provider_signer), so all edges have the same one. After
 * that has been replaced, the former ones are tried, too.
 *
 * For a personal key, the MAC also covers its member. So no other key can use such an id. For a
 * child key it covers that child, which can use only its own ids.
 *
 * A second form of the tail, with another tag, also carries a bound of the stored context under the
 * MAC (stored_context.h).
 *
 * An item that comes back with its content only loses its tail. It can go to any provider.
 *
 * The provider keeps a tool's container even if it does not store the response. The items of such a
 * response have no tails, so the container's id gets one.
 *
 * Gemini's interactions (previous_interaction_id) are treated in the same way, but have no items.
 */
#include "edge/exchange/stored.h"

#include "edge/dialect/body.h"
#include "edge/dialect/diagnostics.h"
#include "edge/dialect/ids.h"
#include "edge/dialect/path.h"
#include "edge/exchange/exchange_state.h"
#include "edge/exchange/stored_size.h"
#include "edge/exchange/stored_tag.h"
#include "proto/base/bytes.h"
#include "proto/http/request.h"
#include "proto/text/each.h"
#include "proto/text/printed.h"
#include "proto/wire/hash.h"

#include <stdio.h>
#include <stdlib.h>

enum {
    MAC_BYTES = 12, /* a tail with a context gives the first of them to that */
    QUERY_MAX = 1024,
};
_Static_assert(EXCHANGE_TAG_TEXT + 2 * MAC_BYTES == EDGE_STORED_TAIL, "the parts fill a tail");

/* The key is hashed before the data and once more around the result, so nobody can extend a MAC. No
 * id has a NUL, so none can pass for an id with its context. */
static void mac_of(const struct edge_exchange *x, const char *secret, struct proto_str id,
                   uint32_t context, struct proto_hash *mac)
{
    struct proto_sha256 h;
    uint8_t more[1 + sizeof context] = {0};
    base_put_be(more + 1, context, sizeof context);
    proto_sha256_init(&h);
    proto_sha256_add(&h, secret, strlen(secret) + 1);
    proto_sha256_add(&h, x->org.b, sizeof x->org.b);
    if (x->child != 0) { /* Its number follows the member 0, for whom nothing else is signed. */
        uint8_t whose[1 + sizeof x->member + sizeof x->child] = {0};
        base_put_be(whose + 1 + sizeof x->member, x->child, sizeof x->child);
        proto_sha256_add(&h, whose, sizeof whose);
    } else if (x->member != 0) { /* no id begins with a NUL */
        uint8_t whose[1 + sizeof x->member] = {0};
        base_put_be(whose + 1, x->member, sizeof x->member);
        proto_sha256_add(&h, whose, sizeof whose);
    }
    proto_sha256_add(&h, id.p, id.n);
    proto_sha256_add(&h, more, context != 0 ? sizeof more : 0);
    proto_sha256_out(&h, mac);
    proto_sha256_add(&h, secret, strlen(secret) + 1);
    proto_sha256_add(&h, mac->b, sizeof mac->b);
    proto_sha256_out(&h, mac);
}

/* context 0: the tail has none. False: there is no such key, so nothing can be signed. */
static bool write_tail(const struct edge_exchange *x, const char *secret, struct proto_str id,
                       uint32_t context, char out[EDGE_STORED_TAIL + 1])
{
    struct proto_hash mac;
    struct proto_text t = proto_text_over(out, EDGE_STORED_TAIL + 1);
    if (secret == NULL)
        return false;
    mac_of(x, secret, id, context, &mac);
    if (context != 0)
        base_put_be(mac.b, context, sizeof context);
    exchange_tag_put(&t, x->request.route->provider, context != 0);
    proto_text_hex(&t, mac.b, MAC_BYTES);
    return true;
}

/* ---- whose it is ---- */

bool exchange_finds_previous(const struct edge_exchange *x, const struct edge_route *route)
{
    const struct edge_call *call = &x->request.call;
    return (call->previous[0] == '\0' || exchange_id_has_tag(call->previous, route->provider)) &&
           (call->compared[0] == '\0' || exchange_id_has_tag(call->compared, route->provider)) &&
           (call->kept_item[0] == '\0' || exchange_id_has_tag(call->kept_item, route->provider));
}

static bool miss_item(struct edge_exchange *x, const char *id)
{
    struct edge_error error;
    edge_error_of_request(&error, "input", "item_not_found",
                          "The organisation has no stored item '%s' at this model's providers.", id);
    return exchange_record_error(x, &error);
}

static bool miss_response(struct edge_exchange *x, const char *param, const char *id)
{
    struct edge_error error;
    edge_error_of_request(
        &error, param, "previous_response_not_found",
        "The organisation has no stored response '%s' at this model's providers.", id);
    return exchange_record_error(x, &error);
}

static void miss_id(struct edge_exchange *x, const char *id)
{
    struct edge_error error;
    edge_error_set(&error, 404, "invalid_request_error", "response_not_found",
                   "The organisation has no stored response '%s'.", id);
    (void)exchange_record_error(x, &error);
}

static bool miss_compared(struct edge_exchange *x)
{
    return miss_response(x, "comparison_response_id", x->request.call.compared);
}

/* Returns whether the compared id is the reason why no target fits the call. */
static bool compares_elsewhere(const struct edge_call *call)
{
    const char *tail = edge_id_tail(proto_str_of(call->compared));
    const bool names_others = call->previous[0] != '\0' || call->kept_item[0] != '\0';
    return call->compared[0] != '\0' && (tail == NULL || !names_others);
}

/* Status and code are those of the provider. */
enum exchange_state exchange_miss_previous(struct edge_exchange *x)
{
    const struct edge_call *call = &x->request.call;
    if (call->dialect->by_id)
        miss_id(x, call->previous);
    else if (compares_elsewhere(call))
        miss_compared(x);
    else if (call->previous[0] == '\0')
        miss_item(x, call->kept_item);
    else
        miss_response(x, call->dialect->previous_field, call->previous);
    return EX_DONE;
}

static bool is_signed_by(const struct edge_exchange *x, const char *secret, struct proto_str id)
{
    const char *shown = edge_id_tail(id);
    char tail[EDGE_STORED_TAIL + 1];
    int wrong = 0;
    if (shown == NULL || !write_tail(x, secret, (struct proto_str){id.p, id.n - EDGE_STORED_TAIL},
                                     exchange_id_context(id, x->request.route->provider), tail))
        return false;
    for (size_t i = 0; i < EDGE_STORED_TAIL; i++) /* the time shows no matching part */
        wrong |= shown[i] ^ tail[i];
    return wrong == 0;
}

static bool is_signed(const struct edge_exchange *x, struct proto_str id)
{
    const struct edge_provider *provider = x->request.route->provider;
    const char *secret;
    for (unsigned i = 0; (secret = edge_provider_signer(provider, i)) != NULL; i++)
        if (is_signed_by(x, secret, id))
            return true;
    return false;
}

/* A personal key may use the ids of shared keys, too. A response that is read again stays shared. */
static bool owns(struct edge_exchange *x, struct proto_str id)
{
    const uint32_t member = x->member;
    if (memchr(id.p, '\0', id.n) != NULL)
        return false;
    if (is_signed(x, id))
        return true;
    x->member = 0;
    const bool shared = member != 0 && is_signed(x, id);
    if (!shared || !x->request.call.dialect->by_id)
        x->member = member;
    return shared;
}

static bool owns_items(struct edge_exchange *x)
{
    struct edge_call *call = &x->request.call;
    bool ok = exchange_open_call(x);
    yyjson_val *input = yyjson_obj_get(call->root, "input");
    JSON_EACH_ITEM (item, input) {
        const bool is_kept = edge_item_is_kept(item);
        const struct proto_str id =
            edge_json_str(is_kept ? yyjson_obj_get(item, "id") : edge_item_container(item));
        if (ok && (is_kept || edge_id_tail(id) != NULL) && !owns(x, id))
            ok = miss_item(x, id.p);
    }
    edge_call_close(call);
    return ok;
}

bool exchange_owns_previous(struct edge_exchange *x)
{
    const struct edge_call *call = &x->request.call;
    const bool names_one = call->previous[0] != '\0' || call->dialect->by_id;
    if (names_one && !owns(x, proto_str_of(call->previous))) {
        exchange_miss_previous(x);
        return false;
    }
    if (call->compared[0] != '\0' && !owns(x, proto_str_of(call->compared)))
        return miss_compared(x);
    return call->kept_item[0] == '\0' || owns_items(x);
}

bool exchange_owns_diagnosed(struct edge_exchange *x)
{
    const struct proto_str id = edge_diagnostics_id(&x->request.call);
    return id.n > 0 && owns(x, id);
}

/* No model runs, so any route to the provider will do. */
enum exchange_state exchange_plan_stored(struct edge_exchange *x)
{
    struct edge_request *r = &x->request;
    const struct edge_targets *targets = x->view->targets;
    const struct edge_provider *provider = NULL;
    const char *id = strrchr(http_request_path(r->http), '/') + 1;
    snprintf(r->call.previous, sizeof r->call.previous, "%.*s", PROTO_NAME_MAX, id);
    x->plan.ended = true;
    if (strlen(http_request_query(r->http)) > QUERY_MAX) {
        struct edge_error error;
        edge_error_of_http(&error, 414, "the query is too long");
        (void)exchange_record_error(x, &error);
        return EX_DONE;
    }
    for (unsigned i = 0; i < targets->n_providers; i++)
        if (exchange_id_has_tag(r->call.previous, &targets->providers[i]))
            provider = &targets->providers[i];
    for (unsigned i = 0; i < targets->n_routes; i++) {
        r->route = &targets->routes[i];
        if (r->route->provider == provider)
            return EX_GUARD;
    }
    return exchange_miss_previous(x);
}

/* Only known parameters pass, because Gemini's clients may send their key in the query. */
static void put_interaction_query(struct proto_text *t, const char *query)
{
    static const char *const names[] = {"include_input", "last_event_id", "stream", NULL};
    char separator = '?';
    for (const char *const *name = names; *name != NULL; name++) {
        const struct proto_str value = edge_query_value(query, *name);
        if (value.n == 0 || memchr(value.p, ';', value.n) != NULL)
            continue; /* Some servers begin another parameter at a semicolon. */
        proto_text_printf(t, "%c%s=%.*s", separator, *name, (int)value.n, value.p);
        separator = '&';
    }
}

const char *exchange_stored_path(const struct edge_exchange *x, char out[FETCH_URL_MAX])
{
    const struct edge_dialect *dialect = x->request.call.dialect;
    const char *id = x->request.call.previous, *query = http_request_query(x->request.http);
    struct proto_text t = proto_text_over(out, FETCH_URL_MAX);
    proto_text_printf(&t, "%s%.*s", dialect->upstream_path, (int)strlen(id) - EDGE_STORED_TAIL, id);
    if (dialect->schema == EDGE_SCHEMA_INTERACTIONS)
        put_interaction_query(&t, query);
    else if (*query != '\0')
        proto_text_printf(&t, "?%s", query);
    return out;
}

/* ---- the ids of an answer ---- */

struct signing {
    const struct edge_exchange *x;
    struct edge_edits edits;
    uint32_t context;
    struct base_buf named; /* A sorted proto_str for each id of the request. Its tail follows it. */
};

/* The tail with which the text names this id; NULL: it does not. */
static const char *tail_in(struct proto_str text, struct proto_str id)
{
    const char *at = memmem(text.p, text.n, id.p, id.n);
    if (at == NULL || (size_t)(text.p + text.n - at) < id.n + EDGE_STORED_TAIL)
        return NULL;
    return edge_id_tail((struct proto_str){at, id.n + EDGE_STORED_TAIL});
}

static int compare_ids(const void *left, const void *right)
{
    const struct proto_str *a = left;
    const struct proto_str *b = right;
    if (a->n != b->n)
        return a->n < b->n ? -1 : 1;
    return memcmp(a->p, b->p, a->n);
}

/* If memory runs out, some ids get new tails, which are valid, too. */
static void add_named(void *named, const char *text, struct edge_span at)
{
    struct proto_str id = {text + at.at, (uint32_t)(at.end - at.at)};
    if (edge_id_tail(id) == NULL)
        return;
    id.n -= EDGE_STORED_TAIL;
    if (base_buf_add(named, &id, sizeof id) < 0)
        base_buf_close(named);
}

static size_t named_count(const struct signing *s)
{
    return base_buf_len(&s->named) / sizeof(struct proto_str);
}

/* A stream's events are too many to read the request for each. A call that lingers has neither a
 * client nor its body. */
static void collect_named(struct signing *s)
{
    const struct edge_call *call = &s->x->request.call;
    if (call->kept_item[0] == '\0' || s->x->reply.mode == RELAY_STREAM || exchange_lingers(s->x))
        return;
    edge_ids_of_request(call->body, call->body_len, add_named, &s->named);
    if (named_count(s) > 0)
        qsort(s->named.base, named_count(s), sizeof(struct proto_str), compare_ids);
}

/* An id that the request has named keeps its tail. */
static const char *named_tail(const struct signing *s, struct proto_str id)
{
    const struct edge_call *call = &s->x->request.call;
    if (strlen(call->previous) == id.n + EDGE_STORED_TAIL &&
        memcmp(call->previous, id.p, id.n) == 0)
        return call->previous + id.n;
    if (named_count(s) == 0)
        return NULL;
    const struct proto_str *found =
        bsearch(&id, s->named.base, named_count(s), sizeof id, compare_ids);
    return found != NULL ? found->p + found->n : NULL;
}

static void add_tail(struct signing *s, const char *text, struct edge_span at, uint32_t context)
{
    char tail[EDGE_STORED_TAIL + 1] = "";
    const struct proto_str id = {text + at.at, (uint32_t)(at.end - at.at)};
    const char *secret = edge_provider_signer(s->x->request.route->provider, 0);
    const char *named = named_tail(s, id);
    if (named != NULL)
        memcpy(tail, named, EDGE_STORED_TAIL);
    else if (!write_tail(s->x, secret, id, context, tail))
        return;
    edge_edits_put(&s->edits, (struct edge_span){at.end, at.end}, tail);
}

static void sign_id(void *arg, const char *text, struct edge_span id)
{
    struct signing *s = arg;
    add_tail(s, text, id, s->context);
}

/* A response that is read again does not tell how long the one before it is. */
static void sign_previous(void *arg, const char *text, struct edge_span id)
{
    add_tail(arg, text, id, 0);
}

/* The provider repeats any id here, so this one only gets back the tail that it came with. */
static void restore_compared(void *arg, const char *text, struct edge_span at)
{
    struct signing *s = arg;
    const struct proto_str id = {text + at.at, (uint32_t)(at.end - at.at)};
    const char *tail = tail_in(proto_str_of(s->x->request.call.compared), id);
    if (tail != NULL)
        edge_edits_put(&s->edits, (struct edge_span){at.end, at.end}, tail);
}

static void sign_ids(struct signing *s, const char *text, size_t n, bool event)
{
    const struct edge_call *call = &s->x->request.call;
    collect_named(s);
    edge_ids_of_answer(text, n, event, sign_id, s);
    if (call->previous[0] != '\0')
        edge_previous_of_answer(call->dialect->previous_field, text, n, event, sign_previous, s);
    if (call->compared[0] != '\0')
        edge_compared_of_answer(text, n, event, restore_compared, s);
    base_buf_close(&s->named);
}

/* Writes the text with its tails. `out` stays empty if there are none, or memory ran out. */
static void sign(struct edge_exchange *x, const char *text, size_t n, struct base_buf *out)
{
    const bool event = x->reply.mode == RELAY_STREAM;
    struct signing s = {.x = x, .context = exchange_answer_context(x)};
    edge_edits_init(&s.edits, out);
    if (x->reply.meter.stored)
        sign_ids(&s, text, n, event);
    else
        edge_containers_of_answer(text, n, event, sign_id, &s);
    if (edge_edits_apply(&s.edits, text, n) < 0)
        base_buf_clear(out);
    exchange_sizes_learn(x, edge_buf_str(out));
}

/* Returns whether the text is a JSON object that may have something to sign. */
static bool needs_signing(const struct edge_exchange *x, const char *text, size_t n)
{
    static const char field[] = "\"container_id\"";
    const struct edge_dialect *dialect = x->request.call.dialect;
    if (x->reply.meter.stored)
        return true;
    if (dialect->schema != EDGE_SCHEMA_RESPONSES || dialect != x->upstream || n == 0 ||
        memmem(text, n, field, strlen(field)) == NULL)
        return false;
    yyjson_doc *doc = edge_json_parse(text, n);
    const bool is_object = yyjson_is_obj(yyjson_doc_get_root(doc));
    yyjson_doc_free(doc);
    return is_object;
}

void exchange_sign_event(struct edge_exchange *x, const char *data, size_t n)
{
    if (needs_signing(x, data, n))
        sign(x, data, n, &x->reply.sse.edited);
}

void exchange_sign_answer(struct edge_exchange *x)
{
    struct base_buf out;
    if (!needs_signing(x, base_buf_at(&x->reply.answer), base_buf_len(&x->reply.answer)))
        return;
    base_buf_init(&out, EDGE_ANSWER_MAX);
    sign(x, base_buf_at(&x->reply.answer), base_buf_len(&x->reply.answer), &out);
    if (base_buf_len(&out) == 0) {
        base_buf_close(&out);
        return;
    }
    base_buf_close(&x->reply.answer);
    x->reply.answer = out;
}
