/* SPDX-License-Identifier: Apache-2.0
 * Tells the observer what happens to calls (F40). Nothing here changes a record.
 */
#ifndef HOLDFAST_LEDGER_CORE_CALL_H
#define HOLDFAST_LEDGER_CORE_CALL_H

#include "ledger/core/handler.h"

/* Adds when it happened, and tells it. */
static inline void core_call_tell(const struct core_machine *m, const struct core_org *org,
                                  struct core_call *call)
{
    call->index = m->at.index;
    call->time_us = core_now_us(m);
    call->utc_offset = (int8_t)org->utc_offset;
    if (m->observer.on_call)
        m->observer.on_call(m->observer.ctx, call);
}

/* The same for a call of x's key that was refused. */
void core_call_refused(struct core_machine *m, const struct core_command *x,
                       struct core_call *call);

#endif
