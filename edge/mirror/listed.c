/* SPDX-License-Identifier: Apache-2.0 */
#include "edge/mirror/listed.h"

#include "edge/target/request.h"
#include "proto/base/log.h"
#include "proto/wire/wire.h"

#include <stdlib.h>
#include <yyjson.h>

struct source {
    struct edge_listed *listed;
    const struct edge_provider *provider;
    struct fetch_server server; /* the provider's, with a shorter deadline */
    struct fetch_call *fetch;
    struct base_buf list; /* the names in its last good answer */
    struct edge_served served;
    bool serves_any; /* It is a provider of `*`. */
};

struct edge_listed {
    struct fetcher *fetcher;
    SLIST_HEAD(, edge_listed_waiter) waiters;
    uint64_t until_ms;
    size_t n_sources, n_asked, n_names;
    struct source sources[EDGE_PROVIDERS_MAX];
    const char *names[EDGE_LISTED_MAX]; /* in the sources' lists */
};

/* ---- the names ---- */

static bool is_name(const struct edge_provider *provider, struct proto_str id)
{
    return id.p != NULL && id.n > 0 && id.n <= PROTO_NAME_MAX && proto_utf8_clean(id) &&
           !edge_provider_key_in(provider, id.p, id.n);
}

bool edge_listed_read(const struct edge_provider *provider, const char *answer, size_t length,
                      struct base_buf *names)
{
    yyjson_doc *doc = yyjson_read(answer, length, 0);
    yyjson_arr_iter models;
    bool ok = yyjson_arr_iter_init(yyjson_obj_get(yyjson_doc_get_root(doc), "data"), &models);
    if (ok)
        base_buf_clear(names);
    while (ok && yyjson_arr_iter_has_next(&models)) {
        yyjson_val *id = yyjson_obj_get(yyjson_arr_iter_next(&models), "id");
        const struct proto_str name = {yyjson_get_str(id), (uint32_t)yyjson_get_len(id)};
        if (is_name(provider, name))
            ok = base_buf_add(names, name.p, name.n + 1) == 0;
    }
    yyjson_doc_free(doc);
    return ok;
}

static void add_names(struct edge_listed *l, struct source *s)
{
    for (size_t at = 0; at < base_buf_len(&s->list) && l->n_names < EDGE_LISTED_MAX;) {
        const char *name = base_buf_at(&s->list) + at;
        l->names[l->n_names++] = name;
        at += strlen(name) + 1;
    }
}

static int compare(const void *a, const void *b)
{
    return strcmp(*(const char *const *)a, *(const char *const *)b);
}

static void collect_names(struct edge_listed *l)
{
    size_t kept = 0;
    l->n_names = 0;
    for (size_t i = 0; i < l->n_sources; i++)
        if (l->sources[i].serves_any)
            add_names(l, &l->sources[i]);
    qsort(l->names, l->n_names, sizeof *l->names, compare);
    for (size_t i = 0; i < l->n_names; i++)
        if (kept == 0 || strcmp(l->names[kept - 1], l->names[i]) != 0)
            l->names[kept++] = l->names[i];
    l->n_names = kept;
}

const char *edge_listed_at(const struct edge_listed *l, size_t i)
{
    return i < l->n_names ? l->names[i] : NULL;
}

static struct source *source_of(struct edge_listed *l, const struct edge_provider *provider)
{
    for (size_t i = 0; i < l->n_sources; i++)
        if (l->sources[i].provider == provider)
            return &l->sources[i];
    return NULL;
}

struct edge_served *edge_listed_of(struct edge_listed *l, const struct edge_provider *provider)
{
    struct source *s = source_of(l, provider);
    if (s == NULL)
        return NULL;
    return &s->served;
}

/* ---- asking ---- */

static void end_question(struct source *s)
{
    struct edge_listed *l = s->listed;
    struct edge_listed_waiter *w;
    fetch_free(s->fetch);
    s->fetch = NULL;
    if (--l->n_asked > 0)
        return;
    collect_names(l);
    while ((w = SLIST_FIRST(&l->waiters)) != NULL) {
        SLIST_REMOVE_HEAD(&l->waiters, entry);
        w->call(w->arg);
    }
}

static void on_answer(void *arg, struct fetch_call *call)
{
    struct source *s = arg;
    if (call->end != FETCH_COMPLETE || call->status != 200 ||
        !edge_listed_read(s->provider, base_buf_at(&call->in), base_buf_len(&call->in), &s->list))
        base_log_seldom(BASE_LOG_WARN, "models_not_listed", s->provider->name,
                        BASE_I("status", call->status), BASE_S("why", call->why), NULL);
    else
        edge_served_fill(&s->served, &s->list);
    end_question(s);
}

struct fetch_request edge_listed_request(const struct edge_provider *provider)
{
    struct fetch_request r = {.method = "GET", .path = "/models"};
    if (!edge_provider_speaks(provider, "/chat") && edge_provider_speaks(provider, "/messages")) {
        r.path = "/models?limit=1000"; /* else Anthropic lists 20 */
        r.fields[0] = EDGE_ANTHROPIC_VERSION;
    }
    return r;
}

static void ask(struct source *s)
{
    struct fetch_request r = edge_listed_request(s->provider);
    r.server = &s->server;
    if (edge_provider_fetch(s->provider, s->listed->fetcher, &r, on_answer, s, &s->fetch) < 0)
        return;
    fetch_collect(s->fetch, EDGE_LISTED_BYTES);
    s->listed->n_asked++;
}

void edge_listed_wait(struct edge_listed *l, struct edge_listed_waiter *w, uint64_t now_ms)
{
    if (l->n_asked == 0 && now_ms >= l->until_ms) {
        l->until_ms = now_ms + EDGE_LISTED_LIFE_MS;
        for (size_t i = 0; i < l->n_sources; i++)
            ask(&l->sources[i]);
    }
    if (l->n_asked > 0)
        SLIST_INSERT_HEAD(&l->waiters, w, entry);
    else
        w->call(w->arg);
}

/* ---- life ---- */

static void add_source(struct edge_listed *l, const struct edge_provider *provider, bool serves_any)
{
    if (source_of(l, provider) != NULL)
        return;
    struct source *s = &l->sources[l->n_sources++];
    *s = (struct source){
        .listed = l, .provider = provider, .server = provider->server, .serves_any = serves_any};
    s->server.connect_timeout_ms = s->server.request_timeout_ms = EDGE_LISTED_WAIT_MS;
}

/* These clouds list their models only in APIs of their own. */
static bool has_list(const struct edge_provider *provider)
{
    const enum edge_layout layout = provider->kind->layout;
    return layout != EDGE_LAYOUT_VERTEX && layout != EDGE_LAYOUT_BEDROCK;
}

struct edge_listed *edge_listed_new(struct fetcher *fetcher, const struct edge_targets *targets)
{
    struct edge_listed *l = calloc(1, sizeof *l);
    if (l == NULL)
        return NULL;
    l->fetcher = fetcher;
    for (const struct edge_route *r = targets->any_route; r != NULL; r = r->next)
        add_source(l, r->provider, true);
    for (const struct edge_route *prefix = targets->prefixes; prefix != NULL;
         prefix = prefix->next_prefix)
        for (const struct edge_route *r = prefix; r != NULL; r = r->next)
            if (has_list(r->provider))
                add_source(l, r->provider, false);
    return l;
}

void edge_listed_free(struct edge_listed *l)
{
    for (size_t i = 0; i < l->n_sources; i++)
        if (l->sources[i].fetch != NULL)
            end_question(&l->sources[i]);
    for (size_t i = 0; i < l->n_sources; i++) {
        base_buf_close(&l->sources[i].list);
        edge_served_close(&l->sources[i].served);
    }
    free(l);
}
