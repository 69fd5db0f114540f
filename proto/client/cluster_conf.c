/* SPDX-License-Identifier: Apache-2.0 */
#include "proto/client/cluster_conf.h"

#include "proto/client/gossip.h"
#include "proto/net/revoked.h"

#include <errno.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>

static int need_hash(struct base_conf *f, const char *key, struct proto_hash *out,
                     char error[BASE_CONF_ERROR])
{
    const char *text;
    int rv = base_conf_need(f, "cluster", key, &text, error);
    if (rv != 0)
        return rv;
    if (!proto_hex_parse(proto_str_of(text), out->b, sizeof out->b) || proto_hash_none(out))
        return base_conf_fail(f, "cluster", key, error, "expected 64 hex digits, not all zero");
    return 0;
}

static int read_identity(struct base_conf *f, struct cluster_conf *c, char error[BASE_CONF_ERROR])
{
    const char *text;
    int64_t group = 0;
    int rv = base_conf_need(f, "cluster", "uuid", &text, error);
    if (rv != 0)
        return rv;
    if (!proto_uuid_parse(proto_str_of(text), &c->uuid) || proto_uuid_none(&c->uuid))
        return base_conf_fail(f, "cluster", "uuid", error, "expected a UUID");
    if ((rv = base_conf_int(f, "cluster", "group", 0, UINT16_MAX, &group, error)) != 0)
        return rv;
    c->group = (uint16_t)group;
    if ((rv = need_hash(f, "seed", &c->seed, error)) != 0)
        return rv;
    return need_hash(f, "operator_hash", &c->operator_hash, error);
}

static int read_address(struct base_conf *f, const char *section, const char *key,
                        char out[PROTO_NAME_MAX + 1], char error[BASE_CONF_ERROR])
{
    char host[PROTO_NAME_MAX + 1];
    uint16_t port;
    const char *text;
    int rv = base_conf_need(f, section, key, &text, error);
    if (rv == 0)
        rv = base_conf_address(f, section, key, host, sizeof host, &port, error);
    if (rv != 0)
        return rv;
    if (port == 0 || strlen(text) > PROTO_NAME_MAX)
        return base_conf_fail(f, section, key, error,
                              "expected HOST:PORT with a port that is not 0");
    memcpy(out, text, strlen(text) + 1);
    return 0;
}

static int read_name(struct base_conf *f, const char *section, const char *key, uint32_t id,
                     const char *role, char out[PROTO_NAME_MAX + 1], char error[BASE_CONF_ERROR])
{
    const char *text = base_conf_get(f, section, key);
    int n = text ? snprintf(out, PROTO_NAME_MAX + 1, "%s", text)
                 : snprintf(out, PROTO_NAME_MAX + 1, "node-%u.%s.holdfast", (unsigned)id, role);
    if (n <= 0 || n > PROTO_NAME_MAX)
        return base_conf_fail(f, section, key, error, "expected a host name");
    return 0;
}

/* A positive decimal number without leading zeros; 0: the text is not one. */
static uint32_t parse_id(const char *s)
{
    uint32_t id = 0;
    size_t n = strlen(s);
    if (n == 0 || n > 9 || s[0] == '0')
        return 0;
    for (; *s; s++) {
        if (*s < '0' || *s > '9')
            return 0;
        id = id * 10 + (uint32_t)(*s - '0');
    }
    return id;
}

static void insert(struct cluster_conf *c, const struct cluster_node *n)
{
    unsigned at = c->n_nodes++;
    for (; at > 0 && c->nodes[at - 1].id > n->id; at--)
        c->nodes[at] = c->nodes[at - 1];
    c->nodes[at] = *n;
}

static int read_node(struct base_conf *f, const char *section, const char *name,
                     struct cluster_conf *c, char error[BASE_CONF_ERROR])
{
    struct cluster_node n = {.id = parse_id(name)};
    int rv;
    if (n.id == 0 || cluster_conf_node(c, n.id))
        return base_conf_fail(f, section, "peer", error,
                              "the number of the section must be positive, and each used once");
    if (c->n_nodes == LEDGER_NODES_MAX)
        return base_conf_fail(f, section, "peer", error, "more than %d nodes", LEDGER_NODES_MAX);
    if ((rv = read_address(f, section, "peer", n.peer, error)) != 0 ||
        (rv = read_address(f, section, "client", n.client, error)) != 0 ||
        (rv = read_name(f, section, "peer_name", n.id, "peer", n.peer_name, error)) != 0 ||
        (rv = read_name(f, section, "client_name", n.id, "ledger", n.client_name, error)) != 0)
        return rv;
    insert(c, &n);
    return 0;
}

static int read_file(struct base_conf *f, struct cluster_conf *c, char error[BASE_CONF_ERROR])
{
    const char *section;
    int rv = read_identity(f, c, error);
    for (unsigned i = 0; rv == 0 && (section = base_conf_section(f, i)) != NULL; i++) {
        const char *name = base_conf_name(section, "node");
        if (name)
            rv = read_node(f, section, name, c, error);
    }
    if (rv != 0)
        return rv;
    if (c->n_nodes == 0) {
        (void)snprintf(error, BASE_CONF_ERROR, "%s: no section [node 1]", base_conf_path(f));
        return -EINVAL;
    }
    return base_conf_done(f, error);
}

int cluster_conf_load(struct cluster_conf *out, const char *path, char error[BASE_CONF_ERROR])
{
    struct base_conf *f;
    struct cluster_conf c = {0};
    int rv = base_conf_load(&f, path, error);
    if (rv != 0)
        return rv;
    rv = read_file(f, &c, error);
    base_conf_free(f);
    if (rv == 0)
        *out = c;
    return rv;
}

const struct cluster_node *cluster_conf_node(const struct cluster_conf *c, uint32_t id)
{
    for (unsigned i = 0; i < c->n_nodes; i++)
        if (c->nodes[i].id == id)
            return &c->nodes[i];
    return NULL;
}

bool cluster_conf_learn(struct cluster_conf *c, const struct ledger_node *node)
{
    struct cluster_node n = {.id = node->id};
    if (cluster_conf_node(c, node->id) || c->n_nodes == LEDGER_NODES_MAX)
        return false;
    memcpy(n.client, node->address, sizeof n.client);
    memcpy(n.client_name, node->server_name, sizeof n.client_name);
    insert(c, &n);
    return true;
}

static void add_member(struct cluster_conf *c, const struct roster_claim *claim)
{
    struct cluster_node n = {.id = claim->id};
    memcpy(n.peer, claim->peer, sizeof n.peer);
    memcpy(n.client, claim->client, sizeof n.client);
    (void)snprintf(n.peer_name, sizeof n.peer_name, "node-%u.peer.holdfast", (unsigned)n.id);
    (void)snprintf(n.client_name, sizeof n.client_name, "node-%u.ledger.holdfast", (unsigned)n.id);
    insert(c, &n);
}

bool cluster_conf_follow(struct cluster_conf *c, const struct roster *roster)
{
    const unsigned before = c->n_nodes;
    bool differs = false;
    c->n_nodes = 0;
    for (unsigned i = 0; i < before; i++) {
        struct cluster_node n = c->nodes[i];
        const struct roster_claim *claim = &roster_find(roster, n.id)->claim;
        const bool removed = roster_is_removed(roster, n.id);
        if (strcmp(n.peer, claim->peer) != 0)
            memcpy(n.announced_peer, claim->peer, sizeof n.announced_peer);
        if (strcmp(n.client, claim->client) != 0)
            memcpy(n.announced_client, claim->client, sizeof n.announced_client);
        differs |= removed || n.announced_peer[0] || n.announced_client[0];
        if (!removed)
            c->nodes[c->n_nodes++] = n;
    }
    for (const struct roster_row *row = roster->row; row < roster->row + roster->n; row++) {
        if (row->member && row->claim.since > 0 && !cluster_conf_node(c, row->claim.id) &&
            c->n_nodes < LEDGER_NODES_MAX) {
            add_member(c, &row->claim);
            differs = true;
        }
    }
    if (c->n_nodes == 0)
        c->n_nodes = before;
    return differs;
}

/* ctl.conf usually names no list. Without this one, a tool would remember a revocation that the
 * operator has deleted from all lists, and spread it again. */
static bool open_list_beside_ca(struct ledger_conf *out)
{
    char path[PATH_MAX], why[256];
    const char *slash = strrchr(out->ca_file, '/');
    const int n = slash ? (int)(slash + 1 - out->ca_file) : 0;
    return snprintf(path, sizeof path, "%.*srevoked.txt", n, out->ca_file) < (int)sizeof path &&
           net_revoked_open(&out->revoked, path, why) == 0;
}

static int read_revoked(struct ledger_conf *out, struct base_conf *c, char error[BASE_CONF_ERROR])
{
    char *path = NULL, why[256];
    int rv = base_conf_path_of(c, "ledger", "revoked", false, &path, error);
    if (rv == 0 && !path && open_list_beside_ca(out))
        return 0;
    if (rv == 0 && net_revoked_open(&out->revoked, path, why) != 0)
        rv = base_conf_fail(c, "ledger", "revoked", error, "%s", why);
    free(path);
    return rv;
}

int ledger_conf_read(struct ledger_conf *out, struct base_conf *c, char error[BASE_CONF_ERROR])
{
    *out = (struct ledger_conf){0};
    int rv = base_conf_path_of(c, "ledger", "cluster", true, &out->cluster_file, error);
    if (rv == 0)
        rv = cluster_conf_load(&out->cluster, out->cluster_file, error);
    if (rv == 0)
        rv = base_conf_path_of(c, "ledger", "ca", true, &out->ca_file, error);
    if (rv == 0)
        rv = base_conf_path_of(c, "ledger", "cert", true, &out->cert_file, error);
    if (rv == 0)
        rv = read_revoked(out, c, error);
    if (rv != 0)
        return rv;
    out->gossip = gossip_new(&out->cluster.uuid, out->revoked);
    return out->gossip ? 0 : base_conf_fail(c, "ledger", "cluster", error, "out of memory");
}

void ledger_conf_close(struct ledger_conf *c)
{
    gossip_free(c->gossip);
    free(c->cluster_file);
    free(c->ca_file);
    free(c->cert_file);
    net_revoked_close(c->revoked);
    c->cluster_file = c->ca_file = c->cert_file = NULL;
    c->gossip = NULL;
    c->revoked = NULL;
}

void ledger_conf_apply(const struct ledger_conf *c, struct ledger_client_config *out)
{
    out->cluster = c->cluster.uuid;
    out->group = c->cluster.group;
    out->n_nodes = c->cluster.n_nodes;
    out->ca_file = c->ca_file;
    out->cert_file = c->cert_file;
    out->revoked = c->revoked;
    out->gossip = c->gossip;
    for (unsigned i = 0; i < out->n_nodes; i++) {
        const struct cluster_node *from = &c->cluster.nodes[i];
        struct ledger_node *to = &out->nodes[i];
        to->id = from->id;
        memcpy(to->address, from->client, sizeof to->address);
        memcpy(to->server_name, from->client_name, sizeof to->server_name);
    }
}
