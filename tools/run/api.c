/* SPDX-License-Identifier: Apache-2.0
 * Sends one HTTP request to the edge, and waits for its response.
 */
#include "tools/run/run.h"

#include "proto/base/buf.h"
#include "tools/ctl/libcurl.h"

#include <stdio.h>

enum { CONNECT_MS = 5000, REQUEST_MS = 20000, RESPONSE_MAX = 1 << 20, FIELD_MAX = 128 };

static size_t on_bytes(char *bytes, size_t size, size_t n, void *text)
{
    if (base_buf_add(text, bytes, size * n) != 0)
        return 0;
    return size * n;
}

static void set_address(CURL *curl, const struct run *r, const char *path)
{
    char text[RUN_URL_MAX + FIELD_MAX];
    (void)snprintf(text, sizeof text, "%s%s", r->url, path);
    libcurl.easy_setopt(curl, CURLOPT_URL, text);
    CURLU *url = libcurl.url();
    if (libcurl_set_url(url, text) == LIBCURL_LOOPBACK)
        libcurl.easy_setopt(curl, CURLOPT_PROXY, "");
    libcurl.url_cleanup(url);
    if (r->ca_bundle[0] != '\0')
        libcurl.easy_setopt(curl, CURLOPT_CAINFO, r->ca_bundle);
}

static CURLcode perform(CURL *curl, const struct run_request *request, struct base_buf *text)
{
    char type[] = "content-type: application/json", idempotency[FIELD_MAX];
    struct curl_slist headers = {.data = type}, second = {.data = idempotency};
    if (request->idempotency_key != NULL) {
        (void)snprintf(idempotency, sizeof idempotency, "idempotency-key: %s",
                       request->idempotency_key);
        headers.next = &second;
    }
    if (request->body != NULL) {
        libcurl.easy_setopt(curl, CURLOPT_HTTPHEADER, &headers);
        libcurl.easy_setopt(curl, CURLOPT_POSTFIELDS, request->body);
    }
    if (request->key != NULL) {
        libcurl.easy_setopt(curl, CURLOPT_HTTPAUTH, CURLAUTH_BEARER);
        libcurl.easy_setopt(curl, CURLOPT_XOAUTH2_BEARER, request->key);
    }
    libcurl.easy_setopt(curl, CURLOPT_CUSTOMREQUEST, request->method);
    libcurl.easy_setopt(curl, CURLOPT_CONNECTTIMEOUT_MS, (long)CONNECT_MS);
    libcurl.easy_setopt(curl, CURLOPT_TIMEOUT_MS, (long)REQUEST_MS);
    libcurl.easy_setopt(curl, CURLOPT_WRITEFUNCTION, on_bytes);
    libcurl.easy_setopt(curl, CURLOPT_WRITEDATA, text);
    return libcurl.easy_perform(curl);
}

static enum run_outcome outcome_of(CURLcode code)
{
    switch (code) {
    case CURLE_OK:
        return RUN_ANSWERED;
    case CURLE_COULDNT_CONNECT:
        return RUN_NO_SERVER;
    case CURLE_PEER_FAILED_VERIFICATION:
    case CURLE_SSL_CACERT_BADFILE:
        return RUN_UNTRUSTED;
    default:
        return RUN_NO_ANSWER;
    }
}

static void read_response(CURL *curl, struct base_buf *text, struct run_response *out)
{
    libcurl.easy_getinfo(curl, CURLINFO_RESPONSE_CODE, &out->status);
    out->body = yyjson_read(base_buf_at(text), base_buf_len(text), 0);
    const char *message = run_json_text(out->body, "/error/message");
    if (message[0] != '\0')
        (void)snprintf(out->why, sizeof out->why, "%s", message);
    else
        (void)snprintf(out->why, sizeof out->why, "HTTP status %ld", out->status);
}

struct run_response run_send(const struct run *r, const struct run_request *request)
{
    _Static_assert(RUN_WHY_MAX >= CURL_ERROR_SIZE, "libcurl writes its error there");
    struct run_response out = {.outcome = RUN_NO_ANSWER, .why = "out of memory"};
    const char *not_loaded = libcurl_load();
    if (not_loaded != NULL) {
        (void)snprintf(out.why, sizeof out.why, "%s", not_loaded);
        return out;
    }
    CURL *curl = libcurl.easy_init();
    if (curl == NULL)
        return out;
    struct base_buf text;
    base_buf_init(&text, RESPONSE_MAX);
    set_address(curl, r, request->path);
    libcurl.easy_setopt(curl, CURLOPT_ERRORBUFFER, out.why);
    const CURLcode code = perform(curl, request, &text);
    out.outcome = outcome_of(code);
    if (code == CURLE_OK)
        read_response(curl, &text, &out);
    else if (out.why[0] == '\0')
        (void)snprintf(out.why, sizeof out.why, "%s", libcurl.easy_strerror(code));
    libcurl.easy_cleanup(curl);
    base_buf_close(&text);
    return out;
}
