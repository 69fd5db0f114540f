/* SPDX-License-Identifier: Apache-2.0
 * For holdfast-edge --check, compares the configured names of models and providers with the
 * ledger's price catalogue.
 */
#ifndef HOLDFAST_EDGE_PROBE_NAMES_H
#define HOLDFAST_EDGE_PROBE_NAMES_H

struct edge_config;
struct edge_targets;

enum { PROBE_NAMES_WAIT_MS = 1500 }; /* The check waits this long for the ledger's first answer. */

/* Prints a warning to stderr for each misspelled name. If the ledger does not answer, it prints
 * that nothing was compared. It blocks until it is done. */
void probe_names_warn(const struct edge_config *config, const struct edge_targets *targets);

#endif
