/* SPDX-License-Identifier: Apache-2.0
 * What this node remembers and tells of the others, and whom it may support in an election
 * (gone_back.h). Nothing here has an effect outside the pump.
 */
#include "ledger/raft/pump_state.h"

#include <sys/param.h>

_Static_assert((int)WITNESS_ROWS >= (int)PUMP_SERVERS_MAX, "a row for each node");

/* ---- the rows ---- */

static bool is_other_member(const struct pump *p, uint64_t id)
{
    const struct raft_configuration *c = &p->raft.configuration;
    for (unsigned i = 0; i < c->n; i++)
        if (c->servers[i].id == id)
            return id != p->config.id;
    return false;
}

void pump_witness_list(struct pump *p, uint64_t leader, const struct notice *in)
{
    p->n_listed = 0;
    for (unsigned i = 0; i < in->memory.witness.n; i++)
        p->listed[p->n_listed++] = in->memory.witness.row[i].id;
    if (in->memory.given)
        p->listed[p->n_listed++] = leader;
}

bool pump_witness_is_removed(const struct pump *p, uint64_t id)
{
    for (unsigned i = 0; i < p->n_listed; i++)
        if (p->listed[i] == id)
            return false;
    return p->n_listed > 0;
}

/* `held` is cut to what is applied here. So a row names only entries that this node can give. */
static void remember(struct pump *p, struct witness_row told)
{
    struct witness *w = &p->witness;
    unsigned at = 0;
    while (at < w->n && w->row[at].id != told.id)
        at++;
    if (at == WITNESS_ROWS || !is_other_member(p, told.id))
        return;
    if (at == w->n)
        w->row[w->n++] = (struct witness_row){.id = told.id};
    w->row[at].term = MAX(w->row[at].term, told.term);
    w->row[at].held = MAX(w->row[at].held, MIN(told.held, p->applied));
}

void pump_witness_update(struct pump *p)
{
    struct witness *w = &p->witness;
    const struct raft_configuration *c = &p->raft.configuration;
    for (unsigned i = w->n; i-- > 0;) /* a node that was removed may join again with nothing */
        if (!is_other_member(p, w->row[i].id))
            w->row[i] = w->row[--w->n];
    if (p->raft.state == RAFT_LEADER)
        p->n_listed = 0;
    for (unsigned i = 0; p->raft.state == RAFT_LEADER && i < c->n; i++) {
        raft_index match;
        if (raft_match_index(&p->raft, c->servers[i].id, &match) == 0)
            remember(p, (struct witness_row){.id = c->servers[i].id, .held = match});
    }
}

void pump_witness_learn(struct pump *p, uint64_t from, const struct notice *in)
{
    if (!is_other_member(p, from) || pump_witness_is_removed(p, from))
        return;
    remember(p, (struct witness_row){from, in->term, in->applied});
    for (unsigned i = 0; i < in->memory.witness.n; i++)
        remember(p, in->memory.witness.row[i]);
}

void pump_witness_tell(struct pump *p, const struct peer *to, struct notice *out)
{
    struct notice_memory *m = &out->memory;
    raft_index match = 0;
    if (!pump_witnesses(p))
        return;
    pump_witness_update(p);
    if (p->raft.state == RAFT_LEADER)
        (void)raft_match_index(&p->raft, to->id, &match);
    *m = (struct notice_memory){.given = true,
                                .tip = pump_tip(p),
                                .incarnation = to->incarnation_in,
                                .sequence = to->sequence_in,
                                .acknowledged = match,
                                .witness = p->witness};
    for (unsigned i = 0; i < m->witness.n; i++) {
        struct witness_row *r = &m->witness.row[i];
        r->held = MIN(r->held, p->raft.last_stored); /* the file may be newer than the log */
        if (r->id == to->id)
            m->held_term = term_runs_of(&p->runs, r->held);
    }
    if (p->gone_back.phase != GONE_BACK_SOUND)
        out->flags |= NOTICE_GONE_BACK;
    if (p->gone_back.phase == GONE_BACK_ASKS)
        out->answers = 0; /* it may have elected another leader, and have forgotten that */
}

/* ---- elections ---- */

struct notice_tip pump_tip(const struct pump *p)
{
    const uint64_t last = p->runs.last;
    return (struct notice_tip){last,
                               last == p->applied ? p->applied_term : term_runs_of(&p->runs, last)};
}

static bool is_newer(struct notice_tip a, struct notice_tip b)
{
    return a.term != b.term ? a.term > b.term : a.index > b.index;
}

struct pump_roll pump_roll_call(struct pump *p)
{
    const struct raft_configuration *c = &p->raft.configuration;
    struct pump_roll roll = {0};
    for (unsigned i = 0; i < c->n; i++) {
        if (c->servers[i].role != RAFT_VOTER)
            continue;
        roll.voters++;
        if (c->servers[i].id == p->config.id)
            continue;
        roll.others++;
        const struct peer *peer = pump_peer_of(p, c->servers[i].id);
        if (!peer || !peer->answered)
            continue;
        roll.answered++;
        roll.gone_back += (peer->flags & NOTICE_GONE_BACK) != 0;
        roll.tips += peer->tip_known;
        if (peer->term > roll.term)
            roll.term = peer->term;
        /* A sound node does not wait for one that has fallen silent. */
        const bool counts = p->gone_back.phase != GONE_BACK_SOUND ||
                            p->now.mono_ms - peer->heard_ms <=
                                (uint64_t)GONE_BACK_SILENT * p->config.election_timeout_ms;
        if (counts && is_newer(peer->tip, roll.newest))
            roll.newest = peer->tip;
    }
    return roll;
}

bool pump_may_support(struct pump *p, struct notice_tip candidate)
{
    const struct gone_back *g = &p->gone_back;
    const uint64_t timeouts = (p->now.mono_ms - g->started_ms) / p->config.election_timeout_ms;
    if (g->phase == GONE_BACK_SOUND && (!g->starting || timeouts >= GONE_BACK_CARE))
        return true;
    if (p->config.disable_guards & PUMP_GUARD_GONE_BACK)
        return true;
    const struct pump_roll roll = pump_roll_call(p);
    if (g->phase == GONE_BACK_ASKS || is_newer(roll.newest, candidate))
        return false;
    if (g->phase == GONE_BACK_SOUND)
        return roll.answered == roll.others || timeouts >= GONE_BACK_WAIT;
    const bool too_few_sound = roll.others - roll.gone_back <= roll.voters / 2;
    return roll.tips == roll.others && too_few_sound;
}
