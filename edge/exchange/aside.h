/* SPDX-License-Identifier: Apache-2.0
 * Work on a long body or answer, which runs on another thread.
 *
 * Ledger queries also resume the exchange through `then`, `ok` and `on_done`. So there are three
 * ways to wait within a state. Merge them before you add a fourth.
 *  - exchange_aside() sets `busy` while another thread works.
 *  - candidates.c and size_notes.c set `busy` and `asks` until their query is answered.
 *  - turns.c sets neither. It keeps its continuation in x->turns.then until the answer arrives.
 */
#ifndef HOLDFAST_EDGE_EXCHANGE_ASIDE_H
#define HOLDFAST_EDGE_EXCHANGE_ASIDE_H

#include "edge/exchange/step.h"

struct exchange_aside {
    bool busy; /* the work waits or runs */
    bool asks; /* it is a question to the ledger, which cannot be dropped */
    bool ok;
    exchange_work *work;
    exchange_then *then;
    void (*on_done)(void *x); /* the driver's */
    struct edge_check check;
};

/* Does work on so many bytes, and goes on with `then`. If they are many, another thread does it: the
 * exchange waits in its state for x->aside.on_done. */
enum exchange_state exchange_aside(struct edge_exchange *x, size_t bytes, exchange_work *work,
                                   exchange_then *then);
/* The client has left meanwhile. True: the work is dropped, so on_done will not come. */
bool exchange_aside_left(struct edge_exchange *x);
enum exchange_state exchange_admit(struct edge_exchange *x);
/* Opens x->request.call. Not ok: x->error is set. */
enum exchange_state exchange_reopen(struct edge_exchange *x, exchange_then *then);

#endif
