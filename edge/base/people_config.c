/* SPDX-License-Identifier: Apache-2.0 */
#include "edge/base/people_config.h"

#include "edge/service/section.h"

#include <ctype.h>
#include <stdlib.h>

static const char section[] = "people", between[] = ", \t";

/* Moves *p to the next word of a list, and returns its length; 0: there is none. */
static size_t next_word(const char **p)
{
    *p += strspn(*p, between);
    return strcspn(*p, between);
}

bool edge_people_may_sign_up(const struct edge_people_config *c, const char *address)
{
    const char *domain = strrchr(address, '@') + 1, *p = c->sign_up_domains;
    if (p == NULL)
        return c->sign_up;
    for (size_t n; (n = next_word(&p)) > 0; p += n)
        if (n == strlen(domain) && memcmp(p, domain, n) == 0)
            return true;
    return false;
}

/* A domain has a dot, so `yes` or a misspelt `closed` is none. */
static bool are_domains(const char *p)
{
    unsigned found = 0;
    for (size_t n; (n = next_word(&p)) > 0; p += n, found++)
        if (strspn(p, "abcdefghijklmnopqrstuvwxyz0123456789.-") < n || memchr(p, '.', n) == NULL ||
            p[0] == '.' || p[n - 1] == '.')
            return false;
    return found > 0;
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
        for (char *p = c->sign_up_domains; *p != '\0'; p++)
            *p = (char)tolower((unsigned char)*p);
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
    return rc == 0 ? base_conf_bool(conf, section, "show_links", &web->show_links, error) : rc;
}

void edge_people_config_close(struct edge_people_config *c)
{
    free(c->sign_up_domains);
}
