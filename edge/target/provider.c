/* SPDX-License-Identifier: Apache-2.0 */
#include "edge/target/provider.h"

#include "edge/target/apis.h"
#include "edge/target/connection.h"
#include "edge/target/path.h"
#include "edge/target/source.h"
#include "proto/base/random.h"
#include "proto/base/str.h"
#include "proto/provider/preset.h"
#include "proto/rules/price.h"
#include "proto/text/printed.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define BEARER "Authorization: Bearer "

struct reading {
    struct base_conf *conf;
    const char *section;
    char *error;
    struct schema_provider_values values;
};

#define REFUSE(r, key, ...) base_conf_fail((r)->conf, (r)->section, key, (r)->error, __VA_ARGS__)

/* ---- the kind ---- */

static int read_kind(const struct reading *r, struct edge_provider *p)
{
    char names[BASE_CONF_ERROR];
    const char *name = r->values.kind.text;
    p->kind = name != NULL ? edge_kind_named(name) : edge_kind_of_url(&p->url);
    if (p->kind != NULL) {
        p->plain_host = provider_plain_host(p->name, p->kind->name, p->server.base_url);
        return 0;
    }
    struct proto_text t = proto_text_over(names, sizeof names);
    edge_kind_put_names(&t);
    return REFUSE(r, "kind", "expected one of: %s", names);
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
 * provider's documents ask for. */
static const char *field_of(const struct edge_provider *p, const char *name)
{
    if (name == NULL)
        name = is_hosted_claude(p) ? "x-api-key" : p->kind->credential;
    if (name == NULL || strcmp(name, "bearer") == 0)
        return BEARER;
    return strcmp(name, "x-api-key") == 0 ? "X-Api-Key: " : "Api-Key: ";
}

static int read_credential(const struct reading *r, struct edge_provider *p)
{
    const char *field = p->key_field = field_of(p, r->values.credential.text);
    char **credential = &p->server.credential;
    const char *used = "api_key_file";
    if (base_conf_allows_secrets(r->conf))
        used = "api_key";
    else if (base_conf_get(r->conf, r->section, "api_key_env") != NULL)
        used = "api_key_env";
    char *key = NULL;
    int rc = edge_secret_read(r->conf, r->section, "api_key", &key, r->error);
    if (rc < 0 || key == NULL)
        return rc;
    const char *fault = fault_of(key);
    if (fault != NULL) {
        rc = REFUSE(r, used, "%s", fault);
    } else if (asprintf(credential, "%s%s", field, key) < 0) {
        *credential = NULL;
        rc = -ENOMEM;
    } else {
        p->key_part = edge_key_part(*credential + strlen(field));
    }
    base_typed_free(key);
    return rc;
}

static int read_source(const struct reading *r, struct edge_provider *p)
{
    const int rc =
        edge_source_read(&p->credential, &p->server, &p->url, r->conf, r->section, r->error);
    if (p->credential == NULL)
        return rc;
    p->server.refused_ms = &p->credential->refused_ms;
    if (p->credential->source.kind != CLOUD_KEY_FILE)
        p->key_field = BEARER;
    return rc;
}

/* ---- the secrets of ids ---- */

#define RANDOM_PREFIX "process-"

/* For providers without a lasting secret. It outlives reloads. */
static char process_secret[sizeof RANDOM_PREFIX + PROTO_HASH_TEXT] = RANDOM_PREFIX;

static void make_process_secret(void)
{
    struct proto_hash secret;
    base_random(&secret, sizeof secret);
    (void)proto_hash_print(&secret, process_secret + strlen(RANDOM_PREFIX));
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

static int read_id_secret(const struct reading *r, struct edge_provider *p)
{
    const int rc = edge_secret_read(r->conf, r->section, "id_secret", &p->id_secret, r->error);
    if (p->id_secret != NULL && strlen(p->id_secret) < EDGE_KEY_PART_MIN)
        return REFUSE(r, "id_secret_file", "expected a secret of at least %d characters",
                      EDGE_KEY_PART_MIN);
    if (rc == 0 && p->id_secret == NULL && p->credential != NULL &&
        p->credential->source.secret == NULL && edge_provider_speaks(p, "/responses"))
        base_conf_warn(r->conf, r->section, "",
                       "it has no lasting secret, so other edges and the next start will not know "
                       "the ids of its stored responses: set id_secret_file");
    return rc;
}

static int keep_former_key(struct edge_provider *p, const char *key)
{
    if (key == NULL || asprintf(&p->former[0], "%s%s", p->key_field, key) >= 0)
        return 0;
    p->former[0] = NULL;
    return -ENOMEM;
}

static int read_former(const struct reading *r, struct edge_provider *p)
{
    static const char name[] = "former_api_key_file";
    char *file, why[BASE_TYPED_WHY];
    if (base_conf_allows_secrets(r->conf))
        return keep_former_key(p, base_conf_get(r->conf, r->section, "former_api_key"));
    int rc = base_conf_path_of(r->conf, r->section, name, false, &file, r->error);
    if (rc < 0 || file == NULL)
        return rc;
    char *key = edge_secret_of_file(file, why);
    const char *fault = key != NULL ? fault_of(key) : why;
    if (fault != NULL)
        rc = REFUSE(r, name, "%s: %s", file, fault);
    else
        rc = keep_former_key(p, key);
    base_typed_free(key);
    free(file);
    return rc;
}

bool edge_provider_add_former(struct edge_provider *p, const char *credential)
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
    if (p->credential != NULL && before->credential != NULL && p->credential != before->credential)
        edge_credential_inherit(p->credential, before->credential);
    bool ok = edge_provider_add_former(p, before->signer);
    for (unsigned i = 0; ok && i < EDGE_FORMER_KEYS; i++)
        ok = edge_provider_add_former(p, before->former[i]);
    return ok;
}

const char *edge_provider_signer(const struct edge_provider *p, unsigned i)
{
    if (p->signer != NULL && i-- == 0)
        return p->signer;
    return i < EDGE_FORMER_KEYS ? p->former[i] : NULL;
}

bool edge_provider_signer_is_random(const char *signer)
{
    return base_starts_with(signer, RANDOM_PREFIX);
}

const char *edge_provider_lasting_secret(const struct edge_provider *p)
{
    const char *own = own_secret(p);
    if (own == NULL || own == process_secret)
        return p->id_secret;
    return own;
}

/* The document names earlier signers as they are, because `provider adopt` has copied them. */
static int read_signers(const struct reading *r, struct edge_provider *p)
{
    char key[SCHEMA_KEY_BYTES];
    p->signer = p->id_secret != NULL ? p->id_secret : own_secret(p);
    const bool is_shared = base_conf_allows_secrets(r->conf);
    for (unsigned i = 0; is_shared && i < SCHEMA_NUMBERED_MAX; i++) {
        schema_numbered("former_id_secret", i, key);
        if (!edge_provider_add_former(p, base_conf_get(r->conf, r->section, key)))
            return -ENOMEM;
    }
    /* The provider's own secret has signed until id_secret was set. */
    return edge_provider_add_former(p, own_secret(p)) ? 0 : -ENOMEM;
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

uint32_t edge_provider_dialect(const char *name)
{
    return dialect_bit(name, strlen(name));
}

void edge_provider_name_dialects(struct proto_text *t, uint32_t dialects)
{
    for (unsigned i = 0; i < DIALECTS; i++)
        if (dialects >> i & 1)
            proto_text_printf(t, "%s%s", dialects & ((1u << i) - 1) ? ", " : "", dialect_names[i]);
}

static int read_dialects(const struct reading *r, struct edge_provider *p)
{
    const char *list = r->values.dialects.text;
    if (list == NULL && edge_path_is_vertex(p))
        list = "chat gemini";
    if (list == NULL && edge_apis_are_default(p->kind, &p->url))
        list = edge_apis_of_kind(p->kind, p->server.base_url);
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
    return REFUSE(r, "dialects", "expected some of: %s", names);
}

static int read_translate(const struct reading *r, struct edge_provider *p)
{
    const struct schema_provider_values *v = &r->values;
    p->translate_strict = v->translate_strict.number;
    p->cache_marks = p->kind->cache_marks;
    p->adds_cache_marks = p->kind->serves_claude;
    if (v->cache_marks.text != NULL) {
        p->adds_cache_marks = strcasecmp(v->cache_marks.text, "add") == 0;
        /* The value `add` says nothing about the provider's chat API, which may refuse marks. */
        if (!p->adds_cache_marks)
            p->cache_marks = v->cache_marks.number;
    }
    if (v->translate.text == NULL)
        return 0;
    p->translate = v->translate.number ? EDGE_TRANSLATE_ALWAYS : EDGE_TRANSLATE_NEVER;
    if (v->translate.number && p->dialects == 0)
        return REFUSE(r, "translate", "needs the provider's APIs, as in: dialects = chat");
    return 0;
}

/* ---- the other keys ---- */

enum edge_bound_member edge_provider_output_field(struct schema_value field,
                                                  enum edge_bound_member absent)
{
    if (field.text == NULL)
        return absent;
    if (field.number == SCHEMA_MAX_TOKENS)
        return EDGE_BOUND_MAX_TOKENS;
    return EDGE_BOUND_MAX_COMPLETION_TOKENS;
}

uint32_t edge_provider_factor(struct schema_value factor)
{
    return factor.number == PROTO_FACTOR_ONE ? 0 : (uint32_t)factor.number;
}

/* An unknown server may answer with a guess, so it is asked only if its section says so. */
static int read_count_input(const struct reading *r, struct edge_provider *p)
{
    const struct schema_value when = r->values.count_input;
    p->counters = p->kind->counters;
    if (when.number == SCHEMA_COUNT_NO)
        p->counters = 0;
    else if (when.text != NULL && p->counters == 0)
        p->counters = EDGE_COUNTS_MESSAGES | EDGE_COUNTS_RESPONSES | EDGE_COUNTS_GEMINI;
    p->counts_text = p->counters != 0 && when.number == SCHEMA_COUNT_ALL;
    return 0;
}

static int read_cost(const struct reading *r, struct edge_provider *p)
{
    const struct schema_provider_values *v = &r->values;
    p->caps_auto = v->cap_hosts.text == NULL && p->kind->chooses_hosts;
    p->caps_hosts = p->caps_auto || (v->cap_hosts.number && p->kind->chooses_hosts);
    if (v->cap_hosts.number && !p->caps_hosts)
        base_conf_warn(r->conf, r->section, "cap_hosts",
                       "this has no effect: only the kind openrouter has hosts");
    p->bills_all = v->bills_all.number;
    if (v->bills_all.text == NULL)
        p->stopping = edge_stopping_of(p);
    else
        p->stopping = p->bills_all ? EDGE_MAY_GO_ON : EDGE_STOPS;
    p->is_vendor = p->kind->counters != 0 &&
                   (edge_kind_of_url(&p->url)->counters != 0 || base_url_is_loopback(&p->url));
    p->retry_unknown = v->retry_unknown.number;
    p->priority_tier = v->priority_tier.number;
    p->trust_zeros = v->trust_zeros.number;
    /* The value `auto` trusts the cost, but leaves the last word to an own price. */
    p->trust_cost = v->trust_cost.number != 0;
    if (v->trust_cost.text == NULL)
        p->trust_cost = provider_reports_cost(p->kind->name, p->server.base_url);
    p->trust_cost_given = v->trust_cost.text != NULL && strcasecmp(v->trust_cost.text, "auto") != 0;
    p->factor_ppm = edge_provider_factor(v->price_factor);
    p->has_factor = v->price_factor.text != NULL;
    p->bound_member = edge_provider_output_field(v->max_output_field, EDGE_BOUND_AS_SENT);
    /* No standard names this field. The operator names the one that the provider sends. */
    const char *header = r->values.cost_header.text;
    if (header != NULL && strpbrk(header, " \t:,;") != NULL)
        base_conf_warn(r->conf, r->section, "cost_header",
                       "no answer has such a field: expected one name, without a colon");
    p->cost_header = strdup(header != NULL ? header : "x-nemo-response-cost");
    if (p->cost_header == NULL)
        return -ENOMEM;
    for (char *c = p->cost_header; *c != '\0'; c++)
        if (*c >= 'A' && *c <= 'Z')
            *c = (char)(*c - 'A' + 'a');
    return 0;
}

static int read_connection(const struct reading *r, struct edge_provider *p)
{
    return edge_connection_read(&p->server, &p->url, &r->values, r->conf, r->section, r->error);
}

static int read_extras(const struct reading *r, struct edge_provider *p)
{
    return edge_extras_read(&p->extras, r->conf, r->section, r->error);
}

static int read_passed(const struct reading *r, struct edge_provider *p)
{
    return edge_passed_read(&p->passed, p->kind, r->values.pass_headers.text, r->conf, r->section,
                            r->error);
}

static int read_path(const struct reading *r, struct edge_provider *p)
{
    return edge_path_read(p, r->values.api_version.text, r->conf, r->section, r->error);
}

/* Each step may use what those before it have read. */
static const struct {
    int (*read)(const struct reading *r, struct edge_provider *p);
    bool of_moderator; /* A [moderator] has this step, too. */
} steps[] = {
    {read_connection, true},   {read_kind, true},    {read_extras, true},
    {read_credential, true},   {read_former, true},  {read_dialects, true},
    {read_translate, true},    {read_cost, true},    {read_source, false},
    {read_count_input, false}, {read_passed, false}, {read_id_secret, false},
    {read_signers, false},     {read_path, false},
};

int edge_provider_read(struct edge_provider *p, struct base_conf *conf, const char *section,
                       const char *name, char error[BASE_CONF_ERROR])
{
    struct reading r = {.conf = conf, .section = section, .error = error};
    const bool is_provider = base_conf_name(section, "provider") != NULL;
    if (*name == '\0' || snprintf(p->name, sizeof p->name, "%s", name) > PROTO_NAME_MAX)
        return base_conf_fail(conf, section, "", error, "expected a name of 1 to %d bytes",
                              PROTO_NAME_MAX);
    int rc = schema_read(&schema_provider, conf, section, &r.values, error);
    for (size_t i = 0; rc == 0 && i < sizeof steps / sizeof *steps; i++)
        if (is_provider || steps[i].of_moderator)
            rc = steps[i].read(&r, p);
    if (rc == 0)
        rc = edge_connection_check(&p->server, &p->url, conf, section, "base_url", error);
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
    free(p->if_missing);
}
