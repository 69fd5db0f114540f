/* SPDX-License-Identifier: Apache-2.0 */
#include "proto/prices/change.h"

#include "proto/base/random.h"
#include "proto/prices/import.h"
#include "proto/rules/money.h"
#include "proto/text/plain.h"
#include "proto/text/text.h"

#include <fnmatch.h>
#include <stdio.h>
#include <strings.h>

/* ---- typed prices ---- */

const char *prices_pieces(unsigned unit)
{
    static const char *const plurals[PROTO_UNIT_COUNT] = {[PROTO_UNIT_request] = "requests",
                                                          [PROTO_UNIT_web_search] = "searches",
                                                          [PROTO_UNIT_image] = "images",
                                                          [PROTO_UNIT_second] = "seconds"};
    return plurals[unit];
}

/* What may follow the number of a price per million, as in "$3 / MTok". Without its spaces. */
static bool means_per_million(const char *rest)
{
    return fnmatch("@(/|per)@(mtok|@(m|1m|million)?(tokens))", rest, FNM_EXTMATCH) == 0;
}

bool prices_read_typed(struct proto_str typed, unsigned unit, int64_t *price)
{
    char plain[PROTO_PLAIN_MAX], number[PROTO_PLAIN_MAX + 1], rest[PROTO_PLAIN_MAX];
    const char *text = proto_plain(typed, plain);
    size_t left = 0;
    text += text[0] == '$';
    text += text[0] == ' ';
    const size_t n = strspn(text, "0123456789.e+-");
    (void)snprintf(number, sizeof number, "%s%.*s", text[0] == '.' ? "0" : "", (int)n, text);
    for (text += n; *text; text++)
        if (*text != ' ')
            rest[left++] = *text;
    rest[left] = '\0';
    const bool piece = prices_pieces(unit) != NULL;
    const int shift = piece ? PRICES_SHIFT_UNIT : PRICES_SHIFT_MEGA;
    return (left == 0 || strcmp(rest, "$") == 0 || (!piece && means_per_million(rest))) &&
           proto_decimal_scale(proto_str_of(number), shift, price) == 0;
}

/* ---- new models ---- */

static bool has_price(const struct proto_price *row, unsigned unit)
{
    return row && prices_at(row, PROTO_CLASS_standard, unit, 0) >= 0;
}

enum prices_lack prices_lacking(const struct proto_price *row)
{
    const bool input = has_price(row, PROTO_UNIT_input), output = has_price(row, PROTO_UNIT_output);
    if (input && !output && !strcasestr(row->model.p, "embed") &&
        !strcasestr(row->model.p, "rerank"))
        return PRICES_LACKS_OUTPUT;
    if (output && !input)
        return PRICES_LACKS_INPUT;
    if (input || has_price(row, PROTO_UNIT_request) || has_price(row, PROTO_UNIT_image) ||
        has_price(row, PROTO_UNIT_second) || has_price(row, PROTO_UNIT_character))
        return PRICES_COMPLETE;
    return PRICES_LACKS_BOTH;
}

const char *prices_in_other_case(const struct prices *p, const char *model)
{
    for (uint32_t i = 0; i < p->n_rows; i++)
        if (strcasecmp(p->rows[i].price.model.p, model) == 0)
            return p->rows[i].price.model.p;
    return NULL;
}

/* ---- commands ---- */

/* At most `most` bytes of the text, without half a character. */
static int cut(const char *text, size_t most)
{
    size_t n = strnlen(text, most);
    while (n > 0 && ((unsigned char)text[n] & 0xc0) == 0x80)
        n--;
    return (int)n;
}

void prices_name_source(const char *source, bool unique, char name[PROTO_NAME_MAX + 1])
{
    uint32_t tag;
    base_random(&tag, sizeof tag);
    if (unique)
        (void)snprintf(name, PROTO_NAME_MAX + 1, "%.*s #%08x",
                       cut(source, PROTO_NAME_MAX - PRICE_TAG_BYTES), source, (unsigned)tag);
    else
        (void)snprintf(name, PROTO_NAME_MAX + 1, "%.*s", cut(source, PROTO_NAME_MAX), source);
}

void prices_next_part(const struct prices *p, struct proto_price_import *part,
                      uint8_t buffer[PROTO_ROWS_MAX])
{
    struct proto_writer w = proto_writer_over(buffer, PROTO_ROWS_MAX);
    if (part->first == 0)
        part->first = 1; /* The ledger counts rows from 1. */
    part->first += part->count;
    uint32_t next = part->first - 1;
    for (part->count = 0; next < p->n_rows; next++, part->count++) {
        struct proto_writer longer = w;
        proto_price_put(&longer, &p->rows[next].price);
        if (longer.full)
            break;
        w = longer;
    }
    part->last = next == p->n_rows;
    part->rows = (struct proto_str){(const char *)buffer, (uint32_t)w.n};
}
