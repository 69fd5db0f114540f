/* SPDX-License-Identifier: Apache-2.0 */
#include "edge/oidc/sso_config.h"

#include "edge/service/section.h"
#include "edge/target/provider.h"
#include "proto/base/typed.h"
#include "proto/message/role.h"
#include "proto/text/plain.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <strings.h>

/* The section that is being read. */
struct reading {
    struct base_conf *conf;
    const char *section;
    char *error;
};

#define FAIL(r, key, ...) base_conf_fail((r)->conf, (r)->section, key, (r)->error, __VA_ARGS__)

/* preset: NULL: the key is required. */
static int read_text(const struct reading *r, const char *key, const char *preset, char *out,
                     size_t cap)
{
    const char *text = preset;
    int rc = preset == NULL ? base_conf_need(r->conf, r->section, key, &text, r->error) : 0;
    if (rc < 0)
        return rc;
    (void)snprintf(out, cap, "%s", text);
    rc = base_conf_text(r->conf, r->section, key, out, cap, r->error);
    const size_t n = strlen(out);
    if (rc == 0 && (n == 0 || base_typed_utf8(out, n) < n))
        return FAIL(r, key, "expected a text in UTF-8 that is not empty");
    return rc;
}

/* ---- the client ---- */

static int read_issuer(const struct reading *r, struct sso_section *s)
{
    char *issuer = s->client.issuer;
    const int rc = read_text(r, "issuer", NULL, issuer, sizeof s->client.issuer);
    if (rc < 0)
        return rc;
    if (!oidc_url_valid(issuer, s->server.proxy.url == NULL) || strchr(issuer, '?') != NULL)
        return FAIL(r, "issuer",
                    "expected https://HOST[:PORT][/PATH]; http:// works only on loopback, "
                    "without a proxy");
    if (strstr(issuer, "/.well-known/") != NULL)
        return FAIL(r, "issuer", "leave out /.well-known/ and what follows it");
    return 0;
}

static int read_secret(const struct reading *r, struct oidc_client *client)
{
    const int rc =
        edge_secret_read(r->conf, r->section, "client_secret", &client->secret, r->error);
    if (rc < 0)
        return rc;
    if (client->secret == NULL)
        return FAIL(r, "", "client_secret_file or client_secret_env is missing");
    if (client->secret[0] == '\0' || strlen(client->secret) > OIDC_TEXT_MAX)
        return FAIL(r, "", "the client's secret must have 1 to %d bytes", OIDC_TEXT_MAX);
    return 0;
}

/* `openid` comes first, whether it is written or not. */
static int read_scopes(const struct reading *r, struct oidc_client *client)
{
    char given[sizeof client->scopes - sizeof "openid"];
    const int rc = read_text(r, "scopes", "email profile", given, sizeof given);
    struct proto_text t = proto_text_over(client->scopes, sizeof client->scopes);
    proto_text_put(&t, "openid");
    for (struct proto_str list = proto_str_of(given); list.n > 0;) {
        const struct proto_str scope = proto_plain_item(&list, ", \t");
        if (scope.n > 0 && !proto_str_eq(scope, proto_str_of("openid"))) {
            proto_text_put(&t, " ");
            proto_text_raw(&t, scope.p, scope.n);
        }
    }
    return rc;
}

/* ---- rules ---- */

/* 0: it names no role of a user. */
static uint8_t role_named(const char *key)
{
    for (unsigned role = 1; role <= PROTO_ROLE_LAST; role++)
        if (proto_role_rank(role) > 0 && strcmp(key, proto_role_name(role)) == 0)
            return (uint8_t)role;
    return 0;
}

/* Does nothing if the key is no rule. */
static int read_rule(const struct reading *r, const char *key, struct sso_rules *rules)
{
    const char *team = strncmp(key, "team.", 5) == 0 ? key + 5 : NULL;
    const uint8_t role = role_named(key);
    if (role == 0 && team == NULL)
        return 0;
    const char *tests = base_conf_get(r->conf, r->section, key);
    if (role == PROTO_ROLE_owner)
        return FAIL(r, key, "no rule makes an owner: use 'holdfastctl member set'");
    if (team != NULL && (*team == '\0' || strlen(team) > PROTO_NAME_MAX ||
                         base_typed_utf8(team, strlen(team)) < strlen(team)))
        return FAIL(r, key, "expected the name of a team behind the dot");
    if (!sso_tests_valid(tests))
        return FAIL(r, key,
                    "expected CLAIM:VALUE, or several with commas, as groups:ml, groups:data; put "
                    "a VALUE that has a comma in double quotes");
    if (rules->n == SSO_RULES_MAX)
        return FAIL(r, key, "more than %d rules", SSO_RULES_MAX);
    struct sso_rule *rule = &rules->rule[rules->n++];
    *rule = (struct sso_rule){role, team != NULL ? strdup(team) : NULL, strdup(tests)};
    return rule->tests != NULL && (team == NULL || rule->team != NULL) ? 0 : -ENOMEM;
}

static int read_rules(const struct reading *r, struct sso_rules *rules)
{
    struct base_conf_entry e;
    const char *domains;
    int rc = base_conf_need(r->conf, r->section, "domains", &domains, r->error);
    if (rc < 0)
        return rc;
    if (!sso_domains_valid(domains))
        return FAIL(r, "domains", "expected domains without @ or *, as example.com, example.org");
    rules->domains = strdup(domains);
    if (rules->domains == NULL)
        return -ENOMEM;
    for (unsigned i = 0; rc == 0 && base_conf_entry(r->conf, i, &e); i++)
        if (strcmp(e.section, r->section) == 0)
            rc = read_rule(r, e.key, rules);
    return rc;
}

/* Google signs in private accounts, too. So its sections check `hd` unless they say otherwise. */
static int read_hosted(const struct reading *r, struct sso_section *s)
{
    const char *hosted = base_conf_get(r->conf, r->section, "hosted_domains");
    s->rules.hosted_by_rules = hosted == NULL && oidc_is_google(&s->client);
    if (s->rules.hosted_by_rules)
        hosted = s->rules.domains;
    if (hosted == NULL && sso_rules_name_hd(&s->rules, NULL))
        base_conf_warn(r->conf, r->section, "",
                       "a rule tests hd, but other rules and invitations also admit private Google "
                       "accounts. Set hosted_domains to your domains, or to any");
    if (hosted == NULL || strcasecmp(hosted, "any") == 0)
        return 0;
    if (!sso_domains_valid(hosted))
        return FAIL(r, "hosted_domains", "expected domains without @ or *, or the word any");
    s->rules.hosted = strdup(hosted);
    return s->rules.hosted != NULL ? 0 : -ENOMEM;
}

/* ---- the sections ---- */

static int read_section(const struct reading *r, struct sso_section *s)
{
    /* No connection is kept. Sign-ins are rare, and a code cannot be sent again if one was dead. */
    int rc = edge_section_read_server(&s->server, r->conf, r->section, 10000, 60000, r->error);
    if (rc == 0)
        rc = read_issuer(r, s);
    if (rc == 0)
        rc = read_text(r, "client_id", NULL, s->client.id, sizeof s->client.id);
    if (rc == 0)
        rc = read_secret(r, &s->client);
    if (rc == 0)
        rc = read_scopes(r, &s->client);
    if (rc == 0)
        rc = read_text(r, "org", NULL, s->org, sizeof s->org);
    if (rc == 0)
        rc = read_text(r, "label", s->name, s->label, sizeof s->label);
    if (rc == 0)
        rc = base_conf_bool(r->conf, r->section, "trust_unverified_email",
                            &s->rules.trust_unverified, r->error);
    if (rc == 0)
        rc = read_rules(r, &s->rules);
    return rc == 0 ? read_hosted(r, s) : rc;
}

static int add_section(struct sso_config *c, const struct reading *r, const char *name,
                       const char *url)
{
    static const char letters[] =
        "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-_";
    if (name == NULL || name[strspn(name, letters)] != '\0' || strlen(name) > SSO_NAME_MAX)
        return FAIL(r, "", "expected [sso NAME], with 1 to %d letters, digits, '-' and '_'",
                    SSO_NAME_MAX);
    if (url == NULL)
        return FAIL(r, "", "SSO needs the section [people]");
    if (c->n == SSO_SECTIONS_MAX)
        return FAIL(r, "", "more than %d sections [sso]", SSO_SECTIONS_MAX);
    struct sso_section *s = calloc(1, sizeof *s);
    if (s == NULL)
        return -ENOMEM;
    c->section[c->n++] = s;
    memcpy(s->name, name, strlen(name) + 1);
    (void)snprintf(s->client.redirect, sizeof s->client.redirect, "%s" SSO_CALLBACK "%s", url,
                   name);
    return read_section(r, s);
}

int sso_config_read(struct sso_config *c, struct base_conf *conf, const char *url,
                    char error[BASE_CONF_ERROR])
{
    struct reading r = {.conf = conf, .error = error};
    int rc = 0;
    for (unsigned i = 0; rc == 0 && (r.section = base_conf_section(conf, i)) != NULL; i++) {
        const char *name = base_conf_name(r.section, "sso");
        if (name != NULL || strcmp(r.section, "sso") == 0)
            rc = add_section(c, &r, name, url);
    }
    return rc;
}

void sso_config_close(struct sso_config *c)
{
    while (c->n > 0) {
        struct sso_section *s = c->section[--c->n];
        for (unsigned i = 0; i < s->rules.n; i++) {
            free(s->rules.rule[i].team);
            free(s->rules.rule[i].tests);
        }
        free(s->rules.domains);
        free(s->rules.hosted);
        base_typed_free(s->client.secret);
        edge_connection_close(&s->server);
        free(s);
    }
}
