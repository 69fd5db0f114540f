/* SPDX-License-Identifier: Apache-2.0
 * Checks the credential and the fields of a request, and starts its job.
 */
#include "edge/providers/routes.h"

#include "edge/admin/edit_token.h"
#include "edge/providers/job.h"

#define PREFIX "/admin/v1/provider/"

/* X(verb, method, whether it changes, first step, required fields, optional fields) */
#define VERBS(X)                                                                                   \
    X("list", "GET", false, provider_list, "", "")                                                 \
    X("presets", "GET", false, provider_presets_list, "", "")                                      \
    X("show", "GET", false, provider_show, "", "version")                                          \
    X("test", "POST", false, provider_test, "name", "")                                            \
    X("add", "POST", true, provider_add, "",                                                       \
      "name preset base_url api_key models settings keep_local")                                   \
    X("set", "POST", true, provider_set, "name", "base_url api_key models settings adopted")       \
    X("remove", "POST", true, provider_remove, "name", "adopted")                                  \
    X("route", "POST", true, provider_route, "model to", "settings adopted")                       \
    X("apply", "POST", true, provider_apply, "text", "")                                           \
    X("adopt", "POST", true, provider_adopt, "text", "everywhere")                                 \
    X("rollback", "POST", true, provider_rollback, "", "to")

static const char of_every_change[] = "dry_run force version";

static const struct verb {
    const char *path;
    bool changes;
    provider_step *run;
    const char *required, *optional;
} verbs[] = {
#define X(name, method, ...) {PREFIX name, __VA_ARGS__},
    VERBS(X)
#undef X
};

/* The port has found the path in provider_routes, so it has a row. */
static const struct verb *verb_of(const struct admin_call *c)
{
    const struct verb *verb = verbs;
    while (strcmp(verb->path, http_request_path(c->req)) != 0)
        verb++;
    return verb;
}

/* ---- fields ---- */

static bool is_text(yyjson_mut_val *v)
{
    return yyjson_mut_is_str(v) && strlen(yyjson_mut_get_str(v)) == yyjson_mut_get_len(v);
}

static bool is_list(yyjson_mut_val *v)
{
    yyjson_mut_arr_iter items = yyjson_mut_arr_iter_with(v);
    while (yyjson_mut_arr_iter_has_next(&items))
        if (!is_text(yyjson_mut_arr_iter_next(&items)))
            return false;
    return yyjson_mut_is_arr(v);
}

static bool is_version(yyjson_mut_val *v)
{
    return yyjson_mut_is_uint(v) && yyjson_mut_get_uint(v) <= UINT32_MAX;
}

/* Returns what is wrong with a field, or NULL. */
static const char *fault_of(const struct verb *verb, const char *name, yyjson_mut_val *v)
{
    if (!edge_list_has(verb->required, name) && !edge_list_has(verb->optional, name) &&
        !(verb->changes && edge_list_has(of_every_change, name)))
        return ": no such field";
    if (edge_list_has("dry_run force keep_local", name))
        return yyjson_mut_is_bool(v) ? NULL : ": expected true or false";
    if (strcmp(name, "version") == 0 || verb->run == provider_rollback)
        return is_version(v) ? NULL : ": expected the number of a version";
    if (yyjson_mut_arr_size(v) > EDGE_ROUTES_MAX)
        return ": the list has more entries than an edge can have routes";
    if (edge_list_has("models settings to", name))
        return is_list(v) ? NULL : ": expected a list of texts";
    return is_text(v) ? NULL : ": expected a text";
}

static bool check_fields(struct admin_call *c, const struct verb *verb)
{
    static const char *const may_be_required[] = {"name", "model", "to", "text"};
    yyjson_mut_obj_iter fields = yyjson_mut_obj_iter_with(c->body);
    while (yyjson_mut_obj_iter_has_next(&fields)) {
        yyjson_mut_val *key = yyjson_mut_obj_iter_next(&fields);
        const char *name = yyjson_mut_get_str(key);
        const char *fault = fault_of(verb, name, yyjson_mut_obj_iter_get_val(key));
        if (fault != NULL)
            return admin_call_fail_field(c, name, fault);
    }
    for (size_t i = 0; i < sizeof may_be_required / sizeof *may_be_required; i++) {
        const char *name = may_be_required[i];
        if (edge_list_has(verb->required, name) && yyjson_mut_obj_get(c->body, name) == NULL)
            return admin_call_fail_field(c, name, " is missing");
    }
    return true;
}

/* The parameter `version` of a GET becomes a field. The operator's dashboard adds `org` to every
 * URL. Others are refused: a change with ?dry_run=true must not be carried out. */
static bool read_parameters(struct admin_call *c)
{
    static const struct admin_field number = {.name = "version", .kind = ADMIN_NUMBER};
    const char *version = c->body == NULL ? admin_input_take(c, number.name) : NULL;
    if (version != NULL) {
        c->body = yyjson_mut_obj(c->doc);
        yyjson_mut_obj_add_val(c->doc, c->body, number.name, admin_value(c->doc, &number, version));
    }
    (void)admin_input_take(c, "org");
    yyjson_mut_obj_iter rest = yyjson_mut_obj_iter_with(c->parameters);
    const char *unknown = yyjson_mut_get_str(yyjson_mut_obj_iter_next(&rest));
    return unknown == NULL || admin_call_fail_field(c, unknown, ": no such parameter");
}

/* ---- requests ---- */

static void run(struct provider_job *j)
{
    if (provider_field(j, "adopted") == NULL || provider_adopt_assume(j))
        verb_of(j->call)->run(j);
}

static void on_allowed(struct admin_call *c)
{
    const struct verb *verb = verb_of(c);
    if (read_parameters(c) && check_fields(c, verb))
        provider_job_start(c, run);
}

static void serve(struct admin_call *c)
{
    if (verb_of(c)->changes)
        admin_edit_token_check(c, on_allowed);
    else
        admin_providers_reader_check(c, on_allowed);
}

#define X(name, method, ...) {PREFIX name, method, serve},
const struct admin_route provider_routes[] = {
    VERBS(X){PREFIX "models", "GET", provider_models_serve},
    {PREFIX "changes", "GET", provider_changes_serve},
    {0}};
#undef X

void provider_routes_close(struct edge_admin *port)
{
    for (struct admin_call *c = TAILQ_FIRST(&port->calls), *next; c != NULL; c = next) {
        const struct provider_job *j = provider_job_of(c);
        next = TAILQ_NEXT(c, link);
        if (j != NULL && (j->check.fetch != NULL || j->prices.waiting))
            admin_call_fail(c, 503, "unavailable", "the edge shuts down; nothing was changed");
    }
}
