/* SPDX-License-Identifier: Apache-2.0
 * This table describes the two batch APIs, OpenAI's and Anthropic's. The code that serves clients
 * and the poller both read it.
 */
#ifndef HOLDFAST_EDGE_POLLER_API_H
#define HOLDFAST_EDGE_POLLER_API_H

#include "edge/batch/poller/remote.h"
#include "edge/dialect/dialect.h"

/* OpenAI allows this many bytes and requests in one input file. */
enum { BATCH_FILE_MAX = 200 << 20, BATCH_FILE_LINES_MAX = 50000 };
/* Anthropic allows this many bytes and requests in one batch. */
enum { BATCH_INLINE_MAX = 256 << 20, BATCH_INLINE_LINES_MAX = 100000 };

/* An id names one of these kinds of objects. Each kind is a bit, so kinds can form a set. */
enum batch_kind {
    BATCH_INPUT = 1,   /* The id names a file of requests. */
    BATCH_RESULTS = 2, /* The id names a file of answers or of errors. */
    BATCH_FILES = BATCH_INPUT | BATCH_RESULTS,
    BATCH_OPENAI = 4,
    BATCH_ANTHROPIC = 8,
};

struct batch_api {
    enum batch_kind kind;               /* The ids of the API's batches have this kind. */
    const char *path;                   /* This is the API's URL path after /v1. */
    const struct edge_dialect *dialect; /* Errors and headers follow this dialect. */
    /* If this is true, requests and results are files whose lines describe HTTP messages. If not,
     * the requests are a JSON array in the body that creates the batch. */
    bool has_files;
    bool has_metadata; /* A batch can carry the id of its hold in its metadata. */
    /* The provider allows at most lines_max requests and bytes_max bytes in one batch. */
    uint32_t lines_max, bytes_max;
    const char *request;         /* This field of a line contains the request's body. */
    const char *result, *answer; /* A line of results has the answer at line[result][answer]. */
    const char *after, *before;  /* These query parameters page a list. `before` may be NULL. */
    /* list_object is the value of the field `object` in a list response, or NULL if the response
     * has no such field. */
    const char *list_object;
    bool (*read)(struct poller_remote *r, yyjson_val *object); /* This reads a batch's status. */
};
extern const struct batch_api batch_openai, batch_anthropic;

/* The lines of a batch call one of these endpoints. File ids contain an index into batch_endpoints,
 * so do not reorder that array. */
enum { BATCH_ENDPOINT_MESSAGES, BATCH_ENDPOINTS = 5 };
extern const struct edge_dialect *const batch_endpoints[BATCH_ENDPOINTS];

/* Returns the endpoint that has this name in the ledger's records, or NULL if there is none. */
const struct edge_dialect *batch_endpoint_named(struct proto_str name);
/* Returns the batch API that serves the endpoint. For NULL it returns OpenAI's. */
const struct batch_api *batch_api_of(const struct edge_dialect *endpoint);

#endif
