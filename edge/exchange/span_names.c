/* SPDX-License-Identifier: Apache-2.0 */
#include "edge/exchange/span_names.h"

#include "edge/base/config.h"
#include "proto/base/clock.h"

#include <stdlib.h>
#include <sys/queue.h>

struct waiting_span {
    STAILQ_ENTRY(waiting_span) entry;
    struct otlp_message message;
};

struct names {
    char customer[PROTO_NAME_MAX + 1], env[PROTO_NAME_MAX + 1], user[PROTO_NAME_MAX + 1];
    char agent[PROTO_NAME_MAX + 1], session[PROTO_NAME_MAX + 1];
};

struct trace_names {
    struct trace_exporter *exporter;
    struct names names;
    uint64_t key; /* The first bytes of the key's hash. */
    bool is_child, asking, released;
    STAILQ_HEAD(, waiting_span) waiting;
};

/* A lasting key that fixed no name when the ledger last answered. */
struct plain_key {
    uint64_t key, seen_ms;
};

static _Thread_local unsigned open_questions;
static _Thread_local struct plain_key plain_keys[TRACE_PLAIN_KEYS];

static struct plain_key *place_of(const struct trace_names *n)
{
    return &plain_keys[n->key % TRACE_PLAIN_KEYS];
}

static bool was_plain(const struct trace_names *n)
{
    return !n->is_child && place_of(n)->key == n->key;
}

static void replace(char name[PROTO_NAME_MAX + 1], struct proto_str by)
{
    if (by.n == 0 || by.n > PROTO_NAME_MAX)
        return;
    memcpy(name, by.p, by.n);
    name[by.n] = '\0';
}

struct trace_names *trace_names_new(struct trace_exporter *exporter, const struct edge_request *r)
{
    struct trace_names *n = calloc(1, sizeof *n);
    if (n == NULL)
        return NULL;
    n->exporter = exporter;
    n->key = base_get_be(r->cred.b, sizeof n->key);
    n->is_child = r->is_child;
    STAILQ_INIT(&n->waiting);
    replace(n->names.customer, proto_str_of(r->call.customer));
    replace(n->names.env, proto_str_of(r->env));
    replace(n->names.user, proto_str_of(r->user));
    replace(n->names.agent, proto_str_of(r->agent));
    replace(n->names.session, proto_str_of(r->session));
    return n;
}

void trace_names_export(struct trace_names *n, struct otlp_message *span)
{
    struct waiting_span *copy = n->asking ? malloc(sizeof *copy) : NULL;
    if (copy != NULL) {
        copy->message = *span;
        STAILQ_INSERT_TAIL(&n->waiting, copy, entry);
        return;
    }
    if (!n->asking) {
        otlp_text(span, "holdfast.customer", n->names.customer);
        otlp_text(span, "holdfast.env", n->names.env);
        otlp_text(span, "user.id", n->names.user);
        otlp_text(span, "gen_ai.agent.name", n->names.agent);
        otlp_text(span, "gen_ai.conversation.id", n->names.session);
    }
    otlp_span_end(span);
    trace_exporter_add(n->exporter, span);
}

static bool take_of_key(struct trace_names *n, struct proto_reader *row)
{
    struct proto_key_row key;
    if (!proto_key_row_get(row, &key))
        return false;
    replace(n->names.customer, key.customer);
    replace(n->names.env, key.env);
    if (key.customer.n == 0 && key.env.n == 0)
        *place_of(n) = (struct plain_key){n->key, base_mono_ms()};
    else if (was_plain(n))
        *place_of(n) = (struct plain_key){0};
    return true;
}

static bool take_of_child(struct names *names, struct proto_reader *row)
{
    struct proto_child_row child;
    if (!proto_child_row_get(row, &child))
        return false;
    replace(names->customer, child.customer);
    replace(names->env, child.env);
    replace(names->user, child.user);
    replace(names->agent, child.agent);
    replace(names->session, child.session);
    return true;
}

static bool take_fixed(struct trace_names *n, const struct ledger_answer *a)
{
    struct proto_str bytes;
    if (a->outcome != LEDGER_ANSWERED || a->answer == NULL || !proto_answer_row(a->answer, &bytes))
        return false;
    struct proto_reader row = proto_reader_over(bytes.p, bytes.n);
    if (n->is_child)
        return take_of_child(&n->names, &row);
    return take_of_key(n, &row);
}

static void drop_doubtful(struct trace_names *n)
{
    if (n->is_child)
        n->names = (struct names){0};
    else if (!was_plain(n))
        n->names.customer[0] = n->names.env[0] = '\0';
}

static void on_answer(void *arg, const struct ledger_answer *a)
{
    struct trace_names *n = arg;
    open_questions--;
    n->asking = false;
    if (!take_fixed(n, a))
        drop_doubtful(n);
    while (!STAILQ_EMPTY(&n->waiting)) {
        struct waiting_span *span = STAILQ_FIRST(&n->waiting);
        STAILQ_REMOVE_HEAD(&n->waiting, entry);
        trace_names_export(n, &span->message);
        free(span);
    }
    if (n->released)
        free(n);
}

void trace_names_ask(struct trace_names *n, struct ledger_client *ledger,
                     const struct edge_request *r)
{
    if (was_plain(n) && base_mono_ms() - place_of(n)->seen_ms < TRACE_PLAIN_KEY_MS)
        return;
    struct proto_query query = {.head = {.kind = PROTO_QUERY_keys, .cred = r->cred}};
    if (n->is_child)
        query.head.kind = PROTO_QUERY_child;
    const unsigned timeout_ms = (unsigned)r->config->reserve_timeout_ms;
    n->asking = ledger != NULL && open_questions < TRACE_QUESTIONS_MAX &&
                ledger_client_query(ledger, &query, false, timeout_ms, on_answer, n) == 0;
    if (n->asking)
        open_questions++;
    else
        drop_doubtful(n);
}

bool trace_names_are_known(void)
{
    return open_questions == 0;
}

void trace_names_release(struct trace_names *n)
{
    if (n != NULL && n->asking)
        n->released = true;
    else
        free(n);
}
