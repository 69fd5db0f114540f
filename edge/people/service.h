/* SPDX-License-Identifier: Apache-2.0
 * The edge as a service with the right `people`: what all ways to sign in share. Private to
 * edge/people.
 */
#ifndef HOLDFAST_EDGE_PEOPLE_SERVICE_H
#define HOLDFAST_EDGE_PEOPLE_SERVICE_H

#include "edge/admin/call.h"
#include "edge/people/prover.h"
#include "edge/people/throttle.h"
#include "edge/service/service.h"
#include "proto/address.h"

#define PEOPLE_EVENTS(X)                                                                           \
    X(password_taken) X(password_refused) X(limited) X(busy) X(mail_sent) X(mail_lost)
#define X(name) PEOPLE_EVENT_##name,
enum people_event { PEOPLE_EVENTS(X) };
#undef X
extern struct edge_counter people_events;

/* c->port->people */
struct people {
    struct edge_admin *port;
    struct edge_service *service;
    struct sso *sso; /* NULL: there is no section [sso] */
    /* password.c */
    struct people_prover prover;
    struct people_throttle failures;
    /* link.c */
    TAILQ_HEAD(, people_mail) mails; /* the oldest first */
    unsigned n_mails;
    struct courier_secrets secrets; /* Only the SMTP password is used. */
    uv_timer_t mail_turn;
    struct people_throttle asks;
};

/* Takes the code of a refused command of the service. true: the service itself is the cause. */
bool people_service_note(struct people *p, unsigned code);

/* ---- calls. false: the call has failed ---- */
/* Whether this edge can sign people in. */
bool people_call_is_served(struct admin_call *c);
/* The same, and that our own page asks. Gives c->command the service's credential and a new id.
 * admin_call_vault is not NULL afterwards. */
bool people_call_begin(struct admin_call *c);
/* Reads `email` of the body. */
bool people_call_address(struct admin_call *c, char out[PROTO_ADDRESS_MAX + 1]);
/* address: NULL: whether anybody may. */
bool people_call_may_sign_up(struct admin_call *c, const char *address);
/* Counts a try of the sender, at c->began_ms. what: for the refusal, behind "too many". */
bool people_call_counts(struct admin_call *c, struct people_throttle *t, struct proto_str sender,
                        const char *what);
/* Sets Retry-After. */
void people_call_retry_in(struct admin_call *c, uint64_t wait_ms);
/* Fails with the ledger's refusal of a command that the service has sent. */
void people_call_refused(struct admin_call *c, const struct proto_result *result);
/* For admin_call_submit after admin_session_make: answers with the cookie, or with the refusal. */
admin_step people_call_signed_in;

#endif
