/* SPDX-License-Identifier: Apache-2.0 */
#include "ledger/copy/seed_run.h"

#include "ledger/store/entry_codec.h"

#include <errno.h>
#include <inttypes.h>

bool seed_run_report(const struct seed_run *r, const char *what, uint64_t done, uint64_t total)
{
    return copy_watch_report(r->config->watch, what, done, total);
}

int seed_run_ask(struct seed_run *r, uint64_t node, struct proto_seed_ask *ask,
                 struct proto_seed_answer *a, struct store_why *why)
{
    return seed_ask(&r->config->link, &r->config->id, node, ask, a, why);
}

int seed_ask(const struct seed_link *link, const struct node_identity *asker, uint64_t node,
             struct proto_seed_ask *ask, struct proto_seed_answer *a, struct store_why *why)
{
    ask->format = SEED_FORMAT;
    ask->cluster = asker->cluster;
    ask->group = asker->group;
    ask->node = asker->node;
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

int seed_read_entries(const struct proto_seed_answer *a, uint64_t first, uint64_t term,
                      struct log_page *page, struct store_why *why)
{
    if (a->count == 0)
        return store_why_set(why, -EAGAIN, "node %" PRIu64 " lacks entry %" PRIu64, a->node, first);
    if (a->count > SEED_ENTRIES_MAX)
        return store_why_set(why, -EUCLEAN, "an answer has more than %d entries", SEED_ENTRIES_MAX);
    const uint8_t *p = (const uint8_t *)a->bytes.p, *end = p + a->bytes.n;
    page->n = 0;
    page->used = 0;
    for (uint32_t i = 0; i < a->count; i++) {
        struct log_entry e = {.index = first + i};
        if (entry_sequence_get(&p, end, &e) != 0 || e.term < term ||
            (e.kind == ENTRY_CHANGE && (e.len == 0 || e.len > ENTRY_CONF_MAX)))
            return store_why_set(why, -EUCLEAN, "entry %" PRIu64 " was sent damaged", e.index);
        if (log_page_put(page, &e) != 0)
            return store_why_set(why, -ENOMEM, "no memory for the entries");
        term = e.term;
    }
    log_page_settle(page);
    return p == end ? 0 : store_why_set(why, -EUCLEAN, "bytes follow the last entry of an answer");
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
