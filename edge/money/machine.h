/* SPDX-License-Identifier: Apache-2.0
 * The state machine that decides a call's money. Begin here. It takes an event and returns the next
 * action, and it does no I/O. Its drivers are the exchange and money-sim. They move bytes, send the
 * commands, and report what has happened. The amounts come from the rules that try.h lists.
 *
 *          .-------------- remedying, waiting, topping_up <---.
 *          v                                                  | refused
 *   --> sizing -------------------------------------------> reserving
 *        ^  ^                                                 | granted
 *        |  |                                                 v
 *        |  '--- replacing <------- counting <-------------- held <--> covering
 *        |           ^                                        |
 *        |           '------------- lowering <----------------|
 *        |                             |                      v
 *        |                             '-----------------> running
 *        |                                                    | ended
 *        | another try                                        v
 *        '--- ending <--- naming <--- catching_up <--- counting_late <--- finishing
 *               |
 *               v
 *              over
 *
 * A call skips those states between `finishing` and `ending` that it does not need. From `held` to
 * `running`, a call that is given up, or that costs nothing, goes straight to `ending` with a
 * release. A doubtful downgrade goes from `held` to `replacing`. A call that no remedy helps goes to
 * `over`. machine.c has the table of all moves, and aborts at an event that the table does not allow.
 *
 * The states are listed in the order of a call. From `held` to `naming`, a hold is open and no action
 * has ended it. In any other state, the driver may end the call without telling the machine.
 */
#ifndef HOLDFAST_EDGE_MONEY_MACHINE_H
#define HOLDFAST_EDGE_MONEY_MACHINE_H

#include "edge/money/count.h"
#include "edge/money/error.h"
#include "edge/money/grow.h"
#include "edge/money/read_on.h"
#include "edge/money/remedy.h"

#define EDGE_MONEY_STATES(X)                                                                       \
    X(sizing)        /* The driver finds what the call must hold (hold.h). */                      \
    X(reserving)     /* The ledger is asked for that amount. */                                    \
    X(remedying)     /* After a refusal, the driver seeks another target, prices or rules. */      \
    X(waiting)       /* Only open holds keep the call out. */                                      \
    X(topping_up)    /* The driver asks whether auto-topup brings credit. */                       \
    X(held)          /* The driver checks the request under its hold. */                           \
    X(covering)      /* The request has grown. Its hold is extended, or else replaced. */          \
    X(counting)      /* The provider counts the input under a hold that never pays for a call. */  \
    X(lowering)      /* The request gets the output bound that the money buys. */                  \
    X(running)       /* The provider has the call. */                                              \
    X(finishing)     /* The driver closes the connection, and lets moderators see the answer. */   \
    X(counting_late) /* No report has told the input, so the charge waits for a count. */          \
    X(catching_up)   /* The output has outrun the hold, which is extended once more. */            \
    X(naming)        /* An extend is sent so that its refusal names the ceiling of a cut. */       \
    X(replacing)     /* An unused hold is released, and a new reserve will replace it. */          \
    X(ending)        /* The ledger is asked to settle or release the hold. */                      \
    X(over)

#define EDGE_MONEY_EVENTS(X)                                                                       \
    X(moved)     /* The call goes on to another target. */                                         \
    X(sized)     /* This answers `size`, `replan` and `lower`, or follows a new target. */         \
    X(granted)   /* The ledger has granted the reserve. */                                         \
    X(refused)   /* The ledger has refused the reserve. */                                         \
    X(unable)    /* The driver cannot follow the remedy, or cannot send the extend. */             \
    X(turn)      /* A waiting call may ask again. */                                               \
    X(topup)     /* The state of auto-topup is known. */                                           \
    X(changed)   /* The request has changed under its hold, and was sized again. */                \
    X(cleared)   /* The request has passed its checks. */                                          \
    X(given_up)  /* The call will not be sent. */                                                  \
    X(counted)   /* The provider has counted the input, or the count has failed. */                \
    X(host)      /* A stream at OpenRouter has named its host, or has begun without one. */        \
    X(output)    /* More of a stream has come. */                                                  \
    X(time)      /* A tick has passed for a running call, or all the time of a waiting one. */     \
    X(extended)  /* The ledger has answered an extend, or the time for that is over. */            \
    X(left)      /* The client has left. */                                                        \
    X(dismissed) /* The client has waited too long, and gets an error. */                          \
    X(barred)    /* The key or its org may no longer spend. */                                     \
    X(cut)       /* The driver is about to end the client's stream early. */                       \
    X(closed)    /* The driver stops the call to the provider. `ended` follows. */                 \
    X(ended)     /* Nothing more comes from the provider. */                                       \
    X(finished)  /* This answers `finish`. */                                                      \
    X(decided)   /* The ledger has answered a settle or release, or the time for that is over. */

#define EDGE_MONEY_ACTIONS(X)                                                                      \
    X(go_on)   /* Nothing is to be done until the next event. */                                   \
    X(size)    /* Size the call at its target. */                                                  \
    X(replan)  /* Choose a target again, which may be the same one, and size the call. */          \
    X(leave)   /* Go on to the next target. */                                                     \
    X(reroute) /* The same, because this provider's budget or limit refuses. */                    \
    X(reload)  /* Get the org's newer rules. */                                                    \
    X(reprice) /* Wait for newer prices. */                                                        \
    X(wait)    /* Wait for open holds. */                                                          \
    X(top_up)  /* Ask for the state of auto-topup. */                                              \
    X(reserve) /* Reserve bound.amount_nanos, with what `announced` says. */                       \
    X(check)   /* Check the request, or go on with that check. */                                  \
    X(count)   /* Ask the provider's counter. */                                                   \
    X(lower)   /* Size the call again under its hold. */                                           \
    X(forward) /* Send the call to the provider. */                                                \
    X(extend)  /* Send held.command, with the hold's id and token. */                              \
    X(read_on) /* Complete the client's request, and read the answer without the client. */        \
    X(stop)    /* Stop the call to the provider. */                                                \
    X(cut)     /* Report `cut`, and tell the client why its stream ends. */                        \
    X(finish)  /* Close the connection, and let moderators see the answer. */                      \
    X(settle)  /* Charge what edge_charge returns. */                                              \
    X(release) /* End the hold without a charge. */                                                \
    X(retry)   /* Begin the next try, whose reserve replaces the last hold. */                     \
    X(answer)  /* Give the client its answer or its error. */

enum edge_money_state {
#define X(name) EDGE_IS_##name,
    EDGE_MONEY_STATES(X)
#undef X
        EDGE_MONEY_STATE_COUNT
};

enum edge_event_kind {
#define X(name) EDGE_ON_##name,
    EDGE_MONEY_EVENTS(X)
#undef X
        EDGE_MONEY_EVENT_COUNT
};

enum edge_action_kind {
#define X(name) EDGE_DO_##name,
    EDGE_MONEY_ACTIONS(X)
#undef X
};

/* Has the client's stream ended early? */
enum edge_cut_kind {
    EDGE_UNCUT,
    EDGE_CUT_BY_EDGE,
    EDGE_CUT_AT_BOUND, /* It has reached an output bound that lack of money has set. */
};

/* An event. Each member of the union belongs to the events that it names. */
struct edge_event {
    enum edge_event_kind kind;
    union {
        struct {
            bool failed; /* The target cannot take the call. */
            bool raised; /* One of the call's models has a raised bound or uncapped tools. */
            bool has_better_target;
            bool may_wait, may_reroute;
            bool awaits_notes; /* A bill or a count may yet lower the amount. */
        } sized;
        struct edge_grant granted;
        /* For `refused`, and for `unable` after that. The machine sets `announced` and `raised`. */
        const struct edge_denial *denial;
        bool topup_is_pending;
        int64_t counted_tokens; /* 0: the count has failed. */
        bool host_cancels;
        struct {
            const struct edge_call *call;
            const struct edge_meter *meter;
        } output;
        const struct proto_result *extended; /* NULL: the ledger has not answered. */
        /* For `left`, `dismissed`, `barred` and `cut`. */
        struct {
            bool may_read_on; /* The call is sent, and the driver has room for it. */
            bool is_revoked;
            bool awaits_review; /* The client gets no text before the whole answer has ended. */
        } parting;
        /* For `closed` and `ended`. */
        struct {
            struct edge_error_body error;
            enum edge_provider_end
                cause;     /* EDGE_PROVIDER_OWN_END: the edge has no special cause. */
            bool was_open; /* The connection had not ended by itself. */
            bool was_unsent;
            bool error_is_billed; /* An answer with an error's status shows that it has a cost. */
        } end;
        enum edge_cut_kind finished;
        struct {
            bool is_ok;         /* The ledger has accepted the command. */
            bool has_other_try; /* The try has failed, and a target can get the call. */
        } decided;
    };
};

/* What the driver knows when an event happens. */
struct edge_facts {
    struct edge_try try; /* Its bound and constraints are the machine's own. */
    /* The machine reads this from `running` on. It is NULL while another thread has it. */
    struct edge_answer *answer;
    bool same_prices; /* The catalogue is still that of the hold. */
    bool lacks_money; /* The call's error is the refusal of a budget or of the balance. */
    bool works;       /* The provider has not begun its answer. */
    bool may_count;   /* The driver still has the request, and may show it to the counter. */
    bool has_time;    /* The charge may wait for a count. */
    bool client_gone;
    bool is_last_try; /* The edge ends, or the call can have no further try. */
};

struct edge_action {
    enum edge_action_kind kind;
    bool counts;  /* First ask the provider's counter about the input. `counted` follows later. */
    bool shrinks; /* First send held.command. No event answers it. */
};

/* A hold, from its grant to its end. */
struct edge_held {
    struct edge_grant grant;
    int64_t first_nanos; /* grant.nanos without the fee. Both grow in the state `covering`. */
    struct edge_extension extension;
    struct proto_extend command; /* The action `extend` sends this. */
    struct edge_step asked;      /* The last extend has asked for this step. */
    int64_t whole_nanos;         /* That extend shrinks the hold from this amount. 0: it grows. */
    struct edge_step unanswered; /* An extend for this step was under way when the call ended. */
    enum edge_cut_kind cut;
};

/* The money of one call, over all its tries. Zero-initialise it. A driver may read it. It changes
 * only `bound` and `constraints`, by the steps of hold.h, when it sizes the call. */
struct edge_money {
    enum edge_money_state state;
    struct edge_bound bound;
    struct edge_constraints constraints;
    struct edge_counts counts;
    bool raised; /* One of the call's models has a raised bound or uncapped tools. */
    struct edge_repeats announced;
    struct edge_remedy remedy;      /* The machine has chosen it for the last refusal. */
    struct edge_remedy after_topup; /* It follows if no top-up is under way. */
    struct edge_held held;
    /* These two are about the last try that got a hold other than for a count. */
    struct edge_end end;
    struct edge_reading reading;
};

/* Takes an event, and returns what the driver must do next. The step may change `facts`, so they
 * serve for one event. They may be NULL for `moved` and `output`. */
struct edge_action edge_money_step(struct edge_money *m, struct edge_facts *facts,
                                   const struct edge_event *event);

/* Lowers the cache reads for a client that has left, because of early ends at other edges. */
static inline void edge_money_limit_cached(struct edge_money *m, int64_t tokens)
{
    if (m->reading.cached > tokens)
        m->reading.cached = tokens;
}

/* Returns whether the ledger holds money that no action has yet settled or released. */
static inline bool edge_money_holds(const struct edge_money *m)
{
    return m->state >= EDGE_IS_held && m->state <= EDGE_IS_naming;
}

#endif
