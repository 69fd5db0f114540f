/* SPDX-License-Identifier: Apache-2.0
 * The section [billing]. An edge with it takes payments through Stripe, on the port of [web].
 *
 *   token_file = billing.token            of a service with the right `billing`
 *   secret_key_file = stripe.key          or secret_key_env
 *   webhook_secret_file = stripe.whsec    one or two secrets, one a line
 *   api_url = https://api.stripe.com
 *   timeout_ms = 20000                    of one request
 *   ca, proxy, proxy_ca, proxy_password_file    as in a [provider]
 */
#ifndef HOLDFAST_EDGE_BASE_BILLING_CONFIG_H
#define HOLDFAST_EDGE_BASE_BILLING_CONFIG_H

#include "edge/base/web_config.h"
#include "edge/fetch/fetch.h"

enum {
    EDGE_BILLING_SECRET_MAX = 255, /* Stripe promises no more for its keys */
    EDGE_BILLING_WEBHOOK_SECRETS = 2,
    EDGE_BILLING_TIMEOUT_MAX_MS = 30000, /* half of a try */
};

/* What SIGHUP replaces. Never log it. */
struct edge_billing_secrets {
    char key[EDGE_BILLING_SECRET_MAX + 1];
    char webhook[EDGE_BILLING_WEBHOOK_SECRETS][EDGE_BILLING_SECRET_MAX + 1]; /* "": none */
    bool test_mode;                                                          /* by the key */
};

struct edge_billing_config {
    bool enabled;
    struct edge_billing_secrets secrets;
    struct fetch_server server; /* without a credential */
};

/* *c is zero before. Close it also after a failure. */
__attribute__((warn_unused_result)) int edge_billing_config_read(struct edge_billing_config *c,
                                                                 struct base_conf *conf,
                                                                 const struct edge_web_config *web,
                                                                 char error[BASE_CONF_ERROR]);
void edge_billing_config_close(struct edge_billing_config *c);

#endif
