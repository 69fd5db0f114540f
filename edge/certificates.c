/* SPDX-License-Identifier: Apache-2.0 */
#include "edge/certificates.h"

#include "edge/fetch/trust.h"
#include "proto/http/server_tls.h"
#include "proto/net/dates.h"
#include "proto/net/keyring.h"
#include "proto/net/tls.h"

#include <errno.h>
#include <stdio.h>

static int check_dates(const char *file, enum net_dates_file kind, enum edge_certificates_use use,
                       char *error)
{
    if (use != EDGE_CERTIFICATES_START)
        return net_dates_check(file, kind, error, BASE_CONF_ERROR);
    net_dates_log(file, kind);
    return 0;
}

static int load_ledger(struct net_keyring **out, const struct ledger_conf *conf,
                       enum edge_certificates_use use, char *error)
{
    const struct net_tls_files files = {
        .ca_file = conf->ca_file, .cert_file = conf->cert_file, .revoked = conf->revoked};
    if (use != EDGE_CERTIFICATES_START)
        return net_tls_read_checked(out, &files, NULL, error);
    net_dates_log(conf->cert_file, NET_DATES_CHAIN);
    net_dates_log(conf->ca_file, NET_DATES_AUTHORITIES);
    return net_keyring_new(out, conf->cert_file, conf->cert_file, conf->ca_file, error,
                           BASE_CONF_ERROR);
}

static int load_authorities(struct fetch_authorities **out, const char *file,
                            enum edge_certificates_use use, char *error)
{
    const char *fault = file != NULL ? fetch_authorities_read(out, file) : NULL;
    if (fault == NULL || use != EDGE_CERTIFICATES_RELOAD)
        return check_dates(file, NET_DATES_AUTHORITIES, use, error);
    (void)snprintf(error, BASE_CONF_ERROR, "%s: %s", file, fault);
    return -EINVAL;
}

static int load_server(struct fetch_server *s, enum edge_certificates_use use, char *error)
{
    const int rc = load_authorities(&s->authorities, s->ca_file, use, error);
    return rc < 0 ? rc : load_authorities(&s->proxy.authorities, s->proxy.ca_file, use, error);
}

int edge_certificates_load(struct edge_certificates *c, struct edge_config *config,
                           enum edge_certificates_use use, char error[BASE_CONF_ERROR])
{
    struct fetch_authorities *of_courier = NULL;
    int rc = 0;
    if (config->tls_cert != NULL)
        rc = http_tls_new(&c->api, config->tls_cert, config->tls_key, error, BASE_CONF_ERROR);
    if (rc == 0)
        rc = check_dates(config->tls_cert, NET_DATES_CHAIN, use, error);
    if (rc == 0)
        rc = check_dates(config->web.cert_file, NET_DATES_CHAIN, use, error);
    if (rc == 0)
        rc = load_ledger(&c->ledger, &config->ledger, use, error);
    for (unsigned i = 0; rc == 0 && i < config->targets.n_providers; i++)
        rc = load_server(&config->targets.providers[i].server, use, error);
    for (unsigned i = 0; rc == 0 && i < config->guard.n_moderators; i++)
        rc = load_server(&config->guard.moderators[i].provider.server, use, error);
    if (rc == 0)
        rc = load_authorities(&of_courier, config->courier.ca_file, use, error);
    fetch_authorities_free(of_courier); /* the courier reads the file when it needs it */
    return rc;
}

void edge_certificates_close(struct edge_certificates *c)
{
    http_tls_free(c->api);
    net_keyring_free(c->ledger);
}
