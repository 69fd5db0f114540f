/* SPDX-License-Identifier: Apache-2.0 */
#include "tools/ctl/host/owner.h"

#include "proto/base/typed.h"
#include "proto/client/recall.h"

#include <dirent.h>
#include <errno.h>
#include <fnmatch.h>
#include <grp.h>
#include <pwd.h>
#include <sys/stat.h>
#include <unistd.h>

enum { NOBODY = 65534 };

struct child_user owner_of(const struct place *p)
{
    struct stat st;
    if (geteuid() != 0)
        return (struct child_user){0};
    if (p->system) {
        const struct passwd *user = getpwnam(PLACE_USER);
        return (struct child_user){true, user ? user->pw_uid : NOBODY,
                                   user ? user->pw_gid : NOBODY};
    }
    if (stat(p->data.text, &st) == 0 && st.st_uid != 0)
        return (struct child_user){true, st.st_uid, st.st_gid};
    return (struct child_user){0};
}

int owner_check_programs(struct ctl *c, const struct place *p)
{
    static const char *const names[] = {"holdfast-ledger", "holdfast-edge"};
    const struct child_user user = owner_of(p);
    char said[CHILD_TAIL_MAX];
    for (size_t i = 0; i < sizeof names / sizeof *names; i++) {
        const struct disk_path path = disk_path(p->bin, names[i]);
        if (access(path.text, X_OK) != 0)
            return ctl_fail(c, CTL_USAGE, "programs", "%s: %s. It must be beside holdfastctl",
                            path.text, strerror(errno));
        if (user.other && child_run((const char *[]){path.text, "--version", NULL}, user, said))
            return ctl_fail(
                c, CTL_USAGE, "programs",
                "the programs do not run as root, and other users cannot run them from %s. Move "
                "Holdfast to a directory that all can read, such as /opt/holdfast (%s)",
                p->bin, said);
    }
    return CTL_OK;
}

int owner_run(struct ctl *c, const struct place *p, const char *program, const char *verb,
              const char *conf, const char *flag)
{
    const struct disk_path path = disk_path(p->bin, program), file = disk_path(p->dir, conf);
    const char *argv[] = {path.text, verb, "--config", file.text, flag, NULL};
    return child_need(c, argv, owner_of(p));
}

static int make_user(struct ctl *c)
{
    const char *program = access("/usr/sbin/useradd", X_OK) == 0 ? "/usr/sbin/useradd" : "useradd";
    const char *group = getgrnam(PLACE_USER) ? "--gid=" PLACE_USER : "--user-group";
    return child_need(c,
                      (const char *[]){program, "--system", group, "--no-create-home", "--home-dir",
                                       PLACE_SYSTEM_DATA, "--shell", "/usr/sbin/nologin",
                                       PLACE_USER, NULL},
                      (struct child_user){0});
}

static int give(struct ctl *c, const char *path, uid_t uid, gid_t gid, mode_t mode)
{
    if (chown(path, uid, gid) != 0 || chmod(path, mode) != 0)
        return disk_fail(c, "set the owner and mode of", path);
    return CTL_OK;
}

int owner_make_folders(struct ctl *c, const struct place *p)
{
    const bool shares = p->system && geteuid() == 0;
    int rv = shares && !getpwnam(PLACE_USER) ? make_user(c) : CTL_OK;
    if (rv == CTL_OK)
        rv = disk_folders(c, p->dir);
    if (rv == CTL_OK)
        rv = disk_folders(c, p->data.text);
    if (rv != CTL_OK || !shares)
        return rv;
    const struct child_user user = owner_of(p);
    rv = give(c, p->dir, 0, user.gid, 0750);
    return rv == CTL_OK ? give(c, p->data.text, user.uid, user.gid, 0700) : rv;
}

int owner_give_file(struct ctl *c, const struct place *p, const char *path)
{
    static const char no_secret[] = "@(*.conf|*.crt|revoked.txt)";
    static const char of_operator[] =
        "@(operator.token*|edit.token|ctl*.pem|*-ca.key|*-reporting.key*|setup.*|*.env|"
        "price-timer)";
    /* The price update recognises this machine's edge by its certificate. */
    static const char of_edge_and_timer[] = "@(" OWNER_PROXY_PASSWORD "|" PLACE_PUBLIC_CERT ")";
    struct stat st;
    const char *name = strrchr(path, '/') + 1;
    const struct child_user user = owner_of(p);
    if (lstat(path, &st) != 0)
        return disk_fail(c, "look at", path);
    const bool folder = S_ISDIR(st.st_mode);
    const bool open = folder || fnmatch(no_secret, name, FNM_EXTMATCH) == 0;
    const mode_t mode = folder ? 0750 : open ? 0644 : 0600;
    if (S_ISLNK(st.st_mode))
        return CTL_OK;
    if (!user.other)
        return chmod(path, mode) == 0 ? CTL_OK : disk_fail(c, "set the mode of", path);
    if (p->system && fnmatch(of_edge_and_timer, name, FNM_EXTMATCH) == 0)
        return give(c, path, 0, user.gid, 0640);
    const bool of_root = p->system && (open || fnmatch(of_operator, name, FNM_EXTMATCH) == 0);
    return give(c, path, of_root ? 0 : user.uid, user.gid, mode);
}

int owner_give_certificate(struct ctl *c, const char *dir, const char *name)
{
    struct place p;
    if (geteuid() != 0 || !disk_has(dir, "../" PLACE_DONE))
        return CTL_OK;
    const int rv = place_find(c, disk_path(dir, "..").text, &p);
    return rv == CTL_OK ? owner_give_file(c, &p, disk_path(dir, name).text) : rv;
}

/* `grow` and `add-edge` leave other machines' keys in certs/. No configuration here names them. */
static bool is_foreign_key(const char *dir, const char *name, const char *path)
{
    char why[BASE_TYPED_WHY];
    if (fnmatch("*/certs/@(node|edge)-[1-9]*.@(pem|key)", path, FNM_EXTMATCH) != 0)
        return false;
    char *conf = base_typed_read_loose(disk_format("%s/../%.4s.conf", dir, name).text,
                                       DISK_FILE_MAX, NULL, why);
    const size_t prefix = strlen("edge-"), digits = strspn(name + prefix, "0123456789");
    const bool own =
        conf && strstr(conf, disk_format("certs/%.*s", (int)(prefix + digits), name).text);
    base_typed_free(conf);
    return !own;
}

int owner_give_files(struct ctl *c, const struct place *p, const char *dir)
{
    DIR *d = opendir(dir);
    int rv = d ? CTL_OK : disk_fail(c, "read", dir);
    for (const struct dirent *e; d && rv == CTL_OK && (e = readdir(d)) != NULL;) {
        struct stat st;
        const struct disk_path path = disk_path(dir, e->d_name);
        if (e->d_name[0] == '.')
            continue;
        const mode_t kind = lstat(path.text, &st) == 0 ? st.st_mode : 0;
        const bool keep = p->system && S_ISREG(kind) && is_foreign_key(dir, e->d_name, path.text);
        rv = keep ? give(c, path.text, 0, 0, 0600) : owner_give_file(c, p, path.text);
        if (rv == CTL_OK && S_ISDIR(kind)) /* the folder's former owner can no longer plant links */
            rv = owner_give_files(c, p, path.text);
    }
    if (d)
        (void)closedir(d);
    return rv;
}

int owner_make_state(struct ctl *c, const struct place *p)
{
    const struct child_user user = owner_of(p);
    static const char *const folders[] = {PLACE_SYSTEM_STATE, RECALL_LASTING_DIR};
    int rv = CTL_OK;
    if (!p->system || !user.other)
        return CTL_OK;
    /* Where a folder cannot be made, the edge serves without it. */
    for (size_t i = 0; rv == CTL_OK && i < sizeof folders / sizeof *folders; i++)
        if (mkdir(folders[i], 0700) == 0 || errno == EEXIST)
            rv = give(c, folders[i], user.uid, user.gid, 0700);
    return rv;
}
