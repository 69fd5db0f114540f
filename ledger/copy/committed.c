/* SPDX-License-Identifier: Apache-2.0 */
#include "ledger/copy/committed.h"

#include "ledger/raft/configuration.h"
#include "proto/base/clock.h"

#include <stdlib.h>

struct search {
    struct log_store *log;
    const struct node_identity *id;
    const struct committed_sources *sources;
    /* The answers of this node, and of a leader that a majority follows. All zero: none. */
    struct proto_seed_answer own, leader;
};

/* A configuration is in force as soon as it is in the log. */
static int find_alone(const struct search *s, struct committed *out, struct store_why *why)
{
    struct log_conf *confs = NULL;
    unsigned n = 0;
    const uint64_t last = log_store_last(s->log);
    const int rv = log_store_confs(s->log, &confs, &n, why);
    if (rv == 0 && n > 0 && configuration_is_only(confs[n - 1].data, confs[n - 1].len, s->id->node))
        *out = (struct committed){.index = last, .current = true};
    free(confs);
    return rv;
}

/* Returns all zero without an answer. The question names no sender, so the node does not take it
 * for the start of a seeding. */
static struct proto_seed_answer ask(const struct search *s, uint64_t node)
{
    const struct seed_link *link = &s->sources->link;
    const struct proto_seed_ask hello = {.format = SEED_FORMAT,
                                         .cluster = s->id->cluster,
                                         .group = s->id->group,
                                         .kind = SEED_HELLO};
    struct proto_seed_answer a;
    struct store_why ignored;
    if (link->ask(link->ctx, node, &hello, &a, &ignored) != 0 || a.code != SEED_OK ||
        a.node != node)
        return (struct proto_seed_answer){0};
    return a;
}

/* A leader may not know that it was replaced. It was not, if a majority is still in its term. */
static void ask_leader(struct search *s)
{
    const unsigned majority = s->sources->n / 2 + 1;
    const struct proto_seed_answer leader = ask(s, s->own.leader);
    if (!leader.firm || leader.term != s->own.term)
        return;
    unsigned in_term = 1;
    if (leader.node != s->own.node)
        in_term++;
    for (unsigned i = 0; i < s->sources->n && in_term < majority; i++) {
        const uint64_t node = s->sources->nodes[i];
        if (node != leader.node && node != s->own.node && ask(s, node).term == leader.term)
            in_term++;
    }
    if (in_term >= majority)
        s->leader = leader;
}

static bool log_has_commit(const struct search *s, const struct proto_seed_answer *a)
{
    return a->index_term != 0 && log_store_term(s->log, a->commit) == a->index_term;
}

static int find_by_asking(struct search *s, struct committed *out, struct store_why *why)
{
    const uint64_t until_ms = base_mono_ms() + COMMITTED_WAIT_MS;
    for (;;) {
        s->own = ask(s, s->id->node);
        if (s->own.index_term == 0) /* The node is stopped. */
            return 0;
        if (!s->leader.firm)
            ask_leader(s);
        const int rv = log_store_refresh(s->log, why);
        if (rv)
            return rv;
        if (log_has_commit(s, &s->own))
            out->index = s->own.commit;
        if (log_has_commit(s, &s->leader))
            *out = (struct committed){.index = s->leader.commit, .current = true};
        if (out->current || base_mono_ms() >= until_ms)
            return 0;
        s->sources->link.pause(s->sources->link.ctx);
    }
}

int committed_find(struct log_store *log, const struct node_identity *id,
                   const struct committed_sources *sources, struct committed *out,
                   struct store_why *why)
{
    struct search s = {.log = log, .id = id, .sources = sources};
    *out = (struct committed){0};
    if (sources->takes_all) {
        out->index = log_store_last(log);
        return 0;
    }
    const int rv = find_alone(&s, out, why);
    if (rv || out->current)
        return rv;
    return find_by_asking(&s, out, why);
}
