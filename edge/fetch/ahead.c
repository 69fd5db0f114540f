/* SPDX-License-Identifier: Apache-2.0 */
#include "edge/fetch/ahead.h"

#include <openssl/ssl.h>

SSL *fetch_ahead_begin(CURL *easy)
{
    struct curl_tlssessioninfo *session = NULL;
    if (curl_easy_getinfo(easy, CURLINFO_TLS_SSL_PTR, &session) != CURLE_OK ||
        session->backend != CURLSSLBACKEND_OPENSSL)
        return NULL;
    SSL *tls = session->internals;
    if (tls == NULL || SSL_get_read_ahead(tls))
        return NULL;
    SSL_set_read_ahead(tls, 1);
    return tls;
}

bool fetch_ahead_stop(SSL *tls)
{
    if (tls == NULL)
        return false;
    if (SSL_get_read_ahead(tls))
        SSL_set_read_ahead(tls, 0);
    /* If OpenSSL wants to read, it has only a part of a record. The socket will announce the rest. */
    return SSL_has_pending(tls) && !SSL_want_read(tls);
}

/* From 3.2 on, OpenSSL moves the records that follow a KeyUpdate where SSL_has_pending does not look.
 * Only a read that has found nothing shows that none is left. */
bool fetch_ahead_may_hide(const SSL *tls)
{
    return tls != NULL && OpenSSL_version_num() >= 0x30200000 && !SSL_want_read(tls);
}
