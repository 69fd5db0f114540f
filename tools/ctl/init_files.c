/* SPDX-License-Identifier: Apache-2.0
 * The configuration files of a new cluster. All paths in them are relative to their folder.
 */
#include "proto/base/check.h"
#include "proto/provider/sections.h"
#include "proto/text/printed.h"
#include "tools/ctl/init.h"

#include <stdlib.h>

void init_address(char *out, size_t cap, const char *host, uint16_t port)
{
    bool v6 = strchr(host, ':') != NULL;
    snprintf(out, cap, "%s%s%s:%u", v6 ? "[" : "", host, v6 ? "]" : "", port);
}

static void put_hex(FILE *f, const char *key, const struct proto_hash *h)
{
    char text[PROTO_HASH_TEXT];
    fprintf(f, "%s = %s\n", key, proto_hash_print(h, text));
}

static void put_address(FILE *f, const char *key, const char *host, uint16_t port)
{
    char text[300];
    init_address(text, sizeof text, host, port);
    fprintf(f, "%s = %s\n", key, text);
}

void init_text_member(FILE *f, const struct init_plan *p, unsigned i)
{
    fprintf(f, "\n[node %u]\n", i);
    put_address(f, "peer", p->node_host[i - 1], p->peer_port[i - 1]);
    put_address(f, "client", p->node_host[i - 1], p->client_port[i - 1]);
    fprintf(f,
            "peer_name = node-%u.peer.holdfast\n"
            "client_name = node-%u.ledger.holdfast\n",
            i, i);
}

void init_text_cluster(FILE *f, const struct init_plan *p)
{
    fprintf(f,
            "; The cluster: the same file for every node, edge and tool. Holds no secret.\n"
            "[cluster]\n"
            "uuid = %s\n"
            "group = 0\n",
            proto_uuid_string(&p->cluster).text);
    put_hex(f, "seed", &p->seed);
    fprintf(f, "; SHA-256 of SHA-256 of the operator token\n");
    put_hex(f, "operator_hash", &p->operator_hash);
    for (unsigned i = 1; i <= p->nodes; i++)
        init_text_member(f, p, i);
}

/* A node and an edge often share a machine. */
enum { EDGE_METRICS_PORT = 9464, NODE_METRICS_PORT = 9465 };

static void put_metrics(FILE *f, int port)
{
    fprintf(f,
            "; Prometheus metrics. They need no password, so use loopback or a private network.\n"
            ";metrics = 127.0.0.1:%d\n", port);
}

void init_text_node_at(FILE *f, unsigned i, const char *data)
{
    fprintf(f,
            "; Ledger node %u.\n"
            "[node]\n"
            "id = %u\n"
            "cluster = cluster.conf\n"
            "data = %s\n",
            i, i, data);
    put_metrics(f, NODE_METRICS_PORT);
    fprintf(f,
            "\n"
            "[tls]\n"
            "; For connections with the other nodes.\n"
            "peer_ca = certs/peer-ca.crt\n"
            "peer_cert = certs/node-%u.pem\n"
            "; For connections from edges and tools.\n"
            "client_ca = certs/client-ca.crt\n"
            "client_cert = certs/node-%u-client.pem\n"
            "; Revoked certificates. The file is reloaded when it changes.\n"
            "revoked = certs/revoked.txt\n",
            i, i);
}

void init_text_node(FILE *f, const struct init_plan *p, unsigned i)
{
    char data[300];
    snprintf(data, sizeof data, "%s/node-%u", p->data, i);
    init_text_node_at(f, i, data);
}

/* Prints the sections below a comment, and closes them. The plan has checked their values. */
static void put_sections(FILE *f, const char *comment, struct sections *all)
{
    char *text = sections_text(all, SECTIONS_WITH_SECRETS);
    CHECK(text != NULL);
    fprintf(f, "\n%s%s", comment, text);
    free(text);
    sections_close(all);
}

static void put_provider(FILE *f, const struct init_plan *p)
{
    struct sections all = {0};
    struct section *s = sections_add(&all, &schema_provider, p->provider);
    section_set(s, "base_url", p->provider_url);
    section_set(s, "api_key_env", p->provider_key_env);
    if (p->trust_cost) {
        section_comment(
            s, "its own cost field is what is charged, where it sends one and the organisation");
        section_comment(s, "allows it: holdfastctl org set --org NAME --allow-provider-cost yes");
        section_set(s, "trust_cost", "true");
    }
    put_sections(
        f,
        "; Where calls go. A provider's key is read from the environment (api_key_env) or from a\n"
        "; file (api_key_file), never from here.\n",
        &all);
    section_set(sections_add(&all, &schema_route, "*"), "provider", p->provider);
    put_sections(f, "; Which provider serves which model; * takes every other one.\n", &all);
    fprintf(f, "\n"
               "; More of both, as examples:\n"
               ";[provider local]\n"
               ";base_url = http://127.0.0.1:8000/v1\n"
               ";\n"
               ";[route small]\n"
               ";provider = local\n"
               ";upstream_model = qwen3-8b\n"
               ";price_model = qwen3-8b\n"
               ";max_output = 2048\n");
}

/* Without a port the section is a comment. */
static void put_web(FILE *f, unsigned port, bool of_edge)
{
    const char *off = port != 0 ? "" : ";";
    port = port != 0 ? port : 7480;
    fprintf(f, "\n; The dashboard and the admin API.\n%s[web]\n%surl = http://127.0.0.1:%u\n", off,
            off, port);
    if (of_edge)
        fprintf(f,
                "%slisten = 127.0.0.1:%u\n; Encrypts alert destinations.\n%svault = vault.key\n",
                off, port, off);
}

void init_text_edge_head(FILE *f, const struct init_plan *p, unsigned i, const char *state_dir)
{
    fprintf(f, "; Edge %u: what API clients talk to.\n[edge]\n", i);
    put_address(f, "listen", p->edge_host, p->edge_port[i - 1]);
    fprintf(f,
            "workers = 1\n"
            "; Records running calls, so that they can be settled after a crash. The edge\n"
            "; creates this directory. It contains secrets.\n"
            "state_dir = %s\n",
            state_dir);
    if (p->shares_providers)
        fprintf(f, "; Decrypts the shared providers.\nproviders_key = providers.key\n");
    if (p->spool_dir)
        fprintf(f, "; Temporary files for batch uploads.\nspool_dir = %s\n", p->spool_dir);
    put_metrics(f, EDGE_METRICS_PORT);
    fprintf(f, "\n");
    if (p->plain_http)
        fprintf(f,
                "; Plain HTTP: for loopback, or for trying things out. With TLS:\n"
                ";[tls]\n"
                ";cert = certs/edge-%u-web.crt\n"
                ";key = certs/edge-%u-web.key\n",
                i, i);
    else
        fprintf(f,
                "[tls]\n"
                "cert = certs/edge-%u-web.crt\n"
                "key = certs/edge-%u-web.key\n",
                i, i);
    fprintf(f,
            "\n"
            "[ledger]\n"
            "cluster = cluster.conf\n"
            "ca = certs/client-ca.crt\n"
            "cert = certs/edge-%u.pem\n"
            "; Revoked certificates. The file is reloaded when it changes.\n"
            "revoked = certs/revoked.txt\n",
            i);
}

void init_text_edge(FILE *f, const struct init_plan *p, unsigned i)
{
    char state_dir[300];
    snprintf(state_dir, sizeof state_dir, "%s/edge-%u", p->data, i);
    init_text_edge_head(f, p, i, state_dir);
    put_web(f, i == 1 ? p->web_port : 0, true);
    put_provider(f, p);
}

void init_text_ctl_head(FILE *f)
{
    fprintf(f, "; The ledger connection and credentials for holdfastctl.\n"
               "[ledger]\n"
               "cluster = cluster.conf\n"
               "ca = certs/client-ca.crt\n"
               "cert = certs/ctl.pem\n"
               "\n"
               "[operator]\n"
               "token_file = operator.token\n"
               "; Encrypts alert destinations.\n"
               "vault = vault.key\n");
}

void init_text_ctl(FILE *f, const struct init_plan *p)
{
    init_text_ctl_head(f);
    put_web(f, p->web_port, false);
}
