/* SPDX-License-Identifier: Apache-2.0 */
#include "edge/settle/settlement.h"

#include "proto/base/log.h"
#include "proto/message/query.h"
#include "proto/message/row.h"
#include "proto/text/text.h"

#include <errno.h>
#include <stdlib.h>
#include <sys/queue.h>

struct edge_settlement {
    TAILQ_ENTRY(edge_settlement) entry;
    struct edge_settlements *list;
    struct edge_settlement_request request;
    uint8_t ip[PROTO_IP_MAX];
    char option[PROTO_OPTION_MAX];
    edge_settlement_done *done;
    void *arg;
    bool under_way;
    bool complained;      /* its failure was logged; that is done once */
    uint64_t retry_at_ms; /* of the loop's clock */
    char texts[];         /* the provider, the tries, and the `others` of a settle */
};

struct edge_settlements {
    uv_loop_t *loop;
    struct ledger_client *link;
    uv_timer_t timer;
    TAILQ_HEAD(, edge_settlement) all;
    unsigned count;
    bool stopped;
};

static void try_now(struct edge_settlement *x);

static const struct proto_uuid *hold_of(const struct edge_settlement *x)
{
    const struct proto_command *c = &x->request.command;
    return c->head.kind == PROTO_CMD_settle ? &c->body.settle.hold : &c->body.release.hold;
}

static void log_hold(const struct edge_settlement *x, const char *event, const char *detail)
{
    char hold[PROTO_UUID_TEXT];
    proto_uuid_print(hold_of(x), hold);
    base_log(BASE_LOG_WARN, event, BASE_S("hold", hold),
             BASE_S("kind", proto_command_name(x->request.command.head.kind)),
             BASE_S("detail", detail), NULL);
}

static void complain(struct edge_settlement *x, const char *event, const char *detail)
{
    if (!x->complained)
        log_hold(x, event, detail);
    x->complained = true;
}

static void finish(struct edge_settlement *x, const struct edge_settled *settled)
{
    struct edge_settlements *s = x->list;
    TAILQ_REMOVE(&s->all, x, entry);
    s->count--;
    edge_settlement_done *done = x->done;
    void *arg = x->arg;
    free(x);
    if (done != NULL)
        done(arg, settled);
}

static void try_later(struct edge_settlement *x)
{
    x->under_way = false;
    x->retry_at_ms = uv_now(x->list->loop) + EDGE_SETTLE_PAUSE_MS;
}

static void on_decided(void *arg, const struct ledger_answer *a)
{
    struct edge_settlement *x = arg;
    if (a->outcome != LEDGER_ANSWERED || a->result == NULL) {
        if (a->outcome == LEDGER_REFUSED)
            complain(x, "settlement_refused", a->detail);
        try_later(x);
        return;
    }
    unsigned code = a->result->code;
    if (code == PROTO_COMMAND_TOO_OLD) {
        try_later(x); /* it waited too long in a queue; the next try has a new id */
        return;
    }
    /* The hold of a release may be unknown: its reserve never reached the ledger. */
    if (code != PROTO_OK &&
        !(code == PROTO_HOLD_UNKNOWN && x->request.command.head.kind == PROTO_CMD_release))
        log_hold(x, "settlement_not_done", proto_code_name(code));
    struct edge_settled settled = {a->result, a->index, a->ordinal, a->chain};
    edge_note_drop(x->request.note);
    finish(x, &settled);
}

/* The org of a hold whose reserve got no answer. */
static void on_identity(void *arg, const struct ledger_answer *a)
{
    struct edge_settlement *x = arg;
    struct proto_identity identity;
    if (a->outcome != LEDGER_ANSWERED || a->answer == NULL) {
        try_later(x);
        return;
    }
    struct proto_reader r = proto_next_row(a->answer); /* a revoked key has one, too */
    if (proto_identity_get(&r, &identity) && !proto_uuid_none(&identity.org)) {
        x->request.command.head.org = identity.org;
        if (x->request.command.head.kind == PROTO_CMD_release) /* it may cancel the reserve */
            x->request.command.head.cred = x->request.cred;
        try_now(x);
        return;
    }
    /* The ledger does not know the key, so it has refused the reserve, and there is no hold. */
    struct edge_settled settled = {0};
    edge_note_drop(x->request.note);
    finish(x, &settled);
}

static void try_now(struct edge_settlement *x)
{
    struct edge_settlements *s = x->list;
    int rc;
    x->under_way = true;
    if (proto_uuid_none(&x->request.command.head.org)) {
        struct proto_query query = {.head = {.kind = PROTO_QUERY_whoami, .cred = x->request.cred}};
        /* Not from a node that lags: if that one does not know the key yet, the hold would stay. */
        rc = ledger_client_query(s->link, &query, false, EDGE_SETTLE_TRY_MS, on_identity, x);
    } else {
        ledger_new_id(&x->request.command.head.id);
        rc = ledger_client_submit(s->link, &x->request.command, EDGE_SETTLE_TRY_MS, true,
                                  on_decided, x);
    }
    if (rc == -EINVAL || rc == -EMSGSIZE)
        complain(x, "settlement_invalid", "the command cannot be encoded");
    if (rc < 0)
        try_later(x);
}

static void on_timer(uv_timer_t *timer)
{
    struct edge_settlements *s = timer->data;
    struct edge_settlement *x;
    uint64_t now_ms = uv_now(s->loop);
    if (s->stopped)
        return;
    TAILQ_FOREACH(x, &s->all, entry)
    {
        if (!x->under_way && now_ms >= x->retry_at_ms)
            try_now(x);
    }
}

int edge_settlements_new(struct edge_settlements **out, uv_loop_t *loop, struct ledger_client *link)
{
    struct edge_settlements *s = calloc(1, sizeof *s);
    if (s == NULL)
        return -ENOMEM;
    s->loop = loop;
    s->link = link;
    TAILQ_INIT(&s->all);
    uv_timer_init(loop, &s->timer);
    s->timer.data = s;
    uv_timer_start(&s->timer, on_timer, EDGE_SETTLE_PAUSE_MS, EDGE_SETTLE_PAUSE_MS);
    *out = s;
    return 0;
}

static void on_handle_closed(uv_handle_t *handle)
{
    free(handle->data);
}

void edge_settlements_close(struct edge_settlements *s)
{
    struct edge_settlement *x;
    while ((x = TAILQ_FIRST(&s->all)) != NULL) {
        struct edge_settled settled = {0};
        log_hold(x, "settlement_abandoned", "the edge ends before the ledger has decided");
        finish(x, &settled);
    }
    uv_close((uv_handle_t *)&s->timer, on_handle_closed);
}

unsigned edge_settlements_count(const struct edge_settlements *s)
{
    return s->count;
}

bool edge_settlements_full(const struct edge_settlements *s)
{
    return s->count >= EDGE_SETTLEMENTS_MAX / 2; /* the other half is for calls under way */
}

void edge_settlements_stop(struct edge_settlements *s)
{
    s->stopped = true;
}

static size_t text_bytes(const struct proto_command *c)
{
    if (c->head.kind == PROTO_CMD_settle)
        return c->body.settle.provider.n + c->body.settle.tries.n + c->body.settle.others.n;
    return c->body.release.provider.n + c->body.release.tries.n;
}

static void keep_text(char **room, struct proto_str *text)
{
    if (text->n == 0)
        return;
    text->p = memcpy(*room, text->p, text->n);
    *room += text->n;
}

/* A settlement can outlive its call, and a reload can then free the provider. */
static void keep_texts(struct edge_settlement *x)
{
    struct proto_command *c = &x->request.command;
    char *room = x->texts;
    if (c->head.kind == PROTO_CMD_settle) {
        keep_text(&room, &c->body.settle.provider);
        keep_text(&room, &c->body.settle.tries);
        keep_text(&room, &c->body.settle.others);
    } else {
        keep_text(&room, &c->body.release.provider);
        keep_text(&room, &c->body.release.tries);
    }
}

struct edge_settlement *edge_settlement_start(struct edge_settlements *s,
                                              const struct edge_settlement_request *request,
                                              edge_settlement_done *done, void *arg)
{
    const size_t bytes = text_bytes(&request->command);
    struct edge_settlement *x =
        s->count < EDGE_SETTLEMENTS_MAX ? calloc(1, sizeof *x + bytes) : NULL;
    if (request->command.head.kind == PROTO_CMD_settle)
        edge_note_cost(request->note, &request->command.body.settle);
    else
        edge_note_unsent(request->note);
    if (x == NULL) {
        base_log(BASE_LOG_ERROR, "settlement_lost", BASE_I("waiting", s->count), NULL);
        return NULL;
    }
    x->list = s;
    x->request = *request;
    struct proto_str *ip = &x->request.command.head.ip;
    if (ip->n > 0 && ip->n <= sizeof x->ip)
        memcpy(x->ip, ip->p, ip->n);
    ip->p = (const char *)x->ip;
    struct proto_str *option = &x->request.command.body.settle.option;
    if (request->command.head.kind == PROTO_CMD_settle && option->n > 0)
        option->p = memcpy(x->option, option->p, option->n);
    keep_texts(x);
    x->done = done;
    x->arg = arg;
    TAILQ_INSERT_TAIL(&s->all, x, entry);
    s->count++;
    if (!s->stopped)
        try_now(x);
    return x;
}

void edge_settlement_forget(struct edge_settlement *x)
{
    x->done = NULL;
    x->arg = NULL;
}
