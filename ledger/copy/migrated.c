/* SPDX-License-Identifier: Apache-2.0 */
#include "ledger/copy/migrated.h"

#include <errno.h>
#include <inttypes.h>

enum { PAGE_ENTRIES = 4096, PAGE_BYTES = 4 << 20 };

uint64_t whole_log_first(const struct whole_log *w)
{
    const uint64_t first = log_store_first(w->log);
    const uint64_t archived = w->archive ? archive_first(w->archive) : 0;
    return archived > 0 && (first == 0 || archived < first) ? archived : first;
}

int whole_log_read(const struct whole_log *w, uint64_t first, uint64_t last, struct log_page *page,
                   struct store_why *why)
{
    const unsigned max = last - first < PAGE_ENTRIES ? (unsigned)(last - first + 1) : PAGE_ENTRIES;
    int got = log_store_read(w->log, first, max, PAGE_BYTES, page, why);
    if (got == 0 && w->archive)
        got = archive_read(w->archive, first, max, PAGE_BYTES, page, why);
    if (got == 0)
        return store_why_set(why, -ERANGE, "entry %" PRIu64 " is not in the log%s", first,
                             w->archive ? ", nor in the archive" : "");
    return got < 0 ? got : 0;
}

int whole_log_each(const struct whole_log *w, uint64_t first, uint64_t last, whole_log_visit *visit,
                   void *ctx, struct store_why *why)
{
    struct log_page page;
    int rv = 0;
    log_page_init(&page);
    for (uint64_t at = first; rv == 0 && at <= last; at += page.n) {
        rv = whole_log_read(w, at, last, &page, why);
        for (unsigned i = 0; rv == 0 && i < page.n; i++)
            rv = visit(ctx, &page.entries[i], why);
    }
    log_page_close(&page);
    return rv < 0 ? rv : 0;
}

/* 1: later entries have nothing to add. A leader logs only commands that it can decode, and
 * org_create of b675346 has fewer fields than any later one. */
static int look_at(void *ctx, const struct log_entry *e, struct store_why *why)
{
    struct migrated *out = ctx;
    struct proto_batch b;
    struct proto_str bytes;
    struct proto_command command;
    (void)why;
    if (e->kind != ENTRY_COMMAND || !proto_batch_open(&b, e->data, e->len))
        return 0;
    if (b.header.machine == CORE_MIGRATION_MACHINE) {
        if (!core_migration_read(e->data, e->len, &out->migration))
            out->migration = (struct core_migration){0};
        return 1;
    }
    while (!out->began_old && b.left > 0 && proto_batch_next(&b, &bytes)) {
        if (proto_command_kind(bytes.p, bytes.n) != PROTO_CMD_org_create)
            continue;
        if (proto_command_get(bytes.p, bytes.n, &command, NULL))
            return 1;
        out->began_old = true;
    }
    return 0;
}

int migrated_find(const struct whole_log *w, struct migrated *out, struct store_why *why)
{
    const uint64_t first = whole_log_first(w);
    *out = (struct migrated){0};
    return first > 0 ? whole_log_each(w, first, log_store_last(w->log), look_at, out, why) : 0;
}

bool migrated_ends_log(struct log_store *log, struct core_position *old)
{
    struct log_page page;
    struct proto_batch b;
    struct store_why ignored; /* those who execute the log name the damage */
    log_page_init(&page);
    const bool ends =
        log_store_read(log, log_store_last(log), 1, PAGE_BYTES, &page, &ignored) > 0 &&
        page.entries->kind == ENTRY_COMMAND &&
        proto_batch_open(&b, page.entries->data, page.entries->len) &&
        b.header.machine == CORE_MIGRATION_MACHINE;
    if (ends)
        *old = (struct core_position){b.header.check_index, page.entries->term, b.header.stamp_us,
                                      b.header.check_chain};
    log_page_close(&page);
    return ends;
}
