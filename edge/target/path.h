/* SPDX-License-Identifier: Apache-2.0
 * Builds request paths for clouds that want the model's name in the URL. Azure uses
 * /deployments/MODEL/..., Vertex uses /publishers/PUBLISHER/models/MODEL:ACTION, and Bedrock's
 * InvokeModel uses /model/MODEL/invoke.
 */
#ifndef HOLDFAST_EDGE_TARGET_PATH_H
#define HOLDFAST_EDGE_TARGET_PATH_H

#include "edge/target/provider.h"

/* At Bedrock, base_url ends with the first path. The second one starts in its place. */
#define EDGE_BEDROCK_MESSAGES "/anthropic/v1"
#define EDGE_BEDROCK_INVOKE "/model/"

/* Returns whether the provider is Vertex and its base_url ends with /locations/LOCATION. If
 * base_url has further path segments, the edge appends the API's standard paths instead of
 * Vertex's. */
bool edge_path_is_vertex(const struct edge_provider *p);
/* Chooses the form of the provider's paths (p->layout), and adds the configured api_version to the
 * query parameters. Call it after the rest of *p has been read. Returns 0, -ENOMEM, or -EINVAL with
 * "FILE:LINE: cause" in `error`. */
__attribute__((warn_unused_result)) int edge_path_read(struct edge_provider *p, const char *version,
                                                       struct base_conf *conf, const char *section,
                                                       char error[BASE_CONF_ERROR]);

/* Returns whether the model's name is safe to use with this provider. A name is unsafe if it
 * becomes part of the URL and could cause path traversal, as ".." does. */
bool edge_path_takes(const struct edge_provider *p, const char *model);
/* Returns why the edge cannot call this model of Bedrock at this provider. Returns NULL if it can,
 * or if the provider is not Bedrock. */
const char *edge_path_refusal(const struct edge_provider *p, const char *model);
/* Returns whether a call of the model at this standard path goes to Bedrock's InvokeModel. */
bool edge_path_invokes(const struct edge_provider *p, const char *path, const char *model);
/* Returns the path to append to base_url for a call of the model. `path` is the API's standard
 * path, such as "/messages". The result is `path` itself, or is written to `out`. */
const char *edge_path_at(const struct edge_provider *p, const char *path, const char *model,
                         bool stream, char out[FETCH_URL_MAX]);
/* Writes the path of Bedrock's CountTokens for the model to `out`, and returns it. */
const char *edge_path_of_bedrock_count(const char *model, char out[FETCH_URL_MAX]);

#endif
