/* SPDX-License-Identifier: Apache-2.0
 * Looks up each model of each route before and after the update, and compares the results.
 */
#include "tools/ctl/price/displace.h"

#include "proto/base/str.h"
#include "proto/models/routing_suffix.h"
#include "proto/prices/choice.h"
#include "proto/provider/preset.h"

#include <stdio.h>

struct target {
    struct prices_target at;
    const char *route; /* a model or a prefix with `*`; NULL: the provider may get any model */
    bool is_guess; /* The provider may not exist, so only names that are in use are protected. */
};

/* ---- the rows of one call ---- */

/* The active catalogue with some rows added or replaced. */
struct view {
    const struct prices *active, *changes;
};

/* Each row may be NULL. */
struct call_rows {
    const struct proto_price *price, *naming;
    const struct proto_price *vendor; /* At OpenRouter, budgets also count by this row. */
    const struct proto_price *resold; /* At Azure, this row may give the price instead. */
    char known_as[PROTO_NAME_MAX + 1];
};

static struct prices_found find(const void *view, const char *name)
{
    const struct view *v = view;
    const struct proto_price *row = prices_find(v->changes, proto_str_of(name));
    if (!row)
        row = prices_find(v->active, proto_str_of(name));
    return prices_found_of(row);
}

/* A call whose name is too long is refused, so it has no rows. */
static struct call_rows rows_of(const struct displace_search *s, const struct prices *changes,
                                const struct prices_target *t, const char *model)
{
    const struct view view = {s->active, changes};
    const struct prices_lookup lookup = {.find = find, .catalogue = &view};
    const struct prices_choice choice = prices_choose(&lookup, t, model);
    struct call_rows rows = {0};
    if (!choice.price.row || !prices_choice_name(&choice, rows.known_as))
        return rows;
    rows.price = choice.price.row;
    rows.naming = choice.naming.row;
    rows.resold = prices_resold_row(&lookup, t, choice.price.model).row;
    if (t->upstream_model[0] != '\0')
        model = t->upstream_model;
    if (t->caps_hosts)
        rows.vendor = prices_vendor_row(&lookup, model).row;
    return rows;
}

/* ---- what the update does to one call ---- */

static bool is_same_row(const struct proto_price *a, const struct proto_price *b)
{
    return a && b && proto_str_eq(a->model, b->model);
}

static bool can_wait(const struct displace_search *s, struct proto_str name)
{
    return prices_find(s->taken, name) && !prices_find(s->accepted, name);
}

/* `now` takes the place of `was` because it is new, its price rises, or the price of `was` falls. */
static const struct proto_price *cause_of(const struct displace_search *s,
                                          const struct proto_price *was,
                                          const struct proto_price *now)
{
    if (!now || !can_wait(s, now->model))
        return was;
    const struct proto_price *earlier = prices_find(s->active, now->model);
    if (earlier && !price_is_higher(now, earlier) && can_wait(s, was->model))
        return was;
    return now;
}

/* Returns whether a row was held back. */
static bool hold_back(const struct displace_search *s, const struct proto_price *was,
                      const struct proto_price *now)
{
    const struct proto_price *cause = cause_of(s, was, now);
    if (!can_wait(s, cause->model))
        return false;
    const struct proto_price *updated = find(&(struct view){s->active, s->taken}, was->model.p).row;
    const struct displacement found = {
        .row = prices_find(s->catalogue, cause->model)->model, /* This text is not freed below. */
        .prices = prices_find(s->taken, cause->model),
        .displaced = was->model,
        .by_hand = prices_has_row(s->by_hand, was),
        .is_higher = cause == now && price_is_higher(now, updated),
    };
    s->on_found(s->arg, &found);
    for (uint32_t i = s->taken->n_rows; i-- > 0;) {
        const struct proto_str name = s->taken->rows[i].price.model;
        const bool is_option = proto_str_eq(prices_without_option(name), found.row);
        if ((is_option || proto_str_eq(name, found.row)) && can_wait(s, name))
            prices_remove(s->taken, i);
    }
    return true;
}

/* This function and the following ones return whether a row was held back. */
static bool check_call(const struct displace_search *s, const struct target *t, const char *model)
{
    const struct call_rows was = rows_of(s, s->accepted, &t->at, model);
    if (!was.price)
        return false;
    const struct call_rows now = rows_of(s, s->taken, &t->at, model);
    const bool moves = !is_same_row(was.price, now.price);
    if (moves && prices_has_row(s->by_hand, was.price))
        return hold_back(s, was.price, now.price);
    if (was.resold && prices_has_row(s->by_hand, was.resold)) {
        if (moves)
            return hold_back(s, was.resold, now.price);
        if (!is_same_row(was.resold, now.resold))
            return hold_back(s, was.resold, now.resold);
    }
    if (s->may_rename || (t->is_guess && !price_in_use(s->use, was.known_as)))
        return false;
    if (strcmp(was.known_as, now.known_as) != 0 &&
        hold_back(s, was.naming ? was.naming : was.price, now.naming))
        return true;
    /* The first row of an upstream_model only corrects the price: the old row still names the call. */
    if (moves && !proto_str_is(was.price->model, now.known_as))
        return hold_back(s, was.price, now.price);
    if (was.vendor && !is_same_row(was.vendor, now.vendor))
        return hold_back(s, was.vendor, now.vendor);
    return false;
}

/* ---- all calls ---- */

static bool route_matches(const char *route, const char *model)
{
    if (base_ends_with(route, "*"))
        return strncmp(route, model, strlen(route) - 1) == 0;
    return strcmp(route, model) == 0;
}

/* A prefix route gives way to the model's exact route, and to a longer prefix. */
static bool gets_model(const struct displace_search *s, const struct target *t, const char *model)
{
    if (!t->route)
        return true;
    if (!route_matches(t->route, model))
        return false;
    JSON_EACH (route, s->providers->routes) {
        const char *other = admin_text_of(route, "model").p;
        if (route_matches(other, model) &&
            (strcmp(other, model) == 0 || strlen(other) > strlen(t->route)))
            return false;
    }
    return true;
}

/* A call with a routing suffix depends on the rows of its base model, and may have another route. */
static bool check_model(const struct displace_search *s, const struct target *t, const char *model)
{
    static const char *const suffixes[] = {PROTO_ROUTING_SUFFIXES};
    bool held = gets_model(s, t, model) && check_call(s, t, model);
    for (size_t i = 0; t->at.caps_hosts && i < sizeof suffixes / sizeof *suffixes; i++) {
        char name[PROTO_NAME_MAX + 1];
        if (snprintf(name, sizeof name, "%s%s", model, suffixes[i]) <= PROTO_NAME_MAX &&
            gets_model(s, t, name))
            held |= check_call(s, t, name);
    }
    return held;
}

/* Checks the names by which a client can reach this row. Among the vendors at OpenRouter, only
 * Google has two rows for one model. */
static bool check_row(const struct displace_search *s, const struct target *t, struct proto_str row)
{
    struct proto_str prefix;
    const char *bare = prices_split(row, &prefix).p;
    char at_google[sizeof "google/" + PROTO_NAME_MAX];
    (void)snprintf(at_google, sizeof at_google, "google/%s", bare);
    const char *const models[] = {row.p, bare, at_google};
    bool held = false;
    for (size_t i = 0; i < sizeof models / sizeof *models; i++)
        held |= check_model(s, t, models[i]);
    return held;
}

static bool check_target(const struct displace_search *s, const struct target *t)
{
    if (t->route && !base_ends_with(t->route, "*"))
        return check_call(s, t, t->route);
    bool held = false;
    for (uint32_t i = 0; i < s->catalogue->n_rows; i++) {
        const struct proto_str row = s->catalogue->rows[i].price.model;
        if (prices_without_option(row).n == row.n && can_wait(s, row))
            held |= check_row(s, t, row);
    }
    if (t->at.upstream_model[0] == '\0')
        return held;
    /* The row of an upstream_model takes over all models of the route, with or without own rows. */
    held |= check_call(s, t, t->route);
    for (uint32_t i = 0; i < s->active->n_rows; i++)
        held |= check_row(s, t, s->active->rows[i].price.model);
    return held;
}

static struct target target_of_kind(const char *provider, const char *kind)
{
    const struct provider_preset *preset = provider_preset_named(kind);
    return (struct target){.at = {.provider = provider,
                                  .kind = kind,
                                  .upstream_model = "",
                                  .price_model = "",
                                  .caps_hosts = preset && preset->caps_hosts,
                                  .is_plain_host = preset && provider_preset_is_plain(preset)}};
}

static struct target target_at(const char *name, yyjson_mut_val *provider)
{
    const char *kind = admin_text_of(provider, "kind").p;
    const struct provider_preset *host =
        provider_plain_host(name, kind, admin_text_of(provider, "base_url").p);
    return target_of_kind(name, host ? host->name : kind);
}

static bool check_route(const struct displace_search *s, yyjson_mut_val *route)
{
    bool held = false;
    JSON_EACH (listed, yyjson_mut_obj_get(route, "targets")) {
        if (admin_text_of(listed, "price_model").n > 0)
            continue;
        const struct proto_str name = admin_text_of(listed, "provider");
        yyjson_mut_val *provider = price_provider_named(s->providers, name);
        struct target t = target_at(name.p, provider);
        t.route = admin_text_of(route, "model").p;
        t.at.upstream_model = admin_text_of(listed, "upstream_model").p;
        t.at.caps_auto = admin_is_true(provider, "cap_hosts_auto");
        t.at.caps_hosts = t.at.caps_auto || admin_is_true(provider, "cap_hosts");
        held |= check_target(s, &t);
    }
    return held;
}

/* The provider's settings are not known, and `cap_hosts` may be `true` or `auto`. */
static bool check_either_caps(const struct displace_search *s, struct target t)
{
    const bool held = check_target(s, &t);
    t.at.caps_auto = t.at.caps_hosts;
    return (t.at.caps_auto && check_target(s, &t)) || held;
}

static bool check_guess(const struct displace_search *s, const char *kind)
{
    struct target t = target_of_kind("", kind);
    t.is_guess = true;
    return check_either_caps(s, t);
}

/* A provider of which only the name is known may get any model. The name is usually its kind. */
static bool check_unlisted(const struct displace_search *s)
{
    bool held = false, has_unlisted = false;
    JSON_EACH (provider, s->providers->providers) {
        if (admin_text_of(provider, "kind").n > 0)
            continue;
        const char *name = admin_text_of(provider, "name").p;
        held |= check_either_caps(s, target_of_kind(name, name));
        has_unlisted = true;
    }
    if (!has_unlisted)
        return held;
    for (const struct provider_preset *preset = provider_presets; preset->name; preset++)
        if (preset->price_prefix)
            held |= check_guess(s, preset->name);
    return check_guess(s, "vertex") || held;
}

/* When a row is held back, the next row in an edge's order may displace the same active row. */
void displace_hold_back(const struct displace_search *s)
{
    bool held;
    do {
        held = check_unlisted(s);
        JSON_EACH (route, s->providers->routes)
            held |= check_route(s, route);
    } while (held);
}
