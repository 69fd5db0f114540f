/* SPDX-License-Identifier: Apache-2.0
 * The edge's earlier names for the loops of proto/each.h.
 */
#ifndef HOLDFAST_EDGE_DIALECT_EACH_H
#define HOLDFAST_EDGE_DIALECT_EACH_H

#include "proto/each.h"

#define EDGE_JSON_EACH JSON_EACH_ITEM
#define EDGE_JSON_EACH_FIELD JSON_EACH_FIELD

#endif
