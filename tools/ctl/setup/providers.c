/* SPDX-License-Identifier: Apache-2.0
 * No error quotes a key, nor a text that may be one.
 */
#include "tools/ctl/setup/providers.h"

#include "proto/base/typed.h"
#include "proto/text/text.h"
#include "tools/ctl/host/ask.h"
#include "tools/ctl/host/reach.h"
#include "tools/ctl/setup/prose.h"

#include <fnmatch.h>
#include <stdlib.h>
#include <unistd.h>

static const struct provider_preset local_preset = {.name = "local", .title = "the local server"};

const struct provider_facts provider_facts[PROVIDERS] = {
    {&provider_presets[PRESET_openai], "openai-url", "openai-key-file", "OPENAI_BASE_URL"},
    {&provider_presets[PRESET_anthropic], "anthropic-url", "anthropic-key-file",
     "ANTHROPIC_BASE_URL"},
    {&local_preset, "local-url", "local-key-file", NULL}};

#define refuse(c, ...) ctl_fail(c, CTL_USAGE, "usage", __VA_ARGS__)

/* Puts where the value came from before the error. */
static int blame(struct ctl *c, int rv, const char *prefix, const char *name)
{
    char cause[CTL_ERROR_MAX];
    memcpy(cause, c->error, sizeof cause);
    return rv == CTL_OK ? rv : refuse(c, "%s%s: %s", prefix, name, cause);
}

static bool is_visible_ascii(const char *text)
{
    while (*text > ' ' && *text < 127)
        text++;
    return *text == '\0';
}

static const char *variable(const char *name)
{
    const char *value = name ? getenv(name) : NULL;
    return value && value[0] ? value : NULL;
}

/* ---- keys and URLs ---- */

/* Blanks, a byte order mark and quotes around a key do not count, as in all files. */
static int take_key(struct ctl *c, const char *text, void *ctx)
{
    struct provider *p = ctx;
    size_t n = strlen(text);
    base_typed_trim(&text, &n);
    (void)base_typed_unquote(&text, &n);
    if (n == 0 || n >= sizeof p->key)
        return refuse(c, "expected a key of 1 to %zu characters", sizeof p->key - 1);
    (void)snprintf(p->key, sizeof p->key, "%.*s", (int)n, text);
    const char *why = NULL;
    if (!is_visible_ascii(p->key))
        why = "the key has a blank, a line end or a character that is not ASCII in it";
    else if (strstr(p->key, "_KEY="))
        why = "expected the key alone, without NAME=";
    else if (strncmp(p->key, "sk-hf-", 6) == 0)
        why = "this is a key of Holdfast, not of the provider";
    if (why)
        explicit_bzero(p->key, sizeof p->key);
    return why ? refuse(c, "%s", why) : CTL_OK;
}

static int take_url(struct ctl *c, const char *text, void *ctx)
{
    struct provider *p = ctx;
    char url[PROVIDER_URL_MAX];
    struct base_url parsed;
    size_t n = strlen(text);
    base_typed_trim(&text, &n);
    while (n > 0 && text[n - 1] == '/')
        n--;
    if (n + 3 >= sizeof url)
        return refuse(c, "a URL has at most %zu characters", sizeof url - 4);
    (void)snprintf(url, sizeof url, "%.*s", (int)n, text);
    if (!base_url_is_http(url))
        return refuse(c, "expected a URL with http:// or https://, such as %s",
                      p->id == PROVIDER_LOCAL ? "http://127.0.0.1:11434/v1"
                                              : provider_facts[p->id].preset->base_url);
    if (!is_visible_ascii(url) || strpbrk(url, ";#\"'\\?@"))
        return refuse(c, "a base URL has no blanks, quotes, ';', '#', '?' or '@'");
    if (!base_url_parse(&parsed, url) || parsed.port == 0)
        return refuse(c, "the host or the port of %s is not valid", url);
    if (fnmatch("*/@(completions|messages|responses|models)", url, FNM_EXTMATCH) == 0)
        return refuse(c, "expected the base URL, which ends before the name of an API: most end "
                         "with /v1");
    if (p->id == PROVIDER_ANTHROPIC && fnmatch("*/v1", url, 0) != 0)
        memcpy(url + n, "/v1", 4); /* as its SDKs do */
    if (*parsed.path == '\0')
        return refuse(c, "the URL is missing its path: most likely it is %s/v1", url);
    memcpy(p->url, url, sizeof url);
    return CTL_OK;
}

static int ask_key(struct ctl *c, const char *title, struct provider *p)
{
    const struct disk_path question = disk_format("API key for %s (input is hidden)", title);
    return ask_line(c, (struct ask){question.text, .secret = true, .take = take_key, .ctx = p});
}

static int read_key_file(struct ctl *c, const char *file, struct provider *p)
{
    char why[BASE_TYPED_WHY];
    char *text = base_typed_read(file, 2 * sizeof p->key, NULL, why);
    const int rv = text ? take_key(c, text, p) : refuse(c, "the file cannot be read: %s", why);
    base_typed_free(text);
    return rv;
}

static int read_key(struct ctl *c, const struct args *a, struct provider *p)
{
    const struct provider_facts *f = &provider_facts[p->id];
    const char *file = args_text(a, f->key_flag), *value = variable(f->preset->key_variable);
    if (!file)
        return value ? blame(c, take_key(c, value, p), "$", f->preset->key_variable) : CTL_OK;
    return blame(c, read_key_file(c, file, p), "--", f->key_flag);
}

static int read_key_input(struct ctl *c, struct provider *p)
{
    char line[ASK_LINE_MAX] = "";
    const bool has_line = isatty(STDIN_FILENO) ? ask_password("API key", line)
                                               : fgets(line, sizeof line, stdin) != NULL;
    const int rv = has_line ? take_key(c, line, p) : refuse(c, "standard input has no key");
    explicit_bzero(line, sizeof line);
    return rv;
}

int providers_read_key(struct ctl *c, struct provider_key_source from, struct provider *p)
{
    if (from.file && strcmp(from.file, "-") == 0)
        return blame(c, read_key_input(c, p), "--", "key-file");
    if (from.file)
        return blame(c, read_key_file(c, from.file, p), "--", "key-file");
    if (variable(from.variable))
        return blame(c, take_key(c, variable(from.variable), p), "$", from.variable);
    return from.ask_for ? ask_key(c, from.ask_for, p) : CTL_OK;
}

/* The edge would refuse it, too. */
static int check_clear_text(struct ctl *c, const struct provider *p)
{
    struct base_url url;
    if (!p->key[0] || base_url_is_https(p->url) || !base_url_parse(&url, p->url) ||
        base_url_is_loopback(&url))
        return CTL_OK;
    return refuse(c, "%s would get its key over the network in clear text: use https://", p->url);
}

static int read_url(struct ctl *c, const struct args *a, struct provider *p)
{
    const struct provider_facts *f = &provider_facts[p->id];
    const char *flag = args_text(a, f->url_flag), *value = variable(f->url_variable);
    if (flag)
        return blame(c, take_url(c, flag, p), "--", f->url_flag);
    if (value && p->key[0])
        return blame(c, take_url(c, value, p), "$", f->url_variable);
    return f->preset->base_url ? take_url(c, f->preset->base_url, p) : CTL_OK;
}

static int read_cloud(struct ctl *c, const struct args *a, bool asks, bool named,
                      struct provider *p)
{
    const struct provider_facts *f = &provider_facts[p->id];
    char question[128];
    bool wanted = true;
    int rv = CTL_OK;
    (void)snprintf(question, sizeof question, "Use %s with the key in $%s?", f->preset->title,
                   f->preset->key_variable);
    const bool has_flags = args_given(a, f->key_flag) || args_given(a, f->url_flag);
    if (asks && variable(f->preset->key_variable) && !has_flags)
        rv = ask_yes(c, question, &wanted);
    if (rv == CTL_OK && wanted)
        rv = read_key(c, a, p);
    const bool lacks = rv == CTL_OK && asks && !p->key[0] && (!named || args_given(a, f->url_flag));
    if (lacks && getenv("SUDO_USER") && !variable(f->preset->key_variable))
        (void)fprintf(stderr, "sudo hides $%s from setup. If you have a key, paste it here.\n",
                      f->preset->key_variable);
    if (lacks)
        rv = ask_key(c, f->preset->title, p);
    if (rv == CTL_OK)
        rv = read_url(c, a, p);
    p->used = p->key[0] != '\0';
    if (rv == CTL_OK && !p->used && args_given(a, f->url_flag))
        return refuse(c, "--%s needs a key: set $%s, or give --%s", f->url_flag,
                      f->preset->key_variable, f->key_flag);
    return rv;
}

int providers_read_cloud(struct ctl *c, const struct args *a, enum provider_id id,
                         struct providers *p)
{
    p->one[id].id = id;
    const int rv = read_cloud(c, a, false, true, &p->one[id]);
    if (rv != CTL_OK)
        return rv;
    return check_clear_text(c, &p->one[id]);
}

/* ---- the local server ---- */

static int take_model(struct ctl *c, const char *name, void *ctx)
{
    struct providers *p = ctx;
    if (!name[0] || strlen(name) > PROTO_NAME_MAX || !is_visible_ascii(name) || name[0] == '-' ||
        strpbrk(name, ";#\"'[]*,"))
        return refuse(c,
                      "expected a model's name of at most %d characters, without blanks, "
                      "quotes, brackets, ';', '#', '*' or ','",
                      PROTO_NAME_MAX);
    for (unsigned i = 0; i < p->n_models; i++)
        if (strcmp(p->model[i], name) == 0)
            return CTL_OK;
    if (p->n_models < PROVIDER_MODELS_MAX)
        memcpy(p->model[p->n_models++], name, strlen(name) + 1);
    return CTL_OK;
}

static int take_price(struct ctl *c, const char *text, void *ctx)
{
    struct providers *p = ctx;
    const char *comma = strchr(text, ',');
    const struct proto_str first = {text, (uint32_t)strcspn(text, ",")};
    int64_t input = 0, output = 0;
    /* Both are needed: in "0,50" the comma may be a decimal one. */
    if (!comma || proto_money_parse(proto_plain_trim(first), &input) != 0 ||
        proto_money_parse(proto_plain_trim(proto_str_of(comma + 1)), &output) != 0)
        return refuse(c, "expected dollars for a million tokens of input and of output, such as "
                         "0.10,0.40");
    if (input <= 0 || output <= 0)
        return refuse(c, "both prices must be above 0, or no budget could refuse a call");
    (void)proto_money_print(input, p->input);
    (void)proto_money_print(output, p->output);
    return CTL_OK;
}

static const struct provider *local_server(const struct providers *p)
{
    return p->preset ? &p->of_preset : &p->one[PROVIDER_LOCAL];
}

/* A server of one's own seldom needs the proxy, so the direct way is tried first. */
static char *get_by_any_way(struct providers *p, struct reach_get get, char why[REACH_WHY_MAX])
{
    struct base_outbound direct = {0};
    char proxy_why[REACH_WHY_MAX];
    memcpy(direct.extra_ca, p->outbound->extra_ca, sizeof direct.extra_ca);
    if (direct.extra_ca[0])
        get.outbound = &direct;
    p->direct_url = local_server(p)->url;
    char *text = reach_get(get, why);
    struct base_url url;
    if (text || *get.untrusted || !base_url_parse(&url, get.url) ||
        !base_outbound_is_proxied(p->outbound, &url))
        return text;
    get.outbound = p->outbound;
    text = reach_get(get, proxy_why);
    if (text) {
        p->direct_url = NULL;
        return text;
    }
    struct proto_text both = proto_text_over(why + strlen(why), REACH_WHY_MAX - strlen(why));
    proto_text_put(&both, "; through the proxy: ");
    proto_text_put(&both, proxy_why);
    return NULL;
}

/* A service does not inherit $SSL_CERT_FILE, so the edge gets a copy. A copy gets no updates, so the
 * system's authorities are tried first. */
static char *get_models(struct providers *p, char why[REACH_WHY_MAX])
{
    const struct provider *local = local_server(p);
    const struct disk_path url = disk_path(local->url, "models");
    bool untrusted = false;
    struct reach_get get = {url.text, local->key[0] ? local->key : NULL, .untrusted = &untrusted};
    char *text = get_by_any_way(p, get, why);
    get.authorities = untrusted ? variable("SSL_CERT_FILE") : NULL;
    if (get.authorities)
        text = get_by_any_way(p, get, why);
    if (untrusted)
        (void)snprintf(why, REACH_WHY_MAX,
                       "its certificate is not trusted, or is for another name; $SSL_CERT_FILE "
                       "can name the file of its authority");
    else
        p->authorities = get.authorities;
    return text;
}

/* Asks the server for its models. Their list also shows which server it is. */
static void list_models(struct ctl *c, struct providers *p, char why[REACH_WHY_MAX])
{
    char *text = get_models(p, why);
    if (!text)
        return;
    (void)snprintf(why, REACH_WHY_MAX, "its answer names none");
    yyjson_doc *doc = yyjson_read(text, strlen(text), 0);
    yyjson_val *row;
    yyjson_arr_iter rows = yyjson_arr_iter_with(yyjson_obj_get(yyjson_doc_get_root(doc), "data"));
    while ((row = yyjson_arr_iter_next(&rows)) != NULL) {
        const char *id = yyjson_get_str(yyjson_obj_get(row, "id"));
        if (id && take_model(c, id, p) != CTL_OK)
            c->error[0] = '\0';
    }
    yyjson_doc_free(doc);
    p->server = provider_server_of_list(text);
    free(text);
}

static void warn_if_unrecognised(struct ctl *c, const struct providers *p)
{
    const char *url = local_server(p)->url;
    if (!p->server.kind && !p->server.is_mock && !provider_is_ollama_cloud(url, ""))
        prose_warn(c, PROVIDER_LIMIT_UNCHECKED, url);
}

static int read_models(struct ctl *c, const struct args *a, bool asks, struct providers *p)
{
    char why[REACH_WHY_MAX] = "";
    const char *name, *url = local_server(p)->url;
    int rv = CTL_OK;
    for (unsigned at = 0; rv == CTL_OK && (name = args_next(a, "local-model", &at)) != NULL;)
        rv = blame(c, take_model(c, name, p), "--", "local-model");
    if (rv == CTL_OK)
        list_models(c, p, why);
    if (rv == CTL_OK && p->n_models == 0 && asks) {
        prose_print(c, stderr, "  ", "Found no models at %s/models: %s", url, why);
        rv = ask_line(c, (struct ask){"Model name", .take = take_model, .ctx = p});
    }
    if (rv == CTL_OK && p->n_models == 0)
        return refuse(c,
                      "%s/models gives no models (%s). Start the server, or name a model with "
                      "--local-model. If it wants a key, check --local-key-file",
                      url, why);
    if (rv == CTL_OK)
        warn_if_unrecognised(c, p);
    return rv;
}

static int read_local(struct ctl *c, const struct args *a, bool asks, bool named,
                      struct providers *p)
{
    static const char *const flags[] = {"local-key-file", "local-model", "local-price"};
    struct provider *local = &p->one[PROVIDER_LOCAL];
    int rv = read_url(c, a, local);
    if (rv == CTL_OK && asks && !named)
        rv = ask_line(
            c, (struct ask){"You can add a local model server, such as http://127.0.0.1:11434/v1.\n"
                            "URL of a local server",
                            .take = take_url, .ctx = local});
    local->used = local->url[0] != '\0';
    for (size_t i = 0; rv == CTL_OK && !local->used && i < sizeof flags / sizeof *flags; i++)
        if (args_given(a, flags[i]))
            rv = refuse(c, "--%s needs --local-url", flags[i]);
    if (rv != CTL_OK || !local->used)
        return rv;
    rv = blame(c, take_price(c, args_text(a, "local-price"), p), "--", "local-price");
    if (rv == CTL_OK)
        rv = read_key(c, a, local);
    if (rv == CTL_OK)
        rv = check_clear_text(c, local);
    if (rv == CTL_OK)
        rv = read_models(c, a, asks, p);
    if (rv == CTL_OK && asks && !args_given(a, "local-price") && !args_given(a, "restore"))
        rv = ask_line(
            c, (struct ask){"Local model price in dollars per million tokens\n(input,output)",
                            args_text(a, "local-price"), .take = take_price, .ctx = p});
    return rv;
}

/* ---- any other provider ---- */

static int take_preset(struct ctl *c, const char *name, void *ctx)
{
    struct providers *p = ctx;
    char names[CTL_ERROR_MAX / 2];
    p->preset = provider_preset_named(name);
    if (p->preset || strcmp(name, "none") == 0)
        return CTL_OK;
    struct proto_text t = proto_text_over(names, sizeof names);
    provider_preset_put_names(&t);
    return refuse(c,
                  "expected one of %s, or none. For Vertex or a cloud's identity, take none, and "
                  "add the provider to edge.conf",
                  names);
}

static int read_preset_url(struct ctl *c, const struct args *a, bool asks, struct providers *p)
{
    struct provider *one = &p->of_preset;
    const char *name = provider_facts[one->id].url_variable;
    if (args_given(a, "base-url"))
        return blame(c, take_url(c, args_text(a, "base-url"), one), "--", "base-url");
    if (variable(name))
        return blame(c, take_url(c, variable(name), one), "$", name);
    if (p->preset->base_url)
        return take_url(c, p->preset->base_url, one);
    int rv = CTL_OK;
    if (asks)
        rv = ask_line(c, (struct ask){"Base URL of the provider", .take = take_url, .ctx = one});
    if (rv == CTL_OK && !one->url[0])
        return refuse(c, "the provider %s needs --base-url", p->preset->name);
    return rv;
}

static int read_preset_key(struct ctl *c, const struct args *a, bool asks, struct providers *p)
{
    struct provider_key_source from = {args_text(a, "key-file"),
                                       .variable = p->preset->key_variable};
    if (asks)
        from.ask_for = p->preset->name;
    const int rv = providers_read_key(c, from, &p->of_preset);
    if (rv != CTL_OK)
        return rv;
    if (!p->of_preset.key[0] && !p->preset->keyless)
        return refuse(c, "the provider %s needs a key: give --key-file, or set $%s",
                      p->preset->name, from.variable);
    return check_clear_text(c, &p->of_preset);
}

/* The server may be a hosted provider, so it is asked without the key. */
static void recognise_other(struct ctl *c, struct providers *p)
{
    char why[REACH_WHY_MAX];
    const struct provider *one = &p->of_preset;
    const struct disk_path url = disk_path(one->url, "models");
    char *text = reach_get((struct reach_get){url.text, .outbound = p->outbound}, why);
    if (text)
        p->server = provider_server_of_list(text);
    free(text);
    if (p->server.kind && provider_server_may_bill(p->server.kind, one->url, one->key[0] != '\0'))
        p->server.kind = NULL;
    warn_if_unrecognised(c, p);
}

/* Only a server of the operator's own gets --local-price. Any other one may send a bill. */
static int read_preset_models(struct ctl *c, const struct args *a, bool asks, struct providers *p)
{
    if (!p->preset || !p->preset->self_hosted) {
        if (args_given(a, "local-price") || args_given(a, "local-model"))
            return refuse(c, "--local-price and --local-model are for ollama, vllm and llamacpp");
        if (p->preset == &provider_presets[PRESET_other])
            recognise_other(c, p);
        return CTL_OK;
    }
    int rv = blame(c, take_price(c, args_text(a, "local-price"), p), "--", "local-price");
    if (rv == CTL_OK)
        rv = read_models(c, a, asks, p);
    if (rv == CTL_OK && p->authorities)
        return refuse(c, "a shared provider cannot have a CA of its own: use --local-url");
    return rv;
}

static int read_preset(struct ctl *c, const struct args *a, bool asks, struct providers *p)
{
    int rv;
    p->shares = true;
    if (args_given(a, "provider"))
        rv = blame(c, take_preset(c, args_text(a, "provider"), p), "--", "provider");
    else
        rv = ask_line(c, (struct ask){"Another provider, such as gemini, azure or openrouter",
                                      "none", .take = take_preset, .ctx = p});
    if (rv == CTL_OK && p->preset) {
        enum provider_id id = 0; /* OpenAI and Anthropic have rules for their URLs. */
        while (id < PROVIDER_LOCAL && strcmp(provider_facts[id].preset->name, p->preset->name) != 0)
            id++;
        p->of_preset.id = id;
        rv = read_preset_url(c, a, asks, p);
        if (rv == CTL_OK)
            rv = read_preset_key(c, a, asks, p);
    }
    return rv == CTL_OK ? read_preset_models(c, a, asks, p) : rv;
}

/* ---- all of them ---- */

void providers_wipe(struct providers *p)
{
    explicit_bzero(p->one, sizeof p->one);
    explicit_bzero(p->of_preset.key, sizeof p->of_preset.key);
}

int providers_read(struct ctl *c, const struct args *a, bool asks, struct providers *p)
{
    bool named = false, any = false; /* named: flags name a provider, so no other is asked for */
    int rv = CTL_OK;
    for (enum provider_id id = 0; id < PROVIDERS; id++) {
        p->one[id].id = id;
        named = named || args_given(a, provider_facts[id].url_flag) ||
                args_given(a, provider_facts[id].key_flag);
    }
    const char *preset = args_text(a, "provider");
    const bool has_details = args_given(a, "base-url") || args_given(a, "key-file");
    if (has_details && (!preset || strcmp(preset, "none") == 0))
        return refuse(c, "--base-url and --key-file need --provider NAME");
    if (preset && named)
        return refuse(c, "--provider takes --base-url and --key-file, and no flags of another "
                         "provider. Add more later, with 'holdfastctl provider add'");
    if (preset)
        return read_preset(c, a, asks, p);
    for (enum provider_id id = 0; rv == CTL_OK && id < PROVIDERS; id++) {
        rv = id == PROVIDER_LOCAL ? read_local(c, a, asks, named, p)
                                  : read_cloud(c, a, asks, named, &p->one[id]);
        if (rv == CTL_OK)
            rv = check_clear_text(c, &p->one[id]);
        any = any || p->one[id].used;
    }
    p->shares = asks && !named && !p->authorities;
    if (rv != CTL_OK || any)
        return rv;
    if (p->shares)
        return read_preset(c, a, asks, p);
    if (args_given(a, "container"))
        return refuse(c, "no provider: start the container with -e OPENAI_API_KEY or "
                         "-e ANTHROPIC_API_KEY, or give --local-url behind the image's name");
    return refuse(c, "no provider: set $OPENAI_API_KEY or $ANTHROPIC_API_KEY, or give --local-url. "
                     "sudo drops these variables, unless you call it as "
                     "'sudo --preserve-env=OPENAI_API_KEY,ANTHROPIC_API_KEY'. For any other "
                     "provider, give --provider NAME, or --provider none");
}
