/* SPDX-License-Identifier: Apache-2.0
 * A request whose body has a Content-Encoding. The parser adds the compressed bytes, and the
 * connection has them decoded into the body, one piece in each turn of the loop. The body's limit
 * applies to both forms, because compressed data can also be endless without any content.
 */
#include "proto/http/decoder.h"
#include "proto/http/request_state.h"

#include <errno.h>
#include <sys/param.h>

enum { READ_BYTES = 16384 };

bool http_request_decode_body(struct http_request *req)
{
    const enum http_coding coding = http_request_coding(req);
    req->compressed = coding == HTTP_CODING_GZIP || coding == HTTP_CODING_ZSTD;
    return req->compressed;
}

static int add_decoded(struct http_request *req, const char *bytes, size_t n)
{
    const size_t needed = base_buf_len(&req->body) + n;
    if (needed > req->body_limit)
        return -EMSGSIZE;
    if (needed > req->body.cap &&
        base_buf_grow(&req->body, MIN(needed + needed / 2, req->body_limit)) < 0)
        return -ENOMEM;
    return base_buf_add(&req->body, bytes, n);
}

/* Returns 1 if more can be decoded, 0 if all input is used, or a negative errno. */
static int read_piece(struct http_request *req)
{
    char bytes[READ_BYTES];
    for (size_t done = 0; done < HTTP_BODY_PIECE; done += sizeof bytes) {
        const ssize_t n = http_decoder_read(req->decoder, bytes, sizeof bytes);
        if (n < 0)
            return (int)n;
        const int rc = add_decoded(req, bytes, (size_t)n);
        if (rc < 0 || (size_t)n < sizeof bytes)
            return rc;
    }
    return 1;
}

static struct http_decoded refusal(int status, const char *reason)
{
    return (struct http_decoded){.status = status, .reason = reason};
}

struct http_decoded http_request_decode_piece(struct http_request *req)
{
    const int rc = read_piece(req);
    if (rc == -EMSGSIZE)
        return refusal(413, "request body too large after decompression");
    if (rc == -EFBIG)
        return refusal(400, "zstd window of the request body too large: the limit is 8 MiB");
    if (rc == -EINVAL)
        return refusal(400, "request body is not valid for its Content-Encoding");
    if (rc < 0)
        return refusal(503, "no memory to decompress the request body");
    if (rc == 0 && req->body_arrived) {
        if (!http_decoder_is_complete(req->decoder))
            return refusal(400, "compressed request body ends too early");
        http_request_drop_decoder(req);
    }
    http_request_count_body(req);
    return (struct http_decoded){.more = rc > 0};
}
