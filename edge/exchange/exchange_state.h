/* SPDX-License-Identifier: Apache-2.0
 * Private to this folder: the exchange's structure, its states, and the steps that exchange.c runs.
 *
 * A step does the work of one state, or handles what that state waited for. It returns the state
 * that comes next; its own state means that the exchange waits for a callback. A step never calls
 * another state's step, and never frees the exchange. To refuse, it sets x->error and returns
 * EX_DONE.
 */
#ifndef HOLDFAST_EDGE_EXCHANGE_EXCHANGE_STATE_H
#define HOLDFAST_EDGE_EXCHANGE_EXCHANGE_STATE_H

#include "edge/cost/output.h"
#include "edge/dialect/bedrock.h"
#include "edge/dialect/pieces.h"
#include "edge/dialect/sse.h"
#include "edge/exchange/exchange.h"
#include "edge/exchange/notice.h"
#include "edge/exchange/repair.h"
#include "edge/guard/stream.h"
#include "edge/hold/refusal.h"
#include "edge/translate/betas.h"
#include "edge/translate/to_chat.h"
#include "edge/translate/translate.h"

#define EDGE_ANSWER_MAX ((size_t)64 << 20)      /* a buffered answer; a longer one is an error */
#define EDGE_ERROR_ANSWER_MAX ((size_t)1 << 20) /* a provider's error body */
#define EDGE_CALL_BYTES ((size_t)64 << 10) /* Each call counts so much, with libcurl's buffers. */
#define EDGE_LONG_BYTES ((size_t)512 << 10) /* such a body or answer is read on another thread */

enum exchange_state {
    EX_START,
    EX_ADMIT,
    EX_PLAN,
    EX_GUARD,
    EX_ESTIMATE,
    EX_RESERVE,
    EX_REPRICE,
    EX_WAIT,
    EX_TOPUP,
    EX_MODERATE,
    EX_COUNT,
    EX_FORWARD,
    EX_RELAY,
    EX_REVIEW,
    EX_SETTLE,
    EX_RELEASE,
    EX_DELAY,
    EX_DONE,
    EX_STATES,
};

enum relay_mode {
    RELAY_ANSWER, /* a whole answer: buffered, sent to the client when the hold is settled */
    RELAY_STREAM, /* events: sent to the client as they come */
    RELAY_UNSURE, /* the first bytes will show which of these two it is */
    RELAY_ERROR,  /* the provider's own error: buffered */
};

/* How EX_DONE completes the client's request. */
enum exchange_finish {
    FINISH_ERROR,  /* with x->error */
    FINISH_ANSWER, /* with the provider's status and the buffered body */
    FINISH_STREAM, /* the stream gets its closing comment and a proper end */
    FINISH_CUT,    /* the same, and before that the events that end it early */
    FINISH_BROKEN, /* the same with an error event; if none can be sent, the connection is cut */
};

/* How a try has failed. The provider's own answer stays in the exchange. */
struct exchange_failure {
    struct proto_uuid hold;
    enum exchange_finish finish;
    struct edge_error error;
};

enum { EXCHANGE_PASSED_MAX = 32 }; /* the target after so many is the last one */

/* The best of the targets that their provider's budget has skipped (provider_budget.h). */
struct exchange_way_back {
    bool exists;
    unsigned place;       /* This is its index in the plan's `passed`. */
    int64_t usable_nanos; /* The budget's unspent money; 0: neither waiting nor shrinking helps. */
};

/* The call's way over its targets. */
struct exchange_plan {
    bool begun, ended;                    /* a target was chosen; no further one is */
    bool shut_down; /* The end of the edge has cut this call. */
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
    uint64_t repeat_at_ms; /* When the edge repeats a late error, once; 0: there was none. */
    unsigned n_limited; /* Unbilled tries that met a limit of capacity or a full window. */
    struct {
        char model[PROTO_NAME_MAX + 1]; /* It has refused the input as too long; "": none has. */
        uint32_t window;                /* Its context window; 0: unknown. */
    } full;
    const struct edge_provider *over_budget; /* Its budget has refused the call; NULL: none. */
    struct exchange_way_back way_back;
    bool again;            /* it is not passed over */
    int64_t fitted_output; /* the edge's own bound, lowered for a strict limit or money; 0: not */
    bool strict; /* A strict limit on tokens counts the call. */
    bool lossy;  /* A translation drops something of the call, or refuses it. */
    bool failed; /* A target has failed. */
    bool outage; /* One has failed for a reason that may pass. */
    bool caps_hosts; /* The edge adds OpenRouter's max_price: edge/dialect/hosts.h. */
    bool not_provisional; /* The ledger has said that the org has no provisional prices. */
    unsigned tries_before;      /* There were so many tries before the present target was chosen. */
    struct edge_losses dropped; /* These are the losses of the last try. */
    struct exchange_skips skips;
    struct base_buf failed_tries; /* proto_failed_try messages, for reports */
};

enum { EXCHANGE_COUNTS_MAX = 4 }; /* A call's further targets are not asked for a count. */

/* What providers have counted of the call's input (count.h). */
struct exchange_counts {
    struct exchange_count {
        uint64_t target;    /* exchange_target_mark */
        int64_t tokens;     /* with the margin; 0: the count has failed, or is under way */
        int64_t body_bytes; /* of the call at that time */
    } asked[EXCHANGE_COUNTS_MAX];
    unsigned n;
    bool lacked_money;                      /* The ledger has refused the uncounted call. */
    struct exchange_count_request *request; /* NULL: no count is under way */
    struct proto_uuid hold;                 /* The count hold that the next reserve replaces. */
    uint64_t waited_ms;
    fetch_progress *on_reply; /* the driver's */
};

struct exchange_extend;
struct exchange_option;

/* Work that may run on any thread, with that thread's scanner; and the step that gets its result. */
typedef bool exchange_work(struct edge_exchange *x, struct edge_scanner *scanner);
typedef enum exchange_state exchange_then(struct edge_exchange *x, bool ok);

struct exchange_aside {
    bool busy; /* the work waits or runs */
    bool asks; /* it is a question to the ledger, which cannot be dropped */
    bool ok;
    exchange_work *work;
    exchange_then *then;
    void (*on_done)(void *x); /* the driver's */
    struct edge_check check;
};

struct exchange_guard {
    struct edge_guard is;
    struct proto_str original; /* the client's body */
    struct base_buf body;      /* what the guard has made of it; empty: the same */
    struct edge_check check;   /* used if a checker thread checks the request */
    size_t scanned, checked;   /* bytes of its texts; the second with those that were remembered */
    struct {
        unsigned for_ranges, for_verdicts;
    } asked; /* guardrails whose moderators have had their turn with the request */
    struct edge_guard_stream *stream; /* NULL: no event has come */
    char summary[EDGE_GUARD_SUMMARY];
};

/* The money of one try, from the ledger's consent to its last decision. */
struct exchange_hold {
    bool open; /* the ledger holds money, and no settlement has taken it over */
    char downgraded_from[PROTO_NAME_MAX + 1]; /* the model that the client named; "": it runs */
    int64_t first_nanos, first_with_fee_nanos; /* what the reserve has asked for, and has got */
    int64_t held_nanos;                       /* what the ledger holds now */
    uint64_t held_ms, amount_ms;        /* since when it holds anything, and since when so much */
    int64_t held_area;                  /* micro-dollars x ms, up to amount_ms */
    struct exchange_extend *extend;     /* under way; NULL: none */
    uint64_t extend_at_ms;              /* when the last one was sent */
    bool extend_failed, extend_refused; /* the last one: now, or for good. x->error tells why */
    int64_t spared_nanos;               /* held for the input, and given to the output */
    uint64_t noted_ms;                  /* when its cost was noted; 0: it was not */
    struct exchange_deadline {
        uint64_t at_ms, asked_ms;         /* the deadline, and the last try to move it */
        struct exchange_renewal *renewal; /* under way; NULL: none */
        unsigned refusal;                 /* why it cannot be moved; PROTO_OK: it can */
    } deadline;
    /* its end */
    struct edge_settlement *settlement;
    bool pending; /* the client is answered before the ledger has decided */
    bool decided;
    unsigned code; /* of that decision */
    int64_t charged_nanos;
    uint64_t index;
    uint32_t ordinal;
    struct proto_hash chain;
};

/* The provider's answer to one try. */
struct exchange_reply {
    struct fetch_call *fetch;           /* NULL: no call is under way */
    struct edge_translator *translator; /* NULL: no stream of messages is being translated */
    struct edge_chat_reader *chat_reader; /* the same for a chat */
    enum relay_mode mode;
    int status;
    bool began;      /* the client gets this stream, so no other try can follow */
    bool left;       /* we have ended the call; the provider may go on */
    bool deserted;   /* the client has left while the call ran */
    bool cancelled;  /* closing the non-streaming call has stopped the provider */
    bool whole;      /* the provider's answer is complete, and so is its report of usage */
    bool body_dropped; /* the forwarded body was sent and freed */
    bool past_bound; /* the stream was ended at its hold */
    struct {
        uint64_t ms;
        int64_t likely, at_most; /* tokens of output */
    } read_until; /* a stream without a client is closed when it has passed all three. ms 0: never */
    int64_t reported_bytes; /* of a stream's text, when its last report came */
    uint64_t head_due_ms;   /* a stream waits in `answer` until then at most; 0: it does not wait */
    bool client_is_slow;    /* the provider is paused until edge_exchange_writable */
    bool lacked_memory;     /* the provider has been paused until there was memory */
    size_t unshown, unshown_most; /* bytes that a translator has taken since its last event */
    bool lingers;           /* the call goes on without its client */
    struct edge_output output;
    struct edge_meter meter;
    struct edge_uncounted unpriced; /* what exchange_cost has found no price for */
    bool framed; /* The provider sends its stream in the frames of Bedrock. */
    struct edge_frames frames;
    struct edge_sse sse;
    size_t unjudged_before; /* sse.unjudged at the last event that was read and passed on */
    struct base_buf out;    /* the part of a stream that is being passed on */
    struct base_buf answer; /* a buffered answer, with the header fields that go with it: */
    char content_type[128], request_id[128], retry_after[32];
    bool shows_key; /* `answer` contains the gateway's own key */
    bool passed; /* an event has gone on towards the client */
    struct {
        bool due;                    /* moderators are to see the answer */
        struct base_buf events;      /* of a stream, as the provider sent them */
        unsigned asked;              /* guardrails whose moderators have had their turn */
    } review;
    uint64_t ended_ms, ended_us;     /* of the call to the provider; 0: it has not ended */
    uint64_t sent_us, first_byte_us; /* for reports. sent_us 0: no provider was called */
    enum proto_failure failure;      /* for reports, too */
};

enum { EXCHANGE_WORD_BYTES = 40 };

/* The head of the client's stream. It can precede the try whose answer the client gets. */
struct exchange_head {
    bool sent;
    uint64_t written_ms; /* when the client last got bytes */
    bool hides_status;   /* x->error would have had a status of its own (late_answer.h), */
    bool may_retry;      /* ... after which a client may repeat the call */
    char type[EXCHANGE_WORD_BYTES], code[EXCHANGE_WORD_BYTES]; /* of a provider's error there */
};

struct edge_exchange {
    TAILQ_ENTRY(edge_exchange) entry;
    struct edge_context *ctx;
    struct edge_view *view; /* it counts among its calls */
    struct edge_request request;
    enum exchange_state state;
    enum exchange_finish finish;
    bool client_gone;
    bool is_trial; /* It came to the admin port, which vouches for no connection. */
    struct exchange_head head;
    uint64_t started_ms;
    uint64_t asked_us; /* when the ledger, or the provider, was last asked; exchange_now_us */
    uint64_t until_ms; /* edge_exchange_sweep ends the state's wait then; 0: it does not */
    struct edge_error error;
    struct {
        struct proto_uuid org; /* known before the reserve; none for a key that is new here */
        size_t bytes;          /* of the request's body */
        size_t values;         /* of that body, when it was last parsed */
        size_t question;       /* bytes of x->question that nothing else counts */
        struct http_claim claim;
        uint64_t since_ms; /* The call has waited for memory since then. 0: it does not wait. */
    } room;                /* the call's memory (room.c) */
    struct exchange_aside aside;
    struct exchange_plan plan;
    uint32_t rules_version;             /* of the rules by which it was checked */
    struct exchange_guard *guard;       /* NULL: the key has no guardrail and no prompt */
    struct exchange_question *question; /* to a moderator; NULL: none */
    struct exchange_trace *trace;       /* NULL: it has no spans */
    /* the next try, or the one that runs */
    const struct edge_dialect *upstream; /* the API in which the provider gets the call */
    struct base_buf forwarded; /* the edited body; empty: the client's own bytes are forwarded */
    struct edge_pieces
        pieces; /* if there are any, they are that body, and point into `forwarded` */
    struct proto_hash body_hash; /* of what is forwarded, if the provider's signature needs it */
    struct base_buf tools;     /* of a request that has become a chat */
    struct edge_losses losses; /* The translation has left these out of `forwarded`. */
    struct edge_betas betas;
    struct edge_bound bound;
    struct exchange_counts count;
    struct {
        uint32_t price_version; /* at its beginning */
        uint32_t tried;         /* of the cheaper models */
        uint32_t window;        /* of the model that is being bounded */
        const char *priced_as;  /* its name in the catalogue; NULL: it has no price */
        bool free;
        bool raised;         /* One of the models has a raised output bound (output_bound.h). */
        bool held_whole;     /* The hold has turned out not to grow, so no bound is raised. */
        bool knew_loss;      /* plan.lossy was set when the cheaper model's target was chosen. */
        int64_t known_input; /* edge_billed_bound */
        uint64_t now_ms;
        exchange_then *then;
    } estimate;
    /* the cheaper models that may run instead */
    struct exchange_option *options; /* NULL: there never was one */
    unsigned n_options;
    /* its reserve */
    struct edge_reserve reserve;
    struct proto_uuid org;
    uint32_t member; /* for whom ids are signed (stored.c); 0: for the whole org */
    uint64_t child;  /* If the key is a child, ids are signed for it alone. */
    uint32_t price_version;
    bool repriced; /* a refused reserve was tried again with newer prices */
    struct edge_prices_waiter waiter;
    struct proto_versions stale; /* that the ledger has instead; no org: ours are good */
    struct edge_rules_waiter rules_waiter;
    struct proto_uuid short_org; /* whose balance has refused the call */
    struct {
        struct edge_wait_queue *queue; /* NULL: it is in none */
        TAILQ_ENTRY(edge_exchange) entry;
        uint64_t since_ms;  /* in that queue */
        uint64_t waited_ms; /* in queues that it has left */
    } wait;                 /* for open holds (wait.h) */
    struct {
        int64_t tokens;    /* of the bound or first piece that is noted; 0: none */
        int64_t piece;     /* a stream's first piece, as the money has lowered it; 0: it has not */
        bool lowered;      /* the money has lowered one of them */
        unsigned in_a_row; /* so often since the call's last wait */
    } fit;                 /* fit.h */
    struct {
        bool waits;           /* as in the last reserve */
        int64_t least_amount; /* the same */
        bool reroutes;        /* the same */
        bool is_last;         /* the next reserve announces no other */
    } tentative;              /* proto/tentative.h */
    uint16_t refusal;    /* the ledger's code for the last reserve */
    bool refusal_logged; /* the ledger has counted it */
    struct {
        uint32_t n;
        struct proto_rate e[PROTO_MAX_rate];
    } rates;            /* limits on calls and tokens that count this call */
    struct exchange_budget {
        bool known;
        int64_t limit, left, reset_us;
    } budget;           /* the tightest one of the key and its member, before the last hold */
    uint64_t permit_ms; /* when the ledger was last asked about the key */
    unsigned barred;    /* why the call must end; PROTO_OK: it need not */
    uint8_t barred_stop; /* as edge_error.stop */
    uint64_t barred_index;
    struct exchange_hold failed_hold; /* of plan.failure, while a count has `hold` */
    /* The last try that got a hold. exchange_new_hold and exchange_new_try reset them. */
    struct exchange_hold hold;
    struct exchange_lease {                     /* of that hold (lease.h) */
        uint64_t due_ms;                        /* of the next renewal; 0: it has no lease */
        struct exchange_lease_renewal *renewal; /* under way; NULL: none */
    } lease;
    struct exchange_reply reply;
};

static inline uint64_t exchange_now_us(void) /* monotonic */
{
    return uv_hrtime() / 1000;
}

/* The loop's time. It stops when the call ends: the provider has no part in later waits. */
static inline uint64_t exchange_reply_now_ms(const struct edge_exchange *x)
{
    return x->reply.ended_ms != 0 ? x->reply.ended_ms : uv_now(x->ctx->loop);
}

static inline struct edge_profiles *exchange_profiles(const struct edge_exchange *x)
{
    return &x->request.route->profiles[x->ctx->metrics->worker];
}

static inline bool exchange_is_provisional(const struct edge_exchange *x)
{
    return x->bound.lacking[0] != '\0';
}

static inline const char *exchange_profile_name(const struct edge_exchange *x)
{
    const bool priced = (x->bound.flags & PROTO_RESERVE_UNPRICED) == 0;
    return priced && !exchange_is_provisional(x) ? x->bound.price_model : "";
}

/* What is known of the model that is called, on its route. */
static inline const struct edge_profile *exchange_profile(const struct edge_exchange *x)
{
    return edge_profiles_read(exchange_profiles(x), exchange_profile_name(x));
}

/* The same, to be changed. */
static inline struct edge_profile *exchange_own_profile(const struct edge_exchange *x)
{
    return edge_profiles_find(exchange_profiles(x), exchange_profile_name(x));
}

/* Of the request as it is read. A form's file is not in the call's body. */
static inline size_t exchange_call_bytes(const struct edge_exchange *x)
{
    const struct edge_call *call = &x->request.call;
    return call->form != NULL ? x->room.bytes : call->body_len;
}

static inline bool exchange_is_free(const struct edge_exchange *x)
{
    return (x->bound.flags & PROTO_RESERVE_FREE) != 0;
}

/* aside.c */
/* Does work on so many bytes, and goes on with `then`. If they are many, another thread does it: the
 * exchange waits in its state for x->aside.on_done. */
enum exchange_state exchange_aside(struct edge_exchange *x, size_t bytes, exchange_work *work,
                                   exchange_then *then);
/* The client has left meanwhile. True: the work is dropped, so on_done will not come. */
bool exchange_aside_left(struct edge_exchange *x);
enum exchange_state exchange_admit(struct edge_exchange *x);
/* Opens x->request.call. Not ok: x->error is set. */
enum exchange_state exchange_reopen(struct edge_exchange *x, exchange_then *then);

/* room.c */
/* Admits the call to the budget. False: x->error is set. */
bool exchange_take_room(struct edge_exchange *x);
/* The ledger has named the call's org. False: that org has no room, and x->error is set. */
bool exchange_move_room(struct edge_exchange *x, const struct proto_uuid *org);
/* Claims what the next work of EX_ADMIT, EX_GUARD or EX_RELAY needs. False: the call waits. */
bool exchange_has_room(struct edge_exchange *x);
/* Returns whether a call that waits has to give up. x->error is then set. */
bool exchange_lacks_room(struct edge_exchange *x);
void exchange_end_wait(struct edge_exchange *x);
/* Counts what the call holds now. No other thread may be working on it. */
void exchange_count_room(struct edge_exchange *x);
/* The client's connection has just got the answer, and takes over the loan for it. */
void exchange_pass_room(struct edge_exchange *x);

/* plan.c */
/* The key together with its root and children, as edge_request.caller. */
uint64_t exchange_caller(const struct edge_exchange *x);
/* Chooses x->request.route and its model. When it runs again, it passes on to the next target. */
enum exchange_state exchange_plan(struct edge_exchange *x);
/* Whether EX_PLAN may be entered again. */
bool exchange_has_other_target(const struct edge_exchange *x);
/* The input does not fit the present model. From here on, only an alias's models with a larger or
 * unknown window are chosen. Returns whether there is one. */
bool exchange_seek_larger_model(struct edge_exchange *x);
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

/* retry.c */
void exchange_try_begins(struct edge_exchange *x);
/* Whether another target could get the call if this one failed now. */
bool exchange_may_retry(const struct edge_exchange *x);
/* Marks the try as timed out, if the next target should not wait longer for its headers. */
void exchange_watch_headers(struct edge_exchange *x);
/* The provider has missed a deadline. True: stop the call, for the next target will get it. */
bool exchange_try_is_late(struct edge_exchange *x);
/* Before x->reply.fetch is freed. Sets x->plan.failure if the next target is to get the call. */
void exchange_try_ends(struct edge_exchange *x, bool charged);
/* What follows EX_SETTLE and EX_RELEASE. */
enum exchange_state exchange_hold_ended(const struct edge_exchange *x);
/* Returns whether the call gets another try, now that its hold has ended. */
bool exchange_tries_again(const struct edge_exchange *x);
void exchange_new_hold(struct edge_exchange *x);       /* for a try, or for a count */
void exchange_new_try(struct edge_exchange *x);        /* the next try has its hold */
void exchange_recall_failure(struct edge_exchange *x); /* it got none: the failure is the answer */
/* Frees the answer's memory, and leaves an empty answer. The call must have ended. */
void exchange_reset_reply(struct exchange_reply *reply);

/* price.c */
/* The prices of x->request.call on its route; NULL: the model has none. Names them in x->bound.
 * False: it has some, but not for what is asked; x->error is set. */
bool exchange_find_price(struct edge_exchange *x, const struct edge_price **price);
/* The dearest of that price and of the rows that an answer may name instead. */
const struct edge_price *exchange_price_to_hold(const struct edge_exchange *x,
                                                const struct edge_price *price);
/* The prices that the answer so far is billed at; NULL: none. Sets the settle's option and factor.
 * Both results are valid as that of edge_prices_find. */
const struct edge_price *exchange_billed_price(const struct edge_exchange *x,
                                               struct proto_settle *s);
/* The hold's row with one more option; NULL: there is none, or the ledger's level is too low. */
const struct edge_price *exchange_row_with(const struct edge_exchange *x, const char *option);
/* The row of this name, but with the speed that the answer names. NULL: there is none. */
const struct edge_price *exchange_row_at_speed(const struct edge_exchange *x, const char *name);

/* provisional.c */
/* Finds the row that can price a model without a price, and sets x->bound.lacking. False: none. */
bool exchange_find_like(struct edge_exchange *x, const struct edge_price **row);
/* What multiplies the row of x->bound: the factors of the route and of a provisional price. 0: none. */
uint32_t exchange_factor_ppm(const struct edge_exchange *x);
/* Tells the operator if the head of the provider's answer shows that it serves such a model. */
void exchange_count_provisional(const struct edge_exchange *x);
/* Gives x->error, a refusal as MODEL_UNPRICED, its message. */
void exchange_refuse_unpriced(struct edge_exchange *x);

/* guard.c */
/* Checks the request, unless that was done by the same rules. A call that the guard refuses goes on:
 * the ledger has to confirm the rules first. While EX_GUARD waits, another thread uses x->guard and
 * x->request.call. */
enum exchange_state exchange_guard(struct edge_exchange *x, void (*on_checked)(void *arg));
enum exchange_state exchange_guarded(struct edge_exchange *x);
/* The client has left. A check that has begun ends after its present text. */
enum exchange_state exchange_guard_left(struct edge_exchange *x);
bool exchange_guard_refuses(const struct edge_exchange *x);
/* Redacts the ranges that moderators have named in the request. True: x->request.call has changed. */
bool exchange_guard_redact(struct edge_exchange *x);
bool exchange_guards_answer(const struct edge_exchange *x);
void exchange_guard_try(struct edge_exchange *x); /* an answer begins */
/* Makes of x->reply.out what the client may have now. last: the stream has no more text. */
void exchange_guard_events(struct edge_exchange *x, bool last);
bool exchange_guard_answer(struct edge_exchange *x); /* x->reply.answer. False: refused */
/* What was found so far, for a header field. NULL: nothing. */
const char *exchange_guard_field(const struct edge_exchange *x);
void exchange_guard_close(struct edge_exchange *x);

/* question.c */
/* The texts of the request. The caller frees them, and closes x->request.call. False: refused. */
bool exchange_find_texts(struct edge_exchange *x, struct edge_texts *texts);
/* True: x->question is under way. False: there is nothing to ask, or the guard has refused. */
bool exchange_ask(struct edge_exchange *x, const struct edge_guardrail *rail,
                  fetch_progress *on_reply);
/* After on_reply. True: the question has ended, and the guard has acted on it. */
bool exchange_take_reply(struct edge_exchange *x);
void exchange_forget_question(struct edge_exchange *x);

/* moderate.c. It runs again after each question, and after on_covered. */
enum exchange_state exchange_moderate(struct edge_exchange *x, fetch_progress *on_reply,
                                      void (*on_covered)(void *x));

/* kept.c */
/* A moderator may redact or block the answer, so its events wait. */
bool exchange_holds_stream(const struct edge_exchange *x);
/* True: x->reply.answer waits for moderators, and has not passed the guard. */
bool exchange_keep_answer(struct edge_exchange *x);
/* Keeps x->reply.out for moderators. Takes it away if it has to wait for them. */
void exchange_keep_events(struct edge_exchange *x);
/* Puts the events that have waited into x->reply.out. False: there are none to pass on. */
bool exchange_free_events(struct edge_exchange *x);

/* review.c */
enum exchange_state exchange_review(struct edge_exchange *x, fetch_progress *on_reply);
/* After a question has ended, or the guard has refused. */
enum exchange_state exchange_review_next(struct edge_exchange *x, fetch_progress *on_reply);

/* estimate.c */
/* What a call to x->request.call.model costs at most on x->request.route, and the body that keeps to
 * it. The call must be open. Not ok: x->error is set. */
enum exchange_state exchange_bound(struct edge_exchange *x, exchange_then *then);
/* The same for a request that has changed since its hold. amount_nanos stays what is held. */
bool exchange_bound_again(struct edge_exchange *x);
/* Runs `work`, which writes the body, as if the client had sent the route's parameters. Without
 * `work`, it reads the call again with them. The call must be open. */
bool exchange_with_parameters(struct edge_exchange *x, bool (*work)(struct edge_exchange *x));

/* candidates.c */
enum exchange_state exchange_estimate(struct edge_exchange *x);
/* Adds the models, and how long the call may take, whichever of them the ledger chooses. */
void exchange_name_models(const struct edge_exchange *x, struct edge_reserve_terms *terms);
/* The ledger has taken one of them; 0: the one that was asked for. The body of another
 * one is still to be written. False: x->error is set. */
bool exchange_take_model(struct edge_exchange *x, unsigned chosen);

/* reserve.c */
enum exchange_state exchange_reserve(struct edge_exchange *x, ledger_done *on_reserved);
enum exchange_state exchange_reserved(struct edge_exchange *x, const struct ledger_answer *a);
/* Forgets a refusal, because the call will ask again. */
static inline void exchange_withdraw_refusal(struct edge_exchange *x)
{
    x->error = (struct edge_error){0};
    x->refusal = PROTO_OK;
    x->refusal_logged = false;
}
enum exchange_state exchange_reprice(struct edge_exchange *x, void (*on_news)(void *arg, bool ok));
enum exchange_state exchange_repriced(struct edge_exchange *x, bool ok);

/* topup.c. Adds to x->error how auto-topup stands; on_told comes if EX_TOPUP has to wait for that. */
enum exchange_state exchange_topup(struct edge_exchange *x, void (*on_told)(void *x));

/* advice.c. x->error tells this refusal of a reserve. Adds the cause, and keeps only what can help. */
void exchange_advise(struct edge_exchange *x, const struct proto_result *r);
/* x->error tells this refusal of an extend. Words it anew if other calls are not to blame. */
void exchange_explain_extend(struct edge_exchange *x, const struct proto_result *r);
/* x->error tells this refusal for money. Returns what is neither spent nor held. */
int64_t exchange_money_left(const struct edge_exchange *x, const struct proto_result *r);
/* x->error refuses a reserve for money. Returns the output bound that `nanos` would pay for, or 0. */
int64_t exchange_affordable_output(const struct edge_exchange *x, int64_t nanos);
/* The same for the tokens of x->bound.cover, which counts all choices and rounds. */
int64_t exchange_affordable_cover(const struct edge_exchange *x, int64_t nanos);

/* limits.c */
/* Input and output that the call is likely to need. */
uint32_t exchange_likely_tokens(const struct edge_exchange *x);
/* ... and can need at most. UINT32_MAX: there is no bound. */
uint32_t exchange_most_tokens(const struct edge_exchange *x);
/* Both, and what else a reserve says of them at the level in force. */
struct proto_tokens exchange_tokens(const struct edge_exchange *x);
/* The input that the call has in any case. */
int64_t exchange_least_input(const struct edge_exchange *x);
/* x->error is a refusal with this code. True: it is withdrawn, because the call fits the limit with
 * a lower bound of the edge's own. */
bool exchange_fit_limit(struct edge_exchange *x, unsigned code);
/* The ledger has refused such a call a moment ago, and would refuse this one. Sets x->error. */
bool exchange_refused_lately(struct edge_exchange *x, struct edge_refusal *refusal);
/* The ledger has decided: other calls need not ask, or may ask again. */
void exchange_note_limits(struct edge_exchange *x, const struct ledger_answer *a);
/* Header fields that tell the client of its limits. */
enum { EXCHANGE_LIMIT_FIELDS = 3 * PROTO_MAX_rate + 3 };
struct exchange_limit_fields {
    uint32_t n;
    struct exchange_limit_field {
        const char *name;
        char value[32];
    } e[EXCHANGE_LIMIT_FIELDS];
};
void exchange_limit_fields(const struct edge_exchange *x, struct exchange_limit_fields *f);
/* The output bound that the edge has set, for a header field. NULL: it has set none. */
enum { EXCHANGE_NUMBER_TEXT = 24 };
const char *exchange_own_bound(const struct edge_exchange *x, char out[EXCHANGE_NUMBER_TEXT]);

/* held.c */
/* The ledger holds so much from now on. */
void exchange_count_held(struct edge_exchange *x, int64_t amount_nanos);
/* The hold has ended, and x->hold.charged_nanos of it were charged. */
void exchange_count_unspent(struct edge_exchange *x);

/* grow.c */
/* Returns whether the call's hold can grow, if the call has a price and an upper bound. */
bool exchange_may_grow(const struct edge_exchange *x);
/* Returns an extend of the call's hold that adds neither money nor time. */
struct proto_command exchange_extend_command(const struct edge_exchange *x);
/* Returns whether an extend that was refused with this code may be granted later. */
bool exchange_refusal_may_pass(unsigned code);
/* Returns the tokens of the smallest first piece that leaves time to stop the stream. */
int64_t exchange_least_piece(const struct edge_exchange *x);
/* Lets the hold of a stream start small: sets x->bound.cover and x->bound.flags. */
void exchange_start_small(struct edge_exchange *x);
/* Extends the hold if the stream comes near its end; stops the call if that fails. */
enum exchange_state exchange_grow(struct edge_exchange *x);
/* False: the hold covers the request as it is now. Else it is extended: on_done comes when that is
 * decided. If it fails, or x->hold.extend is NULL at once, x->error tells why. */
bool exchange_cover_request(struct edge_exchange *x, void (*on_done)(void *x));
void exchange_forget_extend(struct edge_exchange *x);
/* The stream has ended, and its text came faster than its hold could grow. If an estimate needs more
 * than is held, the hold is extended once more. True: on_done comes when that is decided. */
bool exchange_catch_up(struct edge_exchange *x, void (*on_done)(void *x));

/* spare.c. Takes what the input is known not to need out of x->bound.cover. */
void exchange_spare_input(struct edge_exchange *x);

/* permit.c */
/* Asks from time to time whether the key may still be used; sets x->barred if not. */
void exchange_ask_permit(struct edge_exchange *x);

/* note.c: for the next process, should this one die. */
void exchange_note_sent(void *exchange);          /* before the first byte leaves */
void exchange_note_cost(struct edge_exchange *x); /* what the answer has shown so far */
void exchange_note_time(struct edge_exchange *x); /* nothing came, but time has passed */
/* The call has ended, and its settlement has to wait. */
void exchange_note_charge(struct edge_exchange *x);

/* forward.c */
enum { EXCHANGE_HEADERS_MAX = FETCH_FIELDS_MAX - EDGE_EXTRA_FIELDS - 2, EXCHANGE_HEADER_BYTES = 1024 };
struct exchange_header_lines {
    char text[EXCHANGE_HEADERS_MAX][EXCHANGE_HEADER_BYTES]; /* "Name: value" */
    size_t n;
};
/* Adds the client's headers that may pass, behind the request's first one. They point into `lines`. */
void exchange_pass_headers(const struct edge_exchange *x, struct fetch_request *r,
                           struct exchange_header_lines *lines);
enum exchange_state exchange_forward(struct edge_exchange *x, fetch_progress *on_progress);
enum exchange_state exchange_forwarded(struct edge_exchange *x);
void exchange_blame_timeout(struct edge_exchange *x);

/* head.c */
/* Takes the head of the provider's answer. */
void exchange_read_head(struct edge_exchange *x);
/* Ends RELAY_UNSURE if the bytes in x->reply.fetch->in are enough for that. */
void exchange_find_mode(struct edge_exchange *x);
/* If a stream waits, sends the client its head and its events so far. */
void exchange_open_stream(struct edge_exchange *x);
/* Sends a keep-alive if the client of a stream has long had no byte, also before the head. */
void exchange_keep_stream(struct edge_exchange *x);

/* relay.c */
enum exchange_state exchange_relay(struct edge_exchange *x);
enum exchange_state exchange_relayed(struct edge_exchange *x);
/* Ends EX_REVIEW: what has waited passes the guard and goes on, or is refused. */
enum exchange_state exchange_pass_reviewed(struct edge_exchange *x);
/* Ends EX_FORWARD or EX_RELAY early: the hold is settled or released by what is known so far. */
enum exchange_state exchange_stop(struct edge_exchange *x);
/* Stops the call. A stream ends in the way of its API: after a cut connection clients would repeat
 * the call. x->error tells why. */
enum exchange_state exchange_cut(struct edge_exchange *x);

/* stored.c: responses and items that the provider keeps */
/* Whether the call refers to none, or to one of that route's provider. */
bool exchange_finds_previous(const struct edge_exchange *x, const struct edge_route *route);
/* Sets x->error: that response is not found. Returns EX_DONE. */
enum exchange_state exchange_miss_previous(struct edge_exchange *x);
/* EX_PLAN of a GET or DELETE, and then its path at the provider. */
enum exchange_state exchange_plan_stored(struct edge_exchange *x);
const char *exchange_stored_path(const struct edge_exchange *x, char out[FETCH_URL_MAX]);
/* Whether the call goes on from none, or from one of its own organisation. The ledger has named that
 * organisation. False: x->error is set. */
bool exchange_owns_previous(struct edge_exchange *x);
/* The same for the message that an open call names in `diagnostics`. False is no error. */
bool exchange_owns_diagnosed(struct edge_exchange *x);
/* The most tokens of the stored context that an open call names. If its ids do not tell them, the call
 * gets the window among its parts, and the result is 0. Any thread. */
int64_t exchange_stored_tokens(struct edge_exchange *x);
/* Whether such an id is why the call holds the window. */
bool exchange_holds_window_for_id(const struct edge_exchange *x);
/* Add to the ids of a response and its items whose they are. data: of the event being judged. */
void exchange_sign_event(struct edge_exchange *x, const char *data, size_t n);
void exchange_sign_answer(struct edge_exchange *x);

/* translate.c */
bool exchange_becomes_chat(const struct edge_exchange *x); /* at its present target */
/* Sets x->upstream and x->forwarded for x->request.route. False: x->error is set. */
bool exchange_write_body(struct edge_exchange *x);         /* any thread */
size_t exchange_body_bytes(const struct edge_exchange *x); /* that are forwarded */
void exchange_drop_body(struct edge_exchange *x);          /* frees what was written */
/* True: the call counts tokens and the provider cannot, so it is not asked. The answer or error is set. */
bool exchange_count_here(struct edge_exchange *x);
/* Bring x->reply.fetch->in, or x->reply.answer, into the client's API. False: that is not possible.
 * meter: gets x and each event of a chat. */
bool exchange_translate_events(struct edge_exchange *x, edge_sse_judge *meter);
bool exchange_translate_answer(struct edge_exchange *x);
void exchange_end_translation(struct edge_exchange *x);

/* withhold.c */
/* The value of a field of the provider's answer; NULL: there is none, or it contains the key that
 * the provider is shown. */
const char *exchange_field(const struct edge_exchange *x, const char *name);
/* Whether a client would read that key in these bytes. If not, the account's names are hidden. */
bool exchange_shows_key(const struct edge_exchange *x, struct base_buf *bytes);
/* Whether x->reply.status and x->reply.answer, an error, are about the gateway's key, address or account. */
bool exchange_blames_gateway(struct edge_exchange *x);
/* x->reply.answer as a C string; "": no memory. */
const char *exchange_error_text(struct edge_exchange *x);
/* Returns whether the error says that the gateway's project, account or region lacks the model. */
bool exchange_lacks_model(struct edge_exchange *x);
/* Whether its words blame the gateway's account. */
bool exchange_blames_account(struct edge_exchange *x);

/* linger.c */
/* Sets x->error: the client has left. */
void exchange_blame_client(struct edge_exchange *x);
/* The client has left: the call goes on without it, or is stopped. */
enum exchange_state exchange_left(struct edge_exchange *x);
/* The edge ends: sets the error that tells the client so. No further target is tried. */
void exchange_blame_shutdown(struct edge_exchange *x);
/* The same for a call at its provider, which is stopped. */
enum exchange_state exchange_shut_down(struct edge_exchange *x);
/* A count has ended beside the call. A stream without a client may now be read less far. */
void exchange_review_reading(struct edge_exchange *x);
/* Looks after a running call: its deadlines, and its hold. Called on every sweep. */
enum exchange_state exchange_watch(struct edge_exchange *x);

/* report.c */
/* Adds how the provider answered to a settle or release. */
void exchange_report_ending(struct edge_exchange *x, struct proto_command *c, uint64_t now_us);
/* The call ends with x->error. Tallies it if it was refused and the ledger has not counted that.
 * Returns the id by which reports find it; none: they do not have it. */
struct proto_uuid exchange_report_refusal(struct edge_exchange *x);

/* spans.c */
void exchange_trace_begin(struct edge_exchange *x);
void exchange_trace_sending(struct edge_exchange *x); /* Call this when a try begins. */
/* A try has ended with this settle or release. Its span waits for exchange_trace_try. */
void exchange_trace_ending(struct edge_exchange *x, const struct proto_command *c, uint64_t now_us);
void exchange_trace_try(struct edge_exchange *x); /* the ledger has decided, or is late */
void exchange_trace_end(struct edge_exchange *x);

/* overrun.c */
/* Tokens that the text so far has surely. */
int64_t exchange_output_at_least(const struct edge_exchange *x);
/* Whether the text that came is surely more than was allowed; more than the hold can ever cover. */
bool exchange_is_past_bound(const struct edge_exchange *x);
bool exchange_is_past_hold(const struct edge_exchange *x);
/* The answer had so many tokens. If that is more than was allowed, later holds rise. */
void exchange_check_bound(struct edge_exchange *x, int64_t tokens);

/* charge.c */
/* What the call costs by what is known now. others: room for settle->others, or NULL. */
enum edge_hold_event exchange_cost(struct edge_exchange *x, struct proto_settle *settle,
                                   struct proto_writer *others);
/* Returns whether the provider bills the try for an error, which this answer or event may be. */
bool exchange_meter_error(struct edge_exchange *x, struct proto_str text);
int64_t exchange_error_fee(const struct edge_exchange *x); /* Such an error costs at least this. */
/* Whether the answer is whole, and its report can be true. */
bool exchange_is_reported(const struct edge_exchange *x);
int64_t exchange_reported_input(const struct edge_exchange *x); /* tokens */
/* Whether a charge would have to estimate the input. */
bool exchange_lacks_input(const struct edge_exchange *x);
/* Tokens of output that an estimate would have if the hold were whole. */
int64_t exchange_estimate_output(const struct edge_exchange *x);
/* By how much an estimate would now overcharge the input, in tokens of output. */
int64_t exchange_input_overcharge(const struct edge_exchange *x);
/* What the counted input costs with a cache miss, in tokens of output. */
int64_t exchange_counted_as_output(const struct edge_exchange *x);

/* learn.c */
/* Returns whether the present target has refused an earlier try, which was then amended. */
bool exchange_was_amended(const struct edge_exchange *x);
/* The amends of the next try on x->request.route. */
struct edge_amends exchange_amends(const struct edge_exchange *x);
/* Takes from a try that is charged what it shows about later calls. */
void exchange_learn(struct edge_exchange *x);

/* settle.c */
enum exchange_state exchange_settle(struct edge_exchange *x, edge_settlement_done *on_settled);
enum exchange_state exchange_release(struct edge_exchange *x, edge_settlement_done *on_settled);
enum exchange_state exchange_settled(struct edge_exchange *x, const struct edge_settled *settled);
/* The client has waited long enough for the ledger's decision. */
enum exchange_state exchange_settle_late(struct edge_exchange *x);

/* answer.c: completes the client's request as x->finish says, unless that was done before. */
void exchange_answer(struct edge_exchange *x);
/* Waits before that, if the client needs time to read its last text. */
enum exchange_state exchange_delay(struct edge_exchange *x);

#endif
