/* SPDX-License-Identifier: Apache-2.0
 * Finds the sections of an edge.conf that the shared document can hold.
 * The edge must route every model as before, so a model's targets move only together.
 */
#ifndef HOLDFAST_TOOLS_CTL_PROVIDER_MOVABLE_H
#define HOLDFAST_TOOLS_CTL_PROVIDER_MOVABLE_H

#include "proto/provider/sections.h"
#include "tools/ctl/ctl.h"

/* Fills `out` with the sections that can be shared, including their secrets. For each section that
 * must stay in the file, it adds a sentence to `stay`. On failure, it sets out->error. */
void movable_find(struct ctl *c, struct base_conf *conf, struct sections *out,
                  yyjson_mut_val *stay);

#endif
