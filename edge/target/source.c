/* SPDX-License-Identifier: Apache-2.0 */
#include "edge/target/source.h"

#include "edge/cloud/google.h"
#include "edge/cloud/keys.h"
#include "edge/fetch/encode.h"
#include "edge/target/connection.h"
#include "edge/target/secret.h"
#include "proto/base/clock.h"
#include "proto/base/hosts.h"
#include "proto/base/str.h"

#include <errno.h>
#include <sodium.h>
#include <stdio.h>
#include <stdlib.h>

enum { NAME_MAX_BYTES = 100, URL_MAX = 2048 };

#define METADATA_URL "http://169.254.169.254" /* All three clouds use this address. */
#define ONE_SOURCE "a provider has one source of credentials, and this one has %s"

struct reading {
    struct base_conf *conf;
    const char *section;
    char *error;
    const struct fetch_server *server; /* the provider's */
    const struct base_url *url;        /* its base_url */
    struct edge_credential *credential;
    struct cloud_source *source;
};

#define REFUSE(r, key, ...) base_conf_fail((r)->conf, (r)->section, key, (r)->error, __VA_ARGS__)

static const char *get(const struct reading *r, const char *key)
{
    return base_conf_get(r->conf, r->section, key);
}

static int read_key(const struct reading *r, const char *key, struct schema_value *out)
{
    return schema_read_key(&schema_provider, r->conf, r->section, key, out, r->error);
}

/* The first key of the section that begins so; NULL: none. */
static const char *key_with(const struct reading *r, const char *prefix)
{
    struct base_conf_entry e;
    for (unsigned i = 0; base_conf_entry(r->conf, i, &e); i++)
        if (strncmp(e.key, prefix, strlen(prefix)) == 0 && strcmp(e.section, r->section) == 0)
            return e.key;
    return NULL;
}

static int keep(char **out, const char *text)
{
    return (*out = strdup(text)) != NULL ? 0 : -ENOMEM;
}

static bool is_name(const char *text)
{
    const size_t n = strspn(text, FETCH_UNRESERVED);
    return n > 0 && n <= NAME_MAX_BYTES && text[n] == '\0';
}

/* The clouds' SDKs treat an empty variable like a missing one, and so does this function. */
static const char *env_or(const char *variable, const char *otherwise)
{
    const char *value = getenv(variable);
    return value != NULL && *value != '\0' ? value : otherwise;
}

static int refuse_missing(const struct reading *r, const char *key, const char *variable)
{
    return REFUSE(r, key, "expected it, or the variable %s in the edge's environment", variable);
}

/* Reads an id that is no secret, from KEY or from the variable that KEY_env names. If the section
 * has neither, the id comes from the variable `usual`, unless that is NULL. */
static int read_id(const struct reading *r, const char *key, const char *usual, char **out)
{
    char of_env[32];
    (void)snprintf(of_env, sizeof of_env, "%s_env", key);
    const char *value = get(r, key), *variable = get(r, of_env);
    if (value == NULL && variable == NULL && usual != NULL) {
        value = env_or(usual, NULL);
        if (value == NULL)
            return refuse_missing(r, key, usual);
    }
    if ((value == NULL) == (variable == NULL))
        return REFUSE(r, key, "give either %s or %s", key, of_env);
    if (variable != NULL)
        value = getenv(variable);
    if (value == NULL)
        return REFUSE(r, of_env, "the variable that it names is not in the environment");
    if (!is_name(value))
        return REFUSE(r, variable != NULL ? of_env : key,
                      "expected 1 to %d letters, digits, dots or dashes", NAME_MAX_BYTES);
    return keep(out, value);
}

/* Reads the source's file for the first time. Without a token server, it has the secret. */
static int read_file(const struct reading *r, const char *key)
{
    char why[BASE_TYPED_WHY];
    struct cloud_secret secret;
    const bool ok = cloud_keys_read(r->source, &secret, why);
    if (ok && r->source->url == NULL && !cloud_secret_has_ended(&secret, base_wall_us() / 1000))
        (void)edge_credential_put(r->credential, &secret);
    sodium_memzero(&secret, sizeof secret);
    return ok ? 0 : REFUSE(r, key, "%s: %s", r->source->file, why);
}

/* ---- token servers ---- */

/* Returns whether plain HTTP to `url` stays on this machine. Metadata servers have no TLS, and
 * listen on addresses that the hypervisor or an agent answers. */
static bool is_local(const struct reading *r, const struct base_url *url)
{
    static const char metadata[] = "169.254.0.0/16, fd00:ec2::/32, metadata.google.internal";
    if (!cloud_source_asks_metadata(r->source))
        return r->server->proxy.url == NULL && base_url_is_loopback(url);
    /* App Service also uses private addresses, and it sets the variable itself. */
    return strcmp(url->text, env_or("IDENTITY_ENDPOINT", "")) == 0 || base_url_is_loopback(url) ||
           base_hosts_match(metadata, url, BASE_HOSTS_EXACT);
}

static int check_url(const struct reading *r, const char *key, const char *text)
{
    char word[URL_MAX + 1];
    struct schema_value plain_allowed;
    struct base_url url;
    /* A query needs a path before it, and other parsers take a backslash for a slash. */
    const bool is_valid = edge_url_read(&url, text) && (*url.path == '\0' || *url.path == '/') &&
                          memchr(text, '\\', (size_t)(url.path - text)) == NULL;
    if (!is_valid || !cloud_word(word, sizeof word, proto_str_of(text)))
        return REFUSE(r, key, "expected a token server at http(s)://HOST[:PORT]/PATH");
    const int rc = read_key(r, "allow_plain_http", &plain_allowed);
    if (rc < 0 || base_url_is_https(text) || plain_allowed.number || is_local(r, &url))
        return rc;
    return REFUSE(r, key,
                  "http:// would send secrets to the token server in clear text: use https://, or "
                  "set allow_plain_http = true if you trust the way there");
}

/* Reads how to connect to the token server. A metadata server would answer a proxy with the
 * credentials of the proxy's machine, so it is always asked directly. */
static int read_token_way(const struct reading *r)
{
    struct fetch_server *server = &r->credential->token_server;
    struct schema_value timeout = {0};
    int rc = base_conf_path_of(r->conf, r->section, "token_ca", false, &server->ca_file, r->error);
    server->is_direct = cloud_source_asks_metadata(r->source);
    if (rc == 0 && !server->is_direct)
        rc = edge_connection_read_proxy(&server->proxy, r->conf, r->section, r->error);
    if (rc == 0)
        rc = read_key(r, "token_timeout_ms", &timeout);
    server->connect_timeout_ms = server->first_byte_timeout_ms = timeout.number;
    server->idle_timeout_ms = server->request_timeout_ms = timeout.number;
    return rc;
}

/* key: the one that the source's URL has come from, unless token_url replaces it. */
static int read_token_server(const struct reading *r, const char *key)
{
    struct cloud_source *s = r->source;
    int rc = s->impersonation_url != NULL ? check_url(r, key, s->impersonation_url) : 0;
    if (rc == 0 && get(r, "token_url") != NULL) {
        key = "token_url";
        free(s->url);
        rc = keep(&s->url, get(r, key));
    }
    if (rc == 0)
        rc = check_url(r, key, s->url);
    return rc == 0 ? read_token_way(r) : rc;
}

static int read_entra_url(const struct reading *r)
{
    char *tenant = NULL, url[NAME_MAX_BYTES + 64];
    int rc = read_id(r, "entra_tenant", NULL, &tenant);
    if (tenant != NULL) {
        (void)snprintf(url, sizeof url, "https://login.microsoftonline.com/%s/oauth2/v2.0/token",
                       tenant);
        rc = keep(&r->source->url, url);
    }
    free(tenant);
    return rc == 0 ? read_token_server(r, "entra_tenant") : rc;
}

static int read_entra_scope(const struct reading *r)
{
    const char *scope = get(r, "entra_scope");
    if (scope == NULL)
        scope = strcasestr(r->url->host, ".services.ai.azure.com") != NULL
                    ? "https://ai.azure.com/.default"
                    : "https://cognitiveservices.azure.com/.default";
    r->source->kind = CLOUD_ENTRA;
    return keep(&r->source->scope, scope);
}

static int read_entra(const struct reading *r)
{
    static const char file[] = "entra_token_file";
    struct cloud_source *s = r->source;
    int rc = read_entra_scope(r);
    if (rc == 0)
        rc = read_entra_url(r);
    if (rc == 0)
        rc = read_id(r, "entra_client_id", NULL, &s->client);
    if (rc == 0)
        rc = edge_secret_read(r->conf, r->section, "entra_client_secret", &s->secret, r->error);
    if (rc == 0)
        rc = base_conf_path_of(r->conf, r->section, file, false, &s->file, r->error);
    if (rc == 0 && (s->file == NULL) == (s->secret == NULL))
        return REFUSE(r, file,
                      "give one of entra_client_secret_file, entra_client_secret_env and %s", file);
    if (rc == 0 && s->secret != NULL && s->secret[0] == '\0')
        return REFUSE(r, "", "the secret of entra_client_secret_file or _env is empty");
    return rc == 0 && s->file != NULL ? read_file(r, file) : rc;
}

static int read_google(const struct reading *r)
{
    static const char key[] = "google_credentials_file";
    char *file, why[BASE_TYPED_WHY];
    int rc = base_conf_path_of(r->conf, r->section, key, true, &file, r->error);
    if (rc < 0)
        return rc;
    char *json = base_typed_read(file, CLOUD_TEXT_MAX, NULL, why);
    const char *fault = json != NULL ? cloud_google_read(r->source, json) : why;
    rc = fault != NULL ? REFUSE(r, key, "%s: %s", file, fault) : read_token_server(r, key);
    base_typed_free(json);
    free(file);
    return rc == 0 && r->source->file != NULL ? read_file(r, key) : rc;
}

/* ---- AWS ---- */

/* A host is SERVICE.REGION.DOMAIN, for a private endpoint with a label in front. */
static int read_aws_scope(const struct reading *r)
{
    char of_host[NAME_MAX_BYTES + 1] = "";
    const char *host = r->url->host;
    const char *mantle = strstr(host, "bedrock-mantle");
    const char *label = mantle != NULL ? mantle : strstr(host, "bedrock-runtime");
    if (label != NULL)
        (void)sscanf(label, "%*[^.].%100[^.]", of_host);
    const char *region = get(r, "aws_region"), *service = get(r, "aws_service");
    if (region == NULL)
        region = of_host;
    if (service == NULL)
        service = mantle != NULL ? "bedrock-mantle" : "bedrock";
    if (!is_name(region))
        return REFUSE(r, "aws_region", "expected a region, as us-east-1: base_url shows none");
    if (strcmp(service, "bedrock") != 0 && strcmp(service, "bedrock-mantle") != 0)
        return REFUSE(r, "aws_service", "expected bedrock or bedrock-mantle");
    r->source->kind = CLOUD_AWS;
    const int rc = keep(&r->source->region, region);
    return rc == 0 ? keep(&r->source->service, service) : rc;
}

/* Keys with a session token are temporary, so their secret must not sign ids. */
static int read_aws_session(const struct reading *r, struct cloud_secret *keys)
{
    char *token = NULL;
    int rc = edge_secret_read(r->conf, r->section, "aws_session_token", &token, r->error);
    if (token != NULL && *token != '\0') {
        base_typed_free(r->source->secret);
        r->source->secret = NULL;
        if (!cloud_word(keys->token, sizeof keys->token, proto_str_of(token)))
            rc = REFUSE(r, "", "expected a session token of at most %d visible ASCII characters",
                        CLOUD_TOKEN_MAX);
    }
    base_typed_free(token);
    return rc;
}

static int read_aws_lasting(const struct reading *r)
{
    struct cloud_source *s = r->source;
    struct cloud_secret keys = {0};
    int rc = read_id(r, "aws_access_key_id", NULL, &s->client);
    if (rc == 0)
        rc = edge_secret_read(r->conf, r->section, "aws_secret_access_key", &s->secret, r->error);
    if (rc < 0)
        return rc;
    if (s->secret == NULL ||
        !cloud_word(keys.secret_key, sizeof keys.secret_key, proto_str_of(s->secret)))
        return REFUSE(r, "aws_secret_access_key_file",
                      "expected it, or aws_secret_access_key_env, with a key of 1 to %d visible "
                      "ASCII characters",
                      CLOUD_AWS_KEY_MAX);
    (void)snprintf(keys.key_id, sizeof keys.key_id, "%s", s->client);
    rc = read_aws_session(r, &keys);
    (void)edge_credential_put(r->credential, &keys);
    sodium_memzero(&keys, sizeof keys);
    return rc;
}

static int read_aws(const struct reading *r)
{
    static const char key[] = "aws_credentials_file";
    struct cloud_source *s = r->source;
    int rc = read_aws_scope(r);
    if (rc == 0)
        rc = base_conf_path_of(r->conf, r->section, key, false, &s->file, r->error);
    if (rc < 0 || s->file == NULL)
        return rc < 0 ? rc : read_aws_lasting(r);
    if (get(r, "aws_access_key_id") != NULL || get(r, "aws_access_key_id_env") != NULL)
        return REFUSE(r, key, "give either %s or aws_access_key_id", key);
    const char *profile = get(r, "aws_profile");
    rc = keep(&s->part, profile != NULL ? profile : "default");
    return rc == 0 ? read_file(r, key) : rc;
}

/* ---- identities without a stored secret ---- */

/* Sets the source's URL to identity_url, or else to `usual`, and appends `path`. */
static int read_address(const struct reading *r, const char *usual, const char *path)
{
    static const char key[] = "identity_url";
    struct cloud_source *s = r->source;
    char whole[2 * URL_MAX];
    const char *url = get(r, key) != NULL ? get(r, key) : usual;
    int rc = check_url(r, key, url);
    if (rc < 0 && url == usual)
        (void)snprintf(r->error + strlen(r->error), BASE_CONF_ERROR - strlen(r->error),
                       " (the address comes from the cloud's variable in the environment)");
    if (rc < 0)
        return rc;
    const int n = (int)strlen(url) - (*path == '/' && base_ends_with(url, "/"));
    (void)snprintf(whole, sizeof whole, "%.*s%s", n, url, path);
    /* Whoever knows the path of ECS gets the task's keys, so it is kept apart and never shown. */
    if (cloud_source_asks_metadata(s)) {
        char *slash = whole + (base_url_path(whole) - whole);
        rc = keep(&s->path, slash);
        *slash = '\0';
    }
    if (rc == 0)
        rc = keep(&s->url, whole);
    return rc == 0 ? read_token_way(r) : rc;
}

/* Reads identity_token_file, or else the file that `variable` names. The URL must be set. */
static int read_token_file(const struct reading *r, const char *variable, bool needed)
{
    static const char key[] = "identity_token_file";
    char **file = &r->source->file;
    int rc = base_conf_path_of(r->conf, r->section, key, false, file, r->error);
    if (rc == 0 && *file == NULL && env_or(variable, NULL) != NULL)
        rc = keep(file, env_or(variable, ""));
    if (rc == 0 && *file == NULL)
        return needed ? refuse_missing(r, key, variable) : 0;
    return rc == 0 ? read_file(r, key) : rc;
}

/* Makes the source's header from a secret that the platform has put into `variable`. */
static int read_header(const struct reading *r, const char *name, const char *variable)
{
    char *line;
    const char *value = env_or(variable, NULL);
    if (value == NULL || strpbrk(value, "\r\n") != NULL)
        return REFUSE(r, "identity", "expected a secret of one line in the variable %s", variable);
    r->source->header = asprintf(&line, "%s: %s", name, value) < 0 ? NULL : line;
    return r->source->header != NULL ? 0 : -ENOMEM;
}

static int read_aws_web_identity(const struct reading *r)
{
    struct cloud_source *s = r->source;
    char sts[URL_MAX];
    const char *role = get(r, "aws_role_arn"), *session = get(r, "aws_role_session_name");
    role = role != NULL ? role : env_or("AWS_ROLE_ARN", NULL);
    if (role == NULL)
        return refuse_missing(r, "aws_role_arn", "AWS_ROLE_ARN");
    if (!base_starts_with(role, "arn:"))
        return REFUSE(r, "aws_role_arn", "expected arn:aws:iam::ACCOUNT:role/NAME");
    /* A private network may reach only the STS of its own region, which AWS_REGION names. */
    const char *region = env_or("AWS_REGION", "");
    (void)snprintf(sts, sizeof sts, "https://sts.%s.amazonaws.com",
                   is_name(region) ? region : s->region);
    int rc = keep(&s->client, role);
    if (rc == 0)
        rc = keep(&s->session,
                  session != NULL ? session : env_or("AWS_ROLE_SESSION_NAME", "holdfast"));
    if (rc == 0)
        rc = read_address(r, env_or("AWS_ENDPOINT_URL_STS", env_or("AWS_ENDPOINT_URL", sts)), "/");
    return rc == 0 ? read_token_file(r, "AWS_WEB_IDENTITY_TOKEN_FILE", true) : rc;
}

static int read_aws_container(const struct reading *r)
{
    static const char token[] = "AWS_CONTAINER_AUTHORIZATION_TOKEN";
    char ecs[URL_MAX + 2];
    const char *path = env_or("AWS_CONTAINER_CREDENTIALS_RELATIVE_URI", NULL);
    const char *url = path != NULL ? ecs : env_or("AWS_CONTAINER_CREDENTIALS_FULL_URI", NULL);
    if (url == NULL && get(r, "identity_url") == NULL)
        return refuse_missing(r, "identity_url",
                              "AWS_CONTAINER_CREDENTIALS_RELATIVE_URI or _FULL_URI");
    if (path != NULL)
        (void)snprintf(ecs, sizeof ecs, "http://169.254.170.2/%s", path + (*path == '/'));
    int rc = read_address(r, url, "");
    if (rc == 0)
        rc = read_token_file(r, "AWS_CONTAINER_AUTHORIZATION_TOKEN_FILE", false);
    return rc == 0 && env_or(token, NULL) != NULL ? read_header(r, "Authorization", token) : rc;
}

static int read_aws_instance(const struct reading *r)
{
    const bool v6 = strcasecmp(env_or("AWS_EC2_METADATA_SERVICE_ENDPOINT_MODE", ""), "IPv6") == 0;
    const char *usual = v6 ? "http://[fd00:ec2::254]" : METADATA_URL;
    return read_address(r, env_or("AWS_EC2_METADATA_SERVICE_ENDPOINT", usual), "");
}

static int read_azure_workload(const struct reading *r)
{
    char *tenant = NULL, path[NAME_MAX_BYTES + 32];
    int rc = read_id(r, "entra_tenant", "AZURE_TENANT_ID", &tenant);
    if (tenant != NULL) {
        (void)snprintf(path, sizeof path, "/%s/oauth2/v2.0/token", tenant);
        rc = read_address(r, env_or("AZURE_AUTHORITY_HOST", "https://login.microsoftonline.com"),
                          path);
    }
    free(tenant);
    if (rc == 0)
        rc = read_id(r, "entra_client_id", "AZURE_CLIENT_ID", &r->source->client);
    return rc == 0 ? read_token_file(r, "AZURE_FEDERATED_TOKEN_FILE", true) : rc;
}

/* App Service and Container Apps set IDENTITY_ENDPOINT. Virtual machines have IMDS instead. */
static int read_azure_managed(const struct reading *r)
{
    struct cloud_source *s = r->source;
    char path[URL_MAX];
    struct proto_text t = proto_text_over(path, sizeof path);
    const char *app = env_or("IDENTITY_ENDPOINT", NULL);
    int rc = app != NULL ? read_header(r, "X-IDENTITY-HEADER", "IDENTITY_HEADER")
                         : keep(&s->header, "Metadata: true");
    if (rc == 0 && key_with(r, "entra_client_id") != NULL)
        rc = read_id(r, "entra_client_id", NULL, &s->client);
    if (base_ends_with(s->scope, "/.default"))
        *strrchr(s->scope, '/') = '\0';
    proto_text_put(&t, app != NULL ? "?api-version=2019-08-01"
                                   : "/metadata/identity/oauth2/token?api-version=2018-02-01");
    fetch_put_parameter(&t, "&resource=", s->scope);
    if (s->client != NULL)
        fetch_put_parameter(&t, "&client_id=", s->client);
    if (t.full)
        return REFUSE(r, "entra_scope", "it makes an address of more than %d bytes", URL_MAX);
    const char *imds = env_or("AZURE_POD_IDENTITY_AUTHORITY_HOST", METADATA_URL);
    return rc == 0 ? read_address(r, app != NULL ? app : imds, path) : rc;
}

static int read_google_metadata(const struct reading *r)
{
    char url[URL_MAX + 2], path[256];
    struct proto_text t = proto_text_over(path, sizeof path);
    const char *host = env_or("GCE_METADATA_HOST", env_or("GCE_METADATA_IP", METADATA_URL));
    (void)snprintf(url, sizeof url, "%s%s", base_url_has_scheme(host) ? "" : "http://", host);
    fetch_put_parameter(&t, "/computeMetadata/v1/instance/service-accounts/default/token?scopes=",
                        CLOUD_GOOGLE_SCOPE);
    r->source->kind = CLOUD_GOOGLE_WORKLOAD;
    const int rc = keep(&r->source->header, "Metadata-Flavor: Google");
    return rc == 0 ? read_address(r, url, path) : rc;
}

static int read_identity(const struct reading *r)
{
    static const struct {
        const char *name;
        enum cloud_identity identity;
        int (*read_scope)(const struct reading *r), (*read)(const struct reading *r);
    } all[] = {
        {"aws-web-identity", CLOUD_AWS_WEB_IDENTITY, read_aws_scope, read_aws_web_identity},
        {"aws-container", CLOUD_AWS_CONTAINER, read_aws_scope, read_aws_container},
        {"aws-instance", CLOUD_AWS_INSTANCE, read_aws_scope, read_aws_instance},
        {"azure-managed", CLOUD_AZURE_MANAGED, read_entra_scope, read_azure_managed},
        {"azure-workload", CLOUD_AZURE_WORKLOAD, read_entra_scope, read_azure_workload},
        {"google-metadata", CLOUD_GOOGLE_METADATA, NULL, read_google_metadata},
    };
    static const char *const others[] = {"api_key_", "entra_client_secret", "entra_token_file",
                                         "google_",  "aws_access_key_id",   "aws_credentials_file"};
    for (size_t i = 0; i < sizeof others / sizeof *others; i++)
        if (key_with(r, others[i]) != NULL)
            return REFUSE(r, key_with(r, others[i]), ONE_SOURCE, "identity");
    for (size_t i = 0; i < sizeof all / sizeof *all; i++) {
        if (strcmp(get(r, "identity"), all[i].name) != 0)
            continue;
        r->source->identity = all[i].identity;
        const int rc = all[i].read_scope != NULL ? all[i].read_scope(r) : 0;
        return rc == 0 ? all[i].read(r) : rc;
    }
    return REFUSE(r, "identity",
                  "expected aws-web-identity, aws-container, aws-instance, azure-managed, "
                  "azure-workload or google-metadata");
}

/* ---- which one ---- */

static int read_key_file(const struct reading *r)
{
    static const char key[] = "api_key_file";
    r->source->kind = CLOUD_KEY_FILE;
    const int rc = base_conf_path_of(r->conf, r->section, key, true, &r->source->file, r->error);
    return rc == 0 ? read_file(r, key) : rc;
}

int edge_source_read(struct edge_credential **out, const struct fetch_server *server,
                     const struct base_url *url, struct base_conf *conf, const char *section,
                     char error[BASE_CONF_ERROR])
{
    static const struct {
        const char *prefix;
        int (*read)(const struct reading *r);
    } clouds[] = {{"entra_", read_entra}, {"google_", read_google}, {"aws_", read_aws}};
    struct reading r = {
        .conf = conf, .section = section, .error = error, .server = server, .url = url};
    struct schema_value watch;
    const int rc = read_key(&r, "watch_key_file", &watch);
    const bool watches = watch.number;
    const bool has_identity = get(&r, "identity") != NULL;
    int (*read)(const struct reading *r) = watches ? read_key_file : NULL;
    const char *named = watches ? "watch_key_file" : key_with(&r, "api_key");
    for (size_t i = 0; rc == 0 && !has_identity && i < sizeof clouds / sizeof *clouds; i++) {
        const char *key = key_with(&r, clouds[i].prefix);
        if (key != NULL && named != NULL)
            return REFUSE(&r, key, ONE_SOURCE, named);
        if (key != NULL) {
            named = key;
            read = clouds[i].read;
        }
    }
    if (rc < 0 || (read == NULL && !has_identity))
        return rc;
    *out = r.credential = edge_credential_new(base_conf_name(section, "provider"));
    if (r.credential == NULL)
        return -ENOMEM;
    r.source = &r.credential->source;
    return has_identity ? read_identity(&r) : read(&r);
}
