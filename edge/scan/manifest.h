/* SPDX-License-Identifier: Apache-2.0
 * Finds secrets in Kubernetes manifests that occur in a scanned text, such as a prompt. It reports
 * the values under `data` and `stringData` of a Kubernetes Secret, in YAML and JSON. The fields may
 * be in any order. The manifest may be truncated, or embedded in prose, a diff or a JSON string.
 */
#ifndef HOLDFAST_EDGE_SCAN_MANIFEST_H
#define HOLDFAST_EDGE_SCAN_MANIFEST_H

#include "edge/scan/report.h"

/* Adds the values of the Kubernetes Secrets in `text` to the report. Call it for each word "Secret"
 * in the text, with `at` as the offset of the word's end. It does nothing unless the word is the
 * value of a field `kind`.
 *
 * A manifest has one of two forms: plain, or escaped inside a JSON string. One call scans all
 * manifests that have the same form as the manifest at `at`. *done records which forms have been
 * scanned; set it to 0 for each new text. */
void scan_manifests(struct scan_report *report, struct scan_text text, uint32_t at, unsigned *done);

#endif
