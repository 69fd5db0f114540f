/* SPDX-License-Identifier: Apache-2.0
 * Makes the state of a stopped node again from its log (F50). The whole log is executed into
 * DIR/state.new first. Only if that gives the chains that are on record, one rename replaces the
 * state, and then the mark of divergence goes. A failure or a kill before that changes nothing.
 *
 * The end of a log may not be committed. So the new state stands where the old one stood, or, if
 * that is unknown, before entry 1. The next start applies the rest.
 */
#ifndef HOLDFAST_LEDGER_COPY_REBUILD_H
#define HOLDFAST_LEDGER_COPY_REBUILD_H

#include "ledger/store/why.h"
#include "proto/types.h"

/* The chain at one entry. */
struct rebuild_head {
    uint64_t index; /* 0: none */
    struct proto_hash chain;
};

/* "INDEX:CHAIN"; false: the text is something else. */
bool rebuild_head_parse(const char *text, struct rebuild_head *out);

/* expected: a chain that the operator knows to be right; NULL: none. Forks: call it before any
 * thread is started. -EBUSY: the node is running. -ENODATA: the log does not begin with entry 1.
 * -EUCLEAN: it is damaged, or gives other chains. -ENOEXEC, -ENOTSUP: see format.h. */
__attribute__((warn_unused_result)) int
rebuild_state(const char *dir, const struct rebuild_head *expected, struct store_why *why);

#endif
