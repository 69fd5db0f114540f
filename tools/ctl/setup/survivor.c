/* SPDX-License-Identifier: Apache-2.0
 * setup --survivor: the majority is lost, and this node becomes a successor (successor.h). It
 * restores a backup that has every entry of its own log. DATA is the node's directory, and OLD the
 * old UUID.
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
#include "tools/ctl/host/owner.h"
#include "tools/ctl/host/units.h"
#include "tools/ctl/setup/successor.h"

#include <fcntl.h>
#include <sys/file.h>
#include <unistd.h>

#define NEXT_NODE "survivor-node.conf"
#define CONSENT "others-are-off-for-good"

struct survivor {
    struct setup *s;
    struct successor next;
    struct disk_path work, old_data;
};

static int read_configuration(struct survivor *v)
{
    char uuid[PROTO_UUID_TEXT];
    v->next =
        (struct successor){.s = v->s, .next_cluster = SETUP_NEXT_CLUSTER, .next_node = NEXT_NODE};
    const int rv = successor_read(&v->next);
    if (rv != CTL_OK)
        return rv;
    proto_uuid_print(&v->next.cluster.uuid, uuid);
    v->work = disk_format("%s.survivor", v->next.data.text);
    v->old_data = disk_format("%s.before-%s", v->next.data.text, uuid);
    return CTL_OK;
}

/* ---- the checks ---- */

static int check_others_are_silent(struct survivor *v)
{
    struct disk_path address;
    const uint32_t id = successor_find_running(&v->next, NULL, &address);
    if (id == 0)
        return CTL_OK;
    return ctl_fail(v->s->c, CTL_REFUSED, "exists",
                    "node %u still answers at %s, so nothing was changed. If a majority runs, "
                    "replace the lost machines. Otherwise turn that machine or its tunnel off",
                    id, address.text);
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
    successor_remove_drafts(&v->next);
    return RUN_AS_OWNER(v, "rm", "-rf", "--", v->work.text);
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
    const struct disk_path path = disk_path(v->next.data.text, "LOCK");
    const int lock = open(path.text, O_RDONLY | O_NOFOLLOW | O_NONBLOCK | O_CLOEXEC);
    if (lock < 0)
        return disk_fail(v->s->c, "open", path.text);
    int rv = CTL_OK;
    if (flock(lock, LOCK_EX | LOCK_NB) != 0)
        rv = ctl_fail(v->s->c, CTL_USAGE, "busy", "first stop the node that uses %s",
                      v->next.data.text);
    if (rv == CTL_OK)
        rv = remove_temporary_files(v);
    if (rv == CTL_OK)
        rv = successor_draft(&v->next, disk_path(v->work.text, "node").text, NULL);
    if (rv == CTL_OK)
        rv = copy_ledger(v);
    if (rv == CTL_OK)
        rv = move(v, v->next.data.text, v->old_data.text);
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
    return setup_update_record(v->s);
}

/* Steps 4 and 5. */
static int finish(struct survivor *v)
{
    int rv = note_in_record(v);
    if (rv == CTL_OK && disk_has(v->work.text, "node"))
        rv = move(v, disk_path(v->work.text, "node").text, v->next.data.text);
    if (rv == CTL_OK)
        rv = successor_install(&v->next);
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
    if (v.next.cluster.n_nodes == 1 && yyjson_mut_obj_get(s->record, "survivor"))
        return remove_temporary_files(&v);
    if (v.next.cluster.n_nodes == 1)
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
