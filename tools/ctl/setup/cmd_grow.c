/* SPDX-License-Identifier: Apache-2.0
 * holdfastctl grow: makes the files for more machines, on the machine of a setup. It works on files
 * alone. `setup --join` on each new machine changes the membership.
 *
 * The log keeps naming node 1 by its address on loopback. That does no harm: a node takes an
 * address from the log only if its cluster.conf lacks it.
 */
#include "tools/ctl/setup/expose.h"
#include "tools/ctl/setup/handover.h"
#include "tools/ctl/setup/ini.h"
#include "tools/ctl/setup/owner.h"
#include "tools/ctl/setup/rights.h"
#include "tools/ctl/setup/setup.h"

#include <stdlib.h>
#include <unistd.h>

struct grow {
    struct ctl *c;
    const struct args *a;
    struct place place;
    struct init_plan plan;  /* hosts and ports */
    yyjson_mut_val *record; /* of this machine's setup */
    unsigned own;           /* this machine's node */
    unsigned machine;       /* the node whose folder is being written */
    bool on_loopback;       /* this machine's edge */
    struct own_edge edge;   /* the same */
    char public_host[2][REACH_HOST_MAX];
    char hosts[INIT_LIST_TEXT], names[INIT_LIST_TEXT];
    const char *name[INIT_LIST_MAX + 2]; /* of --web-hosts, and the public ones */
    int n_names;
};

#define refuse(c, ...) ctl_fail(c, CTL_USAGE, "usage", __VA_ARGS__)

/* ---- the plan ---- */

static int read_hosts(struct grow *g)
{
    const char *items[INIT_LIST_MAX];
    const int n = init_split(args_text(g->a, "hosts"), g->hosts, items);
    g->n_names = init_split(args_text(g->a, "web-hosts"), g->names, g->name);
    if (n < 3 || n > LEDGER_NODES_MAX)
        return refuse(g->c, "--hosts: expected 3 to %d addresses, this machine's first",
                      LEDGER_NODES_MAX);
    if (g->n_names < 0 || g->n_names > SETUP_HOSTS_MAX)
        return refuse(g->c, "--web-hosts: at most %d names", SETUP_HOSTS_MAX);
    for (int i = 0; i < n; i++) {
        if (!reach_is_host(items[i]) || reach_is_any(items[i]))
            return refuse(g->c,
                          "--hosts: expected addresses, or DNS names in lower case, without "
                          "a port, not '%s'",
                          items[i]);
        for (int k = 0; k < i; k++)
            if (strcmp(items[k], items[i]) == 0)
                return refuse(g->c, "--hosts: %s stands there twice", items[i]);
        g->plan.node_host[g->plan.nodes++] = items[i];
    }
    const char *own = g->own <= g->plan.nodes ? items[g->own - 1] : NULL;
    const char *why = own ? reach_cannot_listen(own, 0) : "it is missing";
    return why ? refuse(g->c, "--hosts: number %u must be this machine: %s", g->own, why) : CTL_OK;
}

/* Every machine gets the ports of this one. */
static int read_ports(struct grow *g)
{
    struct cluster_conf cluster;
    struct base_conf *edge = NULL;
    char why[BASE_CONF_ERROR], host[REACH_HOST_MAX];
    uint16_t peer = 0, client = 0;
    int rc = cluster_conf_load(&cluster, disk_path(g->place.dir, "cluster.conf").text, why);
    if (rc == 0)
        rc = base_conf_load(&edge, disk_path(g->place.dir, "edge.conf").text, why);
    if (rc == 0)
        rc = base_conf_address(edge, "web", "listen", host, sizeof host, &g->plan.web_port, why);
    if (rc == 0)
        rc = base_conf_address(edge, "edge", "listen", host, sizeof host, g->plan.edge_port, why);
    base_conf_free(edge);
    if (rc != 0)
        return ctl_fail(g->c, CTL_USAGE, "config", "%s", why);
    g->on_loopback = reach_is_loopback(host);
    (void)base_address_split(cluster.nodes[0].peer, host, sizeof host, &peer);
    (void)base_address_split(cluster.nodes[0].client, host, sizeof host, &client);
    for (unsigned i = 0; i < g->plan.nodes; i++)
        g->plan.peer_port[i] = peer, g->plan.client_port[i] = client;
    const bool must_match = cluster.n_nodes > 1 && !args_given(g->a, "force");
    for (unsigned i = 0; must_match && i < cluster.n_nodes; i++)
        if (i >= g->plan.nodes ||
            strcmp(cluster.nodes[i].peer, reach_address("", g->plan.node_host[i], peer).text) != 0)
            return ctl_fail(g->c, CTL_USAGE, "exists",
                            "cluster.conf has node %u at %s. If no machine has joined yet, --force "
                            "replaces the addresses",
                            cluster.nodes[i].id, cluster.nodes[i].peer);
    return CTL_OK;
}

/* Every edge's certificate gets the names by which colleagues call this one. */
static int read_public_hosts(struct grow *g)
{
    char why[BASE_CONF_ERROR];
    if (own_edge_read(&g->edge, g->place.dir, why) != 0)
        return ctl_fail(g->c, CTL_USAGE, "config", "%s", why);
    const char *const urls[] = {g->edge.web.url, g->edge.api.url};
    for (unsigned i = 0; g->edge.exposed && i < 2; i++)
        if (reach_host_of(urls[i], g->public_host[i]) && reach_is_host(g->public_host[i]))
            g->name[g->n_names++] = g->public_host[i];
    return CTL_OK;
}

/* ---- the files ---- */

/* Only a web certificate names a host, so only it is made again. So is one that cannot be read:
 * up to 0.12.0, a grow with sudo left root's files in a user's folder. */
static int issue(struct grow *g, enum certs_kind kind, const char *prefix, unsigned n)
{
    static struct certs_files files;
    struct certs_error why;
    const char *hosts[SETUP_HOSTS_MAX + 3] = {g->plan.node_host[n - 1]};
    const struct disk_path dir = disk_path(g->place.dir, "certs");
    const struct certs_options options = {.dir = dir.text,
                                          .hosts = hosts,
                                          .n_hosts =
                                              kind == CERTS_KIND_WEB ? 1 + (size_t)g->n_names : 0,
                                          .days = CERTS_DAYS_DEFAULT,
                                          .force = true};
    const char *last = kind == CERTS_KIND_NODE ? "-client.pem" : ".pem";
    memcpy((void *)(hosts + 1), (void *)g->name, (size_t)g->n_names * sizeof *hosts);
    const struct disk_path path = disk_format("%s/%s%u%s", dir.text, prefix, n, last);
    if (kind != CERTS_KIND_WEB && euidaccess(path.text, R_OK) == 0)
        return CTL_OK;
    if (certs_layout_issue(&options, kind, disk_format("%s%u", prefix, n).text, &files, &why) != 0)
        return ctl_fail(g->c, CTL_USAGE, "files", "%s", why.text);
    int rv = CTL_OK;
    for (size_t i = 0; n == g->own && rv == CTL_OK && i < files.n; i++)
        rv = owner_give_file(g->c, &g->place, disk_path(dir.text, files.name[i]).text);
    return rv;
}

/* Lets the edge of machine n serve API and dashboard to other machines, with TLS. The public URLs
 * and the operator's certificate from `expose` stay. */
static int open_edge(struct grow *g, const char *dir, unsigned n)
{
    const char *host = g->plan.node_host[n - 1];
    const char *listen = handover_listen_host(host);
    struct disk_path cert = disk_format("certs/edge-%u-web.crt", n);
    struct disk_path key = disk_format("certs/edge-%u-web.key", n);
    struct disk_path url = reach_address("https://", host, g->plan.web_port);
    if (g->edge.exposed)
        url = disk_format("%s", g->edge.web.url);
    if (g->edge.exposed && strstr(g->edge.web.cert, "certs/" EXPOSE_PUBLIC_FILE))
        cert = key = disk_path("certs", EXPOSE_PUBLIC_FILE);
    const int rv = INI_SET(g->c, dir, "ctl.conf", {"web", "url", url.text});
    if (rv != CTL_OK)
        return rv;
    return INI_SET(g->c, dir, "edge.conf",
                   {"edge", "listen", reach_address("", listen, g->plan.edge_port[0]).text},
                   {"web", "forwarded", NULL}, {"tls", "key", key.text}, {"tls", "cert", cert.text},
                   {"web", "listen", reach_address("", listen, g->plan.web_port).text},
                   {"web", "url", url.text}, {"web", "key", key.text}, {"web", "cert", cert.text});
}

static int write_members(struct grow *g, const char *dir)
{
    struct disk_path text[LEDGER_NODES_MAX][3];
    struct ini_edit edits[2 * LEDGER_NODES_MAX + 1] = {{0}}, *edit = edits;
    for (unsigned i = 0; i < g->plan.nodes; i++) {
        text[i][0] = disk_format("node %u", i + 1);
        text[i][1] = reach_address("", g->plan.node_host[i], g->plan.client_port[i]);
        text[i][2] = reach_address("", g->plan.node_host[i], g->plan.peer_port[i]);
        *edit++ = (struct ini_edit){text[i][0].text, "client", text[i][1].text};
        *edit++ = (struct ini_edit){text[i][0].text, "peer", text[i][2].text};
    }
    return ini_set(g->c, dir, "cluster.conf", "cluster.conf", edits);
}

static int give_identity(struct grow *g, const char *dir, unsigned n)
{
    int rv = issue(g, CERTS_KIND_NODE, "node-", n);
    if (rv == CTL_OK)
        rv = issue(g, CERTS_KIND_EDGE, "edge-", n);
    if (rv == CTL_OK)
        rv = issue(g, CERTS_KIND_CTL, "ctl-", n);
    if (rv == CTL_OK)
        rv = issue(g, CERTS_KIND_WEB, "edge-", n);
    if (rv == CTL_OK)
        rv = INI_SET(g->c, dir, "node.conf", {"node", "id", disk_format("%u", n).text},
                     {"tls", "peer_cert", disk_format("certs/node-%u.pem", n).text},
                     {"tls", "client_cert", disk_format("certs/node-%u-client.pem", n).text});
    if (rv == CTL_OK)
        rv = INI_SET(g->c, dir, "edge.conf",
                     {"ledger", "cert", disk_format("certs/edge-%u.pem", n).text});
    if (rv == CTL_OK)
        rv = INI_SET(g->c, dir, "ctl.conf",
                     {"ledger", "cert", disk_format("certs/ctl-%u.pem", n).text});
    return rv;
}

static int write_record(struct grow *g, const char *dir, unsigned n)
{
    yyjson_mut_val *record = yyjson_mut_val_mut_copy(g->c->doc, g->record);
    (void)yyjson_mut_obj_remove_key(record, "node");
    (void)yyjson_mut_obj_remove_key(record, "timer");
    (void)yyjson_mut_obj_remove_key(record, "has_data");
    out_text(g->c, record, "node", disk_format("%u", n).text);
    return setup_write_record(g->c, dir, record);
}

static int write_machine(void *ctx, const char *dir)
{
    static const char *const confs[] = {"node.conf", "edge.conf", "ctl.conf", "cluster.conf"};
    static const char *const others[] = {"certs/web-ca.crt", "providers.env", "edit.token"};
    struct grow *g = ctx;
    const unsigned n = g->machine;
    int rv = disk_folders(g->c, dir);
    for (size_t i = 0; rv == CTL_OK && i < sizeof confs / sizeof *confs; i++)
        rv = disk_copy(g->c, g->place.dir, dir, confs[i]);
    if (rv == CTL_OK)
        rv = write_members(g, dir);
    if (rv == CTL_OK)
        rv = give_identity(g, dir, n);
    if (rv == CTL_OK)
        rv = open_edge(g, dir, n);
    for (size_t i = 0; rv == CTL_OK && i < sizeof confs / sizeof *confs; i++)
        rv = ini_copy_named(g->c, g->place.dir, dir, confs[i]);
    for (size_t i = 0; rv == CTL_OK && i < sizeof others / sizeof *others; i++)
        rv = disk_copy(g->c, g->place.dir, dir, others[i]);
    if (rv == CTL_OK)
        rv = write_record(g, dir, n);
    return rv;
}

static int write_machines(struct grow *g)
{
    struct ctl *c = g->c;
    const char *out = args_text(g->a, "out");
    yyjson_mut_val *folders = out_list(c, "folders");
    int rv = CTL_OK;
    for (unsigned n = 1; rv == CTL_OK && n <= g->plan.nodes; n++)
        if (n != g->own)
            rv = handover_check_out(c, out, disk_format("machine-%u", n).text);
    for (unsigned n = 1; rv == CTL_OK && n <= g->plan.nodes; n++) {
        if (n == g->own)
            continue;
        const struct disk_path name = disk_format("machine-%u", n);
        g->machine = n;
        rv = handover_write(c, &(struct handover_folder){out, name.text, write_machine, g});
        yyjson_mut_arr_add_strcpy(c->doc, folders, disk_path(out, name.text).text);
    }
    return rv;
}

static void report(struct grow *g, bool opens)
{
    struct ctl *c = g->c;
    yyjson_mut_val *edges = out_list(c, "edges"), *next = out_list(c, "next");
    for (unsigned i = 0; i < g->plan.nodes; i++)
        if (opens || i + 1 != g->own)
            yyjson_mut_arr_add_strcpy(
                c->doc, edges,
                reach_address("https://", g->plan.node_host[i], g->plan.edge_port[0]).text);
    handover_step_restart(c, next, &g->place);
    if (handover_next_edge(&g->place) > HANDOVER_FIRST_EDGE)
        handover_step_update_edges(c, next, &g->place);
    handover_step(c, next, "Copy each folder to its machine. It has secrets");
    handover_step(c, next, "There, one machine at a time: sudo holdfastctl setup --join FOLDER");
    if (g->edge.proxied)
        handover_step(c, next,
                      "This edge stays behind its proxy, which does not know the new edges. To "
                      "give each a proxy, repeat 'holdfastctl expose' there");
    if (g->edge.exposed)
        out_text(c, c->out, "url", g->edge.web.url);
}

static int run(void *ctx, const struct args *a)
{
    static struct grow g;
    struct ctl *c = ctx;
    g = (struct grow){.c = c, .a = a};
    int rv = handover_open(c, a, &g.place, &g.record);
    g.own = MAX(1, (unsigned)strtoul(setup_text(g.record, "node"), NULL, 10));
    if (rv == CTL_OK)
        rv = read_hosts(&g);
    if (rv == CTL_OK)
        rv = read_ports(&g);
    if (rv == CTL_OK)
        rv = read_public_hosts(&g);
    if (rv == CTL_OK)
        rv = write_machines(&g);
    const bool opens =
        args_given(a, "open-edge") && !g.edge.proxied && (g.on_loopback || args_given(a, "force"));
    if (rv == CTL_OK && opens)
        rv = issue(&g, CERTS_KIND_WEB, "edge-", g.own);
    rights_restore_for_top(&g.place);
    if (rv == CTL_OK && opens)
        rv = open_edge(&g, g.place.dir, g.own);
    if (rv == CTL_OK)
        rv = write_members(&g, g.place.dir);
    (void)rights_restore();
    if (rv == CTL_OK)
        report(&g, opens);
    return rv;
}

static const struct args_option options[] = {
    {"hosts", "A,B,C", .help = "each machine's address, in the order of nodes", .required = true},
    {"out", "DIR", .help = "where the folders machine-2, machine-3 ... are written", .preset = "."},
    {"open-edge", .help = "move this machine's edge from loopback to its address, with TLS"},
    {"web-hosts", "A,B", .help = "more names for the edges' certificates, as of a load balancer"},
    {"force", .help = "replace the addresses of an earlier grow, before any machine has joined"},
    {PLACE_DIR_OPTION},
    {0}};
const struct args_command cmd_grow = {
    .name = "grow",
    .summary = "Makes the files for more machines, on the machine of a setup.",
    .run = run,
    .options = options,
    .notes = "Each new machine gets a node and an edge, with this machine's ports, providers and "
             "operator token. This machine's node moves to the first address when it is restarted. "
             "See docs/operate/three-machines.md.",
    .example = "holdfastctl grow --hosts 10.0.0.1,10.0.0.2,10.0.0.3 --open-edge"};
