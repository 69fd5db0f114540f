/* SPDX-License-Identifier: Apache-2.0
 * Converts a client's upload, piece by piece, into the body that the provider gets:
 *
 *   OpenAI      form -> lines of its file -> each line (lines.h) -> a form with the new file
 *   Anthropic   objects of `requests`     -> each line           -> {"requests":[...]}
 *
 * Only one piece and one line are in memory. All output goes through the callback `write`.
 * Only one thread at a time may use an intake.
 */
#ifndef HOLDFAST_EDGE_BATCH_INTAKE_H
#define HOLDFAST_EDGE_BATCH_INTAKE_H

#include "edge/batch/form.h"
#include "edge/batch/lines.h"
#include "edge/batch/split.h"
#include "proto/hash.h"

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
    char boundary[BATCH_BOUNDARY_BYTES]; /* The written form has this multipart boundary. */
    struct proto_sha256 hash;            /* This hash covers the written lines. */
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
/* Processes the next piece of the upload. For the `last` piece, BATCH_TAKEN means that the whole
 * body is written. After BATCH_NEEDS_TARGET, set the target and pass an empty piece. After
 * BATCH_REFUSED, still pass the remaining pieces: a fault in the form may give a better error. */
enum batch_verdict batch_intake_read(struct batch_intake *in, struct edge_scanner *scanner,
                                     struct proto_str piece, bool last);
size_t batch_intake_memory(const struct batch_intake *in);
/* Returns the most bytes that a client's upload may have. */
size_t batch_intake_limit(const struct batch_api *api);
/* Sets the error for a batch that is too large. The text `when`, which may be "", follows the words
 * "The batch is too large" in the message. */
void batch_intake_refuse_size(const struct batch_api *api, const char *when,
                              struct edge_error *error);

#endif
