/* SPDX-License-Identifier: Apache-2.0
 * This file reads the configuration section [billing]. An edge (a gateway process) with that
 * section lets organisations buy credit through Stripe. It serves the payment routes on its admin
 * port. docs/reference/configuration.md describes the settings.
 */
#ifndef HOLDFAST_EDGE_BASE_BILLING_CONFIG_H
#define HOLDFAST_EDGE_BASE_BILLING_CONFIG_H

#include "edge/base/web_config.h"
#include "edge/fetch/fetch.h"

enum {
    /* A Stripe API key or webhook secret has at most this many characters. */
    EDGE_BILLING_SECRET_MAX = 255,
    EDGE_BILLING_WEBHOOK_SECRETS = 2,
    /* This is the longest timeout that can be configured for a request to Stripe. It is half of the
     * time allowed for one payment attempt. */
    EDGE_BILLING_TIMEOUT_MAX_MS = 30000,
};

/* These are the secrets of the Stripe account. A configuration reload replaces them. Never log
 * them. */
struct edge_billing_secrets {
    char key[EDGE_BILLING_SECRET_MAX + 1];
    /* These secrets verify webhook signatures. An unused entry is "". */
    char webhook[EDGE_BILLING_WEBHOOK_SECRETS][EDGE_BILLING_SECRET_MAX + 1];
    /* test_mode is true if `key` is a Stripe test key. */
    bool test_mode;
};

struct edge_billing_config {
    bool enabled;
    struct edge_billing_secrets secrets;
    /* `server` has the settings for connecting to Stripe. The API key is kept in `secrets`. */
    struct fetch_server server;
};

/* Reads the section into *c. Zero *c before the call, and close it even after a failure. */
__attribute__((warn_unused_result)) int edge_billing_config_read(struct edge_billing_config *c,
                                                                 struct base_conf *conf,
                                                                 const struct edge_web_config *web,
                                                                 char error[BASE_CONF_ERROR]);
void edge_billing_config_close(struct edge_billing_config *c);

#endif
