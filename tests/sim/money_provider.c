/* SPDX-License-Identifier: Apache-2.0
 * The provider of money-sim. It reads the input, reasons silently, and then writes text, all at one
 * pace. It keeps to the output bound that it gets, and bills what it has made, whoever listens.
 */
#include "tests/sim/money_sim.h"

#include <sys/param.h>

enum {
    READ_MS = 500,    /* It reads the input for this time. */
    NOTICE_MS = 1500, /* It notices a closed connection after this time. */
    PROXY_MS = 32000, /* A proxy in front of it gives up after this time without a head. */
    HANG_MS = 120000,
};

static int64_t draw_output(void)
{
    static const unsigned longest[] = {300, 300, 300, 1500, 1500, 1500, 6000, 20000};
    return 20 + sim_below(&world.random, longest[sim_below(&world.random, 8)]);
}

void provider_draw(struct work *w, const struct client *client)
{
    struct sim_random *r = &world.random;
    *w = (struct work){.wanted = draw_output()};
    if (world.hides_input && sim_permille(r, 333))
        w->hidden = HIDDEN_MAX / 2 + sim_below(r, HIDDEN_MAX / 2);
    w->input = (int64_t)client->body_bytes / TOKEN_BYTES + w->hidden;
    if (!sim_permille(r, world.miss_permille))
        w->cached = MIN(client->in_cache, w->input - w->hidden);
    if (sim_permille(r, world.silent_permille))
        w->silent = w->wanted * sim_below(r, 100) / 100;
    if (client->is_neighbour)
        return;
    /* A provider that has dropped a request often drops it again. */
    if (client->dropped_ms != 0 && sim_permille(r, 600))
        w->fault = FAULT_DROP;
    else if (sim_permille(r, world.fault_permille))
        w->fault = FAULT_DROP + sim_below(r, FAULT_PROXY);
}

static int64_t ms_for(int64_t tokens)
{
    return READ_MS + (tokens * 1000 + world.pace - 1) / world.pace;
}

void provider_take(struct work *w, int64_t max_output, bool streams)
{
    const int64_t output = MIN(w->wanted, max_output);
    w->sent_ms = world.now_ms;
    w->silent = MIN(w->silent, output);
    w->text = output - w->silent;
    w->end_ms = w->fault == FAULT_INSTANT ? 0 : ms_for(output);
    w->head_ms = w->end_ms;
    if (streams && world.vendor == VENDOR_CHAT)
        w->head_ms = MIN(ms_for(w->silent), w->end_ms);
    else if (streams)
        w->head_ms = MIN(READ_MS, w->end_ms);
    w->fault_ms = NEVER;
    if (w->fault == FAULT_DROP) {
        w->fault_ms = sim_below(&world.random, (unsigned)w->end_ms);
    } else if (w->fault == FAULT_HANG) { /* It never gets to the call's output. */
        w->silent = w->text = 0;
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

int64_t provider_text_by(const struct work *w, int64_t ms)
{
    return MAX(made_by(w, MIN(ms, w->fault_ms)) - w->silent, 0);
}

void provider_close(struct work *w, int64_t ms, bool streams)
{
    const bool has_failed = w->fault != FAULT_PROXY && ms >= w->fault_ms;
    w->goes_on = !has_failed && ms < w->end_ms && !(streams && world.stops);
    if (has_failed)
        w->made = made_by(w, w->fault_ms);
    else
        w->made = made_by(w, w->goes_on ? NEVER : ms + NOTICE_MS);
}

int64_t provider_input_bill(const struct work *w)
{
    return (w->input - w->cached) * world.input_price + w->cached * world.cached_price;
}

int64_t provider_bill(const struct work *w)
{
    return provider_input_bill(w) + w->made * world.output_price;
}
