/* SPDX-License-Identifier: Apache-2.0 */
#include "ledger/core/steps.h"

/* A minute can begin in the middle of one record and end in the middle of another. */
enum { TURNS = CORE_RATE_STEPS / CORE_STEPS_IN_RECORD + 2 };

static int64_t last_of(int64_t second)
{
    return second - second % CORE_STEPS_IN_RECORD + CORE_STEPS_IN_RECORD - 1;
}

void core_steps_key(struct core_key *k, const struct proto_uuid *org,
                    const struct core_rate_ref *ref, int64_t second)
{
    uint8_t name[1 + sizeof *org + sizeof *ref];
    name[0] = (uint8_t)(second / CORE_STEPS_IN_RECORD % TURNS);
    memcpy(name + 1, org, sizeof *org);
    memcpy(name + 1 + sizeof *org, ref, sizeof *ref);
    core_key_bytes(k, CORE_TABLE_steps, name, sizeof name);
}

/* The record that has this second, or NULL. Makes its key in either case. */
static struct core_rate_steps *find(struct core_machine *m, const struct proto_uuid *org,
                                    const struct core_rate_ref *ref, int64_t second,
                                    struct core_key *k)
{
    core_steps_key(k, org, ref, second);
    struct core_rate_steps *record = core_get(m, k);
    return record && record->last == last_of(second) ? record : NULL;
}

struct core_rate_step core_steps_read(struct core_steps *s, int64_t second)
{
    static const struct core_rate_step empty;
    struct core_key k;
    if (second < 0)
        return empty;
    if (s->last != last_of(second)) {
        s->last = last_of(second);
        s->record = find(s->m, s->org, s->ref, second, &k);
    }
    return s->record ? s->record->in[second % CORE_STEPS_IN_RECORD] : empty;
}

void core_steps_add(struct core_machine *m, const struct proto_uuid *org,
                    const struct core_rate_ref *ref, int64_t second, struct core_rate_step step)
{
    struct core_key k;
    struct core_rate_steps *record = find(m, org, ref, second, &k);
    if (!record) {
        record = core_put(m, &k, sizeof *record);
        record->last = last_of(second);
    }
    record->in[second % CORE_STEPS_IN_RECORD].tokens += step.tokens;
    record->in[second % CORE_STEPS_IN_RECORD].calls += step.calls;
    core_touch(m, record);
}
