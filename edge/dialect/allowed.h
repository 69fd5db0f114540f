/* SPDX-License-Identifier: Apache-2.0
 * Whether a key may use a model that no hold names, and how a refusal says whose list lacks it. The
 * ledger checks the model of a hold by the same rules (proto/access.h). Pure.
 */
#ifndef HOLDFAST_EDGE_DIALECT_ALLOWED_H
#define HOLDFAST_EDGE_DIALECT_ALLOWED_H

#include "edge/dialect/error.h"
#include "proto/query.h"

/* The owner of a list that has neither name; 0: the key may use the model. price may be "". */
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

/* Adds a sentence to the error's message, unless the list is the key's own. team: its name. */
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
