/* SPDX-License-Identifier: Apache-2.0
 * holdfastctl price set: reads prices as providers print them, and says what looks wrong.
 */
#include "tools/ctl/price/price.h"

#include "proto/admin/price.h"

#include <errno.h>
#include <stdio.h>

/* ---- the command line ---- */

/* o->min is the unit. */
static bool price_type(const struct args_option *o, const char *text, int64_t *price,
                       char expected[ARGS_EXPECTED_MAX])
{
    const char *what = prices_pieces((unsigned)o->min)  ? "dollars for one, from 0 to 9"
                       : o->min == PROTO_UNIT_character ? "dollars per million characters"
                                                        : "dollars per million tokens";
    (void)snprintf(expected, ARGS_EXPECTED_MAX, "%s, such as 0.15%s", what,
                   strchr(text, ',')     ? " (with a point, and no comma)"
                   : strstr(text, "sh.") ? " (a shell has replaced $0: leave out the $)"
                                         : "");
    return prices_read_typed(proto_str_of(text), (unsigned)o->min, price);
}

#define UNIT(unit) "DOLLARS", .type = price_type, .min = PROTO_UNIT_##unit

static const struct args_option options[] = {
    {"input", UNIT(input), .help = "price per million input tokens"},
    {"output", UNIT(output), .help = "price per million output tokens"},
    {"cache-read", UNIT(cache_read), .help = "price per million cached input tokens"},
    {"cached-input", UNIT(cache_read), .help = "alias for --cache-read"},
    {"cache-write", UNIT(cache_write), .help = "price per million tokens written to the cache"},
    {"cache-write-1h", UNIT(cache_write_1h),
     .help = "price per million tokens written to the one-hour cache"},
    {"reasoning", UNIT(reasoning), .help = "price per million reasoning tokens"},
    {"audio-input", UNIT(audio_input), .help = "price per million audio input tokens"},
    {"audio-output", UNIT(audio_output), .help = "price per million audio output tokens"},
    {"audio-cache-read", UNIT(audio_cache_read), .help = "price per million cached audio tokens"},
    {"image-input", UNIT(image_input), .help = "price per million image input tokens"},
    {"image-output", UNIT(image_output), .help = "price per million image output tokens"},
    {"characters", UNIT(character), .help = "price per million characters of speech"},
    {"per-request", UNIT(request), .help = "price per request"},
    {"per-search", UNIT(web_search), .help = "price per web search"},
    {"per-image", UNIT(image), .help = "price per image"},
    {"per-second", UNIT(second), .help = "price per second"},
    {"like", "OLD", .help = "first copy all prices and limits from this model",
     ARGS_TEXT(1, PROTO_NAME_MAX)},
    {"max-input", "TOKENS", .help = "the model's input limit", ARGS_NUMBER(1, UINT32_MAX)},
    {"max-output", "TOKENS", .help = "the model's output limit", ARGS_NUMBER(1, UINT32_MAX)},
    {"class", "standard|priority|flex|batch", .help = "the service class of these prices",
     ARGS_WORD, .preset = "standard"},
    {"above", "TOKENS", .help = "apply these prices to calls with more input tokens than this",
     ARGS_NUMBER(1, UINT32_MAX)},
    {"source", "TEXT", .help = "a name for this version (default:\t\"set MODEL\")",
     ARGS_TEXT(1, PROTO_NAME_MAX)},
    {PRICE_DRY_RUN},
    {0}};

struct setting {
    const struct args *a;
    struct prices_edit edit;
    char model[PROTO_NAME_MAX + 1];
    struct proto_str like; /* p is NULL without --like */
};

static int read_model(struct ctl *c, struct setting *s)
{
    const struct proto_str name = proto_plain_trim(proto_str_of(s->a->operand));
    if (name.n == 0 || name.n > PROTO_NAME_MAX || !proto_utf8_clean(name))
        return ctl_fail(c, CTL_USAGE, "usage",
                        "MODEL: expected 1 to %d bytes of UTF-8 without control characters",
                        PROTO_NAME_MAX);
    (void)snprintf(s->model, sizeof s->model, "%.*s", (int)name.n, name.p);
    s->edit.model = proto_str_of(s->model);
    return CTL_OK;
}

static int read_edit(struct ctl *c, const struct args *a, struct prices_edit *e)
{
    bool any = false;
    for (unsigned u = 0; u < PROTO_UNIT_COUNT; u++)
        e->price[u] = -1;
    for (const struct args_option *o = options; o->type == price_type; o++) {
        if (!args_given(a, o->name))
            continue;
        if (e->price[o->min] >= 0)
            return ctl_fail(c, CTL_USAGE, "usage", "--%s and --%s exclude each other", o[-1].name,
                            o->name);
        e->price[o->min] = args_number(a, o->name);
        any = true;
    }
    e->max_input = (uint32_t)args_number(a, "max-input");
    e->max_output = (uint32_t)args_number(a, "max-output");
    e->above = (uint32_t)args_number(a, "above");
    for (unsigned k = 0; k < PROTO_CLASS_COUNT; k++)
        if (strcmp(args_text(a, "class"), admin_class_name(k)) == 0)
            e->class = (uint8_t)k;
    if (!any && e->max_input == 0 && e->max_output == 0 && !args_given(a, "like"))
        return ctl_fail(c, CTL_USAGE, "usage", "give a price, such as --input 0.15 --output 0.60");
    return CTL_OK;
}

/* ---- the change ---- */

/* What a new model lacks; NULL: nothing. A unit without a price would be free of charge. */
static const char *lacking(const struct setting *s, const struct proto_price *row)
{
    static const char *const advice[] = {
        [PRICES_LACKS_INPUT] = "give --input, too; 0 if its input is free of charge",
        [PRICES_LACKS_OUTPUT] = "give --output, too; 0 if its output is free of charge",
        [PRICES_LACKS_BOTH] = "give --input and --output"};
    if (s->edit.class != PROTO_CLASS_standard || s->edit.above > 0)
        return "set its usual prices first, without --class and --above";
    return advice[prices_lacking(row)];
}

static int copy_like(struct ctl *c, const struct setting *s, struct price_change *change)
{
    const struct proto_price *like = prices_find(&change->old, s->like);
    const char *typed = args_text(s->a, "like");
    if (!like) {
        const char *similar = prices_in_other_case(&change->old, typed);
        if (similar)
            return ctl_fail(c, CTL_USAGE, "catalogue",
                            "--like %s: the catalogue has %s, and letter case counts", typed,
                            similar);
        return ctl_fail(c, CTL_USAGE, "catalogue",
                        "--like %s: the catalogue has no such model. 'holdfastctl price list "
                        "--match TEXT' finds its name",
                        typed);
    }
    const int rv = prices_copy(&change->next, s->edit.model, &change->old, like);
    if (rv == -ENAMETOOLONG)
        return ctl_fail(c, CTL_USAGE, "usage",
                        "MODEL: with the options of %s, the name is longer than %d bytes", typed,
                        PROTO_NAME_MAX);
    return price_edited(c, rv);
}

static int make_set(struct ctl *c, struct price_change *change)
{
    const struct setting *s = change->ctx;
    int rv = s->like.p ? copy_like(c, s, change) : CTL_OK;
    if (rv == CTL_OK)
        rv = price_edited(c, prices_set(&change->next, &s->edit));
    if (rv != CTL_OK || s->like.p || prices_find(&change->old, s->edit.model))
        return rv;
    const char *why = lacking(s, prices_find(&change->next, s->edit.model));
    const char *similar = prices_in_other_case(&change->old, s->model);
    if (why && similar)
        return ctl_fail(c, CTL_USAGE, "catalogue",
                        "the catalogue has %s, and letter case counts. %s would be a new model: %s",
                        similar, s->model, why);
    return why ? ctl_fail(c, CTL_USAGE, "catalogue", "%s is a new model: %s", s->model, why)
               : CTL_OK;
}

/* ---- what looks wrong ---- */

static void advise_value(struct ctl *c, const struct setting *s, const struct args_option *o,
                         const struct proto_price *row)
{
    const unsigned unit = (unsigned)o->min;
    const int64_t price = s->edit.price[unit];
    const int64_t stored = prices_at(row, s->edit.class, unit, s->edit.above);
    const char *typed = args_text(s->a, o->name);
    char text[ADMIN_PRICE_TEXT_MAX];
    if (typed[0] == '.')
        price_warn(c, "--%s %s is less than a dollar. A shell turns $2%s into that", o->name, typed,
                   typed);
    if (prices_pieces(unit))
        return;
    if (price > 0 && price < PRICES_TOO_CHEAP)
        price_warn(c,
                   "--%s %s looks like the price of one token, but the unit is a million tokens. "
                   "Did you mean %s?",
                   o->name, typed, admin_price_print(price * 1000000, text));
    else if (price > PRICES_TOO_DEAR)
        price_warn(c, "--%s %s is more than any known model costs for a million tokens", o->name,
                   typed);
    if (stored != price)
        price_warn(
            c, "--%s %s is not plausible, so the price is $%s: see docs/providers/catalogues.md",
            o->name, typed, admin_price_print(stored, text));
}

/* A provider that changes the input or the output usually changes these, too. */
static void advise_kept(struct ctl *c, const struct prices_edit *e, const struct proto_price *old,
                        const struct proto_price *row)
{
    char kept[PRICE_NOTE_MAX / 2], one[2 * ADMIN_PRICE_TEXT_MAX], text[ADMIN_PRICE_TEXT_MAX];
    struct proto_text t = proto_text_over(kept, sizeof kept);
    uint32_t n = 0;
    for (const struct proto_point *p = row->points.e; p < row->points.e + row->points.n; p++) {
        const unsigned side = proto_unit_is_input(p->unit)    ? PROTO_UNIT_input
                              : proto_unit_is_output(p->unit) ? PROTO_UNIT_output
                                                              : p->unit;
        const bool left_out = p->class == e->class && p->above == e->above && e->price[p->unit] < 0;
        const bool stays = p->price == prices_at(old, e->class, p->unit, e->above);
        const bool side_changes =
            prices_at(old, e->class, side, e->above) != prices_at(row, e->class, side, e->above);
        if (!left_out || !stays || !side_changes)
            continue;
        (void)snprintf(one, sizeof one, "%s $%s", proto_unit_name(p->unit),
                       admin_price_print(p->price, text));
        price_add_name(&t, one, n++, PROTO_UNIT_COUNT);
    }
    if (n > 0)
        price_notice(c, "these prices were not given, and stay: %s", kept);
}

static void advise_set(struct ctl *c, const struct price_change *change)
{
    const struct setting *s = change->ctx;
    const struct proto_price *old = prices_find(&change->old, s->like.p ? s->like : s->edit.model);
    const struct proto_price *row = prices_find(&change->next, s->edit.model);
    for (const struct args_option *o = options; o->type == price_type; o++)
        if (args_given(s->a, o->name))
            advise_value(c, s, o, row);
    if (old)
        advise_kept(c, &s->edit, old, row);
    if (s->edit.price[PROTO_UNIT_input] == 0 && s->edit.price[PROTO_UNIT_output] <= 0)
        price_notice(c, "no budget limits tokens that cost $0; a limit of calls or tokens does");
    if (strchr(s->model, '*'))
        price_warn(c, "* is no pattern here: only a model named %s gets this price", s->model);
    price_warn_if_beaten(c, s->model);
}

static int set_by_url(struct ctl *c, const struct setting *s)
{
    const struct args *a = s->a;
    const bool is_usual = s->edit.class == PROTO_CLASS_standard && s->edit.above == 0;
    if (!is_usual || args_given(a, "like") || args_given(a, "source"))
        return ctl_fail(c, CTL_USAGE, "usage",
                        "the admin API (--url) has no --like, --class, --above or --source");
    yyjson_mut_val *body = yyjson_mut_obj(c->doc);
    out_text(c, body, "model", s->model);
    for (const struct args_option *o = options; o->type == price_type; o++)
        if (args_given(a, o->name))
            out_text(c, body, proto_unit_name((unsigned)o->min), args_text(a, o->name));
    if (s->edit.max_input > 0)
        out_uint(c, body, "max_input", s->edit.max_input);
    if (s->edit.max_output > 0)
        out_uint(c, body, "max_output", s->edit.max_output);
    return price_remote(c, a, body);
}

static int set(void *ctx, const struct args *a)
{
    struct ctl *c = ctx;
    struct setting s = {.a = a};
    struct price_change change = {
        .kind = PRICE_EDIT, .make = make_set, .advise = advise_set, .ctx = &s};
    int rv = read_model(c, &s);
    if (rv == CTL_OK)
        rv = read_edit(c, a, &s.edit);
    if (rv != CTL_OK)
        return rv;
    if (c->url)
        return set_by_url(c, &s);
    if (args_given(a, "like"))
        s.like = proto_plain_trim(proto_str_of(args_text(a, "like")));
    if (args_given(a, "source"))
        price_name_by_hand(&change, PRICE_SET, args_text(a, "source"));
    else
        (void)snprintf(change.source, sizeof change.source, PRICE_SET "%s", s.model);
    out_text(c, c->out, "model", s.model);
    return price_change(c, a, &change);
}

const struct args_command cmd_price_set = {
    .name = "set",
    .summary = "Adds a model or changes its prices. Prices are per million tokens.",
    .run = set,
    .options = options,
    .operand = "MODEL",
    .notes =
        "Omitted prices are unchanged, unless they are derived. Prices for long inputs, service "
        "classes and MODEL@OPTION rows are scaled by the same factor. A new model requires --input "
        "and --output, or --like. With --url, the command requires the edit token.",
    .example = "holdfastctl price set my-model --input 0.15 --output 0.60"};
