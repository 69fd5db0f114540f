/* SPDX-License-Identifier: Apache-2.0
 * The operation `usage compare` shows how spend has changed since the previous period, and which
 * teams, API keys and models account for most of the change (F70). proto/admin/usage.c declares the
 * operation. This header is private to proto/admin.
 */
#ifndef HOLDFAST_PROTO_ADMIN_STATEMENT_COMPARE_H
#define HOLDFAST_PROTO_ADMIN_STATEMENT_COMPARE_H

#include "proto/admin/statement/document.h"

extern const struct admin_author admin_compare;
/* This array lists the JSON fields that describe the change in total spend. The rows for individual
 * teams, API keys and models have most of these fields, too. */
extern const struct admin_field admin_compare_members[];
bool admin_compare_complete(struct admin_reader *r, void *query);

#endif
