/* SPDX-License-Identifier: Apache-2.0
 * A job polls one batch once. This header is private to edge/batch/poller.
 *
 *   take --> has an id:  follow.c   retrieve --> cancel, or read the results --> settle
 *       '--> has none:   search.c   list --> store the id, give the hold back, or call it lost
 *
 * A job waits for one thing at a time, the ledger or the provider. Each step must start the next
 * wait or end the job, and must not touch the job afterwards. The functions here end the job if
 * their request fails. Nothing is retried within a job: the batch is due again after poll_ms.
 */
#ifndef HOLDFAST_EDGE_POLLER_JOB_H
#define HOLDFAST_EDGE_POLLER_JOB_H

#include "edge/batch/poller/results.h"
#include "edge/exchange/context.h"
#include "edge/service/service.h"

enum {
    /* At most this many jobs run at once. Further batches stay due in the ledger. */
    POLLER_JOBS_MAX = 8,
    /* A poll fails if the description of a batch, or a page of the list, has more bytes. */
    POLLER_ANSWER_MAX = 8 * 1024 * 1024,
};

/* A poll of a batch ends in one of these ways. `waiting`: nothing is decided yet. `taken`: another
 * edge has the batch. `absent`: the provider never created it. `found`: the provider's id of the
 * batch is now stored. `lost`: the batch cannot be identified at the provider, so an operator must
 * decide. */
#define POLLER_ENDS(X) X(waiting) X(taken) X(settled) X(absent) X(found) X(lost) X(failed)
#define X(name) POLLER_##name,
enum poller_end { POLLER_ENDS(X) };
#undef X
extern struct edge_counter poller_polls, poller_stuck_polls;

struct poller {
    struct edge_service *service;
    const struct edge_context *ctx;
    struct edge_batches_config config;
    LIST_HEAD(, poller_job) jobs;
};

struct poller_job;
typedef void poller_step(struct poller_job *j);
/* Receives the provider's parsed response, or NULL if that is not JSON. `root` is freed
 * afterwards. */
typedef void poller_read(struct poller_job *j, yyjson_val *root);
typedef void poller_told(struct poller_job *j, const struct ledger_answer *a);

struct poller_job {
    struct poller *poller;
    LIST_ENTRY(poller_job) link;
    struct proto_batch_row row; /* The strings of this ledger record point into `bytes`. */
    char id[PROTO_NAME_MAX + 1];
    struct edge_generation *generation;
    const struct edge_provider *provider;
    const struct edge_dialect *dialect;
    const struct batch_api *api;
    uint64_t keep_at_ms; /* The job renews its lease on the batch at this time. */
    struct poller_remote remote;
    struct poller_results results;
    /* search.c uses the next fields to find a batch whose id is not known. */
    int64_t begun_us;
    /* This array of struct poller_remote has the batches that may match. */
    struct base_buf candidates;
    size_t at; /* This is the byte offset of the present candidate. */
    unsigned pages, matches;
    /* The next fields describe the request that the job waits for. */
    struct fetch_server server;
    struct fetch_call *fetch;
    poller_read *read;
    poller_step *then;
    poller_told *told;
    uint8_t bytes[];
};

/* Makes a job for an encoded ledger row. Returns NULL if memory runs out, or if the row is
 * invalid. */
struct poller_job *poller_job_new(struct poller *p, struct proto_str row);
void poller_job_end(struct poller_job *j, enum poller_end end);
__attribute__((format(printf, 2, 3))) void poller_job_fail(struct poller_job *j, const char *why,
                                                           ...);
/* Logs an event with the batch's org, number and hold, and with `text`. */
void poller_job_log(const struct poller_job *j, bool warns, const char *event, const char *text);

/* ---- the ledger ---- */
/* Sends a command, and calls `told` if the ledger accepts it. Else the job ends, as `taken` if
 * another edge was faster. */
void poller_job_send(struct poller_job *j, struct proto_command *c, poller_told *told);
/* Sends a query, and calls `told` if the answer is OK or NOT_FOUND. Else the job ends. */
void poller_job_ask(struct poller_job *j, struct proto_query *q, poller_told *told);
/* Charges the batch according to j->results and j->remote, and ends the job. If the job has no
 * provider's id for the batch, nothing is charged. */
void poller_job_settle(struct poller_job *j);

/* ---- the provider ---- */
/* Sends a GET, or a POST without a body. The path is that of the batch, or of the list of batches
 * if the job has no id. `rest` is appended to it. */
void poller_job_fetch(struct poller_job *j, bool post, const char *rest, poller_read *read);
/* Downloads the results of the batch `of`, adds them up in j->results, and calls `then`. */
void poller_job_download(struct poller_job *j, const struct poller_remote *of, poller_step *then);

void poller_follow(struct poller_job *j);
void poller_search(struct poller_job *j);

#endif
