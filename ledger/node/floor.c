/* SPDX-License-Identifier: Apache-2.0 */
#include "ledger/node/floor.h"

#include "ledger/node/node_state.h"
#include "proto/base/log.h"
#include "proto/wire/level.h"

#include <sys/param.h>

enum {
    RAISE_AGAIN_MS = 1000,
    /* A leader of this release raises the level within VIEW_SILENT_MS, so it is never disturbed. */
    PATIENCE_MS = VIEW_SILENT_MS + 1000,
    DOUBLINGS_MAX = 4,
};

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

/* Returns whether this leader has heard from every running node. */
static bool knows_all_nodes(const struct view *v)
{
    if (v->now.mono_ms >= v->leader_ms + VIEW_SILENT_MS)
        return true;
    for (const struct pump_peer *p = v->peer; p < v->peer + v->n; p++)
        if (!view_heard(v, p, VIEW_SILENT_MS))
            return false;
    return true;
}

static void lead(struct floor *f, struct node *n)
{
    const struct view *v = &n->view;
    const struct pump_peer *older = older_node(v);
    f->election_ms = 0;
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
    if (!knows_all_nodes(v) || !v->leads_firmly || v->now.mono_ms < f->raise_ms)
        return;
    f->raise_ms = v->now.mono_ms + RAISE_AGAIN_MS;
    base_log_seldom(BASE_LOG_INFO, "raising the feature level",
                    "it is below the previous release's", BASE_I("to", PROTO_LEVEL_FLOOR), NULL);
    struct proto_command raise = {.head.kind = PROTO_CMD_feature_level,
                                  .body.feature_level.level = PROTO_LEVEL_FLOOR};
    node_propose_own(n, &raise);
}

static bool could_raise_as_leader(const struct node *n)
{
    const struct view *v = &n->view;
    return v->membership == VIEW_VOTER && n->clock.verdict != CLOCK_OUT && older_node(v) == NULL;
}

/* A follower that is behind would lose the election, and may only lack the entry with the raise. */
static bool has_caught_up(const struct view *v, const struct pump_peer *leader)
{
    return v->applied >= leader->applied && v->stored == v->last;
}

static void follow(struct floor *f, struct node *n)
{
    const struct view *v = &n->view;
    const struct pump_peer *leader = view_peer(v, v->leader);
    if (leader == NULL || !view_heard(v, leader, VIEW_SILENT_MS) || !could_raise_as_leader(n)) {
        f->election_ms = 0;
    } else if (f->election_ms == 0) {
        f->election_ms = v->now.mono_ms + ((uint64_t)PATIENCE_MS << f->elections);
    } else if (v->now.mono_ms >= f->election_ms && has_caught_up(v, leader)) {
        f->election_ms = 0;
        f->elections = MIN(f->elections + 1, DOUBLINGS_MAX);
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
        lead(f, n);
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

/* Marks the commands that an old client may not send, and returns whether any is allowed. A request
 * may mix settlements and reserves, and its sender would drop all if the whole were refused. */
static bool mark_outdated(struct request *r)
{
    bool any_allowed = false;
    for (struct request_command *c = r->commands; c < r->commands + r->n; c++) {
        if (r->version == PROTO_ENVELOPE_VERSION)
            c->outdated = is_reserve_of_edge(c);
        else
            c->outdated = !ends_or_extends_hold(proto_command_kind(c->p, c->n));
        any_allowed = any_allowed || !c->outdated;
    }
    return any_allowed;
}

const struct request_refusal *floor_screen(const struct node *n, struct request *r)
{
    static const struct request_refusal starting = {PROTO_REPLY_unavailable,
                                                    "the node is starting"};
    static const struct request_refusal waiting = {
        PROTO_REPLY_unavailable,
        "its feature level is still below that of version " PROTO_FLOOR_VERSION};
    static const struct request_refusal outdated = {PROTO_REPLY_bad_frame, REQUEST_OUTDATED};
    if (r->kind == PROTO_REQUEST_STATUS)
        return NULL;
    if (!core_machine_initialised(n->machine))
        return &starting;
    if (is_below_floor(n))
        return &waiting;
    if (r->version >= PROTO_LEVEL_FLOOR)
        return NULL;
    const bool any_allowed = mark_outdated(r);
    r->version = PROTO_ENVELOPE_VERSION;
    return any_allowed ? NULL : &outdated;
}
