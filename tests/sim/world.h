/* SPDX-License-Identifier: Apache-2.0
 * A whole cluster in one process and in simulated time. The nodes are the shipped ones
 * (ledger/node/node.h: consensus, state machine, requests, checkpoints, recovery). Disk, network,
 * clocks and edges are simulated; the edges send real frames. One thread; one seed is one run.
 *   sim_main.c    one seed and its figures         sim_run.c      a run: faults, the heal, the end
 *   replica.c     one node: life, crashes, clocks  disk.c         its log, votes and checkpoints
 *   callers.c     edges: calls, retries, reads     promises.c     what consensus must hold
 *   truth.c       what the ledger must hold        mutants.c      bugs to be switched on
 *   lies.c        states that are wrong            seeding.c      lost disks, seeded again
 *   members.c     nodes that join and leave        rollback.c     a disk is put back to a copy
 *   slow_disks.c  disks that are slow or hang
 */
#ifndef HOLDFAST_TESTS_SIM_WORLD_H
#define HOLDFAST_TESTS_SIM_WORLD_H

#include "ledger/node/node.h"
#include "tests/sim/consensus.h"
#include "tests/sim/links.h"
#include "tests/sim/people_draw.h"
#include "tests/sim/shadow.h"
#include "tests/sim/writes.h"

enum {
    SIM_NODES = LINKS_NODES,
    SIM_LOG = CONSENSUS_LOG, /* most entries of a run; callers stop before that */
    SIM_COMMANDS = 20000,
    SIM_CALLERS = 6,
    SIM_ORGS = 1, /* that have money */
    SIM_RPC_COMMANDS = 4,
    SIM_CLOCK_BOUND_MS = 500,
    SIM_LATE_MS = 10, /* before the end of a run: too late to notice that chains have parted */
    SIM_GOOD_CLOCK_MS = 100, /* a good clock is wrong by less */
};
#define SIM_DISK_BYTES (UINT64_C(100) << 30)
#define SIM_START_US (INT64_C(1767225600000000) + INT64_C(3600000000) - INT64_C(6000000))

enum sim_event_kind {
    SIM_MESSAGE = 1, /* data: struct ledger_message */
    SIM_DISK,        /* a log write may be done */
    SIM_STATE,       /* a checkpoint is on disk; the node hears of it */
    SIM_TIMER,
    SIM_REQUEST, /* data: struct sim_rpc */
    SIM_REPLY,   /* data: struct sim_rpc; node: caller */
    SIM_CALLER,  /* a caller acts; node: caller */
    SIM_RESTART,
    SIM_FAULT,
    SIM_QUERY,    /* this node gets a query */
    SIM_GONE,     /* a connection was lost; data: the peer */
    SIM_SEED,     /* a node without a disk is seeded */
    SIM_OPERATOR, /* the operator looks for nodes that have stopped */
    SIM_ROLLBACK, /* the next step of putting a disk back */
    SIM_MEMBERS,  /* the operator who adds and removes nodes acts */
};

/* ---- mutants: bugs that the checkers must find (mutants.c) ---- */
enum sim_mutation {
    SIM_NONE,
#define SIM_MUTATIONS(X)                                                                           \
    X(ack_before_fsync, 10, "a log write is reported before it is on disk")                        \
    X(forget_vote, 10, "the vote is not written with the term")                                    \
    X(forget_term, 10, "term and vote are not written")                                            \
    X(lose_truncation, 300, "a log write does not drop what stood there before")                   \
    X(guard_order, 10, "pump guard 2 off: overtaken and repeated messages are taken")              \
    X(guard_pre_vote, 0, "pump guard 3 off: a pre-vote's rejection hides the higher term")         \
    X(guard_commit_max, 0, "pump guard 4 off: the commit index may go back")                       \
    X(guard_persisted, 1000, "pump guard 6 off: writes that will be overwritten are reported")     \
    X(commit_alone, 10, "a leader takes its own copy for a majority")                              \
    X(read_rides_early, 6000, "a query waits for a round that began before it came")               \
    X(checkpoint_ahead, 50, "a checkpoint names an index ahead of its records")                    \
    X(no_clock_guard, 300, "a leader's clock is never compared")                                   \
    X(no_clock_majority, 2000, "a leader decides although no majority has its time")               \
    X(expire_by_local_clock, 10, "holds expire by the node's own clock")                           \
    X(clock_goes_back, 300, "replicated time is the stamp, not the highest so far")                \
    X(skip_dedup, 10, "a repeated command is run again")                                           \
    X(forget_closed, 10, "a decided hold is not remembered")                                       \
    X(charge_twice, 10, "a settlement's cost moves twice")                                         \
    X(keep_held, 10, "a hold's end leaves its amount in the budget")                               \
    X(skip_budgets, 10, "no budget refuses")                                                       \
    X(names_unlimited, 100, "every new name under a `*` budget has a counter of its own")          \
    X(change_all, 50, "a change also sets the fields that it does not give")                       \
    X(skip_soft_limits, 50, "no call is above a soft limit")                                       \
    X(skip_throttle, 300, "no budget slows calls down")                                            \
    X(alert_lost, 10, "a threshold that is reached is not told")                                   \
    X(alert_twice, 10, "an alert is written twice")                                                \
    X(alert_unsent, 10, "an alert does not reach the outbox")                                      \
    X(raise_lost, 50, "a raised limit is not higher")                                              \
    X(keep_rules_version, 50, "new names of cheaper models do not raise the rules' version")       \
    X(short_minute, 3000, "a limit on calls forgets them a second too early")                      \
    X(count_again, 100, "a call that goes to another provider counts twice")                       \
    X(strict_is_likely, 100, "a strict limit counts the tokens that are likely")                   \
    X(free_growth, 100, "what an extend adds does not count as tokens")                            \
    X(take_overrun, 20, "a settlement takes any cost from the balance")                            \
    X(window_off_by_one, 300, "a window's first instant counts to the one before")                 \
    X(expiry_order, 300, "due holds expire in an order that differs between nodes")                \
    X(stale_read, 10, "a query is answered at once from what is applied")                          \
    X(leader_read, 1000, "a leader answers queries without asking a majority")                     \
    X(leader_refuses, 1000, "a leader refuses a crowd's commands without asking a majority")       \
    X(unknown_as_refused, 200, "what was under way when leadership is lost is called refused")     \
    X(checkpoint_early, 20, "a checkpoint is reported before it is on disk")                       \
    X(checkpoint_torn, 50, "a checkpoint's position is written before its records")                \
    X(checkpoint_behind, 50, "a checkpoint names an index before its records")                     \
    X(checkpoint_loses_record, 20, "a checkpoint leaves one record out")                           \
    X(restart_forgets_open, 300, "a restart does not read the open holds")                         \
    X(mark_lost, 2000, "a node that has diverged does not mark its directory")                     \
    X(diverged_goes_on, 300, "a node whose state differs from the others' never stops")            \
    X(disputed_decides, 1000, "a node decides and answers while states are disputed")              \
    X(stale_agreement, 1000, "an agreement of before the dispute counts")                          \
    X(right_one_stops, 500, "a node stops for good at the first word against it")                  \
    X(level_unasked, 500, "a level is raised without asking who knows it")                         \
    X(level_unchecked, 300, "a leader proposes commands of a level that is not in force")          \
    X(level_2_early, 50, "an org is brought to level 2 while level 1 is in force")                 \
    X(revoked_counts, 300, "at level 2 the budget of a revoked key still counts")                  \
    X(reply_too_new, 100, "a reply of version 1 has the results of level 2")                       \
    X(seed_any_end, 3000, "a seeding ends before the end of the leader's log")                     \
    X(seed_unverified, 6000, "a seeding does not compare records with a witness")                  \
    X(gone_back_votes, 1000, "a node that has gone back votes and stands")                         \
    X(gone_back_forgotten, 3000, "a node forgets at a restart that it has gone back")              \
    X(old_majority, 1000, "a leader counts by the configuration applied last")                     \
    X(joining_votes, 1000, "a leader counts the copy of a node that joins")                        \
    X(hasty_operator, 300, "a removal counts as done before it is committed")                      \
    X(slow_leader_stays, 100, "a leader keeps leading on a hung disk, as up to 0.15.0")            \
    X(slow_leader_flees, 100, "a slow leader hands over although no majority is faster")           \
    X(ill_node_stands, 1000, "a node with a slow disk stands for election like any other")         \
    X(guard_answer, 1000, "pump guard 12 off: a follower is silent while its disk is slow")        \
    X(ill_while_idle, 100, "an idle leader writes no probes, so ill nodes stay ill")               \
    X(change_forgotten, 1000, "a change of members is lost with the leader that accepted it")
#define X(name, seeds, text) SIM_##name,
    SIM_MUTATIONS(X)
#undef X
        SIM_MUTATION_COUNT
};
extern enum sim_mutation sim_mutation; /* one at a time, for the whole process */
extern int64_t sim_wall_us;            /* of the node that is running; INT64_MIN: none */
extern int sim_running;                /* its id */
/* After so many more allocations the running node gets no memory; < 0: it always gets some. */
extern int sim_alloc_left;
extern unsigned sim_alloc_failed;
/* The highest feature level that each node's program knows; 0: that of the checkers. */
enum { SIM_LEVELS = PROTO_LEVEL_LATEST + 1 };
extern uint32_t sim_level[8];
extern uint32_t sim_first_level; /* a new cluster starts at no higher one */

/* ---- what a disk holds ---- */
struct sim_entry {
    uint64_t term;
    const uint8_t *data;
    uint32_t len;
    uint8_t kind;
};
struct sim_record {
    const uint8_t *key, *value;
    size_t klen, vlen;
};
/* A checkpoint. It is never changed. */
struct sim_state {
    struct state_meta meta;
    struct sim_record *record; /* in the order of keys */
    size_t n, cap;
};

struct sim_slow_disk {
    unsigned flush_ms;
    uint64_t until_ms;      /* Then the disk is quick again. */
    uint64_t busy_until_ms; /* End of the last flush of the log that is queued */
};

struct sim_world;

struct sim_node {
    struct sim_world *w;
    int id;
    bool outside; /* it is not in the cluster, and does not run */
    struct node_config config;
    bool up;
    uint64_t life;        /* counts starts and crashes: events of an earlier life are ignored */
    bool dying;           /* it crashed inside a callback: nothing that it does has an effect now */
    struct node *node;    /* the shipped object */
    uint32_t level;       /* the feature level of its program; it may rise with a restart */
    unsigned file, knows; /* bits by id: the nodes in its cluster.conf; those that it dials */
    unsigned voters;      /* bits by id, from the newest configuration in its log; 0: not known */
    /* disk */
    uint64_t term, vote, incarnation;
    struct witness witness;
    bool gone_back;
    bool replaced; /* its disk has been another one: it may be found to have gone back */
    struct sim_entry log[SIM_LOG + 1];
    uint64_t first, last; /* entries before `first` are trimmed; the checkers still know them */
    struct sim_state *seeded;
    uint64_t forgot;                        /* where its log ended before it was emptied */
    bool lost;                              /* its disk is lost until it is seeded ... */
    uint64_t lost_last, lost_ms;            /* ... and where its log ended */
    const struct sim_state *durable, *seen; /* the newest checkpoint; the one that the node reads */
    const struct sim_state *writing;        /* NULL: none */
    bool state_told;
    uint64_t writing_index;  /* its index, by the node */
    uint64_t full_until_ms;  /* every write fails */
    uint64_t short_until_ms; /* its disk is nearly full */
    struct sim_slow_disk slow;
    struct log_entry *page;
    unsigned page_cap;
    /* memory */
    struct writes writes;
    struct request *replied_to[1024];
    struct net_frame *reply[1024]; /* sent in the event that is being handled */
    unsigned replies;
    int64_t stamp_us;               /* of an entry that it proposed in this event; 0: none */
    uint64_t applied, committed;    /* checked so far, in this life */
    uint64_t newest[SIM_NODES + 1]; /* number of the last message taken from each, in this life */
    uint64_t timer_ms;
    uint64_t paused_until_ms;
    /* a wrong state */
    bool lies;          /* a record was changed without its knowledge */
    bool marked;        /* its data directory is marked: it must not be served */
    uint64_t judged_ms; /* when it found out that its state is wrong */
    uint64_t judged;    /* the life in which it found out; 0: it has not */
    uint64_t parted;    /* in this life, its chain is wrong from this index on; 0: it is right */
    bool hears, told;   /* a message has shown it: in this event; earlier */
    /* clocks */
    uint64_t mono_ms;  /* at simulated time 0 */
    int64_t offset_us; /* of the wall clock */
    int drift_ppm;
    int64_t coarse_us;        /* resolution of the wall clock */
    bool bad_clock;           /* it may leave the bound of the clock guard */
    unsigned disk_ms, net_ms; /* usual delays of its disk and network */
};

/* ---- callers ---- */
struct sim_command {
    uint8_t kind;
    const uint8_t *bytes; /* encoded as callers send it */
    uint32_t n;
    unsigned attempts, refusals; /* requests with it; those refused before it was proposed */
    unsigned results, effects;   /* in the log; those that are OK and no duplicate */
    uint64_t effect_index;
    bool answered; /* OK */
};
struct sim_rpc {
    int caller, node;
    uint64_t attempt; /* of the caller, when it was sent */
    unsigned n;
    uint32_t command[SIM_RPC_COMMANDS]; /* numbers; n = 0: a query */
    bool stale;
    bool budgets;     /* the query asks for them, not for the orgs */
    uint16_t version; /* of the request */
    uint64_t acked;   /* the highest index that was acknowledged to any caller before it was sent */
    const uint8_t *bytes;
    size_t len;
    /* reply */
    unsigned status;
    uint32_t leader;
    uint16_t code[SIM_RPC_COMMANDS];
    uint32_t created;
};
enum sim_step {
    SIM_IDLE,
    SIM_SETUP,
    SIM_RESERVING,
    SIM_HOLDING,
    SIM_EXTENDING,
    SIM_ENDING,
    SIM_PEOPLE,
    SIM_CHANGING, /* the operator who adds and removes nodes */
};
struct sim_caller {
    int id;
    enum sim_step step;
    unsigned setup;   /* of the administrator: commands done */
    uint32_t command; /* under way */
    struct proto_uuid hold;
    struct proto_uuid released; /* the last one that it released; its next reserve replaces it */
    int64_t amount;
    int leader;           /* the node that it takes for the leader */
    bool stubborn;        /* it does not look for another leader */
    uint64_t attempt;     /* replies to earlier attempts are ignored */
    bool waiting, hinted; /* for a reply; a reply has named the leader */
    unsigned tries;
};

/* ---- who is in the cluster ---- */
enum sim_plan { SIM_AT_REST, SIM_ADDING, SIM_REMOVING, SIM_STOPPING };
struct sim_members {
    bool on;         /* nodes join and leave in this run */
    unsigned listed; /* bits by id: in the operator's cluster.conf */
    enum sim_plan plan;
    int node;      /* the one that joins or leaves */
    bool accepted; /* the command for the plan was accepted */
    uint64_t since_ms, next_ms;
};

#define SIM_COUNTERS(X)                                                                            \
    X(simulated_ms)                                                                                \
    X(entries)                                                                                     \
    X(effects)                                                                                     \
    X(answers)                                                                                     \
    X(reads)                                                                                       \
    X(unknown)                                                                                     \
    X(refused)                                                                                     \
    X(refused_unlogged)                                                                            \
    X(expired_holds)                                                                               \
    X(leaders)                                                                                     \
    X(transfers)                                                                                   \
    X(crashes)                                                                                     \
    X(crashes_inside_an_effect)                                                                    \
    X(stops)                                                                                       \
    X(pauses)                                                                                      \
    X(slow_links)                                                                                  \
    X(depositions)                                                                                 \
    X(connections_gone)                                                                            \
    X(allocations_failed)                                                                          \
    X(clock_jumps)                                                                                 \
    X(short_disks)                                                                                 \
    X(slow_disks)                                                                                  \
    X(trials_of_handover)                                                                          \
    X(trials_of_staying)                                                                           \
    X(states_spoiled)                                                                              \
    X(states_parted)                                                                               \
    X(states_parted_late)                                                                          \
    X(nodes_diverged)                                                                              \
    X(wrong_answers)                                                                               \
    X(contradictions)                                                                              \
    X(rebuilds)                                                                                    \
    X(disks_lost)                                                                                  \
    X(seedings)                                                                                    \
    X(seedings_resumed)                                                                            \
    X(seedings_in_vain)                                                                            \
    X(rollbacks)                                                                                   \
    X(rollbacks_unnoticed)                                                                         \
    X(trims)                                                                                       \
    X(nodes_added)                                                                                 \
    X(nodes_removed)                                                                               \
    X(changes_taken_back)                                                                          \
    X(levels_raised)                                                                               \
    X(keys_revoked)                                                                                \
    X(people_changes)                                                                              \
    X(personal_calls)                                                                              \
    X(paid_by_hand)                                                                                \
    X(topups)                                                                                      \
    X(settled_by_option)                                                                           \
    X(level_refusals)                                                                              \
    X(upgrades)                                                                                    \
    X(transfers_commanded)                                                                         \
    X(full_disks)                                                                                  \
    X(checkpoints)                                                                                 \
    X(messages)                                                                                    \
    X(requests)
struct sim_counters {
#define X(name) uint64_t name;
    SIM_COUNTERS(X)
#undef X
};

struct sim_faults {
    unsigned lose, repeat, delay, die, stall, fail, crash, cut, pause, jump, transfer, stop,
        dup_request, lag, gone, depose, room, oom, spoil, trim, wipe;
};

/* A disk as it was at one moment. */
struct sim_disk {
    uint64_t term, vote, incarnation, last;
    const struct sim_entry *log;
    const struct sim_state *durable;
    struct witness witness;
};
struct sim_rollback {
    bool on; /* disks are put back in this run */
    enum { SIM_NO_COPY, SIM_COPIED, SIM_PUT_BACK, SIM_TOLD } step;
    struct sim_node *node;
    struct sim_disk copy, lost; /* what it is put back to; what it had before */
    uint64_t until_ms;          /* a witness has time to speak */
};

struct sim_world {
    struct sim_random random;
    struct sim_events events;
    uint64_t seed, now_ms, heal_ms, end_ms, next_check_ms;
    uint64_t seeded_ms; /* when the last lost disk was seeded */
    int n;
    struct sim_node node[SIM_NODES + 1]; /* 1 .. n */
    struct links links;
    bool over;              /* the run has ended: a node that stops now did not crash */
    bool faulty;            /* faults happen; they end with the heal */
    bool lied;              /* some node's state was made wrong */
    uint64_t trail;         /* entries that are never trimmed */
    bool operated;          /* an operator looks after nodes that have stopped */
    bool moved;             /* a disk was lost */
    bool seeding;           /* a node is being seeded */
    bool callers_rest;      /* the callers send nothing */
    bool crowded;           /* refusals get no log entry */
    bool mixed;             /* nodes run programs of different versions */
    bool harsh;             /* more faults, to test consensus rather than the ledger */
    struct sim_faults rate; /* permille, or per 100,000 for rare ones */
    struct sim_members members;
    struct sim_rollback rollback;
    struct cluster_conf cluster;
    struct sim_caller caller[SIM_CALLERS];
    unsigned callers;
    struct sim_command *command; /* by number, from 1 */
    uint32_t commands;
    unsigned org_count;
    struct people_dice people;
    struct consensus consensus;
    /* truth.c */
    struct core_machine *oracle;
    uint64_t applied; /* some node has applied the entries up to this one */
    struct sim_entry truth[SIM_LOG + 1];
    struct proto_hash chain[SIM_LOG + 1];
    int64_t clock_us[SIM_LOG + 1];
    struct core_balances balance[SIM_LOG + 1][SIM_ORGS];
    struct {
        const uint8_t *bytes;
        const struct core_item *items;
        uint32_t n;
        const uint32_t *command; /* numbers; 0: no command of a caller */
    } results[SIM_LOG + 1];
    uint64_t acked; /* highest index acknowledged */
    uint64_t answers_at_heal;
    bool failed, trace;
    char failure[400];
    struct sim_counters counters;
};

/* ---- sim_run.c ---- */
void sim_run(struct sim_world *w, uint64_t seed);
void sim_advance(struct sim_world *w, uint64_t ms); /* must not be called inside a node's event */
void sim_world_close(struct sim_world *w);
void *sim_alloc(struct sim_world *w, size_t n); /* zeroed; until the run ends */
const void *sim_copy(struct sim_world *w, const void *p, size_t n);
/* The first failure counts; the run ends after the event. */
__attribute__((format(printf, 2, 3))) void sim_fail(struct sim_world *w, const char *format, ...);
__attribute__((format(printf, 2, 3))) void sim_say(struct sim_world *w, const char *format, ...);
bool sim_rarely(struct sim_world *w, unsigned per_100000); /* only while faulty */
bool sim_often(struct sim_world *w, unsigned permille);    /* only while faulty */
int64_t sim_true_us(const struct sim_world *w);

/* ---- disk.c ---- */
void disk_io(struct node_io *io);
void disk_recover(struct sim_node *n, struct log_recovered *r);
/* A process that stops in order writes everything that is queued. */
void disk_flush(struct sim_node *n);
/* Power is lost: only some of the writes under way are on disk. */
void disk_crash(struct sim_node *n);
bool disk_write_done(struct sim_node *n, uint64_t *first, uint64_t *last);
bool disk_state_done(struct sim_node *n);
/* Its newest checkpoint (which may still be being written) with these changes. */
const struct sim_state *disk_with(struct sim_node *n, const struct state_changes *changes);
int disk_scan(const struct sim_state *s, const void *prefix, size_t plen, const void *from,
              size_t flen, state_visit *visit, void *arg);

/* ---- replica.c ---- */
void replica_start(struct sim_node *n);
void replica_crash(struct sim_node *n, const char *why);
void replica_handle(struct sim_node *n, const struct sim_event *e);
struct pump_now replica_now(const struct sim_node *n);
void replica_transfer(struct sim_node *n);
void replica_set_drift(struct sim_node *n, int ppm);   /* the rate of its clocks, from now on */
void replica_trim(struct sim_node *n, uint64_t first); /* retention wants the log from `first` on */
void replica_stop(struct sim_node *n);                 /* in order, like SIGTERM */
/* Asked in each callback. true: the node has crashed, so the callback must have no effect. */
bool replica_dies(struct sim_node *n);

/* ---- callers.c ---- */
void callers_open(struct sim_world *w);
void callers_act(struct sim_world *w, int caller);
void callers_ask(struct sim_world *w, int node);
void callers_deposit(struct sim_world *w); /* sends one new command to all nodes */
void callers_reply(struct sim_world *w, struct sim_rpc *rpc);

/* ---- promises.c, truth.c ---- */
void promises_check(struct sim_node *n);  /* after every event */
void promises_change(struct sim_node *n); /* before it gets a newer configuration */
void promises_send(struct sim_node *n, const void *head, size_t head_len, const void *body,
                   size_t body_len);
void promises_logs(struct sim_world *w);
void promises_liveness(struct sim_world *w);
void truth_open(struct sim_world *w);
void truth_close(struct sim_world *w);
/* n has applied entry `index`, which must be on its disk. */
void truth_applied(struct sim_node *n, uint64_t index);
/* n sends a reply: checks it and fills in the rpc for the caller. */
void truth_reply(struct sim_node *n, struct sim_rpc *rpc, const void *bytes, size_t len);
void truth_end(struct sim_world *w);
const struct shadow *truth_shadow(void); /* after the last entry that any node has applied */
/* Fills in what became of some of the alerts that wait in the outbox. */
void truth_report(struct sim_world *w, struct proto_outbox_report *v);

/* ---- lies.c ---- */
unsigned lies_minority(const struct sim_world *w);
void lies_strike(struct sim_node *n); /* makes its state wrong, unless that would be a majority */
bool lies_strike_last(struct sim_world *w); /* any node of a cluster that is whole and sound */
void lies_started(struct sim_node *n, const struct core_position *at);
void lies_parted(struct sim_node *n, uint64_t index);
bool lies_shown_by(const struct sim_node *n, const void *message, size_t len);
void lies_judged(struct sim_node *n, const char *text); /* the node has found out */
bool lies_may_act(const struct sim_node *n);
/* found_out: the operator has found the wrong state, not the node itself. */
void lies_rebuild(struct sim_node *n, bool found_out);
void lies_end(struct sim_world *w);

/* ---- members.c ---- */
void members_draw(struct sim_world *w); /* how many nodes there are, and which ones have a vote */
void members_open(struct sim_world *w); /* after the nodes have been made */
void members_started(struct sim_node *n);
void members_act(struct sim_world *w);
int members_any(struct sim_world *w); /* a random node of the operator's cluster.conf */
bool members_listed(const struct sim_world *w, int id);
bool members_counted(const struct sim_world *w, int id);
unsigned members_of(const struct sim_node *n, unsigned *voters); /* bits by id; n must be up */
/* The kind of command that the operator sends now, for *node; 0: none. Then its answer. */
unsigned members_wish(struct sim_world *w, int *node);
void members_answer(struct sim_world *w, unsigned kind, unsigned code);
bool members_stranded(const struct sim_world *w);
void members_end(struct sim_world *w);

/* ---- rollback.c ---- */
void rollback_act(struct sim_world *w);
/* Whether n waits for a witness. Until then it takes only messages that show its loss, and nobody
 * hears it. */
bool rollback_isolates(const struct sim_node *n);
bool rollback_shown_by(const struct sim_node *n, const void *message, size_t len);
void rollback_marked(struct sim_node *n); /* it has saved that it has gone back */
void rollback_end(struct sim_world *w);

/* ---- slow_disks.c ---- */
bool slow_disks_on(const struct sim_world *w);
void slow_disks_strike(struct sim_node *n);
/* These two return how much longer a flush, or a write of the log, takes if it begins now. */
uint64_t slow_disks_flush_ms(const struct sim_node *n);
uint64_t slow_disks_append_ms(struct sim_node *n);
void slow_disks_trial(struct sim_world *w);

/* ---- seeding.c ---- */
void seeding_begin(struct sim_node *n); /* n has no disk */
bool seeding_needed(const struct sim_node *n, const struct sim_node *leader);
void seeding_lose_disk(struct sim_node *n, const char *what);
void seeding_run(struct sim_node *n);
void seeding_look(struct sim_world *w);

#endif
