/* SPDX-License-Identifier: Apache-2.0 */
#include "ledger/store/flipped_bits.h"

#include "ledger/store/env_meta.h"
#include "ledger/store/files.h"

#include <dirent.h>
#include <string.h>

static int restore(const char *parent, const char *store, struct flipped_bits *out,
                   struct store_why *why)
{
    char dir[PATH_MAX];
    struct store_why outcome;
    const int rv = env_meta_repair(files_path(parent, store, dir), &outcome);
    if (rv < 0) {
        *why = outcome;
        return rv;
    }
    if (rv > 0) {
        out->files++;
        out->last = outcome;
    }
    return 0;
}

static bool is_segment(const char *name)
{
    return strspn(name, "0123456789") == strlen(name);
}

/* Every start comes here, so the directory is read only once. Opening the log reports it if the
 * directory cannot be read. */
static int restore_segments(const char *log, struct flipped_bits *out, struct store_why *why)
{
    DIR *d = opendir(log);
    if (!d)
        return 0;
    int rv = 0;
    for (const struct dirent *e; rv == 0 && (e = readdir(d)) != NULL;)
        if (is_segment(e->d_name))
            rv = restore(log, e->d_name, out, why);
    (void)closedir(d);
    return rv;
}

int flipped_bits_restore(const char *data, struct flipped_bits *out, struct store_why *why)
{
    char log[PATH_MAX];
    *out = (struct flipped_bits){0};
    int rv = restore_segments(files_path(data, "log", log), out, why);
    out->in_log = out->files > 0;
    if (rv == 0)
        rv = restore(data, "state", out, why);
    if (rv == 0)
        rv = restore(data, "vote", out, why);
    return rv;
}
