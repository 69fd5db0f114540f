/* SPDX-License-Identifier: Apache-2.0
 * Finds passwords in curl and wget command lines that occur in a scanned text. If an option takes a
 * password, as in `curl -u name:password`, the password is reported even if it is an ordinary word.
 */
#ifndef HOLDFAST_EDGE_SCAN_COMMAND_H
#define HOLDFAST_EDGE_SCAN_COMMAND_H

#include "edge/scan/report.h"

/* Scans up to 4 KiB of a curl command's arguments, which begin at offset `at`, and adds the
 * passwords to the report. */
void scan_curl(struct scan_report *report, struct scan_text text, uint32_t at);
/* Works like scan_curl for the arguments of a wget command. */
void scan_wget(struct scan_report *report, struct scan_text text, uint32_t at);

#endif
