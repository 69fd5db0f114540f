/* SPDX-License-Identifier: Apache-2.0
 * Loads and checks the certificates and authorities that an edge's configuration names. The
 * certificate of [web] is loaded with the configuration; only its dates are checked here.
 */
#ifndef HOLDFAST_EDGE_CERTIFICATES_H
#define HOLDFAST_EDGE_CERTIFICATES_H

#include "edge/base/config.h"

struct edge_certificates {
    struct http_tls *api; /* NULL: plain HTTP */
    struct net_keyring *ledger;
};

enum edge_certificates_use {
    EDGE_CERTIFICATES_START,  /* one that is not valid today is logged, and loaded all the same */
    EDGE_CERTIFICATES_CHECK,  /* it is an error, and so is one that the ledger would refuse */
    EDGE_CERTIFICATES_RELOAD, /* so is a provider's file of authorities that cannot be read */
};

/* *c is zero before; close it in either case. The providers in *config get their authorities.
 * running: for a reload, else NULL. A bad file of authorities that it has already is only logged.
 * 0, or a negative errno with file and cause in `error`. */
__attribute__((warn_unused_result)) int edge_certificates_load(struct edge_certificates *c,
                                                               struct edge_config *config,
                                                               enum edge_certificates_use use,
                                                               const struct edge_config *running,
                                                               char error[BASE_CONF_ERROR]);
void edge_certificates_close(struct edge_certificates *c);

#endif
