/* SPDX-License-Identifier: Apache-2.0 */
#include "ledger/attention/lost_edges.h"

#include "proto/message/attention.h"
#include "proto/text/str.h"

enum { KEPT_MS = LOST_EDGE_KEPT_HOURS * 3600 * 1000 };

static void remove_at(struct lost_edges *lost, unsigned i)
{
    lost->n--;
    memmove(&lost->of[i], &lost->of[i + 1], (lost->n - i) * sizeof lost->of[0]);
}

void lost_edges_add(struct lost_edges *lost, const struct proto_edge_row *report, uint64_t got_ms)
{
    lost_edges_forget(lost, report->name);
    if (lost->n == LOST_EDGES_MAX)
        remove_at(lost, 0);
    struct lost_edge *edge = &lost->of[lost->n++];
    attention_copy_text(edge->name, sizeof edge->name, report->name);
    attention_copy_text(edge->build, sizeof edge->build, report->build);
    edge->seen_us = report->seen_us;
    edge->got_ms = got_ms;
}

void lost_edges_forget(struct lost_edges *lost, struct proto_str name)
{
    for (unsigned i = lost->n; i-- > 0;)
        if (proto_str_is(name, lost->of[i].name))
            remove_at(lost, i);
}

void lost_edges_age(struct lost_edges *lost, uint64_t mono_ms)
{
    for (unsigned i = lost->n; i-- > 0;)
        if (mono_ms >= lost->of[i].got_ms + KEPT_MS)
            remove_at(lost, i);
}

struct proto_edge_row lost_edges_row(const struct lost_edges *lost, unsigned i)
{
    const struct lost_edge *edge = &lost->of[i];
    const struct proto_str none = proto_str_of("");
    return (struct proto_edge_row){.name = proto_str_of(edge->name),
                                   .build = proto_str_of(edge->build),
                                   .state = PROTO_EDGE_lost,
                                   .seen_us = edge->seen_us,
                                   .error = none,
                                   .providers = none,
                                   .lines = none};
}
