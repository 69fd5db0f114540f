/* SPDX-License-Identifier: Apache-2.0
 * DATA/DAILY, a JSON object with the outcome of the daily job. The job writes it, and the node reads
 * it. It lies apart from the backups, so that its digest can expose a changed backup. A restored or
 * seeded directory begins without it.
 */
#ifndef HOLDFAST_LEDGER_DAILY_RECORD_H
#define HOLDFAST_LEDGER_DAILY_RECORD_H

#include "ledger/node/config.h"
#include "ledger/store/why.h"
#include "proto/message/daily.h"

enum { DAILY_PATH_MAX = 1024, DAILY_DIGEST_MAX = 96 };

struct daily_record {
    enum daily_state state;
    struct store_why problem;
    int64_t due_us, began_us; /* of the next run; of the last attempt */
    bool running;             /* That attempt has not recorded its end. */
    bool chosen_folder;       /* as daily_is_chosen_folder says of the present settings */
    bool off_disk;            /* as daily_room_is_off_disk says */
    /* The last good backup. */
    char backup[DAILY_PATH_MAX], digest[DAILY_DIGEST_MAX];
    int64_t backup_us, audited_us, index;
    int64_t assumed;          /* The audits took the state at this entry on trust; 0: none. */
    bool accepted;            /* The operator chose that entry, so no audit goes back before it. */
    int64_t verified;         /* The rereading of shared log files goes on after this entry. */
    int64_t archive_verified; /* The same for the archive. */
    int64_t log_verified;     /* The same for the node's log. */
    struct store_why archive_damage, archive_loss; /* what the last reading of it has found */
    struct store_why drift;                        /* the first finding that nobody has cleared */
    char fork[DAILY_PATH_MAX]; /* the newest backup that the log does not continue; "": none */
    /* The last good backup before an open gap in the log. The node may repair the log from it. */
    char before_gap[DAILY_PATH_MAX];
};

/* Returns whether a folder for backups is not beside the node's data, where `setup` puts it. */
bool daily_is_chosen_folder(const struct node_config *config, const char *folder);
/* Without a record of this cluster, *out is all zero and the result is -ENOENT. Any other error means
 * that the file cannot be read. */
int daily_record_read(const struct node_config *config, struct daily_record *out);
__attribute__((warn_unused_result)) int daily_record_write(const struct node_config *config,
                                                           const struct daily_record *r,
                                                           struct store_why *why);
/* Returns the record as JSON, which the caller frees. */
char *daily_record_json(const struct node_config *config, const struct daily_record *r);

#endif
