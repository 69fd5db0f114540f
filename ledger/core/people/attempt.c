/* SPDX-License-Identifier: Apache-2.0 */
#include "ledger/core/people/attempt.h"

#define FIRST_BLOCK_US INT64_C(30000000)
#define LONGEST_BLOCK_US INT64_C(900000000)
#define FORGOTTEN_US INT64_C(86400000000)

enum { ID_BYTES = 2, DOUBLINGS = 5 /* then the block is the longest */ };

static struct core_attempt *get(struct core_machine *m, const struct proto_hash *person)
{
    struct core_key k;
    core_key_bytes(&k, CORE_TABLE_attempt, person->b, ID_BYTES);
    return core_get(m, &k);
}

static struct core_attempt *change(struct core_machine *m, const struct proto_hash *person)
{
    struct core_attempt *a = get(m, person);
    struct core_key k;
    if (a) {
        core_touch(m, a);
        return a;
    }
    core_key_bytes(&k, CORE_TABLE_attempt, person->b, ID_BYTES);
    return core_put(m, &k, sizeof *a);
}

int64_t core_attempt_wait_us(struct core_machine *m, const struct proto_hash *person)
{
    const struct core_attempt *a = get(m, person);
    if (!a || a->failures < CORE_PASSWORD_TRIES)
        return 0;
    const uint32_t doublings = a->failures - CORE_PASSWORD_TRIES;
    const int64_t until_us =
        a->failed_us + (doublings < DOUBLINGS ? FIRST_BLOCK_US << doublings : LONGEST_BLOCK_US);
    return until_us > m->at.clock_us ? until_us - m->at.clock_us : 0;
}

void core_attempt_fail(struct core_machine *m, const struct proto_hash *person)
{
    struct core_attempt *a = change(m, person);
    a->failures = m->at.clock_us - a->failed_us < FORGOTTEN_US ? a->failures + 1 : 1;
    a->failed_us = m->at.clock_us;
}

void core_attempt_forgive(struct core_machine *m, const struct proto_hash *person)
{
    const struct core_attempt *a = get(m, person);
    if (a && a->failures > 0)
        change(m, person)->failures = 0;
}

int64_t core_attempt_mailed_us(struct core_machine *m, const struct proto_hash *person)
{
    const struct core_attempt *a = get(m, person);
    return a ? a->mailed_us : 0;
}

void core_attempt_mail(struct core_machine *m, const struct proto_hash *person)
{
    change(m, person)->mailed_us = m->at.clock_us;
}
