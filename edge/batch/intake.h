/* SPDX-License-Identifier: Apache-2.0
 * From the body that a client sends to the body that the provider gets, piece by piece:
 *
 *   OpenAI      form -> lines of its file -> each line (lines.h) -> a form with the new file
 *   Anthropic   objects of `requests`     -> each line           -> {"requests":[...]}
 *
 * It keeps one piece and one line. No I/O but `write`; for one thread at a time.
 */
#ifndef HOLDFAST_EDGE_BATCH_INTAKE_H
#define HOLDFAST_EDGE_BATCH_INTAKE_H

#include "edge/batch/form.h"
#include "edge/batch/lines.h"
#include "edge/batch/split.h"
#include "proto/hash.h"

enum { BATCH_BOUNDARY_BYTES = 33 };

/* False: error is set. */
typedef bool batch_write(void *arg, const char *bytes, size_t n, struct edge_error *error);

/* Set `write`, `arg`, what `lines` needs, and form.content_type. Then call batch_intake_init. */
struct batch_intake {
    batch_write *write;
    void *arg;
    struct batch_lines lines;
    struct batch_form form;
    char boundary[BATCH_BOUNDARY_BYTES]; /* of the form that is written */
    struct proto_sha256 hash;            /* of the lines that are written */
    struct edge_error error;             /* status 0: not refused. The caller may refuse, too */
    /* private */
    bool form_failed;
    struct batch_split split;
    struct base_buf out;
    size_t bytes;
};

void batch_intake_init(struct batch_intake *in);
void batch_intake_close(struct batch_intake *in);
/* last: no more bytes will come; BATCH_TAKEN then says that all is written. After BATCH_NEEDS_TARGET,
 * call it again with an empty piece. After BATCH_REFUSED, go on to the last piece: the form may have
 * a fault that explains more. */
enum batch_verdict batch_intake_read(struct batch_intake *in, struct edge_scanner *scanner,
                                     struct proto_str piece, bool last);
size_t batch_intake_memory(const struct batch_intake *in);
/* The limit for the client's body. */
size_t batch_intake_limit(const struct batch_api *api);
void batch_intake_refuse_size(const struct batch_api *api, const char *when,
                              struct edge_error *error);

#endif
