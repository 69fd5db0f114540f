/* SPDX-License-Identifier: Apache-2.0
 * holdfastctl certs: the certificate authorities and certificates of a cluster. No command
 * needs the ledger.
 */
#include "tools/ctl/ctl.h"

#include "proto/net/revoked.h"
#include "proto/text/printed.h"
#include "tools/certs/layout.h"
#include "tools/certs/revoke.h"
#include "tools/certs/show.h"
#include "tools/ctl/grow/known_edges.h"
#include "tools/ctl/grow/superseded.h"
#include "tools/ctl/host/owner.h"
#include "tools/ctl/setup/machine_certs.h"
#include "tools/ctl/setup/renewal.h"
#include "tools/ctl/setup/setup.h"

#include <stdlib.h>
#include <time.h>

/* Reads what init and issue have in common. hosts: the memory of options->hosts. */
static struct certs_options read_options(const struct args *a, const char *hosts[CERTS_HOSTS_MAX])
{
    struct certs_options o = {.dir = args_text(a, "out"),
                              .hosts = hosts,
                              .days = (int)args_number(a, "days"),
                              .force = args_given(a, "force")};
    const char *host;
    for (unsigned at = 0; (host = args_next(a, "host", &at));)
        hosts[o.n_hosts++] = host;
    return o;
}

/* rc: what a function of tools/certs returned. */
static int report(struct ctl *c, const char *dir, int rc, const struct certs_files *files,
                  const struct certs_error *error)
{
    if (rc != 0)
        return ctl_fail(c, CTL_USAGE, "files", "%s", error->text);
    out_text(c, c->out, "dir", dir);
    yyjson_mut_val *list = out_list(c, "files");
    for (size_t i = 0; i < files->n; i++)
        yyjson_mut_arr_add_strcpy(c->doc, list, files->name[i]);
    return CTL_OK;
}

static int init(void *ctx, const struct args *a)
{
    static struct certs_files files;
    struct certs_error error;
    const char *hosts[CERTS_HOSTS_MAX];
    const struct certs_options o = read_options(a, hosts);
    char *old_keys = superseded_collect(o.dir);
    int rc = certs_layout_init(&o, (int)args_number(a, "nodes"), (int)args_number(a, "edges"),
                               &files, &error);
    int status = report(ctx, o.dir, rc, &files, &error);
    if (status == CTL_OK && o.force)
        status = superseded_add(ctx, o.dir, old_keys);
    free(old_keys);
    return status;
}

static bool is_node_name(const char *name)
{
    size_t n = strlen(name);
    return strncmp(name, "node-", 5) == 0 && n > 5 && name[5] != '0' &&
           strspn(name + 5, "0123456789") == n - 5;
}

/* The replaced certificates are valid still, and only their keys can name them from now on. */
static void out_replaced(struct ctl *c, const struct certs_keys *replaced)
{
    if (replaced->n == 0)
        return;
    yyjson_mut_val *list = out_list(c, "replaced_keys");
    for (size_t i = 0; i < replaced->n; i++)
        yyjson_mut_arr_add_strcpy(c->doc, list, replaced->one[i].key);
}

static int issue(void *ctx, const struct args *a)
{
    static struct certs_files files;
    struct ctl *c = ctx;
    struct certs_error error;
    struct certs_keys replaced = {.n = 0};
    enum certs_kind kind;
    const char *hosts[CERTS_HOSTS_MAX], *name = args_text(a, "name");
    const struct certs_options o = read_options(a, hosts);
    int rc = certs_kind_parse(args_text(a, "kind"), &kind);
    if (rc == 0 && o.force && kind != CERTS_KIND_WEB &&
        certs_keys_find(o.dir, name, &replaced, &error) != 0)
        replaced.n = 0; /* there was none */
    if (rc == 0)
        rc = certs_layout_issue(&o, kind, name, &files, &error);
    int status = report(c, o.dir, rc, &files, &error);
    for (size_t i = 0; status == CTL_OK && i < files.n; i++)
        status = owner_give_certificate(c, o.dir, files.name[i]);
    if (status == CTL_OK)
        out_replaced(c, &replaced);
    if (status == CTL_OK && kind == CERTS_KIND_NODE && !is_node_name(name)) {
        char text[4 * CERTS_NAME_MAX];
        (void)snprintf(text, sizeof text,
                       "not a name as node-1, so cluster.conf must have: peer_name = "
                       "%s.peer.holdfast, client_name = %s.ledger.holdfast",
                       name, name);
        out_text(c, c->out, "notice", text);
    }
    return status;
}

/* The default ctl.conf may be that of a cluster with another CA. */
static bool is_for_our_cluster(const struct ctl *c, const struct net_revocation *revocation)
{
    struct net_anchors cas = {0};
    char why[256];
    const bool ours = net_anchors_load(&cas, c->conf.ledger.ca_file, why, sizeof why) == 0 &&
                      net_revocation_verify(revocation, &cas);
    net_anchors_close(&cas);
    return ours;
}

/* Returns the number of nodes that have got the revocations. *all gets the number of nodes. */
static unsigned tell_nodes(struct ctl *c, const struct certs_keys *keys, unsigned *all)
{
    enum { WAIT_MS = 3000, STEP_MS = 20 };
    const struct ledger_node *nodes;
    const bool never = false;
    if (ctl_open(c, false) != CTL_OK || !is_for_our_cluster(c, &keys->one[0].revocation)) {
        c->error[0] = c->code[0] = '\0';
        return 0;
    }
    for (size_t i = 0; i < keys->n; i++)
        net_revoked_learn(c->conf.ledger.revoked, &keys->one[i].revocation);
    for (unsigned waited_ms = 0; waited_ms < WAIT_MS; waited_ms += STEP_MS) {
        (void)ledger_client_wait(c->client, &never, STEP_MS);
        *all = ledger_client_nodes(c->client, &nodes);
        if (ledger_client_informed(c->client) == *all)
            break;
    }
    return ledger_client_informed(c->client);
}

static void spread(struct ctl *c, const struct certs_keys *keys)
{
    char text[CERTS_ERROR_MAX + 160];
    unsigned all = 0;
    const unsigned told = keys->not_signed[0] ? 0 : tell_nodes(c, keys, &all);
    if (keys->not_signed[0])
        (void)snprintf(text, sizeof text,
                       "it is not signed (%s). Repeat this where the CA keys are, or copy the list "
                       "to every node and edge: they read it at once",
                       keys->not_signed);
    else if (told == 0)
        (void)snprintf(text, sizeof text,
                       "no node has confirmed it. It spreads once a node or an edge "
                       "reads this list. Otherwise repeat this with the cluster's --config");
    else
        (void)snprintf(text, sizeof text,
                       "%u of %u nodes have it, and pass it on to all nodes and edges", told, all);
    out_uint(c, c->out, "nodes_told", told);
    out_text(c, c->out, "notice", text);
}

static bool is_revoked(const struct known_edges *known, const char *dir, const char *key_id)
{
    struct certs_error error;
    struct certs_keys keys;
    if (certs_keys_find(dir, key_id, &keys, &error) != 0 || keys.not_signed[0])
        return false;
    return net_revoked_knows(known->ctl.conf.ledger.revoked, &keys.one[0].revocation) ||
           machine_certs_is_revoked(dir, &keys);
}

static void add_candidate(struct ctl *c, yyjson_mut_val *list, const char *key_id, const char *host)
{
    yyjson_mut_val *row = out_row(c, list);
    out_text(c, row, "key_id", key_id);
    out_text(c, row, "host", host);
}

/* Lists the keys that the name of an added edge can mean. `local` is the key in this machine's file,
 * or NULL. Revoked keys count, so that repeating a command ends no other edge. But a local key that
 * has replaced a revoked or superseded one is the only candidate. */
static yyjson_mut_val *list_candidates(struct ctl *c, const struct known_edges *known,
                                       const char *dir, unsigned number, const char *local)
{
    yyjson_mut_val *list = yyjson_mut_arr(c->doc);
    const char *local_host = "";
    for (const struct added_edge *edge = known->of; edge < known->of + known->n; edge++) {
        if (edge->number != number)
            continue;
        if (local != NULL && strcmp(edge->key_id, local) == 0)
            local_host = edge->host;
        else if (local == NULL || !(is_revoked(known, dir, edge->key_id) || superseded_has(dir, edge->key_id)))
            add_candidate(c, list, edge->key_id, edge->host);
    }
    if (local != NULL)
        add_candidate(c, list, local, local_host);
    return list;
}

static int fail_ambiguous(struct ctl *c, const char *name, yyjson_mut_val *candidates)
{
    enum { SHOWN_MAX = 6 }; /* This many fit in an error message. */
    char lines[CTL_ERROR_MAX];
    struct proto_text text = proto_text_over(lines, sizeof lines);
    const size_t n = yyjson_mut_arr_size(candidates);
    for (size_t i = 0; i < n && i < SHOWN_MAX; i++) {
        yyjson_mut_val *key = yyjson_mut_arr_get(candidates, i);
        proto_text_printf(&text, "\n  %s  %s", setup_text(key, "key_id"), setup_text(key, "host"));
    }
    if (n > SHOWN_MAX)
        proto_text_put(&text, "\n  (--json lists all)");
    yyjson_mut_obj_add_val(c->doc, c->out, "keys", candidates);
    return ctl_fail(c, CTL_USAGE, "ambiguous",
                    "the name %s belongs to %zu different keys, so nothing was revoked. Run the "
                    "command again with one of these key ids instead of the name:%s",
                    name, n, lines);
}

/* If *what is the name of an edge that another machine has added, replaces it with the key id. */
static int resolve_added_edge(struct ctl *c, const char *dir, const char **what)
{
    static struct known_edges known;
    struct certs_error error;
    struct certs_keys keys;
    const char *name = *what, *local = NULL;
    const unsigned number = added_edge_number(proto_str_of(name));
    if (number == 0)
        return CTL_OK;
    if (certs_keys_find(dir, name, &keys, &error) == 0)
        local = keys.one[0].key;
    if (local != NULL && strcmp(keys.one[0].file, name) == 0)
        return CTL_OK; /* The operand is a file in the current directory. */
    known_edges_open(&known, c, c->config, dir);
    known_edges_warn(&known, "edges added from other machines may be unknown here");
    yyjson_mut_val *list = list_candidates(c, &known, dir, number, local);
    known_edges_close(&known);
    const size_t n = yyjson_mut_arr_size(list);
    if (n > 1)
        return fail_ambiguous(c, name, list);
    if (n == 1 && local == NULL)
        *what = setup_text(yyjson_mut_arr_get_first(list), "key_id");
    return CTL_OK;
}

static int revoke_keys(void *ctx, const struct args *a)
{
    struct ctl *c = ctx;
    struct certs_error error;
    struct certs_keys keys;
    char path[CERTS_PATH_MAX];
    const char *dir = args_text(a, "out"), *what = a->operand;
    const int rv = resolve_added_edge(c, dir, &what);
    if (rv != CTL_OK)
        return rv;
    int rc = certs_keys_find(dir, what, &keys, &error);
    const bool may_be_replaced = rc == 0 && machine_certs_may_be_replaced(dir, what, &keys);
    if (rc == 0)
        rc = certs_keys_revoke(dir, &keys, &error);
    if (rc != 0)
        return ctl_fail(c, CTL_USAGE, "files", "%s", error.text);
    (void)snprintf(path, sizeof path, "%s/%s", dir, CERTS_REVOKED);
    out_text(c, c->out, "list", path);
    yyjson_mut_val *list = out_list(c, "revoked_keys");
    for (size_t i = 0; i < keys.n; i++)
        yyjson_mut_arr_add_strcpy(c->doc, list, keys.one[i].key);
    spread(c, &keys);
    if (may_be_replaced)
        out_text(c, c->out, "warning",
                 "this key was revoked before. If 'grow' has made a new one, that is still valid. "
                 "To revoke it, run this where it was made, or name the new certificate's file");
    return CTL_OK;
}

static int show(void *ctx, const struct args *a)
{
    static const char *const columns[] = {"days_left", "ends", "file", "subject", NULL};
    static struct certs_list list;
    struct ctl *c = ctx;
    struct certs_error error;
    int64_t now_s = (int64_t)time(NULL);
    if (certs_show(a->operand, &list, &error) != 0)
        return ctl_fail(c, CTL_USAGE, "files", "%s", error.text);
    yyjson_mut_val *rows = out_table(c, "certificates", columns);
    for (size_t i = 0; i < list.n; i++) {
        const struct certs_shown *s = &list.one[i];
        yyjson_mut_val *row = out_row(c, rows);
        char ends[32], why[256];
        struct proto_hash key;
        struct tm tm;
        time_t t = (time_t)s->ends_s;
        (void)strftime(ends, sizeof ends, "%Y-%m-%dT%H:%M:%SZ", gmtime_r(&t, &tm));
        out_text(c, row, "file", s->file);
        out_text(c, row, "subject", s->subject);
        out_text(c, row, "issuer", s->issuer);
        out_text(c, row, "ends", ends);
        out_int(c, row, "days_left", (s->ends_s - now_s) / 86400);
        if (net_revoked_key_id(key.b, disk_path(a->operand, s->file).text, why) == 0)
            out_hash(c, row, "key_id", &key);
    }
    return CTL_OK;
}

/* ---- the tables ---- */

#define OUT "out", "DIR", .required = true
#define HOST                                                                                       \
    "host", "NAME",                                                                                \
        .help =                                                                                    \
            "a DNS name or address, besides localhost, by which API clients reach an edge; may "   \
            "be repeated",                                                                         \
        .repeat = CERTS_HOSTS_MAX
#define DAYS                                                                                       \
    "days", "N", .help = "how long the certificates are valid", ARGS_NUMBER(1, CERTS_DAYS_MAX),    \
                 .preset = "825"

#define KEYS_NOTE                                                                                  \
    "A .pem file holds a certificate and its key. Keep the .key files of the CAs off the " \
    "machines that serve: whoever has one can join the cluster."

static const struct args_option init_options[] = {
    {OUT, .help = "output directory, created if necessary"},
    {"nodes", "N", .help = "number of ledger nodes", ARGS_NUMBER(1, CERTS_NODES_MAX), .preset = "3"},
    {"edges", "N", .help = "number of edges", ARGS_NUMBER(0, CERTS_EDGES_MAX), .preset = "2"},
    {HOST},
    {DAYS},
    {"force", .help = "replace existing files, which invalidates all earlier certificates"},
    {0}};
static const struct args_command certs_init = {
    .name = "init",
    .summary = "Creates three CAs and all certificates for a new cluster.",
    .run = init,
    .options = init_options,
    .notes =
        "peer-ca signs node-N.pem, which ledger nodes present to each other. client-ca signs "
        "node-N-client.pem, edge-N.pem and ctl.pem, for the nodes' port for edges and "
        "holdfastctl. web-ca signs edge-N-web.crt, which API clients see; give them web-ca.crt "
        "to trust.\n\n" KEYS_NOTE,
    .example = "holdfastctl certs init --out certs --nodes 3 --host api.example.com"};

static const struct args_option issue_options[] = {
    {OUT, .help = "directory with the CAs and their keys"},
    {"kind", "node|edge|ctl|web", .help = "type of certificate; edges present web to API clients",
     ARGS_WORD, .required = true},
    {"name", "NAME", .help = "name of its owner, such as edge-3 or alice", .required = true},
    {HOST},
    {DAYS},
    {"force", .help = "replace existing files"},
    {0}};
static const struct args_command certs_issue_command = {
    .name = "issue",
    .summary = "Issues a certificate, or both certificates of a node.",
    .run = issue,
    .options = issue_options,
    .notes = KEYS_NOTE,
    .example = "holdfastctl certs issue --out certs --kind ctl --name alice"};

static const struct args_command certs_show_command = {
    .name = "show",
    .summary = "Lists the certificates in a directory and their expiry dates.",
    .run = show,
    .operand = "DIR",
    .notes = "With --json, it also prints each key_id, which 'certs revoke' accepts.",
    .example = "holdfastctl certs show certs"};

static const struct args_option revoke_options[] = {
    {OUT, .help = "directory with the CAs and the revocation list"}, {0}};
static const struct args_command certs_revoke_command = {
    .name = "revoke",
    .summary = "Revokes a certificate on all nodes and edges.",
    .run = revoke_keys,
    .options = revoke_options,
    .operand = "NAME|FILE|KEY",
    .notes = "NAME is a certificate in the directory, such as edge-3, or any added edge in the "
             "cluster. A node's name covers both of its certificates. FILE is a PEM certificate. "
             "KEY is a key_id of 64 hex digits, as printed by 'status', 'add-edge' and 'certs issue "
             "--force'. If an added edge's name belongs to several keys, the command lists them and "
             "revokes nothing.\n\n"
             "The revocation is signed with client-ca.key and reaches all nodes and edges, including "
             "those that are currently down. They close the affected connections within seconds.",
    .example = "holdfastctl certs revoke edge-3 --out certs"};

static const struct args_command *const commands[] = {
    &certs_init, &certs_issue_command, &cmd_certs_renew, &certs_revoke_command,
    &certs_show_command, NULL};
const struct args_command cmd_certs = {.name = "certs",
                                       .summary = "Creates, renews, lists and revokes certificates.",
                                       .commands = commands,
                                       .example = "holdfastctl certs show certs"};
