/* SPDX-License-Identifier: Apache-2.0
 * Stores and checks the lists of allowed models (proto/access.h) that apply to all API keys of an
 * org, a team or a member. It also decides who may change a member's restrictions. These rules
 * apply from PROTO_LEVEL_ACCESS on.
 *
 * A member's model list, rate limit and blocked status are kept when the member is removed, and
 * apply again if the same person rejoins. They are deleted only when an admin erases the e-mail
 * address.
 */
#ifndef HOLDFAST_LEDGER_CORE_ACCESS_H
#define HOLDFAST_LEDGER_CORE_ACCESS_H

#include "ledger/core/handler.h"
#include "proto/query.h"

/* Tests whether the bit of `field` is set in the command's `given` mask, which means that the
 * command changes that field. Use it for fields that a later feature level has added. */
#define CORE_GIVES(v, message, field)                                                              \
    (((v)->given >> offsetof(struct proto_##message##_nth, field) & 1) != 0)

/* Returns the model list of `owner`, or an empty string if it has none. `number` identifies the
 * team or member, and is 0 for the org's lists. */
struct proto_str core_list_get(struct core_machine *m, const struct proto_uuid *org,
                               enum proto_list_owner owner, uint32_t number);
/* Replaces a model list of x->org. It appends the change to the texts of the command's audit
 * record, so call it after all other audit texts have been written. */
void core_list_set(struct core_machine *m, struct core_command *x, enum proto_list_owner owner,
                   uint32_t number, struct proto_str list);
void core_list_drop(struct core_machine *m, const struct proto_uuid *org,
                    enum proto_list_owner owner, uint32_t number);

/* Returns whether the org, its teams or its members have ever had a model list. In most orgs they
 * have not, and only a key's own list needs to be checked. */
static inline bool core_lists_any(const struct core_org *org)
{
    return (org->limited.has_had & ~CORE_HAS_HAD_BLOCK) != 0;
}
/* Returns the owner (enum proto_list_owner) of the first list that forbids the model, or 0 if all
 * lists allow it. The key's own list is not checked here. */
unsigned core_lists_refuse(struct core_machine *m, const struct core_command *x,
                           const struct core_apikey *key, const struct proto_candidate *model);
/* Collects in v->lists the model lists of v->org, v->team and v->member, and the key's own list
 * v->models. It then reduces v->models to the models that all these lists allow. v->lists points
 * into the state machine's scratch memory. */
void core_lists_tell(struct core_machine *m, const struct core_org *org, struct proto_identity *v);

/* Returns OK if the command's sender may change this member's model list or rate limit, and
 * FORBIDDEN otherwise. */
enum proto_code core_access_may_bind(struct core_machine *m, const struct core_command *x,
                                     uint32_t member);

#endif
