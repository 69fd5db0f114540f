/* SPDX-License-Identifier: Apache-2.0 */
#include "ledger/node/floor.h"

#include "ledger/node/node_state.h"
#include "proto/base/log.h"
#include "proto/level.h"

/* A leader of this release raises the level within VIEW_SILENT_MS, so it is never disturbed. */
enum { PATIENCE_MS = VIEW_SILENT_MS + 1000 };

static bool is_below_floor(const struct node *n)
{
    return core_machine_level(n->machine) < PROTO_LEVEL_FLOOR;
}

/* ---- raising the level ---- */

static const struct pump_peer *older_node(const struct view *v)
{
    for (const struct pump_peer *p = v->peer; p < v->peer + v->n; p++)
        if (view_heard(v, p, VIEW_SILENT_MS) && p->level < PROTO_LEVEL_FLOOR)
            return p;
    return NULL;
}

/* Returns whether this leader has heard every node that runs. */
static bool knows_all_nodes(const struct view *v)
{
    if (v->now.mono_ms >= v->leader_ms + VIEW_SILENT_MS)
        return true;
    for (const struct pump_peer *p = v->peer; p < v->peer + v->n; p++)
        if (!view_heard(v, p, VIEW_SILENT_MS))
            return false;
    return true;
}

static void lead(struct node *n)
{
    const struct view *v = &n->view;
    const struct pump_peer *older = older_node(v);
    if (handover_under_way(&n->handover))
        return;
    if (older != NULL) {
        base_log_seldom(BASE_LOG_WARN, "node_too_old",
                        "this version serves nothing until that node is upgraded or stopped",
                        BASE_I("node", older->id), NULL);
        if (handover_may_inherit(v, older))
            handover_begin(&n->handover, v, older->id);
        return;
    }
    if (!knows_all_nodes(v) || !v->leads_firmly || v->applied < v->last)
        return;
    base_log_seldom(BASE_LOG_INFO, "raising the feature level",
                    "it is below the previous release's", BASE_I("to", PROTO_LEVEL_FLOOR), NULL);
    struct proto_command raise = {.head.kind = PROTO_CMD_feature_level,
                                  .body.feature_level.level = PROTO_LEVEL_FLOOR};
    node_propose_own(n, &raise);
}

static bool could_raise_as_leader(const struct view *v)
{
    const struct pump_peer *leader = view_peer(v, v->leader);
    if (v->membership != VIEW_VOTER || leader == NULL || older_node(v) != NULL)
        return false;
    return view_heard(v, leader, VIEW_SILENT_MS);
}

static void follow(struct floor *f, struct node *n)
{
    const struct view *v = &n->view;
    if (!could_raise_as_leader(v)) {
        f->election_ms = 0;
    } else if (f->election_ms == 0) {
        f->election_ms = v->now.mono_ms + PATIENCE_MS;
    } else if (v->now.mono_ms >= f->election_ms && v->applied == v->last) {
        f->election_ms = 0;
        base_log(BASE_LOG_INFO, "starting an election to raise the feature level", NULL);
        node_pump_result(n, pump_campaign(n->pump, v->now));
    }
}

void floor_turn(struct floor *f, struct node *n)
{
    if (!is_below_floor(n) || !core_machine_initialised(n->machine))
        return;
    if (n->failed || n->stopping || n->quarantine.on)
        return;
    if (n->view.role == PUMP_LEADER)
        lead(n);
    else
        follow(f, n);
}

/* ---- requests ---- */

static bool ends_or_extends_hold(unsigned kind)
{
    return kind == PROTO_CMD_settle || kind == PROTO_CMD_release || kind == PROTO_CMD_extend;
}

/* The first edges spoke version 1, too. Unlike a direct client, they name their prices. */
static bool is_reserve_of_edge(const struct request_command *c)
{
    struct proto_command command;
    return proto_command_get(c->p, c->n, &command, NULL) &&
           command.head.kind == PROTO_CMD_reserve && command.body.reserve.price_version != 0;
}

/* Returns whether any command is left. A request may mix settlements and reserves, and the sender
 * would drop all of them if the whole request were refused. */
static bool mark_outdated(struct request *r)
{
    bool any_left = false;
    for (struct request_command *c = r->commands; c < r->commands + r->n; c++) {
        if (r->version == PROTO_ENVELOPE_VERSION)
            c->outdated = is_reserve_of_edge(c);
        else
            c->outdated = !ends_or_extends_hold(proto_command_kind(c->p, c->n));
        any_left = any_left || !c->outdated;
    }
    return any_left;
}

const struct request_refusal *floor_screen(const struct node *n, struct request *r)
{
    static const struct request_refusal starting = {PROTO_REPLY_unavailable,
                                                    "the node is starting"};
    static const struct request_refusal waiting = {
        PROTO_REPLY_unavailable,
        "it waits for all nodes to run version " PROTO_FLOOR_VERSION " or later"};
    static const struct request_refusal outdated = {PROTO_REPLY_bad_frame, REQUEST_OUTDATED};
    if (r->kind == PROTO_REQUEST_STATUS)
        return NULL;
    if (!core_machine_initialised(n->machine))
        return &starting;
    if (is_below_floor(n))
        return &waiting;
    if (r->version >= PROTO_LEVEL_FLOOR)
        return NULL;
    const bool any_left = mark_outdated(r);
    r->version = PROTO_ENVELOPE_VERSION;
    return any_left ? NULL : &outdated;
}
