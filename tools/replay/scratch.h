/* SPDX-License-Identifier: Apache-2.0
 * A store for records that need more memory than --memory allows, or that come from a backup. It
 * lies in $TMPDIR, or in /tmp. Its files are unlinked as soon as they are open, so nothing is left
 * behind, however the program ends.
 */
#ifndef HOLDFAST_TOOLS_REPLAY_SCRATCH_H
#define HOLDFAST_TOOLS_REPLAY_SCRATCH_H

#include "ledger/store/state_store.h"

/* Opens an empty store. The caller closes *out with state_store_close, also after a failure. */
__attribute__((warn_unused_result)) int scratch_open(struct state_store **out,
                                                     struct store_why *why);
/* The same, with the position and the live records of `from`. No digest covers dead records, so a
 * forged one must not reach the machine. */
__attribute__((warn_unused_result)) int
scratch_copy(struct state_store **out, struct state_store *from, struct store_why *why);

/* Fills a store with records, in transactions of a limited size. */
struct scratch_writer {
    struct state_store *store;
    struct state_meta meta;
    struct store_why *why;
    struct state_changes waiting; /* All zero at first. */
};
/* A state_visit whose context is the writer. It leaves out dead records. */
int scratch_add(void *writer, const void *key, size_t klen, const void *value, size_t vlen);
/* Writes the rest if `rv`, the result so far, is 0. Always frees the writer's memory. */
__attribute__((warn_unused_result)) int scratch_finish(struct scratch_writer *w, int rv);

#endif
