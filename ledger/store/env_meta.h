/* SPDX-License-Identifier: Apache-2.0
 * Checks the two meta pages at the start of an LMDB file, and restores a flipped bit in them.
 *
 * LMDB commits by overwriting the older meta page, and opens the one with the higher transaction
 * number. They have no checksum, so one flipped bit can bring back an older transaction, or make
 * the next commit overwrite pages that are in use.
 *
 * But nearly all of a meta page follows from the pages that its two roots lead to (env_pages.h), and
 * a commit overwrites no page of either meta page's trees. So both can be checked after any crash.
 * A bit counts as flipped only if a meta page disagrees with its trees, and if flipping that bit
 * back accounts for every page of the file. Damage to other pages is left to those who read them.
 */
#ifndef HOLDFAST_LEDGER_STORE_ENV_META_H
#define HOLDFAST_LEDGER_STORE_ENV_META_H

#include "ledger/store/why.h"

/* Checks the open file at `path`, which is not empty. Another process may be writing to it.
 * -EUCLEAN: it is damaged. -ENOTSUP: a newer LMDB wrote it. */
__attribute__((warn_unused_result)) int env_meta_check(int fd, const char *path,
                                                       struct store_why *why);

/* Restores a flipped bit in DIR/data.mdb, to which nobody may be writing. 1: the bit is restored
 * and durable, and *why names it. 0: the file has no such bit, or cannot be read. Otherwise a
 * negative errno. */
__attribute__((warn_unused_result)) int env_meta_repair(const char *dir, struct store_why *why);

#endif
