/* SPDX-License-Identifier: Apache-2.0
 * The section [people]. An edge with it signs users in, on the port and with the vault of [web].
 *
 *   token_file = people.token     of a service with the right `people`
 *   sign_up = closed              or open, or domains: example.com, example.org
 *   sign_ups_a_day = 200
 *   show_links = true             whoever invites sees the link
 */
#ifndef HOLDFAST_EDGE_BASE_PEOPLE_CONFIG_H
#define HOLDFAST_EDGE_BASE_PEOPLE_CONFIG_H

#include "edge/base/web_config.h"

struct edge_people_config {
    bool enabled;
    bool sign_up;
    char *sign_up_domains; /* in lower case, separated by blanks or commas; NULL: any */
    int64_t sign_ups_a_day;
};

/* Sets web->show_links. has_mail: [courier] names a mail server. Close *c also after a failure. */
__attribute__((warn_unused_result)) int
edge_people_config_read(struct edge_people_config *c, struct base_conf *conf,
                        struct edge_web_config *web, bool has_mail, char error[BASE_CONF_ERROR]);
void edge_people_config_close(struct edge_people_config *c);

/* address: as address_read has written it. */
bool edge_people_may_sign_up(const struct edge_people_config *c, const char *address);

#endif
