/* SPDX-License-Identifier: Apache-2.0
 * Judges the test calls that the probe (probe.h) has made to one model at one provider. Those calls
 * together are a "trial". A "finding" is the result of one check, such as whether the provider
 * reports token usage. The finding of a failed check names the cause and what to change.
 */
#ifndef HOLDFAST_EDGE_PROBE_FINDINGS_H
#define HOLDFAST_EDGE_PROBE_FINDINGS_H

#include "edge/probe/trial.h"

enum probe_verdict { PROBE_OK, PROBE_UNPROVEN, PROBE_FAILED, PROBE_VERDICTS };

/* Prints the findings of a trial that has ended, and returns the worst verdict among them. */
enum probe_verdict probe_findings_print(const struct probe_trial *t);

#endif
