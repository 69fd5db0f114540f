/* SPDX-License-Identifier: Apache-2.0
 * A leader gives leadership to another node: when it stops, when an operator asks for it, when its
 * clock is wrong, when its disk is nearly full or slow, when its state differs from the others',
 * and when a follower has lost its log.
 *
 *   none --begin--> waiting --an heir has the whole log, or HANDOVER_CALM_MS are over--> trying
 *    ^                                                                                     |
 *    '------------- this node does not lead any more, or HANDOVER_MS are over <------------'
 *
 * While it waits, the leader proposes nothing, so that an heir soon has the whole log. Without such
 * an heir the consensus engine would wait for one itself, often in vain, and it does not report
 * when it gives up: so it is asked again every HANDOVER_RETRY_MS. Pure functions of the view.
 */
#ifndef HOLDFAST_LEDGER_NODE_HANDOVER_H
#define HOLDFAST_LEDGER_NODE_HANDOVER_H

#include "ledger/node/view.h"

enum {
    HANDOVER_MS = 5000,
    HANDOVER_CALM_MS = 200,
    HANDOVER_RETRY_MS = 50,
    HANDOVER_LAG = 64,                  /* committed entries that an heir may still lack */
    HANDOVER_LOST_LOG_MS = 2000,        /* a follower that denies its log for so long has lost it */
    HANDOVER_LOST_LOG_EVERY_MS = 15000, /* between two handovers for that reason */
};

struct handover {
    uint64_t until_ms;    /* then it is given up; 0: none is under way */
    uint64_t to;          /* 0: the best heir at each attempt */
    uint64_t calm_ms;     /* nothing is proposed until then */
    uint64_t next_ms;     /* of the next attempt */
    uint64_t lost_log_ms; /* no handover for a lost log before */
};

/* Replaces one that is under way. to: a node with a vote, or 0. */
void handover_begin(struct handover *h, const struct view *v, uint64_t to);
static inline bool handover_under_way(const struct handover *h)
{
    return h->until_ms > 0;
}
/* Nothing new may be proposed. */
bool handover_is_calm(const struct handover *h, const struct view *v);
/* Whether to ask consensus now to transfer leadership to handover_heir(). */
bool handover_due(struct handover *h, const struct view *v);
/* 0: no node is known to be fit, so consensus chooses. */
uint64_t handover_heir(const struct handover *h, const struct view *v);
/* When to call handover_due next; UINT64_MAX: never. */
uint64_t handover_due_ms(const struct handover *h, const struct view *v);

/* Returns whether the node answers, and can take part in an election. */
bool handover_may_inherit(const struct view *v, const struct pump_peer *p);
/* Chooses among such nodes that have stored entry `index`. A quick disk counts most, then free
 * space, then the longer log. Returns NULL if there is none. */
const struct pump_peer *handover_best_heir(const struct view *v, uint64_t index);

/* A follower whose log is gone gets it again only from the next leader: this one's engine takes its
 * answers for old ones. Returns that follower and sets *heir, the node that should lead next (0: no
 * node can); 0: all is well. */
uint64_t handover_lost_log(struct handover *h, const struct view *v, uint64_t *heir);

#endif
