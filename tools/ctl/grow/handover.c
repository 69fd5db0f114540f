/* SPDX-License-Identifier: Apache-2.0 */
#include "tools/ctl/grow/handover.h"

#include "tools/ctl/host/child.h"
#include "tools/ctl/host/rights.h"
#include "tools/ctl/host/units.h"
#include "tools/ctl/setup/setup.h"

#include <errno.h>
#include <fcntl.h>
#include <ftw.h>
#include <stdlib.h>
#include <unistd.h>

#define DRAFT "draft"

int handover_open(struct ctl *c, const struct args *a, struct place *p, yyjson_mut_val **record)
{
    int lock = -1;
    int rv = place_find(c, args_text(a, "dir"), p);
    if (rv == CTL_OK)
        rv = place_need_installed(c, p);
    if (rv != CTL_OK)
        return rv;
    if (disk_has(p->dir, PLACE_EDGE_ONLY))
        return ctl_fail(c, CTL_USAGE, "not_set_up",
                        "%s has only an edge: run this on a machine with a node", p->dir);
    if (!disk_has(p->dir, "certs/peer-ca.key"))
        return ctl_fail(c, CTL_USAGE, "files",
                        "%s/certs does not contain the CA keys. Copy the three *-ca.key there for "
                        "this command, from the first machine or from your safe copy. 'grow "
                        "--share-ca' gives them to every machine",
                        p->dir);
    rv = rights_lower(c, p);
    if (rv == CTL_OK)
        rv = setup_read_record(c, p->dir, record);
    if (rv != CTL_OK)
        return rv;
    return place_lock(c, p, &lock);
}

/* Debian resolves a machine's own name to loopback, and a name's addresses can change. */
const char *handover_listen_host(const char *host)
{
    if (reach_is_ip(host))
        return host;
    return reach_any();
}

unsigned handover_public_hosts(const struct own_edge *edge, char hosts[2][REACH_HOST_MAX])
{
    const char *const urls[] = {edge->web.url, edge->api.url};
    unsigned n = 0;
    for (unsigned i = 0; edge->exposed && i < 2; i++)
        if (reach_host_of(urls[i], hosts[n]) && reach_is_host(hosts[n]))
            n++;
    if (n == 2 && strcmp(hosts[0], hosts[1]) == 0)
        return 1;
    return n;
}

static int give_to_caller(const char *path, const struct stat *st, int kind, struct FTW *at)
{
    const char *uid = getenv("SUDO_UID");
    (void)kind, (void)at;
    if (geteuid() != 0 || (!uid && st->st_uid == 0))
        return 0;
    if (!uid)
        uid = "0";
    return lchown(path, (uid_t)strtoul(uid, NULL, 10), (gid_t)-1);
}

static int give(struct ctl *c, const char *dir)
{
    if (nftw(dir, give_to_caller, 8, FTW_DEPTH | FTW_PHYS) != 0)
        return disk_fail(c, "set the owner of", dir);
    return CTL_OK;
}

int handover_check_out(struct ctl *c, const char *out, const char *name)
{
    const struct child_user user = rights_restore();
    int rv = disk_check_writable(c, out);
    if (rv == CTL_OK && disk_has(out, name))
        rv = ctl_fail(c, CTL_USAGE, "exists", "%s/%s exists: remove it first", out, name);
    rights_resume(user);
    return rv;
}

static int make_out(struct ctl *c, const char *out)
{
    if (disk_has(out, "."))
        return CTL_OK;
    const int rv = disk_folders(c, out);
    if (rv != CTL_OK)
        return rv;
    return give(c, out);
}

/* This path leads to an open folder, whatever happens to the folders above it. */
static struct disk_path path_of(int fd)
{
    return disk_format("/proc/self/fd/%d/.", fd);
}

/* Makes the folder DRAFT for `user`, in one that only root can enter. So that user's own processes
 * cannot change it. Returns its descriptor, or -1 with errno. */
static int open_draft(int outer, struct child_user user)
{
    struct stat st;
    if (fstat(outer, &st) != 0)
        return -1;
    if (st.st_uid != 0 || (st.st_mode & (S_IRWXG | S_IRWXO)) != 0) {
        errno = EPERM;
        return -1;
    }
    if (mkdirat(outer, DRAFT, 0700) != 0 || fchownat(outer, DRAFT, user.uid, user.gid, 0) != 0)
        return -1;
    return openat(outer, DRAFT, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
}

static int fill_draft(struct ctl *c, const struct handover_folder *f, struct child_user user,
                      int outer)
{
    const struct disk_path dir = disk_path(f->out, f->name);
    const int draft = open_draft(outer, user);
    if (draft < 0)
        return disk_fail(c, "create a private directory in", f->out);
    rights_resume(user);
    int rv = f->fill(f->ctx, path_of(draft).text);
    (void)rights_restore();
    if (rv == CTL_OK)
        rv = give(c, path_of(draft).text);
    if (rv == CTL_OK && renameat(outer, DRAFT, AT_FDCWD, dir.text) != 0)
        rv = disk_fail(c, "write", dir.text);
    if (rv != CTL_OK)
        (void)disk_remove(c, path_of(outer).text, DRAFT);
    (void)close(draft);
    return rv;
}

/* The installation's user may have no access to --out, so root lends that user a folder there. */
static int write_as(struct ctl *c, const struct handover_folder *f, struct child_user user)
{
    struct disk_path path = disk_format("%s/%s.partial-XXXXXX", f->out, f->name);
    if (!mkdtemp(path.text))
        return disk_fail(c, "write to", f->out);
    const int outer = open(path.text, O_RDONLY | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC);
    if (outer < 0)
        return disk_fail(c, "open", path.text);
    const int rv = fill_draft(c, f, user, outer);
    (void)close(outer);
    (void)rmdir(path.text);
    return rv;
}

static int write_directly(struct ctl *c, const struct handover_folder *f)
{
    const struct disk_path dir = disk_path(f->out, f->name);
    int rv = f->fill(f->ctx, dir.text);
    if (rv == CTL_OK)
        rv = give(c, dir.text);
    if (rv != CTL_OK)
        (void)disk_remove(c, f->out, f->name);
    return rv;
}

int handover_write(struct ctl *c, const struct handover_folder *f)
{
    const struct child_user user = rights_restore();
    int rv = make_out(c, f->out);
    if (rv == CTL_OK && user.other)
        rv = write_as(c, f, user);
    else if (rv == CTL_OK)
        rv = write_directly(c, f);
    rights_resume(user);
    return rv;
}

static struct disk_path mark_of(const char *out, const char *name)
{
    return disk_format("%s/%s.unfinished", out, name);
}

int handover_write_unfinished(struct ctl *c, const struct handover_folder *f)
{
    const struct child_user user = rights_restore();
    const struct disk_path mark = mark_of(f->out, f->name);
    int rv = make_out(c, f->out);
    if (rv == CTL_OK && mkdir(mark.text, 0700) != 0 && errno != EEXIST)
        rv = disk_fail(c, "write to", f->out);
    rights_resume(user);
    if (rv == CTL_OK)
        rv = handover_write(c, f);
    if (rv != CTL_OK) {
        (void)rights_restore();
        (void)rmdir(mark.text);
        rights_resume(user);
    }
    return rv;
}

int handover_mark_finished(struct ctl *c, const char *out, const char *name)
{
    const struct child_user user = rights_restore();
    const struct disk_path mark = mark_of(out, name);
    const int rv = rmdir(mark.text) == 0 ? CTL_OK : disk_fail(c, "remove", mark.text);
    rights_resume(user);
    return rv;
}

/* Another user may control OUT. So only our own mark counts, and rm follows no link. */
int handover_remove_unfinished(struct ctl *c, const char *out, const char *name)
{
    const struct child_user user = rights_restore();
    const struct disk_path dir = disk_path(out, name);
    const char *const argv[] = {"sh", "-c", "rm -rf -- \"$0\" \"$0\".partial-??????", dir.text,
                                NULL};
    struct stat st;
    int rv = CTL_OK;
    if (lstat(mark_of(out, name).text, &st) == 0 && st.st_uid == geteuid())
        rv = child_need(c, argv, (struct child_user){0});
    rights_resume(user);
    return rv;
}

void handover_step(struct ctl *c, yyjson_mut_val *next, const char *text)
{
    const size_t number = yyjson_mut_arr_size(next) + 1;
    yyjson_mut_arr_add_strcpy(c->doc, next, disk_format("%zu. %s", number, text).text);
}

void handover_step_restart(struct ctl *c, yyjson_mut_val *next, const struct place *p)
{
    if (!units_active(p))
        handover_step(c, next, "Here: stop 'holdfastctl run', and start it again");
    else if (!units_edge_can_hand_over())
        handover_step(c, next, "Here: sudo systemctl restart holdfast-edge holdfast-ledger");
    else
        handover_step(c, next,
                      "Here: sudo systemctl restart holdfast-ledger && "
                      "sudo systemctl reload holdfast-edge");
}

void handover_step_update_edges(struct ctl *c, yyjson_mut_val *next, const struct place *p)
{
    const struct disk_path step = disk_format(
        "Copy %s/cluster.conf to each edge that you added earlier, and reload that edge. Restart "
        "one that cannot hand over",
        p->dir);
    handover_step(c, next, step.text);
}

void handover_out_not_copied(struct ctl *c, yyjson_mut_val *files)
{
    if (c->json || yyjson_mut_arr_size(files) > 0)
        yyjson_mut_obj_add_val(c->doc, c->out, "not_copied", files);
}
