/* SPDX-License-Identifier: Apache-2.0 */
#include "edge/money/tier.h"

#include "edge/dialect/usage.h"

enum { SHORT_PROMPT = 100000 }; /* OpenAI serves much longer prompts in the standard tier. */

static bool names_tier(const struct edge_call *call)
{
    return call->tier.named && !call->tier.is_auto;
}

/* A provider owns one profile, whose name is "". */
static struct edge_profiles of_provider(const struct edge_try *t)
{
    struct edge_profiles profiles = *t->profiles;
    profiles.owner = t->route->provider_serial;
    return profiles;
}

static bool is_priority_now(const struct edge_try *t)
{
    const struct edge_profiles own = of_provider(t);
    return edge_default_tier_is_priority(&edge_profiles_read(&own, "")->default_tier, t->now_ms);
}

/* A translation may drop a request for the standard tier. */
bool edge_tier_is_priority_by_default(const struct edge_try *t)
{
    const struct edge_tier *asked = &t->call->tier;
    if (!is_priority_now(t) || t->route->provider->priority_tier)
        return false;
    if (!names_tier(t->call))
        return true;
    return asked->class == PROTO_CLASS_standard && asked->unknown[0] == '\0' &&
           edge_try_is_translated(t);
}

/* A gateway may take the tier from a field that the edge does not know, or from the choice of a
 * host. A model without a price of its own may be a name for the tier. */
static bool may_choose_tier(const struct edge_try *t)
{
    const struct edge_call *call = t->call;
    if (names_tier(call) || call->speed_bytes > 0)
        return true;
    if (call->unbounded != NULL || t->bound->billed.has_unknown_field)
        return true;
    return t->route->provider->kind->chooses_hosts || edge_bound_profile_name(t->bound)[0] == '\0';
}

static bool shows_default(const struct edge_try *t, const struct edge_tier *told)
{
    return told->named && !told->is_auto && told->unknown[0] == '\0' && !may_choose_tier(t);
}

static void note(const struct edge_try *t, void (*saw)(struct edge_default_tier *, uint64_t))
{
    const struct edge_profiles own = of_provider(t);
    saw(&edge_profiles_lock(&own, "")->default_tier, t->now_ms);
    edge_profiles_unlock(&own);
}

/* A client can get the standard tier from a model that has no other, or with a long prompt. */
static bool could_have_had_priority(const struct edge_try *t, const struct edge_usage *usage)
{
    struct proto_units units;
    edge_usage_units(usage, &units);
    const int64_t input = edge_units_input(&units);
    return edge_try_profile(t)->had_priority && input > 0 && input <= SHORT_PROMPT &&
           t->call->parts.hosted == 0;
}

bool edge_tier_learn(const struct edge_try *t, const struct edge_usage *usage)
{
    if (!shows_default(t, &usage->tier))
        return false;
    if (usage->tier.class == PROTO_CLASS_priority) {
        edge_try_lock_profile(t)->had_priority = true;
        edge_profiles_unlock(t->profiles);
        note(t, edge_default_tier_saw_priority);
        return true;
    }
    if (is_priority_now(t) && could_have_had_priority(t, usage))
        note(t, edge_default_tier_saw_standard);
    return false;
}
