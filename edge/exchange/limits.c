/* SPDX-License-Identifier: Apache-2.0
 * The limits on calls and tokens that count this call (F23). The ledger decides. The edge tells the
 * client what is left, and repeats a refusal for a moment (edge/mirror/refusals.h).
 */
#include "edge/exchange/limits.h"

#include "edge/exchange/exchange_state.h"
#include "edge/money/tokens.h"
#include "proto/rules/budget.h"

enum {
    WHOLE_S = 61,              /* after its last call a limit is whole again */
    /* Claude Code warns when it is told that one of these shares is used. */
    FIRST_WARNING_PERCENT = 75,
    LAST_WARNING_PERCENT = 95,
};

static struct proto_tokens tokens_of(const struct edge_exchange *x)
{
    const struct edge_try t = exchange_try(x);
    return edge_tokens(&t, x->money.raised);
}

/* ---- refusals ---- */

/* All that decides about a call but its size. */
static void name_calls(const struct edge_exchange *x, struct proto_hash *of)
{
    const struct edge_request *r = &x->request;
    const char *const names[] = {x->money.bound.price_model,
                                 r->call.model,
                                 r->route->provider->name,
                                 r->call.customer,
                                 r->user,
                                 r->agent,
                                 r->env,
                                 r->session};
    struct proto_sha256 h;
    proto_sha256_init(&h);
    proto_sha256_add(&h, r->cred.b, sizeof r->cred.b);
    for (size_t i = 0; i < sizeof names / sizeof *names; i++)
        proto_sha256_add(&h, names[i], strlen(names[i]) + 1);
    for (unsigned i = 0; i < r->call.parts.n_others; i++) { /* Their budgets can throttle it. */
        const char *model = r->call.parts.others[i].model;
        proto_sha256_add(&h, model, strlen(model) + 1);
    }
    proto_sha256_out(&h, of);
}

bool exchange_refused_lately(struct edge_exchange *x, struct edge_refusal *refusal)
{
    struct proto_hash of;
    struct edge_refusals *refusals = x->ctx->refusals;
    uint64_t now_ms = uv_now(x->ctx->loop);
    /* A call that was made before gets another answer. */
    if (!edge_refusals_any(refusals, now_ms) || !proto_hash_none(&x->request.idempotency))
        return false;
    if (x->request.call.parts.loadable > 0) /* It may yet get a bound that fits the limit. */
        return false;
    name_calls(x, &of);
    return edge_refusals_find(refusals, &of, tokens_of(x), now_ms, refusal);
}

/* Whether the limits would admit the same call again. */
static bool has_room(const struct proto_result *r, uint32_t tokens)
{
    if (r->shape != PROTO_SHAPE_reserved)
        return true;
    for (uint32_t i = 0; i < r->body.reserved.rates.n; i++) {
        const struct proto_rate *rate = &r->body.reserved.rates.e[i];
        if (rate->left < (rate->tokens ? tokens : 1))
            return false;
    }
    return true;
}

void exchange_note_limits(struct edge_exchange *x, const struct ledger_answer *a)
{
    struct proto_hash of;
    struct edge_refusals *refusals = x->ctx->refusals;
    const struct proto_result *r = a->result;
    const bool limited = r->shape == PROTO_SHAPE_limited && r->code != PROTO_LIMIT_PARALLEL;
    uint64_t now_ms = uv_now(x->ctx->loop);
    if (!limited && !edge_refusals_any(refusals, now_ms))
        return;
    const struct proto_tokens tokens = tokens_of(x);
    name_calls(x, &of);
    if (limited)
        edge_refusals_note(refusals, &of, r, a->index, now_ms);
    else
        edge_refusals_end(refusals, &of, tokens, has_room(r, tokens.likely), now_ms);
}

/* ---- header fields, as OpenAI's clients read them ---- */

/* Returns the field's value, to be written. */
static struct proto_text add(struct exchange_limit_fields *f, const char *name)
{
    struct exchange_limit_field *field = &f->e[f->n++];
    field->name = name;
    return proto_text_over(field->value, sizeof field->value);
}

static void add_rate(struct exchange_limit_fields *f, const struct proto_rate *r, unsigned reset_s)
{
    struct proto_text t =
        add(f, r->tokens ? "x-ratelimit-limit-tokens" : "x-ratelimit-limit-requests");
    proto_text_uint(&t, r->limit);
    t = add(f, r->tokens ? "x-ratelimit-remaining-tokens" : "x-ratelimit-remaining-requests");
    proto_text_uint(&t, r->left);
    t = add(f, r->tokens ? "x-ratelimit-reset-tokens" : "x-ratelimit-reset-requests");
    if (reset_s >= 60) {
        proto_text_uint(&t, reset_s / 60);
        proto_text_put(&t, "m");
    }
    proto_text_uint(&t, reset_s % 60);
    proto_text_put(&t, "s");
}

/* A whole answer counts its own cost. A stream's head is sent before that is known. */
static struct exchange_budget tightest_budget(const struct edge_exchange *x)
{
    const struct proto_refused *r = &x->error.budget;
    struct exchange_budget b = x->limits.budget;
    if (x->error.has_budget && (r->scope == PROTO_SCOPE_key || r->scope == PROTO_SCOPE_member))
        return (struct exchange_budget){true, r->limit, edge_error_left(&x->error), r->reset_us};
    b.left = b.left > x->hold.charged_nanos ? b.left - x->hold.charged_nanos : 0;
    return b;
}

static void add_budget(const struct edge_exchange *x, struct exchange_limit_fields *f)
{
    const struct edge_field_names *names = &x->ctx->config->fields;
    const struct exchange_budget b = tightest_budget(x);
    if (!b.known)
        return;
    struct proto_text t = add(f, names->budget_left);
    proto_text_money(&t, b.left);
    t = add(f, names->budget_limit);
    proto_text_money(&t, b.limit);
    if (b.reset_us == 0)
        return;
    t = add(f, names->budget_reset);
    proto_text_time(&t, b.reset_us);
}

/* ---- the budget that binds, as coding agents read it ---- */

#define UNIFIED "anthropic-ratelimit-unified-"

static void add_word(struct exchange_limit_fields *f, const char *name, const char *word)
{
    struct proto_text t = add(f, name);
    proto_text_put(&t, word);
}

static void add_number(struct exchange_limit_fields *f, const char *name, int64_t number)
{
    struct proto_text t = add(f, name);
    proto_text_int(&t, number);
}

/* `percent` is below 100. */
static void add_fraction(struct exchange_limit_fields *f, const char *name, int percent)
{
    struct proto_text t = add(f, name);
    proto_text_put(&t, percent < 10 ? "0.0" : "0.");
    proto_text_int(&t, percent);
}

static void add_for_claude_code(struct exchange_limit_fields *f, int percent, int64_t reset_s)
{
    const char *status = percent >= FIRST_WARNING_PERCENT ? "allowed_warning" : "allowed";
    add_word(f, UNIFIED "status", status);
    add_word(f, UNIFIED "representative-claim", "overage");
    add_word(f, UNIFIED "overage-status", status);
    add_fraction(f, UNIFIED "overage-utilization", percent);
    if (percent >= LAST_WARNING_PERCENT)
        add_fraction(f, UNIFIED "overage-surpassed-threshold", LAST_WARNING_PERCENT);
    else if (percent >= FIRST_WARNING_PERCENT)
        add_fraction(f, UNIFIED "overage-surpassed-threshold", FIRST_WARNING_PERCENT);
    if (reset_s == 0)
        return;
    add_number(f, UNIFIED "reset", reset_s);
    add_number(f, UNIFIED "overage-reset", reset_s);
}

/* Codex names the limit after its minutes, and knows a month as 30 days. */
static void add_for_codex(struct exchange_limit_fields *f, int percent, int64_t reset_s,
                          unsigned window)
{
    static const int minutes[PROTO_WINDOW_LAST + 1] = {[PROTO_WINDOW_hourly] = 60,
                                                       [PROTO_WINDOW_daily] = 24 * 60,
                                                       [PROTO_WINDOW_weekly] = 7 * 24 * 60,
                                                       [PROTO_WINDOW_monthly] = 30 * 24 * 60};
    add_number(f, "x-codex-primary-used-percent", percent);
    if (window <= PROTO_WINDOW_LAST && minutes[window] != 0)
        add_number(f, "x-codex-primary-window-minutes", minutes[window]);
    if (reset_s != 0)
        add_number(f, "x-codex-primary-reset-at", reset_s);
}

/* The call was admitted, so the share stays below 100 %, which would mean "blocked". */
static int used_percent(const struct edge_exchange *x)
{
    const struct exchange_budget *b = &x->limits.binding;
    const __int128 used = (__int128)b->limit - b->left + x->hold.charged_nanos;
    return used >= b->limit ? 99 : (int)(used * 100 / b->limit);
}

static void add_for_agents(const struct edge_exchange *x, struct exchange_limit_fields *f)
{
    const struct edge_dialect *dialect = x->request.call.dialect;
    const int64_t reset_s = x->limits.binding.reset_us / 1000000;
    if (dialect->schema == EDGE_SCHEMA_MESSAGES)
        add_for_claude_code(f, used_percent(x), reset_s);
    else if (dialect->schema == EDGE_SCHEMA_RESPONSES)
        add_for_codex(f, used_percent(x), reset_s, x->limits.window);
}

/* ---- all of them ---- */

void exchange_limit_fields(const struct edge_exchange *x, int status,
                           struct exchange_limit_fields *f)
{
    const struct proto_limited *l = &x->error.limit;
    f->n = 0;
    if (x->limits.budget.known || x->error.has_budget)
        add_budget(x, f);
    /* With these headers, Claude Code takes a provider's 429 for the end of the budget. */
    if (x->limits.binding.known && status == 200)
        add_for_agents(x, f);
    if (!x->error.has_limit) {
        for (uint32_t i = 0; i < x->limits.n_rates; i++)
            add_rate(f, &x->limits.rates[i], WHOLE_S);
    } else if (strcmp(x->error.type, "parallel") != 0) {
        const struct proto_rate r = {strcmp(x->error.type, "requests") != 0, l->limit, l->left};
        add_rate(f, &r, x->error.retry_after_s);
    }
}

const char *exchange_own_bound(const struct edge_exchange *x, char out[EXCHANGE_NUMBER_TEXT])
{
    if (!edge_bound_is_own(&x->money.bound, &x->request.call))
        return NULL;
    struct proto_text t = proto_text_over(out, EXCHANGE_NUMBER_TEXT);
    proto_text_int(&t, x->money.bound.max_output);
    return out;
}
