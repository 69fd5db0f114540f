/* SPDX-License-Identifier: Apache-2.0 */
#include "edge/billing/stripe.h"

#include "proto/base/log.h"

#include <sodium.h>
#include <stdio.h>
#include <stdlib.h>

#define X(name) #name,
struct edge_counter stripe_requests = {"holdfast_edge_stripe_requests_total",
                                       "Requests to Stripe, by outcome.", "end",
                                       .values = {STRIPE_ENDS(X)}};
#undef X

struct stripe_call {
    TAILQ_ENTRY(stripe_call) link;
    struct stripe *stripe;
    struct stripe_request request;
    struct fetch_call *fetch;
    stripe_done *done;
    void *arg;
};

/* Stripe's dashboard finds a request by its id. */
static void log_failure(const struct stripe_call *call, const struct stripe_answer *a)
{
    const char *field = fetch_field(call->fetch, "request-id");
    char id[STRIPE_ID_TEXT];
    stripe_quote(field != NULL ? field : "", id, sizeof id);
    base_log_seldom(a->end == STRIPE_key_refused ? BASE_LOG_ERROR : BASE_LOG_WARN, "stripe_failed",
                    stripe_requests.values[a->end], BASE_S("step", call->request.what),
                    BASE_I("status", a->status), BASE_S("code", stripe_id(a->object, "code")),
                    BASE_S("why", a->why), BASE_S("request", id), NULL);
}

static void finish(struct stripe_call *call, const struct stripe_answer *a)
{
    stripe_requests.n[a->end]++;
    if (a->end != STRIPE_ok && a->end != STRIPE_declined && !call->stripe->quiet)
        log_failure(call, a);
    fetch_free(call->fetch);
    TAILQ_REMOVE(&call->stripe->calls, call, link);
    call->stripe->n_calls--;
    call->done(call->arg, a);
    free(call);
}

static void fail(struct stripe_call *call, enum stripe_end end, const char *why)
{
    struct stripe_answer a = {.end = end};
    stripe_quote(why, a.why, sizeof a.why);
    finish(call, &a);
}

static void on_fetched(void *arg, struct fetch_call *fetch)
{
    struct stripe_call *call = arg;
    if (fetch->end == FETCH_COMPLETE) {
        struct stripe_answer a;
        yyjson_doc *doc = yyjson_read(base_buf_at(&fetch->in), base_buf_len(&fetch->in), 0);
        stripe_answer_read(&a, fetch->status, yyjson_doc_get_root(doc));
        finish(call, &a);
        yyjson_doc_free(doc);
    } else if (fetch->too_large) {
        fail(call, STRIPE_failed, "the answer has more than 4 MiB");
    } else {
        fail(call, STRIPE_unreachable, fetch->why);
    }
}

static int start(struct stripe_call *call)
{
    static const char version[] = "Stripe-Version: " STRIPE_VERSION;
    const struct stripe_request *r = &call->request;
    const bool has_query = !r->post && r->form[0] != '\0';
    char path[STRIPE_PATH_MAX + STRIPE_FORM_MAX], key[STRIPE_KEY_MAX + 32];
    char bearer[EDGE_BILLING_SECRET_MAX + 32];
    (void)snprintf(path, sizeof path, "%s%s%s", r->path, has_query ? "?" : "",
                   has_query ? r->form : "");
    (void)snprintf(key, sizeof key, "Idempotency-Key: %s", r->key);
    (void)snprintf(bearer, sizeof bearer, "Authorization: Bearer %s", call->stripe->secrets->key);
    const struct fetch_request request = {
        .server = call->stripe->server,
        .method = r->post ? NULL : "GET",
        .path = path,
        .body = r->form,
        .body_len = r->post ? strlen(r->form) : 0,
        .fields = {bearer, version, "User-Agent: Holdfast",
                   r->post ? "Content-Type: application/x-www-form-urlencoded" : NULL,
                   r->key[0] != '\0' ? key : NULL}};
    const int rc = fetch_whole(call->stripe->fetcher, &request, STRIPE_ANSWER_MAX, on_fetched, call,
                               &call->fetch);
    sodium_memzero(bearer, sizeof bearer);
    return rc;
}

bool stripe_send(struct stripe *s, const struct stripe_request *r, stripe_done *done, void *arg)
{
    const bool has_room = s->fetcher != NULL && s->n_calls < STRIPE_CALLS_MAX;
    struct stripe_call *call = has_room ? malloc(sizeof *call) : NULL;
    if (call == NULL)
        return false;
    *call = (struct stripe_call){.stripe = s, .request = *r, .done = done, .arg = arg};
    if (start(call) < 0) {
        free(call);
        return false;
    }
    TAILQ_INSERT_TAIL(&s->calls, call, link);
    s->n_calls++;
    return true;
}

int stripe_open(struct stripe *s, uv_loop_t *loop, const struct fetch_server *server,
                const struct edge_billing_secrets *secrets)
{
    *s = (struct stripe){.server = server, .secrets = secrets};
    TAILQ_INIT(&s->calls);
    return fetch_new(&s->fetcher, loop, STRIPE_CALLS_MAX);
}

void stripe_close(struct stripe *s)
{
    struct fetcher *fetcher = s->fetcher;
    s->fetcher = NULL;
    for (struct stripe_call *call = TAILQ_FIRST(&s->calls), *next; call != NULL; call = next) {
        next = TAILQ_NEXT(call, link);
        fail(call, STRIPE_unreachable, "the edge stops");
    }
    fetch_close(fetcher, NULL, NULL);
}
