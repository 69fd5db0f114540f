/* SPDX-License-Identifier: Apache-2.0
 * What the next process must know about an edge's calls if that edge dies: a file that it works off
 * (leftover.h). There is one file for each process, mapped into memory, so what was stored in it
 * survives a process that is killed. It does not survive a power cut, and need not: then the ledger
 * keeps the holds as unconfirmed.
 *
 * The file has a place for each hold, a note. Its life:
 *
 *   edge_note_new      before the reserve leaves: a new process would release the hold
 *   edge_note_held     the ledger has answered: the org is known
 *   edge_note_sent     before the first byte leaves for the provider: the cost is unknown
 *   edge_note_cost     something is known of the cost: a new process would settle it so
 *   edge_note_unsent   the call costs nothing: a new process would release the hold
 *   edge_note_drop     the ledger has decided the hold's end
 *
 * These are stores to memory: no system call, no lock, no allocation. The file is allocated in full
 * when it is made, so a full disk cannot stop them.
 *
 * The main thread makes and frees the journal. Each worker has a part of its own. A note belongs to
 * the thread of its part. If a part is full, or there is no journal, edge_note_new gives NULL. All
 * functions accept that NULL: the edge serves all the same, and loses exactness only if it dies.
 *
 * The file holds tokens, which are secrets: nobody but the edge's user may read it.
 */
#ifndef HOLDFAST_EDGE_JOURNAL_JOURNAL_H
#define HOLDFAST_EDGE_JOURNAL_JOURNAL_H

#include "proto/base/conf.h"
#include "proto/message/command.h"

/* Of one worker: 10,000 connections, and settlements that wait for the ledger. 4 MB. */
enum { EDGE_JOURNAL_NOTES = 16384 };

struct edge_journal;
struct edge_journal_part;
struct edge_note;

/* Makes a file in dir with `parts` parts of n_notes notes. Makes dir, too, if only the last part of
 * its path is missing. 0 or a negative errno, with the cause in error; -EPERM: dir belongs to
 * another user, or others may use it. */
__attribute__((warn_unused_result)) int edge_journal_new(struct edge_journal **out, const char *dir,
                                                         unsigned parts, unsigned n_notes,
                                                         char error[BASE_CONF_ERROR]);
/* Deletes the file, unless it still has a note: then the next process works that off. */
void edge_journal_free(struct edge_journal *journal);
struct edge_journal_part *edge_journal_part(struct edge_journal *journal, unsigned i);

/* cred: the key that the hold is made with. NULL: there is no free note, or no part. */
struct edge_note *edge_note_new(struct edge_journal_part *part, const struct proto_uuid *hold,
                                const struct proto_hash *token, const struct proto_hash *cred);
void edge_note_held(struct edge_note *note, const struct proto_uuid *org);
void edge_note_sent(struct edge_note *note);
void edge_note_cost(struct edge_note *note, const struct proto_settle *settle);
void edge_note_unsent(struct edge_note *note);
void edge_note_drop(struct edge_note *note);

#endif
