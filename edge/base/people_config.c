/* SPDX-License-Identifier: Apache-2.0 */
#include "edge/base/people_config.h"

#include "edge/oidc/sso_rules.h"
#include "edge/service/section.h"
#include "proto/text/plain.h"

#include <stdlib.h>

static const char section[] = "people", between[] = ", \t";

bool edge_people_may_sign_up(const struct edge_people_config *c, const char *address)
{
    if (c->sign_up_domains == NULL)
        return c->sign_up;
    return sso_domains_have(c->sign_up_domains, strrchr(address, '@') + 1);
}

/* A domain has a dot, so `yes` or a misspelt `closed` is none. */
static bool are_domains(const char *text)
{
    for (struct proto_str list = proto_str_of(text); list.n > 0;) {
        const struct proto_str d = proto_plain_item(&list, between);
        if (d.n > 0 && (memchr(d.p, '.', d.n) == NULL || d.p[0] == '.' || d.p[d.n - 1] == '.'))
            return false;
    }
    return sso_domains_valid(text);
}

static int read_sign_up(struct edge_people_config *c, struct base_conf *conf, bool has_mail,
                        char *error)
{
    const char *value = base_conf_get(conf, section, "sign_up");
    c->sign_up = value != NULL && strcasecmp(value, "closed") != 0;
    if (c->sign_up && strcasecmp(value, "open") != 0) {
        c->sign_up_domains = strdup(value);
        if (c->sign_up_domains == NULL)
            return base_conf_fail(conf, section, "sign_up", error, "out of memory");
        if (!are_domains(c->sign_up_domains))
            return base_conf_fail(conf, section, "sign_up", error,
                                  "expected closed, open, or domains, as example.com, example.org");
    }
    if (c->sign_up && !has_mail)
        return base_conf_fail(conf, section, "sign_up", error,
                              "a mail proves the address, so it needs [courier] smtp");
    return 0;
}

int edge_people_config_read(struct edge_people_config *c, struct base_conf *conf,
                            struct edge_web_config *web, bool has_mail, char error[BASE_CONF_ERROR])
{
    const struct base_conf_number most = {"sign_ups_a_day", &c->sign_ups_a_day, 200, 1, 1000000};
    c->enabled = edge_section_exists(conf, section);
    if (!c->enabled)
        return 0;
    if (!web->has_vault)
        return base_conf_fail(conf, section, "token_file", error,
                              "signing in needs a section [web] with listen, url and vault");
    int rc = read_sign_up(c, conf, has_mail, error);
    if (rc == 0)
        rc = base_conf_ints(conf, section, &most, 1, error);
    c->terminal_sign_in = true;
    if (rc == 0)
        rc = base_conf_bool(conf, section, "terminal_sign_in", &c->terminal_sign_in, error);
    return rc == 0 ? base_conf_bool(conf, section, "show_links", &web->show_links, error) : rc;
}

void edge_people_config_close(struct edge_people_config *c)
{
    free(c->sign_up_domains);
}
