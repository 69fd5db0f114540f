/* SPDX-License-Identifier: Apache-2.0
 * A dump of LiteLLM's database: the JSON of its list routes, or CSV from its PostgreSQL tables. The
 * members or columns of a row tell which table it is from. No ledger and no file is touched here.
 *
 * A value that cannot be read is an error for the whole dump, because it may be a restriction.
 * Errors never quote a value: a dump may hold a key in clear text.
 */
#ifndef HOLDFAST_TOOLS_CTL_LITELLM_DUMP_H
#define HOLDFAST_TOOLS_CTL_LITELLM_DUMP_H

#include "tools/ctl/litellm/tree.h"

enum { DUMP_FILE_MAX = 256 * 1024 * 1024, DUMP_COLUMNS_MAX = 128, DUMP_NONE = -1 };
/* Higher amounts become this one: a billion dollars. */
#define DUMP_NANOS_MAX INT64_C(1000000000000000000)

enum dump_table {
    DUMP_KEY,
    DUMP_TEAM,
    DUMP_BUDGET,
    DUMP_CUSTOMER,
    DUMP_USER,
    DUMP_MEMBERSHIP, /* its id is "TEAM USER" */
    DUMP_ORGANIZATION,
    DUMP_TAG,
    DUMP_PROJECT,
    DUMP_TABLES
};

/* Numbers are DUMP_NONE if the row has none. Dollars are rounded up to whole nano-dollars. */
struct dump_limits {
    int64_t max_nanos, soft_nanos, rpm, tpm, parallel;
    const char *duration;     /* NULL: the budget never begins again */
    int64_t reset_us;         /* when `spend` goes back to zero; 0: not known */
    yyjson_mut_val *by_model; /* model_max_budget */
};

/* Texts are NULL if they are missing or empty. */
struct dump_row {
    enum dump_table table;
    size_t order;           /* in which it was read */
    const char *id, *alias; /* a key's id is its hash, as 64 small hex digits */
    const char *team, *user, *budget, *organization;
    struct dump_limits limits;
    int64_t spend_nanos, expires_us; /* 0: never */
    bool blocked;
    yyjson_mut_val *models;   /* an array of texts; empty: all */
    yyjson_mut_val *metadata; /* an object, as JSON has it */
    yyjson_mut_val *all;      /* every member */
};

struct dump {
    yyjson_mut_doc *doc;
    struct dump_row *rows;
    size_t n, cap;
    bool has[DUMP_TABLES];      /* a file had that table, perhaps without a row */
    int64_t total[DUMP_TABLES]; /* how many rows LiteLLM has said there are; 0: it has not */
    char error[TREE_ERROR];
};

/* Adds the rows of a file. False: see d->error. */
bool dump_read(struct dump *d, const char *text);
/* Sorts the rows by table and id. Of two with the same id, the later one stays. False: pages of a
 * list are missing. */
bool dump_finish(struct dump *d);
void dump_close(struct dump *d);
/* After dump_finish. NULL: there is none, or id is NULL. */
const struct dump_row *dump_find(const struct dump *d, enum dump_table table, const char *id);
const char *dump_table_name(enum dump_table table); /* "key" */

/* A route has given this budget inside another row, and without an id. So the id is made up. */
static inline bool dump_is_own_budget(const char *id)
{
    return id && id[0] == '\n';
}

/* Dollars as JSON writes them. A negative amount is 0. */
bool dump_dollars(const char *text, int64_t *nanos);

/* An entry of model_max_budget. */
struct dump_model_budget {
    int64_t nanos; /* DUMP_NONE: it has none */
    const char *duration;
    bool limits_rate; /* it has rpm_limit or tpm_limit, too */
};
/* False: it cannot be read. */
bool dump_model_budget(yyjson_mut_val *entry, struct dump_model_budget *out);

/* ---- for the readers ---- */
/* DUMP_TABLES: these are not the members of a known table. */
enum dump_table dump_table_of(yyjson_mut_val *row);
/* The first column that the table needs and the row lacks; NULL: none. */
const char *dump_lacks(enum dump_table table, yyjson_mut_val *row);
/* where: "line 7". mark: the decimal mark; 0: not known. */
bool dump_add(struct dump *d, enum dump_table table, yyjson_mut_val *row, const char *where,
              char mark);
bool dump_fail(struct dump *d, const char *format, ...) __attribute__((format(printf, 2, 3)));
bool dump_read_csv(struct dump *d, const char *text);

#endif
