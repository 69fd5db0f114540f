/* SPDX-License-Identifier: Apache-2.0
 * holdfast-run: runs a command with a new API key that has its own budget, and prints the cost.
 * holdfastctl does all work at the ledger, so its configuration and its rights apply.
 *
 *   key create -> the command -> key revoke -> wait for open calls -> usage -> budget delete
 */
#include "tools/hold/job.h"

#include "proto/base/clock.h"
#include "proto/base/random.h"
#include "proto/command.h"
#include "proto/each.h"

#include <err.h>
#include <errno.h>
#include <inttypes.h>
#include <libgen.h>
#include <limits.h>
#include <stdlib.h>
#include <sys/prctl.h>
#include <unistd.h>
#include <yyjson.h>

enum { WORDS_MAX = 24, OPEN_CALLS_MS = 10 * 1000, POLL_US = 200 * 1000 };

/* holdfastctl gets these options. Only `key create` gets more than the first. */
static const char *const passed[] = {"--org", "--budget", "--expires", "--models", "--member"};

struct run {
    const struct args *args;
    char ctl[PATH_MAX], label[24];
};

/* Returns holdfastctl's answer. NULL: it has failed, and the cause is on stderr. */
static yyjson_doc *ask(const struct run *r, size_t n_passed, const char *const *words)
{
    const char *argv[WORDS_MAX] = {"sudo", r->ctl};
    size_t n = 2;
    while (*words)
        argv[n++] = *words++;
    for (size_t i = 0; i < n_passed; i++) {
        argv[n] = passed[i];
        argv[n + 1] = args_text(r->args, passed[i] + 2);
        n += argv[n + 1] ? 2 : 0;
    }
    argv[n] = "--json";
    char *const *command = (char *const *)argv + !args_given(r->args, "sudo");
    FILE *out = tmpfile();
    const int error = out ? job_start(command, fileno(out)) : errno;
    yyjson_doc *answer = NULL;
    if (error != 0)
        warnx("cannot run %s: %s", command[0], strerror(error));
    else if (job_wait(UINT_MAX, NULL, NULL) == 0 && fseek(out, 0, SEEK_SET) == 0)
        answer = yyjson_read_fp(out, 0, NULL, NULL);
    if (out)
        (void)fclose(out);
    return answer;
}
#define ASK(r, n_passed, ...) ask(r, n_passed, (const char *const[]){__VA_ARGS__, NULL})
#define TEXT(answer, path) yyjson_get_str(yyjson_doc_ptr_get(answer, path))
#define NUMBER(answer, path) yyjson_get_uint(yyjson_doc_ptr_get(answer, path))

/* Starts the command with the key, and without the credentials that could bypass its budget. */
static int start(char *const command[], const char *given, const char *key)
{
    char url[PATH_MAX], v1[PATH_MAX + 3], token[PATH_MAX];
    const char *old = getenv("HOLDFAST_TOKEN");
    (void)snprintf(token, sizeof token, "%s", old ? old : "");
    size_t n = strlen(given);
    n -= given[n - 1] == '/';
    n -= strncmp(given + n - 3, "/v1", 3) == 0 ? 3 : 0;
    (void)snprintf(url, sizeof url, "%.*s", (int)n, given);
    (void)snprintf(v1, sizeof v1, "%s/v1", url);
    if (setenv("HOLDFAST_URL", url, 1) || setenv("HOLDFAST_API_KEY", key, 1) ||
        setenv("OPENAI_BASE_URL", v1, 1) || setenv("OPENAI_API_KEY", key, 1) ||
        setenv("ANTHROPIC_BASE_URL", url, 1) || setenv("ANTHROPIC_AUTH_TOKEN", key, 1) ||
        setenv("GOOGLE_GEMINI_BASE_URL", url, 1) || setenv("GEMINI_API_KEY", key, 1) ||
        unsetenv("ANTHROPIC_API_KEY") || unsetenv("GOOGLE_API_KEY") || unsetenv("HOLDFAST_TOKEN"))
        return errno;
    (void)prctl(PR_SET_DUMPABLE, 0); /* the command must not read our environment in /proc */
    const int error = job_start(command, STDOUT_FILENO);
    (void)setenv("HOLDFAST_TOKEN", token, 1);
    return error;
}

/* A stream that the gateway has ended is charged, and has the status of a refusal. */
static void report_cuts(const struct run *r)
{
    yyjson_doc *failed = ASK(r, 1, "calls", "--key", r->label, "--event", "settled", "--failed");
    unsigned cut = 0;
    JSON_EACH_ITEM (call, yyjson_doc_ptr_get(failed, "/calls")) {
        const int status = yyjson_get_int(yyjson_obj_get(call, "status"));
        if (status == 402 || status == 429)
            cut++;
    }
    if (cut > 0)
        warnx("streams that a budget or limit has cut short: %u", cut);
    yyjson_doc_free(failed);
}

static void report(const struct run *r, yyjson_doc *budget)
{
    yyjson_doc *usage = ASK(r, 1, "usage", "--key", r->label);
    const uint64_t calls = NUMBER(usage, "/usage/0/calls"), no = NUMBER(usage, "/usage/0/refused");
    char counts[80] = "";
    if (usage) /* A node may keep no usage reports. */
        (void)snprintf(counts, sizeof counts, "; calls: %" PRIu64 ", refused: %" PRIu64, calls, no);
    if (calls > 0)
        report_cuts(r);
    warnx("%s spent $%s of $%s%s", r->label, TEXT(budget, "/spent"), TEXT(budget, "/limit"),
          counts);
    if (NUMBER(budget, "/held_nanos") > 0)
        warnx("$%s more is held for open calls; later, see 'holdfastctl usage --key %s'",
              TEXT(budget, "/held"), r->label);
    else if (usage && calls + no == 0)
        warnx("no call used the key: check --url, its CA, and the command's own settings");
    yyjson_doc_free(usage);
}

static void finish(const struct run *r)
{
    yyjson_doc *revoked = ASK(r, 1, "key", "revoke", "--key", r->label), *budget = NULL;
    const uint64_t until_ms = base_mono_ms() + OPEN_CALLS_MS;
    if (!revoked)
        warnx("the key %s may work until it expires, and its cost is unknown", r->label);
    while (revoked && (budget = ASK(r, 1, "budget", "show", "--budget", r->label)) &&
           NUMBER(budget, "/held_nanos") > 0 && base_mono_ms() < until_ms) {
        yyjson_doc_free(budget);
        (void)usleep(POLL_US);
    }
    if (budget)
        report(r, budget);
    if (budget && NUMBER(budget, "/held_nanos") == 0) /* an org can have only so many budgets */
        yyjson_doc_free(ASK(r, 1, "budget", "delete", "--budget", r->label));
    yyjson_doc_free(revoked);
    yyjson_doc_free(budget);
}

static int run(void *ctx, const struct args *a)
{
    char *const *command = (char *const *)ctx;
    char self[PATH_MAX] = "";
    struct run r = {.args = a};
    const char *url = getenv("HOLDFAST_URL");
    url = url && *url && !args_given(a, "url") ? url : args_text(a, "url");
    if (strncmp(url, "http://", 7) != 0 && strncmp(url, "https://", 8) != 0)
        return args_refuse(a, "--url or $HOLDFAST_URL: expected http://HOST or https://HOST");
    uint64_t id;
    base_random(&id, sizeof id);
    (void)snprintf(r.label, sizeof r.label, PROTO_RUN_LABEL "%012" PRIx64, id >> 16);
    (void)!readlink("/proc/self/exe", self, sizeof self - 1);
    (void)snprintf(r.ctl, sizeof r.ctl, "%s/holdfastctl", dirname(self));
    yyjson_doc *made = ASK(&r, sizeof passed / sizeof *passed, "key", "create", "--label", r.label,
                           "--window", "absolute");
    if (!made)
        errx(JOB_NOT_STARTED, "nothing was run. If holdfastctl lacks rights or a ctl.conf, add "
                              "--sudo, or set $HOLDFAST_ADMIN_URL and $HOLDFAST_TOKEN");
    const int error = start(command, url, TEXT(made, "/api_key"));
    yyjson_doc_free(made);
    const int status = error == 0        ? job_wait(UINT_MAX, NULL, NULL)
                       : error == ENOENT ? JOB_NOT_FOUND
                                         : JOB_NOT_EXECUTABLE;
    finish(&r);
    if (error != 0)
        warnx("%s: %s", command[0], strerror(error));
    return status;
}

static const struct args_option options[] = {
    {"budget", "DOLLARS", .help = "the most that the run may spend", ARGS_MONEY, .required = true},
    {"url", "URL", .help = "the API, if not $HOLDFAST_URL", .preset = "http://127.0.0.1:7406"},
    {"expires", "TIME", .help = "when the key ends at the latest", .preset = "12h"},
    {"models", "LIST", .help = "the models that it may use (default: all)"},
    {"member", "ADDRESS", .help = "the run also counts in this member's budgets"},
    {"org", "NAME|UUID", .help = "the organisation (default: as for holdfastctl)"},
    {"sudo", .help = "run holdfastctl with sudo, but not the command"},
    {0}};

static const struct args_program program = {
    .strict = true,
    .command = {.name = "holdfast-run",
                .summary = "Runs a command with its own key and budget, and prints the cost.",
                .run = run,
                .options = options,
                .operand = "-- COMMAND [ARG]...",
                .notes = "It needs an admin's rights in holdfastctl. Any other exit status is the "
                         "command's own. See docs/guides/agents.md.",
                .example = "holdfast-run --budget 5 -- claude -p 'fix the tests'"},
    .version = HOLDFAST_VERSION,
    .exits = (const struct args_exit[]){{0, "the command ended with 0"},
                                        {2, "the command line is wrong"},
                                        {JOB_NOT_STARTED, "no key was made, so nothing ran"},
                                        {JOB_NOT_EXECUTABLE, "the command cannot be executed"},
                                        {JOB_NOT_FOUND, "the command was not found"},
                                        {0}},
};

int main(int argc, char **argv)
{
    return job_main(&program, argc, argv);
}
