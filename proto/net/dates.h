/* SPDX-License-Identifier: Apache-2.0
 * Checks the validity periods of certificates against this machine's clock.
 */
#ifndef HOLDFAST_PROTO_NET_DATES_H
#define HOLDFAST_PROTO_NET_DATES_H

#include <stddef.h>
#include <stdint.h>

/* Warnings begin this many days before a certificate expires, as in the shipped alert rule. */
enum { NET_DATES_WARN_DAYS = 21 };

/* Holds a certificate's validity period in Unix time. Both times are 0 if the certificate cannot be
 * decoded. */
struct net_dates {
    int64_t begins_s, ends_s;
};
struct net_dates net_dates_of(const void *der, size_t n);

enum net_dates_file {
    NET_DATES_CHAIN,       /* The file's first certificate and its issuer must be valid. */
    NET_DATES_AUTHORITIES, /* At least one CA certificate in the file must be valid. */
};

/* Checks the dates of the certificates in a PEM file. Returns 0, or -EKEYEXPIRED with the file and
 * the date in `error`. It warns through base_conf_tell about certificates that expire within
 * NET_DATES_WARN_DAYS, and about invalid certificates that `kind` does not require to be valid. A
 * NULL or unreadable file passes, because the code that loads it reports that error. A bundle of
 * more than PEM_OBJECTS_MAX objects also passes. */
__attribute__((warn_unused_result)) int net_dates_check(const char *file, enum net_dates_file kind,
                                                        char *error, size_t cap);
/* Works like net_dates_check, but only logs the error. Use it in a program that must start
 * anyway. */
void net_dates_log(const char *file, enum net_dates_file kind);

#endif
