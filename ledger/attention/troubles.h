/* SPDX-License-Identifier: Apache-2.0
 * Decides which lines about the cluster become alerts, and when they have ended. A new kind of line
 * needs no code here. A *trouble* is a line's kind and subject, whatever its text says.
 *
 * The leader compares its list with the ledger's open outages (ledger/core/outage.h). The courier
 * gets the differences with the query `duty`, and sends them with a lease. So nothing is written
 * while the two agree. Only the timers are in memory: a new leader starts them again, which can
 * delay an alert, but cannot repeat or end one.
 */
#ifndef HOLDFAST_LEDGER_ATTENTION_TROUBLES_H
#define HOLDFAST_LEDGER_ATTENTION_TROUBLES_H

#include "ledger/core/state.h"
#include "proto/message/attention.h"

enum {
    /* A trouble lasts once it has been listed this much longer than it has been absent. */
    TROUBLE_LASTS_S = 60,
    /* It has ended after this long an absence. Each return makes that ten times as long. */
    TROUBLE_ENDS_S = 60,
    TROUBLE_ENDS_MAX_S = 6 * 3600,
    TROUBLE_FORGOTTEN_S = 24 * 3600, /* After this long an absence, a return is a new trouble. */
    TROUBLES_MAX = 512,              /* Further troubles wait until one is forgotten. */
};

struct trouble {
    enum attention_kind kind;
    char subject[PROTO_NAME_MAX + 1];
    bool is_open, was_open; /* in the ledger: at this look, and at the one before */
    bool has_ended;
    bool is_partial; /* Its line is not complete yet. */
    uint64_t listed_ms, absent_ms, ends_after_ms;
};

/* It begins all zero. */
struct troubles {
    struct trouble of[TROUBLES_MAX];
    unsigned n;
    uint64_t looked_ms;
    bool can_tell; /* Some org gets the alerts, and may get another one today. */
};

struct troubles_view {
    const struct attention_list *list;
    bool edges_report;            /* Otherwise the list lacks all that only edges can see. */
    const struct proto_uuid *org; /* It gets the alerts; all zero: nobody does. */
    uint64_t mono_ms;
    int64_t wall_us;
    bool holds_are_partial; /* Alerts on unconfirmed holds wait for the rest (hold_lines.h). */
};

/* Advances the timers. Call it every few seconds. */
void troubles_look(struct troubles *t, struct core_machine *m, const struct troubles_view *view);
/* Adds the verdicts that the ledger lacks. Their texts point into `t` and the list of the last look. */
void troubles_tell(const struct troubles *t, const struct attention_list *list,
                   struct proto_duty_row *duty);

#endif
