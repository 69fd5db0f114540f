/* SPDX-License-Identifier: Apache-2.0
 * The detectors of personal data. They read folded text. They look at a byte a bounded number of times.
 */
#ifndef HOLDFAST_EDGE_SCAN_PII_H
#define HOLDFAST_EDGE_SCAN_PII_H

#include "edge/scan/report.h"

enum {
    SCAN_ADDRESS_KINDS =
        EDGE_SCAN_BIT(EDGE_SCAN_EMAIL) | EDGE_SCAN_BIT(EDGE_SCAN_URL) | EDGE_SCAN_BIT(EDGE_SCAN_IP),
    SCAN_NUMBER_KINDS = EDGE_SCAN_BIT(EDGE_SCAN_CARD) | EDGE_SCAN_BIT(EDGE_SCAN_SSN) |
                        EDGE_SCAN_BIT(EDGE_SCAN_IBAN) | EDGE_SCAN_BIT(EDGE_SCAN_PHONE) |
                        EDGE_SCAN_BIT(EDGE_SCAN_IP),
};

void scan_addresses(struct scan_report *report, struct scan_text text); /* e-mail, URL, IPv6 */
void scan_numbers(struct scan_report *report,
                  struct scan_text text); /* card, SSN, IBAN, phone, IPv4 */

#endif
