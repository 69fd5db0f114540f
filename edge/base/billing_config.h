/* SPDX-License-Identifier: Apache-2.0
 * This file reads the section [billing]. An edge with that section takes payments through Stripe,
 * on its admin port. docs/configuration.md describes the settings.
 */
#ifndef HOLDFAST_EDGE_BASE_BILLING_CONFIG_H
#define HOLDFAST_EDGE_BASE_BILLING_CONFIG_H

#include "edge/base/web_config.h"
#include "edge/fetch/fetch.h"

enum {
    EDGE_BILLING_SECRET_MAX = 255, /* Stripe's keys have at most this many characters. */
    EDGE_BILLING_WEBHOOK_SECRETS = 2,
    /* A request to Stripe may take at most half of the time allowed for one payment attempt. */
    EDGE_BILLING_TIMEOUT_MAX_MS = 30000,
};

/* A reload replaces these secrets. Never log them. */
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
    struct fetch_server server; /* These connection settings do not include the API key. */
};

/* Reads the section into *c, which must be zeroed, and must be closed even after a failure. */
__attribute__((warn_unused_result)) int edge_billing_config_read(struct edge_billing_config *c,
                                                                 struct base_conf *conf,
                                                                 const struct edge_web_config *web,
                                                                 char error[BASE_CONF_ERROR]);
void edge_billing_config_close(struct edge_billing_config *c);

#endif
