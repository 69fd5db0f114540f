/* SPDX-License-Identifier: Apache-2.0
 * Distinguishes email addresses from other texts of the form name@host, such as logins, file names,
 * package versions and message ids.
 */
#ifndef HOLDFAST_EDGE_SCAN_MAILBOX_H
#define HOLDFAST_EDGE_SCAN_MAILBOX_H

#include "edge/scan/text.h"

/* These offsets locate a possible email address in a text: `start` is its first byte, `sign` its
 * '@', `top` its top-level domain, and `end` its end. */
struct scan_mailbox {
    uint32_t start, sign, top, end;
};

/* Returns whether `m` is an email address, judging by at most 256 bytes of text on each side. */
bool scan_is_mailbox(struct scan_text text, struct scan_mailbox m);

#endif
