/* SPDX-License-Identifier: Apache-2.0 */
#include "edge/target/provider.h"

#include "edge/target/connection.h"
#include "edge/target/path.h"
#include "edge/target/source.h"
#include "proto/base/random.h"
#include "proto/printed.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define BEARER "Authorization: Bearer "

/* ---- the kind ---- */

static int read_kind(struct base_conf *conf, const char *section, struct edge_provider *p,
                     char *error)
{
    char names[BASE_CONF_ERROR];
    /* A [moderator] has this key, too, with another meaning. */
    const bool is_provider = base_conf_name(section, "provider") != NULL;
    const char *name = is_provider ? base_conf_get(conf, section, "kind") : NULL;
    p->kind = name != NULL ? edge_kind_named(name) : edge_kind_of_url(p->server.base_url);
    if (p->kind != NULL)
        return 0;
    struct proto_text t = proto_text_over(names, sizeof names);
    edge_kind_put_names(&t);
    return base_conf_fail(conf, section, "kind", error, "expected one of: %s", names);
}

static bool is_hosted_claude(const struct edge_provider *p)
{
    return p->kind->hosts_claude && strstr(p->server.base_url, "/anthropic/") != NULL;
}

/* ---- the API key ---- */

static const char *fault_of(const char *key)
{
    for (const char *p = key; *p != '\0'; p++)
        if (*p <= ' ' || *p > '~')
            return "the key has a blank, a control character or a character that is not ASCII";
    return *key == '\0' ? "the key is empty" : NULL;
}

bool edge_provider_key_in(const struct edge_provider *p, const char *bytes, size_t n)
{
    if (n > 0 && p->credential != NULL)
        return edge_credential_in(p->credential, bytes, n);
    return p->key_part.n > 0 && n > 0 && memmem(bytes, n, p->key_part.p, p->key_part.n) != NULL;
}

/* The request field that shows the provider our key: what `credential` says, else what the
 * provider's documents ask for. NULL: error is set. */
static const char *field_of(struct base_conf *conf, const char *section,
                            const struct edge_provider *p, char *error)
{
    static const struct {
        const char *name, *field;
    } fields[] = {
        {"x-api-key", "X-Api-Key: "},
        {"api-key", "Api-Key: "},
        {"bearer", BEARER},
    };
    const char *name = base_conf_get(conf, section, "credential");
    if (name == NULL)
        name = is_hosted_claude(p) ? "x-api-key" : p->kind->credential;
    for (size_t i = 0; i < sizeof fields / sizeof *fields; i++)
        if (strcmp(name != NULL ? name : "bearer", fields[i].name) == 0)
            return fields[i].field;
    base_conf_fail(conf, section, "credential", error, "expected bearer, x-api-key or api-key");
    return NULL;
}

static int read_credential(struct base_conf *conf, const char *section, struct edge_provider *p,
                           char *error)
{
    const char *field = p->key_field = field_of(conf, section, p, error);
    char **credential = &p->server.credential;
    const char *used =
        base_conf_get(conf, section, "api_key_env") != NULL ? "api_key_env" : "api_key_file";
    char *key = NULL;
    if (field == NULL)
        return -EINVAL;
    int rc = edge_secret_read(conf, section, "api_key", &key, error);
    if (rc < 0 || key == NULL)
        return rc;
    const char *fault = fault_of(key);
    if (fault != NULL) {
        rc = base_conf_fail(conf, section, used, error, "%s", fault);
    } else if (asprintf(credential, "%s%s", field, key) < 0) {
        *credential = NULL;
        rc = -ENOMEM;
    } else {
        p->key_part = edge_key_part(*credential + strlen(field));
    }
    base_typed_free(key);
    return rc;
}

static int read_source(struct base_conf *conf, const char *section, struct edge_provider *p,
                       char *error)
{
    const int rc = edge_source_read(&p->credential, &p->server, conf, section, error);
    if (p->credential == NULL)
        return rc;
    p->server.refused_ms = &p->credential->refused_ms;
    if (p->credential->source.kind != CLOUD_KEY_FILE)
        p->key_field = BEARER;
    return rc;
}

/* ---- the secrets of ids ---- */

/* For providers without a lasting secret. It outlives reloads. */
static char process_secret[PROTO_HASH_TEXT];

static void make_process_secret(void)
{
    struct proto_hash secret;
    base_random(&secret, sizeof secret);
    (void)proto_hash_print(&secret, process_secret);
}

/* What signs ids if no id_secret is set. NULL: the provider is shown nothing. */
static const char *own_secret(const struct edge_provider *p)
{
    static pthread_once_t once = PTHREAD_ONCE_INIT;
    if (p->server.credential != NULL || p->credential == NULL)
        return p->server.credential;
    if (p->credential->source.secret != NULL)
        return p->credential->source.secret;
    pthread_once(&once, make_process_secret);
    return process_secret;
}

static int read_id_secret(struct base_conf *conf, const char *section, struct edge_provider *p,
                          char *error)
{
    const int rc = edge_secret_read(conf, section, "id_secret", &p->id_secret, error);
    if (p->id_secret != NULL && strlen(p->id_secret) < EDGE_KEY_PART_MIN)
        return base_conf_fail(conf, section, "id_secret_file", error,
                              "expected a secret of at least %d characters", EDGE_KEY_PART_MIN);
    if (rc == 0 && p->id_secret == NULL && p->credential != NULL &&
        p->credential->source.secret == NULL && edge_provider_speaks(p, "/responses"))
        base_conf_warn(conf, section, "",
                       "it has no lasting secret, so other edges and the next start will not know "
                       "the ids of its stored responses: set id_secret_file");
    return rc;
}

static int read_former(struct base_conf *conf, const char *section, struct edge_provider *p,
                       char *error)
{
    static const char name[] = "former_api_key_file";
    char *file, why[BASE_TYPED_WHY];
    int rc = base_conf_path_of(conf, section, name, false, &file, error);
    if (rc < 0 || file == NULL)
        return rc;
    char *key = edge_secret_of_file(file, why);
    const char *fault = key != NULL ? fault_of(key) : why;
    if (fault != NULL) {
        rc = base_conf_fail(conf, section, name, error, "%s: %s", file, fault);
    } else if (asprintf(&p->former[0], "%s%s", field_of(conf, section, p, error), key) < 0) {
        p->former[0] = NULL;
        rc = -ENOMEM;
    }
    base_typed_free(key);
    free(file);
    return rc;
}

static bool add_former(struct edge_provider *p, const char *credential)
{
    if (credential == NULL || (p->signer != NULL && strcmp(p->signer, credential) == 0))
        return true;
    for (unsigned i = 0; i < EDGE_FORMER_KEYS; i++) {
        if (p->former[i] == NULL)
            return (p->former[i] = strdup(credential)) != NULL;
        if (strcmp(p->former[i], credential) == 0)
            break;
    }
    return true;
}

bool edge_provider_inherit(struct edge_provider *p, const struct edge_provider *before)
{
    if (p->credential != NULL && before->credential != NULL)
        edge_credential_inherit(p->credential, before->credential);
    bool ok = add_former(p, before->signer);
    for (unsigned i = 0; ok && i < EDGE_FORMER_KEYS; i++)
        ok = add_former(p, before->former[i]);
    return ok;
}

const char *edge_provider_signer(const struct edge_provider *p, unsigned i)
{
    if (p->signer != NULL && i-- == 0)
        return p->signer;
    return i < EDGE_FORMER_KEYS ? p->former[i] : NULL;
}

/* An unknown server may answer with a guess, so it is asked only if its section says so. */
static int read_count_input(struct base_conf *conf, const char *section, struct edge_provider *p,
                            char *error)
{
    const char *when = base_conf_get(conf, section, "count_input");
    p->counters = p->kind->counters;
    if (when == NULL)
        return 0;
    p->counts_text = strcmp(when, "all") == 0;
    if (strcmp(when, "no") == 0)
        p->counters = 0;
    else if (!p->counts_text && strcmp(when, "files") != 0)
        return base_conf_fail(conf, section, "count_input", error, "expected files, all or no");
    else if (p->counters == 0)
        p->counters = EDGE_COUNTS_MESSAGES | EDGE_COUNTS_RESPONSES | EDGE_COUNTS_GEMINI;
    return 0;
}

/* The keys that a [moderator] lacks. The others have been read. */
static int read_cloud(struct base_conf *conf, const char *section, struct edge_provider *p,
                      char *error)
{
    int rc = read_source(conf, section, p, error);
    if (rc == 0)
        rc = read_count_input(conf, section, p, error);
    if (rc == 0)
        rc = edge_passed_read(&p->passed, p->kind, conf, section, error);
    if (rc == 0)
        rc = read_id_secret(conf, section, p, error);
    p->signer = p->id_secret != NULL ? p->id_secret : own_secret(p);
    if (rc == 0 && !add_former(p, own_secret(p))) /* it has signed until id_secret was set */
        rc = -ENOMEM;
    return rc == 0 ? edge_path_read(p, conf, section, error) : rc;
}

/* ---- the APIs ---- */

static const char *const dialect_names[] = {"chat",      "completions", "embeddings", "messages",
                                            "responses", "images",      "audio",      "moderations",
                                            "gemini",    "rerank"};
enum { DIALECTS = sizeof dialect_names / sizeof *dialect_names };

/* 0: no API has that name. */
static uint32_t dialect_bit(const char *name, size_t n)
{
    for (unsigned i = 0; i < DIALECTS; i++)
        if (strncmp(dialect_names[i], name, n) == 0 && dialect_names[i][n] == '\0')
            return 1u << i;
    return 0;
}

bool edge_provider_speaks(const struct edge_provider *p, const char *upstream_path)
{
    const char *name = upstream_path + 1;
    if (p->dialects == 0) /* few providers speak Gemini's API */
        return strncmp(name, "gemini/", strlen("gemini/")) != 0 || p->kind->may_speak_gemini;
    if (strcmp(name, "alpha/search") == 0) /* the search of Codex goes with its other calls */
        name = "responses";
    return (p->dialects & dialect_bit(name, strcspn(name, "/"))) != 0;
}

void edge_provider_name_dialects(struct proto_text *t, uint32_t dialects)
{
    for (unsigned i = 0; i < DIALECTS; i++)
        if (dialects >> i & 1)
            proto_text_printf(t, "%s%s", dialects & ((1u << i) - 1) ? ", " : "", dialect_names[i]);
}

static int read_dialects(struct base_conf *conf, const char *section, struct edge_provider *p,
                         char *error)
{
    const char *list = base_conf_get(conf, section, "dialects");
    if (list == NULL && edge_path_is_vertex(p))
        list = "chat gemini";
    if (list == NULL)
        list = is_hosted_claude(p) ? "messages" : p->kind->dialects;
    if (list == NULL)
        return 0;
    for (size_t n; (n = strcspn(list, " ,")) > 0; list += n + strspn(list + n, " ,")) {
        const uint32_t bit = dialect_bit(list, n);
        if (bit == 0)
            break;
        p->dialects |= bit;
    }
    if (*list == '\0')
        return 0;
    char names[EDGE_DIALECT_NAMES];
    struct proto_text t = proto_text_over(names, sizeof names);
    edge_provider_name_dialects(&t, UINT32_MAX);
    return base_conf_fail(conf, section, "dialects", error, "expected some of: %s", names);
}

static int read_translate(struct base_conf *conf, const char *section, struct edge_provider *p,
                          char *error)
{
    bool always = false;
    p->cache_marks = p->kind->cache_marks;
    int rc = base_conf_bool(conf, section, "translate_strict", &p->translate_strict, error);
    if (rc == 0)
        rc = base_conf_bool(conf, section, "cache_marks", &p->cache_marks, error);
    if (rc < 0 || base_conf_get(conf, section, "translate") == NULL)
        return rc;
    rc = base_conf_bool(conf, section, "translate", &always, error);
    p->translate = always ? EDGE_TRANSLATE_ALWAYS : EDGE_TRANSLATE_NEVER;
    if (rc == 0 && always && p->dialects == 0)
        return base_conf_fail(conf, section, "translate", error,
                              "needs the provider's APIs, as in: dialects = chat");
    return rc;
}

/* ---- the other keys ---- */

int edge_provider_output_field(struct base_conf *conf, const char *section,
                               enum edge_bound_member *member, char error[BASE_CONF_ERROR])
{
    const char *field = base_conf_get(conf, section, "max_output_field");
    if (field == NULL)
        return 0;
    const bool older = strcmp(field, "max_tokens") == 0;
    *member = older ? EDGE_BOUND_MAX_TOKENS : EDGE_BOUND_MAX_COMPLETION_TOKENS;
    if (!older && strcmp(field, "max_completion_tokens") != 0)
        return base_conf_fail(conf, section, "max_output_field", error,
                              "expected max_tokens or max_completion_tokens");
    return 0;
}

static int read_cost(struct base_conf *conf, const char *section, struct edge_provider *p,
                     char *error)
{
    p->trust_cost_given = base_conf_get(conf, section, "trust_cost") != NULL;
    int rc = base_conf_bool(conf, section, "trust_cost", &p->trust_cost, error);
    if (rc == 0)
        rc = base_conf_bool(conf, section, "priority_tier", &p->priority_tier, error);
    if (rc == 0)
        rc = base_conf_bool(conf, section, "trust_zeros", &p->trust_zeros, error);
    if (rc < 0)
        return rc;
    /* No standard names this field. The operator names the one that the provider sends. */
    const char *header = base_conf_get(conf, section, "cost_header");
    if (header != NULL && strpbrk(header, " \t:,;") != NULL)
        base_conf_warn(conf, section, "cost_header",
                       "no answer has such a field: expected one name, without a colon");
    p->cost_header = strdup(header != NULL ? header : "x-nemo-response-cost");
    if (p->cost_header == NULL)
        return -ENOMEM;
    for (char *c = p->cost_header; *c != '\0'; c++)
        if (*c >= 'A' && *c <= 'Z')
            *c = (char)(*c - 'A' + 'a');
    return 0;
}

int edge_provider_read(struct edge_provider *p, struct base_conf *conf, const char *section,
                       const char *name, char error[BASE_CONF_ERROR])
{
    struct fetch_server *server = &p->server;
    if (*name == '\0' || snprintf(p->name, sizeof p->name, "%s", name) > PROTO_NAME_MAX)
        return base_conf_fail(conf, section, "", error, "expected a name of 1 to %d bytes",
                              PROTO_NAME_MAX);
    int rc = edge_connection_read(server, conf, section, error);
    if (rc == 0)
        rc = read_kind(conf, section, p, error);
    if (rc == 0)
        rc = edge_extras_read(&p->extras, conf, section, error);
    if (rc == 0)
        rc = read_credential(conf, section, p, error);
    if (rc == 0)
        rc = read_former(conf, section, p, error);
    if (rc == 0)
        rc = base_conf_bool(conf, section, "bills_all", &p->bills_all, error);
    if (rc == 0)
        rc = base_conf_bool(conf, section, "retry_unknown", &p->retry_unknown, error);
    if (rc == 0)
        rc = read_dialects(conf, section, p, error);
    if (rc == 0)
        rc = read_translate(conf, section, p, error);
    if (rc == 0)
        rc = read_cost(conf, section, p, error);
    if (rc == 0)
        rc = edge_provider_output_field(conf, section, &p->bound_member, error);
    if (rc == 0 && base_conf_name(section, "provider") != NULL)
        rc = read_cloud(conf, section, p, error);
    if (rc == 0)
        rc = edge_connection_check(server, conf, section, "base_url", error);
    if (rc == -ENOMEM)
        snprintf(error, BASE_CONF_ERROR, "%s: out of memory", base_conf_path(conf));
    return rc;
}

void edge_provider_close(struct edge_provider *p)
{
    base_typed_free(p->server.credential);
    base_typed_free(p->id_secret);
    edge_credential_release(p->credential);
    for (unsigned i = 0; i < EDGE_FORMER_KEYS; i++)
        base_typed_free(p->former[i]);
    edge_connection_close(&p->server);
    edge_extras_close(&p->extras);
    free(p->cost_header);
}
