/* SPDX-License-Identifier: Apache-2.0 */
#include "ledger/node/reply.h"

#include "ledger/core/sight_refusal.h"
#include "proto/base/check.h"
#include "proto/base/log.h"
#include "proto/message/private_budget.h"
#include "proto/message/query.h"
#include "proto/message/reshape.h"
#include "proto/message/result.h"

#include <stdlib.h>

enum {
    REPLY_HEAD_MAX = 1024, /* two texts of at most 128 and 256 bytes, and numbers */
    REPLY_ITEM_MAX = 64,   /* an item without its result */
    STATUS_MAX = 8192,
};

static struct net_frame *begin(const struct request *r, const struct proto_reply_head *head,
                               uint32_t items, size_t room, struct proto_writer *w)
{
    size_t cap = REPLY_HEAD_MAX + room;
    struct proto_reply_head h = *head;
    struct net_frame *f = net_frame_new(cap);
    h.version = r ? (uint16_t)r->version : PROTO_ENVELOPE_VERSION;
    if (!f)
        return NULL;
    *w = proto_writer_over(f->bytes, cap);
    w->level = h.version;
    proto_reply_begin(w, &h, items);
    return f;
}

static struct net_frame *end(struct net_frame *f, const struct proto_writer *w)
{
    if (f && w->full) {
        base_log(BASE_LOG_ERROR, "reply does not fit", NULL);
        net_frame_free(f);
        return NULL;
    }
    if (f)
        f->len = (uint32_t)w->n;
    return f;
}

struct net_frame *reply_frame(const struct request *r, const struct proto_reply_head *head)
{
    struct proto_writer w = {0};
    struct net_frame *f = begin(r, head, 0, 0, &w);
    return end(f, &w);
}

static void put_item(struct proto_writer *w, struct proto_reply_item item)
{
    uint8_t bytes[PROTO_RESULT_MAX];
    struct proto_writer older = {.base = bytes, .cap = sizeof bytes, .level = w->level};
    if (w->level < PROTO_LEVEL_LATEST && item.result.n > 0 &&
        proto_reshape_result(&older, item.result))
        item.result = (struct proto_str){(const char *)bytes, (uint32_t)older.n};
    proto_reply_item_put(w, &item);
}

static void put_older_answer(struct proto_writer *w, const struct request *r,
                             struct proto_str answer)
{
    struct proto_query q;
    struct proto_writer older = {.base = malloc(answer.n), .cap = answer.n, .level = w->level};
    if (older.base && proto_query_get(r->query.p, r->query.n, &q, NULL) &&
        proto_reshape_answer(&older, q.head.kind, answer))
        proto_put_bin(w, older.base, older.n);
    else
        w->full = true;
    free(older.base);
}

/* Reads only the code, so that a success is not decoded. */
static bool is_refusal(struct proto_str result)
{
    struct proto_reader r = proto_reader_over(result.p, result.n);
    uint32_t fields;
    uint64_t code;
    return proto_get_array(&r, &fields, UINT8_MAX) && proto_get_uint(&r, &code, UINT16_MAX) &&
           code != PROTO_OK;
}

/* Returns `result`, or a copy in `spare` with the mark of proto/message/private_budget.h. */
static struct proto_str mark_if_private(struct core_machine *m, const struct request_command *c,
                                        struct proto_str result, uint8_t spare[PROTO_RESULT_MAX])
{
    struct proto_result v;
    struct proto_command command;
    if (!proto_result_get(result.p, result.n, &v, NULL) || v.shape != PROTO_SHAPE_refused)
        return result;
    if (!proto_command_get(c->p, c->n, &command, NULL) ||
        !core_sight_hides_refusal(m, &command.head.cred, v.body.refused.scope))
        return result;
    struct proto_writer w = proto_writer_over(spare, PROTO_RESULT_MAX);
    v.body.refused.subject = PROTO_SUBJECT_PRIVATE;
    if (core_sight_hides_shared(m, &command.head.cred, v.body.refused.scope)) {
        v.body.refused.label.n = 0;
        if (v.body.refused.scope == PROTO_SCOPE_team) /* Other names tell counters apart. */
            v.body.refused.instance.n = 0;
    }
    CHECK(proto_result_put(&w, &v));
    return (struct proto_str){(const char *)spare, (uint32_t)w.n};
}

struct net_frame *reply_frame_commands(struct core_machine *m, const struct request *r,
                                       const struct proto_reply_head *head)
{
    struct proto_writer w = {0};
    struct net_frame *f = begin(r, head, r->n, r->results_n + (size_t)r->n * REPLY_ITEM_MAX, &w);
    for (unsigned i = 0; f && i < r->n; i++) {
        const struct request_command *c = &r->commands[i];
        uint8_t marked[PROTO_RESULT_MAX];
        struct proto_reply_item item = {
            .index = c->index,
            .ordinal = c->ordinal,
            .chain = c->chain,
            .result = {(const char *)r->results + c->result, c->result_n}};
        if (r->version != PROTO_ENVELOPE_VERSION && c->result_n > 0 && is_refusal(item.result))
            item.result = mark_if_private(m, c, item.result, marked);
        put_item(&w, item);
    }
    return end(f, &w);
}

struct net_frame *reply_frame_query(const struct request *r, const struct proto_reply_head *head,
                                    const void *answer, size_t n)
{
    struct proto_writer w = {0};
    struct net_frame *f = begin(r, head, 1, n + REPLY_ITEM_MAX, &w);
    if (f && w.level < PROTO_LEVEL_LATEST)
        put_older_answer(&w, r, (struct proto_str){answer, (uint32_t)n});
    else if (f)
        proto_put_bin(&w, answer, n);
    return end(f, &w);
}

struct net_frame *reply_frame_answer(const struct request *r, const struct proto_reply_head *head,
                                     const void *answer, size_t n)
{
    struct proto_writer w = {0};
    struct net_frame *f = begin(r, head, 1, n + REPLY_ITEM_MAX, &w);
    if (f)
        proto_put_bin(&w, answer, n);
    return end(f, &w);
}

struct net_frame *reply_frame_status(const struct request *r, const struct proto_reply_head *head,
                                     const struct proto_node_status *status)
{
    struct proto_writer w = {0};
    struct net_frame *f = begin(r, head, 1, STATUS_MAX, &w);
    if (f)
        proto_node_status_put(&w, status);
    return end(f, &w);
}
