/* SPDX-License-Identifier: Apache-2.0
 * libraft 0.22.1 (the engine) is safe and live only if its host corrects some of what goes into
 * raft_step and some of what comes out. Each guard below is one correction. Most were found by
 * simulation: pump-sim switches 1 to 9 off one by one, and sees the harm (tests/sim/pump_main.c).
 *
 * Three words:
 *   trail    The engine does not hold the log. It remembers the terms of the newest entries only.
 *            Raft compares terms to find where two logs part; before the trail it cannot.
 *   marker   The index of our last checkpoint, which the engine takes for its last snapshot. It
 *            knows the term of this entry, too.
 *   seeding  A node that is behind the trail is given a copy of another node's state
 *            (ledger/copy). That happens outside of Raft; there are no snapshots in messages.
 */
#ifndef HOLDFAST_LEDGER_RAFT_GUARD_H
#define HOLDFAST_LEDGER_RAFT_GUARD_H

#include "ledger/store/entry.h"

#include <raft.h>

/* A write that was handed to the log and is not reported durable yet. */
struct guard_append {
    uint64_t first, last;
};

/* 1. Replies to an old leader.
 * Engine: it answers an AppendEntries or InstallSnapshot of an older term with its own term, but
 *   leaves last_log_index uninitialised. If the request began before entry 1, or was an
 *   InstallSnapshot, the reply even reads as a success.
 * Harm: the old leader may have been elected again, in the term that the reply names. It then takes
 *   the random number for entries that we hold, and commits what no majority has.
 * Guard: the reply becomes a correct rejection. Returns whether it was changed. */
bool guard_stale_reply(const struct raft_message *request, struct raft_message *reply,
                       uint64_t own_last);
/* With guard 1 off: a number that the uninitialised memory may well hold. Simulator only. */
void guard_stale_reply_undone(const struct raft_message *request, struct raft_message *reply);

/* 2. Order of messages.
 * Engine: it believes every message, also one that the network repeated or delayed.
 * Harm: an old vote or an old success counts a second time.
 * Guard: only a message that is newer than all before it from this sender is accepted.
 *   `incarnation` counts the starts of the sender's process, `sequence` its messages to us.
 *   Returns whether the message is newer. */
bool guard_order(uint64_t *last_incarnation, uint64_t *last_sequence, uint64_t incarnation,
                 uint64_t sequence);

/* 3. Refused pre-votes.
 * Engine: before an election a candidate asks whether it would get votes in the next term. A
 *   refusal repeats the term that the candidate asked for, not our own.
 * Harm: a candidate whose term is too old never learns so and asks in vain for ever. Three healthy
 *   nodes may stay without a leader.
 * Guard: the refusal names our term, if that is higher. */
void guard_pre_vote(struct raft_message *reply, uint64_t own_term);

/* 4. Commit index.
 * Engine: after an AppendEntries that ends before our commit index it may report a lower one.
 * Harm: entries that are committed, and applied, seem not to be.
 * Guard: the highest commit index ever reported counts. Returns it. */
uint64_t guard_commit(uint64_t known, uint64_t reported);

/* 5. Configurations among other entries.
 * Engine: it files every configuration of one AppendEntries under the index of the first entry that
 *   is new here, wherever the configuration stands.
 * Harm: it does not notice when the configuration is committed, or cut off again.
 * Guard: the entries are handed over in pieces. In a piece only the first entry can be a
 *   configuration. Returns the end of the piece that begins at `from`. */
unsigned guard_split(const struct log_entry *entries, unsigned from, unsigned n);

/* 6. Writes that will be overwritten.
 * Engine: once told that an entry is durable, it acknowledges the entry to the leader. From then on
 *   the entry must survive a crash at any moment.
 * Harm: the disk is behind the engine. A new leader may have replaced the entry already; then a
 *   queued write will cut it off. To compare terms is not enough: the same entry may be cut off and
 *   come back while the disk is behind.
 * Guard: a durable write is reported only up to where no queued write begins. `later` is a ring of
 *   `cap` queued writes; n of them, from `head` on, count. Returns the last index to report; if
 *   that is below done.first, there is nothing to report. */
uint64_t guard_persisted(struct guard_append done, const struct guard_append *later, unsigned cap,
                         unsigned head, unsigned n);

/* 7. Followers behind the trail.
 * Engine: if a leader does not know the term of the entry before those that a follower needs, it
 *   sends an InstallSnapshot, and then waits for the follower to acknowledge it.
 * Harm: nobody transfers snapshots here, so the follower hears nothing and starts an election.
 *
 * 7a. Leader: the follower gets an empty AppendEntries at the snapshot's entry instead. */
void guard_heartbeat_for_install(struct raft_message *message, uint64_t commit);

/* 7b. Leader: the follower's log may reach into the trail all the same. It may have been seeded, or
 * hold more than it has acknowledged, or end with entries that nobody else has. The engine does not
 * ask. So another empty AppendEntries goes ahead of that of 7a, at the first entry of the trail. A
 * follower that holds this entry says so, and the engine continues from there. One that rejects it
 * has to be seeded. `heartbeat` becomes that message. Returns false, and leaves it alone, if the
 * trail does not begin before its entry (then it asks the same already), or the term is unknown. */
bool guard_probe_trail(struct raft_message *heartbeat, uint64_t first, uint64_t term);
/* The follower's log may also end just before the trail. That is usual if the leader was seeded in
 * an idle cluster. So the probe carries the trail's first entry, if the leader knows the term of the
 * entry before it. Returns false in the same cases, for that earlier entry. */
bool guard_probe_before_trail(struct raft_message *heartbeat, uint64_t first, uint64_t term_before);

/* 7c. Leader: a follower rejects an entry that it has acknowledged in this term. It answers an old
 * request, sent before it restarted. If the engine is just trying this entry, it steps back below
 * what it counts on the follower, and from then on ignores every success of it. So the rejection
 * becomes a success that says nothing new. (A follower that has really lost the entry goes on
 * rejecting it: pump_peer.denies_ms.) Returns whether the message was changed. */
bool guard_old_rejection(struct raft_message *message, uint64_t match);

/* 8. Entries from before the trail.
 * Engine: it does not know the terms of these entries.
 * Harm: it takes them for new ones and appends them behind its last entry. Or it rejects the
 *   message, because it does not know the entry that they follow.
 * Guard: all entries before the trail are applied here. So the message is shortened to begin after
 *   the last applied entry, which says the same about the rest. The message of an older leader
 *   stays as it is: the engine rejects it at once. Returns false if the message contradicts what is
 *   applied here. */
struct guard_here {
    uint64_t term;   /* our current one */
    uint64_t first;  /* first entry of the trail */
    uint64_t marker; /* index of the marker */
    uint64_t applied, applied_term;
};
bool guard_begin_at_applied(struct raft_append_entries *a, struct log_entry **entries,
                            const struct guard_here *here);

/* 9. Votes of servers that join.
 * Engine: a server grants no vote while its own log says that it has none, or does not name it.
 * Harm: it may have got its vote by an entry that it has not received yet. If the leader dies in
 *   this moment, the others may need just this vote.
 * Guard: the candidate decides whose vote counts, by its log, which must be as new as ours
 *   (Ongaro's thesis, 4.1). So while the engine answers a request for a vote, it is lent a
 *   configuration in which we have one. Returns whether it was; then guard_lent_back has to follow.
 *   Only for a follower. (pump_receive.c also makes the engine forget a leader that is silent:
 *   without a vote it would do so never, and deny its vote to everybody else.) */
enum { GUARD_LENT_MAX = 10 };
struct guard_lent {
    struct raft_server server[GUARD_LENT_MAX];
    struct raft_configuration own;
};
bool guard_lend_vote(struct raft_configuration *conf, raft_id self, struct guard_lent *lent);
void guard_lent_back(struct raft_configuration *conf, const struct guard_lent *lent);

/* 10. Late votes.
 * Engine: it reads a vote by fields that only a candidate has, whatever it is itself. A follower
 *   keeps its leader's address in that memory.
 * Harm: a vote that comes late may raise a follower's term, and so depose a healthy leader. Whether
 *   it does depends on a memory address, so that simulated runs could not be repeated exactly.
 * Guard: a follower ignores votes. Returns whether to ignore the message. */
bool guard_late_vote(const struct raft *raft, const struct raft_message *message);

/* 11. Followers that had nothing to answer.
 * Engine: at each timeout a leader takes a follower for unreachable if it has said nothing since the
 *   timeout before, which may have been for another follower's heartbeat.
 * Harm: the next entry waits for that follower's next heartbeat. With one node down and little load,
 *   a call waits up to heartbeat_ms.
 * Guard: the time in which a follower must have answered covers its last heartbeat. Returns the
 *   start of that time, which the engine is lent for one timeout. */
raft_time guard_contact_since(const struct raft *raft, raft_time now);

/* 12. Followers with a slow disk.
 * Engine: it answers new entries only when they are stored. A leader sends no heartbeat while it
 *   has new entries to send.
 * Harm: if the disks are slow and commands keep coming, the leader hears nobody and steps down.
 *   The same disks then make every election fail.
 * Guard: a follower whose writes queue up, and that has not answered for a heartbeat's time, acts
 *   as if a heartbeat had followed the entries. The engine answers that at once. Returns whether
 *   to do so. */
bool guard_answer_is_due(const struct raft *raft, unsigned writes, uint64_t silent_ms);

/* 13. Two leaders in one term.
 * Engine: it assumes that a leader never gets an AppendEntries of its own term. Raft ensures that
 *   only while no node forgets its vote, as one does that starts from an old copy of its data.
 * Harm: the leader stores the other leader's entries, and writes a follower's fields over its own.
 * Guard: a leader ignores such a message. Returns whether to ignore it. */
bool guard_second_leader(const struct raft *raft, const struct raft_append_entries *request);

#endif
