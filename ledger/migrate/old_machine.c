/* SPDX-License-Identifier: Apache-2.0 */
#include "ledger/migrate/old_machine.h"

#include "ledger/store/files.h"

#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <libgen.h>
#include <signal.h>
#include <stdlib.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

#define PROGRAM "holdfast-machine"

/* ---- the program ---- */
static bool is_there(const char *dir, const char *below, char path[PATH_MAX])
{
    return snprintf(path, PATH_MAX, "%s/%s" PROGRAM, dir, below) < PATH_MAX &&
           access(path, X_OK) == 0;
}

static int find_program(const char *given, char path[PATH_MAX], struct store_why *why)
{
    /* From the directory of this executable: a package, then build/NAME/bin and build/test/NAME/bin. */
    static const char *const places[] = {"b675346/", "../lib/holdfast/b675346/bin/",
                                         "../old/b675346/bin/", "../../old/b675346/bin/",
                                         "../../../old/b675346/bin/"};
    char self[PATH_MAX] = "";
    if (given && is_there(given, "", path))
        return 0;
    if (!given && readlink("/proc/self/exe", self, sizeof self - 1) > 0) {
        const char *dir = dirname(self);
        for (size_t i = 0; i < sizeof places / sizeof *places; i++)
            if (is_there(dir, places[i], path))
                return 0;
    }
    return store_why_set(why, -ENOENT,
                         "the programs of b675346 are needed, and " PROGRAM " is not in %.100s. "
                         "Run 'tools/old-programs b675346' in a git clone of Holdfast, then add "
                         "--old-programs CLONE/build/old/b675346/bin",
                         given ? given : "its usual places");
}

static int start_child(struct old_machine *m, const char *program, const char *dir,
                       struct store_why *why)
{
    int to[2] = {-1, -1}, from[2] = {-1, -1};
    const pid_t parent = getpid();
    const pid_t child = pipe2(to, O_CLOEXEC) == 0 && pipe2(from, O_CLOEXEC) == 0 ? fork() : -1;
    if (child == 0) {
        if (prctl(PR_SET_PDEATHSIG, SIGKILL) == 0 && getppid() == parent &&
            dup2(to[0], STDIN_FILENO) >= 0 && dup2(from[1], STDOUT_FILENO) >= 0)
            (void)execl(program, program, OLD_WIRE_VERSION, dir, (char *)NULL);
        _exit(127);
    }
    const int cause = errno;
    m->child = child > 0 ? child : 0;
    if (to[0] >= 0 && close(to[0]) == 0)
        m->to = fdopen(to[1], "w");
    if (from[0] >= 0 && close(from[1]) == 0)
        m->from = fdopen(from[0], "r");
    if (child < 0 || !m->to || !m->from)
        return store_why_set(why, -EIO, "cannot start %s: %s", program, strerror(cause));
    return 0;
}

/* Returns its status, as waitpid gives it. */
static int wait_for_child(struct old_machine *m)
{
    int status = -1;
    while (m->child > 0 && waitpid(m->child, &status, 0) < 0 && errno == EINTR)
        continue;
    m->child = 0;
    return status;
}

/* The next event, with its text in m->text. 1: there is no further one. */
static int receive(struct old_machine *m, struct old_event *e, struct store_why *why)
{
    if (fread(e, sizeof *e, 1, m->from) != 1 || e->text_n > OLD_TEXT_MAX ||
        fread(m->text, 1, e->text_n, m->from) != e->text_n)
        return 1;
    if (e->type != OLD_FAILED)
        return 0;
    return store_why_set(why, e->damaged ? -EUCLEAN : -EIO, "b675346, at entry %" PRIu64 ": %.*s",
                         e->index, (int)e->text_n, m->text);
}

static int ended(const struct old_machine *m, struct store_why *why)
{
    return store_why_set(why, -EIO, PROGRAM " of b675346 ended after entry %" PRIu64, m->at.index);
}

/* ---- life ---- */
static int copy_state(struct old_machine *m, const char *dir, struct store_why *why)
{
    char path[PATH_MAX];
    int fd = open(files_path(dir, "data.mdb", path), O_WRONLY | O_CREAT | O_CLOEXEC, 0600);
    if (fd < 0)
        return store_why_set(why, -errno, "create %s: %s", path, strerror(errno));
    int rv = state_store_copy(m->config.state, fd, why);
    (void)close(fd);
    return rv;
}

static int start(struct old_machine *m, const char *program, const char *dir, struct store_why *why)
{
    struct old_event ready;
    int rv = m->config.state ? copy_state(m, dir, why) : 0;
    if (rv == 0)
        rv = start_child(m, program, dir, why);
    if (rv == 0)
        rv = receive(m, &ready, why);
    if (rv > 0)
        return store_why_set(why, -EIO, "%s does not start", program);
    if (rv)
        return rv;
    m->at = (struct core_position){.index = ready.index, .clock_us = ready.time_us};
    memcpy(m->at.chain.b, ready.chain, sizeof ready.chain);
    return state_store_open(&m->store, dir, STATE_STORE_LIVE, NULL, why);
}

int old_machine_open(struct old_machine *m, const struct old_machine_config *config,
                     struct store_why *why)
{
    char program[PATH_MAX], dir[PATH_MAX];
    *m = (struct old_machine){.config = *config, .text = malloc(OLD_TEXT_MAX)};
    if (!m->text)
        return store_why_set(why, -ENOMEM, "out of memory");
    int rv = find_program(config->programs, program, why);
    if (rv)
        return rv;
    (void)files_path(config->scratch, "holdfast-old-XXXXXX", dir);
    if (!mkdtemp(dir))
        return store_why_set(why, -EIO, "cannot make a directory in %s: %s", config->scratch,
                             strerror(errno));
    rv = start(m, program, dir, why);
    files_remove(dir); /* both processes have the files open */
    return rv;
}

void old_machine_close(struct old_machine *m)
{
    if (m->child > 0)
        (void)kill(m->child, SIGKILL);
    (void)wait_for_child(m);
    if (m->to)
        (void)fclose(m->to);
    if (m->from)
        (void)fclose(m->from);
    state_reader_close(&m->view);
    state_store_close(m->store);
    free(m->text);
    *m = (struct old_machine){0};
}

int old_machine_finish(struct old_machine *m, struct store_why *why)
{
    struct old_event e;
    (void)fclose(m->to);
    m->to = NULL;
    int rv = receive(m, &e, why);
    if (rv < 0)
        return rv;
    return wait_for_child(m) == 0 ? state_reader_open(&m->view, m->store, why) : ended(m, why);
}

/* ---- entries ---- */
/* A write that fails shows when the events are read. The program has said why by then. */
static void send_page(struct old_machine *m, const struct log_entry *entries, unsigned n)
{
    const struct old_entry end = {0};
    for (const struct log_entry *e = entries; e < entries + n; e++) {
        const struct old_entry head = {e->index, e->term, e->len, e->kind,
                                       e->index >= m->config.texts_from &&
                                           e->index <= m->config.texts_to};
        (void)fwrite(&head, sizeof head, 1, m->to);
        if (e->len > 0)
            (void)fwrite(e->data, 1, e->len, m->to);
    }
    (void)fwrite(&end, sizeof end, 1, m->to);
    (void)fflush(m->to);
}

static void note_applied(struct old_machine *m, const struct log_entry *entry,
                         const struct old_event *e)
{
    m->at = (struct core_position){entry->index, entry->term, e->time_us, {{0}}};
    memcpy(m->at.chain.b, e->chain, sizeof e->chain);
    if (e->disagrees && m->disputed == 0)
        m->disputed = entry->index;
    if (!e->disagrees && e->checked > m->confirmed) {
        m->confirmed = e->checked;
        m->disputed = 0;
    }
}

int old_machine_apply(struct old_machine *m, const struct log_entry *entries, unsigned n,
                      struct store_why *why)
{
    struct old_event e;
    send_page(m, entries, n);
    for (unsigned i = 0; i < n; i += e.type == OLD_APPLIED) {
        int rv = receive(m, &e, why);
        if (rv)
            return rv > 0 ? ended(m, why) : rv;
        if (e.type == OLD_APPLIED)
            note_applied(m, &entries[i], &e);
        rv = m->config.on_event(m->config.ctx, &entries[i], &e,
                                (struct proto_str){m->text, e.text_n});
        if (rv)
            return rv;
    }
    return 0;
}
