/* SPDX-License-Identifier: Apache-2.0 */
#include "edge/audio/recording_formats.h"

static const struct {
    const char *extension, *type;
    size_t at;
    const char *mark;
    int64_t (*us)(struct edge_bytes file, int64_t *most_us);
} formats[] = {
    {"m4a", "audio/mp4", 4, "ftyp", edge_mp4_us},
    {"wav", "audio/wav", 0, "RIFF", edge_wav_us},
    {"flac", "audio/flac", 0, "fLaC", edge_flac_us},
    {"ogg", "audio/ogg", 0, "OggS", edge_ogg_us},
    {"webm", "audio/webm", 0, "\x1a\x45\xdf\xa3", edge_webm_us},
    {"mp3", "audio/mpeg", 0, "", edge_mp3_us},
};

static int64_t seconds_of(int64_t us)
{
    return MAX((us + EDGE_SECOND_US - 1) / EDGE_SECOND_US, 1);
}

void edge_recording_read(struct edge_recording *out, const void *bytes, size_t n)
{
    const struct edge_bytes file = {bytes, n};
    const int64_t by_size = (int64_t)(n / EDGE_AUDIO_SECOND) + 1;
    int64_t most_us = 0;
    size_t i = 0;
    while (!edge_bytes_are(file, formats[i].at, formats[i].mark))
        i++;
    const int64_t us = edge_may_be_mov(file) ? EDGE_NO_LENGTH : formats[i].us(file, &most_us);
    const int64_t most = seconds_of(MAX(us, most_us));
    if (us < 0 || most > EDGE_RECORDING_SECONDS_MAX)
        *out = (struct edge_recording){NULL, NULL, by_size, by_size};
    else
        *out = (struct edge_recording){formats[i].extension, formats[i].type, seconds_of(us), most};
}
