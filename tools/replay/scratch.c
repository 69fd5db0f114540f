/* SPDX-License-Identifier: Apache-2.0 */
#include "tools/replay/scratch.h"

#include "ledger/store/files.h"

#include <errno.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

static int copy_state(const char *backup, const char *dir, struct store_why *why)
{
    char from[PATH_MAX], to[PATH_MAX];
    if (snprintf(from, sizeof from, "%s/state/data.mdb", backup) >= (int)sizeof from ||
        snprintf(to, sizeof to, "%s/data.mdb", dir) >= (int)sizeof to)
        return store_why_set(why, -ENAMETOOLONG, "path too long: %s", backup);
    return files_copy(from, to, why);
}

int scratch_open(struct state_store **out, const char *backup, struct store_why *why)
{
    char dir[PATH_MAX - 64];
    const char *tmp = getenv("TMPDIR");
    if (!tmp || !*tmp)
        tmp = "/tmp";
    if (snprintf(dir, sizeof dir, "%s/holdfast-replay-XXXXXX", tmp) >= (int)sizeof dir ||
        !mkdtemp(dir))
        return store_why_set(why, -errno, "cannot make a directory in %s: %s", tmp,
                             strerror(errno));
    int rv = backup ? copy_state(backup, dir, why) : 0;
    if (rv == 0)
        rv = state_store_open(out, dir, STATE_STORE_WRITE, NULL, why);
    if (rv == 0 && state_store_forgets(*out) != 0) {
        state_store_close(*out);
        rv = store_why_set(why, -EIO, "%s: LMDB refuses to write without syncing", dir);
    }
    files_remove(dir); /* The kernel keeps the files until they are closed. */
    return rv;
}
