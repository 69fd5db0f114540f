/* SPDX-License-Identifier: Apache-2.0
 * Checks a model against the allow-lists of an API key, in cases where the ledger does not check it
 * as part of a hold. The ledger uses the same rules (proto/access.h). This code does no I/O.
 */
#ifndef HOLDFAST_EDGE_DIALECT_ALLOWED_H
#define HOLDFAST_EDGE_DIALECT_ALLOWED_H

#include "edge/dialect/error.h"
#include "proto/query.h"

/* Returns 0 if the key may use the model. Otherwise returns the owner (a PROTO_LIST_ value) of an
 * allow-list that has neither `model` nor `price`. `price` is the name of the model's row in the
 * price catalogue, or "". */
static inline unsigned edge_allowed_lacks(const struct proto_identity *who, const char *model,
                                          const char *price)
{
    if (who->lists.n > 0)
        return proto_lists_refuse(who->lists, proto_str_of(model), proto_str_of(price));
    for (uint32_t i = 0; i < who->models.n; i++)
        if (proto_str_eq(who->models.e[i].model, proto_str_of(model)) ||
            proto_str_eq(who->models.e[i].model, proto_str_of(price)))
            return 0;
    return who->models.n > 0 ? PROTO_LIST_key : 0;
}

/* Appends a sentence to the error's message that says whose allow-list lacks the model. Appends
 * nothing if that is the key's own list. `team` is the name of the key's team. */
static inline void edge_allowed_tell(struct edge_error *e, unsigned owner, struct proto_str team)
{
    static const char *const whose[] = {[PROTO_LIST_member] = "its member",
                                        [PROTO_LIST_team] = "its team",
                                        [PROTO_LIST_org] = "its organisation",
                                        [PROTO_LIST_operator] = "the operator"};
    if (owner <= PROTO_LIST_key || owner > PROTO_LIST_operator)
        return;
    edge_error_add(e, " The list of models of %s", whose[owner]);
    if (owner == PROTO_LIST_team && team.n > 0)
        edge_error_add(e, " '%.*s'", (int)team.n, team.p);
    edge_error_add(e, " does not allow it.");
}

#endif
