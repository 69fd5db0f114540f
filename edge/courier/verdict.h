/* SPDX-License-Identifier: Apache-2.0
 * What a receiver's answer means for a message: it has arrived, it is tried again, or it is given
 * up. The note goes into the ledger, and the org's users read it. No I/O.
 */
#ifndef HOLDFAST_EDGE_COURIER_VERDICT_H
#define HOLDFAST_EDGE_COURIER_VERDICT_H

#include "edge/fetch/mail.h"
#include "proto/alert.h"

struct verdict {
    enum proto_outcome outcome;
    char note[PROTO_NAME_MAX + 1]; /* one line of clean UTF-8 */
};

/* A failure that may pass. why: any bytes; it is cut to fit. */
struct verdict verdict_failed(const char *why);
struct verdict verdict_of_http(int status);
/* address: the recipient's. The ledger must not learn it, so the note has it as "a***@example.com". */
struct verdict verdict_of_mail(const struct fetch_mail_end *end, const char *address);

#endif
