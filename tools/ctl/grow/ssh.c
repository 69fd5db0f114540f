/* SPDX-License-Identifier: Apache-2.0
 * Runs scripts through ssh and sudo.
 *
 * Temporary copies of secrets stay in memory: in /run here, and in /dev/shm there. After Ctrl-C,
 * the login stays open for two minutes.
 */
#include "tools/ctl/grow/ssh.h"

#include "proto/base/check.h"
#include "proto/base/file.h"
#include "proto/base/format.h"
#include "proto/base/shell.h"

#include <errno.h>
#include <stdlib.h>
#include <sys/sendfile.h>
#include <sys/wait.h>
#include <unistd.h>

enum { CONNECT_S = 30, PASSWORD_TRIES = 3, PROGRESS_US = 200000, WORD_MAX = 4096 };

/* A login shell may print text of its own. A script's output follows this line. */
#define MARK "holdfast-output"
#define FOLDERS "/dev/shm/holdfast-ssh."

/* These run the command in "$@". printf is built into the shell, so no process shows the password.
 * A folder is locked while it is in use. */
#define BEGIN "cd /; IFS= read -r password; echo " MARK "; "
#define RUN "printf '%s\\n' \"$password\" | \"$@\""
static const char run_plain[] = BEGIN RUN;
static const char run_with_folder[] =
    BEGIN "folder=$(mktemp -d " FOLDERS "XXXXXX); trap 'rm -rf \"$folder\"' EXIT; "
          "trap 'exit 1' HUP INT PIPE TERM; exec 9<\"$folder\"; flock 9; "
          "tar -xmof - -C \"$folder\"; " RUN " \"$folder\"";

void ssh_say(const struct ctl *c, const char *host, const char *format, ...)
{
    char text[CTL_ERROR_MAX];
    FILE *to = c->json ? stderr : stdout;
    BASE_FORMAT(text, sizeof text, format);
    disk_print(to, "%s: %s\n", host, text);
    (void)fflush(to);
}

/* ---- one run of ssh ---- */

struct call {
    const char *const *argv;
    int in;
    bool shows_progress;
    bool errors_to_terminal;
};

/* Prints the whole lines that the file has gained behind *shown. */
static void show_progress(const struct ssh *s, int fd, off_t *shown)
{
    char line[CTL_ERROR_MAX];
    ssize_t n;
    const char *end;
    while ((n = pread(fd, line, sizeof line, *shown)) > 0 &&
           (end = memchr(line, '\n', (size_t)n)) != NULL) {
        disk_print(stderr, "%s: %.*s\n", s->host, (int)(end - line), line);
        *shown += end - line + 1;
    }
}

static int await_ssh(const struct ssh *s, const struct call *call, pid_t pid, int errors)
{
    const int options = call->shows_progress ? WNOHANG : 0;
    off_t shown = 0;
    int waited = 0;
    pid_t ended;
    while ((ended = waitpid(pid, &waited, options)) == 0) {
        show_progress(s, errors, &shown);
        (void)usleep(PROGRESS_US);
    }
    return ended == pid ? child_status(waited) : CHILD_CANNOT_RUN;
}

static int fail_locally(struct ssh *s)
{
    (void)snprintf(s->errors, sizeof s->errors, "%s", strerror(errno));
    return CHILD_CANNOT_RUN;
}

/* Returns ssh's exit status. After status 0, s->output is not NULL. */
static int call_ssh(struct ssh *s, const struct call *call)
{
    const int output = child_capture(), errors = child_capture();
    const struct child child = {.argv = call->argv,
                                .user = s->caller->user,
                                .environment = s->caller->environment,
                                .keeps_terminal = true,
                                .in = call->in,
                                .out = output,
                                .err = call->errors_to_terminal ? STDERR_FILENO : errors};
    const pid_t pid = output >= 0 && errors >= 0 ? child_start(&child) : -1;
    int status = CHILD_CANNOT_RUN;
    free(s->output);
    s->output = NULL;
    if (pid > 0) {
        status = await_ssh(s, call, pid, errors);
        child_tail(errors, s->errors);
        s->output =
            base_file_read(disk_format("/proc/self/fd/%d", output).text, DISK_FILE_MAX, NULL);
    }
    if (!s->output)
        status = fail_locally(s);
    (void)close(errors);
    (void)close(output);
    return status;
}

/* ssh takes the first value of each option, so these win over the user's configuration. */
static int call_command(struct ssh *s, const char *command, struct call call)
{
    const struct disk_path socket = disk_path(s->socket_dir.text, "socket");
    const struct disk_path timeout = disk_format("-oConnectTimeout=%d", CONNECT_S);
    const char *const argv[] = {"ssh",
                                s->may_ask_for_host_key ? "-oStrictHostKeyChecking=ask"
                                                        : "-oStrictHostKeyChecking=yes",
                                ask_is_possible() ? "-oBatchMode=no" : "-oBatchMode=yes",
                                "-oNoHostAuthenticationForLocalhost=no",
                                "-oForwardAgent=no",
                                "-oForwardX11=no",
                                "-oClearAllForwardings=yes",
                                "-oRequestTTY=no",
                                "-oRemoteCommand=none",
                                "-oServerAliveInterval=15",
                                "-oControlMaster=auto",
                                "-oControlPersist=120",
                                timeout.text,
                                "-S",
                                socket.text,
                                "--",
                                s->host,
                                command,
                                NULL};
    call.argv = argv;
    return call_ssh(s, &call);
}

/* ---- scripts ---- */

static void print_word(FILE *f, const char *text)
{
    char word[WORD_MAX];
    base_shell_quote(text, word, sizeof word);
    CHECK(strlen(word) < WORD_MAX / 2); /* So nothing was cut. */
    disk_print(f, " %s", word);
}

/* With -k, sudo ignores a remembered password, and so behaves alike for each script. */
static char *command_of(const struct ssh *s, const struct ssh_script *script)
{
    static const char *const sudo[] = {[SSH_SUDO_NOT_NEEDED] = "",
                                       [SSH_SUDO_NO_PASSWORD] = " sudo -k -n",
                                       [SSH_SUDO_PASSWORD] = " sudo -k -S -p ''"};
    struct disk_text text;
    FILE *f = disk_text_open(&text);
    disk_print(f, "sh -ec");
    print_word(f, script->archive ? run_with_folder : run_plain);
    disk_print(f, " sh%s sh -ec", script->as_root ? sudo[s->sudo] : "");
    print_word(f, script->text);
    disk_print(f, " sh");
    for (const char *const *word = script->words; *word; word++)
        print_word(f, *word);
    return disk_text_close(&text);
}

static bool write_input(const struct ssh *s, const struct ssh_script *script, int fd)
{
    off_t copied = 0;
    ssize_t n = dprintf(fd, "%s\n", script->as_root ? s->password : "");
    while (script->archive && n > 0)
        n = sendfile(fd, script->archive, &copied, DISK_FILE_MAX);
    return n >= 0 && lseek(fd, 0, SEEK_SET) == 0;
}

static int drop_greeting(struct ssh *s)
{
    const char *mark = strstr(s->output, MARK "\n");
    if (!mark) {
        (void)snprintf(s->errors, sizeof s->errors, "the login runs no commands: %s", s->output);
        return CHILD_CANNOT_RUN;
    }
    const char *rest = mark + strlen(MARK "\n");
    memmove(s->output, rest, strlen(rest) + 1);
    return 0;
}

static int try_script(struct ssh *s, const struct ssh_script *script)
{
    const struct call call = {.in = child_capture(), .shows_progress = script->shows_progress};
    if (call.in < 0)
        return fail_locally(s);
    char *command = command_of(s, script);
    int status = write_input(s, script, call.in) ? call_command(s, command, call) : fail_locally(s);
    if (status == 0)
        status = drop_greeting(s);
    free(command);
    (void)close(call.in);
    return status;
}

int ssh_run(struct ssh *s, const char *what, const struct ssh_script *script)
{
    const int status = try_script(s, script);
    if (status == 0)
        return CTL_OK;
    if (!s->errors[0])
        (void)snprintf(s->errors, sizeof s->errors, "ssh has ended with status %d", status);
    return ctl_fail(s->c, CTL_UNAVAILABLE, "ssh",
                    "%s: cannot %s. Fix the cause, and repeat this command:\n%s", s->host, what,
                    s->errors);
}

/* ---- the login ---- */

/* A configuration that refuses unknown hosts stays in force. */
static int read_configuration(struct ssh *s)
{
    const char *const argv[] = {"ssh", "-G", "--", s->host, NULL};
    if (call_ssh(s, &(struct call){.argv = argv}) != 0)
        return ctl_fail(s->c, CTL_USAGE, "ssh", "--ssh needs a working OpenSSH client:\n%s",
                        s->errors);
    s->may_ask_for_host_key =
        ask_is_possible() && !strstr(s->output, "\nstricthostkeychecking true\n");
    return CTL_OK;
}

static int make_socket_dir(struct ssh *s)
{
    struct disk_path dir = {"/tmp/holdfast-ssh.XXXXXX"};
    if (!mkdtemp(dir.text))
        return disk_fail(s->c, "create a directory in", "/tmp");
    s->socket_dir = dir;
    if (lchown(dir.text, s->caller->user.uid, s->caller->user.gid) != 0)
        return disk_fail(s->c, "set the owner of", dir.text);
    return CTL_OK;
}

/* On a terminal, ssh may have to tell the user something, such as to touch a security key. */
static int log_in(struct ssh *s)
{
    if (call_command(s, "true", (struct call){.errors_to_terminal = ask_is_possible()}) == 0)
        return CTL_OK;
    return ctl_fail(s->c, CTL_USAGE, "ssh",
                    "%s: cannot log in. 'ssh %s' must work for the user %s, with a known host "
                    "key%s%s",
                    s->host, s->host, s->caller->name.text, s->errors[0] ? ":\n" : "", s->errors);
}

static int check_sudo(struct ssh *s)
{
    static const struct ssh_script as_user = {.text = "id -u"};
    static const struct ssh_script as_root = {.text = "true", .as_root = true};
    const int rv = ssh_run(s, "run a shell", &as_user);
    if (rv != CTL_OK || strcmp(s->output, "0\n") == 0)
        return rv;
    s->sudo = SSH_SUDO_NO_PASSWORD;
    int status = try_script(s, &as_root);
    for (unsigned i = 0; status == EXIT_FAILURE && ask_is_possible() && i < PASSWORD_TRIES; i++) {
        if (i > 0)
            disk_print(stderr, "%.*s\n", (int)strcspn(s->errors, "\n"), s->errors);
        if (!ask_password(disk_format("Password for sudo on %s", s->host).text, s->password))
            break;
        s->sudo = SSH_SUDO_PASSWORD;
        status = try_script(s, &as_root);
    }
    if (status == 0)
        return CTL_OK;
    return ctl_fail(s->c, CTL_USAGE, "sudo", "%s: 'sudo sh' fails%s:\n%s", s->host,
                    ask_is_possible() ? "" : ". If it needs a password, run this on a terminal",
                    s->errors);
}

/* A script outlives its connection. Only a script that was killed leaves its folder behind. */
static int await_earlier_script(struct ssh *s)
{
    static const struct ssh_script script = {
        .text = "for folder in " FOLDERS "*; do [ -O \"$folder\" ] || continue; "
                "echo 'waiting for the last step of an interrupted command' >&2; "
                "flock \"$folder\" rm -rf \"$folder\"; done",
        .shows_progress = true};
    return ssh_run(s, "remove the directory of an interrupted command", &script);
}

int ssh_open(struct ssh *s)
{
    static int (*const steps[])(struct ssh *) = {read_configuration, make_socket_dir, log_in,
                                                 check_sudo, await_earlier_script};
    int rv = CTL_OK;
    for (size_t i = 0; rv == CTL_OK && i < sizeof steps / sizeof *steps; i++)
        rv = steps[i](s);
    return rv;
}

void ssh_close(struct ssh *s)
{
    /* The folder belongs to the caller, so the caller removes it. */
    static const char log_out[] = "ssh -S \"$0/socket\" -O exit -- \"$1\"; rm -rf \"$0\"";
    const char *const argv[] = {"sh", "-c", log_out, s->socket_dir.text, s->host, NULL};
    if (s->socket_dir.text[0])
        (void)call_ssh(s, &(struct call){.argv = argv});
    free(s->output);
    explicit_bzero(s, sizeof *s);
}
