/* SPDX-License-Identifier: Apache-2.0
 * Links each row to its parent's, and writes the rows back depth first.
 */
#include "tools/ctl/child_tree.h"

#include "proto/message/child.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

enum { INDENT = 2 };

struct node {
    uint64_t number;
    yyjson_mut_val *row;
    struct node *children, *next;
};

static int newest_first(const void *a, const void *b)
{
    const uint64_t x = ((const struct node *)a)->number, y = ((const struct node *)b)->number;
    return (x < y) - (x > y);
}

static void append(yyjson_mut_doc *doc, yyjson_mut_val *rows, const struct node *node,
                   unsigned depth)
{
    for (; node && depth < PROTO_CHILD_DEPTH_MAX; node = node->next) {
        char text[64];
        (void)snprintf(text, sizeof text, "%*s%" PRIu64, (int)depth * INDENT, "", node->number);
        admin_put(doc, node->row, "child", yyjson_mut_strcpy(doc, text));
        yyjson_mut_arr_append(rows, node->row);
        append(doc, rows, node->children, depth + 1);
    }
}

void ctl_child_tree(yyjson_mut_doc *doc, yyjson_mut_val *rows)
{
    const size_t n = yyjson_mut_arr_size(rows);
    struct node top = {0}, *nodes = n > 0 ? calloc(n, sizeof *nodes) : NULL;
    if (!nodes)
        return;
    for (size_t i = 0; i < n; i++) {
        nodes[i].row = yyjson_mut_arr_remove_first(rows);
        nodes[i].number = yyjson_mut_get_uint(yyjson_mut_obj_get(nodes[i].row, "child"));
    }
    for (size_t i = n; i-- > 0;) {
        const struct node wanted = {
            .number = yyjson_mut_get_uint(yyjson_mut_obj_get(nodes[i].row, "parent"))};
        struct node *parent = bsearch(&wanted, nodes, n, sizeof *nodes, newest_first);
        if (!parent)
            parent = &top;
        nodes[i].next = parent->children;
        parent->children = &nodes[i];
    }
    append(doc, rows, top.children, 0);
    free(nodes);
}
