/* SPDX-License-Identifier: Apache-2.0
 * Collects what a provider's response says about itself, for a trace: its id, its model and its
 * finish reasons. A value that is too long is left out. This code may run on any thread.
 */
#ifndef HOLDFAST_EDGE_DIALECT_SUMMARY_H
#define HOLDFAST_EDGE_DIALECT_SUMMARY_H

#include "edge/dialect/usage.h"

enum { EDGE_SUMMARY_CHOICES = 8, EDGE_SUMMARY_REASON_MAX = 40 };

/* An empty string means that the provider has not sent a usable value. */
struct edge_summary {
    char id[PROTO_NAME_MAX + 1], model[PROTO_NAME_MAX + 1];
    char reasons[EDGE_SUMMARY_CHOICES][EDGE_SUMMARY_REASON_MAX + 1]; /* by the choice's index */
};

/* Merges a response, or one event of a stream, into *s. Does nothing if s is NULL. */
void edge_summary_read(struct edge_summary *s, yyjson_val *root);

#endif
