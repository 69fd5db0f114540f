/* SPDX-License-Identifier: Apache-2.0
 * sudo stays alive as an ancestor of its command, and /proc shows the variables that it started
 * with.
 */
#include "tools/ctl/host/caller.h"

#include "proto/base/check.h"
#include "proto/base/file.h"
#include "proto/base/str.h"

#include <pwd.h>
#include <stdlib.h>
#include <unistd.h>

enum { ANCESTORS_MAX = 32 };

static char *read_proc(long pid, const char *name, size_t *n)
{
    return base_file_read(disk_format("/proc/%ld/%s", pid, name).text, DISK_FILE_MAX, n);
}

/* Returns the process id of the nearest ancestor that is sudo, or 0. */
static long find_sudo(void)
{
    static const char parent_field[] = "\nPPid:";
    long pid = getppid();
    for (unsigned i = 0; pid > 1 && i < ANCESTORS_MAX; i++) {
        char *status = read_proc(pid, "status", NULL);
        if (!status)
            return 0;
        const bool is_sudo = base_starts_with(status, "Name:\tsudo");
        const char *parent = strstr(status, parent_field);
        if (!is_sudo)
            pid = parent ? strtol(parent + strlen(parent_field), NULL, 10) : 0;
        free(status);
        if (is_sudo)
            return pid;
    }
    return 0;
}

/* Each variable ends with a NUL. An agent that was passed through sudo wins. */
static void print_variables(FILE *f, const char *home)
{
    size_t n = 0;
    const char *agent = getenv("SSH_AUTH_SOCK");
    if (agent)
        disk_print(f, "SSH_AUTH_SOCK=%s%c", agent, '\0');
    char *of_sudo = read_proc(find_sudo(), "environ", &n);
    if (!of_sudo) {
        disk_print(f, "HOME=%s%c", home, '\0');
        return;
    }
    for (const char *variable = of_sudo; variable < of_sudo + n; variable += strlen(variable) + 1)
        if (!agent || !base_starts_with(variable, "SSH_AUTH_SOCK="))
            disk_print(f, "%s%c", variable, '\0');
    free(of_sudo);
}

static char **list_variables(const struct disk_text *text)
{
    char **list = (char **)calloc(text->n + 1, sizeof *list);
    CHECK(list != NULL);
    size_t n = 0;
    for (char *variable = text->p; variable < text->p + text->n; variable += strlen(variable) + 1)
        list[n++] = variable;
    return list;
}

int caller_find(struct ctl *c, struct caller *out)
{
    const char *sudo_uid = getenv("SUDO_UID");
    const bool through_sudo = sudo_uid && geteuid() == 0;
    const uid_t uid = through_sudo ? (uid_t)strtoul(sudo_uid, NULL, 10) : geteuid();
    const struct passwd *entry = getpwuid(uid);
    if (!entry)
        return ctl_fail(c, CTL_USAGE, "failed", "this machine has no user with the id %u", uid);
    *out = (struct caller){.user = {uid != geteuid(), uid, entry->pw_gid},
                           .name = disk_format("%s", entry->pw_name)};
    if (!through_sudo)
        return CTL_OK;
    print_variables(disk_text_open(&out->text), entry->pw_dir);
    (void)disk_text_close(&out->text);
    out->environment = list_variables(&out->text);
    return CTL_OK;
}

void caller_close(struct caller *caller)
{
    free((void *)caller->environment);
    free(caller->text.p);
}
