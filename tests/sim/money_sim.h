/* SPDX-License-Identifier: Apache-2.0
 * money-sim runs the edge's machine for money (edge/money) and the ledger's state machine against a
 * provider that keeps a bill of its own. It has no sockets, and everything follows from the seed.
 *
 *   money_sim.c        draws the world, and plays the clients
 *   money_edge.c       drives the edge's machine, in the place of the exchange
 *   money_answer.c     meters the provider's answer
 *   money_provider.c   answers, fails and bills; it knows nothing of the rules
 *   money_rounds.c     further searches of that provider, and the promises about them
 *   money_ledger.c     the state machine, and the link to it, which may lose messages
 *   money_mishaps.c    draws lost messages, retries, revoked keys and other mishaps
 *   money_reach.c      which moves of the edge's machine the seeds have reached
 *   money_check.c      the promises of docs/reference/charging.md
 *   money_limit.c      which output bound a call gets, and how an answer at that bound ends
 *   money_wait.c       how long a call waits
 *   money_cache.c      when an early end must pay cache reads, and when it may
 *   money_strict.c     the promise of the strict ceiling, which has no exception
 */
#ifndef HOLDFAST_TESTS_SIM_MONEY_SIM_H
#define HOLDFAST_TESTS_SIM_MONEY_SIM_H

#include "edge/money/afford.h"
#include "edge/money/machine.h"
#include "tests/sim/campaign.h"
#include "tests/sim/events.h"
#include "tests/sim/money_mishaps.h"

enum {
    TICK_MS = 250,
    CLIENTS_MAX = 6,
    TARGETS = 2, /* They have the same prices and habits, but each has its own cache. */
    MESSAGES_MAX = 24,
    MESSAGE_BYTES_MAX = 4000,
    BODY_BYTES = MESSAGES_MAX * (MESSAGE_BYTES_MAX + 128) + 512,
    TOKEN_BYTES = 4,  /* Prose has so many bytes for each token, and punctuation has one. */
    HIDDEN_MAX = 700, /* A provider may bill so many tokens that neither text nor count shows. */
    DEFAULT_OUTPUT = 16384,
    READ_MS = 500,     /* The provider reads the input for this time. */
    FOUND_MAX = 20000, /* A search finds at most so many tokens. */
    SEARCH_NANOS = 10000000,
    CACHE_MS = 300000, /* The provider keeps a prompt for this time after its last use. */
    ROUNDING_NANOS = 10000,
    NEVER = INT32_MAX,
};

#define MONEY_FIGURES(X)                                                                           \
    X(calls)                                                                                       \
    X(refused)                                                                                     \
    X(cut)                                                                                         \
    X(shortened)                                                                                   \
    X(lowered)                                                                                     \
    X(above_minimum)                                                                               \
    X(counted)                                                                                     \
    X(waited_long)                                                                                 \
    X(below_minimum)                                                                               \
    X(waited)                                                                                      \
    X(extended)                                                                                    \
    X(shrunk)                                                                                      \
    X(mishaps)                                                                                     \
    X(estimated)                                                                                   \
    X(lone_and_fitting)                                                                            \
    X(above_bound)                                                                                 \
    X(faster)                                                                                      \
    X(unseen_optional)                                                                             \
    X(cache_read)                                                                                  \
    X(quick_searches)                                                                              \
    X(fewer_searches)                                                                              \
    X(late_head)                                                                                   \
    X(free_error)                                                                                  \
    X(read_on)                                                                                     \
    X(billed_cents)                                                                                \
    X(charged_cents)

enum figure {
#define X(name) FIGURE_##name,
    MONEY_FIGURES(X)
#undef X
};

enum vendor {
    VENDOR_RESPONSES, /* It sends its head at once, has a counter, and reports at the end. */
    VENDOR_MESSAGES,  /* The same, but it reports the input with its head. */
    VENDOR_CHAT,      /* It sends its head with the first text, and has no counter. */
    VENDOR_ROUTER,    /* OpenRouter. Its first chunk names the host. */
    VENDOR_BILLS_ALL, /* It never stops, and the configuration says so. */
    VENDORS,
};

/* What a stream shows of the model's thinking. */
enum thinking { THINKING_SILENT, THINKING_SUMMARY, THINKING_SHOWN, THINKINGS };

enum cache {
    CACHE_NONE,
    CACHE_READS,  /* Reports name what was read from it. */
    CACHE_WRITES, /* They also name what was written, which costs more than other input. */
};

enum fault {
    FAULT_NONE,
    FAULT_DROP,
    FAULT_HANG,
    FAULT_ERROR, /* Any error at any time. After a stream's head, it is an event. */
    FAULT_PROXY, /* A proxy gives up after half a minute without a head. */
    FAULT_INSTANT,
};

/* One call as the provider knows it. Its times count from sent_ms. */
struct work {
    uint64_t sent_ms;
    int64_t input, hidden, cached; /* The last two are parts of the first. */
    int64_t wanted;                /* The output that the model would write without a bound. */
    int64_t silent, text;          /* The output that it writes within the bound. */
    int64_t found;                 /* A search adds so many tokens. 0: the model starts none. */
    enum fault fault;
    int status;          /* The error has this status. 200: it is an event, or a failed response. */
    bool has_format;     /* Its body is in a provider's format. */
    bool has_zeros;      /* It has a report of zeros. */
    bool is_overload;    /* It names an overload or a rate limit. */
    bool blames_request; /* It has, or stands for, a 4xx status other than 408. */
    int64_t head_ms, fault_ms, end_ms;
    int64_t made;        /* The output that is billed. */
    bool searched;       /* The search is billed. */
    bool goes_on;        /* The provider has not stopped when its connection closed. */
    bool is_free;        /* It has refused the call, and bills nothing, */
    bool has_told_input; /* ... except for the input that it has reported. */
    /* The searches after the first one. */
    struct {
        int64_t wanted, billed;
        int64_t first_ms, gap_ms; /* The first search begins then, and each other so much later. */
        bool is_buffered;         /* A proxy sends nothing until the answer is complete. */
    } later;
};

struct client {
    bool is_neighbour; /* It belongs to another org, whose money is not simulated. */
    bool streams;
    int64_t own_bound;     /* 0: its calls name none. */
    int64_t searches;      /* Its calls offer so many web searches. */
    int64_t stored_tokens; /* Its calls continue a stored response of this size. 0: they do not. */
    unsigned calls_left;
    unsigned target;    /* Its calls stay at the second target once one has moved there. */
    bool was_sent;      /* A provider has got its present request. */
    bool lost_thinking; /* The edge has had to lower its thinking budget, which spoils a cache. */
    unsigned cache_key; /* Its calls choose the provider's cache by this. */
    uint64_t next_ms;
    /* Its conversation. Each message is a piece of one long text. */
    unsigned n_messages;
    struct message {
        uint32_t at, bytes;
        bool is_punctuation; /* It consists of empty lists instead. */
    } messages[MESSAGES_MAX];
    char body[BODY_BYTES];
    size_t body_bytes, punctuation_bytes;
    /* What has happened to that conversation since its last edit. */
    int64_t in_cache;   /* The provider may read so many tokens from its cache, */
    uint64_t cached_ms; /* ... where it has put them at this time. */
    struct {
        int64_t tokens, bytes; /* 0: no turn was reported. */
        int64_t in_cache;      /* So many tokens were read from the cache, or written to it. */
        uint64_t until_ms;     /* The cache keeps them until then. */
        unsigned n_messages;   /* That turn had so many. */
        bool is_replaced;      /* A later report lacks the cache, or is incomplete. */
    } reported;
    bool has_used_cache; /* Some report has named the cache. */
    uint64_t
        missed_ms; /* The last call that has reported the cache, or paid a miss, was sent then. */
    bool was_dropped;    /* The provider has dropped the present request before. */
    bool was_unreported; /* It has done so without a report, since missed_ms. */
    bool was_reported;   /* A failed try of the present request has reported the cache. */
};

enum ending {
    ENDED_WHOLE,
    ENDED_REFUSED,
    ENDED_CUT,
    ENDED_FAILED,
    ENDED_LEFT,
    ENDED_SHORTENED, /* It has reached a bound that the edge has chosen, and not for lack of money. */
};

struct call {
    struct client *client;
    enum { CALL_IDLE, CALL_WAITS, CALL_RUNS } state;
    struct work work;
    int64_t leaves_ms; /* Its client leaves so long after it was sent. */
    int64_t closes_ms; /* The edge has to close it then, as when it stops. */
    /* the edge's side */
    struct edge_call request;
    struct edge_money money;
    struct edge_meter meter;
    struct edge_output output;
    struct edge_answer answer;
    struct proto_uuid hold;
    struct proto_result result; /* The ledger's last answer, */
    struct edge_error error;    /* ... and the error that tells it. */
    struct edge_denial denial;
    bool awaits_extend, awaits_count, has_left;
    bool is_unanswered;  /* The edge gets no answer to its last command. */
    bool is_parted;      /* The edge reads on without the client. */
    bool has_old_prices; /* The catalogue has changed since the hold was granted. */
    bool was_guarded;
    unsigned retries;
    enum edge_provider_end close_cause;
    uint64_t extended_ms; /* The extend that is under way ends then. */
    uint64_t asked_ms;    /* When a waiting call last asked for its hold. */
    uint64_t waited_ms;   /* The time that all its tries have waited for open holds. */
    /* for the checks */
    int64_t bound;          /* The request for the provider has this output bound. */
    bool has_hold;          /* By the ledger's answers, and not by what the machine believes. */
    int64_t held_nanos;     /* The same. It is without the fee. */
    int64_t granted_nanos;  /* The same with the fee. */
    int64_t reserved_nanos; /* The reserve has granted so much, with the fee. */
    bool lacks_extend;      /* An extend of this hold was refused, lost or not sent. */
    bool lacks_target;      /* No target was left for the call. */
    bool had[MISHAPS];
    unsigned reserves;     /* Since its last wait. */
    int64_t unspent_nanos; /* When it got its hold, or was refused. */
    int64_t open_nanos;    /* Other calls held so much of that. */
    int64_t excess_before; /* The largest recent excess of input then, in tokens. */
    bool has_company;      /* Another call has been open beside it. */
    enum ending ending;
    bool estimated;
    bool left_unreported;                 /* Its client has left before the input was reported. */
    int64_t cost_nanos, input_cost_nanos; /* What it was charged, without the fee. */
    int64_t charged_output;               /* It was charged so many tokens of output. */
    int64_t paid_nanos;                   /* What the ledger has taken, with the fee. */
};

struct world {
    struct sim_random random;
    uint64_t now_ms;
    bool trace;
    bool is_strict; /* The org has the strict ceiling, and the provider does its worst. */
    uint64_t *figures;
    char failure[256];
    /* Prices are nano-dollars for a token. input_price is that of a cache miss. */
    int64_t input_price, cached_price, output_price, model_output;
    struct proto_price row;
    uint32_t fee_ppm;
    int64_t limit_nanos;
    enum { LIMIT_KEY, LIMIT_ORG, LIMIT_BALANCE, LIMITS } limit;
    int64_t hold_wait_ms, hold_wait_max_ms;
    bool ledger_is_slow;       /* It answers a running stream's extend only at the next tick. */
    bool has_thinking_budgets; /* Clients send one where their API and their bound allow it. */
    bool key_is_revoked, bound_was_ignored;
    /* the provider */
    enum vendor vendor;
    int64_t pace;
    bool stops;       /* It stops a stream when the connection closes. */
    bool is_trusted;  /* The edge's table says so of the provider, or of its host at OpenRouter. */
    bool writes_long; /* Many of its answers need an optional part. */
    bool hides_input;
    enum thinking thinking;
    enum cache cache;
    bool has_relay; /* A relay keeps a stream's head back until the thinking is over. */
    unsigned fault_permille, miss_permille, silent_permille, leave_permille;
    unsigned n_clients;
    struct client clients[CLIENTS_MAX];
    struct call calls[CLIENTS_MAX];
};

extern struct world world;

/* money_sim.c */
/* Returns the thinking budget that the client's calls name, or 0. */
int64_t client_thinking_budget(const struct client *client);
/* Makes the last message of the call's request longer. */
void client_grow_request(struct call *c);
/* Moves the call and its client to the second target. */
void client_move(struct call *c);
/* Takes the end of a failed try, and draws the provider's work for the next one. */
void client_retry(struct call *c);

/* money_edge.c */
void money_edge_open(void);
void money_edge_close(void);
void money_call_begin(struct call *c);
void money_call_tick(struct call *c);

/* money_answer.c. `ms` counts from the sending of the call. */
void answer_take_head(struct call *c);
void answer_take_events(struct call *c, int64_t ms);
void answer_take_end(struct call *c);
void answer_take_error(struct call *c);

/* money_provider.c. `ms` counts from the sending of the call. */
void provider_draw(struct work *w, const struct client *client);
void provider_take(struct work *w, int64_t max_output, bool streams);
/* Returns whether the provider stops at the fault, without a report or with a late error event. */
bool provider_breaks_off(const struct work *w);
/* Returns whether the fault is that of a proxy, which does not tell the provider to stop. */
bool provider_is_given_up(const struct work *w);
/* Returns whether the error is one that charging.md names as free under the standard ceiling. */
bool provider_error_is_free(const struct work *w);
int64_t provider_made_by(const struct work *w, int64_t ms);
/* Returns whether a stream has announced its first block or item by then. */
bool provider_announces_by(const struct work *w, int64_t ms);
bool provider_has_counter(void);
/* Returns whether the provider's kind says that a call's head comes before its output. */
bool provider_promises_head(bool streams);
int64_t provider_count(const struct work *w);
/* Return the tokens that have come by then: of the thinking that is shown, and of the answer. */
int64_t provider_thought_by(const struct work *w, int64_t ms);
int64_t provider_text_by(const struct work *w, int64_t ms);
bool provider_searches_by(const struct work *w, int64_t ms);
/* Returns the input of the round that follows the search. */
int64_t provider_search_input(const struct work *w);
/* The connection has ended, for whatever reason. */
void provider_close(struct work *w, int64_t ms, bool streams);
int64_t provider_input_bill(const struct work *w);
int64_t provider_bill(const struct work *w);

/* money_rounds.c */
void rounds_draw(struct work *w, const struct client *client);
void rounds_take(struct work *w, int64_t first_ms);
/* Returns the searches after the first one that have begun by then. */
int64_t rounds_later_by(const struct work *w, int64_t ms);
/* Returns the input of the rounds that follow so many of those searches. */
int64_t rounds_later_input(const struct work *w, int64_t searches);
int64_t rounds_later_bill(const struct work *w);
/* Returns the bill of the searches that began before the edge could see and stop them. */
int64_t rounds_excuse(const struct call *c);
/* Returns the most output that a stream with its own bound may have to hold, so far ahead. */
int64_t rounds_own_bound(const struct call *c, int64_t ahead);
/* Returns the most that a call with searches and so much output may need for its input. */
int64_t rounds_needed(const struct call *c, int64_t output);

/* money_ledger.c */
void money_ledger_open(void);
void money_ledger_close(void);
/* These four send a command about the call's hold. They set c->result and c->is_unanswered. A
 * release that does not reach the ledger leaves c->has_hold set. */
void money_reserve(struct call *c);
void money_extend(struct call *c);
void money_settle(struct call *c, const struct proto_settle *settle);
void money_release(struct call *c);
void money_revoke_key(void);

/* money_reach.c */
struct reach {
    unsigned reached, moves;
};
void reach_note(enum edge_money_state state, enum edge_event_kind event);
struct reach reach_count(bool prints_missing);

/* money_mutants.c */
enum { MONEY_MUTANTS = 56 };
extern const struct campaign_mutant money_mutants[MONEY_MUTANTS];
void money_mutant_choose(unsigned mutant);

/* money_check.c */
void check_begin(void);
void check_reserve(struct call *c);
/* The provider or its counter gets the prompt. */
void check_shown(const struct call *c);
/* The call still runs at the end of a tick. */
void check_running(const struct call *c);
/* A try has ended. paid_nanos is what the ledger has taken, with the fee. */
void check_call(const struct call *c, int64_t paid_nanos);
void check_end(void);
__attribute__((format(printf, 1, 2))) void check_fail(const char *format, ...);
/* Returns the tokens of the request, if each byte that no report has covered is one. */
int64_t check_bytes_bound(const struct client *client);
/* Return the most that the input may have to hold: before a count, and after one if it is possible. */
int64_t check_uncounted_input(const struct call *c);
int64_t check_counted_input(const struct call *c);
/* Returns whether the edge must assume that a stream may go on after a close. */
bool check_is_unstoppable(void);
/* Returns whether the provider has broken off, while the client waited. */
bool check_is_broken_off(const struct call *c);

static inline double dollars(int64_t nanos)
{
    return (double)nanos / 1e9;
}

static inline int64_t with_fee(int64_t nanos)
{
    return nanos + nanos * world.fee_ppm / 1000000;
}

/* money_limit.c */
/* Returns whether the client's calls hold their whole output bound from the start. */
bool limit_is_held(const struct client *client);
/* Returns the client's own bound, or else the model's. */
int64_t limit_full(const struct client *client);
int64_t limit_minimum(const struct client *client);
/* Returns the output that an estimate assumes if the provider goes on unseen. */
int64_t limit_assumed(const struct call *c);
/* The ledger has refused a reserve. */
void check_kept_out(const struct call *c);
/* The call is about to be sent. */
void check_limit(const struct call *c);
/* For these two, the call was sent and has ended. */
void check_optional_charge(const struct call *c);
void check_shortened(const struct call *c);

/* money_wait.c */
/* Returns whether the call has waited for open holds as long as it may. */
bool wait_was_in_vain(const struct call *c);
/* The call is about to wait once more. */
void check_waiting(const struct call *c);
/* A try has ended. */
void check_waited(const struct call *c);

/* money_cache.c */
/* Returns the tokens of the input that must be charged as cache reads. */
int64_t cache_due_reads(const struct call *c);
/* Returns whether the named exception lets the call pay cache reads, although it may have missed. */
bool cache_allows_reads(const struct call *c);
/* Takes what an ended call has changed. */
void cache_note(struct client *client, const struct call *c);
/* The client's next request shares no cache with its earlier ones. */
void cache_forget(struct client *client);

/* money_strict.c. The call was sent, and has ended. */
void check_strict(const struct call *c, int64_t paid_nanos);

#endif
