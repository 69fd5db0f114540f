/* SPDX-License-Identifier: Apache-2.0
 * What happened to each org's calls in the last minute (F46). Only in memory; loop thread only.
 *
 * Bound: LIVE_ORGS places, and an org can take one of LIVE_PROBES. If all of these have counted
 * something within the minute, the org is not counted.
 */
#ifndef HOLDFAST_LEDGER_REPORT_LIVE_H
#define HOLDFAST_LEDGER_REPORT_LIVE_H

#include "ledger/core/core.h"

enum { LIVE_SECONDS = 60, LIVE_ORGS = 16384, LIVE_PROBES = 16 };

/* Calls are counted in groups. The processor then loads their orgs' counts in parallel. */
enum { LIVE_WAITING = 32 };

struct live_call {
    struct proto_uuid org;
    int64_t s;
    struct proto_live_row counts;
};

struct live {
    struct live_call waiting[LIVE_WAITING];
    unsigned n_waiting;
    struct live_org *orgs[LIVE_ORGS];
};

void live_close(struct live *l);
void live_count(struct live *l, const struct core_call *call);
/* All but the drift. */
struct proto_live_row live_read(struct live *l, const struct proto_uuid *org, int64_t now_us);

#endif
