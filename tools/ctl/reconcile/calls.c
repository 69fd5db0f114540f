/* SPDX-License-Identifier: Apache-2.0
 * The ledger's side of the books: the facts of all orgs.
 *
 * An exact call is one fact, and is counted at once. All other facts are kept. An uncertain call may
 * have been corrected or adjusted later, and an assumed one names no provider. So these are counted
 * when all facts are known.
 */
#include "proto/level.h"
#include "tools/ctl/price/price.h"
#include "tools/ctl/reconcile/books.h"

#include <stdio.h>
#include <stdlib.h>

#define SECOND_US INT64_C(1000000)
#define SKEW_US (2 * SECOND_US)         /* between our clocks and the provider's */
#define UNSEEN_US (SECOND_US * 15 * 60) /* how long a call may have run whose end nobody saw */

enum { PROVIDERS_SHOWN = 8 };

/* A call, as far as its facts tell. Or a rebate, whose hold is none. */
struct call {
    struct books_share share;
    struct proto_uuid hold;
    uint64_t id;
    uint8_t event;
    int64_t start_us, end_us, last_us, listed, forgiven;
    struct books_tokens tokens;
    bool exact, by_hand, answered;
};

/* Who has served a model. */
struct served {
    struct served *next;
    char model[PROTO_NAME_MAX + 1];
    bool by_ours, by_others, told;
};

struct reading {
    struct books *k;
    struct base_buf kept; /* of struct call */
    struct served *served;
    bool found;             /* a call of the provider */
    yyjson_mut_val *others; /* the names of the other providers */
};

/* ---- providers ---- */

static bool is_ours(const struct books *k, struct proto_str provider)
{
    const char *name;
    for (unsigned at = 0; (name = args_next(k->a, "provider", &at)) != NULL;)
        if (proto_str_eq(proto_str_of(name), provider))
            return true;
    return false;
}

static struct served *served_of(struct reading *r, const char *model)
{
    struct served *s = r->served;
    while (s && strcmp(s->model, model) != 0)
        s = s->next;
    if (s)
        return s;
    s = calloc(1, sizeof *s);
    if (!s)
        return NULL;
    (void)snprintf(s->model, sizeof s->model, "%s", model);
    s->next = r->served;
    r->served = s;
    return s;
}

static bool note_provider(struct reading *r, const struct proto_call_row *f, const char *model)
{
    yyjson_mut_doc *doc = r->k->c->doc;
    struct served *s = served_of(r, model);
    const bool ours = is_ours(r->k, f->provider);
    if (s)
        *(ours ? &s->by_ours : &s->by_others) = true;
    r->found |= ours;
    if (!ours && !yyjson_mut_obj_getn(r->others, f->provider.p, f->provider.n))
        yyjson_mut_obj_add(r->others, yyjson_mut_strncpy(doc, f->provider.p, f->provider.n),
                           yyjson_mut_null(doc));
    return s != NULL;
}

static int refuse_provider(const struct reading *r)
{
    char room[CTL_ERROR_MAX / 2];
    struct proto_text names = proto_text_over(room, sizeof room);
    uint32_t nth = 0;
    JSON_KEYS (name, r->others)
        price_add_name(&names, yyjson_mut_get_str(name), nth++, PROVIDERS_SHOWN);
    return ctl_fail(r->k->c, CTL_USAGE, "provider",
                    "no call of these days went to --provider %s, which must be the name of a "
                    "section [provider NAME] of the edges%s%s",
                    args_text(r->k->a, "provider"), nth > 0 ? ". Calls went to " : "", room);
}

/* A call without a provider is ours if no other provider has served its model. */
static bool belongs(struct reading *r, const struct call *call, const char *model)
{
    if (call->share.provider[0])
        return true;
    struct served *s = served_of(r, model);
    if (s && s->by_ours && s->by_others && !s->told) {
        price_notice(r->k->c,
                     "assumed calls of %s are left out: they name no provider, and several have "
                     "served that model",
                     model);
        s->told = true;
    }
    return s && s->by_ours && !s->by_others;
}

/* ---- counting ---- */

static bool crosses(const struct call *call)
{
    return (call->start_us - SKEW_US) / BILL_DAY_US != (call->end_us + SKEW_US) / BILL_DAY_US;
}

static void delay(struct books_day *day, int64_t last_us)
{
    const int64_t ready_us = (last_us / BILL_DAY_US + 1 + BOOKS_LATE_DAYS) * BILL_DAY_US;
    day->ready_us = ready_us > day->ready_us ? ready_us : day->ready_us;
}

/* So the day on its other side can name the cause of its difference. */
static bool mark_neighbour(struct books *k, const struct call *call, const char *model)
{
    const bool early = call->start_us % BILL_DAY_US < SKEW_US;
    struct books_day *day = books_day(k, call->start_us + (early ? -BILL_DAY_US : BILL_DAY_US));
    struct books_line *line = day ? books_line(k, day, model) : NULL;
    if (line)
        line->crossing_calls++;
    return line || !day;
}

static void count_money(struct books_line *line, const struct call *call)
{
    const int64_t charged = call->share.charged;
    books_add(&line->charged, charged);
    books_add(&line->forgiven, call->forgiven);
    if (crosses(call)) {
        line->crossing_calls++;
        books_add(&line->crossing, charged);
    } else if (call->exact) {
        books_add(&line->listed, call->listed);
        books_add_tokens(&line->exact, &call->tokens);
    } else {
        books_add(&line->uncertain, charged);
        books_add(&line->by_hand, call->by_hand ? charged : 0);
    }
}

/* An estimate is an upper bound. A call without counted tokens can have had any number. */
static void count_inner(struct books_day *day, struct books_line *line, const struct call *call)
{
    const bool counted = call->exact || call->tokens.input > 0;
    const int64_t input = counted ? call->tokens.input : BILL_TOKENS_MAX;
    line->inner_calls++;
    line->answered_calls += call->answered;
    books_add(&line->most_input, input);
    if (call->end_us >= line->last_us) {
        line->last_us = call->end_us;
        line->last_input = input;
    }
    day->last_us = line->last_us > day->last_us ? line->last_us : day->last_us;
}

/* False: no memory. */
static bool count(struct books *k, struct call *call, const char *model)
{
    struct books_share *s = &call->share;
    if (!s->rebated && crosses(call) && !mark_neighbour(k, call, model))
        return false;
    if (!s->day)
        return true;
    s->line = books_line(k, s->day, model);
    if (!s->line)
        return false;
    if (s->rebated) {
        books_add(&s->line->rebated, -s->charged);
        s->given = -s->charged;
        s->given_fee = -s->fee;
        s->charged = s->fee = 0;
        return base_buf_add(&k->shares, s, sizeof *s) == 0;
    }
    if (!s->line->ours[0])
        (void)snprintf(s->line->ours, sizeof s->line->ours, "%s", s->model);
    if (call->event != PROTO_EVENT_ADJUSTED) {
        s->line->calls++;
        s->line->uncertain_calls += !call->exact;
        if (!crosses(call))
            count_inner(s->day, s->line, call);
        delay(s->day, call->last_us);
    }
    books_add_tokens(&s->line->counted, &call->tokens);
    count_money(s->line, call);
    return call->exact || call->by_hand || crosses(call) ||
           base_buf_add(&k->shares, s, sizeof *s) == 0;
}

/* ---- facts ---- */

/* The day that follows these words in the row's reason; 0: it has another reason. */
static int64_t day_after(const struct proto_call_row *f, const char *words)
{
    char text[PROTO_NAME_MAX + 1];
    int64_t day_us;
    const size_t n = strlen(words);
    (void)snprintf(text, sizeof text, "%.*s", (int)f->reason.n, f->reason.p);
    return strncmp(text, words, n) == 0 && args_date_parse(text + n, &day_us) ? day_us : 0;
}

/* The surplus of provisional prices counts like an adjustment of a call at noon. It lowers what the
 * exact or the uncertain calls of its day were charged. */
static struct call surplus_of(struct books *k, const struct proto_call_row *f, int64_t day_us)
{
    const int64_t noon_us = day_us + BILL_DAY_US / 2;
    return (struct call){.share = {books_day(k, day_us), .org = f->org, .key = f->key,
                                   .charged = f->cost, .fee = f->fee},
                         .id = f->id,
                         .event = f->event,
                         .start_us = noon_us,
                         .end_us = noon_us,
                         .listed = f->cost,
                         .exact = !f->estimated};
}

static struct call call_of(struct books *k, const struct proto_call_row *f)
{
    const bool rebate = proto_uuid_none(&f->hold), adjusted = f->event == PROTO_EVENT_ADJUSTED;
    const int64_t surplus_us = rebate ? day_after(f, PROTO_SURPLUS_REASON) : 0;
    if (surplus_us != 0)
        return surplus_of(k, f, surplus_us);
    const bool unseen = f->event == PROTO_EVENT_ASSUMED;
    struct call call = {.share = {.org = f->org,
                                  .key = f->key,
                                  .charged = f->cost - f->written_off,
                                  .fee = f->fee,
                                  .rebated = rebate},
                        .hold = f->hold,
                        .id = f->id,
                        .event = f->event,
                        .start_us = rebate ? day_after(f, PROTO_REBATE_REASON)
                                           : proto_uuid_time_ms(&f->hold) * 1000,
                        .last_us = f->time_us,
                        .listed = adjusted ? 0 : f->cost,
                        .forgiven = adjusted ? -f->cost : f->written_off,
                        .tokens = {f->input_tokens, f->cached_tokens, f->output_tokens},
                        .answered = f->status == 200,
                        .by_hand = !unseen && !adjusted && !f->estimated && f->status == 0 &&
                                   f->provider.n == 0 && f->input_tokens == 0};
    call.exact = !unseen && !f->estimated && !call.by_hand;
    /* The time of a late fact says nothing about the call. */
    if (unseen || f->late)
        call.end_us = call.start_us + (f->took_ms ? f->took_ms * INT64_C(1000) : UNSEEN_US);
    else
        call.end_us = adjusted ? call.start_us : f->time_us;
    call.share.day = books_day(k, call.start_us);
    return call;
}

static bool keep(struct reading *r, struct call *call, const struct proto_call_row *f)
{
    struct books_share *s = &call->share;
    s->customer = ctl_copy(r->k->c, f->customer);
    s->provider = ctl_copy(r->k->c, f->provider);
    s->model = ctl_copy(r->k->c, f->model);
    return s->customer && s->provider && s->model &&
           base_buf_add(&r->kept, call, sizeof *call) == 0;
}

static bool take(struct reading *r, const struct proto_call_row *f)
{
    char model[PROTO_NAME_MAX + 1], named[PROTO_NAME_MAX + 1];
    struct call call = call_of(r->k, f);
    books_model(r->k, f->model, true, model);
    if (call.share.day && f->provider.n > 0 && !call.share.rebated && !note_provider(r, f, model))
        return false;
    if (f->event == PROTO_EVENT_RELEASED || (f->provider.n > 0 && !is_ours(r->k, f->provider)))
        return true;
    if (f->event != PROTO_EVENT_SETTLED || !call.exact || f->provider.n == 0)
        return !call.share.day || keep(r, &call, f);
    (void)snprintf(named, sizeof named, "%.*s", (int)f->model.n, f->model.p);
    call.share.model = named;
    return count(r->k, &call, model);
}

static int read_facts(struct reading *r, const struct proto_query *q)
{
    struct ctl_cursor at = {.c = r->k->c, .query = *q};
    while (ctl_next(&at))
        if (at.row.facts.event != PROTO_EVENT_REFUSED && !take(r, &at.row.facts))
            ctl_reject(&at);
    return ctl_done(&at);
}

/* Open calls are read before the facts, so a surplus that is given back meanwhile is seen. */
static int read_provisional(struct books *k, const struct proto_uuid *org)
{
    if (ledger_client_level(k->c->client) < PROTO_LEVEL_PROVISIONAL)
        return CTL_OK;
    struct ctl_cursor at = ctl_cursor(k->c, PROTO_QUERY_provisional, org);
    while (ctl_next(&at)) {
        struct books_day *day = books_day(k, at.row.provisional.time_us);
        if (day && is_ours(k, at.row.provisional.provider))
            day->provisional = true;
    }
    return ctl_done(&at);
}

/* Once the org's holds of these days have ended, only some events can be about them. */
static int read_org(struct reading *r, const struct proto_org_row *org)
{
    static const uint8_t later[] = {PROTO_EVENT_ASSUMED, PROTO_EVENT_CORRECTED,
                                    PROTO_EVENT_ADJUSTED};
    const struct books *k = r->k;
    const int64_t waits_s = org->unconfirmed_s ? org->unconfirmed_s : PROTO_UNCONFIRMED_S;
    const int64_t ended_us =
        k->days[k->n_days - 1].start_us + 2 * BILL_DAY_US + waits_s * SECOND_US;
    struct proto_query q = {.head = {.kind = PROTO_QUERY_facts, .org = org->org},
                            .usage = {.since_us = k->days[0].start_us, .until_us = ended_us}};
    int rv = read_provisional(r->k, &org->org);
    rv = rv ? rv : read_facts(r, &q);
    for (size_t i = 0; i < sizeof later && rv == CTL_OK; i++) {
        q.usage = (struct proto_usage_query){.since_us = ended_us, .event = later[i]};
        rv = read_facts(r, &q);
    }
    return rv;
}

/* ---- the facts that were kept ---- */

static int fact_order(const void *left, const void *right)
{
    const struct call *a = left, *b = right;
    const int holds = memcmp(&a->hold, &b->hold, sizeof a->hold);
    return holds ? holds : (a->id > b->id) - (a->id < b->id);
}

static void amend(struct call *call, const struct call *later)
{
    books_add(&call->share.charged, later->share.charged);
    books_add(&call->share.fee, later->share.fee);
    books_add(&call->listed, later->listed);
    books_add(&call->forgiven, later->forgiven);
    if (later->event == PROTO_EVENT_ADJUSTED)
        return;
    call->exact = later->exact;
    call->by_hand = later->by_hand;
    call->tokens = later->tokens;
    call->end_us = later->end_us;
    call->last_us = later->last_us;
}

static int count_kept(struct reading *r)
{
    struct call *all = (void *)r->kept.base;
    const size_t n = r->kept.end / sizeof *all;
    char model[PROTO_NAME_MAX + 1];
    if (n > 0)
        qsort(all, n, sizeof *all, fact_order);
    for (size_t i = 0; i < n;) {
        struct call *call = &all[i++];
        while (i < n && !proto_uuid_none(&call->hold) && proto_uuid_eq(&all[i].hold, &call->hold))
            amend(call, &all[i++]);
        books_model(r->k, proto_str_of(call->share.model), true, model);
        if (belongs(r, call, model) && !count(r->k, call, model))
            return books_no_memory(r->k);
    }
    return CTL_OK;
}

int books_read(struct books *k)
{
    struct reading r = {.k = k, .others = yyjson_mut_obj(k->c->doc)};
    struct ctl_cursor at = ctl_cursor(k->c, PROTO_QUERY_orgs, NULL);
    while (ctl_next(&at))
        at.status = read_org(&r, &at.row.orgs);
    int rv = ctl_done(&at);
    if (rv == CTL_OK)
        rv = r.found ? count_kept(&r) : refuse_provider(&r);
    for (struct served *s; (s = r.served) != NULL; free(s))
        r.served = s->next;
    base_buf_close(&r.kept);
    return rv;
}
