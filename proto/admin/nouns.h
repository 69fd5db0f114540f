/* SPDX-License-Identifier: Apache-2.0
 * The parts of the table, in the order of the help. Private to proto/admin.
 */
#ifndef HOLDFAST_PROTO_ADMIN_NOUNS_H
#define HOLDFAST_PROTO_ADMIN_NOUNS_H

#include "proto/admin/admin.h"

#define ADMIN_NOUNS(X)                                                                             \
    X(org)                                                                                         \
    X(settings)                                                                                    \
    X(members)                                                                                     \
    X(invite)                                                                                      \
    X(account)                                                                                     \
    X(team)                                                                                        \
    X(key)                                                                                         \
    X(child)                                                                                       \
    X(customer)                                                                                    \
    X(deposit)                                                                                     \
    X(grant)                                                                                       \
    X(refund)                                                                                      \
    X(chargeback)                                                                                  \
    X(adjust)                                                                                      \
    X(rebate)                                                                                      \
    X(billing)                                                                                     \
    X(payment)                                                                                     \
    X(topup)                                                                                       \
    X(plan)                                                                                        \
    X(budget)                                                                                      \
    X(limit)                                                                                       \
    X(guardrail)                                                                                   \
    X(prompt)                                                                                      \
    X(price)                                                                                       \
    X(hold)                                                                                        \
    X(batch)                                                                                       \
    X(statement)                                                                                   \
    X(usage)                                                                                       \
    X(calls)                                                                                       \
    X(facts)                                                                                       \
    X(live)                                                                                        \
    X(gaps)                                                                                        \
    X(attention)                                                                                   \
    X(alert)                                                                                       \
    X(channel)                                                                                     \
    X(outbox)                                                                                      \
    X(token)                                                                                       \
    X(service)                                                                                     \
    X(audit)                                                                                       \
    X(refusals)                                                                                    \
    X(whoami)

#define X(name) extern const struct admin_noun admin_##name;
ADMIN_NOUNS(X)
#undef X

/* For .words, from a list of X(number, name): "org|team|..." */
#define ADMIN_WORD(number, name, ...) "|" #name
#define ADMIN_WORDS(list) &(list(ADMIN_WORD))[1]

#define ADMIN_PAYABLE "whole cents, from 5 to 999,999.99 dollars"
/* A member of the body of a query about usage. */
#define ADMIN_ASK(json, member, is, ...)                                                           \
    {.name = (json),                                                                               \
     .at = offsetof(struct proto_query, usage.member),                                             \
     .size = ADMIN_FIT_##is(((struct proto_query *)0)->usage.member),                              \
     .kind = ADMIN_##is,                                                                           \
     .help = __VA_ARGS__}

/* The field of each `create` and `put` that makes it safe to repeat (update.h). */
#define ADMIN_UPDATE(help) ADMIN_ASIDE("update", FLAG, help)
#define ADMIN_ALWAYS_UPDATES ADMIN_UPDATE("has no effect, because this command always updates")

#define ADMIN_USER_ROLES "owner|admin|member|viewer"

/* ---- for `complete` ---- */
static inline yyjson_mut_val *admin_member(const struct admin_reader *r, const char *name)
{
    return yyjson_mut_obj_get(r->object, name);
}
/* Reads the member into the body, as admin_read() does. */
bool admin_read_member(struct admin_reader *r, const struct admin_field *f, void *body);
/* Returns false. why: follows the member's name, as " is missing". */
__attribute__((format(printf, 3, 4))) bool admin_refuse(struct admin_reader *r, const char *member,
                                                        const char *why, ...);
/* Refuses the field `models` if it is too long for a budget or limit, which `noun` names. */
bool admin_check_patterns(struct admin_reader *r, const char *noun, uint32_t n,
                          const struct proto_allowed *patterns);
/* A copy that lives as long as the request. false: refused for lack of memory. */
bool admin_keep(struct admin_reader *r, const void *bytes, size_t n, struct proto_str *copy);
/* The filter `label` of a list, and whether a row passes it (lookup.c). */
#define ADMIN_LABEL_FILTER(what)                                                                   \
    ADMIN(query_head, "label", label, TEXT, "only " what " with this label, in upper or lower case")
bool admin_has_label(yyjson_mut_val *request, yyjson_mut_val *row);
/* Makes r->secret with proto_key_make or proto_admin_make. */
void admin_make_secret(struct admin_reader *r,
                       void (*make)(const uint8_t *, const uint8_t *, char *),
                       struct proto_str *public, struct proto_hash *hash);

/* budget_put.c */
extern const struct admin_field admin_budget_put[];
bool admin_budget_complete(struct admin_reader *r, void *body);
/* outbox.c */
struct proto_item_row admin_outbox_shown(struct proto_item_row i);
/* invite.c */
extern const struct admin_field admin_invite_make[];
bool admin_invite_complete(struct admin_reader *r, void *body);

#endif
