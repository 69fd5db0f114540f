/* SPDX-License-Identifier: Apache-2.0
 * Asks the ledger which batches are due, and takes them. The question also shows whether the ledger
 * accepts the token. So the operator reads of a wrong one before any batch waits for it.
 */
#include "edge/batch/poller/poller.h"

#include "edge/batch/poller/job.h"
#include "proto/base/clock.h"
#include "proto/base/log.h"

#include <sodium.h>
#include <stdlib.h>
#include <sys/param.h>

enum {
    ASK_MS = 1000,       /* between two questions at most, unless more is known to be due */
    LEASE_MIN_MS = 2000, /* while a job runs */
};

/* ---- a job's beginning ---- */

static const struct edge_dialect *dialect_of(struct proto_str api)
{
    static const struct {
        const char *name;
        const struct edge_dialect *dialect;
    } apis[] = {{"chat", &edge_dialect_chat},
                {"completions", &edge_dialect_completions},
                {"embeddings", &edge_dialect_embeddings},
                {"messages", &edge_dialect_messages},
                {"responses", &edge_dialect_responses}};
    for (size_t i = 0; i < sizeof apis / sizeof *apis; i++)
        if (proto_str_eq(api, proto_str_of(apis[i].name)))
            return apis[i].dialect;
    return NULL;
}

static const struct edge_provider *provider_of(const struct edge_generation *g,
                                               struct proto_str name)
{
    const struct edge_targets *targets = &g->config->targets;
    for (unsigned i = 0; i < targets->n_providers; i++)
        if (proto_str_eq(name, proto_str_of(targets->providers[i].name)))
            return &targets->providers[i];
    return NULL;
}

static struct proto_command take(const struct poller_job *j, int64_t rest_ms, bool keep)
{
    return (struct proto_command){.head = {.kind = PROTO_CMD_batch_take, .org = j->row.org},
                                  .body.batch_take = {j->row.hold, rest_ms * 1000, keep}};
}

static void on_taken(struct poller_job *j, const struct ledger_answer *a)
{
    (void)a;
    j->provider = provider_of(j->generation, j->row.provider);
    j->dialect = dialect_of(j->row.api);
    j->anthropic = j->dialect == &edge_dialect_messages;
    j->keep_at_ms = j->poller->now_ms + (uint64_t)MAX(j->poller->config.poll_ms, LEASE_MIN_MS) / 2;
    if (j->provider == NULL)
        poller_job_fail(j, "this edge has no [provider %.*s]", (int)j->row.provider.n,
                        j->row.provider.p);
    else if (j->dialect == NULL)
        poller_job_fail(j, "this edge does not know the batch's API: run a newer version");
    else
        (j->row.id.n > 0 ? poller_follow : poller_search)(j);
}

/* An edge that lacks the provider leaves the batch to the others. If none takes it, this one does: else
 * such batches would fill the list of those that are due. */
static bool is_for_us(const struct poller *p, const struct proto_batch_row *row)
{
    for (unsigned i = 0; i < POLLER_JOBS_MAX; i++)
        if (p->job[i] != NULL && proto_uuid_eq(&p->job[i]->row.hold, &row->hold))
            return false;
    return provider_of(p->generation, row->provider) != NULL ||
           base_wall_us() - row->due_us > INT64_C(5000) * ASK_MS;
}

/* NULL: there is none. */
static struct poller_job **free_place(struct poller *p)
{
    for (unsigned i = 0; i < POLLER_JOBS_MAX; i++)
        if (p->job[i] == NULL)
            return &p->job[i];
    return NULL;
}

static void begin(struct poller *p, struct proto_str bytes)
{
    struct proto_reader r = proto_reader_over(bytes.p, bytes.n);
    struct proto_batch_row row;
    struct poller_job **place = free_place(p);
    if (!proto_batch_row_get(&r, &row) || !is_for_us(p, &row))
        return;
    struct poller_job *j = place != NULL ? poller_job_new(p, place, bytes) : NULL;
    p->more_due |= place == NULL;
    if (j != NULL) {
        struct proto_command c = take(j, p->config.poll_ms, false);
        poller_job_send(j, &c, on_taken);
    }
}

/* ---- the question ---- */

static void note_trouble(struct poller *p, unsigned code)
{
    const bool too_low = code == PROTO_LEVEL_TOO_LOW;
    if (code != PROTO_OK && !too_low && code != PROTO_UNAUTHENTICATED && code != PROTO_FORBIDDEN)
        return;
    if (code != PROTO_OK && code != p->trouble)
        base_log(
            BASE_LOG_ERROR, "batch_poller_unavailable",
            BASE_S(
                "cause",
                too_low
                    ? "the cluster's feature level is below 7"
                    : "the token of [batches] is unknown or revoked, or lacks the right 'batches'"),
            BASE_S("hint", too_low ? "run 'holdfastctl cluster upgrade'"
                                   : "put a token of 'holdfastctl service make --rights batches' "
                                     "into token_file, and send SIGHUP"),
            NULL);
    p->trouble = code;
    poller_count_trouble(code != PROTO_OK);
}

static void on_due(void *arg, const struct ledger_answer *a)
{
    struct poller *p = arg;
    struct proto_str bytes;
    p->asking = false;
    if (a->outcome != LEDGER_ANSWERED || p->stopped)
        return;
    note_trouble(p, a->answer->code);
    while (proto_answer_row(a->answer, &bytes))
        begin(p, bytes);
}

static bool has_level(const struct poller *p)
{
    return ledger_client_level(p->ledger) >= PROTO_LEVEL_BATCHES;
}

static void on_level(void *arg, const struct ledger_answer *a)
{
    struct poller *p = arg;
    p->asking = false;
    if (a->outcome == LEDGER_ANSWERED && !has_level(p))
        note_trouble(p, PROTO_LEVEL_TOO_LOW);
}

/* Any answer tells the level. An older node would not know the query for batches. */
static void ask(struct poller *p)
{
    const bool can = has_level(p);
    const struct proto_query query = {
        .head = {.kind = can ? PROTO_QUERY_batches_due : PROTO_QUERY_whoami,
                 .cred = p->config.cred}};
    p->more_due = false;
    p->ask_at_ms = p->now_ms + (uint64_t)MIN(p->config.poll_ms, ASK_MS);
    p->asking = ledger_client_query(p->ledger, &query, false, POLLER_LEDGER_MS,
                                    can ? on_due : on_level, p) == 0;
}

/* A long download keeps other edges from doing the same work. */
static void keep_leases(struct poller *p)
{
    const int64_t lease_ms = MAX(p->config.poll_ms, LEASE_MIN_MS);
    for (unsigned i = 0; i < POLLER_JOBS_MAX; i++) {
        struct poller_job *j = p->job[i];
        if (j == NULL || j->keep_at_ms == 0 || p->now_ms < j->keep_at_ms)
            continue;
        struct proto_command c = take(j, lease_ms, true);
        j->keep_at_ms = p->now_ms + (uint64_t)lease_ms / 2;
        (void)poller_send(p, &c, NULL, NULL);
    }
}

/* ---- life ---- */

struct poller *poller_new(struct ledger_client *ledger, struct fetcher *fetcher,
                          const struct edge_batches_config *config)
{
    struct poller *p = calloc(1, sizeof *p);
    if (p != NULL)
        *p = (struct poller){.ledger = ledger, .fetcher = fetcher, .config = *config};
    return p;
}

void poller_tick(struct poller *p, struct edge_generation *g, uint64_t now_ms)
{
    if (p == NULL || p->stopped)
        return;
    if (g != p->generation) {
        edge_generation_release(p->generation);
        p->generation = edge_generation_take(g);
        if (g->config->batches.enabled)
            p->config = g->config->batches;
    }
    p->now_ms = now_ms;
    keep_leases(p);
    if (!p->asking && (now_ms >= p->ask_at_ms || p->more_due) && free_place(p) != NULL)
        ask(p);
}

/* A job that waits for the ledger ends with its answer. */
void poller_stop(struct poller *p)
{
    if (p == NULL)
        return;
    p->stopped = true;
    for (unsigned i = 0; i < POLLER_JOBS_MAX; i++)
        if (p->job[i] != NULL && p->job[i]->fetch != NULL)
            poller_job_end(p->job[i], POLLER_waiting);
}

void poller_free(struct poller *p)
{
    if (p == NULL)
        return;
    edge_generation_release(p->generation);
    sodium_memzero(p, sizeof *p);
    free(p);
}
