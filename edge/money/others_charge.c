/* SPDX-License-Identifier: Apache-2.0
 * The ledger prices a call by one row. So the bill of a call with other prices is added up here, and
 * then turned into tokens of that row: more output if it is higher, fewer tokens if it is lower.
 */
#include "edge/money/others.h"

#include "edge/dialect/cache_mark.h"
#include "edge/dialect/hosts.h"
#include "edge/dialect/others.h"
#include "edge/money/broken.h"
#include "edge/money/reported.h"

#include <sys/param.h>

struct bill {
    const struct edge_try *t;
    const struct edge_answer *answer;
    const struct edge_usage *usage;
    const struct edge_price *price; /* the hold's row, as it is charged */
    unsigned class;
    struct edge_uncounted *unpriced;
    /* The list of what each other model has cost. NULL: it is not wanted, or cannot be known. */
    struct proto_writer *others;
    struct proto_units units; /* that the ledger gets */
    struct proto_units own;   /* the part of them that the hold's model has used */
    int64_t nanos;            /* by the report */
    int64_t guessed_nanos;    /* beyond that */
};

static void add_cost(struct bill *b, const struct edge_price *price,
                     const struct proto_units *units)
{
    b->nanos = edge_sum(b->nanos, edge_units_cost(price, b->class, units));
}

static void add_guess(struct bill *b, int64_t nanos)
{
    b->guessed_nanos = edge_sum(b->guessed_nanos, nanos);
}

/* Tokens of a model's call: they cost that model's price, and count as tokens of the hold.
 * price is NULL for the hold's own model. */
static void add_call(struct bill *b, const struct edge_price *price,
                     const struct proto_units *units)
{
    add_cost(b, price != NULL ? price : b->price, units);
    for (unsigned i = 0; i < PROTO_UNIT_COUNT; i++) {
        b->units.n[i] += units->n[i];
        b->own.n[i] += price == NULL ? units->n[i] : 0;
    }
}

static struct proto_units units_of(const struct edge_usage_beside *used)
{
    struct proto_units units = {{0}};
    edge_usage_add_beside(used, &units);
    return units;
}

static void take_away(struct proto_units *from, const struct proto_units *part)
{
    for (unsigned i = 0; i < PROTO_UNIT_COUNT; i++)
        from->n[i] -= MIN(part->n[i], from->n[i]);
}

/* The provider may have done all that the request allows, and no answer tells. */
static bool is_unknown(const struct bill *b)
{
    const struct edge_answer *a = b->answer;
    return (!b->t->call->stream || !a->passed) && (!a->is_error || edge_end_is_given_up(a->end)) &&
           !b->usage->seen && (!a->whole || a->meter->text_bytes == 0);
}

/* ---- Anthropic: advisors and fallbacks ---- */

/* An answer may name a model with its date. */
static bool is_same_model(const char *asked, const char *told)
{
    enum { DATE_DIGITS = 8 };
    const size_t n = strlen(asked);
    return n > 0 && strncmp(asked, told, n) == 0 &&
           (told[n] == '\0' || ((told[n] == '-' || told[n] == '@') &&
                                strspn(told + n + 1, "0123456789") == DATE_DIGITS));
}

static bool is_own(const struct edge_try *t, const char *told)
{
    return is_same_model(edge_route_model(t->route, t->call->model), told);
}

/* The request's entry for a model that the answer names; NULL: it has none. */
static const struct edge_other *entry_of(const struct edge_try *t, const char *told)
{
    const struct edge_parts *parts = &t->call->parts;
    for (const struct edge_other *o = parts->others; o < parts->others + parts->n_others; o++)
        if (*told != '\0' && strcmp(o->model, told) == 0)
            return o;
    for (const struct edge_other *o = parts->others; o < parts->others + parts->n_others; o++)
        if (is_same_model(o->model, told))
            return o;
    return NULL;
}

/* Budgets know a model by the name that the request has for it. */
static void list_cost(struct bill *b, const char *told, int64_t nanos)
{
    const struct edge_parts *parts = &b->t->call->parts;
    const struct edge_other *entry = entry_of(b->t, told);
    const char *model = told;
    if (entry != NULL)
        model = entry->model;
    else if (parts->has_advisor && is_same_model(parts->advisor, told))
        model = parts->advisor;
    else if (edge_other_row(b->t, told) == NULL) /* It may be any of those that were held. */
        b->others = NULL;
    if (b->others != NULL)
        edge_other_list(b->t, b->others, model, nanos);
}

static void list_call(struct bill *b, const char *told, const struct edge_price *price,
                      const struct proto_units *units)
{
    list_cost(b, told, edge_units_cost(price, b->class, units));
}

/* The operator is told of a model without a row. If it has no provisional price either, it costs as
 * much as the most expensive one that could have run. */
static const struct edge_price *price_of_model(struct bill *b, const char *told, bool last)
{
    static const struct edge_other usual;
    const struct edge_try *t = b->t;
    const struct edge_other *entry = entry_of(t, told);
    entry = entry != NULL ? entry : &usual;
    const char *model = edge_other_row(t, told) != NULL ? told : entry->model;
    const bool speed_told = last && b->usage->speed[0] != '\0';
    const bool fast = speed_told ? strcmp(b->usage->speed, "standard") != 0
                                 : edge_other_runs_fast(t->call, entry);
    const struct edge_price *price =
        *model != '\0' ? edge_other_price(t, model, fast, b->usage->region) : NULL;
    if (edge_other_row(t, model) == NULL)
        edge_uncounted_add(b->unpriced, "model:", told);
    else if (price != NULL && speed_told && fast && !edge_is_fast_row(price))
        edge_uncounted_add(b->unpriced, "usage.speed.", b->usage->speed);
    if (price != NULL)
        return price;
    price = edge_other_price(t, "", fast, b->usage->region);
    return price != NULL && edge_price_blended(price) > edge_price_blended(b->price) ? price
                                                                                     : b->price;
}

/* If no report lists an attempt, it is taken to have used as much as the last one. */
static void add_declined(struct bill *b, unsigned i, const struct proto_units *last)
{
    const struct edge_fallback *f = &b->usage->fallback;
    const struct edge_attempt *a = &f->declined[i];
    const struct proto_units used = units_of(&a->used);
    if (a->waivable && f->blocks == f->n_declined && !a->wrote && a->used.completion == 0)
        return;
    /* If the report names no model for an attempt, it has got the name of the answer's model. */
    const bool own =
        is_own(b->t, a->model) ||
        (i == 0 && (entry_of(b->t, a->model) == NULL || strcmp(a->model, f->last) == 0));
    const struct edge_price *price = own ? NULL : price_of_model(b, a->model, false);
    if (!own)
        list_call(b, a->model, price, f->listed ? &used : last);
    if (f->listed)
        add_call(b, price, &used);
    else
        add_guess(b, edge_units_cost(own ? b->price : price, b->class, last));
}

static void guess_fallbacks(struct bill *b, const struct proto_units *each)
{
    const struct edge_parts *parts = &b->t->call->parts;
    for (const struct edge_other *o = parts->others; o < parts->others + parts->n_others; o++) {
        const struct edge_price *price =
            edge_other_price(b->t, o->model, edge_other_runs_fast(b->t->call, o), "");
        if (price == NULL)
            price = b->price;
        add_guess(b, edge_units_cost(price, b->class, each));
        list_call(b, o->model, price, each);
    }
}

/* last: the call's units, of which those of the last attempt are left afterwards. */
static void add_attempts(struct bill *b, struct proto_units *last)
{
    const struct edge_try *t = b->t;
    const struct edge_usage *u = b->usage;
    const struct edge_fallback *f = &u->fallback;
    /* Without the last report, only the answer's model shows that "default" has chosen another. */
    const bool fell_back =
        !is_own(t, f->last) && (f->ran || entry_of(t, f->last) != NULL ||
                                (!b->answer->whole && edge_other_row(t, f->last) != NULL));
    struct proto_units beside = units_of(&u->beside);
    const struct proto_units advice = units_of(&u->advice);
    take_away(last, &beside);
    take_away(&beside, &advice);
    add_call(b, NULL, &beside);
    if (u->advisor[0] != '\0') {
        const struct edge_price *price = edge_other_price(t, u->advisor, false, u->region);
        if (price == NULL || price->provisional)
            edge_uncounted_add(b->unpriced, "model:", u->advisor);
        add_call(b, is_own(t, u->advisor) && edge_bound_is_provisional(t->bound) ? NULL : price,
                 &advice);
        list_call(b, u->advisor, price != NULL ? price : b->price, &advice);
    }
    for (unsigned i = 0; i < f->n_declined; i++)
        add_declined(b, i, last);
    if (u->waived)
        *last = (struct proto_units){.n[PROTO_UNIT_web_search] = last->n[PROTO_UNIT_web_search]};
    const struct edge_price *fallback = fell_back ? price_of_model(b, f->last, true) : NULL;
    add_call(b, fallback, last);
    if (fell_back)
        list_call(b, f->last, fallback, last);
    if (t->call->parts.image_calls == 0 && !f->ran && is_unknown(b))
        guess_fallbacks(b, last);
}

/* ---- OpenAI: the image tool ---- */

/* Without a price of its own, the image model's tokens cost as much as the text model's. */
static int64_t cost_of_images(struct bill *b, const struct edge_other *tool, int64_t guessed)
{
    struct proto_units used = b->usage->image_tool;
    const struct edge_price *price = edge_other_price(b->t, tool->model, false, "");
    if (price == NULL || (edge_unit_price(price, PROTO_UNIT_image_output) < 0 &&
                          edge_unit_price(price, PROTO_UNIT_image) < 0))
        price = b->price;
    if (price == b->price || price->provisional)
        edge_uncounted_add(b->unpriced, "model:", tool->model);
    if (guessed > 0)
        return edge_other_images_bound(b->t, tool, price, guessed);
    if (edge_unit_price(price, PROTO_UNIT_image_output) <= 0)
        used.n[PROTO_UNIT_image] = MAX(b->usage->images, 1);
    if (edge_unit_price(price, PROTO_UNIT_output) < 0)
        used.n[PROTO_UNIT_image_output] += used.n[PROTO_UNIT_output];
    return edge_units_cost(price, PROTO_CLASS_standard, &used);
}

/* Tools can have the same model. Together they count as much as the most expensive of them. */
static void list_tools(struct bill *b, const int64_t each[EDGE_OTHERS_MAX])
{
    const struct edge_parts *parts = &b->t->call->parts;
    for (unsigned i = 0; i < parts->n_others; i++) {
        int64_t listed = 0;
        for (unsigned k = 0; k < i; k++)
            if (strcmp(parts->others[k].model, parts->others[i].model) == 0)
                listed = MAX(listed, each[k]);
        if (each[i] > listed)
            edge_other_list(b->t, b->others, parts->others[i].model, each[i] - listed);
    }
}

/* The report does not say which of several tools ran, so the most expensive one counts. */
static void add_images(struct bill *b)
{
    static const struct edge_other usual = {.model = EDGE_IMAGE_TOOL_MODEL, .size = 1};
    const struct edge_parts *parts = &b->t->call->parts;
    const struct edge_usage *u = b->usage;
    const bool reported = edge_units_output(&u->image_tool) > 0;
    int64_t shown = u->images;
    if (shown == 0 && is_unknown(b))
        shown = MIN(parts->image_calls, edge_broken_unseen_tools(b->t, b->answer));
    const int64_t guessed = reported ? 0 : MIN(shown, EDGE_HOSTED_MAX);
    if (!reported && guessed == 0 && edge_units_input(&u->image_tool) == 0)
        return;
    int64_t each[EDGE_OTHERS_MAX] = {0};
    int64_t most = parts->image_calls == 0 ? cost_of_images(b, &usual, guessed) : 0;
    for (unsigned i = 0; parts->image_calls > 0 && i < parts->n_others; i++) {
        const int64_t nanos = cost_of_images(b, &parts->others[i], guessed);
        each[i] = nanos;
        most = MAX(most, nanos);
    }
    if (b->others != NULL && parts->image_calls > 0)
        list_tools(b, each);
    if (guessed > 0)
        add_guess(b, most);
    else
        b->nanos = edge_sum(b->nanos, most);
}

/* ---- Google: grounding and video ---- */

/* Only the end of an answer tells its queries. Without a price for Maps they cost as much as searches. */
static void add_grounding(struct bill *b)
{
    const struct edge_call *call = b->t->call;
    const struct edge_usage *u = b->usage;
    const bool lacks_end = !b->answer->whole || b->answer->meter->failed;
    const bool untold =
        u->searches + u->maps == 0 && lacks_end && !edge_answer_is_unbilled_refusal(b->answer);
    const int64_t guessed =
        untold ? MIN(call->parts.queries, call->hosted_calls * call->choices) : 0;
    if (call->parts.by_search)
        add_guess(b, edge_unit_cost(b->price, PROTO_UNIT_web_search, guessed));
    if (u->maps == 0 && !(call->parts.by_maps && untold))
        return;
    const struct edge_price *maps = edge_part_price(b->t, b->price, "maps");
    if (maps == NULL || edge_unit_price(maps, PROTO_UNIT_web_search) < 0) {
        edge_uncounted_add(b->unpriced, "groundingMetadata.maps", "");
        maps = b->price;
    }
    b->nanos = edge_sum(b->nanos, edge_unit_cost(maps, PROTO_UNIT_web_search, u->maps));
    add_guess(b, edge_unit_cost(maps, PROTO_UNIT_web_search, guessed));
}

/* The tokens of a video have been counted as other input, so this adds the difference. Without a
 * report, all of the estimated input may be video. */
static void add_video(struct bill *b)
{
    const struct edge_price *price = edge_part_price(b->t, b->price, "video");
    const unsigned unit = b->usage->seen ? PROTO_UNIT_input : b->t->bound->dearest.input;
    struct proto_units video = {{0}}, counted = {{0}};
    if (price == NULL)
        return;
    video.n[PROTO_UNIT_input] = counted.n[unit] =
        b->usage->seen ? MIN(b->usage->video_input, b->units.n[unit]) : b->units.n[unit];
    const int64_t more =
        edge_units_cost(price, b->class, &video) - edge_units_cost(b->price, b->class, &counted);
    if (b->usage->seen)
        b->nanos = edge_sum(b->nanos, MAX(more, 0));
    else
        add_guess(b, MAX(more, 0));
}

/* ---- prices that the catalogue lacks ---- */

/* Long cache writes have been counted at the price of short ones, which is half of theirs. */
static void add_long_writes(struct bill *b)
{
    const struct edge_price *p = b->price;
    const int64_t each = proto_price_of(p->points, p->n_points, b->class, PROTO_UNIT_cache_write,
                                        edge_units_input(&b->own));
    const __int128 more =
        (__int128)MAX(each, 0) * b->own.n[PROTO_UNIT_cache_write_1h] / EDGE_PRICE_UNITS;
    b->nanos = edge_sum(b->nanos, (int64_t)MIN(more, INT64_MAX));
}

/* If no factor reaches the reported cost, more tokens do. */
static void add_reported(struct bill *b, struct proto_settle *s)
{
    if (!b->usage->has_cost)
        add_guess(b, edge_hosts_chosen_fees(b->t->call, b->t->route));
    else if (b->guessed_nanos > 0 || !edge_reported_raise(b->t, b->usage, b->nanos, s))
        b->nanos = MAX(b->nanos, b->usage->cost_nanos);
}

/* ---- from the bill to tokens ---- */

static void take_tokens_back(struct bill *b, int64_t target)
{
    struct proto_units others = b->units;
    for (unsigned i = 0; i < PROTO_UNIT_request; i++)
        others.n[i] = 0;
    const int64_t fixed = edge_units_cost(b->price, b->class, &others);
    const int64_t cost = edge_units_cost(b->price, b->class, &b->units);
    for (unsigned i = 0; i < PROTO_UNIT_request && cost > MAX(target, fixed); i++)
        b->units.n[i] =
            (int64_t)((__int128)b->units.n[i] * MAX(target - fixed, 0) / (cost - fixed));
}

/* Rounds up to a whole token. An estimate stays within the hold. A provisional price is replaced later,
 * so its settle keeps the model's own tokens apart from the other costs. */
static void fit_tokens(struct bill *b, struct proto_settle *s)
{
    const struct edge_price *p = b->price;
    const unsigned unit =
        edge_unit_price(p, PROTO_UNIT_output) > 0 ? PROTO_UNIT_output : PROTO_UNIT_input;
    int64_t each =
        proto_price_of(p->points, p->n_points, b->class, unit, edge_units_input(&b->units));
    const int64_t room = b->t->bound->amount_nanos - MAX(each, 0) / EDGE_PRICE_UNITS - 1;
    const int64_t target = MAX(b->nanos, MIN(edge_sum(b->nanos, b->guessed_nanos), room));
    const bool apart = edge_bound_is_provisional(b->t->bound) && s->source != PROTO_COST_PROVIDER;
    if (apart)
        b->units = b->own;
    else
        take_tokens_back(b, target);
    const int64_t missing = target - edge_units_cost(p, b->class, &b->units);
    each = proto_price_of(p->points, p->n_points, b->class, unit, edge_units_input(&b->units));
    if (missing > 0 && each <= 0)
        edge_uncounted_add(b->unpriced, "beside:", b->t->bound->price_model);
    if (missing <= 0 || each <= 0)
        return;
    const __int128 more = ((__int128)missing * EDGE_PRICE_UNITS + each - 1) / each;
    b->units.n[unit] += more < EDGE_TOKENS_MAX ? (int64_t)more : EDGE_TOKENS_MAX;
    if (apart && unit == PROTO_UNIT_output) {
        s->cost = missing;
        s->other_output = b->units.n[unit] - b->own.n[unit];
    }
}

bool edge_others_charge(const struct edge_try *t, const struct edge_answer *a,
                        const struct edge_price *price, struct proto_units *units,
                        const struct edge_charge *out)
{
    struct proto_settle *s = out->settle;
    struct edge_uncounted *unpriced = out->unpriced;
    const struct edge_usage *u = &a->meter->usage;
    const struct edge_parts *parts = &t->call->parts;
    const bool attempts =
        u->advisor[0] != '\0' || u->waived || u->fallback.ran || parts->n_others > 0;
    const bool images =
        parts->image_calls > 0 || u->images > 0 || u->image_tool.n[PROTO_UNIT_image_output] > 0;
    const bool video = u->video_input > 0 || (!u->seen && parts->windows > 0);
    s->others_known = out->others != NULL && price != NULL && edge_others_are_listed(t);
    if (u->searches > 0 && price != NULL && edge_unit_price(price, PROTO_UNIT_web_search) < 0)
        edge_uncounted_add(unpriced, "web_search", "");
    const bool long_writes =
        price != NULL && edge_doubles_writes(t->call, price->points, price->n_points);
    const bool least = edge_reported_is_least(t);
    if (!attempts && !images && !video && !long_writes && !least && parts->queries + u->maps == 0)
        return false;
    if (price == NULL) { /* the ledger charges the whole hold */
        if (u->fallback.ran || u->images + u->maps > 0 || u->advisor[0] != '\0')
            edge_uncounted_add(unpriced, "beside:", t->call->model);
        return false;
    }
    struct bill b = {
        .t = t, .answer = a, .usage = u, .price = price, .class = s->class, .unpriced = unpriced};
    if (s->others_known)
        b.others = out->others;
    if (attempts)
        add_attempts(&b, units);
    else
        add_call(&b, NULL, units);
    add_images(&b);
    add_grounding(&b);
    if (video)
        add_video(&b);
    if (long_writes)
        add_long_writes(&b);
    if (least)
        add_reported(&b, s);
    fit_tokens(&b, s);
    *units = b.units;
    s->others_known = b.others != NULL;
    if (b.others != NULL)
        s->others = (struct proto_str){(const char *)b.others->base, (uint32_t)b.others->n};
    return b.guessed_nanos > 0;
}
