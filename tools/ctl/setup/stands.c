/* SPDX-License-Identifier: Apache-2.0
 * Reads from edge.conf how the edge is called and whom it calls. The file may have been edited.
 */
#include "proto/base/typed.h"
#include "tools/ctl/setup/document.h"
#include "tools/ctl/setup/setup.h"

/* The dashboard's URL has the name by which other machines know this one. */
static int read_urls(struct base_conf *conf, struct setup_stands *out, char *why)
{
    char host[REACH_HOST_MAX] = "127.0.0.1", known[REACH_HOST_MAX];
    uint16_t port = 8443; /* the edge's defaults */
    if (base_conf_get(conf, "edge", "listen") &&
        base_conf_address(conf, "edge", "listen", host, sizeof host, &port, why) != 0)
        return -1;
    const char *cert = base_conf_get(conf, "tls", "cert"), *web = base_conf_get(conf, "web", "url");
    const char *own = reach_local(host);
    const bool named =
        !reach_is_localhost(host) && web && reach_host_of(web, known) && !reach_is_localhost(known);
    out->own_url = reach_address(cert ? "https://" : "http://", own, port);
    out->url = reach_address(cert ? "https://" : "http://", named ? known : own, port);
    out->own_ca = cert && strncmp(cert, "certs/edge-", 11) == 0;
    out->any_address = reach_is_any(host) && !named;
    const char *web_cert = base_conf_get(conf, "web", "cert");
    out->web_own_ca = web_cert && strncmp(web_cert, "certs/edge-", 11) == 0;
    const char *public = base_conf_get(conf, "web", "api_url");
    if (public) { /* A proxy shows clients a certificate of its own. */
        out->own_ca = out->own_ca && !base_conf_get(conf, "edge", "trusted_proxies");
        out->url = disk_format("%s", public);
    }
    return base_conf_bool(conf, "web", "forwarded", &out->forwarded, why);
}

static bool is_listed(const struct setup_stands *stands, const char *name)
{
    JSON_EACH (row, stands->providers)
        if (strcmp(setup_text(row, "name"), name) == 0)
            return true;
    return false;
}

static void read_providers(struct ctl *c, struct base_conf *conf, struct setup_stands *out)
{
    const char *section;
    for (unsigned i = 0; (section = base_conf_section(conf, i)) != NULL; i++) {
        const char *name = base_conf_name(section, "provider");
        const char *url = name ? base_conf_get(conf, section, "base_url") : NULL;
        if (!url || is_listed(out, name))
            continue;
        const struct provider_preset *preset = provider_preset_named(name);
        if (preset && !out->example_model)
            out->example_model = preset->example_model;
        if (preset && preset->self_hosted)
            out->has[PROVIDER_LOCAL] = true;
        yyjson_mut_val *row = out_row(c, out->providers);
        out_text(c, row, "name", name);
        out_text(c, row, "base_url", url);
        for (enum provider_id id = 0; id < PROVIDERS; id++)
            out->has[id] = out->has[id] || strcmp(name, provider_facts[id].preset->name) == 0;
    }
}

void setup_add_shared_stands(struct setup *s, struct setup_stands *out)
{
    struct ctl c = {.config = s->place.dir, .timeout_ms = s->c->timeout_ms, .doc = s->c->doc};
    struct proto_providers_row stored;
    struct base_conf *conf = NULL;
    struct vault key;
    char why[VAULT_ERROR], error[BASE_CONF_ERROR];
    if (vault_read(&key, disk_path(s->place.dir, DOCUMENT_KEY_FILE).text, why) < 0)
        return;
    if (ctl_open(&c, false) == CTL_OK && document_get(&c, &stored) == CTL_OK) {
        char *text = providers_open(&key, stored.version, stored.sealed);
        if (text && base_conf_parse(&conf, "document", text, error) == 0)
            read_providers(s->c, conf, out);
        out->has_no_provider = yyjson_mut_arr_size(out->providers) == 0;
        base_conf_free(conf);
        base_typed_free(text);
    }
    vault_wipe(&key);
    ctl_close(&c);
}

bool setup_has_other_edges(const struct setup *s)
{
    return setup_joins(s) || setup_is_edge_only(s) || disk_has(s->place.dir, "certs/edge-2.pem") ||
           place_next_edge(&s->place) > PLACE_FIRST_ADDED_EDGE;
}

int setup_read_stands(struct setup *s, struct setup_stands *out)
{
    struct base_conf *conf = NULL;
    char why[BASE_CONF_ERROR];
    *out = (struct setup_stands){.providers = yyjson_mut_arr(s->c->doc)};
    if (!disk_has(s->place.dir, "edge.conf"))
        return CTL_OK;
    if (base_conf_load(&conf, disk_path(s->place.dir, "edge.conf").text, why) != 0)
        return ctl_fail(s->c, CTL_USAGE, "config", "%s", why);
    const int rv = read_urls(conf, out, why);
    read_providers(s->c, conf, out);
    base_conf_free(conf);
    return rv == 0 ? CTL_OK : ctl_fail(s->c, CTL_USAGE, "config", "%s", why);
}
