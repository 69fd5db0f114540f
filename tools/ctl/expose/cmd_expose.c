/* SPDX-License-Identifier: Apache-2.0
 * holdfastctl expose (expose.h): plan, check, write the files, reload the edge, report.
 */
#include "tools/ctl/expose/expose.h"

#include "proto/base/clock.h"
#include "proto/base/file.h"
#include "proto/base/typed.h"
#include "tools/ctl/grow/handover.h"
#include "tools/ctl/host/ini.h"
#include "tools/ctl/host/owner.h"
#include "tools/ctl/host/rights.h"
#include "tools/ctl/host/units.h"

#include <fnmatch.h>
#include <libgen.h>
#include <stdlib.h>
#include <unistd.h>

enum { EDITS_MAX = 16, START_MS = 30000, POLL_US = 50000 };

/* What edge.conf has beside the addresses. */
struct others {
    bool uses_variables; /* Only the edge's service may have them. */
    bool courier_repeats_url, has_sso, has_billing;
};

static struct others read_others(const struct expose *e)
{
    struct others o = {0};
    struct base_conf *conf;
    struct base_conf_entry entry;
    char why[BASE_CONF_ERROR];
    if (base_conf_load(&conf, disk_path(e->place.dir, "edge.conf").text, why) != 0)
        return o;
    for (unsigned i = 0; base_conf_entry(conf, i, &entry); i++) {
        o.uses_variables |= fnmatch("*_env", entry.key, 0) == 0;
        o.has_sso |= base_conf_name(entry.section, "sso") != NULL;
        o.has_billing |= strcmp(entry.section, "billing") == 0;
    }
    const char *url = base_conf_get(conf, "courier", "url");
    o.courier_repeats_url = url && strcmp(url, e->before.web.url) == 0;
    base_conf_free(conf);
    return o;
}

bool expose_uses_variables(const struct place *place)
{
    return read_others(&(struct expose){.place = *place}).uses_variables;
}

bool expose_has_grown(const struct place *place, yyjson_mut_val *record)
{
    return setup_text(record, "node")[0] || disk_has(place->dir, "certs/edge-2.pem");
}

/* ---- the files ---- */

static const char *or_removed(const struct disk_path *value)
{
    return value->text[0] ? value->text : NULL;
}

static int write_edge_conf(struct expose *e, const char *as, const char *listen)
{
    const struct disk_path api = reach_address("", listen, e->api_port);
    const struct disk_path web = reach_address("", listen, e->web_port);
    const bool forwarded = e->in_container && e->mode == EXPOSE_OFF;
    struct ini_edit edits[EDITS_MAX] = {{0}}, *edit = edits;
    *edit++ = (struct ini_edit){"edge", "listen", api.text};
    if (e->has_web) {
        *edit++ = (struct ini_edit){"web", "listen", web.text};
        *edit++ = (struct ini_edit){"web", "url", e->url.text};
        *edit++ = (struct ini_edit){"web", "api_url", or_removed(&e->api_url)};
        *edit++ = (struct ini_edit){"web", "key", or_removed(&e->key)};
        *edit++ = (struct ini_edit){"web", "cert", or_removed(&e->cert)};
        *edit++ = (struct ini_edit){"web", "forwarded", forwarded ? "true" : NULL};
    }
    if (e->trusted_proxies || e->before.proxied)
        *edit++ = (struct ini_edit){"edge", "trusted_proxies", e->trusted_proxies};
    if (read_others(e).courier_repeats_url)
        *edit++ = (struct ini_edit){"courier", "url", NULL};
    if (e->cert.text[0]) {
        *edit++ = (struct ini_edit){"tls", "key", e->key.text};
        *edit = (struct ini_edit){"tls", "cert", e->cert.text};
    } else {
        *edit = (struct ini_edit){.section = "tls"};
    }
    return ini_set(e->c, e->place.dir, "edge.conf", as, edits);
}

int expose_check_draft(struct ctl *c, const struct place *place)
{
    const int rv = owner_run(c, place, "holdfast-edge", "--check", EXPOSE_DRAFT, NULL);
    if (rv == CTL_OK)
        return rv;
    return ctl_fail(c, rv, "config", "nothing was changed, because edge.conf would be wrong. %s",
                    disk_format("%s", c->error).text);
}

/* The running edge must not be stopped for a file that it cannot start with. The draft names no
 * certificate yet, so it listens on loopback. */
static int check_draft(struct expose *e)
{
    if (args_given(e->a, "force") || read_others(e).uses_variables)
        return CTL_OK;
    rights_restore_for_top(&e->place);
    int rv = write_edge_conf(e, EXPOSE_DRAFT, "127.0.0.1");
    if (rv == CTL_OK)
        rv = owner_give_file(e->c, &e->place, disk_path(e->place.dir, EXPOSE_DRAFT).text);
    (void)rights_restore();
    if (rv == CTL_OK)
        rv = expose_check_draft(e->c, &e->place);
    (void)unlink(disk_path(e->place.dir, EXPOSE_DRAFT).text);
    return rv == CTL_OK ? rights_lower(e->c, &e->place) : rv;
}

static char *read_file(const char *dir, const char *name)
{
    return base_file_read(disk_path(dir, name).text, DISK_FILE_MAX, NULL);
}

static int write_files(struct expose *e, bool *changed)
{
    struct setup s = {.c = e->c, .place = e->place, .record = e->record};
    const bool was_untouched = setup_edge_conf_is_noted(&s);
    char *before = read_file(e->place.dir, "edge.conf");
    int rv = CTL_OK;
    if (e->mode == EXPOSE_TLS)
        rv = expose_write_certificate(e);
    rights_restore_for_top(&e->place);
    if (rv == CTL_OK && e->mode == EXPOSE_PROXY)
        rv = expose_write_nginx(e);
    if (rv == CTL_OK && e->has_web)
        rv = INI_SET(e->c, e->place.dir, "ctl.conf", {"web", "url", e->url.text});
    if (rv == CTL_OK)
        rv = write_edge_conf(e, "edge.conf", e->listen);
    if (rv == CTL_OK && was_untouched) {
        setup_note_edge_conf(&s, e->place.dir);
        rv = setup_update_record(&s);
    }
    char *after = read_file(e->place.dir, "edge.conf");
    *changed = !before || !after || strcmp(before, after) != 0;
    free(before);
    free(after);
    return rv;
}

/* ---- the edge ---- */

static bool answers(const struct own_edge *edge, const char *path)
{
    char why[REACH_WHY_MAX];
    const struct disk_path url = disk_format("%s://%s%s", edge->api.cert[0] ? "https" : "http",
                                             edge->api.connect_to + strlen("::"), path);
    char *body = reach_get((struct reach_get){.url = url.text, .own = true}, why);
    const bool ok = body != NULL;
    free(body);
    return ok;
}

static int await_edge(struct expose *e, const struct own_edge *edge, const char *path)
{
    const uint64_t until_ms = base_mono_ms() + START_MS;
    while (!answers(edge, path)) {
        if (base_mono_ms() >= until_ms)
            return ctl_fail(e->c, CTL_UNAVAILABLE, "unavailable",
                            "the files are written, but %s%s does not answer. The edge's log says "
                            "why",
                            edge->api.local_url, path);
        (void)usleep(POLL_US);
    }
    return CTL_OK;
}

static int fail_rejected(struct expose *e)
{
    return ctl_fail(e->c, CTL_UNAVAILABLE, "unavailable",
                    "the files are written, but the edge still has its old settings. The log of "
                    "'holdfastctl run' has the cause. Remove it, and repeat this command");
}

/* A new certificate needs no new process, so even an edge that cannot hand over keeps running. */
static int reload(struct expose *e, bool systemd, const char **done)
{
    if (systemd || keeper_reload(&e->place))
        *done = "reloaded";
    if (systemd)
        return units_reload(e->c);
    if (keeper_last_result(&e->place) == KEEPER_REJECTED)
        return fail_rejected(e);
    return CTL_OK;
}

/* *done is "restarted" for new settings, even though a hand-over usually applies them. */
static int apply(struct expose *e, const struct own_edge *edge, bool changed, const char **done)
{
    const bool systemd = units_active(&e->place);
    if (!systemd && !keeper_is_taken(&e->place))
        return CTL_OK;
    if (!changed && answers(edge, "/healthz"))
        return reload(e, systemd, done);
    const char *path = answers(&e->before, "/readyz") ? "/readyz" : "/healthz";
    int rv = CTL_OK;
    enum keeper_result result = KEEPER_APPLIED;
    if (systemd)
        rv = units_apply(e->c, false);
    else
        result = keeper_apply(&e->place);
    if (result == KEEPER_NO_EDGE)
        return CTL_OK;
    if (result == KEEPER_REJECTED)
        return fail_rejected(e);
    *done = "restarted";
    return rv == CTL_OK ? await_edge(e, edge, path) : rv;
}

/* ---- the report ---- */

static void out_urls(struct ctl *c, const struct own_edge *edge)
{
    if (edge->web.url[0])
        out_text(c, c->out, "url", edge->web.url);
    out_text(c, c->out, "api_url", edge->api.url);
    out_text(c, c->out, "base_url", disk_path(edge->api.url, "v1").text);
    out_text(c, c->out, "local_api_url", edge->api.local_url);
    if (edge->api.ca[0])
        out_text(c, c->out, "ca_file", edge->api.ca);
}

static void report(struct expose *e, const struct own_edge *edge, const char *done)
{
    struct ctl *c = e->c;
    const struct others others = read_others(e);
    const bool moved = strcmp(e->before.web.url, edge->web.url) != 0;
    const bool has_grown = expose_has_grown(&e->place, e->record);
    struct disk_path ports = disk_format("Open the port %u in your firewall", e->api_port);
    if (e->has_web)
        ports = disk_format("Open the ports %u and %u in your firewall", e->api_port, e->web_port);
    const struct disk_path nginx =
        disk_format("Copy %s/" EXPOSE_NGINX_FILE " to /etc/nginx/conf.d/holdfast.conf, and reload "
                    "nginx. For another proxy, see docs/operate/tls.md",
                    e->place.dir);
    const struct {
        bool applies;
        const char *text;
    } steps[] = {
        {!done, "Start or restart the edge"},
        {e->mode == EXPOSE_TLS, ports.text},
        {e->mode == EXPOSE_PROXY, nginx.text},
        {edge->api.ca[0] != '\0', "Give your colleagues ca_file, which their clients must trust"},
        {e->cert_pem != NULL, "Repeat this command whenever the certificate is renewed"},
        {moved && has_grown, "Repeat this command on each other machine that has a node"},
        {moved && others.has_sso, "Change the redirect URI at each identity provider of [sso]"},
        {moved && others.has_billing, "Change the webhook's URL at Stripe"},
    };
    out_urls(c, edge);
    out_text(c, c->out, "edge", done ? done : "not_restarted");
    yyjson_mut_val *next = out_list(c, "next");
    for (size_t i = 0; i < sizeof steps / sizeof *steps; i++)
        if (steps[i].applies)
            handover_step(c, next, steps[i].text);
}

/* ---- the command ---- */

static int read_edge(const struct expose *e, struct own_edge *edge)
{
    char why[BASE_CONF_ERROR];
    if (own_edge_read(edge, e->place.dir, why) != 0)
        return ctl_fail(e->c, CTL_USAGE, "config", "%s", why);
    return CTL_OK;
}

/* Without [web], edge.conf does not have the name by which clients call the edge. */
static int read_changed_edge(const struct expose *e, struct own_edge *edge)
{
    const int rv = read_edge(e, edge);
    if (rv == CTL_OK && !e->has_web) {
        (void)snprintf(edge->api.url, OWN_URL_MAX, "%.*s", OWN_URL_MAX - 1, e->api_url.text);
        memcpy(edge->api.local_url, edge->api.url, OWN_URL_MAX);
    }
    return rv;
}

int expose_restart_edge(struct ctl *c, const struct place *place, bool *done)
{
    struct expose e = {.c = c, .place = *place};
    const char *how = NULL;
    int rv = rights_lower(c, place);
    if (rv == CTL_OK)
        rv = read_edge(&e, &e.before);
    (void)rights_restore();
    if (rv == CTL_OK)
        rv = apply(&e, &e.before, true, &how);
    *done = how != NULL;
    return rv;
}

/* Without --dir, this shows the installation whose ctl.conf the other commands use. */
static int show(struct ctl *c, const struct args *a)
{
    char why[BASE_CONF_ERROR];
    struct ctl_conf conf;
    struct own_edge edge;
    const char *named = args_given(a, "dir") ? args_text(a, "dir") : c->config;
    if (args_given(a, "host") || args_given(a, "proxy") || args_given(a, "off"))
        return ctl_fail(c, CTL_USAGE, "usage", "--show changes nothing, so give it alone");
    if (c->url)
        return CTL_OK;
    const int rc = ctl_conf_load(&conf, named, CTL_CONF_IGNORE_OTHERS, why);
    ctl_conf_close(&conf);
    if (rc != 0)
        return ctl_fail(c, CTL_USAGE, "config", "%s", why);
    if (own_edge_read(&edge, dirname(conf.path), why) != 0)
        return CTL_OK;
    out_urls(c, &edge);
    char *ca = base_file_read(edge.api.ca, DISK_FILE_MAX, NULL);
    if (ca && c->json)
        out_text(c, c->out, "ca", ca);
    free(ca);
    return CTL_OK;
}

int expose_open_place(struct ctl *c, const char *dir, struct place *place, yyjson_mut_val **record)
{
    int lock = -1; /* It is held until the program ends. */
    int rv = place_find(c, dir, place);
    if (rv == CTL_OK)
        rv = place_need_installed(c, place);
    if (rv == CTL_OK)
        rv = rights_lower_or_refuse(c, place);
    if (rv == CTL_OK)
        rv = place_lock(c, place, &lock);
    if (rv == CTL_OK)
        rv = setup_read_record(c, place->dir, record);
    return rv;
}

static int open_place(struct expose *e)
{
    if (args_given(e->a, "url"))
        return ctl_fail(e->c, CTL_USAGE, "usage", "give --host NAME or --proxy URL, and no --url");
    int rv = expose_open_place(e->c, args_text(e->a, "dir"), &e->place, &e->record);
    if (rv == CTL_OK)
        rv = read_edge(e, &e->before);
    (void)rights_restore();
    return rv;
}

static int run(void *ctx, const struct args *a)
{
    struct expose e = {.c = ctx, .a = a};
    struct own_edge after;
    const char *done = NULL;
    bool changed = false;
    if (args_given(a, "show"))
        return show(e.c, a);
    int rv = open_place(&e);
    if (rv == CTL_OK)
        rv = expose_plan(&e);
    if (rv == CTL_OK)
        rv = expose_read_certificate(&e);
    if (rv == CTL_OK)
        rv = rights_lower(e.c, &e.place);
    if (rv == CTL_OK)
        rv = check_draft(&e);
    if (rv == CTL_OK)
        rv = write_files(&e, &changed);
    if (rv == CTL_OK)
        rv = read_changed_edge(&e, &after);
    (void)rights_restore();
    if (rv == CTL_OK)
        rv = apply(&e, &after, changed, &done);
    if (rv == CTL_OK)
        report(&e, &after, done);
    base_typed_free(e.cert_pem);
    base_typed_free(e.key_pem);
    return rv;
}

static const struct args_option options[] = {
    {"host", "NAME", .help = "serve with TLS at this host name or address", ARGS_TEXT(1, 200)},
    {"web-hosts", "A,B", .help = "with --host: additional names for the certificate"},
    {"cert", "FILE",
     .help =
         "your certificate chain (default: issued by the CA from setup, or by certbot for nginx)"},
    {"key", "FILE", .help = "the private key for --cert"},
    {"proxy", "URL",
     .help = "run behind a reverse proxy that serves the dashboard at this URL, which may include "
             "a path",
     ARGS_TEXT(1, 250)},
    {"api-url", "URL", .help = "the URL at which that proxy serves the API (default: URL/api)",
     ARGS_TEXT(1, 250)},
    {"trusted-proxies", "A,B", .help = "the proxy's addresses or ranges (default: loopback)",
     ARGS_TEXT(1, 1000)},
    {"listen", "ADDRESS",
     .help = "the listen address (default: all addresses with --host, otherwise loopback)"},
    {"port", "PORT", .help = "the API port (default: unchanged)", ARGS_NUMBER(1, 65535)},
    {"web-port", "PORT", .help = "the dashboard port (default: unchanged)", ARGS_NUMBER(1, 65535)},
    {"off", .help = "return to serving only this machine, without TLS"},
    {"show", .help = "print the URLs without changing anything"},
    {"force", .help = "do not check the ports and the rest of edge.conf first"},
    {PLACE_DIR_OPTION},
    {0}};
const struct args_command cmd_expose = {
    .name = "expose",
    .summary = "Opens the API and the dashboard to other machines.",
    .run = run,
    .options = options,
    .notes = "The command updates edge.conf and ctl.conf, and reloads the edge. Run it again with "
             "different options to change the settings, or with the same options to reload only "
             "the certificate. See docs/operate/tls.md.",
    .example = "holdfastctl expose --host llm.example.com\n"
               "holdfastctl expose --proxy https://example.com/holdfast"};
