/* SPDX-License-Identifier: Apache-2.0
 * Judges the state of a node from its own report and from what the leader reports about it. A
 * cluster with a leader and a majority may still have a node that is not well.
 */
#include "proto/base/format.h"
#include "proto/status/survey.h"

#include <inttypes.h>
#include <stdio.h>

struct view {
    const struct survey_node *nodes, *leader; /* leader NULL: none has a majority */
    unsigned n;
    const struct survey_node *node; /* the node that is judged */
    uint32_t id;
    struct survey_health *out;
};

/* Sets the node's state to `word`, with a text that explains it. */
__attribute__((format(printf, 3, 4))) static void say(struct survey_health *out, const char *word,
                                                      const char *format, ...)
{
    out->word = word;
    BASE_FORMAT(out->text, sizeof out->text, format);
}

/* ---- what the leader reports about it ---- */

/* All zero: the leader reports nothing. */
static struct survey_other seen_by_leader(const struct view *v)
{
    for (unsigned i = 0; v->leader && i < v->leader->n_others; i++)
        if (v->leader->other[i].id == v->id)
            return v->leader->other[i];
    return (struct survey_other){0};
}

static void add_silence(const struct view *v)
{
    size_t used = strlen(v->out->text);
    int64_t silent_ms = seen_by_leader(v).silent_ms;
    const char *cause =
        seen_by_leader(v).disk_was_slow ? "; it last reported that its disk is slow or hangs" : "";
    if (v->leader && silent_ms > 0)
        (void)snprintf(v->out->text + used, sizeof v->out->text - used,
                       "; not heard by leader %u for %" PRId64 " s%s", (unsigned)v->leader->s.id,
                       silent_ms / 1000, cause);
}

static bool is_cut_off(const struct view *v)
{
    return seen_by_leader(v).silent_ms > 0 || v->node->s.leader != v->leader->s.id ||
           v->node->s.term != v->leader->s.term;
}

/* ---- the verdict ---- */

static void judge_absent(const struct view *v)
{
    if (v->leader && v->leader->n_members > 0 && !survey_member_of(v->leader, v->id)) {
        v->out->word = "outside";
        return;
    }
    for (unsigned i = 0; i < v->n; i++)
        if (v->nodes[i].reachable && v->nodes[i].seeding == v->id) {
            say(v->out, "seeding", "it is being seeded, by node %u among others",
                (unsigned)v->nodes[i].s.id);
            return;
        }
    say(v->out, "unreachable", "%s", v->node->detail);
    add_silence(v);
}

static void judge_follower(const struct view *v, bool voter)
{
    const struct survey_other seen = seen_by_leader(v);
    uint64_t commit = v->leader->s.commit_index, applied = v->node->s.applied_index;
    uint64_t lag = commit > applied ? commit - applied : 0;
    if (is_cut_off(v)) {
        say(v->out, "cut_off", "it does not follow leader %u", (unsigned)v->leader->s.id);
        add_silence(v);
    } else if (seen.needs_seed) {
        say(v->out, "needs_seed",
            "%" PRIu64 " entries behind, further than the log reaches: seed it", lag);
    } else if (lag > 0 && seen.stuck_ms >=
                              SURVEY_STUCK_MS) { /* less: the leader may not have its answer yet */
        say(v->out, "stuck",
            "%" PRIu64 " entries behind, and it has stored nothing for %" PRId64 " s", lag,
            seen.stuck_ms / 1000);
    } else if (lag > SURVEY_BEHIND || !voter) {
        say(v->out, voter ? "behind" : "joining", "%" PRIu64 " entries behind%s", lag,
            voter ? "" : ", and without a vote yet");
    }
}

/* What it reports about its own disk, books and stores. Such a node may follow its leader well,
 * while calls are refused or data is lost. */
static void judge_faults(const struct survey_node *node, const struct survey_node *leader,
                         struct survey_health *out)
{
    if (strcmp(out->word, "ok") != 0 && !node->fault_is_cause)
        return;
    if (node->disk_short && !node->fault_is_cause) {
        say(out, "disk_short",
            "only %" PRId64 " MB are free%s: make room on the disk of its data "
            "directory, or archive and trim its log",
            node->disk_free >> 20,
            leader && leader->refusing ? ", and every new call is refused" : "");
    } else if (node->s.drift != 0) {
        say(out, "drifting",
            "its balances and transactions differ: run holdfast-replay on every node");
    } else if (node->fault[0]) {
        say(out, node->fault, "%s", node->fault_text);
    } else if (node->refusing) {
        say(out, "refusing",
            "every new call is refused, because no majority is known to have room on "
            "its disks: make room, and start the nodes that are down");
    }
}

static void judge_present(const struct view *v)
{
    const struct survey_member *member = survey_member_of(v->leader, v->id);
    bool differs = strcmp(v->node->role, "diverged") == 0 || strcmp(v->node->role, "disputed") == 0;
    if (differs) {
        const char *note = v->node->note;
        size_t n = strlen(v->node->role); /* the note may begin with the role */
        if (strncmp(note, v->node->role, n) == 0 && strncmp(note + n, ": ", 2) == 0)
            note += n + 2;
        say(v->out, v->node->role, "%.*s", SURVEY_HEALTH_TEXT - 1, note);
    } else if (!v->leader) {
        say(v->out, "leaderless", "no leader has a majority");
    } else if (!member && v->leader->n_members > 0) {
        say(v->out, "outside", "it is not in the cluster");
    } else if (v->node != v->leader) {
        judge_follower(v, !member || member->voter);
    }
    if (!differs && (member || !v->leader || v->leader->n_members == 0))
        judge_faults(v->node, v->leader, v->out);
}

void survey_judge(const struct survey_node *nodes, unsigned n, unsigned i, uint32_t id,
                  const struct survey_node *leader, struct survey_health *out)
{
    const struct view v = {nodes, leader, n, &nodes[i], id, out};
    *out = (struct survey_health){.word = "ok"};
    if (nodes[i].reachable)
        judge_present(&v);
    else
        judge_absent(&v);
}
