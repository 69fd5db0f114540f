/* SPDX-License-Identifier: Apache-2.0
 * Refuses a request that the cluster's feature level does not have, before it is sent. A command's
 * level follows from the message definitions. The levels of queries are listed here.
 */
#include "proto/admin/admin.h"

#include "proto/budget.h"

#include <stdio.h>

/* ---- commands ---- */

#define X(number, name, ...) PROTO_DEFINE_LENGTH(name)
PROTO_COMMANDS(X)
#undef X

/* Returns the level of the last field that would be encoded. It reads no text, so the command may
 * be incomplete. It ignores list elements, which have no levels in admin commands. */
static uint32_t level_of_fields(const struct proto_command *c)
{
    switch (c->head.kind) {
#define X(number, name, ...)                                                                       \
    case number:                                                                                   \
        return proto_##name##_level_at(proto_##name##_length(&c->body.name, 0));
        PROTO_COMMANDS(X)
#undef X
    default:
        return PROTO_LEVEL_FIRST;
    }
}

static uint32_t level_of_definition(const struct proto_command *c)
{
    struct proto_command whole = *c;
    whole.fields_level = level_of_fields(c);
    if (c->head.kind == PROTO_CMD_budget_put)
        whole.body.budget_put.given = 0; /* The scope of a partial update counts too. */
    return proto_command_level(&whole);
}

/* Returns the level that the encoding cannot show, or 0. A field that is set to its default value
 * is not encoded, so an old node would ignore that change of a key. */
static uint32_t level_of_meaning(const struct proto_command *c)
{
    if (c->head.kind == PROTO_CMD_key_set) {
        const uint32_t given = c->body.key_set.given;
        if (given >> offsetof(struct proto_key_set_nth, children) != 0)
            return PROTO_LEVEL_CHILDREN;
        if (given >> offsetof(struct proto_key_set_nth, team) != 0)
            return PROTO_LEVEL_BATCHES;
    }
    if (c->head.kind == PROTO_CMD_budget_put) {
        const struct proto_budget_put *put = &c->body.budget_put;
        if (put->team != 0 && proto_scope_is_named(put->scope))
            return PROTO_LEVEL_REPLACEABLE;
    }
    return 0;
}

/* The text is valid until this thread's next call. */
const char *admin_too_early(const struct proto_command *c, uint32_t level)
{
    static _Thread_local char why[ADMIN_EXPECTED_MAX];
    const uint32_t defined = level_of_definition(c), meant = level_of_meaning(c);
    const uint32_t needed = defined > meant ? defined : meant;
    if (needed <= level || needed == PROTO_LEVEL_FIRST)
        return NULL;
    (void)snprintf(why, sizeof why,
                   "this needs feature level %u: run 'holdfastctl cluster upgrade'",
                   (unsigned)needed);
    return why;
}

/* ---- queries ---- */

static const char needs_people[] =
    "members, personal keys and budgets for some models need feature "
    "level 5: run 'holdfastctl cluster upgrade'";

static const char needs_batches[] =
    "batches need feature level 7: run 'holdfastctl cluster upgrade'";
static const char needs_quota[] =
    "the settings for batches need feature level 8: run 'holdfastctl cluster upgrade'";
static const char needs_billing[] = "this needs feature level 6: run 'holdfastctl cluster upgrade'";

static const char needs_children[] = "child keys and budgets of providers need feature level 11: "
                                     "run 'holdfastctl cluster upgrade'";

const char *admin_query_too_early(const struct proto_query *q, uint32_t level)
{
    const unsigned kind = q->head.kind;
    const bool of_member =
        (kind == PROTO_QUERY_keys || kind == PROTO_QUERY_budgets) && q->head.of != 0;
    const struct proto_usage_query *u = &q->usage;
    const bool by_member =
        proto_query_about_usage(kind) &&
        (u->member != 0 || u->by == PROTO_BY_member || u->also_by == PROTO_BY_member);
    if (level < PROTO_LEVEL_BILLING && kind == PROTO_QUERY_calls && proto_usage_searches(u))
        return "the search by id needs feature level 6: run 'holdfastctl cluster upgrade'";
    if (kind == PROTO_QUERY_usage && u->step == PROTO_STEP_MONTH && level < PROTO_LEVEL_SIGHT)
        return "sums by month need feature level 17: run 'holdfastctl cluster upgrade'";
    if (kind == PROTO_QUERY_children && level < PROTO_LEVEL_CHILDREN)
        return needs_children;
    if (kind == PROTO_QUERY_member_budgets && level < PROTO_LEVEL_REFUSING)
        return "this list needs feature level 12: run 'holdfastctl cluster upgrade'";
    if (kind == PROTO_QUERY_member_budgets && u->team != 0 && level < PROTO_LEVEL_LEADS)
        return "the filter by team needs feature level 17: run 'holdfastctl cluster upgrade'";
    if (kind == PROTO_QUERY_unconfirmed && level < PROTO_LEVEL_LOST_EDGES)
        return "ending all holds needs feature level 14: run 'holdfastctl cluster upgrade'";
    if (kind == PROTO_QUERY_attention && level < PROTO_LEVEL_ATTENTION)
        return "this list needs feature level 11: run 'holdfastctl cluster upgrade'";
    if (kind == PROTO_QUERY_month && level < PROTO_LEVEL_BILLING)
        return "statements need feature level 6: run 'holdfastctl cluster upgrade'";
    const bool of_people = kind >= PROTO_QUERY_members && kind <= PROTO_QUERY_refusals;
    if (level < PROTO_LEVEL_OWN_BATCHES && kind == PROTO_QUERY_batch_quota)
        return needs_quota;
    if (level < PROTO_LEVEL_BATCHES && kind == PROTO_QUERY_batches)
        return needs_batches;
    if (level < PROTO_LEVEL_BILLING && kind >= PROTO_QUERY_billing && kind < PROTO_QUERY_usage)
        return needs_billing;
    return level < PROTO_LEVEL_PEOPLE && (of_member || by_member || of_people) ? needs_people
                                                                               : NULL;
}
