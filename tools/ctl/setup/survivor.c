/* SPDX-License-Identifier: Apache-2.0
 * setup --survivor: the majority is lost, and this node becomes a new cluster of one. It restores a
 * backup that has every entry of its own log. DATA is the node's directory, and OLD the old UUID.
 *
 *   1. write the next cluster.conf, with a new UUID and only this node
 *   2. back DATA up into DATA.survivor/backup, and restore that into DATA.survivor/node
 *   3. rename DATA to DATA.before-OLD
 *   4. rename DATA.survivor/node to DATA
 *   5. replace cluster.conf, and delete the temporary files
 *
 * Step 3 decides. Before it, the old node can still run and store entries, so a second run begins
 * anew. From there to step 5 no node can start, and a second run does only the rest.
 */
#include "proto/client/recall.h"
#include "tools/ctl/setup/ini.h"
#include "tools/ctl/setup/owner.h"
#include "tools/ctl/setup/setup.h"
#include "tools/ctl/setup/units.h"

#include <fcntl.h>
#include <stdlib.h>
#include <sys/file.h>
#include <unistd.h>

#define NEXT_NODE "survivor-node.conf"
#define CONSENT "others-are-off-for-good"

struct survivor {
    struct setup *s;
    struct cluster_conf cluster;
    uint32_t id;
    bool has_archive;
    struct disk_path data, work, old_data, old_conf;
};

static const struct ini_edit no_edits[] = {{0}};

static int read_configuration(struct survivor *v)
{
    const char *dir = v->s->place.dir;
    struct base_conf *conf = NULL;
    char why[BASE_CONF_ERROR], uuid[PROTO_UUID_TEXT], *data = NULL;
    int64_t id = 0;
    if (cluster_conf_load(&v->cluster, disk_path(dir, "cluster.conf").text, why) != 0 ||
        base_conf_load(&conf, disk_path(dir, "node.conf").text, why) != 0 ||
        base_conf_int(conf, "node", "id", 1, UINT32_MAX, &id, why) != 0 ||
        base_conf_path_of(conf, "node", "data", true, &data, why) != 0) {
        base_conf_free(conf);
        return ctl_fail(v->s->c, CTL_USAGE, "config", "%s", why);
    }
    for (size_t n = strlen(data); n > 1 && data[n - 1] == '/'; n--)
        data[n - 1] = '\0';
    proto_uuid_print(&v->cluster.uuid, uuid);
    v->id = (uint32_t)id;
    v->has_archive = base_conf_get(conf, "log", "archive") != NULL;
    v->data = disk_format("%s", data);
    v->work = disk_format("%s.survivor", data);
    v->old_data = disk_format("%s.before-%s", data, uuid);
    v->old_conf = disk_format("cluster.before-%s.conf", uuid);
    free(data);
    base_conf_free(conf);
    return CTL_OK;
}

/* ---- the checks ---- */

/* An open port counts, because that node may be frozen, or be a survivor with a new UUID itself. */
static int refuse_if_open(struct survivor *v, uint32_t id, const char *address)
{
    if (id == v->id || !reach_is_open(address))
        return CTL_OK;
    return ctl_fail(v->s->c, CTL_REFUSED, "exists",
                    "node %u still answers at %s, so nothing was changed. If a majority runs, "
                    "replace the lost machines. Otherwise turn that machine or its tunnel off",
                    id, address);
}

static int check_others_are_silent(struct survivor *v)
{
    struct cluster_conf known = v->cluster;
    cluster_conf_recall(&known, disk_path(v->s->place.dir, "cluster.conf").text, NULL);
    int rv = CTL_OK;
    for (unsigned i = 0; i < known.n_nodes; i++) {
        const struct cluster_node *node = &known.nodes[i];
        const char *const addresses[] = {node->peer, node->client, node->announced_peer,
                                         node->announced_client};
        for (size_t k = 0; rv == CTL_OK && k < sizeof addresses / sizeof *addresses; k++)
            rv = refuse_if_open(v, node->id, addresses[k]);
    }
    return rv;
}

/* The other nodes of cluster.conf may never have joined. */
static int check_leaderless(struct survivor *v)
{
    if (SETUP_CALL(v->s, NULL, "cluster", "status") == CTL_OK)
        return ctl_fail(v->s->c, CTL_REFUSED, "exists",
                        "the cluster has a leader and serves, so nothing was changed");
    v->s->c->error[0] = '\0';
    return CTL_OK;
}

static int check_consent(struct survivor *v)
{
    if (args_given(v->s->a, CONSENT))
        return CTL_OK;
    return ctl_fail(v->s->c, CTL_USAGE, "usage",
                    "no other node answers, but they may only be cut off. If they ever serve "
                    "again, every budget can be spent twice. Charges and changes that this node "
                    "has not stored will be lost. Make sure that the other machines stay off, and "
                    "add --" CONSENT);
}

static int stop_programs(struct survivor *v)
{
    if (keeper_is_taken(&v->s->place))
        return ctl_fail(v->s->c, CTL_USAGE, "busy",
                        "first stop 'holdfastctl run'. Then repeat this command with --run");
    if (!units_active(&v->s->place))
        return CTL_OK;
    const char *const argv[] = {"systemctl", "stop", UNITS_EDGE, UNITS_NODE, NULL};
    return child_need(v->s->c, argv, (struct child_user){0});
}

/* ---- the files ---- */

/* The service's user controls the paths of the data, so root must not follow them. */
#define RUN_AS_OWNER(v, ...)                                                                       \
    child_need((v)->s->c, (const char *const[]){__VA_ARGS__, NULL}, owner_of(&(v)->s->place))

static int move(struct survivor *v, const char *from, const char *to)
{
    const int rv = RUN_AS_OWNER(v, "mv", "-T", "--", from, to);
    if (rv != CTL_OK)
        return rv;
    return disk_sync(v->s->c, disk_path(v->work.text, "..").text);
}

static int remove_temporary_files(struct survivor *v)
{
    (void)unlink(disk_path(v->s->place.dir, NEXT_NODE).text);
    (void)unlink(disk_path(v->s->place.dir, SETUP_NEXT_CLUSTER).text);
    return RUN_AS_OWNER(v, "rm", "-rf", "--", v->work.text);
}

static int write_next_configuration(struct survivor *v)
{
    const char *dir = v->s->place.dir;
    struct proto_uuid fresh;
    struct cluster_conf next;
    char uuid[PROTO_UUID_TEXT], why[BASE_CONF_ERROR];
    struct disk_path sections[LEDGER_NODES_MAX];
    struct ini_edit of_cluster[LEDGER_NODES_MAX + 2] = {{"cluster", "uuid", uuid}};
    ledger_new_id(&fresh);
    proto_uuid_print(&fresh, uuid);
    for (unsigned i = 0, n = 1; i < v->cluster.n_nodes; i++) {
        sections[i] = disk_format("node %u", v->cluster.nodes[i].id);
        if (v->cluster.nodes[i].id != v->id)
            of_cluster[n++].section = sections[i].text;
    }
    const int rv = ini_set(v->s->c, dir, "cluster.conf", SETUP_NEXT_CLUSTER, of_cluster);
    if (rv != CTL_OK)
        return rv;
    if (cluster_conf_load(&next, disk_path(dir, SETUP_NEXT_CLUSTER).text, why) != 0 ||
        next.n_nodes != 1)
        return ctl_fail(v->s->c, CTL_USAGE, "config",
                        "cannot take the other nodes out of %s/cluster.conf: write each section "
                        "as [node N], without quotes",
                        dir);
    const struct disk_path data = disk_path(v->work.text, "node");
    const struct ini_edit of_node[] = {
        {"node", "cluster", SETUP_NEXT_CLUSTER}, {"node", "data", data.text}, {0}};
    return ini_set(v->s->c, dir, "node.conf", NEXT_NODE, of_node);
}

static int copy_ledger(struct survivor *v)
{
    const struct disk_path backup = disk_path(v->work.text, "backup");
    int rv = RUN_AS_OWNER(v, "mkdir", "-m", "700", "--", v->work.text);
    if (rv == CTL_OK)
        rv = SETUP_RUN_LEDGER(v->s, "node.conf", "backup", "--to", backup.text, "--uncommitted");
    if (rv == CTL_OK)
        rv = SETUP_RUN_LEDGER(v->s, NEXT_NODE, "restore", "--from", backup.text, "--survivor");
    if (rv != CTL_OK)
        (void)remove_temporary_files(v); /* They may have filled the disk. */
    return rv;
}

/* Steps 1 to 3. The node's own lock keeps it from storing an entry after the backup. */
static int prepare(struct survivor *v)
{
    const struct disk_path path = disk_path(v->data.text, "LOCK");
    const int lock = open(path.text, O_RDONLY | O_NOFOLLOW | O_NONBLOCK | O_CLOEXEC);
    if (lock < 0)
        return disk_fail(v->s->c, "open", path.text);
    int rv = CTL_OK;
    if (flock(lock, LOCK_EX | LOCK_NB) != 0)
        rv = ctl_fail(v->s->c, CTL_USAGE, "busy", "first stop the node that uses %s", v->data.text);
    if (rv == CTL_OK)
        rv = remove_temporary_files(v);
    if (rv == CTL_OK)
        rv = write_next_configuration(v);
    if (rv == CTL_OK)
        rv = copy_ledger(v);
    if (rv == CTL_OK)
        rv = move(v, v->data.text, v->old_data.text);
    (void)close(lock);
    return rv;
}

/* The record keeps what the report tells, so that a repeated command can tell it again. */
static int note_in_record(struct survivor *v)
{
    struct ctl *c = v->s->c;
    struct base_conf *manifest = NULL;
    char why[BASE_CONF_ERROR];
    int64_t index = 0, time_us = 0;
    const struct base_conf_number numbers[] = {{"index", &index, .max = INT64_MAX},
                                               {"time_us", &time_us, .max = INT64_MAX}};
    int rc = base_conf_load(&manifest, disk_path(v->work.text, "backup/MANIFEST").text, why);
    if (rc == 0)
        rc = base_conf_ints(manifest, "position", numbers, sizeof numbers / sizeof *numbers, why);
    base_conf_free(manifest);
    if (rc != 0)
        return ctl_fail(c, CTL_USAGE, "files", "%s", why);
    (void)yyjson_mut_obj_remove_key(v->s->record, "survivor");
    yyjson_mut_val *facts = yyjson_mut_obj_add_obj(c->doc, v->s->record, "survivor");
    out_int(c, facts, "last_index", index);
    out_time(c, facts, "last_time", time_us);
    out_text(c, facts, "old_data", v->old_data.text);
    out_bool(c, facts, "needs_new_archive", v->has_archive);
    return setup_update_record(v->s);
}

/* Steps 4 and 5. */
static int finish(struct survivor *v)
{
    const char *dir = v->s->place.dir;
    int rv = note_in_record(v);
    if (rv == CTL_OK && disk_has(v->work.text, "node"))
        rv = move(v, disk_path(v->work.text, "node").text, v->data.text);
    if (rv == CTL_OK)
        rv = ini_set(v->s->c, dir, "cluster.conf", v->old_conf.text, no_edits);
    if (rv == CTL_OK)
        rv = ini_set(v->s->c, dir, SETUP_NEXT_CLUSTER, "cluster.conf", no_edits);
    if (rv == CTL_OK)
        rv = remove_temporary_files(v);
    return rv;
}

/* ---- the steps of the setup ---- */

int setup_check_survivor_flags(struct setup *s)
{
    const bool survives = args_given(s->a, "survivor");
    if (!survives && args_given(s->a, CONSENT))
        return ctl_fail(s->c, CTL_USAGE, "usage", "--" CONSENT " needs --survivor");
    if (!survives)
        return CTL_OK;
    if (setup_recovers(s) || args_given(s->a, "join"))
        return ctl_fail(s->c, CTL_USAGE, "usage",
                        "--survivor excludes --restore, --seed and --join");
    if (s->found != PLACE_INSTALLED)
        return ctl_fail(s->c, CTL_USAGE, "not_set_up",
                        "--survivor: %s has no finished installation", s->place.dir);
    return CTL_OK;
}

int setup_survive(struct setup *s)
{
    struct survivor v = {.s = s};
    if (!args_given(s->a, "survivor"))
        return CTL_OK;
    int rv = read_configuration(&v);
    if (rv != CTL_OK)
        return rv;
    if (v.cluster.n_nodes == 1 && yyjson_mut_obj_get(s->record, "survivor"))
        return remove_temporary_files(&v);
    if (v.cluster.n_nodes == 1)
        return ctl_fail(s->c, CTL_USAGE, "config",
                        "--survivor: cluster.conf names no other node. If you have deleted the "
                        "lost ones there, put them back");
    rv = check_others_are_silent(&v);
    if (rv == CTL_OK)
        rv = check_leaderless(&v);
    if (rv == CTL_OK)
        rv = check_consent(&v);
    if (rv == CTL_OK)
        rv = stop_programs(&v);
    if (rv == CTL_OK && !disk_has(v.old_data.text, "vote"))
        rv = prepare(&v);
    if (rv == CTL_OK)
        rv = finish(&v);
    return rv;
}
