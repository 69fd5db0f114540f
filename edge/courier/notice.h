/* SPDX-License-Identifier: Apache-2.0
 * A user's personal API keys and admin tokens can stop working, for example if the user has not
 * signed in for a long time. This file writes the email that warns the user. The email gives the
 * date, and says how to keep the keys and tokens working.
 */
#ifndef HOLDFAST_EDGE_COURIER_NOTICE_H
#define HOLDFAST_EDGE_COURIER_NOTICE_H

#include "edge/courier/letter.h"

/* Writes the warning email into *l. `r` is an item from the ledger's queue of messages to send.
 * r->stop, the reason why the keys and tokens will stop working, must be set. `url` is the
 * dashboard's URL; if it is "", the email has no link. */
void notice_write(struct letter *l, const struct proto_item_row *r, const char *url);

#endif
