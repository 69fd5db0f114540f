/* SPDX-License-Identifier: Apache-2.0
 * The provider's objects of files and batches, as the client sees them: each id has its tail.
 */
#include "edge/batch/job.h"

#include "edge/target/errors.h"
#include "proto/admin/json.h"
#include "proto/base/url.h"
#include "proto/http/request.h"

#include <stdio.h>
#include <stdlib.h>

static bool set(yyjson_mut_doc *doc, yyjson_mut_val *object, const char *name, const char *text)
{
    yyjson_mut_val *value = yyjson_mut_strcpy(doc, text);
    return value != NULL && yyjson_mut_obj_replace(object, yyjson_mut_str(doc, name), value);
}

static bool sign_results(const struct batch_job *j, yyjson_mut_doc *doc, yyjson_mut_val *batch,
                         const char *name)
{
    char shown[BATCH_SHOWN_BYTES];
    struct batch_id file = j->id;
    file.kind = BATCH_RESULTS;
    if (!batch_id_take(&file, admin_text_of(batch, name)))
        return true;
    batch_id_show(&file, &j->who.org, shown);
    return set(doc, batch, name, shown);
}

static void hide_our_keys(yyjson_mut_val *metadata)
{
    yyjson_mut_obj_iter all;
    yyjson_mut_obj_iter_init(metadata, &all);
    for (yyjson_mut_val *key; (key = yyjson_mut_obj_iter_next(&all)) != NULL;)
        if (strncmp(yyjson_mut_get_str(key), BATCH_OUR_KEYS, strlen(BATCH_OUR_KEYS)) == 0)
            yyjson_mut_obj_iter_remove(&all);
}

static bool show_openai(const struct batch_job *j, yyjson_mut_doc *doc, yyjson_mut_val *batch)
{
    char *input;
    yyjson_mut_val *metadata = yyjson_mut_obj_get(batch, "metadata");
    if (asprintf(&input, "%s%s", admin_text_of(batch, "input_file_id").p,
                 admin_text_of(metadata, BATCH_FILE_KEY).p) < 0)
        return false;
    JSON_EACH (error, yyjson_mut_ptr_get(batch, "/errors/data")) {
        const struct proto_str copy = admin_text_of(error, "message"); /* `doc` owns it. */
        edge_provider_hide_account(j->id.provider, (char *)copy.p, copy.n);
    }
    hide_our_keys(metadata);
    if (yyjson_mut_is_obj(metadata) && yyjson_mut_obj_size(metadata) == 0)
        yyjson_mut_obj_replace(batch, yyjson_mut_str(doc, "metadata"), yyjson_mut_null(doc));
    (void)set(doc, batch, "input_file_id", input);
    free(input);
    return sign_results(j, doc, batch, "output_file_id") &&
           sign_results(j, doc, batch, "error_file_id");
}

static bool is_host(const char *host)
{
    return host != NULL && *host != '\0' && strpbrk(host, "/@?#\\, ") == NULL;
}

/* SDKs send the key to this URL, so its scheme must not be guessed. Behind a proxy that does not name
 * scheme and host it is a path, which SDKs add to their base URL. */
static void put_origin(struct proto_text *t, const struct http_request *req)
{
    const char *scheme = http_request_header(req, "x-forwarded-proto");
    const char *host = http_request_header(req, "x-forwarded-host");
    const bool is_direct = scheme == NULL && host == NULL &&
                           http_request_header(req, "x-forwarded-for") == NULL &&
                           http_request_header(req, "forwarded") == NULL;
    if (is_direct) {
        host = http_request_host(req);
        const char *colon = strrchr(host, ':');
        const bool has_port = colon != NULL && strchr(colon, ']') == NULL;
        scheme = http_request_is_tls(req) ? "https" : has_port ? "http" : NULL;
    }
    if (scheme == NULL || (strcmp(scheme, "http") != 0 && strcmp(scheme, "https") != 0) ||
        !is_host(host))
        return;
    proto_text_put(t, scheme);
    proto_text_put(t, "://");
    proto_text_put(t, host);
}

/* A proxy has removed the path of [web] api_url from a request to that origin, which is in `t`. */
static void put_prefix(struct proto_text *t, const char *api_url)
{
    const char *prefix = base_url_path(api_url);
    if (t->n == (size_t)(prefix - api_url) && strncmp(t->base, api_url, t->n) == 0)
        proto_text_put(t, prefix);
}

static bool show_anthropic(const struct batch_job *j, yyjson_mut_doc *doc, yyjson_mut_val *batch,
                           const char *shown)
{
    char url[BATCH_SHOWN_BYTES + 512];
    struct proto_text t = proto_text_over(url, sizeof url);
    (void)set(doc, batch, "message_batch_id", shown); /* of a deleted one */
    if (admin_text_of(batch, "results_url").n == 0)
        return true;
    put_origin(&t, j->request.http);
    put_prefix(&t, j->ctx->config->web.api_url);
    proto_text_put(&t, "/v1/messages/batches/");
    proto_text_put(&t, shown);
    proto_text_put(&t, "/results");
    return set(doc, batch, "results_url", url);
}

yyjson_mut_val *batch_shown(struct batch_job *j, struct base_buf *json, yyjson_mut_doc *doc)
{
    char shown[BATCH_SHOWN_BYTES];
    const struct proto_str text = edge_buf_str(json);
    yyjson_doc *answer = edge_json_parse(text.p, text.n);
    yyjson_mut_val *object = yyjson_val_mut_copy(doc, yyjson_doc_get_root(answer));
    yyjson_doc_free(answer);
    if (edge_provider_key_in(j->id.provider, text.p, text.n) ||
        (j->id.own[0] == '\0' && !batch_id_take(&j->id, admin_text_of(object, "id"))))
        return NULL;
    batch_id_show(&j->id, &j->who.org, shown);
    const bool ok = set(doc, object, "id", shown) &&
                    (j->id.kind == BATCH_OPENAI      ? show_openai(j, doc, object)
                     : j->id.kind == BATCH_ANTHROPIC ? show_anthropic(j, doc, object, shown)
                                                     : true);
    return ok ? object : NULL;
}

void batch_show_value(struct batch_job *j, yyjson_mut_doc *doc, yyjson_mut_val *value)
{
    size_t n;
    char *text = value != NULL ? yyjson_mut_val_write(value, 0, &n) : NULL;
    yyjson_mut_doc_free(doc);
    if (text != NULL) {
        batch_job_reply(j, 200, (struct proto_str){text, (uint32_t)n});
        free(text);
        return;
    }
    edge_error_set(&j->error, 502, "provider_error", "provider_answer_broken",
                   "The provider's answer cannot be read.");
    batch_job_fail(j);
}

void batch_show(struct batch_job *j)
{
    if (!batch_call_succeeded(j)) {
        batch_call_refuse(j);
        return;
    }
    yyjson_mut_doc *doc = yyjson_mut_doc_new(NULL);
    batch_show_value(j, doc, batch_shown(j, &j->answer, doc));
}
