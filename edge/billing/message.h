/* SPDX-License-Identifier: Apache-2.0
 * These functions build requests to Stripe's API and parse its responses. They do no I/O and read
 * no clock.
 */
#ifndef HOLDFAST_EDGE_BILLING_MESSAGE_H
#define HOLDFAST_EDGE_BILLING_MESSAGE_H

#include "proto/text/text.h"

#include <yyjson.h>

/* This API version must match the npm package `stripe` in tests/e2e/package.json, because the
 * tests check our requests against that package's types. */
#define STRIPE_VERSION "2026-12-16.endive"

enum {
    STRIPE_PATH_MAX = 512,
    /* This is the buffer size for a request's form-encoded parameters. It is enough for the longest
     * request, which creates a Checkout Session. */
    STRIPE_FORM_MAX = 3072,
    STRIPE_KEY_MAX = 128,
    STRIPE_WHY_MAX = 400,
    STRIPE_ID_TEXT = PROTO_NAME_MAX + 1,
};

struct stripe_request {
    /* This static string names the request in the log, for example "confirm_intent". */
    const char *what;
    bool post;
    char path[STRIPE_PATH_MAX];
    char key[STRIPE_KEY_MAX];   /* This is the Idempotency-Key header's value, or "" for none. */
    char form[STRIPE_FORM_MAX]; /* The form is the body of a POST, or the query string of a GET. */
};

/* A request that does not succeed ends in one of these ways:
 *   declined     The card was declined (status 402).
 *   key_refused  Stripe's API key is wrong, lacks a permission, or is a test key for live data.
 *   refused      Stripe has rejected the request (400 or 404), and would do so again.
 *   limited      Stripe has applied a rate limit, or another request has locked the object.
 *   failed       The response was a server error or unreadable. Stripe may have acted.
 *   unreachable  No response has arrived. Stripe may have acted. */
#define STRIPE_ENDS(X)                                                                             \
    X(ok) X(declined) X(key_refused) X(refused) X(limited) X(failed) X(unreachable)
#define X(name) STRIPE_##name,
enum stripe_end { STRIPE_ENDS(X) STRIPE_END_COUNT };
#undef X

struct stripe_answer {
    enum stripe_end end;
    int status; /* The HTTP status is 0 if no response arrived. */
    /* On success, `object` is the parsed response body. On failure, it is the body's field `error`.
     * It may be NULL. */
    yyjson_val *object;
    /* This error message is safe to log: it contains no API key, email address or URL. */
    char why[STRIPE_WHY_MAX];
};

/* Initialises a request with the path /v1/COLLECTION/ID/ACTION. An empty id or action is
 * omitted. */
void stripe_request_begin(struct stripe_request *r, bool post, const char *collection,
                          struct proto_str id, const char *action);
/* Initialises the request for the page of a list that follows the id `after`; "" is the start. */
void stripe_request_page(struct stripe_request *r, const char *collection, const char *after);
/* Appends a form parameter with a name such as "metadata[org]". */
void stripe_add(struct stripe_request *r, const char *name, struct proto_str value);
/* Works like stripe_add, with a printf format for the value. */
__attribute__((format(printf, 3, 4))) void stripe_addf(struct stripe_request *r, const char *name,
                                                       const char *format, ...);

/* Fills *a from the HTTP status and parsed body of Stripe's response. Pass NULL as `body` if the
 * response is not JSON. *a keeps pointers into `body`. */
void stripe_answer_read(struct stripe_answer *a, int status, yyjson_val *body);
/* Returns true if the request failed because it used a live-mode API key for an object that was
 * created in Stripe's test mode. */
bool stripe_is_of_test_mode(const struct stripe_answer *a);
/* Returns whether something other than Stripe, such as a proxy, has refused the request. */
bool stripe_is_blocked(const struct stripe_answer *a);

/* Returns the string field `name`, or "" if there is none. `object` may be NULL. */
const char *stripe_text(yyjson_val *object, const char *name);
/* Returns whether stripe_text(object, name) equals `text`. `object` may be NULL. */
bool stripe_is(yyjson_val *object, const char *name, const char *text);
/* Returns the Stripe id in the field `name`, which holds either the id or the expanded object.
 * Returns "" if the id is missing or invalid. `object` may be NULL. */
const char *stripe_id(yyjson_val *object, const char *name);
/* Returns the field `name` if it is a URL that a browser may safely open, and otherwise "".
 * `object` may be NULL. */
const char *stripe_link(yyjson_val *object, const char *name);
/* Replaces `after`, with which `page` was requested, by the id for the next page, or by "" if the
 * list has ended. Returns false if `page` is no valid page. */
bool stripe_turn_page(yyjson_val *page, char after[STRIPE_ID_TEXT]);
/* Copies `text` to `out` in a form that is safe to log. The copy is ASCII, and is truncated to fit
 * into `cap` bytes. Words that may be an API key, an email address or a URL are redacted. */
void stripe_quote(const char *text, char *out, size_t cap);

#endif
