/* SPDX-License-Identifier: Apache-2.0
 * What a new installation is to be: addresses, providers, organisation, budget and owner.
 */
#include "proto/secret/address.h"
#include "tools/ctl/host/ask.h"
#include "tools/ctl/setup/prose.h"
#include "tools/ctl/setup/setup.h"

#include <arpa/inet.h>
#include <ctype.h>
#include <ifaddrs.h>
#include <unistd.h>

#define refuse(c, ...) ctl_fail(c, CTL_USAGE, "usage", __VA_ARGS__)

/* ---- addresses ---- */

static bool add_host(struct setup *s, const char *name)
{
    char host[REACH_HOST_MAX + 1];
    (void)snprintf(host, sizeof host, "%s", name);
    for (char *p = host; *p; p++)
        *p = (char)tolower((unsigned char)*p);
    if (!reach_is_host(host) || reach_is_any(host))
        return false;
    for (unsigned i = 0; i < s->n_hosts; i++)
        if (strcmp(s->host[i], host) == 0)
            return true;
    if (s->n_hosts < SETUP_HOSTS_MAX)
        memcpy(s->host[s->n_hosts++], host, strlen(host) + 1);
    return true;
}

/* For an edge that listens on all addresses. */
static void add_own_hosts(struct setup *s)
{
    char name[REACH_HOST_MAX] = "";
    struct ifaddrs *list = NULL;
    (void)add_host(s, strchr(s->listen, ':') ? "::1" : "127.0.0.1");
    if (gethostname(name, sizeof name - 1) == 0)
        (void)add_host(s, name);
    if (getifaddrs(&list) != 0)
        return;
    for (const struct ifaddrs *i = list; i; i = i->ifa_next)
        if (i->ifa_addr && i->ifa_addr->sa_family == AF_INET &&
            inet_ntop(AF_INET, &((struct sockaddr_in *)i->ifa_addr)->sin_addr, name, sizeof name))
            (void)add_host(s, name);
    freeifaddrs(list);
}

/* *port: the one that --listen names, else 0. */
static int read_listen(struct setup *s, uint16_t *port)
{
    const bool container = args_given(s->a, "container") && !args_given(s->a, "listen");
    const char *text = container ? "0.0.0.0" : args_text(s->a, "listen"), *name;
    struct in6_addr any;
    if (!base_address_split(text, s->listen, sizeof s->listen, port) ||
        inet_pton(AF_INET6, text, &any) == 1) {
        (void)snprintf(s->listen, sizeof s->listen, "%s", text);
        *port = 0;
    }
    if (strcmp(s->listen, "localhost") == 0)
        (void)snprintf(s->listen, sizeof s->listen, "127.0.0.1");
    if (inet_pton(AF_INET, s->listen, &any) != 1 && inet_pton(AF_INET6, s->listen, &any) != 1)
        return refuse(s->c,
                      "--listen: expected an IP address, such as 0.0.0.0, not '%s'. A name "
                      "goes into --host",
                      text);
    if (*port != 0 && args_given(s->a, "port"))
        return refuse(s->c, "--listen has a port, so --port cannot be given");
    for (unsigned at = 0; (name = args_next(s->a, "host", &at)) != NULL;)
        if (!add_host(s, name))
            return refuse(s->c,
                          "--host: expected a DNS name or an address, without scheme and "
                          "port, not '%s'",
                          name);
    if (s->n_hosts > 0 && reach_is_localhost(s->listen))
        return refuse(s->c, "--host needs --listen: no other machine can reach %s", s->listen);
    s->forwarded = container && s->n_hosts == 0;
    if (reach_is_any(s->listen))
        add_own_hosts(s);
    else
        (void)add_host(s, s->listen);
    return CTL_OK;
}

enum { API, WEB, PEER, CLIENT, PORTS };

static int check_port(struct setup *s, const uint16_t ports[PORTS], unsigned i)
{
    static const char *const flags[PORTS] = {"port", "web-port", "ledger-port", "ledger-port"};
    const char *host = i < PEER ? s->listen : "127.0.0.1";
    const char *why = reach_cannot_listen(host, ports[i]);
    for (unsigned k = 0; k < i; k++)
        if (ports[k] == ports[i])
            return refuse(s->c, "--%s and --%s both take port %u", flags[k], flags[i], ports[i]);
    if (!why && ports[i] < 1024 && s->place.system)
        why = "the user " PLACE_USER " may not take a port below 1024";
    if (!why)
        return CTL_OK;
    return ctl_fail(s->c, CTL_USAGE, "ports", "cannot listen on %s port %u: %s. See --%s%s", host,
                    ports[i], why, reach_cannot_listen(host, 0) ? "listen" : flags[i],
                    s->place.usual ? place_sudo_hint() : "");
}

static int read_addresses(struct setup *s)
{
    const uint16_t ledger = (uint16_t)args_number(s->a, "ledger-port");
    uint16_t spare[PORTS], ports[PORTS] = {0, (uint16_t)args_number(s->a, "web-port"), ledger,
                                           (uint16_t)(ledger ? ledger + 1 : 0)};
    int rv = read_listen(s, &ports[API]);
    if (ports[API] == 0)
        ports[API] = (uint16_t)args_number(s->a, "port");
    if (rv == CTL_OK && init_free_ports(spare, PORTS) != 0)
        rv = ctl_fail(s->c, CTL_USAGE, "ports", "no port of 127.0.0.1 can be used");
    for (unsigned i = 0; rv == CTL_OK && i < PORTS; i++) {
        ports[i] = ports[i] != 0 ? ports[i] : spare[i];
        rv = check_port(s, ports, i);
    }
    s->plan =
        (struct init_plan){.nodes = 1,
                           .edges = 1,
                           .node_host = {"127.0.0.1"},
                           .edge_host = s->listen,
                           .spool_dir = args_given(s->a, "container") ? "data" : NULL,
                           .peer_port = {ports[PEER]},
                           .client_port = {ports[CLIENT]},
                           .edge_port = {ports[API]},
                           .web_port = ports[WEB],
                           .plain_http = !setup_web_has_tls(s) || args_given(s->a, "plain-http")};
    return rv;
}

/* ---- the organisation ---- */

static int take_name(struct ctl *c, const char *text, void *record)
{
    static const struct args_option name = {ARGS_TEXT(1, PROTO_NAME_MAX)};
    char expected[ARGS_EXPECTED_MAX];
    if (!args_type_text(&name, text, &(int64_t){0}, expected))
        return refuse(c, "expected %s", expected);
    if (proto_name_trim(proto_str_of(text)).n == 0)
        return refuse(c, "the organisation's name is blank");
    out_text(c, record, "name", text);
    return CTL_OK;
}

static int take_budget(struct ctl *c, const char *text, void *record)
{
    char expected[ARGS_EXPECTED_MAX], dollars[PROTO_MONEY_TEXT_MAX];
    int64_t nanos = 0;
    if (!args_type_money(NULL, text, &nanos, expected))
        return refuse(c, "expected %s", expected);
    if (nanos == 0)
        return refuse(c, "a budget of 0 would refuse every call");
    (void)proto_money_print(nanos, dollars);
    out_text(c, record, "budget", dollars);
    return CTL_OK;
}

/* A shell makes 0 of $50, and 50 of $150. So nobody should get used to the sign here. */
static int read_budget_flag(struct setup *s)
{
    const char *text = args_text(s->a, "budget");
    if (strchr(text, '$') || args_number(s->a, "budget") == 0)
        return refuse(s->c,
                      "--budget: expected dollars above 0, such as 50, not '%s'. Write no $: "
                      "a shell takes it for a variable",
                      text);
    return take_budget(s->c, text, s->record);
}

static int take_owner(struct ctl *c, const char *text, void *record)
{
    char address[PROTO_ADDRESS_MAX + 1];
    const char *why = address_read(proto_str_of(text), address);
    if (why)
        return refuse(c, "the owner: %s", why);
    out_text(c, record, "owner", address);
    return CTL_OK;
}

static int read_owner(struct setup *s, bool asks)
{
    if (args_given(s->a, "owner"))
        return take_owner(s->c, args_text(s->a, "owner"), s->record);
    if (!asks)
        return CTL_OK;
    return ask_line(s->c, (struct ask){"Your email address, for the owner account",
                                       .take = take_owner, .ctx = s->record});
}

static int read_organisation(struct setup *s, bool asks)
{
    struct ctl *c = s->c;
    const struct args *a = s->a;
    int rv;
    if (asks && !args_given(a, "org"))
        rv = ask_line(c, (struct ask){"Name of your organisation", args_text(a, "org"),
                                      .take = take_name, .ctx = s->record});
    else
        rv = take_name(c, args_text(a, "org"), s->record);
    if (rv == CTL_OK && asks && !args_given(a, "budget"))
        rv = ask_line(c,
                      (struct ask){"Monthly budget in dollars (hard limit)", args_text(a, "budget"),
                                   .take = take_budget, .ctx = s->record});
    return rv;
}

static void say_introduction(const struct setup *s)
{
    prose_print(s->c, stderr, "", "Setting up Holdfast in %s.", s->place.dir);
    (void)fputs("Press Enter to accept the default shown in brackets.\n\n", stderr);
}

int setup_read_answers(struct setup *s)
{
    struct ctl *c = s->c;
    const struct args *a = s->a;
    const bool asks = !args_given(a, "yes") && !c->json && ask_is_possible();
    int rv = read_addresses(s);
    if (rv == CTL_OK && (args_given(a, "budget") || !asks))
        rv = read_budget_flag(s);
    if (rv == CTL_OK && asks)
        say_introduction(s);
    if (rv == CTL_OK && s->place.usual && place_sudo_hint()[0])
        prose_warn(c, "this makes a second installation, in %s%s", s->place.dir, place_sudo_hint());
    if (rv == CTL_OK)
        rv = providers_read(c, a, asks, &s->providers);
    if (rv == CTL_OK && !setup_backup(s))
        rv = read_organisation(s, asks);
    const bool has_org = !setup_backup(s) || setup_text(s->record, "org")[0];
    if (rv == CTL_OK && has_org)
        rv = read_owner(s, asks);
    if (rv == CTL_OK && asks)
        (void)fputc('\n', stderr);
    return rv;
}
