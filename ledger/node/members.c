/* SPDX-License-Identifier: Apache-2.0 */
#include "ledger/node/members.h"

#include <stdio.h>
#include <string.h>

/* The first voter but `but` that is not heard, lacks the newest configuration (it would not know
 * of its own vote), or lacks entries that are not in our log any more. 0: all are well. */
static uint64_t unwell(const struct view *v, uint64_t but)
{
    for (unsigned i = 0; i < v->n; i++) {
        const struct pump_peer *p = &v->peer[i];
        if (p->voter && p->id != but &&
            (!view_heard(v, p, VIEW_SILENT_MS) || p->match < v->conf || p->match + 1 < v->first))
            return p->id;
    }
    return 0;
}

/* A command that this leader proposed is not applied yet. */
static bool is_in_log(const struct members *m, const struct view *v)
{
    return m->term == v->term && v->applied < m->index;
}

/* ---- before the command is proposed ---- */

static enum proto_code refuse(char reason[PROTO_REASON_MAX], const char *format, uint64_t node)
{
    (void)snprintf(reason, PROTO_REASON_MAX, format, (unsigned long long)node);
    return PROTO_CLUSTER_NOT_READY;
}

/* The log keeps the address with which a node has joined, also after the node has moved. */
static bool is_at(const struct cluster_conf *conf, uint64_t id, const char *logged,
                  struct proto_str address)
{
    const struct cluster_node *node = cluster_conf_node(conf, (uint32_t)id);
    const char *now = logged;
    if (node)
        now = node->announced_peer[0] ? node->announced_peer : node->peer;
    return proto_str_eq(proto_str_of(now), address);
}

static enum proto_code admit_add(const struct view *v, const struct cluster_conf *conf,
                                 const struct proto_cluster_add *c, char reason[PROTO_REASON_MAX])
{
    const struct cluster_node *node = cluster_conf_node(conf, c->node);
    if (c->node == v->self || view_peer(v, c->node))
        return refuse(reason, "node %llu is in the cluster already", c->node);
    if (v->n + 1 >= PUMP_SERVERS_MAX)
        return refuse(reason, "the cluster has %llu nodes, which is the maximum", PUMP_SERVERS_MAX);
    if (is_at(conf, v->self, v->address, c->address))
        return refuse(reason, "node %llu has that address", v->self);
    for (unsigned i = 0; i < v->n; i++)
        if (!v->peer[i].voter)
            return refuse(reason, "node %llu is joining: one at a time", v->peer[i].id);
        else if (is_at(conf, v->peer[i].id, v->peer[i].address, c->address))
            return refuse(reason, "node %llu has that address", v->peer[i].id);
    if (node && !proto_str_eq(proto_str_of(node->peer), c->address) &&
        !is_at(conf, c->node, "", c->address))
        return refuse(reason, "the leader's cluster.conf has another address for node %llu",
                      c->node);
    return PROTO_OK;
}

static enum proto_code admit_remove(const struct view *v, uint64_t id,
                                    char reason[PROTO_REASON_MAX])
{
    if (id == v->self)
        return refuse(reason, "node %llu leads: hand leadership over first (cluster transfer)", id);
    if (!view_peer(v, id))
        return refuse(reason, "node %llu is not in the cluster", id);
    return PROTO_OK;
}

enum proto_code members_admit(struct members *m, const struct view *v,
                              const struct cluster_conf *conf, const struct proto_command *c,
                              char reason[PROTO_REASON_MAX])
{
    bool add = c->head.kind == PROTO_CMD_cluster_add;
    if (!v->leads_firmly)
        return refuse(reason, "the leader was elected a moment ago: try again", 0);
    if (v->changing || m->admitted || is_in_log(m, v))
        return refuse(reason, "another change is under way", 0);
    enum proto_code code = add ? admit_add(v, conf, &c->body.cluster_add, reason)
                               : admit_remove(v, c->body.cluster_remove.node, reason);
    if (code != PROTO_OK)
        return code;
    uint64_t ill = unwell(v, add ? 0 : c->body.cluster_remove.node);
    if (ill != 0)
        return refuse(reason,
                      "node %llu does not answer or is behind: every other node must be up to date",
                      ill);
    m->admitted = true;
    return PROTO_OK;
}

void members_filling(struct members *m)
{
    m->admitted = false;
}

void members_submitted(struct members *m, uint64_t index, uint64_t term)
{
    if (!m->admitted)
        return;
    m->index = index;
    m->term = term;
    m->admitted = false;
}

/* ---- once it is applied ---- */

/* The node that was asked for is not there yet, or still there. */
static bool is_open(const struct core_member_change *c, const struct view *v)
{
    bool in = c->node == v->self || view_peer(v, c->node);
    if (c->index <= v->conf)
        return false;
    return c->remove ? in && view_other_voters(v) > 0 : !in && v->n + 1 < PUMP_SERVERS_MAX;
}

static void carry_out(const struct core_member_change *c, struct pump_member *member, unsigned *n)
{
    unsigned at = 0;
    if (!c->remove) {
        member[(*n)++] =
            (struct pump_member){.id = c->node, .address = c->address, .joining = true};
        return;
    }
    while (member[at].id != c->node)
        at++;
    for (--*n; at < *n; at++)
        member[at] = member[at + 1];
}

static bool has_caught_up(const struct view *v, const struct divergence *d, uint32_t level,
                          const struct pump_peer *p)
{
    uint64_t from = v->applied > MEMBERS_JOIN_LAG ? v->applied - MEMBERS_JOIN_LAG : 0;
    return divergence_agrees(d, p->id, from) && view_heard(v, p, VIEW_SILENT_MS) &&
           p->level >= level && p->match >= v->conf && p->match + MEMBERS_JOIN_LAG >= v->last;
}

static bool promote(const struct view *v, const struct divergence *d, uint32_t level,
                    struct pump_member *member, unsigned n)
{
    for (unsigned i = 0; i < n; i++) {
        const struct pump_peer *p = view_peer(v, member[i].id);
        if (p && member[i].joining && has_caught_up(v, d, level, p)) {
            member[i].joining = false;
            return true;
        }
    }
    return false;
}

void members_move(struct members *m, const struct view *v, uint64_t node, const char *address)
{
    if (v->now.mono_ms < m->move.until_ms || strlen(address) >= sizeof m->move.address)
        return;
    m->move.node = node;
    m->move.until_ms = v->now.mono_ms + VIEW_SILENT_MS;
    (void)snprintf(m->move.address, sizeof m->move.address, "%s", address);
}

/* The voters stay the same, so a move needs only a majority. No two members share an address. */
static bool move(const struct members *m, const struct view *v, struct pump_member *member,
                 unsigned n)
{
    struct pump_member *moved = NULL;
    if (v->now.mono_ms >= m->move.until_ms)
        return false;
    for (unsigned i = 0; i < n; i++) {
        if (strcmp(member[i].address, m->move.address) == 0)
            return false;
        if (member[i].id == m->move.node)
            moved = &member[i];
    }
    if (moved)
        moved->address = m->move.address;
    return moved != NULL;
}

enum members_step members_next(const struct members *m, const struct view *v,
                               const struct divergence *d, const struct core_machine *machine,
                               struct pump_member member[PUMP_SERVERS_MAX], unsigned *n)
{
    const struct core_member_change *c = core_machine_member_change(machine);
    bool open = is_open(c, v);
    if (v->role != PUMP_LEADER || !v->leads_firmly || v->changing || is_in_log(m, v) ||
        !divergence_sound(d))
        return MEMBERS_STAY;
    /* A new configuration would close an open change. */
    if (!open && move(m, v, member, *n))
        return MEMBERS_CHANGE;
    if (unwell(v, open && c->remove ? c->node : 0) != 0)
        return MEMBERS_STAY;
    if (!open)
        return promote(v, d, core_machine_level(machine), member, *n) ? MEMBERS_CHANGE
                                                                      : MEMBERS_STAY;
    if (c->remove && c->node == v->self)
        return MEMBERS_HAND_OVER;
    carry_out(c, member, n);
    return MEMBERS_CHANGE;
}
