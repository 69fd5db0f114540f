/* SPDX-License-Identifier: Apache-2.0 */
#include "edge/web/files.h"

#include "edge/web/embedded.h"
#include "proto/http/request.h"
#include "proto/http/response.h"
#include "proto/rules/budget.h"
#include "proto/text/text.h"
#include "proto/wire/hash.h"

#include <string.h>

/* With Trusted Types and no policy for them, the browser refuses to turn any string into HTML. */
static const char policy[] =
    "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self'; connect-src 'self'; "
    "form-action 'none'; frame-ancestors 'none'; base-uri 'none'; "
    "require-trusted-types-for 'script'; trusted-types 'none'";

/* The templates of `budget put --template`, one JSON object on each line. */
#define LINE(name, window, limit, soft, mode)                                                      \
    "{\"name\":\"" #name "\",\"window\":\"" #window "\",\"limit\":" #limit                         \
    ",\"soft_limit\":" #soft ",\"mode\":\"" #mode "\"}\n"

/* The table of scopes, as the module that edge/web/app/scope-table.d.ts describes. */
#define ROW(number, name, title, subject, budgets, each, limits, guardrails, urgent, people, place)\
    "    { name: '" #name "', title: " #title ", subject: '" #subject "', place: " #place          \
    ", each: '" #each "', limits: '" #limits "', guardrails: " #guardrails " },\n"

#define GENERATED(path, type, text) {path, type, NULL, text, sizeof(text) - 1}
static const struct edge_web_file generated[] = {
    GENERATED("/web/budget-templates.ndjson", "application/x-ndjson", PROTO_TEMPLATES(LINE)),
    GENERATED("/web/scope-table.js", "text/javascript; charset=utf-8",
              "export default [\n" PROTO_SCOPES(ROW) "];\n"),
};

enum { ETAG_BYTES = 16, ETAG_SIZE = 2 * ETAG_BYTES + sizeof "\"\"" };

/* The build hashes the embedded files, but not the generated ones. */
static const char *etag_of(const struct edge_web_file *file, char etag[ETAG_SIZE])
{
    struct proto_hash hash;
    if (file->etag != NULL)
        return file->etag;
    proto_sha256_of(file->bytes, file->len, &hash);
    struct proto_text text = proto_text_over(etag, ETAG_SIZE);
    proto_text_put(&text, "\"");
    proto_text_hex(&text, hash.b, ETAG_BYTES);
    proto_text_put(&text, "\"");
    return etag;
}

static const struct edge_web_file *find(const char *path)
{
    for (size_t i = 0; i < sizeof generated / sizeof *generated; i++)
        if (strcmp(generated[i].path, path) == 0)
            return &generated[i];
    if (strcmp(path, "/") == 0)
        path = "/web/index.html";
    for (const struct edge_web_file *file = edge_web_files; file->path != NULL; file++)
        if (strcmp(file->path, path) == 0)
            return file;
    return NULL;
}

bool edge_web_file_reply(struct http_request *req)
{
    const enum http_method method = http_request_method(req);
    const struct edge_web_file *file = find(http_request_path(req));
    if (file == NULL || (method != HTTP_METHOD_GET && method != HTTP_METHOD_HEAD))
        return false;

    /* The page's links are relative, so that it works under a proxy's path prefix. So a browser
     * must open it at the top. */
    const char *mode = http_request_header(req, "sec-fetch-mode");
    const bool navigates = mode != NULL && strcmp(mode, "navigate") == 0;
    if (navigates && strcmp(http_request_path(req), "/web/index.html") == 0) {
        http_reply(req, 307, &(struct http_header){"location", "../"}, 1, "", 0);
        return true;
    }
    char room[ETAG_SIZE];
    const char *etag = etag_of(file, room);
    const struct http_header headers[] = {
        {"content-type", file->type},
        {"etag", etag},
        {"cache-control", "no-cache"}, /* the browser asks each time, so an upgrade shows at once */
        {"content-security-policy", policy},
        {"cross-origin-opener-policy", "same-origin"},
        {"cross-origin-resource-policy", "same-origin"},
        {"referrer-policy", "no-referrer"},
        {"x-content-type-options", "nosniff"},
    };
    const char *cached = http_request_header(req, "if-none-match");
    const int status = cached != NULL && strstr(cached, etag) != NULL ? 304 : 200;
    http_reply(req, status, headers, sizeof headers / sizeof *headers, file->bytes, file->len);
    return true;
}
