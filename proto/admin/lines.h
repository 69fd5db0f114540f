/* SPDX-License-Identifier: Apache-2.0
 * Validates and normalises multi-line text in an admin request, such as a word list or a prompt.
 * The request fields that hold such text have the kind ADMIN_LINES.
 */
#ifndef HOLDFAST_PROTO_ADMIN_LINES_H
#define HOLDFAST_PROTO_ADMIN_LINES_H

#include "proto/admin/admin.h"
#include "proto/base/typed.h"

/* Converts `s`, the text of the field `f`, to the form that the ledger stores. The caller frees the
 * result. On an error the function returns NULL, and writes the reason to `why`. The reason never
 * quotes the text. */
char *admin_lines_convert(const struct admin_field *f, struct proto_str s,
                          char why[BASE_TYPED_WHY]);

#endif
