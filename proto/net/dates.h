/* SPDX-License-Identifier: Apache-2.0
 * Checks the validity periods of certificates against this machine's clock.
 */
#ifndef HOLDFAST_PROTO_NET_DATES_H
#define HOLDFAST_PROTO_NET_DATES_H

#include <stddef.h>
#include <stdint.h>

/* A start or reload warns this many days before a certificate expires. The Prometheus alert rule
 * that comes with Holdfast uses the same number of days. */
enum { NET_DATES_WARN_DAYS = 21 };

/* Holds a certificate's validity period in Unix time. Both times are 0 if the certificate cannot be
 * decoded. */
struct net_dates {
    int64_t begins_s, ends_s;
};
struct net_dates net_dates_of(const void *der, size_t n);
/* The same for the first certificate in a PEM file. */
struct net_dates net_dates_of_file(const char *file);

enum net_dates_file {
    NET_DATES_CHAIN,       /* The file's first certificate and its issuer must be valid. */
    NET_DATES_AUTHORITIES, /* At least one CA certificate in the file must be valid. */
};

/* Checks the validity periods of the certificates in a PEM file. `kind` says which certificates
 * must be valid now. Returns 0 if they are. Otherwise it returns -EKEYEXPIRED, and writes a message
 * with the file name and the date to `error`.
 *
 * The function warns (through base_conf_tell) about an invalid certificate that `kind` does not
 * require to be valid. It also warns if a certificate expires within NET_DATES_WARN_DAYS days.
 *
 * The function also returns 0 if `file` is NULL or unreadable, because the code that loads the file
 * reports that error. A file with more than PEM_OBJECTS_MAX objects passes unchecked. */
__attribute__((warn_unused_result)) int net_dates_check(const char *file, enum net_dates_file kind,
                                                        char *error, size_t cap);
/* Works like net_dates_check, but only logs the error. Use it in a program that must start
 * anyway. */
void net_dates_log(const char *file, enum net_dates_file kind);

#endif
