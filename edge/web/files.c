/* SPDX-License-Identifier: Apache-2.0 */
#include "edge/web/files.h"

#include "edge/web/embedded.h"
#include "proto/http/request.h"
#include "proto/http/response.h"
#include "proto/rules/budget.h"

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
#define TAG(name, window, limit, soft, mode) #name "." #window "." #limit "." #soft "." #mode "."
static const struct edge_web_file templates = {
    .path = "/web/budget-templates.ndjson",
    .type = "application/x-ndjson",
    .etag = "\"" PROTO_TEMPLATES(TAG) "\"",
    .bytes = PROTO_TEMPLATES(LINE),
    .len = sizeof(PROTO_TEMPLATES(LINE)) - 1,
};

static const struct edge_web_file *find(const char *path)
{
    if (strcmp(path, templates.path) == 0)
        return &templates;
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
    const struct http_header headers[] = {
        {"content-type", file->type},
        {"etag", file->etag},
        {"cache-control", "no-cache"}, /* the browser asks each time, so an upgrade shows at once */
        {"content-security-policy", policy},
        {"cross-origin-opener-policy", "same-origin"},
        {"cross-origin-resource-policy", "same-origin"},
        {"referrer-policy", "no-referrer"},
        {"x-content-type-options", "nosniff"},
    };
    const char *cached = http_request_header(req, "if-none-match");
    const int status = cached != NULL && strstr(cached, file->etag) != NULL ? 304 : 200;
    http_reply(req, status, headers, sizeof headers / sizeof *headers, file->bytes, file->len);
    return true;
}
