/* SPDX-License-Identifier: Apache-2.0
 * A "model list" (proto/rules/access.h) says which models may be called with the API keys of an org, a
 * team or a member. This file stores and checks those lists. It also decides who may change a
 * member's model list or rate limit. These rules apply once the cluster's feature level (the
 * version of the ledger's rules) has reached PROTO_LEVEL_ACCESS.
 *
 * A member's model list, rate limit and blocked status are kept when the member is removed from the
 * org, and apply again if the same person rejoins. They are deleted only when an admin erases that
 * person's e-mail address.
 */
#ifndef HOLDFAST_LEDGER_CORE_ACCESS_H
#define HOLDFAST_LEDGER_CORE_ACCESS_H

#include "ledger/core/child/child.h"
#include "ledger/core/handler.h"
#include "proto/message/query.h"

/* Tests whether a command changes `field`, that is, whether the field's bit is set in the mask
 * v->given. `v` is the command's body, and `message` is its name, such as member_set. Use the macro
 * for fields that were added to the command at a later feature level. */
#define CORE_GIVES(v, message, field)                                                              \
    (((v)->given >> offsetof(struct proto_##message##_nth, field) & 1) != 0)

/* Returns a model list, or an empty string if the list is not set. `owner` selects the kind of
 * list: a member's, a team's, the org's own, or the one that the operator has set for the org.
 * `number` is the id of the member or team, and is 0 for the other two kinds. */
struct proto_str core_list_get(struct core_machine *m, const struct proto_uuid *org,
                               enum proto_list_owner owner, uint32_t number);
/* Replaces a model list of x->org; `owner` and `number` select the list as in core_list_get. The
 * function appends the change to x->before and x->after, the texts of the command's audit record.
 * So call it after the rest of those texts has been written. */
void core_list_set(struct core_machine *m, struct core_command *x, enum proto_list_owner owner,
                   uint32_t number, struct proto_str list);
void core_list_drop(struct core_machine *m, const struct proto_uuid *org,
                    enum proto_list_owner owner, uint32_t number);

/* Returns whether the org, or any of its teams or members, has ever had a model list. For most orgs
 * the result is false, and then only an API key's own model list needs to be checked. */
static inline bool core_lists_any(const struct core_org *org)
{
    return (org->limited.has_had & ~CORE_HAS_HAD_BLOCK) != 0;
}
/* Checks the model against the lists of the API key's member, team and org. Returns the owner (enum
 * proto_list_owner) of the first list that forbids the model, or 0 if all lists allow it. The API
 * key's own list is not checked here. */
unsigned core_lists_refuse(struct core_machine *m, const struct core_command *x,
                           const struct core_apikey *key, const struct proto_candidate *model);
/* Adds the model lists to *v, which describes an API key. On entry, v->models is the key's own
 * list. The function collects that list and the lists of v->org, v->team and v->member in v->lists.
 * It then sets v->models to the models that all these lists allow. v->lists points into the state
 * machine's scratch memory. The lists of a child key's path are added as further lists of the key. */
void core_lists_tell(struct core_machine *m, const struct core_org *org,
                     const struct core_path *path, struct proto_identity *v);

/* Returns OK if the command's sender may change this member's model list or rate limit, and
 * FORBIDDEN otherwise. */
enum proto_code core_access_may_bind(struct core_machine *m, const struct core_command *x,
                                     uint32_t member);

#endif
