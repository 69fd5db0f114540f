/* SPDX-License-Identifier: Apache-2.0 */
#include "edge/serve/models.h"

#include "edge/dialect/allowed.h"
#include "edge/dialect/gemini.h"
#include "edge/dialect/identity.h"
#include "edge/exchange/exchange.h"
#include "edge/serve/model_facts.h"
#include "edge/serve/model_order.h"
#include "edge/serve/reply.h"
#include "edge/stage/stage.h"
#include "edge/target/known.h"
#include "edge/translate/writer.h"
#include "proto/base/str.h"
#include "proto/http/request.h"
#include "proto/http/response.h"
#include "proto/message/query.h"
#include "proto/models/openrouter_row.h"
#include "proto/prices/choice.h"
#include "proto/provider/preset.h"

#include <stdlib.h>

enum { LIST_BYTES_PER_MS = 4000 }; /* for one org; a whole catalogue has about 1 MB */

/* Writes one model. */
typedef void entry(struct proto_text *t, const char *model, const struct edge_route *route,
                   const struct edge_price *price);

struct listing {
    struct proto_query query;
    struct edge_context *ctx;
    struct edge_view *view; /* it counts among its calls */
    struct http_request *req;
    struct edge_listed_waiter waiter;
    struct proto_uuid org;
    uint64_t caller;
    entry *put;
    bool one;
    bool has_waited; /* for the providers' lists */
    char id[PROTO_NAME_MAX + 1];
};

static void free_listing(struct listing *l)
{
    l->view->calls--;
    free(l);
}

static bool is_gemini(const struct listing *l)
{
    return l->put == edge_model_put_gemini;
}

static void refuse_model(struct edge_context *ctx, struct http_request *req, const char *id)
{
    struct edge_error error;
    edge_error_set(&error, 404, "invalid_request_error", "model_not_found",
                   "The model '%s' does not exist here, or this key may not use it.", id);
    error.param = "model";
    edge_reply_error(ctx, req, &error, NULL);
}

/* What a name stands for, while all targets are up. */
struct offer {
    const struct edge_route *route; /* NULL: nothing that the key may use */
    const struct edge_price *price;
};

/* The ledger compares the key's models with the names of the price rows, if there are any. */
static struct offer offer_of_model(const struct listing *l, const struct proto_identity *who,
                                   const char *model)
{
    struct offer o = {.route = edge_targets_route(l->view->targets, model)};
    for (; o.route != NULL; o.route = o.route->next) {
        if (is_gemini(l) && !edge_dialect_reaches(&edge_dialect_gemini, o.route))
            continue;
        o.price = edge_prices_of(l->ctx->prices, o.route, model);
        const struct edge_price *row = edge_prices_row(l->ctx->prices, o.route, model);
        const struct edge_price *named = edge_prices_named(l->ctx->prices, o.route, model);
        if (edge_allowed_lacks(who, named != NULL ? named->model : model,
                               row != NULL ? row->model : "") == 0)
            break;
    }
    return o;
}

static struct offer offer_of(const struct listing *l, const struct proto_identity *who,
                             const char *name)
{
    const struct edge_alias *alias = edge_targets_alias(l->view->targets, name);
    struct offer best = {0};
    if (alias == NULL)
        return offer_of_model(l, who, name);
    for (unsigned i = 0; i < alias->n_models; i++) {
        const struct offer o = offer_of_model(l, who, alias->models[i]);
        const bool cheaper = edge_price_blended(o.price) < edge_price_blended(best.price);
        if (o.route != NULL && (best.route == NULL || (alias->by_cost && cheaper)))
            best = o;
    }
    return best;
}

bool edge_models_offer(struct edge_context *ctx, const struct proto_identity *who, const char *name)
{
    const struct listing l = {.ctx = ctx, .view = ctx->view, .put = edge_model_put};
    return offer_of(&l, who, name).route != NULL;
}

static bool has_section(const struct edge_targets *targets, const char *name)
{
    const struct edge_route *route = edge_targets_route(targets, name);
    return (route != NULL && !route->wild) || edge_targets_alias(targets, name) != NULL;
}

/* At this target or a later one. */
static bool is_priced(const struct edge_context *ctx, const struct edge_route *route,
                      const char *model)
{
    while (route != NULL && edge_prices_of(ctx->prices, route, model) == NULL)
        route = route->next;
    return route != NULL;
}

static void answer_one(const struct listing *l, const struct proto_identity *who)
{
    const struct offer o = offer_of(l, who, l->id);
    const struct edge_targets *targets = l->view->targets;
    const bool known =
        has_section(targets, l->id) || is_priced(l->ctx, edge_targets_route(targets, l->id), l->id);
    if (!known || o.route == NULL) {
        refuse_model(l->ctx, l->req, l->id);
        return;
    }
    char body[EDGE_MODEL_BYTES];
    struct proto_text t = proto_text_over(body, sizeof body);
    l->put(&t, l->id, o.route, o.price);
    edge_reply_json(l->ctx, l->req, 200, t.base, t.n);
}

static void add_model(struct edge_writer *list, const struct listing *l,
                      const struct proto_identity *who, const char *name)
{
    const struct offer o = offer_of(l, who, name);
    if (o.route == NULL)
        return;
    char text[EDGE_MODEL_BYTES];
    struct proto_text t = proto_text_over(text, sizeof text);
    l->put(&t, name, o.route, o.price);
    edge_write(list, ",%r", proto_str_of(text));
}

/* In Vertex's names a date, "default" or "latest" follows the '@'. */
bool edge_models_is_option(const char *row)
{
    const char *at = strrchr(row, '@');
    if (at == NULL || strcmp(at, "@default") == 0 || strcmp(at, "@latest") == 0)
        return false;
    return at[1 + strspn(at + 1, "abcdefghijklmnopqrstuvwxyz")] == '\0' || strchr(at, '+') != NULL;
}

static bool goes_to_any(const struct edge_targets *targets, const char *name)
{
    return edge_targets_route(targets, name) == targets->any_route && !has_section(targets, name);
}

/* Returns the name by which a client calls the row's model. OpenRouter does not know the name of the
 * row itself. NULL: another row has that name, and lists the model. */
static const char *called_name(const struct listing *l, const struct edge_price *row)
{
    if (base_starts_with(row->model, PRICES_STAND_IN))
        return NULL;
    const char *model = proto_openrouter_model(proto_str_of(row->model)).p;
    const struct edge_route *route =
        model[0] != '\0' ? edge_targets_route(l->view->targets, model) : NULL;
    while (route != NULL && !route->provider->kind->chooses_hosts)
        route = route->next;
    if (route == NULL)
        return row->model;
    return edge_prices_find(l->ctx->prices, model) == NULL ? model : NULL;
}

/* The model that a prefix serves with this row: its name, or the MODEL of PROVIDER/MODEL. NULL: none. */
static const char *prefixed_model(const struct listing *l, const struct edge_price *row)
{
    const struct edge_context *ctx = l->ctx;
    const struct edge_targets *targets = l->view->targets;
    const char *name = called_name(l, row), *slash = strchr(row->model, '/');
    if (name == NULL)
        return NULL;
    if (!has_section(targets, name) && !goes_to_any(targets, name))
        return name;
    if (slash == NULL || has_section(targets, slash + 1) || goes_to_any(targets, slash + 1) ||
        edge_prices_find(ctx->prices, slash + 1) != NULL)
        return NULL;
    const struct edge_price *first = NULL;
    for (const struct edge_route *r = edge_targets_route(targets, slash + 1);
         r != NULL && first == NULL; r = r->next)
        first = edge_prices_named(ctx->prices, r, slash + 1);
    return first == row ? slash + 1 : NULL;
}

/* The names that a list may have. */
struct names {
    struct base_buf pointers;
    bool failed;
};

static void add_name(struct names *names, const char *name)
{
    if (base_buf_add(&names->pointers, (const void *)&name, sizeof name) < 0)
        names->failed = true;
}

/* What is known about each provider's list, while the names for one answer are collected. */
enum list_state { LIST_UNSEEN, LIST_COUNTS, LIST_SAYS_NOTHING };

/* A relay may list only names of its own and still serve others. So, as for `*`, a list counts only
 * if it has a model with a price. */
static enum list_state judge_list(const struct listing *l, const struct edge_provider *provider)
{
    const struct edge_route direct = {.provider = provider};
    struct edge_served *served = edge_listed_of(l->view->listed, provider);
    const char *name;
    for (size_t i = 0; served != NULL && (name = edge_served_at(served, i)) != NULL; i++)
        if (edge_prices_row(l->ctx->prices, &direct, name) != NULL)
            return LIST_COUNTS;
    return LIST_SAYS_NOTHING;
}

static bool may_be_served(const struct listing *l, enum list_state lists[EDGE_PROVIDERS_MAX],
                          const char *name)
{
    const struct edge_targets *targets = l->view->targets;
    for (const struct edge_route *r = edge_targets_route(targets, name); r != NULL; r = r->next) {
        enum list_state *list = &lists[r->provider - targets->providers];
        if (*list == LIST_UNSEEN)
            *list = judge_list(l, r->provider);
        if (*list == LIST_SAYS_NOTHING || r->upstream_model[0] != '\0' ||
            edge_served_has(edge_listed_of(l->view->listed, r->provider), name))
            return true;
    }
    return false;
}

static void add_prefixed(struct names *names, const struct listing *l)
{
    enum list_state lists[EDGE_PROVIDERS_MAX] = {LIST_UNSEEN};
    const struct edge_price *row;
    for (uint32_t i = 0; (row = edge_prices_at(l->ctx->prices, i)) != NULL; i++) {
        const char *name = prefixed_model(l, row);
        if (name != NULL && !edge_models_is_option(name) && may_be_served(l, lists, name))
            add_name(names, name);
    }
}

/* False: the providers of `*` list no model that has a price. */
static bool add_listed(struct names *names, const struct listing *l)
{
    const char *name;
    bool found = false;
    for (size_t i = 0; (name = edge_listed_at(l->view->listed, i)) != NULL; i++) {
        if (!is_priced(l->ctx, l->view->targets->any_route, name))
            continue;
        found = true;
        if (goes_to_any(l->view->targets, name))
            add_name(names, name);
    }
    return found;
}

static void find_names(struct names *names, const struct listing *l,
                       const struct proto_identity *who)
{
    const struct edge_targets *targets = l->view->targets;
    const struct edge_price *price;
    for (unsigned i = 0; i < targets->n_routes; i++) {
        const struct edge_route *route = &targets->routes[i];
        if (route->next == NULL && !route->wild) /* once for each model */
            add_name(names, route->model);
    }
    for (unsigned i = 0; i < targets->n_aliases; i++)
        add_name(names, targets->aliases[i].name);
    if (targets->prefixes != NULL)
        add_prefixed(names, l);
    if (targets->any_route == NULL || (who->models.n == 0 && add_listed(names, l)))
        return;
    for (uint32_t i = 0; (price = edge_prices_at(l->ctx->prices, i)) != NULL; i++) {
        const char *name = called_name(l, price);
        if (name != NULL && goes_to_any(targets, name) && !edge_models_is_option(name))
            add_name(names, name);
    }
}

void edge_models_each_offered(struct edge_context *ctx, const struct proto_identity *who,
                              void (*take)(void *arg, const char *name), void *arg)
{
    const struct listing l = {.ctx = ctx, .view = ctx->view};
    struct names names = {0};
    find_names(&names, &l, who);
    const char **name = (const char **)(void *)base_buf_at(&names.pointers);
    for (size_t i = 0; i < base_buf_len(&names.pointers) / sizeof *name; i++)
        if (edge_models_offer(ctx, who, name[i]))
            take(arg, name[i]);
    base_buf_close(&names.pointers);
}

struct example {
    const struct listing *l;
    const struct proto_identity *who;
    enum list_state lists[EDGE_PROVIDERS_MAX];
    const char *name;
    unsigned rank; /* of `name`; the highest wins */
};

static unsigned rank_as_example(const struct edge_route *route, const char *name)
{
    enum { MATCHES_ANY = 1, IS_NAMED, IS_PRESETS_EXAMPLE };
    const struct provider_preset *preset = route->provider->plain_host;
    if (preset == NULL)
        preset = provider_preset_named(route->provider->kind->name);
    if (preset == NULL || preset->example_model == NULL) /* A relay has no kind of its own. */
        preset = provider_preset_named(route->provider->name);
    if (preset != NULL && preset->example_model != NULL && strcmp(preset->example_model, name) == 0)
        return IS_PRESETS_EXAMPLE;
    if (edge_named_model(route, name))
        return IS_NAMED;
    return MATCHES_ANY;
}

static void consider_example(void *arg, const char *name)
{
    struct example *e = arg;
    const struct offer o = offer_of(e->l, e->who, name);
    if (o.price == NULL || !edge_model_can_chat(name, o.route, o.price))
        return;
    if (goes_to_any(e->l->view->targets, name) && !may_be_served(e->l, e->lists, name))
        return;
    const unsigned rank = rank_as_example(o.route, name);
    if (rank > e->rank) {
        e->name = name;
        e->rank = rank;
    }
}

const char *edge_models_example(struct edge_context *ctx, const struct proto_identity *who)
{
    const struct listing l = {.ctx = ctx, .view = ctx->view};
    struct example e = {.l = &l, .who = who};
    edge_models_each_offered(ctx, who, consider_example, &e);
    return e.name;
}

/* Chat applications offer the first model of the list. Each of the two groups keeps its order. */
static void put_chat_models_first(struct names *names, const struct listing *l,
                                  const struct proto_identity *who)
{
    struct names others = {0};
    const char **name = (const char **)(void *)base_buf_at(&names->pointers);
    size_t n_chats = 0;
    for (size_t i = 0; i < base_buf_len(&names->pointers) / sizeof *name; i++) {
        const struct offer o = offer_of(l, who, name[i]);
        if (o.route != NULL && edge_model_can_chat(name[i], o.route, o.price))
            name[n_chats++] = name[i];
        else
            add_name(&others, name[i]);
    }
    const size_t bytes = base_buf_len(&others.pointers);
    if (others.failed)
        names->failed = true;
    else if (bytes > 0)
        memcpy((void *)(name + n_chats), base_buf_at(&others.pointers), bytes);
    base_buf_close(&others.pointers);
}

/* Other programs may take a model by its place in the list, so they do not get the newest first. */
static bool is_for_claude_code(const struct listing *l)
{
    const char *agent = http_request_header(l->req, "user-agent");
    return agent != NULL &&
           (base_starts_with(agent, "claude-cli/") || base_starts_with(agent, "claude-code/"));
}

static void add_models(struct edge_writer *list, const struct listing *l,
                       const struct proto_identity *who)
{
    struct names names = {0};
    find_names(&names, l, who);
    if (l->put == edge_model_put)
        put_chat_models_first(&names, l, who);
    const char **name = (const char **)(void *)base_buf_at(&names.pointers);
    const size_t n = base_buf_len(&names.pointers) / sizeof *name;
    if (names.failed || (is_for_claude_code(l) && !edge_models_put_newest_first(name, n)))
        list->failed = true;
    for (size_t i = 0; i < n && !list->failed; i++)
        add_model(list, l, who, name[i]);
    base_buf_close(&names.pointers);
}

static void refuse_list(const struct listing *l)
{
    struct edge_error error;
    edge_error_set(&error, 503, "server_error", "overloaded",
                   "This organisation asks for the list of models too often.");
    error.retry_after_s = 1;
    edge_reply_error(l->ctx, l->req, &error, NULL);
}

static void answer_list(const struct listing *l, const struct proto_identity *who)
{
    struct base_buf text = {0}; /* bounded by the routes and the catalogue */
    struct edge_writer list = {.out = &text};
    const uint64_t now_ms = uv_now(l->ctx->loop);
    if (edge_pace_too_fast(&l->ctx->listings, &l->org, now_ms)) {
        refuse_list(l);
        return;
    }
    edge_write(&list, is_gemini(l) ? "{'models':[" : "{'object':'list','data':[");
    add_models(&list, l, who);
    edge_write(&list, is_gemini(l) ? "]}" : "],'has_more':false}");
    edge_pace_use(&l->ctx->listings, &l->org, now_ms, 1 + base_buf_len(&text) / LIST_BYTES_PER_MS);
    struct http_claim *claim = http_request_claim(l->req);
    http_claim_assign(claim, &l->org, l->caller);
    if (list.failed) {
        http_abort(l->req);
    } else if (http_claim_fits(claim, http_claim_bytes(claim) + text.cap)) {
        edge_reply_json(l->ctx, l->req, 200, base_buf_at(&text), base_buf_len(&text));
    } else {
        struct edge_error error;
        edge_refuse_memory(l->ctx, &error);
        edge_reply_error(l->ctx, l->req, &error, NULL);
    }
    base_buf_close(&text);
}

static void on_listed(void *arg)
{
    static const struct proto_identity with_all_models;
    answer_list(arg, &with_all_models);
    free_listing(arg);
}

static void on_any_nodes_answer(void *arg, const struct ledger_answer *a);

/* The key's lists were in the ledger's answer, which is gone by now. */
static void ask_identity_again(void *arg)
{
    struct listing *l = arg;
    struct edge_error error;
    l->has_waited = true;
    if (ledger_client_query(l->ctx->ledger, &l->query, true, EDGE_MODELS_WAIT_MS,
                            on_any_nodes_answer, l) == 0)
        return;
    edge_error_of_ledger(&error, LEDGER_UNAVAILABLE);
    edge_reply_error(l->ctx, l->req, &error, NULL);
    free_listing(l);
}

static void on_identity(void *arg, const struct ledger_answer *a)
{
    struct listing *l = arg;
    struct edge_error error;
    struct proto_identity who;
    if (!edge_identity_read(a, &who, &error)) {
        edge_reply_error(l->ctx, l->req, &error, NULL);
        free_listing(l);
        return;
    }
    l->org = who.org;
    if (who.stops_soon && !l->has_waited)
        edge_key_tell_stop(l->ctx->config, l->req, who.stops_us);
    if (l->one) {
        answer_one(l, &who);
    } else if (l->has_waited || (who.models.n > 0 && l->view->targets->prefixes == NULL)) {
        answer_list(l, &who);
    } else {
        l->waiter = (struct edge_listed_waiter){.call = on_listed, .arg = l};
        if (who.models.n > 0)
            l->waiter.call = ask_identity_again;
        edge_listed_wait(l->view->listed, &l->waiter, uv_now(l->ctx->loop));
        return;
    }
    free_listing(l);
}

/* Any node may answer, so the list needs no leader. But that node may not know a new key yet. */
static void on_any_nodes_answer(void *arg, const struct ledger_answer *a)
{
    struct listing *l = arg;
    bool unknown = a->outcome == LEDGER_ANSWERED && a->answer != NULL &&
                   a->answer->code == PROTO_UNAUTHENTICATED;
    if (!unknown || ledger_client_query(l->ctx->ledger, &l->query, false, EDGE_MODELS_WAIT_MS,
                                        on_identity, l) < 0)
        on_identity(l, a);
}

/* id: still percent-encoded; NULL: the list. */
static void serve(struct edge_context *ctx, struct http_request *req, const char *id, entry *put)
{
    struct edge_error error;
    struct edge_request request = {
        .config = ctx->config, .targets = ctx->view->targets, .http = req};
    char model[PROTO_NAME_MAX + 1] = "";
    struct proto_text name = proto_text_over(model, sizeof model);
    if (!edge_key_read(&request, &error) || !edge_models_are_known(&request, &error)) {
        edge_reply_error(ctx, req, &error, NULL);
        return;
    }
    if (id != NULL && !proto_text_unescape(&name, proto_str_of(id), '+')) {
        refuse_model(ctx, req, id);
        return;
    }
    struct listing *l = malloc(sizeof *l);
    if (l == NULL) {
        http_abort(req);
        return;
    }
    *l = (struct listing){.ctx = ctx, .view = ctx->view, .req = req, .put = put, .one = id != NULL};
    l->view->calls++;
    l->caller = request.caller;
    memcpy(l->id, model, sizeof model);
    l->query = (struct proto_query){.head = {.kind = PROTO_QUERY_whoami, .cred = request.cred}};
    if (ledger_client_query(ctx->ledger, &l->query, true, EDGE_MODELS_WAIT_MS, on_any_nodes_answer,
                            l) < 0) {
        edge_error_of_ledger(&error, LEDGER_UNAVAILABLE);
        edge_reply_error(ctx, req, &error, NULL);
        free_listing(l);
    }
}

static entry *entry_for(const struct http_request *req)
{
    return edge_reply_to_gemini(req) ? edge_model_put_gemini : edge_model_put;
}

void edge_models_list(struct edge_context *ctx, struct http_request *req, const char *rest)
{
    (void)rest;
    serve(ctx, req, NULL, entry_for(req));
}

void edge_models_get(struct edge_context *ctx, struct http_request *req, const char *id)
{
    serve(ctx, req, id, entry_for(req));
}

void edge_models_info(struct edge_context *ctx, struct http_request *req, const char *rest)
{
    (void)rest;
    serve(ctx, req, NULL, edge_model_put_info);
}
