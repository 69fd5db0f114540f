/* SPDX-License-Identifier: Apache-2.0
 * POST /v1/moderations. Most providers bill nothing for it.
 */
#include "edge/dialect/openai.h"

const struct edge_dialect edge_dialect_moderations = {
    EDGE_OPENAI,
    .path = "/v1/moderations",
    .upstream_path = "/moderations",
    .default_model = "omni-moderation-latest",
    .free = true,
    .unless_priced = true,
    .read = edge_openai_read,
};
