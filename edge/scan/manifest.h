/* SPDX-License-Identifier: Apache-2.0
 * Finds the values under `data` and `stringData` of a Kubernetes Secret, in YAML and JSON. The
 * fields may be in any order. The manifest may be truncated, or embedded in prose, a diff or a JSON
 * string.
 */
#ifndef HOLDFAST_EDGE_SCAN_MANIFEST_H
#define HOLDFAST_EDGE_SCAN_MANIFEST_H

#include "edge/scan/report.h"

/* Call this where the word "Secret" ends, at offset `at`. If the word is a manifest's `kind`, this
 * scans all manifests in the text that use the same syntax. *done records which syntaxes have been
 * scanned; set it to 0 for each new text. */
void scan_manifests(struct scan_report *report, struct scan_text text, uint32_t at, unsigned *done);

#endif
