/* SPDX-License-Identifier: Apache-2.0
 * A second setup can only add a provider or change the proxy. This says which of its flags and keys
 * were left aside, and how these things are changed instead.
 */
#include "proto/base/conf.h"
#include "proto/base/typed.h"
#include "tools/ctl/setup/document.h"
#include "tools/ctl/setup/setup.h"

#include <stdlib.h>

static const struct way {
    const char *flag;
    const char *command; /* NULL: `what` is edited in edge.conf */
    const char *what;
} ways[] = {
    {"org", "org create --name NAME --credit-line unlimited", .what = "to add an organisation"},
    {"budget", "budget put --budget \"#1\" --limit DOLLARS", .what = "to change it"},
    {"owner", "member invite --role owner --email ADDRESS", .what = "to add an owner"},
    {"provider", "provider add NAME", .what = "to add a provider"},
    {"key-file", "provider set NAME --key-file FILE", .what = "to change a provider's key"},
    {"base-url", "provider set NAME --base-url URL --key-file FILE", .what = "to change its URL"},
    {"openai-url", .what = "base_url of [provider openai]"},
    {"anthropic-url", .what = "base_url of [provider anthropic]"},
    {"local-url", .what = "base_url of [provider local]"},
    {"openai-key-file", .what = "api_key_file of [provider openai]"},
    {"anthropic-key-file", .what = "api_key_file of [provider anthropic]"},
    {"local-key-file", .what = "api_key_file of [provider local]"},
    {"local-model", .what = "a [route MODEL] with provider = local"},
    {"local-price", "price set MODEL --input DOLLARS --output DOLLARS",
     .what = "to change a price"},
    {"listen", "expose --host NAME --listen ADDRESS", .what = "to serve other machines"},
    {"host", "expose --host NAME", .what = "to serve other machines under that name"},
    {"container", .what = "listen of [edge] and [web], and forwarded of [web]"},
    {"plain-http", .what = "[tls]"},
    {"port", .what = "listen of [edge]"},
    {"web-port", .what = "listen and url of [web] (url in ctl.conf, too)"},
    {"ledger-port", "status", .what = "the node's ports are in cluster.conf; to see them"},
    {"join", "cluster status", .what = "this machine has a node already; to see its cluster"},
};

static struct disk_path values_of(const struct setup *s, const char *flag)
{
    struct disk_path out;
    struct proto_text t = proto_text_over(out.text, sizeof out.text);
    const bool repeats = strcmp(flag, "host") == 0 || strcmp(flag, "local-model") == 0;
    const char *text = args_text(s->a, flag);
    proto_text_put(&t, "=");
    proto_text_put(&t, text && !repeats ? text : "");
    for (unsigned at = 0; repeats && (text = args_next(s->a, flag, &at)) != NULL;) {
        proto_text_put(&t, text);
        proto_text_put(&t, " ");
    }
    return out;
}

yyjson_mut_val *setup_flags(struct setup *s)
{
    yyjson_mut_val *flags = yyjson_mut_obj(s->c->doc);
    for (const struct way *w = ways; w < ways + sizeof ways / sizeof *ways; w++)
        if (args_given(s->a, w->flag))
            out_text(s->c, flags, w->flag, values_of(s, w->flag).text);
    return flags;
}

static bool is_flag_of(enum provider_id id, const char *flag)
{
    const struct provider_facts *f = &provider_facts[id];
    return strcmp(flag, f->key_flag) == 0 || strcmp(flag, f->url_flag) == 0;
}

static bool is_applied(const struct setup *s, const char *flag)
{
    for (enum provider_id id = 0; id < PROVIDERS; id++)
        if (s->added[id] && is_flag_of(id, flag))
            return true;
    return false;
}

void setup_note_added_flags(struct setup *s)
{
    yyjson_mut_val *flags = yyjson_mut_obj_get(s->record, "flags");
    for (const struct way *w = ways; w < ways + sizeof ways / sizeof *ways; w++)
        if (args_given(s->a, w->flag) && is_applied(s, w->flag))
            out_text(s->c, flags, w->flag, values_of(s, w->flag).text);
}

static void add(struct setup *s, yyjson_mut_val *list, const char *prefix, const char *name,
                struct disk_text *how)
{
    char *text = disk_text_close(how);
    yyjson_mut_val *row = out_row(s->c, list);
    out_text(s->c, row, "given", disk_format("%s%s", prefix, name).text);
    out_text(s->c, row, "how", text);
    free(text);
}

/* ---- a provider that edge.conf lacks ---- */

static void print_provider(FILE *out, const struct setup *s, enum provider_id id)
{
    const struct provider_facts *f = &provider_facts[id];
    const char *url = args_text(s->a, f->url_flag);
    if (!url)
        url = f->preset->base_url;
    const bool lacks_version = id == PROVIDER_ANTHROPIC && !strstr(url, "/v1");
    disk_print(out,
               "add [provider %s] and a [route] to %s/edge.conf. Put the key into keys/%s beside "
               "it, with the owner of batches.token and the mode 600. Add these lines:\n"
               "[provider %s]\nbase_url = %s%s\napi_key_file = keys/%s\n",
               f->preset->name, s->place.dir, f->preset->name, f->preset->name, url,
               lacks_version ? "/v1" : "", f->preset->name);
    if (id == PROVIDER_ANTHROPIC)
        disk_print(out, "kind = anthropic\n");
}

/* As at a first setup, Anthropic gets Claude, and OpenAI every model without a route of its own. */
static void print_route(FILE *out, struct base_conf *conf, enum provider_id id)
{
    const char *route = id == PROVIDER_ANTHROPIC ? "route claude-*" : "route *";
    const char *name = provider_facts[id].preset->name,
               *before = base_conf_get(conf, route, "provider");
    const char *price = base_conf_get(conf, route, "price_model");
    if (before && strcmp(before, "anthropic") == 0 &&
        !base_conf_get(conf, "route claude-*", "provider"))
        disk_print(out, "[route claude-*]\nprovider = anthropic\n");
    if (before)
        disk_print(out, "    In [%s], change 'provider = %s' to 'provider = %s'.\n", route, before,
                   name);
    else
        disk_print(out, "[%s]\nprovider = %s\n", route, name);
    if (price)
        disk_print(out, "    Delete 'price_model = %s' there, or all its models get that price.\n",
                   price);
    disk_print(out, "    Then reload the edge");
}

/* Opens `how`, and writes the lines that add the provider. False: edge.conf has it, or is unreadable. */
static bool tell_how_to_add(const struct setup *s, enum provider_id id, struct disk_text *how)
{
    char error[BASE_CONF_ERROR];
    struct base_conf *conf;
    const struct disk_path words = disk_format("provider add %s", provider_facts[id].preset->name);
    if (setup_shares(s)) {
        disk_print(disk_text_open(how), "to add this provider (or with 'set', to change it): %s",
                   place_command(&s->place, words.text).text);
        return true;
    }
    if (base_conf_load(&conf, disk_path(s->place.dir, "edge.conf").text, error) != 0)
        return false;
    const bool lacks = !base_conf_get(
        conf, disk_format("provider %s", provider_facts[id].preset->name).text, "base_url");
    if (lacks) {
        FILE *out = disk_text_open(how);
        if (disk_has(s->place.dir, DOCUMENT_TOKEN_FILE))
            disk_print(out, "to add this provider: %s\n    Or by hand: ",
                       place_command(&s->place, words.text).text);
        print_provider(out, s, id);
        print_route(out, conf, id);
        if (setup_has_other_edges(s))
            disk_print(out, ". Do the same for each other edge");
    }
    base_conf_free(conf);
    return lacks;
}

/* ---- the list ---- */

static void tell_way(const struct setup *s, const struct way *w, struct disk_text *how)
{
    for (enum provider_id id = 0; id < PROVIDER_LOCAL; id++)
        if (is_flag_of(id, w->flag) && tell_how_to_add(s, id, how))
            return;
    if (w->command)
        disk_print(disk_text_open(how), "%s: %s", w->what,
                   place_command(&s->place, w->command).text);
    else
        disk_print(disk_text_open(how), "in %s/edge.conf, edit %s. Then reload the edge",
                   s->place.dir, w->what);
}

static void check_variable(struct setup *s, yyjson_mut_val *list, enum provider_id id)
{
    const struct provider_facts *f = &provider_facts[id];
    char why[BASE_TYPED_WHY];
    struct disk_text how;
    const struct disk_path file = disk_path(disk_path(s->place.dir, "keys").text, f->preset->name);
    char *given = base_typed_key(getenv(f->preset->key_variable), why);
    char *kept = base_typed_key_file(file.text, DISK_FILE_MAX, why);
    const bool is_shared = setup_shares(s) && !kept; /* A container gives it at each start. */
    const bool is_providers_key = given && given[0] && strncmp(given, "sk-hf-", 6) != 0;
    if (is_providers_key && !is_shared && (!kept || strcmp(given, kept) != 0)) {
        if (kept)
            disk_print(disk_text_open(&how), "%s has another key: edit it, and reload the edge",
                       file.text);
        else if (!tell_how_to_add(s, id, &how))
            disk_print(disk_text_open(&how),
                       "check [provider %s] and its key in %s/edge.conf, and reload the edge",
                       f->preset->name, s->place.dir);
        add(s, list, "$", f->preset->key_variable, &how);
    }
    base_typed_free(given);
    base_typed_free(kept);
}

static bool is_as_before(const struct setup *s, const char *flag)
{
    const char *budget = setup_text(s->c->out, "budget");
    int64_t nanos = 0;
    if (strcmp(flag, "join") == 0 && setup_is_edge_only(s))
        return true; /* setup_check_join() has compared the folders. */
    if (strcmp(flag, "budget") == 0)
        return proto_money_parse(proto_str_of(budget), &nanos) == 0 &&
               nanos == args_number(s->a, flag);
    return strcmp(values_of(s, flag).text,
                  setup_text(yyjson_mut_obj_get(s->record, "flags"), flag)) == 0;
}

void setup_list_unapplied(struct setup *s)
{
    yyjson_mut_val *list = out_list(s->c, "not_applied"), *same = out_list(s->c, "given_before");
    if (s->found == PLACE_NOTHING)
        return;
    for (const struct way *w = ways; w < ways + sizeof ways / sizeof *ways; w++) {
        struct disk_text how;
        if (!args_given(s->a, w->flag) || is_applied(s, w->flag))
            continue;
        if (is_as_before(s, w->flag)) { /* a container gives its flags at each start */
            if (s->found == PLACE_INSTALLED)
                yyjson_mut_arr_add_str(s->c->doc, same, w->flag);
            continue;
        }
        tell_way(s, w, &how);
        add(s, list, "--", w->flag, &how);
    }
    for (enum provider_id id = 0; id < PROVIDERS; id++)
        if (provider_facts[id].preset->key_variable &&
            !args_given(s->a, provider_facts[id].key_flag))
            check_variable(s, list, id);
}
