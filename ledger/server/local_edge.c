/* SPDX-License-Identifier: Apache-2.0 */
#include "ledger/server/local_edge.h"

#include "proto/base/clock.h"
#include "proto/client/ctl_conf.h"
#include "proto/net/client_cert.h"
#include "proto/net/service.h"

#include <libgen.h>
#include <limits.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>

/* `systemctl enable` creates its links here. */
#define ENABLED_UNITS "/etc/systemd/system/multi-user.target.wants"
/* `systemctl mask` links this name to /dev/null, and leaves the unit enabled. */
#define EDGE_UNIT "/etc/systemd/system/holdfast-edge.service"

enum { LOCAL_EDGE_LABEL = 1, SILENT_MS = LOCAL_EDGE_SILENT_S * 1000 };

static bool is_local_edge(const struct net_conn *conn, uint32_t node)
{
    char name[NET_COMMON_NAME_MAX + 1], expected[NET_COMMON_NAME_MAX + 1];
    net_conn_edge_name(conn, name, sizeof name);
    (void)snprintf(expected, sizeof expected, "edge-%u", (unsigned)node);
    return strcmp(name, expected) == 0;
}

void local_edge_on_request(struct local_edge *edge, uint32_t node, const struct request *r)
{
    if (r->kind != PROTO_REQUEST_STATUS)
        return;
    const struct net_conn *conn = net_service_conn(r->frame);
    if (conn == NULL || !is_local_edge(conn, node))
        return;
    if (net_service_label(r->frame) != LOCAL_EDGE_LABEL) {
        net_service_set_label(conn, LOCAL_EDGE_LABEL);
        edge->connections++;
    }
    edge->heard_ms = base_mono_ms();
}

void local_edge_on_closed(struct local_edge *edge, uint64_t label)
{
    if (label == LOCAL_EDGE_LABEL)
        edge->connections--;
}

/* The sandbox of a node forbids opening these files, but allows lstat. */
static bool exists(const char *dir, const char *name)
{
    char path[PATH_MAX];
    struct stat about;
    const int length = snprintf(path, sizeof path, "%s/%s", dir, name);
    return length < (int)sizeof path && lstat(path, &about) == 0;
}

static bool is_masked(const char *unit)
{
    struct stat about;
    return stat(unit, &about) == 0 && S_ISCHR(about.st_mode);
}

/* An edge is expected if whatever starts the node would also start an edge: systemd if the unit is
 * enabled, and `holdfastctl run` if edge.conf exists. */
bool local_edge_is_expected(const struct node_config *config)
{
    char path[PATH_MAX];
    (void)snprintf(path, sizeof path, "%s", config->cluster_file);
    const char *dir = dirname(path);
    if (!exists(dir, "setup.done"))
        return false;
    if (strcmp(dir, CTL_CONF_SYSTEM_DIR) == 0 && exists(ENABLED_UNITS, "holdfast-ledger.service"))
        return exists(ENABLED_UNITS, "holdfast-edge.service") && !is_masked(EDGE_UNIT);
    return exists(dir, "edge.conf");
}

bool local_edge_is_running(const struct local_edge *edge)
{
    return edge->connections > 0 && base_mono_ms() < edge->heard_ms + SILENT_MS;
}
