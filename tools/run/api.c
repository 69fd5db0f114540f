/* SPDX-License-Identifier: Apache-2.0
 * Sends one HTTP request to the edge, and waits for its response.
 */
#include "tools/run/run.h"

#include "tools/request/request.h"

#include <stdio.h>

enum { CONNECT_MS = 5000, REQUEST_MS = 20000, RESPONSE_MAX = 1 << 20, FIELD_MAX = 128 };

static enum request_outcome perform(struct request *http, const struct run *r,
                                    const struct run_request *request)
{
    char url[RUN_URL_MAX + FIELD_MAX], idempotency[FIELD_MAX];
    struct request_message message = {.method = request->method, .body = request->body};
    (void)snprintf(url, sizeof url, "%s%s", r->url, request->path);
    (void)request_set_url(http, url);
    if (r->ca_bundle[0] != '\0')
        request_trust(http, r->ca_bundle, REQUEST_CAS_VERBATIM);
    if (request->key != NULL)
        request_set_token(http, request->key);
    if (request->body != NULL)
        message.headers[0] = "content-type: application/json";
    if (request->body != NULL && request->idempotency_key != NULL) {
        (void)snprintf(idempotency, sizeof idempotency, "idempotency-key: %s",
                       request->idempotency_key);
        message.headers[1] = idempotency;
    }
    return request_send(http, &message);
}

static void read_response(struct request *http, struct run_response *out)
{
    out->status = http->status;
    out->body = yyjson_read(base_buf_at(&http->response), base_buf_len(&http->response), 0);
    const char *message = run_json_text(out->body, "/error/message");
    if (message[0] != '\0')
        (void)snprintf(out->why, sizeof out->why, "%s", message);
    else
        (void)snprintf(out->why, sizeof out->why, "HTTP status %ld", out->status);
}

struct run_response run_send(const struct run *r, const struct run_request *request)
{
    struct request http = {
        .connect_ms = CONNECT_MS, .total_ms = REQUEST_MS, .response.limit = RESPONSE_MAX};
    struct run_response out = {.outcome = REQUEST_FAILED};
    const bool is_open = request_open(&http);
    if (is_open)
        out.outcome = perform(&http, r, request);
    if (out.outcome == REQUEST_BAD_CA_FILE) /* Other CAs are the remedy for both. */
        out.outcome = REQUEST_UNTRUSTED;
    if (out.outcome == REQUEST_ANSWERED)
        read_response(&http, &out);
    else
        (void)snprintf(out.why, sizeof out.why, "%s", is_open ? http.why : "no memory");
    request_close(&http);
    return out;
}
