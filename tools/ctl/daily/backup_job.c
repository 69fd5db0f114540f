/* SPDX-License-Identifier: Apache-2.0 */
#include "tools/ctl/daily/backup_job.h"

#include "tools/ctl/daily/folder.h"
#include "tools/ctl/host/ini.h"
#include "tools/ctl/host/rights.h"
#include "tools/ctl/host/sandbox.h"

#include <fnmatch.h>
#include <stdlib.h>
#include <unistd.h>

static struct own_node_command command_of(const struct own_node *node)
{
    struct own_node_command command = {.program = "holdfast-ledger"};
    own_node_add(&command, "daily", NULL);
    own_node_add(&command, "--config", node->conf.text);
    return command;
}

/* The job reads what the node has written, so it gets no more rights than the node and its folder. */
static int run_confined(struct ctl *c, const struct own_node *node, struct own_node_command command)
{
    struct sandbox sandbox;
    rights_resume(node->user);
    sandbox_init(&sandbox, &node->place, command.program, "node.conf");
    sandbox.of_daily_job = true;
    if (node->daily)
        sandbox.backups = own_node_backups(node);
    if (!sandbox_obstacle(&sandbox))
        command.sandbox = &sandbox;
    (void)rights_restore();
    return own_node_run(c, node, &command);
}

int backup_job_run(struct ctl *c, const struct args *a)
{
    struct own_node node;
    const int rv = own_node_find(c, a, &node);
    if (rv != CTL_OK)
        return rv;
    struct own_node_command command = command_of(&node);
    if (args_given(a, "if-due"))
        own_node_add(&command, "--if-due", NULL);
    if (args_given(a, "clear-drift"))
        own_node_add(&command, "--clear-drift", NULL);
    return run_confined(c, &node, command);
}

/* ---- the settings ---- */

static int check_folder(struct ctl *c, const struct own_node *node, const char *to)
{
    char real[PATH_MAX];
    const struct disk_path path = disk_path(realpath(to, real) ? real : to, "");
    const struct disk_path data = disk_path(node->data.text, "");
    if (strpbrk(to, ";#\"\r\n\t") || to[strlen(to) - 1] == ' ')
        return ctl_fail(c, CTL_USAGE, "usage",
                        "--to: node.conf cannot hold a path with ';', '#', '\"', a tab, a line "
                        "break, or a space at its end");
    if (strncmp(path.text, data.text, strlen(data.text)) == 0)
        return ctl_fail(c, CTL_USAGE, "usage",
                        "--to: %s is in the node's data directory, which a restore replaces", to);
    if (node->place.system && fnmatch("/@(boot|efi|etc|usr)/*", path.text, FNM_EXTMATCH) == 0)
        return ctl_fail(c, CTL_USAGE, "usage",
                        "--to: the daily job may not write in /boot, /efi, /etc or /usr");
    return CTL_OK;
}

/* In a system installation, only root can have written the path into node.conf. */
static int prepare_folder(struct ctl *c, struct own_node *node, const char *to)
{
    if (to) {
        const int rv = check_folder(c, node, to);
        if (rv != CTL_OK)
            return rv;
        node->backups = disk_format("%s", to);
    }
    if (to || node->place.system)
        return folder_make(c, own_node_backups(node).text, node->user);
    return folder_make_as(c, own_node_backups(node).text, node->user);
}

static int plan(struct ctl *c, const struct own_node *node)
{
    struct own_node_command command = command_of(node);
    own_node_add(&command, "--plan", NULL);
    if (node->daily)
        own_node_add(&command, "--to", node->backups.text);
    else
        own_node_add(&command, "--off", NULL);
    return run_confined(c, node, command);
}

static int write_conf(struct ctl *c, const struct own_node *node, const struct ini_edit *edits)
{
    int rv = rights_lower(c, &node->place);
    rights_restore_for_top(&node->place);
    if (rv == CTL_OK)
        rv = ini_set(c, node->place.dir, "node.conf", "node.conf", edits);
    (void)rights_restore();
    return rv;
}

/* A folder within the installation stays relative, so that the installation can be moved. */
static int write_settings(struct ctl *c, const struct own_node *node)
{
    const struct disk_path top = disk_path(node->place.dir, "");
    const char *folder = node->backups.text;
    if (strncmp(folder, top.text, strlen(top.text)) == 0 && folder[strlen(top.text)] != '\0')
        folder += strlen(top.text);
    const struct ini_edit edits[] = {
        {"backup", "folder", folder}, {"backup", "daily", node->daily ? "true" : "false"}, {0}};
    return write_conf(c, node, edits);
}

int backup_job_set(struct ctl *c, struct own_node *node, bool on, const char *to)
{
    int lock = -1;
    node->daily = on;
    int rv = disk_check_writable(c, node->place.dir);
    if (rv == CTL_OK)
        rv = place_lock(c, &node->place, &lock);
    if (rv == CTL_OK && on)
        rv = prepare_folder(c, node, to);
    if (rv == CTL_OK && on)
        rv = own_node_start_timer(c, node);
    if (rv == CTL_OK)
        rv = plan(c, node);
    if (rv == CTL_OK)
        rv = write_settings(c, node);
    if (lock >= 0)
        (void)close(lock);
    return rv;
}

static int write_copied(struct ctl *c, const struct own_node *node, bool copied)
{
    struct ini_edit edit = {"backup", "copied", NULL};
    if (copied)
        edit.value = "true";
    return write_conf(c, node, (const struct ini_edit[]){edit, {0}});
}

int backup_job_set_copied(struct ctl *c, struct own_node *node, bool copied)
{
    int lock = -1;
    int rv = disk_check_writable(c, node->place.dir);
    if (rv == CTL_OK)
        rv = place_lock(c, &node->place, &lock);
    if (rv == CTL_OK)
        rv = write_copied(c, node, copied);
    if (rv == CTL_OK)
        rv = plan(c, node);
    if (lock >= 0)
        (void)close(lock);
    return rv;
}
