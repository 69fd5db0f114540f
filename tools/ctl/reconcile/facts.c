/* SPDX-License-Identifier: Apache-2.0 */
#include "tools/ctl/reconcile/facts.h"

#include "proto/message/provisional.h"
#include "proto/text/str.h"
#include "tools/ctl/price/price.h"
#include "tools/ctl/reconcile/books.h"

#include <stdlib.h>

#define UNSEEN_US INT64_C(900000000) /* A call whose end nobody saw may have run this long. */

/* Who has served a model. */
struct served {
    char model[PROTO_NAME_MAX + 1];
    bool by_ours, by_others, told;
};

/* ---- providers ---- */

bool facts_is_ours(const struct facts *r, struct proto_str provider)
{
    for (unsigned i = 0; i < r->providers->n; i++)
        if (proto_str_is(provider, r->providers->e[i].text))
            return true;
    return false;
}

/* Returns NULL if memory runs out. */
static struct served *served_of(struct facts *r, struct proto_str model)
{
    struct served added = {0};
    if (r->name)
        r->name(r->ctx, model, added.model);
    else
        (void)snprintf(added.model, sizeof added.model, "%.*s", (int)model.n, model.p);
    TALLY_EACH (served, s, r->served)
        if (strcmp(s->model, added.model) == 0)
            return s;
    if (base_buf_add(&r->served, &added, sizeof added) != 0)
        return NULL;
    return (void *)(r->served.base + r->served.end - sizeof added);
}

static void note_provider(struct facts *r, struct served *s, struct proto_str provider)
{
    if (facts_is_ours(r, provider)) {
        s->by_ours = r->found = true;
        return;
    }
    s->by_others = true;
    if (r->others && !yyjson_mut_obj_getn(r->others, provider.p, provider.n))
        yyjson_mut_obj_add(r->others, yyjson_mut_strncpy(r->c->doc, provider.p, provider.n),
                           yyjson_mut_null(r->c->doc));
}

/* Returns whether the model's calls without a provider count. */
static bool belongs(const struct facts *r, struct served *s)
{
    if (!r->as_paid || !s->by_ours || !s->by_others)
        return s->by_ours;
    if (!s->told)
        price_notice(r->c,
                     "assumed calls of %s are left out: they name no provider, and several have "
                     "served that model",
                     s->model);
    s->told = true;
    return false;
}

/* ---- one fact ---- */

/* Returns the day that follows these words in the row's reason, or 0 if it has another reason. */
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
static struct facts_call call_of(const struct proto_call_row *f)
{
    const bool has_hold = !proto_uuid_none(&f->hold), adjusted = f->event == PROTO_EVENT_ADJUSTED;
    const bool unseen = f->event == PROTO_EVENT_ASSUMED;
    const int64_t surplus_us = has_hold ? 0 : day_after(f, PROTO_SURPLUS_REASON);
    struct facts_call call = {
        f->org,     f->hold,  f->id,         f->key,
        f->took_ms, f->event, .fee = f->fee, .exact = !unseen && !f->estimated};
    if (surplus_us != 0) {
        call.start_us = call.end_us = call.last_us = surplus_us + BILL_DAY_US / 2;
        call.charged = call.listed = f->cost;
        return call;
    }
    call.is_rebate = !has_hold;
    call.start_us =
        has_hold ? proto_uuid_time_ms(&f->hold) * 1000 : day_after(f, PROTO_REBATE_REASON);
    call.end_us = adjusted ? call.start_us : f->time_us;
    /* The time of a late fact says nothing about the call. */
    if (unseen || f->late)
        call.end_us = call.start_us + (f->took_ms ? f->took_ms * INT64_C(1000) : UNSEEN_US);
    call.last_us = f->time_us;
    call.charged = f->cost - f->written_off;
    call.listed = adjusted ? 0 : f->cost;
    call.forgiven = adjusted ? -f->cost : f->written_off;
    call.input = f->input_tokens;
    call.cached = f->cached_tokens;
    call.output = f->output_tokens;
    call.answered = f->status == 200;
    call.by_hand =
        call.exact && !adjusted && f->status == 0 && f->provider.n == 0 && f->input_tokens == 0;
    call.exact = call.exact && !call.by_hand;
    return call;
}

static bool keep(struct facts *r, struct facts_call *call, const struct proto_call_row *f)
{
    call->customer = ctl_copy(r->c, f->customer);
    call->provider = ctl_copy(r->c, f->provider);
    call->model = ctl_copy(r->c, f->model);
    return call->customer && call->provider && call->model &&
           base_buf_add(&r->kept, call, sizeof *call) == 0;
}

bool facts_take(struct facts *r, const struct proto_call_row *f)
{
    char model[PROTO_NAME_MAX + 1], provider[PROTO_NAME_MAX + 1];
    struct facts_call call = call_of(f);
    const bool is_named = f->provider.n > 0;
    const bool is_within = call.start_us >= r->since_us && call.start_us < r->until_us;
    const bool is_adjustment =
        call.is_rebate || (f->event == PROTO_EVENT_ADJUSTED && !proto_uuid_none(&f->hold));
    if (f->event == PROTO_EVENT_REFUSED || (is_adjustment && !r->as_paid))
        return true;
    struct served *s = served_of(r, f->model);
    if (!s)
        return false;
    if (is_within && is_named && !call.is_rebate)
        note_provider(r, s, f->provider);
    if (f->event == PROTO_EVENT_RELEASED || (is_named && !facts_is_ours(r, f->provider)))
        return true;
    if (f->event != PROTO_EVENT_SETTLED || !is_named || (!call.exact && r->as_paid))
        return !is_within || keep(r, &call, f);
    (void)snprintf(model, sizeof model, "%.*s", (int)f->model.n, f->model.p);
    (void)snprintf(provider, sizeof provider, "%.*s", (int)f->provider.n, f->provider.p);
    call.model = model;
    call.provider = provider;
    return r->take(r->ctx, &call, s->model);
}

/* ---- the facts that were kept ---- */

static int fact_order(const void *left, const void *right)
{
    const struct facts_call *a = left, *b = right;
    const int holds = memcmp(&a->hold, &b->hold, sizeof a->hold);
    return holds ? holds : (a->id > b->id) - (a->id < b->id);
}

static void amend(struct facts_call *call, const struct facts_call *later)
{
    books_add(&call->charged, later->charged);
    books_add(&call->fee, later->fee);
    books_add(&call->listed, later->listed);
    books_add(&call->forgiven, later->forgiven);
    if (later->event == PROTO_EVENT_ADJUSTED)
        return;
    call->exact = later->exact;
    call->by_hand = later->by_hand;
    call->input = later->input;
    call->cached = later->cached;
    call->output = later->output;
    call->took_ms = later->took_ms;
    call->end_us = later->end_us;
    call->last_us = later->last_us;
}

bool facts_close(struct facts *r, bool pass_on)
{
    struct facts_call *all = (void *)r->kept.base;
    const size_t n = pass_on ? r->kept.end / sizeof *all : 0;
    bool ok = true;
    if (n > 0)
        qsort(all, n, sizeof *all, fact_order);
    for (size_t i = 0; ok && i < n;) {
        struct facts_call *call = &all[i++];
        while (i < n && !proto_uuid_none(&call->hold) && proto_uuid_eq(&all[i].hold, &call->hold))
            amend(call, &all[i++]);
        struct served *s = served_of(r, proto_str_of(call->model));
        ok = s != NULL;
        if (ok && (call->provider[0] || belongs(r, s)))
            ok = r->take(r->ctx, call, s->model);
    }
    base_buf_close(&r->kept);
    base_buf_close(&r->served);
    return ok;
}
