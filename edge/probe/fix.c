/* SPDX-License-Identifier: Apache-2.0
 * Only a provider's own error is searched for words. A failed connection has its cause as an enum.
 */
#include "edge/probe/fix.h"

#include "proto/base/str.h"

#include <string.h>

static bool has(const char *text, const char *part)
{
    return strcasestr(text, part) != NULL;
}

static bool is_https(const char *url)
{
    return url != NULL && strncmp(url, "https:", strlen("https:")) == 0;
}

const char *probe_fix_authorities(const struct probe_call *c)
{
    const struct fetch_server *server = &c->route->provider->server;
    const struct fetch_proxy *proxy = fetch_server_proxy(server);
    return c->fault.at_proxy && proxy != NULL ? proxy->ca_file : server->ca_file;
}

bool probe_fix_is_in_outbound(const struct probe_call *c)
{
    const struct fetch_server *server = &c->route->provider->server;
    if (server->proxy.url != NULL || fetch_server_proxy(server) == NULL)
        return false;
    return c->fault.at_proxy || (c->fault.cause == FETCH_UNTRUSTED && server->ca_file == NULL);
}

/* A server without TLS answers a handshake with an error, or waits for the end of a request. */
static bool may_lack_tls(const struct probe_call *c, const char *url)
{
    return is_https(url) && c->unsent && (c->timed_out || c->fault.cause == FETCH_NO_HANDSHAKE);
}

static const char *fix_of_proxy(const struct probe_call *c)
{
    const struct fetch_proxy *proxy = fetch_server_proxy(&c->route->provider->server);
    const bool is_refused =
        c->fault.cause == FETCH_PROXY_FORBIDS || c->fault.cause == FETCH_PROXY_NO_ROUTE;
    if (is_refused && probe_fix_is_in_outbound(c))
        return "check base_url, and let the proxy reach that host and port; or add the host to "
               "no_proxy";
    if (c->fault.cause == FETCH_PROXY_LOGIN)
        return "check the proxy's login: the user in proxy, and the password there or in "
               "proxy_password_file,";
    if (c->fault.cause == FETCH_PROXY_FORBIDS)
        return "add the provider to the proxy's allowed hosts and ports (many allow only port "
               "443), or correct base_url";
    if (c->fault.cause == FETCH_PROXY_NO_ROUTE)
        return "the proxy cannot reach the provider; check that the provider runs, and check "
               "base_url";
    if (c->fault.cause == FETCH_OTHER_NAME)
        return "use the certificate's host name for proxy";
    if (fetch_blames_certificate(c->fault))
        return "set proxy_ca to the file of the certificate's authority";
    if (proxy != NULL && may_lack_tls(c, proxy->url))
        return "if the proxy's port has no TLS, use http://; else check host and port of proxy";
    return "check that the proxy runs, and check scheme, port and login of proxy";
}

const char *probe_fix_connection(const struct probe_call *c)
{
    const char *url = c->route->provider->server.base_url;
    if (c->fault.at_proxy)
        return fix_of_proxy(c);
    if (probe_fix_is_in_outbound(c))
        return "set extra_ca to the CA of the provider, or of a proxy that inspects TLS,";
    if (c->fault.cause == FETCH_UNRESOLVED)
        return "if this machine needs a proxy, set proxy in [outbound]; else check base_url";
    if (c->fault.cause == FETCH_OTHER_NAME)
        return "use the certificate's host name for base_url";
    if (fetch_blames_certificate(c->fault))
        return "set ca to the file of the certificate's authority";
    if (may_lack_tls(c, url))
        return "if this port has no TLS, use http://; else check the firewall, base_url and proxy";
    if (c->timed_out && !c->unsent)
        return "give a slow model a longer --timeout, or check base_url, proxy and the timeouts";
    if (!is_https(url) && !c->unsent && c->status == 0)
        return "if this port has TLS, use https://; else check the provider's log, and base_url";
    return "check that the provider runs, and check base_url and proxy";
}

#define TAKE_OFF(path) {path, "take " path " off the end of base_url"}

const char *probe_fix_url(const struct probe_call *c)
{
    static const struct {
        const char *path, *fix;
    } ends[] = {TAKE_OFF("/chat/completions"), TAKE_OFF("/completions"), TAKE_OFF("/messages"),
                TAKE_OFF("/responses"),        TAKE_OFF("/embeddings"),  TAKE_OFF("/models")};
    const char *url = c->route->provider->server.base_url, *text = probe_call_text(c);
    /* The words of nginx, of Go and of Apache. */
    if (!is_https(url) && c->status == 400 &&
        (has(text, "to HTTPS port") || has(text, "to an HTTPS server") || has(text, "SSL-enabled")))
        return "this port has TLS: use https:// for base_url";
    for (size_t i = 0; i < sizeof ends / sizeof *ends; i++)
        if (base_ends_with(url, ends[i].path))
            return ends[i].fix;
    return NULL;
}

static const char *fix_of_grant(const struct cloud_source *s)
{
    if (s->kind == CLOUD_GOOGLE_KEY)
        return "check this machine's clock, and that the service account and its key still exist; "
               "check google_credentials_file";
    if (s->kind == CLOUD_GOOGLE_WORKLOAD)
        return "check that the workload's token is fresh, and that the pool's provider accepts its "
               "issuer and audience; check google_credentials_file";
    if (s->secret == NULL)
        return "check that the application has a federated credential for the token's issuer and "
               "subject; check entra_token_file, entra_tenant, entra_client_id and entra_scope";
    return "check that the secret has not expired, and that it is the secret's value, not its id; "
           "check entra_tenant, entra_client_id and entra_scope";
}

static const char *const fixes_of_identity[] = {
    [CLOUD_AWS_WEB_IDENTITY] = "check that the role trusts the token's issuer and subject; check "
                               "aws_role_arn, identity_url and proxy",
    [CLOUD_AZURE_WORKLOAD] = "check the identity's federated credential; check entra_tenant, "
                             "entra_client_id, identity_url and proxy",
    [CLOUD_AWS_CONTAINER] = "give the task or the pod a role; check identity and identity_url",
    [CLOUD_AWS_INSTANCE] = "attach a role to the instance, and for a container raise the metadata "
                           "hop limit to 2; check identity and identity_url",
    [CLOUD_AZURE_MANAGED] = "assign a managed identity; check entra_client_id and identity_url",
    [CLOUD_GOOGLE_METADATA] = "attach a service account; check identity and identity_url",
};

const char *probe_fix_token(const struct cloud_source *s, const struct cloud_fault *fault)
{
    const bool of_tls = fault->of_tls;
    if (s->identity != CLOUD_NO_IDENTITY && fault->cause != CLOUD_BAD_FILE && !of_tls)
        return fault->cause == CLOUD_BUSY
                   ? "the token server is busy; probe again later, or check identity_url"
                   : fixes_of_identity[s->identity];
    switch (fault->cause) {
    case CLOUD_BAD_FILE:
    case CLOUD_EXPIRED_KEYS:
        return "check the program that renews this file, and the file's name";
    case CLOUD_REFUSED:
        return fix_of_grant(s);
    case CLOUD_NOT_IMPERSONATED:
        return "give the workload the role Workload Identity User on the service account; check "
               "google_credentials_file";
    case CLOUD_BUSY:
        return "the token server is busy or has a fault; probe again later, or check token_url";
    case CLOUD_NO_TOKEN:
        return "check token_url, which is the whole address of the token endpoint,";
    default:
        return of_tls ? "set token_ca (for the proxy, proxy_ca) to the file of the certificate's "
                        "authority"
                      : "let the edge through the firewall to the token server; check token_url, "
                        "proxy and token_timeout_ms";
    }
}

static const char *fix_of_cloud(const struct cloud_source *s, const char *text)
{
    if (s->kind == CLOUD_ENTRA)
        return "give the application the role Cognitive Services OpenAI User (for Claude: "
               "Cognitive Services User) on the resource; check entra_tenant and entra_scope";
    if (s->kind != CLOUD_AWS)
        return "enable the Vertex AI API, and give the account the role Vertex AI User; check the "
               "project of base_url";
    if (has(text, "signature") || has(text, "security token") || has(text, "scoped"))
        return "check this machine's clock, and that the keys are valid; check aws_region and "
               "aws_service";
    return "allow these keys to invoke the model, and check the account's access to it; check the "
           "region of base_url";
}

const char *probe_fix_key(const struct probe_call *c)
{
    const char *text = probe_call_text(c);
    const struct edge_credential *credential = c->route->provider->credential;
    if (credential != NULL && credential->source.kind != CLOUD_KEY_FILE)
        return fix_of_cloud(&credential->source, text);
    if (c->route->provider->server.credential == NULL)
        return "set api_key_env or api_key_file";
    if (c->status == 401 || (c->status != 402 && (has(text, "key") || has(text, "authentic"))))
        return "check the key (api_key_env or api_key_file) and how it is sent (credential)";
    return "check the account's credit and rights; check api_key_env or api_key_file, and "
           "credential";
}

/* Status 404 is the answer to a wrong path, and to an unknown model. */
const char *probe_fix_request(const struct probe_call *c)
{
    const char *fix = probe_fix_url(c), *text = probe_call_text(c);
    if (fix != NULL)
        return fix;
    if (c->route->provider->layout == EDGE_LAYOUT_VERTEX)
        return "check the model's name (upstream_model), and that this location serves it; Claude "
               "needs dialects = messages";
    if (c->route->provider->kind->layout == EDGE_LAYOUT_VERTEX)
        return "let base_url end with /v1/projects/PROJECT/locations/LOCATION";
    if (c->upstream != NULL && has(text, "deployment"))
        return "set the route's upstream_model to the name of the deployment; check base_url and "
               "api_version";
    if (c->upstream == NULL) /* the list of models */
        return "check base_url (most end with /v1)";
    if (c->status == 405 || (c->status == 404 && !has(text, "model")))
        return "check base_url (most end with /v1); then check the model's name (upstream_model), "
               "kind and dialects";
    return "check the model's name (upstream_model); check base_url, kind and dialects";
}
