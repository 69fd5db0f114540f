/* SPDX-License-Identifier: Apache-2.0
 * Texts for training and measuring the detectors. The programs run in the project's root.
 */
#ifndef HOLDFAST_TESTS_SCAN_SAMPLES_H
#define HOLDFAST_TESTS_SCAN_SAMPLES_H

#include <stdbool.h>
#include <stdint.h>
#include <yyjson.h>

/* The same numbers on every machine. Returns one below `bound`. */
static inline uint32_t samples_random(uint64_t *state, uint32_t bound)
{
    *state = *state * 6364136223846793005u + 1442695040888963407u;
    return (uint32_t)((*state >> 32) * bound >> 32);
}

/* What a shell command prints, ended by NUL. Free it. NULL: the command failed. */
char *samples_run(const char *command);

/* Calls `each` for the rows of a file of the shared data, as "pii_spans". false: it is missing. */
bool samples_rows(const char *name, void (*each)(yyjson_val *row));
/* The same for a file of tests/samples/guardrails. */
bool samples_own_rows(const char *name, void (*each)(yyjson_val *row));

static inline const char *samples_text(yyjson_val *row, const char *member)
{
    return yyjson_get_str(yyjson_obj_get(row, member));
}

#endif
