/* SPDX-License-Identifier: Apache-2.0
 * The limits on calls and tokens that count a call, and the headers that tell of them.
 */
#ifndef HOLDFAST_EDGE_EXCHANGE_LIMITS_H
#define HOLDFAST_EDGE_EXCHANGE_LIMITS_H

#include "edge/exchange/step.h"

/* What the last granted reserve has told. */
struct exchange_limits {
    uint32_t n_rates;
    struct proto_rate rates[PROTO_MAX_rate];
    struct exchange_budget { /* the tightest one of the key and its member, before the hold */
        bool known;
        int64_t limit, left, reset_us;
    } budget;
    struct exchange_budget binding; /* the same, or for a personal key its team's or org's */
    uint8_t window;                 /* of `binding`; 0: not known */
};

/* The ledger has refused such a call a moment ago, and would refuse this one. */
bool exchange_refused_lately(struct edge_exchange *x, struct edge_refusal *refusal);
/* The ledger has decided: other calls need not ask, or may ask again. */
void exchange_note_limits(struct edge_exchange *x, const struct ledger_answer *a);

enum {
    EXCHANGE_AGENT_FIELDS = 7,
    EXCHANGE_LIMIT_FIELDS = 3 * PROTO_MAX_rate + 3 + EXCHANGE_AGENT_FIELDS,
};
struct exchange_limit_fields {
    uint32_t n;
    struct exchange_limit_field {
        const char *name;
        char value[32];
    } e[EXCHANGE_LIMIT_FIELDS];
};
/* Writes the headers that tell the client of its limits. */
void exchange_limit_fields(const struct edge_exchange *x, int status,
                           struct exchange_limit_fields *f);

enum { EXCHANGE_NUMBER_TEXT = 24 };
/* The output bound that the edge has set, for a header field. NULL: it has set none. */
const char *exchange_own_bound(const struct edge_exchange *x, char out[EXCHANGE_NUMBER_TEXT]);

#endif
