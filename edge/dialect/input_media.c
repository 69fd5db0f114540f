/* SPDX-License-Identifier: Apache-2.0 */
#include "edge/dialect/input_media.h"

#include "edge/audio/recording.h"
#include "edge/dialect/body.h"
#include "edge/dialect/data.h"

#include <sodium.h>
#include <stdlib.h>
#include <sys/param.h>

enum { PCM_SECOND_BYTES = 16000 }; /* The API's lowest rate is 8,000 samples of 16 bits. */

/* Returns an upper bound of the duration, or 0 if none is known. Only strict base64 is read,
 * because decoders differ in what they make of any other text. */
static int64_t seconds_of(struct proto_str base64, bool is_pcm)
{
    size_t n;
    int64_t seconds = 0;
    if (base64.n == 0)
        return 0;
    unsigned char *bytes = malloc(base64.n);
    if (bytes != NULL && sodium_base642bin(bytes, base64.n, base64.p, base64.n, NULL, &n, NULL,
                                           sodium_base64_VARIANT_ORIGINAL) == 0) {
        struct edge_recording recording;
        edge_recording_read(&recording, bytes, n);
        if (recording.type != NULL)
            seconds = recording.most_seconds;
        if (is_pcm)
            seconds = MAX(seconds, (int64_t)(n / PCM_SECOND_BYTES) + 1);
    }
    free(bytes);
    return seconds;
}

static void add_recording(struct edge_parts *parts, struct proto_str base64, bool is_pcm)
{
    const int64_t seconds = seconds_of(base64, is_pcm);
    parts->audio_in = true;
    parts->tokens -= base64.n; /* These bytes are not text. */
    if (seconds > 0)
        parts->tokens += seconds * EDGE_AUDIO_SECOND_TOKENS + EDGE_OVERHEAD_TOKENS;
    else
        edge_parts_window(parts, "input_audio");
}

static bool check_object(const struct edge_call *call, yyjson_val *object, struct edge_error *error)
{
    return edge_body_object(call, object, "input", EDGE_PART_MEMBERS_MAX, error) &&
           edge_body_own(object, "file_id", error);
}

/* The data is in `audio_url`, or in `input_audio` as in a chat. */
bool edge_input_audio_read(struct edge_call *call, yyjson_val *part, struct edge_error *error)
{
    static const char *const pcm_url[] = {"data:audio/pcm", NULL};
    yyjson_val *url = yyjson_obj_get(part, "audio_url");
    yyjson_val *format = yyjson_obj_get(part, "format");
    yyjson_val *inner = yyjson_obj_get(part, "input_audio");
    bool is_pcm = edge_json_begins(url, pcm_url);
    if (edge_json_given(format))
        is_pcm = edge_json_is(format, "audio/pcm");
    if (edge_json_given(inner))
        add_recording(&call->parts, edge_json_text(inner, "data"), false);
    if (edge_json_given(url) || !edge_json_given(inner))
        add_recording(&call->parts, edge_data_url(edge_json_str(url)), is_pcm);
    return check_object(call, part, error) && check_object(call, format, error) &&
           check_object(call, inner, error);
}

static bool read_frame(struct edge_call *call, yyjson_val *frame, struct edge_error *error)
{
    edge_parts_image(&call->parts, edge_json_text(frame, "image_url"));
    return check_object(call, frame, error);
}

bool edge_input_video_read(struct edge_call *call, yyjson_val *output, struct edge_error *error)
{
    return check_object(call, output, error) &&
           edge_body_each(call, yyjson_obj_get(output, "frames"), read_frame, error) &&
           edge_body_each(call, yyjson_obj_get(output, "audio"), edge_input_audio_read, error);
}
