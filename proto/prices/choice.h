/* SPDX-License-Identifier: Apache-2.0
 * Chooses the row of a catalogue that prices a call, and the name under which keys, budgets and
 * reports know the call. An edge does that for every call. `price update` does it before and after
 * an update, to see which calls a new row would take over. These functions allocate nothing.
 */
#ifndef HOLDFAST_PROTO_PRICES_CHOICE_H
#define HOLDFAST_PROTO_PRICES_CHOICE_H

#include "proto/rules/price.h"

#define PRICES_AZURE "azure/"
/* Catalogues have the other vendors' models at Azure under this prefix. */
#define PRICES_FOUNDRY "azure_ai/"
/* If the row azure/MODEL would rename calls, `price update` keeps its prices in a *stand-in* with
 * this prefix. A stand-in prices calls without naming them. It also tells an edge that the general
 * row has a list price. The stand-in of azure_ai/MODEL keeps that prefix after this one, and only
 * tells the latter. Ledgers contain the prefix, so it must not change. */
#define PRICES_STAND_IN "at_azure/"

/* A row of the caller's catalogue. All fields are zero if there is none. */
struct prices_found {
    const void *row; /* the caller's own form of the row */
    const char *model;
    const struct proto_point *points;
    uint32_t n_points;
};

struct prices_lookup {
    struct prices_found (*find)(const void *catalogue, const char *name);
    /* Returns whether Azure's row replaces the general row as the price. NULL: it never does. */
    bool (*prefers_resold)(const void *catalogue, struct prices_found resold,
                           struct prices_found general);
    /* Returns whether the row has a list price, and not the operator's own. NULL: no row gives way
     * to that of a retired model's successor. */
    bool (*is_list_price)(const void *catalogue, struct prices_found row);
    const void *catalogue;
};

/* Where a call goes. A setting that the route lacks is an empty text. */
struct prices_target {
    const char *provider;
    const char *kind; /* For a plain host (proto/provider/preset.h), the name of that preset. */
    const char *upstream_model, *price_model;
    bool caps_hosts, is_plain_host;
    bool caps_auto; /* cap_hosts = auto: a call that has a row without caps keeps its names. */
};

struct prices_choice {
    struct prices_found price;
    /* The row of price_model if the route has one, else of PROVIDER/MODEL, else of MODEL. */
    struct prices_found named;
    /* The base model's row, if the target gets a routing suffix under cap_hosts. A row that only the
     * vendor has does not count. */
    struct prices_found base;
    /* `price` is the vendor's or the base model's row, so it bounds only calls that cap their hosts. */
    bool needs_caps;
    /* Set only for caps_auto. OpenRouter's own price may be above `price`, so a cap may find no host. */
    bool is_too_low_for_caps;
    struct prices_found naming; /* the row that names the call; none: the client's name does */
    const char *name, *suffix;  /* Together, these two texts are the call's name. */
};

/* The result points into the catalogue and into `model`, which is the client's name. */
struct prices_choice prices_choose(const struct prices_lookup *l, const struct prices_target *t,
                                   const char *model);
/* Writes the call's name. Returns false if it is too long. */
bool prices_choice_name(const struct prices_choice *c, char name[PROTO_NAME_MAX + 1]);

/* Finds the vendor's own row for OpenRouter's name of a model. */
struct prices_found prices_vendor_row(const struct prices_lookup *l, const char *model);
/* Returns whether the provider is Azure, which sells other vendors' models at prices of its own. */
bool prices_provider_resells(const char *provider, const char *kind);
/* Finds such a provider's own row for the model of the row `general`. */
struct prices_found prices_resold_row(const struct prices_lookup *l, const struct prices_target *t,
                                      const char *general);

/* `row` may be NULL. Its name must end with a NUL, as in a struct prices. */
struct prices_found prices_found_of(const struct proto_price *row);
/* Returns whether input or output costs more by `a`, after a short or a long prompt. */
bool prices_cost_more(struct prices_found a, struct prices_found b);

#endif
