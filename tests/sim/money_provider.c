/* SPDX-License-Identifier: Apache-2.0
 * The provider of money-sim. It reads the input, thinks, may search, and then writes text, all at one
 * pace. It keeps to the output bound that it gets, and bills what it has made, whoever listens.
 */
#include "tests/sim/money_sim.h"

#include <sys/param.h>

enum {
    NOTICE_MS = 1500, /* It notices a closed connection after this time. */
    PROXY_MS = 32000, /* A proxy in front of it gives up after this time without a head. */
    HANG_MS = 120000,
    SUMMARY_MS = 1000, /* A summary of the thinking comes in one piece for this time, */
    SUMMARY_PART = 5,  /* ... and has this part of its tokens. */
};

static int64_t draw_output(void)
{
    static const unsigned longest[] = {300, 300, 300, 1500, 1500, 1500, 6000, 20000};
    return 20 + sim_below(&world.random, longest[sim_below(&world.random, 8)]);
}

void provider_draw(struct work *w, const struct client *client)
{
    static const int statuses[] = {408, 500, 502, 503, 504, 520, 524};
    struct sim_random *r = &world.random;
    *w = (struct work){.wanted = draw_output()};
    if (world.hides_input && sim_permille(r, 333))
        w->hidden = HIDDEN_MAX / 2 + sim_below(r, HIDDEN_MAX / 2);
    const size_t prose_bytes = client->body_bytes - client->punctuation_bytes;
    w->input = (int64_t)(prose_bytes / TOKEN_BYTES + client->punctuation_bytes) + w->hidden;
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
    w->status = statuses[sim_below(r, sizeof statuses / sizeof *statuses)];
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
    } else if (w->fault == FAULT_PROXY && w->head_ms > PROXY_MS) {
        w->fault_ms = PROXY_MS;
    } else if (w->fault == FAULT_PROXY) {
        w->fault = FAULT_NONE;
    }
}

bool provider_breaks_off(const struct work *w)
{
    return w->fault == FAULT_DROP || w->fault == FAULT_HANG;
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

static int64_t made_by(const struct work *w, int64_t ms)
{
    if (ms >= w->end_ms)
        return w->silent + w->text;
    return MIN(MAX(ms - READ_MS, 0) * world.pace / 1000, w->silent + w->text);
}

int64_t provider_thought_by(const struct work *w, int64_t ms)
{
    ms = MIN(ms, w->fault_ms);
    if (world.thinking == THINKING_SHOWN)
        return MIN(made_by(w, ms), w->silent);
    if (world.thinking == THINKING_SILENT)
        return 0;
    if (made_by(w, ms) < w->silent)
        return made_by(w, ms - ms % SUMMARY_MS) / SUMMARY_PART;
    return w->silent / SUMMARY_PART;
}

int64_t provider_text_by(const struct work *w, int64_t ms)
{
    return MAX(made_by(w, MIN(ms, w->fault_ms)) - w->silent, 0);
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
    const bool has_failed = w->fault != FAULT_PROXY && ms >= w->fault_ms;
    w->goes_on = !has_failed && ms < w->end_ms && !(streams && world.stops);
    if (has_failed)
        w->made = made_by(w, w->fault_ms);
    else
        w->made = made_by(w, w->goes_on ? NEVER : ms + NOTICE_MS);
    w->searched = provider_searches_by(w, ms);
    if (w->searched)
        w->later.billed = rounds_later_by(w, w->goes_on ? NEVER : ms + NOTICE_MS);
}

int64_t provider_input_bill(const struct work *w)
{
    return (w->input - w->cached) * world.input_price + w->cached * world.cached_price;
}

int64_t provider_bill(const struct work *w)
{
    int64_t nanos = provider_input_bill(w) + w->made * world.output_price;
    if (w->searched)
        nanos += SEARCH_NANOS + provider_search_input(w) * world.input_price;
    return nanos + rounds_later_bill(w);
}
