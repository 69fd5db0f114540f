/* SPDX-License-Identifier: Apache-2.0 */
#include "edge/exchange/reply/early_end.h"

#include "edge/exchange/agent.h"
#include "edge/exchange/exchange_state.h"
#include "edge/exchange/failover/client_retry.h"
#include "edge/exchange/reply/shortened.h"
#include "proto/base/clock.h"
#include "proto/http/response.h"
#include "proto/text/printed.h"

#include <stdio.h>

enum { LINE_BYTES = EDGE_ERROR_MESSAGE * 6 + 128 }; /* It holds a message as JSON, and its frame. */

/* ---- Claude Code ---- */

static bool is_claude_code(const struct edge_exchange *x)
{
    return x->request.call.dialect->schema == EDGE_SCHEMA_MESSAGES &&
           exchange_agent_of(x->request.http) == AGENT_CLAUDE_CODE;
}

static void release_tool_end(struct edge_exchange *x)
{
    char event[128];
    (void)snprintf(
        event, sizeof event,
        "event: content_block_stop\ndata: {\"type\":\"content_block_stop\",\"index\":%lld}\n\n",
        (long long)x->head.withheld.tool_index);
    (void)edge_buf_put(&x->reply.out, event);
    x->head.withheld.tool_end = false;
}

bool exchange_withhold_tool_end(struct edge_exchange *x, struct proto_str data)
{
    static const char start_or_stop[] = "content_block_st";
    const struct exchange_reply *r = &x->reply;
    struct exchange_withheld *withheld = &x->head.withheld;
    if (!edge_bound_shortens(&x->money.bound) || r->at_bound || r->sse.is_ping)
        return false;
    if (withheld->tool_end)
        release_tool_end(x);
    if (memmem(data.p, data.n, start_or_stop, strlen(start_or_stop)) == NULL || !is_claude_code(x))
        return false;
    yyjson_doc *doc = edge_json_read_answer(data.p, data.n);
    yyjson_val *event = yyjson_doc_get_root(doc);
    if (edge_json_is(event, "content_block_start")) {
        withheld->in_tool = edge_json_is(yyjson_obj_get(event, "content_block"), "tool_use");
    } else if (withheld->in_tool && edge_json_is(event, "content_block_stop")) {
        withheld->tool_end = edge_json_count(yyjson_obj_get(event, "index"), &withheld->tool_index);
    }
    yyjson_doc_free(doc);
    return withheld->tool_end;
}

int exchange_status_of_body(const struct edge_exchange *x)
{
    if (x->reply.at_bound && is_claude_code(x))
        return (int)proto_code_http(PROTO_BUDGET_EXCEEDED);
    return x->error.status;
}

/* ---- Cline ---- */

void exchange_write_notice(struct edge_exchange *x)
{
    char text[EDGE_ERROR_MESSAGE + 8], event[LINE_BYTES];
    if (exchange_signal_of(x) != SIGNAL_NOTICE || x->reply.sse.passing)
        return;
    (void)snprintf(text, sizeof text, "\n\n[%s]", x->error.message);
    struct proto_text t = proto_text_over(event, sizeof event);
    proto_text_put(&t, "data: {\"choices\":[{\"index\":0,\"delta\":{\"content\":");
    proto_text_json(&t, proto_str_of(text));
    proto_text_put(&t, "}}]}\n\n");
    http_write(x->request.http, event, t.n);
}

/* ---- opencode ---- */

static bool begins_with_status(const char *text)
{
    static const char *const statuses[] = {"429", "500", "502", "503", "504", "524"};
    for (size_t i = 0; i < sizeof statuses / sizeof *statuses; i++)
        if (base_starts_with(text, statuses[i]))
            return true;
    return false;
}

/* Leaves out the error's figures. In its message, an invisible character splits such digits. */
static struct edge_error without_statuses(const struct edge_exchange *x)
{
    static const char word_joiner[] = "\xE2\x81\xA0";
    const struct edge_error *e = &x->error;
    struct edge_error plain;
    char message[EDGE_ERROR_MESSAGE];
    struct proto_text t = proto_text_over(message, sizeof message);
    for (const char *p = e->message; *p != '\0'; p++)
        proto_text_printf(&t, "%c%s", *p, begins_with_status(p) ? word_joiner : "");
    edge_error_set(&plain, e->status, e->type, e->code, "%.*s", (int)t.n, message);
    /* In that API, opencode also repeats a call after any code that it does not know. */
    if (x->request.call.dialect->schema == EDGE_SCHEMA_RESPONSES)
        plain.code = NULL;
    return plain;
}

/* ---- @google/generative-ai ---- */

/* A part should be an object. Google's SDK accepts a string, and LangChain then throws an error that
 * quotes it, in the loop that reads the stream. The SDK's own text() throws only at three finish
 * reasons. The other two, SAFETY and RECITATION, would blame the content. */
static void write_bare_part(struct edge_exchange *x)
{
    char event[2 * LINE_BYTES];
    const struct proto_str message = proto_str_of(x->error.message);
    struct proto_text t = proto_text_over(event, sizeof event);
    proto_text_put(&t, "data: {\"candidates\":[{\"finishReason\":\"LANGUAGE\",\"finishMessage\":");
    proto_text_json(&t, message);
    proto_text_put(&t, ",\"content\":{\"parts\":[");
    proto_text_json(&t, message);
    proto_text_put(&t, "]}}]}\n\n");
    http_write(x->request.http, event, t.n);
}

/* ---- the events ---- */

static void write_events(struct edge_exchange *x, enum exchange_signal signal)
{
    char id[PROTO_UUID_TEXT], out[EDGE_CUT_BYTES];
    const struct edge_call *call = &x->request.call;
    struct edge_error error = x->error;
    if (signal == SIGNAL_PLAIN_ERROR)
        error = without_statuses(x);
    proto_uuid_print(&x->reserve.id, id);
    const struct edge_cut cut = {.id = id,
                                 .created_s = base_wall_us() / 1000000,
                                 .error = &error,
                                 .usage = x->reply.at_bound ? &x->reply.meter.usage : NULL,
                                 .broken = x->finish == FINISH_BROKEN,
                                 .at_limit = exchange_cuts_at_limit(x),
                                 .may_retry = exchange_client_may_retry(x),
                                 .first = !x->reply.passed,
                                 .after_block = signal == SIGNAL_AFTER_BLOCK};
    http_write(x->request.http, out, call->dialect->cut(call, &cut, out, sizeof out));
    if (signal == SIGNAL_BARE_ERROR)
        http_write(x->request.http, out, call->dialect->error(&error, out, sizeof out));
    if (signal == SIGNAL_BARE_PART)
        write_bare_part(x);
}

static void write_reason(struct edge_exchange *x)
{
    char line[LINE_BYTES];
    struct proto_text t = proto_text_over(line, sizeof line);
    proto_text_put(&t, ": holdfast ended=");
    proto_text_put(&t, x->error.code);
    proto_text_put(&t, " message=");
    proto_text_json(&t, proto_str_of(x->error.message));
    proto_text_put(&t, edge_sse_comment_end(&x->reply.sse));
    http_write(x->request.http, line, t.n);
}

bool exchange_write_early_end(struct edge_exchange *x)
{
    const struct edge_dialect *dialect = x->request.call.dialect;
    const enum exchange_signal signal = exchange_signal_of(x);
    /* No event can follow half an event. */
    if (dialect->cut == NULL || x->reply.sse.passing || x->error.status == 0 ||
        exchange_signal_aborts(signal))
        return false;
    struct edge_error error = x->error;
    edge_error_word_stop(&error, edge_config_dashboard(x->ctx->config));
    (void)exchange_record_error(x, &error);
    write_events(x, signal);
    if (!dialect->no_comments)
        write_reason(x);
    return true;
}
