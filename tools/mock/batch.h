/* SPDX-License-Identifier: Apache-2.0
 * Mocks the batch APIs of OpenAI and Anthropic, and OpenAI's file API for batches. A batch is a
 * list of requests, and each request is called a *line*. The mock answers a line as it would answer
 * the same request outside a batch. For example, mock_status=400 in a line's metadata makes that
 * line fail (see mock.h). A line costs half the usual price, and is marked with the field `batch`
 * in the mock's record of what it has billed.
 *
 * By default, a batch completes as soon as it is created. A test can control batches with these
 * requests:
 *
 *   POST /mock/batches/wait      from now on, batches run until they are ended or cancelled. A
 *                                cancelled batch answers the first half of its lines, rounded down
 *   POST /mock/batches/end       ends all running batches, or with id=ID only that one. With
 *                                expire=N a batch expires after N lines. With fail=1 all its lines
 *                                are invalid
 *   GET  /mock/batches           lists batches, oldest first: [{"id", "status", "lines", "done"}]
 *
 * All batches and files stay in memory until the mock exits. One lock protects them, so any worker
 * thread may serve these requests.
 */
#ifndef HOLDFAST_TOOLS_MOCK_BATCH_H
#define HOLDFAST_TOOLS_MOCK_BATCH_H

#include "tools/mock/mock.h"

#include <yyjson.h>

enum { MOCK_ID_MAX = 48 };

struct mock_file {
    struct mock_file *older;
    char id[MOCK_ID_MAX];
    /* The file's `name` can be printed inside a JSON string without further escaping. */
    char name[256];
    const char *purpose;
    int64_t created;
    bool deleted;
    /* `bytes` is the file's content. It never changes after the file's id is visible to clients. */
    struct base_buf bytes;
};

enum mock_batch_state { MOCK_RUNS, MOCK_COMPLETED, MOCK_EXPIRED, MOCK_CANCELLED, MOCK_FAILED };

/* Describes the result of one line of a batch. `status` is the HTTP status, or 0 if the batch ended
 * before the line was processed. */
struct mock_result {
    const char *custom_id; /* The id is encoded as JSON, with its quotes. */
    int status;
    struct base_buf *body;
};
struct mock_batch;
/* This callback appends a result to the batch's output or error file. It returns nonzero if memory
 * runs out. */
typedef int mock_result_write(struct mock_batch *b, const struct mock_result *r);

struct mock_batch {
    mock_result_write *write;
    struct mock_batch *older, *newer;
    char id[MOCK_ID_MAX];
    enum mock_endpoint endpoint; /* MOCK_MESSAGES marks an Anthropic batch. */
    enum mock_batch_state state;
    bool deleted;
    uint32_t key; /* that has created it, as in mock_ask */
    int64_t created, ended;
    struct mock_file *input; /* The input file has one request on each line. */
    /* `output` holds the results, and `errors` holds the results of failed lines. Each is NULL
     * until its first result is written. An Anthropic batch writes all results to `output`. */
    struct mock_file *output, *errors;
    char *metadata; /* The client's metadata is kept as JSON text, or is NULL. */
    uint32_t lines, succeeded, errored;
    uint64_t input_tokens, cached_tokens, output_tokens;
};

/* ---- batch_paths.c ---- */
bool mock_is_batch_path(const char *path);
void mock_batch_serve(struct mock_worker *worker, struct http_request *req);

/* ---- batch.c ---- */
/* Continues a file download when the connection becomes writable. Call it for requests that match
 * mock_is_batch_path. */
void mock_batch_writable(struct http_request *req);
/* Aborts a file download when the client has disconnected. Call it for requests that match
 * mock_is_batch_path. */
void mock_batch_gone(struct http_request *req);

/* Call the functions below only from within mock_batch_serve, which holds the lock on all batches
 * and files. The _new functions return NULL if memory runs out. The _find functions return NULL if
 * the id is unknown. */
struct mock_file *mock_file_new(const char *purpose, const char *name);
struct mock_file *mock_file_find(const char *id);
void mock_file_send(struct http_request *req, struct mock_file *file);
struct mock_batch *mock_batch_new(enum mock_endpoint endpoint, struct mock_file *input,
                                  mock_result_write *write);
struct mock_batch *mock_batch_find(const char *id, bool anthropic);
void mock_batch_control(struct mock_worker *worker, struct http_request *req, const char *rest);
/* Starts a batch after the request that created it has been answered. The batch completes at once,
 * unless a test has sent POST /mock/batches/wait. */
void mock_batch_begin(struct mock_worker *worker, struct mock_batch *b);
/* Ends the batch in `state`. Only its first `done` lines are processed. */
void mock_batch_end(struct mock_worker *worker, struct mock_batch *b, enum mock_batch_state state,
                    uint32_t done);
typedef int mock_batch_print(struct base_buf *out, const struct mock_batch *b,
                             const struct http_request *req);
void mock_batch_reply(struct http_request *req, const struct mock_batch *b,
                      mock_batch_print *print);
/* Replies with one page of batches, newest first. `cursor` is the name of the query parameter that
 * holds the pagination cursor. */
void mock_batch_list(struct http_request *req, bool anthropic, const char *cursor,
                     mock_batch_print *print);
/* Splits a path of the form "/ID/REST", and copies ID to `id`. Returns "/REST", or "" if there is
 * no rest. */
const char *mock_batch_split(const char *path, char id[MOCK_ID_MAX]);

/* ---- batch_openai.c, batch_anthropic.c. `rest` is the path after a prefix like /v1/files ---- */
void mock_files_serve(struct http_request *req, const char *rest);
void mock_openai_batches(struct mock_worker *worker, struct http_request *req, const char *rest);
void mock_anthropic_batches(struct mock_worker *worker, struct http_request *req, const char *rest);

#endif
