/* SPDX-License-Identifier: Apache-2.0
 * Refusals by limits on calls and tokens, which an edge repeats by itself for as long as the ledger
 * said, at most EDGE_REFUSAL_MS. After that one call asks the ledger again. The others are refused
 * until its answer is there, at most EDGE_REFUSAL_MS more. So clients that call in a loop cost the
 * ledger one question a second and edge, and a raised limit acts within a second.
 *
 * All workers share them; any thread may call. Times are those of uv_now.
 *
 * Bound: EDGE_REFUSALS_MAX. A refusal may take the place of another one; that costs a question to
 * the ledger.
 */
#ifndef HOLDFAST_EDGE_MIRROR_REFUSALS_H
#define HOLDFAST_EDGE_MIRROR_REFUSALS_H

#include "proto/message/result.h"
#include "proto/rules/tokens.h"

enum { EDGE_REFUSALS_MAX = 256, EDGE_REFUSAL_MS = 1000 };

struct edge_refusals;
struct edge_refusal {
    struct proto_result result; /* with what is left of the wait; it points into `instance` */
    uint64_t index;             /* of the log, where it was decided */
    char instance[PROTO_NAME_MAX];
};

struct edge_refusals *edge_refusals_new(void); /* NULL: no memory */
void edge_refusals_free(struct edge_refusals *r);
/* Whether any is remembered now. */
bool edge_refusals_any(const struct edge_refusals *r, uint64_t now_ms);
/* of: names the calls that would be refused, too, unless they need fewer tokens. Other results are
 * not remembered, nor are refusals for calls at once: these may end at any moment. */
void edge_refusals_note(struct edge_refusals *r, const struct proto_hash *of,
                        const struct proto_result *result, uint64_t index, uint64_t now_ms);
/* False: this call must ask the ledger, and tell the outcome. */
bool edge_refusals_find(struct edge_refusals *r, const struct proto_hash *of,
                        struct proto_tokens tokens, uint64_t now_ms, struct edge_refusal *out);
/* The ledger has not refused such a call by a limit. more: there may be room for another one; else
 * the next one asks alone, too. */
void edge_refusals_end(struct edge_refusals *r, const struct proto_hash *of,
                       struct proto_tokens tokens, bool more, uint64_t now_ms);

#endif
