/* SPDX-License-Identifier: Apache-2.0
 * A node's disk is copied, and later put back to that copy (ledger/raft/gone_back.h).
 *
 * Nothing can be promised if the node first meets nodes that know nothing of its loss. So it is kept
 * apart until a message shows the loss. If none comes, it gets its true disk again, as if it had only
 * been down. From the first such message on, every promise must hold, under all other faults.
 */
#include "tests/sim/world.h"

#include "tests/sim/engine.h"

#include <inttypes.h>

enum { WITNESS_MS = 1500, LOOK_MS = 20 };

static struct sim_disk copy_of(const struct sim_node *n)
{
    return (struct sim_disk){.term = n->term,
                             .vote = n->vote,
                             .incarnation = n->incarnation,
                             .last = n->last,
                             .log = sim_copy(n->w, n->log, (n->last + 1) * sizeof *n->log),
                             .durable = n->durable,
                             .witness = n->witness};
}

static void put_in(struct sim_node *n, const struct sim_disk *d)
{
    n->term = d->term;
    n->vote = d->vote;
    n->incarnation = d->incarnation;
    n->last = d->last;
    memcpy(n->log, d->log, (d->last + 1) * sizeof *n->log);
    n->durable = n->seen = d->durable;
    n->witness = d->witness;
    replica_start(n);
}

static void again_in(struct sim_world *w, uint64_t ms)
{
    sim_put(&w->events, w->now_ms + ms, SIM_ROLLBACK, 0, 0, NULL);
}

bool rollback_isolates(const struct sim_node *n)
{
    return n->w->rollback.step == SIM_PUT_BACK && n->w->rollback.node == n;
}

bool rollback_shown_by(const struct sim_node *n, const void *message, size_t len)
{
    struct notice notice;
    if (!engine_notice(message, len, &notice))
        return false;
    for (unsigned i = 0; i < notice.memory.witness.n; i++) {
        const struct witness_row *r = &notice.memory.witness.row[i];
        if (r->id == (uint64_t)n->id && (r->term > n->term || r->held > n->last))
            return true;
    }
    return false;
}

void rollback_marked(struct sim_node *n)
{
    if (!n->replaced)
        sim_fail(n->w, "GONE BACK: n%d believes it, but it has always had its disk", n->id);
    if (!rollback_isolates(n))
        return;
    n->w->rollback.step = SIM_TOLD;
    n->w->counters.rollbacks++;
    sim_say(n->w, "n%d knows that it has gone back", n->id);
}

/* Often the others but the leader are cut off meanwhile. Then the node's acknowledgements count. */
static void take_copy(struct sim_world *w)
{
    struct sim_rollback *r = &w->rollback;
    r->node = r->node ? r->node : &w->node[1 + (int)sim_below(&w->random, (unsigned)w->n)];
    r->copy = copy_of(r->node);
    r->step = SIM_COPIED;
    sim_say(w, "n%d: its disk is copied; its log ends at %" PRIu64, r->node->id, r->copy.last);
    unsigned spare = sim_permille(&w->random, 700) ? (unsigned)(w->n - 1) / 2 : 0;
    for (int a = 1; a <= w->n && spare > 0; a++) {
        const struct sim_node *n = &w->node[a];
        if (n == r->node || (n->up && n->node->view.role == PUMP_LEADER))
            continue;
        for (int b = 1; b <= w->n; b++)
            w->links.cut[a][b] = w->links.cut[b][a] = a != b;
        spare--;
    }
    again_in(w, 100 + sim_below(&w->random, 1500));
}

static void put_back(struct sim_world *w)
{
    struct sim_rollback *r = &w->rollback;
    struct sim_node *n = r->node;
    replica_crash(n, "its disk is put back");
    r->lost = copy_of(n);
    r->step = SIM_PUT_BACK;
    r->until_ms = w->now_ms + WITNESS_MS;
    n->replaced = true;
    put_in(n, &r->copy);
    again_in(w, LOOK_MS);
}

static void give_up(struct sim_world *w)
{
    struct sim_rollback *r = &w->rollback;
    replica_crash(r->node, "no witness: it gets its true disk");
    r->step = SIM_NO_COPY;
    w->counters.rollbacks_unnoticed++;
    put_in(r->node, &r->lost);
    again_in(w, 500);
}

/* The worst that can follow: the nodes that have the newest entries go away, the others come back,
 * and the node itself starts again. */
static void strike(struct sim_world *w)
{
    struct sim_node *gone = w->rollback.node;
    links_mend(&w->links);
    for (int i = 1; i <= w->n; i++) {
        struct sim_node *n = &w->node[i];
        if (n == gone ? sim_permille(&w->random, 500) : n->last < w->consensus.committed)
            continue;
        replica_crash(n, "after a disk was put back");
        sim_put(&w->events, w->now_ms + (n == gone ? 50 : 4000), SIM_RESTART, i, n->life, NULL);
    }
}

void rollback_act(struct sim_world *w)
{
    struct sim_rollback *r = &w->rollback;
    if (r->step == SIM_PUT_BACK && w->now_ms < r->until_ms)
        again_in(w, LOOK_MS);
    else if (r->step == SIM_PUT_BACK)
        give_up(w);
    else if (!w->faulty)
        return;
    else if (r->step == SIM_NO_COPY)
        take_copy(w);
    else if (r->step == SIM_COPIED)
        put_back(w);
    else if (sim_permille(&w->random, 600))
        strike(w);
}

void rollback_end(struct sim_world *w)
{
    for (int i = 1; i <= w->n && w->rollback.on; i++)
        if (w->node[i].up && pump_gone_back(w->node[i].node->pump)->phase != GONE_BACK_SOUND)
            sim_fail(w, "LIVENESS: n%d has gone back, and does not vote at the end", i);
}
