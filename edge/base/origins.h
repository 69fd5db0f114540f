/* SPDX-License-Identifier: Apache-2.0
 * This file handles `cors_origins` in [edge], which lists the origins whose pages may call the API
 * from a browser.
 */
#ifndef HOLDFAST_EDGE_BASE_ORIGINS_H
#define HOLDFAST_EDGE_BASE_ORIGINS_H

#include "proto/base/conf.h"

#include <stdbool.h>

struct edge_origins {
    bool any;
    /* The allowed origins are separated by spaces or commas. If `list` is NULL, all origins are
     * allowed when `any` is true, and none when it is false. */
    char *list;
};

/* Reads `cors_origins` into *o. Returns 0, or a negative errno with the cause in `error`. */
__attribute__((warn_unused_result)) int edge_origins_read(struct edge_origins *o,
                                                          struct base_conf *conf, char *error);
void edge_origins_close(struct edge_origins *o);
/* Returns true if `origin` is allowed. Pass the request's Origin header, or NULL if it has none. */
bool edge_origins_allow(const struct edge_origins *o, const char *origin);

#endif
