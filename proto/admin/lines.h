/* SPDX-License-Identifier: Apache-2.0
 * Checks and normalises a request's multi-line field (the kind ADMIN_LINES): a word list or a
 * prompt.
 */
#ifndef HOLDFAST_PROTO_ADMIN_LINES_H
#define HOLDFAST_PROTO_ADMIN_LINES_H

#include "proto/admin/admin.h"
#include "proto/base/typed.h"

/* Returns the text in the form that the ledger stores; the caller frees it. On an error it returns
 * NULL, and writes the reason to `why`. The reason never quotes the text. */
char *admin_lines_convert(const struct admin_field *f, struct proto_str s,
                          char why[BASE_TYPED_WHY]);

#endif
