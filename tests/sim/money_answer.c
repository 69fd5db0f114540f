/* SPDX-License-Identifier: Apache-2.0
 * What an edge would read from the provider's answer: its head, its events, and its end or error.
 */
#include "tests/sim/money_sim.h"

static void meter_input(struct call *c)
{
    struct edge_usage *u = &c->meter.usage;
    u->seen = true;
    u->prompt = c->work.input;
    u->cached = c->work.cached;
    if (world.cache == CACHE_WRITES)
        u->cache_write = u->prompt - u->cached;
}

static void meter_event(struct call *c, int64_t thought, int64_t text)
{
    c->meter.thought_bytes = thought * TOKEN_BYTES;
    c->meter.text_bytes = c->meter.plain_bytes = (thought + text) * TOKEN_BYTES;
    c->meter.words = (thought + text) * 3 / 4;
    if (c->request.stream)
        edge_output_meter(&c->output, &c->meter, world.now_ms);
}

/* Thinking, a search and the answer come in events of their own. */
void answer_take_events(struct call *c, int64_t ms)
{
    const int64_t thought = provider_thought_by(&c->work, ms);
    c->meter.output_began = c->request.stream && provider_announces_by(&c->work, ms);
    if (thought * TOKEN_BYTES > c->meter.thought_bytes)
        meter_event(c, thought, 0);
    if (c->request.stream && provider_searches_by(&c->work, ms)) {
        c->meter.output_began = true;
        c->meter.usage.begun_tools = c->meter.usage.begun_searches =
            1 + rounds_later_by(&c->work, ms);
    }
    meter_event(c, thought, provider_text_by(&c->work, ms));
}

void answer_take_head(struct call *c)
{
    c->answer.status = 200;
    edge_output_head(&c->output, c->answer.status, world.now_ms);
    c->answer.is_stream = c->answer.passed = c->request.stream;
    if (c->request.stream && world.vendor == VENDOR_MESSAGES) {
        meter_input(c);
        c->meter.opens = true;
    }
}

void answer_take_end(struct call *c)
{
    answer_take_events(c, c->work.end_ms);
    meter_input(c);
    if (provider_searches_by(&c->work, c->work.end_ms)) {
        const int64_t later = rounds_later_by(&c->work, c->work.end_ms);
        const int64_t input = provider_search_input(&c->work) + rounds_later_input(&c->work, later);
        c->meter.usage.searches = 1 + later;
        c->meter.usage.prompt += input;
        if (world.cache == CACHE_WRITES)
            c->meter.usage.cache_write += input;
    }
    c->meter.usage.completion = c->work.silent + c->work.text;
    c->meter.usage.reasoning = c->work.silent;
    c->meter.opens = false;
    c->meter.done = c->answer.whole = true;
    c->answer.reported_bytes = c->meter.text_bytes;
}

void answer_take_error(struct call *c)
{
    const struct work *w = &c->work;
    struct edge_answer *a = &c->answer;
    if (a->status == 0)
        edge_output_head(&c->output, w->status, world.now_ms);
    a->status = w->status;
    a->is_error = w->status != 200;
    a->error_after_ms = world.now_ms - w->sent_ms;
    c->meter.overloaded = w->is_overload;
    c->meter.blames_request = w->blames_request;
    c->meter.failed = !a->is_error;
    a->end_has_report = w->has_zeros && !c->meter.usage.seen;
    c->meter.usage.seen |= w->has_zeros;
}
