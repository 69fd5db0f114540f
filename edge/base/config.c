/* SPDX-License-Identifier: Apache-2.0
 * The sections [edge], [tls] and [ledger]. edge/target and edge/courier read the others.
 */
#include "edge/base/config.h"

#include "proto/base/loopback.h"
#include "proto/client/recall.h"
#include "proto/message/edge_settings.h"
#include "proto/rules/money.h"
#include "proto/text/text.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

/* A row of the table `settings`. */
struct setting {
    const char *key;
    int (*read)(struct base_conf *conf, const struct setting *s, struct edge_config *c,
                char *error);
    size_t at, size; /* Its value's place in struct edge_config. */
    /* It decides which budget or guardrail applies to a call, so `status` warns if edges differ. */
    bool is_shared;
};

static void *value_of(const struct setting *s, struct edge_config *c)
{
    return (char *)c + s->at;
}

static int read_switch(struct base_conf *conf, const struct setting *s, struct edge_config *c,
                       char *error)
{
    return base_conf_bool(conf, "edge", s->key, value_of(s, c), error);
}

static int read_path(struct base_conf *conf, const struct setting *s, struct edge_config *c,
                     char *error)
{
    return base_conf_path_of(conf, "edge", s->key, false, value_of(s, c), error);
}

/* Reads the name of a header, or the prefix of such names. Without the key, the value stays. */
static int read_header(struct base_conf *conf, const struct setting *s, struct edge_config *c,
                       char *error)
{
    const char *name = base_conf_get(conf, "edge", s->key);
    if (name == NULL)
        return 0;
    const size_t n = strspn(name, "abcdefghijklmnopqrstuvwxyz0123456789-");
    if (n == 0 || n > EDGE_PREFIX_MAX || name[n] != '\0')
        return base_conf_fail(conf, "edge", s->key, error,
                              "expected 1 to %d characters a-z, 0-9 and '-'", EDGE_PREFIX_MAX);
    memset(value_of(s, c), 0, s->size);
    memcpy(value_of(s, c), name, n);
    return 0;
}

static int read_prefix(struct base_conf *conf, const struct setting *s, struct edge_config *c,
                       char *error)
{
    struct edge_field_names *f = &c->fields;
    const struct {
        const char *name;
        char *out;
    } fields[] = {{"request-cost", f->cost},
                  {"receipt", f->receipt},
                  {"hold", f->hold},
                  {"guardrail", f->guardrail},
                  {"model", f->model},
                  {"tries", f->tries},
                  {"max-output", f->max_output},
                  {"max-tool-calls", f->max_tool_calls},
                  {"settlement", f->settlement},
                  {"downgraded-from", f->downgraded_from},
                  {"price", f->price},
                  {"dropped", f->dropped},
                  {"skipped", f->skipped},
                  {"budget-left", f->budget_left},
                  {"budget-limit", f->budget_limit},
                  {"budget-reset", f->budget_reset},
                  {"key-stops", f->key_stops},
                  {"user", f->user},
                  {"agent", f->agent},
                  {"env", f->env}};
    char prefix[EDGE_FIELD_NAME];
    const int rc = read_header(conf, s, c, error);
    memcpy(prefix, f->prefix, sizeof prefix);
    for (size_t i = 0; i < sizeof fields / sizeof *fields; i++)
        snprintf(fields[i].out, EDGE_FIELD_NAME, "%.*s-%s", EDGE_PREFIX_MAX, prefix,
                 fields[i].name);
    return rc;
}

/* A page reads only the fields that an answer names, and a few standard ones such as its type. */
static void list_exposed(struct edge_field_names *f)
{
    const char *const ours[] = {f->cost,        f->receipt,      f->hold,
                                f->model,       f->max_output,   f->tries,
                                f->settlement,  f->guardrail,    f->downgraded_from,
                                f->budget_left, f->budget_limit, f->budget_reset,
                                f->price,       f->dropped,      f->skipped,
                                f->key_stops,   f->max_tool_calls};
    struct proto_text t = proto_text_over(f->exposed, sizeof f->exposed);
    for (size_t i = 0; i < sizeof ours / sizeof *ours; i++) {
        proto_text_put(&t, ours[i]);
        proto_text_put(&t, ", ");
    }
    proto_text_put(&t, "x-should-retry, retry-after, x-request-id, request-id, allow, "
                       "www-authenticate, x-ratelimit-limit-requests, x-ratelimit-limit-tokens, "
                       "x-ratelimit-remaining-requests, x-ratelimit-remaining-tokens, "
                       "x-ratelimit-reset-requests, x-ratelimit-reset-tokens");
    proto_text_put(&t, ", anthropic-ratelimit-unified-status, anthropic-ratelimit-unified-reset, "
                       "anthropic-ratelimit-unified-representative-claim, "
                       "anthropic-ratelimit-unified-overage-status, "
                       "anthropic-ratelimit-unified-overage-utilization, "
                       "anthropic-ratelimit-unified-overage-surpassed-threshold, "
                       "anthropic-ratelimit-unified-overage-reset, x-codex-primary-used-percent, "
                       "x-codex-primary-window-minutes, x-codex-primary-reset-at");
}

/* The header fields that name a session, separated by blanks. */
static int read_sessions(struct base_conf *conf, const struct setting *s, struct edge_config *c,
                         char *error)
{
    struct edge_field_names *f = &c->fields;
    const char *list = base_conf_get(conf, "edge", s->key);
    char preset[2 * EDGE_SESSION_FIELD_NAME], name[EDGE_SESSION_FIELD_NAME + 1];
    int n = 0;
    if (list == NULL) { /* the second is what Claude Code sends */
        snprintf(preset, sizeof preset, "%s-session x-claude-code-session-id", f->prefix);
        list = preset;
        f->reads_agent_sessions = c->read_client_ids;
    }
    for (; sscanf(list, " %64s%n", name, &n) == 1; list += n) {
        size_t good = strspn(name, "abcdefghijklmnopqrstuvwxyz0123456789-");
        if (name[good] != '\0' || good >= EDGE_SESSION_FIELD_NAME ||
            f->sessions == EDGE_SESSION_FIELDS)
            return base_conf_fail(conf, "edge", s->key, error,
                                  "expected at most %d names of a-z, 0-9 and '-'",
                                  EDGE_SESSION_FIELDS);
        memcpy(f->session[f->sessions++], name, good + 1);
    }
    return 0;
}

static int read_addresses(struct base_conf *conf, struct edge_config *c, char *error)
{
    c->connections = EDGE_CONNECTIONS_MAX;
    snprintf(c->host, sizeof c->host, "127.0.0.1");
    c->port = 8443;
    const char *proxies = base_conf_get(conf, "edge", "trusted_proxies");
    if (proxies != NULL && !address_list_read(&c->trusted_proxies, proxies))
        return base_conf_fail(conf, "edge", "trusted_proxies", error,
                              "expected at most %d addresses or ranges, as 10.0.0.0/8",
                              ADDRESS_RANGES_MAX);
    int rc = 0;
    if (base_conf_get(conf, "edge", "listen") != NULL)
        rc = base_conf_address(conf, "edge", "listen", c->host, sizeof c->host, &c->port, error);
    if (rc == 0 && base_conf_get(conf, "edge", "metrics") != NULL)
        rc = base_conf_address(conf, "edge", "metrics", c->metrics_host, sizeof c->metrics_host,
                               &c->metrics_port, error);
    if (rc == 0)
        base_warn_of_loopback("[edge] listen", c->host, c->port, false);
    if (rc == 0 && c->metrics_host[0] != '\0')
        base_warn_of_loopback("[edge] metrics", c->metrics_host, c->metrics_port, false);
    return rc;
}

static int read_nm_errors(struct base_conf *conf, const struct setting *s, struct edge_config *c,
                          char *error)
{
    const char *value = base_conf_get(conf, "edge", s->key);
    c->nm_budget_errors = c->nm_exact = value != NULL && strcasecmp(value, "exact") == 0;
    if (c->nm_exact ||
        base_conf_bool(conf, "edge", s->key, &c->nm_budget_errors, error) == 0)
        return 0;
    return base_conf_fail(conf, "edge", s->key, error, "expected true, false or exact");
}

static int read_linger_cost(struct base_conf *conf, const struct setting *s, struct edge_config *c,
                            char *error)
{
    const char *cost = base_conf_given(conf, "edge", s->key);
    if (cost != NULL && (proto_money_parse(proto_str_of(cost), &c->linger_cost_nanos) < 0 ||
                         c->linger_cost_nanos < 0))
        return base_conf_fail(conf, "edge", s->key, error, "expected dollars, as 0.01");
    return 0;
}

static int read_foreign_keys(struct base_conf *conf, const struct setting *s, struct edge_config *c,
                             char *error)
{
    char *path = NULL, why[VAULT_ERROR];
    int rc = base_conf_path_of(conf, "edge", s->key, false, &path, error);
    c->foreign_keys = path != NULL;
    if (c->foreign_keys && vault_read(&c->foreign_secret, path, why) < 0)
        rc =
            base_conf_fail(conf, "edge", s->key, error,
                           "expected the file that 'holdfastctl import litellm' has made: %s", why);
    free(path);
    return rc;
}

/* Reads providers.key for an edge that serves no shared providers. A variable names the file. The
 * edge also works without the file. */
static bool read_secret_alone(struct vault *secret)
{
    char why[VAULT_ERROR], warning[2 * VAULT_ERROR];
    const char *path = getenv("HOLDFAST_EDGE_SECRET_FILE");
    if (path == NULL || path[0] == '\0')
        return false;
    if (vault_read(secret, path, why) == 0)
        return true;
    (void)snprintf(warning, sizeof warning, "HOLDFAST_EDGE_SECRET_FILE is ignored: %s", why);
    base_conf_tell(warning);
    return false;
}

static int read_providers_key(struct base_conf *conf, const struct setting *s, struct edge_config *c,
                              char *error)
{
    char *path = NULL, why[VAULT_ERROR];
    int rc = base_conf_path_of(conf, "edge", s->key, false, &path, error);
    c->has_providers_key = path != NULL;
    if (c->has_providers_key && vault_read(&c->providers_key, path, why) < 0)
        rc = base_conf_fail(conf, "edge", s->key, error, "%s", why);
    c->has_secret = c->has_providers_key || read_secret_alone(&c->providers_key);
    free(path);
    return rc;
}

static int read_memory(struct base_conf *conf, struct edge_config *c, char *error)
{
    const struct base_conf_number memory = {
        "memory", &c->memory, MAX(EDGE_MEMORY, EDGE_MEMORY_BODIES * c->max_body), EDGE_MEMORY_LEAST,
        INT64_C(1) << 40};
    const int rc = base_conf_ints(conf, "edge", &memory, 1, error);
    if (rc < 0 || c->memory >= EDGE_MEMORY_BODIES_LEAST * c->max_body)
        return rc;
    return base_conf_fail(conf, "edge", "memory", error, "expected at least %d times max_body",
                          EDGE_MEMORY_BODIES_LEAST);
}

/* An operator chooses another hold_wait_ms to fit the timeouts of clients and proxies. So that is the
 * whole wait, unless hold_wait_max_ms says otherwise. */
static int read_waits(struct base_conf *conf, struct edge_config *c, char *error)
{
    enum { WAIT_MS = 30000, LONG_WAIT_MS = 240000, WAIT_MAX_MS = 600000 };
    c->hold_wait_ms = WAIT_MS;
    const int rc =
        base_conf_int(conf, "edge", "hold_wait_ms", 0, WAIT_MAX_MS, &c->hold_wait_ms, error);
    if (rc < 0)
        return rc;
    if (c->hold_wait_ms == WAIT_MS)
        c->hold_wait_max_ms = LONG_WAIT_MS;
    return base_conf_int(conf, "edge", "hold_wait_max_ms", 0, WAIT_MAX_MS, &c->hold_wait_max_ms,
                         error);
}

#define AT(member) offsetof(struct edge_config, member), sizeof(((struct edge_config *)0)->member)

/* The keys of [edge] that are no numbers or addresses, in the order in which they are read. A row
 * without `read` stands for sections that guard_config.c reads, and its value is their mark. */
static const struct setting settings[] = {
    {"header_prefix", read_prefix, AT(fields.prefix), .is_shared = true},
    {"customer_header", read_header, AT(fields.customer), .is_shared = true},
    {"user_header", read_header, AT(fields.user), .is_shared = true},
    {"agent_header", read_header, AT(fields.agent), .is_shared = true},
    {"env_header", read_header, AT(fields.env), .is_shared = true},
    {"read_client_ids", read_switch, AT(read_client_ids), .is_shared = true},
    {"session_headers", read_sessions, AT(fields.session), .is_shared = true},
    {"foreign_keys", read_foreign_keys, AT(foreign_keys), .is_shared = true},
    {"linger_cost", read_linger_cost, AT(linger_cost_nanos), .is_shared = false},
    {"state_dir", read_path, AT(state_dir), .is_shared = false},
    {"spool_dir", read_path, AT(spool_dir), .is_shared = false},
    {"share_port", read_switch, AT(share_port), .is_shared = false},
    {"name_has_address", read_switch, AT(name_has_address), .is_shared = false},
    {"debug_log", read_switch, AT(debug_log), .is_shared = false},
    {"client_retries", read_switch, AT(client_retries), .is_shared = false},
    {"nm_budget_errors", read_nm_errors, AT(nm_budget_errors), .is_shared = false},
    {"providers_key", read_providers_key, AT(has_providers_key), .is_shared = false},
    {"litellm_routes", read_switch, AT(litellm_routes), .is_shared = false},
    {"[pattern]", NULL, AT(guard.patterns_mark), .is_shared = true},
    {"[moderator]", NULL, AT(guard.moderators_mark), .is_shared = true},
};
enum { SETTINGS = sizeof settings / sizeof *settings };
_Static_assert((int)SETTINGS <= (int)EDGE_SETTINGS_MAX, "each setting has a mark");

static uint64_t mark_of(const struct setting *s, const struct edge_config *c)
{
    struct proto_sha256 h;
    proto_sha256_init(&h);
    proto_sha256_add(&h, (const char *)c + s->at, s->size);
    return proto_edge_setting_mark(&h);
}

/* Some defaults follow from header_prefix. A default has no mark, so that a different prefix is
 * reported as one setting. */
static int read_settings(struct base_conf *conf, struct edge_config *c, char *error)
{
    (void)snprintf(c->fields.prefix, sizeof c->fields.prefix, "x-holdfast");
    c->read_client_ids = c->client_retries = true;
    for (unsigned i = 0; i < SETTINGS && settings[i].read != NULL; i++) {
        const struct setting *s = &settings[i];
        const uint64_t of_default = mark_of(s, c);
        const int rc = s->read(conf, s, c, error);
        if (rc < 0)
            return rc;
        if (base_conf_get(conf, "edge", s->key) != NULL && mark_of(s, c) != of_default)
            c->marks[i] = mark_of(s, c);
    }
    return 0;
}

void edge_config_put_shared(struct proto_writer *w, const struct edge_config *running,
                            const struct edge_config *latest)
{
    for (unsigned i = 0; i < SETTINGS; i++) {
        const struct setting *s = &settings[i];
        struct proto_edge_setting v = {proto_str_of(s->key), running->marks[i]};
        if (s->read == NULL)
            v.mark = mark_of(s, latest);
        if (s->is_shared)
            proto_edge_setting_put(w, &v);
    }
}

static int read_edge(struct base_conf *conf, struct edge_config *c, char *error)
{
    const struct base_conf_number numbers[] = {
        {"workers", &c->workers, 0, 0, EDGE_WORKERS_MAX},
        {"settle_wait_ms", &c->settle_wait_ms, 5000, 1, 600000},
        {"drain_delay_ms", &c->drain_delay_ms, 0, 0, 600000},
        {"drain_timeout_ms", &c->drain_timeout_ms, 30000, 0, 3600000},
        {"default_max_output", &c->default_max_output, 16384, 1, 10000000},
        {"hosted_calls", &c->hosted_calls, EDGE_HOSTED_CALLS, 1, EDGE_HOSTED_MAX},
        {"max_body", &c->max_body, 32 << 20, 1024, 1 << 30},
        {"spool_max", &c->spool_max, INT64_C(2) << 30, 1024, INT64_C(1) << 40},
    };
    int rc = read_settings(conf, c, error);
    list_exposed(&c->fields);
    c->sets_max_output = base_conf_given(conf, "edge", "default_max_output") != NULL;
    c->sets_hosted_calls = base_conf_given(conf, "edge", "hosted_calls") != NULL;
    if (rc == 0)
        rc = edge_origins_read(&c->origins, conf, error);
    if (rc == 0)
        rc = read_addresses(conf, c, error);
    if (rc == 0)
        rc = base_conf_ints(conf, "edge", numbers, sizeof numbers / sizeof *numbers, error);
    if (rc == 0)
        rc = read_waits(conf, c, error);
    if (rc == 0)
        rc = read_memory(conf, c, error);
    return rc;
}

static int read_tls(struct base_conf *conf, struct edge_config *c, char *error)
{
    int rc = base_conf_path_of(conf, "tls", "cert", false, &c->tls_cert, error);
    if (rc == 0)
        rc = base_conf_path_of(conf, "tls", "key", false, &c->tls_key, error);
    if (rc == 0 && (c->tls_cert == NULL) != (c->tls_key == NULL))
        rc = base_conf_fail(conf, "tls", c->tls_cert != NULL ? "cert" : "key", error,
                            "TLS needs both cert and key");
    return rc;
}

static int read_ledger(struct base_conf *conf, struct edge_config *c, char *error)
{
    int64_t in_flight, request_timeout_ms;
    const struct base_conf_number numbers[] = {
        {"in_flight", &in_flight, 8, 1, LEDGER_IN_FLIGHT_MAX},
        {"request_timeout_ms", &request_timeout_ms, 2000, 10, 60000},
        {"reserve_timeout_ms", &c->reserve_timeout_ms, 5000, 10, 60000},
    };
    int rc = ledger_conf_read(&c->ledger, conf, error);
    if (rc == 0)
        rc = base_conf_ints(conf, "ledger", numbers, sizeof numbers / sizeof *numbers, error);
    if (rc < 0)
        return rc;
    c->ledger.recall = recall_for_edge(c->ledger.gossip, &c->ledger.cluster, c->state_dir);
    ledger_conf_apply(&c->ledger, &c->link);
    c->link.in_flight = (unsigned)in_flight;
    c->link.request_timeout_ms = (unsigned)request_timeout_ms;
    return 0;
}

/* What people copy from JavaScript or JSON compiles, and then finds nothing. */
static void warn_of_patterns(struct base_conf *conf)
{
    const char *section, *text;
    for (unsigned i = 0; (section = base_conf_section(conf, i)) != NULL; i++) {
        if (base_conf_name(section, "pattern") == NULL ||
            (text = base_conf_get(conf, section, "expression")) == NULL)
            continue;
        const char *end = *text == '/' || *text == '`' ? strrchr(text + 1, *text) : NULL;
        if (end != NULL && end[1 + strspn(end + 1, "gimsu")] == '\0')
            base_conf_warn(conf, section, "expression",
                           "the %s around it count as part of the pattern: remove them if you do "
                           "not mean that",
                           *text == '/' ? "slashes" : "quotes");
        for (const char *p = text; (p = strchr(p, '\\')) != NULL && p[1] != '\0'; p += 2)
            if (p[1] == '\\' && p[2] != '\0' && strchr("bdsw", p[2]) != NULL) {
                base_conf_warn(conf, section, "expression",
                               "\\\\%c finds a backslash and the letter %c: write \\%c if you do "
                               "not mean that",
                               p[2], p[2], p[2]);
                break;
            }
    }
}

/* ---- for reloads ---- */

static bool is_fixed(const char *section, const char *key)
{
    if (strcmp(section, "ledger") == 0 || strcmp(section, "web") == 0)
        return strcmp(key, "cert") != 0 && strcmp(key, "key") != 0 && strcmp(key, "ca") != 0;
    if (strcmp(key, "token_file") == 0)
        return false;
    if (strcmp(section, "otel") == 0)
        return true;
    if (strcmp(section, "billing") == 0)
        return strstr(key, "secret_") == NULL;
    return strcmp(section, "edge") == 0;
}

static int note_fixed(struct base_conf *conf, struct edge_config *c, char *error)
{
    struct base_conf_entry e;
    for (unsigned i = 0; base_conf_entry(conf, i, &e); i++) {
        char name[BASE_CONF_ERROR];
        if (*e.key == '\0' || !is_fixed(e.section, e.key))
            continue;
        (void)snprintf(name, sizeof name, "[%s] %s", e.section, e.key);
        if (base_buf_add(&c->fixed, name, strlen(name) + 1) < 0 ||
            base_buf_add(&c->fixed, e.value, strlen(e.value) + 1) < 0)
            return base_conf_fail(conf, e.section, e.key, error, "out of memory");
    }
    return 0;
}

/* The name of the fixed key behind `name`, or of the first one. NULL: there is none. */
static const char *next_fixed(const struct edge_config *c, const char *name)
{
    const char *first = c->fixed.base; /* never empty: [ledger] needs the key `cluster` */
    if (name == NULL)
        return first;
    name += strlen(name) + 1;
    name += strlen(name) + 1;
    return name < first + base_buf_len(&c->fixed) ? name : NULL;
}

static const char *fixed_value(const struct edge_config *c, const char *name)
{
    for (const char *at = NULL; (at = next_fixed(c, at)) != NULL;)
        if (strcmp(at, name) == 0)
            return at + strlen(at) + 1;
    return NULL;
}

static void name_if(struct proto_text *t, bool changed, const char *name)
{
    if (!changed)
        return;
    proto_text_put(t, t->n > 0 ? ", " : "");
    proto_text_put(t, name);
}

/* A secret that is added or removed has a changed key, which is named instead. */
static bool is_replaced(const char *running, const char *fresh)
{
    return running != NULL && fresh != NULL && strcmp(running, fresh) != 0;
}

bool edge_config_has_same_links(const struct edge_config *running, const struct edge_config *fresh)
{
    return strcmp(running->web.url, fresh->web.url) == 0;
}

bool edge_config_needs_restart(const struct edge_config *running, const struct edge_config *fresh,
                               char names[BASE_CONF_ERROR])
{
    const struct edge_web_config *web = &running->web;
    struct proto_text t = proto_text_over(names, BASE_CONF_ERROR);
    for (const char *name = NULL; (name = next_fixed(fresh, name)) != NULL;) {
        const char *old = fixed_value(running, name);
        name_if(&t, old == NULL || strcmp(old, fixed_value(fresh, name)) != 0, name);
    }
    for (const char *name = NULL; (name = next_fixed(running, name)) != NULL;)
        name_if(&t, fixed_value(fresh, name) == NULL, name);
    name_if(&t, (running->tls_cert == NULL) != (fresh->tls_cert == NULL), "[tls] on or off");
    name_if(&t, (web->tls == NULL) != (fresh->web.tls == NULL), "[web] TLS on or off");
    name_if(&t, running->batches.enabled != fresh->batches.enabled, "[batches] on or off");
    name_if(&t, running->billing.enabled != fresh->billing.enabled, "[billing] on or off");
    name_if(&t, running->people.enabled != fresh->people.enabled, "[people] on or off");
    name_if(&t,
            running->people.enabled && fresh->people.enabled &&
                running->people.terminal_sign_in != fresh->people.terminal_sign_in,
            "[people] terminal_sign_in");
    name_if(&t, running->courier.enabled != fresh->courier.enabled, "[courier] on or off");
    name_if(&t,
            !proto_uuid_eq(&running->link.cluster, &fresh->link.cluster) ||
                running->link.n_nodes != fresh->link.n_nodes ||
                memcmp(running->link.nodes, fresh->link.nodes, sizeof fresh->link.nodes) != 0,
            "the file of [ledger] cluster");
    name_if(&t,
            web->has_vault && fresh->web.has_vault &&
                memcmp(&web->vault, &fresh->web.vault, sizeof web->vault) != 0,
            "the file of [web] vault");
    name_if(&t,
            running->foreign_keys && fresh->foreign_keys &&
                memcmp(&running->foreign_secret, &fresh->foreign_secret, sizeof(struct vault)) != 0,
            "the file of [edge] foreign_keys");
    name_if(&t,
            running->has_secret && fresh->has_secret &&
                memcmp(&running->providers_key, &fresh->providers_key, sizeof(struct vault)) != 0,
            "the file of [edge] providers_key");
    name_if(&t, is_replaced(running->otel.server.credential, fresh->otel.server.credential),
            "the file of [otel] credential_file");
    name_if(&t, is_replaced(running->otel.server.proxy.password, fresh->otel.server.proxy.password),
            "the file of [otel] proxy_password_file");
    name_if(
        &t,
        is_replaced(running->billing.server.proxy.password, fresh->billing.server.proxy.password),
        "the file of [billing] proxy_password_file");
    return t.n > 0;
}

/* ---- the file ---- */

static int read_all(struct base_conf *conf, struct edge_config *c, char *error)
{
    static const char *const free_texts[] = {"expression", "instructions", "header",
                                             "header_[0-9]*", "smtp_user"};
    for (size_t i = 0; i < sizeof free_texts / sizeof *free_texts; i++)
        base_conf_verbatim(conf, free_texts[i]);
    warn_of_patterns(conf);
    int rc = read_edge(conf, c, error);
    if (rc == 0)
        rc = read_tls(conf, c, error);
    if (rc == 0)
        rc = read_ledger(conf, c, error);
    if (rc == 0)
        rc = base_outbound_read(&c->outbound, conf, error);
    if (rc == 0)
        rc = edge_targets_read(&c->targets, conf, error);
    if (rc == 0)
        rc = edge_guard_config_read(&c->guard, conf, error);
    if (rc == 0)
        rc = edge_otel_config_read(&c->otel, conf, error);
    if (rc == 0)
        rc = edge_tokens_read(c->tokens, conf, error);
    if (rc == 0)
        rc = courier_config_read(&c->courier, conf, error);
    if (rc == 0)
        rc = edge_web_config_read(&c->web, conf, c->trusted_proxies.n > 0, error);
    if (rc == 0)
        rc = edge_people_config_read(&c->people, conf, &c->web, c->courier.smtp != NULL, error);
    if (rc == 0)
        rc = sso_config_read(&c->sso, conf, c->people.enabled ? c->web.url : NULL, error);
    if (rc == 0)
        rc = edge_billing_config_read(&c->billing, conf, &c->web, error);
    if (rc == 0)
        rc = edge_batches_config_read(&c->batches, conf, error);
    if (rc == 0)
        rc = edge_web_config_read_api(&c->web, conf, c->tls_cert != NULL, c->port, error);
    if (rc == 0)
        rc = base_conf_done(conf, error);
    if (rc == 0)
        rc = note_fixed(conf, c, error);
    return rc;
}

int edge_config_load(struct edge_config **out, const char *path, char error[BASE_CONF_ERROR])
{
    struct base_conf *conf;
    int rc = base_conf_load(&conf, path, error);
    if (rc < 0)
        return rc;
    struct edge_config *c = calloc(1, sizeof *c);
    if (c == NULL) {
        snprintf(error, BASE_CONF_ERROR, "%s: out of memory", path);
        rc = -ENOMEM;
    } else {
        rc = read_all(conf, c, error);
    }
    base_conf_free(conf);
    if (rc < 0) {
        edge_config_free(c);
        return rc;
    }
    *out = c;
    return 0;
}

void edge_config_retire(struct edge_config *c)
{
    edge_targets_close(&c->targets);
    edge_guard_config_close(&c->guard);
    memset(&c->targets, 0, sizeof c->targets);
    memset(&c->guard, 0, sizeof c->guard);
}

void edge_config_free(struct edge_config *c)
{
    if (c == NULL)
        return;
    edge_config_retire(c);
    base_buf_close(&c->fixed);
    edge_otel_config_close(&c->otel);
    edge_tokens_close(c->tokens);
    courier_config_close(&c->courier);
    edge_web_config_close(&c->web);
    edge_people_config_close(&c->people);
    sso_config_close(&c->sso);
    edge_billing_config_close(&c->billing);
    edge_origins_close(&c->origins);
    vault_wipe(&c->foreign_secret);
    vault_wipe(&c->providers_key);
    explicit_bzero(&c->outbound, sizeof c->outbound);
    free(c->state_dir);
    free(c->spool_dir);
    free(c->tls_cert);
    free(c->tls_key);
    recall_free(c->ledger.recall);
    ledger_conf_close(&c->ledger);
    free(c);
}
