/* SPDX-License-Identifier: Apache-2.0 */
#include "ledger/daily/command.h"

#include "ledger/daily/schedule.h"
#include "ledger/daily/supervisor.h"
#include "ledger/node/exit.h"
#include "ledger/store/files.h"
#include "ledger/store/repairs.h"
#include "proto/base/clock.h"
#include "proto/text/printed.h"

#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <unistd.h>
#include <yyjson.h>

/* ---- the answer ---- */

static void print_time(const char *label, int64_t us)
{
    const struct proto_printed time = proto_timestamp(us);
    (void)printf("%s%.10s %.5s UTC", label, time.text, strchr(time.text, 'T') + 1);
}

/* Prints those that the audit of the backup has met. */
static void print_restores(const char *backup)
{
    char path[PATH_MAX];
    yyjson_doc *report = yyjson_read_file(files_path(backup, DAILY_REPORT, path),
                                          YYJSON_READ_ALLOW_INVALID_UNICODE, NULL, NULL);
    yyjson_val *list = yyjson_obj_get(yyjson_doc_get_root(report), "restores");
    for (size_t i = 0; i < yyjson_arr_size(list); i++) {
        yyjson_val *one = yyjson_arr_get(list, i);
        const char *kind = yyjson_get_str(yyjson_obj_get(one, "kind"));
        const char *from = yyjson_get_str(yyjson_obj_get(one, "silent_from"));
        const char *until = yyjson_get_str(yyjson_obj_get(one, "silent_until"));
        if (!kind || !from)
            continue;
        (void)printf("  %-8s  the log is silent from %.19sZ", kind, from);
        if (until)
            (void)printf(" to %.19sZ", until);
        (void)putchar('\n');
    }
    yyjson_doc_free(report);
}

static void print_last_good(const struct daily_record *r)
{
    (void)printf("  backup    %s\n", r->backup);
    print_time("  audited   up to ", r->audited_us);
    if (r->assumed > 0)
        (void)printf(", assuming the state at entry %" PRId64 "\n", r->assumed);
    else
        (void)printf(", from entry 1\n");
    (void)printf("  digest    %s\n", r->digest);
    print_restores(r->backup);
}

static void print_text(const struct daily_job *j)
{
    const struct daily_record *r = &j->record;
    (void)printf("daily backup of node %u: %s\n", (unsigned)j->config->id,
                 daily_state_name(r->state));
    if (r->problem.text[0])
        (void)printf("  problem   %s\n", r->problem.text);
    if (r->drift.text[0])
        (void)printf("  drift     %s\n", r->drift.text);
    if (r->fork[0])
        (void)printf("  fork      %s has entries that the log has lost\n", r->fork);
    if (j->config->backup_copied)
        (void)printf("  copied    by you, to another machine\n");
    if (r->state == DAILY_OFF)
        return;
    if (r->archive_loss.text[0])
        (void)printf("  archive   has lost its beginning: %s\n", r->archive_loss.text);
    (void)printf("  folder    %s\n", j->folder);
    if (r->backup[0])
        print_last_good(r);
    if (r->due_us > base_wall_us())
        print_time("  next run  ", r->due_us);
    else
        (void)printf("  next run  within %d hours", DAILY_RETRY_HOURS + 1);
    (void)putchar('\n');
}

static int answer(const struct daily_job *j, const struct args *args)
{
    if (args->json) {
        char *text = daily_record_json(j->config, &j->record);
        (void)fputs(text, stdout);
        free(text);
    } else {
        print_text(j);
    }
    if (args_given(args, "plan"))
        return NODE_EXIT_OK;
    if (j->record.drift.text[0] || j->record.fork[0])
        return NODE_EXIT_DIVERGED;
    return j->record.state >= DAILY_FLAWED ? NODE_EXIT_FATAL : NODE_EXIT_OK;
}

static int fail(const struct args *args, const struct store_why *why)
{
    args_error(args, "failed", why->text);
    return NODE_EXIT_FATAL;
}

/* ---- the command ---- */

/* Brings the record in line with the settings. The caller has the lock, so no job is running. */
static int update_record(struct daily_job *j, struct store_why *why)
{
    struct daily_record *r = &j->record;
    const bool on = j->folder[0] != '\0';
    const bool clears = !on && j->clears_drift;
    const bool was_chosen = r->chosen_folder, was_off_disk = r->off_disk;
    r->chosen_folder = on && daily_is_chosen_folder(j->config, j->folder);
    r->off_disk = daily_room_is_off_disk(j);
    if (on == (r->state != DAILY_OFF) && !r->running && !clears) {
        if (r->chosen_folder == was_chosen && r->off_disk == was_off_disk)
            return 0;
        return daily_record_write(j->config, r, why);
    }
    r->problem = (struct store_why){""};
    if (clears)
        r->drift = (struct store_why){""};
    if (!on) {
        r->state = DAILY_OFF;
        r->fork[0] = '\0'; /* No run would end these. */
        r->archive_damage = r->archive_loss = (struct store_why){""};
    } else if (r->running) {
        r->state = DAILY_FAILED;
        r->problem = (struct store_why){DAILY_INTERRUPTED};
        daily_folder_clean(j);
    } else {
        r->state = DAILY_WAITING;
        r->due_us = daily_next_start(j->config, base_wall_us());
    }
    r->running = false;
    return daily_record_write(j->config, r, why);
}

/* It always writes the record, because a running node may have read other settings. */
static int plan(struct daily_job *j, struct store_why *why)
{
    int rv = 0;
    if (j->folder[0]) {
        rv = daily_folder_open(j, why);
        daily_folder_clean(j);
    }
    if (rv == 0)
        rv = update_record(j, why);
    return rv ? rv : daily_record_write(j->config, &j->record, why);
}

/* The audit that accepts the books begins at its own backup. */
static void warn_of_acceptance(const struct daily_job *j, const struct daily_record *before,
                               const struct args *args)
{
    const struct daily_record *r = &j->record;
    if (!j->clears_drift || r->drift.text[0] || !r->accepted || r->assumed != r->index)
        return;
    (void)fprintf(
        stderr,
        "%s: warning: the drift is still there. Later audits accept these books, although "
        "a limit or a balance in them may be wrong. To correct them, stop the node, and run "
        "'holdfast-ledger rebuild'. The first finding was: %s\n",
        args->path, before->drift.text);
}

static int accept_gap(struct daily_job *j, const struct args *args, struct store_why *why)
{
    if (log_gap_read(j->config->data).first == 0 || !args_given(args, "clear-drift"))
        return 0;
    j->accepts_gap = true;
    (void)fprintf(stderr,
                  "%s: warning: the gap in the log is accepted. Later audits may assume the state "
                  "after it. Keep the older backups.\n",
                  args->path);
    return log_gap_forget(j->config->data, why);
}

static int run_locked(struct daily_job *j, const struct args *args)
{
    struct store_why why;
    const int rv = daily_record_read(j->config, &j->record);
    if (rv && rv != -ENOENT) { /* It may have held drift, so only the operator deletes it. */
        (void)store_why_set(&why, rv, "%s/DAILY cannot be read: delete it to begin anew",
                            j->config->data);
        return fail(args, &why);
    }
    j->clears_drift = args_given(args, "clear-drift") && j->record.drift.text[0];
    if (accept_gap(j, args, &why) != 0)
        return fail(args, &why);
    if (args_given(args, "plan"))
        return plan(j, &why) ? fail(args, &why) : answer(j, args);
    if (update_record(j, &why) != 0)
        return fail(args, &why);
    const bool on = j->record.state != DAILY_OFF;
    if (args_given(args, "if-due") && !(on && daily_is_due(j->config, &j->record, base_wall_us())))
        return args->json ? answer(j, args) : NODE_EXIT_OK;
    const struct daily_record before = j->record;
    if (on && daily_supervise(j, &why) != 0)
        return fail(args, &why);
    warn_of_acceptance(j, &before, args);
    return answer(j, args);
}

/* Returns the lock's descriptor. A directory without a vote is still to be seeded or restored, and
 * must stay empty. */
static int lock(const char *data, struct store_why *why)
{
    char path[PATH_MAX];
    struct stat st;
    if (stat(files_path(data, "vote", path), &st) != 0)
        return store_why_set(why, -errno, "%s has no node's data: %s", data, strerror(errno));
    if (geteuid() == 0 && st.st_uid != 0)
        return store_why_set(why, -EPERM, "run this as the owner of %s, or use 'holdfastctl daily'",
                             data);
    const int fd = files_lock(data, "DAILY.lock", O_CREAT);
    if (fd == -EBUSY)
        return store_why_set(why, fd, "the daily job is running: try again when it has ended");
    if (fd < 0)
        return store_why_set(why, fd, "open %s/DAILY.lock: %s", data, strerror(-fd));
    return fd;
}

static int run(void *ctx, const struct args *args)
{
    const struct node_config *config = ctx;
    struct daily_job job = {.config = config};
    struct store_why why;
    const char *folder = args_text(args, "to");
    if (folder && args_given(args, "off"))
        return args_refuse(args, "--to and --off exclude each other");
    if (!folder && config->backup_daily && !args_given(args, "off"))
        folder = config->backup_folder;
    if (folder && snprintf(job.folder, sizeof job.folder, DAILY_NODE_FOLDER, folder,
                           (unsigned)config->id) >= (int)sizeof job.folder)
        return args_refuse(args, "the path of the backup directory is too long");
    const int fd = lock(config->data, &why);
    if ((fd == -EBUSY || fd == -ENOENT) && args_given(args, "if-due") && !args->json)
        return NODE_EXIT_OK;
    if (fd < 0)
        return fail(args, &why);
    const int status = run_locked(&job, args);
    (void)close(fd);
    return status;
}

static const struct args_option options[] = {
    {"config", "FILE", .help = "the node's configuration file, such as node-1.conf",
     .required = true},
    {"if-due",
     .help = "run only if the job is due; meant to be called by a scheduler every ten minutes"},
    {"clear-drift", .help = "clear recorded drift; if it is found again, accept the current state. "
                            "Also accept a gap in the log"},
    {"plan", .help = "only check the directory and report the next run time to the node"},
    {"to", "DIR", .help = "enable the job with this backup directory, overriding [backup]"},
    {"off", .help = "disable the job, overriding [backup]"},
    {"json", .help = "print the result as JSON"},
    {0}};
static const struct args_exit exits[] = {
    {NODE_EXIT_OK, "success, or the job is not due or is disabled"},
    {NODE_EXIT_FATAL, "the run failed, was skipped, or found a problem with an earlier backup"},
    {NODE_EXIT_USAGE, "invalid command line or configuration"},
    {NODE_EXIT_DIVERGED, "this or an earlier audit found drift, or a backup has a forked history"},
    {0}};
const struct args_command daily_command = {
    .name = "daily",
    .summary = "Backs up the node, audits the backup, and keeps the last two backups.",
    .run = run,
    .options = options,
    .exits = exits,
    .notes = "Run this command as the node's user. For an installation created by 'setup', use "
             "'holdfastctl daily', which switches to that user.",
    .example = "holdfast-ledger daily --config node-1.conf --if-due"};
