/* SPDX-License-Identifier: Apache-2.0 */
#include "edge/batch/intake.h"

#include "proto/base/format.h"
#include "proto/base/random.h"

enum { FLUSH_BYTES = 256 << 10 };

size_t batch_intake_limit(const struct batch_api *api)
{
    return api->bytes_max + (api->has_files ? BATCH_FORM_BYTES : 0);
}

void batch_intake_refuse_size(const struct batch_api *api, const char *when,
                              struct edge_error *error)
{
    edge_error_set(error, 413, "invalid_request_error", "batch_too_large",
                   "The batch is too large%s: the limit is %u MiB. Split it.", when,
                   api->bytes_max >> 20);
}

void batch_intake_init(struct batch_intake *in)
{
    uint8_t random[BATCH_BOUNDARY_BYTES / 2];
    struct proto_text t = proto_text_over(in->boundary, sizeof in->boundary);
    base_random(random, sizeof random);
    proto_text_hex(&t, random, sizeof random);
    proto_sha256_init(&in->hash);
    in->split.array = !in->lines.api->has_files;
    in->split.item_max = (size_t)in->lines.config->max_body;
}

void batch_intake_close(struct batch_intake *in)
{
    base_buf_close(&in->form.in);
    base_buf_close(&in->split.in);
    base_buf_close(&in->out);
}

size_t batch_intake_memory(const struct batch_intake *in)
{
    return in->form.in.cap + in->split.in.cap + in->out.cap;
}

/* ---- writing ---- */

static bool has_memory(int rc, struct edge_error *error)
{
    return rc == 0 || edge_error_no_memory(error);
}

__attribute__((format(printf, 3, 4))) static bool
put(struct batch_intake *in, struct edge_error *error, const char *format, ...)
{
    char text[2 * BATCH_FILE_NAME];
    BASE_FORMAT(text, sizeof text, format);
    return in->write(in->arg, text, strlen(text), error);
}

#define PART "--%s\r\nContent-Disposition: form-data; name="

static bool put_head(struct batch_intake *in, struct edge_error *error)
{
    if (!in->lines.api->has_files)
        return put(in, error, "{\"requests\":[");
    return put(in, error,
               PART "\"file\"; filename=\"%s\"\r\nContent-Type: application/octet-stream\r\n\r\n",
               in->boundary, in->form.filename);
}

static bool put_end(struct batch_intake *in, struct edge_error *error)
{
    const char *b = in->boundary;
    if (!in->lines.api->has_files)
        return put(in, error, "]}");
    return put(in, error, "\n\r\n" PART "\"purpose\"\r\n\r\nbatch\r\n", b) &&
           put(in, error,
               PART "\"expires_after[anchor]\"\r\n\r\ncreated_at\r\n" PART
                    "\"expires_after[seconds]\"\r\n\r\n%lld\r\n",
               b, b, (long long)in->form.expires_s) &&
           put(in, error, "--%s--\r\n", b);
}

static bool flush(struct batch_intake *in, struct edge_error *error)
{
    const struct proto_str out = edge_buf_str(&in->out);
    if (in->bytes == 0 && !put_head(in, error))
        return false;
    in->bytes += out.n;
    if (in->bytes >= in->lines.api->bytes_max) {
        batch_intake_refuse_size(in->lines.api, " with its output bounds and prompts", error);
        return false;
    }
    proto_sha256_add(&in->hash, out.p, out.n);
    base_buf_clear(&in->out);
    return in->write(in->arg, out.p, out.n, error);
}

/* ---- reading ---- */

static enum batch_verdict read_line(struct batch_intake *in, struct edge_scanner *scanner,
                                    struct proto_str line, struct edge_error *error)
{
    const char *between = in->lines.api->has_files ? "\n" : ",";
    if (in->lines.terms.lines > 0 && !has_memory(base_buf_add(&in->out, between, 1), error))
        return BATCH_REFUSED;
    const enum batch_verdict verdict =
        batch_lines_add(&in->lines, scanner, line, in->split.passed + 1, &in->out, error);
    if (verdict != BATCH_TAKEN)
        return verdict;
    batch_split_pass(&in->split);
    return base_buf_len(&in->out) < FLUSH_BYTES || flush(in, error) ? BATCH_TAKEN : BATCH_REFUSED;
}

static bool end_with(struct batch_intake *in, enum batch_cut cut, struct edge_error *error)
{
    if (cut == BATCH_CUT_BAD)
        return edge_error_of_request(error, "requests", "invalid_json",
                                     "The body must be {\"requests\":[...]} with objects in the "
                                     "list, and nothing else. It is not so after %u requests.",
                                     in->split.passed);
    if (cut == BATCH_CUT_LONG) {
        edge_error_set(error, 413, "invalid_request_error", "body_too_large",
                       "The request is too large: the limit is %zu bytes (max_body).",
                       in->split.item_max);
        batch_blame_line(in->lines.api, in->split.passed + 1, (struct proto_str){0}, error);
        return false;
    }
    if (in->lines.terms.lines == 0)
        return edge_error_of_request(error, NULL, "invalid_value", "The batch has no requests.");
    return flush(in, error) && put_end(in, error);
}

/* Adds the piece's part of the requests to in->split. */
static void unwrap(struct batch_intake *in, struct proto_str piece, bool last)
{
    struct edge_error *error = &in->error;
    if (!in->lines.api->has_files)
        (void)has_memory(base_buf_add(&in->split.in, piece.p, piece.n), error);
    else if (!in->form_failed)
        in->form_failed = !has_memory(base_buf_add(&in->form.in, piece.p, piece.n), error) ||
                          !batch_form_read(&in->form, last, &in->split.in, error);
}

enum batch_verdict batch_intake_read(struct batch_intake *in, struct edge_scanner *scanner,
                                     struct proto_str piece, bool last)
{
    struct proto_str line;
    enum batch_cut cut;
    unwrap(in, piece, last);
    if (in->error.status != 0) {
        base_buf_clear(&in->split.in);
        return BATCH_REFUSED;
    }
    while ((cut = batch_split_peek(&in->split, last, &line)) == BATCH_CUT_ITEM) {
        const enum batch_verdict verdict = read_line(in, scanner, line, &in->error);
        if (verdict != BATCH_TAKEN)
            return verdict;
    }
    return cut == BATCH_CUT_MORE || end_with(in, cut, &in->error) ? BATCH_TAKEN : BATCH_REFUSED;
}
