/* SPDX-License-Identifier: Apache-2.0
 * A frame has these parts. Numbers are big-endian, and each CRC-32 covers all bytes before it.
 *
 *   length of the frame (4) | length of the headers (4) | CRC (4) | headers | payload | CRC (4)
 */
#include "edge/dialect/bedrock.h"

#include "edge/dialect/error.h"

#include <sodium.h>
#include <sys/param.h>
#include <zlib.h>

enum { PRELUDE = 12, CRC = 4, STRING_HEADER = 7, SHORT_BODY = 1024, BASE64_STEP = 256 };

static const char chunk_start[] = "{\"bytes\":\"";
enum { CHUNK_START = sizeof chunk_start - 1 };

/* ---- errors ---- */

static bool put_error(struct base_buf *out, int status, struct proto_str message)
{
    return edge_buf_put(out, "{\"type\":\"error\",\"error\":{\"type\":\"") &&
           edge_buf_put(out, edge_status_names(status).anthropic) &&
           edge_buf_put(out, "\",\"message\":\"") && edge_json_escape(out, message) == 0 &&
           edge_buf_put(out, "\"}}");
}

static struct proto_str message_of(yyjson_doc *doc)
{
    const struct proto_str message = edge_json_text(yyjson_doc_get_root(doc), "message");
    return message.n > 0 ? message : edge_json_text(yyjson_doc_get_root(doc), "Message");
}

void edge_bedrock_error(int status, struct base_buf *body)
{
    struct base_buf out = {0};
    yyjson_doc *doc = edge_json_parse(edge_buf_str(body).p, base_buf_len(body));
    if (message_of(doc).n > 0 && yyjson_obj_get(yyjson_doc_get_root(doc), "error") == NULL &&
        put_error(&out, status, message_of(doc))) {
        base_buf_close(body);
        *body = out;
    } else {
        base_buf_close(&out);
    }
    yyjson_doc_free(doc);
}

bool edge_bedrock_lacks_path(struct proto_str body)
{
    yyjson_doc *doc = body.n < SHORT_BODY ? edge_json_parse(body.p, body.n) : NULL;
    const char *type = yyjson_get_str(yyjson_doc_ptr_get(doc, "/Output/__type"));
    const bool lacks = type != NULL && strstr(type, "UnknownOperationException") != NULL;
    yyjson_doc_free(doc);
    return lacks;
}

/* ---- the payload of a frame ---- */

/* The status decides the error's type, and so whether another target gets the call. */
static bool put_exception(struct base_buf *out, struct proto_str name, struct proto_str message)
{
    const int status = proto_str_eq(name, proto_str_of("validationException"))           ? 400
                       : proto_str_eq(name, proto_str_of("throttlingException"))         ? 429
                       : proto_str_eq(name, proto_str_of("serviceUnavailableException")) ? 503
                                                                                         : 500;
    return edge_buf_put(out, "event: error\ndata: ") &&
           put_error(out, status,
                     message.n > 0 ? message : proto_str_of("The model has failed.")) &&
           edge_buf_put(out, "\n\n");
}

static void blank_out(char *text, size_t n, char c)
{
    for (char *p = text; (p = memchr(p, c, n - (size_t)(p - text))) != NULL;)
        *p = ' ';
}

/* An event without a usable type is left out. In JSON, a line break is only white space. */
static bool put_event(struct base_buf *out, char *json, size_t n)
{
    yyjson_doc *doc = edge_json_read_answer(json, n);
    const struct proto_str type = edge_json_text(yyjson_doc_get_root(doc), "type");
    bool ok = doc != NULL;
    blank_out(json, n, '\n');
    blank_out(json, n, '\r');
    if (type.n > 0 && strcspn(type.p, "\r\n") == type.n)
        ok = edge_buf_put(out, "event: ") && edge_buf_put(out, type.p) &&
             edge_buf_put(out, "\ndata: ") && base_buf_add(out, json, n) == 0 &&
             edge_buf_put(out, "\n\n");
    yyjson_doc_free(doc);
    return ok;
}

/* Decodes in place as much as it can of the first n bytes of a payload that begins as AWS writes it.
 * It stops before padding, an escape or the closing quote, and leaves those to put_chunk. */
static void decode_ahead(struct edge_frame_progress *p, char *payload, size_t n)
{
    if (p->read == 0 && n >= CHUNK_START && memcmp(payload, chunk_start, CHUNK_START) == 0)
        p->read = CHUNK_START;
    for (; p->read > 0 && n - p->read >= BASE64_STEP; p->read += BASE64_STEP) {
        const char *text = payload + p->read;
        uint8_t bytes[BASE64_STEP / 4 * 3];
        size_t length;
        /* Padding makes the result shorter. */
        if (sodium_base642bin(bytes, sizeof bytes, text, BASE64_STEP, NULL, &length, NULL,
                              sodium_base64_VARIANT_ORIGINAL) != 0 ||
            length != sizeof bytes)
            return;
        memcpy(payload + p->decoded, bytes, length);
        p->decoded += (uint32_t)length;
    }
}

/* Parses a payload without the base64 that is decoded already. */
static yyjson_doc *parse_rest(const struct edge_frame_progress *p, char *payload, size_t n)
{
    if (p->read == 0)
        return edge_json_parse(payload, n);
    const size_t at = p->read - CHUNK_START;
    memcpy(payload + at, chunk_start, CHUNK_START);
    return edge_json_parse(payload + at, n - at);
}

/* `json` has the event's first `decoded` bytes, and room for `rest`, which is still base64. */
static bool put_chunk(struct base_buf *out, char *json, size_t decoded, yyjson_val *rest)
{
    const struct proto_str base64 = edge_json_str(rest);
    size_t n;
    return base64.p != NULL &&
           sodium_base642bin((uint8_t *)json + decoded, base64.n, base64.p, base64.n, NULL, &n,
                             NULL, sodium_base64_VARIANT_ORIGINAL) == 0 &&
           put_event(out, json, decoded + n);
}

/* ---- frames ---- */

static uint32_t number_at(const uint8_t *p, size_t bytes)
{
    uint32_t n = 0;
    for (size_t i = 0; i < bytes; i++)
        n = n << 8 | p[i];
    return n;
}

static size_t payload_at(const uint8_t *frame)
{
    return PRELUDE + (size_t)number_at(frame + 4, 4);
}

static bool has_valid_prelude(const uint8_t *frame)
{
    const size_t n = number_at(frame, 4);
    return crc32(0, frame, PRELUDE - CRC) == number_at(frame + PRELUDE - CRC, CRC) &&
           n <= EDGE_FRAME_MAX && n >= payload_at(frame) + CRC;
}

/* Goes on to the frame's first n bytes, which do not include its last CRC. */
static void advance(struct edge_frame_progress *p, uint8_t *frame, size_t n)
{
    const size_t at = payload_at(frame);
    p->crc = (uint32_t)crc32_z(p->crc, frame + p->checked, n - p->checked);
    p->checked = (uint32_t)n;
    if (n > at)
        decode_ahead(p, (char *)frame + at, n - at);
}

/* Returns the text of a header. It is empty if the header is missing or cannot be reached. */
static struct proto_str header(const uint8_t *frame, const char *name)
{
    /* This is the size of a value of each type. A size of -1 stands in the value's first 2 bytes. */
    static const int sizes[] = {0, 0, 1, 2, 4, 8, -1, -1, 8, 16};
    const size_t end = payload_at(frame);
    for (size_t at = PRELUDE, size; at < end; at += size) {
        const struct proto_str key = {(const char *)frame + at + 1, frame[at]};
        at += 2 + key.n;
        if (at > end || frame[at - 1] >= sizeof sizes / sizeof *sizes)
            break;
        const uint8_t type = frame[at - 1];
        /* The frame's CRC follows `end`, so these 2 bytes exist. */
        size = sizes[type] >= 0 ? (size_t)sizes[type] : 2 + number_at(frame + at, 2);
        if (type == STRING_HEADER && at + size <= end && proto_str_eq(key, proto_str_of(name)))
            return (struct proto_str){(const char *)frame + at + 2, (uint32_t)size - 2};
    }
    return proto_str_of("");
}

/* Events other than chunks are left out, as AWS's SDKs do. */
static bool put_frame(struct base_buf *out, const struct edge_frame_progress *p, uint8_t *frame,
                      size_t n)
{
    const size_t at = payload_at(frame);
    char *payload = (char *)frame + at;
    const struct proto_str type = header(frame, ":message-type");
    yyjson_doc *doc = parse_rest(p, payload, n - at - CRC);
    bool ok = type.n > 0;
    if (ok && !proto_str_eq(type, proto_str_of("event")))
        ok = put_exception(out, header(frame, ":exception-type"), message_of(doc));
    else if (ok && proto_str_eq(header(frame, ":event-type"), proto_str_of("chunk")))
        ok = put_chunk(out, payload, p->decoded, yyjson_obj_get(yyjson_doc_get_root(doc), "bytes"));
    yyjson_doc_free(doc);
    return ok;
}

void edge_frames_feed(struct edge_frames *f, struct base_buf *bytes, bool last)
{
    if (!f->broken && base_buf_len(bytes) > 0)
        f->broken = base_buf_add(&f->held, base_buf_at(bytes), base_buf_len(bytes)) < 0;
    base_buf_clear(bytes);
    struct base_buf events = {0};
    while (!f->broken && base_buf_len(&f->held) >= PRELUDE) {
        uint8_t *frame = (uint8_t *)base_buf_at(&f->held);
        const size_t n = number_at(frame, 4);
        f->broken = !has_valid_prelude(frame);
        if (f->broken)
            break;
        advance(&f->progress, frame, MIN(base_buf_len(&f->held), n - CRC));
        if (base_buf_len(&f->held) < n)
            break;
        f->broken = f->progress.crc != number_at(frame + n - CRC, CRC) ||
                    !put_frame(&events, &f->progress, frame, n);
        f->progress = (struct edge_frame_progress){0};
        base_buf_take(&f->held, n);
    }
    f->broken |= last && base_buf_len(&f->held) > 0;
    if (base_buf_len(&f->held) == 0)
        base_buf_close(&f->held);
    events.limit = bytes->limit;
    base_buf_close(bytes);
    *bytes = events;
}
