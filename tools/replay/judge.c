/* SPDX-License-Identifier: Apache-2.0 */
#include "tools/replay/judge.h"

#include "ledger/store/origin.h"

#include <inttypes.h>

void judge_reach(struct replay *r)
{
    const struct replay_options *o = r->o;
    const uint64_t last = r->machine.at.index;
    if (o->has_head && !r->facts.head_met)
        (void)replay_fail(&r->verdict, REPLAY_MISMATCH, last + 1,
                          "the log ends at entry %" PRIu64 ", before the expected head %" PRIu64,
                          last, o->head_index);
    if (o->has_digest && !r->facts.digest_met)
        (void)replay_fail(&r->verdict, REPLAY_MISMATCH, last + 1,
                          "the log ends at entry %" PRIu64 ", before entry %" PRIu64
                          " of the expected digest",
                          last, o->digest_index);
    if (o->has_receipt && !r->facts.receipt_met)
        (void)replay_fail(&r->verdict, REPLAY_MISMATCH, last + 1,
                          "the log ends at entry %" PRIu64 ", before entry %" PRIu64
                          " of the receipt",
                          last, o->receipt_index);
}

void judge_emptiness(struct replay *r)
{
    if (r->o->allow_empty)
        return;
    if (!core_machine_initialised(r->machine.core)) {
        r->verdict.reason = REPLAY_EMPTY;
        (void)replay_fail(&r->verdict, REPLAY_UNUSABLE, 0,
                          "nothing has been written to this ledger yet");
    } else if (!r->facts.compared) {
        (void)replay_fail(&r->verdict, REPLAY_MISMATCH, 0,
                          "the state has no checkpoint to compare with. If the node ran for a "
                          "moment only, use --allow-empty");
    }
}

static bool has_chosen_org(const struct replay *r)
{
    for (const struct replay_book *k = r->books.first; k; k = k->next)
        if (replay_options_choose(r->o, &k->org, k->name))
            return true;
    return false;
}

void judge_identity(struct replay *r)
{
    const struct replay_source *s = &r->source;
    const struct proto_uuid *genesis = core_machine_cluster(r->machine.core);
    struct proto_uuid origin;
    /* A backup does not say whether its cluster was restored from another one. */
    bool known = core_machine_initialised(r->machine.core) && s->has_identity && s->log;
    if (known && !proto_uuid_eq(&s->identity.cluster, genesis) &&
        (origin_read(r->o->dir, &origin) != 0 || !proto_uuid_eq(&origin, genesis)))
        (void)replay_fail(&r->verdict, REPLAY_MISMATCH, 0,
                          "the data directory belongs to one cluster, its log to another");
    if ((r->o->has_org || r->o->org_name) && !has_chosen_org(r))
        (void)replay_fail(&r->verdict, REPLAY_UNUSABLE, 0, "this log has no such organisation");
}

void judge_leaders(struct replay *r)
{
    const struct replay_leader *l = replay_leaders_open(&r->leaders);
    char ours[PROTO_HASH_TEXT], theirs[PROTO_HASH_TEXT];
    if (!l || r->facts.tail_replaced || (r->verdict.set && r->verdict.exit == REPLAY_UNUSABLE))
        return;
    r->verdict.set = false; /* this came first */
    r->facts.confirmed = l->good;
    (void)replay_fail(
        &r->verdict, REPLAY_MISMATCH, l->good + 1,
        "chain at entry %" PRIu64 ": the leader of term %" PRIu64 " says %s in entry %" PRIu64
        ", the log gives %s. Neither the state nor a later leader confirms the log: "
        "it was changed, or that leader had diverged. On a single node, suspect its state first",
        l->index, l->term, proto_hash_print(&l->theirs, theirs), l->first,
        proto_hash_print(&l->ours, ours));
}

void judge_rates(struct replay *r)
{
    const struct replay_rates *k = &r->rates;
    if (k->no_memory)
        (void)replay_fail(&r->verdict, REPLAY_UNUSABLE, 0, "no memory to count the calls");
    else if (k->passed)
        (void)replay_fail(&r->verdict, REPLAY_MISMATCH, k->index,
                          "entry %" PRIu64 ": %" PRIu32
                          " calls were admitted within 60 seconds, and the limit is %" PRIu32,
                          k->index, k->most, k->most_of);
}
