/* SPDX-License-Identifier: Apache-2.0
 * The tables of schema.h. Their order is that of the manual's reference.
 */
#include "proto/provider/schema.h"
#include "proto/rules/money.h"
#include "proto/rules/price.h"

enum { HOUR_MS = 3600000, TIMEOUT_MAX_MS = 24 * HOUR_MS - 120000 };
enum { BASE_URL_MAX = 2048 }; /* Path and query need the rest of the edge's FETCH_URL_MAX. */

/* schema_read stores these keys in the field of the same name. */
#define STORED(values, key) .name = #key, .stored = true, .offset = offsetof(struct values, key)
#define PROVIDER(key) STORED(schema_provider_values, key)
#define ROUTE(key) STORED(schema_route_values, key)
#define ALIAS(key) STORED(schema_alias_values, key)

#define TEXT(most) .type = SCHEMA_TEXT, .max = (most)
#define BOOL .type = SCHEMA_BOOL
#define NUMBER(absent, least, most)                                                                \
    .type = SCHEMA_NUMBER, .preset = (absent), .min = (least), .max = (most)
#define TIMEOUT(absent) NUMBER(absent, 1, TIMEOUT_MAX_MS)
#define CHOICE(words) .type = SCHEMA_CHOICE, .choices = (words)
#define FACTOR                                                                                     \
    .type = SCHEMA_FACTOR, .preset = PROTO_FACTOR_ONE, .min = PROTO_FACTOR_ONE / 100,              \
    .max = INT64_C(10) * PROTO_FACTOR_ONE
#define MONEY(absent) .type = SCHEMA_MONEY, .preset = (absent)

#define INLINE_SECRET (SCHEMA_SECRET | SCHEMA_SHARED | SCHEMA_NOT_IN_FILE)

static const char *const credentials[] = {"bearer", "x-api-key", "api-key", NULL};
static const char *const counted_inputs[] = {
    [SCHEMA_COUNT_FILES] = "files", [SCHEMA_COUNT_ALL] = "all", [SCHEMA_COUNT_NO] = "no", NULL};
static const char *const output_fields[] = {[SCHEMA_MAX_TOKENS] = "max_tokens",
                                            [SCHEMA_MAX_COMPLETION_TOKENS] =
                                                "max_completion_tokens",
                                            NULL};
static const char *const trusts[] = {"false", "true", "auto", NULL};
static const char *const marks[] = {"false", "true", "add", NULL};
static const char *const orders[] = {[SCHEMA_BY_COST] = "cost", [SCHEMA_BY_ORDER] = "order", NULL};

/* The timeouts are long, because providers work for up to an hour, and their SDKs wait ten minutes
 * for a byte. */
static const struct schema_key provider_keys[] = {
    {PROVIDER(base_url), TEXT(BASE_URL_MAX), .flags = SCHEMA_REQUIRED | SCHEMA_SHARED,
     .help = "the part of the URL before `/chat/completions`"},
    {PROVIDER(kind), .flags = SCHEMA_SHARED | SCHEMA_NO_MODERATOR, .usual = "by host",
     .help = "which provider's defaults apply. Port 11434 means `ollama`"},
    {"api_key", .flags = INLINE_SECRET, .help = "the API key"},
    {"api_key_file", .flags = SCHEMA_FILE,
     .help = "a file containing the key, which is read again on reload"},
    {"api_key_env", .flags = SCHEMA_VARIABLE, .help = "an environment variable containing the key"},
    {"former_api_key", .flags = INLINE_SECRET | SCHEMA_SIGNS_IDS,
     .help = "an earlier key, whose stored responses stay usable"},
    {"former_api_key_file", .flags = SCHEMA_FILE, .help = "a file containing the earlier key"},
    {PROVIDER(credential), CHOICE(credentials), .flags = SCHEMA_SHARED, .usual = "by kind",
     .help = "how the key is sent"},
    {PROVIDER(dialects), .flags = SCHEMA_SHARED, .usual = "by kind, else all",
     .help = "the API formats that the provider supports"},
    {PROVIDER(translate), BOOL, .flags = SCHEMA_SHARED,
     .usual = "if no target speaks the client's API",
     .help =
         "`true`: always allow [translated calls](../providers/translation.md); `false`: never"},
    {PROVIDER(translate_strict), BOOL, .flags = SCHEMA_SHARED,
     .help = "refuse a call if translation would drop part of it"},
    {PROVIDER(cache_marks), BOOL, .choices = marks, .flags = SCHEMA_SHARED, .usual = "by kind",
     .help = "`true`: keep `cache_control` in translated messages; `add`: keep it if the kind does "
             "by default, and add cache marks to chats translated for Claude, which is the default "
             "for `anthropic`, `azure`, `bedrock` and `vertex`"},
    {PROVIDER(retry_unknown), BOOL, .flags = SCHEMA_SHARED,
     .help =
         "try the next target even if the failed attempt may be billed. Both attempts are charged"},
    {"allow_plain_http", BOOL, .flags = SCHEMA_SHARED,
     .help = "allow sending the key unencrypted to a non-loopback address"},
    {"header", .flags = SCHEMA_SHARED | SCHEMA_SECRET | SCHEMA_VERBATIM | SCHEMA_NUMBERED,
     .help = "an extra header for each request"},
    {"query", .flags = SCHEMA_SHARED | SCHEMA_SECRET,
     .help = "extra query parameters for each URL"},
    {PROVIDER(pass_headers), .flags = SCHEMA_SHARED | SCHEMA_NO_MODERATOR,
     .help = "additional [client headers](../providers/routes.md#headers-that-pass) to forward to "
             "the provider"},
    {"betas", .flags = SCHEMA_SHARED, .usual = "`*`",
     .help = "the `anthropic-beta` values to forward"},
    {PROVIDER(trust_zeros), BOOL, .flags = SCHEMA_SHARED,
     .help = "trust a usage report of zero tokens"},
    {PROVIDER(trust_cost), BOOL, .choices = trusts, .flags = SCHEMA_SHARED,
     .usual = "`auto` for xAI, OpenRouter and Perplexity, else false",
     .help = "charge the provider-reported cost to organisations with `--allow-provider-cost yes`; "
             "`auto`: only if you have not set a price. Unless set to false, [the cost reported "
             "by xAI and OpenRouter](charging.md#the-providers-own-cost) is the minimum charge"},
    {PROVIDER(cost_header), .flags = SCHEMA_SHARED, .usual = "`x-nemo-response-cost`",
     .help = "the header that contains the reported cost"},
    {PROVIDER(priority_tier), BOOL, .flags = SCHEMA_SHARED,
     .help = "assume that the provider bills its priority tier, even before a response shows it"},
    {"ca", .flags = SCHEMA_FILE, .usual = "the system's",
     .help = "trust only the CAs in this PEM file"},
    {PROVIDER(http2), BOOL, .flags = SCHEMA_SHARED, .help = "offer HTTP/2"},
    {"proxy", .flags = SCHEMA_SECRET,
     .help = "an [egress proxy](../operate/tls.md) that overrides the one in `[outbound]`"},
    {"proxy_password_file", .flags = SCHEMA_FILE, .help = "the proxy's password"},
    {"proxy_ca", .flags = SCHEMA_FILE, .usual = "the system's", .help = "the proxy's CA"},
    {PROVIDER(keep_alive_ms), NUMBER(15000, 0, HOUR_MS), .flags = SCHEMA_SHARED,
     .help = "how long an idle connection may be reused; keep this below the provider's limit"},
    {PROVIDER(connect_timeout_ms), TIMEOUT(5000), .flags = SCHEMA_SHARED,
     .help = "timeout for connecting. The call then fails with 502 and is not charged"},
    {PROVIDER(first_byte_timeout_ms), TIMEOUT(900000), .flags = SCHEMA_SHARED, .usual = "auto",
     .help = "timeout for the response headers. `auto`: 15 minutes, and only for streams"},
    {PROVIDER(idle_timeout_ms), TIMEOUT(900000), .flags = SCHEMA_SHARED, .usual = "auto",
     .help = "timeout between two chunks of a response. `auto`: 15 minutes, and only for streams"},
    {PROVIDER(request_timeout_ms), TIMEOUT(3900000), .flags = SCHEMA_SHARED, .usual = "auto",
     .help = "timeout for the whole call. The edge waits another 30 s for the usage. A number also "
             "determines [the hold's deadline](charging.md#unconfirmed-holds). `auto`: 65 minutes"},
    {PROVIDER(price_factor), FACTOR, .flags = SCHEMA_SHARED | SCHEMA_NO_MODERATOR,
     .help = "a multiplier for catalogue prices"},
    {PROVIDER(cap_hosts), BOOL, .flags = SCHEMA_SHARED | SCHEMA_NO_MODERATOR, .usual = "auto",
     .help = "exclude [OpenRouter hosts](../providers/openrouter.md#hosts-and-their-prices) that "
             "cost more than the call is charged. `auto`: unless you charge less than "
             "OpenRouter's price"},
    {PROVIDER(count_input), CHOICE(counted_inputs), .preset = SCHEMA_COUNT_ALL,
     .flags = SCHEMA_SHARED | SCHEMA_NO_MODERATOR, .usual = "auto",
     .help = "when to [ask the provider to count](holds.md#token-counters) input tokens. `auto`: "
             "`all` if the kind has a counter, otherwise `no`"},
    {PROVIDER(bills_all), BOOL, .flags = SCHEMA_SHARED, .usual = "auto",
     .help =
         "whether the provider bills the full response even if the connection closes early. "
         "`auto`: it may, unless it is [known to stop](../providers/costs.md#cancelled-streams)"},
    {PROVIDER(max_output_field), CHOICE(output_fields), .flags = SCHEMA_SHARED, .usual = "by kind",
     .help = "the request field for the output limit"},
    {"id_secret", .flags = INLINE_SECRET | SCHEMA_SIGNS_IDS, .usual = "a random one",
     .help =
         "a secret of at least 16 characters that signs the IDs of stored responses and batches"},
    {"id_secret_file", .flags = SCHEMA_FILE, .usual = "its long-term key",
     .help = "a file containing that secret, which must be the same on all edges"},
    {"id_secret_env", .flags = SCHEMA_VARIABLE,
     .help = "an environment variable containing that secret"},
    {"former_id_secret", .flags = INLINE_SECRET | SCHEMA_SIGNS_IDS | SCHEMA_NUMBERED,
     .help = "an earlier secret, whose IDs stay valid"},
    {"identity", .flags = SCHEMA_CLOUD,
     .help = "`aws-web-identity`, `aws-container`, `aws-instance`, `azure-managed`, "
             "`azure-workload` or `google-metadata`"},
    {"identity_url", .flags = SCHEMA_CLOUD, .usual = "the cloud's",
     .help = "the URL from which the edge requests credentials"},
    {"identity_token_file", .flags = SCHEMA_CLOUD | SCHEMA_FILE, .usual = "the cloud's",
     .help = "the workload's token"},
    {"aws_role_arn", .flags = SCHEMA_CLOUD, .usual = "`$AWS_ROLE_ARN`",
     .help = "the role for `aws-web-identity`"},
    {"aws_role_session_name", .flags = SCHEMA_CLOUD,
     .usual = "`$AWS_ROLE_SESSION_NAME`, else `holdfast`",
     .help = "the session name for that role"},
    {"watch_key_file", BOOL, .flags = SCHEMA_CLOUD,
     .help = "read `api_key_file` again whenever it changes"},
    {PROVIDER(api_version), .flags = SCHEMA_CLOUD | SCHEMA_SHARED | SCHEMA_NO_MODERATOR,
     .help = "the Azure `api-version`. If `base_url` ends with `/openai`, the model is used as the "
             "deployment name"},
    {"entra_tenant", .flags = SCHEMA_CLOUD | SCHEMA_SHARED, .help = "the tenant"},
    {"entra_tenant_env", .flags = SCHEMA_CLOUD | SCHEMA_VARIABLE,
     .help = "an environment variable containing the tenant"},
    {"entra_client_id", .flags = SCHEMA_CLOUD | SCHEMA_SHARED,
     .help = "the application or user-assigned identity"},
    {"entra_client_id_env", .flags = SCHEMA_CLOUD | SCHEMA_VARIABLE,
     .help = "an environment variable containing the client ID"},
    {"entra_client_secret", .flags = SCHEMA_CLOUD | INLINE_SECRET,
     .help = "the application's secret"},
    {"entra_client_secret_file", .flags = SCHEMA_CLOUD | SCHEMA_FILE,
     .help = "a file containing the client secret"},
    {"entra_client_secret_env", .flags = SCHEMA_CLOUD | SCHEMA_VARIABLE,
     .help = "an environment variable containing that secret"},
    {"entra_token_file", .flags = SCHEMA_CLOUD | SCHEMA_FILE,
     .help = "a workload's token, instead of a secret"},
    {"entra_scope", .flags = SCHEMA_CLOUD | SCHEMA_SHARED, .usual = "by host",
     .help = "`https://cognitiveservices.azure.com/.default`; for `*.services.ai.azure.com`, "
             "`https://ai.azure.com/.default`"},
    {"google_credentials_file", .flags = SCHEMA_CLOUD | SCHEMA_FILE,
     .help = "JSON of the type `service_account` or `external_account`"},
    {"token_url", .flags = SCHEMA_CLOUD, .usual = "the cloud's", .help = "the token server"},
    {"token_ca", .flags = SCHEMA_CLOUD | SCHEMA_FILE, .usual = "the system's",
     .help = "the token server's CA"},
    {"token_timeout_ms", NUMBER(10000, 1, SCHEMA_TOKEN_TIMEOUT_MAX_MS), .flags = SCHEMA_CLOUD,
     .help = "timeout for each request to the token server"},
    {"aws_access_key_id", .flags = SCHEMA_CLOUD | SCHEMA_SHARED,
     .help = "the ID of a long-term access key"},
    {"aws_access_key_id_env", .flags = SCHEMA_CLOUD | SCHEMA_VARIABLE,
     .help = "an environment variable containing the access key ID"},
    {"aws_secret_access_key", .flags = SCHEMA_CLOUD | INLINE_SECRET, .help = "the key's secret"},
    {"aws_secret_access_key_file", .flags = SCHEMA_CLOUD | SCHEMA_FILE,
     .help = "a file containing the secret access key"},
    {"aws_secret_access_key_env", .flags = SCHEMA_CLOUD | SCHEMA_VARIABLE,
     .help = "an environment variable containing that secret"},
    {"aws_session_token", .flags = SCHEMA_CLOUD | INLINE_SECRET,
     .help = "a session token, which is not renewed"},
    {"aws_session_token_file", .flags = SCHEMA_CLOUD | SCHEMA_FILE,
     .help = "a file containing the session token"},
    {"aws_session_token_env", .flags = SCHEMA_CLOUD | SCHEMA_VARIABLE,
     .help = "an environment variable containing the session token"},
    {"aws_credentials_file", .flags = SCHEMA_CLOUD | SCHEMA_FILE,
     .help = "like `~/.aws/credentials`, or the JSON of `aws configure export-credentials`. It is "
             "read again when it changes"},
    {"aws_profile", .flags = SCHEMA_CLOUD, .usual = "`default`",
     .help = "the profile in that file"},
    {"aws_region", .flags = SCHEMA_CLOUD | SCHEMA_SHARED, .usual = "by host",
     .help = "the region for request signing"},
    {"aws_service", .flags = SCHEMA_CLOUD | SCHEMA_SHARED, .usual = "by host",
     .help = "the service for request signing: `bedrock` or `bedrock-mantle`"},
};

/* A [target] has all keys but the first. */
static const struct schema_key route_keys[] = {
    {ROUTE(provider), .flags = SCHEMA_REQUIRED | SCHEMA_SHARED,
     .help = "the name of a `[provider]`"},
    {ROUTE(upstream_model), TEXT(PROTO_NAME_MAX), .flags = SCHEMA_SHARED,
     .usual = "the client's name", .help = "the model name to send to the provider"},
    {ROUTE(price_model), TEXT(PROTO_NAME_MAX), .flags = SCHEMA_SHARED,
     .usual = "`upstream_model`, else the client's name",
     .help = "the model name in the price catalogue"},
    {ROUTE(price_factor), FACTOR, .flags = SCHEMA_SHARED, .usual = "the provider's",
     .help = "a multiplier for catalogue prices"},
    {ROUTE(max_output_field), CHOICE(output_fields), .flags = SCHEMA_SHARED,
     .usual = "the provider's", .help = "the request field for the output limit"},
    {ROUTE(max_output), NUMBER(0, 1, SCHEMA_TOKENS_MAX), .flags = SCHEMA_SHARED,
     .usual = "`default_max_output`", .help = "the output limit for calls that do not specify one"},
    {ROUTE(input_overhead_tokens), NUMBER(0, 0, SCHEMA_TOKENS_MAX), .flags = SCHEMA_SHARED,
     .help = "tokens that the provider adds to each prompt"},
    {ROUTE(image_tokens), NUMBER(SCHEMA_IMAGE_TOKENS, 0, SCHEMA_TOKENS_MAX), .flags = SCHEMA_SHARED,
     .help = "tokens held for an image of unknown size. If the provider accepts PDFs or videos as "
             "image URLs, set this to the context window"},
    {ROUTE(reasoning_allowance), NUMBER(-1, 0, SCHEMA_TOKENS_MAX), .flags = SCHEMA_SHARED,
     .usual = "by kind and model",
     .help = "tokens held for reasoning that the output limit does not cover"},
    {ROUTE(parameters), .flags = SCHEMA_SHARED | SCHEMA_VERBATIM,
     .help = "a JSON object of default fields"},
    {ROUTE(drop_parameters), .flags = SCHEMA_SHARED, .help = "names of fields to remove"},
    {ROUTE(unpriced_hold), MONEY(PROTO_NANOS_PER_DOLLAR), .flags = SCHEMA_SHARED,
     .help = "dollars held for a call without a price, where those are allowed"},
    {ROUTE(priority), NUMBER(1, 1, 1000), .flags = SCHEMA_SHARED,
     .help = "the lowest is tried first"},
    {ROUTE(weight), NUMBER(1, 1, SCHEMA_WEIGHT_MAX), .flags = SCHEMA_SHARED,
     .help = "the share of calls among targets of equal priority"},
};

static const struct schema_key alias_keys[] = {
    {ALIAS(models), .flags = SCHEMA_REQUIRED | SCHEMA_SHARED,
     .help = "the models that the name stands for"},
    {ALIAS(by), CHOICE(orders), .preset = SCHEMA_BY_ORDER, .flags = SCHEMA_SHARED,
     .help = "which of them is tried first"},
};

#define COUNT(keys) (sizeof(keys) / sizeof *(keys))

const struct schema schema_provider = {"provider", provider_keys, COUNT(provider_keys)};
const struct schema schema_route = {"route", route_keys, COUNT(route_keys)};
const struct schema schema_target = {"target", route_keys + 1, COUNT(route_keys) - 1};
const struct schema schema_alias = {"alias", alias_keys, COUNT(alias_keys)};
const struct schema schema_ignore = {.name = "ignore"};
const struct schema *const schemas[] = {&schema_provider, &schema_route, &schema_target,
                                        &schema_alias, NULL};
