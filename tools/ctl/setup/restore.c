/* SPDX-License-Identifier: Apache-2.0 */
#include "tools/ctl/setup/restore.h"

#include "proto/client/recall.h"
#include "tools/ctl/host/ini.h"
#include "tools/ctl/host/own_edge.h"
#include "tools/ctl/setup/successor.h"

#include <sys/param.h>
#include <sys/stat.h>

#define NEXT_CLUSTER "restore-cluster.conf"
#define NEXT_NODE "restore-node.conf"
#define NEW_WAY "Restore one machine without --uuid, and then run 'holdfastctl grow'"

struct restore {
    struct successor next;
    const char *backup, *shared_uuid;
    int64_t taken_us; /* when the backup was made; 0: not known */
};

/* ---- the checks ---- */

static int64_t changed_us(const char *dir, const char *name)
{
    struct stat st;
    if (stat(disk_path(dir, name).text, &st) != 0)
        return 0;
    return (int64_t)st.st_mtim.tv_sec * 1000000 + st.st_mtim.tv_nsec / 1000;
}

/* The backup may be of another cluster than the configuration, if one is from before an earlier
 * restore. `holdfast-ledger restore` says what is wrong with a manifest that cannot be read. */
static void read_manifest(struct restore *r)
{
    struct base_conf *manifest;
    struct proto_uuid cluster;
    char why[BASE_CONF_ERROR];
    int64_t taken_us = 0;
    if (base_conf_load(&manifest, disk_path(r->backup, "MANIFEST").text, why) != 0)
        return;
    const char *uuid = base_conf_get(manifest, "backup", "cluster");
    if (uuid && proto_uuid_parse(proto_str_of(uuid), &cluster))
        former_add(&r->next.former, &cluster);
    /* Copying can make the file's time later, and so can a wrong clock the time in its text. */
    if (base_conf_int(manifest, "backup", "taken_us", 0, INT64_MAX, &taken_us, why) == 0)
        r->taken_us = MIN(taken_us, changed_us(r->backup, "MANIFEST"));
    base_conf_free(manifest);
}

static int check_others_are_silent(struct restore *r)
{
    struct disk_path address;
    const uint32_t id = successor_find_running(&r->next, r->backup, &address);
    if (id == 0)
        return CTL_OK;
    return ctl_fail(r->next.s->c, CTL_USAGE, "usage",
                    "the cluster has several nodes. If only this one is lost, use --seed. Node %u "
                    "still answers at %s, so nothing was changed. If it is the last one, run "
                    "'setup --survivor' there, which loses less. Otherwise turn it off",
                    id, address.text);
}

/* Returns how cluster.conf differs from the cluster as it is known, or "". */
static struct disk_path find_difference(const struct cluster_conf *file,
                                        const struct cluster_conf *known)
{
    for (const struct cluster_node *n = known->nodes; n < known->nodes + known->n_nodes; n++) {
        if (!cluster_conf_node(file, n->id))
            return disk_format("node %u is missing from it", n->id);
        if (n->announced_peer[0])
            return disk_format("it has node %u at %s, not at %s", n->id, n->peer,
                               n->announced_peer);
    }
    if (known->n_nodes < file->n_nodes)
        return disk_format("%u of its %u nodes were removed", file->n_nodes - known->n_nodes,
                           file->n_nodes);
    return (struct disk_path){""};
}

/* A machine that has joined or moved since this file was written has another file. But a file that
 * is newer than the backup may have been edited alike on all machines. */
static int check_files_agree(struct restore *r)
{
    const char *dir = r->next.s->place.dir;
    const struct cluster_conf *file = &r->next.cluster;
    struct cluster_conf known = *file;
    cluster_conf_recall_with(&known, disk_path(dir, "cluster.conf").text, r->backup, NULL);
    const struct disk_path difference = find_difference(file, &known);
    if (difference.text[0] == '\0')
        return CTL_OK;
    bool must_fail = 2 * known.n_nodes <= file->n_nodes; /* The others have no majority. */
    for (const struct cluster_node *n = known.nodes; n < known.nodes + known.n_nodes; n++)
        if (!cluster_conf_node(file, n->id) || n->announced_peer[0])
            must_fail = true;
    if (must_fail && changed_us(dir, "cluster.conf") < r->taken_us)
        return ctl_fail(r->next.s->c, CTL_USAGE, "config",
                        "--uuid: %s/cluster.conf is outdated: %s. The restored nodes would not "
                        "form one cluster, so nothing was changed. " NEW_WAY,
                        dir, difference.text);
    (void)fprintf(stderr,
                  "holdfastctl: warning: cluster.conf differs from the cluster that was backed up: "
                  "%s. --uuid works only if all machines have the same nodes and addresses there. "
                  "This always works: " NEW_WAY "\n",
                  difference.text);
    return CTL_OK;
}

/* ---- another address ---- */

/* Returns the same port on loopback if HOST:PORT belongs to another machine, or else "". */
static struct disk_path replacement_of(const char *address)
{
    char host[REACH_HOST_MAX];
    uint16_t port;
    if (!base_address_split(address, host, sizeof host, &port) || !reach_cannot_listen(host, 0))
        return (struct disk_path){""};
    return reach_address("", "127.0.0.1", port);
}

static bool is_listener(const char *key)
{
    static const char *const keys[] = {"listen", "metrics",       "peer",
                                       "client", "client_listen", "peer_listen"};
    for (size_t i = 0; i < sizeof keys / sizeof *keys; i++)
        if (strcmp(key, keys[i]) == 0)
            return true;
    return false;
}

/* What cannot listen on this machine begins on loopback, as after a first setup. */
static int move_to_loopback(struct setup *s, const char *name)
{
    struct base_conf *conf;
    struct base_conf_entry entry;
    char why[BASE_CONF_ERROR];
    if (!disk_has(s->place.dir, name))
        return CTL_OK;
    if (base_conf_load(&conf, disk_path(s->place.dir, name).text, why) != 0)
        return ctl_fail(s->c, CTL_USAGE, "config", "%s", why);
    int rv = CTL_OK;
    for (unsigned i = 0; rv == CTL_OK && base_conf_entry(conf, i, &entry); i++) {
        if (!is_listener(entry.key))
            continue;
        const struct disk_path here = replacement_of(base_conf_get(conf, entry.section, entry.key));
        if (here.text[0] == '\0')
            continue;
        rv = INI_SET(s->c, s->place.dir, name, {entry.section, entry.key, here.text});
        s->moved_to_loopback = true;
    }
    base_conf_free(conf);
    return rv;
}

/* A DNS name may be about to point here. An address that the edge has not listened on may be that
 * of a NAT gateway or a load balancer. So only the listener's own address moves with it. */
static bool moves_with_listener(const struct own_port *port)
{
    char host[REACH_HOST_MAX];
    return reach_host_of(port->url, host) && strcmp(host, port->listen) == 0 &&
           reach_cannot_listen(host, 0);
}

static int move_urls_to_loopback(struct setup *s)
{
    const char *dir = s->place.dir;
    struct own_edge edge;
    char why[BASE_CONF_ERROR];
    if (!disk_has(dir, "edge.conf"))
        return CTL_OK;
    if (own_edge_read(&edge, dir, why) != 0)
        return ctl_fail(s->c, CTL_USAGE, "config", "%s", why);
    if (!moves_with_listener(&edge.web))
        return CTL_OK;
    const char *scheme = edge.web.cert[0] ? "https://" : "http://";
    const struct disk_path url = reach_address(scheme, "127.0.0.1", edge.web.port);
    struct ini_edit edits[3] = {{"web", "url", url.text}};
    const int rv = ini_set(s->c, dir, "ctl.conf", "ctl.conf", edits);
    if (moves_with_listener(&edge.api))
        edits[1] = (struct ini_edit){"web", "api_url", NULL};
    return rv == CTL_OK ? ini_set(s->c, dir, "edge.conf", "edge.conf", edits) : rv;
}

/* A single node with listeners of its own may be behind NAT, or wait for a change of its DNS name. */
static bool keeps_its_address(const struct restore *r)
{
    struct base_conf *conf;
    char why[BASE_CONF_ERROR];
    if (r->next.cluster.n_nodes > 1 ||
        base_conf_load(&conf, disk_path(r->next.s->place.dir, "node.conf").text, why) != 0)
        return false;
    const char *listen = base_conf_get(conf, "node", "client_listen");
    const bool keeps = listen && replacement_of(listen).text[0] == '\0';
    base_conf_free(conf);
    return keeps;
}

/* ---- the whole ---- */

static int make_successor(struct restore *r)
{
    struct setup *s = r->next.s;
    const bool is_alone = !r->shared_uuid || r->next.cluster.n_nodes == 1;
    /* The data of an interrupted run are recognised by the UUID in its drafts. */
    const bool has_data = disk_has(r->next.data.text, "vote");
    int rv = has_data ? CTL_OK : successor_draft(&r->next, r->next.data.text, r->shared_uuid);
    if (rv == CTL_OK && is_alone && !keeps_its_address(r))
        rv = move_to_loopback(s, NEXT_CLUSTER);
    s->node_moved = s->moved_to_loopback;
    if (rv == CTL_OK)
        rv = SETUP_RUN_LEDGER(s, NEXT_NODE, "restore", "--from", r->backup, "--again");
    if (rv == CTL_OK && is_alone)
        rv = move_to_loopback(s, "node.conf");
    if (rv == CTL_OK && is_alone)
        rv = move_urls_to_loopback(s);
    if (rv == CTL_OK && is_alone)
        rv = move_to_loopback(s, "edge.conf");
    if (rv == CTL_OK)
        rv = successor_install(&r->next);
    successor_remove_drafts(&r->next);
    return rv;
}

bool setup_restore_was_interrupted(struct setup *s)
{
    const char *dir = s->place.dir, *shared_uuid = args_text(s->a, "uuid");
    struct cluster_conf installed, draft;
    struct proto_uuid wanted;
    char why[BASE_CONF_ERROR];
    if (!args_given(s->a, "restore") || !disk_has(dir, NEXT_NODE) ||
        cluster_conf_load(&installed, disk_path(dir, "cluster.conf").text, why) != 0 ||
        cluster_conf_load(&draft, disk_path(dir, NEXT_CLUSTER).text, why) != 0 ||
        proto_uuid_eq(&installed.uuid, &draft.uuid))
        return false;
    if (!shared_uuid)
        return draft.n_nodes == 1;
    return proto_uuid_parse(proto_str_of(shared_uuid), &wanted) &&
           proto_uuid_eq(&wanted, &draft.uuid);
}

int setup_restore(struct setup *s)
{
    struct restore r = {.next = {.s = s, .next_cluster = NEXT_CLUSTER, .next_node = NEXT_NODE},
                        .backup = s->backup.readable,
                        .shared_uuid = args_text(s->a, "uuid")};
    int rv = successor_read(&r.next);
    if (rv != CTL_OK)
        return rv;
    read_manifest(&r);
    const bool has_others = r.next.cluster.n_nodes > 1;
    s->left_others = has_others && !r.shared_uuid;
    if (s->left_others)
        rv = check_others_are_silent(&r);
    else if (has_others)
        rv = check_files_agree(&r);
    if (rv == CTL_OK)
        rv = make_successor(&r);
    if (rv == CTL_OK && s->backup.has_first_format)
        rv = setup_migrate(s);
    return rv;
}
