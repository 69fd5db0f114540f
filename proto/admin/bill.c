/* SPDX-License-Identifier: Apache-2.0 */
#include "proto/admin/bill.h"

#include "proto/admin/price.h"
#include "proto/message/bill.h"
#include "proto/rules/price.h"
#include "proto/text/printed.h"

#include <inttypes.h>

enum {
    SENTENCES_MAX = 512,
    PRICE_PLACES = 18,  /* A price is in nano-dollars per 10^9 units. */
    MILLION_PLACES = 6, /* of a factor, and of the units that a token's price is quoted for */
    PERCENT_PLACES = 4, /* of a rate in millionths */
};

const struct admin_field admin_bill_fields[] = {{.name = "basis", .kind = ADMIN_NAMED},
                                                {.name = "price_row", .kind = ADMIN_TEXT},
                                                {.name = "price_version", .kind = ADMIN_NUMBER},
                                                {.name = "class", .kind = ADMIN_TEXT},
                                                {.name = "factor", .kind = ADMIN_TEXT},
                                                {.name = "note", .kind = ADMIN_TEXT},
                                                {0}};
const struct admin_field admin_bill_line_fields[] = {
    {.name = "item", .kind = ADMIN_TEXT},    {.name = "text", .kind = ADMIN_TEXT},
    {.name = "amount", .kind = ADMIN_MONEY}, {.name = "quantity", .kind = ADMIN_NUMBER},
    {.name = "price", .kind = ADMIN_TEXT},   {.name = "per", .kind = ADMIN_NUMBER},
    {.name = "above", .kind = ADMIN_NUMBER}, {0}};

static const struct unit {
    const char *words;
    bool by_million;
} units[PROTO_UNIT_COUNT] = {
    [PROTO_UNIT_input] = {"input tokens", true},
    [PROTO_UNIT_output] = {"output tokens", true},
    [PROTO_UNIT_cache_read] = {"cached tokens", true},
    [PROTO_UNIT_cache_write] = {"cache write tokens", true},
    [PROTO_UNIT_cache_write_1h] = {"1-hour cache write tokens", true},
    [PROTO_UNIT_audio_input] = {"audio input tokens", true},
    [PROTO_UNIT_audio_output] = {"audio output tokens", true},
    [PROTO_UNIT_audio_cache_read] = {"cached audio tokens", true},
    [PROTO_UNIT_image_input] = {"image input tokens", true},
    [PROTO_UNIT_image_output] = {"image output tokens", true},
    [PROTO_UNIT_reasoning] = {"reasoning tokens", true},
    [PROTO_UNIT_request] = {"requests", false},
    [PROTO_UNIT_web_search] = {"web searches", false},
    [PROTO_UNIT_image] = {"images", false},
    [PROTO_UNIT_second] = {"seconds", false},
    [PROTO_UNIT_character] = {"characters", true},
};

/* `item` and `rest` describe the part of the cost that is in no unit's line. */
static const struct basis {
    const char *name, *item, *rest;
} bases[PROTO_BASIS_COUNT] = {
    [PROTO_BASIS_HOLD] = {"hold", "hold", "the whole hold, because the cost is not known"},
    [PROTO_BASIS_UNITS] = {"units", "capped", "not charged, because it exceeds the hold"},
    [PROTO_BASIS_REPORTED] = {"reported", "reported",
                              "the cost that the provider or tool reported"},
    [PROTO_BASIS_BATCH] = {"batch", "batch_rest", "batch lines without a report, and rounding"},
    [PROTO_BASIS_BY_HAND] = {"by_hand", "by_hand", "the cost that an administrator entered"},
};

/* The lists that are being written. */
struct sheet {
    yyjson_mut_doc *doc;
    yyjson_mut_val *bill, *lines;
};

/* ---- numbers ---- */

/* Returns value / 10^places exactly, with at least `least` decimals. */
static struct proto_printed decimal(int64_t value, int places, int least)
{
    struct proto_printed out;
    int64_t one = 1;
    for (int i = 0; i < places; i++)
        one *= 10;
    int n = snprintf(out.text, sizeof out.text, "%" PRId64 ".%0*" PRId64, value / one, places,
                     value % one);
    for (; places > least && out.text[n - 1] == '0'; places--)
        n--;
    if (places == 0)
        n--;
    out.text[n] = '\0';
    return out;
}

static int64_t minus(int64_t a, int64_t b)
{
    return (int64_t)((uint64_t)a - (uint64_t)b);
}

/* ---- lines ---- */

static yyjson_mut_val *add_line(const struct sheet *s, const char *item, const char *text,
                                int64_t amount)
{
    yyjson_mut_val *line = yyjson_mut_arr_add_obj(s->doc, s->lines);
    yyjson_mut_obj_add_str(s->doc, line, "item", item);
    yyjson_mut_obj_add_strcpy(s->doc, line, "text", text);
    admin_put_money(s->doc, line, "amount", amount);
    return line;
}

static void add_amount(const struct sheet *s, const char *item, const char *text, int64_t amount)
{
    if (amount != 0)
        (void)add_line(s, item, text, amount);
}

static void add_unit(const struct sheet *s, const struct proto_bill_line *l, int64_t amount)
{
    const struct unit *unit = &units[l->unit];
    const int places = PRICE_PLACES - (unit->by_million ? MILLION_PLACES : 0);
    const struct proto_printed price = decimal(l->price, places, 2);
    char text[SENTENCES_MAX];
    struct proto_text t = proto_text_over(text, sizeof text);
    proto_text_printf(&t, "%s: %" PRId64 " x $%s", unit->words, l->n, price.text);
    if (unit->by_million)
        proto_text_put(&t, " per million");
    if (l->above != 0)
        proto_text_printf(&t, " (the price above %" PRIu32 " input tokens)", l->above);
    yyjson_mut_val *line = add_line(s, proto_unit_name(l->unit), text, amount);
    yyjson_mut_obj_add_sint(s->doc, line, "quantity", l->n);
    yyjson_mut_obj_add_strcpy(s->doc, line, "price", price.text);
    yyjson_mut_obj_add_uint(s->doc, line, "per", unit->by_million ? 1000000 : 1);
    yyjson_mut_obj_add_uint(s->doc, line, "above", l->above);
}

/* The ledger rounds a call's cost once. So a line has what it adds to the rounded sum. Returns that
 * sum. */
static int64_t add_units(const struct sheet *s, const struct proto_bill *bill)
{
    struct proto_price_sum sum = {0};
    int64_t before = 0, after = 0;
    for (const struct proto_bill_line *l = bill->lines.e; l < bill->lines.e + bill->lines.n; l++) {
        if (l->unit >= PROTO_UNIT_COUNT || proto_price_add(&sum, l->n, l->price, &after) != 0)
            break;
        add_unit(s, l, after - before);
        before = after;
    }
    return before;
}

/* A correction has only the difference to the earlier fee, which no rate explains. */
static void add_fee(const struct sheet *s, const struct proto_call_row *row, uint32_t fee_ppm)
{
    char text[SENTENCES_MAX] = "fee";
    int64_t whole;
    if (proto_fee(row->cost, fee_ppm, &whole) == 0 && whole == row->fee)
        (void)snprintf(text, sizeof text, "fee of %s%%", decimal(fee_ppm, PERCENT_PLACES, 0).text);
    add_amount(s, "fee", text, row->fee);
}

/* ---- the whole ---- */

static void add_prices(const struct sheet *s, const struct proto_call_row *row,
                       const struct proto_bill *bill)
{
    const struct proto_printed factor =
        decimal(bill->factor_ppm != 0 ? bill->factor_ppm : PROTO_FACTOR_ONE, MILLION_PLACES, 0);
    const char *class = admin_class_name(bill->class);
    admin_put_text(s->doc, s->bill, "price_row", bill->row);
    yyjson_mut_obj_add_uint(s->doc, s->bill, "price_version", bill->version);
    yyjson_mut_obj_add_str(s->doc, s->bill, "class", class);
    yyjson_mut_obj_add_strcpy(s->doc, s->bill, "factor", factor.text);
    char text[SENTENCES_MAX];
    struct proto_text t = proto_text_over(text, sizeof text);
    proto_text_printf(&t, "These are the %s prices of '%.*s' in price version %" PRIu64, class,
                      (int)bill->row.n, bill->row.p, bill->version);
    if (bill->factor_ppm != 0 && bill->factor_ppm != PROTO_FACTOR_ONE)
        proto_text_printf(&t, ", multiplied by %s", factor.text);
    proto_text_put(&t, ".");
    if (row->estimated && bill->basis == PROTO_BASIS_UNITS)
        proto_text_put(&t, " Holdfast has estimated the quantities that were not reported.");
    if (bill->has_others)
        proto_text_put(&t, " The tokens include the cost of other models that ran in this call.");
    yyjson_mut_obj_add_strcpy(s->doc, s->bill, "note", text);
}

static void add_cost(const struct sheet *s, const struct proto_call_row *row,
                     const struct proto_bill *bill)
{
    const struct basis *basis = &bases[bill->basis];
    yyjson_mut_obj_add_str(s->doc, s->bill, "basis", basis->name);
    if (bill->row.n > 0)
        add_prices(s, row, bill);
    const int64_t given_back = minus(0, bill->earlier);
    const int64_t rest = minus(minus(row->cost, given_back), add_units(s, bill));
    add_amount(s, basis->item, basis->rest, rest);
    add_amount(s, "earlier", "charged earlier, when the hold expired", given_back);
}

void admin_call_bill_write(yyjson_mut_doc *doc, yyjson_mut_val *to,
                           const struct proto_call_row *row)
{
    struct proto_reader in = proto_reader_over(row->bill.n > 0 ? row->bill.p : "", row->bill.n);
    struct proto_bill bill;
    const bool is_itemised = proto_bill_get(&in, &bill) && bill.basis < PROTO_BASIS_COUNT;
    if (row->cost == 0 && row->fee == 0 && (!is_itemised || bill.lines.n == 0))
        return;
    struct sheet s = {.doc = doc, .bill = yyjson_mut_obj_add_obj(doc, to, "bill")};
    s.lines = yyjson_mut_obj_add_arr(doc, s.bill, "lines");
    if (is_itemised) {
        add_cost(&s, row, &bill);
    } else {
        yyjson_mut_obj_add_null(doc, s.bill, "basis");
        add_amount(&s, "cost", row->cost < 0 ? "given back" : "cost, not itemised", row->cost);
    }
    add_amount(&s, "written_off", "written off", minus(0, row->written_off));
    add_fee(&s, row, is_itemised ? bill.fee_ppm : 0);
}
