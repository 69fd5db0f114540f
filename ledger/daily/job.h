/* SPDX-License-Identifier: Apache-2.0
 * One run of the daily job. It backs the node up, audits that backup from the last good one, and
 * deletes what is no longer needed. It may be killed at any point, because each step ends with a
 * rename in the node's folder for backups:
 *
 *   NAME.unaudited.partial ─► NAME.unaudited ─► NAME ─► NAME.deleting
 *                                   └─► NAME.drift, which only the operator deletes
 *
 * NAME is the time and the end of the cluster's UUID. The job touches no other name.
 *
 * A good backup is deleted only when a newer one has passed its audit and no log entry would be
 * lost, so the last one before a gap stays. An unaudited backup is deleted when a run needs its
 * space, unless it is the only copy of an entry.
 */
#ifndef HOLDFAST_LEDGER_DAILY_JOB_H
#define HOLDFAST_LEDGER_DAILY_JOB_H

#include "ledger/copy/backup.h"
#include "ledger/daily/record.h"

#define DAILY_UNAUDITED ".unaudited"
#define DAILY_REPORT "AUDIT.json" /* in a backup: what holdfast-replay printed */

enum {
    DAILY_FOLDER_MAX = DAILY_PATH_MAX - 128,
    DAILY_STARTS = 2,      /* An audit tries so many earlier backups as its start. */
    DAILY_REREAD_MB = 512, /* in a run: of shared files, of the archive, and of the node's log */
    DAILY_AUDIT_MEMORY_MB = 64,
};

struct daily_backup {
    char path[DAILY_PATH_MAX];
    struct backup_manifest m;
};

struct daily_job {
    const struct node_config *config;
    char folder[DAILY_FOLDER_MAX];
    bool clears_drift;
    bool accepts_gap; /* The operator has just accepted a gap in the node's log. */
    bool has_gap;     /* That log has a gap which the operator has not accepted. */
    struct daily_record record;
    struct archive *archive;                   /* of the node; NULL: none that can be read */
    struct daily_backup earlier[DAILY_STARTS]; /* good backups, the last one first */
    unsigned n_earlier;
    unsigned kept; /* This one of them stays beside the new backup. */
    struct backup_shared shared;
    uint64_t log_bytes; /* at most so much of the log is written */
    struct daily_backup fresh;
    struct daily_backup fork; /* the newest one that this run has found */
    struct store_why flaw;    /* "": none was found */
};

/* job.c. It runs all steps, and writes their outcome to the record. The caller has the lock. */
void daily_job_run(struct daily_job *j);

/* folder.c */
/* Makes the folder if it is missing, checks that it is writable, and removes leftovers. */
int daily_folder_open(const struct daily_job *j, struct store_why *why);
void daily_folder_clean(const struct daily_job *j);
/* A folder for temporary files, which daily_folder_clean() removes. */
const char *daily_folder_scratch(const struct daily_job *j, char out[PATH_MAX]);
/* Fills j->earlier, and chooses the path of j->fresh. */
void daily_folder_read(struct daily_job *j);
/* Gives j->fresh this suffix in place of DAILY_UNAUDITED. */
int daily_folder_rename(struct daily_job *j, const char *suffix, struct store_why *why);
/* Deletes the backups with this suffix that j->fresh has made needless. */
void daily_folder_prune(const struct daily_job *j, const char *suffix);
/* Deletes an unaudited backup if that lets the run fit, and if all its entries have another copy.
 * Returns whether it did. The caller holds the log against trimming. */
bool daily_folder_make_room(const struct daily_job *j);

/* Calls `visit` for each of the node's backups in the folder, whatever its name. */
void daily_folder_visit(struct daily_job *j,
                        void (*visit)(struct daily_job *j, const struct daily_backup *b));

/* forks.c. Call it when j->fresh is taken. It sets j->record.fork, and takes backups that the log
 * does not continue out of j->earlier. */
void daily_forks_find(struct daily_job *j);

/* log_copies.c */
enum daily_descent { DAILY_CONTINUED, DAILY_FORKED, DAILY_UNDECIDED };
/* Tells whether the node's log continues the backup. Call it when j->fresh is taken. */
enum daily_descent daily_log_descent(const struct daily_job *j, const struct daily_backup *b);
/* Reads the whole log of j->fresh. -EUCLEAN: a file is damaged. The next run then rereads that file
 * first, and so does not share it. */
int daily_log_reread(struct daily_job *j, struct store_why *why);
/* Reads the next files of the archive, and notes damage in the record and in j->flaw. The next run
 * begins with a damaged file, so the finding stands until that file is replaced or gone. */
void daily_log_reread_archive(struct daily_job *j);
/* Sets j->archive, j->shared and j->log_bytes. It tries a hard link in the folder `scratch`. The
 * caller holds the log against trimming. */
int daily_log_plan(struct daily_job *j, const char *scratch, struct store_why *why);
/* Returns whether j->fresh and the archive together have all entries from `first` on. It reads
 * those of the archive, and notes damage as daily_log_reread_archive does. */
bool daily_log_reaches(struct daily_job *j, uint64_t first);
/* Returns whether each entry of the backup has another copy there. */
bool daily_log_is_copied(const struct daily_job *j, const struct daily_backup *old);
/* The same before j->fresh is taken: the copies are in the node's log, in the archive, or in the
 * good backup that daily_log_plan has chosen to continue. */
bool daily_log_is_at_hand(const struct daily_job *j, const struct daily_backup *old);

/* own_log.c. Call it when j->fresh is taken. It reads the next portion of the node's log, and marks
 * damage. -EUCLEAN: the log is damaged. */
int daily_own_log_check(struct daily_job *j, struct store_why *why);

/* room.c. Both return -ENOSPC if the run is to be skipped. `replaced` is the path of a backup
 * that would be deleted first, or NULL. */
int daily_room_check(const struct daily_job *j, const char *replaced, struct store_why *why);
/* Returns whether the operator copies the backups, or both the folder and the last good backup
 * exist on another file system than the ledger. */
bool daily_room_is_off_disk(const struct daily_job *j);
/* Call this repeatedly during a run. *most_free begins as 0. */
int daily_room_watch(const struct node_config *config, uint64_t *most_free, struct store_why *why);

/* audit.c */
struct daily_audit {
    char digest[DAILY_DIGEST_MAX];
    int64_t assumed; /* These two are as in struct daily_record. */
    bool accepted;
};
/* Audits j->fresh. -EBADMSG: it has found drift. */
int daily_audit(struct daily_job *j, struct daily_audit *out, struct store_why *why);

#endif
