/* SPDX-License-Identifier: Apache-2.0
 * Makes keys and certificates with OpenSSL. Everything that is allocated for a certificate is in a
 * struct work, so that one function frees it. The static functions that return a bool leave the
 * cause of a failure in OpenSSL's queue of errors.
 */
#include "tools/certs/certs.h"

#include "proto/base/check.h"
#include "proto/base/random.h"
#include "tools/certs/context.h"
#include "tools/certs/names.h"
#include "tools/certs/read.h"

#include <errno.h>
#include <openssl/err.h>
#include <openssl/pem.h>
#include <openssl/x509v3.h>
#include <stdbool.h>
#include <string.h>
#include <time.h>

#define DAY_S 86400
#define SERIAL_LEN 16
#define CLOCK_SKEW_S 86400 /* valid from a day ago, because machines' clocks differ */

struct work {
    OSSL_LIB_CTX *earlier_context;
    X509 *cert;
    EVP_PKEY *key; /* A renewal makes none. */
    X509 *ca;      /* NULL: the certificate is a CA, and signs itself. */
    EVP_PKEY *ca_key;
};

static void work_init(struct work *work)
{
    *work = (struct work){.earlier_context = certs_context_enter()};
}

static void work_close(struct work *work)
{
    X509_free(work->cert);
    EVP_PKEY_free(work->key);
    X509_free(work->ca);
    EVP_PKEY_free(work->ca_key);
    certs_context_leave(work->earlier_context);
}

static int fail_openssl(struct certs_error *error, const char *what)
{
    const char *cause = ERR_reason_error_string(ERR_peek_last_error());
    ERR_clear_error();
    if (cause == NULL)
        return certs_fail(error, -EINVAL, "%s", what);
    return certs_fail(error, -EINVAL, "%s: %s", what, cause);
}

void certs_pair_close(struct certs_pair *pair)
{
    explicit_bzero(pair->key_pem, sizeof pair->key_pem);
    pair->cert_pem[0] = '\0';
}

int certs_name_check(const char *name, struct certs_error *error)
{
    static const char fit[] = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789.-";
    size_t len = strlen(name);
    if (len == 0 || len > CERTS_NAME_MAX || strspn(name, fit) != len || name[0] == '.' ||
        name[0] == '-')
        return certs_fail(error, -EINVAL,
                          "'%.80s' is no name: 1 to %d letters, digits, '.' or '-', the first a "
                          "letter or digit",
                          name, CERTS_NAME_MAX);
    return 0;
}

/* ---- the fields ---- */

static bool set_serial(X509 *cert)
{
    unsigned char serial[SERIAL_LEN];
    base_random(serial, sizeof serial);
    serial[0] = (unsigned char)((serial[0] & 0x7f) | 0x40); /* positive, and always of one length */
    return ASN1_STRING_set(X509_get_serialNumber(cert), serial, sizeof serial) == 1;
}

static bool set_validity(X509 *cert, int days)
{
    const time_t now = time(NULL);
    const time_t begins = now - CLOCK_SKEW_S;
    const time_t apple_ends = begins + (time_t)CERTS_DAYS_APPLE * DAY_S - 1; /* both ends count */
    time_t ends = now + (time_t)days * DAY_S;
    if (days <= CERTS_DAYS_APPLE && ends > apple_ends)
        ends = apple_ends;
    return ASN1_TIME_set(X509_getm_notBefore(cert), begins) != NULL &&
           ASN1_TIME_set(X509_getm_notAfter(cert), ends) != NULL;
}

static bool begin_certificate(struct work *work, int days)
{
    work->cert = X509_new();
    return work->cert != NULL && X509_set_version(work->cert, X509_VERSION_3) == 1 &&
           set_serial(work->cert) && set_validity(work->cert, days);
}

static X509 *issuer_of(const struct work *work)
{
    return work->ca != NULL ? work->ca : work->cert;
}

/* Adds an extension, in place of any earlier one. x509v3_config(5) describes `value`. */
static bool set_extension(struct work *work, int nid, const char *value)
{
    X509V3_CTX context;
    const int earlier = X509_get_ext_by_NID(work->cert, nid, -1);
    if (earlier >= 0)
        X509_EXTENSION_free(X509_delete_ext(work->cert, earlier));
    X509V3_set_ctx(&context, issuer_of(work), work->cert, NULL, NULL, 0);
    X509_EXTENSION *extension = X509V3_EXT_nconf_nid(NULL, &context, nid, value);
    const bool added = extension != NULL && X509_add_ext(work->cert, extension, earlier) == 1;
    X509_EXTENSION_free(extension);
    return added;
}

static bool add_to_subject(X509 *cert, int nid, const char *text)
{
    return X509_NAME_add_entry_by_NID(X509_get_subject_name(cert), nid, V_ASN1_UTF8STRING,
                                      (const unsigned char *)text, -1, -1, 0) == 1;
}

static bool make_subject(struct work *work, const char *common_name)
{
    work->key = EVP_EC_gen("P-256");
    return work->key != NULL && X509_set_pubkey(work->cert, work->key) == 1 &&
           add_to_subject(work->cert, NID_commonName, common_name) &&
           add_to_subject(work->cert, NID_organizationName, "Holdfast") &&
           set_extension(work, NID_subject_key_identifier, "hash");
}

/* The name is copied, not written anew, because BearSSL compares names byte by byte. */
static bool set_issuer(struct work *work)
{
    return X509_set_issuer_name(work->cert, X509_get_subject_name(issuer_of(work))) == 1 &&
           set_extension(work, NID_authority_key_identifier,
                         work->ca != NULL ? "keyid,issuer" : "keyid:always");
}

static bool describe_ca(struct work *work, const char *common_name)
{
    return begin_certificate(work, CERTS_CA_DAYS) && make_subject(work, common_name) &&
           set_issuer(work) &&
           set_extension(work, NID_basic_constraints, "critical,CA:TRUE,pathlen:0") &&
           set_extension(work, NID_key_usage, "critical,keyCertSign,cRLSign");
}

static bool describe_leaf(struct work *work, const struct certs_request *request,
                          const struct certs_san *san)
{
    static const char *const usages[] = {[CERTS_SERVER] = "serverAuth",
                                         [CERTS_CLIENT] = "clientAuth",
                                         [CERTS_SERVER | CERTS_CLIENT] = "serverAuth,clientAuth"};
    CHECK(request->usage > 0 && request->usage < sizeof usages / sizeof *usages);
    return begin_certificate(work, request->days) && make_subject(work, request->common_name) &&
           set_issuer(work) && set_extension(work, NID_basic_constraints, "CA:FALSE") &&
           set_extension(work, NID_key_usage, "critical,digitalSignature") &&
           set_extension(work, NID_ext_key_usage, usages[request->usage]) &&
           set_extension(work, NID_subject_alt_name, san->text);
}

static bool describe_like(struct work *work, const X509 *old, int days, const struct certs_san *san)
{
    if (!begin_certificate(work, days) ||
        X509_set_subject_name(work->cert, X509_get_subject_name(old)) != 1 ||
        X509_set_pubkey(work->cert, X509_get0_pubkey(old)) != 1)
        return false;
    for (int i = 0; i < X509_get_ext_count(old); i++)
        if (X509_add_ext(work->cert, X509_get_ext(old, i), -1) != 1)
            return false;
    return set_issuer(work) &&
           (san == NULL || set_extension(work, NID_subject_alt_name, san->text));
}

/* ---- the texts ---- */

/* Returns false if the text does not fit. */
static bool copy_text(BIO *from, char to[CERTS_PEM_MAX])
{
    char *text;
    const long n = BIO_get_mem_data(from, &text);
    if (n <= 0 || n >= CERTS_PEM_MAX)
        return false;
    memcpy(to, text, (size_t)n);
    to[n] = '\0';
    return true;
}

static bool sign_and_write(struct work *work, char pem[CERTS_PEM_MAX])
{
    EVP_PKEY *signer = work->ca != NULL ? work->ca_key : work->key;
    BIO *text = BIO_new(BIO_s_mem());
    const bool written = text != NULL && X509_sign(work->cert, signer, EVP_sha256()) > 0 &&
                         PEM_write_bio_X509(text, work->cert) == 1 && copy_text(text, pem);
    BIO_free(text);
    return written;
}

/* The key is an "EC PRIVATE KEY" (RFC 5915). After a failure, both texts are empty. */
static bool write_pair(struct work *work, struct certs_pair *pair)
{
    BIO *key = BIO_new(BIO_s_secmem());
    const bool written =
        key != NULL && sign_and_write(work, pair->cert_pem) &&
        PEM_write_bio_PrivateKey_traditional(key, work->key, NULL, NULL, 0, NULL, NULL) == 1 &&
        copy_text(key, pair->key_pem);
    BIO_free(key);
    if (!written)
        certs_pair_close(pair);
    return written;
}

/* ---- the CA ---- */

static int load_ca(struct work *work, const struct certs_pair *ca, struct certs_error *error)
{
    ERR_clear_error();
    work->ca = certs_parse(ca->cert_pem);
    if (work->ca == NULL)
        return fail_openssl(error, "the CA's certificate cannot be read");
    work->ca_key = certs_parse_key(ca->key_pem);
    if (work->ca_key == NULL || X509_check_private_key(work->ca, work->ca_key) != 1)
        return fail_openssl(error, "the CA's key cannot be read, or is of another certificate");
    return 0;
}

/* Refuses a certificate that outlives its CA: it would fail before its own end. */
static int check_outlives(const X509 *ca, int days, struct certs_error *error)
{
    struct tm end = {0};
    const time_t ends_s = certs_dates_of(ca).ends_s;
    const time_t last_day_s = ends_s - ends_s % DAY_S;
    if (last_day_s - time(NULL) >= (time_t)days * DAY_S)
        return 0;
    (void)gmtime_r(&ends_s, &end);
    return certs_fail(error, -EINVAL,
                      "the CA ends on %04d-%02d-%02d: a certificate of %d days would outlive it",
                      end.tm_year + 1900, end.tm_mon + 1, end.tm_mday, days);
}

int certs_ca_make(const char *common_name, struct certs_pair *ca, struct certs_error *error)
{
    struct work work;
    work_init(&work);
    int rc = certs_name_check(common_name, error);
    if (rc == 0 && !(describe_ca(&work, common_name) && write_pair(&work, ca)))
        rc = fail_openssl(error, "cannot make a CA");
    work_close(&work);
    return rc;
}

/* ---- what a CA signs ---- */

int certs_issue(const struct certs_pair *ca, const struct certs_request *request,
                struct certs_pair *pair, struct certs_error *error)
{
    struct work work;
    struct certs_san san;
    int rc = certs_name_check(request->common_name, error);
    if (rc != 0)
        return rc;
    if (request->days < 1 || request->days > CERTS_DAYS_MAX)
        return certs_fail(error, -EINVAL, "a certificate holds for 1 to %d days, not %d",
                          CERTS_DAYS_MAX, request->days);
    work_init(&work);
    rc = certs_san_make(request->hosts, request->n_hosts, &san, error);
    if (rc == 0)
        rc = load_ca(&work, ca, error);
    if (rc == 0)
        rc = check_outlives(work.ca, request->days, error);
    if (rc == 0 && !(describe_leaf(&work, request, &san) && write_pair(&work, pair)))
        rc = fail_openssl(error, "cannot make a certificate");
    work_close(&work);
    return rc;
}

int certs_extend(const struct certs_pair *ca, const X509 *old, int days,
                 const struct certs_san *san, char cert_pem[CERTS_PEM_MAX],
                 struct certs_error *error)
{
    struct work work;
    work_init(&work);
    int rc = load_ca(&work, ca, error);
    if (rc == 0 && !(describe_like(&work, old, days, san) && sign_and_write(&work, cert_pem)))
        rc = fail_openssl(error, "cannot renew a certificate");
    work_close(&work);
    return rc;
}
