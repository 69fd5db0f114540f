/* SPDX-License-Identifier: Apache-2.0
 * The tokens that a try claims of the limits on tokens a minute (F23, proto/rules/tokens.h).
 */
#ifndef HOLDFAST_EDGE_MONEY_TOKENS_H
#define HOLDFAST_EDGE_MONEY_TOKENS_H

#include "edge/money/try.h"
#include "proto/rules/tokens.h"

/* Returns the input and output that the call is likely to need. The ledger corrects that figure
 * when the call has ended. */
uint32_t edge_tokens_likely(const struct edge_try *t);
/* Returns what a reserve says about its tokens. `raised` tells whether one of the call's models
 * has a raised output bound. */
struct proto_tokens edge_tokens(const struct edge_try *t, bool raised);

#endif
