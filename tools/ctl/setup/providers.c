/* SPDX-License-Identifier: Apache-2.0
 * No error quotes a key, nor a text that may be one.
 */
#include "tools/ctl/setup/providers.h"

#include "proto/base/typed.h"
#include "proto/net/pem.h"
#include "tools/ctl/setup/ask.h"
#include "tools/ctl/setup/reach.h"

#include <arpa/inet.h>
#include <fnmatch.h>
#include <stdlib.h>

const struct provider_facts provider_facts[PROVIDERS] = {
    {"openai", "OpenAI", "https://api.openai.com/v1", "openai-url", "openai-key-file",
     "OPENAI_BASE_URL", "OPENAI_API_KEY", "gpt-4o-mini"},
    {"anthropic", "Anthropic", "https://api.anthropic.com/v1", "anthropic-url",
     "anthropic-key-file", "ANTHROPIC_BASE_URL", "ANTHROPIC_API_KEY", "claude-haiku-4-5"},
    {"local", "the local server", NULL, "local-url", "local-key-file", NULL, NULL, NULL}};

#define LOCAL_AUTHORITIES "local-ca.crt"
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
    char url[PROVIDER_URL_MAX], host[REACH_HOST_MAX];
    size_t n = strlen(text);
    base_typed_trim(&text, &n);
    while (n > 0 && text[n - 1] == '/')
        n--;
    if (n + 3 >= sizeof url)
        return refuse(c, "a URL has at most %zu characters", sizeof url - 4);
    (void)snprintf(url, sizeof url, "%.*s", (int)n, text);
    if ((strncmp(url, "http://", 7) != 0 && strncmp(url, "https://", 8) != 0) ||
        !reach_host_of(url, host))
        return refuse(c, "expected a URL with http:// or https://, such as %s",
                      p->id == PROVIDER_LOCAL ? "http://127.0.0.1:11434/v1"
                                              : provider_facts[p->id].url);
    if (!is_visible_ascii(url) || strpbrk(url, ";#\"'\\?@"))
        return refuse(c, "a base URL has no blanks, quotes, ';', '#', '?' or '@'");
    const char *authority = strstr(url, "://") + 3;
    const char *after = authority + strlen(host) + (*authority == '[' ? 2 : 0);
    char *path = NULL;
    const long port = after < url + n && *after == ':' ? strtol(after + 1, &path, 10) : 1;
    if (after > url + n || port < 1 || port > 65535 || (path && *path && *path != '/'))
        return refuse(c, "the host or the port of %s is not valid", url);
    if (fnmatch("*/@(completions|messages|responses|models)", url, FNM_EXTMATCH) == 0)
        return refuse(c, "expected the base URL, which ends before the name of an API: most end "
                         "with /v1");
    if (p->id == PROVIDER_ANTHROPIC && fnmatch("*/v1", url, 0) != 0)
        memcpy(url + n, "/v1", 4); /* as its SDKs do */
    if (!strchr(authority, '/'))
        return refuse(c, "the URL lacks its path: most likely it is %s/v1", url);
    memcpy(p->url, url, sizeof url);
    return CTL_OK;
}

static int read_key(struct ctl *c, const struct args *a, struct provider *p)
{
    const struct provider_facts *f = &provider_facts[p->id];
    const char *file = args_text(a, f->key_flag), *value = variable(f->key_variable);
    char why[BASE_TYPED_WHY];
    if (!file)
        return value ? blame(c, take_key(c, value, p), "$", f->key_variable) : CTL_OK;
    char *text = base_typed_read(file, 2 * sizeof p->key, NULL, why);
    const int rv = text ? take_key(c, text, p) : refuse(c, "the file cannot be read: %s", why);
    base_typed_free(text);
    return blame(c, rv, "--", f->key_flag);
}

/* The edge would refuse it, too. */
static int check_clear_text(struct ctl *c, const struct provider *p)
{
    char host[REACH_HOST_MAX];
    struct in_addr v4;
    if (!p->key[0] || strncmp(p->url, "https://", 8) == 0 || !reach_host_of(p->url, host) ||
        reach_is_loopback(host) ||
        (inet_pton(AF_INET, host, &v4) == 1 && ntohl(v4.s_addr) >> 24 == 127))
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
    return f->url ? take_url(c, f->url, p) : CTL_OK;
}

static int read_cloud(struct ctl *c, const struct args *a, bool asks, bool named,
                      struct provider *p)
{
    const struct provider_facts *f = &provider_facts[p->id];
    char question[128];
    bool wanted = true;
    int rv = CTL_OK;
    (void)snprintf(question, sizeof question, "Use %s, with the key in $%s?", f->title,
                   f->key_variable);
    const bool has_flags = args_given(a, f->key_flag) || args_given(a, f->url_flag);
    if (asks && variable(f->key_variable) && !has_flags)
        rv = ask_yes(c, question, &wanted);
    if (rv == CTL_OK && wanted)
        rv = read_key(c, a, p);
    const bool lacks = rv == CTL_OK && asks && !p->key[0] && (!named || args_given(a, f->url_flag));
    if (lacks && getenv("SUDO_USER") && !variable(f->key_variable))
        (void)fprintf(stderr, "sudo does not pass $%s on. If you have a key, paste it.\n",
                      f->key_variable);
    (void)snprintf(question, sizeof question, "API key of %s (it is not shown)", f->title);
    if (lacks)
        rv = ask_line(c, (struct ask){question, .secret = true, .take = take_key, .ctx = p});
    if (rv == CTL_OK)
        rv = read_url(c, a, p);
    p->used = p->key[0] != '\0';
    if (rv == CTL_OK && !p->used && args_given(a, f->url_flag))
        return refuse(c, "--%s needs a key: set $%s, or give --%s", f->url_flag, f->key_variable,
                      f->key_flag);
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

/* The edge does not read $SSL_CERT_FILE, so it gets a copy. A copy gets no updates, so the system's
 * authorities are tried first. */
static char *get_models(struct providers *p, char why[REACH_WHY_MAX])
{
    const struct provider *local = &p->one[PROVIDER_LOCAL];
    const struct disk_path url = disk_path(local->url, "models");
    bool untrusted = false;
    struct reach_get get = {url.text, local->key[0] ? local->key : NULL, .untrusted = &untrusted};
    char *text = reach_get(get, why);
    get.authorities = untrusted ? variable("SSL_CERT_FILE") : NULL;
    if (get.authorities)
        text = reach_get(get, why);
    if (untrusted)
        (void)snprintf(why, REACH_WHY_MAX,
                       "its certificate is not trusted, or is for another name; $SSL_CERT_FILE "
                       "can name the file of its authority");
    else
        p->authorities = get.authorities;
    return text;
}

/* Asks the server for its models. vLLM and llama.cpp name themselves as their owner. */
static void list_models(struct ctl *c, struct providers *p, char why[REACH_WHY_MAX])
{
    static const char *const kinds[] = {"vllm", "llamacpp"};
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
        for (size_t i = 0; i < sizeof kinds / sizeof *kinds; i++)
            if (yyjson_equals_str(yyjson_obj_get(row, "owned_by"), kinds[i]))
                p->kind = kinds[i];
    }
    yyjson_doc_free(doc);
    free(text);
}

static int read_models(struct ctl *c, const struct args *a, bool asks, struct providers *p)
{
    char why[REACH_WHY_MAX] = "";
    const char *name, *url = p->one[PROVIDER_LOCAL].url;
    int rv = CTL_OK;
    for (unsigned at = 0; rv == CTL_OK && (name = args_next(a, "local-model", &at)) != NULL;)
        rv = blame(c, take_model(c, name, p), "--", "local-model");
    if (rv == CTL_OK)
        list_models(c, p, why);
    if (rv == CTL_OK && p->n_models == 0 && asks) {
        (void)fprintf(stderr, "  %s/models gives no models: %s\n", url, why);
        rv = ask_line(c, (struct ask){"Name of its model", .take = take_model, .ctx = p});
    }
    if (rv == CTL_OK && p->n_models == 0)
        return refuse(c,
                      "%s/models gives no models (%s). Start the server, or name a model with "
                      "--local-model",
                      url, why);
    return rv;
}

static int read_local(struct ctl *c, const struct args *a, bool asks, bool named,
                      struct providers *p)
{
    static const char *const flags[] = {"local-key-file", "local-model", "local-price"};
    struct provider *local = &p->one[PROVIDER_LOCAL];
    int rv = read_url(c, a, local);
    if (rv == CTL_OK && asks && !named)
        rv = ask_line(c, (struct ask){"URL of a local server, such as http://127.0.0.1:11434/v1",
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
    if (rv == CTL_OK && asks && !args_given(a, "local-price"))
        rv = ask_line(
            c, (struct ask){"Price of local models, in dollars for a million tokens: input,output",
                            args_text(a, "local-price"), .take = take_price, .ctx = p});
    return rv;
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
    for (enum provider_id id = 0; rv == CTL_OK && id < PROVIDERS; id++) {
        rv = id == PROVIDER_LOCAL ? read_local(c, a, asks, named, p)
                                  : read_cloud(c, a, asks, named, &p->one[id]);
        if (rv == CTL_OK)
            rv = check_clear_text(c, &p->one[id]);
        any = any || p->one[id].used;
    }
    if (rv != CTL_OK || any)
        return rv;
    if (args_given(a, "container"))
        return refuse(c, "no provider: start the container with -e OPENAI_API_KEY or "
                         "-e ANTHROPIC_API_KEY, or give --local-url behind the image's name");
    return refuse(c, "no provider: set $OPENAI_API_KEY or $ANTHROPIC_API_KEY, or give --local-url. "
                     "sudo drops these variables, unless you call it as "
                     "'sudo --preserve-env=OPENAI_API_KEY,ANTHROPIC_API_KEY'");
}

/* ---- what is written ---- */

static int write_authorities(struct ctl *c, const char *file, const char *dir)
{
    char why[BASE_TYPED_WHY], *pem = pem_text_read(file, DISK_FILE_MAX, why);
    const int rv = pem ? disk_write(c, dir, LOCAL_AUTHORITIES, pem, 0644)
                       : ctl_fail(c, CTL_USAGE, "files", "$SSL_CERT_FILE: %s: %s", file, why);
    base_typed_free(pem);
    return rv;
}

int providers_write_keys(struct ctl *c, const struct providers *p, const char *dir)
{
    const struct disk_path keys = disk_path(dir, "keys");
    char line[PROVIDER_KEY_MAX + 1];
    int rv = disk_folders(c, keys.text);
    for (enum provider_id id = 0; rv == CTL_OK && id < PROVIDERS; id++) {
        (void)snprintf(line, sizeof line, "%s\n", p->one[id].key);
        if (p->one[id].key[0])
            rv = disk_write(c, keys.text, provider_facts[id].name, line, 0600);
    }
    explicit_bzero(line, sizeof line);
    return rv == CTL_OK && p->authorities ? write_authorities(c, p->authorities, keys.text) : rv;
}

void providers_print(FILE *f, const struct providers *p)
{
    const enum provider_id rest = p->one[PROVIDER_OPENAI].used  ? PROVIDER_OPENAI
                                  : p->one[PROVIDER_LOCAL].used ? PROVIDER_LOCAL
                                                                : PROVIDER_ANTHROPIC;
    disk_print(f, "\n; Where calls go. A key is read from its file, never from here.");
    for (enum provider_id id = 0; id < PROVIDERS; id++) {
        const char *name = provider_facts[id].name;
        const char *kind = id == PROVIDER_ANTHROPIC ? name : id == PROVIDER_LOCAL ? p->kind : NULL;
        if (!p->one[id].used)
            continue;
        disk_print(f, "\n[provider %s]\nbase_url = %s\n", name, p->one[id].url);
        if (kind)
            disk_print(f, "kind = %s\n", kind);
        if (p->one[id].key[0])
            disk_print(f, "api_key_file = keys/%s\n", name);
        if (id == PROVIDER_LOCAL && p->authorities)
            disk_print(f, "ca = keys/" LOCAL_AUTHORITIES "\n");
    }
    disk_print(f, "\n; Which provider serves which model; * takes every other one.");
    for (unsigned i = 0; i < p->n_models; i++)
        disk_print(f, "\n[route %s]\nprovider = local\n", p->model[i]);
    if (p->one[PROVIDER_ANTHROPIC].used && rest != PROVIDER_ANTHROPIC)
        disk_print(f, "\n[route claude-*]\nprovider = anthropic\n");
    disk_print(f, "\n[route *]\nprovider = %s\n", provider_facts[rest].name);
    if (rest == PROVIDER_LOCAL)
        disk_print(f, "; all of them have one price, and one name in reports\n"
                      "; delete this price before the route goes to a paid provider\n"
                      "price_model = " PROVIDER_LOCAL_ROW "\n");
}
