/* SPDX-License-Identifier: Apache-2.0
 * Judges the nodes' clocks, and the ledger's time against them.
 */
#include "proto/status/survey.h"

#include <inttypes.h>
#include <stdio.h>

#define SECOND_US INT64_C(1000000)

/* The nodes that told their clocks, from the slowest to the fastest. */
static unsigned sort_clocks(const struct survey_node *nodes, unsigned n,
                            const struct survey_node *sorted[LEDGER_NODES_MAX])
{
    unsigned known = 0;
    for (unsigned i = 0; i < n; i++) {
        if (!nodes[i].reachable || nodes[i].clock_us == 0)
            continue;
        unsigned at = known++;
        for (; at > 0 && sorted[at - 1]->clock_offset_us > nodes[i].clock_offset_us; at--)
            sorted[at] = sorted[at - 1];
        sorted[at] = &nodes[i];
    }
    return known;
}

/* "86399 s (24.0 h)" */
static void print_span(char *text, size_t size, int64_t us)
{
    int64_t s = us / SECOND_US;
    if (s < 3600)
        (void)snprintf(text, size, "%" PRId64 " s", s);
    else
        (void)snprintf(text, size, "%" PRId64 " s (%.1f h)", s, (double)s / 3600);
}

/* The ledger's time less the median of the clocks; of two the slower one. It stands still while
 * nothing is decided, so it may be far behind. */
static int64_t time_ahead(const struct survey_node *nodes, unsigned n,
                          const struct survey_node *const *sorted, unsigned known)
{
    int64_t ahead_us = INT64_MIN;
    for (unsigned i = 0; i < n; i++) {
        if (!nodes[i].reachable || nodes[i].clock_us == 0)
            continue;
        int64_t offset_us = nodes[i].s.clock_us - nodes[i].clock_us + nodes[i].clock_offset_us;
        if (offset_us > ahead_us)
            ahead_us = offset_us;
    }
    return ahead_us - sorted[(known - 1) / 2]->clock_offset_us;
}

bool survey_clocks_well(const struct survey_node *nodes, unsigned n, char text[SURVEY_CLOCKS_TEXT])
{
    const struct survey_node *sorted[LEDGER_NODES_MAX];
    unsigned known = sort_clocks(nodes, n, sorted);
    char span[48];
    text[0] = '\0';
    if (known == 0)
        return true;
    const struct survey_node *slow = sorted[0], *fast = sorted[known - 1];
    int64_t apart_us = fast->clock_offset_us - slow->clock_offset_us;
    int64_t ahead_us = time_ahead(nodes, n, sorted, known);
    if (apart_us > SURVEY_CLOCKS_APART_S * SECOND_US) {
        print_span(span, sizeof span, apart_us);
        (void)snprintf(text, SURVEY_CLOCKS_TEXT,
                       "the clock of node %u is %s ahead of node %u's: correct the wrong one",
                       (unsigned)fast->s.id, span, (unsigned)slow->s.id);
    }
    if (ahead_us > SURVEY_CLOCKS_APART_S * SECOND_US) {
        size_t used = strlen(text);
        print_span(span, sizeof span, ahead_us);
        (void)snprintf(text + used, SURVEY_CLOCKS_TEXT - used,
                       "%sthe ledger's time is %s ahead of the nodes' clocks%s: if the clocks are "
                       "right now, run "
                       "'holdfastctl cluster set-time'",
                       used ? "; " : "", span,
                       ahead_us > SURVEY_CLOCKS_REFUSED_S * SECOND_US ? ", so edges refuse calls"
                                                                      : "");
    }
    return text[0] == '\0';
}
