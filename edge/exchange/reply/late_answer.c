/* SPDX-License-Identifier: Apache-2.0 */
#include "edge/exchange/reply/late_answer.h"

#include "edge/dialect/odd_error.h"
#include "edge/exchange/exchange_state.h"
#include "edge/exchange/failover/client_retry.h"
#include "edge/exchange/withhold.h"
#include "proto/http/response.h"

#include <stdio.h>
#include <stdlib.h>

/* Copies an error's type or code, if it is one short word. Returns `otherwise` if it is not. */
static const char *copy_word(yyjson_val *value, char out[EXCHANGE_WORD_BYTES],
                             const char *otherwise)
{
    static const char letters[] = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_";
    const struct proto_str word = edge_json_str(value);
    if (word.n == 0 || word.n >= EXCHANGE_WORD_BYTES || strspn(word.p, letters) != word.n)
        return otherwise;
    (void)snprintf(out, EXCHANGE_WORD_BYTES, "%s", word.p);
    return out;
}

/* The body is in the client's API, or it is a proxy's error page. */
static void take_provider_error(struct edge_exchange *x)
{
    const char *body = exchange_error_text(x);
    yyjson_doc *doc = edge_json_read_answer(body, strlen(body));
    yyjson_val *error = yyjson_doc_get_root(doc);
    struct edge_odd_error odd;
    const bool is_odd = edge_odd_error_read(error, &odd);
    if (yyjson_is_arr(error))
        error = yyjson_arr_get_first(error);
    if (yyjson_obj_get(error, "error") != NULL)
        error = yyjson_obj_get(error, "error");
    const char *message = is_odd ? odd.message.p : yyjson_get_str(error);
    if (message == NULL)
        message = yyjson_get_str(yyjson_obj_get(error, "message"));
    const char *type = copy_word(yyjson_obj_get(error, "type"), x->head.type, "provider_error");
    const char *code = copy_word(yyjson_obj_get(error, "code"), x->head.code, type);
    const int status = x->reply.status >= 400 ? x->reply.status : 502;
    struct edge_error told;
    if (message != NULL)
        edge_error_set(&told, status, type, code, "%s", message);
    else
        edge_error_set(&told, status, type, code, "The provider answered with status %d.",
                       x->reply.status);
    told.retry_after_s = (unsigned)strtoul(x->reply.retry_after, NULL, 10);
    told.no_retry = strcmp(code, "insufficient_quota") == 0;
    (void)exchange_record_error(x, &told);
    yyjson_doc_free(doc);
}

/* The rule by which the official SDKs repeat a call. */
static bool invites_retry(const struct edge_error *e)
{
    if (e->no_retry)
        return false;
    return e->retry || e->status == 408 || e->status == 409 || e->status == 429 || e->status >= 500;
}

void exchange_finish_in_stream(struct edge_exchange *x)
{
    struct exchange_reply *r = &x->reply;
    if (!x->head.sent || (x->finish != FINISH_ERROR && x->finish != FINISH_ANSWER))
        return;
    if (x->finish == FINISH_ANSWER && r->mode != RELAY_ERROR) {
        const struct proto_str body = edge_buf_str(&r->answer);
        http_write(x->request.http, body.p, body.n);
        if (body.n < 2 || memcmp(body.p + body.n - 2, "\n\n", 2) != 0)
            http_write(x->request.http, "\n\n", 2);
        x->finish = FINISH_STREAM;
        return;
    }
    if (x->finish == FINISH_ANSWER)
        take_provider_error(x);
    x->head.may_retry =
        invites_retry(&x->error) && (!x->plan.may_be_billed || exchange_client_may_retry(x));
    x->head.hides_status = true;
    r->passed = false;
    x->finish = FINISH_BROKEN;
}
