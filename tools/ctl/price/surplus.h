/* SPDX-License-Identifier: Apache-2.0
 * A call to a new model that is not in the price catalogue yet can be charged at a *provisional
 * price*, which is deliberately high (proto/message/provisional.h). The *true price* is the one
 * that the catalogue gets later. The *surplus* is what a call was charged above its true price.
 * These functions compute the surplus, so that it can be refunded.
 *
 * Reading the calls needs the operator's token. Functions that return int return an enum ctl_exit.
 */
#ifndef HOLDFAST_TOOLS_CTL_PRICE_SURPLUS_H
#define HOLDFAST_TOOLS_CTL_PRICE_SURPLUS_H

#include "proto/base/buf.h"
#include "tools/ctl/price/price.h"

/* Describes one call that was charged at a provisional price. It is copied from a struct
 * proto_provisional_row. Its strings belong to the JSON document `doc` of struct ctl. */
struct surplus_call {
    struct proto_uuid hold;
    /* Calls with the same value of `share` can be refunded together, by one ledger command. */
    uint64_t id, share;
    int64_t time_us, paid, fee;
    /* This is the cost at the true price. It is negative if the catalogue does not have that price
     * yet. */
    int64_t cost;
    uint32_t key;
    bool estimated;
    const char *customer, *provider, *model;
    /* `name` is the model name that was used to look up the call's price, without a suffix such as
     * "@priority". */
    const char *name;
};

/* Holds the totals of several calls. `calls`, `paid` and `cost` cover only the calls whose true
 * price is known. `unpriced` counts the remaining calls. */
struct surplus_sum {
    int64_t calls, unpriced, paid, cost;
};

/* ---- surplus.c ---- */
/* Appends a struct proto_org_row for each org to `orgs`. The orgs' names are copied into c->doc. */
int surplus_orgs(struct ctl *c, struct base_buf *orgs);
/* Returns the true price of the call `row`: the catalogue entry that the gateway would use for the
 * same call now. Returns NULL if there is none. */
const struct proto_price *surplus_true_row(const struct prices *catalogue,
                                           const struct proto_provisional_row *row);
/* Appends a struct surplus_call to `calls` for each provisionally priced call of the org that has
 * not been refunded yet. The result is sorted by the fields `name`, `share` and `id`. It fails when
 * the monotonic clock reaches `until_ms`; 0 means no deadline. */
int surplus_read(struct ctl *c, const struct proto_uuid *org, const struct prices *catalogue,
                 uint64_t until_ms, struct base_buf *calls);
/* Sums up one model's calls in a sorted array: it adds `first`, and the following calls with the
 * same `name`, to *sum. Returns the first call with another `name`, or `end`. */
const struct surplus_call *surplus_add(const struct surplus_call *first,
                                       const struct surplus_call *end, struct surplus_sum *sum);
/* Writes the sums as the JSON fields `charged`, `true_cost`, `surplus` and `shortfall`. The
 * shortfall is the amount by which the true cost exceeds the charge. */
void surplus_write(struct ctl *c, yyjson_mut_val *to, const struct surplus_sum *sum);

/* ---- price_provisional.c ---- */
/* Lists the models that were served at a provisional price, and what to do about each. The list is
 * optional: the function ignores errors, and gives up after PRICE_PATIENCE_MS. If `catalogue` is
 * NULL, the active catalogue is used. */
void price_provisional_tell(struct ctl *c, const struct prices *catalogue);

/* ---- price_rebate.c ---- */
extern const struct args_command cmd_price_rebate;

#endif
