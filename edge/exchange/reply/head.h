/* SPDX-License-Identifier: Apache-2.0
 * The head of the provider's answer, and that of the client's stream.
 */
#ifndef HOLDFAST_EDGE_EXCHANGE_REPLY_HEAD_H
#define HOLDFAST_EDGE_EXCHANGE_REPLY_HEAD_H

#include "edge/exchange/step.h"

enum { EXCHANGE_WORD_BYTES = 40 };

/* The head of the client's stream. It can precede the try whose answer the client gets. */
struct exchange_head {
    bool sent;
    uint64_t written_ms; /* when the client last got bytes */
    /* The head's request ID (request_id.h) was the provider's with this hash, or this hold's. */
    uint64_t request;
    struct proto_uuid hold;
    bool hides_status; /* x->error would have had a status of its own (late_answer.h), */
    bool may_retry;    /* ... after which a client may repeat the call */
    char type[EXCHANGE_WORD_BYTES], code[EXCHANGE_WORD_BYTES]; /* of a provider's error there */
    /* The ends that the client has not got from the running try. */
    struct exchange_withheld {
        uint64_t choices; /* Bit n: choice n has lost its finish reason (shortened.h). */
        bool in_tool;     /* The last content block that has begun is a tool call (early_end.h). */
        bool tool_end;    /* The end of that block has come. */
        int64_t tool_index;
    } withheld;
};

/* Takes the head of the provider's answer. */
void exchange_read_head(struct edge_exchange *x);
/* Ends RELAY_UNSURE if the bytes in x->reply.fetch->in are enough for that. */
void exchange_find_mode(struct edge_exchange *x);
/* If a stream waits, sends the client its head and its events so far. */
void exchange_open_stream(struct edge_exchange *x);
/* Sends a keep-alive if the client of a stream has long had no byte, also before the head. */
void exchange_keep_stream(struct edge_exchange *x);

#endif
