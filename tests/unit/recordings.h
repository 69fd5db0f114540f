/* SPDX-License-Identifier: Apache-2.0
 * Streams of providers, read from the folder "streams" of a set of test data.
 */
#ifndef HOLDFAST_TESTS_UNIT_RECORDINGS_H
#define HOLDFAST_TESTS_UNIT_RECORDINGS_H

#include "data_sets.h"
#include "edge/dialect/json.h"

struct recording {
    yyjson_val *row;  /* of the manifest: expected_usage, text_bytes ... */
    const char *file; /* its name in that folder */
    char *bytes; /* as a provider sends it; recordings of bare JSON lines are turned into events */
    size_t n;
};

/* Visits every recording of that API in the test's set. Returns how many there are; none is a failure. */
unsigned recordings_visit(void **state, const char *api, void (*visit)(const struct recording *r));
/* A number of expected_usage; 0: there is none. */
int64_t recording_usage(const struct recording *r, const char *name);
bool recording_has_usage(const struct recording *r);

#endif
