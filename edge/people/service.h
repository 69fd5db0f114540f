/* SPDX-License-Identifier: Apache-2.0
 * This header has the state and helpers that all sign-in methods share. It is private to
 * edge/people.
 */
#ifndef HOLDFAST_EDGE_PEOPLE_SERVICE_H
#define HOLDFAST_EDGE_PEOPLE_SERVICE_H

#include "edge/admin/call.h"
#include "edge/people/prover.h"
#include "edge/people/throttle.h"
#include "edge/service/service.h"
#include "proto/secret/address.h"

#define PEOPLE_EVENTS(X)                                                                           \
    X(password_taken) X(password_refused) X(limited) X(busy) X(mail_sent) X(mail_lost)
#define X(name) PEOPLE_EVENT_##name,
enum people_event { PEOPLE_EVENTS(X) };
#undef X
extern struct edge_counter people_events;

/* This is the state that all sign-in methods share. The field `people` of struct edge_admin points
 * to it. That field is NULL if the configuration has no section [people]. */
struct people {
    struct edge_admin *port;
    struct edge_service *service;
    struct edge_generation *generation; /* This reference keeps port->reloaded alive. */
    struct sso *sso;
    struct people_throttle wrong_codes; /* This belongs to grant_confirm.c. */
    /* The next two fields belong to password.c. */
    struct people_prover prover;
    struct people_throttle failures;
    /* The remaining fields belong to link.c. */
    TAILQ_HEAD(, people_mail) mails; /* The pending emails are listed oldest first. */
    unsigned n_mails;
    struct courier_secrets secrets; /* Only the SMTP password in `secrets` is used. */
    uv_timer_t mail_turn;
    struct people_throttle asks;
};

/* Examines the code with which the ledger has refused a command. If the cause is the edge's own
 * setup, such as a wrong service token, the function records the problem and returns true. If the
 * cause is the user's request, it returns false. */
bool people_service_note(struct people *p, unsigned code);

/* Checks that this edge can currently sign people in. If not, it answers the request with an error
 * and returns false. */
bool people_call_is_served(struct admin_call *c);
/* Begins the handling of a sign-in request. It checks that this edge can sign people in, and that
 * the request comes from the dashboard's origin. If a check fails, it answers the request with an
 * error and returns false. Otherwise it gives c->command a new id and the credential of the edge's
 * service token. After success, admin_call_vault(c) does not return NULL. */
bool people_call_begin(struct admin_call *c);
/* Reads the email address from the field `email` of the request body. On failure, it answers the
 * request with an error and returns false. */
bool people_call_address(struct admin_call *c, char out[PROTO_ADDRESS_MAX + 1]);
/* Checks that the email address may sign up. If `address` is NULL, it checks only that sign-up is
 * enabled. If the check fails, it answers the request with an error and returns false. */
bool people_call_may_sign_up(struct admin_call *c, const char *address);
/* Counts an attempt by `sender` (an IP address or a user's id) in the rate limiter `t`, and stores
 * the time in c->began_ms. If the sender is over the limit, the function answers the request with
 * an error and returns false. The error message is "too many " followed by `what`. */
bool people_call_counts(struct admin_call *c, struct people_throttle *t, struct proto_str sender,
                        const char *what);
/* Sets the response's Retry-After header. */
void people_call_retry_in(struct admin_call *c, uint64_t wait_ms);
/* This callback for admin_call_submit finishes a sign-in. It answers with the session cookie
 * that admin_session_make has prepared, or with the ledger's refusal. */
admin_step people_call_signed_in;

#endif
