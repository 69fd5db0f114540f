/* SPDX-License-Identifier: Apache-2.0
 * The provider of money-sim. It reads the input, thinks, may search, and then writes text, all at one
 * pace. It keeps to the output bound that it gets, and bills what it has made, whoever listens. Under
 * the strict ceiling it may go on after any error, and it bills all but a refusal.
 */
#include "tests/sim/money_sim.h"

#include <sys/param.h>

enum {
    NOTICE_MS = 1500, /* It notices a closed connection after this time. */
    PROXY_MS = 32000, /* A proxy in front of it gives up after this time without a head. */
    HANG_MS = 120000,
    LONG_FROM = 1200,        /* In some seeds, answers beyond this size are far longer. */
    REFUSAL_MS = 5000,       /* An error before any output and within this time is a refusal. */
    LATE_MS = 30000,         /* The standard ceiling charges some errors after this time. */
    LATE_TIMEOUT_MS = 25000, /* It charges a timeout after this time. */
    SUMMARY_MS = 1000,       /* A summary of the thinking comes in one piece for this time, */
    SUMMARY_PART = 5,        /* ... and has this part of its tokens. */
};

static int64_t draw_output(void)
{
    static const unsigned longest[] = {300, 300, 300, 1500, 1500, 1500, 6000, 20000};
    const int64_t tokens = 20 + sim_below(&world.random, longest[sim_below(&world.random, 8)]);
    return world.writes_long && tokens > LONG_FROM ? tokens + DEFAULT_OUTPUT : tokens;
}

void provider_draw(struct work *w, const struct client *client)
{
    struct sim_random *r = &world.random;
    *w = (struct work){.wanted = draw_output()};
    if (world.hides_input && sim_permille(r, 333))
        w->hidden = HIDDEN_MAX / 2 + sim_below(r, HIDDEN_MAX / 2);
    const size_t prose_bytes = client->body_bytes - client->punctuation_bytes;
    w->input = (int64_t)(prose_bytes / TOKEN_BYTES + client->punctuation_bytes) + w->hidden;
    w->input += client->stored_tokens;
    const bool is_kept = world.cache != CACHE_NONE && world.now_ms - client->cached_ms < CACHE_MS;
    if (is_kept && !sim_permille(r, world.miss_permille))
        w->cached = MIN(client->in_cache, w->input - w->hidden);
    if (sim_permille(r, world.silent_permille))
        w->silent = w->wanted * sim_below(r, 100) / 100;
    if (client->is_neighbour)
        return;
    if (client->searches > 0 && sim_permille(r, 200))
        w->found = 1 + sim_below(r, FOUND_MAX);
    if (client->searches > 1)
        rounds_draw(w, client);
    /* A provider that has dropped a request often drops it again. */
    if (client->was_dropped && sim_permille(r, 600))
        w->fault = FAULT_DROP;
    else if (sim_permille(r, world.fault_permille))
        w->fault = FAULT_DROP + sim_below(r, FAULT_PROXY);
}

static int64_t ms_for(int64_t tokens)
{
    return READ_MS + (tokens * 1000 + world.pace - 1) / world.pace;
}

static bool is_timeout(int status)
{
    return status == 408 || status == 504 || status == 524;
}

/* A proxy may send its timeout in a provider's format, as LiteLLM does. */
static void draw_error(struct work *w, bool streams)
{
    static const int of_proxy[] = {408, 500, 502, 503, 504, 520, 524};
    static const int of_any[] = {200, 400, 408, 429, 500, 503, 504, 529};
    struct sim_random *r = &world.random;
    if (w->fault == FAULT_PROXY) {
        w->status = of_proxy[sim_below(r, sizeof of_proxy / sizeof *of_proxy)];
        w->has_format = is_timeout(w->status) && sim_permille(r, 500);
        return;
    }
    /* The edge sees an error at a tick, and its time decides. */
    w->fault_ms = TICK_MS * (1 + (int64_t)sim_below(r, (unsigned)((w->end_ms - 1) / TICK_MS)));
    w->status = of_any[sim_below(r, sizeof of_any / sizeof *of_any)];
    w->is_overload = w->status == 429 || w->status == 503 || w->status == 529;
    w->blames_request = w->status / 100 == 4 && w->status != 408;
    const bool names_refusal = w->is_overload || w->blames_request;
    if (names_refusal && sim_permille(r, 300)) /* Many come before the input is read. */
        w->fault_ms = TICK_MS;
    if (names_refusal && sim_permille(r, 500))
        w->status = 200;
    if (streams && (w->fault_ms >= w->head_ms || w->status == 200)) {
        w->status = 200;
        w->head_ms = MIN(w->head_ms, w->fault_ms);
    }
    w->has_format = true;
    w->has_zeros = w->status == 200 && sim_permille(r, 300);
}

static bool has_late_head(void)
{
    return world.has_relay || (world.vendor == VENDOR_CHAT && world.thinking == THINKING_SILENT);
}

void provider_take(struct work *w, int64_t max_output, bool streams)
{
    const int64_t output = MIN(w->wanted, max_output);
    w->sent_ms = world.now_ms;
    w->silent = MIN(w->silent, output);
    w->text = output - w->silent;
    w->end_ms = w->fault == FAULT_INSTANT ? 0 : ms_for(output);
    w->head_ms = w->end_ms;
    if (streams && has_late_head())
        w->head_ms = MIN(ms_for(w->silent), w->end_ms);
    else if (streams)
        w->head_ms = MIN(READ_MS, w->end_ms);
    rounds_take(w, ms_for(w->silent));
    w->fault_ms = NEVER;
    if (w->fault == FAULT_DROP) {
        w->fault_ms = sim_below(&world.random, (unsigned)w->end_ms);
    } else if (w->fault == FAULT_HANG) { /* It never gets to the call's output. */
        w->silent = w->text = w->found = 0;
        w->head_ms = w->end_ms = NEVER;
        w->fault_ms = HANG_MS;
    } else if (w->fault == FAULT_ERROR) {
        draw_error(w, streams);
    } else if (w->fault == FAULT_PROXY && w->head_ms > PROXY_MS) {
        w->fault_ms = PROXY_MS;
        draw_error(w, streams);
    } else if (w->fault == FAULT_PROXY) {
        w->fault = FAULT_NONE;
    }
}

bool provider_breaks_off(const struct work *w)
{
    const bool is_late_event =
        w->fault == FAULT_ERROR && w->status == 200 && w->fault_ms >= LATE_MS;
    return w->fault == FAULT_DROP || w->fault == FAULT_HANG || is_late_event;
}

bool provider_is_given_up(const struct work *w)
{
    return w->fault == FAULT_PROXY || is_timeout(w->status);
}

bool provider_error_is_free(const struct work *w)
{
    if (w->fault != FAULT_ERROR)
        return false;
    if (is_timeout(w->status))
        return w->fault_ms < LATE_TIMEOUT_MS;
    return w->status != 200 || w->fault_ms < LATE_MS;
}

bool provider_announces_by(const struct work *w, int64_t ms)
{
    return provider_promises_head(true) && provider_made_by(w, MIN(ms, w->fault_ms)) > 0;
}

static bool shows_output(const struct work *w)
{
    const int64_t ms = w->fault_ms;
    return provider_announces_by(w, ms) || provider_searches_by(w, ms) ||
           provider_thought_by(w, ms) + provider_text_by(w, ms) > 0;
}

static bool refuses(const struct work *w, bool has_events)
{
    if (w->fault != FAULT_ERROR || (has_events && shows_output(w)))
        return false;
    if (w->fault_ms >= LATE_MS)
        return w->status != 200 && w->blames_request;
    return w->fault_ms < REFUSAL_MS || w->blames_request || w->is_overload;
}

bool provider_has_counter(void)
{
    return world.vendor == VENDOR_RESPONSES || world.vendor == VENDOR_MESSAGES;
}

bool provider_promises_head(bool streams)
{
    return streams && (world.vendor == VENDOR_RESPONSES || world.vendor == VENDOR_MESSAGES);
}

int64_t provider_count(const struct work *w)
{
    return w->input - w->hidden;
}

int64_t provider_made_by(const struct work *w, int64_t ms)
{
    if (ms >= w->end_ms)
        return w->silent + w->text;
    return MIN(MAX(ms - READ_MS, 0) * world.pace / 1000, w->silent + w->text);
}

int64_t provider_thought_by(const struct work *w, int64_t ms)
{
    ms = MIN(ms, w->fault_ms);
    if (world.thinking == THINKING_SHOWN)
        return MIN(provider_made_by(w, ms), w->silent);
    if (world.thinking == THINKING_SILENT)
        return 0;
    if (provider_made_by(w, ms) < w->silent)
        return provider_made_by(w, ms - ms % SUMMARY_MS) / SUMMARY_PART;
    return w->silent / SUMMARY_PART;
}

int64_t provider_text_by(const struct work *w, int64_t ms)
{
    return MAX(provider_made_by(w, MIN(ms, w->fault_ms)) - w->silent, 0);
}

/* A stream announces the search when the thinking ends. */
bool provider_searches_by(const struct work *w, int64_t ms)
{
    return w->found > 0 && w->text > 0 && MIN(ms, w->fault_ms) >= ms_for(w->silent);
}

int64_t provider_search_input(const struct work *w)
{
    return provider_count(w) + w->silent + w->found;
}

void provider_close(struct work *w, int64_t ms, bool streams)
{
    const bool has_fault = ms >= w->fault_ms;
    const bool has_failed =
        has_fault && !provider_is_given_up(w) && (!world.is_strict || world.stops);
    const bool has_events = streams && w->status == 200;
    w->is_free = has_fault && refuses(w, has_events);
    w->has_told_input = has_events && world.vendor == VENDOR_MESSAGES;
    w->goes_on = !has_failed && ms < w->end_ms && !(streams && world.stops);
    if (has_failed)
        w->made = provider_made_by(w, w->fault_ms);
    else
        w->made = provider_made_by(w, w->goes_on ? NEVER : ms + NOTICE_MS);
    w->searched = provider_searches_by(w, ms);
    if (w->searched)
        w->later.billed = rounds_later_by(w, w->goes_on ? NEVER : ms + NOTICE_MS);
    if (w->goes_on && w->found > 0) {
        w->searched = true;
        w->later.billed = w->later.wanted;
    }
}

int64_t provider_input_bill(const struct work *w)
{
    return (w->input - w->cached) * world.input_price + w->cached * world.cached_price;
}

int64_t provider_bill(const struct work *w)
{
    if (w->is_free)
        return w->has_told_input ? provider_input_bill(w) : 0;
    int64_t nanos = provider_input_bill(w) + w->made * world.output_price;
    if (w->searched)
        nanos += SEARCH_NANOS + provider_search_input(w) * world.input_price;
    return nanos + rounds_later_bill(w);
}
