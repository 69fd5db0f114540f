/* SPDX-License-Identifier: Apache-2.0
 * Turns the flags of `holdfastctl expose` into addresses and URLs. It writes no file.
 */
#include "tools/ctl/expose/expose.h"

#include "proto/base/file.h"
#include "proto/base/str.h"
#include "proto/base/url.h"
#include "tools/ctl/host/owner.h"

#include <stdlib.h>

#define HTTPS "https://"
#define refuse(e, ...) ctl_fail((e)->c, CTL_USAGE, "usage", __VA_ARGS__)

enum { HTTPS_PORT = 443 };

static int read_mode(struct expose *e)
{
    static const char *const modes[] = {
        [EXPOSE_OFF] = "off", [EXPOSE_TLS] = "host", [EXPOSE_PROXY] = "proxy"};
    static const struct {
        const char *flag, *needs;
    } pairs[] = {{"cert", "key"}, {"key", "cert"}, {"web-hosts", "host"}, {"api-url", "proxy"}};
    static const char *const not_off[] = {"cert", "listen", "trusted-proxies"};
    unsigned given = 0;
    for (enum expose_mode mode = EXPOSE_OFF; mode <= EXPOSE_PROXY; mode++) {
        if (args_given(e->a, modes[mode])) {
            e->mode = mode;
            given++;
        }
    }
    if (given != 1)
        return refuse(e, "give one of --host NAME, --proxy URL, --off and --show");
    for (size_t i = 0; i < sizeof pairs / sizeof *pairs; i++)
        if (args_given(e->a, pairs[i].flag) && !args_given(e->a, pairs[i].needs))
            return refuse(e, "--%s needs --%s", pairs[i].flag, pairs[i].needs);
    for (size_t i = 0; i < sizeof not_off / sizeof *not_off; i++)
        if (e->mode == EXPOSE_OFF && args_given(e->a, not_off[i]))
            return refuse(e, "--off and --%s exclude each other", not_off[i]);
    return CTL_OK;
}

/* The other modes need the URLs in [web], or the key of a CA. */
static int check_added_edge(struct expose *e)
{
    if (e->mode == EXPOSE_TLS && args_given(e->a, "cert") && !args_given(e->a, "web-port"))
        return CTL_OK;
    return ctl_fail(e->c, CTL_USAGE, "config",
                    "%s/edge.conf has no [web]. An added edge gets its address and names from "
                    "'add-edge --host' and '--web-hosts'. Here it can only get your own "
                    "certificate: give --host, --cert and --key",
                    e->place.dir);
}

/* ---- where the edge listens ---- */

static const char *usual_listen(const struct expose *e)
{
    if (e->in_container)
        return "0.0.0.0";
    if (e->mode != EXPOSE_TLS)
        return "127.0.0.1";
    if (!reach_is_localhost(e->before.api.listen))
        return e->before.api.listen;
    const char *host = args_text(e->a, "host");
    if (!reach_is_ip(host))
        return reach_any();
    return strchr(host, ':') ? "::" : "0.0.0.0";
}

/* Root could listen there, but the edge's user cannot. */
static bool is_privileged(const struct expose *e, uint16_t port)
{
    char *first = base_file_read("/proc/sys/net/ipv4/ip_unprivileged_port_start", 16, NULL);
    const bool below = first && port < strtoul(first, NULL, 10);
    free(first);
    return below && owner_of(&e->place).other;
}

static int read_port(struct expose *e, const char *flag, uint16_t before, uint16_t *port)
{
    *port = before;
    if (args_given(e->a, flag))
        *port = (uint16_t)args_number(e->a, flag);
    const bool is_ours = *port == e->before.api.port || *port == e->before.web.port;
    const char *why = reach_cannot_listen(e->listen, is_ours ? 0 : *port);
    if (!why && !is_ours && is_privileged(e, *port))
        why = "the edge does not run as root. Use --proxy, or give it CAP_NET_BIND_SERVICE and "
              "add --force";
    if (!why || args_given(e->a, "force"))
        return CTL_OK;
    return ctl_fail(e->c, CTL_USAGE, "ports", "cannot listen on %s: %s",
                    reach_address("", e->listen, *port).text, why);
}

static int read_listen(struct expose *e)
{
    e->listen = args_text(e->a, "listen");
    if (!e->listen)
        e->listen = usual_listen(e);
    else if (!reach_is_ip(e->listen))
        return refuse(e, "--listen: expected an IP address without a port, not '%s'", e->listen);
    int rv = read_port(e, "port", e->before.api.port, &e->api_port);
    if (rv == CTL_OK)
        rv = read_port(e, "web-port", e->before.web.port, &e->web_port);
    if (rv == CTL_OK && e->api_port == e->web_port)
        return refuse(e, "--port and --web-port must differ");
    return rv;
}

/* ---- the URLs ---- */

/* Browsers leave the default port out of the header Origin. */
static struct disk_path origin_of(const char *host, uint16_t port)
{
    struct disk_path origin = reach_address(HTTPS, host, port);
    if (port == HTTPS_PORT)
        *strrchr(origin.text, ':') = '\0';
    return origin;
}

static int add_host(struct expose *e, const char *flag, const char *host)
{
    if (!reach_is_host(host) || reach_is_any(host))
        return refuse(e,
                      "--%s: expected a DNS name in lower case or an IP address, without https:// "
                      "and port, not '%s'",
                      flag, host);
    e->host[e->n_hosts++] = host;
    return CTL_OK;
}

static int plan_tls(struct expose *e)
{
    const char *host = args_text(e->a, "host"), *more[INIT_LIST_MAX];
    const int n = init_split(args_text(e->a, "web-hosts"), e->more_hosts, more);
    if (n < 0 || n > SETUP_HOSTS_MAX)
        return refuse(e, "--web-hosts: at most %d names", SETUP_HOSTS_MAX);
    int rv = add_host(e, "host", host);
    for (int i = 0; rv == CTL_OK && i < n; i++)
        rv = add_host(e, "web-hosts", more[i]);
    if (!args_given(e->a, "cert") && !reach_is_any(e->listen))
        e->host[e->n_hosts++] = e->listen;
    e->url = origin_of(host, e->web_port);
    e->api_url = origin_of(host, e->api_port);
    return rv;
}

static int read_url(struct expose *e, const char *flag, struct disk_path *out)
{
    struct base_url url;
    const char *text = args_text(e->a, flag);
    if (!base_url_is_https(text) || !base_url_parse(&url, text) || url.has_login || url.port == 0 ||
        !reach_is_host(url.host) || reach_is_any(url.host))
        return refuse(e, "--%s: expected https://HOST[:PORT][/PATH], with the host in lower case",
                      flag);
    struct disk_path path = disk_format("%s", url.path);
    const size_t n = strlen(path.text);
    if (n > 0 && path.text[n - 1] == '/')
        path.text[n - 1] = '\0';
    if (!base_url_is_prefix(path.text))
        return refuse(e, "--%s: the path may have at most %d letters, digits, and - _ . /", flag,
                      BASE_URL_PREFIX_MAX);
    *out = disk_format("%s%s", origin_of(url.host, url.port).text, path.text);
    return CTL_OK;
}

static int plan_proxy(struct expose *e)
{
    int rv = read_url(e, "proxy", &e->url);
    e->api_url = disk_path(e->url.text, "api");
    if (rv == CTL_OK && args_given(e->a, "api-url"))
        rv = read_url(e, "api-url", &e->api_url);
    if (rv != CTL_OK)
        return rv;
    if (strcmp(e->url.text, e->api_url.text) == 0)
        return refuse(e, "--api-url must differ from --proxy, by its host, port or path");
    if (strcmp(strrchr(e->api_url.text, '/'), "/v1") == 0)
        return refuse(e, "--api-url: leave out /v1, which clients add");
    if (!e->trusted_proxies && !reach_is_localhost(e->listen))
        return refuse(e, "the edge will listen on %s, so name the proxy with --trusted-proxies",
                      e->listen);
    if (!e->trusted_proxies)
        e->trusted_proxies = e->listen;
    return CTL_OK;
}

int expose_plan(struct expose *e)
{
    e->in_container = yyjson_mut_ptr_get(e->record, "/flags/container") != NULL;
    e->trusted_proxies = args_text(e->a, "trusted-proxies");
    e->has_web = e->before.web.listen[0] != '\0';
    int rv = read_mode(e);
    if (rv == CTL_OK && !e->has_web)
        rv = check_added_edge(e);
    if (rv == CTL_OK)
        rv = read_listen(e);
    if (rv != CTL_OK)
        return rv;
    if (e->mode == EXPOSE_TLS)
        return plan_tls(e);
    if (e->mode == EXPOSE_PROXY)
        return plan_proxy(e);
    e->url = reach_address("http://", "127.0.0.1", e->web_port);
    return CTL_OK;
}
