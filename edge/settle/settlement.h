/* SPDX-License-Identifier: Apache-2.0
 * A settlement ends a hold: it sends a settle or a release to the ledger until the ledger has
 * decided it. It outlives its exchange, so the hold also ends if the client has left or was
 * answered before. When the process ends, the settlements that are left are logged. The next
 * process goes on with them if they are in the journal; else their holds stay unconfirmed.
 *
 *   ask whose key it is (if the org is not known) --> submit --> decided
 *                                                ^       |
 *                                                '- wait -'  no answer, or no leader
 *
 * Each try has a new command id. That is safe, because the ledger decides the end of a hold once,
 * and gives the same result again whatever the id is. One list a worker, on its loop's thread.
 *
 * At most EDGE_SETTLEMENTS_MAX wait. edge_settlements_full tells when new calls must be refused, so
 * that there is room for the calls under way.
 */
#ifndef HOLDFAST_EDGE_SETTLE_SETTLEMENT_H
#define HOLDFAST_EDGE_SETTLE_SETTLEMENT_H

#include "edge/journal/journal.h"
#include "proto/client/client.h"
#include "proto/message/command.h"
#include "proto/message/result.h"

#include <uv.h>

enum {
    EDGE_SETTLEMENTS_MAX = 20000, /* waiting for the ledger, per worker */
    EDGE_SETTLE_TRY_MS = 60000,
    EDGE_SETTLE_PAUSE_MS = 500, /* after a try without a decision */
};

struct edge_settlements;
struct edge_settlement;

/* The ledger's decision. `result` is NULL if there was none when the process ended, or if there was
 * no hold. Called once, from the loop. */
struct edge_settled {
    const struct proto_result *result;
    uint64_t index;
    uint32_t ordinal;
    struct proto_hash chain;
};
typedef void edge_settlement_done(void *arg, const struct edge_settled *settled);

/* The command: head.kind is settle or release; the body has the hold and its token. If the org is
 * not known, head.org is none and `cred` is the key that the hold was made with. The IP is
 * copied. The note is dropped when the ledger has decided; NULL: there is none. */
struct edge_settlement_request {
    struct proto_command command;
    struct proto_hash cred;
    struct edge_note *note;
};

__attribute__((warn_unused_result)) int
edge_settlements_new(struct edge_settlements **out, uv_loop_t *loop, struct ledger_client *link);
/* Logs the settlements that are left, and ends them. Call ledger_client_free before. */
void edge_settlements_close(struct edge_settlements *s);
unsigned edge_settlements_count(const struct edge_settlements *s);
bool edge_settlements_full(const struct edge_settlements *s);
/* Starts no further try. Call it before ledger_client_free. */
void edge_settlements_stop(struct edge_settlements *s);

/* NULL: no memory, or too many wait. That is logged, and the hold stays until the next start
 * finds its note, or at the ledger. done may be NULL. */
struct edge_settlement *edge_settlement_start(struct edge_settlements *s,
                                              const struct edge_settlement_request *request,
                                              edge_settlement_done *done, void *arg);
/* done will not be called. */
void edge_settlement_forget(struct edge_settlement *settlement);

#endif
