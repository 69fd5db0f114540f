/* SPDX-License-Identifier: Apache-2.0
 * Lets the bytes of a response gather in the kernel, until the call's owner asks for them. The loop
 * does not wake for such a call, and the call misses no deadline while it has unread bytes.
 */
#ifndef HOLDFAST_EDGE_FETCH_GATHER_H
#define HOLDFAST_EDGE_FETCH_GATHER_H

#include "edge/fetch/fetch.h"

enum {
    /* A call that has gathered so much could fill its TCP window, which would slow the server. */
    FETCH_GATHER_BYTES = 16 * 1024,
    /* The most reads in one fetch_gather_read. */
    FETCH_GATHER_READS = 256,
};

/* Begins or ends the gathering. It also ends when libcurl pauses or ends the call. */
void fetch_gather(struct fetch_call *call, bool gathers);
/* Reads what has gathered. It may call on_progress of any call, so this one may be freed afterwards.
 * Returns false if the call has too much data to go on gathering. */
bool fetch_gather_read(struct fetch_call *call);

#endif
