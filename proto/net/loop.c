/* SPDX-License-Identifier: Apache-2.0 */
#include "proto/net/loop_member.h"

#include <errno.h>
#include <stdlib.h>

struct net_loop {
    uv_loop_t *uv;
    uv_prepare_t before_wait;
    uv_timer_t sweep;
    LIST_HEAD(, net_member) members;
    STAILQ_HEAD(, net_member) to_flush;
    unsigned handles; /* handles and requests of libuv that have not ended */
    void (*closed)(void *ctx);
    void *closed_ctx;
    char read[NET_READ_BYTES];
};

/* ---- for members ---- */

void net_loop_join(struct net_loop *l, struct net_member *m, const struct net_member_calls *calls)
{
    m->calls = calls;
    LIST_INSERT_HEAD(&l->members, m, entry);
}

void net_loop_leave(struct net_loop *l, struct net_member *m)
{
    LIST_REMOVE(m, entry);
    if (m->must_flush)
        STAILQ_REMOVE(&l->to_flush, m, net_member, to_flush);
    m->must_flush = false;
}

void net_loop_flush_later(struct net_loop *l, struct net_member *m)
{
    if (m->must_flush)
        return;
    m->must_flush = true;
    STAILQ_INSERT_TAIL(&l->to_flush, m, to_flush);
}

void net_loop_hold(struct net_loop *l)
{
    l->handles++;
}

void net_loop_drop(struct net_loop *l)
{
    if (--l->handles > 0)
        return;
    void (*closed)(void *ctx) = l->closed;
    void *ctx = l->closed_ctx;
    struct net_member *m;
    while ((m = LIST_FIRST(&l->members)) != NULL) {
        LIST_REMOVE(m, entry);
        m->calls->free(m);
    }
    free(l);
    if (closed)
        closed(ctx);
}

char *net_loop_read_buffer(struct net_loop *l)
{
    return l->read;
}

/* ---- the loop's turns ---- */

static void flush_all(struct net_loop *l)
{
    struct net_member *m;
    while ((m = STAILQ_FIRST(&l->to_flush)) != NULL) {
        STAILQ_REMOVE_HEAD(&l->to_flush, to_flush);
        m->must_flush = false;
        m->calls->flush(m);
    }
}

static void before_wait(uv_prepare_t *handle)
{
    flush_all(handle->data);
}

static void on_sweep(uv_timer_t *timer)
{
    struct net_loop *l = timer->data;
    const uint64_t now_ms = uv_now(l->uv);
    struct net_member *m, *next;
    for (m = LIST_FIRST(&l->members); m; m = next) {
        next = LIST_NEXT(m, entry);
        if (m->calls->sweep)
            m->calls->sweep(m, now_ms);
    }
}

/* ---- life ---- */

int net_loop_new(struct net_loop **out, uv_loop_t *uv)
{
    struct net_loop *l = calloc(1, sizeof *l);
    if (!l)
        return -ENOMEM;
    l->uv = uv;
    LIST_INIT(&l->members);
    STAILQ_INIT(&l->to_flush);
    (void)uv_prepare_init(uv, &l->before_wait); /* these four cannot fail */
    (void)uv_timer_init(uv, &l->sweep);
    (void)uv_prepare_start(&l->before_wait, before_wait);
    (void)uv_timer_start(&l->sweep, on_sweep, NET_SWEEP_MS, NET_SWEEP_MS);
    l->before_wait.data = l->sweep.data = l;
    l->handles = 2;
    *out = l;
    return 0;
}

static void on_handle_closed(uv_handle_t *handle)
{
    net_loop_drop(handle->data);
}

void net_loop_close(struct net_loop *l, void (*closed)(void *ctx), void *ctx)
{
    struct net_member *m, *next;
    l->closed = closed;
    l->closed_ctx = ctx;
    flush_all(l); /* sends as much as the sockets take at once */
    for (m = LIST_FIRST(&l->members); m; m = next) {
        next = LIST_NEXT(m, entry);
        m->calls->close(m);
    }
    uv_close((uv_handle_t *)&l->before_wait, on_handle_closed);
    uv_close((uv_handle_t *)&l->sweep, on_handle_closed);
}

uv_loop_t *net_loop_uv(struct net_loop *l)
{
    return l->uv;
}
