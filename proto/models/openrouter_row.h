/* SPDX-License-Identifier: Apache-2.0
 * Clients call a model of OpenRouter as VENDOR/MODEL, and its row in the price catalogue is
 * openrouter/VENDOR/MODEL. An update of the prices can add that row at any time, so a list of
 * allowed models may have either name.
 */
#ifndef HOLDFAST_PROTO_MODELS_OPENROUTER_ROW_H
#define HOLDFAST_PROTO_MODELS_OPENROUTER_ROW_H

#include "proto/base/types.h"

#include <string.h>

/* Returns the end VENDOR/MODEL of such a row, and an empty text for any other row. */
static inline struct proto_str proto_openrouter_model(struct proto_str row)
{
    static const char prefix[] = "openrouter/";
    const uint32_t n = sizeof prefix - 1;
    if (row.n <= n || memcmp(row.p, prefix, n) != 0 || memchr(row.p + n, '/', row.n - n) == NULL)
        return (struct proto_str){"", 0};
    return (struct proto_str){row.p + n, row.n - n};
}

#endif
