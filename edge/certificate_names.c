/* SPDX-License-Identifier: Apache-2.0 */
#include "edge/certificate_names.h"

#include "proto/base/url.h"
#include "proto/net/pem.h"

#include <openssl/err.h>
#include <openssl/pem.h>
#include <openssl/x509v3.h>
#include <stdio.h>

/* Returns the file's first certificate, or NULL. */
static X509 *read_certificate(const char *file)
{
    char why[BASE_TYPED_WHY], *text = pem_text_read(file, PEM_FILE_BYTES_MAX, why);
    X509 *certificate = NULL;
    if (text == NULL)
        return NULL;
    BIO *in = BIO_new_mem_buf(text, -1);
    if (in != NULL)
        certificate = PEM_read_bio_X509(in, NULL, NULL, "");
    BIO_free(in);
    base_typed_free(text);
    return certificate;
}

/* Browsers ignore the subject's common name. */
static bool has_name(X509 *certificate, const char *host)
{
    return X509_check_ip_asc(certificate, host, 0) == 1 ||
           X509_check_host(certificate, host, 0, X509_CHECK_FLAG_NEVER_CHECK_SUBJECT, NULL) == 1;
}

static void compare(const char *section, const char *file, const char *url)
{
    char host[256], warning[4 * BASE_CONF_ERROR];
    if (file == NULL || !base_url_host(url, host, sizeof host))
        return;
    X509 *certificate = read_certificate(file);
    if (certificate != NULL && !has_name(certificate, host)) {
        (void)snprintf(warning, sizeof warning,
                       "[%s] cert: %s lacks the name %s, so clients of %s will refuse it. Name "
                       "another certificate, or run 'holdfastctl expose --host %s'",
                       section, file, host, url, host);
        base_conf_tell(warning);
    }
    X509_free(certificate);
    ERR_clear_error();
}

void edge_certificate_names_warn(const struct edge_config *config)
{
    if (config->trusted_proxies.n > 0)
        return;
    compare("web", config->web.cert_file, config->web.url);
    compare("tls", config->tls_cert, config->web.api_url);
}
