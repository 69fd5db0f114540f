/* SPDX-License-Identifier: Apache-2.0
 * POST /v1/audio/transcriptions and /v1/audio/translations. The body is a form (form.h). A model is
 * priced by the seconds of the recording, or by tokens. The recording's length bounds both.
 *
 * Only `verbose_json` reports the seconds at every provider of Whisper. So the edge asks for it, and
 * makes the client's format of the answer. Other models are asked for `json` in place of `text`.
 */
#include "edge/dialect/transcription.h"

#include "edge/dialect/form.h"
#include "edge/dialect/openai.h"
#include "proto/rules/money.h"
#include "proto/text/each.h"

#include <stdio.h>
#include <stdlib.h>
#include <sys/param.h>

enum {
    HEARD_TOKENS = 32,    /* a second; no provider counts more */
    WRITTEN_TOKENS = 32,  /* a second, with times and speakers */
    ANSWER_TOKENS = 2048, /* that a model can write about the shortest recording */
    SAMPLE_SECONDS = 10,  /* of a known speaker, at most */
};

#define SAMPLES "known_speaker_references[]"

/* Every member of the official SDK's request types is here; a test compares the two. */
static const struct edge_cost_member members[] = {
    {"model", EDGE_COST_READ},
    {"file", EDGE_COST_READ},
    {"stream", EDGE_COST_READ},
    {"response_format", EDGE_COST_READ},
    {"user", EDGE_COST_READ},
    {"service_tier", EDGE_COST_READ},
    {"known_speaker_references", EDGE_COST_READ},
    {"chunking_strategy", EDGE_COST_FREE},
    {"include", EDGE_COST_FREE},
    {"keywords", EDGE_COST_FREE},
    {"known_speaker_names", EDGE_COST_FREE},
    {"language", EDGE_COST_FREE},
    {"languages", EDGE_COST_FREE},
    {"prompt", EDGE_COST_FREE},
    {"temperature", EDGE_COST_FREE},
    {"timestamp_granularities", EDGE_COST_FREE},
    /* other providers' ways to name a recording */
    {"url", EDGE_COST_UNBOUNDED},
    {"file_url", EDGE_COST_UNBOUNDED},
    {"file_id", EDGE_COST_REFUSED},
    EDGE_GATEWAY_MEMBERS,
    {NULL, EDGE_COST_READ},
};

/* ---- the request ---- */

static void read_samples(struct edge_parts *parts, yyjson_val *samples)
{
    JSON_EACH_ITEM (sample, samples) {
        parts->tokens += (int64_t)SAMPLE_SECONDS * HEARD_TOKENS - (int64_t)edge_json_str(sample).n;
    }
}

static void read_format(struct edge_call *call)
{
    static const char *const formats[] = {"json", "text", "srt", "vtt", "verbose_json"};
    static const char *const no[] = {"false", "False", "0", "", NULL};
    yyjson_val *format = yyjson_obj_get(call->root, "response_format");
    yyjson_val *stream = yyjson_obj_get(call->root, "stream");
    call->format = EDGE_TRANSCRIPT_JSON;
    while (format != NULL && call->format < EDGE_TRANSCRIPT_OWN &&
           !yyjson_equals_str(format, formats[call->format]))
        call->format++;
    call->plain = call->format >= EDGE_TRANSCRIPT_TEXT && call->format <= EDGE_TRANSCRIPT_VTT;
    const bool streams = stream != NULL && !edge_json_among(stream, no);
    const bool wants_extras = yyjson_obj_get(call->root, "include[]") != NULL ||
                              yyjson_obj_get(call->root, "timestamp_granularities[]") != NULL;
    if (call->format != EDGE_TRANSCRIPT_VERBOSE && (streams || wants_extras))
        call->format = EDGE_TRANSCRIPT_OWN;
}

static bool read_transcription(struct edge_call *call, struct edge_error *error)
{
    if (call->form == NULL)
        return edge_error_of_request(error, NULL, "invalid_form", "The body must be a form.");
    const struct edge_recording *recording = &call->form->recording;
    if (recording->extension == NULL)
        call->parts.unbounded = "a recording of unknown length; send MP3, FLAC, uncompressed WAV, "
                                "M4A with AAC, or Ogg or WebM with Opus, without video";
    read_format(call);
    call->pieces = recording->most_seconds;
    call->counted_pieces = recording->seconds;
    call->parts.audio_in = true;
    call->parts.tokens += recording->most_seconds * HEARD_TOKENS;
    read_samples(&call->parts, yyjson_obj_get(call->root, SAMPLES));
    /* Samples of speakers cost no more than their bytes, however their field is spelled. */
    return edge_form_check_names(call, SAMPLES, error) && edge_openai_read(call, error);
}

void edge_transcript_fit(struct edge_call *call, const struct edge_route *route)
{
    call->verbose = call->by_piece && call->dialect->upload == EDGE_UPLOAD_RECORDING &&
                    call->format < EDGE_TRANSCRIPT_VERBOSE &&
                    (call->dialect->all_verbose ||
                     strcasestr(edge_route_model(route, call->model), "whisper") != NULL ||
                     strcasestr(route->price_model, "whisper") != NULL);
}

static bool asks_verbose(const struct edge_call *call)
{
    return call->verbose && !call->amends.no_verbose;
}

static int64_t tokens_of_transcript(const struct edge_call *call, const struct edge_route *route)
{
    (void)route;
    return ANSWER_TOKENS + call->pieces * WRITTEN_TOKENS;
}

/* `user` is for the edge: the API has no such field, and some providers refuse it. */
static int write_form(const struct edge_call *call, const char *model, struct base_buf *out)
{
    static const char *const left_out[] = {"model", "user", EDGE_FORM_RECORDING, NULL};
    int rc = edge_form_add_field(call->form, "model", proto_str_of(model), out);
    const bool text = yyjson_equals_str(yyjson_obj_get(call->root, "response_format"), "text");
    const char *format = asks_verbose(call) ? "verbose_json" : text ? "json" : NULL;
    JSON_EACH_FIELD (name, value, call->root) {
        if (rc == 0 && !edge_json_among(name, left_out) &&
            (format == NULL || !yyjson_equals_str(name, "response_format")))
            rc = edge_form_add_member(call->form, yyjson_get_str(name), value, out);
    }
    if (rc == 0 && format != NULL)
        rc = edge_form_add_field(call->form, "response_format", proto_str_of(format), out);
    return rc < 0 ? rc : edge_form_add_files(call->form, out);
}

/* ---- the answer ---- */

/* Some servers write the number as a string. */
static int64_t seconds_of(yyjson_val *value)
{
    int64_t n = 0;
    const struct proto_str text = edge_json_scalar(value);
    if (text.n == 0 || proto_decimal_scale(text, 0, &n) < 0)
        return 0;
    return MIN(MAX(n, 0), EDGE_RECORDING_SECONDS_MAX);
}

static void meter_usage(struct edge_meter *meter, yyjson_val *root)
{
    yyjson_val *usage = yyjson_obj_get(root, "usage");
    const int64_t billed = MAX(seconds_of(yyjson_obj_get(usage, "seconds")),
                               seconds_of(yyjson_obj_get(usage, "prompt_audio_seconds")));
    const int64_t seconds = billed > 0 ? billed : seconds_of(yyjson_obj_get(root, "duration"));
    meter->pieces = MAX(meter->pieces, seconds);
    yyjson_val *audio =
        yyjson_obj_get(yyjson_obj_get(usage, "input_token_details"), "audio_tokens");
    struct edge_usage *u = &meter->usage;
    int64_t heard = EDGE_TOKENS_MAX; /* without its parts, the input may be all sound */
    (void)edge_json_count(audio, &heard);
    if (edge_usage_read(u, usage) && u->audio_input == 0)
        u->audio_input = MIN(heard, u->prompt);
}

/* False: it is not JSON. */
static bool meter_json(struct edge_meter *meter, const char *text, size_t n)
{
    yyjson_doc *doc = edge_json_read_answer(text, n);
    yyjson_val *root = yyjson_doc_get_root(doc);
    const bool is_json = yyjson_is_obj(root);
    const bool ends = yyjson_equals_str(yyjson_obj_get(root, "type"), "transcript.text.done");
    meter_usage(meter, root);
    edge_meter_strings(meter, yyjson_obj_get(root, "delta"));
    edge_meter_strings(meter, yyjson_obj_get(root, "choices")); /* vLLM's events */
    if (!ends)
        edge_meter_strings(meter, yyjson_obj_get(root, "text"));
    meter->failed |= edge_json_given(yyjson_obj_get(root, "error"));
    meter->done |= ends;
    edge_meter_choice(meter, 0, edge_json_is(root, "transcription.done")); /* Mistral's */
    yyjson_doc_free(doc);
    return is_json;
}

static bool meter_event(const struct edge_call *call, struct edge_meter *meter, const char *data,
                        size_t n)
{
    (void)call;
    if (!meter_json(meter, data, n) && edge_is_done_mark(data, n))
        meter->done = true;
    return false;
}

/* The whole seconds of the last "--> 01:02:03,456" or "--> 02:03.456". */
static int64_t last_time(const char *text, size_t n)
{
    const char *end = text + n, *last = end;
    int64_t seconds = 0, part = 0;
    for (const char *p = text; (p = memmem(p, (size_t)(end - p), "--> ", 4)) != NULL;)
        last = p += 4;
    for (const char *p = last; p < end && p - last < 9 && *p >= '0' && *p <= ':'; p++) {
        seconds = *p == ':' ? (seconds + part) * 60 : seconds;
        part = *p == ':' ? 0 : part * 10 + (*p - '0');
    }
    return MIN(seconds + part, EDGE_RECORDING_SECONDS_MAX);
}

/* A model's last time can lie behind the end, by less than the 30 s that it hears at once. */
static void meter_answer(const struct edge_call *call, struct edge_meter *meter, const char *body,
                         size_t n)
{
    enum { WINDOW_SECONDS = 30 };
    const int64_t seconds = meter_json(meter, body, n) || !call->plain ? 0 : last_time(body, n);
    if (seconds > call->counted_pieces + WINDOW_SECONDS)
        meter->pieces = seconds;
    /* A client must not gain by options that prevent the report. */
    if (call->format == EDGE_TRANSCRIPT_OWN && (meter->pieces == 0 || seconds > 0) &&
        !meter->failed)
        meter->pieces = MAX(meter->pieces, call->pieces);
}

/* The API has no event for an early end. Its clients understand an error. */
static size_t cut_stream(const struct edge_call *call, const struct edge_cut *cut, char *out,
                         size_t cap)
{
    struct edge_cut broken = *cut;
    broken.broken = true;
    return edge_openai_cut(call, "", "", &broken, out, cap);
}

/* ---- the client's format ---- */

static int64_t milliseconds_of(yyjson_val *value)
{
    const char *text = edge_json_scalar(value).p;
    const double seconds = text != NULL ? strtod(text, NULL) : 0;
    return seconds > 0 ? (int64_t)(MIN(seconds, EDGE_RECORDING_SECONDS_MAX) * 1000 + 0.5) : 0;
}

/* Adds a subtitle as inside a JSON string. Those of VTT have no number. */
static bool add_cue(struct base_buf *out, size_t number, yyjson_val *segment, int64_t end_ms)
{
    char head[128];
    const int64_t times[] = {milliseconds_of(yyjson_obj_get(segment, "start")), end_ms};
    struct proto_str text = edge_json_str(yyjson_obj_get(segment, "text"));
    int n = number > 0 ? snprintf(head, sizeof head, "%zu\\n", number) : 0;
    for (size_t i = 0; i < 2; i++)
        n += snprintf(head + n, sizeof head - (size_t)n, "%02d:%02d:%02d%c%03d%s",
                      (int)(times[i] / 3600000), (int)(times[i] / 60000 % 60),
                      (int)(times[i] / 1000 % 60), number > 0 ? ',' : '.', (int)(times[i] % 1000),
                      i == 0 ? " --> " : "\\n");
    while (text.n > 0 && text.p[0] == ' ')
        text = (struct proto_str){text.p + 1, text.n - 1};
    return base_buf_add(out, head, (size_t)n) == 0 &&
           (text.n == 0 || edge_json_escape(out, text) == 0) && base_buf_add(out, "\\n\\n", 4) == 0;
}

/* An answer without segments becomes one subtitle. */
static bool add_subtitles(struct base_buf *out, const struct edge_call *call, yyjson_val *root)
{
    const bool srt = call->format == EDGE_TRANSCRIPT_SRT;
    const int64_t told_ms = milliseconds_of(yyjson_obj_get(root, "duration"));
    size_t i, n;
    yyjson_val *segment, *segments = yyjson_obj_get(root, "segments");
    bool ok = srt || edge_buf_put(out, "WEBVTT\\n\\n");
    yyjson_arr_foreach(segments, i, n, segment)
    {
        ok = ok && add_cue(out, srt ? i + 1 : 0, segment,
                           milliseconds_of(yyjson_obj_get(segment, "end")));
    }
    const bool whole = n == 0 && yyjson_get_len(yyjson_obj_get(root, "text")) > 0;
    return ok &&
           (!whole || add_cue(out, srt, root, told_ms > 0 ? told_ms : 1000 * call->counted_pieces));
}

/* Adds the answer without what only `verbose_json` has. */
static bool add_brief(struct base_buf *out, yyjson_doc *doc)
{
    static const char *const verbose[] = {"task", "language", "duration", "segments", "words"};
    size_t n;
    yyjson_mut_doc *brief = yyjson_doc_mut_copy(doc, NULL);
    for (size_t i = 0; i < sizeof verbose / sizeof *verbose; i++)
        (void)yyjson_mut_obj_remove_key(yyjson_mut_doc_get_root(brief), verbose[i]);
    char *json = yyjson_mut_write(brief, YYJSON_WRITE_ALLOW_INVALID_UNICODE, &n);
    const bool ok = json != NULL && base_buf_add(out, json, n) == 0;
    free(json);
    yyjson_mut_doc_free(brief);
    return ok;
}

bool edge_transcript_wrap(const struct edge_call *call, struct base_buf *answer)
{
    const struct proto_str text = edge_buf_str(answer);
    yyjson_doc *doc = asks_verbose(call) ? edge_json_read_answer(text.p, text.n) : NULL;
    yyjson_val *root = yyjson_doc_get_root(doc);
    const bool verbose = yyjson_is_str(yyjson_obj_get(root, "text"));
    struct base_buf json = {0};
    bool ok = true;
    if (verbose && call->format <= EDGE_TRANSCRIPT_TEXT)
        ok = add_brief(&json, doc);
    else if (verbose || (call->plain && (text.n == 0 || text.p[0] != '{')))
        ok = edge_buf_put(&json, "{\"text\":\"") &&
             (verbose ? add_subtitles(&json, call, root) : edge_json_escape(&json, text) == 0) &&
             edge_buf_put(&json, "\"}");
    yyjson_doc_free(doc);
    const bool changed = ok && base_buf_len(&json) > 0;
    base_buf_close(changed ? answer : &json);
    if (changed)
        *answer = json;
    return ok;
}

bool edge_transcript_unwrap(const struct edge_call *call, struct base_buf *answer)
{
    const struct proto_str json = edge_buf_str(answer);
    yyjson_doc *doc = call->plain ? edge_json_read_answer(json.p, json.n) : NULL;
    const struct proto_str text = edge_json_str(yyjson_obj_get(yyjson_doc_get_root(doc), "text"));
    if (text.p != NULL) { /* it is shorter than its JSON */
        char *end = mempcpy(base_buf_at(answer), text.p, text.n);
        if (text.n > 0 && text.p[text.n - 1] != '\n')
            *end++ = '\n';
        answer->end = (size_t)(end - answer->base);
    }
    yyjson_doc_free(doc);
    return text.p != NULL;
}

static const struct edge_media media = {PROTO_UNIT_second, PROTO_UNIT_audio_input,
                                        tokens_of_transcript, "", true};

#define TRANSCRIPTION(name)                                                                        \
    EDGE_OPENAI_HTTP, .path = "/v1/audio/" name, .upstream_path = "/audio/" name,                  \
        .cost_members = members, .media = &media, .upload = EDGE_UPLOAD_RECORDING,                 \
        .read = read_transcription, .write = write_form, .event = meter_event,                     \
        .answer = meter_answer, .cut = cut_stream

const struct edge_dialect edge_dialect_transcriptions = {TRANSCRIPTION("transcriptions")};
const struct edge_dialect edge_dialect_translations = {TRANSCRIPTION("translations"),
                                                       .all_verbose = true};
