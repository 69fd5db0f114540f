/* SPDX-License-Identifier: Apache-2.0
 * Reads price catalogues: the LiteLLM price map, the genai-prices catalogue, OpenRouter's list and
 * our own table. They become valid rows (struct proto_price), sorted by name, each name once. A
 * name without a row is listed with the reason, and nothing unknown is priced at zero. Decimals are
 * read as text and rounded up once, to nano-dollars per 10^9 units; no float touches a price.
 * Prices that the catalogue lacks are derived (derive.c). One thread.
 */
#ifndef HOLDFAST_PROTO_PRICES_PRICES_H
#define HOLDFAST_PROTO_PRICES_PRICES_H

#include "proto/rules/price.h"

enum {
    PRICES_FILE_MAX = 64 * 1024 * 1024, /* bytes of a catalogue file */
    PRICES_NAMES_MAX = 100000,          /* of rows, and of skips */
    PRICES_NOTES_MAX = 128,             /* more are only counted */
    PRICES_ERROR_MAX = 512,
    PRICES_AT_MAX = 24,
};

#define PRICES_DOLLAR_A_MILLION INT64_C(1000000000000) /* as a price */
/* Real models cost from $0.002 to $600 for a million tokens. */
#define PRICES_TOO_CHEAP (PRICES_DOLLAR_A_MILLION / 1000)
#define PRICES_TOO_DEAR (PRICES_DOLLAR_A_MILLION * 1000)

enum prices_format { PRICES_UNKNOWN, PRICES_LITELLM, PRICES_GENAI, PRICES_TABLE, PRICES_OPENROUTER };

/* Each row from OpenRouter's list has this prefix. */
#define PRICES_OPENROUTER_PREFIX "openrouter/"

/* from: the position of its entry in the catalogue. rank: of several rows with one name, the
 * highest one counts. */
struct prices_row {
    struct proto_price price;
    uint32_t from;
    uint16_t provider;
    uint8_t rank;
    uint8_t derived; /* points that the catalogue does not give */
    bool rounded_up; /* its points did not fit, so some calls have a higher price */
};
struct prices_skip {
    char *name;
    const char *reason; /* static */
    bool per_million;   /* its price for one token can only be one for a million */
};
enum prices_note_kind {
    PRICES_UNMETERED, /* the price of a unit or a service tier that Holdfast does not meter */
    PRICES_NOT_KNOWN,
};
/* A member of the catalogue that is not read, and how often it occurs. */
struct prices_note {
    enum prices_note_kind kind;
    char *key;
    uint32_t count;
};

struct prices {
    enum prices_format format;
    char at[PRICES_AT_MAX]; /* "YYYY-MM-DD" or "YYYY-MM-DDTHH:MM:SSZ": the time of dated prices */
    uint32_t entries;       /* models in the catalogue */
    struct prices_row *rows;
    uint32_t n_rows, cap_rows;
    struct prices_skip *skips;
    uint32_t n_skips, cap_skips;
    struct prices_note notes[PRICES_NOTES_MAX];
    uint32_t n_notes, notes_left_out;
    uint32_t n_twice;       /* names that a map or a table has again with other prices */
    const char *twice;      /* the first of them */
    uint32_t n_bad_limits;  /* limits of tokens that are no numbers, and are left out */
    const char *bad_limit;  /* the key of the first of them */
    char bad_limit_model[PROTO_NAME_MAX + 1];
    struct yyjson_doc *doc; /* of a catalogue in JSON */
};

/* Reads a catalogue of any format. at: as above; if it is a date alone, the highest of the
 * prices of that day counts. After a failure p needs no close. -EINVAL: not JSON, an unknown format,
 * prices in the wrong unit or a wrong `at`; -EFBIG, -ENOMEM. `error` says why. */
__attribute__((warn_unused_result)) int prices_open(struct prices *p, const void *text, size_t n,
                                                    const char *at, char error[PRICES_ERROR_MAX]);
/* The same from a file. Also the errno of reading it. */
__attribute__((warn_unused_result)) int prices_load(struct prices *p, const char *path,
                                                    const char *at, char error[PRICES_ERROR_MAX]);
/* The table that is built in. p->at is its date. -ENOMEM. */
__attribute__((warn_unused_result)) int prices_built_in(struct prices *p,
                                                        char error[PRICES_ERROR_MAX]);
void prices_close(struct prices *p);

/* The row with exactly that name; NULL: none. */
const struct proto_price *prices_find(const struct prices *p, struct proto_str model);
/* Whether p has a row with the same name, prices and limits. */
bool prices_has_row(const struct prices *p, const struct proto_price *row);
/* Splits PROVIDER/MODEL, and returns MODEL. *provider is empty if the name has no slash. */
struct proto_str prices_split(struct proto_str name, struct proto_str *provider);
/* Whether the name ends with `:free`, as those of OpenRouter's free models do. */
bool prices_is_named_free(struct proto_str name);
const char *prices_format_name(enum prices_format format);
/* What the ledger finds for a call of just more than `above` input units. Negative: nothing. */
int64_t prices_at(const struct proto_price *price, unsigned class, unsigned unit, uint32_t above);
static inline bool prices_is_token(unsigned unit)
{
    return proto_unit_is_input(unit) || proto_unit_is_output(unit);
}
bool prices_same_points(const struct proto_price *a, const struct proto_price *b);

#endif
