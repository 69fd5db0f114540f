/* SPDX-License-Identifier: Apache-2.0
 * What images and speech have in common: how they are priced, and what their answers report.
 */
#include "edge/dialect/openai.h"
#include "edge/dialect/transcription.h"

#include <sys/param.h>

bool edge_media_fit(struct edge_call *call, const struct edge_route *route,
                    const struct proto_point *points, uint32_t n)
{
    const struct edge_media *media = call->dialect->media;
    const int64_t token = proto_price_of(points, n, PROTO_CLASS_standard, media->token, 0);
    const int64_t piece = proto_price_of(points, n, PROTO_CLASS_standard, media->piece, 0);
    const bool by_token = token > 0;
    /* Beside prices for all tokens, a catalogue's price of a second is only their usual sum. */
    const bool only_usual =
        media->piece == PROTO_UNIT_second && by_token &&
        proto_price_of(points, n, PROTO_CLASS_standard, PROTO_UNIT_output, 0) > 0;
    call->by_piece = (piece > 0 && !only_usual) || (piece == 0 && !by_token);
    call->least_pieces =
        media->piece == PROTO_UNIT_second ? route->provider->kind->least_seconds : 0;
    edge_transcript_fit(call, route);
    call->extra_output = call->by_piece || media->tokens == NULL ? 0 : media->tokens(call, route);
    return call->by_piece || by_token || (media->reported && token == 0); /* a free model */
}

int64_t edge_media_pieces(const struct edge_call *call, int64_t reported)
{
    const int64_t counted = call->dialect->media->reported ? call->counted_pieces : call->pieces;
    return MAX(reported > 0 ? reported : counted, call->least_pieces);
}

bool edge_media_only(const struct proto_point *points, uint32_t n)
{
    const uint32_t media = 1u << PROTO_UNIT_image | 1u << PROTO_UNIT_image_output |
                           1u << PROTO_UNIT_character | 1u << PROTO_UNIT_second |
                           1u << PROTO_UNIT_audio_output;
    const uint32_t text = 1u << PROTO_UNIT_output | 1u << PROTO_UNIT_request;
    uint32_t priced = 0;
    for (uint32_t i = 0; i < n; i++)
        priced |= points[i].price > 0 ? 1u << points[i].unit : 0;
    return (priced & media) != 0 && (priced & text) == 0;
}

/* Output tokens are those of the image or the sound, unless the report says otherwise. */
static void meter_usage(const struct edge_call *call, struct edge_usage *u, yyjson_val *report)
{
    const bool images = call->dialect->media->token == PROTO_UNIT_image_output;
    if (edge_usage_read(u, report) && u->image_output + u->audio_output == 0)
        *(images ? &u->image_output : &u->audio_output) = u->completion;
    /* Without its parts, the input of an edit may be all images. */
    if (call->parts.images > 0 && yyjson_is_obj(report) && u->image_input == 0 &&
        !yyjson_is_obj(yyjson_obj_get(report, "input_tokens_details")))
        u->image_input = u->prompt;
}

/* Meters an event or an answer, which may be sound and not JSON. True: it ends a stream. */
static bool meter_json(const struct edge_call *call, struct edge_meter *meter, const char *text,
                       size_t n)
{
    static const char *const last[] = {"image_generation.completed", "image_edit.completed",
                                       "speech.audio.done", NULL};
    yyjson_doc *doc = edge_json_parse(text, n);
    yyjson_val *root = yyjson_doc_get_root(doc);
    meter_usage(call, &meter->usage, yyjson_obj_get(root, "usage"));
    if (call->dialect->media->piece == PROTO_UNIT_image)
        meter->pieces += (int64_t)yyjson_arr_size(yyjson_obj_get(root, "data"));
    if (meter->pieces > 0 || yyjson_obj_get(root, "b64_json") != NULL ||
        yyjson_obj_get(root, "audio") != NULL)
        meter->generated = true;
    if (edge_json_given(yyjson_obj_get(root, "error")))
        meter->failed = true;
    const bool ends = edge_json_among(yyjson_obj_get(root, "type"), last);
    yyjson_doc_free(doc);
    return ends;
}

bool edge_media_event(const struct edge_call *call, struct edge_meter *meter, const char *data,
                      size_t n)
{
    meter->done |= meter_json(call, meter, data, n);
    edge_meter_choice(meter, 0, edge_is_done_mark(data, n));
    return false;
}

void edge_media_answer(const struct edge_call *call, struct edge_meter *meter, const char *body,
                       size_t n)
{
    (void)meter_json(call, meter, body, n);
}
