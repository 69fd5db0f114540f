/* SPDX-License-Identifier: Apache-2.0 */
#include "tools/replay/usage.h"

#include "proto/base/clock.h"

static bool fail(struct replay_verdict *v, const char *cause)
{
    return REPLAY_FAIL(v, REPLAY_UNUSABLE, 0, "--usage: %s", cause);
}

bool replay_usage_open(struct replay_usage *u, const char *dir, struct replay_verdict *v)
{
    struct store_why why;
    u->store = usage_store_new(dir, INT64_MAX, &why); /* the node deletes what it does not keep */
    if (!u->store)
        return fail(v, why.text);
    return u->store->at.index == 0 || fail(v, "there is a store already: move it away first");
}

bool replay_usage_write(struct replay_usage *u, const struct core_machine *m, bool last,
                        struct replay_verdict *v)
{
    struct base_buf *facts = &u->notes.facts;
    struct core_position at;
    if (!u->store || (!last && facts->end < USAGE_BATCH_BYTES))
        return true;
    if (u->notes.lost)
        return fail(v, "out of memory");
    core_machine_position(m, &at);
    const struct usage_span span = {u->store->at.index < u->begins.index ? u->begins : u->store->at,
                                    {at.index, core_machine_time(m)}};
    usage_store_begin(u->store, base_wall_us());
    usage_store_take(u->store, &span, (struct proto_str){facts->base, (uint32_t)facts->end});
    base_buf_clear(facts);
    if (!usage_store_commit(u->store))
        return fail(v, u->store->db.why.text);
    if (last)
        replay_usage_close(u);
    return true;
}

void replay_usage_close(struct replay_usage *u)
{
    usage_store_free(u->store);
    base_buf_close(&u->notes.facts);
    *u = (struct replay_usage){0};
}
