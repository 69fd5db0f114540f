/* SPDX-License-Identifier: Apache-2.0
 * Raft's promises inside the nodes: what each engine believes is compared with what the disks hold,
 * after each event and for each message. So a fault is found before it does harm. Both simulators
 * call this; it changes nothing.
 */
#ifndef HOLDFAST_TESTS_SIM_ENGINE_H
#define HOLDFAST_TESTS_SIM_ENGINE_H

#include "ledger/raft/notice.h"
#include "ledger/raft/pump.h"

/* One node, as the simulator knows it. */
struct engine_node {
    const struct pump *pump; /* NULL: down */
    uint64_t disk_term, disk_vote;
    uint64_t safe; /* entries 1 .. safe are on disk and survive a power loss at any moment */
    uint64_t last; /* last entry on disk */
    uint64_t held; /* the same; if the disk was lost, the last entry before: it is seeded with it */
    uint64_t forgot; /* last entry before its directory was emptied; late messages may name it */
    /* If its disk was put back: the term and the log that it had. Leaders up to that term may count
     * what it acknowledged before. */
    uint64_t lost_term, lost_last;
    const void *lost_log;
    bool idle;       /* no write is under way */
    uint64_t change; /* newest configuration handed to the log; 0: unknown */
    unsigned voters; /* by that configuration: a bit for each id; 0: unknown */
    const void *log;
    uint64_t (*term_at)(const void *log, uint64_t index); /* index <= safe */
};

struct engine_view {
    struct engine_node node[PUMP_SERVERS_MAX + 1]; /* 1 .. n */
    unsigned n;
    char why[300];
};

/* Stores the reason in `why` and returns false. */
__attribute__((format(printf, 2, 3))) bool engine_broken(struct engine_view *v, const char *format,
                                                         ...);
/* Whether all of this is true; if not, `why` says what is not:
 * - term and vote in memory are those on disk
 * - if no write is under way, the log on disk ends where the engine's ends
 * - entries that an engine calls stored survive a crash; applied <= stored, applied <= committed,
 *   committed <= last
 * - a follower holds, durably, what its leader counts on it, unless it has heard of a newer term
 * - a term has one leader at a time; the configuration in force is the newest in the log */
bool engine_holds(struct engine_view *v);

/* Whether a message may be sent: a vote must be on disk, and so must acknowledged entries. An
 * InstallSnapshot may not, because no node can transfer one. */
bool engine_may_send(struct engine_view *v, unsigned from, const void *head, size_t head_len,
                     const void *body, size_t body_len);
/* The voters of an encoded configuration: a bit for each id. */
unsigned engine_voters(const void *conf, size_t len);
/* A configuration was cut off its log, so that it will return -ERESTART. */
bool engine_restarts(const struct pump *p);
/* The notice in a message. */
bool engine_notice(const void *bytes, size_t len, struct notice *out);
/* Whether a message acknowledges entries; up to which one, and in which term. */
bool engine_success(const void *bytes, size_t len, uint64_t *term, uint64_t *last);
/* A message in a few words, for traces. */
const char *engine_message_text(const void *head, size_t head_len, const void *body,
                                size_t body_len);

#endif
