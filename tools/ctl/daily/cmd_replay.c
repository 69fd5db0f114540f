/* SPDX-License-Identifier: Apache-2.0
 * holdfastctl replay: runs holdfast-replay with the paths and the user of this machine's node.
 */
#include "proto/base/check.h"
#include "tools/ctl/daily/commands.h"
#include "tools/ctl/host/own_node.h"
#include "tools/ctl/host/rights.h"
#include "tools/replay/options.h"

#include <dirent.h>
#include <fnmatch.h>
#include <sys/stat.h>

#define FIRST_SEGMENT "log/00000000000000000001"

static struct args_option options[ARGS_OPTIONS_MAX];

/* Returns whether holdfastctl offers this option of holdfast-replay. It has its own --json, decides
 * on --mark-damage itself, and leaves out --check-proof, which needs no installation. */
static bool is_passed_on(const struct args_option *o)
{
    return strcmp(o->name, "json") != 0 && strcmp(o->name, "mark-damage") != 0 &&
           strcmp(o->name, "check-proof") != 0;
}

void cmd_replay_init(void)
{
    unsigned n = 0;
    options[n++] = (struct args_option){PLACE_DIR_OPTION};
    for (const struct args_option *o = replay_options_table; o->name; o++) {
        CHECK(n + 1 < ARGS_OPTIONS_MAX);
        if (is_passed_on(o))
            options[n++] = *o;
    }
}

static bool has_log_files(const char *folder)
{
    DIR *d = opendir(folder);
    if (!d)
        return false;
    bool has_files = false;
    for (const struct dirent *e; !has_files && (e = readdir(d)) != NULL;)
        has_files = fnmatch("*.hflog", e->d_name, 0) == 0;
    (void)closedir(d);
    return has_files;
}

/* Replay refuses an archive without files, and a whole log needs none. The files may be in the
 * archive itself, or in a subfolder. */
static bool needs_archive(const struct own_node *node, const char *data)
{
    if (disk_has(data, FIRST_SEGMENT) || disk_has(data, FIRST_SEGMENT ".hflog"))
        return false;
    DIR *d = opendir(node->archive.text);
    if (!d)
        return false;
    bool has_files = false;
    for (const struct dirent *e; !has_files && (e = readdir(d)) != NULL;)
        if (strcmp(e->d_name, "..") != 0)
            has_files = has_log_files(disk_path(node->archive.text, e->d_name).text);
    (void)closedir(d);
    return has_files;
}

static bool is_own_data(const struct own_node *node, const char *data)
{
    struct stat own, given;
    return stat(node->data.text, &own) == 0 && stat(data, &given) == 0 &&
           own.st_dev == given.st_dev && own.st_ino == given.st_ino;
}

static int run(void *ctx, const struct args *a)
{
    struct ctl *c = ctx;
    struct own_node node;
    struct own_node_command command = {.program = "holdfast-replay"};
    const int rv = own_node_find_to_read(c, a, &node);
    if (rv != CTL_OK)
        return rv;
    for (const struct args_option *o = replay_options_table; o->name; o++) {
        if (!is_passed_on(o) || !args_given(a, o->name))
            continue;
        const char *flag = ctl_copy(c, proto_str_of(disk_format("--%s", o->name).text));
        CHECK(flag != NULL);
        unsigned at = 0;
        if (o->repeat == 0)
            own_node_add(&command, flag, o->value ? args_text(a, o->name) : NULL);
        else
            for (const char *value; (value = args_next(a, o->name, &at)) != NULL;)
                own_node_add(&command, flag, value);
    }
    const char *data = args_text(a, "data");
    if (!data) {
        data = node.data.text;
        own_node_add(&command, "--data", data);
    }
    rights_resume(node.user);
    if (!args_given(a, "archive") && needs_archive(&node, data))
        own_node_add(&command, "--archive", node.archive.text);
    if (!args_given(a, "copy") && is_own_data(&node, data))
        own_node_add(&command, "--mark-damage", NULL);
    (void)rights_restore();
    return own_node_run(c, &node, &command);
}

static const struct args_exit exits[] = {
    {0, "all checks passed"},
    {1, "a mismatch or corruption was found; see the report for its location"},
    {2, "invalid command line, or the data cannot be checked"},
    {0}};
const struct args_command cmd_replay = {
    .name = "replay",
    .summary = "Audits the ledger node on this machine by replaying its log.",
    .run = run,
    .options = options,
    .exits = exits,
    .notes = "This runs holdfast-replay as the node's user. --data and --archive default to the "
             "node's directories. In a cluster created by 'holdfastctl init', it audits the first "
             "node whose data is in the cluster directory. Damage to the node's own data appears "
             "in 'holdfastctl status', and the node repairs it at its next start.",
    .example = "holdfastctl replay\n"
               "holdfastctl replay --from-backup /backup/2026-11-22"};
