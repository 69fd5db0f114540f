/* SPDX-License-Identifier: Apache-2.0
 * The certificate of `holdfastctl expose --host`. The operator's own is copied, because the edge's
 * user can rarely read the original, and `grow` hands over only files in the installation's folder.
 */
#include "tools/ctl/expose/expose.h"

#include "proto/net/dates.h"
#include "proto/net/identity.h"
#include "proto/net/pem.h"
#include "tools/certs/names.h"
#include "tools/ctl/host/owner.h"

/* Returns a host that the certificate is not valid for, or NULL. */
static const char *missing_name(const struct expose *e, const char *file)
{
    for (size_t i = 0; i < e->n_hosts; i++)
        if (!certs_has_name(file, e->host[i]))
            return e->host[i];
    return NULL;
}

static int read_pem(struct expose *e, const char *file, char **text)
{
    char why[BASE_TYPED_WHY];
    *text = pem_text_read(file, PEM_FILE_BYTES_MAX, why);
    if (!*text)
        return ctl_fail(e->c, CTL_USAGE, "files", "%s: %s", file, why);
    return CTL_OK;
}

int expose_read_certificate(struct expose *e)
{
    const char *cert = args_text(e->a, "cert"), *key = args_text(e->a, "key");
    char why[BASE_CONF_ERROR];
    struct net_identity identity;
    if (!cert || e->mode != EXPOSE_TLS)
        return CTL_OK;
    int rc = net_identity_load(&identity, cert, key, why, sizeof why);
    net_identity_close(&identity);
    if (rc == 0)
        rc = net_dates_check(cert, NET_DATES_CHAIN, why, sizeof why);
    if (rc != 0)
        return ctl_fail(e->c, CTL_USAGE, "files", "%s", why);
    const char *missing = missing_name(e, cert);
    if (missing)
        return ctl_fail(e->c, CTL_USAGE, "files", "%s does not include the name %s", cert, missing);
    const int rv = read_pem(e, cert, &e->cert_pem);
    return rv == CTL_OK ? read_pem(e, key, &e->key_pem) : rv;
}

static int give(struct expose *e, const struct disk_path *name)
{
    return owner_give_file(e->c, &e->place, disk_path(e->place.dir, name->text).text);
}

/* Chain and key share one file, so the edge never reads one without the other. */
static int copy(struct expose *e)
{
    struct disk_text text;
    FILE *f = disk_text_open(&text);
    disk_print(f, "%s\n", e->cert_pem);
    if (strcmp(e->cert_pem, e->key_pem) != 0)
        disk_print(f, "%s\n", e->key_pem);
    e->cert = e->key = disk_path("certs", PLACE_PUBLIC_CERT);
    const int rv = disk_write(e->c, disk_path(e->place.dir, "certs").text, PLACE_PUBLIC_CERT,
                              disk_text_close(&text), 0600);
    base_typed_free(text.p);
    return rv == CTL_OK ? give(e, &e->key) : rv;
}

/* A certificate that has all names stays, so a machine without the CA's key can use it. */
static int issue(struct expose *e)
{
    static struct certs_files files;
    struct certs_error why;
    char expired[BASE_CONF_ERROR];
    const char *node = setup_text(e->record, "node");
    const struct disk_path name = disk_format("edge-%s", node[0] ? node : "1");
    e->cert = disk_format("certs/%s-web.crt", name.text);
    e->key = disk_format("certs/%s-web.key", name.text);
    const struct disk_path dir = disk_path(e->place.dir, "certs");
    const struct disk_path file = disk_path(e->place.dir, e->cert.text);
    if (!missing_name(e, file.text) &&
        net_dates_check(file.text, NET_DATES_CHAIN, expired, sizeof expired) == 0)
        return CTL_OK;
    if (!disk_has(dir.text, "web-ca.key"))
        return ctl_fail(e->c, CTL_USAGE, "files",
                        "a new certificate needs %s/web-ca.key. Copy it there for this command, "
                        "from another machine or from your safe copy, or give --cert and --key",
                        dir.text);
    const struct certs_options options = {.dir = dir.text,
                                          .hosts = e->host,
                                          .n_hosts = e->n_hosts,
                                          .days = CERTS_DAYS_DEFAULT,
                                          .force = true};
    if (certs_layout_issue(&options, CERTS_KIND_WEB, name.text, &files, &why) != 0)
        return ctl_fail(e->c, CTL_USAGE, "files", "%s", why.text);
    const int rv = give(e, &e->cert);
    return rv == CTL_OK ? give(e, &e->key) : rv;
}

int expose_write_certificate(struct expose *e)
{
    if (e->cert_pem)
        return copy(e);
    return issue(e);
}
