/* SPDX-License-Identifier: Apache-2.0
 * Splits a batch's requests or results into items while the text arrives in pieces. An item is one
 * line of a JSONL file, or one object in the array of {"requests":[...]}. The splitter buffers only
 * the bytes that the caller has not consumed yet. The items do not depend on how the text is cut
 * into pieces. The splitter does not check that an item is JSON. It may run on any thread.
 *
 * Lines may end with LF or CRLF, and the last one needs no line ending. Blank lines and a byte
 * order mark at the start are left out.
 */
#ifndef HOLDFAST_EDGE_BATCH_SPLIT_H
#define HOLDFAST_EDGE_BATCH_SPLIT_H

#include "proto/base/buf.h"
#include "proto/base/types.h"

enum batch_cut {
    BATCH_CUT_ITEM,
    BATCH_CUT_MORE, /* The next item needs more bytes. */
    BATCH_CUT_END,
    BATCH_CUT_LONG, /* The item has more than item_max bytes. */
    BATCH_CUT_BAD,  /* The text is not of the form {"requests":[{...},...]}. */
};

/* The caller sets `array` (false for JSONL) and item_max, appends the received bytes to `in`, and
 * closes `in` at the end. The other fields start as zero. */
struct batch_split {
    bool array;
    size_t item_max;
    struct base_buf in;
    uint32_t passed; /* This counts the items and blank lines before the present item. */
    /* The remaining fields are private. */
    bool begun, quoted, escaped;
    unsigned place; /* This tells which token of {"requests":[...]} comes next. */
    size_t scanned, depth, whole;
};

/* Sets *item to the current item, which points into s->in. Each call finds the same item until
 * batch_split_pass is called. `last` says that no more bytes will come. */
enum batch_cut batch_split_peek(struct batch_split *s, bool last, struct proto_str *item);
void batch_split_pass(struct batch_split *s);

#endif
