/* SPDX-License-Identifier: Apache-2.0 */
#include "edge/exchange/reply/gather.h"

#include "edge/exchange/exchange_state.h"
#include "edge/fetch/gather.h"

#include <stdlib.h>

enum {
    BUSY_STREAMS = 32,  /* A worker is busy from so many fast streams on, */
    QUIET_STREAMS = 16, /* ... until it has fewer than these. */
    FAST_EVENTS = 30,   /* a second. The events of a slower stream would seldom share a read. */
    YOUNG_MS = OUTPUT_GLANCE_MS, /* No stream gathers so soon after its first text. */
    PAUSE_MS = 500,              /* A stream without text for this time stops gathering. */
    SLICES = 10,
    SLICE_MS = EDGE_SWEEP_MS / SLICES,
};

_Static_assert(PAUSE_MS + 2 * EDGE_SWEEP_MS < OUTPUT_SILENT_MS,
               "a late read must not make a pause count as unseen work");

LIST_HEAD(slice, edge_exchange);

struct edge_gather {
    uv_timer_t timer; /* It runs while any stream gathers. */
    void (*sweep)(struct edge_exchange *x);
    bool busy;
    unsigned n_streams;
    struct slice slices[SLICES];
    unsigned next_slice;           /* The next stream joins this one. */
    uint64_t visited;              /* The time of the last visit, in units of SLICE_MS. */
    struct edge_exchange *reading; /* NULL once its call has ended */
};

/* ---- which streams gather ---- */

/* This takes the mean of the whole stream, so a short stall does not make the worker quiet. */
static bool is_fast(const struct edge_exchange *x, uint64_t now_ms)
{
    const struct edge_output *o = &x->reply.output;
    if (x->state != EX_RELAY || x->aside.busy || x->reply.mode != RELAY_STREAM || o->texts == 0)
        return false;
    const int64_t ms = (int64_t)(now_ms - o->first_text_ms);
    return ms >= YOUNG_MS && o->texts * 1000 >= FAST_EVENTS * ms;
}

/* A provider that ignores the output bound is cut at an event, not in a sweep. */
static bool nears_bound(const struct edge_exchange *x)
{
    const struct edge_call *call = &x->request.call;
    return call->bounds_output && edge_meter_least_output(call, &x->money.bound, &x->reply.meter) >
                                      edge_call_all_output(call, x->money.bound.most_output) / 2;
}

static bool may_gather(const struct edge_exchange *x)
{
    const struct exchange_reply *r = &x->reply;
    const uint64_t now_ms = uv_now(x->ctx->loop);
    if (!x->ctx->gather->busy || !is_fast(x, now_ms) || now_ms - r->output.text_ms >= PAUSE_MS)
        return false;
    /* While memory is scarce, libcurl pauses early, so a flush could leave a report unread. */
    const bool may_pause = r->client_is_slow || x->room.since_ms != 0 || x->ctx->memory->scarce;
    const bool is_ending = r->meter.done || x->client_gone || nears_bound(x);
    return r->passed && !r->gather.is_heavy && !may_pause && !is_ending;
}

/* ---- one stream ---- */

/* The open window of the pace will end at a late event. So its start moves by the same delay, or
 * the pace would seem lower. A window that is too young for that waits for the next sweep. */
static void begin(struct edge_gather *g, struct edge_exchange *x)
{
    const uint64_t now_ms = uv_now(x->ctx->loop);
    if (now_ms - x->reply.output.window_ms < EDGE_SWEEP_MS)
        return;
    x->reply.output.window_ms += EDGE_SWEEP_MS;
    x->reply.gather.since_ms = now_ms;
    LIST_INSERT_HEAD(&g->slices[g->next_slice], x, reply.gather.entry);
    g->next_slice = (g->next_slice + 1) % SLICES;
    g->n_streams++;
    fetch_gather(x->reply.fetch, true);
}

void exchange_gather_end(struct edge_exchange *x)
{
    struct edge_gather *g = x->ctx->gather;
    struct exchange_reply *r = &x->reply;
    if (r->gather.since_ms == 0)
        return;
    r->output.window_ms -= EDGE_SWEEP_MS; /* The pace's window now ends at a prompt event. */
    r->gather.since_ms = 0;
    LIST_REMOVE(x, reply.gather.entry);
    g->n_streams--;
    if (g->reading == x)
        g->reading = NULL;
    fetch_gather(r->fetch, false);
}

/* Returns false if the call has ended, in which case x may be gone. */
static bool read_gathered(struct edge_gather *g, struct edge_exchange *x)
{
    g->reading = x;
    const bool is_light = fetch_gather_read(x->reply.fetch);
    if (g->reading == NULL)
        return false;
    g->reading = NULL;
    x->reply.gather.is_heavy = !is_light;
    return true;
}

bool exchange_gather_flush(struct edge_exchange *x)
{
    if (x->reply.gather.since_ms != 0 && !read_gathered(x->ctx->gather, x))
        return false;
    exchange_gather_end(x);
    return true;
}

/* ---- all streams ---- */

static void move_to(struct slice *slice, struct edge_exchange *x)
{
    LIST_REMOVE(x, reply.gather.entry);
    LIST_INSERT_HEAD(slice, x, reply.gather.entry);
}

/* Reading one stream can end any other, so this keeps no pointer to the next one. */
static void visit(struct edge_gather *g, struct slice *slice)
{
    struct slice due = LIST_HEAD_INITIALIZER(due);
    struct edge_exchange *x;
    while ((x = LIST_FIRST(slice)) != NULL)
        move_to(&due, x);
    while ((x = LIST_FIRST(&due)) != NULL) {
        move_to(slice, x);
        if (!read_gathered(g, x))
            continue;
        if (!may_gather(x))
            exchange_gather_end(x);
        g->sweep(x);
    }
}

/* The clock names the slices that are due, so a late timer does not delay the following ones. */
static void on_timer(uv_timer_t *timer)
{
    struct edge_gather *g = timer->data;
    const uint64_t now_ms = uv_now(timer->loop), now = now_ms / SLICE_MS;
    if (now - g->visited > SLICES)
        g->visited = now - SLICES;
    while (g->visited < now)
        visit(g, &g->slices[++g->visited % SLICES]);
    if (g->n_streams > 0)
        uv_timer_start(timer, on_timer, SLICE_MS - now_ms % SLICE_MS, 0);
}

void edge_gather_choose(struct edge_context *ctx)
{
    struct edge_gather *g = ctx->gather;
    unsigned fast = 0;
    for (struct edge_exchange *x = TAILQ_FIRST(&ctx->exchanges); x; x = TAILQ_NEXT(x, entry)) {
        if (is_fast(x, uv_now(ctx->loop)))
            fast++;
        if (x->reply.gather.since_ms == 0 && may_gather(x))
            begin(g, x);
    }
    g->busy = fast >= (g->busy ? QUIET_STREAMS : BUSY_STREAMS);
    atomic_store_explicit(&ctx->metrics->gauges.gathering, g->n_streams, memory_order_relaxed);
    if (g->n_streams > 0 && !uv_is_active((uv_handle_t *)&g->timer))
        uv_timer_start(&g->timer, on_timer, SLICE_MS, 0);
}

void edge_gather_flush(struct edge_gather *g)
{
    for (unsigned i = 0; i < SLICES; i++)
        while (!LIST_EMPTY(&g->slices[i]))
            (void)exchange_gather_flush(LIST_FIRST(&g->slices[i]));
}

/* ---- life ---- */

struct edge_gather *edge_gather_new(uv_loop_t *loop, void (*sweep)(struct edge_exchange *x))
{
    struct edge_gather *g = calloc(1, sizeof *g);
    if (g == NULL)
        return NULL;
    g->sweep = sweep;
    uv_timer_init(loop, &g->timer);
    g->timer.data = g;
    return g;
}

static void on_closed(uv_handle_t *timer)
{
    free(timer->data);
}

void edge_gather_close(struct edge_gather *g)
{
    uv_close((uv_handle_t *)&g->timer, on_closed);
}
