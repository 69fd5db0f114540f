/* SPDX-License-Identifier: Apache-2.0
 * What a node knows about the cost of one more failure. Its status has a fact for each risk that is
 * there. proto/status/survey_risks.h judges them.
 *
 *   local_backup  No backup is known to be off the node's disk.
 *   missed_node   An edge cannot reach this other node, and so could not tell the leader. The text
 *                 is the edge's line about that.
 *   missing_edge  The machine of this node should run an edge, but the node does not hear from it.
 *   local_edge    It should run an edge, and the node hears from one, which may be draining.
 *   repaired_state, repaired_log  the time of a repair in the last RISK_REPAIR_DAYS days
 *   damaged_state, damaged_log    That part is marked as damaged, and the next start repairs it.
 *   log_gap       the oldest entry that the log has lost to damage
 */
#ifndef HOLDFAST_PROTO_MESSAGE_RISKS_H
#define HOLDFAST_PROTO_MESSAGE_RISKS_H

#include "proto/base/types.h"

#define RISK_FACT_LOCAL_BACKUP "local_backup"
#define RISK_FACT_MISSED_NODE "missed_node"
#define RISK_FACT_MISSING_EDGE "missing_edge"
#define RISK_FACT_LOCAL_EDGE "local_edge"
#define RISK_FACT_REPAIRED_STATE "repaired_state"
#define RISK_FACT_REPAIRED_LOG "repaired_log"
#define RISK_FACT_DAMAGED_STATE "damaged_state"
#define RISK_FACT_DAMAGED_LOG "damaged_log"
#define RISK_FACT_LOG_GAP "log_gap"

enum {
    RISK_REPAIR_DAYS = 7,
    RISK_REPAIRS_MAX = 4, /* A further repair of one node replaces its oldest. */
};

struct risk_repair {
    int64_t time_us; /* 0: none */
    bool of_log;     /* Otherwise it is of the state. */
};

/* All zero: there is no risk. */
struct risk_facts {
    bool local_backup;
    bool missing_edge, local_edge;
    bool damaged_state, damaged_log;
    uint64_t log_gap;
    struct risk_repair repairs[RISK_REPAIRS_MAX];
    struct risk_missed_node {
        uint32_t id;
        char text[PROTO_REASON_MAX + 1];
    } missed_node;
};

#endif
