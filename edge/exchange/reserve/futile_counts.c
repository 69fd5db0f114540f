/* SPDX-License-Identifier: Apache-2.0 */
#include "edge/exchange/reserve/futile_counts.h"

#include <sys/param.h>

static const unsigned bounds[EDGE_FUTILE_SCOPES] = {EDGE_FUTILE_OF_SENDER, EDGE_FUTILE_OF_KEY,
                                                    EDGE_FUTILE_OF_ORG};

/* Returns the call's period in this scope, which is empty if it has none now. */
static struct edge_futile_period period_of(const struct edge_futile_counts *f,
                                           struct edge_futile_who who, unsigned scope,
                                           uint64_t now_ms)
{
    const uint64_t of = who.of[scope];
    const struct edge_futile_period *p = &f->periods[scope][of % EDGE_FUTILE_PLACES];
    if (p->of == of && now_ms < p->until_ms)
        return *p;
    return (struct edge_futile_period){.of = of,
                                       .until_ms = now_ms + EDGE_FUTILE_PERIOD_S * UINT64_C(1000)};
}

static bool is_full(struct edge_futile_period p, unsigned most, bool for_hopeful)
{
    return p.plain >= most && (!for_hopeful || p.hopeful >= EDGE_FUTILE_HOPEFUL_TIMES * most);
}

void edge_futile_note(struct edge_futile_counts *f, struct edge_futile_who who, bool was_hopeful,
                      struct edge_futile_sample sample, uint64_t now_ms)
{
    for (unsigned scope = 0; scope < EDGE_FUTILE_SCOPES; scope++) {
        struct edge_futile_period p = period_of(f, who, scope, now_ms);
        if (was_hopeful)
            p.hopeful++;
        else
            p.plain++;
        if (sample.tokens > 0)
            p.last[who.has_file] = sample;
        f->periods[scope][p.of % EDGE_FUTILE_PLACES] = p;
        if (is_full(p, bounds[scope], false))
            f->until_ms = MAX(f->until_ms, p.until_ms);
    }
}

bool edge_futile_bars(const struct edge_futile_counts *f, struct edge_futile_who who,
                      bool is_hopeful, uint64_t now_ms)
{
    for (unsigned scope = 0; scope < EDGE_FUTILE_SCOPES; scope++)
        if (is_full(period_of(f, who, scope, now_ms), bounds[scope], is_hopeful))
            return true;
    return false;
}

int64_t edge_futile_guess(const struct edge_futile_counts *f, struct edge_futile_who who,
                          int64_t body_bytes, uint64_t now_ms)
{
    struct edge_futile_sample sample = {0};
    for (unsigned scope = 0; scope < EDGE_FUTILE_SCOPES && sample.tokens == 0; scope++)
        sample = period_of(f, who, scope, now_ms).last[who.has_file];
    const __int128 tokens = (__int128)sample.tokens * body_bytes / MAX(sample.body_bytes, 1);
    return (int64_t)MIN(tokens, INT64_MAX);
}
