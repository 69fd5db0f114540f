/* SPDX-License-Identifier: Apache-2.0
 * Some clients, such as Cursor, post to the path of chats in the shapes of other APIs, and read a
 * chat's answer. Their body has `input` in place of `messages`, or its tools are flat: their fields
 * stand in the tool itself. This code rewrites such a body as a usual chat. It does no I/O.
 */
#ifndef HOLDFAST_EDGE_TRANSLATE_RESHAPE_H
#define HOLDFAST_EDGE_TRANSLATE_RESHAPE_H

#include "edge/dialect/dialect.h"
#include "edge/translate/losses.h"

/* `valid` is what edge_call_read has returned for the call, which is still open. */
bool edge_needs_reshaping(const struct edge_call *call, bool valid);
/* Writes the usual body of such a call. False: error is set. */
bool edge_reshape(const struct edge_call *call, struct base_buf *out, struct edge_losses *losses,
                  struct edge_error *error);

#endif
