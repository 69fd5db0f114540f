/* SPDX-License-Identifier: Apache-2.0
 * New messages hold a token per byte of their JSON, including necessary escapes. White space
 * between values and other escapes hold nothing, because no model reads them. A translation may
 * escape tool arguments twice, so translated messages count in the longer of their two forms.
 */
#include "edge/money/body.h"

#include "edge/dialect/cache_mark.h"
#include "edge/dialect/json.h"
#include "edge/dialect/thinking.h"
#include "edge/translate/new_turns.h"

#include <string.h>

static void fit(const struct edge_sizing *s, const struct edge_route *route)
{
    const struct edge_bound *b = s->bound;
    const bool priced = (b->flags & PROTO_RESERVE_UNPRICED) == 0;
    edge_call_fit(s->call, route, priced ? b->price_model : NULL, b->window, b->max_output);
    if (b->priority_by_default)
        s->call->priority = true;
}

void edge_body_prepare(const struct edge_sizing *s, const struct edge_route *route,
                       int64_t stored_tokens)
{
    const struct edge_call *call = s->call;
    s->bound->stored_tokens = stored_tokens;
    s->bound->thinking_budget = edge_thinking_budget(call);
    edge_limit_prepare(s->bound, s->has_hold);
    s->bound->truncates =
        call->stores && yyjson_equals_str(yyjson_obj_get(call->root, "truncation"), "auto");
    fit(s, route);
}

static bool may_lose_thinking(const struct edge_written *w)
{
    for (unsigned i = 0; i < w->terms->n_removed; i++)
        if (strcmp(w->terms->removed[i], "context_management") == 0)
            return true;
    return w->is_translated || w->has_losses;
}

static struct edge_billed_target target_of(const struct edge_sizing *s,
                                           const struct edge_written *w)
{
    const struct edge_call *call = s->call;
    const struct edge_bound *b = s->bound;
    const bool is_claude = edge_call_upstream(call, w->route)->schema == EDGE_SCHEMA_MESSAGES ||
                           strstr(edge_route_model(w->route, call->model), "claude") != NULL;
    const bool is_unfit = b->thinking_budget > 0 && b->thinking_budget >= b->max_output;
    return (struct edge_billed_target){.route = w->route->serial,
                                       .terms = w->terms,
                                       .lossy = may_lose_thinking(w),
                                       .headers = w->headers,
                                       .chooses_hosts = w->route->provider->kind->chooses_hosts,
                                       .needs_marks = is_claude,
                                       .is_translated = w->is_translated,
                                       .edits_thinking = is_unfit && edge_bound_is_own(b, call)};
}

/* The provider gets the new messages in translation, so they hold what that adds to them. */
static void hold_translated_turns(const struct edge_sizing *s, const struct edge_route *route)
{
    struct edge_billed_call *billed = &s->bound->billed;
    int64_t tokens;
    if (!edge_new_turns_bound(s->call, route, billed->known_messages, &tokens))
        billed->bound = billed->known = 0;
    else if (tokens > billed->rest)
        billed->bound += tokens - billed->rest;
}

static void add_translation(const struct edge_sizing *s, const struct edge_written *w)
{
    struct edge_billed_call *billed = &s->bound->billed;
    if (w->is_translated && billed->rest != 0)
        hold_translated_turns(s, w->route);
    if (billed->bound > 0)
        billed->bound += w->stand_in_bytes;
}

/* The provider gets the call as `body`, a translation. Clears call->hour_cache if that has lost
 * every such mark. */
static void recheck_hour_cache(struct edge_call *call, struct proto_str body)
{
    if (!call->hour_cache)
        return;
    struct edge_call sent = {.body = body.p, .body_len = body.n};
    sent.doc = edge_json_parse(body.p, body.n); /* Without it, the bytes decide. */
    sent.root = yyjson_doc_get_root(sent.doc);
    if (!edge_asks_hour_cache(&sent))
        call->hour_cache = call->hour_cache_of_gpt = false;
    edge_call_close(&sent);
}

void edge_body_measure(const struct edge_sizing *s, const struct edge_written *w,
                       struct edge_billed *billed)
{
    struct edge_call *call = s->call;
    struct edge_bound *b = s->bound;
    const bool widened = b->window > 0 && s->beta_window > b->window;
    if (widened)
        b->window = s->beta_window;
    if (widened || call->own.kept) /* A translation or a repair has dropped something. */
        fit(s, w->route);
    if (w->is_translated)
        recheck_hour_cache(call, w->translation);
    if (call->parts.windows == 0) /* The window includes the stored context. */
        call->input_tokens += b->stored_tokens;
    if (w->has_notes) { /* Earlier bills go by the client's bytes. */
        b->billed = (struct edge_billed_call){.obstacle = "translation"};
    } else if (!edge_bound_is_free(b)) {
        const struct edge_billed_target target = target_of(s, w);
        (void)edge_billed_bound(billed, call, w->cred, &target, &b->billed);
        add_translation(s, w);
        if (b->billed.text_bound > 0)
            b->billed.text_bound += w->stand_in_bytes;
    }
}

void edge_body_adopt(const struct edge_sizing *s, const struct edge_written *w,
                     struct edge_shared_bill bill)
{
    struct edge_billed_call *billed = &s->bound->billed;
    const int64_t own_bound = billed->bound, own_known = billed->known;
    if (!edge_billed_adopt(billed, s->call, bill))
        return;
    add_translation(s, w);
    if (own_bound > 0 && (billed->bound == 0 || billed->bound > own_bound)) {
        billed->bound = own_bound;
        billed->known = own_known;
    }
}
