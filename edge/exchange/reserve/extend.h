/* SPDX-License-Identifier: Apache-2.0
 * Sends the command `extend` for a growing stream, a deadline or a lease. Each of those has one
 * command under way at a time, and may end before the ledger answers.
 */
#ifndef HOLDFAST_EDGE_EXCHANGE_RESERVE_EXTEND_H
#define HOLDFAST_EDGE_EXCHANGE_RESERVE_EXTEND_H

#include "edge/hold/reserve.h"

/* The owner sets `done` and `arg`. It must not move or free this struct while `sent` is set. */
struct exchange_extend {
    ledger_done *done;
    void *arg;
    struct exchange_sent_extend *sent; /* NULL: no command is under way. */
};

/* Adds the hold's id and token to `body`, and sends it. If this returns true, `done` is called once,
 * after try_ms at the latest. */
bool exchange_extend_send(struct exchange_extend *e, const struct edge_reserve *hold,
                          struct proto_extend body, unsigned try_ms);
/* A later answer of the ledger is ignored. */
void exchange_extend_forget(struct exchange_extend *e);

#endif
