/* SPDX-License-Identifier: Apache-2.0
 * This file reads the section [people]. An edge with that section lets users sign in to the
 * dashboard. Sign-in uses two things from the section [web]: the port, and the vault key, which
 * encrypts private data in the ledger. docs/reference/configuration.md describes the settings.
 */
#ifndef HOLDFAST_EDGE_BASE_PEOPLE_CONFIG_H
#define HOLDFAST_EDGE_BASE_PEOPLE_CONFIG_H

#include "edge/base/web_config.h"

struct edge_people_config {
    bool enabled;
    bool terminal_sign_in; /* The port for calls serves the device grant (RFC 8628). */
    bool sign_up;
    /* A user may sign up only with an email address in one of these domains. Spaces or commas
     * separate the domains. NULL allows any domain. */
    char *sign_up_domains;
    int64_t sign_ups_a_day;
};

/* Reads the section into *c. One setting, show_links, is stored in *web instead; it lets a user who
 * invites someone see the invitation's link. Pass true as has_mail if the edge can send email, that
 * is, if the section [courier] names an SMTP server. Close *c even after a failure. */
__attribute__((warn_unused_result)) int
edge_people_config_read(struct edge_people_config *c, struct base_conf *conf,
                        struct edge_web_config *web, bool has_mail, char error[BASE_CONF_ERROR]);
void edge_people_config_close(struct edge_people_config *c);

/* Returns true if this email address may sign up. Normalise the address with address_read first. */
bool edge_people_may_sign_up(const struct edge_people_config *c, const char *address);

#endif
