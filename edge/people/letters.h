/* SPDX-License-Identifier: Apache-2.0
 * What the mails for signing in say. Strangers can cause them, so they hold no text of a user. No I/O.
 */
#ifndef HOLDFAST_EDGE_PEOPLE_LETTERS_H
#define HOLDFAST_EDGE_PEOPLE_LETTERS_H

#include "edge/courier/letter.h"

/* url: of [web]. secret: the end of the link; the letter about SSO does not use it. */
void people_letter_write(struct letter *l, enum proto_letter kind, const char *url,
                         const char *address, const char *secret);

#endif
