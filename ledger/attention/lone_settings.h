/* SPDX-License-Identifier: Apache-2.0
 * Compares the sightings of lone settings (proto/message/lone.h) with what the ledger remembers.
 *
 *   some machine has the setting                  the ledger remembers one such machine
 *   only the remembered machine is seen without   it was turned off, and is forgotten
 *   that machine is not seen either               the setting is lost, which needs attention
 *
 * Nothing is written while the two agree.
 */
#ifndef HOLDFAST_LEDGER_ATTENTION_LONE_SETTINGS_H
#define HOLDFAST_LEDGER_ATTENTION_LONE_SETTINGS_H

#include "ledger/attention/reports.h"
#include "ledger/core/state.h"
#include "proto/message/attention.h"
#include "proto/message/lone.h"

enum { LONE_LOST_S = 30 }; /* A setting is lost after this long, so a restart needs no attention. */

/* It begins all zero. */
struct lone_settings {
    uint64_t missed_ms[LONE_SETTINGS]; /* since when nobody has the setting; 0: it is not missed */
};

/* Adds the lines about lost settings, and about a lone mail server. The list must already have the
 * lines about nodes. */
void lone_settings_add(struct lone_settings *l, struct attention_list *list,
                       const struct reports *reports, struct core_machine *m, uint64_t mono_ms);
/* Returns false if the ledger lacks no note. The texts of *note point into the reports. */
bool lone_settings_next_note(const struct reports *reports, struct core_machine *m,
                             struct proto_setting_note *note);

#endif
