/* SPDX-License-Identifier: Apache-2.0
 * Holds the state of one SCIM (user provisioning) request. Like a request to the admin API, a SCIM
 * request is represented by a struct admin_call (edge/admin/call.h). The field `own` of that struct
 * points to the SCIM state. The state is freed when the response is sent.
 */
#ifndef HOLDFAST_EDGE_SCIM_REQUEST_H
#define HOLDFAST_EDGE_SCIM_REQUEST_H

#include "edge/scim/filter.h"

struct scim_request {
    /* This is the resource's id, such as "7" in /Users/7. It is empty if the path has none. */
    const char *id;
    /* This is the scimType (SCIM's error code) for an error response. NULL means none. */
    const char *type;
    yyjson_doc *body;
    char *text; /* This copy of the body may contain a password, so it is wiped at the end. */
    size_t text_n;
    /* The remaining fields are used only by requests that list users. */
    struct scim_filter filter;
    yyjson_mut_val *resources;
    uint32_t start, count, total;
};

/* Attaches a new scim_request to the call, and selects SCIM's error format and content type. If
 * memory runs out, it sends an error response and returns false. */
bool scim_request_begin(struct admin_call *c);
/* Parses the request's body. If the body is not a JSON object, the function sends an error response
 * and returns false. */
bool scim_request_read_body(struct admin_call *c);
/* Sends a SCIM error response, and returns false. `type` is the scimType, and may be NULL. */
bool scim_fail(struct admin_call *c, int status, const char *type, const char *detail);
void scim_reply_list(struct admin_call *c, yyjson_mut_val *resources, uint32_t start,
                     uint32_t total);

/* These functions serve /Users, /ServiceProviderConfig, /ResourceTypes and /Schemas. They run after
 * the ledger has accepted the request's bearer token. */
void scim_users_serve(struct admin_call *c);
void scim_config_serve(struct admin_call *c);
void scim_types_serve(struct admin_call *c);
void scim_schemas_serve(struct admin_call *c);

#endif
