/* SPDX-License-Identifier: Apache-2.0
 * Where a call meets its guardrails (edge/guard, F25).
 *
 * The request is checked before the estimate, by the worker's copy of the rules. The reserve names the
 * version of that copy. If it is old, the client's own body is checked again by the new rules. A block
 * may rest on old rules, too. So the ledger is asked then as well, by a reserve that it must refuse
 * (PROTO_RULES_ASK): the refusal tells the version, and nothing is held.
 *
 * Neither money nor limits count a call that gets no hold, and a hostile text is slow to check. So the
 * checks of such calls may take only a share of the worker's time, for each key.
 */
#include "edge/exchange/exchange_state.h"

#include "edge/guard/document.h"
#include "proto/base/clock.h"

#include <errno.h>
#include <stdlib.h>

enum {
    TIMED_BYTES = 4096,       /* a shorter body is always checked */
    SHARE = 4,                /* a key pays off each second of checks in so many seconds */
    DEBT_MAX_NS = 2000000000, /* with more, its calls are refused without a check */
};

/* Returns what the key owes afterwards. */
static uint64_t owe(struct edge_exchange *x, uint64_t ns)
{
    return edge_rules_owe(x->ctx->rules, &x->request.cred, base_mono_ns(), ns);
}

static void drop(struct edge_exchange *x)
{
    struct exchange_guard *g = x->guard;
    if (g == NULL)
        return;
    edge_guard_stream_free(g->stream);
    edge_guard_close(&g->is);
    base_buf_close(&g->body);
    free(g);
    x->guard = NULL;
}

void exchange_guard_close(struct edge_exchange *x)
{
    for (unsigned i = 0; x->guard != NULL && i < PROTO_DETECTOR_COUNT; i++)
        if (x->guard->is.done[i] > PROTO_ACTION_off)
            edge_metrics_add(&x->ctx->metrics->findings[i][x->guard->is.done[i]], 1);
    if (x->guard != NULL && x->guard->took_ns > 0 && proto_uuid_none(&x->org))
        owe(x, SHARE * x->guard->took_ns);
    drop(x);
}

bool exchange_guard_refuses(const struct edge_exchange *x)
{
    return x->guard != NULL && !edge_guard_ok(&x->guard->is);
}

const char *exchange_guard_field(const struct edge_exchange *x)
{
    if (x->guard == NULL)
        return NULL;
    edge_guard_summary(&x->guard->is, x->guard->summary);
    return x->guard->summary[0] != '\0' ? x->guard->summary : NULL;
}

/* ---- the request ---- */

/* The call goes on as if the client had sent this body. Budgets still count the customer by the real
 * name, and the model is that of the plan. */
static bool use_body(struct edge_exchange *x, struct proto_str body)
{
    struct edge_call *call = &x->request.call;
    edge_call_close(call);
    const struct edge_call old = *call;
    *call = (struct edge_call){.dialect = old.dialect, .hosted_calls = old.hosted_calls};
    const bool ok = edge_call_read(call, body.p, body.n, &x->error);
    memcpy(call->model, old.model, sizeof call->model);
    memcpy(call->customer, old.customer, sizeof call->customer);
    return ok;
}

static bool check_request(struct edge_exchange *x)
{
    struct exchange_guard *g = x->guard;
    if (g->original.n < TIMED_BYTES)
        return edge_guard_request(&g->is, &x->request.call, &g->body);
    if (owe(x, 0) > DEBT_MAX_NS)
        return edge_guard_fail(&g->is, 503, "refused calls of this key have taken too much time");
    const uint64_t before_ns = base_mono_ns();
    const bool ok = edge_guard_request(&g->is, &x->request.call, &g->body);
    g->took_ns = base_mono_ns() - before_ns;
    return ok;
}

bool exchange_guard(struct edge_exchange *x)
{
    struct edge_call *call = &x->request.call;
    struct edge_policy *policy = edge_rules_of(x->ctx->rules, &x->request.cred)->policy;
    struct exchange_guard *g = x->guard;
    if (policy == (g != NULL ? g->is.policy : NULL))
        return true;
    if (g != NULL && call->body != g->original.p && !use_body(x, g->original))
        return false;
    drop(x);
    if (policy == NULL)
        return true;
    if (!edge_call_reopen(call, &x->error) || (g = calloc(1, sizeof *g)) == NULL) {
        edge_error_set(&x->error, 503, "server_error", "overloaded", "Out of memory.");
        return false;
    }
    x->guard = g;
    g->original = (struct proto_str){call->body, (uint32_t)call->body_len};
    edge_guard_init(&g->is, policy, x->ctx->scanner, &x->request.cred);
    if (!check_request(x) || base_buf_len(&g->body) == 0 || use_body(x, edge_buf_str(&g->body)))
        return true;
    /* This refusal may rest on old rules, too. */
    edge_guard_fail(&g->is, x->error.status,
                    "with its placeholders or prompts, the request is not valid");
    return use_body(x, g->original);
}

/* ---- the answer ---- */

/* The other APIs answer with numbers, images or sound. */
static bool is_wanted(const struct edge_exchange *x)
{
    const struct edge_dialect *dialect = x->request.call.dialect;
    return x->guard != NULL && edge_guard_wants_answer(&x->guard->is) &&
           (dialect->cut != NULL || strncmp(dialect->upstream_path, "/responses", 10) == 0);
}

void exchange_guard_try(struct edge_exchange *x)
{
    if (x->guard == NULL)
        return;
    edge_guard_stream_free(x->guard->stream);
    x->guard->stream = NULL;
}

void exchange_guard_events(struct edge_exchange *x, bool last)
{
    struct exchange_guard *g = x->guard;
    if (!is_wanted(x))
        return;
    if (g->stream == NULL && (g->stream = edge_guard_stream_new(&g->is)) == NULL) {
        edge_guard_check(&g->is, -ENOMEM);
        base_buf_clear(&x->out);
        return;
    }
    (void)edge_guard_stream_pass(g->stream, &x->out, last);
}

bool exchange_guard_answer(struct edge_exchange *x)
{
    struct base_buf changed = {0};
    if (!is_wanted(x))
        return true;
    const bool ok = edge_guard_answer(&x->guard->is, edge_buf_str(&x->answer), &changed);
    if (ok && base_buf_len(&changed) > 0) {
        base_buf_close(&x->answer);
        x->answer = changed;
        return true;
    }
    base_buf_close(&changed);
    return ok;
}
