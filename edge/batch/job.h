/* SPDX-License-Identifier: Apache-2.0
 * Private to the desk: one request of a client, and the steps that all such requests share.
 *
 * A job waits for one thing at a time: the ledger, the provider, a checker thread, or its client. It
 * ends exactly once, by one of the functions under "the end". These complete the request and free the
 * job. A function that takes `then` ends the job itself if it cannot go on, so call it last.
 */
#ifndef HOLDFAST_EDGE_BATCH_JOB_H
#define HOLDFAST_EDGE_BATCH_JOB_H

#include "edge/batch/desk.h"
#include "edge/batch/intake.h"
#include "edge/batch/lines.h"
#include "edge/batch/spool.h"
#include "edge/hold/refusal.h"

enum {
    BATCH_ANSWER_MAX = 1 << 20, /* of the provider, but for a file's content */
    BATCH_JOB_BYTES = 96 << 10, /* Each job counts so much memory, with libcurl's buffers. */
};

struct batch_job;
typedef void batch_step(struct batch_job *j);

struct batch_job {
    LIST_ENTRY(batch_job) entry;
    struct batch_desk *desk;
    struct edge_context *ctx;
    struct edge_view *view; /* it counts among its calls */
    struct edge_request request;
    const struct batch_api *api;
    struct proto_str named; /* the id in the path */
    unsigned kinds;
    struct batch_id id;     /* what that names, or what is made */
    struct edge_error error;
    struct proto_uuid hold;                 /* that it has made; else none */
    char findings[EDGE_GUARD_SUMMARY + 16]; /* for a header field; "": none */
    /* the key */
    struct proto_identity who;
    struct base_buf identity;
    bool has_quota;  /* the ledger has PROTO_LEVEL_OWN_BATCHES */
    uint32_t member; /* whose personal key it is; 0: it is shared, or the ledger lacks that level */
    uint32_t rules_version; /* this and the next two: after batch_job_read_rules */
    uint64_t rules_mark;
    struct edge_policy *policy; /* NULL: none. No other job has it */
    /* the provider */
    struct batch_spool spool;                     /* the body of an upload */
    char content_type[64 + BATCH_BOUNDARY_BYTES]; /* a file's whole header field */
    struct proto_batch_store stored;              /* what the provider keeps of an upload */
    char *body;
    fetch_progress *on_progress;
    struct fetch_server server;
    struct fetch_call *fetch; /* NULL: no call is under way */
    enum fetch_end fetched;   /* how the last one has ended */
    int status;
    struct base_buf answer;
    struct http_claim claim; /* in the worker's memory budget */
    /* waiting */
    batch_step *then;
    batch_step *on_gone, *on_writable; /* NULL: the job does not wait for its client */
    /* What only one kind of job needs. `close` frees it at the end; NULL: there is nothing. */
    void *own;
    batch_step *close;
};

/* ---- the start ---- */

/* `then` follows if the ledger knows the key. */
void batch_job_start(struct batch_desk *d, struct http_request *req, const struct batch_api *api,
                     struct proto_str named, unsigned kinds, batch_step *then);
void batch_job_read_rules(struct batch_job *j, batch_step *then);
/* Reads j->named into j->id. kinds: a set of enum batch_kind. False: j->error is set. */
bool batch_job_find_id(struct batch_job *j, unsigned kinds);
void batch_job_miss_id(struct batch_job *j, unsigned kinds); /* sets that error */
/* Sets j->own to so many zeros. NULL: the job has ended. */
void *batch_job_own(struct batch_job *j, size_t bytes, batch_step *close);
/* The job needs so many bytes for its pieces and lines. False: they do not fit, and j->error is set. */
bool batch_job_fits(struct batch_job *j, size_t memory);
bool batch_job_has_room(struct batch_job *j, size_t memory); /* the same; false: it has ended */
bool batch_job_is_gone(const struct batch_job *j);

/* ---- the ledger ---- */

/* As the job's key. `done` gets the job. */
void batch_job_ask(struct batch_job *j, struct proto_query *query, ledger_done *done);
/* False: the query has failed, and the job has ended. */
bool batch_job_has_rows(struct batch_job *j, const struct ledger_answer *a);
bool batch_job_next_row(const struct ledger_answer *a, struct proto_batch_row *row);
/* False: the batch has no id, or its provider is not configured any more. */
bool batch_job_id_of(const struct batch_job *j, const struct proto_batch_row *row,
                     struct batch_id *id);

/* ---- the provider: call.c ---- */

void batch_call(struct batch_job *j, const char *method, const char *action, batch_step *then);
fetch_progress batch_call_collect;
/* How long a call can take whose answer is read as a whole. */
int64_t batch_call_timeout_ms(const struct edge_provider *provider);
/* Whether the answer is whole, and its status is 2xx. */
bool batch_call_succeeded(const struct batch_job *j);
bool batch_call_misses(const struct batch_job *j); /* the same for 404 */
/* The call has not succeeded. Ends the job with the provider's error, or with ours about it. */
void batch_call_refuse(struct batch_job *j);

/* ---- quota.c ---- */

/* `then` follows if the key may make these requests to the provider now. */
void batch_use(struct batch_job *j, struct proto_batch_use use, batch_step *then);
static inline void batch_use_id(struct batch_job *j, batch_step *then) /* one, about j->id */
{
    batch_use(j, (struct proto_batch_use){.batch = j->id.batch, .requests = 1}, then);
}
void batch_refuse_unsettled(struct edge_error *error);
/* Counts j->stored under this name. `then` follows in every case; j->error.status 0: it fits. */
void batch_store(struct batch_job *j, uint64_t name, batch_step *then);
/* The provider does not have this upload, or the batch j->id. `then` follows in every case, or is NULL. */
void batch_give_back(struct batch_job *j, uint64_t name, batch_step *then);
void batch_forget(struct batch_job *j, batch_step *then);
/* If the call's answer is the batch j->id, and that has ended, the ledger gets it. */
void batch_keep(struct batch_job *j);

/* ---- the end ---- */

void batch_call_stop(struct batch_job *j, enum fetch_end how); /* if one is under way */
void batch_job_fail(struct batch_job *j);                      /* with j->error */
void batch_job_reply(struct batch_job *j, int status, struct proto_str json);
void batch_job_free(struct batch_job *j); /* the caller has completed the request */

/* ---- target.c ---- */

/* Finds the target of a model or an alias, and sets j->id.provider. `terms` has the API, and gets
 * the model that runs and the mark of its prices. False: error is set. */
bool batch_find_target(struct batch_job *j, const char *asked, struct batch_terms *terms,
                       struct batch_target *target, struct edge_error *error);

/* ---- shown.c ---- */

/* Keys of a batch's metadata that are the edge's begin so. Clients do not see them. */
#define BATCH_OUR_KEYS "holdfast_"
#define BATCH_FILE_KEY BATCH_OUR_KEYS "file" /* the tail of its input file */

/* Copies j->answer, an object about j->id, into doc, with the ids that the client knows. If j->id has
 * no id of the provider, it takes the object's. NULL: the answer is no such object. */
yyjson_mut_val *batch_shown(struct batch_job *j, struct base_buf *json, yyjson_mut_doc *doc);
/* Ends the job with that object, or with the error of the call. */
void batch_show(struct batch_job *j);
/* Ends the job with this value of doc, and frees doc. NULL: the provider's answer was unreadable. */
void batch_show_value(struct batch_job *j, yyjson_mut_doc *doc, yyjson_mut_val *value);

/* ---- the jobs ---- */

batch_step batch_upload; /* a file, or Anthropic's requests */
batch_step batch_order;  /* reads POST /v1/batches */
/* Creates the batch of the file j->id, by the client's `order`, which it frees. order NULL: of the
 * requests in the spool. hash: of the one or the other. The key's rules have been read. */
void batch_create(struct batch_job *j, const struct batch_terms *terms, yyjson_mut_doc *order,
                  const struct proto_hash *hash);
/* `then` follows if a batch of the file j->id would pass the ceilings now. Nothing stays held. */
void batch_admit(struct batch_job *j, batch_step *then);
/* Answers with the batch j->id. row: the ledger's; NULL: it has none. */
void batch_retrieve_row(struct batch_job *j, const struct proto_batch_row *row);
batch_step batch_retrieve, batch_cancel, batch_delete, batch_list;
batch_step batch_retrieve_file, batch_download;

#endif
