/* SPDX-License-Identifier: Apache-2.0 */
#include "ledger/store/archive_mark.h"

#include "ledger/store/archive_history.h"
#include "ledger/store/files.h"
#include "proto/message/archive.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

enum { LINE_BYTES = PATH_MAX + 32 };

/* Returns 0 if there is no mark for this directory. */
static uint64_t read_mark(const char *data, const char *dir)
{
    char line[LINE_BYTES], *rest;
    if (files_read_line(data, ARCHIVE_MARK_FILE, line, sizeof line) != 0)
        return 0;
    const uint64_t first = strtoull(line, &rest, 10);
    if (rest[0] != ' ' || strcmp(rest + 1, dir) != 0)
        return 0;
    return first;
}

int archive_mark_note(const char *data, const char *dir, uint64_t first, struct store_why *why)
{
    char line[LINE_BYTES];
    const uint64_t marked = read_mark(data, dir);
    if (first == 0 || (marked > 0 && marked <= first))
        return 0;
    (void)snprintf(line, sizeof line, "%" PRIu64 " %s\n", first, dir);
    return files_write_text(data, ARCHIVE_MARK_FILE, line, why);
}

/* The archive may still have all that is older than the log, in the folders of other clusters. */
static uint64_t first_missing(const char *dir, const struct proto_uuid *cluster,
                              struct log_store *log, uint64_t marked)
{
    struct archive *older;
    struct store_why ignored;
    uint64_t missing = marked;
    if (archive_history_of(&older, dir, cluster, log, &ignored) != 0)
        return marked;
    if (archive_files(older) > 0 && archive_first(older) <= marked)
        missing = log_store_first(log);
    archive_close(older);
    return missing;
}

bool archive_mark_finds_loss(const char *data, const char *dir, const struct proto_uuid *cluster,
                             uint64_t first, struct log_store *log, struct store_why *loss)
{
    const uint64_t marked = read_mark(data, dir);
    if (first == 0)
        first = log_store_first(log);
    if (marked == 0 || first <= marked)
        return false;
    (void)store_why_set(loss, 0, "the entries %" PRIu64 " to %" PRIu64 " are missing in %s",
                        first_missing(dir, cluster, log, marked), first - 1, dir);
    return true;
}
