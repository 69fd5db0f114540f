/* SPDX-License-Identifier: Apache-2.0
 * A stream's hold starts with what most answers of its route need, and grows while the stream flows
 * (F53). So a budget is not filled by output that never comes. The hold is always larger than what
 * the stream has cost: if it cannot grow, the call to the provider is stopped before it is used up.
 *
 * One extend is under way at a time. Its memory outlives the exchange, because the ledger may
 * answer after the stream has ended.
 */
#include "edge/exchange/count.h"
#include "edge/exchange/lease.h"
#include "edge/exchange/output_bound.h"

#include <stdlib.h>
#include <sys/param.h>

enum {
    TOKENS_LEAST = 256,
    FIRST_S = 6,     /* of the route's highest pace are covered at first */
    LEAST_S = 4,     /* ... or so many, if the money buys no more */
    ASK_MS = 5000,   /* of that pace are left: the hold is extended */
    CUT_MS = 2500,   /* are left, and it is not extended: the call is stopped */
    ANSWER_MS = 500, /* an extend is not taken for failed before */
    RETRY_MS = 250,  /* after an extend that failed */
    TRY_MS = 10000,
    FIRST_TRY_MS = 5000, /* for a request that has grown */
    LAST_TRY_MS = 1000,  /* the client waits for that one */
};

struct exchange_extend {
    struct edge_exchange *x;  /* NULL: it has ended */
    void (*on_done)(void *x); /* NULL: nobody waits */
    int64_t tokens, nanos;    /* what the hold covers afterwards */
};

bool exchange_may_grow(const struct edge_exchange *x)
{
    const struct edge_call *call = &x->request.call;
    return call->stream && call->choices == 1 && !x->request.route->provider->bills_all &&
           !exchange_is_unstoppable(x);
}

_Static_assert(LEAST_S * 1000 > CUT_MS + ANSWER_MS, "a failed extend is known before the cut is due");

int64_t exchange_least_piece(const struct edge_exchange *x)
{
    return MAX(LEAST_S * edge_profile_pace(exchange_profile(x)), PROFILE_USUAL_ASSUMED);
}

void exchange_start_small(struct edge_exchange *x)
{
    const struct edge_profile *p = exchange_profile(x);
    struct edge_cover *c = &x->bound.cover;
    if (!exchange_may_grow(x) || x->bound.flags != 0)
        return;
    const int64_t usual = edge_profile_usual(p), soon = FIRST_S * edge_profile_pace(p);
    c->first = MAX(MAX(usual, soon), TOKENS_LEAST);
    if (x->fit.piece > 0)
        c->first = MIN(c->first, MAX(x->fit.piece, exchange_least_piece(x)));
    if (c->first >= c->most)
        return;
    c->tokens = c->first;
    x->bound.flags |= PROTO_RESERVE_GROWS;
}

/* ---- the ledger's answer ---- */

static void explain_silence(struct edge_exchange *x)
{
    edge_error_set(&x->error, 503, "ledger_unavailable", "ledger_unavailable",
                   "The ledger cannot be reached, so no more money can be held for this call.");
}

/* A lower bound would only end the call sooner. Waiting does not help if its own hold is in the way. */
static void advise(struct edge_exchange *x, const struct proto_result *r)
{
    static const char wait[] = " Try again shortly.";
    struct edge_error *e = &x->error;
    const struct proto_short_of *s = &r->body.short_of;
    edge_error_advise(e, "", "", false);
    char *at = e->has_budget || e->has_credit ? strstr(e->message, wait) : NULL;
    if (at == NULL)
        return;
    const __int128 room =
        e->has_budget ? (__int128)e->budget.limit - e->budget.spent - e->budget.needed
                      : (__int128)s->available + s->promo + s->credit_left + s->held - s->needed;
    if (x->bound.amount_nanos <= room)
        return;
    memmove(at, at + strlen(wait), strlen(at + strlen(wait)) + 1);
    if (e->budget.child == 0)
        edge_error_add(e, " Ask an administrator to %s.", e->has_budget ? "raise the limit" : "top up");
}

/* NULL: the ledger has not answered. */
static void explain(struct edge_exchange *x, const struct ledger_answer *a)
{
    if (a == NULL) {
        explain_silence(x);
    } else if (a->result->code == PROTO_OK) {
        x->error = (struct edge_error){0};
    } else {
        edge_error_of_result(&x->error, a->result, a->index);
        advise(x, a->result);
        exchange_explain_extend(x, a->result);
        x->short_org = x->org;
        /* Only the exact shape changes how a running stream ends. */
        const struct edge_config *config = x->ctx->config;
        if (config->nm_exact || (config->nm_budget_errors && x->reply.fetch == NULL))
            edge_error_as_nm(&x->error, x->request.agent, config->nm_exact);
        x->hold.extend_refused = !exchange_refusal_may_pass(a->result->code);
    }
}

static void extend(struct edge_exchange *x, int64_t output, void (*on_done)(void *x));

/* Returns whether the hold can grow, and the stream will use it up within this time. */
static bool runs_out(const struct edge_exchange *x, int64_t ms)
{
    const uint64_t now_ms = uv_now(x->ctx->loop);
    if ((x->bound.flags & PROTO_RESERVE_GROWS) == 0 || edge_cover_is_whole(&x->bound.cover) ||
        x->reply.meter.done)
        return false;
    const int64_t left = x->bound.cover.tokens - edge_output_tokens(&x->reply.output, now_ms);
    return left * 1000 < edge_output_pace(&x->reply.output, now_ms) * ms;
}

static void on_extended(void *arg, const struct ledger_answer *a)
{
    struct exchange_extend *e = arg;
    struct edge_exchange *x = e->x;
    bool answered = a->outcome == LEDGER_ANSWERED && a->result != NULL;
    if (x != NULL) {
        bool good = answered && a->result->code == PROTO_OK;
        x->hold.extend = NULL;
        x->hold.extend_failed = !good;
        edge_metrics_hold(x->ctx->metrics, good ? EDGE_HOLD_EXTENDED : EDGE_HOLD_NOT_EXTENDED);
        if (good) {
            exchange_lease_renewed(x, x->hold.extend_at_ms);
            exchange_count_held(x, e->nanos);
            x->bound.amount_nanos = e->nanos;
            edge_bound_grow(&x->bound, e->tokens);
        }
        if (x->state != EX_SETTLE) /* there x->error tells how the stream has ended */
            explain(x, answered ? a : NULL);
        if (e->on_done != NULL)
            e->on_done(x);
        else if (good && !x->aside.busy && runs_out(x, ASK_MS)) /* A burst needs several steps. */
            extend(x, edge_cover_next(&x->bound.cover), NULL);
    }
    free(e);
}

void exchange_forget_extend(struct edge_exchange *x)
{
    if (x->hold.extend != NULL)
        x->hold.extend->x = NULL;
    x->hold.extend = NULL;
}

/* ---- while the stream flows ---- */

static void extend(struct edge_exchange *x, int64_t output, void (*on_done)(void *x))
{
    struct edge_cover *c = &x->bound.cover;
    struct exchange_extend *e = calloc(1, sizeof *e);
    x->hold.extend_at_ms = uv_now(x->ctx->loop);
    if (e == NULL)
        return;
    e->x = x;
    e->on_done = on_done;
    e->tokens = output < c->most ? output : c->most;
    e->nanos = MAX(edge_cover_nanos(c, e->tokens), x->bound.amount_nanos);
    const int64_t tokens =
        x->state == EX_MODERATE ? exchange_likely_tokens(x) : x->bound.likely_input + e->tokens;
    struct proto_command command = exchange_extend_command(x);
    command.body.extend.amount = e->nanos - x->bound.amount_nanos;
    command.body.extend.whole = e->tokens == c->most;
    command.body.extend.tokens = tokens < UINT32_MAX ? (uint32_t)tokens : UINT32_MAX;
    const unsigned try_ms = x->state == EX_MODERATE ? FIRST_TRY_MS
                            : on_done != NULL       ? LAST_TRY_MS
                                                    : TRY_MS;
    if (ledger_client_submit(x->ctx->ledger, &command, try_ms, true, on_extended, e) == 0)
        x->hold.extend = e;
    else
        free(e);
}

/* The hold cannot grow by a whole step. What its input does not need may still cover more output. */
static void use_own_hold(struct edge_exchange *x)
{
    const int64_t tokens = edge_cover_tokens(&x->bound.cover, x->bound.amount_nanos);
    if (x->hold.spared_nanos > 0 && tokens > x->bound.cover.tokens)
        edge_bound_grow(&x->bound, tokens);
    if (x->error.has_budget || x->error.has_credit)
        (void)exchange_count_late(x);
}

enum exchange_state exchange_grow(struct edge_exchange *x)
{
    if (!runs_out(x, ASK_MS))
        return x->state;
    uint64_t waited_ms = uv_now(x->ctx->loop) - x->hold.extend_at_ms;
    bool fails = x->hold.extend == NULL ? x->hold.extend_failed : waited_ms >= ANSWER_MS;
    exchange_spare_input(x);
    if (fails)
        use_own_hold(x);
    if (x->hold.extend_refused || (fails && runs_out(x, CUT_MS))) {
        if (x->error.status == 0)
            explain_silence(x);
        return exchange_cut(x);
    }
    const bool may_ask = x->hold.extend == NULL && (!x->hold.extend_failed || waited_ms >= RETRY_MS);
    if (may_ask && runs_out(x, ASK_MS))
        extend(x, edge_cover_next(&x->bound.cover), NULL);
    return x->state;
}

bool exchange_cover_request(struct edge_exchange *x, void (*on_done)(void *x))
{
    const struct edge_cover *c = &x->bound.cover;
    if ((x->bound.flags & (PROTO_RESERVE_FREE | PROTO_RESERVE_UNPRICED)) != 0 ||
        edge_cover_nanos(c, c->tokens) <= x->bound.amount_nanos)
        return false;
    extend(x, c->tokens, on_done);
    if (x->hold.extend == NULL)
        explain_silence(x);
    return true;
}

bool exchange_catch_up(struct edge_exchange *x, void (*on_done)(void *x))
{
    const struct edge_cover *c = &x->bound.cover;
    if ((x->bound.flags & PROTO_RESERVE_GROWS) == 0 || edge_cover_is_whole(c) ||
        x->hold.extend_failed || x->finish == FINISH_CUT || x->plan.ended ||
        exchange_is_reported(x) || x->reply.meter.text_bytes <= c->tokens)
        return false;
    const int64_t output = exchange_estimate_output(x) - c->beside;
    if (output > c->tokens)
        extend(x, output, on_done);
    return x->hold.extend != NULL;
}
