/* SPDX-License-Identifier: Apache-2.0
 * Parses the multipart form of POST /v1/files while it arrives. That request uploads the input file
 * of a batch. The file's content can be large, so it is passed to the caller without waiting for
 * its end. The rest of the form is buffered. edge/dialect/multipart.h then parses that rest, as if
 * the file were empty. This code does no I/O, and may run on any thread.
 */
#ifndef HOLDFAST_EDGE_BATCH_FORM_H
#define HOLDFAST_EDGE_BATCH_FORM_H

#include "edge/dialect/error.h"
#include "edge/dialect/multipart.h"
#include "proto/base/buf.h"

enum {
    BATCH_FORM_BYTES = 8192, /* A form may have this many bytes besides the file's content. */
    /* This is the buffer size for a file name and its NUL. If a name is too long, its beginning is
     * cut off. */
    BATCH_FILE_NAME = 256,
    /* This is the shortest file lifetime (the form field expires_after) that OpenAI accepts. */
    BATCH_FILE_LIFE_MIN_S = 3600,
    /* This is the longest file lifetime that a client may ask for. It is also the default if the
     * form has no expires_after, because Azure would otherwise keep the file for ever. */
    BATCH_FILE_LIFE_S = 2592000,
};

/* The caller sets content_type, appends the received bytes to `in`, and closes `in` at the end. The
 * other fields start as zero. */
struct batch_form {
    const char *content_type;
    struct base_buf in;
    enum { BATCH_FORM_BEFORE, BATCH_FORM_FILE, BATCH_FORM_BEHIND } place;
    /* `filename` is set when the parser reaches the file's content. The name is safe to use in an
     * HTTP header. */
    char filename[BATCH_FILE_NAME];
    /* expires_s is the file's lifetime. It is set once the whole form has been parsed. */
    int64_t expires_s;
    /* The remaining fields are private. */
    char end[2 + 2 + EDGE_BOUNDARY_MAX + 1]; /* This delimiter ends a part. */
    size_t n;
    char kept[BATCH_FORM_BYTES + 2 + 2 + EDGE_BOUNDARY_MAX + 2];
};

/* Parses f->in, and appends the file's bytes to `file`. `last` says that no more bytes will come.
 * Returns false and sets `error` on failure. */
bool batch_form_read(struct batch_form *f, bool last, struct base_buf *file,
                     struct edge_error *error);

#endif
