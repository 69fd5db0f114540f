/* SPDX-License-Identifier: Apache-2.0
 * Which providers serve which model: the sections [provider], [route], [target] and [alias] of the
 * edge's configuration. They are read at the start and at each reload. All workers share them, and
 * change only what a route or provider points to.
 */
#ifndef HOLDFAST_EDGE_TARGET_TARGETS_H
#define HOLDFAST_EDGE_TARGET_TARGETS_H

#include "edge/target/breaker.h"
#include "edge/target/provider.h"

#include <yyjson.h>

enum {
    EDGE_PROVIDERS_MAX = 64,
    EDGE_ROUTES_MAX = 1024, /* [route] and [target] together */
    EDGE_ALIASES_MAX = 64,
    EDGE_ALIAS_MODELS = 8,
};

/* A target: one model at one provider. It is a [route MODEL] or a [target MODEL PROVIDER].
 * A MODEL that ends with `*` is a prefix. A model takes the route of its exact name, else that of
 * its longest prefix, else that of `*`. */
struct edge_route {
    char model[PROTO_NAME_MAX + 1];
    bool wild; /* the model is a prefix, or `*` */
    enum edge_origin origin;
    const struct edge_provider *provider;
    bool sets_factor, sets_bound_member;     /* Its own section has these settings. */
    char upstream_model[PROTO_NAME_MAX + 1]; /* the provider's name for it; "": the client's */
    char price_model[PROTO_NAME_MAX + 1]; /* its row in the price catalogue; see edge_prices_of */
    uint32_t factor_ppm;                  /* its own price_factor, or its provider's */
    bool has_factor;                      /* One of those two is set, even if it is 1. */
    int64_t max_output;                   /* 0: default_max_output */
    int64_t unpriced_hold_nanos;          /* held if the catalogue has no price */
    int64_t input_overhead_tokens;        /* the provider adds so many to every prompt */
    int64_t image_tokens; /* the most that it counts for an image whose size is not known */
    enum edge_bound_member bound_member; /* as in struct edge_provider */
    int64_t reasoning_allowance; /* tokens held beyond the bound; -1: by the kind and the model */
    int64_t priority, weight; /* the lowest priority is tried first; equal ones share by weight */
    const struct edge_route *next;        /* target of the same model, by priority; NULL: none */
    const struct edge_route *next_prefix; /* see `prefixes` */
    /* Set by edge_generation_new. They outlive a reload that keeps the target. */
    struct edge_breaker *breaker;
    struct edge_profiles *profiles;     /* one for each worker */
    struct edge_route_metrics *metrics; /* the same */
    _Atomic uint64_t *overruns;         /* of all targets of the model */
    /* Digests of the names and URL of the target, and of its provider. They stand for those in what
     * was learnt, and are the same in every process. */
    size_t serial, provider_serial;
    yyjson_doc *parameters;             /* It has the default fields of requests, or is NULL. */
    char drop_parameters[BASE_CONF_LINE_MAX];
};

/* What the provider calls a model of this route. */
static inline const char *edge_route_model(const struct edge_route *route, const char *model)
{
    return route->upstream_model[0] != '\0' ? route->upstream_model : model;
}

/* Returns whether the operator has set a price that may be meant to be below the provider's. */
bool edge_route_has_own_price(const struct edge_route *route);

/* Returns whether a list that is separated by commas or spaces has this name. */
bool edge_list_has(const char *list, const char *name);

/* [alias NAME]: a name that stands for several models. Each of them has a route. */
struct edge_alias {
    char name[PROTO_NAME_MAX + 1];
    char models[EDGE_ALIAS_MODELS][PROTO_NAME_MAX + 1];
    unsigned n_models;
    bool by_cost; /* the cheapest is tried first; else the first */
    enum edge_origin origin;
};

struct edge_targets {
    struct edge_provider providers[EDGE_PROVIDERS_MAX];
    unsigned n_providers;
    struct edge_route *routes; /* room for EDGE_ROUTES_MAX; sorted by model and priority */
    unsigned n_routes;
    const struct edge_route *any_route; /* [route *]; NULL: none */
    const struct edge_route *prefixes;  /* the first target of each prefix but `*`, as a list */
    bool weighs;                        /* some model has two targets of the same priority */
    struct edge_alias aliases[EDGE_ALIASES_MAX];
    unsigned n_aliases;
    bool needs_shared; /* A route or alias names something that only the shared ones can have. */
    bool pending;      /* There is no target yet, because the shared ones are not loaded. */
};

/* Reads these sections into *t, which is zero before. 0 or a negative errno with
 * "FILE:LINE: cause" in error; *t must be closed in either case. */
__attribute__((warn_unused_result)) int
edge_targets_read(struct edge_targets *t, struct base_conf *conf, char error[BASE_CONF_ERROR]);
void edge_targets_close(struct edge_targets *t); /* wipes the API keys */
/* Gives the route this provider, with the settings that it takes from there. */
void edge_route_set_provider(struct edge_route *route, const struct edge_provider *provider);
/* Sorts and links the routes, after all are added. */
void edge_targets_link(struct edge_targets *t);

/* The model's first target, else that of its longest prefix, else that of `*`, else NULL. */
const struct edge_route *edge_targets_route(const struct edge_targets *t, const char *model);
/* NULL: there is none of that name. */
const struct edge_alias *edge_targets_alias(const struct edge_targets *t, const char *name);
/* NULL: no provider has that name. Of two sections with one name, the last one counts. */
const struct edge_provider *edge_targets_provider(const struct edge_targets *t,
                                                  struct proto_str name);

/* A target's lot for a conversation: of those with the same priority, the highest lot wins. The
 * chance to win is in proportion to the weight. All edges draw the same lots. If a target is added or
 * left out, no conversation moves between the others (rendezvous hashing). */
uint64_t edge_route_lot(const struct edge_route *route, uint64_t conversation);

#endif
