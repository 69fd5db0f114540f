/* SPDX-License-Identifier: Apache-2.0
 * The lines about unconfirmed holds: their number and sum, and when the ledger will end them.
 *
 * The holds whose deadlines passed on one UTC day share a line, and so an alert. With a single line,
 * a cluster that loses an edge every day would get only its first alert.
 *
 * Each look takes one step of a walk over the holds (ledger/core/hold_list.h), and the lines have the
 * figures of the last complete walk. Without unconfirmed holds, nothing is read.
 */
#ifndef HOLDFAST_LEDGER_ATTENTION_HOLD_LINES_H
#define HOLDFAST_LEDGER_ATTENTION_HOLD_LINES_H

#include "ledger/core/state.h"
#include "proto/message/attention.h"

enum {
    /* A dead edge's holds reach their deadlines one by one, by default within this time. Their alert
     * waits for them, but no longer than this. */
    HOLD_LINES_WAIT_MINUTES = 11,
};

/* The unconfirmed holds of one day. Times are times of day. */
struct hold_day {
    uint32_t holds, batches, waived; /* `holds` includes the others. */
    int64_t amount;
    int64_t first_deadline_us, first_end_us;
};

struct hold_count {
    struct hold_day days[ATTENTION_PER_KIND]; /* Further days are left out. */
    unsigned n;
    int64_t began_us;
    int64_t oldest_open_us; /* when the oldest open hold was made, apart from batches */
};

/* It begins all zero. */
struct hold_lines {
    struct hold_count last, next; /* of the last complete walk, and of the one under way */
    uint32_t place;               /* of that walk; 0: none is under way */
    bool has_counted;
};

void hold_lines_add(struct attention_list *list, struct core_machine *m, struct hold_lines *lines,
                    int64_t now_us);
/* Returns whether the lines may still lack holds that an alert should name. */
bool hold_lines_are_partial(const struct hold_lines *lines);
/* Removes the figures from such a line, because they are sums over all orgs. Other lines stay as
 * they are. */
void hold_lines_redact(struct proto_attention_row *row);

#endif
