/* SPDX-License-Identifier: Apache-2.0
 * holdfast-replay: proves that a ledger node's directory is what its log gives. A forked process
 * does the scan, because reading damaged LMDB pages may end it by a signal. The parent opens
 * nothing. If such a signal ends the child, the verdict is "damaged at or after entry N".
 */
#include "ledger/copy/damage.h"
#include "tools/replay/backup.h"
#include "tools/replay/proof_command.h"
#include "tools/replay/report.h"
#include "tools/replay/run.h"
#include "tools/replay/spend_print.h"

#include <errno.h>
#include <inttypes.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/wait.h>
#include <unistd.h>

static int scan(const struct replay_options *o, struct replay_trace *trace)
{
    static struct replay r; /* too large for the stack */
    static char out[1 << 16];
    (void)setvbuf(stdout, out, _IOFBF, sizeof out);
    replay_run(&r, o, trace);
    bool opened = r.began && r.machine.core;
    if (!opened)
        report_verdict(o, &r.verdict);
    else if (o->json)
        report_json(&r);
    else if (!o->csv)
        report_text(&r);
    else if (r.verdict.exit == REPLAY_PROVEN)
        spend_csv(&r);
    int code = (int)r.verdict.exit; /* The lines of --spend can fail while they are printed. */
    if (opened && code != REPLAY_PROVEN)
        (void)fprintf(stderr, "holdfast-replay: %s\n", r.verdict.text);
    if (code == REPLAY_PROVEN && r.reports.result == REPORTS_DIFFER)
        (void)fputs("holdfast-replay: warning: the usage store differs from the log\n", stderr);
    if (fflush(stdout) != 0 || ferror(stdout)) {
        (void)fprintf(stderr, "holdfast-replay: cannot write the report: %s\n", strerror(errno));
        code = REPLAY_UNUSABLE;
    }
    replay_close(&r);
    return code;
}

/* The verdict when a signal has ended the scan. */
static int judge_death(const struct replay_options *o, const struct replay_trace *trace, int signal)
{
    struct replay_verdict v = {0};
    uint64_t index = trace->index;
    bool damage = signal == SIGSEGV || signal == SIGBUS || signal == SIGABRT || signal == SIGFPE ||
                  signal == SIGILL;
    if (!damage)
        (void)replay_fail(&v, REPLAY_UNUSABLE, 0, "signal %d ended the scan", signal);
    else if (trace->phase == REPLAY_OPENING)
        (void)replay_fail(&v, REPLAY_MISMATCH, 0,
                          "damaged: the files of the directory cannot be opened");
    else if (trace->phase == REPLAY_COMPARING || trace->phase == REPLAY_DONE)
        (void)replay_fail(&v, REPLAY_MISMATCH, 0,
                          "damaged: the pages of the state cannot be read (compared at entry "
                          "%" PRIu64 ")",
                          index);
    else
        (void)replay_fail(&v, REPLAY_MISMATCH, index + 1,
                          "damaged at or after entry %" PRIu64
                          ": pages of the log or the state cannot be read",
                          index + 1);
    report_verdict(o, &v);
    return (int)v.exit;
}

/* A mismatch need not be damage, so the checks of a backup decide what is marked. */
static void mark_damage(const char *dir)
{
    struct store_why why;
    if (!replay_is_backup(dir) && (damage_find_in_state(dir, &why) || damage_find_in_log(dir, &why)))
        (void)fprintf(stderr, "holdfast-replay: %s\n", why.text);
}

static int prove(const struct replay_options *o)
{
    struct replay_trace *trace =
        mmap(NULL, sizeof *trace, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
    pid_t child = trace == MAP_FAILED ? -1 : fork();
    if (child < 0) {
        (void)fprintf(stderr, "holdfast-replay: cannot start the scan: %s\n", strerror(errno));
        return REPLAY_UNUSABLE;
    }
    if (child == 0) {
        struct rlimit none = {0, 0}; /* a fault is a result here: no core file */
        (void)setrlimit(RLIMIT_CORE, &none);
        (void)prctl(PR_SET_PDEATHSIG, SIGKILL);
        exit(o->has_prove ? proof_command_make(o, trace) : scan(o, trace));
    }
    int status;
    while (waitpid(child, &status, 0) < 0)
        if (errno != EINTR)
            return REPLAY_UNUSABLE;
    if (WIFSIGNALED(status) && WTERMSIG(status) == SIGPIPE)
        return REPLAY_UNUSABLE; /* nobody reads the report */
    const int code =
        WIFSIGNALED(status) ? judge_death(o, trace, WTERMSIG(status)) : WEXITSTATUS(status);
    if (o->marks_damage && (code == REPLAY_MISMATCH || trace->cannot_open))
        mark_damage(o->dir);
    return code;
}

/* ---- the command line ---- */

static int run(void *ctx, const struct args *args)
{
    struct replay_options o;
    (void)ctx;
    const int status = replay_options_check(args);
    if (status != ARGS_RUN)
        return status;
    replay_options_read(&o, args);
    return o.check_proof ? proof_command_check(&o) : prove(&o);
}

static const struct args_exit exits[] = {
    {REPLAY_PROVEN, "all checks passed"},
    {REPLAY_MISMATCH, "a mismatch or corruption was found; see the report for its location"},
    {REPLAY_UNUSABLE, "invalid command line, a file error, or data in the first format or a newer, "
                      "unsupported format"},
    {0}};
static const struct args_program program = {
    .version = HOLDFAST_VERSION,
    .exits = exits,
    .command = {
        .name = "holdfast-replay",
        .summary = "Replays the log of a ledger node or backup, and compares the result with the "
                   "stored state. Also creates and verifies proofs of individual charges.",
        .run = run,
        .options = replay_options_table,
        .example = "holdfast-replay --data /var/lib/holdfast/node\n"
                   "holdfast-replay --data NEW --from-backup OLD --expect-digest INDEX:HASH\n"
                   "holdfast-replay --data BACKUP --spend --by customer --month 2026-11 --csv\n"
                   "holdfast-replay --data DIR --prove RECEIPT --org UUID --out charge.proof\n"
                   "holdfast-replay --check-proof charge.proof --head HASH"}};

int main(int argc, char **argv)
{
    struct args args;
    int status = args_read(&args, &program, argc, argv);
    return status == ARGS_RUN ? args.command->run(NULL, &args) : status;
}
