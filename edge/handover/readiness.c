/* SPDX-License-Identifier: Apache-2.0 */
#include "edge/handover/readiness.h"

#include "edge/serve/health.h"

const char *handover_unready_cause(struct edge_metrics *const *workers, unsigned n)
{
#define X(name, message) [EDGE_FAULT_##name] = (message),
    static const char *const faults[] = {EDGE_FAULTS(X)};
#undef X
    for (unsigned i = 0; i < n; i++) {
        const struct edge_gauges *gauges = &workers[i]->gauges;
        const enum edge_fault fault = (enum edge_fault)gauges->fault;
        if (gauges->ledger_answers == 0)
            return "The ledger does not answer, or refuses this edge's certificate.";
        if (fault != EDGE_FAULT_none)
            return faults[fault];
        if (gauges->price_version == 0)
            return "The prices are not loaded.";
    }
    return NULL;
}
