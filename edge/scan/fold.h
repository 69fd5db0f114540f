/* SPDX-License-Identifier: Apache-2.0
 * Folding makes texts equal that look equal. Invisible characters and accents go. Full-width, styled
 * and look-alike letters become ASCII. Other letters become lower case. ASCII keeps its case,
 * because the formats of secrets depend on it.
 */
#ifndef HOLDFAST_EDGE_SCAN_FOLD_H
#define HOLDFAST_EDGE_SCAN_FOLD_H

#include "edge/scan/view.h"

enum { SCAN_FOLD_CACHE = 4096 }; /* characters; a new one replaces an old one */

/* What characters were folded to before. It begins as zeros. */
struct scan_fold_cache {
    struct scan_folded {
        uint32_t code : 24, size : 7, same : 1;
        uint8_t bytes[4];
    } entries[SCAN_FOLD_CACHE];
};

/* Returns whether anything changed. Only then `view` holds the folded text. */
bool scan_fold(struct scan_fold_cache *cache, struct scan_text text, struct scan_view *view);

#endif
