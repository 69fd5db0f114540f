/* SPDX-License-Identifier: Apache-2.0
 * Whether certificates are valid today, by this machine's clock.
 */
#ifndef HOLDFAST_PROTO_NET_DATES_H
#define HOLDFAST_PROTO_NET_DATES_H

#include <stddef.h>
#include <stdint.h>

enum { NET_DATES_WARN_DAYS = 21 }; /* as the shipped alert rule */

/* In Unix time. Both 0: the certificate cannot be decoded. */
struct net_dates {
    int64_t begins_s, ends_s;
};
struct net_dates net_dates_of(const void *der, size_t n);

enum net_dates_file {
    NET_DATES_CHAIN,       /* its first certificate and the issuer of that must be valid */
    NET_DATES_AUTHORITIES, /* one of them must be valid */
};

/* Looks at the certificates of a PEM file. 0, or -EKEYEXPIRED with file and date in `error`. It
 * tells by base_conf_tell of those that expire within NET_DATES_WARN_DAYS, and of invalid ones that
 * are not needed. A file that is NULL or cannot be read passes: who loads it names that fault. So
 * does a bundle of more than PEM_OBJECTS_MAX. */
__attribute__((warn_unused_result)) int net_dates_check(const char *file, enum net_dates_file kind,
                                                        char *error, size_t cap);
/* The same for a program that starts in any case: it logs the error. */
void net_dates_log(const char *file, enum net_dates_file kind);

#endif
