/* SPDX-License-Identifier: Apache-2.0 */
#include "tools/ctl/host/place.h"

#include "proto/base/shell.h"
#include "proto/message/added_edges.h"
#include "proto/text/str.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <libgen.h>
#include <stdlib.h>
#include <sys/file.h>
#include <unistd.h>

enum { LOCK_TRIES = 150, LOCK_PAUSE_US = 20000 };

static int make_absolute(struct ctl *c, const char *dir, char out[DISK_DIR_MAX])
{
    char real[PATH_MAX], cwd[PATH_MAX] = "";
    if (realpath(dir, real))
        dir = real;
    if (dir[0] != '/' && !getcwd(cwd, sizeof cwd))
        return disk_fail(c, "find", dir);
    int n = snprintf(out, DISK_DIR_MAX, "%s%s%s", cwd, strlen(cwd) > 0 ? "/" : "", dir);
    if (n >= DISK_DIR_MAX)
        return ctl_fail(c, CTL_USAGE, "files", "the directory path is longer than %d bytes: %s",
                        DISK_DIR_MAX - 1, dir);
    while (n > 1 && out[n - 1] == '/')
        out[--n] = '\0';
    return CTL_OK;
}

static bool is_same(const char *dir, const char *other)
{
    char real[PATH_MAX];
    return strcmp(dir, realpath(other, real) ? real : other) == 0;
}

/* --config and $HOLDFAST_CTL_CONF name a ctl.conf, or its folder. "": there is none. */
static struct disk_path folder_of(const char *conf)
{
    const char *slash = conf ? strrchr(conf, '/') : NULL, *name = slash ? slash + 1 : conf;
    if (conf && strcmp(name, "ctl.conf") == 0)
        return disk_format("%.*s.", (int)(name - conf), conf);
    return disk_format("%s", conf ? conf : "");
}

struct disk_path place_named_dir(const struct ctl *c)
{
    return folder_of(c->config ? c->config : getenv("HOLDFAST_CTL_CONF"));
}

int place_find(struct ctl *c, const char *dir, struct place *p)
{
    char own[PATH_MAX], self[PATH_MAX];
    const struct disk_path named = place_named_dir(c);
    const bool has_setup = disk_has(named.text, PLACE_DONE) || disk_has(named.text, PLACE_PENDING);
    const bool named_counts = named.text[0] && (c->config || has_setup);
    if (!dir && named_counts)
        dir = named.text;
    const bool has_home = ctl_conf_user_dir(own);
    const bool own_exists = has_home && disk_has(own, ".");
    const bool system_only = disk_has(CTL_CONF_SYSTEM_DIR, "cluster.conf") && !own_exists;
    if (!dir && (geteuid() == 0 || system_only))
        dir = CTL_CONF_SYSTEM_DIR;
    if (!dir && !has_home)
        return ctl_fail(c, CTL_USAGE, "usage", "$HOME is not set: specify a directory with --dir");
    int rv = make_absolute(c, dir ? dir : own, p->dir);
    if (rv != CTL_OK)
        return rv;
    p->system = is_same(p->dir, CTL_CONF_SYSTEM_DIR);
    p->usual = p->system || (has_home && is_same(p->dir, own));
    p->data = p->system ? (struct disk_path){PLACE_SYSTEM_DATA} : disk_path(p->dir, "data");
    if (!realpath("/proc/self/exe", self) && !realpath(program_invocation_name, self))
        return disk_fail(c, "find this program by", "/proc/self/exe");
    return make_absolute(c, dirname(self), p->bin);
}

_Static_assert((int)PLACE_FIRST_ADDED_EDGE == (int)ADDED_EDGE_FIRST, "the ledger counts alike");

unsigned place_next_edge(const struct place *p)
{
    unsigned next = PLACE_FIRST_ADDED_EDGE;
    DIR *certs = opendir(disk_path(p->dir, "certs").text);
    if (certs == NULL)
        return next;
    for (const struct dirent *file; (file = readdir(certs)) != NULL;) {
        struct proto_str extension = proto_str_of(file->d_name);
        const unsigned number = added_edge_number(proto_str_take(&extension, '.'));
        if (number >= next && proto_str_is(extension, "pem"))
            next = number + 1;
    }
    (void)closedir(certs);
    return next;
}

const char *place_backups_setting(const struct place *p)
{
    return p->system ? PLACE_SYSTEM_DATA "/" PLACE_BACKUPS : "data/" PLACE_BACKUPS;
}

const char *place_sudo_hint(void)
{
    return access(CTL_CONF_SYSTEM_DIR, X_OK) != 0 && errno == EACCES
               ? ". For an installation in " CTL_CONF_SYSTEM_DIR ", use sudo"
               : "";
}

/* ---- what is there ---- */

/* The name of an entry that may be data; false: there is none. any: else only a node's directory,
 * which has a vote, counts. */
static bool find_data(const struct place *p, const char *dir, bool any, struct disk_path *found)
{
    DIR *d = opendir(dir);
    bool has = false;
    for (const struct dirent *e; d && !has && (e = readdir(d)) != NULL;) {
        const char *name = e->d_name;
        if (name[0] == '.' || strcmp(name, "run.lock") == 0 || strcmp(name, "lost+found") == 0)
            continue;
        if (p->restores && strcmp(name, PLACE_BACKUPS) == 0)
            continue;
        *found = disk_path(dir, name);
        has = any || strcmp(name, "vote") == 0 || disk_has(found->text, "vote");
    }
    if (d)
        (void)closedir(d);
    return has;
}

static int refuse_remains(struct ctl *c, const struct place *p)
{
    static const char *const ours[] = {
        "cluster.conf",   "node.conf",     "edge.conf",     "ctl.conf",  "vault.key",
        "operator.token", "certs",         "keys",          PLACE_DONE,  "courier.token",
        "people.token",   "batches.token", "providers.key", "edit.token"};
    struct disk_path found;
    if (disk_has(p->dir, "node-1.conf"))
        return ctl_fail(c, CTL_USAGE, "exists",
                        "%s has a cluster of 'holdfastctl init', which setup and run do not "
                        "manage. Specify another directory with --dir",
                        p->dir);
    if (find_data(p, p->data.text, true, &found) || find_data(p, p->dir, false, &found))
        return ctl_fail(
            c, CTL_USAGE, "exists",
            "%s exists, but %s has no %s. Nothing was changed. Restore the configuration that "
            "belongs to this data. To start over, move data and configuration away.\n"
            "If the configuration is lost, first keep all charges for 'setup --restore': "
            "holdfast-ledger salvage --data NODE_DIR --to NEW_BACKUP",
            found.text, p->dir, disk_has(p->dir, "node.conf") ? "cluster.conf" : "node.conf");
    for (size_t i = 0; i < sizeof ours / sizeof *ours; i++)
        if (disk_has(p->dir, ours[i]))
            return ctl_fail(c, CTL_USAGE, "exists",
                            "%s/%s exists, and setup overwrites nothing. Move it away, or specify "
                            "another directory with --dir",
                            p->dir, ours[i]);
    return CTL_OK;
}

int place_inspect(struct ctl *c, const struct place *p, enum place_holds *holds)
{
    if (access(p->dir, R_OK | X_OK) != 0 && errno != ENOENT)
        return errno == EACCES && p->system
                   ? ctl_fail(c, CTL_USAGE, "files", "you may not read %s: use sudo", p->dir)
                   : disk_fail(c, "use the directory", p->dir);
    if (disk_has(p->dir, PLACE_WRITTEN) || disk_has(p->dir, PLACE_PENDING))
        *holds = PLACE_UNFINISHED;
    else if (disk_has(p->dir, "cluster.conf") &&
             (disk_has(p->dir, "node.conf") || disk_has(p->dir, PLACE_EDGE_ONLY)))
        *holds = PLACE_INSTALLED;
    else
        *holds = PLACE_NOTHING;
    return *holds == PLACE_NOTHING ? refuse_remains(c, p) : CTL_OK;
}

int place_need_installed(struct ctl *c, const struct place *p)
{
    enum place_holds holds = PLACE_NOTHING;
    const int rv = place_inspect(c, p, &holds);
    if (rv != CTL_OK || holds == PLACE_INSTALLED)
        return rv;
    return ctl_fail(c, CTL_USAGE, "not_set_up", "%s in %s: run '%s'%s",
                    holds == PLACE_NOTHING ? "Holdfast is not set up" : "a setup is not finished",
                    p->dir, place_command(p, "setup").text, p->usual ? place_sudo_hint() : "");
}

int place_lock(struct ctl *c, const struct place *p, int *fd)
{
    *fd = open(p->dir, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
    if (*fd < 0)
        return disk_fail(c, "open", p->dir);
    /* One that was killed just now may still wait for its disk. */
    for (unsigned tries = 0; flock(*fd, LOCK_EX | LOCK_NB) != 0 && errno == EWOULDBLOCK; tries++) {
        if (tries == LOCK_TRIES)
            return ctl_fail(c, CTL_USAGE, "busy", "another holdfastctl is changing %s", p->dir);
        (void)usleep(LOCK_PAUSE_US);
    }
    return CTL_OK;
}

/* ---- for people ---- */

struct disk_path place_quoted(const char *text)
{
    struct disk_path out;
    base_shell_quote(text, out.text, sizeof out.text);
    return out;
}

/* Whether the shell finds this very program by its name. */
static bool is_on_path(const struct place *p)
{
    char list[4096], *save = NULL;
    const char *path = getenv("PATH");
    (void)snprintf(list, sizeof list, "%s", path ? path : "");
    for (const char *dir = strtok_r(list, ":", &save); dir; dir = strtok_r(NULL, ":", &save))
        if (access(disk_path(dir, "holdfastctl").text, X_OK) == 0)
            return is_same(disk_path(p->bin, "holdfastctl").text,
                           disk_path(dir, "holdfastctl").text);
    return false;
}

struct disk_path place_command(const struct place *p, const char *words)
{
    struct disk_path out;
    struct proto_text t = proto_text_over(out.text, sizeof out.text);
    const bool takes_dir = strcmp(words, "run") == 0 || strcmp(words, "setup") == 0;
    proto_text_put(&t, getenv("SUDO_USER") && geteuid() == 0 ? "sudo " : "");
    proto_text_put(&t, is_on_path(p) ? "holdfastctl"
                                     : place_quoted(disk_path(p->bin, "holdfastctl").text).text);
    proto_text_put(&t, " ");
    proto_text_put(&t, words);
    const struct disk_path named = folder_of(getenv("HOLDFAST_CTL_CONF"));
    const bool is_named = named.text[0] && is_same(p->dir, named.text);
    const bool is_default = p->usual && (is_named || !named.text[0]);
    if (!is_default && (takes_dir || !is_named)) {
        proto_text_put(&t, takes_dir ? " --dir " : " --config ");
        proto_text_put(&t, place_quoted(p->dir).text);
    }
    return out;
}
