/* SPDX-License-Identifier: Apache-2.0
 * holdfastctl init: writes the files of a new cluster. It replaces nothing, and after a failure it
 * removes what it has written.
 */
#include "tools/ctl/init.h"

#include "proto/secret/vault.h"
#include "tools/certs/store.h"
#include "tools/ctl/host/reach.h"

#include <errno.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <unistd.h>

/* ---- the files ---- */
struct written {
    const struct init_plan *plan;
    char name[4 + LEDGER_NODES_MAX + INIT_EDGES_MAX][32];
    unsigned n;
    yyjson_mut_val *list;
};

static int fail_certs(struct ctl *c, const struct certs_error *why)
{
    return ctl_fail(c, CTL_USAGE, "files", "%s", why->text);
}

static int write_text(struct ctl *c, struct written *w, const char *name, const char *text,
                      mode_t mode)
{
    struct certs_error why;
    if (certs_store_write(w->plan->out, name, text, mode, false, &why))
        return fail_certs(c, &why);
    snprintf(w->name[w->n++], sizeof w->name[0], "%s", name);
    yyjson_mut_arr_add_strcpy(c->doc, w->list, name);
    return CTL_OK;
}

typedef void text_of(FILE *f, const struct init_plan *p, unsigned i);

static void text_cluster(FILE *f, const struct init_plan *p, unsigned i)
{
    (void)i;
    init_text_cluster(f, p);
}
static void text_ctl(FILE *f, const struct init_plan *p, unsigned i)
{
    (void)i;
    init_text_ctl(f, p);
}

static int write_file(struct ctl *c, struct written *w, const char *name, text_of *fn, unsigned i)
{
    char text[INIT_TEXT_MAX] = "";
    FILE *f = fmemopen(text, sizeof text, "w");
    if (!f)
        return ctl_fail(c, CTL_USAGE, "files", "%s: %s", name, strerror(errno));
    fn(f, w->plan, i);
    bool bad = fflush(f) != 0;
    bad = fclose(f) != 0 || bad;
    if (bad || strlen(text) >= sizeof text - 1)
        return ctl_fail(c, CTL_USAGE, "files", "%s: too long", name);
    return write_text(c, w, name, text, 0644);
}

static int write_vault(struct ctl *c, struct written *w)
{
    char text[VAULT_FILE_TEXT];
    vault_make(text);
    int rv = write_text(c, w, "vault.key", text, 0600);
    explicit_bzero(text, sizeof text);
    return rv;
}

static int write_files(struct ctl *c, struct written *w, const char *token)
{
    char name[32], line[PROTO_OPERATOR_TEXT_LEN + 2];
    snprintf(line, sizeof line, "%s\n", token);
    int rv = write_text(c, w, "operator.token", line, 0600);
    explicit_bzero(line, sizeof line);
    if (rv == CTL_OK)
        rv = write_vault(c, w);
    if (rv == CTL_OK)
        rv = write_file(c, w, "cluster.conf", text_cluster, 0);
    if (rv == CTL_OK)
        rv = write_file(c, w, "ctl.conf", text_ctl, 0);
    for (unsigned i = 1; rv == CTL_OK && i <= w->plan->nodes; i++) {
        snprintf(name, sizeof name, "node-%u.conf", i);
        rv = write_file(c, w, name, init_text_node, i);
    }
    for (unsigned i = 1; rv == CTL_OK && i <= w->plan->edges; i++) {
        snprintf(name, sizeof name, "edge-%u.conf", i);
        rv = write_file(c, w, name, init_text_edge, i);
    }
    return rv;
}

static int absent(struct ctl *c, const struct init_plan *p, const char *name)
{
    struct certs_error why;
    int rv = certs_store_absent(p->out, name, &why);
    if (rv == -EEXIST)
        return ctl_fail(c, CTL_USAGE, "files", "%s/%s exists: init overwrites nothing", p->out,
                        name);
    return rv ? fail_certs(c, &why) : CTL_OK;
}

/* CTL_OK: none of the files exists. */
static int all_absent(struct ctl *c, const struct init_plan *p)
{
    static const char *const fixed[] = {"operator.token", "vault.key", "cluster.conf", "ctl.conf",
                                        "certs"};
    char name[32];
    int rv = CTL_OK;
    for (unsigned i = 0; rv == CTL_OK && i < sizeof fixed / sizeof *fixed; i++)
        rv = absent(c, p, fixed[i]);
    for (unsigned i = 1; rv == CTL_OK && i <= p->nodes + p->edges; i++) {
        bool node = i <= p->nodes;
        snprintf(name, sizeof name, "%s-%u.conf", node ? "node" : "edge", node ? i : i - p->nodes);
        rv = absent(c, p, name);
    }
    return rv;
}

/* The parent of the nodes' data directories; each node makes its own. */
static int data_folder(struct ctl *c, const struct init_plan *p)
{
    char path[CERTS_PATH_MAX];
    int n = p->data[0] == '/' ? snprintf(path, sizeof path, "%s", p->data)
                              : snprintf(path, sizeof path, "%s/%s", p->out, p->data);
    if (n >= (int)sizeof path)
        return ctl_fail(c, CTL_USAGE, "usage", "--data: the path is too long");
    if (mkdir(path, 0700) && errno != EEXIST)
        return ctl_fail(c, CTL_USAGE, "files", "%s: %s", path, strerror(errno));
    return CTL_OK;
}

static int write_certs(struct ctl *c, const struct args *a, struct written *w)
{
    static struct certs_files files;
    struct certs_error why;
    const char *hosts[CERTS_HOSTS_MAX];
    const char *items[INIT_LIST_MAX];
    char dir[CERTS_PATH_MAX], text[INIT_LIST_TEXT];
    struct certs_options options = {.dir = dir, .hosts = hosts, .days = CERTS_DAYS_DEFAULT};
    int n = init_split(args_text(a, "web-hosts"), text, items);
    if (n < 0 || n >= CERTS_HOSTS_MAX - 3) /* room for localhost, its addresses, and the edge */
        return ctl_fail(c, CTL_USAGE, "usage", "--web-hosts: too many");
    for (int i = 0; i < n; i++)
        hosts[options.n_hosts++] = items[i];
    if (!reach_is_localhost(w->plan->edge_host) && !reach_is_any(w->plan->edge_host))
        hosts[options.n_hosts++] = w->plan->edge_host;
    if (snprintf(dir, sizeof dir, "%s/certs", w->plan->out) >= (int)sizeof dir)
        return ctl_fail(c, CTL_USAGE, "usage", "--out: the path is too long");
    if (certs_layout_init(&options, (int)w->plan->nodes, (int)w->plan->edges, &files, &why))
        return fail_certs(c, &why);
    for (size_t i = 0; i < files.n; i++) {
        char name[CERTS_FILE_MAX + 8];
        (void)snprintf(name, sizeof name, "certs/%s", files.name[i]);
        yyjson_mut_arr_add_strcpy(c->doc, w->list, name);
    }
    return CTL_OK;
}

static void report(struct ctl *c, const struct init_plan *p, struct written *w)
{
    char text[300];
    out_text(c, c->out, "dir", p->out);
    out_uuid(c, c->out, "cluster", &p->cluster);
    yyjson_mut_val *edges = out_list(c, "edges"), *ledger = out_list(c, "ledger");
    for (unsigned i = 0; i < p->edges; i++) {
        char url[320];
        init_address(text, sizeof text, p->edge_host, p->edge_port[i]);
        snprintf(url, sizeof url, "%s://%s", p->plain_http ? "http" : "https", text);
        yyjson_mut_arr_add_strcpy(c->doc, edges, url);
    }
    for (unsigned i = 0; i < p->nodes; i++) {
        init_address(text, sizeof text, p->node_host[i], p->client_port[i]);
        yyjson_mut_arr_add_strcpy(c->doc, ledger, text);
    }
    snprintf(text, sizeof text, "http://127.0.0.1:%u", p->web_port);
    if (p->web_port != 0)
        out_text(c, c->out, "web", text);
    if (p->nodes % 2 == 0)
        out_text(c, c->out, "notice",
                 "an even number of nodes survives no more failures than one node less");
    snprintf(text, sizeof text, "holdfast-ledger --config %.200s/node-1.conf --init-if-empty",
             p->out);
    out_text(c, c->out, "next", text);
    if (c->json)
        yyjson_mut_obj_add_val(c->doc, c->out, "files", w->list);
}

static int write_all(struct ctl *c, const struct args *a, struct written *w, const char *token)
{
    struct certs_error why;
    int rv = certs_store_folder(w->plan->out, &why) ? fail_certs(c, &why) : CTL_OK;
    if (rv == CTL_OK)
        rv = all_absent(c, w->plan);
    if (rv == CTL_OK)
        rv = data_folder(c, w->plan);
    if (rv == CTL_OK)
        rv = write_files(c, w, token);
    if (rv == CTL_OK)
        rv = write_certs(c, a, w); /* last: after a failure it removes its own files */
    for (unsigned i = 0; rv != CTL_OK && i < w->n; i++)
        certs_store_remove(w->plan->out, w->name[i]);
    return rv;
}

static int init(void *ctx, const struct args *a)
{
    static struct init_plan p;
    static struct written w;
    struct ctl *c = ctx;
    char hosts[INIT_LIST_TEXT], token[PROTO_OPERATOR_TEXT_LEN + 1];
    w = (struct written){.plan = &p, .list = yyjson_mut_arr(c->doc)};
    int rv = init_plan_read(c, a, &p, hosts);
    if (rv != CTL_OK)
        return rv;
    init_identity(&p, token);
    rv = write_all(c, a, &w, token);
    if (rv == CTL_OK) {
        report(c, &p, &w);
        if (args_given(a, "print-token"))
            out_text(c, c->out, "operator_token", token);
    }
    explicit_bzero(token, sizeof token);
    return rv;
}

static const struct args_option options[] = {
    {"out", "DIR", .help = "the output directory, created if missing", .required = true},
    {"nodes", "N", .help = "ledger nodes", ARGS_NUMBER(1, LEDGER_NODES_MAX), .preset = "3"},
    {"edges", "N", .help = "edges", ARGS_NUMBER(0, INIT_EDGES_MAX), .preset = "2"},
    {"host", "HOST", .help = "the listen address for all nodes and edges", .preset = "127.0.0.1"},
    {"node-hosts", "A,B,C", .help = "one address per node, for nodes on separate machines"},
    {"edge-host", "HOST", .help = "the listen address for edges (default:\t--host)"},
    {"web-hosts", "A,B", .help = "additional names for the web certificates of the edges"},
    {"base-port", "N", .help = "the first of the consecutive ports to use (default:\t7400)",
     ARGS_NUMBER(1, 65535)},
    {"ports", "P,P,P|auto",
     .help = "the peer port and client port of each node, followed by the edge ports; auto picks "
             "free ports"},
    {"web-port", "N",
     .help = "the port on 127.0.0.1 where edge 1 serves the dashboard; 0 picks a free port",
     ARGS_NUMBER(0, 65535)},
    {"data", "DIR", .help = "the directory for node data, relative to --out", .preset = "data"},
    {"provider-name", "NAME", .help = "a name for the provider", .preset = "openai"},
    {"provider-url", "URL",
     .help = "the provider's base URL (default:\thttps://api.openai.com/v1)"},
    {"provider-key-env", "VAR",
     .help = "the environment variable that contains the provider's key"},
    {"trust-cost",
     .help = "charge the cost reported by the provider, for organisations that allow it"},
    {"plain-http", .help = "run edges without TLS; for testing only"},
    {"print-token", .help = "also print the operator token"},
    {0}};
const struct args_command cmd_init = {
    .name = "init",
    .summary = "Creates the identity, token, certificates and configuration for a new cluster.",
    .run = init,
    .options = options,
    .notes = "DIR/operator.token contains the operator token, which grants full access. "
             "DIR/vault.key decrypts the addresses of members and alert channels. Back up both "
             "files. Existing files are never overwritten.",
    .example = "holdfastctl init --out cluster --nodes 3 --edges 2"};
