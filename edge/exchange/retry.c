/* SPDX-License-Identifier: Apache-2.0
 * The end of a try: whether the target has failed, and whether the next one gets the call (F29). It
 * does only if the client has seen nothing, and nothing can have been billed. The exceptions are
 * retry_unknown, and an error that is charged although it shows no work (edge/money/error.h).
 *
 * A target that refuses what the edge has added to the request, or a beta, gets the call again, amended.
 * So does one that refuses another target's reasoning, a schema, a hint or an attachment
 * (repair.h).
 * If no repair helps at a fallback, the next target gets the call. If none is left, the client gets
 * the first target's error (outage.h).
 *
 * A client that has got an early status 200 (head.c) cannot see a later error's status, so its SDK
 * does not retry. If no other target is left, the edge repeats the call once in its place.
 *
 * Each try has its own hold, by its own prices. The next one is reserved after the ledger has ended
 * the last one, so a call never has two. If that reserve is refused, the client gets the failure of
 * the last try.
 */
#include "edge/exchange/retry.h"

#include "edge/dialect/amend.h"
#include "edge/dialect/find.h"
#include "edge/exchange/exchange_state.h"
#include "edge/exchange/failover/bound_refusal.h"
#include "edge/exchange/failover/failure.h"
#include "edge/exchange/learn.h"
#include "edge/exchange/reply/no_answer.h"
#include "edge/exchange/withhold.h"
#include "edge/target/cause.h"
#include "edge/target/errors.h"
#include "edge/target/outcomes.h"
#include "edge/translate/seals.h"
#include "edge/translate/unreadable.h"
#include "proto/base/check.h"
#include "proto/base/clock.h"
#include "proto/base/log.h"

#include <stdio.h>
#include <stdlib.h>
#include <sys/param.h>

enum {
    TRIES_MAX = 3,    /* Amended tries, and those that met a limit, do not count. */
    RETRY_MS = 30000, /* A proxy's timeout so long after the call's start ends the call. */
    REPEAT_PAUSE_MS = 500, /* The least pause before a repeat, as in the official SDKs. */
};

enum verdict {
    VERDICT_NONE, /* it says nothing of the target: the request was wrong, or we stopped the call */
    VERDICT_GOOD,
    VERDICT_NOT_HERE, /* It cannot take this call. Clients can cause that, so no breaker opens. */
    VERDICT_FAILED,
    VERDICT_UNKNOWN, /* the target has failed, and may bill the call */
};

/* Returns whether a stream's client has given up on a provider that has long been silent. Clients
 * give up before the edge does, so a circuit breaker would not hear of such a provider otherwise. */
static bool left_in_silence(const struct edge_exchange *x)
{
    const struct fetch_server *server = &x->request.route->provider->server;
    const int64_t long_ms =
        x->reply.status == 0 ? server->first_byte_timeout_ms : server->idle_timeout_ms;
    return x->request.call.stream && edge_end_is_deserted(x->money.end) &&
           fetch_silent_ms(x->reply.fetch) >= long_ms;
}

/* An error that comes with status 200 shows only by its code whose fault it is. */
static bool blames_request(struct base_buf *answer)
{
    static const char *const codes[] = {"\"invalid_request_error\"", "\"invalid_prompt\"",
                                        "\"context_length_exceeded\"", "\"validation_error\""};
    const size_t n = base_buf_len(answer);
    for (size_t i = 0; n > 0 && i < sizeof codes / sizeof *codes; i++)
        if (memmem(base_buf_at(answer), n, codes[i], strlen(codes[i])) != NULL)
            return true;
    return false;
}

static enum verdict verdict_of_status(struct edge_exchange *x)
{
    const int s = x->reply.status;
    if (s == 402 || s == 408 || s == 429 || s == 498 || s >= 500 || exchange_blames_gateway(x))
        return VERDICT_FAILED;
    return s == 404 ? VERDICT_NOT_HERE : VERDICT_NONE;
}

static enum verdict verdict_of(struct edge_exchange *x)
{
    const struct fetch_call *up = x->reply.fetch;
    if (up->end == FETCH_NOT_SENT)
        return VERDICT_FAILED;
    if (exchange_lacks_model(x))
        return VERDICT_NOT_HERE;
    if (x->state == EX_RELAY && x->reply.mode == RELAY_ERROR)
        return verdict_of_status(x);
    if (x->reply.meter.failed)
        return x->reply.began || (blames_request(&x->reply.answer) && !exchange_blames_account(x))
                   ? VERDICT_NONE
                   : VERDICT_FAILED;
    if (x->reply.defect == REPLY_NO_END)
        return VERDICT_UNKNOWN;
    if (x->reply.defect == REPLY_UNUSABLE && exchange_has_only_usage(x))
        return VERDICT_FAILED;
    if (x->reply.defect == REPLY_UNUSABLE)
        return VERDICT_NONE;
    if (x->reply.meter.done || up->end == FETCH_COMPLETE)
        return VERDICT_GOOD;
    if (x->reply.lacked_memory) /* Else one org could open a breaker by letting its answers wait. */
        return VERDICT_NONE;
    if (left_in_silence(x))
        return VERDICT_UNKNOWN;
    return up->timed_out || up->end == FETCH_UNKNOWN ? VERDICT_UNKNOWN : VERDICT_NONE;
}

static void log_target(const struct edge_route *route, enum base_log_level level, const char *event)
{
    base_log(level, event, BASE_S("route", route->model), BASE_S("provider", route->provider->name),
             NULL);
}

/* A GET or DELETE of a stored response borrows a route, and says nothing of that route's model. */
static bool tests_target(const struct edge_exchange *x)
{
    return !x->request.call.dialect->by_id;
}

static bool is_failure(enum verdict verdict)
{
    return verdict != VERDICT_NONE && verdict != VERDICT_GOOD;
}

static uint64_t asked_wait_ms(const struct edge_exchange *x)
{
    const uint64_t by_header_ms =
        edge_retry_after_ms(exchange_field(x, "retry-after"), exchange_field(x, "retry-after-ms"),
                            base_wall_us() / 1000000);
    return by_header_ms > 0 ? by_header_ms : x->reply.delay_ms;
}

/* Returns the error's body, or the data of the stream's last event that names an error. */
static struct proto_str error_body(struct edge_exchange *x)
{
    const char *text = exchange_error_text(x);
    if (x->reply.mode != RELAY_STREAM)
        return proto_str_of(text);
    const size_t n = strlen(text);
    const char *line = text + n;
    for (size_t at = 0; (at += edge_error_find(text + at, n - at)) < n; at++)
        line = text + at;
    while (line > text && line[-1] != '\n')
        line--;
    line += strcspn(line, "{");
    return (struct proto_str){line, (uint32_t)strcspn(line, "\n")};
}

/* Once for each try. */
static void tell_breaker(struct edge_exchange *x, enum verdict verdict)
{
    const struct edge_route *route = x->request.route;
    if (x->plan.judged == x->plan.tries || !tests_target(x))
        return;
    x->plan.judged = x->plan.tries;
    if (verdict == VERDICT_GOOD && edge_breaker_succeeded(route->breaker, x->reply.output.sent_ms))
        log_target(route, BASE_LOG_INFO, "target_up");
    /* Only an answer is the caller's own. Nobody else should wait for a target that is silent. */
    const bool answered =
        x->reply.status != 0 && (verdict != VERDICT_UNKNOWN || x->reply.defect == REPLY_NO_END);
    const uint64_t caller = answered ? exchange_caller(x) : EDGE_BREAKER_EVERYBODY;
    const uint64_t wait_ms = answered && is_failure(verdict) ? asked_wait_ms(x) : 0;
    if (wait_ms > 0)
        edge_breaker_rest(route->breaker, caller, uv_now(x->ctx->loop) + wait_ms);
    if (verdict != VERDICT_FAILED && verdict != VERDICT_UNKNOWN) {
        edge_breaker_answered(route->breaker, caller, x->reply.output.sent_ms);
        if (x->reply.defect == REPLY_UNUSABLE)
            exchange_count_failure(x, error_body(x));
        else if (answered && verdict != VERDICT_NOT_HERE)
            edge_outcomes_served(route->provider->outcomes, x->ctx->metrics->worker);
        return;
    }
    exchange_count_failure(x, error_body(x));
    edge_metrics_target(x->ctx->metrics, route, EDGE_TARGET_FAILED);
    if (edge_breaker_failed(route->breaker, caller, x->reply.output.sent_ms, uv_now(x->ctx->loop),
                            wait_ms))
        log_target(route, BASE_LOG_WARN, "target_down");
}

bool exchange_may_retry(const struct edge_exchange *x)
{
    return !x->reply.began && x->plan.tries - x->plan.n_amended - x->plan.n_limited < TRIES_MAX &&
           exchange_has_other_target(x);
}

/* An Idempotency-Key promises that one call is billed at most. */
static bool may_pay_twice(const struct edge_exchange *x)
{
    return x->request.route->provider->retry_unknown && proto_hash_none(&x->request.idempotency);
}

/* A proxy in front of the provider has waited in vain for an answer that may still be made. */
static bool is_timeout(const struct edge_exchange *x)
{
    return x->reply.status == 504 || x->reply.status == 524;
}

/* The provider may bill this try, or the call's tries have together taken too long. */
static bool is_late_timeout(const struct edge_exchange *x)
{
    const uint64_t waited_ms = x->wait.before_ms + x->counter.waited_ms;
    const uint64_t call_ms = uv_now(x->ctx->loop) - x->started_ms - waited_ms;
    return is_timeout(x) &&
           (x->reply.error_after_ms >= EDGE_LATE_TIMEOUT_MS || call_ms >= RETRY_MS);
}

static bool wants_retry(const struct edge_exchange *x, enum verdict verdict, bool charged)
{
    if (!is_failure(verdict))
        return false;
    if (charged)
        return (verdict == VERDICT_UNKNOWN || x->reply.status == 408) && may_pay_twice(x);
    return !is_late_timeout(x);
}

void exchange_try_begins(struct edge_exchange *x)
{
    const struct edge_route *route = x->request.route;
    const bool amended = exchange_was_amended(x);
    x->plan.tries++;
    exchange_note_losses(x, amended);
    if (x->betas.any_out)
        x->plan.dropped = x->betas.dropped;
    memcpy(x->plan.ran, x->request.call.model, sizeof x->plan.ran);
    if (!tests_target(x))
        return;
    edge_metrics_target(x->ctx->metrics, route, EDGE_TARGET_TRIED);
    if (x->plan.tries - x->plan.n_amended > 1 && !amended && x->plan.repeat_at_ms == 0)
        edge_metrics_target(x->ctx->metrics, route, EDGE_TARGET_TOOK_OVER);
    edge_breaker_sent(route->breaker, uv_now(x->ctx->loop));
}

/* A model may think for many minutes before its headers. But with retry_unknown, the operator has
 * chosen to pay twice rather than wait, so the timeout of other requests applies. */
void exchange_watch_headers(struct edge_exchange *x)
{
    struct fetch_call *up = x->reply.fetch;
    if (x->state != EX_FORWARD || !x->request.call.stream || up->timed_out || !may_pay_twice(x))
        return;
    if (fetch_silent_ms(up) >= x->request.route->provider->server.first_byte_timeout_ms &&
        exchange_may_retry(x)) {
        up->timed_out = true;
        (void)snprintf(up->why, sizeof up->why, "no answer in time");
    }
}

bool exchange_try_is_late(struct edge_exchange *x)
{
    const enum verdict verdict = verdict_of(x);
    tell_breaker(x, verdict);
    return wants_retry(x, verdict, true) && exchange_may_retry(x);
}

/* Returns whether the try has ended with an error of the provider that the client has not seen. */
static bool is_refused(const struct edge_exchange *x)
{
    const struct exchange_reply *r = &x->reply;
    return (r->mode == RELAY_ERROR || (r->meter.failed && !r->began)) && !x->client_gone &&
           !x->plan.ended;
}

struct refusal {
    int status; /* An error that came with status 200 counts as 400. */
    bool charged;
    char words[EDGE_WORDS_BYTES];
};

/* Without a bound, a call must hold the model's longest answer. Returns whether a raised bound has
 * an optional part that falls short of that answer, or whether that answer is unknown. */
static bool needs_bound_for_hold(const struct edge_exchange *x)
{
    const struct edge_bound *b = &x->money.bound;
    if (b->default_output == 0 || !b->optional.applies)
        return false;
    const struct edge_price *price = edge_prices_find(x->ctx->prices, b->price_model);
    if (price == NULL)
        return true;
    const int64_t longest = price->max_output > 0 ? price->max_output : price->max_input;
    return longest == 0 || b->max_output < longest;
}

static const char *use_default_bound(struct edge_exchange *x, struct edge_amends *amends)
{
    *amends = x->request.call.amends;
    amends->lower_bound = x->money.bound.default_output;
    x->plan.n_repaired++; /* The default bound may need all the amendments that are left. */
    return "the default output bound";
}

/* Changes what the edge has added. Returns a text for the log, or NULL if that cannot help. */
static const char *change_additions(struct edge_exchange *x, const struct refusal *r,
                                    struct edge_amends *amends)
{
    struct edge_call *call = &x->request.call;
    const char *text = x->reply.mode == RELAY_STREAM ? r->words : exchange_error_text(x);
    struct edge_error error;
    if (x->plan.n_amended - x->plan.n_repaired == EDGE_AMENDS_MAX ||
        (edge_amend_reads_body(r->status, text) && !edge_call_reopen(call, &error)))
        return NULL;
    if (exchange_refuses_raised_bound(x, r->status, r->words, exchange_may_retry(x)))
        return use_default_bound(x, amends);
    const char *change =
        edge_call_amend(call, x->request.route, x->money.bound.max_output, r->status, text, amends);
    const bool exceeds_window = amends->no_bound && !amends->endless;
    if (exceeds_window && needs_bound_for_hold(x))
        return use_default_bound(x, amends);
    if (change != NULL)
        exchange_note_chat_hints(x, r->words, amends);
    return change;
}

static const char *find_change(struct edge_exchange *x, const struct refusal *r,
                               struct edge_amends *amends)
{
    const bool may_repair = !r->charged && x->plan.n_repaired < EXCHANGE_REPAIRS_MAX;
    const char *change = NULL;
    if (may_repair && r->status == 400 &&
        edge_betas_learn(&x->betas, exchange_error_text(x), &amends->refused))
        change = "without a beta or its field";
    else if (may_repair && (r->status == 400 || r->status == 422))
        change = exchange_repair_schemas(x, r->words, amends); /* Its error may quote any name. */
    if (change == NULL && may_repair)
        change = exchange_repair_reasoning(x, r->words, amends);
    if (change == NULL && may_repair)
        change = exchange_repair_roles(x, r->words, amends);
    if (change == NULL && may_repair)
        change = exchange_repair_api(x, r->words, amends);
    if (change == NULL) {
        change = change_additions(x, r, amends);
        if (change != NULL || !may_repair)
            return change;
        change = exchange_repair_hint(x, r->words, amends);
    }
    if (change == NULL)
        change = exchange_repair_attachments(x, r->words, amends);
    if (change == NULL && exchange_doubts_raised_bound(x, r->status, r->words)) {
        amends->lower_bound = x->money.bound.default_output;
        change = "the default output bound";
    }
    if (change != NULL)
        x->plan.n_repaired++;
    return change;
}

/* Whether the same target is to get an amended request. */
static bool amend(struct edge_exchange *x, const struct refusal *r)
{
    struct edge_call *call = &x->request.call;
    struct exchange_plan *plan = &x->plan;
    struct edge_amends amends = call->amends;
    if (!exchange_was_amended(x)) {
        plan->lessons.n = 0;
        plan->bound_is_too_high = false;
    }
    const char *change = find_change(x, r, &amends);
    edge_call_close(call);
    if (change == NULL)
        return false;
    base_log_seldom(BASE_LOG_INFO, "request_amended", x->request.route->provider->name,
                    BASE_S("model", call->model), BASE_I("status", x->reply.status),
                    BASE_S("next_try", change), NULL);
    if (amends.lower_bound != call->amends.lower_bound)
        plan->bound_is_too_high = exchange_finds_bound_too_high(x, r->status, r->words);
    plan->amends = amends;
    plan->amended = exchange_target_mark(x);
    plan->n_amended++;
    plan->again = true;
    return true;
}

/* The target cannot read an encrypted compaction, and the one that can has failed. This case has an
 * error of its own, which tells the client that a retry can help. */
static void explain_compaction(struct edge_exchange *x)
{
    const struct edge_call *call = &x->request.call;
    if (!exchange_follows_outage(x) || !edge_text_has(call->body, call->body_len, "\"compaction"))
        return;
    exchange_forget_outage(x);
    exchange_fail(x, 502, "provider_error", "provider_unreachable",
                  "A provider has failed, and the next one cannot read the encrypted content of "
                  "this conversation. Try again.");
    x->finish = FINISH_ERROR;
}

/* The target lacks the call's API. It is not passed over, because it can still get a chat. */
static void plan_translation(struct edge_exchange *x)
{
    struct exchange_plan *plan = &x->plan;
    base_log_seldom(BASE_LOG_INFO, "request_amended", x->request.route->provider->name,
                    BASE_S("model", x->request.call.model), BASE_I("status", x->reply.status),
                    BASE_S("next_try", "as a chat, if no other target serves it"), NULL);
    plan->again = true;
    if (exchange_has_other_target(x)) {
        plan->moves = true;
        plan->n_limited++;
    } else {
        plan->n_amended++;
        plan->n_repaired++;
    }
}

/* OpenRouter refuses an image for a text model with 404, Cerebras with 403, and llama.cpp with 500.
 * These statuses fail over, and the next target may read the image. So only the last one is repaired. */
static bool ends_at_attachment(const struct edge_exchange *x, const struct refusal *r)
{
    const struct edge_attachment_refusal refusal = edge_attachments_refused(r->words);
    return refusal.sorts != 0 && refusal.is_unsupported && !exchange_may_retry(x);
}

/* Corrects the verdict by the words of the provider's error. Returns whether the call is amended. */
static bool weigh_refusal(struct edge_exchange *x, bool charged, enum verdict *verdict)
{
    struct refusal r = {.status = 400, .charged = charged};
    if (x->reply.mode == RELAY_ERROR)
        r.status = x->reply.status;
    edge_error_words(error_body(x), r.words);
    if (charged)
        return *verdict == VERDICT_NONE && x->reply.meter.billed_error && amend(x, &r);
    if (exchange_refuses_raised_bound(x, r.status, r.words, exchange_may_retry(x)) &&
        amend(x, &r)) {
        *verdict = VERDICT_NONE;
        return true;
    }
    const enum edge_cause cause = edge_cause_of(r.status, r.words);
    const bool sealed = (r.status == 400 || r.status == 404) && edge_seals_are_refused(r.words);
    const bool elsewhere = cause == EDGE_CAUSE_CAPACITY || cause == EDGE_CAUSE_RETIRED;
    if (!sealed && exchange_note_missing_api(x)) {
        plan_translation(x);
        return true;
    }
    if (sealed)
        *verdict = VERDICT_NONE;
    else if (*verdict == VERDICT_NONE && elsewhere && exchange_has_other_target(x))
        *verdict = VERDICT_NOT_HERE;
    else if (r.status == 404 && exchange_needs_response(x, r.words) &&
             !exchange_has_other_target(x))
        *verdict = VERDICT_NONE;
    if ((*verdict == VERDICT_NONE || ends_at_attachment(x, &r)) && amend(x, &r)) {
        *verdict = VERDICT_NONE;
        return true;
    }
    if (sealed || (cause == EDGE_CAUSE_WINDOW && exchange_seek_larger_model(x)))
        *verdict = VERDICT_NOT_HERE;
    if (*verdict == VERDICT_NONE && (exchange_follows_outage(x) || exchange_seek_paused_target(x)))
        *verdict = VERDICT_NOT_HERE; /* The request may be right for another target. */
    if (sealed)
        explain_compaction(x);
    if (cause == EDGE_CAUSE_CAPACITY || cause == EDGE_CAUSE_WINDOW)
        x->plan.n_limited++;
    return false;
}

/* The target has failed, and no other one gets the call. A model with one target skips nothing. */
static void skip_failover(struct edge_exchange *x, enum verdict verdict, bool charged)
{
    if (x->client_gone || x->plan.ended || !tests_target(x))
        return;
    if (!exchange_has_other_target(x)) {
        exchange_skip_unsuited(x);
        return;
    }
    const enum edge_skip_reason reason = x->reply.began ? EDGE_SKIP_too_late
                                         : wants_retry(x, verdict, charged) ? EDGE_SKIP_too_many_tries
                                         : charged ? EDGE_SKIP_may_be_billed
                                                   : EDGE_SKIP_too_late;
    exchange_skip(x, EDGE_SKIPPED_FAILOVER, reason, x->request.call.model);
}

/* Returns whether the call is repeated, because the early status 200 hides an unbilled error that
 * may pass. */
static bool plan_repeat(struct edge_exchange *x, enum verdict verdict, bool charged)
{
    const bool is_hidden = x->head.sent && !x->reply.began && !x->client_gone;
    const bool may_pass = verdict == VERDICT_FAILED &&
                          x->reply.failure != PROTO_FAILURE_no_credit &&
                          x->reply.failure != PROTO_FAILURE_key_refused && !exchange_is_blocked(x);
    if (!is_hidden || !may_pass || charged || is_timeout(x) || x->plan.ended ||
        x->plan.repeat_at_ms != 0)
        return false;
    const uint64_t pause_ms = MAX(asked_wait_ms(x), REPEAT_PAUSE_MS);
    x->plan.repeat_at_ms = uv_now(x->ctx->loop) + pause_ms;
    x->plan.again = true;
    return true;
}

/* Returns whether a fallback has ended the try with an error that clients do not retry. A billed
 * error stays, because a retry could be billed again. */
static bool gives_way(const struct edge_exchange *x, enum verdict verdict, bool charged)
{
    const bool may_pass = verdict == VERDICT_FAILED && x->reply.failure != PROTO_FAILURE_no_credit;
    return is_refused(x) && !charged && !may_pass && exchange_follows_outage(x);
}

void exchange_try_ends(struct edge_exchange *x, bool settles)
{
    /* A doubtful error is settled, but only a late timeout keeps the call from another try. */
    const bool is_doubtful =
        edge_end_is_doubtful_error(x->money.end) && x->reply.meter.text_bytes == 0;
    const bool charged = settles && (!is_doubtful || is_late_timeout(x));
    enum verdict verdict = verdict_of(x);
    if (verdict != VERDICT_GOOD)
        x->reply.failure = exchange_failure_of(x);
    const bool again = is_refused(x) && weigh_refusal(x, charged, &verdict);
    tell_breaker(x, verdict);
    if ((settles || is_timeout(x)) && !edge_bound_is_free(&x->money.bound))
        x->plan.may_be_billed = true;
    const bool failed = is_failure(verdict);
    x->plan.failed |= failed;
    x->reply.gives_way = gives_way(x, verdict, charged);
    if (x->reply.gives_way)
        x->finish = FINISH_ERROR; /* Its events must not reach the client. */
    const bool goes_on = again || (wants_retry(x, verdict, charged) && exchange_may_retry(x));
    if (!goes_on && !plan_repeat(x, verdict, charged)) {
        if (failed)
            skip_failover(x, verdict, charged);
        return;
    }
    struct exchange_failure *f = x->plan.failure = malloc(sizeof *f);
    if (f == NULL)
        return;
    /* The events of a stream that has not begun are in x->reply.answer. */
    const bool relayed = x->finish == FINISH_ANSWER || x->finish == FINISH_STREAM;
    *f = (struct exchange_failure){x->reserve.id, relayed ? FINISH_ANSWER : FINISH_ERROR, x->error};
    if (failed && verdict != VERDICT_NOT_HERE)
        exchange_keep_outage(x);
    x->finish = FINISH_ERROR;
    /* The settled try has the Idempotency-Key, and keeps repeats away. The next one needs another. */
    if (settles && !proto_hash_none(&x->request.idempotency))
        x->request.idempotency.b[0]++;
    x->reserve.stale_until_ms = 0;
}

/* After a hold has ended, only the action `retry` leaves the machine in this state. */
bool exchange_tries_again(const struct edge_exchange *x)
{
    return x->money.state == EDGE_IS_sizing && !x->client_gone && !x->plan.ended;
}

void exchange_close_reply(struct exchange_reply *reply)
{
    CHECK(reply->fetch == NULL && reply->translator == NULL);
    edge_sse_close(&reply->sse);
    edge_chunks_close(&reply->chunks);
    base_buf_close(&reply->frames.held);
    base_buf_close(&reply->out);
    base_buf_close(&reply->answer);
    base_buf_close(&reply->review.events);
}

void exchange_new_hold(struct edge_exchange *x)
{
    if (x->plan.failure != NULL)
        x->failed_hold = x->hold;
    x->plan.charged_nanos += x->hold.charged_nanos;
    x->hold = (struct exchange_hold){.open = true};
}

void exchange_new_try(struct edge_exchange *x)
{
    free(x->plan.failure);
    x->plan.failure = NULL;
    if (x->plan.tries > 0) { /* Otherwise it is still empty. */
        exchange_close_reply(&x->reply);
        x->reply = (struct exchange_reply){0};
    }
    base_buf_init(&x->reply.answer, EDGE_ANSWER_MAX);
}

void exchange_recall_failure(struct edge_exchange *x)
{
    const struct exchange_failure *f = x->plan.failure;
    if (f == NULL)
        return;
    exchange_skip_target(x);
    x->reserve.id = f->hold;
    x->finish = f->finish;
    (void)exchange_record_error(x, &f->error);
}
