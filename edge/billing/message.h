/* SPDX-License-Identifier: Apache-2.0
 * Requests to Stripe's API and its answers, as data. Pure: no I/O and no clock.
 */
#ifndef HOLDFAST_EDGE_BILLING_MESSAGE_H
#define HOLDFAST_EDGE_BILLING_MESSAGE_H

#include "proto/text.h"

#include <yyjson.h>

/* That of the npm package `stripe` in tests/e2e/package.json, whose types check our requests. */
#define STRIPE_VERSION "2026-12-16.endive"

enum {
    STRIPE_PATH_MAX = 512,
    STRIPE_FORM_MAX = 3072, /* more than the longest form, a Checkout Session's */
    STRIPE_KEY_MAX = 128,
    STRIPE_WHY_MAX = 400,
    STRIPE_ID_TEXT = PROTO_NAME_MAX + 1,
};

struct stripe_request {
    const char *what; /* for the log, as "confirm_intent"; static text */
    bool post;
    char path[STRIPE_PATH_MAX];
    char key[STRIPE_KEY_MAX];   /* Idempotency-Key; "": none */
    char form[STRIPE_FORM_MAX]; /* the body of a POST, or the query of a GET */
};

/* How a request has ended.
 *   declined     402: the card
 *   key_refused  the secret key is wrong, lacks a permission, or is a test key for a live object
 *   refused      another 4xx. The same request would get it again
 *   limited      Stripe is busy, or the object is
 *   failed       5xx, or an answer that is no JSON object. Stripe may have acted
 *   unreachable  no answer. The same */
#define STRIPE_ENDS(X)                                                                             \
    X(ok) X(declined) X(key_refused) X(refused) X(limited) X(failed) X(unreachable)
#define X(name) STRIPE_##name,
enum stripe_end { STRIPE_ENDS(X) STRIPE_END_COUNT };
#undef X

struct stripe_answer {
    enum stripe_end end;
    int status;               /* 0: there was no answer */
    yyjson_val *object;       /* with `ok` the whole body, else its member `error`. May be NULL */
    char why[STRIPE_WHY_MAX]; /* for the log: it has no key, address or link */
};

/* Begins a request. The path is "/v1/" and `collection`, then `id` and `action` unless empty. */
void stripe_request_begin(struct stripe_request *r, bool post, const char *collection,
                          struct proto_str id, const char *action);
/* Each adds a parameter, as "metadata[org]". */
void stripe_add(struct stripe_request *r, const char *name, struct proto_str value);
__attribute__((format(printf, 3, 4))) void stripe_addf(struct stripe_request *r, const char *name,
                                                       const char *format, ...);

/* body: NULL if it is no JSON. *a points into it. */
void stripe_answer_read(struct stripe_answer *a, int status, yyjson_val *body);
/* Whether the object was not found because it is one of test mode, and the key is a live one. */
bool stripe_is_of_test_mode(const struct stripe_answer *a);

/* These accept NULL as the object. The text of a member; "": it has none. */
const char *stripe_text(yyjson_val *object, const char *name);
bool stripe_is(yyjson_val *object, const char *name, const char *text);
/* The id in a member, which may be expanded to an object. "": there is none, or it is no valid id. */
const char *stripe_id(yyjson_val *object, const char *name);
/* A link that a browser may follow; "": the member is none. */
const char *stripe_link(yyjson_val *object, const char *name);
/* Copies as much as fits, in ASCII, and without words that may be a key, an address or a link. */
void stripe_quote(const char *text, char *out, size_t cap);

#endif
