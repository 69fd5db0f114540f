/* SPDX-License-Identifier: Apache-2.0
 * Downloads a catalogue. libcurl follows no redirect by itself, so each address is checked here.
 */
#include "tools/ctl/price/price.h"

#include "proto/base/clock.h"
#include "proto/base/typed.h"
#include "tools/ctl/libcurl.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>

enum { REDIRECTS_MAX = 5, HTTP_OK = 200 };

struct download {
    struct ctl *c;
    CURL *easy;
    CURLU *url;
    char *shown; /* PRICE_URL_SHOWN bytes: the address that was asked last */
    struct base_buf body;
    bool too_large;
    uint64_t until_ms;
    char why[CURL_ERROR_SIZE];
};

static int failed(struct download *d, int status, const char *why)
{
    return ctl_fail(d->c, status, status == CTL_USAGE ? "catalogue" : "download",
                    "%s: %s. No price was changed", d->shown, why);
}

/* A password or a query may be a secret, and the address goes into the audit trail. */
static void show_address(struct download *d, const char *address)
{
    CURLU *url = libcurl.url();
    char *text = NULL;
    if (url && libcurl.url_set(url, CURLUPART_URL, address, 0) == CURLUE_OK) {
        libcurl.url_set(url, CURLUPART_USER, NULL, 0);
        libcurl.url_set(url, CURLUPART_PASSWORD, NULL, 0);
        libcurl.url_set(url, CURLUPART_QUERY, NULL, 0);
        libcurl.url_get(url, CURLUPART_URL, &text, CURLU_URLENCODE);
    }
    (void)snprintf(d->shown, PRICE_URL_SHOWN, "%s", text ? text : "the catalogue");
    libcurl.free(text);
    libcurl.url_cleanup(url);
}

/* The bytes come unpacked, so the limit also holds for gzip. */
static size_t on_bytes(char *p, size_t one, size_t n, void *arg)
{
    struct download *d = arg;
    const int rv = base_buf_add(&d->body, p, one * n);
    d->too_large = rv == -ENOBUFS;
    return rv == 0 ? n : 0;
}

static void prepare(struct download *d, const char *authority)
{
    const long patience_ms = (long)d->c->timeout_ms;
    libcurl.easy_setopt(d->easy, CURLOPT_CURLU, d->url);
    libcurl.easy_setopt(d->easy, CURLOPT_WRITEFUNCTION, on_bytes);
    libcurl.easy_setopt(d->easy, CURLOPT_WRITEDATA, d);
    libcurl.easy_setopt(d->easy, CURLOPT_ERRORBUFFER, d->why);
    libcurl.easy_setopt(d->easy, CURLOPT_USERAGENT, "holdfastctl");
    libcurl.easy_setopt(d->easy, CURLOPT_ACCEPT_ENCODING, "gzip");
    libcurl.easy_setopt(d->easy, CURLOPT_CONNECTTIMEOUT_MS, patience_ms);
    libcurl.easy_setopt(d->easy, CURLOPT_LOW_SPEED_LIMIT, 1L);
    libcurl.easy_setopt(d->easy, CURLOPT_LOW_SPEED_TIME, (patience_ms + 999) / 1000);
    if (authority && authority[0]) {
        libcurl_trust(d->easy, authority);
        libcurl.easy_setopt(d->easy, CURLOPT_CAPATH, NULL);
    }
}

static int not_received(struct download *d, CURLcode code)
{
    char why[2 * CURL_ERROR_SIZE];
    if (d->too_large)
        return failed(d, CTL_USAGE, "the catalogue is larger than 64 MiB");
    (void)snprintf(why, sizeof why, "%s%s%s",
                   code == CURLE_PARTIAL_FILE         ? "the download is cut off: "
                   : code == CURLE_OPERATION_TIMEDOUT ? "the server is too slow: "
                                                      : "",
                   d->why[0] ? d->why : libcurl.easy_strerror(code),
                   code == CURLE_PEER_FAILED_VERIFICATION
                       ? " (--ca-file names the authority of a server or proxy of your own)"
                       : "");
    return failed(d, CTL_UNAVAILABLE, why);
}

/* One request. *next: where the server redirects to, until the next request; else NULL. */
static int ask(struct download *d, enum libcurl_way way, char **next)
{
    const uint64_t now_ms = base_mono_ms();
    char why[64];
    long status = 0;
    base_buf_clear(&d->body);
    /* A proxy could change what it carries in plain text. NULL: that of the environment. */
    libcurl.easy_setopt(d->easy, CURLOPT_PROXY, way == LIBCURL_HTTPS ? NULL : "");
    libcurl.easy_setopt(d->easy, CURLOPT_TIMEOUT_MS,
                        now_ms < d->until_ms ? (long)(d->until_ms - now_ms) : 1L);
    const CURLcode code = libcurl.easy_perform(d->easy);
    if (code != CURLE_OK)
        return not_received(d, code);
    libcurl.easy_getinfo(d->easy, CURLINFO_RESPONSE_CODE, &status);
    libcurl.easy_getinfo(d->easy, CURLINFO_REDIRECT_URL, next);
    (void)snprintf(why, sizeof why, "the server answers with the HTTP status %ld", status);
    return status == HTTP_OK || *next ? CTL_OK : failed(d, CTL_UNAVAILABLE, why);
}

static int follow(struct download *d, const char *address)
{
    enum libcurl_way way = libcurl_set_url(d->url, address);
    if (way == LIBCURL_UNSAFE)
        return ctl_fail(d->c, CTL_USAGE, "usage",
                        "--from or $HOLDFAST_PRICES_URL: expected https://HOST/PATH, or http:// on "
                        "loopback. For a file, use 'price import'");
    show_address(d, address);
    for (unsigned redirects = 0; redirects <= REDIRECTS_MAX; redirects++) {
        const enum libcurl_way before = way;
        char *next = NULL;
        const int rv = ask(d, way, &next);
        if (rv != CTL_OK || !next)
            return rv;
        way = libcurl_set_url(d->url, next);
        if (way != LIBCURL_HTTPS && way != before)
            return failed(d, CTL_UNAVAILABLE, "the server redirects to an address without HTTPS");
    }
    return failed(d, CTL_UNAVAILABLE, "the server redirects more than 5 times");
}

static int read_body(struct download *d, struct prices *out)
{
    char today[PRICES_AT_MAX], why[PRICES_ERROR_MAX];
    const char *first = base_buf_at(&d->body);
    size_t n = base_buf_len(&d->body);
    if (n > 0)
        base_typed_trim(&first, &n);
    if (n == 0)
        return failed(d, CTL_USAGE, "the answer is empty");
    if (first[0] == '<')
        return failed(d, CTL_USAGE, "the answer is a web page. Give the address of the raw file");
    if (first[0] == '\x1f')
        return failed(d, CTL_USAGE, "the answer is packed, but lacks Content-Encoding: gzip");
    char *text = base_typed_value(base_buf_at(&d->body), base_buf_len(&d->body), &n, why);
    if (!text)
        return failed(d, CTL_USAGE, why);
    price_today(today);
    const int error = prices_open(out, text, n, today, why);
    const bool cut = !error && out->format == PRICES_TABLE && text[n - 1] != '\n';
    free(text);
    if (error)
        return failed(d, CTL_USAGE, why);
    if (cut) /* "output 1" may be the beginning of "output 15" */
        return failed(d, CTL_USAGE, "the last line has no end, so the table may be cut off");
    return out->n_rows > 0 ? CTL_OK : failed(d, CTL_USAGE, "no model has a usable price");
}

int price_download(struct ctl *c, const char *address, const char *authority, struct prices *out,
                   char shown[PRICE_URL_SHOWN])
{
    const char *missing = libcurl_load();
    shown[0] = '\0';
    if (missing)
        return ctl_fail(c, CTL_USAGE, "config", "price update needs libcurl: %s", missing);
    struct download d = {.c = c,
                         .easy = libcurl.easy_init(),
                         .url = libcurl.url(),
                         .shown = shown,
                         .body.limit = PRICES_FILE_MAX,
                         .until_ms = base_mono_ms() + PRICE_DOWNLOAD_MS};
    int rv = d.easy && d.url ? CTL_OK : ctl_fail(c, CTL_USAGE, "catalogue", "no memory");
    if (rv == CTL_OK) {
        prepare(&d, authority);
        rv = follow(&d, address);
    }
    if (rv == CTL_OK)
        rv = read_body(&d, out);
    libcurl.easy_cleanup(d.easy);
    libcurl.url_cleanup(d.url);
    base_buf_close(&d.body);
    return rv;
}
