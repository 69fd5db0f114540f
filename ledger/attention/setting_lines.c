/* SPDX-License-Identifier: Apache-2.0 */
#include "ledger/attention/setting_lines.h"

#include "proto/message/edge_settings.h"
#include "proto/text/printed.h"

enum { NAMES_BYTES = 110 /* Two lists of this length fit a line, with their counts. */ };

/* The edges that report one setting. */
struct poll {
    unsigned n;
    struct {
        struct proto_str edge;
        uint64_t mark;
    } of[PROTO_EDGES_MAX];
};

static const struct proto_edge_row *serving_edge(const struct reports *reports, unsigned slot)
{
    const struct proto_edge_row *edge = reports_edge(reports, slot);
    if (edge == NULL || edge->state != PROTO_EDGE_serving || edge->settings.n == 0)
        return NULL;
    return edge;
}

static void take_poll(struct poll *poll, const struct reports *reports, struct proto_str name)
{
    poll->n = 0;
    for (unsigned i = 0; i < PROTO_EDGES_MAX; i++) {
        const struct proto_edge_row *edge = serving_edge(reports, i);
        if (edge == NULL)
            continue;
        struct proto_reader in = proto_reader_over(edge->settings.p, edge->settings.n);
        for (struct proto_edge_setting setting; proto_edge_setting_get(&in, &setting);) {
            if (!proto_str_eq(setting.name, name))
                continue;
            poll->of[poll->n].edge = edge->name;
            poll->of[poll->n++].mark = setting.mark;
            break;
        }
    }
}

static unsigned count(const struct poll *poll, uint64_t mark)
{
    unsigned n = 0;
    for (unsigned i = 0; i < poll->n; i++)
        if (poll->of[i].mark == mark)
            n++;
    return n;
}

static uint64_t commonest(const struct poll *poll)
{
    uint64_t best = poll->of[0].mark;
    for (unsigned i = 1; i < poll->n; i++)
        if (poll->of[i].mark != best && count(poll, poll->of[i].mark) > count(poll, best))
            best = poll->of[i].mark;
    return best;
}

/* Names the edges that have this mark, or else those that lack it. */
static void put_edges(struct proto_text *t, const struct poll *poll, uint64_t mark, bool have_it)
{
    const size_t start = t->n;
    unsigned more = 0;
    for (unsigned i = 0; i < poll->n; i++) {
        const struct proto_str edge = poll->of[i].edge;
        if ((poll->of[i].mark == mark) != have_it)
            continue;
        if (t->n > start && t->n - start + edge.n > NAMES_BYTES) {
            more++;
            continue;
        }
        if (t->n > start)
            proto_text_put(t, ", ");
        proto_text_raw(t, edge.p, edge.n);
    }
    if (more > 0)
        proto_text_printf(t, " and %u more", more);
}

static void compare(struct attention_list *list, const struct reports *reports,
                    struct proto_str setting)
{
    struct poll poll;
    char name[PROTO_NAME_MAX + 1], edges[PROTO_ATTENTION_TEXT_MAX + 1];
    take_poll(&poll, reports, setting);
    if (poll.n == 0)
        return;
    const uint64_t usual = commonest(&poll);
    if (count(&poll, usual) == poll.n)
        return;
    struct proto_text t = proto_text_over(edges, sizeof edges);
    put_edges(&t, &poll, usual, false);
    proto_text_put(&t, " than on ");
    put_edges(&t, &poll, usual, true);
    attention_copy_text(name, sizeof name, setting);
    attention_say(list, ATTENTION_unlike_edges, name, 0,
                  "Give it the same value in each edge's edge.conf, and reload those edges. See "
                  "'Keep edges in sync' in docs/operate/add-edge.md.",
                  "The setting %s is different on %s. So a call's budgets or guardrails depend on "
                  "the edge that serves it.",
                  name, edges);
}

void setting_lines_add(struct attention_list *list, const struct reports *reports)
{
    const struct proto_edge_row *first = NULL;
    for (unsigned i = 0; i < PROTO_EDGES_MAX && first == NULL; i++)
        first = serving_edge(reports, i);
    if (first == NULL)
        return;
    struct proto_reader in = proto_reader_over(first->settings.p, first->settings.n);
    for (struct proto_edge_setting setting; proto_edge_setting_get(&in, &setting);)
        compare(list, reports, setting.name);
}
