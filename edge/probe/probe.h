/* SPDX-License-Identifier: Apache-2.0
 * Implements holdfast-edge --check --probe, which makes minimal test calls to each target and
 * prints the results. A target is a model at one provider. No money is held for these calls; the
 * ledger is asked only for its prices. The probe runs on the main thread, with its own event loop.
 */
#ifndef HOLDFAST_EDGE_PROBE_PROBE_H
#define HOLDFAST_EDGE_PROBE_PROBE_H

#include "edge/base/config.h"

struct edge_probe_options {
    const char *model;  /* Only the targets of this model or alias are probed. NULL means all. */
    int64_t timeout_ms; /* Each test call may take this long. */
    bool strict;        /* Failures of the courier and of SSO count, even if there are targets. */
};

/* Runs the probe, and returns the number of targets that failed a check. Stripe (stripe.h) counts
 * as one more. If the probe cannot start, it makes no call, and returns a negative errno with the
 * cause in `error`. -ENOENT means that no route serves the model. */
__attribute__((warn_unused_result)) int edge_probe_run(const struct edge_config *config,
                                                       const struct edge_targets *targets,
                                                       const struct edge_probe_options *options,
                                                       char error[BASE_CONF_ERROR]);

#endif
