/* SPDX-License-Identifier: Apache-2.0
 * The tables, and the order of rows.
 */
#include "tools/ctl/litellm/dump.h"

#include "proto/base/format.h"

#include <stdlib.h>

static const char *const names[DUMP_TABLES] = {
    "key", "team", "budget", "customer", "user", "membership", "organization", "tag", "project"};

const char *dump_table_name(enum dump_table table)
{
    return names[table];
}

bool dump_fail(struct dump *d, const char *format, ...)
{
    BASE_FORMAT(d->error, sizeof d->error, format);
    return false;
}

/* ---- which table ---- */

/* The first row whose members are both there decides. */
enum dump_table dump_table_of(yyjson_mut_val *row)
{
    static const struct {
        const char *one, *other;
        enum dump_table table;
    } signs[] = {{"token", "spend", DUMP_KEY},
                 {"project_id", "project_alias", DUMP_PROJECT},
                 {"tag_name", "budget_id", DUMP_TAG},
                 {"organization_id", "organization_alias", DUMP_ORGANIZATION},
                 {"user_id", "user_email", DUMP_USER},
                 {"user_id", "user_role", DUMP_USER},
                 {"team_id", "team_alias", DUMP_TEAM},
                 {"team_id", "user_id", DUMP_MEMBERSHIP},
                 {"user_id", "blocked", DUMP_CUSTOMER},
                 {"budget_id", "max_budget", DUMP_BUDGET}};
    for (size_t i = 0; i < sizeof signs / sizeof *signs; i++)
        if (yyjson_mut_obj_get(row, signs[i].one) && yyjson_mut_obj_get(row, signs[i].other))
            return signs[i].table;
    return DUMP_TABLES;
}

const char *dump_lacks(enum dump_table table, yyjson_mut_val *row)
{
#define LIMITS "max_budget", "budget_duration", "rpm_limit", "tpm_limit", "max_parallel_requests"
    static const char *const needed[DUMP_TABLES][16] = {
        [DUMP_KEY] = {LIMITS, "models", "blocked", "expires", "team_id", "user_id", "metadata",
                      "budget_id"},
        [DUMP_TEAM] = {LIMITS, "models", "blocked", "spend", "metadata"},
        [DUMP_USER] = {LIMITS, "models", "spend"},
        [DUMP_BUDGET] = {LIMITS},
        [DUMP_CUSTOMER] = {"spend", "budget_id"},
        [DUMP_MEMBERSHIP] = {"budget_id"},
        [DUMP_ORGANIZATION] = {"budget_id"}};
#undef LIMITS
    for (const char *const *column = needed[table]; *column; column++)
        if (!yyjson_mut_obj_get(row, *column))
            return *column;
    return NULL;
}

/* ---- all rows ---- */

static int by_id(const void *a, const void *b)
{
    const struct dump_row *x = a, *y = b;
    return x->table != y->table ? (int)x->table - (int)y->table : strcmp(x->id, y->id);
}

static int by_id_and_order(const void *a, const void *b)
{
    const struct dump_row *x = a, *y = b;
    const int order = by_id(a, b);
    return order != 0 ? order : (x->order > y->order) - (x->order < y->order);
}

bool dump_finish(struct dump *d)
{
    int64_t count[DUMP_TABLES] = {0};
    size_t n = 0;
    if (d->n > 0)
        qsort(d->rows, d->n, sizeof *d->rows, by_id_and_order);
    for (size_t i = 0; i < d->n; i++)
        if (i + 1 == d->n || by_id(&d->rows[i], &d->rows[i + 1]) != 0) {
            count[d->rows[i].table]++;
            d->rows[n++] = d->rows[i];
        }
    d->n = n;
    for (unsigned t = 0; t < DUMP_TABLES; t++)
        if (count[t] < d->total[t])
            return dump_fail(d, "LiteLLM has %lld %ss, but the files have %lld: a page is missing",
                             (long long)d->total[t], names[t], (long long)count[t]);
    return true;
}

const struct dump_row *dump_find(const struct dump *d, enum dump_table table, const char *id)
{
    const struct dump_row wanted = {.table = table, .id = id};
    return id && d->n > 0 ? bsearch(&wanted, d->rows, d->n, sizeof *d->rows, by_id) : NULL;
}

void dump_close(struct dump *d)
{
    free(d->rows);
}
