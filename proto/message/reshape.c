/* SPDX-License-Identifier: Apache-2.0 */
#include "proto/message/reshape.h"

#include "proto/message/envelope.h"
#include "proto/message/query.h"
#include "proto/message/result.h"

/* A client cannot decode a result with a later code or shape. */
_Static_assert(PROTO_CODE_COUNT == 95, "the previous release needs an old code for the new one");

static uint16_t code_in_first_version(uint16_t code)
{
    if (code < PROTO_NOT_FRESH)
        return code;
    if (code == PROTO_TWO_LEDGERS)
        return PROTO_CLUSTER_NOT_READY;
    if (code == PROTO_KEY_STOPPED || code == PROTO_KEY_BLOCKED)
        return PROTO_KEY_REVOKED;
    return PROTO_FORBIDDEN;
}

bool proto_reshape_result(struct proto_writer *w, struct proto_str result)
{
    struct proto_result v;
    if (!proto_result_get(result.p, result.n, &v, NULL))
        return false;
    if (w->level == PROTO_ENVELOPE_VERSION) {
        v.code = code_in_first_version(v.code);
        if (v.shape >= PROTO_SHAPE_stopped)
            v.shape = PROTO_SHAPE_empty;
    }
    return proto_result_put(w, &v);
}

/* The previous release does not know `inherit`. Its `apply` would overwrite any value but `off`. */
static bool put_old_guardrail(struct proto_writer *w, struct proto_reader *r)
{
    struct proto_guardrail_row v;
    if (!proto_guardrail_row_get(r, &v))
        return false;
#define X(detector)                                                                                \
    if (v.detector == PROTO_ACTION_inherit)                                                        \
        v.detector = PROTO_ACTION_off;
    PROTO_DETECTORS(X)
#undef X
    proto_guardrail_row_put(w, &v);
    return !w->full;
}

static bool put_row(struct proto_writer *w, unsigned query, struct proto_str row)
{
    struct proto_reader r = proto_reader_over(row.p, row.n);
    if (query == PROTO_QUERY_guardrails && w->level != 0 && w->level < PROTO_LEVEL_INHERITS)
        return put_old_guardrail(w, &r);
    switch (query) {
#define X(number, name, message, ...)                                                              \
    case number: {                                                                                 \
        struct proto_##message v;                                                                  \
        if (!proto_##message##_get(&r, &v))                                                        \
            return false;                                                                          \
        proto_##message##_put(w, &v);                                                              \
        return !w->full;                                                                           \
    }
        PROTO_QUERIES(X) /* NOLINT(bugprone-branch-clone): some queries have the same row */
#undef X
    default:
        return false;
    }
}

/* A row is a bin, whose head tells its length. So the row is written first, and moved behind the head.
 * It gets no longer, so the head takes at most the room that it had. */
static bool put_bin_of_row(struct proto_writer *w, unsigned query, struct proto_str row)
{
    const struct proto_writer before = *w;
    proto_put_bin_head(w, row.n);
    const size_t from = w->n;
    if (!put_row(w, query, row))
        return false;
    const size_t n = w->n - from;
    *w = before;
    proto_put_bin_head(w, n);
    memmove(w->base + w->n, w->base + from, n);
    w->n += n;
    return true;
}

bool proto_reshape_answer(struct proto_writer *w, unsigned query, struct proto_str answer)
{
    struct proto_answer a;
    struct proto_str row;
    if (!proto_answer_get(answer.p, answer.n, &a, NULL))
        return false;
    bool ok = proto_answer_put(w, a.code, a.next, a.n, "", 0);
    for (uint32_t i = 0; ok && i < a.n; i++)
        ok = proto_answer_row(&a, &row) && put_bin_of_row(w, query, row);
    return ok;
}
