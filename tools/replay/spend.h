/* SPDX-License-Identifier: Apache-2.0
 * --spend with --by, --month or --csv: adds up the calls of the committed entries, as a statement
 * does. It reads nothing from the node's usage store, and folds no names.
 *
 * Only a reserve names the customer and the model, and a call can be adjusted long after it. So the
 * names of all calls, and the sums, are kept in a temporary database in $TMPDIR.
 *
 * A period of which the log lacks a part gets no sums. The verdict then says why.
 */
#ifndef HOLDFAST_TOOLS_REPLAY_SPEND_H
#define HOLDFAST_TOOLS_REPLAY_SPEND_H

#include "ledger/usage/db.h"
#include "ledger/usage/fact.h"
#include "tools/replay/books.h"

struct replay;

/* calls: those that were charged. */
struct spend_sum {
    int64_t calls, input_tokens, output_tokens;
    struct replay_charges charges;
};

/* The period of one org. */
struct spend_period {
    const struct replay_book *book;
    int32_t name;           /* in months since January 1970; 0 without --month */
    char month[16];         /* "2026-11"; empty without --month */
    struct proto_span span; /* It ends where the log does, unless the period is final. */
    bool final;             /* The log reaches the end of the period. */
    struct spend_sum total;
};

/* The views are valid until the next line is read. */
struct spend_line {
    uint32_t number; /* of the team or key */
    struct proto_str name, model;
    struct spend_sum sum;
};

struct replay_spend {
    struct usage_db db;
    struct usage_notes notes;
    struct base_buf periods; /* of struct spend_period, after spend_finish */
};

/* These two return false if they have set the verdict. */
bool spend_begin(struct replay *r);
/* Call this when the machine stands at the last committed entry. */
bool spend_finish(struct replay *r);
void spend_note(struct replay *r, const struct core_call *call);
void spend_close(struct replay_spend *s);

/* Calls on_line for each line of the period, in the order of their numbers or names. */
typedef void spend_on_line(const struct replay *r, const struct spend_period *period,
                           const struct spend_line *line, bool first);
void spend_read(struct replay *r, const struct spend_period *period, spend_on_line *on_line);

/* What the org has paid: spend + fee - given_back. */
int64_t spend_net(const struct spend_sum *sum);

#endif
