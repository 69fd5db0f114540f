/* SPDX-License-Identifier: Apache-2.0 */
#include "tools/ctl/setup/edge_folder.h"

#include "proto/base/typed.h"
#include "tools/ctl/setup/ini.h"
#include "tools/ctl/setup/named_files.h"
#include "tools/ctl/setup/reach.h"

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
static bool is_taken_address(const struct edge_folder *f, const struct base_conf_entry *entry)
{
    char host[REACH_HOST_MAX];
    uint16_t port;
    if (strcmp(entry->section, "edge") != 0 || strcmp(entry->key, "metrics") != 0)
        return false;
    const char *address = base_conf_get(f->conf, "edge", "metrics");
    if (f->same_machine || !base_address_split(address, host, sizeof host, &port))
        return true;
    return !reach_is_loopback(host) && !reach_is_any(host);
}

/* Comments are not copied, because they can hold old secrets. */
static void print_settings(struct ctl *c, const struct edge_folder *f, FILE *out)
{
    struct base_conf_entry entry;
    disk_print(out, "; %s: an edge without a node.\n", f->name.text);
    for (unsigned i = 0; base_conf_entry(f->conf, i, &entry); i++) {
        const bool begins_section = entry.key[0] == '\0';
        const bool for_admins = is_admin_section(entry.section);
        if (for_admins && begins_section)
            yyjson_mut_arr_add_strcpy(c->doc, f->left_out, disk_format("[%s]", entry.section).text);
        if (for_admins || strcmp(entry.section, "tls") == 0)
            continue;
        if (begins_section)
            disk_print(out, "\n[%s]\n", entry.section);
        else if (is_taken_address(f, &entry))
            yyjson_mut_arr_add_str(c->doc, f->left_out, "[edge] metrics");
        else
            disk_print(out, "%s = %s\n", entry.key, entry.value);
    }
    if (f->tls)
        disk_print(out, "\n[tls]\ncert = certs/%s-web.crt\nkey = certs/%s-web.key\n", f->name.text,
                   f->name.text);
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

static int write_edge_conf(struct ctl *c, const struct edge_folder *f)
{
    struct disk_text text;
    print_settings(c, f, disk_text_open(&text));
    int rv = disk_write(c, f->dir.text, "edge.conf", disk_text_close(&text), 0600);
    free(text.p);
    if (rv == CTL_OK && f->any_address)
        rv = INI_SET(c, f->dir.text, "edge.conf", {"edge", "name_has_address", "true"});
    if (rv == CTL_OK && f->trusted_proxies)
        rv = INI_SET(c, f->dir.text, "edge.conf", {"edge", "trusted_proxies", f->trusted_proxies});
    if (rv != CTL_OK)
        return rv;
    return INI_SET(c, f->dir.text, "edge.conf", {"edge", "listen", f->listen.text},
                   {"edge", "drain_delay_ms", at_least(f, "drain_delay_ms", DRAIN_DELAY_MS).text},
                   {"edge", "drain_timeout_ms", at_least(f, "drain_timeout_ms", DRAIN_MS).text},
                   {"ledger", "cluster", "cluster.conf"}, {"ledger", "ca", "certs/client-ca.crt"},
                   {"ledger", "cert", disk_format("certs/%s.pem", f->name.text).text});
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
