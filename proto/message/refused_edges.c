/* SPDX-License-Identifier: Apache-2.0 */
#include "proto/message/refused_edges.h"

#include "proto/message/attention.h"
#include "proto/message/envelope.h"
#include "proto/text/str.h"

#include <stdio.h>
#include <sys/param.h>

#define FACT_PREFIX "refused_edge_"
#define BEFORE_ADDRESS " at "

enum { KEPT_MS = REFUSED_EDGE_KEPT_S * 1000 };

static const struct {
    const char *fact, *text;
} causes[REFUSED_CAUSES] = {
    [REFUSED_OTHER_CLUSTER] = {FACT_PREFIX "other_cluster", "its cluster.conf has another UUID"},
    [REFUSED_EXPIRED] = {FACT_PREFIX "expired", "its certificate has expired"},
    [REFUSED_REVOKED] = {FACT_PREFIX "revoked", "its certificate is revoked"},
    [REFUSED_TOO_OLD] = {FACT_PREFIX "too_old", "it is older than version " PROTO_FLOOR_VERSION},
};

/* ---- the list ---- */

void refused_edges_add(struct refused_edges *list, const struct refused_edge *edge)
{
    for (struct refused_edge *known = list->of; known < list->of + list->n; known++) {
        if (strcmp(known->name, edge->name) != 0)
            continue;
        const int64_t since_us = MIN(known->since_us, edge->since_us);
        *known = *edge;
        known->since_us = since_us;
        return;
    }
    if (list->n < REFUSED_EDGES_MAX)
        list->of[list->n++] = *edge;
}

void refused_edges_age(struct refused_edges *list, uint64_t mono_ms)
{
    unsigned kept = 0;
    for (unsigned i = 0; i < list->n; i++)
        if (mono_ms < list->of[i].tried_ms + KEPT_MS)
            list->of[kept++] = list->of[i];
    list->n = kept;
}

/* ---- facts ---- */

struct proto_fact refused_edge_fact(const struct refused_edge *edge,
                                    char text[REFUSED_EDGE_FACT_BYTES])
{
    (void)snprintf(text, REFUSED_EDGE_FACT_BYTES, "%s" BEFORE_ADDRESS "%s", edge->name,
                   edge->address);
    return (struct proto_fact){.name = proto_str_of(causes[edge->cause].fact),
                               .number = edge->since_us,
                               .text = proto_str_of(text)};
}

bool refused_edges_read(struct refused_edges *list, const struct proto_fact *fact)
{
    struct refused_edge edge = {.since_us = fact->number};
    char text[REFUSED_EDGE_FACT_BYTES];
    while (edge.cause < REFUSED_CAUSES && !proto_str_is(fact->name, causes[edge.cause].fact))
        edge.cause++;
    if (edge.cause == REFUSED_CAUSES)
        return false;
    attention_copy_text(text, sizeof text, fact->text);
    char *gap = strstr(text, BEFORE_ADDRESS);
    if (gap == NULL)
        return false;
    *gap = '\0';
    attention_copy_text(edge.name, sizeof edge.name, proto_str_of(text));
    attention_copy_text(edge.address, sizeof edge.address,
                        proto_str_of(gap + strlen(BEFORE_ADDRESS)));
    refused_edges_add(list, &edge);
    return true;
}

/* ---- words ---- */

const char *refused_cause_name(enum refused_cause cause)
{
    return causes[cause].fact + strlen(FACT_PREFIX);
}

const char *refused_cause_text(enum refused_cause cause)
{
    return causes[cause].text;
}

static void advise(const struct refused_edge *edge, char *out, size_t size)
{
    if (edge->cause == REFUSED_EXPIRED)
        (void)snprintf(out, size, RENEW_EDGE_ADVICE, edge->name);
    else if (edge->cause == REFUSED_TOO_OLD)
        (void)snprintf(out, size, "Upgrade that edge, or stop it once its calls have ended.");
    else if (edge->cause == REFUSED_REVOKED)
        (void)snprintf(out, size,
                       "If it was removed or captured, stop it, or block its address. Otherwise "
                       "run 'holdfastctl certs issue --out /etc/holdfast/certs --kind edge --name "
                       "%s --force' where the CA keys are. Copy the new file to the edge, and "
                       "reload it.",
                       edge->name);
    else
        (void)snprintf(out, size,
                       "Copy /etc/holdfast/cluster.conf from a node of this cluster to the edge, "
                       "and run 'systemctl restart holdfast-edge' there. If it belongs to an old "
                       "machine or a test copy, stop it instead.");
}

void refused_edges_lines(struct attention_list *lines, const struct refused_edges *list)
{
    char advice[PROTO_ATTENTION_TEXT_MAX];
    for (unsigned i = 0; i < list->n; i++) {
        const struct refused_edge *edge = &list->of[i];
        advise(edge, advice, sizeof advice);
        const enum attention_kind kind =
            edge->cause == REFUSED_TOO_OLD ? ATTENTION_old_edge : ATTENTION_refused_edge;
        attention_say(lines, kind, edge->name, edge->since_us, advice,
                      "The ledger refuses the edge %s at %s: %s.", edge->name, edge->address,
                      causes[edge->cause].text);
    }
}
