/* SPDX-License-Identifier: Apache-2.0 */
#include "edge/cost/cover.h"

#include <sys/param.h>

int64_t edge_cover_nanos(const struct edge_cover *c, int64_t tokens)
{
    if (tokens >= c->most)
        return c->most_nanos;
    if (tokens <= 0)
        return c->input_nanos;
    if (c->token_nanos > 0)
        return tokens < (c->most_nanos - c->input_nanos) / c->token_nanos
                   ? c->input_nanos + tokens * c->token_nanos
                   : c->most_nanos;
    __int128 part = (__int128)(c->most_nanos - c->input_nanos) * tokens;
    return c->input_nanos + (int64_t)((part + c->most - 1) / c->most);
}

int64_t edge_cover_tokens(const struct edge_cover *c, int64_t nanos)
{
    if (nanos >= c->most_nanos)
        return c->most;
    if (nanos <= c->input_nanos)
        return 0;
    const int64_t spare = nanos - c->input_nanos;
    if (c->token_nanos > 0)
        return MIN(spare / c->token_nanos, c->most - 1);
    return (int64_t)((__int128)spare * c->most / (c->most_nanos - c->input_nanos));
}
