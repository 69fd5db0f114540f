/* SPDX-License-Identifier: Apache-2.0
 * Where a call meets its guardrails (edge/guard, F25).
 *
 * The request is checked before the estimate, by the worker's copy of the rules. The reserve names the
 * version of that copy. If it is old, the client's own body is checked again by the new rules. A block
 * may rest on old rules, too. So the ledger is asked then as well, by a reserve that it must refuse
 * (PROTO_RULES_ASK): the refusal tells the version, and nothing is held.
 *
 * A hostile text is slow to check, so the loop scans only a little of each request. That is enough for
 * most turns of a conversation: their old texts are remembered (memo.h). A request with more new text
 * begins again on another thread (checker.h). The copy of the rules may change meanwhile. The reserve
 * still names the version by which the check began.
 */
#include "edge/exchange/guard.h"

#include "edge/exchange/exchange_state.h"
#include "edge/guard/document.h"
#include "edge/guard/memo.h"
#include "proto/base/log.h"
#include "proto/http/discard.h"

#include <errno.h>
#include <stdlib.h>
#include <sys/param.h>
#include <time.h>

enum {
    LONG_BYTES = 16384,  /* the loop scans so much of a request, usually in less than 0.1 ms */
    LOOP_VALUES = 16384, /* a body with more goes to a thread at once: even its lookups take long */
    LIKE_BYTES = 4 << 20, /* up to here, a changed body is parsed beside its old document */
    /* A check is slow if it takes SLOW_US or more. An org's slow checks may use 1/SLOW_PARTS of the
     * loop's time. If they use more, its short requests go to a thread, too. */
    SLOW_US = 500,
    SLOW_PARTS = 50,
};

static void drop(struct edge_exchange *x)
{
    struct exchange_guard *g = x->guard;
    if (g == NULL)
        return;
    edge_metrics_add(&x->ctx->metrics->scanned_bytes, g->scanned);
    edge_metrics_add(&x->ctx->metrics->remembered_bytes, g->checked - MIN(g->scanned, g->checked));
    edge_guard_stream_free(g->stream);
    edge_guard_close(&g->is);
    http_discard(x->ctx->loop, x->ctx->memory, &g->body);
    free(g);
    x->guard = NULL;
}

void exchange_guard_close(struct edge_exchange *x)
{
    for (unsigned i = 0; x->guard != NULL && i < PROTO_DETECTOR_COUNT; i++)
        if (x->guard->is.done[i] > PROTO_ACTION_off)
            edge_metrics_add(&x->ctx->metrics->findings[i][x->guard->is.done[i]], 1);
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
    if (body.n > LIKE_BYTES)
        edge_call_close(call);
    struct edge_call old = *call;
    struct edge_error error;
    const bool ok = edge_call_read_again(call, body, &error) || exchange_record_error(x, &error);
    edge_call_close(&old);
    return ok;
}

/* Runs on any thread, with that thread's scanner. The verdict stays in the guard. False: the allowance
 * was too small, and the verdict means nothing. */
static bool check_request(const struct edge_exchange *x, struct edge_scanner *scanner,
                          size_t allowance)
{
    struct exchange_guard *g = x->guard;
    struct edge_memo_visit visit;
    const bool has_memo = edge_memo_begin(&visit, x->view->generation->memo, &g->is.policy->id,
                                          &x->request.cred, allowance);
    g->is.scanner = scanner;
    g->is.memo = has_memo ? &visit : NULL;
    (void)edge_guard_request(&g->is, &x->request.call, &g->body);
    g->is.scanner = x->ctx->scanner; /* for the answer */
    g->is.memo = NULL;
    edge_memo_end(&visit);
    g->scanned += visit.scanned;
    g->checked = visit.scanned + visit.remembered;
    return !visit.spent;
}

static void check_on_thread(void *arg, struct edge_scanner *scanner)
{
    (void)check_request(arg, scanner, SIZE_MAX);
}

static bool may_try_on_loop(const struct edge_exchange *x, const struct proto_uuid *org)
{
    return yyjson_doc_get_val_count(x->request.call.doc) <= LOOP_VALUES &&
           !edge_pace_too_fast(&x->ctx->slow_checks, org, uv_now(x->ctx->loop));
}

/* Returns the CPU time of this thread. A check is not slow because the kernel has preempted it. */
static uint64_t cpu_us(void)
{
    struct timespec t;
    (void)clock_gettime(CLOCK_THREAD_CPUTIME_ID, &t); /* cannot fail */
    return (uint64_t)t.tv_sec * 1000000 + (uint64_t)t.tv_nsec / 1000;
}

/* False: too much of it is new. The guard is then as it was before. */
static bool check_on_loop(struct edge_exchange *x, const struct edge_rule_set *rules)
{
    struct exchange_guard *g = x->guard;
    const uint64_t began_us = cpu_us();
    const bool done =
        check_request(x, x->ctx->scanner, g->original.n < LONG_BYTES ? SIZE_MAX : LONG_BYTES);
    const uint64_t took_us = cpu_us() - began_us;
    if (took_us >= SLOW_US)
        edge_pace_use(&x->ctx->slow_checks, &rules->org, uv_now(x->ctx->loop),
                      took_us * SLOW_PARTS / 1000);
    if (done)
        return true;
    base_buf_clear(&g->body);
    edge_guard_close(&g->is);
    edge_guard_init(&g->is, rules->policy, x->ctx->scanner, &x->request.cred);
    return false;
}

/* Goes on with what the guard has made of the body. Any thread. False: x->error is set. */
static bool take_body(struct edge_exchange *x)
{
    struct exchange_guard *g = x->guard;
    if (!edge_guard_ok(&g->is) || base_buf_len(&g->body) == 0 ||
        use_body(x, edge_buf_str(&g->body)))
        return true;
    /* This refusal may rest on old rules, too. */
    edge_guard_fail(&g->is, x->error.status,
                    "with its placeholders or prompts, the request is not valid");
    return use_body(x, g->original);
}

static bool check_long(struct edge_exchange *x, struct edge_scanner *scanner)
{
    base_log(BASE_LOG_DEBUG, "long_check", BASE_S("key", x->request.public_part),
             BASE_I("bytes", x->guard->original.n), NULL);
    check_on_thread(x, scanner);
    return take_body(x);
}

static enum exchange_state long_checked(struct edge_exchange *x, bool ok)
{
    (void)x;
    return ok ? EX_ESTIMATE : EX_DONE;
}

static enum exchange_state begin_check(struct edge_exchange *x, const struct edge_rule_set *rules,
                                       void (*on_checked)(void *arg))
{
    struct exchange_guard *g = x->guard;
    if (g->original.n >= EDGE_LONG_BYTES)
        return exchange_aside(x, g->original.n, check_long, long_checked);
    if ((rules->policy->n == 0 || may_try_on_loop(x, &rules->org)) && check_on_loop(x, rules))
        return exchange_guarded(x);
    g->check = (struct edge_check){.org = rules->org,
                                   .key = exchange_caller(x),
                                   .bytes = g->original.n,
                                   .work = check_on_thread,
                                   .done = on_checked,
                                   .arg = x};
    if (edge_checker_start(x->ctx->checker, &g->check))
        return EX_GUARD;
    edge_guard_fail(&g->is, 503,
                    "too many requests are waiting: the limit is %d MiB for a key, and %d MiB for "
                    "an organisation",
                    EDGE_CHECKER_KEY_BYTES >> 20, EDGE_CHECKER_ORG_BYTES >> 20);
    return EX_ESTIMATE;
}

enum exchange_state exchange_guard(struct edge_exchange *x, void (*on_checked)(void *arg))
{
    struct edge_call *call = &x->request.call;
    const struct edge_rule_set *rules = edge_rules_of(x->view->rules, &x->request.cred);
    struct exchange_guard *g = x->guard;
    x->rules_version = rules->version;
    x->strict_ceiling = rules->strict_ceiling;
    if (rules->policy == (g != NULL ? g->is.policy : NULL))
        return EX_ESTIMATE;
    if (g != NULL && call->body != g->original.p && !use_body(x, g->original))
        return EX_DONE;
    drop(x);
    if (rules->policy == NULL)
        return EX_ESTIMATE;
    if (!exchange_open_call(x) || (g = calloc(1, sizeof *g)) == NULL) {
        (void)exchange_fail_for_memory(x);
        return EX_DONE;
    }
    x->guard = g;
    g->original = (struct proto_str){call->body, (uint32_t)call->body_len};
    edge_guard_init(&g->is, rules->policy, x->ctx->scanner, &x->request.cred);
    return begin_check(x, rules, on_checked);
}

enum exchange_state exchange_guarded(struct edge_exchange *x)
{
    return !x->client_gone && take_body(x) ? EX_ESTIMATE : EX_DONE;
}

enum exchange_state exchange_guard_left(struct edge_exchange *x)
{
    x->guard->is.abandoned = true;
    return edge_checker_cancel(x->ctx->checker, &x->guard->check) ? EX_DONE : EX_GUARD;
}

static bool has_ranges(const struct edge_passages *passages)
{
    for (size_t i = 0; i < passages->n; i++)
        if (passages->e[i]->redact.n > 0)
            return true;
    return false;
}

bool exchange_guard_redact(struct edge_exchange *x)
{
    struct exchange_guard *g = x->guard;
    struct edge_call *call = &x->request.call;
    struct base_buf body = {0};
    const bool changed =
        has_ranges(&g->is.passages) &&
        edge_guard_check(&g->is, exchange_open_call(x) ? 0 : -ENOMEM) &&
        edge_guard_redact(&g->is, call, &body) && base_buf_len(&body) > 0;
    edge_passages_close(&g->is.passages);
    edge_call_close(call);
    base_buf_close(changed ? &g->body : &body);
    if (!changed)
        return false;
    g->body = body;
    return use_body(x, edge_buf_str(&g->body)) ||
           edge_guard_fail(&g->is, x->error.status,
                           "with its placeholders, the request is not valid");
}

/* ---- the answer ---- */

/* The other APIs answer with numbers, images or sound. */
bool exchange_guards_answer(const struct edge_exchange *x)
{
    return x->guard != NULL && edge_guard_wants_answer(&x->guard->is) &&
           x->request.call.dialect->cut != NULL;
}

void exchange_guard_try(struct edge_exchange *x)
{
    if (x->guard == NULL)
        return;
    edge_guard_stream_free(x->guard->stream);
    x->guard->stream = NULL;
    const bool of_messages = x->upstream->schema == EDGE_SCHEMA_MESSAGES;
    x->guard->is.unsigned_answer = x->upstream != x->request.call.dialect && !of_messages;
    x->guard->is.signed_summary = of_messages;
    edge_passages_close(&x->guard->is.passages);
}

void exchange_guard_events(struct edge_exchange *x, bool last)
{
    struct exchange_guard *g = x->guard;
    if (!exchange_guards_answer(x))
        return;
    if (g->stream == NULL && (g->stream = edge_guard_stream_new(&g->is)) == NULL) {
        edge_guard_check(&g->is, -ENOMEM);
        base_buf_clear(&x->reply.out);
        return;
    }
    (void)edge_guard_stream_pass(g->stream, &x->reply.out, last);
}

bool exchange_guard_answer(struct edge_exchange *x)
{
    struct base_buf changed = {0};
    if (!exchange_guards_answer(x))
        return true;
    const bool ok = edge_guard_answer(&x->guard->is, edge_buf_str(&x->reply.answer), &changed);
    if (ok && base_buf_len(&changed) > 0) {
        base_buf_close(&x->reply.answer);
        x->reply.answer = changed;
        return true;
    }
    base_buf_close(&changed);
    return ok;
}
