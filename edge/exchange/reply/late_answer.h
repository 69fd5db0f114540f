/* SPDX-License-Identifier: Apache-2.0
 * The end of a call whose client got status 200 and keep-alives before any provider had answered
 * (head.c). What would have been a response of its own must become the end of that stream.
 */
#ifndef HOLDFAST_EDGE_EXCHANGE_REPLY_LATE_ANSWER_H
#define HOLDFAST_EDGE_EXCHANGE_REPLY_LATE_ANSWER_H

struct edge_exchange;

/* For such a call, replaces FINISH_ERROR and FINISH_ANSWER. A provider's error moves to x->error. */
void exchange_finish_in_stream(struct edge_exchange *x);

#endif
