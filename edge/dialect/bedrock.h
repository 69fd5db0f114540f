/* SPDX-License-Identifier: Apache-2.0
 * Brings the responses of Bedrock's InvokeModel into the form of Anthropic's API, so that all other
 * code meters, guards and translates them as usual. A stream comes as binary frames
 * (https://smithy.io/2.0/aws/amazon-eventstream.html), and becomes server-sent events. An error
 * gets Anthropic's shape. This code does no I/O.
 */
#ifndef HOLDFAST_EDGE_DIALECT_BEDROCK_H
#define HOLDFAST_EDGE_DIALECT_BEDROCK_H

#include "edge/dialect/json.h"

#define EDGE_FRAMES_TYPE "application/vnd.amazon.eventstream"
enum { EDGE_FRAME_MAX = 16 << 20 }; /* A longer frame breaks the stream. */

/* A frame is checked and decoded while it arrives, so that little work is left at its end. */
struct edge_frame_progress {
    uint32_t checked, crc; /* `crc` covers so many bytes of the frame. */
    uint32_t read;         /* The base64 up to this offset in the payload is decoded; 0: none is. */
    uint32_t decoded;      /* The result has so many bytes, and has replaced the payload's start. */
};

/* A reader starts as all zeros. Its owner closes `held`. */
struct edge_frames {
    struct base_buf held; /* These bytes are the start of an unfinished frame. */
    bool broken;          /* A frame was damaged or cut off, or memory ran out. */
    struct edge_frame_progress progress;
};

/* Replaces the next bytes of the stream, which may be cut anywhere, by the events of the frames
 * that they complete. An exception becomes an `error` event. `last` says that the stream ends here.
 * If the stream breaks, `bytes` still gets the events before that place, and none after it. */
void edge_frames_feed(struct edge_frames *f, struct base_buf *bytes, bool last);

/* If the body of an error has AWS's shape, the function replaces it by Anthropic's. */
void edge_bedrock_error(int status, struct base_buf *body);
/* Returns whether the body says that the path does not exist. AWS sends that with status 200. */
bool edge_bedrock_lacks_path(struct proto_str body);

#endif
