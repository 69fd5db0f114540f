/* SPDX-License-Identifier: Apache-2.0 */
#include "tools/replay/backup.h"

#include "ledger/copy/state_copy.h"
#include "ledger/store/files.h"

#include <errno.h>
#include <string.h>
#include <unistd.h>

bool replay_is_backup(const char *dir)
{
    char path[PATH_MAX];
    return access(files_path(dir, "MANIFEST", path), F_OK) == 0;
}

static int check_position(struct state_store *state, const char *dir,
                          const struct backup_manifest *m, struct store_why *why)
{
    struct state_reader view;
    struct state_meta at;
    int rv = state_reader_open(&view, state, why);
    if (rv)
        return rv;
    const bool same = state_reader_meta(&view, &at) == 0 && at.applied_index == m->index &&
                      at.applied_term == m->term && at.clock_us == m->clock_us &&
                      memcmp(&at.chain, &m->chain, sizeof m->chain) == 0;
    rv = state_reader_format(&view, why);
    state_reader_close(&view);
    if (rv == 0 && (!same || state_store_records(state) != m->records))
        return store_why_set(why, -EUCLEAN, "%s: the state is not the one in the manifest", dir);
    return rv;
}

int replay_backup_state(struct state_store **out, const char *dir, const struct backup_manifest *m,
                        struct store_why *why)
{
    char path[PATH_MAX];
    int rv = state_copy_check(files_path(dir, "state/data.mdb", path), m->state_bytes,
                              &m->state_sum, why);
    if (rv == -ENOENT)
        return -EUCLEAN;
    if (rv == -EUCLEAN)
        return store_why_set(why, rv, "%s is damaged: its hash is not the one in the manifest",
                             path);
    if (rv == 0)
        rv = state_store_open(out, files_path(dir, "state", path), STATE_STORE_COPY, NULL, why);
    return rv ? rv : check_position(*out, dir, m, why);
}

int replay_backup_log(struct archive **out, const char *dir, const struct backup_manifest *m,
                      struct store_why *why)
{
    char path[PATH_MAX];
    const int rv = archive_open(out, files_path(dir, "log", path), ARCHIVE_READ, why);
    if (rv == -ENOENT)
        return -EUCLEAN;
    if (rv == 0 && !backup_manifest_has_log(m, *out))
        return store_why_set(why, -EUCLEAN,
                             "%s: files are missing, or are not those of the manifest", path);
    return rv;
}
