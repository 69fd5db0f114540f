/* SPDX-License-Identifier: Apache-2.0 */
#include "ledger/copy/seed_run.h"

#include <errno.h>
#include <inttypes.h>

bool seed_run_report(const struct seed_run *r, const char *what, uint64_t done, uint64_t total)
{
    return copy_watch_report(r->config->watch, what, done, total);
}

int seed_run_ask(struct seed_run *r, uint64_t node, struct proto_seed_ask *ask,
                 struct proto_seed_answer *a, struct store_why *why)
{
    const struct seed_link *link = &r->config->link;
    ask->format = SEED_FORMAT;
    ask->cluster = r->config->id.cluster;
    ask->group = r->config->id.group;
    ask->node = r->config->id.node;
    int rv = link->ask(link->ctx, node, ask, a, why);
    if (rv)
        return rv;
    if (a->format != SEED_FORMAT || a->node != node)
        return store_why_set(why, -EAGAIN,
                             "another node, or another version, answers at the address of node "
                             "%" PRIu64,
                             node);
    if (a->code == SEED_OK)
        return 0;
    return store_why_set(why, a->code == SEED_GONE ? -ESTALE : -EAGAIN, "node %" PRIu64 ": %.*s",
                         node, (int)a->text.n, a->text.p);
}

int seed_run_wait(const struct seed_run *r, struct store_why *why)
{
    const struct seed_config *c = r->config;
    const struct store_why missing = *why;
    if (!seed_run_report(r, "waiting", 0, 0))
        return store_why_set(why, -ECANCELED, "interrupted: run it again to continue");
    if (c->on_waiting && !c->on_waiting(c->watch ? c->watch->ctx : NULL, missing.text))
        return store_why_set(why, -ECANCELED, "given up: %.270s; run it again to continue",
                             missing.text);
    c->link.pause(c->link.ctx);
    return 0;
}
