/* SPDX-License-Identifier: Apache-2.0
 * One message for one channel or owner, or the mail of one invitation: the items that it tells, its delivery, and how that ended. The
 * courier owns it. Everything runs on the thread of the fetcher's loop.
 */
#ifndef HOLDFAST_EDGE_COURIER_PARCEL_H
#define HOLDFAST_EDGE_COURIER_PARCEL_H

#include "edge/courier/reading.h"
#include "edge/courier/smtp.h"
#include "edge/fetch/fetch.h"
#include "proto/message/query.h"

enum { PARCEL_ITEMS_MAX = 1000, PARCEL_URL = VAULT_TEXT_MAX + 1 };

enum parcel_state {
    PARCEL_FILLING,   /* items are added; or it waits, empty, for its turn */
    PARCEL_GATHERING, /* the ledger is asked for more of them */
    PARCEL_SENDING,
    PARCEL_REPORTING, /* the ledger is told how it ended */
    PARCEL_OVER,      /* stays until no read is left that began before its end */
};

/* What belongs to a row. */
struct parcel_item {
    uint8_t *bytes; /* the row's views point there */
    bool due;       /* it has its own attempt now; otherwise it only goes with the others */
};

/* What all deliveries of a courier use. It outlives them. */
struct parcel_sender {
    uv_loop_t *loop;
    struct fetcher *fetcher;
    const struct courier_config *config;
    struct courier_secrets secrets;
    struct proto_uuid cluster;
};

struct parcel {
    TAILQ_ENTRY(parcel) all;
    struct courier *courier;
    struct proto_uuid org;
    uint32_t channel, owner, invite; /* all but one are 0 */
    bool is_mail, is_notice;         /* is_notice: it tells the user `owner` of a stop */
    unsigned share;                  /* of all its items (proto/rules/alert_share.h) */
    uint64_t turn;                   /* see turns.h */
    enum parcel_state state;
    unsigned n, room;
    size_t body_bytes;           /* of a webhook: the most that its rows can take */
    struct proto_item_row *rows; /* by their items' numbers */
    struct parcel_item *items;
    unsigned reported, reporting; /* rows that the ledger has heard of, and will have */
    struct reading backlog;       /* while it is GATHERING */
    /* the delivery */
    struct fetch_server server;
    struct fetch_call *call;
    struct smtp_mail *mail;
    const struct parcel_sender *sender;
    char address[PARCEL_URL]; /* the receiver's, opened: a secret */
    char *body;
    void (*done)(struct parcel *p);
    struct verdict verdict;
};

/* NULL: no memory. */
struct parcel *parcel_new(const struct proto_item_row *first);
/* Copies the row. 0, -ENOBUFS (it is full), -ENOMEM. */
__attribute__((warn_unused_result)) int parcel_add(struct parcel *p, const struct proto_item_row *r,
                                                   bool due);
/* Returns whether the row has the parcel's receiver and share. */
bool parcel_is_for(const struct parcel *p, const struct proto_item_row *r);
bool parcel_has_same_receiver(const struct parcel *a, const struct parcel *b);
/* Returns whether the parcel is an invitation or a notice, and not about alerts. */
static inline bool parcel_is_letter(const struct parcel *p)
{
    return p->invite != 0 || p->is_notice;
}
bool parcel_has(const struct parcel *p, uint32_t item);
void parcel_empty(struct parcel *p);
/* Starts the delivery. `done` is called once, from the loop or before this returns: the verdict is
 * then set. */
void parcel_send(struct parcel *p, const struct parcel_sender *sender,
                 void (*done)(struct parcel *p));
/* Posts p->body to p->address; p->sender and p->done are set. secret NULL: it is not signed. 0: `done`
 * is called later. Else a negative errno. */
int parcel_post(struct parcel *p, const char *id, const char *secret);
/* Both stop a delivery. close: for one that is part of another struct. */
void parcel_close(struct parcel *p);
void parcel_free(struct parcel *p);

#endif
