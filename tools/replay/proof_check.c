/* SPDX-License-Identifier: Apache-2.0
 * Follows a proof from its charge to its last head. What it says of the charge is read from the bytes
 * that went into the hashes, and from nothing else.
 */
#include "tools/replay/proof.h"

#include "proto/rules/money.h"
#include "proto/wire/chain.h"

#include <stdio.h>

static struct proto_hash leaf_of(const struct proof *p)
{
    struct proto_hash leaf, chain = p->before;
    if (p->by_ledger)
        return proto_head_ending_leaf(&p->ending);
    proto_chain_leaf(p->command, p->command_n, p->result, p->result_n, &leaf);
    const struct proto_hash root = proto_path_follow(&p->to_entry, leaf);
    proto_chain_next(&chain, p->ending.index, p->term, p->clock_us, &root);
    return proto_head_entry_leaf(p->ending.time_us, &chain);
}

static bool leads_to_end(struct proof *p)
{
    struct proto_head_row *h = p->head;
    h->root = proto_path_follow(&p->to_head, leaf_of(p));
    h->hash = proto_head_hash(h);
    for (; h + 1 < p->head + p->heads; h++) {
        h[1].cluster = h->cluster;
        h[1].number = h->number + 1;
        h[1].first = h->last + 1;
        h[1].previous = h->hash;
        h[1].hash = proto_head_hash(&h[1]);
    }
    return memcmp(&h->hash, &p->end, sizeof p->end) == 0;
}

/* false: it is no command that has ended a call. */
static bool read_command(const struct proof *p, struct proof_charge *out)
{
    struct proto_command c;
    struct proto_result r;
    if (!proto_command_get(p->command, p->command_n, &c, NULL) ||
        !proto_result_get(p->result, p->result_n, &r, NULL) || r.code != PROTO_OK ||
        r.shape != PROTO_SHAPE_settled || (r.flags & PROTO_FLAG_DUPLICATE) ||
        proto_uuid_none(&c.head.org))
        return false;
    switch (c.head.kind) {
    case PROTO_CMD_settle:
    case PROTO_CMD_batch_settle:
        out->what.hold =
            c.head.kind == PROTO_CMD_settle ? c.body.settle.hold : c.body.batch_settle.hold;
        out->way = r.flags & PROTO_FLAG_ESTIMATED ? PROOF_ESTIMATED : PROOF_SETTLED;
        break;
    case PROTO_CMD_release:
        out->what.hold = c.body.release.hold;
        out->way = PROOF_RELEASED;
        break;
    case PROTO_CMD_hold_end:
        out->what.hold = c.body.hold_end.hold;
        out->way = PROOF_OPERATOR;
        break;
    default:
        return false;
    }
    out->what.org = c.head.org;
    out->what.fee = r.body.settled.fee;
    return proto_sub(r.body.settled.cost, r.body.settled.written_off, &out->what.cost);
}

bool proof_check(struct proof *p, struct proof_charge *out, char why[PROOF_WHY])
{
    struct proof_charge charge = {.what = p->ending, .way = PROOF_LEDGER};
    const struct proto_ending *what = &charge.what;
    const char *cause = NULL;
    if (!leads_to_end(p))
        cause = "the proof was changed: its lines do not give the hash in its last line";
    else if (what->index < p->head[0].first || what->index > p->head[0].last)
        cause = "the proof's head does not cover its entry";
    else if ((!p->by_ledger && !read_command(p, &charge)) || what->cost < 0 || what->fee < 0 ||
             !proto_add(what->cost, what->fee, &charge.charged))
        cause = "the proof is not about a charge that this version can read";
    if (cause)
        (void)snprintf(why, PROOF_WHY, "%s", cause);
    else
        *out = charge;
    return !cause;
}
