/* SPDX-License-Identifier: Apache-2.0
 * A run's key as a child of $HOLDFAST_API_KEY. It needs only the routes /v1/key and /v1/keys.
 *
 * A nested run finds the outer one through $HOLDFAST_RUN. It refuses --member and another --org.
 */
#include "tools/run/run.h"

#include "proto/admin/lookup.h"
#include "proto/base/random.h"
#include "proto/text/printed.h"

#include <err.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <strings.h>
#include <unistd.h>

enum { TRIES = 4, PAUSE_S = 1 }; /* These outlast an edge's restart, or an election. */

static bool may_pass(const struct run_response *response)
{
    return response->outcome != REQUEST_ANSWERED || response->status >= 500;
}

static bool has_code(const struct run_response *response, const char *code)
{
    return strcmp(run_json_text(response->body, "/error/code"), code) == 0;
}

/* Each request of this file is safe to repeat. */
static struct run_response ask(const struct run *r, const struct run_request *request)
{
    struct run_response response = run_send(r, request);
    for (unsigned tries = 1; tries < TRIES && may_pass(&response); tries++) {
        yyjson_doc_free(response.body);
        (void)sleep(PAUSE_S);
        response = run_send(r, request);
    }
    return response;
}

/* Returns the body of a success. Otherwise it prints the cause, frees the body and returns NULL. */
static yyjson_doc *take_body(const struct run *r, const struct run_response *response)
{
    if (response->status == 200 && response->body != NULL)
        return response->body;
    if (response->status == 401)
        warnx("%s: %s", r->parent_source, response->why);
    else
        warnx("%s", response->why);
    yyjson_doc_free(response->body);
    return NULL;
}

static struct run_response ask_about_child(const struct run *r, const char *method)
{
    char path[48];
    (void)snprintf(path, sizeof path, "/v1/keys/%" PRIu64, r->child);
    return ask(r, &(struct run_request){.method = method, .path = path, .key = r->parent_key});
}

bool run_parent_is_of_other_org(const struct run *r)
{
    const struct run_request request = {.method = "GET", .path = "/v1/key", .key = r->parent_key};
    const struct run_response response = ask(r, &request);
    const char *wanted = args_text(r->args, "org"), *uuid = run_json_text(response.body, "/org");
    const struct proto_str name = proto_str_of(run_json_text(response.body, "/org_name"));
    bool is_other = false;
    if (uuid[0] != '\0')
        is_other =
            strcasecmp(wanted, uuid) != 0 && !admin_lookup_is_name(proto_str_of(wanted), name);
    yyjson_doc_free(response.body);
    return is_other;
}

/* Returns the body of POST /v1/keys, which the caller frees, or NULL. */
static char *write_order(const struct run *r)
{
    static const struct admin_field list = {.kind = ADMIN_LIST};
    const struct {
        const char *name, *otherwise;
    } texts[] = {{"label", r->name}, {"session", r->name}, {"expires", NULL}, {"customer", NULL},
                 {"user", NULL},     {"agent", NULL},      {"env", NULL}};
    const struct proto_printed budget = proto_dollars(args_number(r->args, "budget"));
    const char *models = args_text(r->args, "models");
    yyjson_mut_doc *doc = yyjson_mut_doc_new(NULL);
    yyjson_mut_val *order = yyjson_mut_obj(doc);
    yyjson_mut_obj_add_str(doc, order, "budget", budget.text);
    yyjson_mut_obj_add_bool(doc, order, "set_aside", args_given(r->args, "set-aside"));
    if (models != NULL)
        yyjson_mut_obj_add_val(doc, order, "models", admin_value(doc, &list, models));
    for (size_t i = 0; i < sizeof texts / sizeof *texts; i++) {
        const char *value = args_text(r->args, texts[i].name);
        if (value == NULL)
            value = texts[i].otherwise;
        if (value != NULL)
            yyjson_mut_obj_add_str(doc, order, texts[i].name, value);
    }
    char *text = yyjson_mut_val_write(order, 0, NULL);
    yyjson_mut_doc_free(doc);
    return text;
}

bool run_child_key_make(struct run *r)
{
    struct proto_hash random;
    char idempotency_key[PROTO_HASH_TEXT];
    char *order = write_order(r);
    if (order == NULL) {
        warnx("an option is not UTF-8");
        return false;
    }
    base_random(&random, sizeof random);
    const struct run_request request = {.method = "POST",
                                        .path = "/v1/keys",
                                        .key = r->parent_key,
                                        .body = order,
                                        .idempotency_key =
                                            proto_hash_print(&random, idempotency_key)};
    const struct run_response response = ask(r, &request);
    free(order);
    yyjson_doc *child = take_body(r, &response);
    if (child == NULL)
        return false;
    (void)snprintf(r->key, sizeof r->key, "%s", run_json_text(child, "/api_key"));
    r->child = run_json_number(child, "/id");
    if (run_json_text(child, "/notice")[0] != '\0')
        warnx("%s", run_json_text(child, "/notice"));
    yyjson_doc_free(child);
    return true;
}

static bool read_child(const struct run *r, struct run_cost *cost)
{
    const struct run_response response = ask_about_child(r, "GET");
    yyjson_doc *child = take_body(r, &response);
    if (child == NULL)
        return false;
    *cost = (struct run_cost){.budget_nanos = (int64_t)run_json_number(child, "/budget_nanos"),
                              .spent_nanos = (int64_t)run_json_number(child, "/spent_nanos"),
                              .held_nanos = (int64_t)run_json_number(child, "/held_nanos"),
                              .expired = strcmp(run_json_text(child, "/state"), "expired") == 0,
                              .has_counts = true,
                              .calls = run_json_number(child, "/calls"),
                              .refused = run_json_number(child, "/refused"),
                              .cut_short = run_json_number(child, "/cut_short")};
    cost->written_off_nanos = (int64_t)run_json_number(child, "/written_off_nanos");
    yyjson_doc_free(child);
    return true;
}

bool run_child_key_end(const struct run *r, struct run_cost *cost)
{
    const struct run_response response = ask_about_child(r, "DELETE");
    if (has_code(&response, "key_revoked") || has_code(&response, "key_expired")) {
        warnx("%s has ended with its parent key. %s 'holdfastctl child list' shows the run's cost",
              r->name, response.why);
        yyjson_doc_free(response.body);
        return false;
    }
    yyjson_doc *revoked = take_body(r, &response);
    if (revoked == NULL) {
        warnx("the key %s may work until it or its parent ends, and its cost is unknown", r->name);
        return false;
    }
    yyjson_doc_free(revoked);
    return run_cost_await(r, read_child, cost);
}
