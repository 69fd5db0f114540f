/* SPDX-License-Identifier: Apache-2.0 */
#include "ledger/core/rules.h"

static struct core_rules *get(struct core_machine *m, const struct proto_uuid *org)
{
    struct core_key k;
    core_key_org_bytes(&k, CORE_TABLE_rules, org, "", 0);
    return core_get(m, &k);
}

const struct core_rules *core_rules_get(struct core_machine *m, const struct proto_uuid *org)
{
    return get(m, org);
}

struct core_rules *core_rules_touch(struct core_machine *m, struct core_command *x)
{
    struct core_rules *r = get(m, &x->org_id);
    if (!r) {
        struct core_key k;
        core_key_org_bytes(&k, CORE_TABLE_rules, &x->org_id, "", 0);
        r = core_put(m, &k, sizeof *r);
    }
    core_touch(m, r);
    return r;
}

/* After the highest version comes 1: 0 and PROTO_RULES_ASK have meanings of their own. */
void core_rules_raise(struct core_machine *m, struct core_command *x)
{
    x->org->rules_version = x->org->rules_version % (PROTO_RULES_ASK - 1) + 1;
    core_touch(m, x->org);
}

/* The place of the model; CORE_DOWNGRADES_MAX: it has none. An empty name: a free place. */
static uint32_t place_of(const struct core_rules *r, struct proto_str model)
{
    uint32_t i = 0;
    while (i < CORE_DOWNGRADES_MAX && !proto_str_eq(core_str(r->model[i], r->model_n[i]), model))
        i++;
    return i;
}

bool core_rules_have_room(struct core_machine *m, const struct proto_uuid *org,
                          struct proto_str from, struct proto_str to)
{
    const struct core_rules *r = get(m, org);
    if (!r || to.n == 0 || place_of(r, to) < CORE_DOWNGRADES_MAX ||
        place_of(r, core_str("", 0)) < CORE_DOWNGRADES_MAX)
        return true;
    const uint32_t i = from.n > 0 ? place_of(r, from) : CORE_DOWNGRADES_MAX;
    return i < CORE_DOWNGRADES_MAX && r->uses[i] == 1;
}

/* Both return whether the set of names has changed. */
static bool forget(struct core_rules *r, struct proto_str model)
{
    const uint32_t i = place_of(r, model);
    if (i == CORE_DOWNGRADES_MAX || --r->uses[i] > 0)
        return false;
    r->model_n[i] = 0;
    memset(r->model[i], 0, sizeof r->model[i]);
    return true;
}

static bool note(struct core_rules *r, struct proto_str model)
{
    uint32_t i = place_of(r, model);
    if (i < CORE_DOWNGRADES_MAX) {
        r->uses[i]++;
        return false;
    }
    i = place_of(r, core_str("", 0));
    if (i == CORE_DOWNGRADES_MAX)
        return false;
    r->uses[i] = 1;
    r->model_n[i] = (uint8_t)model.n;
    memcpy(r->model[i], model.p, model.n);
    return true;
}

void core_rules_change(struct core_machine *m, struct core_command *x, struct proto_str from,
                       struct proto_str to)
{
    if (proto_str_eq(from, to))
        return;
    struct core_rules *r = core_rules_touch(m, x);
    bool changed = from.n > 0 && forget(r, from);
    changed |= to.n > 0 && note(r, to);
    if (changed)
        core_rules_raise(m, x);
}
