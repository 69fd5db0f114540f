/* SPDX-License-Identifier: Apache-2.0
 * One request to /admin/v1. The edge decides no right: it passes on the hash of the credential, and the
 * ledger checks each query and command. Private to edge/admin, edge/people, edge/billing,
 * edge/litellm and edge/scim.
 *
 * A call waits for at most one answer of the ledger. It ends with exactly one admin_call_reply or
 * admin_call_fail, which frees it; also if the client has left.
 */
#ifndef HOLDFAST_EDGE_ADMIN_CALL_H
#define HOLDFAST_EDGE_ADMIN_CALL_H

#include "edge/admin/port.h"
#include "edge/base/sign_in_log.h"
#include "proto/admin/refusal.h"
#include "proto/admin/task/task.h"
#include "proto/http/memory.h"
#include "proto/http/request.h"

enum {
    ADMIN_COOKIE_MAX = 400,
    ADMIN_CALLS_MAX = 32,        /* of a party; further ones get 429 */
    ADMIN_MEMBER_CALLS_MAX = 16, /* of one member in a party */
};

#define ADMIN_COMMAND_ID "x-holdfast-command-id"

struct admin_call;
/* Gets an answer that the ledger has given; of a query, only one with the code OK. */
typedef void admin_step(struct admin_call *c, const struct ledger_answer *a);

/* Lets repeat.c follow a call, whatever its route. */
struct admin_watcher {
    /* Returns whether the request has changed something. It then goes on if its client leaves. */
    bool (*has_steps)(const struct admin_call *c);
    void (*before_command)(struct admin_call *c);
    /* Both return true if they take over the call, which then ends without its route. */
    bool (*takes_result)(struct admin_call *c, const struct proto_result *result);
    bool (*takes_reply)(struct admin_call *c, int status);
    void (*release)(struct admin_call *c);
};

/* Calls that share their bounds: those of one address, until the ledger has said whose they are.
 * Then those of one org, role and kind of work. So no other request delays the kill switch. */
struct admin_party {
    uint8_t id[16], role, work;
};
enum admin_work { ADMIN_OTHER_WORK, ADMIN_READS, ADMIN_REPORTS, ADMIN_PAUSES };
enum admin_turn { ADMIN_NO_QUERY, ADMIN_WAITS, ADMIN_ASKS };

struct admin_call {
    TAILQ_ENTRY(admin_call) link;
    struct admin_party party;
    enum admin_turn turn;
    struct edge_admin *port;
    struct http_request *req;
    const char *method; /* that its path takes */
    yyjson_mut_doc *doc;
    yyjson_mut_val *parameters, *body, *out; /* objects; the parameters of the URL are texts */
    struct proto_command command; /* its head has credential, id and address of any call */
    uint8_t ip[PROTO_IP_MAX];
    struct proto_query query; /* the last one */
    unsigned busy_retries;    /* over all queries of the call */
    admin_step *then;
    void (*if_allowed)(struct admin_call *c); /* for edit_token.h */
    bool opened;                   /* org_open was sent */
    char cookie[ADMIN_COOKIE_MAX]; /* for Set-Cookie; "": none */
    char other_cookie[ADMIN_COOKIE_MAX];
    char retry_after[12];          /* seconds, for Retry-After; the same */
    uint64_t began_ms;             /* for a route that times the call */
    /* What a route keeps between its steps. `release` frees it with the call, unless it is NULL. */
    void *own;
    void (*release)(void *own);
    struct http_claim claim; /* It counts the rows that such a route collects. */
    /* Adds an error of another shape to `out`. NULL: it has the shape of /admin/v1. */
    void (*write_error)(struct admin_call *c, int status, const char *message, const char *field);
    const char *content_type; /* of the answer; NULL: application/json */
    const char *location;     /* of what an answer 201 has made */
    struct edge_sign_in attempt; /* for the log, if it is refused */
    bool takes_refusals; /* `then` also gets a query's answer with another code than OK */
    struct admin_repeat *repeat; /* for repeat.h; NULL: it has no Idempotency-Key */
    const struct admin_watcher *watcher; /* set together with `repeat` */
    bool is_replay;              /* the answer is that of an earlier request */

    /* of an operation */
    const struct admin_noun *noun;
    const struct admin_operation *op;
    void (*instead)(struct admin_call *c); /* gets the command, unsent. NULL: it is sent */
    admin_stage *after_check;              /* for checks.h */
    uint64_t sso_of_org; /* for check_sso_names.c: a bit for each [sso] section of the org */
    int64_t fresh_us;                      /* as in `whoami` */
    bool sees_providers;                   /* by admin_sees_providers */
    const char *org_text; /* NULL: it names none */
    uint64_t after;
    enum admin_format format; /* 0: one page of JSON */
    bool streaming;           /* the head of the answer is sent */
    struct admin_task task;
    struct admin_lookup lookup; /* for a route that is no operation */
    struct admin_cause cause; /* for the text of a refusal */
    uint16_t refused;         /* the code of one that waits for its cause */
};

/* NULL: the edge has none. */
static inline const struct vault *admin_call_vault(const struct admin_call *c)
{
    return c->port->config->web.has_vault ? &c->port->config->web.vault : NULL;
}

/* ---- call.c ---- */
/* A person's name, sealed for c->command. It lives as long as the call. Empty without a vault. */
struct proto_str admin_call_seal_name(struct admin_call *c, struct proto_str name);
/* NULL: no memory, and the request is answered. */
struct admin_call *admin_call_new(struct edge_admin *port, struct http_request *req);
/* Sends c->out. A stream is ended; with another status than 200 so that the client sees a break. */
void admin_call_reply(struct admin_call *c, int status);
/* Frees c->own before the call ends. */
void admin_call_release(struct admin_call *c);
/* Frees the call without an answer. Returns its request, which the caller must complete. */
struct http_request *admin_call_hand_over(struct admin_call *c);
/* All three return false. code: static text. field: NULL: none. */
bool admin_call_fail_as(struct admin_call *c, int status, const char *code, const char *message,
                        const char *field);
__attribute__((format(printf, 4, 5))) bool
admin_call_fail(struct admin_call *c, int status, const char *code, const char *format, ...);
bool admin_call_fail_field(struct admin_call *c, const char *field, const char *why);
/* Fails because its party has too many calls. */
void admin_call_busy(struct admin_call *c);
/* Fails with the ledger's refusal of c->command. */
void admin_call_refused(struct admin_call *c, const struct proto_result *result);
/* Answers with status 200 if the ledger has accepted c->command, and else with its refusal. */
void admin_call_decided(struct admin_call *c, const struct ledger_answer *a);
/* Decodes the next row of the ledger's answer to a query of the kind `query`. Returns false if no
 * row is left, or if the row is malformed. */
bool admin_answer_row(const struct ledger_answer *a, unsigned query, union admin_row *row);
/* Sends c->query; c->command. */
void admin_call_ask(struct admin_call *c, admin_step *then);
void admin_call_submit(struct admin_call *c, admin_step *then);

/* ---- share.c ---- */
/* Each sets the call's party. false: the party has too many calls. */
bool admin_share_of_sender(struct admin_call *c);
bool admin_share_of_org(struct admin_call *c, const struct proto_identity *who);
/* true: the call's query must wait until another one of its party has its answer. */
bool admin_share_waits(struct admin_call *c);
/* The party's call that has waited longest; NULL: none. */
struct admin_call *admin_share_next(struct edge_admin *port, const struct admin_party *party);

/* ---- input.c: false: the call has failed ---- */
/* Reads parameters, body and command id. */
bool admin_input_read(struct admin_call *c);
bool admin_input_read_parameters(struct admin_call *c);
/* Takes a parameter out; NULL: there is none. */
const char *admin_input_take(struct admin_call *c, const char *name);

/* ---- session.c ---- */
/* A cookie for Set-Cookie. life_s 0: until the browser ends. value "" with life_s 0: deletes it. */
void admin_cookie_print(const struct admin_call *c, const char *name, const char *value,
                        unsigned life_s, char out[ADMIN_COOKIE_MAX]);
/* Its value, and the rest of the field Cookie. "": there is none. */
const char *admin_cookie_find(const struct admin_call *c, const char *name);
/* These fill c->attempt: from an address as address_read has written it, and from the credential of
 * c->command and its text. */
void admin_attempt_name(struct admin_call *c, const char *address);
void admin_attempt_show(struct admin_call *c, const char *text);
/* Reads the bearer token or the cookie. false: the call has failed. */
bool admin_credential_read(struct admin_call *c);
/* Reads only the cookie. Returns false, and leaves *cred as it is, if the request has none. */
bool admin_session_read(const struct admin_call *c, struct proto_hash *cred);
/* Whether a browser says that our own page asks. false: the call has failed. */
bool admin_origin_check(struct admin_call *c);
/* Makes a session's secret for c->command, whose field `hash` is. An answer 200 sets the cookie. */
void admin_session_make(struct admin_call *c, struct proto_hash *hash);
/* The same; then it sends the command, and answers. */
void admin_session_submit(struct admin_call *c, struct proto_hash *hash);
void admin_session_start(struct admin_call *c);
void admin_session_end(struct admin_call *c);

/* ---- heads.c ---- */
void admin_heads_serve(struct admin_call *c);

/* ---- invitation.c ---- */
void admin_invitation_show(struct admin_call *c);
void admin_invitation_accept(struct admin_call *c);

/* ---- download.c: answers that are not JSON ---- */
/* Takes the parameter `format`. false: the call has failed. */
bool admin_download_read(struct admin_call *c);
/* Sends the task's output. Returns the bytes that the client has yet to take. */
size_t admin_download_write(struct admin_call *c);

/* ---- operation.c ---- */
void admin_operation_run(struct admin_call *c);
/* For on_writable and on_client_gone. */
void admin_operation_resume(void *context, struct http_request *req);

#endif
