/* SPDX-License-Identifier: Apache-2.0
 * Holdfast's own table of prices, which people write. built-in.prices is one.
 *
 *   date 2026-12-11                              optional, before the first model
 *   model NAME [NAME]...                         the lines up to the next model are for these names
 *   max_input TOKENS  max_output TOKENS
 *   [CLASS] [above TOKENS] UNIT DOLLARS [UNIT DOLLARS]...
 *   CLASS times FACTOR                           of the standard prices of tokens
 *   @OPTION times FACTOR                         the prices of tokens, as a row NAME@OPTION
 *
 * A word that begins with # begins a comment. The first fault refuses the whole table.
 */
#include "proto/prices/import.h"

#include "proto/base/format.h"
#include "proto/base/typed.h"
#include "proto/rules/money.h"
#include "proto/text/str.h"

#include <errno.h>
#include <stdio.h>

enum { OPTIONS_MAX = 16, FACTOR_DIGITS = 6, WORD_SHOWN = 64 };

static const char *const class_names[PROTO_CLASS_COUNT] = {"standard", "priority", "flex", "batch"};

struct model {
    struct proto_str names; /* the rest of its line; p is NULL before the first model */
    unsigned line;
    struct prices_row row;
    int64_t class_ppm[PROTO_CLASS_COUNT]; /* 0: it has no factor */
    struct {
        struct proto_str name; /* with its @ */
        int64_t ppm;
    } options[OPTIONS_MAX];
    unsigned n_options;
};

struct table {
    struct prices *p;
    char *error;
    unsigned line;
    struct proto_str rest; /* of that line */
    struct model model;
};

/* ---- words ---- */

/* Takes the first word from *line. Empty: there is none. */
static struct proto_str take_word(struct proto_str *line)
{
    uint32_t from = 0;
    for (size_t blank;
         from < line->n && (blank = base_typed_blank(line->p + from, line->n - from));)
        from += (uint32_t)blank;
    uint32_t to = from;
    while (to < line->n && line->p[from] != '#' && !base_typed_blank(line->p + to, line->n - to))
        to++;
    const struct proto_str word = {line->p + from, to - from};
    *line = (struct proto_str){line->p + to, line->n - to};
    return word;
}

__attribute__((format(printf, 2, 3))) static int fault(struct table *t, const char *format, ...)
{
    const int n = snprintf(t->error, PRICES_ERROR_MAX, "line %u: ", t->line);
    BASE_FORMAT(t->error + n, PRICES_ERROR_MAX - (size_t)n, format);
    return -EINVAL;
}

static int unexpected(struct table *t, const char *expected, struct proto_str word)
{
    if (word.n == 0 || word.n > WORD_SHOWN || !proto_utf8_clean(word))
        return fault(t, "expected %s", expected);
    return fault(t, "expected %s, not '%.*s'", expected, (int)word.n, word.p);
}

static int take_end(struct table *t)
{
    const struct proto_str word = take_word(&t->rest);
    return word.n > 0 ? unexpected(t, "the end of the line", word) : 0;
}

static int take_tokens(struct table *t, uint32_t *out)
{
    const struct proto_str word = take_word(&t->rest);
    int64_t n;
    if (memchr(word.p, '.', word.n) || proto_decimal_scale(word, 0, &n) || n == 0 || n > UINT32_MAX)
        return unexpected(t, "a number of tokens, such as 128000", word);
    *out = (uint32_t)n;
    return 0;
}

static int take_factor(struct table *t, int64_t *ppm)
{
    const struct proto_str word = take_word(&t->rest);
    if (*ppm != 0)
        return fault(t, "the model has this factor already");
    if (proto_decimal_scale(word, FACTOR_DIGITS, ppm) || *ppm == 0 || *ppm > PROTO_FACTOR_MAX)
        return unexpected(t, "a factor above 0 and up to 100", word);
    return take_end(t);
}

/* ---- the lines of a model ---- */

static int take_price(struct table *t, struct proto_str name, unsigned class, uint32_t above)
{
    struct proto_price *row = &t->model.row.price;
    if (proto_str_is(name, "max_input") || proto_str_is(name, "max_output"))
        return take_tokens(t, proto_str_is(name, "max_input") ? &row->max_input : &row->max_output);
    unsigned unit = 0;
    while (unit < PROTO_UNIT_COUNT && !proto_str_is(name, proto_unit_name(unit)))
        unit++;
    if (unit == PROTO_UNIT_COUNT)
        return unexpected(t, "a unit, such as input, output or cache_read", name);
    const bool million = prices_is_token(unit) || unit == PROTO_UNIT_character;
    const struct proto_str word = take_word(&t->rest);
    int64_t price;
    if (proto_decimal_scale(word, million ? PRICES_SHIFT_MEGA : PRICES_SHIFT_UNIT, &price))
        return unexpected(t, million ? "dollars per million, such as 0.15" : "dollars from 0 to 9",
                          word);
    if (prices_has_point(row, class, unit, above))
        return fault(t, "the model has this price of %s already", proto_unit_name(unit));
    return prices_point(row, class, unit, above, price) ? fault(t, PRICES_NO_ROOM) : 0;
}

static int read_prices(struct table *t, struct proto_str word)
{
    unsigned class = PROTO_CLASS_COUNT - 1;
    uint32_t above = 0;
    int rv = 0;
    while (class > PROTO_CLASS_standard && !proto_str_is(word, class_names[class]))
        class --;
    if (proto_str_is(word, class_names[class]))
        word = take_word(&t->rest);
    if (class != PROTO_CLASS_standard && proto_str_is(word, "times"))
        return take_factor(t, &t->model.class_ppm[class]);
    if (proto_str_is(word, "above")) {
        rv = take_tokens(t, &above);
        word = take_word(&t->rest);
    }
    while (rv == 0) {
        rv = take_price(t, word, class, above);
        word = take_word(&t->rest);
        if (word.n == 0)
            break;
    }
    return rv;
}

static int read_option(struct table *t, struct proto_str name)
{
    struct model *m = &t->model;
    const struct proto_str word = take_word(&t->rest);
    if (!prices_among(name, "@[a-z]*"))
        return unexpected(t, "an option, such as @fast", name);
    if (!proto_str_is(word, "times"))
        return unexpected(t, "'times' and a factor", word);
    if (m->n_options == OPTIONS_MAX)
        return fault(t, "a model has at most %d options", OPTIONS_MAX);
    m->options[m->n_options].name = name;
    return take_factor(t, &m->options[m->n_options++].ppm);
}

/* ---- the rows of a model ---- */

/* Gives `to`, in that class, the prices of `from` in from_class. A price that it has there stays. */
static int add_scaled(struct table *t, struct proto_price *to, unsigned class,
                      const struct proto_price *from, unsigned from_class, int64_t ppm)
{
    for (const struct proto_point *e = from->points.e; e < from->points.e + from->points.n; e++) {
        struct proto_point scaled;
        if (e->class != from_class || prices_has_point(to, class, e->unit, e->above) ||
            (class != from_class && !prices_is_token(e->unit)))
            continue;
        if (proto_price_scale(e, 1, prices_is_token(e->unit) ? (uint32_t)ppm : 0, &scaled))
            return fault(t, "a factor makes a price too large");
        if (prices_point(to, class, e->unit, e->above, scaled.price))
            return fault(t, PRICES_NO_ROOM);
    }
    return 0;
}

static int add_row(struct table *t, struct proto_str name, struct proto_str option,
                   const struct prices_row *row)
{
    char text[2 * PROTO_NAME_MAX];
    (void)snprintf(text, sizeof text, "%.*s%.*s", (int)name.n, name.p, (int)option.n, option.p);
    const int rv = prices_add(t->p, proto_str_of(text), row);
    return rv == 0 && t->p->n_skips > 0 ? fault(t, "%s", t->p->skips[0].reason) : rv;
}

/* A unit without a price would be free of charge. */
static int check_whole(struct table *t, struct proto_str name)
{
    const struct proto_price *row = &t->model.row.price;
    const bool input = prices_has_point(row, PROTO_CLASS_standard, PROTO_UNIT_input, 0);
    const bool output = prices_has_point(row, PROTO_CLASS_standard, PROTO_UNIT_output, 0);
    bool other = false;
    for (unsigned u = 0; u < PROTO_UNIT_COUNT; u++)
        other |= !prices_is_token(u) && u != PROTO_UNIT_web_search &&
                 prices_has_point(row, PROTO_CLASS_standard, u, 0);
    const bool draws = prices_has_point(row, PROTO_CLASS_standard, PROTO_UNIT_image_output, 0);
    const bool needs_no_output = draws || prices_among(name, "*[Ee]mbed*");
    if (input ? output || needs_no_output : other && !output)
        return 0;
    return fault(t, "the model needs a price for input and for output; 0 if it is free of charge");
}

static int add_name(struct table *t, struct proto_str name)
{
    const struct model *m = &t->model;
    struct proto_str provider;
    const struct proto_str model = prices_split(name, &provider);
    struct prices_row row = m->row;
    int rv = check_whole(t, name);
    for (unsigned class = 0; rv == 0 && class < PROTO_CLASS_COUNT; class ++)
        if (m->class_ppm[class] != 0)
            rv = add_scaled(t, &row.price, class, &m->row.price, PROTO_CLASS_standard,
                            m->class_ppm[class]);
    if (rv)
        return rv;
    prices_derive(&row, prices_family_of(provider, model));
    rv = add_row(t, name, proto_str_of(""), &row);
    for (unsigned i = 0; rv == 0 && i < m->n_options; i++) {
        struct prices_row option = m->row;
        option.price.points.n = 0;
        const unsigned classes =
            prices_option_has_classes(m->options[i].name) ? PROTO_CLASS_COUNT : 1;
        for (unsigned class = 0; rv == 0 && class < classes; class ++)
            rv = add_scaled(t, &option.price, class, &row.price, class, m->options[i].ppm);
        if (rv == 0)
            rv = add_row(t, name, m->options[i].name, &option);
    }
    t->p->entries++;
    return rv;
}

static int end_model(struct table *t)
{
    const unsigned line = t->line;
    int rv = 0;
    if (!t->model.names.p)
        return 0;
    t->line = t->model.line;
    struct proto_str name = take_word(&t->model.names);
    if (name.n == 0)
        return unexpected(t, "the model's name", name);
    for (; rv == 0 && name.n > 0; name = take_word(&t->model.names))
        rv = add_name(t, name);
    t->line = line;
    return rv;
}

/* ---- the table ---- */

static int read_date(struct table *t)
{
    const struct proto_str word = take_word(&t->rest);
    if (!prices_among(word, "2[0-9][0-9][0-9]-[01][0-9]-[0-3][0-9]"))
        return unexpected(t, "a date, such as 2026-11-22", word);
    (void)snprintf(t->p->at, sizeof t->p->at, "%.10s", word.p);
    return take_end(t);
}

static int read_line(struct table *t)
{
    const struct proto_str word = take_word(&t->rest);
    if (word.n == 0)
        return 0;
    if (proto_str_is(word, "model")) {
        const int rv = end_model(t);
        t->model =
            (struct model){.names = t->rest, .line = t->line, .row = {.from = t->line, .rank = 1}};
        return rv;
    }
    if (!t->model.names.p)
        return proto_str_is(word, "date") ? read_date(t) : unexpected(t, "'model NAME'", word);
    return word.p[0] == '@' ? read_option(t, word) : read_prices(t, word);
}

bool prices_is_table(struct proto_str text)
{
    struct proto_str word = {0};
    while (word.n == 0 && text.n > 0) {
        struct proto_str line = proto_str_take(&text, '\n');
        word = take_word(&line);
    }
    return proto_str_is(word, "date") || proto_str_is(word, "model");
}

int prices_import_table(struct prices *p, struct proto_str text, char error[PRICES_ERROR_MAX])
{
    struct table t = {.p = p, .error = error};
    int rv = 0;
    while (rv == 0 && text.n > 0) {
        t.line++;
        t.rest = proto_str_take(&text, '\n');
        rv = read_line(&t);
    }
    return rv ? rv : end_model(&t);
}
