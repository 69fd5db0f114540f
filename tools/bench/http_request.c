/* SPDX-License-Identifier: Apache-2.0
 * The request that all connections send: its address, its head and its body.
 */
#include "proto/base/typed.h"
#include "proto/base/url.h"
#include "tools/bench/http.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <yyjson.h>

enum { BODY_MAX = 16 * 1024 * 1024, KEY_MAX = 256 };

/* http[s]://HOST[:PORT][/PATH] */
static int split_url(struct http_load *l)
{
    struct base_url url;
    if (!base_url_is_http(l->o->url))
        return crew_fail("--url", "expected http://HOST:PORT or https://HOST:PORT");
    if (!base_url_parse(&url, l->o->url) || url.has_login || strlen(url.path) >= sizeof l->path)
        return crew_fail("--url", "cannot be read");
    const char *path = strlen(url.path) > 1 ? url.path : "/v1/chat/completions";
    l->tls = base_url_is_https(url.text);
    (void)snprintf(l->host, sizeof l->host, "%s", url.host);
    (void)snprintf(l->port, sizeof l->port, "%u", url.port);
    (void)snprintf(l->path, sizeof l->path, "%s", path);
    return 0;
}

static int read_key(struct http_load *l)
{
    const char *file = l->o->key_file, *given = getenv("HOLDFAST_API_KEY");
    char why[BASE_TYPED_WHY];
    l->key = file ? base_typed_key_file(file, KEY_MAX, why) : base_typed_key(given, why);
    if (!l->key)
        return crew_fail(file ? file : "API key", why);
    if (!*l->key || strlen(l->key) > KEY_MAX)
        return crew_fail("API key", "missing or too long: give --key-file or HOLDFAST_API_KEY");
    return 0;
}

/* ---- the body ---- */

/* A chat whose answer lasts until well after the end of the run. */
static int stream_chat(const struct bench_options *o, char **body)
{
    unsigned tokens = (unsigned)((o->warmup + o->seconds + 60) * 1000 / o->interval_ms) + 1;
    return asprintf(body,
                    "{\"model\":\"%s\",\"max_tokens\":%u,\"stream\":true,\"metadata\":{"
                    "\"mock_stamp\":\"1\",\"mock_tokens\":\"%u\",\"mock_interval_ms\":\"%u\"},"
                    "\"messages\":[{\"role\":\"user\",\"content\":\"Say hello.\"}]}",
                    o->model, tokens, tokens, o->interval_ms);
}

static int small_chat(const struct bench_options *o, char **body)
{
    return asprintf(body,
                    "{\"model\":\"%s\",\"max_tokens\":64,%s\"messages\":[{\"role\":\"user\","
                    "\"content\":\"Say hello.\"}]}",
                    o->model, o->stream ? "\"stream\":true," : "");
}

static void add_missing(yyjson_mut_doc *doc, yyjson_mut_val *to, yyjson_val *from)
{
    size_t i, n;
    yyjson_val *name, *value;
    yyjson_obj_foreach(from, i, n, name, value)
    {
        if (!yyjson_mut_obj_get(to, yyjson_get_str(name)))
            yyjson_mut_obj_add(to, yyjson_val_mut_copy(doc, name), yyjson_val_mut_copy(doc, value));
    }
}

/* A body of the user gets what it lacks of stream_chat(): only stamped chunks can be measured. */
static int complete_stream(struct http_load *l)
{
    char *chat = NULL;
    const int n = stream_chat(l->o, &chat);
    if (n < 0)
        return crew_fail("request", "no memory");
    yyjson_doc *ours = yyjson_read(chat, (size_t)n, 0),
               *theirs = yyjson_read(l->body, l->body_n, 0);
    yyjson_mut_doc *doc = yyjson_doc_mut_copy(theirs, NULL);
    yyjson_mut_val *root = yyjson_mut_doc_get_root(doc);
    yyjson_val *from = yyjson_doc_get_root(ours);
    add_missing(doc, root, from);
    add_missing(doc, yyjson_mut_obj_get(root, "metadata"), yyjson_obj_get(from, "metadata"));
    free(l->body);
    l->body = yyjson_mut_is_obj(root) ? yyjson_mut_write(doc, 0, &l->body_n) : NULL;
    yyjson_mut_doc_free(doc);
    yyjson_doc_free(theirs);
    yyjson_doc_free(ours);
    free(chat);
    return l->body ? 0 : crew_fail(l->o->body_file, "expected a JSON object");
}

static int make_body(struct http_load *l)
{
    if (l->o->body_file) {
        char why[BASE_TYPED_WHY];
        l->body = base_typed_read_loose(l->o->body_file, BODY_MAX, &l->body_n, why);
        if (!l->body)
            return crew_fail(l->o->body_file, why);
        return l->streams ? complete_stream(l) : 0;
    }
    int n = l->streams ? stream_chat(l->o, &l->body) : small_chat(l->o, &l->body);
    if (n < 0) {
        l->body = NULL;
        return crew_fail("request", "no memory");
    }
    l->body_n = (size_t)n;
    return 0;
}

/* ---- the whole ---- */

/* The --header fields as lines. NULL: no memory. */
static char *fields_text(const struct bench_options *o)
{
    char *text = strdup("");
    for (unsigned i = 0; text && i < o->n_fields; i++) {
        char *more = NULL;
        int n = asprintf(&more, "%s%s\r\n", text, o->fields[i]);
        free(text);
        text = n < 0 ? NULL : more;
    }
    return text;
}

/* Puts head and body together. */
static int make_request(struct http_load *l)
{
    char *head = NULL, *fields = fields_text(l->o);
    bool v6 = strchr(l->host, ':') != NULL;
    int n = -1;
    if (fields)
        n = asprintf(&head,
                     "POST %s HTTP/1.1\r\nHost: %s%s%s:%s\r\nAuthorization: Bearer %s\r\n"
                     "Content-Type: application/json\r\n%sContent-Length: ",
                     l->path, v6 ? "[" : "", l->host, v6 ? "]" : "", l->port, l->key, fields);
    free(fields);
    l->request = n < 0 ? NULL : malloc((size_t)n + HTTP_LENGTH_ROOM + l->body_n);
    if (l->request) {
        l->head_n = (size_t)n;
        const size_t body_at = (size_t)sprintf(l->request, "%s%zu\r\n\r\n", head, l->body_n);
        memcpy(l->request + body_at, l->body, l->body_n);
        l->request_n = body_at + l->body_n;
    }
    free(n < 0 ? NULL : head);
    return l->request ? 0 : crew_fail("request", "no memory");
}

char *http_request_head(const struct http_load *l, char *body, size_t body_n)
{
    char length[HTTP_LENGTH_ROOM];
    const size_t n = (size_t)snprintf(length, sizeof length, "%zu\r\n\r\n", body_n);
    memcpy(body - n, length, n);
    return memcpy(body - n - l->head_n, l->request, l->head_n);
}

int http_request_make(struct http_load *l)
{
    int rv = split_url(l);
    if (rv == 0)
        rv = read_key(l);
    if (rv == 0)
        rv = make_body(l);
    if (rv == 0 && l->o->turns > 0) {
        const char *why = conversation_plan_init(&l->plan, l->body, l->body_n, l->o->turns);
        rv = why ? crew_fail("--turns", why) : 0;
    }
    return rv ? rv : make_request(l);
}

void http_request_free(struct http_load *l)
{
    conversation_plan_close(&l->plan);
    free(l->request);
    free(l->body);
    free(l->key);
}
