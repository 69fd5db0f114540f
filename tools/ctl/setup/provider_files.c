/* SPDX-License-Identifier: Apache-2.0
 * Writes the providers of a new installation: as sections of edge.conf with their keys in keys/, or
 * as the first version of the shared document.
 */
#include "proto/base/str.h"
#include "proto/base/typed.h"
#include "proto/net/pem.h"
#include "proto/provider/sections.h"
#include "proto/secret/providers_key.h"
#include "tools/ctl/setup/providers.h"

#define LOCAL_AUTHORITIES "local-ca.crt"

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
        if (p->one[id].key[0] && !p->shares)
            rv = disk_write(c, keys.text, provider_facts[id].preset->name, line, 0600);
    }
    explicit_bzero(line, sizeof line);
    return rv == CTL_OK && p->authorities ? write_authorities(c, p->authorities, keys.text) : rv;
}

static struct section *add_provider(struct sections *all, const char *name, const char *kind,
                                    const struct provider *one, bool shares)
{
    char id_secret[PROVIDERS_ID_SECRET_TEXT];
    struct section *s = sections_add(all, &schema_provider, name);
    section_set(s, "base_url", one->url);
    section_set(s, "kind", kind);
    if (!shares) {
        if (one->key[0])
            section_setf(s, "api_key_file", "keys/%s", name);
        return s;
    }
    if (one->key[0])
        section_set(s, "api_key", one->key);
    providers_id_secret(id_secret);
    section_set(s, "id_secret", id_secret);
    explicit_bzero(id_secret, sizeof id_secret);
    return s;
}

/* The edge trusts a server of a known kind to stop at a close, and Ollama's cloud never. For any other
 * server, only --local-url says that it is the operator's own. */
static bool is_own_unknown_server(const struct providers *p)
{
    for (unsigned i = 0; i < p->n_models; i++)
        if (provider_is_ollama_cloud(p->one[PROVIDER_LOCAL].url, p->model[i]))
            return false;
    return p->server.kind == NULL;
}

static void add_providers(struct sections *all, const struct providers *p)
{
    const char *const kinds[PROVIDERS] = {
        [PROVIDER_ANTHROPIC] = "anthropic", [PROVIDER_LOCAL] = p->server.kind};
    for (enum provider_id id = 0; id < PROVIDERS; id++) {
        if (!p->one[id].used)
            continue;
        struct section *s =
            add_provider(all, provider_facts[id].preset->name, kinds[id], &p->one[id], p->shares);
        if (id == PROVIDER_LOCAL && p->authorities)
            section_set(s, "ca", "keys/" LOCAL_AUTHORITIES);
        if (id == PROVIDER_LOCAL && is_own_unknown_server(p))
            section_set(s, "bills_all", "false");
    }
}

static struct section *add_route(struct sections *all, const char *model, const char *provider)
{
    struct section *s = sections_add(all, &schema_route, model);
    section_set(s, "provider", provider);
    return s;
}

/* Ollama also serves MODEL:latest as MODEL. Both names get one price row, so that budgets and
 * reports see one model. */
static void add_untagged_route(struct sections *all, const char *model, const char *provider)
{
    if (!base_ends_with(model, PROVIDER_OLLAMA_TAG))
        return;
    const int n = (int)(strlen(model) - strlen(PROVIDER_OLLAMA_TAG));
    const struct disk_path untagged = disk_format("%.*s", n, model);
    if (n > 0 && !sections_find(all, &schema_route, untagged.text))
        section_set(add_route(all, untagged.text, provider), "price_model", model);
}

static void add_local_models(struct sections *all, const struct providers *p, const char *provider)
{
    const char *kind = p->server.kind;
    if (!kind)
        kind = provider;
    for (unsigned i = 0; i < p->n_models; i++)
        (void)add_route(all, p->model[i], provider);
    for (unsigned i = 0; i < p->n_models && strcmp(kind, "ollama") == 0; i++)
        add_untagged_route(all, p->model[i], provider);
}

static void add_routes(struct sections *all, const struct providers *p)
{
    enum provider_id rest = PROVIDER_ANTHROPIC;
    if (p->one[PROVIDER_OPENAI].used)
        rest = PROVIDER_OPENAI;
    else if (p->one[PROVIDER_LOCAL].used)
        rest = PROVIDER_LOCAL;
    if (!p->one[rest].used)
        return;
    add_local_models(all, p, "local");
    if (p->one[PROVIDER_ANTHROPIC].used && (rest != PROVIDER_ANTHROPIC || p->shares))
        (void)add_route(all, "claude-*", "anthropic");
    struct section *any = add_route(all, "*", provider_facts[rest].preset->name);
    if (rest != PROVIDER_LOCAL)
        return;
    section_comment(any, "all of them have one price, and one name in reports");
    section_comment(any, "delete this price before the route goes to a paid provider");
    section_set(any, "price_model", PROVIDER_LOCAL_ROW);
}

/* It gets the routes that `provider add` gives to a first provider. */
static void add_preset(struct sections *all, const struct providers *p)
{
    const char *name = p->preset->name, *kind = name;
    if (strcmp(name, "other") == 0 || provider_preset_is_plain(p->preset))
        kind = NULL; /* The edge may know its host. */
    if (p->server.kind)
        kind = p->server.kind;
    struct section *s = add_provider(all, name, kind, &p->of_preset, true);
    if (p->preset->new_dialects &&
        (provider_preset_is_plain(p->preset) || strcmp(p->of_preset.url, p->preset->base_url) == 0))
        section_set(s, "dialects", p->preset->new_dialects);
    section_set(s, "trust_cost", provider_preset_trust_cost(p->preset, p->of_preset.url));
    add_local_models(all, p, name);
    struct proto_str models = proto_str_of(p->preset->models ? p->preset->models : "");
    while (models.n > 0) {
        const struct proto_str model = proto_plain_item(&models, " ");
        (void)add_route(all, disk_format("%.*s", (int)model.n, model.p).text, name);
    }
    /* This route has no local price, because Ollama also serves cloud models, which are billed. */
    (void)add_route(all, "*", name);
}

/* Prints the sections below a comment, and closes them. */
static int print(struct ctl *c, FILE *f, const char *comment, struct sections *all)
{
    char *text = sections_text(all, SECTIONS_WITH_SECRETS);
    sections_close(all);
    if (!text)
        return ctl_fail(c, CTL_USAGE, "usage", "%s", all->error);
    disk_print(f, "%s%s", comment, text);
    base_typed_free(text);
    return CTL_OK;
}

int providers_print(struct ctl *c, FILE *f, const struct providers *p)
{
    struct sections all = {0};
    add_providers(&all, p);
    if (p->shares) {
        add_routes(&all, p);
        if (p->preset)
            add_preset(&all, p);
        return print(c, f, "", &all);
    }
    const int rv =
        print(c, f, "\n; Where calls go. A key is read from its file, never from here.\n", &all);
    if (rv != CTL_OK)
        return rv;
    add_routes(&all, p);
    return print(c, f, "\n; Which provider serves which model; * takes every other one.\n", &all);
}
