/* SPDX-License-Identifier: Apache-2.0
 * Answers a query with hints (proto/message/hint.h). The reader *picks* the numbers that its indexes
 * name. The page then lists those, and scans the records that no index covers.
 */
#ifndef HOLDFAST_LEDGER_CORE_PICKS_H
#define HOLDFAST_LEDGER_CORE_PICKS_H

#include "ledger/core/label_index.h"
#include "ledger/core/page.h"

enum { CORE_PICKS_MAX = 512 }; /* With more picks, the page lists all records. */

/* All zero: nothing is picked, and nothing is scanned. */
struct core_picks {
    uint32_t n, number[CORE_PICKS_MAX]; /* In rising order. */
    bool overflow;
    enum core_table scanned; /* The table whose labels are scanned; 0: none. */
    uint32_t scan_after;     /* The scan begins after this number. */
    struct core_folded label;
};

/* The number 0 is ignored. */
void core_pick(struct core_picks *picks, uint32_t number);
/* Picks the keys or budgets that the hint `label` can stand for, as a label or as a number. */
void core_pick_labelled(struct page *p, struct core_picks *picks, enum core_table table);
/* Returns the team of the hinted subject, or the subject itself if that is a team; 0: none. */
uint32_t core_hinted_team(struct page *p);
/* Works like core_page_list(), for the picked numbers. */
void core_page_list_picks(struct page *p, const struct core_picks *picks, uint32_t last,
                          core_page_row *row);

#endif
