/* SPDX-License-Identifier: Apache-2.0 */
#include "edge/billing/service.h"

#include "edge/billing/counts.h"
#include "proto/base/log.h"

static const char new_token[] =
    "put a token of 'holdfastctl service make --rights billing' into token_file, and send SIGHUP";

/* Why the ledger refuses all that the service sends. */
static const struct trouble {
    unsigned code;
    const char *cause, *remedy;
} troubles[] = {
    {PROTO_LEVEL_TOO_LOW, "the cluster's feature level is below 6",
     "run 'holdfastctl cluster upgrade'"},
    {PROTO_UNAUTHENTICATED, "the token of [billing] is unknown or revoked", new_token},
    {PROTO_FORBIDDEN, "the token of [billing] lacks the right 'billing'", new_token},
    {PROTO_PAYMENTS_STOPPED, "the cluster was restored from a backup",
     "enter the payments that are newer than the backup, and run 'holdfastctl outbox resume'"}};

/* NULL: the code is none. */
static const struct trouble *trouble_of(unsigned code)
{
    for (size_t i = 0; i < sizeof troubles / sizeof *troubles; i++)
        if (troubles[i].code == code)
            return &troubles[i];
    return NULL;
}

void billing_note(struct billing *b, unsigned code)
{
    const struct trouble *t = trouble_of(code);
    if (t == NULL && code != PROTO_OK)
        return;
    if (t != NULL && code != b->trouble)
        base_log(BASE_LOG_ERROR, "payments_unavailable", BASE_S("cause", t->cause),
                 BASE_S("hint", t->remedy), NULL);
    if (t == NULL && !b->ready)
        base_log(BASE_LOG_INFO, "payments_ready",
                 BASE_S("mode", b->secrets.test_mode ? "test" : "live"), NULL);
    b->trouble = code;
    b->ready = t == NULL;
    billing_count_trouble(t != NULL);
}

bool billing_submit(struct billing *b, struct proto_command *command, ledger_done *done, void *arg)
{
    ledger_new_id(&command->head.id);
    command->head.cred = b->secrets.cred;
    return !b->closed &&
           ledger_client_submit(b->port->ledger, command, BILLING_LEDGER_MS, false, done, arg) == 0;
}

bool billing_ask(struct billing *b, struct proto_query *query, ledger_done *done, void *arg)
{
    query->head.cred = b->secrets.cred;
    return !b->closed &&
           ledger_client_query(b->port->ledger, query, false, BILLING_LEDGER_MS, done, arg) == 0;
}

bool billing_wake(struct billing *b, struct proto_str id, const char *event, ledger_done *done,
                  void *arg)
{
    struct proto_command command = {.head.kind = PROTO_CMD_payment_wake,
                                    .body.payment_wake = {id, proto_str_of(event)}};
    return billing_submit(b, &command, done, arg);
}

bool billing_call_is_offered(struct admin_call *c)
{
    return c->port->billing != NULL ||
           admin_call_fail(c, 404, "payments_off",
                           "this edge takes no payments: it has no section [billing]");
}

bool billing_call_is_served(struct admin_call *c)
{
    const struct trouble *t = trouble_of(c->port->billing->trouble);
    return t == NULL || admin_call_fail(c, 503, "payments_unavailable",
                                        "payments do not work now: %s. The operator must %s",
                                        t->cause, t->remedy);
}
