/* SPDX-License-Identifier: Apache-2.0
 * setup --join: the files of this machine come from a folder that `holdfastctl grow` has made.
 */
#include "tools/ctl/setup/ini.h"
#include "tools/ctl/setup/setup.h"

#include <dirent.h>
#include <stdlib.h>

static int refuse_other_flags(struct setup *s)
{
    yyjson_mut_val *key;
    yyjson_mut_obj_iter flags = yyjson_mut_obj_iter_with(setup_flags(s));
    while ((key = yyjson_mut_obj_iter_next(&flags)) != NULL)
        if (!yyjson_mut_equals_str(key, "join"))
            return ctl_fail(s->c, CTL_USAGE, "usage",
                            "--join and --%s exclude each other: the folder has all settings",
                            yyjson_mut_get_str(key));
    return CTL_OK;
}

static int check_address(struct setup *s, const char *address)
{
    char host[REACH_HOST_MAX];
    uint16_t port;
    const char *why = address && base_address_split(address, host, sizeof host, &port)
                          ? reach_cannot_listen(host, port)
                          : NULL;
    if (!why)
        return CTL_OK;
    return ctl_fail(s->c, CTL_USAGE, "ports", "cannot listen on %s: %s. Is %s for this machine?",
                    address, why, args_text(s->a, "join"));
}

static int check_addresses(struct setup *s, const char *dir, const struct cluster_node *node)
{
    struct base_conf *edge = NULL;
    char why[BASE_CONF_ERROR];
    if (base_conf_load(&edge, disk_path(dir, "edge.conf").text, why) != 0)
        return ctl_fail(s->c, CTL_USAGE, "config", "%s", why);
    const char *addresses[] = {node->peer, node->client, base_conf_get(edge, "edge", "listen"),
                               base_conf_get(edge, "web", "listen")};
    int rv = CTL_OK;
    for (size_t i = 0; rv == CTL_OK && i < sizeof addresses / sizeof *addresses; i++)
        rv = check_address(s, addresses[i]);
    base_conf_free(edge);
    return rv;
}

/* A node that is a member has voted. On an empty directory it would have forgotten that. */
static int check_cluster(struct setup *s, const char *dir, const struct cluster_node *node)
{
    yyjson_mut_val *out, *row;
    if (setup_call_at(s, dir, &out, (const char *const[]){"cluster", "status", NULL}) != CTL_OK) {
        char cause[CTL_ERROR_MAX];
        memcpy(cause, s->c->error, sizeof cause);
        return ctl_fail(s->c, CTL_UNAVAILABLE, "unavailable",
                        "the cluster does not answer. Was the first machine restarted after "
                        "'holdfastctl grow', and does its firewall let this one in? (%s)",
                        cause);
    }
    yyjson_mut_arr_iter rows = yyjson_mut_arr_iter_with(yyjson_mut_obj_get(out, "members"));
    while ((row = yyjson_mut_arr_iter_next(&rows)) != NULL)
        if (yyjson_mut_get_uint(yyjson_mut_obj_get(row, "id")) == node->id)
            return ctl_fail(
                s->c, CTL_REFUSED, "exists",
                "node %u is a member already. If its machine was lost, remove it first: "
                "holdfastctl cluster remove --node %u",
                node->id, node->id);
    return CTL_OK;
}

int setup_read_join(struct setup *s)
{
    struct cluster_conf cluster;
    char why[BASE_CONF_ERROR] = "it names no node";
    const char *dir = args_text(s->a, "join");
    int rv = refuse_other_flags(s);
    if (rv == CTL_OK)
        rv = setup_read_record(s->c, dir, &s->record);
    if (rv != CTL_OK)
        return rv;
    const uint32_t id = (uint32_t)strtoul(setup_text(s->record, "node"), NULL, 10);
    const struct cluster_node *node =
        cluster_conf_load(&cluster, disk_path(dir, "cluster.conf").text, why) == 0
            ? cluster_conf_node(&cluster, id)
            : NULL;
    if (!node || !disk_has(dir, PLACE_PENDING))
        return ctl_fail(s->c, CTL_USAGE, "usage",
                        "--join: %s is not a machine's folder from 'holdfastctl grow' (%s)", dir,
                        why);
    rv = check_addresses(s, dir, node);
    return rv == CTL_OK ? check_cluster(s, dir, node) : rv;
}

int setup_copy_join(struct setup *s, const char *draft)
{
    const char *dir = args_text(s->a, "join");
    const bool system = s->place.system;
    DIR *d = opendir(dir);
    int rv = d ? CTL_OK : disk_fail(s->c, "read", dir);
    for (const struct dirent *e; d && rv == CTL_OK && (e = readdir(d)) != NULL;)
        if (e->d_name[0] != '.')
            rv = disk_copy(s->c, dir, draft, e->d_name);
    if (d)
        (void)closedir(d);
    if (rv == CTL_OK)
        rv = INI_SET(s->c, draft, "node.conf",
                     {"node", "data", system ? PLACE_SYSTEM_DATA "/node" : "data/node"});
    if (rv == CTL_OK)
        rv = INI_SET(s->c, draft, "edge.conf",
                     {"edge", "state_dir", system ? PLACE_SYSTEM_STATE : "data/edge"});
    return rv;
}
