/* SPDX-License-Identifier: Apache-2.0
 * Calls whose provider speaks another API than their client (edge/translate). For all other calls
 * these functions translate nothing.
 */
#include "edge/exchange/translate.h"

#include "edge/dialect/gemini.h"
#include "edge/dialect/hosts.h"
#include "edge/exchange/exchange_state.h"
#include "edge/exchange/failover/repair_memory.h"
#include "edge/target/request.h"
#include "edge/translate/chat_format.h"
#include "edge/translate/embedding.h"
#include "edge/translate/enforcement.h"
#include "edge/translate/file_parts.h"
#include "edge/translate/to_chat.h"
#include "proto/base/clock.h"
#include "proto/http/request.h"
#include "proto/wire/hash.h"

#include <stdio.h>
#include <stdlib.h>

static bool translates(const struct edge_exchange *x)
{
    return x->upstream != x->request.call.dialect;
}

bool exchange_becomes_chat(const struct edge_exchange *x)
{
    return edge_dialect_becomes_chat(x->request.call.dialect, x->upstream);
}

static struct edge_answer_source source_of(struct edge_exchange *x)
{
    return (struct edge_answer_source){.call = &x->request.call,
                                       .upstream = x->upstream,
                                       .tools = &x->tools,
                                       .meter = &x->reply.meter,
                                       .id = x->reserve.id,
                                       .created_s = base_wall_us() / 1000000,
                                       .has_format = x->wants_format,
                                       .stops = &x->stops,
                                       .has_media = &x->has_media};
}

/* The provider bills what it gets. So a body whose parts may differ is read again. */
static bool read_translation(struct edge_exchange *x, struct edge_error *error)
{
    struct edge_call *call = &x->request.call;
    struct edge_call sent = {.dialect = x->upstream, .hosted_calls = call->hosted_calls};
    if (call->dialect->free) /* A count goes no further than to a chat. */
        sent.dialect = &edge_dialect_chat;
    const struct proto_str body = edge_buf_str(&x->forwarded);
    if (yyjson_arr_size(yyjson_obj_get(call->root, "input")) == 0 && call->dialect->free &&
        yyjson_obj_get(call->root, "messages") == NULL)
        return true; /* such a count has no parts, and may have no message */
    const bool ok = edge_call_read_sent(&sent, body, NULL, error);
    edge_call_close(&sent);
    sent.parts.limited_by_edge |= sent.parts.hosted > 0 && call->parts.limited_by_edge;
    if (ok)
        edge_call_hold_as(call, &sent);
    return ok;
}

/* OpenAI's cache hits steadily only with a prompt_cache_key. A client of messages cannot send one, so
 * it needs no session: a system prompt or tools show that its calls have something to cache. */
static uint64_t conversation_to_name(const struct edge_request *r)
{
    const bool repeats = r->call.dialect->schema == EDGE_SCHEMA_MESSAGES &&
                         (yyjson_get_len(yyjson_obj_get(r->call.root, "system")) > 0 ||
                          yyjson_get_len(yyjson_obj_get(r->call.root, "tools")) > 0);
    if (!r->route->provider->kind->exact_chat || r->call.dialect->free ||
        (r->session[0] == '\0' && !repeats))
        return 0;
    return edge_conversation_of(r);
}

/* All workers share the memory, because a conversation's turns may reach any of them. */
static struct edge_marks marks_of(const struct edge_exchange *x)
{
    static struct edge_marks_memory memory;
    const struct edge_request *r = &x->request;
    if (x->upstream->schema != EDGE_SCHEMA_MESSAGES)
        return (struct edge_marks){0};
    const uint64_t of[] = {base_get_le(r->cred.b, sizeof(uint64_t)),
                           edge_repair_tag(r->call.model, strlen(r->call.model))};
    return (struct edge_marks){.memory = &memory,
                               .seed = edge_repair_tag(of, sizeof of),
                               .now_ms = x->started_ms,
                               .precedent = x->turns.precedent};
}

static bool write_translation(struct edge_exchange *x, struct edge_error *error)
{
    const struct edge_request *r = &x->request;
    x->request.call.guarded = x->guard != NULL;
    x->wants_format = edge_answer_has_format(&r->call);
    x->marks = marks_of(x);
    if (base_buf_reserve(&x->forwarded, r->call.body_len) < 0) /* so it seldom has to move */
        return edge_error_no_memory(error);
    const struct edge_translation translation = {.call = &r->call,
                                                 .upstream = x->upstream,
                                                 .route = r->route,
                                                 .max_output = edge_bound_to_write(&x->money.bound),
                                                 .tools = &x->tools,
                                                 .losses = &x->losses,
                                                 .conversation = conversation_to_name(r),
                                                 .marks = &x->marks,
                                                 .stops = &x->stops};
    const bool ok = edge_translate_request(&translation, &x->forwarded, error);
    if (ok && r->call.amends.unenforced &&
        !edge_enforcement_remove(&r->call, x->upstream, &x->forwarded, &x->losses))
        return edge_error_no_memory(error);
    const bool differs = edge_losses_any(&x->losses) || x->losses.recast ||
                         r->call.parts.windows > 0 ||
                         edge_dialect_is_composed(r->call.dialect, x->upstream) ||
                         x->upstream->schema == EDGE_SCHEMA_RESPONSES;
    x->plan.lossy |= !ok || edge_losses_any(&x->losses);
    if (!ok || (differs && !read_translation(x, error)))
        return false;
    return edge_hosts_append(&r->call, r->route, &x->forwarded) || edge_error_no_memory(error);
}

static void choose_betas(struct edge_exchange *x)
{
    const struct edge_request *r = &x->request;
    struct edge_betas *b = &x->betas;
    const bool asks = x->upstream->schema == EDGE_SCHEMA_MESSAGES && r->http != NULL;
    b->terms.version = asks ? http_request_header(r->http, "anthropic-version") : NULL;
    b->terms.betas[0] = '\0';
    b->terms.n_removed = 0;
    b->window = 0;
    b->any_out = false;
    if (asks)
        edge_betas_choose(b, &r->call, r->route, http_request_header(r->http, "anthropic-beta"),
                          &x->losses);
}

/* A translated count is estimated, and bedrock-runtime lacks Anthropic's path for that. */
static bool counts_here(const struct edge_exchange *x)
{
    const bool at_bedrock = x->request.route->provider->layout == EDGE_LAYOUT_BEDROCK &&
                            x->upstream->schema == EDGE_SCHEMA_MESSAGES;
    return x->request.call.dialect->free && (at_bedrock || translates(x));
}

static bool write_embedding(struct edge_exchange *x, struct edge_error *error)
{
    const struct edge_request *r = &x->request;
    x->upstream = &edge_dialect_gemini_embeddings;
    x->wants_base64 = edge_embedding_wants_base64(&r->call);
    choose_betas(x);
    return edge_embedding_request(&r->call, r->route, &x->forwarded, &x->losses, error);
}

/* Google's errors have their message where OpenAI's clients look for it. */
static bool translate_embedding(struct edge_exchange *x)
{
    struct exchange_reply *r = &x->reply;
    return r->status >= 300 || r->meter.failed ||
           edge_embedding_answer(x->request.call.model, x->wants_base64, r->meter.usage.prompt,
                                 &r->answer);
}

static bool write_in_upstream(struct edge_exchange *x, struct edge_error *error)
{
    const struct edge_request *r = &x->request;
    x->losses.names[0] = '\0';
    x->losses.full = x->losses.told = x->losses.recast = false;
    x->losses.stand_in_bytes = 0;
    x->marks = (struct edge_marks){0};
    base_buf_clear(&x->stops.list);
    x->stops.reached = x->has_media = false;
    if (edge_embedding_needs_gemini(&r->call, r->route))
        return write_embedding(x, error);
    if (translates(x) && !write_translation(x, error))
        return false;
    if (edge_losses_any(&r->reshape_losses))
        edge_losses_merge(&x->losses, &r->reshape_losses);
    choose_betas(x);
    if (translates(x))
        return true;
    /* A body that is edited or read again must be in one piece. So must one that has lost LiteLLM's
     * fields: pieces would point into a copy that repaired_body.c frees before they are sent. */
    if (x->betas.terms.n_removed == 0 && !edge_cloud_edits(&r->call, r->route) && !counts_here(x) &&
        !r->has_litellm_fields && !edge_file_parts_may_differ(&r->call, r->route) &&
        !edge_chat_format_applies(&r->call, r->route))
        return edge_call_edit_pieces(&r->call, r->route, edge_bound_to_write(&x->money.bound),
                                     &x->forwarded, &x->pieces, error);
    return edge_call_edit(&r->call, r->route, edge_bound_to_write(&x->money.bound), &x->forwarded,
                          error);
}

void exchange_drop_body(struct edge_exchange *x)
{
    base_buf_close(&x->forwarded);
    free(x->pieces.list);
    x->pieces = (struct edge_pieces){0};
}

static void hash_body(struct edge_exchange *x)
{
    struct proto_sha256 h;
    proto_sha256_init(&h);
    for (size_t i = 0; i < x->pieces.n; i++)
        proto_sha256_add(&h, x->pieces.list[i].iov_base, x->pieces.list[i].iov_len);
    if (x->pieces.list == NULL)
        proto_sha256_add(
            &h, base_buf_len(&x->forwarded) > 0 ? base_buf_at(&x->forwarded) : x->request.call.body,
            exchange_body_bytes(x));
    proto_sha256_out(&h, &x->body_hash);
}

bool exchange_write_body(struct edge_exchange *x)
{
    const struct edge_request *r = &x->request;
    x->upstream = edge_call_upstream(&r->call, r->route);
    exchange_drop_body(x);
    struct edge_error error;
    if (!write_in_upstream(x, &error) ||
        !edge_cloud_edit(&r->call, r->route, &x->betas.terms, &x->forwarded, &error))
        return exchange_record_error(x, &error);
    if (edge_file_parts_may_differ(&r->call, r->route) &&
        !edge_file_parts_edit(&r->call, r->route, &x->forwarded))
        return exchange_fail_for_memory(x);
    if (edge_chat_format_applies(&r->call, r->route) &&
        !edge_chat_format_edit(&r->call, &x->forwarded, &x->losses))
        return exchange_fail_for_memory(x);
    if (edge_provider_signs(r->route->provider))
        hash_body(x);
    return true;
}

bool exchange_count_here(struct edge_exchange *x)
{
    struct exchange_reply *reply = &x->reply;
    const struct edge_call *call = &x->request.call;
    if (!counts_here(x))
        return false;
    const struct proto_str body = base_buf_len(&x->forwarded) > 0
                                      ? edge_buf_str(&x->forwarded)
                                      : (struct proto_str){call->body, (uint32_t)call->body_len};
    exchange_note_losses(x, false);
    if (!edge_to_chat_count(call, body, &reply->answer)) {
        (void)exchange_fail_for_memory(x);
        return true;
    }
    (void)snprintf(reply->content_type, sizeof reply->content_type, "application/json");
    reply->status = 200;
    x->finish = FINISH_ANSWER;
    return true;
}

bool exchange_translate_events(struct edge_exchange *x, edge_sse_judge *meter)
{
    struct exchange_reply *reply = &x->reply;
    const bool last = reply->fetch->end == FETCH_COMPLETE;
    if (reply->framed)
        edge_frames_feed(&reply->frames, &reply->fetch->in, last);
    if (!translates(x))
        return true;
    if (reply->translator == NULL) {
        const struct edge_answer_source source = source_of(x);
        reply->translator = edge_translator_new(&source, meter, x);
    }
    return reply->translator != NULL &&
           edge_translator_feed(reply->translator, &reply->fetch->in, last);
}

bool exchange_translate_answer(struct edge_exchange *x)
{
    if (x->upstream->embeds && x->request.route->provider->kind->gemini_apart)
        return edge_embedding_add_index(&x->reply.answer);
    if (!translates(x))
        return true;
    if (x->upstream->action != NULL)
        return translate_embedding(x);
    const struct edge_answer_source source = source_of(x);
    return edge_translate_answer(&source, x->reply.status, &x->reply.answer);
}

void exchange_refuse_media(struct edge_exchange *x)
{
    struct edge_error error;
    edge_error_set(&error, 400, "invalid_request_error", "not_translatable",
                   EDGE_MEDIA_ANSWER_MESSAGE);
    error.no_retry = true;
    (void)exchange_record_error(x, &error);
}

void exchange_end_translation(struct edge_exchange *x)
{
    edge_translator_free(x->reply.translator);
    x->reply.translator = NULL;
}
