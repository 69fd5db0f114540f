/* SPDX-License-Identifier: Apache-2.0 */
#include "edge/courier/config.h"

#include "edge/courier/format.h"
#include "edge/service/section.h"
#include "edge/target/connection.h"
#include "proto/base/hosts.h"
#include "proto/base/str.h"
#include "proto/base/url.h"
#include "proto/wire/wire.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>

static const char section[] = "courier";

enum { FROM_MAX = 255 };

/* Reads the file that `key` names; *path stays NULL if there is no such key. */
static int read_secret(struct base_conf *conf, struct courier_config *c, const char *key, bool must,
                       courier_secret_reader *read_file, char **path, char *error)
{
    char why[VAULT_ERROR];
    const int rc = base_conf_path_of(conf, section, key, must, path, error);
    if (rc == 0 && *path != NULL && !read_file(&c->secrets, *path, why))
        return base_conf_fail(conf, section, key, error, "%s", why);
    return rc;
}

/* A password may really have blanks or quotes around it, so they stay. */
static void warn_of_ends(struct base_conf *conf, const char *password)
{
    size_t n = strlen(password);
    const size_t whole = n;
    base_typed_trim(&password, &n);
    if (n < whole)
        base_conf_warn(conf, section, "smtp_password_file",
                       "the password has blanks at its ends; it is tried with them, then without");
    if (base_typed_unquote(&password, &n))
        base_conf_warn(conf, section, "smtp_password_file",
                       "the quotes in the file count as part of the password");
}

static int read_password(struct base_conf *conf, struct courier_config *c, bool *given, char *error)
{
    const char *name = base_conf_get(conf, section, "smtp_password_env");
    const int rc = read_secret(conf, c, "smtp_password_file", false, courier_read_password,
                               &c->files.smtp_password, error);
    *given = name != NULL || c->files.smtp_password != NULL;
    warn_of_ends(conf, c->secrets.smtp_password);
    if (rc < 0 || name == NULL)
        return rc;
    const char *value = getenv(name);
    if (c->files.smtp_password != NULL || value == NULL)
        return base_conf_fail(conf, section, "smtp_password_env", error,
                              c->files.smtp_password != NULL
                                  ? "there is a smtp_password_file, too"
                                  : "the environment has no such variable");
    const size_t n = strcspn(value, "\r\n");
    if (n > COURIER_SECRET_FILE_MAX)
        return base_conf_fail(conf, section, "smtp_password_env", error,
                              "the password has more than %d bytes", COURIER_SECRET_FILE_MAX);
    memcpy(c->secrets.smtp_password, value, n);
    return 0;
}

/* A sender's name may have quotes and #. Anywhere else in `from` they mean what they do in other
 * values. */
static void keep_sender_name(struct base_conf *conf)
{
    struct base_conf_entry e;
    for (unsigned i = 0; base_conf_entry(conf, i, &e); i++) {
        if (strcmp(e.section, section) != 0 || strcmp(e.key, "from") != 0)
            continue;
        const char *close = strrchr(e.value, '>');
        if (close != NULL && close[1] == '\0')
            base_conf_verbatim(conf, "from");
    }
}

static void read_sender_name(const char *text, size_t n, char name[FROM_MAX + 1])
{
    base_typed_trim(&text, &n);
    (void)snprintf(name, FROM_MAX + 1, "%.*s", (int)n, text);
}

/* "Holdfast <alerts@example.com>", or the address alone. */
static int read_from(struct base_conf *conf, struct courier_config *c, char *error)
{
    char name[FROM_MAX + 1] = "";
    const char *from;
    keep_sender_name(conf);
    int rc = base_conf_need(conf, section, "from", &from, error);
    if (rc == 0)
        rc = base_conf_fits(conf, section, "from", FROM_MAX, error);
    if (rc < 0)
        return rc;
    const char *open = strrchr(from, '<');
    const char *address = open != NULL ? open + 1 : from;
    const size_t n = strcspn(address, "> ");
    if (!proto_utf8_clean(proto_str_of(from)))
        return base_conf_fail(conf, section, "from", error,
                              "expected UTF-8 text without control characters");
    if (memchr(address, '@', n) == NULL || (open != NULL && strcmp(address + n, ">") != 0) ||
        (open == NULL && address[n] != '\0'))
        return base_conf_fail(conf, section, "from", error,
                              "expected an address, as 'Holdfast <alerts@example.com>'");
    for (size_t i = 0; i < n; i++)
        if ((unsigned char)address[i] > '~')
            return base_conf_fail(conf, section, "from", error,
                                  "expected ASCII characters only in the address");
    if (open != NULL)
        read_sender_name(from, (size_t)(open - from), name);
    c->from_address = strndup(address, n);
    if (c->from_address != NULL)
        c->from = format_mail_sender(name, c->from_address);
    return c->from != NULL ? 0 : -ENOMEM;
}

static int read_mail(struct base_conf *conf, struct courier_config *c, char *error)
{
    const char *smtp = base_conf_get(conf, section, "smtp");
    const char *user = base_conf_get(conf, section, "smtp_user");
    bool has_password = false;
    int rc = base_conf_bool(conf, section, "smtp_plain", &c->smtp_plain, error);
    if (rc == 0)
        rc = read_password(conf, c, &has_password, error);
    if (rc < 0 || smtp == NULL)
        return rc;
    if (strncmp(smtp, "smtp://", 7) != 0 && strncmp(smtp, "smtps://", 8) != 0)
        return base_conf_fail(conf, section, "smtp", error,
                              "expected smtp://HOST:PORT or smtps://HOST:PORT");
    if ((user != NULL) != has_password)
        return base_conf_fail(conf, section, "smtp", error,
                              "a login needs smtp_user and smtp_password_env or _file");
    c->smtp = strdup(smtp);
    c->smtp_user = user != NULL ? strdup(user) : NULL;
    if (c->smtp == NULL || (user != NULL && c->smtp_user == NULL))
        return -ENOMEM;
    return read_from(conf, c, error);
}

/* [web] checks its own. */
static int read_web(struct base_conf *conf, struct courier_config *c, char *error)
{
    const char *org = base_conf_get(conf, "web", "operator_org");
    snprintf(c->operator_org, sizeof c->operator_org, "%s", org != NULL ? org : "");
    if (base_conf_get(conf, section, "url") == NULL) {
        const char *of_web = base_conf_get(conf, "web", "url");
        snprintf(c->url, sizeof c->url, "%s", of_web != NULL ? of_web : "");
        return 0;
    }
    const int rc = base_conf_text(conf, section, "url", c->url, sizeof c->url, error);
    if (rc < 0)
        return rc;
    struct base_url url;
    if (base_ends_with(c->url, "/"))
        c->url[strlen(c->url) - 1] = '\0';
    if (!edge_url_read(&url, c->url) || !base_url_is_prefix(url.path))
        return base_conf_fail(conf, section, "url", error,
                              "expected the url of [web], as https://holdfast.example.com");
    return 0;
}

static int read_allowed(struct base_conf *conf, struct courier_config *c, char *error)
{
    char entry[BASE_HOSTS_ENTRY_MAX];
    const char *list = base_conf_get(conf, section, "allowed");
    if (list == NULL)
        return 0;
    c->allowed_names = calloc(1, strlen(list) + sizeof ",");
    if (c->allowed_names == NULL)
        return -ENOMEM;
    for (char *end = c->allowed_names; base_hosts_next(&list, entry);) {
        if (base_hosts_kind_of(entry) == BASE_HOSTS_NAME) {
            end = stpcpy(end, entry);
            *end++ = ',';
        } else if (c->allowed.n == ADDRESS_RANGES_MAX ||
                   !base_range_read(&c->allowed.range[c->allowed.n++], entry)) {
            return base_conf_fail(conf, section, "allowed", error,
                                  "expected at most %d addresses or ranges, as 10.1.0.0/16, ::1, "
                                  "or host names",
                                  ADDRESS_RANGES_MAX);
        }
    }
    return 0;
}

static int read_receivers(struct base_conf *conf, struct courier_config *c, char *error)
{
    const struct base_conf_number timeout = {"timeout_ms", &c->timeout_ms, 10000, 100, 60000};
    int rc = read_allowed(conf, c, error);
    if (rc == 0)
        rc = base_conf_path_of(conf, section, "ca", false, &c->ca_file, error);
    return rc == 0 ? base_conf_ints(conf, section, &timeout, 1, error) : rc;
}

static int read_heads(struct base_conf *conf, struct courier_config *c, char *error)
{
    const bool has_url = base_conf_get(conf, section, "heads_url") != NULL;
    int rc = read_secret(conf, c, "heads_secret_file", false, courier_read_heads, &c->files.heads,
                         error);
    if (rc == 0 && !has_url && c->files.heads != NULL)
        return base_conf_fail(conf, section, "heads_secret_file", error, "it needs heads_url");
    if (rc < 0 || !has_url)
        return rc;
    rc = base_conf_text(conf, section, "heads_url", c->heads_url, sizeof c->heads_url, error);
    const bool plain = strncmp(c->heads_url, "http://", 7) == 0 && c->allowed.n > 0;
    if (rc == 0 && (!address_is_one_word(c->heads_url) ||
                    (strncmp(c->heads_url, "https://", 8) != 0 && !plain)))
        return base_conf_fail(conf, section, "heads_url", error,
                              "expected https://HOST/PATH, or http:// with an address in allowed");
    return rc;
}

int courier_config_read(struct courier_config *c, struct base_conf *conf,
                        char error[BASE_CONF_ERROR])
{
    c->enabled = edge_section_exists(conf, section);
    if (!c->enabled)
        return 0;
    int rc = read_secret(conf, c, "vault", true, courier_read_vault, &c->files.vault, error);
    if (rc == 0)
        rc = read_mail(conf, c, error);
    if (rc == 0)
        rc = read_web(conf, c, error);
    if (rc == 0)
        rc = read_receivers(conf, c, error);
    if (rc == 0)
        rc = read_heads(conf, c, error);
    return rc;
}

/* Plain HTTP is for listed addresses only. */
bool courier_config_allows(const struct courier_config *c, const char *url,
                           const struct sockaddr *address)
{
    return address_is_listed(&c->allowed, address) ||
           (strncmp(url, "https://", 8) == 0 && address_is_public(address));
}

/* A customer cannot point one of these names at a private address. */
bool courier_config_allows_proxy(const struct courier_config *c, const char *url)
{
    static const char slack_and_teams[] = "hooks.slack.com, hooks.slack-gov.com, "
                                          "*.environment.api.powerplatform.com, "
                                          "*.logic.azure.com, *.webhook.office.com";
    struct base_url parsed;
    /* A reader of the URL may take a backslash for a slash, and so see another host. */
    if (!base_url_is_https(url) || strchr(url, '\\') != NULL || !base_url_parse(&parsed, url))
        return false;
    if (c->allowed_names != NULL && base_hosts_match(c->allowed_names, &parsed, BASE_HOSTS_EXACT))
        return true;
    return base_hosts_match(slack_and_teams, &parsed, BASE_HOSTS_EXACT);
}

struct courier_config *courier_config_copy(const struct courier_config *from)
{
    struct courier_config *c = malloc(sizeof *c);
    if (c == NULL)
        return NULL;
    *c = *from;
    char **const texts[] = {
        &c->files.vault, &c->files.smtp_password, &c->files.heads, &c->smtp,         &c->smtp_user,
        &c->from,        &c->from_address,        &c->ca_file,     &c->allowed_names};
    bool whole = true;
    for (size_t i = 0; i < sizeof texts / sizeof *texts; i++) {
        if (*texts[i] == NULL)
            continue;
        *texts[i] = strdup(*texts[i]);
        whole = whole && *texts[i] != NULL;
    }
    if (whole)
        return c;
    courier_config_free(c);
    return NULL;
}

void courier_config_free(struct courier_config *c)
{
    if (c != NULL)
        courier_config_close(c);
    free(c);
}

void courier_config_close(struct courier_config *c)
{
    explicit_bzero(&c->secrets, sizeof c->secrets);
    free(c->files.vault);
    free(c->files.smtp_password);
    free(c->files.heads);
    free(c->smtp);
    free(c->smtp_user);
    free(c->from);
    free(c->from_address);
    free(c->ca_file);
    free(c->allowed_names);
}
