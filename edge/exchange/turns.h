/* SPDX-License-Identifier: Apache-2.0
 * Shares a conversation's turns with other edges, through notes that the leader keeps
 * (proto/message/turns.h). Only long prompts under the standard ceiling take part. A short chat
 * with the edge's cache marks only publishes, because its next turn may bring a long text.
 *
 *   lookup     If this edge has not served the previous turn, it asks for notes together with the
 *              reserve. That answer needs no commit, so it usually comes first. The hold then
 *              shrinks while the call runs. A call waits for the answer if its reserve is refused.
 *              It waits before the reserve if a limit may be near, because the ledger records
 *              every refusal by a limit. The notes of a cheaper model are fetched only after a
 *              refusal or a downgrade, and the call waits for them.
 *   early end  The leader counts an end that may get a cache discount, and tells of earlier ones.
 *              The settle waits for that answer.
 *   publish    What the call has shown is sent together with its settle. Nothing waits for that.
 *
 * A request ends after EXCHANGE_TURNS_WAIT_MS at the latest. Without an answer, the edge goes by its
 * own tables. Bills and cache entries from notes stay with the call, and never enter those tables.
 */
#ifndef HOLDFAST_EDGE_EXCHANGE_TURNS_H
#define HOLDFAST_EDGE_EXCHANGE_TURNS_H

#include "edge/exchange/step.h"
#include "edge/translate/marks.h"

enum { EXCHANGE_TURNS_WAIT_MS = 1000 };

struct exchange_turns {
    struct turns_query *query; /* The request whose answer is awaited, or NULL. */
    exchange_then *then;       /* The step that waits for that answer, or NULL. */
    unsigned lookups;
    uint64_t looked_up;     /* The last lookup was for the request with this tag. */
    bool is_tentative;      /* That lookup went out with the last reserve. */
    bool has_waited;        /* The call has waited for notes or for open holds. */
    bool was_refused;       /* One of the call's reserves has been refused. */
    unsigned cheaper_asked; /* The call has looked up so many of its cheaper models. */
    struct edge_shared_bill bills[PROTO_MAX_candidate]; /* The newest first. */
    struct edge_cached_shared cached;
    uint64_t ended_index; /* The leader has counted this try's early end at this log index. */
    bool has_asked_sizes; /* The call has looked up the sizes of its stored ids (size_notes.h). */
    struct base_buf new_sizes; /* Each struct exchange_size in it is yet to be published. */
    int64_t stored_reasoning;  /* The call's ids stand for so much of it, or EXCHANGE_OPAQUE. */
    /* An answer may set this while another thread translates the call. */
    _Atomic enum edge_precedent precedent;
};

struct proto_turn_request;
/* Sends a request about notes, and returns whether it did. `done` may be NULL. */
bool exchange_turns_send(const struct edge_context *ctx, const struct proto_turn_request *request,
                         ledger_done *done, void *arg);
/* Returns the number by which the leader tells the notes of one organisation from those of others. */
uint32_t exchange_turns_owner(const struct edge_exchange *x);

/* Sends a lookup for x->money.bound if one is needed. Returns whether it did. */
bool exchange_turns_look_up(struct edge_exchange *x);
/* Sends a lookup for a cheaper model's request if one is needed. Returns whether it did. */
bool exchange_turns_look_up_cheaper(struct edge_exchange *x,
                                    const struct edge_billed_call *cheaper);
/* Returns whether this edge or a note has the bill of the request's previous turn. */
bool exchange_turns_know_previous(const struct edge_billed_call *billed);
/* Remembers how much room the caller's limits have left, by the answer to a reserve. */
void exchange_turns_note_room(const struct edge_exchange *x, const struct proto_result *r);
/* Returns whether the call must wait for its lookup before it reserves. */
bool exchange_turns_come_first(const struct edge_exchange *x);
/* The previous turn may end while the call waits, so its next reserve gets a new lookup. */
void exchange_turns_renew(struct exchange_turns *turns);
/* Returns a note's bill that x->money.bound does not use yet, or NULL. */
const struct edge_shared_bill *exchange_turns_new_bill(const struct edge_exchange *x);
/* The client has left. Reports the try's claim to a discount, if it has made one. */
void exchange_turns_report_claim(struct edge_exchange *x);
/* The try has ended. Reports a break that may get a discount. */
void exchange_turns_report_break(struct edge_exchange *x);
/* Goes on with `then` once no answer is awaited. x->state does not change meanwhile. */
enum exchange_state exchange_turns_wait(struct edge_exchange *x, exchange_then *then);
/* Publishes what edge_learn has just learnt. is_reported: that includes a bill. */
void exchange_turns_publish(struct edge_exchange *x, bool is_reported);
/* Ignores the awaited answer, if there is one. */
void exchange_turns_forget(struct exchange_turns *turns);

#endif
