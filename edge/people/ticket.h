/* SPDX-License-Identifier: Apache-2.0
 * The token in a link for signing up. Nothing is stored: it is the address and the new org's UUID,
 * sealed, in base64url. The UUID has the time at which it was made. It can make only one org, so the
 * ticket works once. No I/O.
 */
#ifndef HOLDFAST_EDGE_PEOPLE_TICKET_H
#define HOLDFAST_EDGE_PEOPLE_TICKET_H

#include "proto/address.h"

enum { PEOPLE_TICKET_TEXT = 448 }; /* with the NUL */

struct people_ticket {
    struct proto_uuid org; /* a UUIDv7 */
    char address[PROTO_ADDRESS_MAX + 1];
};

void people_ticket_seal(const struct people_ticket *t, const struct vault *vault,
                        char out[PEOPLE_TICKET_TEXT]);
/* false: it is no ticket of this vault, or older than PROTO_MAILED_LINK_S. */
bool people_ticket_open(const char *text, const struct vault *vault, int64_t now_ms,
                        struct people_ticket *out);

#endif
