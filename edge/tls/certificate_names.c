/* SPDX-License-Identifier: Apache-2.0 */
#include "edge/tls/certificate_names.h"

#include "proto/base/url.h"
#include "proto/net/pem.h"

#include <openssl/err.h>
#include <openssl/pem.h>
#include <openssl/x509v3.h>
#include <stdio.h>

X509 *edge_certificate_read(const char *file)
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

static void compare(struct edge_config *config, const char *section, const char *file,
                    const char *url)
{
    char warning[4 * BASE_CONF_ERROR];
    struct base_url parsed;
    if (file == NULL || !base_url_parse(&parsed, url))
        return;
    const char *host = parsed.host;
    X509 *certificate = edge_certificate_read(file);
    if (certificate != NULL && !has_name(certificate, host)) {
        (void)snprintf(warning, sizeof warning,
                       "[%s] cert: %s does not include the name %s, so clients of %s will refuse "
                       "it. Name another certificate, or run 'holdfastctl expose --host %s'",
                       section, file, host, url, host);
        base_conf_tell(warning);
        (void)snprintf(config->missing_name, sizeof config->missing_name, "%s", host);
    }
    X509_free(certificate);
    ERR_clear_error();
}

static bool has_dns_name(X509 *certificate)
{
    GENERAL_NAMES *names = X509_get_ext_d2i(certificate, NID_subject_alt_name, NULL, NULL);
    int n = 0;
    for (int i = 0; i < sk_GENERAL_NAME_num(names); i++)
        if (sk_GENERAL_NAME_value(names, i)->type == GEN_DNS)
            n++;
    GENERAL_NAMES_free(names);
    if (has_name(certificate, "localhost"))
        n--;
    return n > 0;
}

/* An edge without [web] does not know its name. But if it listens on one address, and its
 * certificate has only addresses, clients need that one. */
static void compare_address(struct edge_config *config)
{
    const char *host = config->host;
    if (config->tls_cert == NULL || strcmp(host, "0.0.0.0") == 0 || strcmp(host, "::") == 0)
        return;
    X509 *certificate = edge_certificate_read(config->tls_cert);
    if (certificate != NULL && !has_dns_name(certificate) && !has_name(certificate, host))
        (void)snprintf(config->missing_name, sizeof config->missing_name, "%s", host);
    X509_free(certificate);
    ERR_clear_error();
}

void edge_certificate_names_warn(struct edge_config *config)
{
    if (config->trusted_proxies.n > 0)
        return;
    compare(config, "web", config->web.cert_file, config->web.url);
    compare(config, "tls", config->tls_cert, config->web.api_url);
    if (config->web.url[0] == '\0')
        compare_address(config);
}

void edge_certificate_names_list(struct attention_list *list, const struct edge_config *config,
                                 const char *edge)
{
    char advice[PROTO_ATTENTION_TEXT_MAX + 1];
    const char *name = config->missing_name;
    if (name[0] == '\0')
        return;
    if (config->web.url[0] != '\0')
        (void)snprintf(advice, sizeof advice,
                       "Run 'holdfastctl expose --host %s' on its machine. If a proxy shows "
                       "clients another certificate, set trusted_proxies.",
                       name);
    else
        (void)snprintf(advice, sizeof advice,
                       "Make the edge again with 'holdfastctl add-edge --host %s', or name "
                       "another certificate in [tls].",
                       name);
    attention_say(
        list, ATTENTION_certificate_name, edge, 0, advice,
        "The certificate of the edge %s does not include the name %s, so clients refuse it.", edge,
        name);
}
