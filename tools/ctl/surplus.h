/* SPDX-License-Identifier: Apache-2.0
 * Compares what calls were charged at a provisional price (proto/provisional.h) with what they cost
 * at their true price. Reading the calls needs the operator's token. Functions that return int
 * return an enum ctl_exit.
 */
#ifndef HOLDFAST_TOOLS_CTL_SURPLUS_H
#define HOLDFAST_TOOLS_CTL_SURPLUS_H

#include "proto/base/buf.h"
#include "tools/ctl/price.h"

/* Describes one call that was charged at a provisional price. It is copied from a struct
 * proto_provisional_row. Its strings live in the command's JSON document. */
struct surplus_call {
    struct proto_uuid hold;
    uint64_t id, share;
    int64_t time_us, paid, fee;
    /* This is the cost at the true price. It is negative if the catalogue does not have that price
     * yet. */
    int64_t cost;
    uint32_t key;
    bool estimated;
    const char *customer, *provider, *model;
    /* This is the name that the call was priced under, without an option such as "@priority". */
    const char *name;
};

/* These are sums over several calls. `unpriced` counts the calls without a true price; the other
 * fields leave those out. */
struct surplus_sum {
    int64_t calls, unpriced, paid, cost;
};

/* ---- surplus.c ---- */
/* Appends a struct proto_org_row for each org to `orgs`. The orgs' names are copied into c->doc.
 * Nothing is appended if the cluster's feature level is too low for provisional prices. */
int surplus_orgs(struct ctl *c, struct base_buf *orgs);
/* Returns the catalogue's price that an edge would now charge for this call, or NULL if there is
 * none. */
const struct proto_price *surplus_true_row(const struct prices *catalogue,
                                           const struct proto_provisional_row *row);
/* Appends a struct surplus_call for each of the org's calls to `calls`, sorted by name, share and
 * id. It fails when the monotonic clock reaches `until_ms`; 0 means no deadline. */
int surplus_read(struct ctl *c, const struct proto_uuid *org, const struct prices *catalogue,
                 uint64_t until_ms, struct base_buf *calls);
/* Adds `first` and the following calls with the same name to `sum`. Returns the first call with
 * another name, or `end`. */
const struct surplus_call *surplus_add(const struct surplus_call *first,
                                       const struct surplus_call *end, struct surplus_sum *sum);
/* Writes the sums as the JSON fields `charged`, `true_cost`, `surplus` and `shortfall`. */
void surplus_write(struct ctl *c, yyjson_mut_val *to, const struct surplus_sum *sum);

/* ---- price_provisional.c ---- */
/* Lists the models that were served at a provisional price, and what to do about each. It never
 * fails the command, and gives up after PRICE_PATIENCE_MS. If `catalogue` is NULL, the active
 * catalogue is used. */
void price_provisional_tell(struct ctl *c, const struct prices *catalogue);

/* ---- price_rebate.c ---- */
extern const struct args_command cmd_price_rebate;

#endif
