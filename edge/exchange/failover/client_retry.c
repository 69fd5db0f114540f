/* SPDX-License-Identifier: Apache-2.0 */
#include "edge/exchange/failover/client_retry.h"

#include "edge/exchange/agent.h"
#include "edge/exchange/exchange_state.h"
#include "edge/exchange/reply/shortened.h"
#include "proto/http/request.h"

/* A repeat would be billed, and would fail in the same way. */
static bool is_permanent(const struct edge_error *e)
{
    static const char *const codes[] = {"output_above_bound", "provider_answer_too_large",
                                        "provider_answer_withheld", "provider_misconfigured"};
    for (size_t i = 0; e->code != NULL && i < sizeof codes / sizeof *codes; i++)
        if (strcmp(e->code, codes[i]) == 0)
            return true;
    return e->status < 500 || e->no_retry;
}

bool exchange_client_may_retry(const struct edge_exchange *x)
{
    if (x->head.hides_status)
        return x->head.may_retry;
    /* An Idempotency-Key promises that one call is billed at most. */
    if (!x->ctx->config->client_retries || !proto_hash_none(&x->request.idempotency))
        return false;
    if (x->plan.shut_down && x->error.status == 503)
        return true;
    if (x->finish == FINISH_ANSWER)
        return x->reply.status == 408 || x->reply.status == 429 || x->reply.status >= 500;
    return !exchange_guard_refuses(x) && !is_permanent(&x->error);
}

static bool header_begins(const struct edge_exchange *x, const char *name, const char *prefix)
{
    const char *value = http_request_header(x->request.http, name);
    return value != NULL && strncmp(value, prefix, strlen(prefix)) == 0;
}

static bool is_opencode(const struct edge_exchange *x)
{
    return header_begins(x, "user-agent", "opencode/");
}

/* Cline's User-Agent names only this library. */
static bool has_library_of_cline(const struct edge_exchange *x)
{
    return header_begins(x, "user-agent", "ai-sdk-openai-compatible/");
}

/* Other programs with that library do better with an error event. */
static bool is_cline(const struct edge_exchange *x)
{
    static const char prompt[] = "\"You are Cline";
    size_t n;
    if (!has_library_of_cline(x))
        return false;
    const void *body = http_request_body(x->request.http, &n);
    return memmem(body, n, prompt, strlen(prompt)) != NULL;
}

/* Google's older SDKs ignore an error event, and Gemini CLI has such a version. They fail at a bare
 * error, which Google itself sends. */
static bool needs_bare_error(const struct edge_exchange *x)
{
    return x->request.call.dialect->error == edge_gemini_error &&
           (header_begins(x, "user-agent", "GeminiCLI") ||
            http_request_header(x->request.http, "x-goog-api-client") != NULL);
}

bool exchange_has_first_google_sdk(const struct edge_exchange *x)
{
    const char *clients = http_request_header(x->request.http, "x-goog-api-client");
    return clients != NULL && strstr(clients, "genai-js/") != NULL;
}

/* These agents stream again only after a broken connection. After an error event, opencode gives
 * up. Claude Code repeats the call without a stream, so its whole output bound would be held. */
static bool retries_only_after_abort(const struct edge_exchange *x)
{
    return is_opencode(x) || exchange_agent_of(x->request.http) == AGENT_CLAUDE_CODE;
}

/* The API promises an error event. A client gets the broken connection that it would get from the
 * provider only if it is known to treat that event differently. Cline repeats a call three times
 * after any error event, but not if the connection breaks after some text. */
static bool needs_abort(const struct edge_exchange *x)
{
    if (retries_only_after_abort(x))
        return exchange_client_may_retry(x);
    if (x->plan.shut_down && exchange_client_may_retry(x))
        return false; /* Another edge will serve the repeat. */
    return x->reply.meter.text_bytes > 0 && has_library_of_cline(x);
}

/* Returns the signal after which the client does not repeat its call. */
static enum exchange_signal final_signal(const struct edge_exchange *x)
{
    if (exchange_agent_of(x->request.http) == AGENT_CLAUDE_CODE)
        return SIGNAL_AFTER_BLOCK;
    if (is_opencode(x))
        return SIGNAL_PLAIN_ERROR;
    if (x->request.call.dialect->schema == EDGE_SCHEMA_CHAT && !exchange_cuts_at_limit(x) &&
        is_cline(x))
        return SIGNAL_NOTICE;
    return SIGNAL_EVENTS;
}

enum exchange_signal exchange_signal_of(const struct edge_exchange *x)
{
    const bool is_cut = x->finish == FINISH_CUT && !exchange_guard_refuses(x);
    if (!is_cut && x->finish != FINISH_BROKEN)
        return SIGNAL_EVENTS;
    if (needs_bare_error(x) && !exchange_cuts_at_limit(x))
        return exchange_has_first_google_sdk(x) ? SIGNAL_BARE_PART : SIGNAL_BARE_ERROR;
    if (!is_cut && needs_abort(x))
        return SIGNAL_ABORT;
    if ((is_cut || x->reply.at_bound) && !exchange_client_may_retry(x))
        return final_signal(x);
    return SIGNAL_EVENTS;
}
