/* SPDX-License-Identifier: Apache-2.0
 * The edge as a service with the right `billing`: what worker, webhook and routes share. Private to
 * edge/billing.
 */
#ifndef HOLDFAST_EDGE_BILLING_SERVICE_H
#define HOLDFAST_EDGE_BILLING_SERVICE_H

#include "edge/admin/call.h"
#include "edge/billing/stripe.h"

enum { BILLING_LEDGER_MS = 10000 }; /* for a command or a query */

/* port->billing; NULL without the section. */
struct billing {
    struct edge_admin *port;
    struct edge_billing_secrets secrets;
    struct stripe stripe;
    bool draining, closed;
    unsigned trouble; /* the code with which the ledger refuses the service; PROTO_OK: none */
    bool ready;       /* the ledger has accepted it since its last trouble */
    unsigned tries;   /* under way */
    /* routes.c. By the last byte of an org's id: when its ration is whole again */
    uint64_t ration_ms[UINT8_MAX + 1];
    /* billing.c */
    uv_timer_t tick;
    bool asking; /* which payments are due */
    bool hurry;  /* more may be due: ask again soon */
    uint64_t ask_at_ms;
};

/* Each sends with the service's credential; a command gets a new id. false: `done` is not called. */
bool billing_submit(struct billing *b, struct proto_command *command, ledger_done *done, void *arg);
bool billing_ask(struct billing *b, struct proto_query *query, ledger_done *done, void *arg);
/* Takes the code of the ledger's answer to the service, and logs each change of its trouble. */
void billing_note(struct billing *b, unsigned code);
/* Sends payment_wake. event: "" if no event has caused it. The same result as billing_submit. */
bool billing_wake(struct billing *b, struct proto_str id, const char *event, ledger_done *done,
                  void *arg);

/* ---- calls. false: the call has failed ---- */
/* Whether this edge has the section. */
bool billing_call_is_offered(struct admin_call *c);
/* Whether the ledger lets it work. */
bool billing_call_is_served(struct admin_call *c);

#endif
