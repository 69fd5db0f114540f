/* SPDX-License-Identifier: Apache-2.0 */
#include "edge/batch/lines.h"

#include "edge/dialect/body.h"
#include "edge/dialect/cache_mark.h"
#include "edge/guard/document.h"
#include "edge/hold/refusal.h"

#include <stdio.h>
#include <sys/param.h>

enum { QUOTED_MAX = 64 };

struct line {
    struct batch_lines *all;
    uint32_t number;
    struct edge_error *error;
    yyjson_doc *doc;
    struct proto_str custom_id, body;
    unsigned endpoint;
    struct edge_call call;
    struct base_buf guarded, completed, edited; /* empty: that step has changed nothing */
};

void batch_blame_line(const struct batch_api *api, uint32_t number, struct proto_str custom_id,
                      struct edge_error *error)
{
    char place[32], id[QUOTED_MAX + 32] = "";
    struct edge_error text;
    (void)snprintf(place, sizeof place, api->has_files ? "Line %u" : "requests[%u]",
                   number - !api->has_files);
    if (custom_id.n > 0)
        (void)snprintf(id, sizeof id, " (custom_id '%.*s')",
                       (int)MIN(custom_id.n, (uint32_t)QUOTED_MAX), custom_id.p);
    edge_error_set(&text, 0, NULL, NULL, "%s%s: %s", place, id, error->message);
    memcpy(error->message, text.message, sizeof text.message);
}

/* ---- what stands around the request ---- */

size_t batch_characters(struct proto_str text)
{
    size_t n = 0;
    for (uint32_t i = 0; i < text.n; i++)
        n += ((unsigned char)text.p[i] & 0xc0) != 0x80;
    return n;
}

bool batch_names_endpoint(yyjson_val *url, unsigned endpoint)
{
    const char *path = batch_endpoints[endpoint]->path;
    return yyjson_equals_str(url, path) || yyjson_equals_str(url, path + strlen("/v1"));
}

static bool read_url(struct line *x, yyjson_val *root)
{
    if (!yyjson_equals_str(yyjson_obj_get(root, "method"), "POST"))
        return edge_error_of_request(x->error, "method", "invalid_value",
                                     "'method' must be 'POST'.");
    for (x->endpoint = BATCH_ENDPOINT_MESSAGES + 1; x->endpoint < BATCH_ENDPOINTS; x->endpoint++)
        if (batch_names_endpoint(yyjson_obj_get(root, "url"), x->endpoint))
            return true;
    return edge_error_of_request(x->error, "url", "not_served",
                                 "'url' must be /v1/chat/completions, /v1/responses, "
                                 "/v1/embeddings or /v1/completions.");
}

static bool read_envelope(struct line *x, struct proto_str text)
{
    const bool in_file = x->all->api->has_files;
    const char *why, *name = x->all->api->request;
    const char *form = in_file ? " The file must have one request on each line, in UTF-8." : "";
    struct edge_members members;
    size_t at;
    x->doc = edge_json_read_bounded(text.p, text.n, &why, &at);
    if (x->doc == NULL)
        return edge_error_of_request(x->error, NULL, "invalid_json",
                                     "This is not valid JSON: %s at byte %zu.%s", why, at, form);
    yyjson_val *root = yyjson_doc_get_root(x->doc);
    x->custom_id = edge_json_text(root, "custom_id");
    if (x->custom_id.n == 0)
        return edge_error_of_request(x->error, "custom_id", "missing_required_parameter",
                                     "A request is an object with a string as 'custom_id'.%s",
                                     yyjson_is_obj(root) ? "" : form);
    if (batch_characters(x->custom_id) > BATCH_CUSTOM_ID_MAX)
        return edge_error_of_request(x->error, "custom_id", "string_above_max_length",
                                     "'custom_id' is too long: the limit is %d characters.",
                                     BATCH_CUSTOM_ID_MAX);
    if (in_file && !read_url(x, root))
        return false;
    if (!yyjson_is_obj(yyjson_obj_get(root, name)))
        return edge_error_of_request(x->error, name, "missing_required_parameter",
                                     "'%s' must be an object.", name);
    if (yyjson_obj_size(root) != (in_file ? 4 : 2) ||
        !edge_members_find(text.p, text.n, 0, &members))
        return edge_error_of_request(
            x->error, NULL, "invalid_value", "A request has only these members, once each: %s.",
            in_file ? "custom_id, method, url, body" : "custom_id, params");
    const struct edge_span body = members.value[edge_member_of(root, name)];
    x->body = (struct proto_str){text.p + body.at, (uint32_t)(body.end - body.at)};
    return true;
}

/* ---- the request ---- */

static bool read_call(struct line *x)
{
    x->call = (struct edge_call){.dialect = batch_endpoints[x->endpoint],
                                 .hosted_calls = x->all->config->hosted_calls};
    return edge_call_read(&x->call, x->body.p, x->body.n, x->error);
}

static bool read_rewritten(struct line *x, struct base_buf *body)
{
    edge_call_close(&x->call);
    x->call = (struct edge_call){.dialect = x->call.dialect,
                                 .hosted_calls = x->all->config->hosted_calls};
    return edge_call_read_sent(&x->call, edge_buf_str(body), NULL, x->error);
}

static bool has_other_advisor(const struct edge_call *call, const char *model)
{
    return call->parts.has_advisor && strcmp(call->parts.advisor, model) != 0;
}

static bool refuse_other_model(struct line *x, const char *feature)
{
    return edge_error_of_request(x->error, NULL, "not_served",
                                 "A batch cannot have '%s', whose model has prices of its own.",
                                 feature);
}

static bool suits_batch(struct line *x)
{
    const struct edge_call *call = &x->call;
    if (call->stream)
        return edge_error_of_request(x->error, "stream", "not_served", "A batch has no streams.");
    if (call->previous[0] != '\0' || call->kept_item[0] != '\0' || call->compared[0] != '\0')
        return edge_error_of_request(x->error, NULL, "not_served",
                                     "A batch cannot refer to a stored response or item.");
    if (call->parts.n_others > 0)
        return refuse_other_model(x,
                                  call->parts.image_calls > 0 ? "image_generation" : "fallbacks");
    if (has_other_advisor(call, call->model))
        return refuse_other_model(x, "advisor");
    if (call->tier.class == PROTO_CLASS_priority || call->tier.unknown[0] != '\0')
        return edge_error_of_request(x->error, "service_tier", "not_served",
                                     "A batch cannot have this 'service_tier', which may cost more "
                                     "than batch prices. Leave it out, or send 'auto'.");
    if (call->option[0] != '\0')
        return edge_error_of_request(x->error, NULL, "not_served",
                                     "A batch cannot have '%s', which has prices of its own.",
                                     call->option);
    return true;
}

static bool is_as_first(struct line *x, const char *what, const char *first, const char *own)
{
    return strcmp(first, own) == 0 ||
           edge_error_of_request(x->error, NULL, "batch_mixed",
                                 "All requests of a batch must have the same %s. The first has "
                                 "'%s', and this one has '%s'.",
                                 what, first, own);
}

/* One batch may have the requests of many end users. It then has no customer. */
static void follow_safety_identifier(struct line *x)
{
    struct batch_terms *terms = &x->all->terms;
    char own[PROTO_NAME_MAX + 1];
    edge_body_safety_identifier(&x->call, x->call.root, own);
    if (terms->lines == 0)
        memcpy(terms->customer, own, strlen(own) + 1);
    else if (strcmp(terms->customer, own) != 0)
        terms->customer[0] = '\0';
}

static bool joins(struct line *x)
{
    struct batch_lines *l = x->all;
    const uint32_t most = l->api->lines_max;
    const char *customer = x->call.dialect->schema == EDGE_SCHEMA_MESSAGES
                               ? "customer (metadata.user_id)"
                               : "customer (user, or metadata.customer_id)";
    if (l->customer != NULL &&
        !edge_body_foreign_customer(&x->call, x->call.root, l->customer, x->error))
        return false;
    if (l->terms.lines == 0) {
        l->terms.endpoint = (uint8_t)x->endpoint;
        memcpy(l->asked, x->call.model, sizeof l->asked);
        memcpy(l->first_customer, x->call.customer, sizeof l->first_customer);
        memcpy(l->terms.customer, x->call.customer, sizeof l->terms.customer);
    }
    if (l->config->read_client_ids && l->first_customer[0] == '\0')
        follow_safety_identifier(x);
    if (l->terms.lines == most)
        return edge_error_of_request(x->error, NULL, "batch_too_large",
                                     "The batch has too many requests: the limit is %u.", most);
    return is_as_first(x, "url", batch_endpoints[l->terms.endpoint]->path,
                       batch_endpoints[x->endpoint]->path) &&
           is_as_first(x, "model", l->asked, x->call.model) &&
           is_as_first(x, customer, l->first_customer, x->call.customer);
}

static bool guard(struct line *x, struct edge_scanner *scanner)
{
    struct batch_lines *l = x->all;
    struct edge_guard g;
    if (l->policy == NULL)
        return true;
    edge_guard_init(&g, l->policy, scanner, &l->salt);
    const bool ok = edge_guard_request(&g, &x->call, &x->guarded);
    if (!ok)
        *x->error = g.error;
    for (unsigned i = 0; i < PROTO_DETECTOR_COUNT; i++)
        l->done[i] = MAX(l->done[i], g.done[i]);
    l->unrestored |= g.placeholders.n > 0 && l->policy->restore != PROTO_RESTORE_none;
    edge_guard_close(&g);
    return ok && (base_buf_len(&x->guarded) == 0 || read_rewritten(x, &x->guarded));
}

/* A batch has a tier of its own. */
static bool add_parameters(struct line *x, const struct edge_route *route)
{
    return !edge_call_takes_parameters(&x->call, route) ||
           (edge_call_add_parameters(&x->call, route, "service_tier", &x->completed, x->error) &&
            read_rewritten(x, &x->completed) && suits_batch(x));
}

/* ---- its bound ---- */

static void note_unbounded(const struct line *x)
{
    struct batch_terms *terms = &x->all->terms;
    terms->unbounded_line = x->number;
    edge_call_name_culprit(&x->call, terms->unbounded_cause);
    if (terms->unbounded_cause[0] == '\0')
        (void)snprintf(terms->unbounded_cause, sizeof terms->unbounded_cause, "The cause is %s. ",
                       x->call.unbounded);
}

static bool add_bound(struct line *x, int64_t max_output)
{
    const struct batch_target *t = &x->all->target;
    struct batch_terms *terms = &x->all->terms;
    const struct edge_price price = {.model = t->bound.price_model,
                                     .max_input = t->max_input,
                                     .max_output = t->max_output,
                                     .n_points = t->n_points,
                                     .points = t->points};
    struct edge_bound b = {.max_output = max_output};
    edge_bound_input(&b, &x->call, t->route, &price, x->body.n, INT64_MAX);
    if (!edge_bound_cover(&b, &x->call, t->route, &price, t->max_input, t->learnt_output) ||
        __builtin_add_overflow(terms->amount_nanos, b.cover.most_nanos, &terms->amount_nanos)) {
        edge_error_of_code(x->error, PROTO_AMOUNT_OVERFLOW);
        return false;
    }
    if (x->call.unbounded != NULL && terms->unbounded_line == 0)
        note_unbounded(x);
    x->all->limited_by_edge |= x->call.parts.limited_by_edge;
    if (edge_doubles_writes(&x->call, t->points, t->n_points))
        terms->cache = BATCH_CACHE_DOUBLED;
    else if (x->call.hour_cache && x->all->api->has_files) /* Anthropic reports the lifetimes. */
        terms->cache = BATCH_CACHE_LONG;
    terms->marks += proto_batch_mark(x->custom_id);
    terms->lines++;
    return true;
}

static bool bound(struct line *x)
{
    const struct batch_target *t = &x->all->target;
    struct edge_call *call = &x->call;
    if (call->bounds_output && edge_media_only(t->points, t->n_points)) {
        edge_refuse_unpriced(x->error, x->all->terms.model);
        edge_error_add(x->error, " for '%s', so it cannot run in a batch.", call->dialect->path);
        return false;
    }
    memcpy(call->model, x->all->terms.model, sizeof call->model);
    /* An alias or a route renames the line's model, but not its advisor. */
    if (has_other_advisor(call, call->model) ||
        has_other_advisor(call, edge_route_model(t->route, call->model)))
        return refuse_other_model(x, "advisor");
    call->amends = t->amends;
    call->prices_images = edge_prices_images(t->points, t->n_points);
    const int64_t max_output =
        edge_call_max_output(call, t->route, x->all->config, t->max_output, t->max_input);
    edge_call_fit(call, t->route, t->bound.price_model, t->max_input, max_output);
    if (!edge_call_edit(call, t->route, max_output, &x->edited, x->error))
        return false;
    x->body = base_buf_len(&x->edited) > 0
                  ? edge_buf_str(&x->edited)
                  : (struct proto_str){call->body, (uint32_t)call->body_len};
    return add_bound(x, max_output);
}

/* ---- what the provider gets ---- */

/* A CR between two values would end the line for some readers. */
static bool add_unbroken(struct base_buf *out, struct proto_str json)
{
    if (base_buf_add(out, json.p, json.n) < 0)
        return false;
    for (char *end = out->base + out->end, *p = end - json.n; p < end; p++)
        if (*p == '\r' || *p == '\n')
            *p = ' ';
    return true;
}

static bool write_line(struct line *x, struct base_buf *out)
{
    const struct batch_api *api = x->all->api;
    char middle[128];
    (void)snprintf(middle, sizeof middle,
                   "%s%s\",\"%s\":", api->has_files ? "\",\"method\":\"POST\",\"url\":\"" : "",
                   api->has_files ? x->call.dialect->path : "", api->request);
    const bool ok = edge_buf_put(out, "{\"custom_id\":\"") &&
                    edge_json_escape(out, x->custom_id) == 0 && edge_buf_put(out, middle) &&
                    add_unbroken(out, x->body) && edge_buf_put(out, "}");
    return ok || edge_error_no_memory(x->error);
}

enum batch_verdict batch_lines_add(struct batch_lines *l, struct edge_scanner *scanner,
                                   struct proto_str line, uint32_t number, struct base_buf *out,
                                   struct edge_error *error)
{
    struct line x = {.all = l, .number = number, .error = error};
    enum batch_verdict verdict = BATCH_REFUSED;
    if (read_envelope(&x, line) && read_call(&x) && suits_batch(&x) && joins(&x)) {
        if (l->target.route == NULL)
            verdict = BATCH_NEEDS_TARGET;
        else if (guard(&x, scanner) && add_parameters(&x, l->target.route) && bound(&x) &&
                 write_line(&x, out))
            verdict = BATCH_TAKEN;
    }
    if (verdict == BATCH_REFUSED)
        batch_blame_line(l->api, number, x.custom_id, error);
    edge_call_close(&x.call);
    yyjson_doc_free(x.doc);
    base_buf_close(&x.guarded);
    base_buf_close(&x.completed);
    base_buf_close(&x.edited);
    return verdict;
}
