/* SPDX-License-Identifier: Apache-2.0
 * The one reader of the ledger's calls, for exported files (calls.c) and fetched bills (charges.c).
 * Give it each fact with facts_take, and then call facts_close.
 *
 * An exact call is one fact, and is passed on at once. An uncertain call may be corrected or adjusted
 * later, and an assumed one names no provider. So these are passed on when all facts are known.
 */
#ifndef HOLDFAST_TOOLS_CTL_RECONCILE_FACTS_H
#define HOLDFAST_TOOLS_CTL_RECONCILE_FACTS_H

#include "tools/ctl/ctl.h"
#include "tools/ctl/reconcile/tally.h"

/* A call, as far as its facts tell. A rebate and the surplus of provisional prices have no hold. */
struct facts_call {
    struct proto_uuid org, hold;
    uint64_t id;
    uint32_t key, took_ms;
    uint8_t event;
    /* These live in c->doc, or for a call that is passed on at once only until `take` returns. */
    const char *customer, *provider, *model;
    int64_t start_us, end_us, last_us; /* `last_us` is the time of its last fact. */
    int64_t charged, fee, listed, forgiven, input, cached, output; /* as in struct books_line */
    bool exact, by_hand, answered, is_rebate;
};

struct facts {
    struct ctl *c;
    const struct tally_ids *providers;
    int64_t since_us, until_us; /* Of calls that began at other times, only exact ones count. */
    /* With `as_paid`, the calls are what orgs have paid: rebates and adjustments count, and a call
     * without a provider counts only if no other provider has served its model. Otherwise they are
     * an upper bound of what the providers can bill. */
    bool as_paid;
    /* `name` may give several models one name, or is NULL. `take` returns false without memory. */
    void (*name)(void *ctx, struct proto_str model, char out[PROTO_NAME_MAX + 1]);
    bool (*take)(void *ctx, const struct facts_call *call, const char *name);
    void *ctx;
    bool found;             /* A call has gone to one of the providers. */
    yyjson_mut_val *others; /* If this object is given, it gets the names of the other providers. */
    struct base_buf kept, served;
};

bool facts_is_ours(const struct facts *r, struct proto_str provider);
/* Both return false if memory runs out. With `pass_on`, the calls that were kept are passed on. */
bool facts_take(struct facts *r, const struct proto_call_row *f);
bool facts_close(struct facts *r, bool pass_on);

#endif
