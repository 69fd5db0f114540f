/* SPDX-License-Identifier: Apache-2.0 */
#include "ledger/daily/replay.h"

#include "ledger/store/files.h"

#include <errno.h>
#include <fcntl.h>
#include <libgen.h>
#include <signal.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>
#include <yyjson.h>

enum { WORDS_MAX = 16, EXIT_MISMATCH = 1, EXIT_CANNOT_RUN = 127 };

static yyjson_doc *read_report(const struct daily_backup *b)
{
    char path[PATH_MAX];
    return yyjson_read_file(files_path(b->path, DAILY_REPORT, path),
                            YYJSON_READ_ALLOW_INVALID_UNICODE, NULL, NULL);
}

static const char *text_of(yyjson_doc *report, const char *key)
{
    const char *text = yyjson_get_str(yyjson_obj_get(yyjson_doc_get_root(report), key));
    return text ? text : "";
}

bool daily_replay_digest(const struct daily_backup *b, char out[DAILY_DIGEST_MAX])
{
    yyjson_doc *report = read_report(b);
    (void)snprintf(out, DAILY_DIGEST_MAX, "%s", text_of(report, "digest"));
    yyjson_doc_free(report);
    return out[0] != '\0';
}

struct daily_reports daily_replay_reports(const struct daily_backup *b)
{
    yyjson_doc *report = read_report(b);
    yyjson_val *reports = yyjson_obj_get(yyjson_doc_get_root(report), "reports");
    yyjson_val *result = yyjson_obj_get(reports, "result");
    yyjson_val *first = yyjson_arr_get_first(yyjson_obj_get(reports, "differences"));
    const char *day = yyjson_get_str(yyjson_obj_get(first, "day"));
    struct daily_reports out = {
        .equal = yyjson_equals_str(result, "equal"),
        .differ = yyjson_equals_str(result, "differ"),
        .start_lacks = yyjson_obj_get(yyjson_obj_get(reports, "not_checked"), "start") != NULL};
    if (day)
        (void)snprintf(out.day, sizeof out.day, "%s", day);
    yyjson_doc_free(report);
    return out;
}

/* Returns only if it has failed. The link is read and not followed, because an upgrade may have
 * replaced this program's file. */
static void exec_replay(const struct daily_job *j, const struct daily_backup *start,
                        const char *expected)
{
    char self[PATH_MAX] = "", program[PATH_MAX], scratch[PATH_MAX], memory[16];
    const char *argv[WORDS_MAX] = {program, "--json", "--memory", memory, "--data", j->fresh.path};
    const uint64_t first = start ? start->m.index + 1 : 1;
    unsigned n = 0;
    while (argv[n])
        n++;
    if (start) {
        argv[n++] = "--from-backup";
        argv[n++] = start->path;
    }
    if (expected[0]) {
        argv[n++] = "--expect-digest";
        argv[n++] = expected;
    }
    if (first < j->fresh.m.log_first) {
        argv[n++] = "--archive";
        argv[n] = j->config->archive;
    }
    (void)snprintf(memory, sizeof memory, "%d", DAILY_AUDIT_MEMORY_MB);
    if (readlink("/proc/self/exe", self, sizeof self - 1) > 0 &&
        setenv("TMPDIR", daily_folder_scratch(j, scratch), 1) == 0)
        (void)execv(files_path(dirname(self), "holdfast-replay", program), (char *const *)argv);
}

static int judge(const struct daily_backup *b, int status, struct store_why *why)
{
    if (!WIFEXITED(status))
        return store_why_set(why, -EIO, "signal %d ended holdfast-replay", WTERMSIG(status));
    if (WEXITSTATUS(status) == 0)
        return 0;
    if (WEXITSTATUS(status) == EXIT_CANNOT_RUN)
        return store_why_set(why, -ENOENT, "holdfast-replay cannot be run beside holdfast-ledger");
    yyjson_doc *report = read_report(b);
    const char *cause = text_of(report, "cause");
    int rv = -EIO;
    if (!cause[0])
        cause = "holdfast-replay could not write its report";
    else if (strcmp(text_of(report, "reason"), "bad_start") == 0)
        rv = -ESTALE;
    else if (WEXITSTATUS(status) == EXIT_MISMATCH)
        rv = -EBADMSG;
    (void)store_why_set(why, rv, "%s", cause);
    yyjson_doc_free(report);
    return rv;
}

int daily_replay(const struct daily_job *j, const struct daily_backup *start, const char *expected,
                 struct store_why *why)
{
    char path[PATH_MAX];
    int status = 0;
    const int fd = open(files_path(j->fresh.path, DAILY_REPORT, path),
                        O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0600);
    if (fd < 0)
        return store_why_set(why, -EIO, "create %s: %s", path, strerror(errno));
    const pid_t parent = getpid(), pid = fork();
    if (pid == 0) {
        if (prctl(PR_SET_PDEATHSIG, SIGKILL) == 0 && getppid() == parent &&
            dup2(fd, STDOUT_FILENO) >= 0)
            exec_replay(j, start, expected);
        _exit(EXIT_CANNOT_RUN);
    }
    int rv;
    if (pid < 0 || waitpid(pid, &status, 0) != pid)
        rv = store_why_set(why, -EIO, "start holdfast-replay: %s", strerror(errno));
    else
        rv = judge(&j->fresh, status, why);
    if (rv == 0 && fsync(fd) != 0)
        rv = store_why_set(why, -EIO, "sync %s: %s", path, strerror(errno));
    (void)close(fd);
    return rv;
}
