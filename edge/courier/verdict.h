/* SPDX-License-Identifier: Apache-2.0
 * A verdict is the result of one attempt to deliver an alert or an email: the message was
 * delivered, will be retried, or has failed permanently. A verdict includes a note, which is a
 * short explanation. The ledger stores the note, and the organisation's users can read it. This
 * file does no I/O.
 */
#ifndef HOLDFAST_EDGE_COURIER_VERDICT_H
#define HOLDFAST_EDGE_COURIER_VERDICT_H

#include "edge/fetch/mail.h"
#include "proto/rules/alert.h"

enum { VERDICT_REPORT = FETCH_MAIL_WORDS + 64 };

struct verdict {
    enum proto_outcome outcome;
    char note[PROTO_NAME_MAX + 1]; /* The note is one line of valid UTF-8. */
    bool is_throttled;             /* The receiver or the mail server gets too many messages. */
};

/* Returns the verdict for a temporary failure. `why` is sanitised and truncated to become the
 * note. */
struct verdict verdict_failed(const char *why);
/* Returns the verdict for a message that can never be delivered. */
struct verdict verdict_dead(const char *why);
struct verdict verdict_of_http(int status);
/* Returns the verdict for an SMTP result. The ledger must not learn the recipient's `address`,
 * so the note masks it as "a***@example.com". */
struct verdict verdict_of_mail(const struct fetch_mail_end *end, const char *address);
/* Describes a failed mail for the operator who tests it. Unlike a note, this line of valid UTF-8
 * has the server's whole answer. */
void verdict_report(const struct fetch_mail_end *end, char out[VERDICT_REPORT]);

#endif
