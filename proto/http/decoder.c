/* SPDX-License-Identifier: Apache-2.0
 * Both formats allow several frames in a row; gzip calls them members.
 */
#include "proto/http/decoder.h"

#include "proto/base/buf.h"

#include <errno.h>
#include <stdlib.h>
#include <sys/param.h>
#include <zlib.h>
#include <zstd.h>
#include <zstd_errors.h>

enum {
    GZIP_ONLY = 16,              /* zlib takes this as an addition to the window's bits. */
    GZIP_STATE_BYTES = 40 << 10, /* zlib's window and tables. */
};

struct http_decoder {
    struct base_buf input;
    bool in_frame;
    bool has_output; /* The library may hold decoded bytes for which there was no room. */
    ZSTD_DCtx *zstd; /* NULL: the coding is gzip. */
    z_stream gzip;
};

struct output {
    unsigned char *bytes;
    size_t room, n;
};

static bool start(struct http_decoder *d, enum http_coding coding)
{
    if (coding == HTTP_CODING_GZIP)
        return inflateInit2(&d->gzip, MAX_WBITS + GZIP_ONLY) == Z_OK;
    const int window_log = __builtin_ctz(HTTP_ZSTD_WINDOW_BYTES);
    d->zstd = ZSTD_createDCtx();
    return d->zstd != NULL &&
           !ZSTD_isError(ZSTD_DCtx_setParameter(d->zstd, ZSTD_d_windowLogMax, window_log));
}

struct http_decoder *http_decoder_new(enum http_coding coding)
{
    struct http_decoder *d = calloc(1, sizeof *d);
    if (d != NULL && start(d, coding))
        return d;
    http_decoder_free(d);
    return NULL;
}

void http_decoder_free(struct http_decoder *d)
{
    if (d == NULL)
        return;
    if (d->zstd != NULL)
        (void)ZSTD_freeDCtx(d->zstd);
    else
        (void)inflateEnd(&d->gzip);
    base_buf_close(&d->input);
    free(d);
}

int http_decoder_add(struct http_decoder *d, const char *bytes, size_t n)
{
    return base_buf_add(&d->input, bytes, n);
}

static int read_gzip(struct http_decoder *d, struct output *out)
{
    z_stream *z = &d->gzip;
    const uInt available = (uInt)MIN(base_buf_len(&d->input), UINT_MAX);
    if (!d->in_frame)
        (void)inflateReset(z);
    z->next_in = (Bytef *)base_buf_at(&d->input);
    z->avail_in = available;
    z->next_out = out->bytes + out->n;
    z->avail_out = (uInt)MIN(out->room - out->n, UINT_MAX);
    const int rc = inflate(z, Z_NO_FLUSH);
    if (rc == Z_MEM_ERROR)
        return -ENOMEM;
    if (rc != Z_OK && rc != Z_STREAM_END && rc != Z_BUF_ERROR) /* The last asks for more input. */
        return -EINVAL;
    base_buf_take(&d->input, available - z->avail_in);
    out->n = (size_t)(z->next_out - out->bytes);
    d->in_frame = rc != Z_STREAM_END;
    return 0;
}

/* libzstd also reads the formats before 1.0, and does not limit their windows. Their magic numbers
 * differ in the first byte. */
static bool begins_standard_frame(uint8_t first)
{
    return first == (uint8_t)ZSTD_MAGICNUMBER ||
           (first & ZSTD_MAGIC_SKIPPABLE_MASK) == (uint8_t)ZSTD_MAGIC_SKIPPABLE_START;
}

static int read_zstd(struct http_decoder *d, struct output *out)
{
    ZSTD_inBuffer from = {d->input.base, d->input.end, d->input.off};
    ZSTD_outBuffer to = {out->bytes, out->room, out->n};
    if (!d->in_frame && !begins_standard_frame((uint8_t)d->input.base[from.pos]))
        return -EINVAL;
    const size_t rc = ZSTD_decompressStream(d->zstd, &to, &from);
    if (ZSTD_getErrorCode(rc) == ZSTD_error_memory_allocation)
        return -ENOMEM;
    if (ZSTD_getErrorCode(rc) == ZSTD_error_frameParameter_windowTooLarge)
        return -EFBIG;
    if (ZSTD_isError(rc))
        return -EINVAL;
    base_buf_take(&d->input, from.pos - d->input.off);
    out->n = to.pos;
    d->in_frame = rc != 0;
    return 0;
}

ssize_t http_decoder_read(struct http_decoder *d, void *out, size_t room)
{
    struct output output = {.bytes = out, .room = room};
    while (output.n < room && (base_buf_len(&d->input) > 0 || d->has_output)) {
        const int rc = d->zstd != NULL ? read_zstd(d, &output) : read_gzip(d, &output);
        if (rc < 0)
            return rc;
        d->has_output = d->in_frame && output.n == room;
    }
    return (ssize_t)output.n;
}

bool http_decoder_is_complete(const struct http_decoder *d)
{
    return !d->in_frame;
}

size_t http_decoder_memory(const struct http_decoder *d)
{
    if (d->zstd != NULL)
        return d->input.cap + ZSTD_sizeof_DCtx(d->zstd);
    return d->input.cap + GZIP_STATE_BYTES;
}
