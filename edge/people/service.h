/* SPDX-License-Identifier: Apache-2.0
 * The edge as a service with the right `people`: what all ways to sign in share. Private to
 * edge/people.
 */
#ifndef HOLDFAST_EDGE_PEOPLE_SERVICE_H
#define HOLDFAST_EDGE_PEOPLE_SERVICE_H

#include "edge/admin/call.h"

/* c->port->people */
struct people {
    struct edge_admin *port;
    uv_loop_t *loop;
    struct sso *sso;        /* NULL: there is no section [sso] */
    struct proto_hash cred; /* of the service */
};

/* Checks that our own page asks, and that this edge can sign people in. Gives c->command the
 * service's credential. admin_call_vault is not NULL afterwards. false: the call has failed. */
bool people_call_begin(struct admin_call *c);
/* Fails with the ledger's refusal of a command that the service has sent. */
void people_call_refused(struct admin_call *c, const struct proto_result *result);
/* For admin_call_submit after admin_session_make: answers with the cookie, or with the refusal. */
admin_step people_call_signed_in;

#endif
