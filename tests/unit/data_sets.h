/* SPDX-License-Identifier: Apache-2.0
 * Runs a test on two data sets: the repository's own samples, and shared third-party data, which
 * may be missing. See tests/samples/README.md. The tests run in the project's root.
 */
#ifndef HOLDFAST_TESTS_UNIT_DATA_SETS_H
#define HOLDFAST_TESTS_UNIT_DATA_SETS_H

#include <setjmp.h>
#include <stdarg.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include <cmocka.h>

/* Expands to two entries of a cmocka test table, one for each data set. The test's argument `state`
 * points to the name of the data set: "sample" or "shared". */
#define DATA_TESTS(test) DATA_TEST(test, "sample"), DATA_TEST(test, "shared")
#define DATA_TEST(test, set) DATA_TEST_WITH(test, set, NULL)
#define DATA_TEST_WITH(test, set, teardown)                                                        \
    ((struct CMUnitTest){#test "/" set, test, NULL, teardown, (char[]){set}})

static inline bool data_is_sample(void **state)
{
    return strcmp(*state, "sample") == 0;
}

/* Returns the path of a file or folder in the data set that the test runs on. The path is valid
 * until the next call. If the file is missing, a test of the shared data is skipped, and a test of
 * the sample fails. */
static inline const char *data_path(void **state, const char *name)
{
    static char path[512];
    const char *shared = getenv("HOLDFAST_SHARED");
    if (data_is_sample(state))
        (void)snprintf(path, sizeof path, "tests/samples/%s", name);
    else
        (void)snprintf(path, sizeof path, "%s/data/%s", shared ? shared : "../shared", name);
    if (access(path, R_OK) == 0)
        return path;
    if (data_is_sample(state))
        fail_msg("no %s: run the test in the project's root", path);
    print_message("no %s: skipped\n", path);
    skip();
    return path;
}

#endif
