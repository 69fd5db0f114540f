/* SPDX-License-Identifier: Apache-2.0
 * The verdict of a replay: whether the directory is proven, and the first failure that was found.
 */
#ifndef HOLDFAST_TOOLS_REPLAY_VERDICT_H
#define HOLDFAST_TOOLS_REPLAY_VERDICT_H

#include "ledger/store/why.h"

#include <stdbool.h>
#include <stdint.h>

/* Also the exit code of the program. */
enum replay_exit {
    REPLAY_PROVEN = 0,
    REPLAY_MISMATCH = 1, /* the directory is damaged, or contradicts itself */
    REPLAY_UNUSABLE = 2, /* it cannot be read, or is no ledger's; or memory or disk is short */
};

/* Why sound data is unusable for this program. */
enum replay_age { REPLAY_OUR_AGE, REPLAY_FIRST_FORMAT, REPLAY_NEWER };

/* The failures that a script may want to handle. */
enum replay_reason {
    REPLAY_NO_REASON,
    REPLAY_BAD_START,       /* The backup of --from-backup is at fault. */
    REPLAY_MISSING_HISTORY, /* The log begins too late, at `first_entry`. */
    REPLAY_EMPTY,           /* Nothing has been written to the ledger. */
};

struct replay_verdict {
    enum replay_exit exit;
    enum replay_age age;
    enum replay_reason reason;
    uint64_t first_entry;
    bool set;       /* there is a failure; later ones are ignored */
    uint64_t index; /* first bad entry; 0: unknown, or no entry is bad */
    uint64_t after; /* all entries up to this one are proven */
    char text[640];
};

/* Keeps the first failure, and returns its exit code. */
__attribute__((format(printf, 4, 5))) int replay_fail(struct replay_verdict *v,
                                                      enum replay_exit exit, uint64_t index,
                                                      const char *format, ...);
/* The same as an expression that is false, for functions that return whether they succeeded. */
#define REPLAY_FAIL(...) (replay_fail(__VA_ARGS__), false)
/* replay_fail for a function of ledger/store that returned rv. -EUCLEAN, damage, is a mismatch.
 * -ENOEXEC and -ENOTSUP (ledger/copy/format.h) set the age. */
int replay_fail_store(struct replay_verdict *v, int rv, const struct store_why *why);

#endif
