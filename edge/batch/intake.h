/* SPDX-License-Identifier: Apache-2.0
 * A batch is a set of LLM requests that a provider answers later. An intake checks those requests
 * while a client uploads them, and builds the HTTP body for the provider. Each request is called a
 * line, and lines.h checks and edits it. The upload and the provider's body have the same format:
 *
 *   OpenAI      a multipart form with a JSONL file, which has one request per line
 *   Anthropic   {"requests":[...]}, with one object per request
 *
 * The upload arrives in pieces. Only the current piece and the current line are kept in memory. All
 * output goes through the callback `write`. Only one thread at a time may use an intake.
 */
#ifndef HOLDFAST_EDGE_BATCH_INTAKE_H
#define HOLDFAST_EDGE_BATCH_INTAKE_H

#include "edge/batch/form.h"
#include "edge/batch/lines.h"
#include "edge/batch/split.h"
#include "proto/wire/hash.h"

enum { BATCH_BOUNDARY_BYTES = 33 };

/* Writes the next bytes of the provider's body. Returns false and sets `error` on failure. */
typedef bool batch_write(void *arg, const char *bytes, size_t n, struct edge_error *error);

/* The caller sets `write`, `arg`, form.content_type and the input fields of `lines` (see lines.h),
 * and then calls batch_intake_init. */
struct batch_intake {
    batch_write *write;
    void *arg;
    struct batch_lines lines;
    struct batch_form form;
    /* This is the multipart boundary of the form that the provider gets. */
    char boundary[BATCH_BOUNDARY_BYTES];
    /* This is the running hash of the lines that have been passed to `write`. */
    struct proto_sha256 hash;
    /* The upload is refused if error.status is not 0. The caller may also set `error` to refuse the
     * upload. */
    struct edge_error error;
    /* The remaining fields are private. */
    bool form_failed;
    struct batch_split split;
    struct base_buf out;
    size_t bytes;
};

void batch_intake_init(struct batch_intake *in);
void batch_intake_close(struct batch_intake *in);
/* Processes the next piece of the upload. Pass true as `last` for the final piece. Returns:
 *   BATCH_TAKEN         The piece is accepted. After the final piece, the whole body is written.
 *   BATCH_NEEDS_TARGET  Set in->lines.target (see lines.h), and call again with an empty piece.
 *   BATCH_REFUSED       in->error is set. Still pass the remaining pieces: if the form itself
 *                       turns out to be invalid, that more useful error replaces the first. */
enum batch_verdict batch_intake_read(struct batch_intake *in, struct edge_scanner *scanner,
                                     struct proto_str piece, bool last);
size_t batch_intake_memory(const struct batch_intake *in);
/* Returns the maximum size of a client's upload, in bytes. */
size_t batch_intake_limit(const struct batch_api *api);
/* Sets the error for a batch that is too large. The text `when`, which may be "", follows the words
 * "The batch is too large" in the message. */
void batch_intake_refuse_size(const struct batch_api *api, const char *when,
                              struct edge_error *error);

#endif
