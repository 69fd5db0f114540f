/* SPDX-License-Identifier: Apache-2.0
 * The provider's answer on its way to the client, from its head to its end. A stream is passed on
 * as it comes, and paused while its client is slow. A whole answer is kept until the hold is
 * settled. What has to wait for moderators (review.c) is passed on after them.
 */
#include "edge/exchange/relay.h"

#include "edge/dialect/find.h"
#include "edge/dialect/hosts.h"
#include "edge/dialect/odd_error.h"
#include "edge/dialect/outline.h"
#include "edge/dialect/provider_error.h"
#include "edge/dialect/transcription.h"
#include "edge/exchange/exchange_state.h"
#include "edge/exchange/forward.h"
#include "edge/exchange/moderate.h"
#include "edge/exchange/note.h"
#include "edge/exchange/parting.h"
#include "edge/exchange/reply/early_end.h"
#include "edge/exchange/reply/form.h"
#include "edge/exchange/reply/no_answer.h"
#include "edge/exchange/reply/shortened.h"
#include "edge/exchange/size_notes.h"
#include "edge/exchange/stored.h"
#include "edge/exchange/translate.h"
#include "edge/exchange/withhold.h"
#include "edge/money/error.h"
#include "edge/target/cause.h"
#include "edge/target/errors.h"
#include "edge/translate/failure.h"
#include "proto/base/log.h"
#include "proto/base/shell.h"
#include "proto/base/web_page.h"
#include "proto/http/response.h"
#include "proto/http/server.h"
#include "proto/status/health.h"

#include <stdio.h>
#include <sys/param.h>

enum {
    DONE_GRACE_MS = 1000, /* from a stream's last event to the end of the provider's answer */
    WAIT_BYTES = 1 << 20, /* a stream that has shown nothing is passed on after so many bytes */
};

static void classify_error(struct edge_exchange *x, struct proto_str text)
{
    const int status = failure_status(x->reply.status, text);
    x->reply.meter.blames_request = status / 100 == 4 && status != 408;
    x->reply.meter.overloaded = edge_error_is_overload(x->reply.status, text);
}

/* Returns whether the provider bills the try for an error, which this answer or event may be. */
static bool meter_error(struct edge_exchange *x, struct proto_str text)
{
    struct edge_meter *meter = &x->reply.meter;
    if (x->reply.mode != RELAY_ERROR && !meter->failed)
        return meter->billed_error;
    if (x->reply.delay_ms == 0) /* A translation will drop that part of the error. */
        x->reply.delay_ms = edge_retry_delay_ms(text.p, text.n);
    if (x->reply.mode != RELAY_STREAM) /* In a stream, only the first error counts. */
        classify_error(x, text);
    if (edge_kind_bills_error(x->request.route->provider->kind, x->reply.status, text))
        meter->failed = meter->generated = meter->billed_error = true;
    return meter->billed_error;
}

/* Moves x->reply.out to the events that wait. False: the stream must not wait any longer. */
static bool keep_waiting(struct edge_exchange *x)
{
    const size_t n = base_buf_len(&x->reply.out);
    if (x->reply.meter.text_bytes > 0 || x->reply.meter.usage.seen ||
        base_buf_len(&x->reply.answer) + n > WAIT_BYTES ||
        (n > 0 && base_buf_add(&x->reply.answer, base_buf_at(&x->reply.out), n) < 0))
        return false;
    base_buf_clear(&x->reply.out);
    return true;
}

/* Passes x->reply.out on to the client. Returns how many bytes are queued for it. */
static size_t pass_guarded(struct edge_exchange *x, bool last)
{
    exchange_guard_events(x, last);
    x->reply.passed |= base_buf_len(&x->reply.out) > 0;
    if (x->reply.head_due_ms != 0 && !keep_waiting(x))
        exchange_open_stream(x);
    if (!x->reply.began) /* The events wait, or the client takes none. */
        base_buf_clear(&x->reply.out);
    size_t queued = exchange_keep_tail(x, &x->reply.out);
    if (x->request.http != NULL && base_buf_len(&x->reply.out) > 0) {
        queued =
            http_write(x->request.http, base_buf_at(&x->reply.out), base_buf_len(&x->reply.out));
        x->head.written_ms = uv_now(x->ctx->loop);
    }
    base_buf_close(&x->reply.out); /* the next event of any stream gets this warm memory */
    return queued;
}

static size_t pass_out(struct edge_exchange *x, bool last)
{
    if (exchange_lingers(x) && exchange_guard_refuses(x)) { /* Only the report is of use now. */
        base_buf_clear(&x->reply.out);
        return 0;
    }
    exchange_keep_events(x);
    return pass_guarded(x, last);
}

/* ---- the end ---- */

static void fail(struct edge_exchange *x, const char *code, const char *message)
{
    exchange_fail(x, 502, "provider_error", code, message);
    base_log_seldom(BASE_LOG_WARN, code, x->request.route->provider->name,
                    BASE_I("status", x->reply.fetch->status),
                    BASE_S("path", x->upstream->upstream_path), NULL);
}

static void note_error_time(struct edge_exchange *x)
{
    x->reply.error_after_ms = uv_now(x->ctx->loop) - x->reply.output.sent_ms;
}

/* Returns an event about the end of the provider's answer, with what its error tells. */
static struct edge_event end_event(struct edge_exchange *x, enum edge_event_kind kind)
{
    struct exchange_reply *r = &x->reply;
    struct edge_event event = {.kind = kind, .end.error.status = r->error_status};
    if (r->mode == RELAY_ANSWER && r->meter.failed)
        note_error_time(x);
    if (r->mode == RELAY_ERROR)
        event.end.error.has_providers_format =
            edge_error_has_providers_format(edge_buf_str(&r->answer));
    return event;
}

/* What was generated is charged all the same. */
static void end_if_refused(struct edge_exchange *x)
{
    if (!exchange_guard_refuses(x))
        return;
    (void)exchange_record_error(x, &x->guard->is.error);
    x->reply.at_bound = false; /* The guard has ended the answer before its bound did. */
    /* A moderator that is away has not filtered anything. */
    const bool filtered = x->request.call.dialect->cut != NULL && x->error.status != 503;
    x->finish = !x->reply.began ? FINISH_ERROR : filtered ? FINISH_CUT : FINISH_BROKEN;
}

enum exchange_state exchange_pass_reviewed(struct edge_exchange *x)
{
    if (exchange_free_events(x))
        pass_guarded(x, x->finish == FINISH_STREAM || (x->reply.at_bound && x->reply.whole));
    else if (x->reply.mode != RELAY_STREAM && !exchange_guard_refuses(x))
        (void)exchange_guard_answer(x);
    if (x->reply.began)
        exchange_pass_room(x);
    end_if_refused(x);
    return EX_SETTLE;
}

/* The translation of a chat does not end at a [DONE] that follows half an answer. */
static bool is_half_translated(const struct exchange_reply *r)
{
    return r->translator != NULL && !edge_translator_ended(r->translator);
}

/* The provider has billed such a stream, and would send the same form again. */
static void refuse_stream(struct edge_exchange *x)
{
    if (x->finish == FINISH_STREAM && x->reply.meter.failed) {
        fail(x, "provider_answer_broken", "The provider has answered with an error event.");
    } else if (x->finish == FINISH_STREAM) {
        fail(x, "provider_answer_broken",
             "The provider has answered with a stream, which the request did not ask for.");
        struct edge_error error = x->error;
        error.no_retry = true;
        (void)exchange_record_error(x, &error);
    }
    x->finish = FINISH_ERROR;
}

static enum exchange_state settle(struct edge_exchange *x, bool whole, enum exchange_finish finish)
{
    const struct edge_event event = end_event(x, EDGE_ON_ended);
    const enum edge_action_kind action = exchange_tell(x, &event).kind;
    x->reply.whole =
        whole && !x->reply.meter.opens && !edge_answer_hides_output(&x->reply.meter, x->money.end);
    x->finish = finish;
    if (finish == FINISH_STREAM && is_half_translated(&x->reply))
        x->finish = FINISH_BROKEN;
    if (x->reply.mode == RELAY_STREAM && !exchange_takes_events(x))
        refuse_stream(x);
    if (action == EDGE_DO_release && exchange_free_events(x)) /* they have only an error */
        pass_guarded(x, true);
    exchange_judge_end(x);
    end_if_refused(x);
    return exchange_state_for(x, action);
}

/* Some providers tell the cost of the call in a header field (F8). */
static void read_cost_field(struct edge_exchange *x)
{
    const struct edge_provider *provider = x->request.route->provider;
    const char *cost = fetch_field(x->reply.fetch, provider->cost_header);
    struct edge_usage *usage = &x->reply.meter.usage;
    if (cost != NULL && provider->trust_cost)
        edge_usage_take_cost(usage, cost);
}

/* Counts the text that came and was not read: in an event that is not complete, or in a body that we
 * do not read to its end. All of an event that is too long counts as text. */
static void count_rest(struct edge_exchange *x)
{
    struct exchange_reply *r = &x->reply;
    const struct proto_str rest =
        r->mode == RELAY_STREAM ? edge_sse_unfinished(&r->sse) : edge_buf_str(&r->answer);
    edge_meter_broken(&r->meter, rest.p, rest.n);
    if (r->mode != RELAY_STREAM)
        return;
    if (r->translator != NULL)
        edge_translator_count_rest(r->translator);
    else
        r->meter.text_bytes += (int64_t)r->sse.unjudged;
    read_cost_field(x);
}

enum exchange_state exchange_stop_for(struct edge_exchange *x, enum edge_provider_end cause)
{
    bool sent = x->reply.fetch->end == FETCH_COMPLETE || fetch_was_sent(x->reply.fetch);
    bool relays = x->state == EX_RELAY;
    struct edge_event event = end_event(x, EDGE_ON_closed);
    event.end.cause = cause;
    event.end.was_open = x->reply.fetch->end == FETCH_RUNNING;
    event.end.was_unsent = !sent;
    (void)exchange_tell(x, &event);
    x->finish = x->reply.began ? FINISH_BROKEN : FINISH_ERROR;
    if (x->reply.meter.done)
        x->finish = FINISH_STREAM; /* only the end of the provider's answer was missing */
    if (x->error.status == 0)
        exchange_fail(x, 502, "provider_error", "provider_stopped",
                      "The call to the provider was stopped.");
    if (relays)
        count_rest(x);
    if (sent && !(relays && x->reply.mode == RELAY_ERROR))
        return settle(x, x->reply.meter.done, x->finish);
    event.kind = EDGE_ON_ended;
    return exchange_report(x, &event);
}

enum exchange_state exchange_stop(struct edge_exchange *x)
{
    return exchange_stop_for(x, EDGE_PROVIDER_OWN_END);
}

static enum exchange_state cut_for(struct edge_exchange *x, enum edge_provider_end cause)
{
    edge_metrics_hold(x->ctx->metrics, EDGE_HOLD_CUT);
    enum exchange_state next = exchange_stop_for(x, cause);
    if (x->finish == FINISH_BROKEN && !x->reply.sse.passing)
        x->finish = FINISH_CUT;
    return next;
}

enum exchange_state exchange_cut(struct edge_exchange *x)
{
    return cut_for(x, EDGE_PROVIDER_OWN_END);
}

/* The answer lacks its end. After a pause of the loop, libcurl can notice a timeout before the sweep. */
static void fail_unfinished(struct edge_exchange *x, const char *code, const char *message)
{
    fail(x, code, message);
    if (x->reply.fetch->timed_out)
        exchange_blame_timeout(x);
}

/* Ends an answer that contains the gateway's own key. */
static bool withhold(struct edge_exchange *x, struct base_buf *bytes)
{
    if (!exchange_shows_key(x, bytes))
        return false;
    base_buf_clear(bytes);
    fail(x, "provider_answer_withheld",
         "The provider's answer is withheld: it contains the gateway's own API key.");
    return true;
}

/* An event that was too long to be read may have been the last one. */
static bool has_end(const struct exchange_reply *r)
{
    const bool ends_unread = r->sse.unjudged > r->unjudged_before && !r->sse.passing;
    return r->translator != NULL || ends_unread || edge_meter_has_end(&r->meter);
}

/* Passes on an event that lacks its blank line. False: it is lost or withheld. */
static bool pass_rest(struct edge_exchange *x)
{
    struct exchange_reply *r = &x->reply;
    const bool has_data = edge_sse_unfinished(&r->sse).n > 0;
    int rc = edge_sse_finish(&r->sse, &r->out);
    const struct proto_str rest = edge_buf_str(&r->out);
    if (rc == 0 && rest.n > 0) { /* Our closing comment must not join the event. */
        const bool lacks_one = r->sse.has_id && rest.p[rest.n - 1] == '\n';
        rc = base_buf_add(&r->out, "\n\n", lacks_one ? 1 : 2);
    }
    const bool ok = rc == 0 && !withhold(x, &r->out);
    /* A client that fails at half an event would not read the error behind it. */
    if (has_data && !has_end(r))
        base_buf_clear(&r->out);
    if (ok)
        pass_out(x, true);
    base_buf_clear(&r->out);
    return ok;
}

static enum exchange_state end_without_answer(struct edge_exchange *x)
{
    const char *message = exchange_reject_reply(x);
    fail(x, "provider_answer_broken", message);
    note_error_time(x);
    const struct edge_event event = end_event(x, EDGE_ON_ended);
    x->finish = x->reply.began ? FINISH_BROKEN : FINISH_ERROR;
    return exchange_report(x, &event);
}

static enum exchange_state end_stream(struct edge_exchange *x)
{
    struct exchange_reply *r = &x->reply;
    const bool complete = r->fetch->end == FETCH_COMPLETE;
    const bool in_order = complete && !is_half_translated(r);
    const bool passed = in_order && pass_rest(x);
    count_rest(x);
    if (complete && exchange_lacks_answer(x))
        return end_without_answer(x);
    if (complete && exchange_has_only_usage(x))
        r->defect = REPLY_UNUSABLE;
    if (!in_order || (passed && !has_end(r))) {
        fail_unfinished(x, "provider_stream_broken", "The provider's stream broke off.");
        if (complete && r->defect == REPLY_SOUND)
            r->defect = REPLY_NO_END;
    }
    if (r->meter.done || (passed && has_end(r)))
        return settle(x, true, FINISH_STREAM);
    /* A report that follows all the text still counts. */
    const bool reported = r->meter.usage.completion > 0 && r->reported_bytes == r->meter.text_bytes;
    return settle(x, passed && reported, FINISH_BROKEN);
}

/* Some providers answer with an error status and bill all the same: Groq's 400 json_validate_failed
 * brings the text that the model has generated, or an empty one in its place. */
static bool error_costs(struct edge_exchange *x)
{
    struct edge_meter m = {.usage.completion_is_all = x->reply.meter.usage.completion_is_all};
    size_t n = base_buf_len(&x->reply.answer);
    x->upstream->answer(&x->request.call, &m, n > 0 ? base_buf_at(&x->reply.answer) : "", n);
    if (!m.usage.seen && m.usage.cost_nanos == 0 && !m.generated && !(m.failed && m.text_bytes > 0))
        return false;
    x->reply.meter = m;
    read_cost_field(x);
    return true;
}

/* OpenRouter's error is about a cap that the client has not set, so the edge names the setting. */
static bool explain_caps(struct edge_exchange *x)
{
    static const char *const words[] = {"max price", "max_price", NULL};
    const struct edge_call *call = &x->request.call;
    const bool is_clients_cap = call->parts.hosts.given && call->parts.hosts.max_input >= 0;
    if (x->reply.status != 404 || !edge_hosts_caps_all(call, x->request.route) || is_clients_cap ||
        !edge_text_mentions(exchange_error_text(x), words))
        return false;
    exchange_fail(x, 404, "invalid_request_error", "model_not_found",
                  "The provider has no host that serves this call at the price that is charged "
                  "for the model. The operator can allow more expensive hosts by raising the "
                  "route's price_factor. A fee for each request needs 'price set --per-request'.");
    return true;
}

/* A server that lacks an API does not say so, and clients take its 404 for a missing model. */
static bool explain_missing_api(struct edge_exchange *x)
{
    const struct edge_provider *provider = x->request.route->provider;
    if (!exchange_error_shows_missing_api(x))
        return false;
    const char *only = "chats", *dialect = "chat";
    if (x->request.call.amends.as_chat) { /* The chat has got a 404, too. */
        const bool lacks_messages = x->request.call.dialect->schema == EDGE_SCHEMA_MESSAGES;
        only = dialect = lacks_messages ? "responses" : "messages";
    }
    struct edge_error error;
    edge_error_set(&error, 404, "invalid_request_error", "dialect_not_served",
                   "The provider has answered 404 for %s, so it may lack this API. For the "
                   "operator: name all its APIs in the setting `dialects`, and the edge translates "
                   "such calls. If it has nothing but %s: holdfastctl provider set %s --set "
                   "dialects=%s --set translate=true",
                   exchange_first_api(x)->path, only, base_shell_word(provider->name).text,
                   dialect);
    (void)exchange_record_error(x, &error);
    return true;
}

static enum exchange_state end_error(struct edge_exchange *x, bool complete)
{
    bool is_billed = complete && error_costs(x);
    is_billed |= meter_error(x, edge_buf_str(&x->reply.answer));
    struct edge_event event = end_event(x, EDGE_ON_ended);
    event.end.error_is_billed = is_billed;
    const enum edge_action_kind action = exchange_tell(x, &event).kind;
    const bool costs = action != EDGE_DO_release;
    x->reply.whole = complete && !edge_answer_hides_output(&x->reply.meter, x->money.end);
    x->finish = FINISH_ERROR;
    const bool is_blocked = complete && exchange_is_blocked(x);
    (void)exchange_translate_answer(x); /* a proxy's error page is not translated */
    if (is_blocked)
        fail(x, "provider_misconfigured", "The call has failed: " BASE_WEB_PAGE_CAUSE ".");
    else if (complete && exchange_api_is_retired(x))
        fail(x, "provider_misconfigured",
             "The provider has retired this API. For the operator: " PROTO_HEALTH_RETIRED_ADVICE);
    else if (complete && exchange_blames_gateway(x)) /* the client cannot mend it */
        fail(x, "provider_misconfigured", "The provider did not accept the gateway's call.");
    else if (complete && !explain_caps(x) && !explain_missing_api(x) &&
             !withhold(x, &x->reply.answer) &&
             (!costs || exchange_keep_answer(x) || exchange_guard_answer(x)))
        x->finish = FINISH_ANSWER;
    else if (exchange_guard_refuses(x))
        (void)exchange_record_error(x, &x->guard->is.error);
    return exchange_state_for(x, action);
}

/* Meters a whole answer, and brings it into the client's API. False: it cannot be passed on. */
static bool read_answer(struct edge_exchange *x, struct edge_scanner *scanner)
{
    struct exchange_reply *r = &x->reply;
    (void)scanner;
    edge_outline_meter(x->upstream, &x->request.call, &r->meter, edge_buf_str(&r->answer));
    exchange_find_error(x);
    (void)meter_error(x, edge_buf_str(&r->answer));
    read_cost_field(x);
    exchange_seek_result_in_body(x);
    exchange_sign_answer(x);
    exchange_correct_answer(x);
    if (r->fetch->end != FETCH_COMPLETE || !exchange_translate_answer(x) ||
        !edge_transcript_wrap(&x->request.call, &r->answer) || !exchange_answer_fits(x))
        return false;
    r->shows_key = exchange_shows_key(x, &r->answer);
    return true;
}

static enum exchange_state settle_answer(struct edge_exchange *x, bool shown)
{
    const bool complete = x->reply.fetch->end == FETCH_COMPLETE;
    if (shown)
        return settle(x, complete, FINISH_ANSWER);
    return settle(x, complete, x->reply.began ? FINISH_BROKEN : FINISH_ERROR);
}

/* Applies the guardrails to a whole answer, on any thread and with that thread's scanner. */
static bool check_answer(struct edge_exchange *x, struct edge_scanner *scanner)
{
    x->guard->is.scanner = scanner;
    const bool ok = exchange_guard_answer(x);
    x->guard->is.scanner = x->ctx->scanner;
    return ok;
}

static enum exchange_state pass_answer(struct edge_exchange *x, bool readable)
{
    const bool complete = x->reply.fetch->end == FETCH_COMPLETE;
    if (exchange_lacks_answer(x) && (complete || exchange_answer_is_page(x)))
        return end_without_answer(x);
    if (complete && (!readable || exchange_has_only_usage(x)) && !x->reply.meter.off_schema &&
        !x->has_media)
        x->reply.defect = REPLY_UNUSABLE;
    exchange_sizes_publish(x);
    if (complete && !readable && x->reply.meter.off_schema)
        fail(x, "provider_answer_broken", EDGE_OFF_SCHEMA_MESSAGE);
    else if (complete && x->has_media)
        exchange_refuse_media(x);
    else if (complete && !readable && x->upstream != x->request.call.dialect)
        fail(x, "provider_answer_broken", "The provider's answer cannot be translated.");
    else if (complete && !readable)
        fail(x, "provider_answer_broken", "The provider's answer is no response of this API.");
    const bool locked =
        readable && edge_meter_shows_nothing(&x->reply.meter) && exchange_blames_account(x);
    if (locked)
        fail(x, "provider_misconfigured", "The provider did not accept the gateway's call.");
    bool shown = readable && !locked && !(x->reply.shows_key && withhold(x, &x->reply.answer));
    const struct edge_answer answer = exchange_shown(x);
    const bool is_charged = edge_answer_is_charged(&answer, false);
    if (!shown || (is_charged && exchange_keep_answer(x)) || !exchange_guards_answer(x))
        return settle_answer(x, shown);
    return exchange_aside(x, base_buf_len(&x->reply.answer), check_answer, settle_answer);
}

/* Status 424 says that the model has failed, so it counts as a failure of the target. */
static void read_as_bedrock(struct edge_exchange *x)
{
    struct exchange_reply *r = &x->reply;
    if (r->mode == RELAY_ERROR && x->request.route->provider->layout == EDGE_LAYOUT_BEDROCK) {
        r->status = r->status == 424 ? 502 : r->status;
        edge_bedrock_error(r->status, &r->answer);
    } else if (r->mode == RELAY_ANSWER && edge_bedrock_lacks_path(edge_buf_str(&r->answer))) {
        r->meter.failed = true;
        r->mode = r->began ? r->mode : RELAY_ERROR;
    }
}

static enum exchange_state end_answer(struct edge_exchange *x)
{
    const bool complete = x->reply.fetch->end == FETCH_COMPLETE;
    if (x->request.route->provider->kind->layout == EDGE_LAYOUT_BEDROCK)
        read_as_bedrock(x);
    if (!complete)
        fail_unfinished(x, "provider_answer_broken", "The provider's answer broke off.");
    if (x->reply.mode == RELAY_ERROR)
        return end_error(x, complete);
    return exchange_aside(x, base_buf_len(&x->reply.answer), read_answer, pass_answer);
}

/* ---- the bytes ---- */

/* OpenRouter names the host in its first chunk. A stream that has text before that names none. */
static void read_host(struct edge_exchange *x, const char *data, size_t n)
{
    const enum edge_host host = edge_hosts_named(data, n);
    if (host == EDGE_HOST_UNNAMED && x->reply.meter.text_bytes == 0)
        return;
    x->reply.host_known = true;
    (void)exchange_tell(
        x, &(struct edge_event){.kind = EDGE_ON_host, .host_cancels = host == EDGE_HOST_CANCELS});
}

/* This gets each event as the provider has sent it. */
static bool meter_event(void *arg, const char *data, size_t n)
{
    struct edge_exchange *x = arg;
    bool was_done = x->reply.meter.done;
    const bool had_failed = x->reply.meter.failed;
    const unsigned reports = x->reply.meter.usage.reports;
    const struct edge_call *call = &x->request.call;
    bool hidden = x->upstream->event(call, &x->reply.meter, data, n);
    const struct proto_str text = {data, (uint32_t)n};
    (void)meter_error(x, text);
    if (!x->reply.has_result) { /* The end of an empty stream would end the next try's, too. */
        exchange_seek_result_in_event(x, text);
        hidden |= (x->reply.meter.done || edge_is_done_mark(data, n)) && exchange_lacks_answer(x);
    }
    if (x->request.route->provider->stopping == EDGE_STOPS_BY_HOST && !x->reply.host_known &&
        call->stream)
        read_host(x, data, n);
    exchange_sign_event(x, data, n);
    if (x->reply.meter.done) /* The client may send its next call at once, to another edge. */
        exchange_sizes_publish(x);
    if (!hidden)
        x->reply.unjudged_before = x->reply.sse.unjudged;
    uint64_t now_ms = uv_now(x->ctx->loop);
    if (!had_failed) /* A translator may yet find an error in this event. */
        note_error_time(x);
    if (x->reply.meter.failed && !had_failed) {
        classify_error(x, text);
        x->reply.end_has_report = false;
    }
    if (x->reply.meter.usage.reports != reports) {
        x->reply.reported_bytes = x->reply.meter.text_bytes;
        x->reply.end_has_report = edge_meter_has_end(&x->reply.meter);
    }
    edge_output_meter(&x->reply.output, &x->reply.meter, now_ms);
    if (x->reply.meter.done && !was_done)
        x->until_ms = now_ms + DONE_GRACE_MS;
    return hidden;
}

/* Rewrites an error in an unusual format as the error events that SDKs recognize. */
static bool restate_error(struct edge_exchange *x, struct proto_str data)
{
    char id[PROTO_UUID_TEXT];
    /* A shortened message could end with a part of the key, which nobody would then find. */
    if (x->upstream != x->request.call.dialect ||
        edge_provider_key_in(x->request.route->provider, data.p, data.n))
        return false;
    proto_uuid_print(&x->reserve.id, id);
    return edge_odd_error_restate(&x->request.call, data, id, &x->reply.out);
}

/* An event on its way to the client. */
static bool on_event(void *arg, const char *data, size_t n)
{
    struct edge_exchange *x = arg;
    const bool had_failed = x->reply.meter.failed;
    const bool hidden = x->reply.translator == NULL && meter_event(arg, data, n);
    const struct proto_str text = {data, (uint32_t)n};
    if (x->reply.meter.failed && !had_failed && restate_error(x, text))
        return true;
    return exchange_hide_end(x, text) || exchange_withhold_tool_end(x, text) || hidden;
}

static enum exchange_state report_output(struct edge_exchange *x)
{
    const struct edge_event event = {.kind = EDGE_ON_output,
                                     .output = {&x->request.call, &x->reply.meter}};
    if (edge_money_step(&x->money, NULL, &event).kind != EDGE_DO_cut)
        return EX_RELAY;
    exchange_fail(x, 502, "provider_error", "output_above_bound",
                  "The provider does not keep to the output bound, so the answer ends here.");
    if (exchange_reads_past_cut(x, x->reply.review.due))
        return EX_RELAY;
    return cut_for(x, EDGE_PROVIDER_PAST_BOUND);
}

static enum exchange_state end_for_guard(struct edge_exchange *x)
{
    (void)exchange_record_error(x, &x->guard->is.error);
    if (exchange_reads_past_cut(x, false))
        return EX_RELAY;
    return exchange_stop(x);
}

static enum exchange_state pass_events(struct edge_exchange *x)
{
    struct base_buf *in = &x->reply.fetch->in, *out = &x->reply.out;
    int rc = edge_sse_feed(&x->reply.sse, base_buf_at(in), base_buf_len(in), out);
    base_buf_clear(in);
    if (rc < 0 || withhold(x, out)) { /* no memory, or a secret: the client loses the rest */
        base_buf_clear(out);
        enum exchange_state next = exchange_stop(x);
        if (exchange_takes_events(x))
            x->finish = FINISH_BROKEN;
        return next;
    }
    if (pass_out(x, x->reply.meter.done) >= HTTP_HIGH_WATER) {
        fetch_pause(x->reply.fetch, true); /* until edge_exchange_writable */
        x->reply.output.behind = x->reply.client_is_slow = true;
    }
    if (exchange_guard_refuses(x))
        return end_for_guard(x);
    if (x->reply.fetch->end == FETCH_RUNNING && !x->reply.meter.done)
        return report_output(x);
    return EX_RELAY;
}

static enum exchange_state keep_answer(struct edge_exchange *x)
{
    struct base_buf *in = &x->reply.fetch->in;
    size_t n = base_buf_len(in);
    size_t room = x->reply.mode == RELAY_ERROR ? EDGE_ERROR_ANSWER_MAX : EDGE_ANSWER_MAX;
    if (base_buf_len(&x->reply.answer) + n > room ||
        base_buf_add(&x->reply.answer, base_buf_at(in), n) < 0) {
        char message[80];
        (void)snprintf(message, sizeof message,
                       "The provider's answer is too large: the limit is %zu MiB.", room >> 20);
        fail(x, "provider_answer_too_large", message);
        return exchange_stop(x);
    }
    base_buf_clear(in);
    return EX_RELAY;
}

enum exchange_state exchange_relayed(struct edge_exchange *x)
{
    enum exchange_state next = EX_RELAY;
    if (x->reply.mode == RELAY_UNSURE)
        exchange_find_mode(x);
    /* Bytes stay in `in` until the mode is known, so they must not pause the provider. */
    x->reply.fetch->scarce = x->reply.mode == RELAY_UNSURE ? NULL : &x->ctx->memory->scarce;
    if (x->reply.mode == RELAY_UNSURE)
        return EX_RELAY;
    if (!exchange_has_room(x)) { /* The bytes stay in `in` until edge_exchange_sweep finds room. */
        fetch_pause(x->reply.fetch, true);
        x->reply.lacked_memory = true;
        x->reply.output.behind |= x->reply.mode == RELAY_STREAM;
        return EX_RELAY;
    }
    const size_t came = base_buf_len(&x->reply.fetch->in); /* its translation may be empty */
    if (x->reply.mode == RELAY_STREAM && !exchange_translate_events(x, meter_event)) {
        if (x->reply.has_event && exchange_lacks_answer(x))
            return end_without_answer(x);
        fail(x, "provider_stream_broken", "The provider's stream cannot be translated.");
        x->reply.defect = REPLY_UNUSABLE;
        x->reply.meter.done = false; /* the client has not got that end */
        return exchange_stop(x);
    }
    x->reply.unshown = base_buf_len(&x->reply.fetch->in) > 0 ? 0 : x->reply.unshown + came;
    x->reply.unshown_most = MAX(x->reply.unshown_most, x->reply.unshown);
    if (came > 0 || base_buf_len(&x->reply.fetch->in) > 0)
        next = x->reply.mode == RELAY_STREAM ? pass_events(x) : keep_answer(x);
    exchange_note_cost(x);
    if (x->ctx->memory->scarce && base_buf_len(&x->reply.fetch->in) == 0)
        base_buf_close(&x->reply.fetch->in);
    if (next == EX_RELAY && x->reply.frames.broken) {
        fail(x, "provider_stream_broken", "The provider's stream has a damaged frame.");
        return exchange_stop(x);
    }
    if (next == EX_RELAY && x->reply.meter.done && exchange_lacks_answer(x))
        return end_without_answer(x);
    if (next != EX_RELAY || x->reply.fetch->end == FETCH_RUNNING)
        return next;
    return x->reply.mode == RELAY_STREAM ? end_stream(x) : end_answer(x);
}

enum exchange_state exchange_relay(struct edge_exchange *x)
{
    edge_sse_init(&x->reply.sse, on_event, x);
    const struct edge_media *media = x->request.call.dialect->media;
    if (x->request.call.parts.image_calls > 0 ||
        (media != NULL && media->piece == PROTO_UNIT_image))
        x->reply.sse.event_max = EDGE_SSE_IMAGES_MAX;
    exchange_guard_try(x);
    exchange_read_head(x);
    exchange_correct_events(x);
    note_error_time(x); /* An error in the body will have a later time. */
    return exchange_relayed(x);
}
