/* SPDX-License-Identifier: Apache-2.0 */
#include "ledger/attention/old_edges.h"

#include "proto/message/ceiling.h"
#include "proto/text/str.h"

enum { SILENT_MS = PROTO_EDGE_SILENT_S * 1000 };

#define ADVICE "Upgrade that edge to version " PROTO_CEILING_VERSION " or later, or stop it."
#define EFFECT "It does not know the strict ceiling, so a bill can exceed a budget."
#define AND_OTHERS " and others"

void old_edges_note(struct old_edges *o, struct proto_str address, uint64_t mono_ms)
{
    struct old_edge *place = o->of;
    for (struct old_edge *edge = o->of; edge < o->of + ATTENTION_PER_KIND; edge++) {
        if (proto_str_is(address, edge->address)) {
            place = edge;
            break;
        }
        if (edge->heard_ms < place->heard_ms)
            place = edge;
    }
    attention_copy_text(place->address, sizeof place->address, address);
    place->heard_ms = mono_ms;
}

static void add_reporting(struct attention_list *list, const struct proto_edge_row *edge)
{
    char name[PROTO_NAME_MAX + 1];
    if (edge->state == PROTO_EDGE_silent || !proto_edge_is_before(edge, PROTO_CEILING_VERSION))
        return;
    attention_copy_text(name, sizeof name, edge->name);
    attention_say(list, ATTENTION_old_edge, name, 0, ADVICE,
                  "The edge %s runs version %.*s. " EFFECT, name, (int)edge->build.n,
                  edge->build.p);
}

void old_edges_add(struct attention_list *list, const struct old_edges *o,
                   const struct reports *reports, uint64_t mono_ms)
{
    for (unsigned slot = 0; slot < PROTO_EDGES_MAX; slot++)
        if (reports_edge(reports, slot) != NULL)
            add_reporting(list, reports_edge(reports, slot));
    for (const struct old_edge *edge = o->of; edge < o->of + ATTENTION_PER_KIND; edge++)
        if (edge->address[0] != '\0' && mono_ms < edge->heard_ms + SILENT_MS)
            attention_say(list, ATTENTION_old_edge, edge->address, 0, ADVICE,
                          "An edge at %s runs a version before 0.14.0. " EFFECT, edge->address);
}

bool old_edges_refuse(const struct old_edges *o, const struct reports *reports, uint64_t mono_ms,
                      char reason[PROTO_REASON_MAX])
{
    struct attention_list list = {0};
    old_edges_add(&list, o, reports, mono_ms);
    if (list.n == 0)
        return false;
    attention_sort(&list);
    struct proto_text t = proto_text_over(reason, PROTO_REASON_MAX);
    proto_text_put(&t, "the strict ceiling needs edges of version " PROTO_CEILING_VERSION
                       " or later, so first upgrade or stop");
    for (unsigned i = 0; i < list.n; i++) {
        const struct proto_str name = attention_row(&list, i).subject;
        if (t.n + sizeof ", " + name.n + sizeof AND_OTHERS > PROTO_REASON_MAX) {
            proto_text_put(&t, AND_OTHERS);
            break;
        }
        proto_text_put(&t, i == 0 ? " " : ", ");
        proto_text_raw(&t, name.p, name.n);
    }
    attention_close(&list);
    return true;
}
