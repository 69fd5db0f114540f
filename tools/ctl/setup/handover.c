/* SPDX-License-Identifier: Apache-2.0 */
#include "tools/ctl/setup/handover.h"

#include "tools/ctl/setup/setup.h"
#include "tools/ctl/setup/units.h"

#include <arpa/inet.h>
#include <ftw.h>
#include <stdlib.h>
#include <unistd.h>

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
                        "%s has only an edge: run this on the cluster's first machine", p->dir);
    if (!disk_has(p->dir, "certs/peer-ca.key"))
        return ctl_fail(c, CTL_USAGE, "files",
                        "%s/certs lacks the keys of the authorities. Copy the three *-ca.key there "
                        "for this command, from the first machine or from your safe copy",
                        p->dir);
    rv = setup_read_record(c, p->dir, record);
    if (rv != CTL_OK)
        return rv;
    return place_lock(c, p, &lock);
}

/* Debian resolves a machine's own name to loopback, so an edge cannot listen on a name. */
const char *handover_listen_host(const char *host)
{
    struct in6_addr ip;
    if (inet_pton(AF_INET, host, &ip) == 1 || inet_pton(AF_INET6, host, &ip) == 1)
        return host;
    return "0.0.0.0";
}

int handover_make_out(struct ctl *c, const char *out)
{
    if (disk_has(out, "."))
        return CTL_OK;
    const int rv = disk_folders(c, out);
    if (rv != CTL_OK)
        return rv;
    return handover_give(c, out);
}

static int give_to_caller(const char *path, const struct stat *st, int kind, struct FTW *at)
{
    const char *uid = getenv("SUDO_UID");
    (void)st, (void)kind, (void)at;
    if (!uid || geteuid() != 0)
        return 0;
    return lchown(path, (uid_t)strtoul(uid, NULL, 10), (gid_t)-1);
}

int handover_give(struct ctl *c, const char *dir)
{
    if (nftw(dir, give_to_caller, 8, FTW_DEPTH | FTW_PHYS) != 0)
        return disk_fail(c, "set the owner of", dir);
    return CTL_OK;
}

void handover_step(struct ctl *c, yyjson_mut_val *next, const char *text)
{
    const size_t number = yyjson_mut_arr_size(next) + 1;
    yyjson_mut_arr_add_strcpy(c->doc, next, disk_format("%zu. %s", number, text).text);
}

void handover_step_restart(struct ctl *c, yyjson_mut_val *next, const struct place *p)
{
    if (units_active(p))
        handover_step(c, next, "Here: sudo systemctl restart holdfast-ledger holdfast-edge");
    else
        handover_step(c, next, "Here: stop 'holdfastctl run', and start it again");
}

void handover_step_update_edges(struct ctl *c, yyjson_mut_val *next, const struct place *p)
{
    const struct disk_path step = disk_format(
        "Copy %s/cluster.conf to each edge that you added earlier, and restart that edge", p->dir);
    handover_step(c, next, step.text);
}

unsigned handover_next_edge(const struct place *p)
{
    unsigned number = HANDOVER_FIRST_EDGE;
    while (disk_has(p->dir, disk_format("certs/edge-%u.pem", number).text))
        number++;
    return number;
}
