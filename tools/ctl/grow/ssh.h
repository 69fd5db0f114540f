/* SPDX-License-Identifier: Apache-2.0
 * Runs shell scripts on another machine, with OpenSSH's client and that machine's sudo.
 *
 * ssh runs as the caller (tools/ctl/host/caller.h), with that user's configuration, known hosts and
 * agent. It always checks the host key. All scripts for a machine share one login.
 *
 * Secrets travel only on ssh's standard input: first a line with sudo's password, and then a tar
 * archive, if the script needs a folder. The archive does not pass sudo, which may log its input.
 */
#ifndef HOLDFAST_TOOLS_CTL_GROW_SSH_H
#define HOLDFAST_TOOLS_CTL_GROW_SSH_H

#include "tools/ctl/host/ask.h"
#include "tools/ctl/host/caller.h"

enum ssh_sudo { SSH_SUDO_NOT_NEEDED, SSH_SUDO_NO_PASSWORD, SSH_SUDO_PASSWORD };

/* Set the first three fields, and zero the others. */
struct ssh {
    struct ctl *c;
    const struct caller *caller;
    const char *host;
    char *output;                /* The standard output of the last script. */
    char errors[CHILD_TAIL_MAX]; /* The last lines of its standard error. */
    /* The other fields are private. */
    struct disk_path socket_dir;
    bool may_ask_for_host_key;
    enum ssh_sudo sudo;
    char password[ASK_LINE_MAX];
};

struct ssh_script {
    const char *text;     /* One line for `sh -e`. */
    const char *words[3]; /* Its arguments, ended by NULL. */
    bool as_root;
    bool shows_progress; /* If true, its standard error is printed while it runs. */
    /* The descriptor of a tar archive, or 0. The archive becomes a private folder in memory, whose
     * path is the script's last argument. The other machine removes that folder when the script
     * ends, also if the connection is lost. */
    int archive;
};

/* Logs in, checks sudo, and waits for the script of an interrupted command. On a terminal, it may
 * ask the user. Call ssh_close() after a failure, too. */
int ssh_open(struct ssh *s);
/* Fails with "HOST: cannot WHAT" and the script's errors, unless the script succeeds. */
int ssh_run(struct ssh *s, const char *what, const struct ssh_script *script);
/* A zeroed struct may be closed. */
void ssh_close(struct ssh *s);

/* Prints the line for a step at once. With --json, the line goes to standard error. */
void ssh_say(const struct ctl *c, const char *host, const char *format, ...)
    __attribute__((format(printf, 3, 4)));

#endif
