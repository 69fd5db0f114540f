/* SPDX-License-Identifier: Apache-2.0
 * One question to one moderator: about the request, or in EX_REVIEW about the answer. Of a request it
 * gets only the texts that it has not seen for this key lately: an agent sends the same ones in every
 * turn. What goes wrong refuses the call (x->guard->is).
 */
#include "edge/exchange/exchange_state.h"

#include "edge/exchange/moderate.h"
#include "edge/guard/moderator.h"
#include "edge/guard/presidio.h"
#include "proto/base/log.h"

#include <errno.h>
#include <stdlib.h>
#include <sys/param.h>

struct exchange_question {
    const struct edge_guardrail *rail;
    struct fetch_call *fetch;
    struct base_buf body, reply;
    struct edge_presidio presidio;
    size_t n;
    struct asked {
        struct proto_hash hash;
        struct edge_passage *passage; /* for Presidio */
    } texts[];
};

void exchange_forget_question(struct edge_exchange *x)
{
    struct exchange_question *q = x->question;
    if (q == NULL)
        return;
    if (q->fetch != NULL)
        fetch_free(q->fetch);
    base_buf_close(&q->body);
    base_buf_close(&q->reply);
    edge_presidio_close(&q->presidio);
    free(q);
    x->question = NULL;
    x->room.question = 0;
}

/* The rest of a question is in what its request or answer has claimed for copies. */
static void count_memory(struct edge_exchange *x, const struct exchange_question *q)
{
    x->room.question = q->reply.end + (x->state == EX_REVIEW ? MIN(q->body.end, x->room.bytes) : 0);
    exchange_count_room(x);
}

/* Sets x->question, with room for so many texts. NULL: the guard has refused. */
static struct exchange_question *new_question(struct edge_exchange *x,
                                              const struct edge_guardrail *rail, size_t texts)
{
    struct exchange_question *q = x->question = calloc(1, sizeof *q + texts * sizeof *q->texts);
    if (q == NULL) {
        edge_guard_check(&x->guard->is, -ENOMEM);
        return NULL;
    }
    q->rail = rail;
    base_buf_init(&q->reply, EDGE_MODERATOR_REPLY_MAX);
    return q;
}

/* Of a text with all its parts, for this key and this moderator. It becomes the question's next one. */
static const struct proto_hash *note_hash(const struct edge_exchange *x,
                                          struct exchange_question *q, const struct edge_text *t)
{
    const struct proto_hash *moderator = &q->rail->moderator->mark;
    struct proto_sha256 h;
    proto_sha256_init(&h);
    proto_sha256_add(&h, x->request.cred.b, sizeof x->request.cred.b);
    proto_sha256_add(&h, moderator->b, sizeof moderator->b);
    proto_sha256_add(&h, (t->traits & EDGE_TEXT_JSON) != 0 ? "j" : "t", 1);
    for (; t != NULL; t = edge_text_next(t)) {
        proto_sha256_add(&h, t->text.p, t->text.n);
        proto_sha256_add(&h, "\n", 1);
    }
    proto_sha256_out(&h, &q->texts[q->n].hash);
    return &q->texts[q->n].hash;
}

static bool checks(const struct edge_guardrail *rail, uint32_t places)
{
    for (enum proto_place place = 1; place <= PROTO_PLACE_LAST; place++)
        if ((places >> place & 1) != 0 &&
            edge_guardrail_action(rail, PROTO_DETECTOR_moderation, place) != PROTO_ACTION_off)
            return true;
    return false;
}

/* ---- writing ---- */

static void write_for_presidio(struct edge_exchange *x, const struct edge_guardrail *rail)
{
    struct edge_guard *g = &x->guard->is;
    struct exchange_question *q = new_question(x, rail, g->passages.n);
    for (size_t i = 0; q != NULL && i < g->passages.n && edge_guard_ok(g); i++) {
        struct edge_passage *passage = g->passages.e[i];
        if (!checks(rail, passage->places))
            continue;
        const struct edge_ranges *known =
            edge_recall_get(x->ctx->recall, note_hash(x, q, &passage->is), uv_now(x->ctx->loop));
        if (known != NULL)
            edge_presidio_act(g, rail, passage, known);
        else if (edge_presidio_add(&q->presidio, g, &passage->is, &q->body))
            q->texts[q->n++].passage = passage;
    }
    if (q != NULL && q->n > 0)
        edge_presidio_end(g, rail->moderator, &q->body);
}

/* Empties the texts that the moderator need not see. */
static void write_of_request(struct edge_exchange *x, const struct edge_guardrail *rail,
                             struct edge_texts *texts)
{
    struct exchange_question *q = new_question(x, rail, texts->n);
    for (size_t i = 0; q != NULL && i < texts->n; i++) {
        struct edge_text *t = &texts->e[i];
        if ((t->traits & EDGE_TEXT_LATER) != 0)
            continue;
        if (t->text.n == 0 || (t->traits & EDGE_TEXT_LABEL) != 0 || !checks(rail, 1u << t->place) ||
            edge_keys_knows(x->ctx->cleared, note_hash(x, q, t), uv_now(x->ctx->loop)))
            t->text.n = 0;
        else
            q->n++;
    }
    if (q != NULL && q->n > 0)
        edge_guard_check(&x->guard->is, edge_moderator_ask(rail->moderator, texts, &q->body));
}

static void write_of_answer(struct edge_exchange *x, const struct edge_guardrail *rail,
                            const struct edge_texts *request)
{
    struct edge_guard *g = &x->guard->is;
    struct exchange_question *q = new_question(x, rail, 0);
    if (q == NULL)
        return;
    q->n = g->passages.n;
    if (q->n > 0)
        edge_guard_check(
            g, edge_moderator_ask_answer(rail->moderator, request, &g->passages, &q->body));
}

bool exchange_find_texts(struct edge_exchange *x, struct edge_texts *texts)
{
    struct edge_call *call = &x->request.call;
    struct edge_error error;
    const bool found = edge_call_reopen(call, &error) && edge_texts_of_call(texts, call);
    return edge_guard_check(&x->guard->is, found ? 0 : -ENOMEM);
}

static void write_question(struct edge_exchange *x, const struct edge_guardrail *rail)
{
    struct edge_texts texts = {0};
    if (rail->moderator->kind == EDGE_MODERATOR_PRESIDIO)
        write_for_presidio(x, rail);
    else if (exchange_find_texts(x, &texts) && x->state == EX_REVIEW)
        write_of_answer(x, rail, &texts);
    else if (edge_guard_ok(&x->guard->is))
        write_of_request(x, rail, &texts);
    free(texts.e);
    edge_call_close(&x->request.call);
}

bool exchange_ask(struct edge_exchange *x, const struct edge_guardrail *rail,
                  fetch_progress *on_reply)
{
    char path[FETCH_URL_MAX];
    write_question(x, rail);
    struct exchange_question *q = x->question;
    if (edge_guard_ok(&x->guard->is) && q->n > 0) {
        struct fetch_request r = {.server = &rail->moderator->provider.server,
                                  .path = edge_moderator_path(rail->moderator),
                                  .body = base_buf_at(&q->body),
                                  .body_len = base_buf_len(&q->body),
                                  .fields = {"Content-Type: application/json"}};
        count_memory(x, q);
        edge_extras_add(&rail->moderator->provider.extras, &r, path);
        if (edge_guard_check(&x->guard->is,
                             fetch_start(x->ctx->fetcher, &r, on_reply, x, &q->fetch)))
            return true;
    }
    exchange_forget_question(x);
    return false;
}

/* ---- the reply ---- */

static void read_reply(struct edge_exchange *x, struct exchange_question *q)
{
    struct edge_guard *g = &x->guard->is;
    const struct proto_str reply = edge_buf_str(&q->reply);
    const uint64_t now_ms = uv_now(x->ctx->loop);
    const bool answer = x->state == EX_REVIEW;
    if (q->rail->moderator->kind != EDGE_MODERATOR_PRESIDIO) {
        const bool safe = edge_moderator_clears(g, q->rail, q->n, answer, reply);
        for (size_t i = 0; safe && !answer && i < q->n; i++)
            edge_keys_accepted(x->ctx->cleared, &q->texts[i].hash, &x->org, now_ms);
    } else if (edge_presidio_read(&q->presidio, g, reply)) {
        for (size_t i = 0; i < q->n; i++) {
            if (!answer)
                edge_recall_put(x->ctx->recall, &q->texts[i].hash, &q->presidio.found[i], now_ms);
            edge_presidio_act(g, q->rail, q->texts[i].passage, &q->presidio.found[i]);
        }
    }
}

bool exchange_take_reply(struct edge_exchange *x)
{
    struct exchange_question *q = x->question;
    struct fetch_call *up = q->fetch;
    const struct proto_str more = edge_buf_str(&up->in);
    const int rc = more.n > 0 ? base_buf_add(&q->reply, more.p, more.n) : 0;
    base_buf_clear(&up->in);
    count_memory(x, q);
    const bool fits = base_buf_len(&q->reply) < EDGE_CALL_BYTES ||
                      http_memory_used(x->ctx->memory) <= x->ctx->memory->limit;
    if (rc == 0 && fits && up->end == FETCH_RUNNING && !up->timed_out)
        return false;
    if (!fits) {
        x->ctx->memory->refusals++;
        edge_guard_fail(&x->guard->is, 503, "the gateway has no memory for its moderator's reply");
    } else if (rc < 0) {
        edge_guard_fail(&x->guard->is, 503,
                        "its moderator's reply is too long: the limit is %d MiB",
                        EDGE_MODERATOR_REPLY_MAX >> 20);
    } else if (up->end != FETCH_COMPLETE || up->status != 200) {
        base_log_seldom(BASE_LOG_WARN, "moderator_failed", q->rail->moderator->provider.name,
                        BASE_I("status", up->status), BASE_S("why", up->why), NULL);
        edge_guard_fail(&x->guard->is, 503, "its moderator is not available");
    } else {
        read_reply(x, q);
    }
    exchange_forget_question(x);
    return true;
}
