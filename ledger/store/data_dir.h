/* SPDX-License-Identifier: Apache-2.0
 * A node's directory: DIR/LOCK (locked by one process), DIR/vote, DIR/log, DIR/state. Opening it
 * checks that each part belongs to this node, has a known format and can be read; a refusal says
 * why. A child process reads first, because LMDB may crash on damaged pages: so call it before any
 * thread is started.
 */
#ifndef HOLDFAST_LEDGER_STORE_DATA_DIR_H
#define HOLDFAST_LEDGER_STORE_DATA_DIR_H

#include "ledger/store/log_recovered.h"
#include "ledger/store/log_store.h"
#include "ledger/store/state_store.h"
#include "ledger/store/vote_store.h"

/* For messages about a state that is lost beside a sound log. */
#define DATA_DIR_REBUILD_ADVICE                                                                    \
    "To make the state again from the log without losing a charge, run 'holdfast-ledger rebuild "  \
    "--config FILE' as the node's user"

struct data_dir_config {
    struct log_store_config log;
    struct state_store_config state;
    uint64_t trail_entries; /* newest entries that consensus knows after a start; 0: 4 million. A
                               follower that is further behind must be seeded */
};

struct data_dir {
    int lock_fd;
    struct vote_store *vote;
    struct log_store *log;
    struct state_store *state;
};

/* Makes a new node. DIR is created, or must be empty. conf: the cluster's configuration
 * (configuration_encode), the same for every node of a new cluster; it becomes entry 1 of term 1.
 * conf_len 0: a node that joins a running cluster, and gets its whole log from there. */
__attribute__((warn_unused_result)) int data_dir_create(const char *dir,
                                                        const struct node_identity *id,
                                                        const void *conf, size_t conf_len,
                                                        struct store_why *why);
/* For a caller that fills the directory itself (a restore, a seeding). begin creates DIR, or it
 * must be empty, and locks it. end with rv 0 makes the vote: from then on it is a node's directory.
 * end with another rv deletes what was begun. end returns rv, or its own failure. */
__attribute__((warn_unused_result)) int data_dir_begin(const char *dir, int *lock_fd,
                                                       struct store_why *why);
__attribute__((warn_unused_result)) int data_dir_end(const char *dir, int lock_fd,
                                                     const struct node_identity *id,
                                                     const struct node_vote *vote, int rv,
                                                     struct store_why *why);
/* Moves the file of the store FROM into the folder TO, in one step. That folder stays in its place,
 * so it may be a link or a mount point. No writer may have either store open. */
__attribute__((warn_unused_result)) int data_dir_replace_store(const char *from, const char *to,
                                                               struct store_why *why);
/* As begin, but DIR may hold what a killed caller of this function has left. That is deleted. */
__attribute__((warn_unused_result)) int data_dir_begin_anew(const char *dir, int *lock_fd,
                                                            struct store_why *why);
/* Turns the directory of node `id` into such a leftover, if that node has never been started. Any
 * other directory stays as it is. */
void data_dir_abandon_unused(const char *dir, const struct node_identity *id);
/* As end with rv 0, but a failure deletes nothing, so that the caller can resume later. */
__attribute__((warn_unused_result)) int data_dir_end_or_keep(const char *dir, int lock_fd,
                                                             const struct node_identity *id,
                                                             const struct node_vote *vote,
                                                             struct store_why *why);
/* Locks a directory that was begun and not ended. -EEXIST: it is a node's directory already. */
__attribute__((warn_unused_result)) int data_dir_resume(const char *dir, int *lock_fd,
                                                        struct store_why *why);
void data_dir_release(int lock_fd);

/* Runs job in a child process and returns its result. -EUCLEAN: a damaged page has crashed it. */
typedef int data_dir_job(const char *dir, void *ctx, struct store_why *why);
__attribute__((warn_unused_result)) int data_dir_apart(const char *dir, data_dir_job *job,
                                                       void *ctx, struct store_why *why);

/* -EBUSY: another process uses it. -ENOENT: it is not a node's directory. -EXDEV: it belongs to
 * another cluster or node. -ENOTSUP: a newer version wrote it. -EUCLEAN: it is damaged or
 * incomplete. */
__attribute__((warn_unused_result)) int data_dir_open(struct data_dir *d, const char *dir,
                                                      const struct node_identity *want,
                                                      const struct data_dir_config *config,
                                                      struct store_why *why);
void data_dir_close(struct data_dir *d);

/* What pump_start needs. Close it with log_recovered_close after that. */
__attribute__((warn_unused_result)) int data_dir_recover(struct data_dir *d,
                                                         const struct data_dir_config *config,
                                                         struct log_recovered *out,
                                                         struct store_why *why);

/* ---- for those who work on a stopped directory ---- */
/* Locks DIR. flags: as for files_lock. */
__attribute__((warn_unused_result)) int data_dir_lock(const char *dir, int flags, int *fd,
                                                      struct store_why *why);
/* Reads a little of every part in a child process: a page that crashes LMDB ends only the child. */
__attribute__((warn_unused_result)) int data_dir_probe(const char *dir, struct store_why *why);

#endif
