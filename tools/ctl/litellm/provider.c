/* SPDX-License-Identifier: Apache-2.0
 * The [provider] of a deployment: its address and its credentials. A secret that stands in
 * config.yaml goes into a file of its own. One that is in the environment stays there.
 */
#include "tools/ctl/litellm/config.h"

#include "proto/base/url.h"
#include "proto/models/bedrock_models.h"
#include "proto/provider/preset.h"
#include "proto/wire/hash.h"

#include <sys/param.h>

#define CAPITALS "ABCDEFGHIJKLMNOPQRSTUVWXYZ"
#define WORD CAPITALS "abcdefghijklmnopqrstuvwxyz0123456789-._"
#define PRINT(p, ...) tree_print((p)->k->doc, __VA_ARGS__)
#define NOTE(p, ...)                                                                               \
    plan_tell((p)->k->plan, (struct plan_subject){"provider", (p)->d->family}, PLAN_note,          \
              __VA_ARGS__)

struct draft {
    struct config *k;
    struct config_deployment *d;
    const struct family *family;
    yyjson_mut_val *params;
    struct section *section;
    const char *prefix, *address; /* the provider and api_base, as config.yaml has them */
    const char *fault;            /* the first one */
};

struct family {
    const char *names; /* LiteLLM's prefixes; the first is that of its rows of prices */
    const char *kind;
    const char *base;      /* NULL: that of its preset; without one, api_base is needed */
    const char *variables; /* X of X_API_KEY and X_API_BASE */
    void (*read)(struct draft *p);
    bool keyless; /* a key is optional */
};

__attribute__((format(printf, 2, 3))) static void fail(struct draft *p, const char *format, ...)
{
    va_list ap;
    va_start(ap, format);
    p->fault = p->fault ? p->fault : tree_vprint(p->k->doc, format, ap);
    va_end(ap);
}

static void put(struct draft *p, const char *key, const char *value)
{
    section_set(p->section, key, value);
}

/* ---- values ---- */

/* LiteLLM takes the first variable of a row that is set. */
static const char *const synonyms[] = {
    "OPENAI_BASE_URL OPENAI_API_BASE",
    "OPENAI_ORGANIZATION OPENAI_ORG_ID",
    "ANTHROPIC_API_BASE ANTHROPIC_BASE_URL",
    "AZURE_OPENAI_API_KEY AZURE_API_KEY",
    "AWS_REGION_NAME AWS_REGION AWS_DEFAULT_REGION",
    "AWS_CONTAINER_CREDENTIALS_RELATIVE_URI AWS_CONTAINER_CREDENTIALS_FULL_URI",
    "VERTEXAI_CREDENTIALS GOOGLE_APPLICATION_CREDENTIALS",
    "GOOGLE_API_KEY GEMINI_API_KEY PALM_API_KEY",
    "COHERE_API_KEY CO_API_KEY",
    "MISTRAL_AZURE_API_KEY MISTRAL_API_KEY",
    "OPENROUTER_API_KEY OR_API_KEY",
    "FIREWORKS_API_KEY FIREWORKS_AI_API_KEY FIREWORKSAI_API_KEY FIREWORKS_AI_TOKEN",
    "PERPLEXITYAI_API_KEY PERPLEXITY_API_KEY",
    "TOGETHER_API_KEY TOGETHER_AI_API_KEY TOGETHERAI_API_KEY TOGETHER_AI_TOKEN"};

static const char *synonyms_of(const char *name)
{
    for (size_t i = 0; i < sizeof synonyms / sizeof *synonyms; i++)
        if (tree_among(name, synonyms[i]))
            return synonyms[i];
    return name;
}

/* Returns the name of the variable or of a synonym, or NULL if none of them is set. */
static const char *which_set(struct draft *p, const char *name)
{
    for (struct proto_str list = proto_str_of(name ? synonyms_of(name) : ""); list.n > 0;) {
        const struct proto_str item = proto_plain_item(&list, " ");
        name = PRINT(p, "%.*s", (int)item.n, item.p);
        if (config_variable(p->k, name))
            return name;
    }
    return NULL;
}

static bool has(struct draft *p, const char *key, const char *preset)
{
    return tree_text(p->params, key) || which_set(p, preset);
}

/* The text of a parameter, else of the variable `preset`, which may be NULL. */
static const char *take_text(struct draft *p, const char *key, const char *preset)
{
    const char *text = yyjson_mut_get_str(config_take(p->params, key));
    const char *variable = text && *text ? config_variable_in(text) : which_set(p, preset);
    text = variable ? config_variable(p->k, variable) : text && *text ? text : NULL;
    if (!text && variable)
        fail(p, "%s needs $%s now: set it, and run the import again", key, variable);
    return text;
}

/* A text that becomes part of a URL or of a line. otherwise NULL: it is required. */
static const char *take_word(struct draft *p, const char *key, const char *preset,
                             const char *otherwise)
{
    const char *text = take_text(p, key, preset);
    text = text ? text : otherwise;
    if (!text)
        fail(p, "%s%s%s is missing", key, preset ? " or $" : "", preset ? preset : "");
    else if (text[strspn(text, WORD)] != '\0' || strlen(text) > PROTO_NAME_MAX)
        fail(p, "%s is not a single word", key);
    return text ? text : "";
}

/* The name depends on the provider's address. So if a run is killed between this file and edge.conf,
 * no other address gets the secret. */
static const char *secret_file(struct draft *p, const char *secret)
{
    struct config *k = p->k;
    struct proto_hash hash;
    char hex[PROTO_HASH_TEXT];
    const char *line = PRINT(p, "base_url = %s", config_value(p->d, "base_url"));
    proto_sha256_of(line, strlen(line), &hash);
    (void)proto_hash_print(&hash, hex);
    for (unsigned nth = 1;; nth++) {
        const char *name = tree_print(k->doc, "keys/litellm-%s-%.8s-%u", p->d->family, hex, nth);
        yyjson_mut_val *kept = yyjson_mut_obj_get(k->secrets, name);
        if (!kept)
            (void)yyjson_mut_obj_add_str(k->doc, k->secrets, name, secret);
        if (!kept || yyjson_mut_equals_str(kept, secret))
            return name;
    }
}

/* Writes NAME_env or NAME_file. preset: the variable that LiteLLM reads without the parameter. */
static void put_secret(struct draft *p, const char *name, const char *key, const char *preset)
{
    const char *value = yyjson_mut_get_str(config_take(p->params, key));
    const char *variable = value && *value ? config_variable_in(value) : preset;
    const char *set =
        variable ? tree_text(yyjson_mut_obj_get(p->k->root, "environment_variables"), variable)
                 : NULL;
    if (set) {
        value = set;
        variable = config_variable_in(set);
    }
    if (variable && (!*variable || variable[strspn(variable, WORD)] || strpbrk(variable, "-.")))
        fail(p, "%s: no variable's name follows os.environ/", key);
    else if (variable)
        put(p, PRINT(p, "%s_env", name), variable);
    else if (!value || !*value)
        return;
    else if (tree_matches(value, "*[!!-~]*"))
        fail(p, "%s has a blank, or a character that is not ASCII", key);
    else
        put(p, PRINT(p, "%s_file", name), secret_file(p, value));
}

static void put_key(struct draft *p)
{
    const char *usual = PRINT(p, "%s_API_KEY", p->family->variables), *set = which_set(p, usual);
    put_secret(p, "api_key", "api_key", set || p->family->keyless ? set : usual);
}

/* ---- addresses ---- */

/* The import may run without the variables that LiteLLM has, so the plan names them. */
static const char *find_base(struct draft *p, const char *otherwise)
{
    const char *family = p->d->family;
    const char *preset = strcmp(family, "bedrock") == 0        ? "AWS_BEDROCK_RUNTIME_ENDPOINT"
                         : strcmp(family, "mistral") == 0      ? "MISTRAL_AZURE_API_BASE"
                         : strcmp(family, "fireworks_ai") == 0 ? "FIREWORKS_API_BASE"
                         : strcmp(family, "perplexity") == 0   ? "PERPLEXITY_API_BASE"
                         : strcmp(family, "together_ai") == 0
                             ? "TOGETHER_AI_API_BASE"
                             : PRINT(p, "%s_API_BASE", p->family->variables);
    const char *key = has(p, "base_url", NULL) ? "base_url" : "api_base";
    const bool given = has(p, key, NULL);
    const char *base = take_text(p, key, preset);
    if (!given && base)
        NOTE(p, "entries without api_base go to $%s", which_set(p, preset));
    else if (!given && otherwise && strcmp(family, "vertex_ai") != 0)
        NOTE(p,
             "entries without api_base go to %s. If LiteLLM runs with one of these variables, "
             "set it for the import: %s",
             otherwise, synonyms_of(preset));
    return base ? base : otherwise ? otherwise : "";
}

/* Returns the address without the end of its path that matches the pattern `cut`. */
static const char *take_base(struct draft *p, const char *otherwise, const char *cut)
{
    p->address = PRINT(p, "%.256s", find_base(p, otherwise)); /* longer than any that is accepted */
    char *url = (char *)PRINT(p, "%s", p->address);
    char *path = url + (base_url_path(url) - url);
    while (*path && !tree_matches(path, PRINT(p, "?(%s)*(/)", cut)))
        path++;
    *path = '\0';
    p->d->other_host = otherwise && strcmp(url, otherwise) != 0;
    if (!*url)
        fail(p, "api_base is missing");
    else if (!tree_matches(url, "http?(s)://[!/:]*"))
        fail(p, "api_base is no http:// or https:// address");
    else if (url[strspn(url, WORD "~%:/[]")] != '\0' || strlen(p->address) > 240)
        fail(p, "api_base has a login, a query or an odd character, or is too long");
    return url;
}

static void put_base(struct draft *p, const char *base, const char *path)
{
    put(p, "base_url", PRINT(p, "%s%s", base, path));
    /* LiteLLM has sent the key in this way, too. */
    if (tree_matches(base, "http://*") &&
        !tree_matches(base, "http://@(127.*|localhost?([:/]*)|[[]::1]*)"))
        put(p, "allow_plain_http", "true");
    if (p->family->kind)
        put(p, "kind", p->family->kind);
}

static bool is_claude(const struct draft *p)
{
    return strstr(p->d->model, "claude") || strstr(p->d->model, "anthropic.");
}

/* ---- families ---- */

static const char *base_of(const struct draft *p)
{
    const struct provider_preset *preset = provider_preset_named(p->d->family);
    if (p->family->base == NULL && preset != NULL)
        return preset->base_url;
    return p->family->base;
}

static void read_plain(struct draft *p)
{
    const char *preset = strcmp(p->d->family, "openai") == 0 ? "OPENAI_ORGANIZATION" : NULL;
    put_base(p, take_base(p, base_of(p), "/chat/completions"), "");
    put_key(p);
    if (has(p, "organization", preset))
        put(p, "header",
            PRINT(p, "OpenAI-Organization: %s", take_word(p, "organization", preset, NULL)));
}

/* LiteLLM adds the version to these addresses itself. */
static void read_versioned(struct draft *p)
{
    const char *version = strcmp(p->d->family, "cohere") == 0 ? "/v2" : "/v1";
    put_base(p, take_base(p, base_of(p), "/v1?(/messages)|/v2?(/rerank)|/api/@(chat|generate)"),
             version);
    put_key(p);
}

static bool reranks(const struct draft *p)
{
    return strstr(p->d->model, "rerank") != NULL;
}

/* LiteLLM sends chats to Cohere's own API, and the edge to its copy of OpenAI's. */
static void read_cohere(struct draft *p)
{
    if (reranks(p)) {
        read_versioned(p);
        return;
    }
    const char *host = take_base(p, "https://api.cohere.ai", "?(/compatibility)/v[12]?(/chat*)");
    put_base(p, host, "/compatibility/v1");
    put_key(p);
    put(p, "max_output_field", "max_tokens");
}

static bool is_at_perplexity(const struct draft *p)
{
    return config_is(p->d, "base_url", "https://api.perplexity.ai/v1");
}

/* Perplexity has retired its chats, but a relay may still serve them. In its Responses API, each
 * model has its maker's prefix. */
static void read_perplexity(struct draft *p)
{
    const char *base = take_base(p, base_of(p), "/chat/completions");
    put_base(p, base, strcmp(base, "https://api.perplexity.ai") == 0 ? "/v1" : "");
    put_key(p);
    if (is_at_perplexity(p) && strcmp(p->d->model, "sonar") == 0)
        p->d->model = "perplexity/sonar";
}

/* LiteLLM adds /models/MODEL:generateContent. Only a mirror of Google's API has /openai for chats. */
static void read_gemini(struct draft *p)
{
    const char *base = take_base(p, base_of(p), "");
    put_base(p, base, tree_matches(base, "*/v1@(beta|alpha)") ? "/openai" : "");
    put_key(p);
}

/* The edge has no default chain of credentials. So an entry without keys gets the source that
 * --identity names, else the one that a cloud's variable shows. Returns false if there is none. */
static bool put_identity(struct draft *p, const char *cloud)
{
    static const char *const sources[][2] = {
        {"aws-web-identity", "AWS_WEB_IDENTITY_TOKEN_FILE"},
        {"aws-container", "AWS_CONTAINER_CREDENTIALS_FULL_URI"},
        {"azure-workload", "AZURE_FEDERATED_TOKEN_FILE"},
        {"azure-managed", "IDENTITY_ENDPOINT"},
        {"google-metadata", "K_SERVICE"}};
    const char *found = NULL;
    JSON_EACH (name, p->k->identities)
        found = strstr(yyjson_mut_get_str(name), cloud) ? yyjson_mut_get_str(name) : found;
    for (size_t i = 0; !found && i < sizeof sources / sizeof *sources; i++)
        found = strstr(sources[i][0], cloud) && which_set(p, sources[i][1]) ? sources[i][0] : NULL;
    if (found) {
        put(p, "identity", found);
        NOTE(p, "entries without keys get identity = %s", found);
    }
    return found != NULL;
}

static void put_azure_key(struct draft *p)
{
    const bool has_key = has(p, "api_key", PRINT(p, "%s_API_KEY", p->family->variables));
    const bool has_client = !has_key && has(p, "client_id", "AZURE_CLIENT_ID");
    const bool identity =
        !has_key && !has(p, "client_secret", "AZURE_CLIENT_SECRET") && put_identity(p, "azure");
    if (!has_key && has(p, "azure_ad_token", "AZURE_AD_TOKEN"))
        fail(p, "azure_ad_token expires: set entra_* in a [provider] of your own");
    if (!identity && !has_client)
        put_key(p);
    const bool workload = config_is(p->d, "identity", "azure-workload");
    if (identity ? workload && has(p, "tenant_id", NULL) : has_client)
        put(p, "entra_tenant", take_word(p, "tenant_id", "AZURE_TENANT_ID", NULL));
    if (has_client)
        put(p, "entra_client_id", take_word(p, "client_id", "AZURE_CLIENT_ID", NULL));
    if (has_client && !identity)
        put_secret(p, "entra_client_secret", "client_secret", "AZURE_CLIENT_SECRET");
}

/* LiteLLM's default is a dated version too, but one that lacks responses. */
static void read_azure(struct draft *p)
{
    static const char mark[] = "/openai/deployments/";
    const char *base = take_base(p, NULL, "/openai?(/v1|/deployments/*)"),
               *named = strstr(p->address, mark);
    const char *version = take_word(p, "api_version", "AZURE_API_VERSION", "2025-04-01-preview");
    const bool dated = !tree_among(version, "v1 latest preview");
    if (named) /* A deployment in api_base gets the call, whatever the model is. */
        p->d->model =
            PRINT(p, "%.*s", (int)strcspn(named + strlen(mark), "/"), named + strlen(mark));
    put_base(p, base, dated ? "/openai" : "/openai/v1");
    if (dated)
        put(p, "api_version", version);
    put_azure_key(p);
}

static void read_foundry(struct draft *p)
{
    if (tree_matches(p->d->model, "@(gpt-[3-9]|o[1-9]|text-embedding-[3a])*")) {
        read_azure(p);
        return;
    }
    const char *base =
        take_base(p, NULL, "/anthropic?(/*)|/v1/messages|?(/models)/chat/completions|/models");
    const bool resource =
        strstr(base, "services.ai.azure.com") || strstr(p->address + strlen(base), "/models");
    put_base(p, base, is_claude(p) ? "/anthropic/v1" : resource ? "/models" : "");
    put_azure_key(p);
    if (!is_claude(p))
        put(p, "max_output_field", "max_tokens");
    if (!is_claude(p) && has(p, "api_version", NULL))
        put(p, "query", PRINT(p, "api-version=%s", take_word(p, "api_version", NULL, NULL)));
    const bool has_key =
        section_get(p->section, "api_key_env") || section_get(p->section, "api_key_file");
    if (!is_claude(p) && !strstr(base, "services.ai.azure.com") && has_key)
        put(p, "credential", "bearer");
}

static void put_aws_keys(struct draft *p)
{
    const char *role = take_text(p, "aws_role_name", "AWS_ROLE_NAME"),
               *own = config_variable(p->k, "AWS_ROLE_ARN");
    const bool has_keys = !role && has(p, "aws_access_key_id", "AWS_ACCESS_KEY_ID");
    const bool identity = !has_keys && put_identity(p, "aws");
    if ((role && (!identity || !own || strcmp(role, own) != 0)) ||
        has(p, "aws_profile_name", "AWS_PROFILE_NAME"))
        fail(p, "another role or a profile needs a [provider] of your own");
    if (identity)
        return;
    if (!has_keys)
        NOTE(p, "entries without keys need $AWS_ACCESS_KEY_ID. For a role, add --identity "
                "aws-web-identity, aws-container or aws-instance");
    const char *id = tree_text(p->params, "aws_access_key_id");
    id = id ? config_variable_in(id) : "AWS_ACCESS_KEY_ID";
    if (id && !tree_text(yyjson_mut_obj_get(p->k->root, "environment_variables"), id))
        put_secret(p, "aws_access_key_id", "aws_access_key_id", id);
    else /* the id is no secret: every request shows it */
        put(p, "aws_access_key_id", take_word(p, "aws_access_key_id", id, NULL));
    put_secret(p, "aws_secret_access_key", "aws_secret_access_key", "AWS_SECRET_ACCESS_KEY");
    put_secret(p, "aws_session_token", "aws_session_token", which_set(p, "AWS_SESSION_TOKEN"));
}

static void read_bedrock(struct draft *p)
{
    char in_arn[32];
    const bool openai = !is_claude(p) && strcmp(p->d->model, "*") != 0;
    const char *id = take_text(p, "model_id", NULL);
    p->d->model = id ? id : p->d->model;
    const bool arn = sscanf(p->d->model, "arn:%*[^:]:bedrock:%31[^:]", in_arn) == 1;
    const char *region =
        take_word(p, "aws_region_name", arn ? NULL : "AWS_REGION_NAME", arn ? in_arn : NULL);
    const char *endpoint =
        take_text(p, "aws_bedrock_runtime_endpoint", "AWS_BEDROCK_RUNTIME_ENDPOINT");
    if (endpoint && has(p, "api_base", NULL)) /* LiteLLM's choice depends on the model. */
        fail(p, "it has both api_base and a runtime endpoint: remove one");
    if (endpoint)
        tree_put(p->k->doc, p->params, "base_url", yyjson_mut_str(p->k->doc, endpoint));
    put_base(p, take_base(p, PRINT(p, "https://bedrock-runtime.%s.amazonaws.com", region), ""),
             openai ? "/openai/v1" : "/anthropic/v1");
    if (openai)
        p->d->region = region;
    if (has(p, "api_key", "AWS_BEARER_TOKEN_BEDROCK")) {
        put_secret(p, "api_key", "api_key", "AWS_BEARER_TOKEN_BEDROCK");
        return;
    }
    put(p, "aws_region", region);
    put_aws_keys(p);
}

/* vertex_credentials is a path, or the JSON itself. */
static void put_google_credentials(struct draft *p)
{
    const char *text = take_text(p, "vertex_credentials", "VERTEXAI_CREDENTIALS");
    if (text && text[strspn(text, " \n")] == '{')
        put(p, "google_credentials_file", secret_file(p, text));
    else if (text && *text == '/' && !text[strspn(text, WORD "/")])
        put(p, "google_credentials_file", text);
    else if (text || !put_identity(p, "google"))
        fail(p, "vertex_credentials must be Google's JSON, or its absolute path. On GKE, Cloud Run "
                "or Compute Engine, add --identity google-metadata instead");
}

/* Vertex serves the open models of other makers only in the chat API. */
static bool is_open_at_vertex(const struct draft *p)
{
    return strcmp(p->d->family, "vertex_ai") == 0 && tree_matches(p->d->model, "*-maas");
}

static void read_vertex(struct draft *p)
{
    const char *project = take_word(p, "vertex_project", "VERTEXAI_PROJECT", NULL);
    const char *place = take_word(p, "vertex_location", "VERTEXAI_LOCATION", "us-central1");
    const char *host = strcmp(place, "global") == 0 ? "https://aiplatform.googleapis.com"
                       : tree_among(place, "us eu")
                           ? PRINT(p, "https://aiplatform.%s.rep.googleapis.com", place)
                           : PRINT(p, "https://%s-aiplatform.googleapis.com", place);
    put_base(p, take_base(p, host, ""), PRINT(p, "/v1/projects/%s/locations/%s", project, place));
    if (p->d->other_host)
        fail(p, "at Vertex, api_base is one model's URL: write a [provider] of your own");
    put_google_credentials(p);
    if (is_open_at_vertex(p))
        put(p, "max_output_field", "max_tokens");
}

static const struct family families[] = {
    {"openai text-completion-openai", NULL, NULL, "OPENAI", read_plain, false},
    {"anthropic", "anthropic", "https://api.anthropic.com", "ANTHROPIC", read_versioned, false},
    {"azure azure_text", "azure", NULL, "AZURE", read_azure, false},
    {"azure_ai", "azure", NULL, "AZURE_AI", read_foundry, false},
    {"bedrock", "bedrock", NULL, "BEDROCK", read_bedrock, false},
    {"vertex_ai vertex_ai_beta", "vertex", NULL, "VERTEXAI", read_vertex, false},
    {"gemini", "gemini", "https://generativelanguage.googleapis.com/v1beta", "GEMINI", read_gemini,
     false},
    {"ollama ollama_chat", "ollama", "http://localhost:11434", "OLLAMA", read_versioned, true},
    {"hosted_vllm", "vllm", NULL, "HOSTED_VLLM", read_plain, true},
    {"lm_studio", NULL, NULL, "LM_STUDIO", read_plain, true},
    {"openai_like custom_openai", NULL, NULL, "OPENAI_LIKE", read_plain, true},
    {"litellm_proxy", NULL, NULL, "LITELLM_PROXY", read_plain, true},
    {"cerebras", NULL, NULL, "CEREBRAS", read_plain, false},
    {"codestral", "mistral", NULL, "CODESTRAL", read_plain, false},
    {"dashscope", "dashscope", NULL, "DASHSCOPE", read_plain, false},
    {"cohere cohere_chat", NULL, "https://api.cohere.com", "COHERE", read_cohere, false},
    {"deepinfra", NULL, NULL, "DEEPINFRA", read_plain, false},
    {"deepseek", "deepseek", "https://api.deepseek.com/beta", "DEEPSEEK", read_plain, false},
    {"fireworks_ai", NULL, NULL, "FIREWORKS_AI", read_plain, false},
    {"groq", "groq", NULL, "GROQ", read_plain, false},
    {"mistral", "mistral", "https://api.mistral.ai", "MISTRAL", read_versioned, false},
    {"moonshot", NULL, NULL, "MOONSHOT", read_plain, false},
    {"openrouter", "openrouter", NULL, "OPENROUTER", read_plain, false},
    {"perplexity", NULL, NULL, "PERPLEXITYAI", read_perplexity, false},
    {"together_ai", NULL, NULL, "TOGETHERAI", read_plain, false},
    {"xai", "xai", NULL, "XAI", read_plain, false},
};

/* The family of a model that is named without one; NULL: not known. */
static const char *family_by_name(const char *model)
{
    static const struct {
        const char *pattern, *family;
    } names[] = {{"@(gpt-|chatgpt-|o[1-9]|text-embedding-[3a]|dall-e-|tts-|whisper-|codex-|"
                  "omni-moderation-|ft:gpt-)!(*/*)",
                  "openai"},
                 {"claude-!(*/*)", "anthropic"},
                 {"gemini-!(*/*)", "vertex_ai"},
                 {"?(+([a-z-]).)@(anthropic.claude|openai.gpt)!(*/*)", "bedrock"}};
    for (size_t i = 0; i < sizeof names / sizeof *names; i++)
        if (tree_matches(model, names[i].pattern))
            return names[i].family;
    return NULL;
}

const char *config_family_model(const struct config_deployment *d, const char *row)
{
    const size_t n = strlen(d->family);
    const char *family = family_by_name(row);
    if (strncmp(row, d->family, n) == 0 && row[n] == '/')
        return row + n + 1;
    return family && strcmp(family, d->family) == 0 ? row : NULL;
}

static void find_family(struct draft *p, const char *model)
{
    const char *name = take_text(p, "custom_llm_provider", NULL), *slash = strchr(model, '/');
    const char *prefix = slash ? PRINT(p, "%.*s", (int)(slash - model), model) : NULL;
    const bool prefixed =
        prefix && (!name || (strcmp(name, prefix) == 0 && strcmp(name, "openrouter") != 0));
    p->prefix = name ? name : prefix ? prefix : "";
    name = *p->prefix ? p->prefix : family_by_name(model);
    p->d->model = p->d->named = prefixed ? slash + 1 : model;
    for (size_t i = 0; name && i < sizeof families / sizeof *families; i++)
        if (tree_among(name, families[i].names))
            p->family = &families[i];
    if (p->family)
        p->d->family = PRINT(p, "%.*s", (int)strcspn(p->family->names, " "), p->family->names);
    else if (name)
        fail(p,
             "Holdfast has no provider '%s'. If it speaks OpenAI's API, write openai/MODEL and "
             "api_base",
             name);
    else
        fail(p, "'%s' names no provider: write PROVIDER/%s", model, model);
    /* These prefixes only choose LiteLLM's way to a model. */
    while (p->family && tree_matches(PRINT(p, "%s/%s", p->d->family, p->d->model),
                                     "@(+([a-z_])/responses|azure/@(o|gpt5)_series|"
                                     "azure_ai/model[_-]router|bedrock/@(converse|invoke))/*"))
        p->d->model = strchr(p->d->model, '/') + 1;
}

/* The edge cannot call these entries, or calls them in another way than LiteLLM. Each pattern is
 * compared with "FAMILY/MODEL ADDRESS PREFIX", where PREFIX is the provider's name in config.yaml,
 * or is empty. A refusal replaces any other fault. */
static const struct {
    const char *pattern, *refusal, *note;
} differences[] = {
    {"bedrock/!([*]|?(@(converse|invoke)/)*([!/])@(claude|.)*([!/])|arn:*claude*) "
     "+([! ]) *([! ])",
     .refusal = "at Bedrock, Holdfast reaches models only by their ids"},
    {"bedrock/@(" PROTO_BEDROCK_ONLY_CONVERSE ") +([! ]) *([! ])",
     .refusal =
         "at Bedrock, it needs Converse or an API of its own, which Holdfast does not speak"},
    {"bedrock/*@(embed|rerank|stability.|twelvelabs.|luma.|nova-?(2-)@(canvas|reel|sonic))* "
     "+([! ]) *([! ])",
     .refusal = "at Bedrock, Holdfast reaches only models that chat"},
    {"vertex_ai/!([*]|gemini!(*embed*|*/*)|*([!/])claude*([!/])|+([!/])/!(*-e5-*|*/*)-maas) "
     "+([! ]) *([! ])",
     .refusal = "at Vertex, Holdfast reaches only Gemini, Claude and PUBLISHER/NAME-maas, and no "
                "embeddings"},
    {"cohere/@([*]|*embed*) +([! ]) *([! ])",
     .refusal = "at Cohere, Holdfast reaches only the models for chats and rerank, by their names"},
    {"perplexity/* https://api.perplexity.ai*",
     .note = "Perplexity has retired its chats, and each Sonar model but sonar. The edge turns "
             "chats into responses, which search only with the tool web_search"},
    {"@(azure_ai/agents/*|azure/@(command|mistral|codestral)-*|azure/*gateway.ai.cloudflare.com*)",
     .refusal = "LiteLLM calls it at a path that the edge does not send"},
    {"*//api.@(perplexity|deepinfra|mistral|groq|cerebras|deepseek|moonshot).* ",
     .refusal = "LiteLLM takes its provider from api_base: write PROVIDER/MODEL"},
    {"+([a-z_])/@(responses/|codex-|gpt-5*([! ])-@(pro|codex)|o[1-9]*([! ])-@(pro|deep-research))*",
     .note = "LiteLLM turns its chats into responses. The edge does so if the provider's refusal "
             "names /v1/responses. Otherwise give it a provider with dialects = responses"},
    {"@(* text-completion-openai|* azure_text|openai/*@(turbo-instruct|babbage-002|davinci-002)*)",
     .note = "LiteLLM turns its chats into completions. Here clients must call /v1/completions"},
    {"gemini/!(*/v1@(beta|alpha)*(/) *)",
     .note = "only clients of Gemini's own API reach it: its api_base has no path for chats. "
             "Chats will not work: they get 400 dialect_not_served"},
    {"@(@(anthropic|ollama)/* */v1|azure/* */openai?(/v1))*(/) *",
     .note = "LiteLLM repeats the end of its api_base in the path. The edge sends it once"},
    {"vertex_ai/*.rep.googleapis.com *",
     .note = "its location gets the host that Google documents. LiteLLM calls another one"},
};

static void tell_differences(struct draft *p)
{
    const char *entry = PRINT(p, "%s/%s %s %s", p->d->family, p->d->named, p->address, p->prefix);
    for (size_t i = 0; i < sizeof differences / sizeof *differences; i++)
        if (differences[i].refusal && tree_matches(entry, differences[i].pattern))
            p->fault = PRINT(p, "%s: %s", p->d->named, differences[i].refusal);
        else if (!p->fault && tree_matches(entry, differences[i].pattern))
            plan_tell(p->k->plan, (struct plan_subject){"model", p->d->group}, PLAN_note, "%s",
                      differences[i].note);
    if (which_set(p, "USE_LITELLM_PROXY") ||
        (is_claude(p) && which_set(p, "LITELLM_ANTHROPIC_DISABLE_URL_SUFFIX")))
        fail(p, "$USE_LITELLM_PROXY or $LITELLM_ANTHROPIC_DISABLE_URL_SUFFIX changes its address");
}

/* LiteLLM serves chats, messages and responses with any model. The edge does that if it knows what the
 * provider speaks. */
static void put_dialects(struct draft *p)
{
    const char *family = p->d->family, *dialects = "chat completions embeddings images audio";
    if (config_is(p->d, "base_url", "*/anthropic/v1") || strcmp(family, "anthropic") == 0 ||
        (strcmp(family, "vertex_ai") == 0 && is_claude(p)))
        dialects = "messages";
    else if (is_open_at_vertex(p) || (strcmp(family, "cohere") == 0 && !reranks(p)))
        dialects = "chat";
    else if (is_at_perplexity(p))
        dialects = provider_presets[PRESET_perplexity].new_dialects;
    else if (strcmp(family, "vertex_ai") == 0)
        dialects = "chat gemini";
    else if (strcmp(family, "gemini") == 0)
        dialects = config_is(p->d, "base_url", "*/openai") ? "chat embeddings gemini" : "gemini";
    else if (tree_among(family, "openai azure litellm_proxy"))
        dialects = "chat completions embeddings responses images audio moderations";
    else if (strcmp(family, "cohere") == 0)
        dialects = "rerank";
    else if (tree_among(family, "hosted_vllm together_ai"))
        dialects = "chat completions embeddings images audio rerank";
    put(p, "dialects", dialects);
    if (!tree_among(dialects, "rerank gemini"))
        put(p, "translate", "true");
}

/* Returns 0, and leaves the setting for the plan, if it is missing or out of range. */
static int64_t take_wait_ms(struct draft *p, const char *key)
{
    enum { LONGEST_MS = 3600000 };
    int64_t ms;
    const char *text = tree_text(p->params, key);
    if (config_variable_in(text))
        text = config_variable(p->k, config_variable_in(text));
    if (!text || proto_decimal_scale(proto_str_of(text), 3, &ms) != 0 || ms < 1 || ms > LONGEST_MS)
        return 0;
    (void)config_take(p->params, key);
    return ms;
}

/* LiteLLM's timeouts limit each wait for the provider, and then it tries a fallback. The edge has one
 * wait for the headers of all calls, so stream_timeout alone must not shorten that. */
static void put_timeout(struct draft *p)
{
    int64_t usual_ms = take_wait_ms(p, "timeout");
    int64_t stream_ms = take_wait_ms(p, "stream_timeout");
    if (usual_ms == 0)
        usual_ms = take_wait_ms(p, "request_timeout");
    if (stream_ms == 0)
        stream_ms = usual_ms;
    if (stream_ms == 0)
        return;
    if (usual_ms > 0)
        put(p, "first_byte_timeout_ms", PRINT(p, "%lld", (long long)MAX(usual_ms, stream_ms)));
    put(p, "idle_timeout_ms", PRINT(p, "%lld", (long long)stream_ms));
    put(p, "retry_unknown", "true");
    if (!p->fault && (usual_ms == 0 || usual_ms > stream_ms))
        plan_tell(p->k->plan, (struct plan_subject){"model", p->d->group}, PLAN_note,
                  "stream_timeout limits the wait between chunks. A stream waits longer for its "
                  "headers, unless the entry has the same timeout");
}

const char *config_read_provider(struct config *k, struct config_deployment *d,
                                 yyjson_mut_val *params)
{
    struct draft p = {.k = k, .d = d, .params = params, .address = ""};
    d->provider = p.section = sections_add(&d->draft, &schema_provider, "draft");
    const char *model = take_text(&p, "model", NULL);
    if (!model || !config_is_name(model))
        fail(&p, "litellm_params has no model, or its name has an odd character");
    else
        find_family(&p, model);
    if (p.family && !config_is_name(d->model))
        fail(&p, "no model follows the provider");
    if (!p.fault && p.family) {
        p.family->read(&p);
        tell_differences(&p);
    }
    if (!p.fault && !config_is_name(d->model))
        fail(&p, "the model in api_base or model_id is too long, or has an odd character");
    if (!p.fault)
        put_dialects(&p);
    put_timeout(&p);
    if (d->draft.error[0])
        fail(&p, "%s", d->draft.error);
    return p.fault;
}
