/* SPDX-License-Identifier: Apache-2.0
 * Writes a cell of CSV (RFC 4180). A spreadsheet runs a cell that begins with = + - or @ as a
 * formula, and anybody with a key can name a customer.
 */
#ifndef HOLDFAST_PROTO_BASE_CSV_H
#define HOLDFAST_PROTO_BASE_CSV_H

#include "proto/base/buf.h"

#include <stdbool.h>

/* Appends the text as one cell. With `defuse`, a formula gets a ' before it. False: no room. */
bool base_csv_put(struct base_buf *out, const char *text, bool defuse);

#endif
