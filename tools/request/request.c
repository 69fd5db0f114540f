/* SPDX-License-Identifier: Apache-2.0 */
#include "tools/request/request.h"

#include "proto/base/clock.h"
#include "proto/base/outbound.h"
#include "proto/base/proxy_login.h"
#include "proto/base/shipped.h"
#include "proto/base/typed.h"
#include "proto/net/pem.h"

#include <curl/curl.h>
#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

_Static_assert(REQUEST_WHY_MAX >= CURL_ERROR_SIZE, "libcurl writes its error there");

bool request_open(struct request *r)
{
    r->easy = curl_easy_init();
    r->url = curl_url();
    return r->easy && r->url;
}

void request_close(struct request *r)
{
    curl_easy_cleanup(r->easy);
    curl_url_cleanup(r->url);
    if (r->outbound)
        explicit_bzero(r->outbound, sizeof *r->outbound);
    free(r->outbound);
    base_buf_close(&r->response);
}

/* ---- the URL ---- */

bool request_set_url(struct request *r, const char *url)
{
    r->is_loopback = false;
    if (curl_url_set(r->url, CURLUPART_URL, url, 0) != CURLUE_OK) {
        /* If it is sent anyway, libcurl guesses its scheme or says what is wrong with it. */
        curl_easy_setopt(r->easy, CURLOPT_CURLU, NULL);
        curl_easy_setopt(r->easy, CURLOPT_URL, url);
        return false;
    }
    curl_easy_setopt(r->easy, CURLOPT_CURLU, r->url);
    struct base_url parsed;
    (void)base_url_parse(&parsed, url);
    r->is_loopback = strcmp(parsed.scheme, "http") == 0 && base_url_is_loopback(&parsed);
    return r->is_loopback || strcmp(parsed.scheme, "https") == 0;
}

void request_set_path(struct request *r, const char *path)
{
    curl_url_set(r->url, CURLUPART_PATH, path, 0);
}

void request_clear_query(struct request *r)
{
    curl_url_set(r->url, CURLUPART_QUERY, NULL, 0);
}

void request_add_query(struct request *r, const char *parameter)
{
    curl_url_set(r->url, CURLUPART_QUERY, parameter, CURLU_APPENDQUERY | CURLU_URLENCODE);
}

bool request_show_url(const struct request *r, char *out, size_t cap)
{
    CURLU *url = curl_url_dup(r->url); /* The calls below refuse NULL. */
    char *text = NULL;
    curl_url_set(url, CURLUPART_USER, NULL, 0);
    curl_url_set(url, CURLUPART_PASSWORD, NULL, 0);
    curl_url_set(url, CURLUPART_QUERY, NULL, 0);
    const bool ok = curl_url_get(url, CURLUPART_URL, &text, CURLU_URLENCODE) == CURLUE_OK;
    if (ok)
        (void)snprintf(out, cap, "%s", text);
    curl_free(text);
    curl_url_cleanup(url);
    return ok;
}

/* ---- secrets and CAs ---- */

void request_set_token(struct request *r, const char *token)
{
    r->has_secret = true;
    curl_easy_setopt(r->easy, CURLOPT_HTTPAUTH, CURLAUTH_BEARER);
    curl_easy_setopt(r->easy, CURLOPT_XOAUTH2_BEARER, token);
}

void request_set_cookie(struct request *r, const char *cookie)
{
    r->has_secret = true;
    curl_easy_setopt(r->easy, CURLOPT_COOKIE, cookie);
}

/* If we cannot read the file, libcurl gets its name, and reports the cause. */
void request_trust(struct request *r, const char *file, enum request_cas how)
{
    char why[BASE_TYPED_WHY], *pem = NULL;
    r->ca_file = file;
    if (how != REQUEST_CAS_VERBATIM)
        pem = pem_text_read(file, PEM_BUNDLE_BYTES_MAX, why);
    struct curl_blob blob = {pem, pem ? strlen(pem) : 0, CURL_BLOB_COPY};
    if (pem)
        curl_easy_setopt(r->easy, CURLOPT_CAINFO_BLOB, &blob);
    else
        curl_easy_setopt(r->easy, CURLOPT_CAINFO, file);
    if (how == REQUEST_CAS_ONLY)
        curl_easy_setopt(r->easy, CURLOPT_CAPATH, NULL);
    base_typed_free(pem);
}

const char *request_system_cas(void)
{
    struct request r = {0};
    const char *path = NULL; /* It is compiled into libcurl, so it outlives the handle. */
    if (request_open(&r))
        curl_easy_getinfo(r.easy, CURLINFO_CAINFO, &path);
    request_close(&r);
    return path;
}

/* ---- the machine's proxy and CAs ---- */

/* Returns whether the file has added certificates. `file` may be NULL or "". */
static bool append_cas(struct base_buf *all, const char *file)
{
    char why[BASE_TYPED_WHY];
    if (!file || !file[0])
        return false;
    char *pem = pem_text_read(file, PEM_BUNDLE_BYTES_MAX, why);
    const bool added = pem && strstr(pem, "CERTIFICATE-----") &&
                       base_buf_add(all, pem, strlen(pem)) == 0 && base_buf_add(all, "\n", 1) == 0;
    base_typed_free(pem);
    return added;
}

/* libcurl takes only one file of CAs, so the files are joined. */
static void add_cas(struct request *r)
{
    struct base_buf all = {0};
    const char *usual = r->ca_file;
    bool adds = append_cas(&all, r->outbound->extra_ca);
    if (!usual) {
        adds |= append_cas(&all, getenv("SSL_CERT_FILE"));
        usual = base_shipped_authorities();
    }
    if (!usual)
        usual = request_system_cas();
    if (adds) {
        (void)append_cas(&all, usual);
        struct curl_blob blob = {all.base, all.end, CURL_BLOB_COPY};
        curl_easy_setopt(r->easy, CURLOPT_CAINFO_BLOB, &blob);
        if (!r->outbound->proxy.ca_file[0])
            curl_easy_setopt(r->easy, CURLOPT_PROXY_CAINFO_BLOB, &blob);
    } else if (usual && r->outbound->proxy.url[0]) {
        curl_easy_setopt(r->easy, CURLOPT_PROXY_CAINFO, usual);
    }
    base_buf_close(&all);
}

bool request_set_outbound(struct request *r, const struct base_outbound *outbound)
{
    const struct base_proxy *proxy = &outbound->proxy;
    r->outbound = malloc(sizeof *r->outbound);
    if (!r->outbound)
        return false;
    *r->outbound = *outbound;
    add_cas(r);
    if (!proxy->url[0])
        return true;
    curl_easy_setopt(r->easy, CURLOPT_NOPROXY, ""); /* $no_proxy does not count. */
    curl_easy_setopt(r->easy, CURLOPT_HTTPPROXYTUNNEL, 1L);
    if (proxy->user[0] || proxy->password[0]) {
        char login[BASE_PROXY_LOGIN_BYTES];
        base_proxy_encode_login(login, proxy->user, proxy->password);
        curl_easy_setopt(r->easy, CURLOPT_PROXYUSERPWD, login);
        explicit_bzero(login, sizeof login);
    }
    if (proxy->ca_file[0]) {
        curl_easy_setopt(r->easy, CURLOPT_PROXY_CAINFO, proxy->ca_file);
        curl_easy_setopt(r->easy, CURLOPT_PROXY_CAPATH, NULL);
    }
    return true;
}

/* Returns the proxy for the present URL: "" for none, and NULL for the environment's. */
static const char *proxy_of(const struct request *r)
{
    char *url = NULL;
    if (r->is_loopback)
        return "";
    if (!r->outbound || !r->outbound->proxy.url[0])
        return r->is_direct ? "" : NULL;
    curl_url_get(r->url, CURLUPART_URL, &url, 0);
    struct base_url parsed;
    const bool is_proxied =
        !url || !base_url_parse(&parsed, url) || base_outbound_is_proxied(r->outbound, &parsed);
    curl_free(url);
    return is_proxied ? r->outbound->proxy.url : "";
}

/* ---- sending ---- */

static size_t on_bytes(char *p, size_t one, size_t n, void *arg)
{
    struct request *r = arg;
    curl_easy_getinfo(r->easy, CURLINFO_RESPONSE_CODE, &r->status);
    if (r->output && r->status == 200)
        return fwrite(p, one, n, r->output);
    const int rv = base_buf_add(&r->response, p, one * n);
    r->is_too_large = rv == -ENOBUFS;
    return rv == 0 ? n : 0;
}

static void set_options(struct request *r, const struct request_message *m)
{
    curl_easy_setopt(r->easy, CURLOPT_WRITEFUNCTION, on_bytes);
    curl_easy_setopt(r->easy, CURLOPT_WRITEDATA, r);
    curl_easy_setopt(r->easy, CURLOPT_ERRORBUFFER, r->why);
    curl_easy_setopt(r->easy, CURLOPT_CONNECTTIMEOUT_MS, r->connect_ms);
    curl_easy_setopt(r->easy, CURLOPT_LOW_SPEED_LIMIT, 1L);
    curl_easy_setopt(r->easy, CURLOPT_LOW_SPEED_TIME, r->idle_s);
    curl_easy_setopt(r->easy, CURLOPT_PROXY, proxy_of(r));
    curl_easy_setopt(r->easy, CURLOPT_SSL_VERIFYPEER, r->is_unverified ? 0L : 1L);
    curl_easy_setopt(r->easy, CURLOPT_SSL_VERIFYHOST, r->is_unverified ? 0L : 2L);
    if (r->on_header) {
        curl_easy_setopt(r->easy, CURLOPT_HEADERFUNCTION, r->on_header);
        curl_easy_setopt(r->easy, CURLOPT_HEADERDATA, r->arg);
    }
    if (r->is_download) {
        curl_easy_setopt(r->easy, CURLOPT_USERAGENT, "holdfastctl");
        curl_easy_setopt(r->easy, CURLOPT_ACCEPT_ENCODING, "gzip");
    }
    curl_easy_setopt(r->easy, CURLOPT_CUSTOMREQUEST, m->method);
    curl_easy_setopt(r->easy, CURLOPT_POSTFIELDS, m->body);
    if (!m->body)
        curl_easy_setopt(r->easy, CURLOPT_HTTPGET, 1L);
}

static enum request_outcome outcome_of(CURLcode code)
{
    switch (code) {
    case CURLE_OK:
        return REQUEST_ANSWERED;
    case CURLE_COULDNT_CONNECT:
        return REQUEST_NO_SERVER;
    case CURLE_PEER_FAILED_VERIFICATION:
        return REQUEST_UNTRUSTED;
    case CURLE_SSL_CACERT_BADFILE:
        return REQUEST_BAD_CA_FILE;
    case CURLE_OPERATION_TIMEDOUT:
        return REQUEST_TOO_SLOW;
    case CURLE_PARTIAL_FILE:
        return REQUEST_CUT_OFF;
    default:
        return REQUEST_FAILED;
    }
}

static enum request_outcome transfer(struct request *r, const struct request_message *m,
                                     long timeout_ms)
{
    struct curl_slist headers[REQUEST_HEADERS_MAX], *first = NULL, **link = &first;
    struct curl_slist connect_to = {.data = r->connect_to};
    for (size_t i = 0; i < REQUEST_HEADERS_MAX && m->headers[i]; i++) {
        headers[i] = (struct curl_slist){.data = (char *)m->headers[i]};
        *link = &headers[i];
        link = &headers[i].next;
    }
    base_buf_clear(&r->response);
    r->is_too_large = false;
    set_options(r, m);
    curl_easy_setopt(r->easy, CURLOPT_TIMEOUT_MS, timeout_ms);
    curl_easy_setopt(r->easy, CURLOPT_HTTPHEADER, first);
    curl_easy_setopt(r->easy, CURLOPT_CONNECT_TO, r->connect_to ? &connect_to : NULL);
    const CURLcode code = curl_easy_perform(r->easy);
    curl_easy_setopt(r->easy, CURLOPT_HTTPHEADER, NULL);
    curl_easy_setopt(r->easy, CURLOPT_CONNECT_TO, NULL);
    curl_easy_getinfo(r->easy, CURLINFO_RESPONSE_CODE, &r->status);
    r->cause = curl_easy_strerror(code);
    if (r->why[0] == '\0')
        (void)snprintf(r->why, sizeof r->why, "%s", r->cause);
    return r->is_too_large ? REQUEST_TOO_LARGE : outcome_of(code);
}

enum request_outcome request_send(struct request *r, const struct request_message *m)
{
    const bool follows = r->redirects_max > 0 && !r->has_secret && !m->headers[0] && !m->body;
    const uint64_t began_ms = base_mono_ms();
    long left_ms = r->total_ms;
    for (unsigned redirects = 0; redirects <= r->redirects_max; redirects++) {
        char *next = NULL;
        const enum request_outcome outcome = transfer(r, m, left_ms);
        if (outcome == REQUEST_ANSWERED && follows)
            curl_easy_getinfo(r->easy, CURLINFO_REDIRECT_URL, &next);
        if (!next)
            return outcome;
        const bool was_loopback = r->is_loopback;
        if (!request_set_url(r, next) || (r->is_loopback && !was_loopback))
            return REQUEST_UNSAFE_REDIRECT;
        const long spent_ms = (long)(base_mono_ms() - began_ms);
        if (r->total_ms > 0)
            left_ms = MAX(r->total_ms - spent_ms, 1);
    }
    return REQUEST_TOO_MANY_REDIRECTS;
}
