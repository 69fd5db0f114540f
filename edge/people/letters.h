/* SPDX-License-Identifier: Apache-2.0
 * This file has the wording of the sign-in emails. Anybody can trigger them, so they contain no
 * free text from a user. This code does no I/O.
 */
#ifndef HOLDFAST_EDGE_PEOPLE_LETTERS_H
#define HOLDFAST_EDGE_PEOPLE_LETTERS_H

#include "edge/courier/letter.h"

/* Writes the email of this kind into *l. The link in the email begins with `url`, the dashboard's
 * URL, and ends with `secret`. The kind PROTO_LETTER_USE_SSO only tells the user to use single
 * sign-on, so its link has no secret. */
void people_letter_write(struct letter *l, enum proto_letter kind, const char *url,
                         const char *address, const char *secret);

#endif
