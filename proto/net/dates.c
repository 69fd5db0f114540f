/* SPDX-License-Identifier: Apache-2.0 */
#include "proto/net/dates.h"

#include "proto/base/conf.h"
#include "proto/base/log.h"
#include "proto/net/pem.h"

#include <bearssl.h>
#include <errno.h>
#include <stdio.h>
#include <string.h>
#include <time.h>

enum { DAY_S = 86400, EPOCH_DAYS = 719528 /* 1970-01-01: BearSSL counts days from the year 0 */ };
enum { CHAIN_NEEDED = 2 }; /* clients may have another way from the issuer to a root */

struct net_dates net_dates_of(const void *der, size_t n)
{
    br_x509_decoder_context x509;
    br_x509_decoder_init(&x509, NULL, NULL);
    br_x509_decoder_push(&x509, der, n);
    if (x509.notafter_days == 0) /* the dates come before a key that BearSSL may not know */
        return (struct net_dates){0};
    return (struct net_dates){
        ((int64_t)x509.notbefore_days - EPOCH_DAYS) * DAY_S + x509.notbefore_seconds,
        ((int64_t)x509.notafter_days - EPOCH_DAYS) * DAY_S + x509.notafter_seconds};
}

/* Returns how many there are. */
static size_t read_dates(const char *file, struct net_dates out[PEM_OBJECTS_MAX])
{
    struct pem_file pem;
    char error[BASE_CONF_ERROR];
    size_t n = 0;
    if (!file || pem_file_load(&pem, file, error, sizeof error) != 0)
        return 0;
    for (size_t i = 0; i < pem.count; i++)
        if (strstr(pem.objects[i].name, "CERTIFICATE")) {
            out[n] = net_dates_of(pem.objects[i].data, pem.objects[i].len);
            n += out[n].ends_s != 0;
        }
    pem_file_close(&pem);
    return n;
}

struct net_dates net_dates_of_file(const char *file)
{
    struct net_dates dates[PEM_OBJECTS_MAX] = {{0}};
    (void)read_dates(file, dates);
    return dates[0];
}

static bool is_valid(struct net_dates d, int64_t now_s)
{
    return now_s >= d.begins_s && now_s <= d.ends_s;
}

/* number: its place in the file; 0: it is alone there. */
static void describe(const char *file, size_t number, struct net_dates d, int64_t now_s, char *out,
                     size_t cap)
{
    char date[32] = "", place[48] = "";
    struct tm tm;
    const time_t when = now_s < d.begins_s ? d.begins_s : d.ends_s;
    if (gmtime_r(&when, &tm))
        (void)strftime(date, sizeof date, "%Y-%m-%d %H:%M:%S UTC", &tm);
    if (number > 0)
        (void)snprintf(place, sizeof place, " (certificate %zu in it)", number);
    (void)snprintf(out, cap, "%s%s %s %s", file, place,
                   now_s < d.begins_s ? "is not valid yet: it is valid from"
                   : now_s > d.ends_s ? "has expired: it was valid until"
                                      : "expires soon: it is valid until",
                   date);
}

int net_dates_check(const char *file, enum net_dates_file kind, char *error, size_t cap)
{
    struct net_dates dates[PEM_OBJECTS_MAX];
    const size_t n = read_dates(file, dates);
    const int64_t now_s = time(NULL);
    bool any_valid = false;
    for (size_t i = 0; i < n; i++)
        any_valid |= is_valid(dates[i], now_s);
    for (size_t i = 0; i < n; i++) {
        char text[BASE_CONF_ERROR];
        const bool valid = is_valid(dates[i], now_s);
        const size_t number = n > 1 ? i + 1 : 0;
        const bool required = kind == NET_DATES_CHAIN ? i < CHAIN_NEEDED : !any_valid;
        if (!valid && required) {
            describe(file, number, dates[i], now_s, error, cap);
            return -EKEYEXPIRED;
        }
        if (!valid || dates[i].ends_s - now_s < (int64_t)NET_DATES_WARN_DAYS * DAY_S) {
            describe(file, number, dates[i], now_s, text, sizeof text);
            base_conf_tell(text);
        }
    }
    return 0;
}

void net_dates_log(const char *file, enum net_dates_file kind)
{
    char error[BASE_CONF_ERROR];
    if (net_dates_check(file, kind, error, sizeof error) != 0)
        base_log(BASE_LOG_ERROR, "certificate_not_valid", BASE_S("cause", error),
                 BASE_S("hint", "connections will fail: renew it and send SIGHUP, or set this "
                                "machine's clock"),
                 NULL);
}
