/* SPDX-License-Identifier: Apache-2.0
 * Mails with a link. The request is answered first, so neither the answer nor its time tells who has
 * an account. Then the ledger says which letter the address may get, and the edge sends it.
 *
 *   ASKING --a letter--> WAITING <--it may pass-- SENDING --> sent, or lost
 *      +--none              +------its turn---------^
 *
 * Only the edge knows the link, so a mail is lost when the edge ends. The person then asks again.
 */
#ifndef HOLDFAST_EDGE_PEOPLE_LINK_H
#define HOLDFAST_EDGE_PEOPLE_LINK_H

#include "edge/people/service.h"

enum {
    PEOPLE_ASKS_MAX = 20,     /* of a sender in a minute; further ones get 429 */
    PEOPLE_MAILS_MAX = 256,   /* in all states; further requests get 503 */
    PEOPLE_MAILS_AT_ONCE = 8, /* SENDING; further ones wait */
    PEOPLE_MAIL_ATTEMPTS = 8, /* with pauses of 1, 2, 4 ... seconds */
};

/* The routes. The second one may also send the letter for signing up. */
void people_link_ask(struct admin_call *c);
void people_link_ask_sign_up(struct admin_call *c);

void people_links_init(struct people *p);
/* Whether all mails that are left have failed, and wait for another attempt. */
bool people_links_are_idle(const void *people);
/* Mails that are ASKING end when the ledger client is freed. */
void people_links_close(struct people *p);

#endif
