/* SPDX-License-Identifier: Apache-2.0
 * Why something was refused or failed, in words that help an operator. A function that takes one
 * fills it when it returns a negative code, and only then.
 */
#ifndef HOLDFAST_LEDGER_STORE_WHY_H
#define HOLDFAST_LEDGER_STORE_WHY_H

#include <stdint.h>

struct store_why {
    char text[512];
};

/* Writes the text and returns rv. */
__attribute__((format(printf, 3, 4))) int store_why_set(struct store_why *why, int rv,
                                                        const char *format, ...);

/* Says that `what` has a number above those that this program knows, and returns -ENOTSUP. Every
 * reader of stored data looks at the number first: the rest of a later layout may be anything. */
int store_why_newer(struct store_why *why, const char *what, uint64_t format, unsigned known);

#endif
