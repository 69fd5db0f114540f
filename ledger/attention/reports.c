/* SPDX-License-Identifier: Apache-2.0 */
#include "ledger/attention/reports.h"

#include <stdlib.h>

enum { SILENT_MS = PROTO_EDGE_SILENT_S * 1000, KEPT_MS = PROTO_EDGE_KEPT_S * 1000 };

static void drop(struct kept_report **slot)
{
    free(*slot);
    *slot = NULL;
}

/* Returns the slot of this process, else a free one, else NULL. */
static struct kept_report **slot_of(struct reports *r, uint64_t process)
{
    struct kept_report **unused = NULL;
    for (unsigned i = 0; i < PROTO_EDGES_MAX; i++) {
        if (r->slots[i] != NULL && r->slots[i]->row.process == process)
            return &r->slots[i];
        if (r->slots[i] == NULL && unused == NULL)
            unused = &r->slots[i];
    }
    return unused;
}

/* A new process takes the place of one that has crashed. If the two share a port instead, the other
 * one stays, because it goes on reporting. */
static void drop_predecessors(struct reports *r, const struct kept_report *latest)
{
    const uint64_t overdue_ms = UINT64_C(2000) * PROTO_EDGE_REPORT_S;
    for (unsigned i = 0; i < PROTO_EDGES_MAX; i++)
        if (r->slots[i] != NULL && r->slots[i]->got_ms + overdue_ms < latest->got_ms &&
            proto_str_eq(r->slots[i]->row.name, latest->row.name))
            drop(&r->slots[i]);
}

enum proto_code reports_put(struct reports *r, struct proto_str report, uint64_t mono_ms,
                            int64_t wall_us)
{
    struct kept_report *kept = malloc(sizeof *kept + report.n);
    if (kept == NULL)
        return PROTO_QUOTA_EXCEEDED;
    memcpy(kept->bytes, report.p, report.n);
    struct proto_reader in = proto_reader_over(kept->bytes, report.n);
    if (!proto_edge_row_get(&in, &kept->row) || !proto_get_end(&in)) {
        free(kept);
        return PROTO_MALFORMED;
    }
    kept->got_ms = mono_ms;
    kept->row.seen_us = wall_us;
    drop_predecessors(r, kept);
    lost_edges_forget(&r->lost, kept->row.name);
    struct kept_report **slot = slot_of(r, kept->row.process);
    if (slot == NULL) {
        free(kept);
        return PROTO_QUOTA_EXCEEDED;
    }
    free(*slot);
    *slot = kept;
    return PROTO_OK;
}

void reports_age(struct reports *r, uint64_t mono_ms)
{
    for (unsigned i = 0; i < PROTO_EDGES_MAX; i++) {
        struct kept_report *kept = r->slots[i];
        if (kept == NULL || mono_ms < kept->got_ms + SILENT_MS)
            continue;
        if (kept->row.state == PROTO_EDGE_stopping) {
            drop(&r->slots[i]);
        } else if (mono_ms >= kept->got_ms + KEPT_MS) {
            lost_edges_add(&r->lost, &kept->row, kept->got_ms);
            drop(&r->slots[i]);
        } else {
            kept->row.state = PROTO_EDGE_silent;
        }
    }
    lost_edges_age(&r->lost, mono_ms);
}

const struct proto_edge_row *reports_edge(const struct reports *r, unsigned slot)
{
    const struct kept_report *kept = r->slots[slot];
    if (kept == NULL || kept->row.state == PROTO_EDGE_stopping)
        return NULL;
    return &kept->row;
}

void reports_close(struct reports *r)
{
    for (unsigned i = 0; i < PROTO_EDGES_MAX; i++)
        drop(&r->slots[i]);
}
