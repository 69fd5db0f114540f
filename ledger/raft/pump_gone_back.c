/* SPDX-License-Identifier: Apache-2.0
 * This node finds out that it has gone back, and comes back. gone_back.h has the rules.
 */
#include "ledger/raft/pump_state.h"

#include "proto/base/log.h"

#include <string.h>
#include <sys/param.h>

enum { STARTS_FORGOTTEN = 16 }; /* a guess: starts that no witness has seen */

static int save(struct pump *p)
{
    int rv = p->io.save_standing(p->io.ctx, p->incarnation, p->gone_back.phase != GONE_BACK_SOUND);
    return rv ? pump_fail(p, "the node's standing could not be saved: %s", strerror(-rv)) : 0;
}

/* The others drop our messages unless this number is above all that we have used (guard 2). */
static void raise_incarnation(struct pump *p, uint64_t seen)
{
    const uint64_t now_s = p->now.wall_us > 0 ? (uint64_t)p->now.wall_us / 1000000 : 0;
    p->incarnation = MAX(MAX(p->incarnation, seen) + STARTS_FORGOTTEN, now_s);
}

/* The engine has no event for this. It is given a request that it must refuse, of that term. */
static int enter_term(struct pump *p, uint64_t term, uint64_t peer)
{
    struct raft_message m = {
        .type = RAFT_REQUEST_VOTE,
        .server_id = peer,
        .server_address = p->address,
        .request_vote = {.version = 2, .term = term, .candidate_id = peer, .disrupt_leader = true}};
    struct raft_event event = {.type = RAFT_RECEIVE};
    event.receive.message = &m;
    int rv = pump_step(p, &event, NULL);
    if (rv)
        return rv;
    p->raft.voted_for = p->config.id;
    rv = p->io.save_term(p->io.ctx, term, p->config.id);
    return rv ? pump_fail(p, "term and vote could not be saved: %s", strerror(-rv)) : 0;
}

/* ---- what a message shows ---- */

static struct witness_row own_row(const struct pump *p, uint64_t from, const struct notice *in)
{
    if (pump_witness_is_removed(p, from))
        return (struct witness_row){0};
    for (unsigned i = 0; i < in->memory.witness.n; i++)
        if (in->memory.witness.row[i].id == p->config.id)
            return in->memory.witness.row[i];
    return (struct witness_row){0};
}

static bool is_from_leader(const struct pump *p, const struct message *m)
{
    return m->raft.type == RAFT_APPEND_ENTRIES &&
           m->raft.append_entries.term >= raft_current_term(&p->raft);
}

static bool shows_loss(const struct pump *p, const struct notice *in, const struct witness_row *row)
{
    const struct notice_memory *m = &in->memory;
    const uint64_t term = raft_current_term(&p->raft), stored = p->raft.last_stored;
    if (row->term > term || row->held > stored || (in->term == term && m->acknowledged > stored))
        return true;
    return row->held > p->applied && m->held_term != 0 &&
           m->held_term != term_runs_of(&p->runs, row->held);
}

/* The engine elects a node that is alone, whatever we admit. */
int pump_gone_back_refuse_alone(struct pump *p)
{
    if (p->gone_back.phase == GONE_BACK_SOUND || pump_roll_call(p).others > 0)
        return 0;
    return pump_fail(p, "this node has gone back to a copy from when it was the only node: move "
                        "its data directory away, and seed it");
}

static int begin_asking(struct pump *p, const struct peer *witness, const struct notice *in,
                        const struct witness_row *row)
{
    base_log(BASE_LOG_ERROR,
             "this node has gone back to an old copy of its data: it does not vote until it has "
             "caught up",
             BASE_I("witness", witness->id), BASE_I("term", raft_current_term(&p->raft)),
             BASE_I("seen_in_term", row->term), BASE_I("last_index", p->raft.last_stored),
             BASE_I("acknowledged", MAX(row->held, in->memory.acknowledged)), NULL);
    p->gone_back = (struct gone_back){.phase = GONE_BACK_ASKS, .found = p->gone_back.found + 1};
    for (unsigned i = 0; i < PEERS_MAX; i++)
        p->peers[i].answered = false;
    raise_incarnation(p, in->memory.incarnation);
    int rv = save(p);
    if (rv == 0)
        rv = pump_gone_back_refuse_alone(p);
    if (rv == 0 && p->raft.state == RAFT_LEADER)
        rv = enter_term(p, raft_current_term(&p->raft) + 1, witness->id);
    return rv;
}

static int end_asking(struct pump *p, uint64_t peer)
{
    struct gone_back *g = &p->gone_back;
    const struct pump_roll roll = pump_roll_call(p);
    const bool overlaps_majorities =
        roll.answered - roll.gone_back >= roll.voters - roll.voters / 2;
    if (roll.answered < roll.others && !overlaps_majorities)
        return 0;
    g->phase = GONE_BACK_CATCHES_UP;
    return enter_term(p, MAX(MAX(g->term, roll.term), raft_current_term(&p->raft)) + 1, peer);
}

/* A node that has gone back counts only what was sent after the peer had heard of that. A version
 * without a memory cannot show it. */
static void note_answer(struct pump *p, struct peer *peer, const struct message *m)
{
    const struct notice_memory *memory = &m->head.notice.memory;
    const struct raft_request_vote *v = &m->raft.request_vote;
    peer->answered |= p->gone_back.phase == GONE_BACK_SOUND || !memory->given ||
                      memory->incarnation == p->incarnation;
    if (!memory->given && m->raft.type != RAFT_REQUEST_VOTE)
        return;
    peer->tip =
        memory->given ? memory->tip : (struct notice_tip){v->last_log_index, v->last_log_term};
    peer->tip_known = true;
}

static void note_leader(struct pump *p, const struct message *m)
{
    struct gone_back *g = &p->gone_back;
    const struct raft_append_entries *a = &m->raft.append_entries;
    if (!is_from_leader(p, m))
        return;
    g->starting = false;
    if (g->phase != GONE_BACK_CATCHES_UP || a->term == g->goal_term)
        return;
    g->goal_term = a->term;
    g->goal = MAX(MAX(a->prev_log_index + a->n_entries, a->leader_commit),
                  m->head.notice.memory.tip.index);
}

static bool has_seen_later_messages(const struct pump *p, const struct peer *peer,
                                    const struct notice *in)
{
    return in->memory.incarnation > p->incarnation ||
           (in->memory.incarnation == p->incarnation && in->memory.sequence > peer->sequence_out);
}

int pump_gone_back_heard(struct pump *p, struct peer *peer, const struct message *m)
{
    struct gone_back *g = &p->gone_back;
    const struct notice *in = &m->head.notice;
    int rv = 0;
    if (!pump_witnesses(p))
        return 0;
    if (is_from_leader(p, m))
        pump_witness_list(p, peer->id, in);
    const struct witness_row row = own_row(p, peer->id, in);
    /* A node with an empty log knows no members that it could ask. It is judged when it has some. */
    if (g->phase == GONE_BACK_SOUND && p->runs.last > 0 && shows_loss(p, in, &row)) {
        rv = begin_asking(p, peer, in, &row);
    } else if (has_seen_later_messages(p, peer, in)) {
        raise_incarnation(p, in->memory.incarnation);
        rv = save(p);
    }
    g->term = MAX(g->term, row.term);
    note_answer(p, peer, m);
    if (rv == 0 && g->phase == GONE_BACK_ASKS)
        rv = end_asking(p, peer->id);
    note_leader(p, m);
    return rv;
}

bool pump_gone_back_admits(struct pump *p, const struct raft_message *m)
{
    switch (m->type) {
    case RAFT_REQUEST_VOTE: /* the question is always answered: it cannot get a vote */
        return (m->request_vote.pre_vote && m->request_vote.last_log_index == 0) ||
               pump_may_support(p, (struct notice_tip){m->request_vote.last_log_index,
                                                       m->request_vote.last_log_term});
    case RAFT_REQUEST_VOTE_RESULT:
    case RAFT_TIMEOUT_NOW:
        return pump_may_support(p, pump_tip(p));
    default:
        return p->gone_back.phase != GONE_BACK_ASKS;
    }
}

int pump_gone_back_check(struct pump *p)
{
    struct gone_back *g = &p->gone_back;
    const bool leads = p->raft.state == RAFT_LEADER;
    const bool caught_up = g->goal_term == raft_current_term(&p->raft) && p->applied >= g->goal;
    g->starting = g->starting && !leads;
    if (g->phase != GONE_BACK_CATCHES_UP || !(leads || caught_up))
        return 0;
    g->phase = GONE_BACK_SOUND;
    base_log(BASE_LOG_WARN, "this node has caught up, and votes again",
             BASE_I("last_index", p->runs.last), NULL);
    return save(p);
}

/* ---- the question ---- */

uint64_t pump_gone_back_due_ms(const struct pump *p)
{
    const struct gone_back *g = &p->gone_back;
    const uint64_t until_ms =
        g->started_ms + (uint64_t)GONE_BACK_CARE * p->config.election_timeout_ms;
    const bool asks = g->phase == GONE_BACK_SOUND ? g->starting && g->ask_ms < until_ms
                                                  : g->goal_term != raft_current_term(&p->raft);
    return asks ? g->ask_ms : UINT64_MAX;
}

int pump_gone_back_ask(struct pump *p)
{
    const struct raft_configuration *c = &p->raft.configuration;
    int rv = 0;
    p->gone_back.ask_ms = p->now.mono_ms + p->config.heartbeat_ms;
    for (unsigned i = 0; rv == 0 && i < c->n; i++) {
        const struct raft_message m = {.type = RAFT_REQUEST_VOTE,
                                       .server_id = c->servers[i].id,
                                       .request_vote = {.term = raft_current_term(&p->raft),
                                                        .candidate_id = p->config.id,
                                                        .pre_vote = true}};
        if (c->servers[i].role == RAFT_VOTER && m.server_id != p->config.id)
            rv = pump_send_small(p, &m);
    }
    return rv;
}
