/* SPDX-License-Identifier: Apache-2.0
 * A trial begins as an admin call, which bounds the output and waits for the newest prices. Then an
 * exchange takes the request over.
 */
#include "edge/admin/trial.h"

#include "edge/exchange/exchange.h"
#include "edge/stage/stage.h"

#include <stdlib.h>

/* ---- the body ---- */

/* The exchange refuses a bound that is not a positive integer. */
static void bound_output(yyjson_mut_doc *doc, yyjson_mut_val *body)
{
    static const char *const names[] = {"max_tokens", "max_completion_tokens"};
    bool given = false;
    for (size_t i = 0; i < sizeof names / sizeof *names; i++) {
        yyjson_mut_val *bound = yyjson_mut_obj_get(body, names[i]);
        if (yyjson_mut_is_null(bound) || yyjson_mut_get_num(bound) > ADMIN_TRIAL_OUTPUT_MAX)
            yyjson_mut_set_uint(bound, ADMIN_TRIAL_OUTPUT_MAX);
        if (bound != NULL)
            given = true;
    }
    if (!given)
        yyjson_mut_obj_add_uint(doc, body, names[0], ADMIN_TRIAL_OUTPUT_MAX);
}

static bool fail_memory(struct admin_call *c)
{
    return admin_call_fail_as(c, 503, "unavailable", HTTP_MEMORY_REFUSAL, NULL);
}

/* Returns false if the call has failed. */
static bool rewrite_body(struct admin_call *c)
{
    size_t n;
    const char *sent = http_request_body(c->req, &n);
    yyjson_doc *doc = yyjson_read(sent, n, 0);
    yyjson_mut_val *body = yyjson_val_mut_copy(c->doc, yyjson_doc_get_root(doc));
    yyjson_doc_free(doc);
    if (!yyjson_mut_is_obj(body))
        return admin_call_fail(c, 400, "invalid",
                               "the body must be a JSON object with model and messages");
    if (yyjson_mut_is_true(yyjson_mut_obj_get(body, "stream")))
        return admin_call_fail_field(c, "stream", ": a trial call cannot stream");
    if (yyjson_mut_get_num(yyjson_mut_obj_get(body, "n")) > 1)
        return admin_call_fail_field(c, "n", ": a trial call has only one choice");
    bound_output(c->doc, body);
    char *text = yyjson_mut_val_write(body, 0, &n);
    const bool replaced = text != NULL && http_request_replace_body(c->req, text, n) == 0;
    free(text);
    return replaced || fail_memory(c);
}

/* ---- the steps ---- */

/* Trials can take minutes, so they must not get all connections of the port. */
static void start(struct admin_call *c)
{
    struct edge_context *ctx = c->port->calls_context;
    if (http_request_is_gone(c->req))
        admin_call_reply(c, 503);
    else if (edge_exchange_count_trials(ctx, NULL) >= ADMIN_TRIALS_MAX ||
             edge_exchange_count_trials(ctx, &c->command.head.cred) >= ADMIN_TRIALS_OF_KEY_MAX)
        admin_call_fail(c, 429, "busy",
                        "too many trial calls at once (at most %d for a key, and %d in all)",
                        ADMIN_TRIALS_OF_KEY_MAX, ADMIN_TRIALS_MAX);
    else
        edge_exchange_start_trial(ctx, admin_call_hand_over(c));
}

static void on_prices(void *arg, bool ok)
{
    (void)ok; /* The ledger refuses a hold at outdated prices. */
    start(arg);
}

static void on_totals(struct admin_call *c, const struct ledger_answer *a)
{
    struct edge_prices *prices = c->port->calls_context->prices;
    union admin_row row;
    if (admin_answer_row(a, PROTO_QUERY_totals, &row) &&
        row.totals.price_version == edge_prices_version(prices)) {
        start(c);
        return;
    }
    struct edge_prices_waiter *waiter = malloc(sizeof *waiter);
    if (waiter == NULL) {
        fail_memory(c);
        return;
    }
    *waiter = (struct edge_prices_waiter){.call = on_prices, .arg = c};
    c->own = waiter;
    c->release = free;
    edge_prices_wait(prices, waiter);
}

void admin_trial_serve(struct admin_call *c)
{
    struct edge_request request = {.config = c->port->config, .http = c->req};
    struct edge_error error;
    if (!edge_key_read(&request, &error)) {
        admin_call_fail_as(c, error.status, error.code, error.message, NULL);
        return;
    }
    c->command.head.cred = request.cred;
    c->query.head.kind = PROTO_QUERY_totals;
    if (rewrite_body(c))
        admin_call_ask(c, on_totals);
}
