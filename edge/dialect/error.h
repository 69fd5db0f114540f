/* SPDX-License-Identifier: Apache-2.0
 * Why a client is not served: one structure for every cause. A dialect writes it in the shape that
 * the clients of its API read. A refusal by the ledger carries the figures that decided it (F17,
 * F52). Pure.
 */
#ifndef HOLDFAST_EDGE_DIALECT_ERROR_H
#define HOLDFAST_EDGE_DIALECT_ERROR_H

#include "edge/base/ceiling.h"
#include "proto/client/client.h"
#include "proto/message/billing.h"
#include "proto/message/cause.h"
#include "proto/message/result.h"

enum {
    EDGE_ERROR_MESSAGE = 640, /* with the NUL; a longer message is cut */
    EDGE_ERROR_BODY = 6144,   /* bytes that hold every error in every shape */
    EDGE_NOTHING_NANOS = 1000, /* less money is told as $0, and pays for no call */
};

#define EDGE_BILLING_PAGE "/#/billing" /* behind the URL of the dashboard */

/* Where the money is that a refused call lacks. */
enum edge_lack {
    EDGE_LACK_SPENT, /* The call would not fit even if nothing were held. */
    EDGE_LACK_RUNNING,
    EDGE_LACK_UNCONFIRMED,
    EDGE_LACK_CHILDREN,
};

struct edge_error {
    int status;
    const char *type, *code, *param; /* static text; param and code may be NULL */
    bool no_retry;                   /* the client is told not to try again */
    bool retry;                      /* ... or to try again; neither: its own rule counts */
    unsigned retry_after_s;          /* 0: no Retry-After is sent */
    enum edge_ceiling ceiling;       /* the one that refuses the call */
    char message[EDGE_ERROR_MESSAGE];
    /* of the ledger's refusals */
    uint64_t ledger_index; /* 0: the ledger has not decided it */
    unsigned stop;         /* why the key is stopped (enum proto_key_stop); 0: not known */
    bool has_budget, has_credit, has_repeat, has_limit;
    struct proto_refused
        budget;                 /* the budget that refused; its views point to instance and label */
    struct proto_limited limit; /* on calls or tokens; its view points to instance */
    int64_t needed_nanos;       /* of a call that the balance does not cover */
    enum edge_lack lack;
    size_t advice_at; /* The offset in `message` at which a refusal's advice begins. */
    struct {
        const char *state; /* NULL: nothing is said of auto-topup */
        const char *web_url;
        int64_t retry_us; /* 0: the card is not tried again */
    } topup;
    struct proto_repeated repeat; /* the earlier call with the same Idempotency-Key */
    char instance[PROTO_NAME_MAX + 1], label[PROTO_NAME_MAX + 1];
    struct proto_cause cause; /* for reports. Its texts are instance and label, not its views */
    const char *nm_agent; /* edge_error_as_nm: the call's agent; "": none */
    bool nm_exact;        /* ... and its code stands in `type`, too */
};

/* type and code must be static text. In the message, bytes that are not clean UTF-8 become '?'. */
__attribute__((format(printf, 5, 6))) void edge_error_set(struct edge_error *e, int status,
                                                          const char *type, const char *code,
                                                          const char *format, ...);
/* Appends to the message. */
__attribute__((format(printf, 2, 3))) void edge_error_add(struct edge_error *e, const char *format,
                                                          ...);
/* 400: the request itself is wrong, in its member `param` (NULL: in no single member). Returns
 * false, for functions that return false when they refuse. */
__attribute__((format(printf, 4, 5))) bool edge_error_of_request(struct edge_error *e,
                                                                 const char *param,
                                                                 const char *code,
                                                                 const char *format, ...);
/* A refusal by the HTTP server. */
void edge_error_of_http(struct edge_error *e, int status, const char *reason);
/* 503: memory ran out. Returns false, as edge_error_of_request does. */
bool edge_error_no_memory(struct edge_error *e);
/* The ledger has decided against a command or a query. of_result: with the figures that decided it,
 * and what to do (refusal.c). */
void edge_error_of_result(struct edge_error *e, const struct proto_result *result, uint64_t index);
void edge_error_of_code(struct edge_error *e, unsigned code);
void edge_error_of_answer(struct edge_error *e, const struct proto_answer *answer);
/* Words the refusal of a stopped key by its one cause, if the ledger has told that. web_url: of the
 * dashboard, or "". */
void edge_error_word_stop(struct edge_error *e, const char *web_url);
/* Words a refusal for money, and leaves other errors alone. The caller may append one hint.
 * what: follows "too little for". reset_helps: it will fit all budgets after this one's reset. */
void edge_error_word_money(struct edge_error *e, const char *what, bool reset_helps);
/* The same for an amount that the client has named. noun: "hold" or "child key". */
void edge_error_word_order(struct edge_error *e, const char *noun);
/* Replaces the advice for a call that can never fit a limit on tokens. cause: sentences, or "".
 * smaller: how to need less, such as "Lower max_tokens", or "". */
void edge_error_advise_tokens(struct edge_error *e, const char *cause, const char *smaller);
/* Adds to a refusal for lack of credit how auto-topup stands, unless it is off or has nothing to do.
 * web_url: of the dashboard, or ""; it must outlive e. */
void edge_error_add_topup(struct edge_error *e, const struct proto_topup_row *row,
                          const char *web_url, int64_t now_us);
/* Some clients know a budget's end by 429, the code NM_BUDGET_HARD_LIMIT and a few figures (F17).
 * Changes a refusal by a budget, unless waiting for other calls helps. agent must outlive e.
 * exact: every shape has that code as its `type`. */
void edge_error_as_nm(struct edge_error *e, const char *agent, bool exact);
/* Returns whether edge_error_as_nm changes this error. */
bool edge_error_has_nm_form(const struct edge_error *e);
/* Gives such an error the text that those clients know. cause, smaller: as for tokens. */
void edge_error_word_nm(struct edge_error *e, const char *cause, const char *smaller);
/* The ledger has not decided: it cannot be reached, or its answer did not come. */
void edge_error_of_ledger(struct edge_error *e, enum ledger_outcome outcome);

/* Of the budget that refuses: what neither was spent nor is held. */
int64_t edge_error_left(const struct edge_error *e);
/* The value of x-should-retry, which the official SDKs obey. NULL: the field is not sent. */
const char *edge_error_should_retry(const struct edge_error *e);

/* ---- the shapes ---- */

/* Write the body, at most cap bytes, and return its length; 0: it does not fit. */
size_t edge_openai_error(const struct edge_error *e, char *out, size_t cap);
size_t edge_anthropic_error(const struct edge_error *e, char *out, size_t cap);
size_t edge_gemini_error(const struct edge_error *e, char *out, size_t cap);
/* The same as a server-sent event, in one of those shapes. head: the lines before its data. */
size_t edge_error_event(const struct edge_error *e, const char *head,
                        size_t (*shape)(const struct edge_error *, char *, size_t), char *out,
                        size_t cap);
/* What an HTTP status is called in the `type` of Anthropic's errors and the `status` of Google's. */
struct edge_status_names {
    int status;
    const char *anthropic, *google;
};
struct edge_status_names edge_status_names(int status);
/* For the shapes: further members, each after a comma. An empty text becomes null. */
void edge_error_put_text(struct proto_text *t, const char *name, const char *value);
void edge_error_put_fields(struct proto_text *t, const struct edge_error *e);

#endif
