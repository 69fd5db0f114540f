/* SPDX-License-Identifier: Apache-2.0 */
#include "ledger/server/certificates.h"

#include "proto/base/log.h"
#include "proto/net/dates.h"
#include "proto/net/keyring.h"

#include <stdio.h>

static int open_one(struct server_certificate *c, const char *ca_file, const char *cert_file,
                    const char *name, char error[256])
{
    (void)snprintf(c->ca_file, sizeof c->ca_file, "%s", ca_file);
    (void)snprintf(c->cert_file, sizeof c->cert_file, "%s", cert_file);
    (void)snprintf(c->name, sizeof c->name, "%s", name);
    net_dates_log(cert_file, NET_DATES_CHAIN);
    net_dates_log(ca_file, NET_DATES_AUTHORITIES);
    return net_keyring_new(&c->ring, cert_file, cert_file, ca_file, error, 256);
}

int server_certificates_open(struct server_certificates *c, const struct node_config *config,
                             char error[256])
{
    const struct cluster_node *self = config->self;
    metrics_reloads_init(&c->reloads);
    int rv = open_one(&c->peer, config->peer_ca, config->peer_cert, self->peer_name, error);
    if (rv == 0)
        rv = open_one(&c->client, config->client_ca, config->client_cert, self->client_name, error);
    return rv;
}

static bool read_again(struct net_keyring **out, const struct server_certificate *c,
                       struct net_revoked *revoked, char error[256])
{
    const struct net_tls_files files = {
        .ca_file = c->ca_file, .cert_file = c->cert_file, .revoked = revoked};
    return net_tls_read_checked(out, &files, c->name, error) == 0;
}

void server_certificates_reload(struct server_certificates *c, struct net_revoked *revoked)
{
    struct net_keyring *peer = NULL, *client = NULL;
    char error[256];
    const bool ok = read_again(&peer, &c->peer, revoked, error) &&
                    read_again(&client, &c->client, revoked, error);
    if (ok) {
        net_keyring_adopt(c->peer.ring, peer);
        net_keyring_adopt(c->client.ring, client);
    }
    net_keyring_free(peer);
    net_keyring_free(client);
    metrics_reloads_count(&c->reloads, ok);
    if (ok)
        base_log(BASE_LOG_INFO, "reloaded", NULL);
    else
        base_log(BASE_LOG_ERROR, "reload_failed", BASE_S("cause", error),
                 BASE_S("hint", "nothing has changed: fix the file and send SIGHUP again"), NULL);
}
