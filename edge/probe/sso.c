/* SPDX-License-Identifier: Apache-2.0
 * Probes each section [sso]. It reads the discovery document, and then offers the token endpoint a
 * code that was never issued. By RFC 6749, section 5.2, wrong client credentials get
 * invalid_client, and the code alone gets invalid_grant.
 */
#include "edge/probe/services.h"

#include "edge/probe/print.h"
#include "proto/base/web_page.h"

#include <stdio.h>
#include <sys/param.h>

struct answer {
    bool ended, is_blocked;
    int status;      /* 0 if the provider has not answered. */
    yyjson_doc *doc; /* NULL if the body is not JSON. */
    char why[BASE_CONF_ERROR];
};

static void on_answer(void *arg, struct fetch_call *call)
{
    struct answer *a = arg;
    a->ended = true;
    if (call->end == FETCH_COMPLETE) {
        a->status = call->status;
        a->doc = yyjson_read(base_buf_at(&call->in), base_buf_len(&call->in), 0);
        a->is_blocked =
            base_is_block_page(call->status, base_buf_at(&call->in), base_buf_len(&call->in));
        (void)snprintf(a->why, sizeof a->why, "status %d%s", call->status,
                       a->is_blocked ? ": " BASE_WEB_PAGE_CAUSE : "");
    } else {
        (void)snprintf(a->why, sizeof a->why, "%s", call->why);
    }
    fetch_free(call);
}

/* The caller frees the answer's `doc`. */
static struct answer ask(const struct probe_services *s, const struct sso_section *section,
                         const char *url, struct fetch_request request)
{
    struct answer a = {.why = "out of memory"};
    struct fetch_server server = section->server;
    struct fetch_call *call;
    server.base_url = (char *)url;
    server.request_timeout_ms = MIN(server.request_timeout_ms, s->timeout_ms);
    request.server = &server;
    request.path = "";
    if (fetch_whole(s->fetcher, &request, FETCH_IN_HIGH - 1, on_answer, &a, &call) == 0)
        while (!a.ended)
            uv_run(s->loop, UV_RUN_ONCE);
    return a;
}

/* Returns NULL, or why the answer cannot be used. */
static const char *read_discovery(const struct oidc_client *client, const struct answer *a,
                                  struct oidc_endpoints *at)
{
    yyjson_val *root = yyjson_doc_get_root(a->doc);
    if (a->status != 200)
        return a->why;
    if (!yyjson_is_obj(root))
        return "the answer is no JSON object";
    if (!oidc_is_issuer(client, yyjson_obj_get(root, "issuer")))
        return "the document names another issuer";
    return oidc_discovery_read(client, root, at);
}

static bool find_discovery(const struct probe_services *s, const struct sso_section *section,
                           struct oidc_endpoints *at)
{
    char url[2 * OIDC_URL_MAX];
    struct proto_text t = proto_text_over(url, sizeof url);
    const struct fetch_request request = {
        .method = "GET",
        .body = "",
        .fields = {"Accept: application/json", "User-Agent: Holdfast"}};
    oidc_put_discovery_url(&t, &section->client);
    const struct answer a = ask(s, section, url, request);
    const char *fault = read_discovery(&section->client, &a, at);
    if (fault == NULL)
        probe_print("  ok        discovery       ", "The issuer matches.");
    else
        probe_print("  FAILED    discovery       ", "%s: %s.\nFix: check issuer, ca and proxy.",
                    url, fault);
    yyjson_doc_free(a.doc);
    return fault == NULL;
}

static struct answer offer_code(const struct probe_services *s, const struct sso_section *section,
                                const struct oidc_endpoints *at)
{
    static const struct oidc_secrets secrets = {.verifier =
                                                    "holdfast-probe-holdfast-probe-holdfast-prob"};
    char form[OIDC_MESSAGE_MAX], authorization[OIDC_MESSAGE_MAX];
    struct proto_text body = proto_text_over(form, sizeof form);
    struct proto_text header = proto_text_over(authorization, sizeof authorization);
    oidc_put_token_request(&body, &header, &section->client, at, &secrets, "holdfast-probe");
    struct fetch_request request = {.body = form,
                                    .body_len = body.n,
                                    .fields = {"Accept: application/json", "User-Agent: Holdfast"}};
    if (header.n > 0)
        request.fields[2] = authorization;
    return ask(s, section, at->token, request);
}

static bool find_client(const struct probe_services *s, const struct sso_section *section,
                        const struct oidc_endpoints *at)
{
    const struct answer a = offer_code(s, section, at);
    yyjson_val *error = yyjson_obj_get(yyjson_doc_get_root(a.doc), "error");
    const bool refused = a.status == 401 || yyjson_equals_str(error, "invalid_client") ||
                         yyjson_equals_str(error, "unauthorized_client");
    const bool down = a.status == 0 || a.status >= 500 || a.is_blocked;
    if (refused)
        probe_print("  FAILED    client          ",
                    "The provider refuses it.\nFix: check client_id, and whether the secret is "
                    "wrong or has expired. Some providers also reject a secret with special "
                    "characters, such as + or /.");
    else if (down)
        probe_print("  FAILED    client          ", "%s: %s.", at->token, a.why);
    else if (yyjson_equals_str(error, "invalid_grant"))
        probe_print("  ok        client          ", "The provider refuses only the made-up code.");
    else
        probe_print("  unproven  client          ", "%s: %s.", at->token, a.why);
    yyjson_doc_free(a.doc);
    return !refused && !down;
}

unsigned probe_sso(const struct probe_services *s)
{
    unsigned failed = 0;
    for (unsigned i = 0; i < s->config->sso.n; i++) {
        const struct sso_section *section = s->config->sso.section[i];
        struct oidc_endpoints at;
        (void)putchar('\n');
        probe_print("", "[sso %s] at %s", section->name, section->client.issuer);
        if (find_discovery(s, section, &at) && find_client(s, section, &at))
            probe_print("  unproven  redirect URI    ", "The provider must allow %s",
                        section->client.redirect);
        else
            failed++;
    }
    return failed;
}
