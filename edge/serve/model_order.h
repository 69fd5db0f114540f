/* SPDX-License-Identifier: Apache-2.0
 * Anthropic lists its newest models first, and Claude Code's gateway sessions rely on that.
 */
#ifndef HOLDFAST_EDGE_SERVE_MODEL_ORDER_H
#define HOLDFAST_EDGE_SERVE_MODEL_ORDER_H

#include <stdbool.h>
#include <stddef.h>

/* Sorts the Claude models among `names`. Other names keep their order. Returns false if memory has
 * run out. */
bool edge_models_put_newest_first(const char **names, size_t n);

#endif
