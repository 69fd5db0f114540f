/* SPDX-License-Identifier: Apache-2.0 */
#include "edge/journal/journal.h"

#include "edge/journal/file.h"
#include "edge/journal/record.h"
#include "proto/base/check.h"
#include "proto/base/log.h"
#include "proto/base/random.h"

#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <stdatomic.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/file.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <unistd.h>

struct edge_note {
    struct journal_record *record;
    struct edge_journal_part *part;
    struct edge_note *next; /* while it is free */
};

struct edge_journal_part {
    struct edge_note *free; /* the one that was used last comes first: few pages are touched */
    struct edge_note *notes;
    bool was_full; /* that was logged; it is done once */
};

struct edge_journal {
    char path[PATH_MAX];
    int fd; /* holds the lock */
    struct journal_head *head;
    size_t bytes;
    unsigned n_parts;
    struct edge_journal_part parts[];
};

/* ---- the file ---- */

static int fail(char *error, int rc, const char *what, const char *path)
{
    snprintf(error, BASE_CONF_ERROR, "%s %.300s: %s", what, path, strerror(-rc));
    return rc;
}

static int check_dir(const char *dir, char *error)
{
    struct stat st;
    if (mkdir(dir, 0700) < 0 && errno != EEXIST)
        return fail(error, -errno, "cannot make the directory", dir);
    if (stat(dir, &st) < 0)
        return fail(error, -errno, "cannot read", dir);
    if (!S_ISDIR(st.st_mode))
        return fail(error, -ENOTDIR, "cannot use", dir);
    if (journal_is_private(&st))
        return 0;
    snprintf(error, BASE_CONF_ERROR,
             "%s must belong to the edge's user, and nobody else may use it (mode 0700)", dir);
    return -EPERM;
}

static int fill(struct edge_journal *j, unsigned records)
{
    struct stat st;
    if (fstat(j->fd, &st) < 0)
        return -errno;
    int rc = -posix_fallocate(j->fd, 0, (off_t)j->bytes);
    if (rc < 0)
        return rc;
    void *map = mmap(NULL, j->bytes, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_POPULATE, j->fd, 0);
    if (map == MAP_FAILED)
        return -errno;
    struct journal_start *start = map;
    start->inode = st.st_ino;
    j->head = &start->head;
    *j->head = (struct journal_head){.format = JOURNAL_FORMAT, .records = records};
    memcpy(j->head->magic, JOURNAL_MAGIC, sizeof j->head->magic);
    journal_boot_id(j->head->boot_id);
    return 0;
}

/* The file gets its name when it is whole and locked, so nobody takes it for one that was left. */
static int make_file(struct edge_journal *j, const char *dir, unsigned records, char *error)
{
    char fresh[PATH_MAX];
    uint64_t number;
    base_random(&number, sizeof number);
    int n = snprintf(fresh, sizeof fresh, "%s/new-%016llx", dir, (unsigned long long)number);
    snprintf(j->path, sizeof j->path, "%s/%016llx" JOURNAL_SUFFIX, dir, (unsigned long long)number);
    if (n >= PATH_MAX - 8)
        return fail(error, -ENAMETOOLONG, "cannot use", dir);
    j->fd = open(fresh, O_RDWR | O_CREAT | O_EXCL | O_CLOEXEC, 0600);
    if (j->fd < 0)
        return fail(error, -errno, "cannot make", fresh);
    int rc = flock(j->fd, LOCK_EX | LOCK_NB) < 0 ? -errno : fill(j, records);
    if (rc == 0 && rename(fresh, j->path) < 0)
        rc = -errno;
    if (rc < 0) {
        unlink(fresh);
        return fail(error, rc, "cannot make a file in", dir);
    }
    return 0;
}

/* ---- the parts ---- */

static int divide(struct edge_journal *j, unsigned n_notes)
{
    struct journal_record *records = (void *)((char *)j->head + JOURNAL_HEAD_BYTES);
    for (unsigned p = 0; p < j->n_parts; p++) {
        struct edge_journal_part *part = &j->parts[p];
        part->notes = calloc(n_notes, sizeof *part->notes);
        if (part->notes == NULL)
            return -ENOMEM;
        for (unsigned i = n_notes; i-- > 0;) {
            struct edge_note *note = &part->notes[i];
            *note = (struct edge_note){records + (size_t)p * n_notes + i, part, part->free};
            part->free = note;
        }
    }
    return 0;
}

static bool is_empty(const struct edge_journal *j)
{
    const struct journal_record *r = (const void *)((const char *)j->head + JOURNAL_HEAD_BYTES);
    for (uint32_t i = 0; i < j->head->records; i++)
        if (r[i].state != JOURNAL_FREE)
            return false;
    return true;
}

static void close_file(struct edge_journal *j)
{
    if (j->head != NULL) {
        if (is_empty(j))
            unlink(j->path);
        munmap(j->head, j->bytes);
    }
    if (j->fd >= 0)
        close(j->fd);
}

int edge_journal_new(struct edge_journal **out, const char *dir, unsigned parts, unsigned n_notes,
                     char error[BASE_CONF_ERROR])
{
    int rc = check_dir(dir, error);
    if (rc < 0)
        return rc;
    struct edge_journal *j = calloc(1, sizeof *j + parts * sizeof *j->parts);
    if (j == NULL)
        return fail(error, -ENOMEM, "cannot use", dir);
    j->fd = -1;
    j->n_parts = parts;
    j->bytes = JOURNAL_HEAD_BYTES + (size_t)parts * n_notes * sizeof(struct journal_record);
    rc = make_file(j, dir, parts * n_notes, error);
    if (rc == 0 && divide(j, n_notes) < 0)
        rc = fail(error, -ENOMEM, "cannot use", dir);
    if (rc < 0) {
        edge_journal_free(j);
        return rc;
    }
    *out = j;
    return 0;
}

void edge_journal_free(struct edge_journal *j)
{
    if (j == NULL)
        return;
    close_file(j);
    for (unsigned p = 0; p < j->n_parts; p++)
        free(j->parts[p].notes);
    free(j);
}

struct edge_journal_part *edge_journal_part(struct edge_journal *j, unsigned i)
{
    CHECK(i < j->n_parts);
    return &j->parts[i];
}

/* ---- notes ---- */

/* Whoever reads the file later sees the stores in this order, because the process that made them is
 * dead by then. So only the compiler must be kept from changing it. */
static struct journal_record *begin(struct edge_note *note)
{
    note->record->check = 0;
    atomic_signal_fence(memory_order_seq_cst);
    return note->record;
}

static void end(struct journal_record *r)
{
    uint64_t check = journal_check(r);
    atomic_signal_fence(memory_order_seq_cst);
    r->check = check;
    atomic_signal_fence(memory_order_seq_cst);
}

static void set_state(struct edge_note *note, enum journal_state state)
{
    if (note == NULL)
        return;
    struct journal_record *r = begin(note);
    r->state = (uint8_t)state;
    end(r);
}

struct edge_note *edge_note_new(struct edge_journal_part *part, const struct proto_uuid *hold,
                                const struct proto_hash *token, const struct proto_hash *cred)
{
    struct edge_note *note = part != NULL ? part->free : NULL;
    if (note == NULL) {
        if (part != NULL && !part->was_full)
            base_log(BASE_LOG_WARN, "journal_full", NULL);
        if (part != NULL)
            part->was_full = true;
        return NULL;
    }
    part->free = note->next;
    struct journal_record *r = begin(note);
    r->state = JOURNAL_UNSENT;
    r->hold = *hold;
    r->token = *token;
    r->cred = *cred;
    end(r);
    return note;
}

void edge_note_held(struct edge_note *note, const struct proto_uuid *org)
{
    if (note == NULL)
        return;
    struct journal_record *r = begin(note);
    r->org = *org;
    memset(&r->cred, 0, sizeof r->cred);
    end(r);
}

void edge_note_sent(struct edge_note *note)
{
    set_state(note, JOURNAL_SENT);
}

void edge_note_unsent(struct edge_note *note)
{
    set_state(note, JOURNAL_UNSENT);
}

void edge_note_cost(struct edge_note *note, const struct proto_settle *settle)
{
    if (note == NULL)
        return;
    struct journal_record *r = begin(note);
    r->state = JOURNAL_COST;
    r->source = settle->source;
    r->class = settle->class;
    r->cost_nanos = settle->cost;
    r->factor_ppm = settle->factor_ppm;
    memset(&r->cred, 0, sizeof r->cred);
    if (settle->option.n > 0)
        memcpy(r->cred.b, settle->option.p, settle->option.n);
    memset(r->units, 0, sizeof r->units);
    for (unsigned i = 0; i < settle->units.n; i++)
        r->units[settle->units.e[i].unit] = settle->units.e[i].n;
    end(r);
}

void edge_note_drop(struct edge_note *note)
{
    if (note == NULL)
        return;
    memset(begin(note), 0, sizeof *note->record); /* it held secrets */
    note->next = note->part->free;
    note->part->free = note;
}
