/* SPDX-License-Identifier: Apache-2.0
 * Asks the ledger whether the key of a running call may still be used.
 */
#ifndef HOLDFAST_EDGE_EXCHANGE_PERMIT_H
#define HOLDFAST_EDGE_EXCHANGE_PERMIT_H

#include "edge/exchange/step.h"

struct exchange_permit {
    uint64_t asked_ms; /* when the ledger was last asked about the key */
    unsigned barred;   /* why the call must end; PROTO_OK: it need not */
    uint8_t stop;      /* as edge_error.stop */
    uint64_t index;    /* of that answer */
};

/* Asks from time to time whether the key may still be used; sets x->permit.barred if not. */
void exchange_ask_permit(struct edge_exchange *x);

#endif
