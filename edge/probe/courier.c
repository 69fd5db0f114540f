/* SPDX-License-Identifier: Apache-2.0
 * Probes the section [courier]. The ledger shows a channel's address only with an alert that is
 * due, so `holdfastctl channel test` has to try those.
 */
#include "edge/probe/services.h"

#include "edge/fetch/outbound.h"
#include "edge/probe/print.h"
#include "edge/probe/test_mail.h"
#include "proto/base/url.h"

#include <netdb.h>
#include <stdio.h>
#include <sys/param.h>

enum { LEDGER_WAIT_MS = 5000 };

/* ---- the token ---- */

struct question {
    bool ended, answered;
    unsigned code;
};

static void on_outbox(void *arg, const struct ledger_answer *a)
{
    struct question *q = arg;
    q->ended = true;
    q->answered = a->outcome == LEDGER_ANSWERED;
    if (q->answered)
        q->code = a->answer->code;
}

static bool find_token(const struct probe_services *s)
{
    const struct proto_query outbox = {
        .head = {.kind = PROTO_QUERY_outbox,
                 .cred = edge_token_cred(&s->config->tokens[EDGE_COURIER])}};
    const unsigned wait_ms = (unsigned)MIN(s->timeout_ms, LEDGER_WAIT_MS);
    struct question q = {0};
    if (ledger_client_query(s->ledger, &outbox, false, wait_ms, on_outbox, &q) == 0)
        while (!q.ended)
            uv_run(s->loop, UV_RUN_ONCE);
    if (!q.answered)
        probe_print("  unproven  token accepted  ", "The ledger does not answer.");
    else if (q.code == PROTO_OK)
        probe_print("  ok        token accepted  ", "It may read the outbox.");
    else
        probe_print("  FAILED    token accepted  ",
                    "%s.\nFix: put a token of 'holdfastctl service make --rights mail' into "
                    "token_file of [courier].",
                    proto_code_text(q.code));
    return q.code == PROTO_OK;
}

/* ---- the receivers ---- */

static bool find_heads(const struct courier_config *c)
{
    struct base_url url;
    struct addrinfo *list = NULL;
    bool allowed = false;
    if (!base_url_parse(&url, c->heads_url) || url.has_login)
        return true;
    const char *host = url.host;
    const bool has_proxy = fetch_outbound_proxy(c->heads_url) != NULL;
    if (has_proxy && courier_config_allows_proxy(c, c->heads_url)) {
        probe_print("  ok        heads_url       ", "The courier may post to %s, by the proxy.",
                    host);
        return true;
    }
    const int unknown = getaddrinfo(host, NULL, NULL, &list);
    if (unknown) {
        probe_print("  FAILED    heads_url       ", "%s: %s%s", host, gai_strerror(unknown),
                    has_proxy ? ".\nFix: for the proxy, add this name to allowed in [courier]."
                              : "");
        return false;
    }
    for (const struct addrinfo *a = list; a != NULL; a = a->ai_next)
        allowed = allowed || courier_config_allows(c, c->heads_url, a->ai_addr);
    freeaddrinfo(list);
    if (allowed)
        probe_print("  ok        heads_url       ", "The courier may post to %s.", host);
    else
        probe_print(
            "  FAILED    heads_url       ",
            "The courier may not post to %s.\nFix: add its address to allowed in [courier].", host);
    return allowed;
}

static void find_allowed(const struct courier_config *c)
{
    const char *receivers = "Webhooks reach only public addresses, by https";
    if (c->allowed.n > 0)
        receivers = "Webhooks also reach the private addresses in allowed";
    probe_print("  unproven  channels        ", "%s. Try each with 'holdfastctl channel test'.",
                receivers);
}

/* ---- the mail server ---- */

static bool find_mail(const struct probe_services *s)
{
    char report[VERDICT_REPORT];
    struct courier_config config = s->config->courier;
    const struct smtp_order order = {.loop = s->loop,
                                     .config = &config,
                                     .password = config.secrets.smtp_password,
                                     .to = config.from_address,
                                     .id = ""};
    if (config.smtp == NULL)
        return true;
    config.timeout_ms = MIN(config.timeout_ms, s->timeout_ms);
    const bool ok = probe_mail(order, report);
    if (ok)
        probe_print("  ok        mail server     ", "It accepts the sender %s.",
                    config.from_address);
    else
        probe_print("  FAILED    mail server     ",
                    "%s\nFix: check smtp, smtp_user, the password, from and ca in [courier].",
                    report);
    return ok;
}

unsigned probe_courier(const struct probe_services *s)
{
    unsigned failed = 0;
    if (!s->config->courier.enabled)
        return 0;
    (void)putchar('\n');
    probe_print("", "[courier] (nothing is sent)");
    if (!find_token(s))
        failed++;
    if (!find_mail(s))
        failed++;
    if (!find_heads(&s->config->courier))
        failed++;
    find_allowed(&s->config->courier);
    return failed;
}
