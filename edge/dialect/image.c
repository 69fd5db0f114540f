/* SPDX-License-Identifier: Apache-2.0 */
#include "edge/dialect/image.h"

#include "edge/dialect/data.h"
#include "proto/text/str.h"

static int64_t parts_of(uint32_t length, uint32_t part)
{
    return ((int64_t)length + part - 1) / part;
}

/* Gemini cuts an image into tiles of 258 tokens. Their side is two thirds of the shorter side, from
 * 256 to 768 pixels. */
static int64_t tile_tokens(uint32_t w, uint32_t h)
{
    uint32_t side = (w < h ? w : h) / 3 * 2;
    side = side < 256 ? 256 : side > 768 ? 768 : side;
    return parts_of(w, side) * parts_of(h, side) * 258;
}

/* Claude and GPT count patches of 28 pixels or more. */
static int64_t patch_tokens(uint32_t w, uint32_t h)
{
    return parts_of(w, 28) * parts_of(h, 28) * 3 / 2 + 64;
}

int64_t edge_image_tokens(uint32_t w, uint32_t h)
{
    enum { SIDE_MAX = 65535 }; /* so that no product overflows */
    w = w < SIDE_MAX ? w : SIDE_MAX;
    h = h < SIDE_MAX ? h : SIDE_MAX;
    int64_t patches = patch_tokens(w, h), tiles = tile_tokens(w, h);
    int64_t n = patches > tiles ? patches : tiles;
    return n < EDGE_IMAGE_TOKENS_LEAST ? EDGE_IMAGE_TOKENS_LEAST
           : n > EDGE_IMAGE_TOKENS_MAX ? EDGE_IMAGE_TOKENS_MAX
                                       : n;
}

/* ---- formats ---- */

static uint32_t little24(struct edge_data *data, size_t at)
{
    return edge_data_little16(data, at) | edge_data_byte(data, at + 2) << 16;
}

/* Segments: 0xff, a marker, a length. The frame's head (SOF) has the size. */
static void size_jpeg(struct edge_data *data, uint32_t *w, uint32_t *h)
{
    size_t at = 2;
    while (!data->failed) {
        uint32_t marker = edge_data_byte(data, at + 1);
        bool bare = marker == 0xff || marker == 0x01 || (marker >= 0xd0 && marker <= 0xd8);
        if (edge_data_byte(data, at) != 0xff || marker == 0xda || marker == 0xd9 ||
            (marker < 0xc0 && !bare)) {
            data->failed = true; /* no segment, or the picture begins */
        } else if (bare) {
            at += marker == 0xff ? 1 : 2; /* a filler, or a marker without a length */
        } else if (marker >= 0xc0 && marker <= 0xcf && marker != 0xc4 && marker != 0xc8 &&
                   marker != 0xcc) {
            *h = edge_data_big16(data, at + 5);
            *w = edge_data_big16(data, at + 7);
            return;
        } else {
            at += 2 + edge_data_big16(data, at + 2);
        }
    }
}

static void size_webp(struct edge_data *data, uint32_t *w, uint32_t *h)
{
    if (edge_data_is(data, 12, "VP8X")) {
        *w = little24(data, 24) + 1;
        *h = little24(data, 27) + 1;
    } else if (edge_data_is(data, 12, "VP8L")) {
        uint32_t bits = edge_data_little16(data, 21) | edge_data_little16(data, 23) << 16;
        *w = (bits & 0x3fff) + 1;
        *h = (bits >> 14 & 0x3fff) + 1;
    } else if (edge_data_is(data, 12, "VP8 ")) {
        *w = edge_data_little16(data, 26) & 0x3fff;
        *h = edge_data_little16(data, 28) & 0x3fff;
    }
}

/* The head of a GIF has the size of a screen, which its pictures may exceed. */
bool edge_image_size(struct proto_str base64, uint32_t *w, uint32_t *h)
{
    struct edge_data data = {.text = base64};
    *w = *h = 0;
    if (edge_data_is(&data, 0, "\x89PNG\r\n\x1a\n") && edge_data_is(&data, 12, "IHDR")) {
        *w = edge_data_big16(&data, 16) << 16 | edge_data_big16(&data, 18);
        *h = edge_data_big16(&data, 20) << 16 | edge_data_big16(&data, 22);
    } else if (edge_data_is(&data, 0, "\xff\xd8")) {
        size_jpeg(&data, w, h);
    } else if (edge_data_is(&data, 0, "RIFF") && edge_data_is(&data, 8, "WEBP")) {
        size_webp(&data, w, h);
    }
    return !data.failed && *w > 0 && *h > 0;
}

const char *edge_image_type(struct proto_str bytes)
{
    if (proto_str_starts_with(bytes, "\x89PNG"))
        return "image/png";
    if (proto_str_starts_with(bytes, "\xff\xd8\xff"))
        return "image/jpeg";
    if (proto_str_starts_with(bytes, "GIF87a") || proto_str_starts_with(bytes, "GIF89a"))
        return "image/gif";
    if (bytes.n >= EDGE_IMAGE_TYPE_BYTES && proto_str_starts_with(bytes, "RIFF") &&
        memcmp(bytes.p + 8, "WEBP", 4) == 0)
        return "image/webp";
    return NULL;
}
