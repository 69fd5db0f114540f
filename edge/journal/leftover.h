/* SPDX-License-Identifier: Apache-2.0
 * The journal files of edges that have died, and what is to be done about the holds in them. A file
 * belongs to a running process as long as that holds its lock, so only files whose lock is free are
 * read here, and they stay locked until they are freed.
 *
 *   nothing was sent                    release the hold
 *   something is known of the cost      settle it: by the provider's report, or by an estimate
 *   sent, and nothing is known          leave it: the ledger keeps it as unconfirmed
 *   the record is torn                  the same
 *   the machine was started since       the same, for the whole file: what a power cut leaves of a
 *                                       file may be older than what has happened
 */
#ifndef HOLDFAST_EDGE_JOURNAL_LEFTOVER_H
#define HOLDFAST_EDGE_JOURNAL_LEFTOVER_H

#include "proto/base/conf.h"
#include "proto/message/command.h"

struct edge_leftover {
    struct edge_leftover *next;
    char *path;
    bool same_boot;
    bool is_copy; /* An edge has written another file, from which this one was copied. */
    uint32_t n_records;
    struct journal_record *records;
    int fd; /* holds the lock */
};

enum edge_leftover_kind {
    EDGE_LEFTOVER_NOTHING, /* no hold is noted */
    EDGE_LEFTOVER_RELEASE,
    EDGE_LEFTOVER_SETTLE,
    EDGE_LEFTOVER_UNCONFIRMED,
    EDGE_LEFTOVER_TORN,
    EDGE_LEFTOVER_KINDS,
};

/* Locks and reads one file. 0 or a negative errno, with the cause in error: -EBUSY, its process
 * runs; -EPERM, others than its owner may use it, or it is somebody else's; -EINVAL, it is no
 * journal. */
__attribute__((warn_unused_result)) int
edge_leftover_open(struct edge_leftover **out, const char *path, char error[BASE_CONF_ERROR]);
/* The same for all journals in a directory. Logs and skips those that cannot be read, and copies. */
struct edge_leftover *edge_leftover_find(const char *dir);
/* What is to be done about record i. For RELEASE and SETTLE, command has the command but for its
 * id. If head.org is none, cred is the key that the hold was made with. Its texts are views of the
 * leftover. */
enum edge_leftover_kind edge_leftover_read(const struct edge_leftover *leftover, uint32_t i,
                                           struct proto_command *command, struct proto_hash *cred);
void edge_leftover_delete(const struct edge_leftover *leftover); /* the file */
void edge_leftover_free(struct edge_leftover *leftover);         /* one, and its lock */

#endif
