/* SPDX-License-Identifier: Apache-2.0
 * The browser's side of a grant (grant.h): two routes of the admin port. Both take the link's
 * ticket, and need the session of a member who may make keys. The commands go to the ledger with
 * that session, so all rules for personal keys apply. No answer contains the key.
 */
#ifndef HOLDFAST_EDGE_PEOPLE_GRANT_CONFIRM_H
#define HOLDFAST_EDGE_PEOPLE_GRANT_CONFIRM_H

struct admin_call;

enum {
    GRANT_KEY_DAYS = 30,       /* The org's key_days apply instead, if they are fewer. */
    GRANT_KEYS_MAX = 10,       /* A member's further sign-in revokes the oldest such key. */
    GRANT_WRONG_CODES_MAX = 5, /* For each member, minute and edge (RFC 8628, section 5.1). */
};

/* Tells who asks, and what a confirmation would do. It changes nothing. */
void grant_show(struct admin_call *c);
/* Also takes the user code, and makes the key. */
void grant_confirm(struct admin_call *c);

#endif
