/* SPDX-License-Identifier: Apache-2.0 */
#include "edge/report/ceiling_conflicts.h"

#include "proto/rules/price.h"
#include "proto/text/printed.h"

#include <stdio.h>

#define EFFECT "So a bill can exceed a budget, although an organisation has the strict ceiling."
#define DISCOUNT " If you have a discount, enter your prices with 'holdfastctl price set'."

/* What a line is made of. `route` is NULL if the provider's section has the key. */
struct conflict {
    const char *edge;
    const struct edge_provider *provider;
    const struct edge_route *route;
    const char *key, *fault, *hint;
};

static void advise(struct proto_text *t, const struct conflict *c)
{
    enum edge_origin origin = c->provider->origin;
    if (c->route != NULL)
        origin = c->route->origin;
    if (origin != EDGE_FROM_DOCUMENT)
        proto_text_printf(t, "Remove %s from the configuration file of the edge %s, and reload it.",
                          c->key, c->edge);
    else if (c->route != NULL)
        proto_text_printf(t,
                          "Save the text of 'holdfastctl provider show', remove %s from that "
                          "route, and give the file to 'holdfastctl provider apply'.",
                          c->key);
    else
        proto_text_printf(t, "Run 'holdfastctl provider set %s --set %s='.", c->provider->name,
                          c->key);
    proto_text_put(t, c->hint);
}

static void add(struct attention_list *list, const struct conflict *c)
{
    char subject[3 * PROTO_NAME_MAX], advice[PROTO_ATTENTION_TEXT_MAX];
    struct proto_text t = proto_text_over(advice, sizeof advice);
    const char *provider = c->provider->name;
    advise(&t, c);
    if (c->route == NULL) {
        (void)snprintf(subject, sizeof subject, "%s of %s", c->key, provider);
        attention_say(list, ATTENTION_ceiling_conflict, subject, 0, advice,
                      "The provider %s has %s. " EFFECT, provider, c->fault);
        return;
    }
    (void)snprintf(subject, sizeof subject, "%s of %s at %s", c->key, c->route->model, provider);
    attention_say(list, ATTENTION_ceiling_conflict, subject, 0, advice,
                  "The route %s to the provider %s has %s. " EFFECT, c->route->model, provider,
                  c->fault);
}

/* A provider's setting is met once for each of its routes. The list keeps one line of them. */
void edge_ceiling_conflicts_list(struct attention_list *list, const struct edge_targets *targets,
                                 const char *edge)
{
    for (unsigned i = 0; i < targets->n_routes; i++) {
        const struct edge_route *route = &targets->routes[i];
        if (route->provider->trust_zeros)
            add(list, &(struct conflict){edge, route->provider, .key = "trust_zeros", .hint = "",
                                         .fault = "trust_zeros, which makes a call free if it "
                                                  "reports no tokens"});
        if (route->factor_ppm != 0 && route->factor_ppm < PROTO_FACTOR_ONE)
            add(list, &(struct conflict){edge, route->provider, route->sets_factor ? route : NULL,
                                         .key = "price_factor", .hint = DISCOUNT,
                                         .fault = "a price_factor below 1, which charges less "
                                                  "than the catalogue's prices"});
    }
}
