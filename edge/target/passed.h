/* SPDX-License-Identifier: Apache-2.0
 * The headers of a client that reach one provider, beside those that the API itself has. They are
 * the cache header of the provider's kind, and those that the setting `pass_headers` names.
 */
#ifndef HOLDFAST_EDGE_TARGET_PASSED_H
#define HOLDFAST_EDGE_TARGET_PASSED_H

#include "edge/target/kind.h"
#include "proto/base/conf.h"

enum {
    EDGE_PASSED_MAX = 8, /* `pass_headers` can have this many names. */
    EDGE_PASSED_NAME_MAX = 60,
    EDGE_PASSED_VALUE_MAX = 960, /* A header with a longer value does not pass. */
};

struct edge_passed {
    char names[1 + EDGE_PASSED_MAX][EDGE_PASSED_NAME_MAX + 1];
    unsigned n;
};

/* Fills *p, which must be zeroed. `list` is the value of pass_headers, or NULL.
 * Returns 0, or -EINVAL with "FILE:LINE: cause" in `error`. */
__attribute__((warn_unused_result)) int
edge_passed_read(struct edge_passed *p, const struct edge_provider_kind *kind, const char *list,
                 struct base_conf *conf, const char *section, char error[BASE_CONF_ERROR]);

#endif
