/* SPDX-License-Identifier: Apache-2.0
 * The edges' reports: whatever the leader accepts gives sums and lines that its clients can decode.
 */
#include "fuzz.h"

#include "ledger/attention/edge_lines.h"
#include "ledger/attention/lone_settings.h"
#include "proto/message/attention.h"
#include "proto/status/health.h"

static void check_lines(const struct attention_list *list)
{
    for (unsigned i = 0; i < list->n; i++) {
        uint8_t bytes[2 * sizeof(struct attention_line)];
        struct proto_writer w = proto_writer_over(bytes, sizeof bytes);
        struct proto_attention_row row = attention_row(list, i);
        proto_attention_row_put(&w, &row);
        struct proto_reader r = proto_reader_over(bytes, w.n);
        FUZZ_HOLDS(proto_attention_row_get(&r, &row));
        FUZZ_HOLDS(list->of_kind[row.kind] <= ATTENTION_PER_KIND);
    }
}

static void check_health(const struct proto_edge_row *edge)
{
    static struct proto_health health;
    health.n = 0;
    proto_health_add(&health, edge);
    for (unsigned i = 0; i < health.n; i++) {
        const struct proto_provider_health *p = &health.providers[i];
        FUZZ_HOLDS(proto_health_find(&health, p->name) == p);
        if (proto_health_verdict(&p->sum, INT64_MAX) == PROTO_OUTAGE_FAILING)
            FUZZ_HOLDS(p->sum.failures > 0);
    }
}

/* Builds the leader's warnings about the edges, as of now_ms. */
static void look(struct reports *reports, struct attention_list *list, uint64_t now_ms)
{
    static struct core_machine *machine;
    if (machine == NULL)
        FUZZ_HOLDS(core_machine_new(&machine, &(struct core_config){0}, NULL) == 0);
    reports_age(reports, now_ms);
    edge_lines_add(list, reports, machine, true, true);
    lone_settings_add(&(struct lone_settings){0}, list, reports, machine, now_ms);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t n)
{
    const struct proto_str input = {(const char *)data, (uint32_t)n};
    struct reports reports = {0};
    struct attention_list list = {0};
    struct proto_attention_row row = {.kind = ATTENTION_edge, .subject = input, .text = input};
    if (n == 0)
        return 0;
    attention_add(&list, &row);
    (void)reports_put(&reports, input, 0, 0);
    const struct proto_edge_row *edge = reports_edge(&reports, 0);
    if (edge != NULL) {
        struct proto_reader lines = proto_reader_over(edge->lines.p, edge->lines.n);
        while (proto_attention_row_get(&lines, &row))
            attention_add(&list, &row);
        check_health(edge);
        look(&reports, &list, 0);
        look(&reports, &list, PROTO_EDGE_SILENT_S * UINT64_C(1000));
        reports_age(&reports, PROTO_EDGE_KEPT_S * UINT64_C(1000));
    }
    attention_sort(&list);
    check_lines(&list);
    attention_close(&list);
    reports_close(&reports);
    return 0;
}
