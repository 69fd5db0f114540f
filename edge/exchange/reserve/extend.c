/* SPDX-License-Identifier: Apache-2.0 */
#include "edge/exchange/reserve/extend.h"

#include <stdlib.h>

/* It outlives its owner if the ledger answers late. */
struct exchange_sent_extend {
    struct exchange_extend *owner; /* NULL: the owner has forgotten the command. */
};

static void on_answer(void *arg, const struct ledger_answer *a)
{
    struct exchange_sent_extend *sent = arg;
    struct exchange_extend *e = sent->owner;
    free(sent);
    if (e == NULL)
        return;
    e->sent = NULL;
    e->done(e->arg, a);
}

bool exchange_extend_send(struct exchange_extend *e, const struct edge_reserve *hold,
                          struct proto_extend body, unsigned try_ms)
{
    const struct edge_request *r = hold->request;
    struct proto_command command = {
        .head = {.kind = PROTO_CMD_extend, .org = hold->org, .cred = r->cred}, .body.extend = body};
    command.head.ip = (struct proto_str){(const char *)r->ip, r->ip_len};
    command.body.extend.hold = hold->id;
    command.body.extend.token = hold->token;
    ledger_new_id(&command.head.id);
    struct exchange_sent_extend *sent = malloc(sizeof *sent);
    if (sent == NULL)
        return false;
    sent->owner = e;
    if (ledger_client_submit(hold->ledger, &command, try_ms, true, on_answer, sent) < 0) {
        free(sent);
        return false;
    }
    e->sent = sent;
    return true;
}

void exchange_extend_forget(struct exchange_extend *e)
{
    if (e->sent != NULL)
        e->sent->owner = NULL;
    e->sent = NULL;
}
