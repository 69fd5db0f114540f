/* SPDX-License-Identifier: Apache-2.0 */
#include "tools/ctl/grow/edge_folder.h"

#include "proto/base/typed.h"
#include "tools/ctl/host/ini.h"
#include "tools/ctl/host/reach.h"
#include "tools/ctl/setup/named_files.h"

#include <fnmatch.h>
#include <stdlib.h>

#define VARIABLES "providers.env"

/* An added edge is one of several, so it can take its time to stop. */
enum { DRAIN_DELAY_MS = 5000, DRAIN_MS = 15 * 60 * 1000 };

/* ---- edge.conf ---- */

static bool is_admin_section(const char *section)
{
    return fnmatch("@(web|people|courier|billing)", section, FNM_EXTMATCH) == 0 ||
           base_conf_name(section, "sso") != NULL;
}

/* Two edges cannot serve their metrics at one address. */
static bool has_taken_address(const struct edge_folder *f)
{
    char host[REACH_HOST_MAX];
    uint16_t port;
    const char *address = base_conf_get(f->conf, "edge", "metrics");
    if (!address)
        return false;
    if (f->same_machine || !base_address_split(address, host, sizeof host, &port))
        return true;
    return !reach_is_localhost(host) && !reach_is_any(host);
}

static void leave_out(struct ctl *c, const struct edge_folder *f, struct ini *ini)
{
    const char *section;
    if (has_taken_address(f)) {
        yyjson_mut_arr_add_str(c->doc, f->left_out, "[edge] metrics");
        ini_apply(ini, (struct ini_edit){.section = "edge", .key = "metrics"});
    }
    for (unsigned i = 0; (section = base_conf_section(f->conf, i)) != NULL; i++) {
        if (!is_admin_section(section))
            continue;
        yyjson_mut_arr_add_strcpy(c->doc, f->left_out, disk_format("[%s]", section).text);
        ini_apply(ini, (struct ini_edit){.section = section});
    }
    ini_apply(ini, (struct ini_edit){.section = "tls"});
}

/* Returns the larger of `least` and the value that the first edge has for this key of [edge]. */
static struct disk_path at_least(const struct edge_folder *f, const char *key, int64_t least)
{
    char why[BASE_CONF_ERROR];
    int64_t value = least;
    if (base_conf_int(f->conf, "edge", key, least, INT64_MAX, &value, why) != 0)
        value = least;
    return disk_format("%lld", (long long)value);
}

static void set(struct ini *ini, const char *section, const char *key, const char *value)
{
    ini_apply(ini, (struct ini_edit){section, key, value});
}

static void give_own_settings(const struct edge_folder *f, struct ini *ini)
{
    if (f->tls) {
        set(ini, "tls", "key", disk_format("certs/%s-web.key", f->name.text).text);
        set(ini, "tls", "cert", disk_format("certs/%s-web.crt", f->name.text).text);
    }
    if (f->any_address)
        set(ini, "edge", "name_has_address", "true");
    if (f->trusted_proxies)
        set(ini, "edge", "trusted_proxies", f->trusted_proxies);
    set(ini, "edge", "listen", f->listen.text);
    set(ini, "edge", "drain_delay_ms", at_least(f, "drain_delay_ms", DRAIN_DELAY_MS).text);
    set(ini, "edge", "drain_timeout_ms", at_least(f, "drain_timeout_ms", DRAIN_MS).text);
    set(ini, "ledger", "cluster", "cluster.conf");
    set(ini, "ledger", "ca", "certs/client-ca.crt");
    set(ini, "ledger", "cert", disk_format("certs/%s.pem", f->name.text).text);
}

/* Comments are not copied, because they can hold old secrets. */
static int write_edge_conf(struct ctl *c, const struct edge_folder *f)
{
    struct ini ini;
    struct disk_text text;
    ini_open_settings(&ini, f->conf);
    leave_out(c, f, &ini);
    give_own_settings(f, &ini);
    char *settings = ini_text(&ini);
    ini_close(&ini);
    disk_print(disk_text_open(&text), "; %s: an edge without a node.\n\n%s", f->name.text,
               settings);
    const int rv = disk_write(c, f->dir.text, "edge.conf", disk_text_close(&text), 0600);
    base_typed_free(text.p);
    base_typed_free(settings);
    return rv;
}

/* ---- what the new edge.conf names ---- */

static bool names_variable(struct base_conf *conf, const char *variable)
{
    struct base_conf_entry entry;
    for (unsigned i = 0; base_conf_entry(conf, i, &entry); i++)
        if (fnmatch("*_env", entry.key, 0) == 0 &&
            strcmp(base_conf_get(conf, entry.section, entry.key), variable) == 0)
            return true;
    return false;
}

/* The file of variables may also have the secrets of Stripe, the mail server and sign-in. */
static int copy_variables(struct ctl *c, const struct edge_folder *f, struct base_conf *conf)
{
    char why[BASE_TYPED_WHY], *save = NULL;
    struct disk_text kept;
    const struct disk_path path = disk_path(f->from, VARIABLES);
    char *text = base_typed_read_loose(path.text, DISK_FILE_MAX, NULL, why);
    if (!text)
        return ctl_fail(c, CTL_USAGE, "files", "%s: %s", path.text, why);
    FILE *out = disk_text_open(&kept);
    for (char *line = strtok_r(text, "\n", &save); line; line = strtok_r(NULL, "\n", &save)) {
        line += strspn(line, " \t");
        if (line[0] == '#' || line[0] == ';' || !strchr(line, '='))
            continue;
        const struct disk_path name = disk_format("%.*s", (int)strcspn(line, " \t="), line);
        if (names_variable(conf, name.text))
            disk_print(out, "%s\n", line);
        else
            yyjson_mut_arr_add_strcpy(c->doc, f->left_out, disk_format("$%s", name.text).text);
    }
    const int rv = disk_write(c, f->dir.text, VARIABLES, disk_text_close(&kept), 0600);
    base_typed_free(kept.p);
    base_typed_free(text);
    return rv;
}

static int copy_named(struct ctl *c, const struct edge_folder *f)
{
    struct base_conf *conf = NULL;
    char why[BASE_CONF_ERROR];
    if (base_conf_load(&conf, disk_path(f->dir.text, "edge.conf").text, why) != 0)
        return ctl_fail(c, CTL_USAGE, "config", "%s", why);
    const struct named_files files = {f->from, f->dir.text, f->not_copied};
    int rv = named_files_copy(c, &files, "edge.conf");
    if (rv == CTL_OK && disk_has(f->from, VARIABLES))
        rv = copy_variables(c, f, conf);
    base_conf_free(conf);
    return rv;
}

/* ---- the folder ---- */

static int write_ctl_conf(struct ctl *c, const struct edge_folder *f)
{
    const struct disk_path text =
        disk_format("; This is enough for 'holdfastctl status'. An edge has no operator token.\n"
                    "[ledger]\n"
                    "cluster = cluster.conf\n"
                    "ca = certs/client-ca.crt\n"
                    "cert = certs/%s.pem\n",
                    f->name.text);
    return disk_write(c, f->dir.text, "ctl.conf", text.text, 0600);
}

int edge_folder_write(struct ctl *c, const struct edge_folder *f)
{
    int rv = disk_folders(c, f->dir.text);
    if (rv == CTL_OK)
        rv = write_edge_conf(c, f);
    if (rv == CTL_OK)
        rv = copy_named(c, f);
    if (rv == CTL_OK)
        rv = disk_copy(c, f->from, f->dir.text, "certs/web-ca.crt");
    if (rv == CTL_OK)
        rv = write_ctl_conf(c, f);
    if (rv == CTL_OK)
        rv = disk_write(c, f->dir.text, PLACE_EDGE_ONLY, "This installation has no node.\n", 0600);
    return rv;
}
