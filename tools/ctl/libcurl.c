/* SPDX-License-Identifier: Apache-2.0
 * Loads libcurl, and says which addresses are safe.
 */
#include "tools/ctl/libcurl.h"

#include "proto/base/typed.h"
#include "proto/net/pem.h"

#include <dlfcn.h>
#include <string.h>

struct libcurl libcurl;

static bool load(void *library, const char *name, void *function)
{
    void *found = dlsym(library, name);
    memcpy(function, (const void *)&found, sizeof found);
    return found != NULL;
}

const char *libcurl_load(void)
{
    void *library = dlopen("libcurl.so.4", RTLD_NOW);
    if (!library)
        library = dlopen("libcurl-gnutls.so.4", RTLD_NOW);
#define X(name) &&load(library, "curl_" #name, (void *)&libcurl.name)
    return library LIBCURL_FUNCTIONS(X) ? NULL : dlerror();
#undef X
}

static bool is_loopback(const char *host)
{
    return strcmp(host, "127.0.0.1") == 0 || strcmp(host, "[::1]") == 0 ||
           strcmp(host, "localhost") == 0;
}

enum libcurl_way libcurl_set_url(CURLU *url, const char *text)
{
    char *scheme = NULL, *host = NULL;
    enum libcurl_way way = LIBCURL_UNSAFE;
    if (libcurl.url_set(url, CURLUPART_URL, text, 0) == CURLUE_OK &&
        libcurl.url_get(url, CURLUPART_SCHEME, &scheme, 0) == CURLUE_OK &&
        libcurl.url_get(url, CURLUPART_HOST, &host, 0) == CURLUE_OK) {
        if (strcmp(scheme, "https") == 0)
            way = LIBCURL_HTTPS;
        else if (strcmp(scheme, "http") == 0 && is_loopback(host))
            way = LIBCURL_LOOPBACK;
    }
    libcurl.free(scheme);
    libcurl.free(host);
    return way;
}

/* libcurl reads the file itself if it takes no text, as with GnuTLS, and says if it cannot. */
void libcurl_trust(CURL *easy, const char *file)
{
    char why[BASE_TYPED_WHY], *pem = pem_text_read(file, PEM_BUNDLE_BYTES_MAX, why);
    struct curl_blob blob = {pem, pem ? strlen(pem) : 0, CURL_BLOB_COPY};
    if (!pem || libcurl.easy_setopt(easy, CURLOPT_CAINFO_BLOB, &blob) != CURLE_OK)
        libcurl.easy_setopt(easy, CURLOPT_CAINFO, file);
    base_typed_free(pem);
}
