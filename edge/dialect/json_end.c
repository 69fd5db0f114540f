/* SPDX-License-Identifier: Apache-2.0 */
#include "edge/dialect/json_end.h"

void edge_json_end_follow(struct edge_json_end *json, struct proto_str piece)
{
    for (uint32_t i = 0; i < piece.n; i++) {
        const char c = piece.p[i];
        if (json->in_string) {
            json->in_string = json->escaped || c != '"';
            json->escaped = !json->escaped && c == '\\';
        } else if (c == '"') {
            json->in_string = true;
        } else if (c == '{') {
            json->depth++;
        } else if (c == '}' && json->depth > 0) {
            json->complete = --json->depth == 0;
        }
    }
}
