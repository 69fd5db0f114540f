/* SPDX-License-Identifier: Apache-2.0 */
#include "ledger/usage/keeper.h"

#include "ledger/store/files.h"
#include "ledger/usage/inspector.h"
#include "proto/base/clock.h"
#include "proto/base/log.h"

#include <errno.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>

enum { NICE = 5 }; /* requests go first */

struct job {
    void *asker; /* NULL: it has its answer. Only for the loop */
    uint64_t index, until_ms;
    struct proto_query query;
    uint8_t bytes[PROTO_QUERY_MAX];
    struct usage_zone zone;
    struct usage_page page;
};

struct usage_keeper {
    struct usage_keeper_config config;
    char dir[PATH_MAX];
    struct usage_spool spool;
    struct thread thread;
    /* A ring. Those from `done` up to `asked` belong to the thread. */
    struct job jobs[USAGE_QUERIES_MAX];
    _Atomic uint64_t asked, done;
    _Atomic uint64_t stored, gaps, gaps_end; /* copies of the store's figures */
    bool called;                   /* to drain the spool; guarded by the thread's mutex */
    struct usage_inspector inspector;
    _Atomic enum usage_fault fault; /* It changes with its cause, under the thread's mutex. */
    struct store_why cause;
    /* of the loop */
    uint64_t collected, applied, drain_ms;
    uint64_t due; /* The last drain was requested for the entries up to this one. */
    struct usage_notes notes;
    /* of the thread */
    pthread_mutex_t store_mutex; /* lends the store to usage_keeper_replace */
    struct usage_store *store;
    struct usage_reports reports;
};

/* ---- the thread ---- */

/* Any thread. */
static void set_fault(struct usage_keeper *k, enum usage_fault fault, const char *cause)
{
    thread_lock(&k->thread);
    const bool open = k->fault != USAGE_DAMAGED;
    if (open) {
        k->fault = fault;
        (void)store_why_set(&k->cause, 0, "%s", cause);
    }
    thread_unlock(&k->thread);
    if (open && fault == USAGE_DAMAGED)
        base_log(BASE_LOG_ERROR, "the usage store is damaged", BASE_S("cause", cause),
                 BASE_S("hint", "holdfastctl status says what to do"), NULL);
}

static void on_damage(void *ctx, const char *cause)
{
    set_fault(ctx, USAGE_DAMAGED, cause);
}

static void publish(struct usage_keeper *k)
{
    const struct usage_store *s = k->store;
    set_fault(k,
              s->db.damaged ? USAGE_DAMAGED
              : s->failing  ? USAGE_FAILING
                            : USAGE_SOUND,
              s->db.why.text);
    k->stored = k->store->at.index;
    k->gaps = k->store->gaps;
    k->gaps_end = k->store->gaps_end;
}

static bool drain(struct usage_keeper *k)
{
    usage_spool_write(&k->spool);
    const bool more = usage_spool_drain(&k->spool, k->store);
    publish(k);
    return more;
}

/* A page in the middle of a list does not need the latest calls. So a long export does not cause a
 * transaction for each page. */
static bool answer_middle(struct usage_keeper *k, struct job *j)
{
    const bool sums = j->query.head.kind == PROTO_QUERY_usage;
    const uint64_t after = j->query.head.after;
    if (after == 0 || (!sums && after >> USAGE_ID_BITS > k->store->at.index))
        return false;
    usage_page_read(&j->page, k->store, &k->reports, &j->query, &j->zone);
    if (j->page.next != 0 || sums)
        return true;
    base_buf_close(&j->page.rows);
    j->page = (struct usage_page){.members = j->page.members};
    return false;
}

static void answer(struct usage_keeper *k, struct job *j)
{
    if (answer_middle(k, j))
        return;
    while (k->store->at.index < j->index && base_mono_ms() < j->until_ms && drain(k))
        continue;
    if (k->store->at.index < j->index && k->store->failing && !k->store->locked)
        j->page.code = PROTO_USAGE_OFF;
    else if (k->store->at.index < j->index || base_mono_ms() >= j->until_ms)
        j->page.code = PROTO_USAGE_BUSY;
    else
        usage_page_read(&j->page, k->store, &k->reports, &j->query, &j->zone);
}

/* False: the thread ends. *due: the spool is to be drained. */
static bool wait_for_work(struct usage_keeper *k, bool *due)
{
    thread_lock(&k->thread);
    while (!*due && !k->called && k->done == k->asked && !k->thread.stopping)
        thread_wait(&k->thread);
    const bool go_on = k->called || !k->thread.stopping; /* The last drain is not skipped. */
    *due |= k->called;
    k->called = false;
    thread_unlock(&k->thread);
    return go_on;
}

static void run(void *arg)
{
    struct usage_keeper *k = arg;
    pthread_mutex_lock(&k->store_mutex);
    publish(k);
    pthread_mutex_unlock(&k->store_mutex);
    for (bool due = false; wait_for_work(k, &due);) {
        pthread_mutex_lock(&k->store_mutex);
        due = due && drain(k);
        if (k->done < k->asked) {
            answer(k, &k->jobs[k->done % USAGE_QUERIES_MAX]);
            publish(k);
            k->done++;
            k->config.wake(k->config.ctx);
        }
        pthread_mutex_unlock(&k->store_mutex);
    }
}

int usage_keeper_replace(struct usage_keeper *k, struct usage_store *rebuilt, struct store_why *why)
{
    int rv = 0;
    pthread_mutex_lock(&k->store_mutex);
    if (rebuilt->at.index < k->store->at.index)
        rv = -EAGAIN;
    else if (!usage_store_replace(k->store, rebuilt, k->config.calls_bytes))
        rv = store_why_set(why, -EIO, "%s", k->store->db.why.text);
    publish(k);
    pthread_mutex_unlock(&k->store_mutex);
    return rv;
}

/* ---- the loop ---- */

static void wake(struct usage_keeper *k, bool to_drain)
{
    thread_lock(&k->thread);
    k->called |= to_drain;
    thread_wake(&k->thread);
    thread_unlock(&k->thread);
}

static void request_drain(struct usage_keeper *k)
{
    k->due = k->applied;
    wake(k, true);
}

void usage_keeper_note(struct usage_keeper *k, const struct core_call *call)
{
    usage_note(&k->notes, call);
}

void usage_keeper_applied(struct usage_keeper *k, struct usage_mark at)
{
    const bool is_new = at.index > k->applied;
    k->applied = at.index;
    if (is_new && usage_spool_hand(&k->spool, &k->notes, at) >= USAGE_BATCH_BYTES)
        request_drain(k);
}

void usage_keeper_skipped(struct usage_keeper *k, struct usage_mark at)
{
    struct usage_notes untold = {.lost = true};
    if (at.index <= k->applied)
        return;
    (void)usage_spool_hand(&k->spool, &untold, at);
    k->applied = at.index;
    request_drain(k); /* The store then shows the gap. */
}

void usage_keeper_save(struct usage_keeper *k)
{
    usage_spool_write(&k->spool);
}

static unsigned waiting_of(const struct usage_keeper *k, const struct proto_uuid *org)
{
    unsigned n = 0;
    for (uint64_t i = k->collected; i < k->asked; i++)
        n += proto_uuid_eq(&k->jobs[i % USAGE_QUERIES_MAX].query.head.org, org);
    return n;
}

bool usage_keeper_ask(struct usage_keeper *k, struct proto_str query, const struct usage_zone *zone,
                      const struct usage_members *members, void *asker, uint64_t now_ms)
{
    struct job *j = &k->jobs[k->asked % USAGE_QUERIES_MAX];
    if (k->asked - k->collected == USAGE_QUERIES_MAX || query.n > sizeof j->bytes)
        return false;
    *j = (struct job){
        .asker = asker, .zone = *zone, .index = k->applied, .until_ms = now_ms + USAGE_WAIT_MS};
    if (!proto_query_get(memcpy(j->bytes, query.p, query.n), query.n, &j->query, NULL) ||
        waiting_of(k, &j->query.head.org) == USAGE_QUERIES_MAX / 2)
        return false;
    j->page.members = *members;
    k->asked++;
    wake(k, false);
    return true;
}

static void complete(struct usage_keeper *k, struct job *j, const struct usage_page *page)
{
    void *asker = j->asker;
    j->asker = NULL;
    if (asker)
        k->config.on_page(k->config.ctx, asker, &j->query, page);
}

static void close_page(struct usage_page *page)
{
    base_buf_close(&page->rows);
    free(page->members.of_key);
}

static bool drain_is_urgent(const struct usage_keeper *k)
{
    /* Only a drain shows that a failing store works again. */
    if (k->fault == USAGE_FAILING || k->spool.dropping)
        return true;
    /* Waiting must neither fill the backlog, nor leave more than a query has time to store. */
    const int64_t bytes = k->spool.bytes;
    return bytes >= USAGE_BATCH_BYTES || bytes >= k->config.spool.backlog_bytes / 8;
}

static bool drain_is_due(const struct usage_keeper *k, uint64_t now_ms)
{
    return now_ms >= k->drain_ms + (drain_is_urgent(k) ? USAGE_EARLY_MS : USAGE_DRAIN_MS);
}

void usage_keeper_collect(struct usage_keeper *k, uint64_t now_ms)
{
    for (; k->collected < k->done; k->collected++) {
        struct job *j = &k->jobs[k->collected % USAGE_QUERIES_MAX];
        complete(k, j, &j->page);
        close_page(&j->page);
    }
    for (uint64_t i = k->collected; i < k->asked; i++) {
        struct job *j = &k->jobs[i % USAGE_QUERIES_MAX];
        if (now_ms >= j->until_ms)
            complete(k, j, &(struct usage_page){.code = PROTO_USAGE_BUSY});
    }
    if (drain_is_due(k, now_ms)) {
        k->drain_ms = now_ms;
        request_drain(k);
    }
}

struct usage_health usage_keeper_health(const struct usage_keeper *k)
{
    const uint64_t stored = k->stored; /* After a crash, the store is ahead. */
    int64_t lag = 0;
    if (stored < k->applied && (stored < k->due || drain_is_urgent(k)))
        lag = (int64_t)(k->applied - stored);
    return (struct usage_health){k->spool.bytes, (int64_t)k->gaps, lag, k->gaps_end};
}

enum usage_fault usage_keeper_fault(struct usage_keeper *k, struct store_why *why)
{
    const char *dropping = k->spool.dropping;
    thread_lock(&k->thread);
    const enum usage_fault fault = k->fault;
    *why = k->cause;
    thread_unlock(&k->thread);
    if (fault != USAGE_SOUND || !dropping)
        return fault;
    (void)store_why_set(why, 0, "%s", dropping);
    return USAGE_FAILING;
}

/* ---- life ---- */

static void free_keeper(struct usage_keeper *k)
{
    for (; k->collected < k->asked; k->collected++)
        close_page(&k->jobs[k->collected % USAGE_QUERIES_MAX].page);
    base_buf_close(&k->notes.facts);
    usage_reports_close(&k->reports);
    usage_spool_close(&k->spool);
    usage_store_free(k->store);
    free(k);
}

struct usage_keeper *usage_keeper_start(const struct usage_keeper_config *config,
                                        struct store_why *why)
{
    struct usage_keeper *k = calloc(1, sizeof *k);
    (void)store_why_set(why, -ENOMEM, "its thread cannot be started");
    if (!k)
        return NULL;
    (void)snprintf(k->dir, sizeof k->dir, "%s", config->spool.dir);
    k->store_mutex = (pthread_mutex_t)PTHREAD_MUTEX_INITIALIZER;
    k->config = *config;
    k->config.spool.dir = k->dir;
    k->applied = k->due = config->at.index;
    k->drain_ms = base_mono_ms();
    k->called = true; /* The first drain takes what a crash has left, and finds gaps. */
    k->notes.facts.limit = USAGE_SPOOL_MEMORY;
    k->store = usage_store_new(k->dir, config->calls_bytes, why);
    const int cause = k->store ? ENOMEM : errno;
    usage_spool_init(&k->spool, &k->config.spool, config->at);
    k->inspector = (struct usage_inspector){.ctx = k, .on_damage = on_damage};
    (void)files_path(k->dir, "usage.sqlite", k->inspector.path);
    if (k->store && thread_start(&k->thread, "usage", NICE, run, k) == 0) {
        if (usage_inspector_start(&k->inspector) == 0)
            return k;
        thread_stop(&k->thread);
    }
    free_keeper(k);
    errno = cause;
    return NULL;
}

void usage_keeper_stop(struct usage_keeper *k)
{
    if (!k)
        return;
    usage_inspector_stop(&k->inspector);
    thread_stop(&k->thread);
    free_keeper(k);
}
