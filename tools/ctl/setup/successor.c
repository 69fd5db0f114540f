/* SPDX-License-Identifier: Apache-2.0 */
#include "tools/ctl/setup/successor.h"

#include "proto/client/recall.h"
#include "tools/ctl/host/ini.h"

#include <stdlib.h>
#include <unistd.h>

static const struct ini_edit no_edits[] = {{0}};

int successor_read(struct successor *v)
{
    const char *dir = v->s->place.dir;
    struct base_conf *conf = NULL;
    char why[BASE_CONF_ERROR], *data = NULL;
    int64_t id = 0;
    if (cluster_conf_load(&v->cluster, disk_path(dir, "cluster.conf").text, why) != 0 ||
        base_conf_load(&conf, disk_path(dir, "node.conf").text, why) != 0 ||
        base_conf_int(conf, "node", "id", 1, UINT32_MAX, &id, why) != 0 ||
        former_read(&v->former, conf, why) != 0 ||
        base_conf_path_of(conf, "node", "data", true, &data, why) != 0) {
        base_conf_free(conf);
        return ctl_fail(v->s->c, CTL_USAGE, "config", "%s", why);
    }
    for (size_t n = strlen(data); n > 1 && data[n - 1] == '/'; n--)
        data[n - 1] = '\0';
    former_add(&v->former, &v->cluster.uuid);
    v->id = (uint32_t)id;
    v->data = disk_format("%s", data);
    free(data);
    base_conf_free(conf);
    return CTL_OK;
}

/* An open port counts, because that node may be frozen, or be a successor itself. */
uint32_t successor_find_running(const struct successor *v, const char *backup,
                                struct disk_path *address)
{
    struct cluster_conf known = v->cluster;
    cluster_conf_recall_with(&known, disk_path(v->s->place.dir, "cluster.conf").text, backup, NULL);
    for (unsigned i = 0; i < known.n_nodes; i++) {
        const struct cluster_node *node = &known.nodes[i];
        const char *const addresses[] = {node->peer, node->client, node->announced_peer,
                                         node->announced_client};
        for (size_t k = 0; node->id != v->id && k < sizeof addresses / sizeof *addresses; k++) {
            if (reach_is_open(addresses[k])) {
                *address = disk_format("%s", addresses[k]);
                return node->id;
            }
        }
    }
    return 0;
}

static int draft_lone_cluster(struct successor *v)
{
    const char *dir = v->s->place.dir;
    struct proto_uuid fresh;
    struct cluster_conf next;
    char uuid[PROTO_UUID_TEXT], why[BASE_CONF_ERROR];
    struct disk_path sections[LEDGER_NODES_MAX];
    struct ini_edit edits[LEDGER_NODES_MAX + 2] = {{"cluster", "uuid", uuid}};
    if (!cluster_conf_node(&v->cluster, v->id))
        return ctl_fail(v->s->c, CTL_USAGE, "config", "%s/cluster.conf has no [node %u]", dir,
                        v->id);
    ledger_new_id(&fresh);
    proto_uuid_print(&fresh, uuid);
    for (unsigned i = 0, n = 1; i < v->cluster.n_nodes; i++) {
        sections[i] = disk_format("node %u", v->cluster.nodes[i].id);
        if (v->cluster.nodes[i].id != v->id)
            edits[n++].section = sections[i].text;
    }
    const int rv = ini_set(v->s->c, dir, "cluster.conf", v->next_cluster, edits);
    if (rv != CTL_OK)
        return rv;
    if (cluster_conf_load(&next, disk_path(dir, v->next_cluster).text, why) != 0 ||
        next.n_nodes != 1)
        return ctl_fail(v->s->c, CTL_USAGE, "config",
                        "cannot take the other nodes out of %s/cluster.conf: write each section "
                        "as [node N], without quotes",
                        dir);
    return CTL_OK;
}

int successor_draft(struct successor *v, const char *data, const char *shared_uuid)
{
    const char *dir = v->s->place.dir;
    const struct ini_edit of_cluster[] = {{"cluster", "uuid", shared_uuid}, {0}};
    const struct ini_edit of_node[] = {
        {"node", "cluster", v->next_cluster}, {"node", "data", data}, {0}};
    int rv;
    if (shared_uuid)
        rv = ini_set(v->s->c, dir, "cluster.conf", v->next_cluster, of_cluster);
    else
        rv = draft_lone_cluster(v);
    if (rv == CTL_OK)
        rv = ini_set(v->s->c, dir, "node.conf", v->next_node, of_node);
    return rv;
}

static int write_former(const struct successor *v)
{
    char uuid[PROTO_UUID_TEXT];
    struct disk_path sections[FORMER_MAX];
    struct ini_edit edits[FORMER_MAX + 1] = {{0}};
    for (unsigned i = 0; i < v->former.n; i++) {
        proto_uuid_print(&v->former.cluster[i], uuid);
        sections[i] = disk_format(FORMER_SECTION " %s", uuid);
        edits[i] = (struct ini_edit){sections[i].text, "", ""};
    }
    return ini_set(v->s->c, v->s->place.dir, "node.conf", "node.conf", edits);
}

int successor_install(struct successor *v)
{
    struct ctl *c = v->s->c;
    const char *dir = v->s->place.dir;
    char uuid[PROTO_UUID_TEXT];
    proto_uuid_print(&v->cluster.uuid, uuid);
    const struct disk_path before = disk_format("cluster.before-%s.conf", uuid);
    int rv = write_former(v);
    if (rv == CTL_OK && v->cluster.n_nodes > 1)
        rv = ini_set(c, dir, "cluster.conf", before.text, no_edits);
    if (rv == CTL_OK)
        rv = ini_set(c, dir, v->next_cluster, "cluster.conf", no_edits);
    return rv;
}

void successor_remove_drafts(const struct successor *v)
{
    (void)unlink(disk_path(v->s->place.dir, v->next_node).text);
    (void)unlink(disk_path(v->s->place.dir, v->next_cluster).text);
}
