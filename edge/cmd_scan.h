/* SPDX-License-Identifier: Apache-2.0
 * holdfast-edge scan: tries texts against the detectors of the guardrails. It needs no cluster.
 */
#ifndef HOLDFAST_EDGE_CMD_SCAN_H
#define HOLDFAST_EDGE_CMD_SCAN_H

#include "proto/args/args.h"

extern const struct args_command edge_cmd_scan;

#endif
