/* SPDX-License-Identifier: Apache-2.0 */
#include "ledger/attention/edge_lines.h"

#include "ledger/attention/setting_lines.h"
#include "ledger/core/catalogue.h"
#include "proto/status/health.h"
#include "proto/text/printed.h"
#include "proto/text/str.h"

#include <stdlib.h>

/* ---- providers ---- */

static const char *advice_for(unsigned failure, int status)
{
    if (proto_health_is_retired(failure, status))
        return PROTO_HEALTH_RETIRED_ADVICE;
    switch (failure) {
    case PROTO_FAILURE_key_refused:
        return "Replace the key on the Providers page, with 'holdfastctl provider set', or in "
               "the key file set in edge.conf.";
    case PROTO_FAILURE_token_missing:
        return "Look for token_failed in the edge's log.";
    case PROTO_FAILURE_no_credit:
        return "Add credit to the account at the provider.";
    case PROTO_FAILURE_rate_limited:
        return "Raise the account's limits at the provider, or add a fallback.";
    case PROTO_FAILURE_unreachable:
        return "Check its base URL and the network. 'holdfast-edge --check --probe' tries both.";
    case PROTO_FAILURE_broken_answer:
        return "It may be sending a maintenance or login page with status 200, or breaking off its "
               "answers. Check its status page and base URL, or add a fallback.";
    default:
        return "Check the provider's status page, or add a fallback.";
    }
}

static void add_provider(struct attention_list *list, const struct proto_provider_health *p)
{
    const struct proto_provider_report *sum = &p->sum;
    char cause[PROTO_NAME_MAX], counts[PROTO_NAME_MAX] = "It has had no call since.";
    enum attention_kind kind = ATTENTION_provider;
    if (proto_health_state(p) != PROTO_HEALTH_failing && !proto_health_is_bad(sum))
        return;
    if (sum->failure == PROTO_FAILURE_key_refused || sum->failure == PROTO_FAILURE_token_missing)
        kind = ATTENTION_credential;
    if (sum->failures > 0)
        (void)snprintf(counts, sizeof counts, "%u of its %u calls failed in the last %d minutes.",
                       (unsigned)sum->failures, (unsigned)sum->calls, PROTO_HEALTH_WINDOW_S / 60);
    proto_health_cause(sum, cause);
    const int64_t since_us = sum->since_us != 0 ? sum->since_us : sum->failed_us;
    attention_say(list, kind, p->name, since_us, advice_for(sum->failure, sum->status),
                  "The provider %s %s. %s", p->name, cause, counts);
}

static void add_providers(struct attention_list *list, const struct reports *reports)
{
    struct proto_health *health = malloc(sizeof *health);
    if (health == NULL)
        return;
    health->n = 0;
    for (unsigned i = 0; i < PROTO_EDGES_MAX; i++)
        if (reports_edge(reports, i) != NULL)
            proto_health_add(health, reports_edge(reports, i));
    for (unsigned i = 0; i < health->n; i++)
        add_provider(list, &health->providers[i]);
    free(health);
}

/* ---- edges ---- */

static void add_edge(struct attention_list *list, const struct proto_edge_row *edge)
{
    char name[PROTO_NAME_MAX + 1];
    attention_copy_text(name, sizeof name, edge->name);
    if (edge->state == PROTO_EDGE_silent)
        attention_say(list, ATTENTION_edge, name, edge->seen_us,
                      "Check that it is running and can reach the ledger. See 'An edge crashed' "
                      "in docs/operate/recovery.md.",
                      "The edge %s has stopped reporting.", name);
    else if (edge->error.n > 0)
        attention_say(list, ATTENTION_edge, name, 0,
                      "'holdfastctl provider list' and the edge's log show the cause.",
                      "The edge %s cannot load the newest shared providers.", name);
    else if (edge->state == PROTO_EDGE_not_ready)
        attention_say(list, ATTENTION_edge, name, 0,
                      "Its /readyz endpoint and its log show the cause.",
                      "The edge %s is not ready for calls.", name);
}

/* The subject is the version, so that a fleet of edges needs only one line. */
static void add_version(struct attention_list *list, const struct proto_edge_row *edge)
{
    char version[PROTO_NAME_MAX + 1];
    attention_copy_text(version, sizeof version, edge->build);
    if (strcmp(version, HOLDFAST_VERSION) != 0)
        attention_say(list, ATTENTION_mixed_versions, version, 0,
                      "Finish the upgrade or rollback, because each edge applies the charging "
                      "rules of its own version. See docs/operate/upgrade.md.",
                      "The leader runs version %s, but at least one edge (%.*s) runs %s.",
                      HOLDFAST_VERSION, (int)edge->name.n, edge->name.p, version);
}

/* A normal restart can drain for many minutes, and must send no alert. `status --check` still
 * fails, because it asks the nodes itself. */
static bool is_draining(const struct reports *reports, struct proto_str machine)
{
    char certificate[PROTO_NAME_MAX + 1];
    (void)snprintf(certificate, sizeof certificate, "edge-%.*s", (int)machine.n, machine.p);
    for (unsigned i = 0; i < PROTO_EDGES_MAX; i++) {
        const struct proto_edge_row *edge = reports_edge(reports, i);
        if (edge != NULL && edge->state == PROTO_EDGE_draining &&
            proto_str_is(edge->certificate, certificate))
            return true;
    }
    return false;
}

static void add_own_lines(struct attention_list *list, const struct reports *reports,
                          const struct proto_edge_row *edge, struct core_machine *m,
                          bool any_strict)
{
    struct proto_reader in = proto_reader_over(edge->lines.p, edge->lines.n);
    struct proto_attention_row row;
    while (proto_attention_row_get(&in, &row)) {
        const bool is_priced = row.kind == ATTENTION_provisional_price &&
                               core_price_row(m, m->group.price_version, row.subject) != 0;
        const bool is_harmless = row.kind == ATTENTION_ceiling_conflict && !any_strict;
        const bool may_be_restart =
            row.kind == ATTENTION_missing_edge && is_draining(reports, row.subject);
        if (row.kind == ATTENTION_price_update) /* See edge_lines_want_prices. */
            continue;
        if (attention_is_of_cluster(row.kind) && !is_priced && !is_harmless && !may_be_restart)
            attention_add(list, &row);
    }
}

void edge_lines_add(struct attention_list *list, const struct reports *reports,
                    struct core_machine *m, bool complete, bool any_strict)
{
    bool any_serves = false;
    add_providers(list, reports);
    setting_lines_add(list, reports);
    for (unsigned i = 0; i < PROTO_EDGES_MAX; i++) {
        const struct proto_edge_row *edge = reports_edge(reports, i);
        if (edge == NULL)
            continue;
        add_edge(list, edge);
        if (edge->state != PROTO_EDGE_silent) {
            add_version(list, edge);
            add_own_lines(list, reports, edge, m, any_strict);
        }
        if (edge->state == PROTO_EDGE_serving)
            any_serves = true;
    }
    if (complete && !any_serves)
        attention_say(list, ATTENTION_no_edge, "", 0, "Start holdfast-edge, or read its log.",
                      "No edge serves calls.");
}

void edge_lines_want_prices(const struct reports *reports, struct price_turns *turns)
{
    for (unsigned i = 0; i < PROTO_EDGES_MAX; i++) {
        const struct proto_edge_row *edge = reports_edge(reports, i);
        if (edge == NULL || edge->state == PROTO_EDGE_silent)
            continue;
        struct proto_reader in = proto_reader_over(edge->lines.p, edge->lines.n);
        for (struct proto_attention_row row; proto_attention_row_get(&in, &row);) {
            if (row.kind != ATTENTION_price_update)
                continue;
            turns->is_wanted = true;
            turns->has_refusals |= proto_str_eq(row.subject, proto_str_of(PRICE_TURN_REFUSAL));
        }
    }
}
