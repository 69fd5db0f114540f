/* SPDX-License-Identifier: Apache-2.0
 * Reads a provider's error, which has one of many shapes. This code does no I/O.
 */
#ifndef HOLDFAST_EDGE_TRANSLATE_FAILURE_H
#define HOLDFAST_EDGE_TRANSLATE_FAILURE_H

#include "edge/dialect/json.h"

/* This is a provider's error. Its strings point into the response or its parsed form. */
struct failure {
    int status;
    struct proto_str message, type, code; /* `type` and `code` may be empty. */
    bool too_long;                        /* The prompt does not fit the model's context window. */
    bool by_edge;                         /* The edge has found it, and cuts the stream. */
    yyjson_val *param, *given_code;       /* A chat gets these as they are. They may be NULL. */
};

/* Reads a provider's error into *f, or returns false if the response is not an error. `root` is the
 * parsed form of `json`, and `status` is the response's HTTP status. */
bool failure_read(struct failure *f, yyjson_val *root, int status, struct proto_str json);
/* The same for an error of messages or responses in an odd shape, which lacks their field `type`. */
bool failure_read_untyped(struct failure *f, yyjson_val *root, int status);
/* Returns the status that an error's body or event stands for. `status` is the response's. */
int failure_status(int status, struct proto_str json);
/* Returns whether an error with this code, which may be NULL, is the fault of the request. */
bool failure_blames_request(yyjson_val *code);
/* Derives the status, the code and `too_long` from the other fields. */
void failure_complete(struct failure *f, int status, struct proto_str json);

#endif
