/* SPDX-License-Identifier: Apache-2.0 */
#include "edge/cost/margin.h"

#include <sys/param.h>

static int64_t nanos_of(const struct edge_excess *e, uint64_t now_ms)
{
    return now_ms < e->until_ms ? e->nanos : 0;
}

void edge_margin_note(struct edge_margin *m, int64_t excess_nanos, uint64_t now_ms)
{
    const struct edge_excess excess = {MIN(excess_nanos, INT64_MAX / 2), now_ms + EDGE_MARGIN_MS};
    if (now_ms >= m->largest.until_ms)
        *m = (struct edge_margin){.largest = m->later};
    if (excess.nanos >= nanos_of(&m->largest, now_ms))
        *m = (struct edge_margin){.largest = excess};
    else if (excess.nanos >= m->later.nanos)
        m->later = excess;
}

int64_t edge_margin_nanos(const struct edge_margin *m, uint64_t now_ms)
{
    return 2 * MAX(nanos_of(&m->largest, now_ms), nanos_of(&m->later, now_ms));
}
