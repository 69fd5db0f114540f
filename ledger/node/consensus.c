/* SPDX-License-Identifier: Apache-2.0
 * The node as the host of its consensus pump: votes, log, messages and state machine (pump.h).
 */
#include "ledger/node/consensus.h"

#include "ledger/node/lineage.h"
#include "ledger/node/node_state.h"
#include "proto/base/log.h"
#include "proto/wire/level.h"

#include <errno.h>
#include <stdio.h>

static int save_term(void *ctx, uint64_t term, uint64_t voted_for)
{
    struct node *n = ctx;
    struct store_why why = {0};
    const int rv = n->io.save_term(n->io.ctx, term, voted_for, &why);
    if (rv != 0)
        return node_fail_by(n, rv, NODE_EXIT_FATAL, "term and vote", why.text);
    return 0;
}

static int save_standing(void *ctx, uint64_t incarnation, bool gone_back)
{
    struct node *n = ctx;
    struct store_why why = {0};
    const int rv = n->io.save_standing(n->io.ctx, incarnation, gone_back, &why);
    if (rv != 0)
        return node_fail_by(n, rv, NODE_EXIT_FATAL, "term and vote", why.text);
    return 0;
}

static int append(void *ctx, const struct log_entry *entries, unsigned count)
{
    struct node *n = ctx;
    if (n->io.append(n->io.ctx, entries, count) != 0)
        return node_fail(n, NODE_EXIT_FATAL, "log", "its queue is full");
    return 0;
}

static int read_entries(void *ctx, uint64_t first, unsigned count, size_t max_bytes,
                        const struct log_entry **out)
{
    struct node *n = ctx;
    struct store_why why = {0};
    int rv = n->io.read_entries(n->io.ctx, first, count, max_bytes, out, &why);
    if (rv == -EUCLEAN) { /* The pump knows whether it can do without the entry. */
        base_log_seldom(BASE_LOG_ERROR, "log_damaged", why.text, NULL);
        return rv;
    }
    if (rv <= 0)
        return node_fail_by(n, rv, NODE_EXIT_FATAL, "log",
                            rv < 0 ? why.text : "an entry is missing");
    return rv;
}

static void send_message(void *ctx, uint64_t peer, const void *head, size_t head_len,
                         const void *body, size_t body_len)
{
    struct node *n = ctx;
    n->io.send(n->io.ctx, peer, head, head_len, body, body_len);
}

static int machine_failed(struct node *n, int rv, uint64_t index)
{
    char what[64];
    bool diverged = rv == -EUCLEAN;
    (void)snprintf(what, sizeof what, "%s at index %llu",
                   diverged ? "state differs from the leader's" : "state machine",
                   (unsigned long long)index);
    return node_fail_by(n, rv, diverged ? NODE_EXIT_DIVERGED : NODE_EXIT_FATAL, what,
                        core_machine_error(n->machine));
}

static int apply(void *ctx, const struct log_entry *e)
{
    struct node *n = ctx;
    struct core_outcome outcome;
    struct core_position at;
    bool command = e->kind == ENTRY_COMMAND;
    int rv = command ? core_machine_apply(n->machine, e->index, e->term, e->data, e->len, &outcome)
                     : core_machine_skip(n->machine, e->index, e->term, e->kind, e->data, e->len);
    if (rv != 0)
        return machine_failed(n, rv, e->index);
    if (command)
        n->counters.expired += outcome.expired;
    core_machine_position(n->machine, &at);
    rv = intake_applied(&n->intake, e->index, e->term, &at.chain, command ? &outcome : NULL);
    if (rv != 0)
        return node_fail_by(n, -ENOMEM, NODE_EXIT_FATAL, "answers", "out of memory");
    return n->failed ? -EIO : 0;
}

static void on_seed_needed(void *ctx, uint64_t peer)
{
    struct node *n = ctx;
    base_log(BASE_LOG_WARN, "a node is behind the log and has to be seeded", BASE_I("node", peer),
             BASE_I("self", peer == n->config->id), NULL);
}

/* What this node tells the others about itself with every message. */
static void notice(void *ctx, uint64_t peer, struct notice *out)
{
    struct node *n = ctx;
    struct core_position at;
    core_machine_position(n->machine, &at);
    out->level = proto_level_known();
    out->flags = (n->disk.is_short ? NOTICE_DISK_SHORT : 0) |
                 (n->divergence.verdict == DIVERGENCE_DISPUTED ? NOTICE_DOUBT : 0);
    if (n->view.role == PUMP_LEADER && core_machine_hears_courier(n->machine, n->view.now.wall_us))
        out->flags |= NOTICE_COURIER;
    if (n->slow_disk.ill)
        out->flags |= NOTICE_DISK_SLOW;
    if (n->hears_former_majority)
        out->flags |= NOTICE_YIELDS;
    out->client = proto_str_of(n->config->self->client);
    out->applied = at.index;
    out->index = divergence_index_for(&n->divergence, peer, at.index);
    if (!core_machine_chain_at(n->machine, out->index, &out->chain))
        out->index = 0;
    round_tell(&n->round, &n->view, pump_term(n->pump), peer, out);
    lineage_tell(n->machine, out);
}

static bool accepts(void *ctx, uint64_t peer, const struct notice *in)
{
    struct node *n = ctx;
    return lineage_accepts(n->machine, peer, in) &&
           addresses_accept(&n->addresses, peer, in->client);
}

static void on_notice(void *ctx, uint64_t peer, const struct notice *in)
{
    struct node *n = ctx;
    struct proto_hash ours;
    bool known = in->index > 0 && core_machine_chain_at(n->machine, in->index, &ours);
    divergence_heard(&n->divergence, peer, in, known ? &ours : NULL);
    addresses_heard(&n->addresses, peer, in->client);
    round_heard(&n->round, peer, in);
    if ((in->flags & NOTICE_COURIER) != 0 && n->view.role != PUMP_LEADER)
        core_machine_courier_heard(n->machine, n->view.now.wall_us);
    n->quarantine.heard = true;
    n->quarantine.asked |= (in->flags & NOTICE_DOUBT) != 0;
}

static bool may_stand(void *ctx)
{
    const struct node *n = ctx;
    return slow_disk_may_stand(&n->slow_disk, &n->view, n->config->election_timeout_ms);
}

struct pump_io node_pump_io(struct node *n)
{
    return (struct pump_io){.ctx = n,
                            .save_term = save_term,
                            .save_standing = n->io.save_standing ? save_standing : NULL,
                            .append = append,
                            .read_entries = read_entries,
                            .send = send_message,
                            .apply = apply,
                            .on_seed_needed = on_seed_needed,
                            .notice = notice,
                            .accepts = accepts,
                            .may_stand = may_stand,
                            .on_notice = on_notice};
}

bool node_role_changed(struct node *n)
{
    static const char *const names[] = {
        [PUMP_FOLLOWER] = "follower", [PUMP_CANDIDATE] = "candidate", [PUMP_LEADER] = "leader"};
    struct view *v = &n->view;
    const enum pump_role role = pump_role(n->pump);
    const uint64_t term = pump_term(n->pump), leader = pump_leader(n->pump);
    const bool led = v->role == PUMP_LEADER, same = role == v->role && term == v->term;
    if (same && leader == v->leader)
        return false;
    base_log(BASE_LOG_INFO, "role", BASE_S("role", names[role]), BASE_I("term", term),
             BASE_I("leader", leader), NULL);
    if (role == PUMP_LEADER && !same) {
        v->leader_ms = v->now.mono_ms;
        n->disk.next_ms = v->leader_ms + DISK_SPACE_HEARD_MS;
    }
    if (role != v->role)
        v->role_ms = v->now.mono_ms;
    if (leader != 0)
        v->stood_ms = 0;
    else if (role == PUMP_CANDIDATE && v->stood_ms == 0)
        v->stood_ms = v->now.mono_ms;
    v->role = role;
    v->term = term;
    v->leader = leader;
    return led && !same;
}
