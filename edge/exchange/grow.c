/* SPDX-License-Identifier: Apache-2.0
 * Extends a stream's hold, or cuts the stream, as edge/money/grow.h decides.
 *
 * One extend is under way at a time. Its memory outlives the exchange, because the ledger may
 * answer after the stream has ended.
 */
#include "edge/exchange/exchange_state.h"

#include <stdlib.h>

enum {
    TRY_MS = 10000,
    FIRST_TRY_MS = 5000, /* for a request that has grown */
    LAST_TRY_MS = 1000,  /* the client waits for that one */
};

struct exchange_extend {
    struct edge_exchange *x;  /* NULL: it has ended */
    void (*on_done)(void *x); /* NULL: nobody waits */
    struct edge_step step;
    int64_t whole_nanos; /* The hold is to shrink from this amount. 0: it is to grow. */
};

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
        edge_error_add(e, " Ask an administrator to %s.",
                       e->has_budget ? "raise the limit" : "top up");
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
        x->refusal.short_org = x->org;
        /* Only the exact shape changes how a running stream ends. */
        const struct edge_config *config = x->ctx->config;
        if (config->nm_exact || (config->nm_budget_errors && x->state == EX_MODERATE))
            edge_error_as_nm(&x->error, x->request.agent, config->nm_exact);
        x->hold.extension.refused = !exchange_refusal_may_pass(a->result->code);
    }
}

static void extend(struct edge_exchange *x, struct edge_step step, void (*on_done)(void *x));

static bool runs_out(const struct edge_exchange *x)
{
    const struct edge_answer a = exchange_shown(x);
    return edge_grow_runs_out(&x->bound, &a, EDGE_GROW_ASK_MS);
}

/* Returns the step to all output that the covered tools allow, with a hold of this amount. */
static struct edge_step all_output(const struct edge_exchange *x, int64_t nanos)
{
    const struct edge_cover *c = &x->bound.cover;
    struct edge_step step = edge_grow_step(&x->bound, c->most, c->rounds.tools);
    step.nanos = nanos;
    return step;
}

static void on_extended(void *arg, const struct ledger_answer *a)
{
    struct exchange_extend *e = arg;
    struct edge_exchange *x = e->x;
    bool answered = a->outcome == LEDGER_ANSWERED && a->result != NULL;
    if (x != NULL) {
        bool good = answered && a->result->code == PROTO_OK;
        x->hold.extend = NULL;
        x->hold.extension.under_way = false;
        x->hold.extension.failed = !good;
        edge_metrics_hold(x->ctx->metrics, good ? EDGE_HOLD_EXTENDED : EDGE_HOLD_NOT_EXTENDED);
        if (good && e->whole_nanos > 0 && a->result->body.reserved.amount >= x->hold.grant.nanos)
            e->step = all_output(x, e->whole_nanos); /* It has stayed. */
        if (good && e->whole_nanos > 0 && x->ctx->n_queued > 0)
            exchange_alert_queues(x);
        if (good) {
            exchange_lease_renewed(x, x->hold.extension.asked_ms);
            exchange_count_held(x, e->step.nanos);
            edge_grow_take(&x->bound, e->step);
        }
        /* In EX_SETTLE, x->error tells how the stream has ended. */
        if (x->state != EX_SETTLE || (x->reply.at_bound && answered && !good))
            explain(x, answered ? a : NULL);
        if (e->on_done != NULL)
            e->on_done(x);
        else if (good && !x->aside.busy && runs_out(x)) /* A burst needs several steps. */
            extend(x, edge_grow_next(&x->bound), NULL);
    }
    free(e);
}

void exchange_forget_extend(struct edge_exchange *x)
{
    if (x->hold.extend != NULL) {
        x->hold.unanswered = x->hold.extend->step;
        x->hold.extend->x = NULL;
    }
    x->hold.extend = NULL;
    x->hold.extension.under_way = false;
}

/* ---- while the stream flows ---- */

static void submit(struct edge_exchange *x, const struct proto_command *command,
                   struct exchange_extend wanted)
{
    struct exchange_extend *e = malloc(sizeof *e);
    const unsigned try_ms = x->state == EX_MODERATE  ? FIRST_TRY_MS
                            : wanted.on_done != NULL ? LAST_TRY_MS
                                                     : TRY_MS;
    x->hold.extension.asked_ms = uv_now(x->ctx->loop);
    if (e == NULL)
        return;
    *e = wanted;
    e->x = x;
    if (ledger_client_submit(x->ctx->ledger, command, try_ms, true, on_extended, e) == 0)
        x->hold.extend = e;
    else
        free(e);
    x->hold.extension.under_way = x->hold.extend != NULL;
}

static void extend(struct edge_exchange *x, struct edge_step step, void (*on_done)(void *x))
{
    const int64_t tokens =
        x->state == EX_MODERATE ? exchange_likely_tokens(x) : x->bound.likely_input + step.tokens;
    struct proto_command command = exchange_extend_command(x);
    command.body.extend.amount = step.nanos - x->bound.amount_nanos;
    command.body.extend.whole = step.whole;
    command.body.extend.tokens = tokens < UINT32_MAX ? (uint32_t)tokens : UINT32_MAX;
    submit(x, &command, (struct exchange_extend){.on_done = on_done, .step = step});
}

static void shrink(struct edge_exchange *x, const struct edge_try *t, const struct edge_answer *a)
{
    const int64_t whole_nanos = x->bound.amount_nanos;
    const struct edge_step step = edge_grow_shrink(t, a, &x->bound);
    struct proto_command command = exchange_extend_command(x);
    command.body.extend.ttl_us = 0;
    command.body.extend.shrink_from = x->hold.grant.nanos;
    command.body.extend.shrink_to = step.nanos;
    submit(x, &command, (struct exchange_extend){.step = step, .whole_nanos = whole_nanos});
}

enum exchange_state exchange_grow(struct edge_exchange *x)
{
    if (!edge_grow_applies(&x->bound))
        return x->state;
    const struct edge_try t = exchange_try(x);
    const struct edge_answer a = exchange_shown(x);
    const bool same_prices = edge_prices_version(t.prices) == x->price_version;
    const enum edge_growth growth = edge_grow(&t, &a, &x->hold.extension, same_prices, &x->bound);
    if (growth == EDGE_GROW_SHRINKS)
        shrink(x, &t, &a);
    if (growth == EDGE_GROW_COVERED || growth == EDGE_GROW_SHRINKS)
        return x->state;
    /* A count may show that the input does not need all of its money. */
    if (edge_grow_fails(&x->hold.extension, t.now_ms) &&
        (x->error.has_budget || x->error.has_credit))
        (void)exchange_count_late(x);
    if (growth == EDGE_GROW_EXTENDS)
        extend(x, edge_grow_next(&x->bound), NULL);
    if (growth == EDGE_GROW_EXTENDS || growth == EDGE_GROW_WAITS)
        return x->state;
    if (x->error.status == 0)
        explain_silence(x);
    return exchange_cut(x);
}

bool exchange_cover_request(struct edge_exchange *x, void (*on_done)(void *x))
{
    const struct edge_cover *c = &x->bound.cover;
    if ((x->bound.flags & (PROTO_RESERVE_FREE | PROTO_RESERVE_UNPRICED)) != 0 ||
        edge_cover_nanos(c, c->tokens) <= x->bound.amount_nanos)
        return false;
    extend(x, edge_grow_step(&x->bound, c->tokens, c->rounds.tools), on_done);
    if (x->hold.extend == NULL)
        explain_silence(x);
    return true;
}

/* ---- after the stream's end ---- */

bool exchange_catch_up(struct edge_exchange *x, void (*on_done)(void *x))
{
    const bool is_cut = x->finish == FINISH_CUT && !x->reply.at_bound;
    if (!edge_bound_can_grow(&x->bound) || x->plan.ended)
        return false;
    const bool stuck = is_cut || x->hold.extension.failed;
    const struct edge_try t = exchange_try(x);
    const struct edge_answer a = exchange_shown(x);
    /* The ledger has probably granted that step, and the money may not buy it twice. If it has not,
     * the report is charged all the same. */
    const struct edge_step *asked = &x->hold.unanswered;
    const struct edge_cover *c = &x->bound.cover;
    const bool is_more = asked->tokens > c->tokens || asked->tools > c->rounds.tools;
    if (!stuck && is_more && edge_answer_is_reported(&t, &a))
        edge_grow_take(&x->bound, *asked);
    struct edge_step step;
    if (edge_grow_catch_up(&t, &a, stuck, &step))
        extend(x, step, on_done);
    return x->hold.extend != NULL;
}

bool exchange_name_ceiling(struct edge_exchange *x, void (*on_done)(void *x))
{
    const int64_t wanted_nanos = x->constraints.wanted_nanos;
    const bool is_named = x->error.has_budget || x->error.has_credit;
    if (!x->reply.at_bound || x->finish != FINISH_CUT || is_named || x->plan.ended ||
        wanted_nanos <= x->bound.amount_nanos)
        return false;
    extend(x, all_output(x, wanted_nanos), on_done);
    return x->hold.extend != NULL;
}
