/* SPDX-License-Identifier: Apache-2.0
 * Runs the holdfastctl that is installed beside this program. It is a process of its own, so that
 * --sudo gives root's rights to it alone.
 */
#include "tools/run/run.h"

#include "proto/base/check.h"
#include "proto/client/ctl_conf.h"
#include "tools/ctl/session_file.h"
#include "tools/hold/job.h"

#include <err.h>
#include <errno.h>
#include <libgen.h>
#include <stdio.h>
#include <unistd.h>

enum { WORDS_MAX = 32 };

struct command_line {
    const char *words[WORDS_MAX + 1];
    size_t n;
};

static bool is_denied(const char *path)
{
    return path != NULL && access(path, R_OK) != 0 && errno == EACCES;
}

static enum run_access local_access(void)
{
    struct ctl_conf conf;
    char why[BASE_CONF_ERROR];
    enum run_access found = RUN_ACCESS_LOCAL; /* holdfastctl reports a fault in the file. */
    const int rv = ctl_conf_load(&conf, NULL, CTL_CONF_IGNORE_OTHERS, why);
    if (conf.missing)
        found = RUN_ACCESS_NONE;
    else if (rv == -EACCES || is_denied(conf.token_file))
        found = RUN_ACCESS_DENIED;
    ctl_conf_close(&conf);
    return found;
}

enum run_access run_ctl_access(const struct run *r)
{
    char url[SESSION_URL_MAX];
    if (args_given(r->args, "sudo"))
        return RUN_ACCESS_LOCAL;
    if (run_variable("HOLDFAST_ADMIN_URL") == NULL)
        return local_access();
    if (run_variable("HOLDFAST_TOKEN") != NULL || session_file_url(url))
        return RUN_ACCESS_REMOTE;
    return RUN_ACCESS_NONE;
}

static bool find_program(char path[PATH_MAX])
{
    char self[PATH_MAX];
    const ssize_t n = readlink("/proc/self/exe", self, sizeof self - 1);
    if (n < 0) {
        warn("cannot find holdfastctl: /proc/self/exe");
        return false;
    }
    self[n] = '\0';
    (void)snprintf(path, PATH_MAX, "%s/holdfastctl", dirname(self));
    return true;
}

static void add(struct command_line *line, const char *word)
{
    CHECK(line->n < WORDS_MAX);
    line->words[line->n++] = word;
}

static int execute(const struct command_line *line, yyjson_doc **answer)
{
    FILE *out = tmpfile();
    if (out == NULL) {
        warn("cannot make a temporary file");
        return JOB_NOT_STARTED;
    }
    int status = JOB_NOT_STARTED;
    const int error = job_start((char *const *)line->words, fileno(out), NULL, NULL);
    if (error == 0)
        status = job_wait(UINT_MAX, NULL, NULL);
    else
        warnx("cannot run %s: %s", line->words[0], strerror(error));
    if (fseek(out, 0, SEEK_SET) == 0)
        *answer = yyjson_read_fp(out, 0, NULL, NULL);
    (void)fclose(out);
    return status;
}

int run_ctl(const struct run *r, const char *const *words, const char *const *options,
            yyjson_doc **answer)
{
    char program[PATH_MAX];
    struct command_line line = {0};
    *answer = NULL;
    if (!find_program(program))
        return JOB_NOT_STARTED;
    if (args_given(r->args, "sudo"))
        add(&line, "sudo");
    add(&line, program);
    for (; *words != NULL; words++)
        add(&line, *words);
    for (; *options != NULL; options++) {
        const char *value = args_text(r->args, *options + strlen("--"));
        if (value != NULL) {
            add(&line, *options);
            add(&line, value);
        }
    }
    add(&line, "--json");
    return execute(&line, answer);
}
