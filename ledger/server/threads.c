/* SPDX-License-Identifier: Apache-2.0
 * The threads that write the log, checkpoints and the archive. They report to the loop by its
 * mailbox: the callbacks here run on those threads.
 */
#include "ledger/server/server_state.h"

#include "proto/base/log.h"
#include "proto/wire/level.h"

/* ---- log and checkpoints ---- */

static void on_persisted(void *ctx, uint64_t first, uint64_t last)
{
    struct server *s = ctx;
    (void)mailbox_post(s->mailbox,
                       &(struct mailbox_event){.kind = MAILBOX_PERSISTED, .a = first, .b = last});
}

static void on_checkpoint_begins(void *ctx)
{
    struct server *s = ctx;
    server_save_witness(s);
    if (s->usage)
        usage_keeper_save(s->usage);
}

/* The state is never ahead of the segments, so readers of both need no write-ahead file. */
static int fold_log(void *ctx, uint64_t index, struct store_why *why)
{
    struct server *s = ctx;
    const int rv = log_thread_fold(s->log, index);
    if (rv)
        return store_why_set(why, rv, "no checkpoint is written, because the log has failed");
    return 0;
}

/* Older programs would miss the entries in the write-ahead file. They refuse a directory only once
 * its durable state has the level. */
static void allow_write_ahead(struct server *s)
{
    if (s->checkpoint_level >= PROTO_LEVEL_WRITE_AHEAD)
        log_store_write_ahead(s->dir.log, s->checkpoint_level);
}

static void on_checkpoint_done(void *ctx, uint64_t index, uint64_t nanos)
{
    struct server *s = ctx;
    allow_write_ahead(s);
    (void)mailbox_post(s->mailbox,
                       &(struct mailbox_event){.kind = MAILBOX_CHECKPOINT, .a = index, .b = nanos});
}

static void on_fatal(void *ctx, int rv, const char *why)
{
    struct server *s = ctx;
    mailbox_fatal(s->mailbox, rv, why);
}

static void on_trimmed(void *ctx, uint64_t first, const char *why)
{
    (void)ctx;
    if (why)
        base_log(BASE_LOG_WARN, "the log could not be trimmed", BASE_S("cause", why), NULL);
    else
        base_log(BASE_LOG_INFO, "log trimmed", BASE_I("first", first), NULL);
}

/* ---- archive and retention ---- */

static void on_wanted(void *ctx, uint64_t first)
{
    struct server *s = ctx;
    (void)mailbox_post(s->mailbox, &(struct mailbox_event){.kind = MAILBOX_WANTED, .a = first});
}

static void on_archived(void *ctx, uint64_t first, uint64_t last)
{
    (void)ctx;
    base_log(BASE_LOG_INFO, "log archived", BASE_I("first", first), BASE_I("last", last), NULL);
}

static void on_archive_rewritten(void *ctx, const char *damage)
{
    (void)ctx;
    base_log(BASE_LOG_WARN, "archive_file_rewritten", BASE_S("cause", damage), NULL);
}

static void on_archive_failed(void *ctx, const char *why)
{
    (void)ctx;
    base_log(BASE_LOG_ERROR, "the log cannot be archived", BASE_S("cause", why), NULL);
}

static int open_archiver(struct server *s)
{
    const struct node_config *c = s->node.config;
    const struct archive_thread_config config = {.archive = c->archive,
                                                 .data = c->data,
                                                 .owner = {c->cluster.uuid, c->cluster.group},
                                                 .keep_bytes = c->keep_bytes,
                                                 .keep_s = c->keep_s,
                                                 .trim_unarchived = c->trim_unarchived,
                                                 .paused = s->history.pending,
                                                 .ctx = s,
                                                 .on_wanted = on_wanted,
                                                 .on_archived = on_archived,
                                                 .on_rewritten = on_archive_rewritten,
                                                 .on_failed = on_archive_failed};
    if (!c->archive && !c->trim_unarchived)
        return 0;
    int rv = archive_thread_start(&s->archiver, s->dir.log, &config);
    if (rv == 0)
        archive_thread_applied(s->archiver, s->node.checkpoint.index);
    return rv;
}

/* ---- all of them ---- */

int server_open_threads(struct server *s)
{
    const struct log_thread_calls log = {
        .ctx = s, .on_persisted = on_persisted, .on_fatal = on_fatal, .on_trimmed = on_trimmed};
    const struct checkpoint_thread_calls checkpoints = {.ctx = s,
                                                        .on_begin = on_checkpoint_begins,
                                                        .prepare = fold_log,
                                                        .on_done = on_checkpoint_done,
                                                        .on_fatal = on_fatal,
                                                        .sweep = &checkpoint_sweep};
    s->checkpoint_level = core_machine_level(s->node.machine); /* Nothing is applied yet. */
    allow_write_ahead(s);
    server_open_usage(s);
    history_thread_init(&s->history, &s->node, s->dir.log);
    if (log_thread_start(&s->log, s->dir.log, &log) != 0 ||
        checkpoint_thread_start(&s->checkpointer, s->dir.state, &checkpoints) != 0 ||
        open_archiver(s) != 0)
        return node_fail(&s->node, NODE_EXIT_FATAL, "threads", "cannot be started");
    return 0;
}

/* The archiver reads the log; the log thread writes entries that belong to the node. */
void server_close_threads(struct server *s)
{
    history_thread_stop(&s->history);
    usage_repair_stop(&s->repair);
    archive_thread_stop(s->archiver);
    if (s->checkpointer) /* It may wait for the log thread. */
        checkpoint_thread_stop(s->checkpointer);
    if (s->log)
        log_thread_stop(s->log);
    usage_keeper_stop(s->usage);
    key_members_close(&s->key_members);
}
