/* SPDX-License-Identifier: Apache-2.0 */
#include "tools/replay/committed.h"

#include "ledger/raft/configuration.h"

#include <sys/param.h>

static bool is_alone(const struct replay_source *s, const uint8_t *configuration, size_t n)
{
    return s->has_identity && configuration_is_only(configuration, n, s->identity.node);
}

/* Returns the earlier entry whose chain this one names, or 0. */
static uint64_t named_by(const struct log_entry *e)
{
    struct proto_batch batch;
    if (e->kind != ENTRY_COMMAND || !proto_batch_open(&batch, e->data, e->len) ||
        batch.header.check_index >= e->index)
        return 0;
    return batch.header.check_index;
}

uint64_t replay_committed(struct replay *r)
{
    struct replay_source *s = &r->source;
    struct replay_verdict ignored = {0}; /* Executing the entries reports any damage. */
    const uint64_t last = source_last(s);
    uint64_t committed = r->machine.at.index;
    bool alone = is_alone(s, r->machine.conf.data, r->machine.conf.len);
    for (uint64_t next = committed + 1; next <= last; next += s->page.n) {
        if (!source_need(s, next, last, &ignored))
            break;
        for (unsigned i = 0; i < s->page.n; i++) {
            const struct log_entry *e = &s->page.entries[i];
            const uint64_t named = named_by(e);
            if (e->kind == ENTRY_CHANGE) /* It is in force as soon as it is in the log. */
                alone = is_alone(s, e->data, e->len);
            committed = MAX(committed, named);
            if (alone || e->index == r->o->head_index)
                committed = e->index;
        }
    }
    return committed;
}
