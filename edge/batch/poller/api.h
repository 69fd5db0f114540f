/* SPDX-License-Identifier: Apache-2.0
 * This file describes how the batch APIs of OpenAI and Anthropic differ. A batch is a set of
 * requests that a provider answers later. Each request, and each result, is called a line. Both the
 * code that serves clients and the poller, which charges for finished batches, use this file.
 */
#ifndef HOLDFAST_EDGE_POLLER_API_H
#define HOLDFAST_EDGE_POLLER_API_H

#include "edge/batch/poller/remote.h"
#include "edge/dialect/dialect.h"

/* OpenAI allows this many bytes and requests in one input file. */
enum { BATCH_FILE_MAX = 200 << 20, BATCH_FILE_LINES_MAX = 50000 };
/* Anthropic allows this many bytes and requests in one batch. */
enum { BATCH_INLINE_MAX = 256 << 20, BATCH_INLINE_LINES_MAX = 100000 };

/* This enum tells what an id refers to: a file, an OpenAI batch or an Anthropic batch. Each kind is
 * one bit, so kinds can be combined in a mask. */
enum batch_kind {
    BATCH_INPUT = 1,   /* The id names a file of requests. */
    BATCH_RESULTS = 2, /* The id names a file of answers or of errors. */
    BATCH_FILES = BATCH_INPUT | BATCH_RESULTS,
    BATCH_OPENAI = 4,
    BATCH_ANTHROPIC = 8,
};

struct batch_api {
    /* `kind` is BATCH_OPENAI or BATCH_ANTHROPIC. */
    enum batch_kind kind;
    const char *path; /* This is the API's URL path after /v1. */
    /* `dialect` determines the format of this API's errors and its HTTP headers. */
    const struct edge_dialect *dialect;
    /* If has_files is true, requests and results are transferred as files, with one HTTP request or
     * response per line, written as JSON. If it is false, the requests are a JSON array in the body
     * that creates the batch. */
    bool has_files;
    /* has_metadata is true if the provider stores custom metadata with a batch. The edge puts the
     * id of the batch's ledger hold there. */
    bool has_metadata;
    /* The provider allows at most lines_max requests and bytes_max bytes in one batch. */
    uint32_t lines_max, bytes_max;
    /* `request` is the name of the JSON field that has the request body in an input line. */
    const char *request;
    /* These are names of JSON fields. In a result line, the model's answer is at
     * line[result][answer]. */
    const char *result, *answer;
    /* `after` and `before` name the query parameters that select the next and the previous page of
     * the list of batches. `before` may be NULL. */
    const char *after, *before;
    /* list_object is the value of the field `object` in a list response, or NULL if the response
     * has no such field. */
    const char *list_object;
    /* This function parses the provider's JSON description of a batch into *r. */
    bool (*read)(struct poller_remote *r, yyjson_val *object);
};
extern const struct batch_api batch_openai, batch_anthropic;

/* batch_endpoints lists the endpoints that a batch's requests may call. The file ids that clients
 * get contain an index into batch_endpoints, so do not reorder that array. */
enum { BATCH_ENDPOINT_MESSAGES, BATCH_ENDPOINTS = 5 };
extern const struct edge_dialect *const batch_endpoints[BATCH_ENDPOINTS];

/* Returns the endpoint that has this name in the ledger's records, or NULL if there is none. */
const struct edge_dialect *batch_endpoint_named(struct proto_str name);
/* Returns the batch API that serves the endpoint. If `endpoint` is NULL, it returns OpenAI's batch
 * API. */
const struct batch_api *batch_api_of(const struct edge_dialect *endpoint);

#endif
