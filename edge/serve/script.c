/* SPDX-License-Identifier: Apache-2.0 */
#include "edge/serve/script.h"

#include "proto/base/check.h"
#include "proto/http/response.h"
#include "proto/text/text.h"

#include <string.h>

enum { SCRIPT_MAX = 32 * 1024 }; /* The script with the longest address must fit. */

static const char before_address[] = "\nhf_edge='";
static const char escaped_quote[] = "'\\''";

/* Between single quotes, a shell acts on no other character. */
static void put_address(struct proto_text *t, const char *address)
{
    for (; *address != '\0'; address++) {
        if (*address == '\'')
            proto_text_put(t, escaped_quote);
        else
            proto_text_raw(t, address, 1);
    }
}

void edge_script_serve(struct edge_context *ctx, struct http_request *req, const char *rest)
{
    static const struct http_header headers[] = {{"content-type", "text/plain; charset=utf-8"},
                                                 {"cache-control", "no-store"}};
    char body[SCRIPT_MAX];
    struct proto_text t = proto_text_over(body, sizeof body);
    const char *gap = strstr(edge_script_text, before_address);
    (void)rest;
    CHECK(gap != NULL);
    gap += strlen(before_address);
    proto_text_raw(&t, edge_script_text, (size_t)(gap - edge_script_text));
    put_address(&t, ctx->config->web.api_url);
    proto_text_put(&t, gap);
    CHECK(t.n < sizeof body - 1);
    edge_metrics_answer(ctx->metrics, 200, NULL, NULL);
    http_reply(req, 200, headers, sizeof headers / sizeof *headers, body, t.n);
}
