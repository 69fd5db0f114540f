/* SPDX-License-Identifier: Apache-2.0
 * A call's way over its targets: which one is next, and what the earlier tries have left behind.
 */
#ifndef HOLDFAST_EDGE_EXCHANGE_PLAN_H
#define HOLDFAST_EDGE_EXCHANGE_PLAN_H

#include "edge/exchange/failover/missing_api.h"
#include "edge/exchange/failover/notice.h"
#include "edge/exchange/failover/outage.h"
#include "edge/exchange/failover/repair.h"
#include "edge/exchange/step.h"

/* How a try has failed. The provider's own answer stays in the exchange. */
struct exchange_failure {
    struct proto_uuid hold;
    enum exchange_finish finish;
    struct edge_error error;
};

enum { EXCHANGE_PASSED_MAX = 32 }; /* the target after so many is the last one */

/* The best of the targets that a provider's budget or limit has skipped (provider_budget.h). */
struct exchange_way_back {
    bool exists;
    unsigned place; /* This is its index in the plan's `passed`. */
    enum exchange_prospect {
        EXCHANGE_FITS_NEVER,
        EXCHANGE_FITS_LATER, /* The client can try again when a rate limit has room. */
        EXCHANGE_MAY_FIT,    /* The call can wait or shrink. */
    } prospect;
    int64_t merit; /* Decides between equal prospects: unspent money, or the negated wait. */
};

/* The call's way over its targets. */
struct exchange_plan {
    bool begun;                           /* A target was chosen. */
    bool ended;                           /* No further target will be tried. */
    bool shut_down;                       /* The end of the edge has cut this call. */
    uint64_t passed[EXCHANGE_PASSED_MAX]; /* those that failed, or could not take the call */
    unsigned n_passed;
    unsigned tries, judged;       /* calls to providers; those that a breaker was told of */
    char ran[PROTO_NAME_MAX + 1]; /* the model of the last try */
    struct exchange_failure
        *failure;          /* of the last try, until the next one has a hold; else NULL */
    int64_t charged_nanos; /* for earlier tries */
    bool may_be_billed;    /* a provider may bill one of the tries */
    /* A target has refused what the edge added to the request. */
    unsigned n_amended; /* tries that followed such a refusal */
    uint64_t amended;   /* that target, as in `passed` */
    struct edge_amends amends;
    unsigned n_repaired; /* Of n_amended, the tries that followed a repair or a refused beta. */
    struct exchange_lessons lessons;
    struct exchange_missing_apis missing_apis;
    uint64_t repeat_at_ms; /* When the edge repeats a late error, once; 0: there was none. */
    unsigned n_limited;    /* Unbilled tries that met a limit, a full window or a missing API. */
    struct {
        char model[PROTO_NAME_MAX + 1]; /* It has refused the input as too long; "": none has. */
        uint32_t window;                /* Its context window; 0: unknown. */
    } full;
    const struct edge_provider *over_budget; /* Its budget or limit has refused; NULL: none. */
    struct exchange_way_back way_back;
    struct exchange_outage *outage; /* The first failure that may pass; NULL: there was none. */
    bool again;                     /* it is not passed over */
    bool moves;                     /* The next choice may be another target. */
    bool bound_is_too_high;         /* The refusal that last lowered the bound has said so. */
    bool lossy;                     /* A translation drops something of the call, or refuses it. */
    bool failed;                    /* A target has failed. */
    bool ignores_breakers;          /* See exchange_seek_paused_target. */
    unsigned tries_before;      /* There were so many tries before the present target was chosen. */
    struct edge_losses dropped; /* These are the losses of the last try. */
    struct exchange_skips skips;
    struct base_buf failed_tries; /* proto_failed_try messages, for reports */
};

/* The key together with its root and children, as edge_request.caller. */
uint64_t exchange_caller(const struct edge_exchange *x);
/* Chooses x->request.route and its model. When it runs again, it passes on to the next target. */
enum exchange_state exchange_plan(struct edge_exchange *x);
/* Whether EX_PLAN may be entered again. */
bool exchange_has_other_target(const struct edge_exchange *x);
/* The input does not fit the present model. From here on, only an alias's models with a larger or
 * unknown window are chosen. Returns whether there is one. */
bool exchange_seek_larger_model(struct edge_exchange *x);
/* The present target has refused the request. Returns whether it has the call only because a
 * breaker pauses or rests a better one. That one is then chosen next. */
bool exchange_seek_paused_target(struct edge_exchange *x);
/* Returns whether the body that was written has losses, and a better target has none. */
bool exchange_has_lossless_target(const struct edge_exchange *x);
/* Notes x->error as the reason why the present target is skipped, unless it has had a try. */
void exchange_skip_target(struct edge_exchange *x);
/* Notes the targets that are left, none of which suits the call. */
void exchange_skip_unsuited(struct edge_exchange *x);
/* Stands for x->request.route and its model. */
uint64_t exchange_target_mark(const struct edge_exchange *x);
/* The best target of a budget's cheaper model, which runs instead of another one. NULL: none. */
const struct edge_route *exchange_target(const struct edge_exchange *x, const char *model,
                                         const char *instead_of);

#endif
