/* SPDX-License-Identifier: Apache-2.0
 * From the command line of `holdfastctl init` to the plan of a cluster: hosts, ports, provider.
 */
#include "proto/base/url.h"
#include "proto/provider/sections.h"
#include "tools/ctl/init.h"

#include "proto/base/random.h"

#include <errno.h>
#include <netinet/in.h>
#include <stdlib.h>
#include <sys/socket.h>
#include <unistd.h>

enum { BASE_PORT = 7400 };

/* Refuses a value that cannot be written into an INI file as it is. NULL is fine. */
static int check_value(struct ctl *c, const char *option, const char *text)
{
    size_t bad = text ? strcspn(text, ";#\"'\\ \t\r\n") : 0;
    if (text && (text[0] == '\0' || text[bad] != '\0' || strlen(text) > 250))
        return ctl_fail(c, CTL_USAGE, "usage", "--%s: no blanks, quotes, ';' or '#': '%s'", option,
                        text);
    return CTL_OK;
}

int init_split(const char *list, char text[INIT_LIST_TEXT], const char *items[INIT_LIST_MAX])
{
    int n = 0;
    if (snprintf(text, INIT_LIST_TEXT, "%s", list ? list : "") >= INIT_LIST_TEXT)
        return -1;
    for (char *save = NULL, *s = strtok_r(text, ",", &save); s; s = strtok_r(NULL, ",", &save)) {
        if (n == INIT_LIST_MAX)
            return -1;
        const struct proto_str item = proto_plain_trim(proto_str_of(s));
        s[item.p - s + item.n] = '\0';
        items[n++] = item.p;
    }
    return n;
}

static int plan_hosts(struct ctl *c, const struct args *a, struct init_plan *p,
                      char text[INIT_LIST_TEXT])
{
    const char *host = args_text(a, "host"), *list = args_text(a, "node-hosts");
    const char *items[INIT_LIST_MAX];
    p->edge_host = args_given(a, "edge-host") ? args_text(a, "edge-host") : host;
    for (unsigned i = 0; i < p->nodes; i++)
        p->node_host[i] = host;
    int rv = check_value(c, "host", host);
    if (rv == CTL_OK)
        rv = check_value(c, "edge-host", p->edge_host);
    if (rv == CTL_OK)
        rv = check_value(c, "node-hosts", list);
    if (rv != CTL_OK || !list)
        return rv;
    if (init_split(list, text, items) != (int)p->nodes)
        return ctl_fail(c, CTL_USAGE, "usage", "--node-hosts: %u names, one for each node",
                        p->nodes);
    for (unsigned i = 0; i < p->nodes; i++)
        p->node_host[i] = items[i];
    return CTL_OK;
}

/* The lowest port that the kernel gives to outgoing connections. A listener needs a lower one:
 * while its node is down, a connection could take the port, or connect to itself. */
static unsigned ephemeral_low(void)
{
    unsigned low = 32768;
    FILE *f = fopen("/proc/sys/net/ipv4/ip_local_port_range", "re");
    char line[64];
    if (f && fgets(line, sizeof line, f))
        low = (unsigned)strtoul(line, NULL, 10);
    if (f)
        fclose(f);
    return low > 16384 && low <= 65535 ? low : 32768;
}

/* All ports stay bound until the last one is found. */
int init_free_ports(uint16_t *ports, unsigned n)
{
    enum { LOWEST = 10081 }; /* Browsers and fetch() refuse the port 10080. */
    int fd[INIT_PORTS_MAX], rv = 0;
    unsigned found = 0, span = ephemeral_low() - LOWEST;
    uint32_t at;
    base_random(&at, sizeof at);
    for (unsigned tries = 0; found < n && rv == 0; tries++, at++) {
        struct sockaddr_in a = {.sin_family = AF_INET, .sin_addr.s_addr = htonl(INADDR_LOOPBACK)};
        ports[found] = (uint16_t)(LOWEST + at % span);
        a.sin_port = htons(ports[found]);
        fd[found] = socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0);
        if (fd[found] < 0)
            rv = -errno;
        else if (bind(fd[found], (struct sockaddr *)&a, sizeof a) == 0)
            found++;
        else if (close(fd[found]) || tries == span)
            rv = -EADDRINUSE;
    }
    while (found-- > 0)
        close(fd[found]);
    return rv;
}

/* --ports: a number for each port. */
static int read_ports(struct ctl *c, const char *list, unsigned n, uint16_t *ports)
{
    char text[INIT_LIST_TEXT];
    const char *items[INIT_LIST_MAX];
    if (init_split(list, text, items) != (int)n)
        return ctl_fail(c, CTL_USAGE, "usage",
                        "--ports: %u numbers: peer and client port of each node, then the edges'",
                        n);
    for (unsigned i = 0; i < n; i++) {
        char *end;
        long v = strtol(items[i], &end, 10);
        if (*end || v < 1 || v > 65535)
            return ctl_fail(c, CTL_USAGE, "usage", "--ports: not a port: '%s'", items[i]);
        ports[i] = (uint16_t)v;
    }
    return CTL_OK;
}

/* Ports in a row. Nodes on machines of their own (apart) all have the first two. */
static void count_ports(const struct init_plan *p, unsigned base, bool apart, uint16_t *ports)
{
    unsigned next = base;
    for (unsigned i = 0; i < p->nodes; i++) {
        if (apart)
            next = base;
        ports[2 * i] = (uint16_t)next++;
        ports[2 * i + 1] = (uint16_t)next++;
    }
    for (unsigned i = 0; i < p->edges; i++)
        ports[2 * p->nodes + i] = (uint16_t)next++;
}

static int plan_ports(struct ctl *c, const struct args *a, struct init_plan *p)
{
    uint16_t ports[INIT_PORTS_MAX]; /* peer and client port of each node, then the edges' */
    unsigned n = 2 * p->nodes + p->edges;
    unsigned base = args_given(a, "base-port") ? (unsigned)args_number(a, "base-port") : BASE_PORT;
    const char *list = args_text(a, "ports");
    int rv = CTL_OK;
    if (list && args_given(a, "base-port"))
        return ctl_fail(c, CTL_USAGE, "usage", "--ports and --base-port exclude each other");
    if (base + n > 65535)
        return ctl_fail(c, CTL_USAGE, "usage", "--base-port: %u ports do not fit after %u", n,
                        base);
    if (!list)
        count_ports(p, base, args_given(a, "node-hosts"), ports);
    else if (strcmp(list, "auto") != 0)
        rv = read_ports(c, list, n, ports);
    else if ((rv = init_free_ports(ports, n)) != 0)
        rv = ctl_fail(c, CTL_USAGE, "ports", "no free ports: %s", strerror(-rv));
    if (rv != CTL_OK)
        return rv;
    for (unsigned i = 0; i < p->nodes; i++) {
        p->peer_port[i] = ports[2 * i];
        p->client_port[i] = ports[2 * i + 1];
    }
    memcpy(p->edge_port, ports + 2 * p->nodes, p->edges * sizeof *ports);
    return CTL_OK;
}

static bool has_port(const struct init_plan *p, uint16_t port)
{
    bool has = false;
    for (unsigned i = 0; i < p->nodes; i++)
        has = has || p->peer_port[i] == port || p->client_port[i] == port;
    for (unsigned i = 0; i < p->edges; i++)
        has = has || p->edge_port[i] == port;
    return has;
}

static int plan_web(struct ctl *c, const struct args *a, struct init_plan *p)
{
    if (!args_given(a, "web-port"))
        return CTL_OK;
    p->web_port = (uint16_t)args_number(a, "web-port");
    if (p->edges == 0 || has_port(p, p->web_port))
        return ctl_fail(c, CTL_USAGE, "usage", "--web-port needs an edge, and a port of its own");
    while (p->web_port == 0 || has_port(p, p->web_port))
        if (init_free_ports(&p->web_port, 1) != 0)
            return ctl_fail(c, CTL_USAGE, "ports", "no free port for the dashboard");
    return CTL_OK;
}

static int check_section(struct ctl *c, const struct init_plan *p)
{
    struct sections all = {0};
    struct section *s = sections_add(&all, &schema_provider, p->provider);
    section_set(s, "base_url", p->provider_url);
    section_set(s, "api_key_env", p->provider_key_env);
    sections_close(&all);
    return all.error[0] ? ctl_fail(c, CTL_USAGE, "usage", "%s", all.error) : CTL_OK;
}

static int plan_provider(struct ctl *c, const struct args *a, struct init_plan *p)
{
    const char *url = args_text(a, "provider-url");
    p->provider = args_text(a, "provider-name");
    p->provider_url = url ? url : "https://api.openai.com/v1";
    p->provider_key_env = args_text(a, "provider-key-env");
    if (!url && !p->provider_key_env)
        p->provider_key_env = "OPENAI_API_KEY";
    p->trust_cost = args_given(a, "trust-cost");
    p->plain_http = args_given(a, "plain-http");
    int rv = check_value(c, "provider-name", p->provider);
    if (rv == CTL_OK)
        rv = check_value(c, "provider-url", p->provider_url);
    if (rv == CTL_OK)
        rv = check_value(c, "provider-key-env", p->provider_key_env);
    if (rv == CTL_OK && !base_url_is_http(p->provider_url))
        rv = ctl_fail(c, CTL_USAGE, "usage", "--provider-url: http:// or https://, not '%s'",
                      p->provider_url);
    return rv == CTL_OK ? check_section(c, p) : rv;
}

int init_plan_read(struct ctl *c, const struct args *a, struct init_plan *p,
                   char hosts[INIT_LIST_TEXT])
{
    p->out = args_text(a, "out");
    p->data = args_text(a, "data");
    p->nodes = (unsigned)args_number(a, "nodes");
    p->edges = (unsigned)args_number(a, "edges");
    int rv = check_value(c, "data", p->data);
    if (rv == CTL_OK)
        rv = plan_hosts(c, a, p, hosts);
    if (rv == CTL_OK)
        rv = plan_ports(c, a, p);
    if (rv == CTL_OK)
        rv = plan_web(c, a, p);
    return rv == CTL_OK ? plan_provider(c, a, p) : rv;
}

void init_identity(struct init_plan *p, char token[PROTO_OPERATOR_TEXT_LEN + 1])
{
    ledger_new_id(&p->cluster);
    base_random(p->seed.b, sizeof p->seed.b);
    admin_make_token(proto_operator_make, token, &p->operator_hash);
    proto_sha256_of(p->operator_hash.b, sizeof p->operator_hash.b, &p->operator_hash);
}
