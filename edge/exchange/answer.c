/* SPDX-License-Identifier: Apache-2.0
 * What the client gets at the end: the answer or the error, what the call cost, and the receipt.
 */
#include "edge/exchange/answer.h"

#include "edge/dialect/transcription.h"
#include "edge/exchange/exchange_state.h"
#include "edge/exchange/failover/client_retry.h"
#include "edge/exchange/reply/early_end.h"
#include "edge/exchange/reply/form.h"
#include "edge/exchange/reply/late_answer.h"
#include "edge/exchange/reply/shortened.h"
#include "edge/exchange/report.h"
#include "edge/exchange/retry.h"
#include "proto/http/response.h"
#include "proto/rules/money.h"

#include <stdio.h>

enum { RECEIPT_BYTES = 128, FIELDS_MAX = 29 + EXCHANGE_LIMIT_FIELDS, CUT_DELAY_MS = 500 };

/* The header fields of an answer, and the texts that they point to. */
struct head {
    struct http_header field[FIELDS_MAX];
    size_t n;
    char cost[PROTO_MONEY_TEXT_MAX], receipt[RECEIPT_BYTES], hold[PROTO_UUID_TEXT]; /* "": none */
    char retry_after[16], max_output[EXCHANGE_NUMBER_TEXT], held[PROTO_MONEY_TEXT_MAX];
    char comment[512]; /* It tells the charge at the end of a stream. */
    struct exchange_limit_fields limits;
    struct exchange_notices notices;
    const char *settlement; /* why there is no cost; NULL: there is one */
};

/* Leaves the field out if its value is empty. */
static void add(struct head *h, const char *name, const char *value)
{
    if (value != NULL && *value != '\0' && h->n < FIELDS_MAX)
        h->field[h->n++] = (struct http_header){name, value};
}

static void write_charge(const struct edge_exchange *x, struct head *h)
{
    const int64_t charged_nanos = x->plan.charged_nanos + x->hold.charged_nanos;
    if (x->hold.pending)
        h->settlement = "pending";
    else if (x->hold.decided && x->hold.code != PROTO_OK)
        h->settlement = proto_code_type(x->hold.code);
    else if (charged_nanos == 0)
        snprintf(h->cost, sizeof h->cost, "0");
    else
        proto_money_print(charged_nanos, h->cost);
    if (x->hold.decided && x->hold.code == PROTO_OK) {
        struct proto_text t = proto_text_over(h->receipt, sizeof h->receipt);
        proto_text_uint(&t, x->hold.index);
        proto_text_put(&t, ":");
        proto_text_uint(&t, x->hold.ordinal);
        proto_text_put(&t, ":");
        proto_text_hex(&t, x->hold.chain.b, sizeof x->hold.chain.b);
    }
    if (!proto_uuid_none(&x->org)) /* there was a hold */
        proto_uuid_print(&x->reserve.id, h->hold);
}

static void write_comment(const struct edge_exchange *x, struct head *h)
{
    const char *end = edge_sse_comment_end(&x->reply.sse);
    if (x->request.call.dialect->no_comments)
        return;
    if (h->settlement == NULL)
        snprintf(h->comment, sizeof h->comment, ": holdfast cost=%s receipt=%s%s", h->cost,
                 h->receipt, end);
    else
        snprintf(h->comment, sizeof h->comment, ": holdfast settlement=%s hold=%s%s", h->settlement,
                 h->hold, end);
}

/* Like the other headers of the admin API, these do not follow header_prefix. */
static void add_trial(const struct edge_exchange *x, struct head *h)
{
    proto_money_print(x->hold.granted_nanos, h->held);
    add(h, "x-holdfast-held", h->held);
    if (x->request.route != NULL)
        add(h, "x-holdfast-provider", x->request.route->provider->name);
}

static void add_charge(const struct edge_exchange *x, struct head *h)
{
    const struct edge_field_names *names = &x->ctx->config->fields;
    add(h, names->cost, h->cost);
    add(h, names->receipt, h->receipt);
    add(h, names->hold, h->hold);
    add(h, names->settlement, h->settlement);
    if (x->is_trial && x->plan.tries > 0)
        add_trial(x, h);
    exchange_notices(x, exchange_guard_field(x), &h->notices);
    for (size_t i = 0; i < h->notices.n; i++)
        add(h, h->notices.e[i].name, h->notices.e[i].value);
}

static void add_limits(const struct edge_exchange *x, int status, struct head *h)
{
    exchange_limit_fields(x, status, &h->limits);
    for (uint32_t i = 0; i < h->limits.n; i++)
        add(h, h->limits.e[i].name, h->limits.e[i].value);
}

static bool forbids_retry(const struct edge_exchange *x)
{
    return x->plan.may_be_billed && !exchange_client_may_retry(x);
}

/* The SDKs show the request id of an error. */
static void answer_error(struct edge_exchange *x, struct head *h)
{
    char body[EDGE_ERROR_BODY], request_id[PROTO_UUID_TEXT] = "";
    const struct proto_uuid id = exchange_report_refusal(x);
    struct edge_error error = x->error;
    const struct edge_error *e = &error;
    if (!proto_uuid_none(&id))
        proto_uuid_print(&id, request_id);
    edge_key_advise(x->ctx->config, x->request.http, &error);
    add(h, "content-type", "application/json");
    add(h, x->request.call.dialect->request_id, request_id);
    add(h, "x-should-retry", forbids_retry(x) ? "false" : edge_error_should_retry(e));
    if (e->retry_after_s > 0)
        snprintf(h->retry_after, sizeof h->retry_after, "%u", e->retry_after_s);
    add(h, "retry-after", h->retry_after);
    add(h, "www-authenticate", e->status == 401 ? "Bearer" : NULL);
    add_charge(x, h);
    add_limits(x, e->status, h);
    error.status = exchange_status_of_body(x);
    const size_t n = x->request.call.dialect->error(e, body, sizeof body);
    struct base_buf whole = {0};
    if (x->reply.at_bound)
        add(h, x->ctx->config->fields.max_output, exchange_own_bound(x, h->max_output));
    if (x->reply.at_bound &&
        exchange_write_partial(x, (struct proto_str){body, (uint32_t)n}, &whole))
        http_reply_buf(x->request.http, x->error.status, h->field, h->n, &whole);
    else
        http_reply(x->request.http, x->error.status, h->field, h->n, body, n);
    base_buf_close(&whole);
}

static void answer_whole(struct edge_exchange *x, struct head *h, bool has_events)
{
    if (has_events) { /* The headers tell the charge too, so a lack of memory loses nothing. */
        write_comment(x, h);
        (void)edge_buf_put(&x->reply.answer, h->comment);
    }
    const bool plain =
        x->reply.mode != RELAY_ERROR && edge_transcript_unwrap(&x->request.call, &x->reply.answer);
    add(h, "content-type", plain ? EDGE_TRANSCRIPT_TYPE : x->reply.content_type);
    const bool has_id = x->reply.request_id[0] != '\0';
    add(h, x->request.call.dialect->request_id, has_id ? x->reply.request_id : h->hold);
    add(h, "retry-after", x->reply.retry_after);
    if (x->reply.mode == RELAY_ERROR)
        add(h, "x-should-retry", forbids_retry(x) ? "false" : NULL);
    else
        add(h, x->ctx->config->fields.max_output, exchange_own_bound(x, h->max_output));
    add_charge(x, h);
    add_limits(x, x->reply.status, h);
    http_reply_buf(x->request.http, x->reply.status, h->field, h->n, &x->reply.answer);
}

/* Waits before a repeat, or before a connection is cut. If text and cut come together, Cline can
 * miss the text. Then it repeats the call. */
enum exchange_state exchange_delay(struct edge_exchange *x)
{
    if (x->request.http == NULL || x->client_gone || x->plan.ended)
        return EX_DONE;
    if (exchange_tries_again(x)) {
        x->until_ms = x->plan.repeat_at_ms;
        return EX_DELAY;
    }
    if (!exchange_signal_aborts(exchange_signal_of(x)))
        return x->error.has_credit ? EX_TOPUP : EX_DONE;
    exchange_write_notice(x);
    x->until_ms = uv_now(x->ctx->loop) + CUT_DELAY_MS;
    return EX_DELAY;
}

/* The head was sent before the charge was known. So the charge follows in a comment, which clients
 * ignore, and in trailers. */
static void end_stream(struct edge_exchange *x, struct head *h)
{
    const bool early = x->finish == FINISH_BROKEN || x->finish == FINISH_CUT;
    const bool aborts = early && !exchange_write_early_end(x);
    const struct edge_field_names *names = &x->ctx->config->fields;
    write_comment(x, h);
    http_write(x->request.http, h->comment, strlen(h->comment));
    if (aborts) {
        http_abort(x->request.http);
        return;
    }
    add(h, names->cost, h->cost);
    add(h, names->receipt, h->receipt);
    http_end(x->request.http, h->field, h->n);
}

static void count(const struct edge_exchange *x)
{
    struct edge_metrics *m = x->ctx->metrics;
    bool relayed_error = x->finish == FINISH_ANSWER && x->reply.status >= 400;
    exchange_count_skips(x);
    if (x->finish == FINISH_ERROR || x->finish == FINISH_CUT)
        edge_metrics_ceiling(m, x->error.ceiling);
    if (x->finish == FINISH_ERROR)
        edge_metrics_answer(m, x->error.status, x->error.type, x->error.code);
    else if (x->finish == FINISH_BROKEN || x->finish == FINISH_CUT)
        edge_metrics_answer(m, x->reply.status, x->error.type, x->error.code);
    else
        edge_metrics_answer(m, x->reply.status, relayed_error ? "provider_error" : NULL, "relayed");
}

void exchange_answer(struct edge_exchange *x)
{
    struct head h = {.n = 0};
    if (x->request.http == NULL)
        return;
    write_charge(x, &h);
    exchange_tell_cost(x, h.cost);
    exchange_refuse_shortened(x);
    const bool has_events = exchange_give_form(x);
    count(x);
    exchange_finish_in_stream(x);
    if (x->finish == FINISH_ERROR)
        answer_error(x, &h);
    else if (x->finish == FINISH_ANSWER)
        answer_whole(x, &h, has_events);
    else
        end_stream(x, &h);
    if (x->room.claim.borrowed > 0)
        exchange_pass_room(x);
    x->request.http = NULL;
}
