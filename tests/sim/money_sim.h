/* SPDX-License-Identifier: Apache-2.0
 * money-sim runs the edge's rules for money (edge/money) and the ledger's state machine against a
 * provider that keeps a bill of its own. It has no sockets, and everything follows from the seed.
 *
 *   money_sim.c        draws the world, and plays the clients
 *   money_edge.c       stands for the exchange: it asks the rules, and does what they say
 *   money_provider.c   answers, fails and bills; it knows nothing of the rules
 *   money_ledger.c     the state machine
 *   money_check.c      the promises of docs/reference/charging.md
 */
#ifndef HOLDFAST_TESTS_SIM_MONEY_SIM_H
#define HOLDFAST_TESTS_SIM_MONEY_SIM_H

#include "edge/money/grow.h"
#include "edge/money/read_on.h"
#include "edge/money/remedy.h"
#include "tests/sim/campaign.h"
#include "tests/sim/events.h"

enum {
    TICK_MS = 250,
    CLIENTS_MAX = 6,
    MESSAGES_MAX = 24,
    MESSAGE_BYTES_MAX = 4000,
    BODY_BYTES = MESSAGES_MAX * (MESSAGE_BYTES_MAX + 64) + 256,
    TOKEN_BYTES = 4,  /* All text has so many bytes for each token. */
    HIDDEN_MAX = 700, /* A provider may bill so many tokens that neither text nor count shows. */
    DEFAULT_OUTPUT = 16384,
    NEVER = INT32_MAX,
};

#define MONEY_FIGURES(X)                                                                           \
    X(calls)                                                                                       \
    X(refused)                                                                                     \
    X(cut)                                                                                         \
    X(lowered)                                                                                     \
    X(counted)                                                                                     \
    X(waited)                                                                                      \
    X(extended)                                                                                    \
    X(shrunk)                                                                                      \
    X(estimated)                                                                                   \
    X(lone_and_fitting)                                                                            \
    X(above_bound)                                                                                 \
    X(faster)                                                                                      \
    X(unstopped)                                                                                   \
    X(repeated_miss)                                                                               \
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

enum fault { FAULT_NONE, FAULT_DROP, FAULT_HANG, FAULT_PROXY, FAULT_INSTANT };

/* One call as the provider knows it. Its times count from sent_ms. */
struct work {
    uint64_t sent_ms;
    int64_t input, hidden, cached; /* The last two are parts of the first. */
    int64_t wanted;                /* The output that the model would write without a bound. */
    int64_t silent, text;          /* The output that it writes within the bound. */
    enum fault fault;
    int64_t head_ms, fault_ms, end_ms;
    int64_t made; /* The output that is billed. */
    bool goes_on; /* The provider has not stopped when its connection closed. */
};

struct client {
    bool is_neighbour; /* It belongs to another org, whose money is not simulated. */
    bool streams;
    int64_t own_bound; /* 0: its calls name none. */
    unsigned calls_left;
    uint64_t next_ms;
    /* Its conversation. Each message is a piece of one long text. */
    unsigned n_messages;
    struct message {
        uint32_t at, bytes;
    } messages[MESSAGES_MAX];
    char body[BODY_BYTES];
    size_t body_bytes;
    /* What has happened to that conversation since its last edit. */
    int64_t in_cache; /* The provider may read so many tokens from its cache. */
    struct {
        int64_t tokens, bytes; /* 0: no turn was reported. */
        bool from_cache;
    } reported;
    uint64_t dropped_ms; /* The provider has then dropped the present request for the first time. */
};

enum ending { ENDED_WHOLE, ENDED_REFUSED, ENDED_CUT, ENDED_FAILED, ENDED_LEFT };

struct call {
    struct client *client;
    enum { CALL_IDLE, CALL_WAITS, CALL_RUNS } state;
    struct work work;
    int64_t leaves_ms; /* Its client leaves so long after it was sent. */
    /* the edge's side */
    struct edge_call request;
    struct edge_bound bound;
    struct edge_constraints constraints;
    struct edge_count count;
    struct edge_meter meter;
    struct edge_output output;
    struct edge_answer answer;
    struct edge_extension extension;
    struct edge_reading reading;
    struct proto_uuid hold;
    struct edge_grant grant;
    uint64_t began_ms, ask_ms;
    /* for the checks */
    unsigned reserves;     /* Since its last wait. */
    int64_t unspent_nanos; /* When it got its hold, or was refused. */
    int64_t excess_before; /* The largest recent excess of input then, in tokens. */
    bool has_company;      /* Another call has been open beside it. */
    enum ending ending;
    bool estimated;
    int64_t cost_nanos, input_cost_nanos; /* What it was charged, without the fee. */
};

struct world {
    struct sim_random random;
    uint64_t now_ms;
    bool trace;
    uint64_t *figures;
    char failure[256];
    /* Prices are nano-dollars for a token. */
    int64_t input_price, cached_price, output_price, model_output;
    struct proto_price row;
    uint32_t fee_ppm;
    int64_t limit_nanos;
    enum { LIMIT_KEY, LIMIT_ORG, LIMIT_BALANCE, LIMITS } limit;
    int64_t hold_wait_ms;
    /* the provider */
    enum vendor vendor;
    int64_t pace;
    bool stops; /* It stops a stream when the connection closes. */
    bool hides_input;
    unsigned fault_permille, miss_permille, silent_permille;
    unsigned n_clients;
    struct client clients[CLIENTS_MAX];
    struct call calls[CLIENTS_MAX];
};

extern struct world world;

/* money_edge.c */
void money_edge_open(void);
void money_edge_close(void);
void money_call_begin(struct call *c);
void money_call_tick(struct call *c);

/* money_provider.c. `ms` counts from the sending of the call. */
void provider_draw(struct work *w, const struct client *client);
void provider_take(struct work *w, int64_t max_output, bool streams);
bool provider_breaks_off(const struct work *w);
int64_t provider_count(const struct work *w);
int64_t provider_text_by(const struct work *w, int64_t ms);
/* The connection has ended, for whatever reason. */
void provider_close(struct work *w, int64_t ms, bool streams);
int64_t provider_input_bill(const struct work *w);
int64_t provider_bill(const struct work *w);

/* money_ledger.c */
void money_ledger_open(void);
void money_ledger_close(void);
struct proto_command money_command(unsigned kind);
/* The result is valid until the next command. */
const struct proto_result *money_send(const struct proto_command *c);

/* money_mutants.c */
enum { MONEY_MUTANTS = 6 };
extern const struct campaign_mutant money_mutants[MONEY_MUTANTS];
void money_mutant_choose(unsigned mutant);

/* money_check.c */
void check_begin(void);
void check_reserve(struct call *c);
/* The call has ended. paid_nanos is what the ledger has taken, with the fee. */
void check_call(const struct call *c, int64_t paid_nanos);
void check_end(void);
__attribute__((format(printf, 1, 2))) void check_fail(const char *format, ...);

#endif
