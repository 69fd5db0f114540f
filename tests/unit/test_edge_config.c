/* SPDX-License-Identifier: Apache-2.0
 * The edge's configuration file: the values read, and the line that each error names.
 */
#include "edge/base/config.h"
#include "edge/mirror/factor.h"
#include "proto/provider/preset.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include <cmocka.h>

#define LEDGER "[ledger]\ncluster = cluster.conf\nca = ca.crt\ncert = edge.pem\n"
#define KEYED "[provider p]\napi_key_file = secret\nbase_url = "
#define PROVIDER "[provider p]\nbase_url = https://example.com/v1/\n"
#define ROUTE "[route m]\nprovider = p\n"

static char folder[] = "/tmp/holdfast-conf-XXXXXX";
static char error[BASE_CONF_ERROR];

static void write_file(const char *name, const char *text)
{
    char path[256];
    snprintf(path, sizeof path, "%s/%s", folder, name);
    FILE *f = fopen(path, "w");
    assert_non_null(f);
    fputs(text, f);
    fclose(f);
}

static int open_folder(void **state)
{
    (void)state;
    if (mkdtemp(folder) == NULL)
        return -1;
    write_file("cluster.conf",
               "[cluster]\nuuid = 0198c0de-0000-7000-8000-000000000001\n"
               "seed = 1111111111111111111111111111111111111111111111111111111111111111\n"
               "operator_hash = "
               "2222222222222222222222222222222222222222222222222222222222222222\n"
               "[node 1]\npeer = 127.0.0.1:1\nclient = 127.0.0.1:2\n");
    write_file("secret", "sk-very-secret\n");
    return 0;
}

static int close_folder(void **state)
{
    const char *const names[] = {"cluster.conf", "secret", "edge.conf"};
    char path[256];
    (void)state;
    for (size_t i = 0; i < 3; i++) {
        snprintf(path, sizeof path, "%s/%s", folder, names[i]);
        unlink(path);
    }
    return rmdir(folder);
}

static struct edge_config *load(const char *text)
{
    char path[256];
    struct edge_config *config = NULL;
    write_file("edge.conf", text);
    snprintf(path, sizeof path, "%s/edge.conf", folder);
    return edge_config_load(&config, path, error) == 0 ? config : NULL;
}

/* Loads a file with these further lines in [edge], and with this section [provider p]. */
static struct edge_config *load_with(const char *edge, const char *provider)
{
    char text[1024];
    snprintf(text, sizeof text, "[edge]\nlisten = [::1]:0\n%s\n" LEDGER "%s\n" ROUTE, edge,
             provider);
    struct edge_config *c = load(text);
    assert_non_null(c);
    return c;
}

static void F27_each_provider_is_shown_its_key_as_it_asks(void **state)
{
    (void)state;
    static const struct {
        const char *section, *credential;
    } cases[] = {
        {"base_url = https://api.anthropic.com/v1\n", "X-Api-Key: sk-very-secret"},
        {"base_url = https://x.openai.azure.com/openai/v1\n", "Api-Key: sk-very-secret"},
        {"base_url = https://api.anthropic.com/v1\ncredential = bearer\n",
         "Authorization: Bearer sk-very-secret"},
        {"base_url = https://example.com\ncredential = x-api-key\n", "X-Api-Key: sk-very-secret"},
    };
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        char text[1024];
        snprintf(text, sizeof text,
                 "[edge]\nlisten = [::1]:0\n" LEDGER
                 "[provider p]\napi_key_file = secret\n%s" ROUTE,
                 cases[i].section);
        struct edge_config *c = load(text);
        assert_non_null(c);
        assert_string_equal(c->targets.providers[0].server.credential, cases[i].credential);
        edge_config_free(c);
    }
    assert_null(load("[edge]\nlisten = [::1]:0\n" LEDGER
                     "[provider p]\nbase_url = https://a\ncredential = basic\n" ROUTE));
}

#define AWS "\naws_access_key_id = AKID\naws_secret_access_key_file = secret"
#define ENTRA "\nentra_tenant = t\nentra_client_id = c\nentra_client_secret_file = secret"
#define LOGIN " https://login.microsoftonline.com/t/oauth2/v2.0/token"
#define LOCATION "/v1/projects/p/locations/l"

static void F66_the_host_shows_a_clouds_defaults(void **state)
{
    (void)state;
    static const struct {
        const char *section, *found;
    } cases[] = {
        {"bedrock-runtime.eu-west-1.amazonaws.com/anthropic/v1" AWS, "eu-west-1 bedrock"},
        {"bedrock-mantle.us-east-2.api.aws/openai/v1" AWS, "us-east-2 bedrock-mantle"},
        {"vpce-1.bedrock-runtime.us-west-2.vpce.amazonaws.com" AWS, "us-west-2 bedrock"},
        {"x.openai.azure.com/openai/v1" ENTRA,
         "https://cognitiveservices.azure.com/.default" LOGIN},
        {"x.services.ai.azure.com/anthropic/v1" ENTRA, "https://ai.azure.com/.default" LOGIN},
        {"aiplatform.googleapis.com" LOCATION, "Vertex's paths"},
        {"aiplatform.eu.rep.googleapis.com" LOCATION, "Vertex's paths"},
        {"europe-west1-aiplatform.googleapis.com" LOCATION, "Vertex's paths"},
        {"aiplatform.googleapis.com" LOCATION "/endpoints/openapi", "plain paths"},
    };
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        char text[1024];
        snprintf(text, sizeof text,
                 "[edge]\nlisten = [::1]:0\n" LEDGER "[provider p]\nbase_url = https://%s\n" ROUTE,
                 cases[i].section);
        struct edge_config *c = load(text);
        assert_non_null(c);
        const struct edge_provider *p = &c->targets.providers[0];
        const struct cloud_source *s = p->credential != NULL ? &p->credential->source : NULL;
        if (s == NULL)
            strcpy(text, p->layout == EDGE_LAYOUT_VERTEX ? "Vertex's paths" : "plain paths");
        else if (s->kind == CLOUD_AWS)
            snprintf(text, sizeof text, "%s %s", s->region, s->service);
        else
            snprintf(text, sizeof text, "%s %s", s->scope, s->url);
        assert_string_equal(text, cases[i].found);
        edge_config_free(c);
    }
}

/* Loading a configuration sends nothing, so the default addresses are compared only as text. */
static void F82_each_identity_has_its_clouds_address(void **state)
{
    (void)state;
#define WEB "aws-web-identity\naws_role_arn = arn:x\nidentity_token_file = secret"
#define CLEAR "!would send secrets"
    static const struct {
        const char *keys, *variables[2], *found; /* After "!", `found` is a part of the error. */
    } cases[] = {
        {WEB, {NULL}, "https://sts.eu-west-1.amazonaws.com/"},
        {WEB, {"AWS_REGION=us-east-2"}, "https://sts.us-east-2.amazonaws.com/"},
        {WEB, {"AWS_ENDPOINT_URL=https://a.example"}, "https://a.example/"},
        {WEB, {"AWS_ENDPOINT_URL_STS=http://169.254.0.1"}, CLEAR},
        {"aws-container", {"AWS_CONTAINER_CREDENTIALS_RELATIVE_URI=/v2/credentials/1",
                           "AWS_CONTAINER_CREDENTIALS_FULL_URI=https://a.example"},
         "http://169.254.170.2/v2/credentials/1"},
        {"aws-container", {"AWS_CONTAINER_CREDENTIALS_RELATIVE_URI=.example/1"},
         "http://169.254.170.2/.example/1"},
        {"aws-container", {"AWS_CONTAINER_CREDENTIALS_FULL_URI=http://[fd00:ec2::23]/v1"},
         "http://[fd00:ec2::23]/v1"},
        {"aws-container", {"AWS_CONTAINER_CREDENTIALS_FULL_URI=http://169.254.170.2.example/"},
         CLEAR},
        {"aws-instance", {"AWS_EC2_METADATA_SERVICE_ENDPOINT="}, "http://169.254.169.254"},
        {"aws-instance", {"AWS_EC2_METADATA_SERVICE_ENDPOINT_MODE=IPv6"}, "http://[fd00:ec2::254]"},
        {"aws-instance\nidentity_url = http://192.0.2.1", {NULL}, CLEAR},
        {"azure-managed", {NULL},
         "http://169.254.169.254/metadata/identity/oauth2/token?api-version=2018-02-01"
         "&resource=https%3A%2F%2Fcognitiveservices.azure.com"},
        {"azure-managed\nentra_scope = a/.default",
         {"IDENTITY_ENDPOINT=http://192.0.2.1:8081/msi/token", "IDENTITY_HEADER=h"},
         "http://192.0.2.1:8081/msi/token?api-version=2019-08-01&resource=a"},
        {"azure-workload\nidentity_token_file = secret", {"AZURE_TENANT_ID=t", "AZURE_CLIENT_ID=c"},
         "https://login.microsoftonline.com/t/oauth2/v2.0/token"},
        {"google-metadata", {NULL},
         "http://169.254.169.254/computeMetadata/v1/instance/service-accounts/default/token"
         "?scopes=https%3A%2F%2Fwww.googleapis.com%2Fauth%2Fcloud-platform"},
    };
    char **const before = environ;
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        char text[1024], *variables[3] = {NULL};
        (void)snprintf(text, sizeof text,
                       "[edge]\nlisten = [::1]:0\n" LEDGER "[provider p]\nidentity = %s\n"
                       "base_url = https://bedrock-runtime.eu-west-1.example\ndialects = chat\n" ROUTE,
                       cases[i].keys);
        memcpy(variables, cases[i].variables, sizeof cases[i].variables);
        environ = variables;
        struct edge_config *c = load(text);
        environ = before;
        if (cases[i].found[0] == '!') {
            assert_null(c);
            assert_non_null(strstr(error, cases[i].found + 1));
            continue;
        }
        assert_non_null(c);
        const struct cloud_source *s = &c->targets.providers[0].credential->source;
        (void)snprintf(text, sizeof text, "%s%s", s->url, s->path != NULL ? s->path : "");
        assert_string_equal(text, cases[i].found);
        edge_config_free(c);
    }
}

static void F29_the_host_shows_the_kind(void **state)
{
    (void)state;
    static const char *const rows[][2] = {
        {"https://api.openai.com/v1", "openai"},
        {"https://EU.api.openai.com:443/v1", "openai"},
        {"https://r.services.ai.azure.com/anthropic/v1", "azure"},
        {"https://bedrock-mantle.us-east-1.api.aws/v1", "bedrock"},
        {"https://api.deepseek.com", "deepseek"},
        {"https://api.x.ai/v1", "xai"},
        {"http://[::1]:11434/v1", "ollama"},
        {"https://api.openai.com.example.org/v1", "other"},
        {"https://example.org/api.x.ai", "other"}};
    for (size_t i = 0; i < sizeof rows / sizeof *rows; i++) {
        struct base_url url;
        assert_true(base_url_parse(&url, rows[i][0]));
        assert_string_equal(edge_kind_of_url(&url)->name, rows[i][1]);
    }
}

static void the_longest_header_prefix_cuts_no_name(void **state)
{
    (void)state;
    struct edge_config *c =
        load("[edge]\nheader_prefix = x-345678901234567890123456789012\n" LEDGER PROVIDER ROUTE);
    assert_non_null(c);
    assert_string_equal(c->fields.downgraded_from,
                        "x-345678901234567890123456789012-downgraded-from");
    edge_config_free(c);
}

static void F29_routes_and_providers(void **state)
{
    (void)state;
    struct edge_config *c =
        load("[edge]\nlisten = [::1]:0\nheader_prefix = x-nemo\nmetrics = 127.0.0.1:9464\n"
             "linger_cost = 0.5\n" LEDGER
             "[provider p]\nbase_url = https://example.com/v1/\napi_key_file = secret\n"
             "max_output_field = max_tokens\ntrust_cost = true\nbills_all = true\ncost_header = "
             "X-Cost\nkeep_alive_ms = "
             "0\n" ROUTE "[route b]\nprovider = p\nmax_output_field = max_completion_tokens\n"
             "upstream_model = B\nprice_model = p/b\nmax_output = 9\nunpriced_hold = 0.25\n"
             "input_overhead_tokens = 700\n"
             "[route *]\nprovider = p\n");
    assert_non_null(c);
    assert_string_equal(c->host, "::1");
    assert_string_equal(c->fields.cost, "x-nemo-request-cost");
    assert_int_equal(c->fields.sessions, 2);
    assert_true(c->read_client_ids && c->fields.reads_agent_sessions);
    assert_string_equal(c->fields.session[0], "x-nemo-session");
    assert_string_equal(c->targets.providers[0].server.base_url, "https://example.com/v1");
    assert_string_equal(c->targets.providers[0].server.credential,
                        "Authorization: Bearer sk-very-secret");
    assert_string_equal(c->targets.providers[0].cost_header, "x-cost");
    assert_int_equal(c->targets.providers[0].server.keep_alive_ms, 0);
    assert_string_equal(c->metrics_host, "127.0.0.1");
    assert_int_equal(c->metrics_port, 9464);
    assert_int_equal(c->linger_cost_nanos, 500000000);
    assert_true(c->targets.providers[0].bills_all);
    const struct edge_route *m = edge_targets_route(&c->targets, "m"),
                            *b = edge_targets_route(&c->targets, "b");
    assert_int_equal(m->bound_member, EDGE_BOUND_MAX_TOKENS);
    assert_int_equal(b->bound_member, EDGE_BOUND_MAX_COMPLETION_TOKENS);
    assert_int_equal(b->unpriced_hold_nanos, 250000000);
    assert_int_equal(m->unpriced_hold_nanos, 1000000000);
    assert_int_equal(b->input_overhead_tokens, 700);
    assert_int_equal(m->input_overhead_tokens, 0);
    assert_string_equal(edge_targets_route(&c->targets, "any other")->model, "*");
    edge_config_free(c);
    c = load(LEDGER PROVIDER ROUTE);
    assert_non_null(c);
    assert_null(edge_targets_route(&c->targets, "other"));
    assert_string_equal(c->metrics_host, "");
    assert_int_equal(c->targets.providers[0].server.keep_alive_ms, 15000);
    edge_config_free(c);
}

/* Without TLS a key goes no further than this machine, unless the operator says so. */
static void F32_a_key_over_plain_http(void **state)
{
    (void)state;
    static const char *const good[] = {
        LEDGER KEYED "https://10.0.0.1/v1\n" ROUTE,
        LEDGER KEYED "http://localhost:8000/v1\n" ROUTE,
        LEDGER KEYED "http://127.0.0.2:8000/v1\n" ROUTE,
        LEDGER KEYED "http://[::1]:8000\n" ROUTE,
        LEDGER KEYED "http://10.0.0.1/v1\nallow_plain_http = true\n" ROUTE,
        LEDGER "[provider p]\nbase_url = http://10.0.0.1/v1\n" ROUTE, /* there is no key */
    };
    for (size_t i = 0; i < sizeof good / sizeof *good; i++) {
        struct edge_config *c = load(good[i]);
        if (c == NULL)
            fail_msg("case %zu: %s", i, error);
        edge_config_free(c);
    }
}

static void F29_mistakes_are_named(void **state)
{
    (void)state;
    assert_int_equal(setenv("HOLDFAST_EMPTY", "", 1), 0);
    const struct {
        const char *text, *expected;
    } cases[] = {
        {PROVIDER ROUTE, "cluster"},
        {LEDGER PROVIDER, "no [route MODEL] section"},
        {LEDGER ROUTE, "no [provider p]"},
        {LEDGER PROVIDER ROUTE "colour = red\n", "edge.conf:9: unknown key 'colour'"},
        {LEDGER PROVIDER ROUTE "[edge]\nworkers = many\n", "edge.conf:10: [edge] workers"},
        {LEDGER PROVIDER ROUTE "[edge]\nlisten = nowhere\n", "edge.conf:10: [edge] listen"},
        {LEDGER PROVIDER ROUTE "[edge]\nheader_prefix = X-Y\n", "[edge] header_prefix"},
        {LEDGER PROVIDER ROUTE "[edge]\nsession_headers = a b c d e\n", "session_headers"},
        {LEDGER PROVIDER ROUTE "[edge]\nsession_headers = x-ok X_NO\n", "session_headers"},
        {LEDGER PROVIDER ROUTE "[tls]\ncert = a.crt\n", "both cert and key"},
        {LEDGER "[provider p]\nbase_url = ftp://x\n" ROUTE, "[provider p] base_url"},
        {LEDGER "[provider p]\nbase_url = http://u:p@x\n" ROUTE, "[provider p] base_url"},
        {LEDGER PROVIDER "api_key_env = HOLDFAST_NOT_SET\n" ROUTE, "not in the environment"},
        {LEDGER KEYED "http://10.0.0.1/v1\n" ROUTE, "edge.conf:7: [provider p] base_url: http://"},
        {LEDGER KEYED "http://127.example.com/v1\n" ROUTE, "set allow_plain_http = true"},
        {LEDGER KEYED "http://localhost.example.com\n" ROUTE, "set allow_plain_http = true"},
        {LEDGER PROVIDER "api_key_env = HOLDFAST_EMPTY\n" ROUTE, "the key is empty"},
        {LEDGER PROVIDER "api_key_file = none\n" ROUTE, "none: No such file or directory"},
        {LEDGER PROVIDER "api_key_file = secret\napi_key_env = HOME\n" ROUTE, "either"},
        {LEDGER PROVIDER "connect_timeout_ms = 0\n" ROUTE, "connect_timeout_ms"},
        {LEDGER PROVIDER ROUTE "max_output = 0\n", "[route m] max_output"},
        {LEDGER PROVIDER ROUTE "input_overhead_tokens = -1\n", "input_overhead_tokens"},
        {LEDGER PROVIDER "keep_alive_ms = soon\n" ROUTE, "keep_alive_ms"},
        {LEDGER PROVIDER ROUTE "[edge]\nmetrics = 9464\n", "[edge] metrics"},
        {LEDGER PROVIDER ROUTE "unpriced_hold = -1\n", "unpriced_hold"},
        {LEDGER PROVIDER "api_key_env = sk-pasted\n" ROUTE,
         "api_key_env: the variable that it names"},
        {LEDGER PROVIDER "kind = open-ai\n" ROUTE, "expected one of: openai, azure,"},
        {LEDGER PROVIDER "header = no colon\n" ROUTE, "expected NAME: VALUE"},
        {LEDGER PROVIDER "header_2 = Content-Length: 1\n" ROUTE, "sets this field itself"},
        {LEDGER PROVIDER "header = authorization: Bearer a\n" ROUTE, "use api_key_env"},
        {LEDGER PROVIDER "query = a=b c\n" ROUTE, "expected NAME=VALUE"},
        {LEDGER PROVIDER "pass_headers = x-a, Authorization\n" ROUTE, "'Authorization' cannot pass"},
        {LEDGER PROVIDER "pass_headers = X_Goog_Api_Key\n" ROUTE, "can carry a credential"},
        {LEDGER PROVIDER "pass_headers = cookie\n" ROUTE, "can carry a credential"},
        {LEDGER PROVIDER "pass_headers = openai-project\n" ROUTE, "the provider's account"},
        {LEDGER PROVIDER "pass_headers = content-length\n" ROUTE, "the edge controls it"},
        {LEDGER PROVIDER "count_input = yes\n" ROUTE, "expected files, all or no"},
        {LEDGER PROVIDER "pass_headers = x-*\n" ROUTE, "not the name of a header"},
        {LEDGER PROVIDER "pass_headers = a b c d e f g h i\n" ROUTE, "at most 8 names"},
        {LEDGER PROVIDER "betas = \"a\" \"b\"\n" ROUTE, "expected values of anthropic-beta"},
        {LEDGER PROVIDER ROUTE "[edge]\nlinger_cost = little\n", "linger_cost"},
        {LEDGER PROVIDER ROUTE "max_output_field = tokens\n", "max_output_field"},
        {"[ledger]\ncluster = none.conf\nca = a\ncert = b\n" PROVIDER ROUTE, "none.conf"},
        {LEDGER PROVIDER "translate = true\n" ROUTE, "needs the provider's APIs"},
        {LEDGER PROVIDER "dialects = chat talk\n" ROUTE, "expected some of: chat, completions"},
        {LEDGER PROVIDER ROUTE "weight = 0\n", "[route m] weight"},
        {LEDGER PROVIDER ROUTE "[target m]\n", "expected [target MODEL PROVIDER]"},
        {LEDGER PROVIDER ROUTE "[target m p]\n", "m has a target at p already"},
        {LEDGER PROVIDER "[target meta-llama/Llama-4-Maverick-17B-128E-Instruct-FP8 q]\n",
         "no [provider q]"},
        {LEDGER PROVIDER ROUTE "[alias a]\nmodels = m n\n", "no [route n]"},
        {LEDGER PROVIDER ROUTE "[alias a]\nmodels = m m m m m m m m m\n", "1 to 8 names"},
        {LEDGER PROVIDER ROUTE "[alias a]\nmodels = m\nby = luck\n", "cost or order"},
        {LEDGER PROVIDER ROUTE "[alias m]\nmodels = m\n", "there is a [route m], too"},
        {"no section\n", "edge.conf:1"},
    };
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        assert_null(load(cases[i].text));
        if (strstr(error, cases[i].expected) == NULL)
            fail_msg("case %zu: %s", i, error);
        assert_null(strstr(error, "sk-very-secret"));
    }
}

static enum edge_stopping stopping_at(const char *url, const char *more)
{
    char section[256];
    snprintf(section, sizeof section, "[provider p]\nbase_url = %s\n%s", url, more);
    struct edge_config *c = load_with("", section);
    const enum edge_stopping stopping = c->targets.providers[0].stopping;
    edge_config_free(c);
    return stopping;
}

static void F119_a_close_is_trusted_only_where_it_is_known_to_stop_the_provider(void **state)
{
    (void)state;
    static const struct {
        const char *url, *more;
        enum edge_stopping expected;
    } cases[] = {
        {"https://eu.api.openai.com/v1", "", EDGE_STOPS},
        {"https://api.openai.com/v1", "kind = other", EDGE_STOPS},
        {"https://api.openai.com/v1", "bills_all = true", EDGE_MAY_GO_ON},
        {"https://lab.openai.azure.com/openai/v1", "", EDGE_STOPS},
        {"https://api.together.ai/v1", "kind = openai", EDGE_STOPS},
        {"https://api.groq.com/openai/v1", "kind = vllm", EDGE_MAY_GO_ON},
        {"https://api.groq.com/openai/v1", "bills_all = false", EDGE_STOPS},
        {"https://bedrock-runtime.us-east-1.amazonaws.com/openai/v1", "", EDGE_MAY_GO_ON},
        {"https://gateway.example/v1", "kind = anthropic", EDGE_MAY_GO_ON},
        {"https://gateway.example/v1", "kind = openrouter", EDGE_STOPS_BY_HOST},
        {"https://api.openai.com.example/v1", "", EDGE_MAY_GO_ON},
        {"http://127.0.0.1:4000/v1", "", EDGE_MAY_GO_ON},
        {"http://127.0.0.1:4000/v1", "kind = anthropic", EDGE_STOPS},
        {"http://127.0.0.1:4000/v1", "kind = bedrock", EDGE_MAY_GO_ON},
        {"http://127.0.0.1:8000/v1", "kind = vllm", EDGE_STOPS_OWN_MODELS},
        {"http://127.0.0.1:8080/v1", "kind = llamacpp", EDGE_STOPS_OWN_MODELS},
        {"http://127.0.0.1:11434/v1", "", EDGE_STOPS_OWN_MODELS},
        {"https://ollama.com/v1", "", EDGE_MAY_GO_ON},
    };
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        if (stopping_at(cases[i].url, cases[i].more) != cases[i].expected)
            fail_msg("%s %s", cases[i].url, cases[i].more);
    }
    const char *const trusted =
        "openai anthropic deepseek xai together fireworks deepinfra cohere openrouter";
    for (const struct provider_preset *p = provider_presets; p->name != NULL; p++) {
        if (p->base_url == NULL)
            continue;
        const enum edge_stopping found = stopping_at(p->base_url, "");
        assert_int_equal(found != EDGE_MAY_GO_ON, edge_kind_matches(trusted, p->name));
    }
    assert_true(edge_stopping_trusts_host("DeepInfra"));
    assert_false(edge_stopping_trusts_host("Amazon Bedrock"));
    assert_false(edge_stopping_trusts_host("Ollama"));
}

/* tests/cases/regions.case has the providers that need no real host name. */
static void F119_a_regional_host_of_openai_adds_its_surcharge(void **state)
{
    (void)state;
    static const struct {
        const char *host, *model;
        uint32_t factor_ppm;
    } cases[] = {{"eu.api", "gpt-5.4", 1100000},
                 {"us.api", "gpt-6-sol", 1100000},
                 {"eu.api", "gpt-5-mini", 0},
                 {"api", "gpt-5.5", 0}};
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        char section[128];
        snprintf(section, sizeof section, "[provider p]\nbase_url = https://%s.openai.com/v1",
                 cases[i].host);
        struct edge_config *c = load_with("", section);
        const char *model = cases[i].model;
        assert_int_equal(edge_route_factor(NULL, &c->targets.routes[0], model, model),
                         cases[i].factor_ppm);
        edge_config_free(c);
    }
}

static void F119_a_remote_relay_is_no_vendor_whatever_its_kind(void **state)
{
    (void)state;
    static const struct {
        const char *lines;
        bool is_vendor;
    } cases[] = {
        {"base_url = https://api.anthropic.com/v1", true},
        {"base_url = https://bedrock-mantle.us-east-1.api.aws/anthropic/v1", true},
        {"base_url = http://127.0.0.1:9/v1\nkind = anthropic", true},
        {"base_url = https://relay.example/v1\nkind = anthropic", false},
        {"base_url = http://127.0.0.1:9/v1", false},
    };
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        char section[256];
        (void)snprintf(section, sizeof section, "[provider p]\n%s", cases[i].lines);
        struct edge_config *c = load_with("", section);
        assert_int_equal(c->targets.providers[0].is_vendor, cases[i].is_vendor);
        edge_config_free(c);
    }
}

static void auto_is_the_same_as_an_absent_key(void **state)
{
    (void)state;
    struct edge_config *c = load_with("default_max_output = auto\nclient_retries = Auto",
                                      PROVIDER "kind = openrouter\nbills_all = auto\n"
                                               "first_byte_timeout_ms = auto\nprice_factor = auto\n"
                                               "idle_timeout_ms = 900000\ncost_header = auto");
    const struct edge_provider *p = &c->targets.providers[0];
    assert_int_equal(c->default_max_output, 16384);
    assert_false(c->sets_max_output);
    assert_true(c->client_retries);
    assert_int_equal(p->stopping, EDGE_STOPS_BY_HOST);
    assert_false(p->has_factor);
    assert_int_equal(p->server.patient.first_byte_ms, 900000);
    assert_false(p->server.first_byte_for_whole);
    assert_true(p->server.idle_for_whole);
    assert_string_equal(p->cost_header, "auto");
    edge_config_free(c);
}

static void a_call_waits_by_default_and_a_chosen_wait_is_the_whole_wait(void **state)
{
    (void)state;
    static const struct {
        const char *lines;
        int64_t wait_ms, max_ms;
    } cases[] = {
        {"", 30000, 240000},
        {"hold_wait_ms = 30000", 30000, 240000},
        {"hold_wait_ms = 0", 0, 0},
        {"hold_wait_ms = 5000", 5000, 0},
        {"hold_wait_ms = 300000", 300000, 0},
        {"hold_wait_max_ms = 0", 30000, 0},
        {"hold_wait_ms = 5000\nhold_wait_max_ms = 50000", 5000, 50000},
    };
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        struct edge_config *c = load_with(cases[i].lines, PROVIDER);
        assert_int_equal(c->hold_wait_ms, cases[i].wait_ms);
        assert_int_equal(c->hold_wait_max_ms, cases[i].max_ms);
        edge_config_free(c);
    }
}

static void F84_text_is_counted_by_default_where_the_kind_has_a_counter(void **state)
{
    (void)state;
    static const struct {
        const char *section;
        bool counts_files, counts_text;
    } cases[] = {
        {KEYED "https://api.openai.com/v1", true, true},
        {PROVIDER "kind = anthropic", true, true},
        {PROVIDER "kind = anthropic\ncount_input = files", true, false},
        {PROVIDER "kind = anthropic\ncount_input = no", false, false},
        {PROVIDER "kind = mistral", false, false},
        {PROVIDER, false, false},
        {PROVIDER "count_input = auto", false, false},
        {PROVIDER "count_input = all", true, true},
    };
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        struct edge_config *c = load_with("", cases[i].section);
        assert_int_equal(c->targets.providers[0].counters != 0, cases[i].counts_files);
        assert_int_equal(c->targets.providers[0].counts_text, cases[i].counts_text);
        edge_config_free(c);
    }
}

static void F92_a_reported_cost_is_trusted_by_default_only_at_its_own_provider(void **state)
{
    (void)state;
    static const struct {
        const char *section;
        bool trusts;
    } cases[] = {
        {KEYED "https://openrouter.ai/api/v1", true},
        {KEYED "https://api.perplexity.ai/v1", true},
        {PROVIDER "kind = xai", true},
        {PROVIDER "kind = xai\ntrust_cost = false", false},
        {PROVIDER "kind = openai", false},
        {PROVIDER, false},
        {PROVIDER "trust_cost = auto", true},
    };
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        struct edge_config *c = load_with("", cases[i].section);
        assert_int_equal(c->targets.providers[0].trust_cost, cases[i].trusts);
        edge_config_free(c);
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(F27_each_provider_is_shown_its_key_as_it_asks),
        cmocka_unit_test(F66_the_host_shows_a_clouds_defaults),
        cmocka_unit_test(F82_each_identity_has_its_clouds_address),
        cmocka_unit_test(F29_the_host_shows_the_kind),
        cmocka_unit_test(the_longest_header_prefix_cuts_no_name),
        cmocka_unit_test(F29_routes_and_providers),
        cmocka_unit_test(F29_mistakes_are_named),
        cmocka_unit_test(F32_a_key_over_plain_http),
        cmocka_unit_test(F119_a_close_is_trusted_only_where_it_is_known_to_stop_the_provider),
        cmocka_unit_test(F119_a_regional_host_of_openai_adds_its_surcharge),
        cmocka_unit_test(F119_a_remote_relay_is_no_vendor_whatever_its_kind),
        cmocka_unit_test(auto_is_the_same_as_an_absent_key),
        cmocka_unit_test(a_call_waits_by_default_and_a_chosen_wait_is_the_whole_wait),
        cmocka_unit_test(F84_text_is_counted_by_default_where_the_kind_has_a_counter),
        cmocka_unit_test(F92_a_reported_cost_is_trusted_by_default_only_at_its_own_provider),
    };
    return cmocka_run_group_tests(tests, open_folder, close_folder);
}
