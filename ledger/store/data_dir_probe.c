/* SPDX-License-Identifier: Apache-2.0 */
#include "ledger/store/data_dir.h"

#include "ledger/store/files.h"

#include <errno.h>
#include <fcntl.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

static int probe_log(const char *dir, struct store_why *why)
{
    struct log_store *log;
    int rv = log_store_open(&log, dir, LOG_STORE_COPY, NULL, why);
    if (rv)
        return rv;
    struct log_conf *confs = NULL;
    unsigned n;
    rv = log_store_confs(log, &confs, &n, why);
    free(confs);
    uint64_t last = log_store_last(log);
    if (rv == 0 && last > 0) {
        struct log_page page;
        log_page_init(&page);
        rv = log_store_read(log, last, 1, 1, &page, why);
        log_page_close(&page);
        rv = rv < 0 ? rv : 0;
    }
    log_store_close(log);
    return rv;
}

static int stop_at_first(void *ctx, const void *key, size_t klen, const void *value, size_t vlen)
{
    (void)ctx, (void)key, (void)klen, (void)value, (void)vlen;
    return 1;
}

static int probe_state(const char *dir, struct store_why *why)
{
    struct state_store *state;
    struct state_reader r;
    struct state_meta meta;
    int rv = state_store_open(&state, dir, STATE_STORE_COPY, NULL, why);
    if (rv)
        return rv;
    rv = state_reader_open(&r, state, why);
    if (rv == 0) {
        rv = state_reader_meta(&r, &meta);
        if (rv == 0)
            rv = state_reader_scan(&r, NULL, 0, NULL, 0, stop_at_first, NULL);
        if (rv == -EUCLEAN)
            (void)store_why_set(why, rv, "state %s is damaged. " DATA_DIR_REBUILD_ADVICE, dir);
        else if (rv < 0)
            (void)store_why_set(why, rv, "state %s: %s", dir, strerror(-rv));
        state_reader_close(&r);
    }
    state_store_close(state);
    return rv < 0 ? rv : 0;
}

static int probe_vote(const char *dir, void *unused, struct store_why *why)
{
    struct node_identity id;
    struct node_vote vote;
    (void)unused;
    return vote_store_peek(dir, &id, &vote, why);
}

static int probe_log_and_state(const char *dir, void *unused, struct store_why *why)
{
    char path[PATH_MAX];
    (void)unused;
    int rv = probe_log(files_path(dir, "log", path), why);
    if (rv == 0)
        rv = probe_state(files_path(dir, "state", path), why);
    return rv;
}

struct outcome {
    int rv;
    struct store_why why;
};

/* A damaged page can cause these signals. Any other one says nothing about the data. */
static const int faults[] = {SIGSEGV, SIGBUS, SIGABRT, SIGFPE, SIGILL};

static bool is_fault(int number)
{
    for (size_t i = 0; i < sizeof faults / sizeof *faults; i++)
        if (faults[i] == number)
            return true;
    return false;
}

int data_dir_apart(const char *dir, data_dir_job *job, void *ctx, struct store_why *why)
{
    int fds[2];
    if (pipe2(fds, O_CLOEXEC) != 0)
        return store_why_set(why, -errno, "pipe: %s", strerror(errno));
    pid_t pid = fork();
    if (pid < 0) {
        int rv = store_why_set(why, -errno, "fork: %s", strerror(errno));
        (void)close(fds[0]);
        (void)close(fds[1]);
        return rv;
    }
    struct outcome o = {0};
    if (pid == 0) {
        for (size_t i = 0; i < sizeof faults / sizeof *faults; i++)
            (void)signal(faults[i], SIG_DFL); /* not the handlers of our process */
        (void)prctl(PR_SET_PDEATHSIG, SIGKILL);
        o.rv = job(dir, ctx, &o.why);
        ssize_t n = write(fds[1], &o, sizeof o);
        _exit(n == (ssize_t)sizeof o ? 0 : 1);
    }
    (void)close(fds[1]);
    ssize_t n;
    do
        n = read(fds[0], &o, sizeof o);
    while (n < 0 && errno == EINTR);
    (void)close(fds[0]);
    int status = 0;
    while (waitpid(pid, &status, 0) < 0 && errno == EINTR)
        ;
    if (WIFSIGNALED(status) && !is_fault(WTERMSIG(status)))
        return store_why_set(why, -EIO, "the process that read %s was killed", dir);
    if (n != (ssize_t)sizeof o)
        return store_why_set(why, -EUCLEAN, "%s is damaged: reading it ended with signal %d", dir,
                             WIFSIGNALED(status) ? WTERMSIG(status) : 0);
    if (o.rv)
        *why = o.why;
    return o.rv;
}

/* The vote has its own process, because only its damage needs the operator. */
int data_dir_probe(const char *dir, struct store_why *why)
{
    char path[PATH_MAX];
    struct store_why cause;
    const int rv = data_dir_apart(files_path(dir, "vote", path), probe_vote, NULL, &cause);
    if (rv == -EUCLEAN)
        return store_why_set(why, rv, "%s; re-seed this node", cause.text);
    if (rv)
        return store_why_set(why, rv, "%s", cause.text);
    return data_dir_apart(dir, probe_log_and_state, NULL, why);
}
