/* SPDX-License-Identifier: Apache-2.0
 * Gives a repeated request with the same Idempotency-Key its first answer. The ledger's part is
 * described in proto/message/repeat.h. A route calls admin_repeat_begin once it has accepted the
 * credential, and then runs as if there were no key:
 *
 *   look at the record -+- there is none ---> run the route -> store the answer -> send it
 *        ^              +- it has ended ----> send the stored answer
 *        +---- wait ----+- it is under way
 *        |              +- it was cut off -+- after its decisive command: complete the draft
 *        |                                 +- before it, and nobody else has changed the org: run
 *        |                                 +- otherwise: end it as `request_incomplete`
 *        +--- a command is refused because another attempt is ahead, or the route fails before
 *             its first step, which that attempt may have caused
 *
 * A *draft* is the answer as far as it is known before the decisive command. The ledger stores it
 * with that command, so no crash can separate a change from its answer.
 */
#ifndef HOLDFAST_EDGE_ADMIN_REPEAT_H
#define HOLDFAST_EDGE_ADMIN_REPEAT_H

#include "edge/admin/call.h"

/* What a route does with the header. */
enum admin_repeat_mode {
    ADMIN_REPEAT_REFUSED,
    ADMIN_REPEAT_RUNS_ONCE, /* The route must not run again after it was cut off. */
    ADMIN_REPEAT_GOES_ON,   /* If the route runs again, it does only what is still missing. */
};

/* Reads the header once c->body is set. A GET needs none. Returns false if the call has failed. */
bool admin_repeat_read(struct admin_call *c, enum admin_repeat_mode mode);
/* Calls `run` unless another attempt has done the work. To complete a draft, it puts the draft into
 * c->out and calls `on_draft` with the command's result. If `on_draft` is NULL, the draft is the
 * whole answer. */
void admin_repeat_begin(struct admin_call *c, void (*run)(struct admin_call *c),
                        void (*on_draft)(struct admin_call *c, const struct proto_result *result));
/* Returns the ADMIN_SEED_BYTES of a new key or token, or NULL if the call may choose random ones. */
const uint8_t *admin_repeat_seed(const struct admin_call *c);
/* Marks the next command as the decisive one. It does nothing if `draft` is NULL. */
void admin_repeat_draft(struct admin_call *c, yyjson_mut_val *draft);
/* Fails the calls that wait for another attempt, and lets the others end without the ledger. */
void admin_repeat_stop_all(struct edge_admin *port);

#endif
