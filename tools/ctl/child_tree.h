/* SPDX-License-Identifier: Apache-2.0
 * Shows the rows of `child list` as a tree.
 */
#ifndef HOLDFAST_TOOLS_CTL_CHILD_TREE_H
#define HOLDFAST_TOOLS_CTL_CHILD_TREE_H

#include "proto/admin/json.h"

/* Moves each row below its parent's, and indents its number. The rows must come newest first.
 * Without memory they stay as they are. */
void ctl_child_tree(yyjson_mut_doc *doc, yyjson_mut_val *rows);

#endif
