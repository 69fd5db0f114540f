/* SPDX-License-Identifier: Apache-2.0
 * What an edge has learnt about the answers of one model on its route: how long they are, how fast
 * they come, how many tokens their text has. It learns from whole answers that came with a report
 * of usage. Until it has PROFILE_REPORTS of them it assumes what is safe. So holds and estimates can
 * be small and still cover what the provider bills. Pure.
 */
#ifndef HOLDFAST_EDGE_COST_PROFILE_H
#define HOLDFAST_EDGE_COST_PROFILE_H

#include "edge/cost/default_tier.h"
#include "edge/cost/habits.h"

enum {
    PROFILE_LONG = 200,         /* tokens of text; a shorter answer does not make a route known */
    PROFILE_REPORTS = 50,       /* after so many long ones the route is known, */
    PROFILE_REPORTS_FEW = 10,   /* ... and after so many the tokens of its text, roughly */
    PROFILE_PACE_ASSUMED = 150, /* tokens a second, until then; more if it has shown more */
    /* Fast models are cheap. So holds assume that a new model writes for so many nano-dollars a
     * second, if that is more than PROFILE_PACE_ASSUMED, but at most PROFILE_PACE_CHEAP tokens. */
    PROFILE_RATE_NANOS = 3000000,
    PROFILE_PACE_CHEAP = 400,
    PROFILE_PACE_SLOWEST = 50, /* A slower text does not show that a new model thinks as slowly. */
    PROFILE_USUAL_ASSUMED = 1024,
    PROFILE_SPAN = 1000,   /* reports; figures are the highest of the last one or two spans */
    PROFILE_MARKS = 16,    /* tokens of an answer that may have no text: roles, its end, tools */
    PROFILE_LENGTHS = 128, /* classes of length: four for each power of two */
    PROFILE_PERCENT_MAX = 10000, /* of unseen_percent */
    PROFILE_ORGS = 4,            /* The paces of so many orgs are kept: the fastest ones. */
    PROFILE_UPGRADES = 16,       /* The last place stands for all callers that have none. */
};

/* Each of these has its own pace, and is never taken to be slower than the ones before it. */
enum edge_speed {
    EDGE_SPEED_STANDARD,
    EDGE_SPEED_PRIORITY,
    EDGE_SPEED_OTHER, /* A tier with an unknown name, or a `speed` that is not "standard". */
    EDGE_SPEEDS,
};

/* For whom a pace is learnt or assumed. */
struct edge_whose {
    uint64_t org;
    uint64_t caller;       /* As edge_request.caller. */
    enum edge_speed speed; /* The speed tier that the request names. */
    int64_t token_nanos;   /* The price of one token of output. 0: there is none. */
    bool priority_by_default; /* The provider serves that tier without being asked. */
};

/* A provider has given this caller a higher speed than it had asked for. */
struct edge_upgrade {
    uint64_t caller;
    enum edge_speed speed; /* EDGE_SPEED_STANDARD: the place is free. */
};

/* The two fastest answers that one org has got, in tokens a second. */
struct edge_org_pace {
    uint64_t org;
    int64_t highest, second;
};

/* The highest figures of a span. */
struct edge_profile_most {
    int64_t per_1000_bytes;      /* tokens, beyond PROFILE_MARKS, of 1,000 bytes of text */
    int64_t unseen_percent;      /* the pace of output that was not shown, by that of the text */
    uint32_t timed[EDGE_SPEEDS]; /* Long answers that have shown a pace. */
    struct edge_org_pace paces[EDGE_SPEEDS][PROFILE_ORGS];
    struct edge_upgrade upgrades[PROFILE_UPGRADES];
};

/* profile_format.c lists the fields that are saved. */
struct edge_profile {
    struct edge_habits habits;
    uint32_t reports;                      /* of long answers */
    struct edge_profile_most most, before; /* of this span, and of the one before */
    bool hides;                            /* an answer had output that was not shown */
    bool host_named, host_cancelled;       /* A stream has named its host; one such host cancels. */
    uint32_t lengths[PROFILE_LENGTHS], n_lengths; /* answers by their tokens; halved when many */
    bool had_priority; /* The model has answered in the priority tier without being asked. */
    struct edge_default_tier default_tier; /* Only the profile of a whole provider has it. */
};

/* A whole answer, and what the provider reported of it. */
struct edge_profile_answer {
    struct edge_whose whose;
    enum edge_speed speed; /* The report names it. */
    int64_t tokens;        /* of output, with those that were not shown */
    int64_t hidden;        /* of those */
    int64_t text_bytes;    /* generated text and tool arguments */
    int64_t words;         /* The words of that text. Each has at least one token. */
    int64_t burst_bytes;   /* The bytes that came first, and at once. They show no pace. */
    int64_t thought_bytes; /* The bytes that were marked as thinking, or as its summary. */
    uint64_t ms;           /* from sending the request to the end of the answer */
    uint64_t text_ms;      /* from the first text to the last; 0: it came at once */
    uint64_t silent_ms;    /* without text, for so long that the model may have worked unseen */
};

/* The call must have passed edge_call_fit. */
enum edge_speed edge_speed_asked(const struct edge_call *call);
enum edge_speed edge_speed_reported(const struct edge_usage *usage);

/* An answer teaches the pace of the higher speed: the one that was asked for, or the reported one. */
void edge_profile_learn(struct edge_profile *p, const struct edge_profile_answer *a);

/* A text is given by its bytes, and how many of them are plain: ASCII letters and blanks. Any other
 * byte can be a token, as in a row of digits. */

/* Tokens that a text is likely to have: one for two plain bytes while the route is not known. */
int64_t edge_profile_tokens(const struct edge_profile *p, int64_t text_bytes, int64_t plain_bytes);
/* The same for text that follows other text. */
int64_t edge_profile_tokens_more(const struct edge_profile *p, int64_t text_bytes,
                                 int64_t plain_bytes);
/* Tokens that it can have at most: one a byte while the route is not known. */
int64_t edge_profile_tokens_at_most(const struct edge_profile *p, int64_t text_bytes,
                                    int64_t plain_bytes);
bool edge_profile_knows_text(const struct edge_profile *p);
/* Tokens a second. A pace above the assumed one needs two answers of this org, or of two orgs.
 * Answers that came within a second do not count. */
int64_t edge_profile_pace(const struct edge_profile *p, struct edge_whose whose);
/* The pace that holds must keep ahead of. It is higher only for a new model whose output costs less
 * than about $20 a million. */
int64_t edge_profile_top_pace(const struct edge_profile *p, struct edge_whose whose);
/* Tokens of a text, for measuring how fast the model writes. A new route's margin is left out. */
int64_t edge_profile_tokens_written(const struct edge_profile *p, int64_t text_bytes,
                                    int64_t plain_bytes);
/* The most tokens that it makes unseen in that time, if it writes its text at that pace: it thinks
 * at least as fast as it writes. 0: the text has shown no pace. */
int64_t edge_profile_unseen(const struct edge_profile *p, uint64_t ms, int64_t text_pace);
/* 95 of 100 answers have no more tokens of output. */
int64_t edge_profile_usual(const struct edge_profile *p);

#endif
