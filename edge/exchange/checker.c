/* SPDX-License-Identifier: Apache-2.0
 * One queue for all threads. A thread takes the first check whose org has no thread. Afterwards the
 * other checks of that org go to the end of the queue, and those of that key go last. A check that
 * continues earlier work keeps its place at the front.
 */
#include "edge/exchange/checker.h"

#include "edge/exchange/priority.h"
#include "proto/base/check.h"

#include <pthread.h>
#include <stdlib.h>
#include <sys/param.h>

TAILQ_HEAD(queue, edge_check);

struct thread {
    struct edge_checker *checker;
    pthread_t id;
    struct edge_scanner *scanner;
    const struct edge_check *check; /* under the lock; NULL: it is idle */
};

struct edge_checker {
    uv_async_t async; /* tells the loop of finished checks */
    bool yields;
    struct edge_scan_meter meter;
    unsigned n_checks, n_threads;
    struct thread threads[EDGE_CHECKER_THREADS];
    pthread_mutex_t lock; /* for all below */
    pthread_cond_t wake;
    struct queue waiting, finished;
    bool closing;
};

/* ---- the queue, under the lock ---- */

static bool same_org(const struct edge_check *a, const struct edge_check *b)
{
    return proto_uuid_eq(&a->org, &b->org);
}

static bool has_room(const struct edge_checker *c, const struct edge_check *check)
{
    size_t of_org = 0, of_key = 0;
    for (struct edge_check *k = TAILQ_FIRST(&c->waiting); k != NULL; k = TAILQ_NEXT(k, entry)) {
        const size_t bytes = same_org(k, check) ? MAX(k->bytes, EDGE_CHECKER_LEAST_BYTES) : 0;
        of_org += bytes;
        of_key += k->key == check->key ? bytes : 0;
    }
    return of_org < EDGE_CHECKER_ORG_BYTES && of_key < EDGE_CHECKER_KEY_BYTES;
}

static bool org_has_thread(const struct edge_checker *c, const struct edge_check *check)
{
    for (const struct thread *t = c->threads; t < c->threads + EDGE_CHECKER_THREADS; t++)
        if (t->check != NULL && same_org(t->check, check))
            return true;
    return false;
}

/* Waits for a check that may run. NULL: the thread is to end. */
static struct edge_check *take_turn(struct edge_checker *c)
{
    for (;;) {
        for (struct edge_check *k = TAILQ_FIRST(&c->waiting); k != NULL; k = TAILQ_NEXT(k, entry)) {
            if (org_has_thread(c, k))
                continue;
            TAILQ_REMOVE(&c->waiting, k, entry);
            k->waits = false;
            return k;
        }
        if (c->closing)
            return NULL;
        pthread_cond_wait(&c->wake, &c->lock);
    }
}

static void end_turn(struct edge_checker *c, struct edge_check *check)
{
    struct queue of_org = TAILQ_HEAD_INITIALIZER(of_org), of_key = TAILQ_HEAD_INITIALIZER(of_key);
    for (struct edge_check *k = TAILQ_FIRST(&c->waiting), *next; k != NULL; k = next) {
        next = TAILQ_NEXT(k, entry);
        if (!same_org(k, check) || k->goes_on)
            continue;
        struct queue *to = k->key == check->key ? &of_key : &of_org;
        TAILQ_REMOVE(&c->waiting, k, entry);
        TAILQ_INSERT_TAIL(to, k, entry);
    }
    TAILQ_CONCAT(&c->waiting, &of_org, entry);
    TAILQ_CONCAT(&c->waiting, &of_key, entry);
    TAILQ_INSERT_TAIL(&c->finished, check, entry);
}

/* ---- the threads ---- */

static void *run(void *arg)
{
    struct thread *t = arg;
    struct edge_checker *c = t->checker;
    edge_scanner_meter(t->scanner, c->meter);
    (void)pthread_setname_np(pthread_self(), c->yields ? "aside" : "checker");
    if (c->yields)
        edge_priority_lower();
    pthread_mutex_lock(&c->lock);
    for (struct edge_check *check; (check = take_turn(c)) != NULL;) {
        t->check = check;
        pthread_mutex_unlock(&c->lock);
        check->work(check->arg, t->scanner);
        pthread_mutex_lock(&c->lock);
        t->check = NULL;
        end_turn(c, check);
        uv_async_send(&c->async);
    }
    pthread_mutex_unlock(&c->lock);
    return NULL;
}

/* Whether there is at least one. */
static bool start_threads(struct edge_checker *c)
{
    for (; c->n_threads < EDGE_CHECKER_THREADS; c->n_threads++) {
        struct thread *t = &c->threads[c->n_threads];
        t->checker = c;
        t->scanner = edge_scanner_new();
        if (t->scanner == NULL || pthread_create(&t->id, NULL, run, t) != 0) {
            edge_scanner_free(t->scanner);
            break;
        }
    }
    return c->n_threads > 0;
}

/* ---- the loop ---- */

static void on_finished(uv_async_t *async)
{
    struct edge_checker *c = async->data;
    pthread_mutex_lock(&c->lock);
    struct edge_check *check = TAILQ_FIRST(&c->finished);
    TAILQ_INIT(&c->finished);
    pthread_mutex_unlock(&c->lock);
    for (struct edge_check *next; check != NULL; check = next) {
        next = TAILQ_NEXT(check, entry);
        c->n_checks--;
        check->done(check->arg);
    }
}

bool edge_checker_start(struct edge_checker *c, struct edge_check *check)
{
    CHECK(!c->closing);
    if (!start_threads(c))
        return false;
    pthread_mutex_lock(&c->lock);
    const bool ok = check->unlimited || has_room(c, check);
    const bool may_run = ok && !org_has_thread(c, check);
    if (ok) {
        if (check->goes_on)
            TAILQ_INSERT_HEAD(&c->waiting, check, entry);
        else
            TAILQ_INSERT_TAIL(&c->waiting, check, entry);
        check->waits = true;
        c->n_checks++;
    }
    pthread_mutex_unlock(&c->lock);
    if (may_run)
        pthread_cond_signal(&c->wake);
    return ok;
}

bool edge_checker_cancel(struct edge_checker *c, struct edge_check *check)
{
    pthread_mutex_lock(&c->lock);
    const bool waits = check->waits;
    if (waits) {
        TAILQ_REMOVE(&c->waiting, check, entry);
        c->n_checks--;
    }
    pthread_mutex_unlock(&c->lock);
    return waits;
}

unsigned edge_checker_count(const struct edge_checker *c)
{
    return c->n_checks;
}

struct edge_checker *edge_checker_new(uv_loop_t *loop, bool yields, struct edge_scan_meter meter)
{
    struct edge_checker *c = calloc(1, sizeof *c);
    if (c == NULL || uv_async_init(loop, &c->async, on_finished) < 0) {
        free(c);
        return NULL;
    }
    c->async.data = c;
    c->yields = yields;
    c->meter = meter;
    pthread_mutex_init(&c->lock, NULL);
    pthread_cond_init(&c->wake, NULL);
    TAILQ_INIT(&c->waiting);
    TAILQ_INIT(&c->finished);
    return c;
}

static void on_closed(uv_handle_t *handle)
{
    struct edge_checker *c = handle->data;
    pthread_cond_destroy(&c->wake);
    pthread_mutex_destroy(&c->lock);
    free(c);
}

void edge_checker_close(struct edge_checker *c)
{
    pthread_mutex_lock(&c->lock);
    c->closing = true;
    pthread_mutex_unlock(&c->lock);
    pthread_cond_broadcast(&c->wake);
    for (struct thread *t = c->threads; t < c->threads + c->n_threads; t++) {
        pthread_join(t->id, NULL);
        edge_scanner_free(t->scanner);
    }
    on_finished(&c->async);
    uv_close((uv_handle_t *)&c->async, on_closed);
}
