/* SPDX-License-Identifier: Apache-2.0 */
#include "edge/dialect/audio.h"

#include "edge/dialect/data.h"
#include "edge/audio/recording_formats.h"

#include <stdlib.h>

/* Decoders differ in what they do with a character that is not base64. So the head must have none. */
bool edge_audio_is_dense(struct proto_str base64)
{
    struct edge_data data = {.text = base64};
    const size_t room = MIN(base64.n, EDGE_DATA_HEAD_MAX);
    char *bytes = malloc(room + 1);
    const struct edge_bytes head = {(uint8_t *)bytes,
                                    bytes != NULL ? edge_data_decode(base64, bytes, room) : 0};
    const size_t read = head.n > 0 ? edge_dense_head(head) : 0;
    free(bytes);
    if (read > 0)
        (void)edge_data_byte(&data, read - 1);
    return read > 0 && !data.failed;
}
