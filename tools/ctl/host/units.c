/* SPDX-License-Identifier: Apache-2.0
 * The units are installed in PREFIX/lib/systemd/system. Below /usr and /usr/local systemd finds them
 * there. For another prefix, or if they name other programs, a copy goes to /etc/systemd/system.
 */
#include "tools/ctl/host/units.h"

#include "proto/base/clock.h"
#include "proto/base/file.h"
#include "proto/base/str.h"
#include "tools/ctl/host/child.h"
#include "tools/ctl/host/needrestart.h"

#include <inttypes.h>
#include <stdlib.h>
#include <unistd.h>

#define OWN_UNITS "/etc/systemd/system"
#define MARK "# Written by holdfastctl setup, which may write it again. Use 'systemctl edit'.\n"

static const char *const names[] = {UNITS_NODE,
                                    UNITS_EDGE,
                                    "holdfast-prices.service",
                                    UNITS_TIMER,
                                    "holdfast-certs.service",
                                    "holdfast-certs.timer",
                                    "holdfast-daily.service",
                                    UNITS_DAILY};

static struct disk_path shipped(const struct place *p)
{
    return disk_path(p->bin, "../lib/systemd/system");
}

bool units_possible(const struct place *p)
{
    return p->system && geteuid() == 0 && access("/run/systemd/system", F_OK) == 0;
}

bool units_active(const struct place *p)
{
    char said[CHILD_TAIL_MAX];
    return units_possible(p) &&
           child_run((const char *[]){"systemctl", "is-active", UNITS_NODE, UNITS_EDGE, NULL},
                     (struct child_user){0}, said) == 0;
}

bool units_is_enabled(const char *unit)
{
    const char *const argv[] = {"systemctl", "is-enabled", unit, NULL};
    char said[CHILD_TAIL_MAX];
    return child_run(argv, (struct child_user){0}, said) == 0;
}

int units_check(struct ctl *c, const struct place *p)
{
    for (size_t i = 0; i < sizeof names / sizeof *names; i++)
        if (!disk_has(shipped(p).text, names[i]) && !disk_has(OWN_UNITS, names[i]))
            return ctl_fail(c, CTL_USAGE, "programs",
                            "%s/%s is missing. Install Holdfast first, or go without systemd: "
                            "--run, or --dir DIR",
                            shipped(p).text, names[i]);
    if (strpbrk(p->bin, "\"'\\%$\n"))
        return ctl_fail(
            c, CTL_USAGE, "programs",
            "a unit cannot name programs in %s. Move Holdfast to a directory such as /opt/holdfast",
            p->bin);
    return CTL_OK;
}

/* Returns where the program's path begins in an Exec line, or NULL for any other line. The program
 * may be the argument of a script: /bin/sh -c 'SCRIPT' PROGRAM. */
static const char *find_program(const char *line)
{
    const char *equals = strchr(line, '=');
    if (!base_starts_with(line, "Exec") || !equals)
        return NULL;
    const char *script_end = strstr(equals, "' ");
    if (script_end)
        return script_end + 2;
    return equals + 1 + strspn(equals + 1, "-+!:");
}

/* "ExecStart=/usr/bin/holdfast-edge --config ..." gets the folder of this program. */
static void print_line(FILE *f, const char *line, const char *bin)
{
    const char *program = find_program(line);
    const bool quoted = program && *program == '"';
    const char *end =
        program ? program + quoted + strcspn(program + quoted, quoted ? "\"" : " ") : NULL;
    const char *name = end ? memrchr(program, '/', (size_t)(end - program)) : NULL;
    const char *quote = strchr(bin, ' ') ? "\"" : "";
    const bool in_home = base_starts_with(bin, "/home/") || base_starts_with(bin, "/root");
    const bool in_tmp = base_starts_with(bin, "/tmp/") || base_starts_with(bin, "/var/tmp/");
    if (name && base_starts_with(name, "/holdfast"))
        disk_print(f, "%.*s%s%s%.*s%s%s\n", (int)(program - line), line, quote, bin,
                   (int)(end - name), name, quote, end + (*end == '"'));
    else if (in_home && base_starts_with(line, "ProtectHome="))
        disk_print(f, "ProtectHome=read-only\n");
    else if (!(in_tmp && base_starts_with(line, "PrivateTmp=")))
        disk_print(f, "%s\n", line);
}

static char *adapted(const char *unit, const char *bin)
{
    struct disk_text t;
    FILE *f = disk_text_open(&t);
    disk_print(f, MARK);
    for (size_t n; *unit; unit += n + (unit[n] != '\0')) {
        char line[2 * CERTS_PATH_MAX];
        n = strcspn(unit, "\n");
        (void)snprintf(line, sizeof line, "%.*s", (int)n, unit);
        print_line(f, line, bin);
    }
    return disk_text_close(&t);
}

/* A unit in /etc without the mark is the administrator's, and stays. */
static int place_unit(struct ctl *c, const struct place *p, const char *name)
{
    char *unit = base_file_read(disk_path(shipped(p).text, name).text, DISK_FILE_MAX, NULL);
    char *own = base_file_read(disk_path(OWN_UNITS, name).text, DISK_FILE_MAX, NULL);
    char *text = unit && (!own || base_starts_with(own, MARK)) ? adapted(unit, p->bin) : NULL;
    const bool found = strcmp(p->bin, "/usr/bin") == 0 || strcmp(p->bin, "/usr/local/bin") == 0;
    int rv = CTL_OK;
    if (text && found && strcmp(text + strlen(MARK), unit) == 0)
        rv = disk_remove(c, OWN_UNITS, name);
    else if (text && (!own || strcmp(own, text) != 0))
        rv = disk_write(c, OWN_UNITS, name, text, 0644);
    free(text);
    free(own);
    free(unit);
    return rv;
}

int units_place(struct ctl *c, const struct place *p)
{
    int rv = CTL_OK;
    for (size_t i = 0; rv == CTL_OK && i < sizeof names / sizeof *names; i++)
        rv = place_unit(c, p, names[i]);
    if (rv == CTL_OK)
        rv = needrestart_place(c, p);
    if (rv != CTL_OK)
        return rv;
    return child_need(c, (const char *[]){"systemctl", "daemon-reload", NULL},
                      (struct child_user){0});
}

/* Reads the last lines that the unit's program has logged since that time. */
static bool read_journal(const char *unit, int64_t since_us, char lines[CHILD_TAIL_MAX])
{
    const struct disk_path program = disk_format("%.*s", (int)strcspn(unit, "."), unit);
    const struct disk_path since = disk_format("--since=@%" PRId64 "us", since_us);
    const char *const argv[] = {"journalctl", "--quiet", "--output=cat", since.text, "-t",
                                program.text, NULL};
    (void)child_run((const char *[]){"journalctl", "--sync", NULL}, (struct child_user){0}, lines);
    return child_run(argv, (struct child_user){0}, lines) == 0 && lines[0] != '\0';
}

/* Runs a systemctl command that starts units. `units` points to their names, at the end of `argv`.
 * systemctl does not say why a program has exited, so the error quotes the journal. */
static int start_units(struct ctl *c, const char *const *argv, const char *const *units)
{
    char said[CHILD_TAIL_MAX], logged[CHILD_TAIL_MAX];
    const int64_t since_us = base_wall_us();
    if (child_run(argv, (struct child_user){0}, said) == 0)
        return CTL_OK;
    for (; *units; units++)
        if (strstr(said, *units) && read_journal(*units, since_us, logged))
            return ctl_fail(c, CTL_UNAVAILABLE, "unavailable",
                            "%s cannot start. 'journalctl -u %s' says:\n%s", *units, *units,
                            logged);
    return ctl_fail(c, CTL_USAGE, "failed", "'systemctl %s' failed:\n%s", argv[1], said);
}

int units_enable(struct ctl *c, const char *unit)
{
    const char *const argv[] = {"systemctl", "enable", "--now", unit, NULL};
    return start_units(c, argv, &argv[3]);
}

int units_restart(struct ctl *c, const char *unit)
{
    const char *const argv[] = {"systemctl", "restart", unit, NULL};
    return start_units(c, argv, &argv[2]);
}

/* The edge stops first, so that it can settle its calls. */
static int restart_both(struct ctl *c)
{
    const char *const argv[] = {"systemctl", "restart", UNITS_EDGE, UNITS_NODE, NULL};
    return start_units(c, argv, &argv[2]);
}

bool units_edge_can_hand_over(void)
{
    const char *const argv[] = {"sh", "-c", UNITS_CAN_HAND_OVER, NULL};
    char said[CHILD_TAIL_MAX];
    return child_run(argv, (struct child_user){0}, said) == 0;
}

static int reload_edge(struct ctl *c)
{
    const char *const argv[] = {"systemctl", "reload", UNITS_EDGE, NULL};
    char said[CHILD_TAIL_MAX], logged[CHILD_TAIL_MAX];
    const int64_t since_us = base_wall_us();
    if (child_run(argv, (struct child_user){0}, said) == 0)
        return CTL_OK;
    const char *cause = said;
    if (read_journal(UNITS_EDGE, since_us, logged))
        cause = logged;
    return ctl_fail(c, CTL_UNAVAILABLE, "unavailable",
                    "the files are written, but the edge still has its old settings. Remove the "
                    "cause, and repeat this command:\n%s",
                    cause);
}

int units_apply(struct ctl *c, bool with_node)
{
    const bool can_hand_over = units_edge_can_hand_over();
    if (!can_hand_over && with_node)
        return restart_both(c);
    if (!can_hand_over)
        return units_restart(c, UNITS_EDGE);
    int rv = CTL_OK;
    if (with_node)
        rv = units_restart(c, UNITS_NODE);
    if (rv == CTL_OK)
        rv = reload_edge(c);
    return rv;
}

int units_reload(struct ctl *c)
{
    const char *argv[] = {"systemctl", "try-reload-or-restart", UNITS_NODE, UNITS_EDGE, NULL};
    return child_need(c, argv, (struct child_user){0});
}
