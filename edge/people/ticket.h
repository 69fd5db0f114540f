/* SPDX-License-Identifier: Apache-2.0
 * A ticket is the token in a sign-up link. It holds the user's email address, and the UUID of the
 * org that the sign-up will create. Both are encrypted and encoded in base64url, so the edge stores
 * nothing. A ticket works only once, because a second org with the same UUID cannot be created.
 * This file does no I/O.
 */
#ifndef HOLDFAST_EDGE_PEOPLE_TICKET_H
#define HOLDFAST_EDGE_PEOPLE_TICKET_H

#include "proto/secret/address.h"

enum { PEOPLE_TICKET_TEXT = 448 }; /* An encoded ticket and its NUL fit into this many bytes. */

struct people_ticket {
    struct proto_uuid org; /* The timestamp in this UUIDv7 tells when the ticket was issued. */
    char address[PROTO_ADDRESS_MAX + 1];
};

void people_ticket_seal(const struct people_ticket *t, const struct vault *vault,
                        char out[PEOPLE_TICKET_TEXT]);
/* Decrypts a ticket. Returns false if the ticket was not encrypted with the key in `vault`, or is
 * more than PROTO_MAILED_LINK_S seconds old. */
bool people_ticket_open(const char *text, const struct vault *vault, int64_t now_ms,
                        struct people_ticket *out);

#endif
