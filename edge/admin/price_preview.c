/* SPDX-License-Identifier: Apache-2.0 */
#include "edge/admin/price_preview.h"

#include "edge/exchange/context.h"
#include "edge/money/reported.h"
#include "proto/admin/price.h"
#include "proto/base/format.h"
#include "proto/base/shell.h"
#include "proto/base/str.h"
#include "proto/prices/change.h"
#include "proto/text/printed.h"

#include <stdio.h>

enum { WARNING_MAX = 12 * PROTO_NAME_MAX };

static yyjson_mut_val *row_or_null(yyjson_mut_doc *doc, const struct proto_price *row)
{
    if (row == NULL)
        return yyjson_mut_null(doc);
    yyjson_mut_val *object = yyjson_mut_obj(doc);
    admin_price_write_row(doc, object, row);
    return object;
}

static void add_change(struct admin_call *c, struct proto_str model, const struct prices *old,
                       const struct prices *next)
{
    yyjson_mut_val *changes = yyjson_mut_obj_get(c->out, "changes");
    if (yyjson_mut_arr_size(changes) == ADMIN_PRICE_CHANGES_SHOWN)
        return;
    yyjson_mut_val *change = yyjson_mut_arr_add_obj(c->doc, changes);
    yyjson_mut_obj_add_strncpy(c->doc, change, "model", model.p, model.n);
    yyjson_mut_obj_add_val(c->doc, change, "before", row_or_null(c->doc, prices_find(old, model)));
    yyjson_mut_obj_add_val(c->doc, change, "after", row_or_null(c->doc, prices_find(next, model)));
}

/* Models that lose their price come first, because their calls will be refused. */
uint32_t admin_price_compare(struct admin_call *c, const struct prices *old,
                             const struct prices *next)
{
    uint32_t n = 0;
    yyjson_mut_obj_add_arr(c->doc, c->out, "changes");
    for (uint32_t i = 0; i < old->n_rows; i++) {
        if (prices_find(next, old->rows[i].price.model) == NULL) {
            add_change(c, old->rows[i].price.model, old, next);
            n++;
        }
    }
    for (uint32_t i = 0; i < next->n_rows; i++) {
        if (!prices_has_row(old, &next->rows[i].price)) {
            add_change(c, next->rows[i].price.model, old, next);
            n++;
        }
    }
    yyjson_mut_obj_add_uint(c->doc, c->out, "changed_models", n);
    yyjson_mut_obj_add_arr(c->doc, c->out, "warnings");
    return n;
}

__attribute__((format(printf, 2, 3))) static void warn(struct admin_call *c, const char *format,
                                                       ...)
{
    char text[WARNING_MAX];
    BASE_FORMAT(text, sizeof text, format);
    yyjson_mut_arr_add_strcpy(c->doc, yyjson_mut_obj_get(c->out, "warnings"), text);
}

static void warn_of_amounts(struct admin_call *c, const struct prices_edit *edit)
{
    for (unsigned unit = 0; unit < PROTO_UNIT_COUNT; unit++) {
        if (!prices_is_token(unit) || edit->price[unit] <= 0)
            continue;
        if (edit->price[unit] < PRICES_TOO_CHEAP)
            warn(c, "The %s price looks like that of one token, but the unit is a million tokens.",
                 proto_unit_name(unit));
        else if (edit->price[unit] > PRICES_TOO_DEAR)
            warn(c, "The %s price is higher than that of any known model.", proto_unit_name(unit));
    }
    if (edit->price[PROTO_UNIT_input] == 0 && edit->price[PROTO_UNIT_output] <= 0)
        warn(c, "No budget limits tokens that cost $0. A rate limit does.");
}

static void warn_of_name(struct admin_call *c, const struct prices *old, const char *model)
{
    const struct edge_targets *targets = c->port->calls_context->view->targets;
    const char *similar = prices_in_other_case(old, model);
    char both[2 * PROTO_NAME_MAX + 2];
    if (similar != NULL && prices_find(old, proto_str_of(model)) == NULL)
        warn(c, "This is a new model. Names are case-sensitive, so %s keeps its price.", similar);
    if (strchr(model, '*') != NULL)
        warn(c, "* is no pattern here: only a model with exactly this name gets the price.");
    for (size_t i = 0; i < targets->n_providers; i++) {
        const char *provider = targets->providers[i].name;
        (void)snprintf(both, sizeof both, "%s/%s", provider, model);
        if (prices_find(old, proto_str_of(both)) != NULL)
            warn(c, PRICE_OTHER_ROW "%s are charged by the row %s, which keeps its price.",
                 provider, both);
    }
}

/* ---- a price that a route's own price or the provider's reported cost beats ---- */

static const char *without_prefix(const char *row, const struct edge_provider *p)
{
    const char *rest = base_after(row, p->name);
    if (rest == NULL || *rest != '/')
        rest = base_after(row, p->kind->name);
    if (rest == NULL || *rest != '/')
        return row;
    return rest + 1;
}

static bool is_for_a_provider(const struct edge_targets *targets, const char *row)
{
    for (unsigned i = 0; i < targets->n_providers; i++)
        if (without_prefix(row, &targets->providers[i]) != row)
            return true;
    return false;
}

/* OpenRouter names a model VENDOR/MODEL, and these vendors are usual names of providers, too. */
static bool names_vendor(const struct edge_provider *p, const char *row)
{
    static const char *const vendors[] = {"openai/",   "anthropic/", "google/",
                                          "deepseek/", "cohere/",    "perplexity/"};
    for (size_t i = 0; i < sizeof vendors / sizeof *vendors; i++)
        if (base_starts_with(row, vendors[i]))
            return p->kind->chooses_hosts;
    return false;
}

/* Returns the model that the row is named after, if its calls go to this target. Otherwise NULL. */
static const char *routed_model(const struct edge_targets *targets, const struct edge_route *target,
                                const char *row)
{
    const char *model = without_prefix(row, target->provider);
    /* The route `*` would take the name of another provider's row for that of a model. */
    if (strcmp(target->model, "*") == 0 && model == row && is_for_a_provider(targets, row) &&
        !names_vendor(target->provider, row))
        return NULL;
    for (const struct edge_route *r = edge_targets_route(targets, model); r != NULL; r = r->next)
        if (r == target)
            return model;
    return NULL;
}

/* Returns the client's name of the model that the row prices at this target, or NULL. */
static const char *model_of_row(const struct edge_targets *targets, const struct edge_route *target,
                                const char *row)
{
    const char *model = without_prefix(row, target->provider);
    if (target->price_model[0] != '\0' && strcmp(target->price_model, row) != 0)
        return NULL;
    if (!target->wild &&
        (target->price_model[0] != '\0' || strcmp(target->upstream_model, model) == 0))
        return target->model;
    return routed_model(targets, target, row);
}

/* The command names all of the model's providers, so that it removes no fallback. */
static void put_route_command(struct proto_text *t, const struct edge_targets *targets,
                              const char *model, const char *row)
{
    const char *before = " --to ";
    proto_text_printf(t, "holdfastctl provider route %s", base_shell_word(model).text);
    for (const struct edge_route *r = edge_targets_route(targets, model); r != NULL; r = r->next) {
        proto_text_printf(t, "%s%s", before, base_shell_word(r->provider->name).text);
        before = ",";
    }
    proto_text_printf(t, " --set price_model=%s", base_shell_word(row).text);
}

/* A row does not say who has set it, so only `price_model` makes it the operator's own price. */
static void warn_of_reported(struct admin_call *c, const char *row)
{
    const struct edge_targets *targets = c->port->calls_context->view->targets;
    for (const struct edge_route *r = targets->routes; r < targets->routes + targets->n_routes;
         r++) {
        const char *model = model_of_row(targets, r, row);
        if (model == NULL || !edge_reported_beats_row(r))
            continue;
        char command[WARNING_MAX];
        struct proto_text t = proto_text_over(command, sizeof command);
        if (edge_reported_beats_own_price(r->provider))
            proto_text_printf(&t, "holdfastctl provider set %s --set trust_cost=auto && ",
                              base_shell_word(r->provider->name).text);
        put_route_command(&t, targets, model, row);
        warn(c,
             PRICE_REPORTED
             "%s still decides what a call of %s pays. To charge this price, run: %s",
             r->provider->name, model, command);
    }
}

static bool is_a_price_model(const struct edge_targets *targets, const char *row)
{
    for (size_t i = 0; i < targets->n_routes; i++)
        if (strcmp(targets->routes[i].price_model, row) == 0)
            return true;
    return false;
}

static bool all_have_price_model(const struct edge_route *first)
{
    for (const struct edge_route *r = first; r != NULL; r = r->next)
        if (r->price_model[0] == '\0')
            return false;
    return true;
}

/* If some target can use the row, the other targets' own prices are probably intended. */
static void warn_of_price_model(struct admin_call *c, const char *row)
{
    const struct edge_targets *targets = c->port->calls_context->view->targets;
    if (is_a_price_model(targets, row))
        return;
    for (const struct edge_route *r = targets->routes; r < targets->routes + targets->n_routes;
         r++) {
        const char *model = routed_model(targets, r, row);
        if (model == NULL || !all_have_price_model(edge_targets_route(targets, model)))
            continue;
        char command[WARNING_MAX];
        struct proto_text t = proto_text_over(command, sizeof command);
        put_route_command(&t, targets, model, row);
        warn(c,
             PRICE_OTHER_ROW "%s are charged by the row %s, which is the price_model of the route "
                             "%s. To charge this price for %s, run: %s",
             r->provider->name, r->price_model, r->model, model, command);
        return;
    }
}

void admin_price_warn(struct admin_call *c, const struct prices *old,
                      const struct prices_edit *edit)
{
    warn_of_amounts(c, edit);
    warn_of_name(c, old, edit->model.p);
    warn_of_price_model(c, edit->model.p);
    warn_of_reported(c, edit->model.p);
}
