/* SPDX-License-Identifier: Apache-2.0
 * How a call reaches its server: socket, proxy and TLS. Whether it got there, and why not.
 */
#include "edge/fetch/fetch_state.h"

#include "edge/fetch/outbound.h"

#include <errno.h>
#include <stdio.h>
#include <string.h>
#include <sys/socket.h>

/* A NAT or a load balancer forgets a silent connection, some after a minute. */
enum { PROBE_AFTER_S = 30, PROBE_EVERY_S = 15 };

static bool begins(const char *text, const char *start)
{
    return text != NULL && strncmp(text, start, strlen(start)) == 0;
}

static bool speaks_tls(const struct fetch_proxy *proxy)
{
    return proxy != NULL && begins(proxy->url, "https:");
}

bool fetch_connect_has_tls(const struct fetch_call *call)
{
    return begins(call->server->base_url, "https:") || speaks_tls(call->proxy);
}

const struct fetch_proxy *fetch_server_proxy(const struct fetch_server *server)
{
    if (server->proxy.url != NULL)
        return &server->proxy;
    if (server->is_direct)
        return NULL;
    return fetch_outbound_proxy(server->base_url);
}

static const char *ca_file_of(const struct fetch_server *server)
{
    if (server->ca_file == NULL && server->trusts_variables)
        return fetch_trust_with_variables();
    return server->ca_file;
}

void fetch_server_preload(const struct fetch_server *server)
{
    const struct fetch_proxy *proxy = fetch_server_proxy(server);
    if (begins(server->base_url, "https:"))
        fetch_trust_preload(ca_file_of(server));
    if (speaks_tls(proxy))
        fetch_trust_preload(proxy->ca_file);
}

/* A proxy's CONNECT does not count. */
bool fetch_was_sent(const struct fetch_call *call)
{
    long bytes = 0;
    curl_easy_getinfo(call->easy, CURLINFO_REQUEST_SIZE, &bytes);
    return (call->link != 0 && bytes > call->tunnel_bytes) || call->status != 0;
}

static curl_socket_t on_open(void *arg, curlsocktype purpose, struct curl_sockaddr *a)
{
    struct fetch_call *call = arg;
    const struct fetch_server *server = call->server;
    (void)purpose;
    if (fetch_was_sent(call)) {
        call->resend_refused = true;
        return CURL_SOCKET_BAD;
    }
    call->link = 0;
    call->handshakes = 0;
    const bool asks = server->may_connect != NULL && call->proxy == NULL;
    if (asks && !server->may_connect(server->may_arg, &a->addr)) {
        call->address_refused = true;
        return CURL_SOCKET_BAD;
    }
    curl_socket_t fd = socket(a->family, a->socktype | SOCK_CLOEXEC, a->protocol);
    call->opened[a->family == AF_INET6] = fd;
    return fd;
}

/* The first handshake on a socket is the proxy's, if that speaks TLS. */
static bool shakes_with_proxy(const struct fetch_call *call)
{
    return call->handshakes == 1 && speaks_tls(call->proxy);
}

static CURLcode on_handshake(CURL *easy, void *ssl_ctx, void *arg)
{
    struct fetch_call *call = arg;
    const struct fetch_server *server = call->server;
    call->handshakes++;
    const bool proxy = shakes_with_proxy(call);
    const CURLcode code =
        fetch_trust_apply(easy, ssl_ctx, proxy ? call->proxy->ca_file : ca_file_of(server));
    if (code != CURLE_SSL_CACERT_BADFILE)
        return code;
    return fetch_authorities_apply(proxy ? call->proxy->authorities : server->authorities, ssl_ctx);
}

int fetch_connect_prepare(struct fetch_call *call)
{
    const struct fetch_server *server = call->server;
    CURL *e = call->easy;
    const char *proxy_cas = NULL;
    call->proxy = fetch_server_proxy(server);
    if (call->proxy != NULL)
        proxy_cas = fetch_authorities_name(call->proxy->authorities, call->proxy->ca_file);
    call->opened[0] = call->opened[1] = CURL_SOCKET_BAD;
    fetch_sockets_use(&call->lane->sockets, e);
    curl_easy_setopt(e, CURLOPT_OPENSOCKETFUNCTION, on_open);
    curl_easy_setopt(e, CURLOPT_OPENSOCKETDATA, call);
    curl_easy_setopt(e, CURLOPT_CONNECTTIMEOUT_MS, (long)server->connect_timeout_ms);
    curl_easy_setopt(e, CURLOPT_MAXAGE_CONN, (long)((server->keep_alive_ms + 999) / 1000));
    curl_easy_setopt(e, CURLOPT_FORBID_REUSE, server->keep_alive_ms == 0 ? 1L : 0L);
    curl_easy_setopt(e, CURLOPT_TCP_NODELAY, 1L);
    curl_easy_setopt(e, CURLOPT_TCP_KEEPALIVE, 1L);
    curl_easy_setopt(e, CURLOPT_TCP_KEEPIDLE, (long)PROBE_AFTER_S);
    curl_easy_setopt(e, CURLOPT_TCP_KEEPINTVL, (long)PROBE_EVERY_S);
    fetch_trust_prepare(e, fetch_authorities_name(server->authorities, ca_file_of(server)),
                        proxy_cas);
    curl_easy_setopt(e, CURLOPT_SSL_CTX_FUNCTION, on_handshake);
    curl_easy_setopt(e, CURLOPT_SSL_CTX_DATA, call);
    return fetch_proxy_apply(e, call->proxy) ? 0 : -ENOMEM;
}

static enum fetch_cause cause_of_tunnel(long status)
{
    if (status == 401 || status == 407)
        return FETCH_PROXY_LOGIN;
    if (status == 403)
        return FETCH_PROXY_FORBIDS;
    return status >= 500 ? FETCH_PROXY_NO_ROUTE : FETCH_OTHER_CAUSE;
}

void fetch_connect_advise(const struct fetch_call *call, char *why, size_t cap)
{
    const struct fetch_server *server = call->server;
    const bool is_webhook = server->may_connect != NULL;
    const size_t n = strlen(why);
    if (call->proxy != NULL || call->link != 0 || call->address_refused)
        return;
    if (is_webhook && fetch_outbound_proxy(server->base_url) != NULL)
        (void)snprintf(why + n, cap - n,
                       "; to use the proxy, a webhook needs https and its host name in the edge's "
                       "'allowed'");
    else if (is_webhook || !server->is_direct)
        fetch_outbound_name_ignored(server->base_url, why, cap);
}

/* Clients read these texts, so they name no host, file or login. */
void fetch_connect_fault(struct fetch_call *call, CURLcode code, char *why, size_t cap)
{
    const bool of_proxy = shakes_with_proxy(call);
    const char *cause = curl_easy_strerror(code), *detail = NULL;
    long tunnel = 0, result = 0;
    curl_easy_getinfo(call->easy, CURLINFO_HTTP_CONNECTCODE, &tunnel);
    if (tunnel >= 300) {
        call->fault = (struct fetch_fault){cause_of_tunnel(tunnel), .at_proxy = true};
        (void)snprintf(why, cap, "the proxy answered with status %ld", tunnel);
        return;
    }
    if (call->address_refused) {
        cause = "the address is not allowed: it must be public with https, or be listed in the "
                "edge's 'allowed'";
    } else if (code == CURLE_PEER_FAILED_VERIFICATION) {
        curl_easy_getinfo(call->easy,
                          of_proxy ? CURLINFO_PROXY_SSL_VERIFYRESULT : CURLINFO_SSL_VERIFYRESULT,
                          &result);
        detail = fetch_trust_fault(result);
        call->fault.cause = fetch_trust_blames_name(result) ? FETCH_OTHER_NAME : FETCH_UNTRUSTED;
    } else if (code == CURLE_SSL_CACERT_BADFILE) {
        detail = "the file of authorities cannot be read or has no certificate";
        call->fault.cause = FETCH_BAD_CA_FILE;
    } else if (code == CURLE_SSL_CONNECT_ERROR) {
        call->fault.cause = FETCH_NO_HANDSHAKE;
    } else if (code == CURLE_COULDNT_RESOLVE_HOST) {
        call->fault.cause = FETCH_UNRESOLVED;
    }
    const bool at_proxy = call->proxy != NULL && call->link == 0 && tunnel == 0 &&
                          (call->handshakes == 0 || of_proxy);
    call->fault.at_proxy = at_proxy;
    (void)snprintf(why, cap, "%s%s%s%s", at_proxy ? "at the proxy: " : "", cause,
                   detail != NULL ? ": " : "", detail != NULL ? detail : "");
    if (detail == NULL)
        fetch_connect_advise(call, why, cap);
}
