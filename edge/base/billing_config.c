/* SPDX-License-Identifier: Apache-2.0
 * No error quotes a file: it may hold a secret of another kind.
 */
#include "edge/base/billing_config.h"

#include "edge/cloud/secret.h"
#include "edge/courier/secrets.h"
#include "edge/oidc/oidc.h"
#include "edge/service/section.h"
#include "edge/target/provider.h"
#include "proto/base/url.h"
#include "proto/text/plain.h"

#include <errno.h>
#include <sodium.h>
#include <stdlib.h>

enum { KEEP_ALIVE_MS = 2000 }; /* long enough for the next request of the same try */

static const char section[] = "billing";

/* Copies a secret that begins with the prefix. false: it is none. */
static bool take_secret(struct proto_str s, const char *prefix,
                        char out[EDGE_BILLING_SECRET_MAX + 1])
{
    const size_t n = strlen(prefix);
    return s.n > n && memcmp(s.p, prefix, n) == 0 &&
           cloud_word(out, EDGE_BILLING_SECRET_MAX + 1, s);
}

static int read_key(struct edge_billing_secrets *s, struct base_conf *conf, char *error)
{
    char *text = NULL;
    int rc = edge_secret_read(conf, section, "secret_key", &text, error);
    if (rc < 0)
        return rc;
    if (text == NULL)
        return base_conf_fail(conf, section, "", error,
                              "secret_key_file or secret_key_env is missing");
    const struct proto_str key = proto_str_of(text);
    s->test_mode = take_secret(key, "sk_test_", s->key) || take_secret(key, "rk_test_", s->key);
    if (!s->test_mode && !take_secret(key, "sk_live_", s->key) &&
        !take_secret(key, "rk_live_", s->key))
        rc = base_conf_fail(conf, section, "", error,
                            "%s: expected one word of at most %d characters that begins with "
                            "rk_live_, rk_test_, sk_live_ or sk_test_",
                            strncmp(text, "pk_", 3) == 0 ? "secret_key is a publishable key"
                                                         : "secret_key is no key of Stripe",
                            EDGE_BILLING_SECRET_MAX);
    base_typed_free(text);
    return rc;
}

/* NULL, or what is wrong with the text. */
static const char *take_webhook_secrets(struct edge_billing_secrets *s, const char *text)
{
    unsigned found = 0;
    for (struct proto_str lines = proto_str_of(text); lines.n > 0;) {
        struct proto_str line = proto_plain_item(&lines, "\n");
        size_t n = line.n;
        (void)base_typed_unquote(&line.p, &n);
        line.n = (uint32_t)n;
        if (n == 0)
            continue;
        if (found == EDGE_BILLING_WEBHOOK_SECRETS)
            return "it has more than 2 secrets";
        if (!take_secret(line, "whsec_", s->webhook[found++]))
            return "expected one signing secret a line; it begins with whsec_";
    }
    return found == 0 ? "it is empty" : NULL;
}

static int read_webhook_secrets(struct edge_billing_secrets *s, struct base_conf *conf, char *error)
{
    static const char key[] = "webhook_secret_file";
    char *path, why[BASE_TYPED_WHY];
    int rc = base_conf_path_of(conf, section, key, true, &path, error);
    if (rc < 0)
        return rc;
    char *text = base_typed_read(path, COURIER_SECRET_FILE_MAX, NULL, why);
    const char *fault = text != NULL ? take_webhook_secrets(s, text) : why;
    if (fault != NULL)
        rc = base_conf_fail(conf, section, key, error, "%s: %s", path, fault);
    base_typed_free(text);
    free(path);
    return rc;
}

static int read_url(struct fetch_server *server, struct base_conf *conf, char *error)
{
    const char *url = base_conf_get(conf, section, "api_url");
    if (url == NULL)
        url = "https://api.stripe.com";
    const char *rest = base_url_path(url);
    if (!oidc_url_valid(url, server->proxy.url == NULL) ||
        (*rest != '\0' && strcmp(rest, "/") != 0))
        return base_conf_fail(conf, section, "api_url", error,
                              "expected https://HOST[:PORT]; http:// works only on loopback, "
                              "without a proxy");
    server->base_url = strndup(url, (size_t)(rest - url));
    return server->base_url != NULL ? 0 : -ENOMEM;
}

int edge_billing_config_read(struct edge_billing_config *c, struct base_conf *conf,
                             const struct edge_web_config *web, char error[BASE_CONF_ERROR])
{
    c->enabled = edge_section_exists(conf, section);
    if (!c->enabled)
        return 0;
    if (web->host[0] == '\0')
        return base_conf_fail(conf, section, "", error,
                              "payments need a section [web] with listen and url");
    int rc = read_key(&c->secrets, conf, error);
    if (rc == 0)
        rc = read_webhook_secrets(&c->secrets, conf, error);
    if (rc == 0)
        rc = edge_section_read_server(&c->server, conf, section, 20000, EDGE_BILLING_TIMEOUT_MAX_MS,
                                      error);
    c->server.keep_alive_ms = KEEP_ALIVE_MS;
    return rc == 0 ? read_url(&c->server, conf, error) : rc;
}

void edge_billing_config_close(struct edge_billing_config *c)
{
    sodium_memzero(&c->secrets, sizeof c->secrets);
    edge_connection_close(&c->server);
}
