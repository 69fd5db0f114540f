/* SPDX-License-Identifier: Apache-2.0
 * Replay's own bookkeeping: the accounts of each org as the sum of its transfers, independent of
 * the machine's balances. The machine's observer reports the transfers while entries are executed;
 * the results are compared with the machine afterwards. One thread.
 */
#ifndef HOLDFAST_TOOLS_REPLAY_BOOKS_H
#define HOLDFAST_TOOLS_REPLAY_BOOKS_H

#include "ledger/core/core.h"

/* What calls have cost an org. The fields mean the same as those of a statement. */
struct replay_charges {
    int64_t spend;      /* Provider cost that the org has paid, so without write-offs. */
    int64_t fee;        /* Platform fees. */
    int64_t given_back; /* Corrections, adjustments and rebates of both. */
};

struct replay_tally {
    uint64_t transactions;
    int64_t sum; /* of the transactions: what came into available + promo + held, minus what left */
    int64_t account[CORE_ACCOUNTS];
    struct replay_charges charges;
};

/* The books as they are now, as they were at the last committed entry, and at --at. */
enum replay_moment { REPLAY_NOW, REPLAY_COMMITTED, REPLAY_AT, REPLAY_MOMENTS };

struct replay_book {
    struct proto_uuid org; /* the first member: the tree compares it */
    struct replay_book *next;
    char name[PROTO_NAME_MAX + 1];
    struct replay_tally tally[REPLAY_MOMENTS];
    struct core_balances ledger[REPLAY_MOMENTS]; /* what the machine says */
};

/* Memory: one book for each org. */
struct replay_books {
    struct replay_book *first, *last; /* in the order in which they appear in the log */
    void *tree;                       /* of the same books, by their org (search.h) */
    struct replay_book *recent;       /* of the last transfer; one command makes several */
    const char *error; /* NULL, or why the transfers cannot be right (static text) */
    uint64_t error_index;
    /* The tallies' charges count only the transfers of this period, which includes both ends. */
    int64_t since_us, until_us;
};

void replay_books_close(struct replay_books *b);
void replay_books_transfer(struct replay_books *b, const struct core_transfer *t);
void replay_books_name(struct replay_books *b, const struct proto_uuid *org, struct proto_str name);
/* Sets an org's opening balances. `sum` is that of its earlier transactions. */
void replay_books_carry(struct replay_books *b, const struct proto_uuid *org,
                        const int64_t account[CORE_ACCOUNTS], int64_t sum);
struct replay_book *replay_books_find(const struct replay_books *b,
                                      const struct proto_uuid *org); /* NULL: none */
/* Copies the current tallies of all orgs to `moment`, and the machine's balances with them. */
void replay_books_keep(struct replay_books *b, struct core_machine *m, enum replay_moment moment);

/* Adds `more` to `sum`. A field that would overflow stays at INT64_MAX. */
void replay_charges_add(struct replay_charges *sum, struct replay_charges more);

/* available + promo + held. */
int64_t replay_tally_balance(const struct replay_tally *t);
/* The sum over all accounts; 0 in sound books. */
int64_t replay_tally_zero(const struct replay_tally *t);

#endif
