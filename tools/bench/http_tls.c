/* SPDX-License-Identifier: Apache-2.0
 * TLS for the loop's connections, by OpenSSL. A session writes to its socket, but the loop reads
 * the socket and feeds the session. So the loop knows when the socket is empty, without one more
 * read.
 */
#include "proto/base/shipped.h"
#include "proto/net/pem.h"
#include "tools/bench/http.h"

#include <errno.h>
#include <openssl/err.h>
#include <openssl/ssl.h>
#include <openssl/x509v3.h>
#include <signal.h>

static int trust(SSL_CTX *context, const char *file)
{
    char why[BASE_TYPED_WHY], *text = pem_text_read(file, PEM_BUNDLE_BYTES_MAX, why);
    if (!text)
        return crew_fail(file, why);
    BIO *pem = BIO_new_mem_buf(text, -1);
    bool found = false;
    for (X509 *one; pem && (one = PEM_read_bio_X509(pem, NULL, NULL, NULL)); X509_free(one))
        found = X509_STORE_add_cert(SSL_CTX_get_cert_store(context), one) == 1 || found;
    BIO_free(pem);
    base_typed_free(text);
    return found ? 0 : crew_fail(file, "has no certificate");
}

int http_tls_init(struct http_load *l)
{
    (void)signal(SIGPIPE, SIG_IGN); /* OpenSSL writes without MSG_NOSIGNAL */
    l->context = SSL_CTX_new(TLS_client_method());
    if (!l->context)
        return crew_fail("OpenSSL", "cannot be started");
    SSL_CTX_set_verify(l->context, SSL_VERIFY_PEER, NULL);
    X509_VERIFY_PARAM_set_flags(SSL_CTX_get0_param(l->context), X509_V_FLAG_PARTIAL_CHAIN);
    if (l->o->ca_file)
        return trust(l->context, l->o->ca_file);
    (void)SSL_CTX_set_default_verify_paths(l->context); /* if not, each handshake says so */
    const char *bundle = base_shipped_authorities();
    if (bundle)
        return trust(l->context, bundle);
    return 0;
}

SSL *http_tls_new(const struct http_load *l, int fd)
{
    SSL *ssl = SSL_new(l->context);
    if (!ssl)
        return NULL;
    SSL_set_bio(ssl, BIO_new(BIO_s_mem()), BIO_new_socket(fd, BIO_NOCLOSE));
    SSL_set_connect_state(ssl);
    const bool named = X509_VERIFY_PARAM_set1_ip_asc(SSL_get0_param(ssl), l->host) == 1 ||
                       (SSL_set1_host(ssl, l->host) == 1 && SSL_set_tlsext_host_name(ssl, l->host));
    if (named && SSL_get_rbio(ssl) && SSL_get_wbio(ssl))
        return ssl;
    SSL_free(ssl);
    return NULL;
}

bool http_tls_feed(SSL *ssl, const char *p, size_t n)
{
    return BIO_write(SSL_get_rbio(ssl), p, (int)n) == (int)n;
}

/* Turns the result of an OpenSSL call into that of a system call. */
static ssize_t result_of(SSL *ssl, int rv)
{
    if (rv > 0)
        return rv;
    const int error = SSL_get_error(ssl, rv);
    if (error == SSL_ERROR_WANT_READ || error == SSL_ERROR_WANT_WRITE) {
        errno = EAGAIN;
        return -1;
    }
    ERR_clear_error(); /* or it would count for the thread's next connection */
    errno = SSL_get_verify_result(ssl) == X509_V_OK ? EPROTO : EKEYREJECTED;
    return -1;
}

int http_tls_shake(SSL *ssl)
{
    ERR_clear_error();
    return result_of(ssl, SSL_do_handshake(ssl)) < 0 ? -1 : 0;
}

ssize_t http_tls_write(SSL *ssl, const char *p, size_t n)
{
    return result_of(ssl, SSL_write(ssl, p, (int)n));
}

ssize_t http_tls_read(SSL *ssl, char *p, size_t cap)
{
    return result_of(ssl, SSL_read(ssl, p, (int)cap));
}
