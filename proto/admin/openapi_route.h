/* SPDX-License-Identifier: Apache-2.0
 * How the OpenAPI document describes a route that is not in the table of operations. Schemas are
 * JSON with ' for ". This header is private to the files openapi*.c.
 */
#ifndef HOLDFAST_PROTO_ADMIN_OPENAPI_ROUTE_H
#define HOLDFAST_PROTO_ADMIN_OPENAPI_ROUTE_H

#include <stdbool.h>

#define TEXT(name) "'" name "':{'type':'string'}"
#define MAYBE_TEXT(name) "'" name "':{'type':['string','null']}"
#define SWITCH(name) "'" name "':{'type':'boolean'}"
#define COUNT(name) "'" name "':{'type':'integer'}"
#define OBJECT(required, properties)                                                               \
    "{'type':'object','required':[" required "],'properties':{" properties "}}"
#define EMPTY "{'type':'object'}"

struct route {
    const char *path, *summary;
    const char *body, *answer; /* These are schemas. A route without a body is a GET. */
    bool signed_in;            /* The route needs a credential. */
};

/* A row of zeros ends each table. */
extern const struct route admin_openapi_routes[];
extern const struct route admin_openapi_providers[];

#endif
