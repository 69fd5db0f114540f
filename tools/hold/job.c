/* SPDX-License-Identifier: Apache-2.0 */
#include "tools/hold/job.h"

#include "proto/base/clock.h"

#include <errno.h>
#include <fcntl.h>
#include <signal.h>
#include <string.h>
#include <sys/wait.h>
#include <unistd.h>

static const int signals[] = {SIGCHLD, SIGTERM, SIGINT, SIGHUP, SIGQUIT, SIGUSR1, SIGUSR2};
static sigset_t ours, before;
static pid_t job;
static bool interrupted; /* job_wait has taken SIGINT or SIGTERM. */

int job_main(const struct args_program *program, int argc, char **argv)
{
    (void)sigemptyset(&ours);
    for (unsigned i = 0; i < sizeof signals / sizeof signals[0]; i++)
        (void)sigaddset(&ours, signals[i]);
    (void)sigprocmask(SIG_BLOCK, &ours, &before);
    int own = 1; /* the number of arguments before the -- */
    while (own < argc && strcmp(argv[own], "--") != 0)
        own++;
    struct args args;
    const int n = own + 1 < argc ? own + 2 : argc; /* with the command, but not its arguments */
    char *const next = argv[n];
    argv[n] = NULL;
    const int status = args_read(&args, program, n, argv);
    argv[n] = next;
    if (status != ARGS_RUN)
        return status;
    return own + 1 < argc ? program->command.run((void *)(argv + own + 1), &args)
                          : args_refuse(&args, "the command must stand after --");
}

/* In the new process: becomes the command, or returns an errno. */
static int become(char *const argv[], int out, job_prepare *prepare, const void *ctx)
{
    const int error = prepare != NULL ? prepare(ctx) : 0;
    if (error != 0)
        return error;
    (void)sigprocmask(SIG_SETMASK, &before, NULL);
    if (out == STDOUT_FILENO || dup2(out, STDOUT_FILENO) >= 0)
        (void)execvp(argv[0], argv);
    return errno;
}

int job_start(char *const argv[], int out, job_prepare *prepare, const void *ctx)
{
    int pipe_ends[2], error = 0;
    if (pipe2(pipe_ends, O_CLOEXEC) != 0)
        return errno;
    job = fork();
    if (job == 0) {
        error = become(argv, out, prepare, ctx);
        (void)!write(pipe_ends[1], &error, sizeof error);
        _exit(JOB_NOT_FOUND);
    }
    if (job < 0)
        error = errno;
    (void)close(pipe_ends[1]);
    if (job > 0 && read(pipe_ends[0], &error, sizeof error) != (ssize_t)sizeof error)
        error = 0; /* the pipe was closed by a successful exec */
    (void)close(pipe_ends[0]);
    if (job > 0 && error != 0)
        (void)waitpid(job, NULL, 0);
    return error;
}

bool job_is_interrupted(void)
{
    sigset_t pending;
    (void)sigpending(&pending);
    return interrupted || sigismember(&pending, SIGINT) || sigismember(&pending, SIGTERM);
}

static bool has_ended(int *status)
{
    int how;
    if (waitpid(job, &how, WNOHANG) != job)
        return false;
    *status = WIFSIGNALED(how) ? 128 + WTERMSIG(how) : WEXITSTATUS(how);
    return true;
}

int job_wait(unsigned every_ms, void (*work)(void *ctx), void *ctx)
{
    uint64_t due_ms = base_mono_ms() + every_ms;
    for (int status = 0;;) {
        const uint64_t now_ms = base_mono_ms();
        if (has_ended(&status))
            return status;
        if (now_ms >= due_ms) {
            if (work)
                work(ctx);
            due_ms = base_mono_ms() + every_ms;
            continue;
        }
        const uint64_t left_ms = due_ms - now_ms;
        const struct timespec pause = {.tv_sec = (time_t)(left_ms / 1000),
                                       .tv_nsec = (long)(left_ms % 1000) * 1000000};
        siginfo_t info;
        int number = sigtimedwait(&ours, &info, &pause);
        if (number == SIGINT || number == SIGTERM)
            interrupted = true;
        /* A terminal sends its signals to the job, too: those are not passed on. */
        if (number > 0 && number != SIGCHLD && info.si_code != SI_KERNEL)
            (void)kill(job, number);
    }
}
