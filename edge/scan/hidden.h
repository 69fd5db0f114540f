/* SPDX-License-Identifier: Apache-2.0
 * Finds text in Unicode's tag characters (U+E0000 to U+E007F). Such text is invisible to people,
 * but models read it. Whatever the text says, it is reported as a finding of the kind "injection"
 * with the name "hidden-text".
 */
#ifndef HOLDFAST_EDGE_SCAN_HIDDEN_H
#define HOLDFAST_EDGE_SCAN_HIDDEN_H

#include "edge/scan/report.h"

/* Finds hidden text in `text`, and adds it to the report. Pass the original text, not the
 * normalized copy that fold.h makes. */
void scan_hidden(struct scan_report *report, struct scan_text text);

#endif
