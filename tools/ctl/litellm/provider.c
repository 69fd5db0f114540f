/* SPDX-License-Identifier: Apache-2.0
 * The [provider] of a deployment: its address and its credentials. A secret that stands in
 * config.yaml goes into a file of its own. One that is in the environment stays there.
 */
#include "tools/ctl/litellm/config.h"

#include "proto/hash.h"

#include <fnmatch.h>
#include <stdlib.h>

#define CAPITALS "ABCDEFGHIJKLMNOPQRSTUVWXYZ"
#define WORD CAPITALS "abcdefghijklmnopqrstuvwxyz0123456789-._"

struct draft {
    struct config *k;
    struct config_deployment *d;
    const struct family *family;
    yyjson_mut_val *params;
    const char *lines;
    const char *fault; /* the first one */
};

struct family {
    const char *names; /* LiteLLM's prefixes; the first is that of its rows of prices */
    const char *kind;
    const char *base;      /* NULL: api_base is needed */
    const char *variables; /* X of X_API_KEY and X_API_BASE */
    void (*read)(struct draft *p);
    bool keyless; /* a key is optional */
};

static void fail(struct draft *p, const char *why)
{
    p->fault = p->fault ? p->fault : why;
}

static void put(struct draft *p, const char *key, const char *value)
{
    p->lines = tree_print(p->k->doc, "%s%s = %s\n", p->lines, key, value);
}

/* ---- values ---- */

/* The text of a parameter, else of the variable `preset`, which may be NULL. */
static const char *take_text(struct draft *p, const char *key, const char *preset)
{
    const char *text = yyjson_mut_get_str(config_take(p->params, key));
    const char *variable = config_variable_in(text);
    if (text && *text && !variable)
        return text;
    text = variable || preset ? config_variable(p->k, variable ? variable : preset) : NULL;
    if (!text && variable)
        fail(p, tree_print(p->k->doc, "%s needs $%s now: set it, and run the import again", key,
                           variable));
    return text;
}

/* A text that becomes part of a URL or of a line. otherwise NULL: it is required. */
static const char *take_word(struct draft *p, const char *key, const char *preset,
                             const char *otherwise)
{
    const char *text = take_text(p, key, preset);
    text = text ? text : otherwise;
    if (!text)
        fail(p, tree_print(p->k->doc, "%s%s%s is missing", key, preset ? " or $" : "",
                           preset ? preset : ""));
    else if (text[strspn(text, WORD)] != '\0' || strlen(text) > PROTO_NAME_MAX)
        fail(p, tree_print(p->k->doc, "%s is not a single word", key));
    return text ? text : "";
}

/* The name depends on the provider's address. So if a run is killed between this file and edge.conf,
 * no other address gets the secret. */
static const char *secret_file(struct draft *p, const char *secret)
{
    struct config *k = p->k;
    struct proto_hash hash;
    char hex[PROTO_HASH_TEXT];
    proto_sha256_of(p->lines, strcspn(p->lines, "\n"), &hash);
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
    yyjson_mut_doc *doc = p->k->doc;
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
        fail(p, tree_print(doc, "%s: no variable's name follows os.environ/", key));
    else if (variable)
        put(p, tree_print(doc, "%s_env", name), variable);
    else if (!value || !*value)
        return;
    else if (fnmatch("*[! -~]*", value, 0) == 0 || strchr(value, ' '))
        fail(p, tree_print(doc, "%s has a blank, or a character that is not ASCII", key));
    else
        put(p, tree_print(doc, "%s_file", name), secret_file(p, value));
}

static const char *variable_of(struct draft *p, const char *suffix)
{
    return tree_print(p->k->doc, "%s_API_%s", p->family->variables, suffix);
}

static void put_key(struct draft *p)
{
    const char *preset = variable_of(p, "KEY");
    put_secret(p, "api_key", "api_key",
               p->family->keyless && !config_variable(p->k, preset) ? NULL : preset);
}

/* ---- addresses ---- */

/* api_base without a query, and without `cut` and what follows it in the path. */
static const char *take_base(struct draft *p, const char *otherwise, const char *cut)
{
    const char *given = take_text(p, "api_base", variable_of(p, "BASE"));
    if (!given)
        given = take_text(p, "base_url", NULL);
    char *url = (char *)tree_print(p->k->doc, "%s", given ? given : otherwise ? otherwise : "");
    char *host = strstr(url, "://"), *path = host ? host + 3 + strcspn(host + 3, "/") : url;
    char *end = cut ? strstr(path, cut) : NULL;
    if (end && (end[strlen(cut)] == '/' || end[strlen(cut)] == '\0'))
        *end = '\0';
    for (end = url + strlen(url); end > path && end[-1] == '/';)
        *--end = '\0';
    if (!*url)
        fail(p, "api_base is missing");
    else if (fnmatch("http://[!/:]*", url, 0) != 0 && fnmatch("https://[!/:]*", url, 0) != 0)
        fail(p, "api_base is no http:// or https:// address");
    else if (url[strspn(url, WORD "~%:/[]")] != '\0' || strlen(url) > 200)
        fail(p, "api_base has a login, a query or an odd character, or is too long");
    return url;
}

static void put_base(struct draft *p, const char *base, const char *path)
{
    const bool local =
        fnmatch("http://@(127.*|localhost|localhost[:/]*)", base, FNM_EXTMATCH) == 0 ||
        fnmatch("http://\\[::1]*", base, 0) == 0;
    const bool exposed = strncmp(base, "http://", 7) == 0 && !local;
    put(p, "base_url", tree_print(p->k->doc, "%s%s", base, path));
    if (exposed) /* LiteLLM has sent the key in this way, too */
        put(p, "allow_plain_http", "true");
    if (p->family->kind)
        put(p, "kind", p->family->kind);
}

static bool is_claude(const struct draft *p)
{
    return strstr(p->d->model, "claude") || strstr(p->d->model, "anthropic.");
}

/* ---- families ---- */

static void read_plain(struct draft *p)
{
    put_base(p, take_base(p, p->family->base, "/chat/completions"), "");
    put_key(p);
    if (tree_text(p->params, "organization"))
        put(p, "header",
            tree_print(p->k->doc, "OpenAI-Organization: %s",
                       take_word(p, "organization", NULL, NULL)));
}

/* LiteLLM adds the version to these addresses itself. */
static void read_versioned(struct draft *p)
{
    put_base(p, take_base(p, p->family->base, "/v1"), "/v1");
    put_key(p);
}

static void read_gemini(struct draft *p)
{
    put_base(p, take_base(p, p->family->base, "/v1beta"), "/v1beta/openai");
    put_key(p);
}

static void read_cohere(struct draft *p)
{
    if (!strstr(p->d->model, "rerank"))
        fail(p, "at Cohere, Holdfast reaches only the models for rerank");
    put_base(p, take_base(p, p->family->base, "/v2"), "/v2");
    put_key(p);
}

static void put_azure_key(struct draft *p)
{
    if (tree_text(p->params, "api_key") || !tree_text(p->params, "client_id")) {
        if (!tree_text(p->params, "api_key") && tree_text(p->params, "azure_ad_token"))
            fail(p, "azure_ad_token expires: set entra_* in a [provider] of your own");
        put_key(p);
        return;
    }
    put(p, "entra_tenant", take_word(p, "tenant_id", "AZURE_TENANT_ID", NULL));
    put(p, "entra_client_id", take_word(p, "client_id", NULL, NULL));
    put_secret(p, "entra_client_secret", "client_secret", "AZURE_CLIENT_SECRET");
}

static void read_azure(struct draft *p)
{
    const char *base = take_base(p, NULL, "/openai");
    const char *version = take_word(p, "api_version", "AZURE_API_VERSION", "v1");
    const bool dated = !tree_among(version, "v1 latest preview");
    put_base(p, base, dated ? "/openai" : "/openai/v1");
    if (dated)
        put(p, "api_version", version);
    put_azure_key(p);
}

static void read_foundry(struct draft *p)
{
    put_base(p, take_base(p, NULL, is_claude(p) ? "/anthropic" : "/models"),
             is_claude(p) ? "/anthropic/v1" : "/openai/v1");
    put_azure_key(p);
}

static void read_bedrock(struct draft *p)
{
    const char *region =
        take_word(p, "aws_region_name", "AWS_REGION_NAME", config_variable(p->k, "AWS_REGION"));
    if (fnmatch("converse/*", p->d->model, 0) == 0 || fnmatch("invoke/*", p->d->model, 0) == 0)
        p->d->model = strchr(p->d->model, '/') + 1;
    if (!is_claude(p) && !strstr(p->d->model, "openai.") && strcmp(p->d->model, "*") != 0)
        p->fault = "at Bedrock, Holdfast reaches only the models of Anthropic and OpenAI";
    if (tree_text(p->params, "aws_role_name") || tree_text(p->params, "aws_session_token") ||
        tree_text(p->params, "aws_profile_name"))
        fail(p,
             "a role, profile or session needs aws_credentials_file in a [provider] of your own");
    if (tree_text(p->params, "aws_bedrock_runtime_endpoint"))
        tree_put(p->k->doc, p->params, "api_base",
                 config_take(p->params, "aws_bedrock_runtime_endpoint"));
    put_base(p,
             take_base(p, tree_print(p->k->doc, "https://bedrock-runtime.%s.amazonaws.com", region),
                       NULL),
             strstr(p->d->model, "openai.") ? "/openai/v1" : "/anthropic/v1");
    if (tree_text(p->params, "api_key")) {
        put_key(p);
        return;
    }
    put(p, "aws_region", region);
    const char *id = tree_text(p->params, "aws_access_key_id");
    id = id ? config_variable_in(id) : "AWS_ACCESS_KEY_ID";
    if (id && !tree_text(yyjson_mut_obj_get(p->k->root, "environment_variables"), id))
        put_secret(p, "aws_access_key_id", "aws_access_key_id", id);
    else /* the id is no secret: every request shows it */
        put(p, "aws_access_key_id", take_word(p, "aws_access_key_id", id, NULL));
    put_secret(p, "aws_secret_access_key", "aws_secret_access_key", "AWS_SECRET_ACCESS_KEY");
}

/* vertex_credentials is a path, or the JSON itself. */
static void put_google_credentials(struct draft *p)
{
    const char *text = take_text(p, "vertex_credentials", "GOOGLE_APPLICATION_CREDENTIALS");
    if (text && text[strspn(text, " \n")] == '{')
        put(p, "google_credentials_file", secret_file(p, text));
    else if (text && *text == '/' && !text[strspn(text, WORD "/")])
        put(p, "google_credentials_file", text);
    else
        fail(p, "vertex_credentials must be Google's JSON, or its absolute path");
}

static void read_vertex(struct draft *p)
{
    yyjson_mut_doc *doc = p->k->doc;
    const char *project = take_word(p, "vertex_project", "VERTEXAI_PROJECT", NULL);
    const char *place = take_word(p, "vertex_location", "VERTEXAI_LOCATION", "us-central1");
    const char *host = strcmp(place, "global") == 0 ? "https://aiplatform.googleapis.com"
                       : tree_among(place, "us eu")
                           ? tree_print(doc, "https://aiplatform.%s.rep.googleapis.com", place)
                           : tree_print(doc, "https://%s-aiplatform.googleapis.com", place);
    if (!is_claude(p) && fnmatch("gemini*", p->d->model, 0) != 0 && strcmp(p->d->model, "*") != 0)
        p->fault = "at Vertex, Holdfast reaches only Gemini and Claude";
    put_base(p, take_base(p, host, "/v1"),
             tree_print(doc, "/v1/projects/%s/locations/%s", project, place));
    put_google_credentials(p);
}

static const struct family families[] = {
    {"openai text-completion-openai", NULL, "https://api.openai.com/v1", "OPENAI", read_plain,
     false},
    {"anthropic", "anthropic", "https://api.anthropic.com", "ANTHROPIC", read_versioned, false},
    {"azure azure_text", "azure", NULL, "AZURE", read_azure, false},
    {"azure_ai", "azure", NULL, "AZURE_AI", read_foundry, false},
    {"bedrock", "bedrock", NULL, "BEDROCK", read_bedrock, false},
    {"vertex_ai vertex_ai_beta", "vertex", NULL, "VERTEXAI", read_vertex, false},
    {"gemini", "gemini", "https://generativelanguage.googleapis.com", "GEMINI", read_gemini, false},
    {"ollama ollama_chat", "ollama", "http://localhost:11434", "OLLAMA", read_versioned, true},
    {"hosted_vllm", "vllm", NULL, "HOSTED_VLLM", read_plain, true},
    {"lm_studio", NULL, NULL, "LM_STUDIO", read_plain, true},
    {"openai_like custom_openai", NULL, NULL, "OPENAI_LIKE", read_plain, true},
    {"litellm_proxy", NULL, NULL, "LITELLM_PROXY", read_plain, true},
    {"cerebras", NULL, "https://api.cerebras.ai/v1", "CEREBRAS", read_plain, false},
    {"codestral", "mistral", "https://codestral.mistral.ai/v1", "CODESTRAL", read_plain, false},
    {"dashscope", "dashscope", "https://dashscope.aliyuncs.com/compatible-mode/v1", "DASHSCOPE",
     read_plain, false},
    {"cohere", NULL, "https://api.cohere.com", "COHERE", read_cohere, false},
    {"deepinfra", NULL, "https://api.deepinfra.com/v1/openai", "DEEPINFRA", read_plain, false},
    {"deepseek", "deepseek", "https://api.deepseek.com/v1", "DEEPSEEK", read_plain, false},
    {"fireworks_ai", NULL, "https://api.fireworks.ai/inference/v1", "FIREWORKS_AI", read_plain,
     false},
    {"groq", "groq", "https://api.groq.com/openai/v1", "GROQ", read_plain, false},
    {"mistral", "mistral", "https://api.mistral.ai/v1", "MISTRAL", read_plain, false},
    {"moonshot", NULL, "https://api.moonshot.ai/v1", "MOONSHOT", read_plain, false},
    {"openrouter", "openrouter", "https://openrouter.ai/api/v1", "OPENROUTER", read_plain, false},
    {"perplexity", NULL, "https://api.perplexity.ai", "PERPLEXITYAI", read_plain, false},
    {"together_ai", NULL, "https://api.together.xyz/v1", "TOGETHERAI", read_plain, false},
    {"xai", "xai", "https://api.x.ai/v1", "XAI", read_plain, false},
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
        if (fnmatch(names[i].pattern, model, FNM_EXTMATCH) == 0)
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
    const char *prefix = slash ? tree_print(p->k->doc, "%.*s", (int)(slash - model), model) : NULL;
    const bool prefixed = prefix && (!name || strcmp(name, prefix) == 0);
    name = name ? name : prefix ? prefix : family_by_name(model);
    p->d->model = prefixed ? slash + 1 : model;
    for (size_t i = 0; name && i < sizeof families / sizeof *families; i++)
        if (tree_among(name, families[i].names))
            p->family = &families[i];
    if (p->family)
        p->d->family =
            tree_print(p->k->doc, "%.*s", (int)strcspn(p->family->names, " "), p->family->names);
    else if (name)
        fail(p, tree_print(p->k->doc,
                           "Holdfast has no provider '%s'. If it speaks OpenAI's API, "
                           "write openai/MODEL and api_base",
                           name));
    else
        fail(p, tree_print(p->k->doc, "'%s' names no provider: write PROVIDER/%s", model, model));
}

/* LiteLLM serves chats, messages and responses with any model. The edge does that if it knows what the
 * provider speaks. */
static void put_dialects(struct draft *p)
{
    const char *family = p->d->family, *dialects = "chat completions embeddings images audio";
    if (strstr(p->lines, "/anthropic/v1\n") || strcmp(family, "anthropic") == 0 ||
        (strcmp(family, "vertex_ai") == 0 && is_claude(p)))
        dialects = "messages";
    else if (strcmp(family, "vertex_ai") == 0)
        dialects = "chat gemini";
    else if (strcmp(family, "gemini") == 0)
        dialects = "chat embeddings gemini";
    else if (tree_among(family, "openai azure litellm_proxy"))
        dialects = "chat completions embeddings responses images audio moderations";
    else if (strcmp(family, "cohere") == 0)
        dialects = "rerank";
    else if (tree_among(family, "hosted_vllm together_ai"))
        dialects = "chat completions embeddings images audio rerank";
    put(p, "dialects", dialects);
    if (strcmp(dialects, "rerank") != 0)
        put(p, "translate", "true");
}

/* LiteLLM's own timeout is for the whole call. */
static void put_timeout(struct draft *p)
{
    int64_t ms;
    const char *text = tree_text(p->params, "timeout");
    if (text && proto_decimal_scale(proto_str_of(text), 3, &ms) == 0 && ms >= 1000 &&
        ms <= 3600000) {
        put(p, "request_timeout_ms", tree_print(p->k->doc, "%lld", (long long)ms));
        (void)config_take(p->params, "timeout");
    }
}

const char *config_read_provider(struct config *k, struct config_deployment *d,
                                 yyjson_mut_val *params)
{
    struct draft p = {.k = k, .d = d, .params = params, .lines = ""};
    const char *model = take_text(&p, "model", NULL);
    if (!model || !config_is_name(model))
        fail(&p, "litellm_params has no model, or its name has an odd character");
    else
        find_family(&p, model);
    if (p.family && !config_is_name(d->model))
        fail(&p, "no model follows the provider");
    if (!p.fault && p.family) {
        p.family->read(&p);
        put_dialects(&p);
    }
    put_timeout(&p);
    d->provider = p.lines;
    return p.fault;
}
