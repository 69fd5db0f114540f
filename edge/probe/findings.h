/* SPDX-License-Identifier: Apache-2.0
 * Judges the results of the test calls to one target, and prints them. Each failed check names its
 * cause and what to change.
 */
#ifndef HOLDFAST_EDGE_PROBE_FINDINGS_H
#define HOLDFAST_EDGE_PROBE_FINDINGS_H

#include "edge/probe/trial.h"

enum probe_verdict { PROBE_OK, PROBE_UNPROVEN, PROBE_FAILED, PROBE_VERDICTS };

/* Prints the findings of a trial that has ended. Returns the worst one. */
enum probe_verdict probe_findings_print(const struct probe_trial *t);

#endif
