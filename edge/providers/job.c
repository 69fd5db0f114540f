/* SPDX-License-Identifier: Apache-2.0 */
#include "edge/providers/job.h"

#include "edge/shared/loader.h"
#include "proto/base/format.h"

#include <stdlib.h>

/* ---- answers ---- */

bool provider_job_fail(struct provider_job *j, int status, const char *code, const char *format,
                       ...)
{
    char message[2 * BASE_CONF_ERROR];
    BASE_FORMAT(message, sizeof message, format);
    message[base_typed_utf8(message, strlen(message))] = '\0';
    return admin_call_fail_as(j->call, status, code, message, NULL);
}

yyjson_mut_val *provider_job_json(const struct provider_job *j, const char *text)
{
    if (text == NULL || text[0] == '\0')
        return yyjson_mut_null(j->call->doc);
    return yyjson_mut_strncpy(j->call->doc, text, base_typed_utf8(text, strlen(text)));
}

void provider_job_put(const struct provider_job *j, yyjson_mut_val *object, const char *name,
                      const char *text)
{
    yyjson_mut_obj_add_val(j->call->doc, object, name, provider_job_json(j, text));
}

void provider_job_warn(struct provider_job *j, const char *format, ...)
{
    char message[2 * BASE_CONF_ERROR];
    BASE_FORMAT(message, sizeof message, format);
    yyjson_mut_arr_append(j->warnings, provider_job_json(j, message));
}

/* ---- versions ---- */

static void ask(struct provider_job *j, uint32_t version, admin_step *on_answer)
{
    j->call->query = (struct proto_query){.head = {.kind = PROTO_QUERY_providers, .of = version}};
    j->call->takes_refusals = true;
    admin_call_ask(j->call, on_answer);
}

static bool read_row(struct provider_job *j, const struct ledger_answer *a,
                     struct proto_providers_row *row)
{
    j->call->takes_refusals = false;
    if (edge_shared_row(a, row))
        return true;
    if (a->answer->code == PROTO_NOT_FOUND)
        return provider_job_fail(j, 404, proto_code_name(PROTO_NOT_FOUND),
                                 "there is no version %u: the newest is %u, and the last %d are "
                                 "kept",
                                 j->call->query.head.of, j->newest, PROTO_PROVIDERS_KEPT);
    return provider_job_fail(j, 502, "protocol", "the ledger's answer cannot be read");
}

/* A version that does not fit this edge's file is read alone, so that a change can repair it. */
static void read_newest(struct provider_job *j, struct proto_str sealed)
{
    char error[BASE_CONF_ERROR];
    const struct edge_merged *running = j->generation->merged;
    j->text = edge_loader_open(&j->ctx->config->providers_key, j->newest, sealed, running->version,
                               j->fault);
    if (j->text == NULL)
        return;
    const struct edge_document document = {.text = j->text};
    const struct edge_targets *file = &j->generation->config->targets;
    if (!running->all.pending && running->version == j->newest)
        j->before = running;
    else if (edge_document_merge(&document, file, &j->parsed, j->fault) == 0 ||
             edge_document_merge(&document, NULL, &j->parsed, error) == 0)
        j->before = j->parsed;
}

static void on_newest(struct admin_call *c, const struct ledger_answer *a)
{
    struct provider_job *j = c->own;
    struct proto_providers_row row;
    if (!read_row(j, a, &row))
        return;
    j->newest = row.version;
    if (j->generation->merged != NULL)
        read_newest(j, row.sealed);
    j->then(j);
}

bool provider_job_has_document(struct provider_job *j)
{
    if (j->before != NULL)
        return true;
    if (j->generation->merged == NULL)
        return provider_job_fail(j, 409, "no_providers_key",
                                 "this edge has no providers_key in [edge]");
    return provider_job_fail(j, 409, "providers_unreadable", "%s", j->fault);
}

const struct edge_targets *provider_job_targets(const struct provider_job *j)
{
    return j->before != NULL ? &j->before->all : j->generation->targets;
}

/* The text is opened as the version that was asked for, whatever the node says. */
static void on_earlier(struct admin_call *c, const struct ledger_answer *a)
{
    char error[BASE_CONF_ERROR];
    struct provider_job *j = c->own;
    struct proto_providers_row row;
    if (!read_row(j, a, &row))
        return;
    j->earlier_text =
        edge_loader_open(&j->ctx->config->providers_key, c->query.head.of, row.sealed, 0, error);
    if (j->earlier_text != NULL)
        j->then(j);
    else
        provider_job_fail(j, 409, "providers_unreadable", "%s", error);
}

void provider_job_fetch(struct provider_job *j, uint32_t version, provider_step *then)
{
    j->then = then;
    ask(j, version, on_earlier);
}

/* ---- life ---- */

static void release(void *own)
{
    struct provider_job *j = own;
    edge_prices_unwait(j->ctx->prices, &j->prices);
    fetch_free(j->check.fetch);
    sections_close(&j->stored);
    sections_close(&j->edited);
    sections_close(&j->given);
    base_typed_free(j->text);
    base_typed_free(j->earlier_text);
    base_typed_free(j->new_text);
    edge_merged_free(j->parsed);
    edge_merged_free(j->after);
    edge_generation_release(j->generation);
    free(j->sealed);
    free(j->health);
    free(j);
}

struct provider_job *provider_job_of(const struct admin_call *c)
{
    return c->release == release ? c->own : NULL;
}

/* Old prices only make the list of unpriced models inexact, so the job goes on with them. */
static void on_prices(void *arg, bool ok)
{
    (void)ok;
    ask(arg, 0, on_newest);
}

void provider_job_start(struct admin_call *c, provider_step *then)
{
    struct provider_job *j = calloc(1, sizeof *j);
    if (j == NULL) {
        admin_call_fail(c, 503, "unavailable", "out of memory");
        return;
    }
    c->own = j;
    c->release = release;
    j->call = c;
    j->ctx = c->port->calls_context;
    j->generation = edge_generation_take(j->ctx->view->generation);
    j->then = then;
    j->warnings = yyjson_mut_arr(c->doc);
    j->prices = (struct edge_prices_waiter){.call = on_prices, .arg = j};
    edge_prices_wait(j->ctx->prices, &j->prices);
}
