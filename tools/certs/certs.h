/* SPDX-License-Identifier: Apache-2.0
 * Makes P-256 certificate authorities and certificates, as PEM text in memory. It touches no file
 * (layout.h does). One thread. A failure is a negative errno, with its cause in struct certs_error.
 * Outputs are written only on success. certs_pair_close() wipes private keys.
 */
#ifndef HOLDFAST_TOOLS_CERTS_CERTS_H
#define HOLDFAST_TOOLS_CERTS_CERTS_H

#include <stddef.h>

#define CERTS_PEM_MAX 8192  /* bytes of one PEM text, its end included */
#define CERTS_NAME_MAX 63   /* bytes of a common name (X.509's ub-common-name is 64) */
#define CERTS_HOST_MAX 253  /* bytes of a DNS name */
#define CERTS_HOSTS_MAX 32  /* subject alternative names of a certificate */
#define CERTS_DAYS_MAX 3650 /* validity of a certificate; a CA has CERTS_CA_DAYS */
#define CERTS_CA_DAYS 3660  /* so that certificates of CERTS_DAYS_MAX fit for some days */
/* Apple's systems refuse a certificate with more days in all, so one of at most so many days
 * includes the day by which it is backdated. */
#define CERTS_DAYS_APPLE 825
#define CERTS_ERROR_MAX 512

struct certs_error {
    char text[CERTS_ERROR_MAX]; /* a sentence for people, naming file and cause */
};

/* error.c: writes the sentence and returns code, for `return certs_fail(...)`. */
int certs_fail(struct certs_error *error, int code, const char *format, ...)
    __attribute__((format(printf, 3, 4)));

struct certs_pair {
    char cert_pem[CERTS_PEM_MAX];
    char key_pem[CERTS_PEM_MAX];
};

void certs_pair_close(struct certs_pair *pair);

enum certs_usage { CERTS_SERVER = 1, CERTS_CLIENT = 2 };

struct certs_request {
    const char *common_name;  /* letters, digits, '.', '-', at most CERTS_NAME_MAX */
    const char *const *hosts; /* DNS names (a leading "*." too) and IP addresses */
    size_t n_hosts;           /* 1..CERTS_HOSTS_MAX; TLS clients look at no other name */
    unsigned usage;           /* of enum certs_usage */
    int days;                 /* 1..CERTS_DAYS_MAX, from now */
};

/* A self-signed CA that can sign certificates but no further CAs. */
int certs_ca_make(const char *common_name, struct certs_pair *ca, struct certs_error *error)
    __attribute__((warn_unused_result));

/* A new key and its certificate, signed by ca. -EINVAL: the request or the CA is not valid. */
int certs_issue(const struct certs_pair *ca, const struct certs_request *request,
                struct certs_pair *pair, struct certs_error *error)
    __attribute__((warn_unused_result));

/* A certificate with the names, key and extensions of `old`, valid for so many days from now. The
 * caller has checked that ca signed the old one. `san` replaces the names, unless it is NULL. */
struct certs_san;
struct x509_st; /* OpenSSL's X509 */
int certs_extend(const struct certs_pair *ca, const struct x509_st *old, int days,
                 const struct certs_san *san, char cert_pem[CERTS_PEM_MAX],
                 struct certs_error *error) __attribute__((warn_unused_result));

/* 0: the name can be a common name and a part of a file's name. */
int certs_name_check(const char *name, struct certs_error *error)
    __attribute__((warn_unused_result));

#endif
