/* SPDX-License-Identifier: Apache-2.0
 * Fuzzes multipart forms, recordings and images, transcripts, rerank requests and AAC. The first
 * byte selects the kind of input.
 *
 * - A form's parts cover its body without a gap.
 * - The form sent to the provider has the fields and the file that the edge has parsed.
 * - A file in base64 decodes to its original bytes.
 * - A transcript reaches the client unchanged.
 * - The estimate for a rerank request covers each pair of query and document.
 */
#include "edge/audio/aac.h"
#include "edge/dialect/audio.h"
#include "edge/dialect/data.h"
#include "edge/dialect/form.h"
#include "edge/dialect/image.h"
#include "edge/dialect/multipart.h"
#include "edge/dialect/transcription.h"
#include "tests/fuzz/fuzz.h"

#include <sodium.h>

#define TYPE "multipart/form-data; boundary=BB"

static const struct edge_provider_kind kind = {.name = "other"};
static const struct edge_provider provider = {.kind = &kind};

static void walk(const char *type, const char *body, size_t n)
{
    struct edge_multipart m;
    struct edge_form_part part;
    size_t end = 0;
    edge_multipart_open(&m, type, body, n);
    while (edge_multipart_next(&m, &part)) {
        FUZZ_HOLDS(part.at == end || (end == 0 && part.at == 2));
        FUZZ_HOLDS(part.name.n > 0 && part.name.p > body + part.at && part.name.p < part.bytes);
        FUZZ_HOLDS(part.bytes + part.n + 2 == body + part.end && part.end < n);
        FUZZ_HOLDS(memmem(part.bytes, part.n, m.delimiter, strlen(m.delimiter)) == NULL);
        end = part.end;
    }
    FUZZ_HOLDS(!edge_multipart_next(&m, &part));
}

/* The first line is the Content-Type. */
static void typed_form(const char *p, size_t n)
{
    const char *line = memchr(p, '\n', n);
    if (line == NULL)
        return;
    char *type = fuzz_string(p, (size_t)(line - p));
    walk(type, line + 1, n - (size_t)(line + 1 - p));
    free(type);
}

static void same_fields(enum edge_upload upload, yyjson_val *sent, yyjson_val *got)
{
    static const char *const changed[] = {"user", "response_format", NULL};
    size_t i, n;
    yyjson_val *name, *value;
    const bool loses_user = upload == EDGE_UPLOAD_RECORDING && yyjson_obj_get(sent, "user") != NULL;
    FUZZ_HOLDS(yyjson_obj_size(got) + loses_user == yyjson_obj_size(sent));
    yyjson_obj_foreach(sent, i, n, name, value)
    {
        FUZZ_HOLDS(edge_json_among(name, changed) ||
                   yyjson_equals(value, yyjson_obj_get(got, yyjson_get_str(name))));
    }
}

static void forward_form(const struct edge_call *call)
{
    const struct edge_route route = {.provider = &provider};
    struct edge_form form = {.upload = call->dialect->upload};
    struct edge_call again = {.dialect = call->dialect, .form = &form};
    struct edge_error error;
    struct base_buf out = {0};
    FUZZ_HOLDS(edge_call_edit(call, &route, 0, &out, &error));
    if (edge_form_read(&form, strchr(call->form->content_type, ' ') + 1, base_buf_at(&out),
                       base_buf_len(&out), &error)) {
        FUZZ_HOLDS(edge_call_read(&again, form.json, form.json_len, &error));
        FUZZ_HOLDS(form.n_files == call->form->n_files && again.pieces == call->pieces);
        for (unsigned i = 0; i < form.n_files; i++)
            FUZZ_HOLDS(proto_str_eq(form.files[i].bytes, call->form->files[i].bytes));
        same_fields(form.upload, call->root, again.root);
    } else {
        FUZZ_HOLDS(strstr(error.message, "4096 bytes") != NULL); /* our heads can be longer */
    }
    edge_call_close(&again);
    edge_form_close(&form);
    base_buf_close(&out);
}

static void form_of(const struct edge_dialect *dialect, const char *p, size_t n)
{
    struct edge_form f = {.upload = dialect->upload};
    struct edge_call call = {.dialect = dialect, .form = &f};
    struct edge_error error = {0};
    if (edge_form_read(&f, TYPE, p, n, &error) && edge_call_read(&call, f.json, f.json_len, &error))
        forward_form(&call);
    else
        FUZZ_HOLDS(error.status == 400 && error.message[0] != '\0');
    edge_call_close(&call);
    edge_form_close(&f);
}

static void form(const char *p, size_t n)
{
    walk(TYPE, p, n);
    form_of(&edge_dialect_transcriptions, p, n);
    form_of(&edge_dialect_image_edits, p, n);
}

/* The target encodes the file itself, because a mutation of base64 seldom keeps a format valid. */
static void inline_file(const char *p, size_t n)
{
    const size_t room = sodium_base64_encoded_len(n, sodium_base64_VARIANT_ORIGINAL);
    char *text = malloc(room);
    uint32_t width, height;
    FUZZ_HOLDS(text != NULL);
    sodium_bin2base64(text, room, (const uint8_t *)p, n, sodium_base64_VARIANT_ORIGINAL);
    char *exact = (char *)fuzz_copy(text, room - 1);
    const struct proto_str base64 = {exact, (uint32_t)room - 1};
    const char *type = edge_image_type((struct proto_str){p, (uint32_t)n});
    if (edge_image_size(base64, &width, &height)) {
        const int64_t tokens = edge_image_tokens(width, height);
        FUZZ_HOLDS(type != NULL);
        FUZZ_HOLDS(tokens >= EDGE_IMAGE_TOKENS_LEAST && tokens <= EDGE_IMAGE_TOKENS_MAX);
    }
    FUZZ_HOLDS(!edge_audio_is_dense(base64) || type == NULL);
    FUZZ_HOLDS(edge_data_decode(base64, text, n) == n && memcmp(text, p, n) == 0);
    free(exact);
    free(text);
}

static void recording(const char *p, size_t n)
{
    struct edge_recording r;
    edge_recording_read(&r, p, n);
    FUZZ_HOLDS(r.seconds >= 1 && r.seconds <= r.most_seconds);
    FUZZ_HOLDS(r.most_seconds <= EDGE_RECORDING_SECONDS_MAX);
    FUZZ_HOLDS(r.extension != NULL || r.seconds > (int64_t)n / 1000);
    inline_file(p, n);
}

/* An AudioSpecificConfig of two bytes, and one sample. No MP4 file has to stay valid around them. */
static void aac(const char *p, size_t n)
{
    enum { CONFIG_BYTES = 2 };
    const struct edge_bytes all = {(const uint8_t *)p, n};
    const struct edge_aac_rate *rate = edge_aac_config(all);
    if (rate == NULL)
        return;
    const int64_t frames = edge_aac_frames(rate, edge_bytes_from(all, CONFIG_BYTES));
    FUZZ_HOLDS(rate->hertz > 0 && frames >= EDGE_NO_LENGTH && frames <= (int64_t)n);
}

static void transcript(const char *p, size_t n)
{
    const struct edge_call call = {.dialect = &edge_dialect_transcriptions, .plain = true};
    struct edge_meter meter = {0};
    struct base_buf answer = {0};
    call.dialect->answer(&call, &meter, p, n);
    FUZZ_HOLDS(!call.dialect->event(&call, &meter, p, n));
    FUZZ_HOLDS(meter.pieces >= 0 && meter.pieces <= EDGE_RECORDING_SECONDS_MAX);
    FUZZ_HOLDS(base_buf_add(&answer, p, n) == 0 && edge_transcript_wrap(&call, &answer));
    const bool plain = edge_transcript_unwrap(&call, &answer);
    if (n > 0 && p[0] != '{')
        FUZZ_HOLDS(plain && base_buf_len(&answer) == n + (p[n - 1] != '\n') &&
                   memcmp(base_buf_at(&answer), p, n) == 0);
    base_buf_close(&answer);
}

static void check_pairs(const struct edge_call *call)
{
    const struct edge_route route = {.provider = &provider};
    struct edge_call again = {.dialect = call->dialect};
    struct edge_error error;
    struct base_buf out = {0};
    size_t i, n;
    yyjson_val *document, *documents = yyjson_obj_get(call->root, "documents");
    int64_t bytes = 0, chunks = 0;
    yyjson_arr_foreach(documents, i, n, document)
    {
        const int64_t pair =
            edge_json_str(yyjson_obj_get(call->root, "query")).n + edge_json_str(document).n;
        bytes += pair;
        chunks += pair > 0 ? (pair + 499) / 500 : 1;
    }
    FUZZ_HOLDS((int64_t)call->body_len + call->parts.tokens >= bytes &&
               call->pieces * 100 >= chunks);
    FUZZ_HOLDS(edge_call_edit(call, &route, 0, &out, &error));
    if (base_buf_len(&out) > 0)
        FUZZ_HOLDS(edge_call_read(&again, base_buf_at(&out), base_buf_len(&out), &error) &&
                   again.pieces == call->pieces && yyjson_obj_get(again.root, "user") == NULL);
    edge_call_close(&again);
    base_buf_close(&out);
}

static void rerank(const char *p, size_t n)
{
    struct edge_call call = {.dialect = &edge_dialect_rerank};
    struct edge_error error = {0};
    struct edge_meter meter = {0};
    if (edge_call_read(&call, p, n, &error))
        check_pairs(&call);
    else
        FUZZ_HOLDS(error.status == 400 && error.message[0] != '\0');
    call.dialect->answer(&call, &meter, p, n);
    FUZZ_HOLDS(meter.pieces >= 0 && meter.pieces <= EDGE_TOKENS_MAX);
    edge_call_close(&call);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t n)
{
    static void (*const readers[])(const char *, size_t) = {form,       typed_form, recording,
                                                            transcript, rerank,     aac};
    struct fuzz_source s = {data, n};
    const size_t chosen = fuzz_byte(&s) % (sizeof readers / sizeof *readers);
    uint8_t *exact = fuzz_copy(s.p, s.n);
    readers[chosen]((const char *)exact, s.n);
    free(exact);
    return 0;
}
