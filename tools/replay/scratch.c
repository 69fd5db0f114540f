/* SPDX-License-Identifier: Apache-2.0 */
#include "tools/replay/scratch.h"

#include "ledger/core/core.h"
#include "ledger/store/files.h"

#include <errno.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

enum { TRANSACTION_BYTES = 1 << 20 };

int scratch_open(struct state_store **out, struct store_why *why)
{
    char dir[PATH_MAX - 64];
    const char *tmp = getenv("TMPDIR");
    if (!tmp || !*tmp)
        tmp = "/tmp";
    if (snprintf(dir, sizeof dir, "%s/holdfast-replay-XXXXXX", tmp) >= (int)sizeof dir ||
        !mkdtemp(dir))
        return store_why_set(why, -errno, "cannot make a directory in %s: %s", tmp,
                             strerror(errno));
    int rv = state_store_open(out, dir, STATE_STORE_WRITE, NULL, why);
    if (rv == 0 && state_store_forgets(*out) != 0)
        rv = store_why_set(why, -EIO, "%s: LMDB refuses to write without syncing", dir);
    files_remove(dir); /* The kernel keeps the files until they are closed. */
    return rv;
}

int scratch_add(void *writer, const void *key, size_t klen, const void *value, size_t vlen)
{
    struct scratch_writer *w = writer;
    if (core_record_dead(key, klen, value, vlen, w->meta.clock_us))
        return 0;
    int rv = state_changes_add(&w->waiting, key, klen, value, vlen);
    if (rv)
        return store_why_set(w->why, rv, "a record cannot be copied: %s", strerror(-rv));
    if (w->waiting.n < TRANSACTION_BYTES)
        return 0;
    rv = state_store_write(w->store, &w->waiting, &w->meta, w->why);
    state_changes_clear(&w->waiting);
    return rv;
}

int scratch_finish(struct scratch_writer *w, int rv)
{
    if (rv == 0)
        rv = state_store_write(w->store, &w->waiting, &w->meta, w->why);
    state_changes_close(&w->waiting);
    return rv;
}

int scratch_copy(struct state_store **out, struct state_store *from, struct store_why *why)
{
    struct state_reader view;
    int rv = scratch_open(out, why);
    if (rv == 0)
        rv = state_reader_open(&view, from, why);
    if (rv)
        return rv;
    struct scratch_writer writer = {.store = *out, .why = why};
    (void)store_why_set(why, -EIO, "the state cannot be read"); /* A failed write replaces this. */
    rv = state_reader_meta(&view, &writer.meta);
    if (rv == 0)
        rv = state_reader_scan(&view, NULL, 0, NULL, 0, scratch_add, &writer);
    state_reader_close(&view);
    return scratch_finish(&writer, rv);
}
