/* SPDX-License-Identifier: Apache-2.0
 * The detectors of the guardrails: a text goes in, findings come out. See docs/guides/detectors.md.
 * The library knows no API, policy, ledger or socket. A text is any bytes, usually UTF-8. It is
 * folded (invisible characters, look-alikes) and decoded (escapes, base64, hex) before the detectors
 * read it. Time and memory are linear in its size.
 */
#ifndef HOLDFAST_EDGE_SCAN_SCAN_H
#define HOLDFAST_EDGE_SCAN_SCAN_H

#include "edge/scan/query.h"

/* Sorted by start, then the longer first. Findings of different kinds or lists may overlap. */
struct edge_scan_findings {
    const struct edge_scan_finding *items; /* valid until the scanner's next use */
    size_t count;
};

/* The working memory of one thread. It is cheap to make. NULL: no memory. */
struct edge_scanner;
struct edge_scanner *edge_scanner_new(void);
void edge_scanner_free(struct edge_scanner *scanner); /* accepts NULL */
void edge_scanner_meter(struct edge_scanner *scanner, struct edge_scan_meter meter);

/* Returns 0, or a negative code. Then the text was NOT cleared, and the caller must refuse it:
 *   -E2BIG   it is too long, has too many findings, or needs more work than its size allows
 *   -ENOMEM  no memory */
__attribute__((warn_unused_result)) int edge_scan(struct edge_scanner *scanner,
                                                  const struct edge_scan_query *query,
                                                  const char *text, size_t size,
                                                  struct edge_scan_findings *findings);

#endif
