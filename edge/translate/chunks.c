/* SPDX-License-Identifier: Apache-2.0 */
#include "edge/translate/chunks.h"

#include "proto/each.h"

void chunk_put_head(struct edge_writer *w, yyjson_val *message, const char *object,
                    int64_t created_s)
{
    edge_write(w, "{'id':%s,'object':'%r','created':%d,'model':%s,'choices':[",
               edge_json_text(message, "id"), proto_str_of(object), created_s,
               edge_json_text(message, "model"));
}

/* Here cached and written tokens are part of the prompt. */
void chunk_put_usage(struct edge_writer *w, const struct edge_usage *u)
{
    const int64_t prompt = u->prompt + (u->cache_apart ? u->cached + u->cache_write : 0);
    edge_write(w,
               ",'usage':{'prompt_tokens':%d,'completion_tokens':%d,'total_tokens':%d,"
               "'prompt_tokens_details':{'cached_tokens':%d,'cache_write_tokens':%d},"
               "'completion_tokens_details':{'reasoning_tokens':%d}}",
               prompt, u->completion, prompt + u->completion, u->cached, u->cache_write,
               u->reasoning);
}

bool chunk_put_picked(struct edge_writer *w, const char *pattern, yyjson_val *content,
                      void (*pick)(struct edge_writer *w, yyjson_val *block))
{
    struct base_buf picked;
    struct edge_writer picker = {.out = &picked};
    base_buf_init(&picked, 0);
    JSON_EACH_ITEM (block, content)
        pick(&picker, block);
    const bool any = base_buf_len(&picked) > 0;
    w->failed = w->failed || picker.failed;
    if (any)
        edge_write(w, pattern, edge_buf_str(&picked));
    base_buf_close(&picked);
    return any;
}

/* ---- streams ---- */

void chunk_begin(struct edge_translator *t)
{
    edge_write(&t->w, "data: %r{'index':0,'delta':{", edge_buf_str(&t->head));
}

void chunk_end(struct edge_translator *t)
{
    edge_write(&t->w, "},'finish_reason':null}]}\n\n");
}

void chunk_begin_answer(struct edge_translator *t, yyjson_val *message)
{
    struct edge_writer head = {.out = &t->head};
    chunk_put_head(&head, message, "chat.completion.chunk", t->created_s);
    t->w.failed |= head.failed;
    chunk_begin(t);
    edge_write(&t->w, "'role':'assistant','content':''");
    chunk_end(t);
}

void chunk_send_text(struct edge_translator *t, const char *name, struct proto_str text)
{
    if (text.n == 0)
        return;
    chunk_begin(t);
    edge_write(&t->w, "'%r':%s", proto_str_of(name), text);
    chunk_end(t);
}

static void put_thoughts(struct edge_translator *t)
{
    if (base_buf_len(&t->thoughts) > 0)
        edge_write(&t->w, "'thinking_blocks':[%r]", edge_buf_str(&t->thoughts));
    base_buf_clear(&t->thoughts);
}

void chunk_end_thought(struct edge_translator *t)
{
    if (!chunk_is_composed(t) || base_buf_len(&t->thoughts) == 0)
        return;
    chunk_begin(t);
    put_thoughts(t);
    chunk_end(t);
}

void chunk_finish(struct edge_translator *t, struct proto_str reason)
{
    chunk_begin(t);
    put_thoughts(t);
    edge_write(&t->w, "},'finish_reason':'%r'}]}\n\n", reason);
}

void chunk_end_stream(struct edge_translator *t, bool failed)
{
    if (!failed && t->call->wants_usage && t->meter->usage.seen) {
        edge_write(&t->w, "data: %r]", edge_buf_str(&t->head));
        chunk_put_usage(&t->w, &t->meter->usage);
        edge_write(&t->w, "}\n\n");
    }
    edge_write(&t->w, "data: [DONE]\n\n");
    t->ended = true;
}
