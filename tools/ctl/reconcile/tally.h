/* SPDX-License-Identifier: Apache-2.0
 * A *tally* sets a provider's bill against the ledger's charges, for one day or several. It is pure:
 * it has no clock and no I/O. It prices nothing, because only the edge knew each call's service tier,
 * context and region. Days count from 1970 in UTC, and money is in nano-dollars.
 *
 * The books only give bounds. The *least* that the bill must have are the exact calls that lie
 * wholly within the days. The *most* also has the estimates, and the calls that the provider may
 * have billed on another day. Only what lies outside these bounds is a difference.
 */
#ifndef HOLDFAST_TOOLS_CTL_RECONCILE_TALLY_H
#define HOLDFAST_TOOLS_CTL_RECONCILE_TALLY_H

#include "tools/ctl/reconcile/bill.h"

#define TALLY_NO_KEY "none"           /* This id stands for the rows of a bill that name no key. */
#define TALLY_OTHER_KEYS "other-keys" /* This id stands for each key that is not ours. */
#define TALLY_FOR_EVER INT32_MAX

enum { TALLY_IDS_MAX = 64 };

/* The ledger tells only these kinds of tokens apart. Cache writes count as input. */
enum tally_kind { TALLY_INPUT, TALLY_CACHED, TALLY_OUTPUT, TALLY_KINDS };

/* The sum of some calls of the ledger. */
struct tally_charge {
    char model[PROTO_NAME_MAX + 1]; /* the row of the catalogue; "": it is not known */
    int day;                        /* when the calls began; 0: they are only held so far */
    int first, last;                /* The provider has billed them on these days. */
    bool exact;
    int64_t cost, tokens[TALLY_KINDS];
    int64_t blind; /* the part of `cost` for calls that are not exact, and have no counted tokens */
};

/* A set of ids of keys or findings. Each counts on the days before its `until`. */
struct tally_ids {
    struct tally_id {
        char text[PROTO_NAME_MAX + 1];
        int until;
    } e[TALLY_IDS_MAX + 1]; /* TALLY_OTHER_KEYS also fits into a full set. */
    unsigned n;
};

struct tally_input {
    /* The rows of cost are of the whole account, and the rows of tokens only of our keys. */
    const struct bill_row *rows;
    const struct tally_charge *charges;
    size_t n_rows, n_charges;
    const struct tally_ids *ours, *accepted;
    int detailed; /* Before this day the ledger has only sums, so no cause can be told. */
};

struct tally_model {
    char name[PROTO_NAME_MAX + 1];      /* The name has no provider and no date. */
    const struct tally_charge *largest; /* It names the catalogue's row; NULL: there is no call. */
    int64_t charged, billed;
    int64_t costs[PROTO_UNIT_request], tokens[PROTO_UNIT_request]; /* the bill, by unit */
    int64_t least, least_tokens[TALLY_KINDS], most, most_tokens[TALLY_KINDS], blind;
    int64_t least_billed; /* the tokens of `least` at the bill's average rates */
    /* The bill is higher by so much because of other tokens, and because of another price. */
    int64_t volume, price;
    bool has_standard; /* The bill has tokens of the standard service tier. */
    bool is_mixed;     /* The bill's rates are averages, as of several service tiers. */
    bool has_rows;     /* Several rows of the catalogue have priced the calls. */
    bool is_vague;     /* A difference of `price` cannot be blamed on one model's prices. */
    bool has_free;     /* The provider has given some tokens for free. */
};

/* The dollars of a key, or of a line item. */
struct tally_amount {
    char name[PROTO_NAME_MAX + 1];
    int64_t cost;
};

struct tally {
    /* These have struct tally_model. `models` has each name. `groups` has what can be compared: the
     * models whose tokens the bill has under other names are one group. */
    struct base_buf models, groups;
    /* These have struct tally_amount, sorted by name: the keys that are not ours, and what is billed
     * without tokens or without a key. */
    struct base_buf keys, items;
    int64_t charged, billed;    /* `billed` is of our keys, and includes `in_items`. */
    int64_t in_items, searches; /* Calls have paid for the `searches` among the items. */
    int64_t others;             /* the dollars of all other keys */
    /* These are the differences, beside the groups' prices. `vague` may be due to prices, and
     * `lacking` is what the bill of our keys lacks. */
    int64_t elsewhere, unexplained, vague, lacking;
    const struct tally_amount *rotated; /* With this key the bill would agree; NULL: with none. */
};

/* Tallies the days from `first` to `last`. Returns false if memory runs out. Always close it. */
bool tally_open(struct tally *t, const struct tally_input *in, int first, int last);
void tally_close(struct tally *t);

/* Returns 0 if the set lacks the id. */
int tally_until(const struct tally_ids *ids, const char *text);
enum tally_kind tally_kind_of(unsigned unit);
/* Adds up those of a model's `costs` or `tokens` that are of this kind. */
int64_t tally_of_kind(const int64_t of_unit[PROTO_UNIT_request], enum tally_kind kind);
/* Returns what a key that is not ours was billed. */
int64_t tally_of_key(const struct tally *t, const struct tally_amount *key);

/* Declares `item`, and loops over an array of `struct type` in a base_buf. */
#define TALLY_EACH(type, item, buf)                                                                \
    for (struct type * (item) = (void *)(buf).base;                                                \
         (item) && (char *)(item) < (buf).base + (buf).end; (item)++)

/* Figures saturate far above any real one, so that no bill can cause an overflow. */
static inline int64_t tally_bounded(__int128 n)
{
    const int64_t most = INT64_MAX / 64;
    if (n > most)
        return most;
    return n < -most ? -most : (int64_t)n;
}

static inline void tally_add(int64_t *sum, int64_t n)
{
    *sum = tally_bounded((__int128)*sum + n);
}

/* Returns n x part / whole, or 0 if `whole` is not positive. */
static inline int64_t tally_scale(int64_t n, int64_t part, int64_t whole)
{
    return whole > 0 ? tally_bounded((__int128)n * part / whole) : 0;
}

#endif
