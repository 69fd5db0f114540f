/* SPDX-License-Identifier: Apache-2.0
 * Decoding takes off one level of encodings: backslash escapes as in JSON, percent, HTML entities,
 * and runs of base64 or hex that hold text.
 */
#ifndef HOLDFAST_EDGE_SCAN_DECODE_H
#define HOLDFAST_EDGE_SCAN_DECODE_H

#include "edge/scan/view.h"

/* Returns whether anything was decoded. Then `view` holds what was decoded, with the text around
 * it. Text that is far from any encoding is left out, because the detectors have already read it. */
bool scan_decode(struct scan_text text, struct scan_view *view);

#endif
