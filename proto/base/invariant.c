/* SPDX-License-Identifier: Apache-2.0 */
#include "proto/base/invariant.h"

#include "proto/base/log.h"

#include <stdlib.h>
#include <string.h>

/* Test programs replace this definition. */
__attribute__((weak)) bool base_invariants_on;

void base_invariants_read_environment(void)
{
    const char *value = getenv("HOLDFAST_TEST_INVARIANTS");
    if (value == NULL || strcmp(value, "1") != 0)
        return;
    base_invariants_on = true;
    base_log(BASE_LOG_INFO, "test_invariants_on", NULL);
}
