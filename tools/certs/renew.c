/* SPDX-License-Identifier: Apache-2.0 */
#include "tools/certs/renew.h"

#include "proto/base/clock.h"
#include "tools/certs/names.h"
#include "tools/certs/read.h"
#include "tools/certs/store.h"

#include <errno.h>
#include <stdio.h>
#include <string.h>

#define BEGIN "-----BEGIN CERTIFICATE-----"
#define END "-----END CERTIFICATE-----"

enum { DAY_S = 86400, FILE_MAX = 4 * CERTS_PEM_MAX };

static const struct {
    const char *cert, *key;
} authorities[] = {{"peer-ca.crt", "peer-ca.key"},
                   {"client-ca.crt", "client-ca.key"},
                   {"web-ca.crt", "web-ca.key"}};

struct renewal {
    char dir[CERTS_PATH_MAX];
    const char *name;
    char text[FILE_MAX], renewed[FILE_MAX + CERTS_PEM_MAX]; /* Both may include the key. */
    X509 *old;
    struct certs_pair ca;
    struct net_dates dates, ca_dates;
    int64_t now_s;
    const struct certs_san *san; /* The new names, or NULL if they stay. */
};

/* One that is not valid yet was renewed while the clock was far ahead. */
static bool is_due(struct net_dates d, int64_t now_s)
{
    const int64_t left_s = d.ends_s - now_s;
    if (now_s < d.begins_s)
        return true;
    return left_s < (int64_t)CERTS_RENEW_DAYS * DAY_S && left_s < (d.ends_s - d.begins_s) / 3;
}

/* The services' user owns the file. So only the signature shows that its names are genuine. */
static bool ca_has_signed(struct renewal *r)
{
    X509 *ca = certs_parse(r->ca.cert_pem);
    if (ca == NULL)
        return false;
    r->ca_dates = certs_dates_of(ca);
    X509_free(ca);
    return certs_is_signed_by(r->old, r->ca.cert_pem);
}

/* Loads the certificate of the CA. Returns the name of its key file, or NULL if there is no CA. */
static const char *find_ca(struct renewal *r, const char *dir, struct certs_error *error)
{
    for (size_t i = 0; i < sizeof authorities / sizeof *authorities; i++)
        if (certs_store_read(dir, authorities[i].cert, r->ca.cert_pem, CERTS_PEM_MAX, error) == 0 &&
            ca_has_signed(r))
            return authorities[i].key;
    return NULL;
}

/* -ENOENT: the folder lacks the CA, or its key. */
static int load_ca(struct renewal *r, const char *dir, struct certs_error *error)
{
    const char *key = find_ca(r, dir, error);
    if (key == NULL)
        return -ENOENT;
    return certs_store_read(dir, key, r->ca.key_pem, CERTS_PEM_MAX, error);
}

/* Returns how many days the new certificate gets, or a negative errno. */
static int choose_days(const struct renewal *r, struct certs_error *error)
{
    const int64_t ca_days = (r->ca_dates.ends_s - r->now_s) / DAY_S;
    const int64_t days = (r->dates.ends_s - r->dates.begins_s - 1) / DAY_S; /* without backdating */
    const bool ends_with_ca =
        r->now_s >= r->dates.begins_s && r->dates.ends_s + DAY_S >= r->ca_dates.ends_s;
    if (r->now_s < r->ca_dates.begins_s || ca_days < 1 || (ends_with_ca && r->san == NULL))
        return certs_fail(error, -EKEYEXPIRED,
                          "%s/%s cannot be renewed: its CA expires, or this machine's clock is "
                          "wrong. 'holdfastctl certs init --force' makes new CAs",
                          r->dir, r->name);
    if (days > ca_days)
        return (int)ca_days;
    if (days < 1)
        return 1;
    return (int)days;
}

static int replace(struct renewal *r, const char *cert, struct certs_error *error)
{
    const char *begin = strstr(r->text, BEGIN), *rest = strstr(r->text, END);
    mode_t mode = 0644;
    if (!begin || !rest)
        return certs_fail(error, -EINVAL, "%s/%s is not in PEM", r->dir, r->name);
    if (strstr(r->text, "PRIVATE KEY"))
        mode = 0600;
    rest += strlen(END);
    (void)snprintf(r->renewed, sizeof r->renewed, "%.*s%s%s", (int)(begin - r->text), r->text, cert,
                   rest + strspn(rest, "\r\n"));
    return certs_store_write(r->dir, r->name, r->renewed, mode, true, error);
}

static int renew(struct renewal *r, const char *ca_dir, struct certs_error *error)
{
    char cert[CERTS_PEM_MAX];
    int rc = certs_store_read(r->dir, r->name, r->text, sizeof r->text, error);
    if (rc != 0)
        return rc;
    r->old = certs_parse(r->text);
    if (r->old == NULL)
        return certs_fail(error, -EINVAL, "%s/%s: no certificate can be read from it", r->dir,
                          r->name);
    r->dates = certs_dates_of(r->old);
    if (r->san == NULL && !is_due(r->dates, r->now_s))
        return CERTS_NOT_DUE;
    rc = load_ca(r, ca_dir, error);
    if (rc == -ENOENT)
        return CERTS_NO_CA;
    if (rc != 0)
        return rc;
    const int days = choose_days(r, error);
    if (days < 0)
        return days;
    rc = certs_extend(&r->ca, r->old, days, r->san, cert, error);
    if (rc == 0)
        rc = replace(r, cert, error);
    return rc == 0 ? CERTS_RENEWED : rc;
}

static int renew_file(const char *ca_dir, const char *path, const struct certs_san *san,
                      struct certs_error *error)
{
    const char *slash = strrchr(path, '/');
    struct renewal r = {.name = slash + 1, .now_s = base_wall_us() / 1000000, .san = san};
    (void)snprintf(r.dir, sizeof r.dir, "%.*s", (int)(slash - path), path);
    const int rc = renew(&r, ca_dir, error);
    X509_free(r.old);
    explicit_bzero(&r, sizeof r);
    return rc;
}

int certs_renew(const char *ca_dir, const char *path, struct certs_error *error)
{
    return renew_file(ca_dir, path, NULL, error);
}

int certs_renew_with_hosts(const char *ca_dir, const char *path, const char *const *hosts,
                           size_t n_hosts, struct certs_error *error)
{
    struct certs_names old;
    struct certs_san san;
    const char *names[CERTS_HOSTS_MAX];
    size_t n;
    certs_read_names(path, &old);
    for (n = 0; n < old.n; n++)
        names[n] = old.name[n];
    for (size_t i = 0; i < n_hosts; i++) {
        if (certs_has_name(path, hosts[i]))
            continue;
        if (n == CERTS_HOSTS_MAX)
            return certs_fail(error, -E2BIG, "%s: cannot add %s, because the limit is %d names",
                              path, hosts[i], CERTS_HOSTS_MAX);
        names[n++] = hosts[i];
    }
    if (n == old.n)
        return certs_renew(ca_dir, path, error);
    const int rc = certs_san_make(names, n, &san, error);
    if (rc != 0)
        return rc;
    return renew_file(ca_dir, path, &san, error);
}

bool certs_is_issued_by(const char *ca_dir, const char *path)
{
    struct certs_error error;
    struct renewal r = {.old = certs_read(path)};
    const bool issued = r.old != NULL && find_ca(&r, ca_dir, &error) != NULL;
    X509_free(r.old);
    return issued;
}
