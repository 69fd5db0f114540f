/* SPDX-License-Identifier: Apache-2.0
 * This file writes the email that tells a member when their personal keys and admin tokens will
 * stop working, and how to prevent that.
 */
#ifndef HOLDFAST_EDGE_COURIER_NOTICE_H
#define HOLDFAST_EDGE_COURIER_NOTICE_H

#include "edge/courier/letter.h"

/* Writes the email for the outbox item `r`, whose field `stop` must be set. `url` is the
 * dashboard's URL; if it is "", the email has no link. */
void notice_write(struct letter *l, const struct proto_item_row *r, const char *url);

#endif
