/* SPDX-License-Identifier: Apache-2.0 */
#include "ledger/copy/history_sources.h"

#include "ledger/copy/seed_run.h"
#include "ledger/store/archive_history.h"
#include "ledger/store/crash_mark.h"
#include "ledger/store/files.h"
#include "ledger/store/log_kept.h"

#include <errno.h>
#include <inttypes.h>
#include <string.h>
#include <sys/param.h>

enum { ONE_ENTRY = 0 }; /* An answer ends with the entry that reaches the wanted bytes. */
enum { LOCAL_ENTRIES = 4096, LOCAL_BYTES = 1 << 20 }; /* of one read from a file */

/* A node refuses a whole answer for one damaged entry. Shorter answers give those before it. */
static const uint32_t answer_bytes[] = {SEED_CHUNK_MAX, SEED_CHUNK_MAX / 64, ONE_ENTRY};

/* The question names no asker, or the other node would report this one as being seeded.
 * -EIO: the node has answered that it cannot do it. */
static int ask(const struct history_sources *s, uint64_t node, struct proto_seed_ask question,
               struct proto_seed_answer *a, struct store_why *why)
{
    const struct node_identity nobody = {s->config->id.cluster, s->config->id.group, 0};
    *a = (struct proto_seed_answer){0};
    const int rv = seed_ask(&s->config->link, &nobody, node, &question, a, why);
    if (rv && a->code == SEED_FAILED)
        return -EIO;
    return rv;
}

static struct proto_seed_ask entries_from(uint64_t first, uint32_t max_bytes)
{
    return (struct proto_seed_ask){.kind = SEED_ENTRIES, .at = first, .max = max_bytes};
}

/* Finds the node's first entry by bisection. Returns 0 if the node does not answer. */
static uint64_t find_first(struct history_sources *s, uint64_t node)
{
    struct proto_seed_answer a;
    struct store_why why;
    if (ask(s, node, (struct proto_seed_ask){.kind = SEED_HELLO}, &a, &s->silence) != 0)
        return 0;
    if (a.commit < s->end) {
        (void)store_why_set(&s->silence, -EAGAIN, "node %" PRIu64 " is behind", node);
        return 0;
    }
    uint64_t lacks = 0, has = s->end + 1;
    for (uint64_t at = s->end; at > lacks; at = lacks + (has - lacks) / 2) {
        const int rv = ask(s, node, entries_from(at, ONE_ENTRY), &a, &why);
        if (rv == -ESTALE || (rv == 0 && a.count == 0)) {
            lacks = at;
        } else if (rv == 0 || rv == -EIO) {
            has = at;
        } else {
            s->silence = why;
            return 0;
        }
    }
    return has;
}

/* Compares the first entries that both have. A batch names its leader's chain, so this tells another
 * history apart even if nothing can be executed. An entry that cannot be read decides nothing. */
static bool contradicts_log(struct archive *a, struct log_store *log)
{
    struct log_page theirs = {0}, ours = {0};
    struct store_why ignored;
    const uint64_t first = MAX(log_store_first(log), archive_first(a));
    const int n_theirs = archive_read(a, first, LOCAL_ENTRIES, LOCAL_BYTES, &theirs, &ignored);
    const int n_ours = log_store_read(log, first, LOCAL_ENTRIES, LOCAL_BYTES, &ours, &ignored);
    bool differs = false;
    for (int i = 0; !differs && i < MIN(n_theirs, n_ours); i++) {
        const struct log_entry *x = &theirs.entries[i], *y = &ours.entries[i];
        differs = x->term != y->term || x->len != y->len ||
                  (x->len > 0 && memcmp(x->data, y->data, x->len) != 0);
    }
    log_page_close(&theirs);
    log_page_close(&ours);
    return differs;
}

void history_sources_compare(struct history_sources *s, struct log_store *log)
{
    for (unsigned i = 0; i < HISTORY_LOCAL_SOURCES; i++) {
        if (s->local[i] && contradicts_log(s->local[i], log)) {
            archive_close(s->local[i]);
            s->local[i] = NULL;
        }
    }
}

static struct archive *open_backup(const char *backup)
{
    char path[PATH_MAX];
    struct archive *log = NULL;
    struct store_why ignored;
    if (!backup || archive_open(&log, files_path(backup, "log", path), ARCHIVE_READ, &ignored) != 0)
        return NULL;
    return log;
}

/* Files that cannot be opened, or are of another history, are no source. The daily job reports them. */
static void open_local(struct history_sources *s)
{
    const struct history_config *c = s->config;
    struct store_why ignored;
    s->local[0] = open_backup(c->backup);
    s->local[1] = open_backup(c->older_backup);
    if (c->archive &&
        archive_history_of(&s->local[2], c->archive, &c->id.cluster, c->log, &ignored) != 0)
        s->local[2] = NULL;
    history_sources_compare(s, c->log);
}

/* Release 0.23.0 leaves such a segment if its sources began in the middle of it. */
static void open_overlap(struct history_sources *s)
{
    char dir[PATH_MAX];
    struct log_kept kept = {0};
    struct store_why ignored;
    const struct log_range from_gap = {s->config->gap, UINT64_MAX};
    crash_mark_begin("log");
    (void)!log_kept_list(&kept, files_path(s->config->data, "log", dir), from_gap, &ignored);
    for (unsigned i = 0; i < kept.n; i++)
        if (kept.segment[i].first <= s->end && s->end < kept.segment[i].last)
            (void)!log_kept_open(&s->overlap, dir, kept.segment[i].first, &ignored);
    crash_mark_end();
    log_kept_close(&kept);
}

static bool has_entries(const struct archive *a, uint64_t first, uint64_t last)
{
    return a && archive_first(a) <= first && last <= archive_last(a);
}

/* A local source counts only if it leads to the range's end, or to another source that does. */
uint64_t history_sources_reach(const struct history_sources *s, struct log_range range)
{
    uint64_t oldest = range.last + 1;
    for (unsigned i = 0; i < s->config->n_others; i++)
        if (s->first[i] > 0)
            oldest = MIN(oldest, s->first[i]);
    if (s->overlap)
        oldest = MIN(oldest, log_store_first(s->overlap));
    for (unsigned turn = 0; turn < HISTORY_LOCAL_SOURCES * HISTORY_LOCAL_SOURCES; turn++) {
        const struct archive *a = s->local[turn % HISTORY_LOCAL_SOURCES];
        if (oldest > 1 && has_entries(a, oldest - 1, oldest - 1))
            oldest = archive_first(a);
    }
    return MAX(oldest, range.first);
}

void history_sources_open(struct history_sources *s, const struct history_config *config,
                          uint64_t end)
{
    *s = (struct history_sources){.config = config, .end = end};
    for (unsigned i = 0; i < config->n_others; i++)
        s->first[i] = find_first(s, config->others[i]);
    open_local(s);
    if (config->adopts_kept)
        open_overlap(s);
}

struct archive *history_sources_start(const struct history_sources *s, uint64_t last)
{
    for (unsigned i = 0; i < HISTORY_LOCAL_SOURCES; i++)
        if (has_entries(s->local[i], 1, last))
            return s->local[i];
    return NULL;
}

void history_sources_close(struct history_sources *s)
{
    log_page_close(&s->page);
    log_store_close(s->overlap);
    for (unsigned i = 0; i < HISTORY_LOCAL_SOURCES; i++)
        archive_close(s->local[i]);
}

static bool has_rising_terms(const struct log_page *page, uint64_t term)
{
    for (unsigned i = 0; i < page->n; i++) {
        if (page->entries[i].term < term)
            return false;
        term = page->entries[i].term;
    }
    return true;
}

static bool read_overlap(struct history_sources *s, struct log_range range, uint64_t term,
                         struct store_why *why)
{
    const unsigned max = (unsigned)MIN(range.last - range.first + 1, LOCAL_ENTRIES);
    if (!s->overlap)
        return false;
    crash_mark_begin("log");
    const int got = log_store_read(s->overlap, range.first, max, LOCAL_BYTES, &s->page, why);
    crash_mark_end();
    return got > 0 && has_rising_terms(&s->page, term);
}

static bool read_local(struct history_sources *s, struct archive *a, struct log_range range,
                       uint64_t term, struct store_why *why)
{
    const uint64_t first = range.first;
    const unsigned max = (unsigned)MIN(range.last - first + 1, LOCAL_ENTRIES);
    if (!has_entries(a, first, first) ||
        archive_read(a, first, max, LOCAL_BYTES, &s->page, why) <= 0)
        return false;
    return has_rising_terms(&s->page, term);
}

static int read_from(struct history_sources *s, unsigned i, struct proto_seed_ask question,
                     uint64_t term, struct store_why *why)
{
    const uint64_t node = s->config->others[i];
    struct proto_seed_answer a;
    int rv = ask(s, node, question, &a, why);
    if (rv == -EAGAIN)
        s->first[i] = 0; /* Each further question would wait for its timeout. */
    if (rv == 0)
        rv = seed_read_entries(&a, question.at, term, &s->page, why);
    return rv;
}

int history_sources_read(struct history_sources *s, struct log_range range, uint64_t term,
                         struct store_why *why)
{
    const uint64_t first = range.first;
    struct store_why cause = s->silence;
    if (read_overlap(s, range, term, &cause))
        return 0;
    for (unsigned i = 0; i < HISTORY_LOCAL_SOURCES; i++)
        if (read_local(s, s->local[i], range, term, &cause))
            return 0;
    for (size_t k = 0; k < sizeof answer_bytes / sizeof *answer_bytes; k++) {
        for (unsigned i = 0; i < s->config->n_others; i++) {
            if (s->first[i] == 0 || s->first[i] > first)
                continue;
            if (read_from(s, i, entries_from(first, answer_bytes[k]), term, &cause) != 0)
                continue;
            s->page.n = (unsigned)MIN(s->page.n, range.last - first + 1);
            return 0;
        }
    }
    return store_why_set(why, -EAGAIN, "no node gives entry %" PRIu64 ": %s", first, cause.text);
}
