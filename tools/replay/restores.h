/* SPDX-License-Identifier: Apache-2.0
 * Lists the restores and survivors among the executed entries (ledger/core/restores.h). The list
 * comes from the log, so it is complete at every feature level. It changes no verdict.
 */
#ifndef HOLDFAST_TOOLS_REPLAY_RESTORES_H
#define HOLDFAST_TOOLS_REPLAY_RESTORES_H

#include "ledger/core/core.h"
#include "ledger/store/entry.h"
#include "proto/base/buf.h"

/* All zero is the empty list. */
struct replay_restores {
    struct base_buf list; /* of struct core_restore, the oldest first */
    size_t ended;         /* The silence of so many has ended. */
};

/* Call this for the state at which an audit begins. It takes over the restores whose silence has not
 * ended there. Like the next function, it returns false if there is no memory. */
bool replay_restores_carry(struct replay_restores *r, struct core_machine *m);
/* Call these two before and after the machine executes an entry. */
bool replay_restores_before(struct replay_restores *r, const struct core_machine *m,
                            const struct log_entry *e);
void replay_restores_after(struct replay_restores *r, const struct core_machine *m,
                           const struct log_entry *e);

void replay_restores_text(const struct replay_restores *r);
/* Prints the field `restores`, after a comma. */
void replay_restores_json(const struct replay_restores *r);
void replay_restores_close(struct replay_restores *r);

#endif
