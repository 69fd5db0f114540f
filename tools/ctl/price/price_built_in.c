/* SPDX-License-Identifier: Apache-2.0
 * The built-in table of prices as a version of the ledger. The version's source has its date.
 */
#include "tools/ctl/price/price.h"

#include <stdio.h>
#include <time.h>

enum { DAY_S = 86400, SECOND_US = 1000000 };

int price_built_in_open(struct ctl *c, struct prices *table, struct price_change *change)
{
    char why[PRICES_ERROR_MAX];
    if (prices_built_in(table, why))
        return ctl_fail(c, CTL_USAGE, "catalogue", "the built-in prices: %s", why);
    (void)snprintf(change->source, sizeof change->source, PRICE_BUILT_IN "%s", table->at);
    return CTL_OK;
}

void price_built_in_age(struct ctl *c, const char *date)
{
    int64_t us = 0;
    if (!args_date_parse(date, &us))
        return;
    const int64_t days = (time(NULL) - us / SECOND_US) / DAY_S;
    if (days > PRICE_OLD_DAYS)
        price_notice(c,
                     "the built-in prices are %lld days old: 'holdfastctl price update' gets "
                     "today's",
                     (long long)days);
}

/* Whether the rows are those of this program's table, or more. */
static bool has_table(struct ctl *c, yyjson_mut_val *rows, const struct prices *table)
{
    uint32_t same = 0;
    JSON_EACH (row, rows) {
        const char *name = yyjson_mut_get_str(yyjson_mut_obj_get(row, "model"));
        const struct proto_price *own = name ? prices_find(table, proto_str_of(name)) : NULL;
        if (!own)
            continue;
        yyjson_mut_val *written = yyjson_mut_obj(c->doc);
        admin_price_write(c->doc, written, own);
        same += yyjson_mut_equals(yyjson_mut_obj_get(written, "points"),
                                  yyjson_mut_obj_get(row, "points"));
    }
    return same == table->n_rows;
}

/* The rows were read without a token, so this needs a connection of its own. */
static bool read_history(struct ctl *c, struct price_history *h)
{
    struct ctl own = {
        .config = c->config, .token_file = c->token_file, .timeout_ms = PRICE_PATIENCE_MS};
    own.doc = c->doc;
    own.out = yyjson_mut_obj(c->doc);
    const bool read = !c->url && price_history_read(&own, h) == CTL_OK;
    ctl_close(&own);
    return read;
}

/* Without the operator's token, only the table of this program can be recognised. */
void price_built_in_tell(struct ctl *c, yyjson_mut_val *rows)
{
    char why[PRICES_ERROR_MAX];
    struct price_history h = {0};
    struct prices table = {0};
    const char *date = NULL;
    if (read_history(c, &h))
        date = price_history_built_in(&h);
    else if (prices_built_in(&table, why) == 0 && has_table(c, rows, &table))
        date = table.at;
    if (date) {
        out_text(c, c->out, "built_in", date);
        price_built_in_age(c, date);
    }
    prices_close(&table);
    price_history_close(&h);
}
